package restore

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

var (
	brokers    = []int32{0, 1}
	checkpoint = time.Date(2027, 3, 1, 14, 4, 30, 5e8, time.UTC)
	bucket     = v1beta1.BackupDestination{S3: &v1beta1.S3Destination{Bucket: "backups", SecretName: "s3"}}
	volume     = v1beta1.BackupDestination{Volume: &v1beta1.VolumeDestination{ClaimName: "backup"}}
)

// world has the running KafkaCluster orders. Whenever the command polls, it plays broker-manager and the kubelet.
type world struct {
	*testenv.World
	kafka *kafkafake.Kafka
	// The next command has these arguments.
	from   v1beta1.BackupDestination
	wanted task.Restore
	dryRun bool
	// proposal is the result of Plan. Tasks of a kind in failures fail with that report.
	proposal task.Proposal
	failures map[task.Kind]task.Report
	// ran lists the tasks, each with the state of the cluster at that time.
	ran  []string
	logs map[string][]byte
	out  strings.Builder
}

func newWorld(t *testing.T) *world {
	w := &world{World: testenv.New(t), kafka: kafkafake.New(), from: bucket, logs: map[string][]byte{}}
	w.proposal = task.Proposal{Checkpoint: checkpoint, Text: "The plan.", Held: map[string]string{"payments": "60000"}}
	w.kafka.AddBrokers(brokers...)
	w.create(&v1beta1.KafkaCluster{}, `{metadata: {name: orders}, spec: {version: 4.3.1, listeners: [{name: tls, port: 9093}], nodeGroups: [
  {name: brokers, roles: [broker], ids: [0, 1], volumes: [{name: a, size: 1Gi}]},
  {name: controllers, roles: [controller], ids: [9], volumes: [{name: a, size: 1Gi}]}]}}`)
	for _, claim := range []string{"backup", "orders-0-a", "orders-1-a"} {
		w.create(&corev1.PersistentVolumeClaim{}, `{metadata: {name: %s}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`, claim)
	}
	for _, id := range brokers {
		pod, err := json.Marshal(w.brokerPod(id))
		w.Must(err)
		w.create(&corev1.ConfigMap{}, `{metadata: {name: orders-%d}, data: {pod.json: %q, server.properties: log.dirs=%s}}`, id, pod, cluster.LogDir("a"))
		w.playManager()
	}
	return w
}

func (w *world) create(obj client.Object, format string, args ...any) {
	w.Helper()
	w.Must(yaml.UnmarshalStrict(fmt.Appendf(nil, format, args...), obj))
	obj.SetNamespace(w.Namespace)
	w.Must(w.Client.Create(w, obj))
}

func (w *world) brokerPod(id int32) *corev1.Pod {
	pod := &corev1.Pod{}
	w.Must(yaml.UnmarshalStrict(fmt.Appendf(nil, `{metadata: {name: orders-%d, namespace: %s, labels: {%s: orders, %s: "%[1]d"}}, spec: {
  securityContext: {runAsUser: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}},
  containers: [{name: kafka, image: kafka, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}],
  volumes: [{name: data-a, persistentVolumeClaim: {claimName: orders-%[1]d-a}}]}}`, id, w.Namespace, v1beta1.LabelCluster, v1beta1.LabelNodeID), pod))
	return pod
}

func (w *world) pods(opts ...client.ListOption) []corev1.Pod {
	list := &corev1.PodList{}
	w.Must(w.Client.List(w, list, append(opts, client.InNamespace(w.Namespace))...))
	return list.Items
}

func (w *world) brokerPods() []corev1.Pod { return w.pods(client.HasLabels{v1beta1.LabelNodeID}) }

// playManager stops or starts one broker at a time, so that the command has to wait.
func (w *world) playManager() {
	kc, up := w.Cluster("orders"), w.brokerPods()
	switch {
	case kc.Spec.Stopped && len(up) > 0:
		w.Must(w.Client.Delete(w, &up[len(up)-1]))
	case !kc.Spec.Stopped && len(up) < len(brokers):
		w.Must(client.IgnoreAlreadyExists(w.Client.Create(w, w.brokerPod(brokers[len(up)]))))
	}
	w.ChangeStatus(kc, func() {
		kc.Status.ObservedGeneration, kc.Status.Nodes = kc.Generation, nil
		for i := range w.brokerPods() {
			kc.Status.Nodes = append(kc.Status.Nodes, v1beta1.NodeStatus{ID: brokers[i], Phase: v1beta1.NodeRunning})
		}
		kc.Status.Conditions = []metav1.Condition{{
			Type: v1beta1.ConditionKafkaReachable, Status: metav1.ConditionTrue, Reason: "Test", LastTransitionTime: metav1.NewTime(checkpoint.Truncate(time.Second)),
		}}
	})
}

// runTask plays the kubelet for a Pod that was just created.
func (w *world) runTask(pod *corev1.Pod) {
	job, err := task.Parse(containerOf(pod).Args[1])
	w.Must(err)
	if job.Kind != task.Plan && job.Restore.ID != "" && !job.Restore.Time.Equal(checkpoint) {
		w.Errorf("%s restores %s, not the planned checkpoint", job.Kind, job.Restore.Time)
	}
	w.ran = append(w.ran, fmt.Sprintf("%s: %d brokers, denied %s", job.Kind, len(w.brokerPods()), w.denied()))
	report, fails := w.failures[job.Kind]
	phase := corev1.PodSucceeded
	switch {
	case fails:
		phase = corev1.PodFailed
	case job.Kind == task.Plan:
		report.Proposal = &w.proposal
	case job.Kind == task.Serve:
		phase, report.Message = corev1.PodRunning, task.Serving
	}
	report.Time = w.Clock.Now()
	w.logs[pod.Name] = report.Line()
	w.ChangeStatus(pod, func() { pod.Status.Phase, pod.Status.PodIP, pod.Status.Message = phase, "192.0.2.1", "out of memory" })
}

func (w *world) play() {
	for _, pod := range w.pods(client.MatchingLabels{v1beta1.LabelComponent: task.Container}) {
		if pod.Status.PodIP == "" {
			w.runTask(&pod)
		}
	}
	w.playManager()
}

func (w *world) denied() (resources []string) {
	users, _ := w.kafka.Users(w, "*") // it fails only without an authorizer
	for _, acl := range users["*"].ACLs {
		if acl.Denies {
			resources = append(resources, fmt.Sprint(acl.Resource, ":", acl.Name))
		}
	}
	slices.Sort(resources)
	return resources
}

// run runs a new command, which ends at w.Crash.
func (w *world) run(command func(*Restore, context.Context) error) error {
	ctx, cancel := context.WithTimeout(w, time.Minute)
	defer cancel()
	tick := func() {
		if w.Crash != nil && w.Crash.Happened {
			cancel()
		}
		w.play()
	}
	r := &Restore{Cluster: "orders", Request: w.wanted, Tasks: Tasks{Clock: w.Clock, Namespace: w.Namespace, Destination: w.from, Image: "broker-manager:test"}}
	r.Log, r.DryRun, r.Confirm, r.Interval, r.Timeout = &w.out, w.dryRun, func() bool { return true }, time.Millisecond, time.Minute
	r.PodLog = func(_ context.Context, pod string) ([]byte, error) { return w.logs[pod], nil }
	r.Kafka = func(context.Context, *v1beta1.KafkaCluster) (kafka.Admin, error) {
		if len(w.brokerPods()) == 0 {
			return nil, kafka.ErrUnreachable
		}
		return w.kafka, nil
	}
	r.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if _, isPod := obj.(*corev1.Pod); isPod {
				tick()
			}
			return c.Get(ctx, key, obj, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			defer tick()
			return c.List(ctx, list, opts...)
		},
	})
	return command(r, ctx)
}

func (w *world) restore() error { return w.run((*Restore).Restore) }

// The states in which a command can leave the namespace.
const (
	untouched = `2 brokers, denied [], held "", left []`
	restored  = `2 brokers, denied [], held "*", left [journal]`
)

func (w *world) requireState(want string) {
	w.Helper()
	var left []string
	for _, pod := range w.pods(client.MatchingLabels{v1beta1.LabelComponent: task.Container}) {
		left = append(left, pod.Name)
	}
	if w.Exists("orders-koperator-restore", &networkingv1.NetworkPolicy{}) {
		left = append(left, "NetworkPolicy")
	}
	if w.Exists("orders-restore", &corev1.Secret{}) {
		left = append(left, "journal")
	}
	held := w.Cluster("orders").Annotations[v1beta1.AnnotationRetentionHeld]
	if got := fmt.Sprintf("%d brokers, denied %s, held %q, left %s", len(w.brokerPods()), w.denied(), held, left); got != want {
		w.Errorf("got  %s\nwant %s\n%s", got, want, &w.out)
	}
}

func (w *world) requireError(err error, part string) {
	w.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		w.Fatalf("got %v, want an error with %q", err, part)
	}
}
