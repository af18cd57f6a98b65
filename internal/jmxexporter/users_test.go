package jmxexporter

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func usersNamed(format string, count int) (users []*v1beta1.KafkaUser) {
	for i := range count {
		u := &v1beta1.KafkaUser{Status: v1beta1.KafkaUserStatus{Username: fmt.Sprintf(format, i)}}
		u.CreationTimestamp.Time = begin.Add(-time.Duration(i) * time.Second)
		users = append(users, u)
	}
	return users
}

func TestSeriesOfUsersAreLimited(t *testing.T) {
	kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{
		NodeGroups: []v1beta1.NodeGroup{{Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{1, 2, 3, 4, 5}}},
		Metrics:    &v1beta1.Metrics{Users: []string{"User:CN=a b,O=c", "web.*", "*"}, MaxUserSeries: 100},
	}}
	got := ChooseUsers(kc, append(usersNamed("pay.%d", 9), usersNamed("web.%d", 2)...))
	if fmt.Sprint(got) != "{[CN=a b,O=c web.1 web.0 pay.8 pay.7] 7}" || !strings.Contains(got.Warning(), "5 of the 12") {
		t.Errorf("got %v: %s", got, got.Warning())
	}
	content, err := SecretContent(kc, got, nil, nil, begin, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for user, want := range map[string]string{"CN%3Da%20b%2CO%3Dc": UserThrottleTime, "pay.8": UserThrottleTime, "pay.1": ""} {
		if name := nameOf(t, content, "kafka.server<type=Produce, user="+user+"><>throttle-time"); name != want {
			t.Errorf("%s has the series %q, want %q", user, name, want)
		}
	}
}

func TestUsersFitIntoTheSecret(t *testing.T) {
	kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{
		Metrics: &v1beta1.Metrics{Users: []string{"*"}, MaxUserSeries: 1_000_000, Rules: &v1beta1.MetricsRules{ConfigMapName: "mine"}},
	}}
	for _, length := range []int{30, 300} {
		users := ChooseUsers(kc, usersNamed(strings.Repeat("a.", length/2)+"%d", 5000))
		content, err := SecretContent(kc, users, []byte("{lowercaseOutputName: true, rules: [{pattern: mine, name: mine}]}"), nil, begin, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		if size := len(content.Data[string(Kafka)]); size > 700<<10 || len(content.Warnings) > 0 {
			t.Errorf("with names of %d characters: %d bytes, %v", length, size, content.Warnings)
		}
	}
}
