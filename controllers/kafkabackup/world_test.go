package kafkabackup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// world has the KafkaCluster orders and its KafkaBackup nightly. It plays the KafkaUser controller and the kubelet.
type world struct {
	*testenv.World
	r *Reconciler
	// logs are by Pod name.
	logs map[string][]byte
}

func newWorld(t *testing.T) *world {
	w := &world{World: testenv.New(t), logs: map[string][]byte{}}
	w.r = &Reconciler{
		Client: w.Program(), Reader: w.Client, Recorder: w.Events, Clock: w.Clock,
		Image: func(context.Context) (string, error) { return "broker-manager:test", nil },
		Log:   func(_ context.Context, pod *corev1.Pod) ([]byte, error) { return w.logs[pod.Name], nil },
	}
	w.create(&v1beta1.KafkaCluster{}, `{metadata: {name: orders}, spec: {version: 4.3.1, listeners: [{name: tls, port: 9093}],
  nodeGroups: [{name: all, roles: [controller, broker], ids: [0, 1, 2], volumes: [{name: a, size: 1Gi}]}]}}`)
	w.create(&v1beta1.KafkaBackup{}, `{metadata: {name: nightly}, spec: {clusterRef: {name: orders}, destination: {s3: {bucket: backups, secretName: s3}}}}`)
	return w
}

func (w *world) create(obj client.Object, text string) {
	w.Helper()
	w.Must(yaml.UnmarshalStrict([]byte(text), obj))
	obj.SetNamespace(w.Namespace)
	w.Must(w.Client.Create(w, obj))
}

func (w *world) backup() *v1beta1.KafkaBackup {
	return testenv.Get(w.World, "nightly", &v1beta1.KafkaBackup{})
}

func (w *world) editBackup(change func(*v1beta1.KafkaBackupSpec)) {
	w.Helper()
	b := w.backup()
	change(&b.Spec)
	w.Must(w.Client.Update(w, b))
}

func (w *world) editCluster(change func(*v1beta1.KafkaClusterSpec)) {
	w.Helper()
	kc := w.Cluster("orders")
	change(&kc.Spec)
	w.Must(w.Client.Update(w, kc))
}

func (w *world) pass() {
	w.Helper()
	_, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("nightly")})
	w.Must(err)
}

func (w *world) setUserReady(status metav1.ConditionStatus, message string) {
	w.Helper()
	user := testenv.Get(w.World, "nightly-backup", &v1beta1.KafkaUser{})
	w.ChangeStatus(user, func() {
		meta.SetStatusCondition(&user.Status.Conditions, metav1.Condition{
			Type: v1beta1.ConditionReady, Status: status, Reason: "Test", Message: message, ObservedGeneration: user.Generation,
		})
	})
}

func (w *world) deploy() {
	w.Helper()
	w.pass()
	w.setUserReady(metav1.ConditionTrue, "")
	w.pass()
}

// runWorker starts the Pod of a worker's Deployment, with one report in its log.
func (w *world) runWorker(index int, report task.Report) *corev1.Pod {
	w.Helper()
	d := testenv.Get(w.World, fmt.Sprint("nightly-backup-", index), &appsv1.Deployment{})
	pod := &corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}
	pod.Namespace, pod.GenerateName = w.Namespace, d.Name+"-"
	w.Must(w.Client.Create(w, pod))
	w.ChangeStatus(pod, func() {
		pod.Status.Phase, pod.Status.Conditions = corev1.PodRunning, []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	})
	report.Time = w.Clock.Now()
	w.logs[pod.Name] = report.Line()
	return pod
}

func (w *world) checkpoint() task.Report {
	return task.Report{Backup: &task.BackupState{From: w.Clock.Now(), Until: w.Clock.Now(), Topics: 1}}
}

// requireReady compares the beginning of "STATUS REASON: MESSAGE".
func (w *world) requireReady(prefix string) {
	w.Helper()
	c := meta.FindStatusCondition(w.backup().Status.Conditions, v1beta1.ConditionReady)
	if got := fmt.Sprintf("%s %s: %s", c.Status, c.Reason, c.Message); !strings.HasPrefix(got, prefix) {
		w.Fatalf("Ready is %q, want %q", got, prefix)
	}
}

// requireDeployments compares all Deployments, each as NAME=REPLICAS.
func (w *world) requireDeployments(want ...string) {
	w.Helper()
	list := &appsv1.DeploymentList{}
	w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace)))
	var got []string
	for _, d := range list.Items {
		got = append(got, fmt.Sprint(d.Name, "=", *d.Spec.Replicas))
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		w.Fatalf("the Deployments are %q, want %q", got, want)
	}
}
