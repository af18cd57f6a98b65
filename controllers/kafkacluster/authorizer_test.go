package kafkacluster_test

import (
	"cmp"
	"crypto/x509"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster/internal/brokerconfig"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv"
)

func certificateOf(leaf pki.Leaf) *x509.Certificate {
	return cmp.Or(pki.Certificates(leaf.CertificatePEM)...)
}

// startedBefore is a cluster that an earlier version of Koperator has started, without authorizer.
func (w *world) startedBefore() {
	w.Helper()
	w.Started()
	w.Strip(v1beta1.AnnotationAuthorizer)
	for name := range w.Pods() {
		config, pod := testenv.Get(w.World, name, &corev1.ConfigMap{}), w.Pod(name)
		var kept strings.Builder
		for line := range strings.Lines(config.Data[desired.PropertiesKey]) {
			if !strings.Contains(line, desired.AuthorizerProperty) && !strings.Contains(line, "super.users") && !strings.Contains(line, "mapping.rules") {
				kept.WriteString(line)
			}
		}
		config.Data[desired.PropertiesKey] = kept.String()
		intent, err := desired.ReadIntent(config.Data)
		w.Must(err)
		config.Annotations[v1beta1.AnnotationIntent], pod.Annotations[v1beta1.AnnotationIntent] = intent.Hash(), intent.Hash()
		w.Must(w.Client.Update(w, config))
		w.Must(w.Client.Update(w, pod))
	}
	w.RestartManager()
}

// A cluster that ran without authorizer gets it: controllers first, then rules for everybody, then brokers, then controllers again, which
// deny what no rule allows. Everybody may go on until a person has the rules deleted.
func TestRunningClusterGetsItsAuthorizer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startedBefore()
	controllers, brokers := []string{"orders-1", "orders-2", "orders-0"}, []string{"orders-100", "orders-101", "orders-102"}
	if order := w.Roll(); !slices.Equal(order, controllers) {
		t.Fatalf("restarted %v first", order)
	}
	if file := w.File("orders-0"); file[desired.OpenProperty] != "true" {
		t.Errorf("a controller that denies what no rule allows, before there are rules: %v", file)
	}
	if file := w.File("orders-100"); file[desired.AuthorizerProperty] != "" {
		t.Error("a broker would get its authorizer before there are rules")
	}
	w.RestartManager()
	if order := w.Roll(); !slices.Equal(order, brokers) {
		t.Fatalf("restarted %v after the controllers", order)
	}
	w.RestartManager()
	if order := w.Roll(); !slices.Equal(order, controllers) {
		t.Fatalf("restarted %v after the brokers", order)
	}
	w.PassUntilIdle("orders")
	if file := w.File("orders-0"); file[desired.OpenProperty] != "" || file[desired.AuthorizerProperty] == "" {
		t.Errorf("a controller still allows what no rule allows: %v", file)
	}
	if c := w.Condition("orders", v1beta1.ConditionAuthorizationEnforced); c.Status != metav1.ConditionFalse || c.Reason != "EverybodyAllowed" || !w.EverybodyMayWrite() {
		t.Errorf("got %+v", c)
	}

	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Authorization = &v1beta1.Authorization{RemoveTransitionRules: true}
	})
	w.PassUntilIdle("orders")
	if c := w.Condition("orders", v1beta1.ConditionAuthorizationEnforced); c.Status != metav1.ConditionTrue || w.EverybodyMayWrite() {
		t.Errorf("after the approval: got %+v", c)
	}
	if down := w.Stopping(); len(down) > 0 {
		t.Errorf("the approval restarts %v", down)
	}

	// From now on, such a rule is somebody's own.
	w.Kafka.Edit(func(s *kafkafake.State) { w.Must(s.Users.Create(brokerconfig.AllowAllACLs())) })
	w.RestartManager()
	w.PassUntilIdle("orders")
	if !w.EverybodyMayWrite() {
		t.Error("a rule is deleted that a person has written")
	}
}

// Repair gives such a node a Pod like its last one.
func TestAuthorizerWaitsForNodesWithoutAPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startedBefore()
	for _, name := range []string{"orders-0", "orders-1"} {
		config := testenv.Get(w.World, name, &corev1.ConfigMap{})
		config.Data[desired.PropertiesKey] += desired.AuthorizerProperty + "=any\n" + desired.OpenProperty + "=true\n"
		w.Must(w.Client.Update(w, config))
	}
	w.Repair()
	w.Remove(w.Pod("orders-2"))
	_, err := w.Reconciler.Change(w, reconcile.Request{NamespacedName: w.Key("orders")})
	if w.Must(err); w.EverybodyMayWrite() {
		t.Error("the next step begins, although controller 2 has no authorizer")
	}
}

// Whoever takes the notes away from a cluster does not open it to everybody.
func TestAuthorizerWithoutItsNotes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Strip(v1beta1.AnnotationAuthorizer)
	w.Kafka.ResetCalls()
	w.PassUntilIdle("orders")
	if c := w.Condition("orders", v1beta1.ConditionAuthorizationEnforced); c.Status != metav1.ConditionTrue || w.EverybodyMayWrite() || w.Cluster("orders").Status.Summary.Rollout != "" {
		t.Errorf("got %+v and %v", c, w.Kafka.Changes())
	}
}

// Cruise Control gets exactly the rights that it needs, and loses them when it goes.
func TestRightsOfCruiseControl(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	const user = desired.CruiseControlUser
	rules := func() []kafka.ACL {
		users, err := w.Kafka.Users(w, user)
		w.Must(err)
		return users[user].ACLs
	}
	if len(rules()) > 0 {
		t.Errorf("without Cruise Control: %v", rules())
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl = &v1beta1.CruiseControl{Image: "cruise-control"}
	})
	surplus := kafka.ACL{User: user, Resource: kmsg.ACLResourceTypeTopic, Name: "payments", Operation: kmsg.ACLOperationRead, Host: kafka.AnyHost}
	w.Kafka.Edit(func(s *kafkafake.State) { w.Must(s.Users.Create([]kafka.ACL{surplus})) })
	w.Pass("orders")
	// The real Cruise Control 2.5.146 used each of these, and was denied nothing. The stand-in needs fewer, so try a change with the real one.
	want := []string{
		"ALTER CLUSTER kafka-cluster",
		"ALTER_CONFIGS TOPIC __KafkaCruiseControl*",
		"CREATE TOPIC __KafkaCruiseControl*",
		"DESCRIBE TOPIC *",
		"DESCRIBE_CONFIGS CLUSTER kafka-cluster",
		"DESCRIBE_CONFIGS TOPIC *",
		"READ TOPIC __CruiseControlMetrics",
		"READ TOPIC __KafkaCruiseControl*",
		"WRITE TOPIC __KafkaCruiseControl*",
	}
	var granted []string
	for _, rule := range rules() {
		granted = append(granted, strings.TrimPrefix(rule.String(), user+" may "))
	}
	slices.Sort(granted)
	if !slices.Equal(granted, want) {
		t.Errorf("got %q, want %q", granted, want)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl = nil })
	w.Pass("orders")
	if got := rules(); len(got) > 0 {
		t.Errorf("Cruise Control is gone, and still has the rights %v", got)
	}
}

// Where the metadata log cannot be read, a broker is asked for all topics. Only a super user can be sure that no rule hides one: the
// gate would not count its partitions, and a dead broker that has them would pass for empty.
func TestNoRuleHidesATopicFromBrokerManager(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Authorization = &v1beta1.Authorization{SuperUsers: []string{"User:boss"}}
	w.Start(kc)
	subject := certificateOf(pki.Leaf{CertificatePEM: testenv.Get(w.World, "orders-admin", &corev1.Secret{}).Data[corev1.TLSCertKey]}).Subject.String()
	for name, listener := range map[string]string{"orders-0": "controller", "orders-100": "replication"} {
		file := w.File(name)
		principal := principalOf(subject, file["listener.name."+listener+".ssl.principal.mapping.rules"])
		if !slices.Contains(strings.Split(file["super.users"], ";"), principal) {
			t.Errorf("%s takes %s for %q, and its super users are %q", name, subject, principal, file["super.users"])
		}
	}
}

// principalOf applies the first of Kafka's ssl.principal.mapping.rules that matches.
func principalOf(subject, rules string) string {
	for _, rule := range regexp.MustCompile(`RULE:([^/]*)/([^/]*)/`).FindAllStringSubmatch(rules, -1) {
		if pattern := regexp.MustCompile(rule[1]); pattern.MatchString(subject) {
			return "User:" + pattern.ReplaceAllString(subject, rule[2])
		}
	}
	return "User:" + subject
}

// Nobody writes the rules for everybody again, and clients that still need them would be refused for good.
func TestApprovalThatIsTakenBackDuringAPass(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startedBefore()
	for range 3 {
		w.Roll()
		w.RestartManager()
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Authorization = &v1beta1.Authorization{RemoveTransitionRules: true}
	})
	if !w.EverybodyMayWrite() {
		t.Fatal("there are no rules for everybody")
	}
	w.Ask = func(admin kafka.Admin) kafka.Admin {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Authorization.RemoveTransitionRules = false })
		return admin
	}
	if w.Pass("orders"); !w.EverybodyMayWrite() {
		t.Error("the rules for everybody are deleted")
	}
}
