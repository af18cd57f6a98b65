package backupplanner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/testenv/golden"
)

func decode[T any](t *testing.T, format string, args ...any) *T {
	t.Helper()
	value := new(T)
	if err := yaml.UnmarshalStrict(fmt.Appendf(nil, format, args...), value); err != nil {
		t.Fatal(err)
	}
	return value
}

func backupWith(t *testing.T, spec string) *v1beta1.KafkaBackup {
	return decode[v1beta1.KafkaBackup](t, "{metadata: {name: nightly, namespace: kafka, uid: uid}, spec: {%s}}", spec)
}

func clusterWith(t *testing.T, listeners ...string) *v1beta1.KafkaCluster {
	return decode[v1beta1.KafkaCluster](t, "{metadata: {name: orders, namespace: kafka}, spec: {listeners: [%s]}}", strings.Join(listeners, ", "))
}

func TestListenerChoice(t *testing.T) {
	const (
		tls       = "{name: tls}"
		cleartext = "{name: clear, tls: {enabled: false}, authentication: {type: SCRAM}}"
		few       = "{name: few, allowedPeers: []}"
		external  = "{name: external, external: {}}"
		direct    = "{name: direct, direct: {}}"
		anonymous = "{name: anonymous, authentication: {type: None}}"
		oauth     = "{name: oauth, authentication: {type: OAuth}}"
	)
	for _, c := range []struct {
		listeners   []string
		named, want string
	}{
		{listeners: []string{cleartext, tls}, want: "tls with TLS"},
		{listeners: []string{few, cleartext}, want: "clear with SCRAM"},
		{listeners: []string{external, direct, few}, want: "few with TLS"},
		{listeners: []string{anonymous, external}, want: "external with TLS"},
		{listeners: []string{oauth, anonymous}, want: "anonymous with None"},
		{listeners: []string{tls, external}, named: "external", want: "external with TLS"},
		{listeners: []string{oauth}, want: "add one to its spec.listeners"},
		{listeners: []string{tls, oauth}, named: "oauth", want: "correct or remove spec.listener"},
		{listeners: []string{tls}, named: "typo", want: "has no listener typo"},
	} {
		user, err := User(backupWith(t, "listener: '"+c.named+"'"), clusterWith(t, c.listeners...))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(*user.Spec.Authentication.Listener, " with ", *user.Spec.Authentication.Type)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestUserOnlyReadsAndDescribes(t *testing.T) {
	harmless := []string{"Topic Read", "Topic DescribeConfigs", "Group Describe", "Group DescribeConfigs", "Cluster Describe", "Cluster DescribeConfigs"}
	for topics, want := range map[string][]string{
		"":                          {"*"},
		"payments, 'shop.*'":        {"payments", "shop.*"},
		"'eu-*-orders', 'eu-*-ads'": {"eu-*"},
		"'*-events'":                {"*"},
	} {
		user, err := User(backupWith(t, "topics: ["+topics+"]"), clusterWith(t, "{name: tls}"))
		if err != nil {
			t.Fatal(err)
		}
		var readable []string
		for _, acl := range user.Spec.ACLs {
			for _, operation := range acl.Operations {
				if permission := fmt.Sprint(*acl.Resource, " ", operation); !slices.Contains(harmless, permission) {
					t.Errorf("the workers are allowed %s", permission)
				}
			}
			if *acl.Resource == v1beta1.ResourceTopic {
				readable = append(readable, *acl.Name)
			}
		}
		if !slices.Equal(readable, want) {
			t.Errorf("for topics [%s], the workers can read %q, want %q", topics, readable, want)
		}
	}
}

func TestObjects(t *testing.T) {
	for name, spec := range map[string]string{
		"volume": "destination: {volume: {claimName: backup}}",
		"s3": `destination: {s3: {bucket: backups, prefix: orders, secretName: s3, serviceAccountName: backup}}, workers: 2, retentionDays: 30,
  intervalSeconds: 60, topics: ['shop.*'], excludeTopics: ['*-repartition'], consumerByteRate: 20Mi, podTemplate: {spec: {nodeSelector: {pool: tools}}}`,
	} {
		b, kc := backupWith(t, spec), clusterWith(t, "{name: tls}")
		user, userErr := User(b, kc)
		lastWorker, workerErr := Deployment(b, kc, Workers(b)-1, "broker-manager:test", podtemplate.Namespace{}, time.Time{})
		text, err := yaml.Marshal([]any{user, NetworkPolicy(b, kc), lastWorker})
		if err := cmp.Or(userErr, workerErr, err); err != nil {
			t.Fatal(err)
		}
		golden.Compare(t, "testdata/"+name+".yaml", string(text))
	}
}

func TestVerificationIsAlwaysOn(t *testing.T) {
	for spec, want := range map[string]task.Verification{
		"":                   {Every: 84 * time.Hour},
		"retentionDays: 1":   {Every: 12 * time.Hour},
		"retentionDays: 366": {Every: 30 * day},
		"verification: {}":   {Every: 84 * time.Hour},
		"verification: {everyDays: 30, maxByteRate: 20Mi}": {Every: 30 * day, MaxRate: 20 << 20},
	} {
		if got := verification(backupWith(t, spec)); got != want {
			t.Errorf("with %q, got %+v, want %+v", spec, got, want)
		}
	}
}
