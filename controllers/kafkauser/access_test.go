package kafkauser

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/tenancy"
)

func lines(acls []kafka.ACL) string {
	var all []string
	for _, entry := range acls {
		all = append(all, entry.String())
	}
	return strings.Join(all, "\n")
}

// What people write, and what Kafka is told.
func TestAccess(t *testing.T) {
	spec := &v1beta1.KafkaUserSpec{
		Produce: []v1beta1.TopicPattern{"in", "logs.*"},
		Consume: []v1beta1.Consumption{{Topics: []v1beta1.TopicPattern{"*"}, Group: "g*"}, {Topics: []v1beta1.TopicPattern{"in"}, Group: "h"}},
		ACLs: []v1beta1.ACL{
			{Resource: v1beta1.ResourceTopic, Name: "in", Operations: []v1beta1.ACLOperation{"Write", "DescribeConfigs"}, Host: "10.0.0.1"},
			{Resource: v1beta1.ResourceTopic, Name: "in", Operations: []v1beta1.ACLOperation{"Write"}},
			{Resource: v1beta1.ResourceCluster, Operations: []v1beta1.ACLOperation{"IdempotentWrite"}},
			{Resource: v1beta1.ResourceTransactionalID, Name: "t", Operations: []v1beta1.ACLOperation{"All"}, Permission: "Deny"},
			{Resource: v1beta1.ResourceDelegationToken, Name: "*", Operations: []v1beta1.ACLOperation{"Describe"}, Permission: "Allow"},
		},
		Quotas: &v1beta1.UserQuotas{ProducerByteRate: new(resource.MustParse("1Mi")), ControllerMutationRate: 5},
	}
	got, refused := accessOf(spec, "u", tenancy.Rights{Everything: true})
	const want = `u may WRITE TOPIC in
u may DESCRIBE_CONFIGS TOPIC in
u may WRITE TOPIC logs.*
u may DESCRIBE_CONFIGS TOPIC logs.*
u may READ TOPIC *
u may DESCRIBE_CONFIGS TOPIC *
u may READ GROUP g*
u may READ TOPIC in
u may READ GROUP h
u may WRITE TOPIC in from 10.0.0.1
u may DESCRIBE_CONFIGS TOPIC in from 10.0.0.1
u may IDEMPOTENT_WRITE CLUSTER kafka-cluster
u may not ALL TRANSACTIONAL_ID t
u may DESCRIBE DELEGATION_TOKEN *`
	if lines(got.acls) != want || len(refused) > 0 {
		t.Errorf("refused %v, and got\n%s", refused, lines(got.acls))
	}
	if got.acls[4].Prefixed {
		t.Error("all topics are a prefix, and not the name that Kafka has for them")
	}
	if !maps.Equal(got.quotas, map[string]float64{kafka.ProducerByteRate: 1 << 20, kafka.ControllerMutationRate: 5}) {
		t.Errorf("quotas %v", got.quotas)
	}
}

// While rules change, nobody gets in between what is allowed and its exceptions.
func TestDifference(t *testing.T) {
	entry := func(name string, denies bool) kafka.ACL {
		return kafka.ACL{User: "u", Resource: kmsg.ACLResourceTypeTopic, Name: name, Operation: kmsg.ACLOperationRead, Host: kafka.AnyHost, Denies: denies}
	}
	wanted := access{acls: []kafka.ACL{entry("new", false), entry("stays", false), entry("exception", true)}, quotas: map[string]float64{"a": 1, "b": 2}}
	d := differenceOf(wanted, access{}, kafka.User{
		ACLs:   []kafka.ACL{entry("old exception", true), entry("stays", false), entry("old", false)},
		Quotas: map[string]float64{"b": 1, "c": 3},
	})
	if !slices.Equal(d.create, []kafka.ACL{entry("exception", true), entry("new", false)}) {
		t.Errorf("creates\n%s", lines(d.create))
	}
	if !slices.Equal(d.remove, []kafka.ACL{entry("old", false), entry("old exception", true)}) {
		t.Errorf("removes\n%s", lines(d.remove))
	}
	if !maps.Equal(d.quotas.Set, map[string]float64{"a": 1, "b": 2}) || !slices.Equal(d.quotas.Remove, []string{"c"}) {
		t.Errorf("quotas: %+v", d.quotas)
	}
	if d := differenceOf(wanted, access{}, kafka.User{ACLs: wanted.acls, Quotas: wanted.quotas}); len(d.create)+len(d.remove) > 0 || d.hasQuotas() {
		t.Errorf("without a difference: %+v", d)
	}
}

// An exception from what others let a namespace read needs no right: it concerns the user alone.
func TestExceptionNeedsNoRight(t *testing.T) {
	kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{AllowedNamespaces: []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"payments."}, Reads: []v1beta1.NamePrefix{"shared."}}}}}
	kc.Namespace = "kafka"
	got, refused := accessOf(&v1beta1.KafkaUserSpec{
		Consume: []v1beta1.Consumption{{Topics: []v1beta1.TopicPattern{"shared.*"}, Group: "payments.g"}},
		ACLs:    []v1beta1.ACL{{Resource: v1beta1.ResourceTopic, Name: "shared.salaries", Operations: []v1beta1.ACLOperation{"All"}, Permission: v1beta1.DenyOperations}},
	}, "u", tenancy.RightsOf(kc, "payments", nil))
	const want = "u may READ TOPIC shared.*\nu may DESCRIBE_CONFIGS TOPIC shared.*\nu may READ GROUP payments.g\nu may not ALL TOPIC shared.salaries"
	if lines(got.acls) != want || len(refused) > 0 {
		t.Errorf("refused %v, and got\n%s", refused, lines(got.acls))
	}
}

// Kafka would accept a rule with any other spelling, and never apply it.
func TestHostIsWrittenAsInJava(t *testing.T) {
	if got := aclOf("u", v1beta1.ACL{Host: "2001:0DB8::a"}, v1beta1.OperationRead).Host; got != "2001:db8:0:0:0:0:0:a" {
		t.Errorf("got %s", got)
	}
}

func TestNetworkAsHost(t *testing.T) {
	w := newWorld(t)
	w.user("billing", "", func(u *v1beta1.KafkaUser) {
		write := []v1beta1.ACLOperation{v1beta1.OperationWrite}
		u.Spec.Produce = nil
		u.Spec.ACLs = []v1beta1.ACL{
			{Resource: v1beta1.ResourceTopic, Name: "allowed", Operations: write, Host: "10.1.2.3/8"},
			{Resource: v1beta1.ResourceTopic, Name: "denied", Operations: write, Host: "2001:db8::/32", Permission: v1beta1.DenyOperations},
		}
	})
	hosts := func() string {
		known, err := w.kafka.Users(w)
		w.Must(err)
		byTopic := map[string]string{}
		for _, acl := range known[w.Namespace+".billing"].ACLs {
			byTopic[acl.Name] += acl.Host
		}
		return fmt.Sprint(byTopic)
	}
	w.pass()
	w.mustNotBeReady("billing", "NetworksNotSupported", "finish the upgrade of Kafka")
	if got := hosts(); got != "map[denied:*]" {
		t.Errorf("Kafka 4.3 has the hosts %s", got)
	}
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() { kc.Status.MetadataVersion = "4.4-IV1" })
	w.pass()
	w.mustBeReady("billing")
	if got := hosts(); got != "map[allowed:10.0.0.0/8 denied:2001:db8::/32]" {
		t.Errorf("Kafka 4.4 has the hosts %s", got)
	}
}
