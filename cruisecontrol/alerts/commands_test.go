package alerts

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

const (
	onCluster = "kafka_cr: orders"
	onBroker  = "kafka_cr: orders, brokerId: '101'"
	onClaim   = "persistentvolumeclaim: orders-101-a"
)

// The first four alerts are like those that rules for Banzai Cloud's Koperator send.
func TestCommands(t *testing.T) {
	testenv.NeedsAPIServer(t, "this controller's path through a real server")
	for _, c := range []struct{ labels, annotations, want, ignored string }{
		{onCluster, "command: upScale, storageClass: gp2, mountPath: /kafkalog, diskSize: 10G, image: 'kafka:2.8'", "add broker 103: InEffect: since", "image, mountPath, diskSize, storageClass"},
		{onBroker, "command: downScale", "remove broker 101: InEffect: since", ""},
		{onClaim + ", job: kubelet", "command: resizePvc, incrementBy: 10G", "grow volume a of node 101 to 117374182400: InEffect: since", ""},
		{onClaim, "command: addPvc, storageClass: gp2, mountPathPrefix: /kafkalog, diskSize: 10G", "add volume extra1 (10G) to broker 101: InEffect: since", "mountPathPrefix"},
		{onBroker, "command: addPvc", "add volume extra1 (100Gi) to broker 101: InEffect", ""},
		{onBroker, "command: addPvc, diskSize: 1Ti", "Refused: spec.alerts.addPvc.maxSize is 100Gi", ""},
		{onClaim, "command: resizePvc, incrementBy: 20%", "to 120Gi: InEffect", ""},
		{onClaim, "command: resizePvc, incrementBy: '1048576'", "to 102401Mi: InEffect", ""},
		{onClaim, "command: resizePvc, incrementBy: 1Ti", "to 200Gi: InEffect", ""},
		{onBroker, "command: resources, cpuIncrementBy: 25%, memoryIncrementBy: 2Gi", "raise node 101 to 2500m CPU and 6Gi of memory: InEffect: since", ""},
		{onCluster, "command: rebalance", "rebalance: Started: see CruiseControlOperation orders-", ""},
		{onCluster + ", brokerId: '0'", "command: downScale", "Refused: node 0 is a controller", ""},
		{onCluster + ", brokerId: '0'", "command: addPvc", "Refused: node 0 is not a broker", ""},
	} {
		t.Run(c.want, func(t *testing.T) {
			w := newWorld(t)
			w.require(w.send(w.alert(c.labels, c.annotations)), c.want)
			if told := strings.Join(w.Told("AnnotationsIgnored"), ""); (told == "") != (c.ignored == "") || !strings.Contains(told, c.ignored) {
				t.Errorf("the Event is %q, want one about %q", told, c.ignored)
			}
			if w.Cluster(orders).Generation != 1 {
				t.Error("the spec of the KafkaCluster was written")
			}
		})
	}
}

func TestBadAlertsAreRefusedWithAnEvent(t *testing.T) {
	w := newWorld(t)
	w.playClaim("other", 101, "a", resource.MustParse("1Gi"))
	for _, c := range []struct{ labels, annotations, want string }{
		{onClaim, "command: resizePvc, incrementBy: plenty", `incrementBy must be a quantity such as 10Gi, not "plenty"`},
		{onClaim, "command: resizePvc, incrementBy: '1e999999999'", "must be a quantity"},
		{onClaim, "command: resizePvc, incrementBy: -10Gi", "must be a quantity"},
		{onClaim, "command: resizePvc, incrementBy: '10'", `incrementBy is "10", which means 10 bytes: write at least 1Mi, with a unit, such as 10Gi; a percentage`},
		{onClaim, "command: resizePvc, incrementBy: 1023Ki", "means 1047552 bytes"},
		{onBroker, "command: resources, cpuIncrementBy: '1', memoryIncrementBy: '256'", "memoryIncrementBy is \"256\", which means 256 bytes"},
		{onBroker, "command: addPvc, diskSize: '100'", "diskSize is \"100\", which means 100 bytes"},
		{onCluster, "command: resizePvc, incrementBy: 1Gi", "needs the label persistentvolumeclaim"},
		{"cluster: orders", "command: upScale", "the label kafka_cr must be a valid object name"},
		{"kafka_cr: nowhere", "command: upScale", `"nowhere" not found`},
		{onCluster + ", persistentvolumeclaim: other-101-a", "command: addPvc", "belongs to the KafkaCluster other"},
		{onBroker, "command: addPvc, storageClass: typo", `no volume of the cluster has the storageClassName "typo"`},
		{onCluster + ", brokerId: '7'", "command: downScale", "has no node 7"},
		{onCluster, "command: upScale, brokerConfigGroup: controllers", `no broker-only group "controllers"`},
		{onBroker, "command: resources", "needs the annotation cpuIncrementBy"},
		{onCluster, "command: explode", "neither a built-in command"},
	} {
		w.requireAnswer(w.post(w.alert(c.labels, c.annotations)), http.StatusUnprocessableEntity, c.want)
		if told := w.Told("AlertRefused"); len(told) != 1 || !strings.Contains(told[0], c.want) {
			t.Errorf("the Events are %q, want %q", told, c.want)
		}
	}
	w.requireAdjustments(0)
	w.send(w.alert(onCluster, "command: explode"), w.alert(onCluster, "summary: for people"), w.overload())
	w.requireAdjustments(1)
}

func TestMoreMemoryNeedsNoRestart(t *testing.T) {
	w := newWorld(t)
	w.send(w.alert(onBroker, "command: resources, memoryIncrementBy: 100%"))
	for id, want := range map[int32]string{100: "2 4Gi 4Gi 2Gi", 101: "2 8Gi 8Gi 2Gi"} {
		n := w.node(id)
		if got := fmt.Sprint(n.Resources.Requests.Cpu(), n.Resources.Requests.Memory(), n.Resources.Limits.Memory(), &n.Heap); got != want {
			t.Errorf("CPU, memory, limit and heap of %d are %s, want %s", id, got, want)
		}
	}
}

func TestDownScaleMovesLeastDataAndKeepsRacks(t *testing.T) {
	w := newWorld(t)
	w.kafka.Edit(func(s *kafkafake.State) {
		for i, rack := range []string{"a", "b", "b"} {
			id := int32(100 + i)
			s.Brokers[id], s.LogDirs[id][0].Bytes = kafka.Broker{ID: id, Rack: rack}, int64(id)
		}
	})
	idle := w.alert(onCluster, "command: downScale")
	w.kafka.SetDown(true)
	w.requireAnswer(w.post(idle), http.StatusServiceUnavailable, "later")
	w.kafka.SetDown(false)
	w.send(idle)
	w.requireBrokers(100, 102)
}

func TestCommandsThatMoveDataWorkWithTheBuiltInEngine(t *testing.T) {
	for command, want := range map[string]string{
		"downScale": "remove broker 101: InEffect", "rebalance": "rebalance: Started: see CruiseControlOperation orders-",
	} {
		t.Run(command, func(t *testing.T) {
			w := newWorld(t)
			w.edit("cruiseControl: null")
			w.require(w.send(w.alert(onBroker, "command: "+command)), want)
		})
	}
}

func TestDownScaleThatCannotEndIsRefused(t *testing.T) {
	w := newWorld(t)
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	idle := w.send(w.alert(onBroker, "command: downScale"))
	w.require(idle, "Refused: topic payments needs 3 brokers")
}

func TestFullVolumeGrowsAtOnceAndIsCompleteWhenItsBrokerRuns(t *testing.T) {
	w := newWorld(t)
	w.down = 101
	full := w.send(w.fillsUp(101))
	w.require(full, "InEffect: node 101 is failed")
	w.down = 0
	w.settle()
	w.require(full, "InEffect: since")
}

func TestOwnOperationAndAdjustment(t *testing.T) {
	w := newWorld(t)
	w.edit(`alerts: {actions: [{name: demote, operation: {type: DemoteBrokers}}, {name: boost, adjustment: {resources: {cpu: 16}}}, {name: typo, operation: {typ: Rebalance}}]}`)
	w.require(w.send(w.alert(onBroker, "command: boost")), "raise node 101 to 16 CPU: InEffect")
	w.require(w.send(w.alert(onBroker, "command: typo")), `Refused: spec.alerts.actions[typo]: unknown field "typ"`)

	slow := w.send(w.alert(onBroker, "command: demote"))
	op := testenv.Get(w.World, w.adjustmentOf(slow).Name, &v1beta1.CruiseControlOperation{})
	if op.Spec.Type != v1beta1.DemoteBrokers || !slices.Equal(op.Spec.Brokers, []int32{101}) {
		t.Errorf("the operation is %+v", op.Spec)
	}
	w.Must(w.Client.Delete(w, op))
	for range 12 { // two days in which the alert keeps firing
		w.after(4 * time.Hour)
		w.send(slow)
	}
	if w.Exists(op.Name, op) {
		t.Error("the same cause has started a second operation")
	}
}

func TestJobsGetLabelsInTheirEnvironmentOnly(t *testing.T) {
	testenv.NeedsAPIServer(t, "the validation of Jobs")
	w := newWorld(t)
	w.edit(`alerts: {actions: [
		{name: dump, job: {template: {spec: {containers: [{name: dump, image: tools, env: [{name: ALERT_URL, value: ours}]}]}}}},
		{name: careless, job: {template: {spec: {containers: [{name: dump, image: tools, command: [sh, -c, 'echo $(ALERT_TOPIC)']}]}}}}]}`)
	w.require(w.send(w.alert(onBroker, "command: careless")), "would put untrusted text into a command")

	a := w.send(w.alert(onBroker+", topic: '$(PASSWORD)', url: theirs", "command: dump"))
	env := testenv.Get(w.World, w.adjustmentOf(a).Name, &batchv1.Job{}).Spec.Template.Spec.Containers[0].Env
	for variable, want := range map[corev1.EnvVar]bool{
		{Name: "ALERT_BROKERID", Value: "101"}: true, {Name: "ALERT_TOPIC", Value: "$$(PASSWORD)"}: true, {Name: "ALERT_URL", Value: "theirs"}: false,
	} {
		if slices.Contains(env, variable) != want {
			t.Errorf("the environment is %v; %v should be in it: %t", env, variable, want)
		}
	}
}

// Everything happens with the generated roles here.
func TestJobsRunOnlyWhereTheirRoleIsBound(t *testing.T) {
	testenv.NeedsAPIServer(t, "RBAC")
	w := newWorld(t)
	program := w.Grant("cruisecontrol-manager", "")
	w.receiver.Client, w.receiver.Reader, w.reconciler.Client, w.reconciler.Reader = program, program, program, program
	w.edit(`alerts: {actions: [{name: dump, job: {template: {spec: {containers: [{name: dump, image: tools}]}}}}]}`)
	a := w.send(w.alert(onClaim, "command: dump"))
	w.settle()
	w.require(a, "Refused: in this namespace, bind the ClusterRole koperator-cruisecontrol-manager-jobs")
	w.Grant("cruisecontrol-manager", "-jobs")
	w.settle()
	w.require(a, "Started: see Job")
	w.after(48 * time.Hour)
	w.requireAdjustments(0)
}
