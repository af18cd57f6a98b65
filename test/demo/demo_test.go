package main

import (
	"bytes"
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/jvm"
)

func TestImageFields(t *testing.T) {
	for image, want := range map[string]string{
		"registry.example.com:5000/kafka":            `newName: "registry.example.com:5000/kafka", newTag: latest`,
		"registry.example.com:5000/kafka:4.3.1":      `newName: "registry.example.com:5000/kafka", newTag: "4.3.1"`,
		"localhost/broker-manager@sha256:0123456789": `newName: "localhost/broker-manager", digest: "sha256:0123456789"`,
	} {
		if got := imageFields(image); got != want {
			t.Errorf("%s: got %s, want %s", image, got, want)
		}
	}
}

func kafkaCluster(phase v1beta1.NodePhase) *v1beta1.KafkaCluster {
	reason := "Starting"
	if phase == v1beta1.NodeFailed {
		reason = "ErrImagePull"
	}
	return &v1beta1.KafkaCluster{
		ObjectMeta: metav1.ObjectMeta{Name: "demo", Generation: 2},
		Spec: v1beta1.KafkaClusterSpec{
			NodeGroups: []v1beta1.NodeGroup{{Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{100}}},
		},
		Status: v1beta1.KafkaClusterStatus{
			Summary: &v1beta1.ClusterSummary{Brokers: "0/1", Controllers: "0/0"},
			Nodes: []v1beta1.NodeStatus{
				{ID: 100, Phase: phase, NodeName: "node1", Rack: "zone-a", Conditions: []metav1.Condition{
					{Type: v1beta1.ConditionNodeHealthy, Status: metav1.ConditionFalse, Reason: reason, Message: "no such image"},
				}},
			},
		},
	}
}

// TestLineForEachChange is what a log of continuous integration shows.
func TestLineForEachChange(t *testing.T) {
	begin := time.Unix(0, 0)
	var out bytes.Buffer
	v := &view{out: &out, begin: begin, seen: map[string]string{}}
	for i, phase := range []v1beta1.NodePhase{v1beta1.NodePending, v1beta1.NodePending, v1beta1.NodeFailed} {
		v.show(kafkaCluster(phase), begin.Add(time.Duration(i)*time.Minute))
	}
	want := `
      0:00  demo-100   broker      Pending on node1 in zone-a
      0:00  controllers 0/0, brokers 0/1
      2:00  demo-100   broker      Failed on node1 in zone-a: no such image
`
	if got := "\n" + out.String(); got != want {
		t.Errorf("got:%s\nwant:%s", got, want)
	}
}

func TestTableStaysInItsPlace(t *testing.T) {
	begin := time.Unix(0, 0)
	var out bytes.Buffer
	v := &view{out: &out, begin: begin, isTerminal: true, seen: map[string]string{}}
	v.show(kafkaCluster(v1beta1.NodePending), begin)
	v.show(kafkaCluster(v1beta1.NodeRunning), begin.Add(time.Second))
	if got := out.String(); strings.Count(got, "\n") != 6 || !strings.Contains(got, "\033[3A") {
		t.Errorf("got %q, want three lines, drawn twice in the same place", got)
	}
}

func TestTableShowsALongMessageWhole(t *testing.T) {
	var out bytes.Buffer
	v := &view{out: &out, isTerminal: true}
	v.print([]line{{text: strings.Repeat("word ", 30) + strings.Repeat("x", 150) + " the fix"}}, time.Time{})
	if got := out.String(); !strings.HasSuffix(got, "the fix\n") || strings.Count(got, "x") != 151 || v.drawn != 5 {
		t.Errorf("got %d rows: %q", v.drawn, got)
	}
}

func TestIsReady(t *testing.T) {
	kc := kafkaCluster(v1beta1.NodeRunning)
	if isReady(kc) {
		t.Error("a cluster without conditions is ready")
	}
	kc.Status.Conditions = []metav1.Condition{{Type: v1beta1.ConditionReady, Status: metav1.ConditionTrue, ObservedGeneration: 1}}
	if isReady(kc) {
		t.Error("a cluster is ready whose last change nobody has seen")
	}
	kc.Status.Conditions[0].ObservedGeneration = 2
	if !isReady(kc) {
		t.Error("a ready cluster is not ready")
	}
}

// TestOperationIsShown as it moves, in a log: a line for each phase, and no percentages.
func TestOperationIsShown(t *testing.T) {
	begin := time.Unix(0, 0)
	var out bytes.Buffer
	v := &view{out: &out, begin: begin, seen: map[string]string{}}
	op := &v1beta1.CruiseControlOperation{
		ObjectMeta: metav1.ObjectMeta{Name: "demo-add"},
		Spec:       v1beta1.CruiseControlOperationSpec{Type: v1beta1.AddBrokers, Brokers: []int32{103}},
	}
	for i, progress := range []string{"", "42%", "42%", "60%"} {
		op.Status.Phase = v1beta1.OperationExecuting
		op.Status.Summary = &v1beta1.OperationSummary{Progress: progress}
		if progress == "" {
			op.Status.Phase, op.Status.Summary.Message = v1beta1.OperationSettling, "waits for Cruise Control to see it"
		}
		if progress == "42%" {
			op.Status.Summary.Moved, op.Status.Summary.ETA = "10.1/24.0 MiB", "14s"
		}
		v.print([]line{describeOperation(op)}, begin.Add(time.Duration(i)*time.Second))
	}
	want := `
      0:00  demo-add  AddBrokers [103]  Settling  (waits for Cruise Control to see it)
      0:01  demo-add  AddBrokers [103]  Executing  10.1/24.0 MiB  ETA 14s
`
	if got := "\n" + out.String(); got != want {
		t.Errorf("got:%s\nwant:%s", got, want)
	}
}

func TestLaterChapterLogsOnlyChanges(t *testing.T) {
	var out bytes.Buffer
	v := &view{out: &out, showsChangesOnly: true, seen: map[string]string{}}
	v.show(kafkaCluster(v1beta1.NodeRunning), time.Time{})
	v.show(kafkaCluster(v1beta1.NodePending), time.Time{})
	v.show(kafkaCluster(v1beta1.NodeFailed), time.Time{})
	if got := out.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "no such image") {
		t.Errorf("got %q", got)
	}
}

// Users copy the sample, and must not get a weakened keystore with it.
func TestOnlyTheDemoHasTheOptionsOfTests(t *testing.T) {
	d := &demo{root: "../.."}
	kc, err := d.readSample()
	if err != nil {
		t.Fatal(err)
	}
	if got, _, _ := unstructured.NestedStringSlice(kc.Object, "spec", "jvm", "options"); !slices.Equal(got, jvm.Options()) {
		t.Errorf("the demo runs with %q", got)
	}
	if content, err := os.ReadFile(filepath.Join(d.root, sample)); err != nil || bytes.Contains(content, []byte("PbeIterationCount")) {
		t.Errorf("the sample is unreadable or sets an iteration count: %v", err)
	}
}

func TestListenersAreAddedOnce(t *testing.T) {
	for envoyImage, want := range map[string]int{"": 2, "localhost/envoy": 3} {
		d := &demo{root: "../..", envoyImage: envoyImage}
		listeners, err := d.externalListeners()
		if err != nil {
			t.Fatal(err)
		}
		kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{Listeners: []v1beta1.Listener{{Name: "internal"}}}}
		d.expose(kc, listeners)
		d.expose(kc, listeners)
		if len(kc.Spec.Listeners) != want || (kc.Spec.Envoy == nil) != (envoyImage == "") {
			t.Errorf("with Envoy image %q: got %+v", envoyImage, kc.Spec)
		}
	}
}

func TestLaterImages(t *testing.T) {
	d := &demo{root: t.TempDir(), images: []*programImage{{program: brokerManager, image: "ready:1"}, {program: cruiseControlManager}, {program: envoyManager}}}
	t.Setenv("DEMO_BUILD", "")
	if _, err := d.kustomizeImages(); err == nil {
		t.Error("nothing builds the missing images, and the demo starts anyway")
	}
	script := "echo compiling $PROGRAM >&2; [ $PROGRAM != envoy-manager ] && echo $PROGRAM:2"
	if err := os.WriteFile(filepath.Join(d.root, "build.sh"), []byte(script), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv("DEMO_BUILD", "sh build.sh")
	if err := errors.Join(d.buildLater(t.Context()), d.imageOf(cruiseControlManager).awaitBuild(t.Context())); err != nil {
		t.Fatal(err)
	}
	images, err := d.kustomizeImages()
	if err != nil || !strings.Contains(images, `"cruisecontrol-manager", newTag: "2"`) || strings.Contains(images, envoyManager) {
		t.Errorf("got %s, %v", images, err)
	}
	if err := d.imageOf(envoyManager).awaitBuild(t.Context()); err == nil || !strings.Contains(err.Error(), "compiling envoy-manager") {
		t.Errorf("got %v, want the log of the failed build", err)
	}
}

func TestUnevenMoveIsExplainedOnlyByThreeZones(t *testing.T) {
	for zones, want := range map[string]string{"a,b,c,b": "broker 101, the other one in b", "a,b,c,d": "", "a,b,a,b": "", ",,,": "", "a,b,c": ""} {
		kc := &v1beta1.KafkaCluster{}
		for i, zone := range strings.Split(zones, ",") {
			kc.Status.Nodes = append(kc.Status.Nodes, v1beta1.NodeStatus{ID: 100 + int32(i), Rack: zone})
		}
		if _, got, _ := strings.Cut(whyUneven(kc), "takes data only from "); got != want {
			t.Errorf("%s: got %q, want %q", zones, got, want)
		}
	}
}

func TestStartingBrokerIsAwaited(t *testing.T) {
	mock := kfake.MustCluster(kfake.NumBrokers(1))
	defer mock.Close()
	var dials atomic.Int32
	kafka, err := kgo.NewClient(kgo.SeedBrokers(mock.ListenAddrs()...), kgo.Dialer(func(ctx context.Context, network, address string) (net.Conn, error) {
		if dials.Add(1) == 1 {
			return nil, errors.New("the broker is starting")
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}))
	if err != nil {
		t.Fatal(err)
	}
	defer kafka.Close()
	if err := awaitBrokers(t.Context(), kafka); err != nil || dials.Load() < 2 {
		t.Errorf("got %v after %d connections", err, dials.Load())
	}
}
