// Package toolpod runs the kubectl plugin's short-lived Pods. Each belongs to a Job, so Kubernetes removes it once it ends, even if the
// workstation is gone.
package toolpod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/apply"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/pods"
	"koperator.dev/koperator/internal/podtemplate"
)

const (
	// Container is the name of a Pod's only container.
	Container = "tool"
	// SecretDir has the files of Spec.Secret.
	SecretDir = "/etc/kafka-client"

	// Grace lets a consumer commit and leave its group when its Pod is removed.
	Grace = 20 * time.Second

	// labelSpec lets a later command find a Pod that it can use.
	labelSpec = "kafka.koperator.dev/tool"
	// neverReady keeps a Pod out of the Services that select the labels which the user has given it.
	neverReady = "kafka.koperator.dev/serves-no-traffic"
	userID     = 1000
	// longest ends a Pod whose command never does.
	longest = 24 * time.Hour
	// startTimeout allows for an image pull, and quietStart is how long a start may take without a word.
	startTimeout, quietStart = 3 * time.Minute, 4 * time.Second
)

// Spec describes a Pod.
type Spec struct {
	// Name begins the Job's name.
	Name, Namespace string
	Image           string
	Command, Args   []string
	// Memory is the limit, such as 128Mi.
	Memory string
	// Secret is optional.
	Secret string
	Labels map[string]string
	// Cluster is optional, and supplies image pull Secrets and common metadata.
	Cluster *v1beta1.KafkaCluster `json:"-"`
}

func (s Spec) job(namespace podtemplate.Namespace) (*batchv1.Job, error) {
	container := corev1ac.Container().WithName(Container).WithImage(s.Image).WithImagePullPolicy(corev1.PullIfNotPresent).
		WithCommand(s.Command...).WithArgs(s.Args...).WithSecurityContext(podtemplate.ContainerSecurity()).
		WithVolumeMounts(corev1ac.VolumeMount().WithName("tmp").WithMountPath("/tmp"))
	if len(namespace.Limits) == 0 { // a ResourceQuota may demand limits, and no LimitRange supplies them
		container.WithResources(corev1ac.ResourceRequirements().
			WithRequests(corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m")}).
			WithLimits(corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse(s.Memory)}))
	}
	pod := corev1ac.PodSpec().WithRestartPolicy(corev1.RestartPolicyNever).WithTerminationGracePeriodSeconds(int64(Grace.Seconds())).
		WithAutomountServiceAccountToken(false).WithEnableServiceLinks(false).WithSecurityContext(podtemplate.PodSecurity(userID)).
		WithReadinessGates(corev1ac.PodReadinessGate().WithConditionType(neverReady)).
		WithVolumes(corev1ac.Volume().WithName("tmp").WithEmptyDir(corev1ac.EmptyDirVolumeSource()))
	if s.Secret != "" {
		pod.WithVolumes(podtemplate.SecretVolume("client", s.Secret))
		container.WithVolumeMounts(corev1ac.VolumeMount().WithName("client").WithMountPath(SecretDir).WithReadOnly(true))
	}
	kc := cmp.Or(s.Cluster, &v1beta1.KafkaCluster{})
	for _, secret := range kc.Spec.ImagePullSecrets {
		pod.WithImagePullSecrets(corev1ac.LocalObjectReference().WithName(secret.Name))
	}
	labels := map[string]string{v1beta1.LabelName: s.Name, v1beta1.LabelManagedBy: "kubectl-koperator", labelSpec: compare.Hash(s)}
	maps.Copy(labels, s.Labels)
	template := corev1ac.PodTemplateSpec().WithLabels(labels).WithSpec(pod.WithContainers(container))
	podtemplate.Defaults{Containers: []string{Container}, CPU: "10m", Memory: s.Memory, UserID: userID}.AddToTemplate(template, namespace, kc.Spec.CommonMetadata)
	job := &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{GenerateName: s.Name + "-", Namespace: s.Namespace, Labels: template.Labels},
		Spec:       batchv1.JobSpec{BackoffLimit: new(int32(0)), TTLSecondsAfterFinished: new(int32(0)), ActiveDeadlineSeconds: new(int64(longest.Seconds()))},
	}
	return job, compare.Convert(template, &job.Spec.Template)
}

// Runner starts Pods with the user's permissions.
type Runner struct {
	client.Client
	Clock clock.PassiveClock
	// Note gets the reason of a slow start.
	Note func(string)
}

// Running returns the Pods of a spec that earlier commands have left.
func (r Runner) Running(ctx context.Context, s Spec) ([]string, error) {
	list := &corev1.PodList{}
	if err := r.List(ctx, list, client.InNamespace(s.Namespace), client.MatchingLabels{labelSpec: compare.Hash(s)}); err != nil {
		return nil, fmt.Errorf("listing Pods: %w", err)
	}
	var names []string
	for _, pod := range list.Items {
		if pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil {
			names = append(names, pod.Name)
		}
	}
	return names, nil
}

// Pod is one that has started.
type Pod struct {
	Name string
	// Remove deletes the Pod and its Job, even after Ctrl+C.
	Remove func() error
}

// Start waits until a new Pod runs. If it does not, nothing is left.
func (r Runner) Start(ctx context.Context, s Spec) (Pod, error) {
	namespace, err := apply.ReadNamespace(ctx, r, s.Namespace)
	if err != nil {
		return Pod{}, err
	}
	job, err := s.job(namespace)
	if err != nil {
		return Pod{}, err
	}
	if err := r.Create(ctx, job); err != nil {
		return Pod{}, fmt.Errorf("creating a Job in namespace %s, which needs the role edit there: %w", s.Namespace, err)
	}
	pod := Pod{Remove: func() error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
		defer cancel()
		return client.IgnoreNotFound(r.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground)))
	}}
	if pod.Name, err = r.await(ctx, job); err != nil {
		return Pod{}, errors.Join(err, pod.Remove())
	}
	return pod, nil
}

func (r Runner) await(ctx context.Context, job *batchv1.Job) (name string, err error) {
	began, said := r.Clock.Now(), ""
	err = wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, startTimeout, true, func(ctx context.Context) (bool, error) {
		list := &corev1.PodList{}
		if err := r.List(ctx, list, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.JobNameLabel: job.Name}); err != nil {
			return false, err
		}
		isSlow := r.Clock.Since(began) > quietStart
		if len(list.Items) == 0 && isSlow {
			return false, r.whyNoPod(ctx, job)
		}
		if len(list.Items) == 0 {
			return false, nil
		}
		pod := &list.Items[0]
		name = pod.Name
		trouble := cmp.Or(pods.Trouble(pod), "starting")
		if pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
			return false, fmt.Errorf("it has ended: %s", trouble)
		}
		if isSlow && trouble != said && pod.Status.Phase != corev1.PodRunning {
			said = trouble
			r.Note(fmt.Sprintf("waiting for Pod %s: %s", name, trouble))
		}
		return pod.Status.Phase == corev1.PodRunning, nil
	})
	if err != nil {
		return "", fmt.Errorf("starting the Pod of Job %s: %w", job.Name, err)
	}
	return name, nil
}

// whyNoPod returns what a quota or an admission policy has refused. It is nil if the Job is merely slow.
func (r Runner) whyNoPod(ctx context.Context, job *batchv1.Job) error {
	if err := r.Get(ctx, client.ObjectKeyFromObject(job), &batchv1.Job{}); err != nil {
		return err
	}
	events := &corev1.EventList{}
	_ = r.List(ctx, events, client.InNamespace(job.Namespace), client.MatchingFields{"involvedObject.name": job.Name, "reason": "FailedCreate"})
	if len(events.Items) == 0 {
		return nil
	}
	return errors.New(events.Items[0].Message)
}
