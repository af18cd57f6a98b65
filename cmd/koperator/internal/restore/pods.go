package restore

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/namespaces"
	"koperator.dev/koperator/internal/pods"
	"koperator.dev/koperator/internal/semantic"
)

// labelRestore names the cluster that a Pod restores.
const labelRestore = "kafka.koperator.dev/restore"

// Tasks runs tasks in Pods, so that no record passes through the user's machine, and a lost connection stops nothing.
type Tasks struct {
	procedure.Runner
	Client    client.Client
	Clock     clock.PassiveClock
	Namespace string
	// PodLog returns the last lines of a task's log.
	PodLog      func(ctx context.Context, pod string) ([]byte, error)
	Destination v1beta1.BackupDestination
	Image       string
	// Template is the podTemplate of the KafkaBackup, if there is one.
	Template *runtime.RawExtension
}

// refusal is the error of a task that has refused its target.
type refusal struct{ error }

// pod builds a Pod. One that mounts the backup's PVC goes to the worker node that has it mounted already.
func (t *Tasks) pod(ctx context.Context, name string, job task.Task, o task.Options) (_ *corev1.Pod, err error) {
	if o.Namespace, err = namespaces.Read(ctx, t.Client, t.Namespace); err != nil {
		return nil, err
	}
	job.Destination, o.Image, o.Template = t.Destination, t.Image, t.Template
	built, err := job.Pod(name, t.Namespace, o)
	if err != nil {
		return nil, err
	}
	pod := &corev1.Pod{}
	if err := semantic.Convert(built, pod); err != nil {
		return nil, err
	}
	pod.Spec.RestartPolicy = corev1.RestartPolicyNever
	if t.Destination.Volume != nil && job.Server == "" {
		pod.Spec.NodeName, err = t.nodeOfClaim(ctx, t.Destination.Volume.ClaimName)
	}
	return pod, err
}

func (t *Tasks) nodeOfClaim(ctx context.Context, claim string) (string, error) {
	if err := t.Client.Get(ctx, t.key(claim), &corev1.PersistentVolumeClaim{}); err != nil {
		return "", fmt.Errorf("the backup's PVC must be in namespace %s: %w", t.Namespace, err)
	}
	list := &corev1.PodList{}
	if err := t.Client.List(ctx, list, client.InNamespace(t.Namespace)); err != nil {
		return "", err
	}
	mounts := func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim
	}
	for _, pod := range list.Items {
		if pod.Status.Phase == corev1.PodRunning && slices.ContainsFunc(pod.Spec.Volumes, mounts) {
			return pod.Spec.NodeName, nil
		}
	}
	return "", nil
}

func (t *Tasks) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: t.Namespace, Name: name}
}

// running is a Pod that the command follows.
type running struct {
	want *corev1.Pod
	// pod and report are the last ones seen.
	pod    *corev1.Pod
	report task.Report
	// isAdopted is false until the Pod was created, or found to be that of an interrupted attempt.
	isAdopted bool
	// started is when the wait for its container began.
	started time.Time
	said    string
	saidAt  time.Time
}

func (r *running) isDone() bool {
	hasSucceeded := r.pod != nil && r.pod.Status.Phase == corev1.PodSucceeded
	return hasSucceeded || r.report.Message == task.Serving
}

// run waits until all Pods have succeeded, or one has failed. A task can take any time, but its Pod must start within the timeout.
func (t *Tasks) run(ctx context.Context, wanted ...*corev1.Pod) ([]*running, error) {
	var all []*running
	for _, pod := range wanted {
		all = append(all, &running{want: pod, started: t.Clock.Now(), saidAt: t.Clock.Now()})
	}
	err := wait.PollUntilContextCancel(ctx, t.Interval, true, func(ctx context.Context) (bool, error) {
		for _, r := range all {
			if r.isDone() {
				continue
			}
			if err := t.follow(ctx, r); err != nil {
				return false, err
			}
		}
		return !slices.ContainsFunc(all, func(r *running) bool { return !r.isDone() }), nil
	})
	return all, err
}

// sayEvery is the time between two lines of one Pod's progress.
const sayEvery = 5 * time.Second

func (t *Tasks) follow(ctx context.Context, r *running) error {
	state, err := t.look(ctx, r)
	if err != nil {
		return err
	}
	now := t.Clock.Now()
	if r.pod != nil && r.pod.Status.Phase == corev1.PodRunning {
		r.started = now
	}
	if !r.isDone() && now.Sub(r.started) > t.Timeout {
		return fmt.Errorf("timed out after %s waiting for Pod %s: %s", t.Timeout, r.want.Name, state)
	}
	if !r.isDone() && state != "" && state != r.said && now.Sub(r.saidAt) >= sayEvery {
		r.said, r.saidAt = state, now
		t.Say("  %s: %s", r.want.Name, state)
	}
	return nil
}

// look returns a Pod's progress. It returns an error only if retrying cannot help.
func (t *Tasks) look(ctx context.Context, r *running) (string, error) {
	pod := &corev1.Pod{}
	err := t.Client.Get(ctx, client.ObjectKeyFromObject(r.want), pod)
	r.pod = nil
	switch {
	case apierrors.IsNotFound(err):
		return t.create(ctx, r)
	case err != nil:
		return "Kubernetes: " + err.Error(), nil
	case pod.Labels[v1beta1.LabelComponent] != task.Container:
		return "", fmt.Errorf("another Pod has the name %s: if the cluster was started again, suspend any GitOps tool that reverts spec.stopped", pod.Name)
	case !pod.DeletionTimestamp.IsZero():
		return "waiting for the previous Pod to stop", nil
	case !r.isAdopted && !canContinue(pod, r.want):
		return "replacing the previous Pod", t.remove(ctx, pod)
	}
	if r.pod, r.isAdopted = pod, true; pod.Status.Phase == corev1.PodPending || pod.Status.Phase == "" {
		return cmp.Or(pods.Trouble(pod), "starting"), nil
	}
	log, err := t.PodLog(ctx, pod.Name)
	if r.report = task.LastReport(log); pod.Status.Phase == corev1.PodFailed {
		return "", failureOf(pod, r.report)
	}
	if err != nil {
		r.pod = nil // its result is still unknown
		return "reading its log: " + err.Error(), nil
	}
	return r.report.Message, nil
}

func (t *Tasks) create(ctx context.Context, r *running) (string, error) {
	err := t.Client.Create(ctx, r.want.DeepCopy())
	if apierrors.IsInvalid(err) || apierrors.IsForbidden(err) {
		return "", fmt.Errorf("creating Pod %s: %w", r.want.Name, err)
	}
	if err != nil {
		return "Kubernetes: " + err.Error(), nil
	}
	r.isAdopted = true
	return "starting", nil
}

// canContinue reports whether an interrupted attempt's Pod does the wanted task.
func canContinue(pod, want *corev1.Pod) bool {
	has, wants := containerOf(pod), containerOf(want)
	return pod.Status.Phase != corev1.PodFailed && slices.Equal(has.Args, wants.Args) && has.Image == wants.Image
}

func containerOf(pod *corev1.Pod) *corev1.Container {
	i := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == task.Container })
	return &pod.Spec.Containers[max(0, i)]
}

func failureOf(pod *corev1.Pod, report task.Report) error {
	switch {
	case report.Reason == task.ReasonRefused:
		return refusal{errors.New(report.Problem)}
	case report.Problem != "":
		return errors.New(report.Problem)
	}
	return fmt.Errorf("the Pod %s has failed: %s", pod.Name, cmp.Or(pods.Trouble(pod), pod.Status.Message))
}

func (t *Tasks) remove(ctx context.Context, pod *corev1.Pod) error {
	return client.IgnoreNotFound(t.Client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID}))
}

// runOnce runs a Pod that changes nothing, and removes it even after Ctrl+C.
func (t *Tasks) runOnce(ctx context.Context, pod *corev1.Pod) (task.Report, error) {
	all, err := t.run(ctx, pod)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	gone := client.IgnoreNotFound(t.Client.Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}}))
	return all[0].report, errors.Join(err, gone)
}

// Verify checks every checksum of a backup. kc can be nil.
func (t *Tasks) Verify(ctx context.Context, kc *v1beta1.KafkaCluster) error {
	pod, err := t.pod(ctx, "backup-verify-"+newID(), task.Task{Kind: task.Verify}, task.Options{Cluster: kc})
	if err != nil {
		return err
	}
	t.Say("Verifying %s", locationOf(t.Destination))
	report, err := t.runOnce(ctx, pod)
	if err == nil {
		t.Say("%s", report.Message)
	}
	return err
}

func newID() string { return strings.ToLower(rand.Text()[:8]) }
