package kafkaconnect

import (
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/testenv"
)

const postgres = "io.debezium.connector.postgresql.PostgresConnector"

func pgConnector(name, slot string) v1beta1.Connector {
	return v1beta1.Connector{Name: name, Class: postgres, Produce: []v1beta1.TopicPattern{"payments.db.*"}, Config: v1beta1.Config{"database.hostname": "db", "slot.name": v1beta1.ConfigValue(slot)}}
}

func (w *world) named(n string) *v1beta1.KafkaConnectorSet {
	return testenv.Get(w.World, n, &v1beta1.KafkaConnectorSet{})
}

func (w *world) editSet(n string, f func(*v1beta1.KafkaConnectorSet)) {
	s := w.named(n)
	f(s)
	w.Must(w.Client.Update(w, s))
}

func (w *world) runSets(passes int, names ...string) {
	for range passes {
		for _, n := range names {
			_, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key(n)})
			w.Must(err)
			for _, c := range w.r.memories.Of(w.Key(n), func() *memory { return &memory{} }).connectors {
				for c.call != nil && c.call.outcome == nil && len(c.call.ended) == 0 {
					time.Sleep(time.Millisecond)
				}
			}
		}
		w.readyUsers()
		w.runPods()
		for _, m := range w.workers {
			m.Lock()
			m.Canned = map[string][]byte{"validate": []byte(`{"configs":[{"value":{"name":"host"}}]}`)}
			m.Unlock()
		}
		w.Clock.Step(5 * time.Second)
	}
}

func (w *world) show(n string) string {
	s := w.named(n).Status
	text := fmt.Sprintf("%s: %s %s %q", n, s.Conditions[0].Status, s.Conditions[0].Reason, s.Conditions[0].Message)
	if m := w.workers[n]; m != nil {
		for name, c := range m.Connectors {
			text += fmt.Sprintf(" [%s %s slot=%s]", name, c.State, c.Config["slot.name"])
		}
	}
	return text
}

func pgWorld(t *testing.T) *world {
	w := newWorld(t)
	w.edit(func(s *v1beta1.KafkaConnectorSetSpec) {
		s.Connectors = []v1beta1.Connector{pgConnector("billing", "s")}
	})
	w.runSets(8, "cdc")
	w.requireStatus("^True")
	return w
}

func TestTwoSetsThatShareASlotDoNotBothRun(t *testing.T) {
	w := pgWorld(t)
	w.createSet("other")
	w.editSet("other", func(s *v1beta1.KafkaConnectorSet) {
		s.Spec.Connectors = []v1beta1.Connector{pgConnector("refunds", "t")}
	})
	w.runSets(8, "cdc", "other")
	// What v0.7.0 left: both run on the slot s.
	w.editSet("other", func(s *v1beta1.KafkaConnectorSet) { s.Spec.Connectors[0].Config["slot.name"] = "s" })
	w.workers["other"].Connectors["refunds"].Config["slot.name"] = "s"
	w.runSets(30, "cdc", "other")
	if w.workers["cdc"].Connectors["billing"].State == connect.Running && w.workers["other"].Connectors["refunds"].State == connect.Running {
		t.Errorf("both run:\n%s\n%s", w.show("cdc"), w.show("other"))
	}
}

func TestASetThatNeverRanBlocksNoResume(t *testing.T) {
	for _, kind := range []string{"GroupInUse", "workers0", "ClusterNotFound"} {
		w := pgWorld(t)
		c := &v1beta1.KafkaConnectorSet{Spec: w.set().Spec}
		c.Namespace, c.Name = w.Namespace, "copy"
		if kind == "workers0" {
			c.Spec.GroupID, c.Spec.Workers = "payments.copy", new(int32(0))
		}
		if kind == "ClusterNotFound" {
			c.Spec.ClusterRef.Name = "dr"
		}
		w.Must(w.Client.Create(w, c))
		w.runSets(4, "cdc", "copy")
		w.edit(func(s *v1beta1.KafkaConnectorSetSpec) { s.Connectors[0].State = v1beta1.ConnectorStopped })
		w.runSets(4, "cdc", "copy")
		w.edit(func(s *v1beta1.KafkaConnectorSetSpec) { s.Connectors[0].State = v1beta1.ConnectorRunning })
		w.runSets(30, "cdc", "copy")
		if w.workers["cdc"].Connectors["billing"].State != connect.Running {
			t.Errorf("%s:\n%s\n%s", kind, w.show("cdc"), w.show("copy"))
		}
	}
}

func TestAnotherSetKeepsTheSlotThatIsInEffect(t *testing.T) {
	w := pgWorld(t)
	w.createSet("other")
	w.editSet("other", func(s *v1beta1.KafkaConnectorSet) {
		s.Spec.Connectors = []v1beta1.Connector{pgConnector("refunds", "s")}
	})
	w.runSets(8, "cdc", "other")
	w.edit(func(s *v1beta1.KafkaConnectorSetSpec) {
		s.Connectors[0].Config["slot.name"], s.Connectors[0].Config["database.password"] = "billing", "${secrets:typo:password}"
	})
	w.runSets(12, "cdc", "other")
	if w.workers["other"].Connectors["refunds"] != nil {
		t.Errorf("\n%s\n%s", w.show("cdc"), w.show("other"))
	}
}

func TestAReplacedSetKeepsItsGroup(t *testing.T) {
	w := newWorld(t)
	w.deploy()
	c := &v1beta1.KafkaConnectorSet{Spec: w.set().Spec}
	c.Namespace, c.Name = w.Namespace, "copy"
	w.Must(w.Client.Create(w, c))
	w.runSets(3, "copy", "cdc")
	w.editSet("cdc", func(s *v1beta1.KafkaConnectorSet) { s.Finalizers = nil }) // kubectl replace -f
	w.runSets(8, "copy", "cdc")
	if !w.Exists("cdc-worker-0", &appsv1.Deployment{}) {
		t.Errorf("\n%s\n%s", w.show("cdc"), w.show("copy"))
	}
}

func TestASlotIsHandedToAnotherSet(t *testing.T) {
	w := pgWorld(t)
	w.createSet("other")
	successor := pgConnector("billing", "s")
	successor.State = v1beta1.ConnectorStopped
	w.editSet("other", func(s *v1beta1.KafkaConnectorSet) { s.Spec.Connectors = []v1beta1.Connector{successor} })
	w.runSets(8, "cdc", "other")
	w.editSet("other", func(s *v1beta1.KafkaConnectorSet) { s.Spec.Connectors[0].State = v1beta1.ConnectorRunning })
	for _, want := range []connect.State{connect.Stopped, connect.Running} {
		w.runSets(8, "cdc", "other")
		if w.workers["other"].Connectors["billing"].State != want {
			t.Fatalf("want the successor %s:\n%s\n%s", want, w.show("cdc"), w.show("other"))
		}
		w.edit(func(s *v1beta1.KafkaConnectorSetSpec) { s.Connectors[0].State = v1beta1.ConnectorStopped })
	}
}
