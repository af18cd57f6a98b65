package task

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/pods"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/units"
)

const (
	// Container is also the value of the component label.
	Container = "backup"
	// Volume is the name of the destination's PVC in a Pod.
	Volume = "backup"

	// KafkaDir has the Secret of a KafkaUser or the cluster's admin, S3Dir that of the bucket, and VolumeDir the destination's PVC.
	KafkaDir  = "/etc/koperator/kafka"
	S3Dir     = "/etc/koperator/s3"
	VolumeDir = "/var/lib/koperator/backup"

	// ClusterDir has what a worker records about its cluster: the CA certificates, and the journal of its restores under JournalKey.
	// It also has the worker's rack.
	ClusterDir = "/etc/koperator/cluster"
	JournalKey = "journal.json.gz"

	// ServerPort is where a Serve task listens.
	ServerPort = 8443

	userID = 65532
)

var defaults = podtemplate.Defaults{Containers: []string{Container}, CPU: "100m", Memory: "256Mi", UserID: userID}

// Options are what a task's Pod depends on. Only Image is required.
type Options struct {
	// Image is broker-manager's.
	Image       string
	KafkaSecret string
	// Template is a KafkaBackup's spec.podTemplate.
	Template *runtime.RawExtension
	// Cluster supplies image pull Secrets and common metadata.
	Cluster   *v1beta1.KafkaCluster
	Namespace podtemplate.Namespace
}

// Pod returns a Pod that runs the task.
func (t Task) Pod(name, namespace string, o Options) (_ *corev1ac.PodApplyConfiguration, err error) {
	pod, kc := t.basePod(name, namespace, o.Image, o.KafkaSecret), cmp.Or(o.Cluster, &v1beta1.KafkaCluster{})
	if t.Kind == Copy {
		mountCluster(pod.Spec, kc.Name)
		podtemplate.AskForRack(pod, kc)
	}
	for _, secret := range kc.Spec.ImagePullSecrets {
		pod.Spec.WithImagePullSecrets(corev1ac.LocalObjectReference().WithName(secret.Name))
	}
	if o.Template != nil {
		if pod, err = podtemplate.Merge(pod, o.Template.Raw, Container); err != nil {
			return nil, fmt.Errorf("spec.podTemplate: %w", err)
		}
	}
	if err := units.Check(pod.Spec, Container); err != nil {
		return nil, fmt.Errorf("spec.podTemplate: %w", err)
	}
	template := corev1ac.PodTemplateSpec().WithLabels(pod.Labels).WithAnnotations(pod.Annotations).WithSpec(pod.Spec)
	defaults.AddToTemplate(template, o.Namespace, kc.Spec.CommonMetadata)
	pod.Labels, pod.Annotations = template.Labels, template.Annotations
	return pod, nil
}

// OneOffPod is Pod for a task that ends.
func (t Task) OneOffPod(name, namespace string, o Options) (*corev1.Pod, error) {
	built, err := t.Pod(name, namespace, o)
	if err != nil {
		return nil, err
	}
	built.Spec.WithRestartPolicy(corev1.RestartPolicyNever)
	pod := &corev1.Pod{}
	return pod, compare.Convert(built, pod)
}

// JournalName is the name of the Secret with the journal of a cluster's restores.
func JournalName(cluster string) string { return cluster + "-restore" }

// mountCluster takes one file from each Secret, so the worker gets no private key.
func mountCluster(spec *corev1ac.PodSpecApplyConfiguration, name string) {
	file := func(secret, key string) *corev1ac.VolumeProjectionApplyConfiguration {
		item := corev1ac.KeyToPath().WithKey(key).WithPath(key)
		return corev1ac.VolumeProjection().WithSecret(corev1ac.SecretProjection().WithName(secret).WithOptional(true).WithItems(item))
	}
	files := corev1ac.ProjectedVolumeSource().WithSources(file(cluster.AdminSecretName(name), corev1.ServiceAccountRootCAKey), file(JournalName(name), JournalKey))
	files.WithSources(corev1ac.VolumeProjection().WithDownwardAPI(corev1ac.DownwardAPIProjection().WithItems(podtemplate.RackFiles()...)))
	const volume = "koperator-cluster"
	spec.WithVolumes(corev1ac.Volume().WithName(volume).WithProjected(files))
	spec.Containers[0].WithVolumeMounts(corev1ac.VolumeMount().WithName(volume).WithMountPath(ClusterDir).WithReadOnly(true))
}

// PhaseOf returns the phase that a task's Pod would have without injected sidecars, which may never exit.
func PhaseOf(pod *corev1.Pod) corev1.PodPhase {
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name != Container || c.State.Terminated == nil {
			continue
		}
		if c.State.Terminated.ExitCode == 0 {
			return corev1.PodSucceeded
		}
		return corev1.PodFailed
	}
	return cmp.Or(pod.Status.Phase, corev1.PodPending)
}

func (t Task) basePod(name, namespace, image, kafkaSecret string) *corev1ac.PodApplyConfiguration {
	container := corev1ac.Container().WithName(Container).WithImage(image).WithImagePullPolicy(corev1.PullIfNotPresent).
		WithArgs(Command, t.Argument()).
		WithTerminationMessagePolicy(corev1.TerminationMessageFallbackToLogsOnError).
		WithSecurityContext(podtemplate.ContainerSecurity())
	spec := corev1ac.PodSpec().WithAutomountServiceAccountToken(false).WithEnableServiceLinks(false).WithTerminationGracePeriodSeconds(5).
		WithSecurityContext(podtemplate.PodSecurity(userID).WithFSGroupChangePolicy(corev1.FSGroupChangeOnRootMismatch))
	mount := func(volume *corev1ac.VolumeApplyConfiguration, path string, isReadOnly bool) {
		spec.WithVolumes(volume)
		container.WithVolumeMounts(corev1ac.VolumeMount().WithName(*volume.Name).WithMountPath(path).WithReadOnly(isReadOnly))
	}
	if kafkaSecret != "" {
		mount(podtemplate.SecretVolume("kafka", kafkaSecret), KafkaDir, true)
	}
	if s3 := t.Destination.S3; s3 != nil && s3.SecretName != "" {
		secret := podtemplate.SecretVolume("s3", s3.SecretName)
		secret.Secret.WithOptional(true) // so that the task can say what is missing
		mount(secret, S3Dir, true)
	}
	if s3 := t.Destination.S3; s3 != nil && s3.ServiceAccountName != "" {
		spec.WithServiceAccountName(s3.ServiceAccountName)
	}
	if volume := t.Destination.Volume; volume != nil && t.Server == "" {
		claim := corev1ac.PersistentVolumeClaimVolumeSource().WithClaimName(volume.ClaimName)
		mount(corev1ac.Volume().WithName(Volume).WithPersistentVolumeClaim(claim), VolumeDir, t.Kind != Copy)
	}
	labels := map[string]string{v1beta1.LabelName: "kafka-backup", v1beta1.LabelManagedBy: "koperator", v1beta1.LabelComponent: Container}
	return corev1ac.Pod(name, namespace).WithLabels(labels).WithSpec(spec.WithContainers(container))
}

// FailureOf says why a task's Pod has failed.
func FailureOf(pod *corev1.Pod, last Report) string {
	return cmp.Or(last.Problem, fmt.Sprintf("the Pod %s has failed: %s", pod.Name, cmp.Or(pods.Trouble(pod), pod.Status.Message)))
}
