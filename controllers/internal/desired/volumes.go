package desired

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/podtemplate"
)

// Paths in the container. start.sh uses them too.
const (
	configPath    = "/etc/kafka/config"
	tlsPath       = "/etc/kafka/tls"
	podPath       = "/etc/kafka/pod"
	statePath     = "/run/koperator"
	temporaryPath = "/tmp"
)

// Names of volumes in the Pod. Volumes with Kafka's data have a prefix to avoid clashes.
const (
	dataPrefix = cluster.DataVolumePrefix

	configVolume    = "config"
	tlsVolume       = "tls"
	podVolume       = "pod"
	stateVolume     = "state"
	temporaryVolume = "tmp"
)

const secretMode = 0o440 // readable by Kafka's group, which fsGroup makes the owner

func volumes(kc *v1beta1.KafkaCluster, node *Node, claimed []ClaimedVolume) []*corev1ac.VolumeApplyConfiguration {
	all := []*corev1ac.VolumeApplyConfiguration{
		volume(configVolume).WithConfigMap(corev1ac.ConfigMapVolumeSource().
			WithName(ConfigMapName(kc.Name, node.ID)).
			WithItems(keyToPath(PropertiesKey), keyToPath(LoggingKey))),
		volume(tlsVolume).WithSecret(corev1ac.SecretVolumeSource().
			WithSecretName(cluster.NodeSecretName(kc.Name, node.ID)).
			WithDefaultMode(secretMode)),
		volume(stateVolume).WithEmptyDir(corev1ac.EmptyDirVolumeSource()),
		volume(temporaryVolume).WithEmptyDir(corev1ac.EmptyDirVolumeSource()),
	}
	if wantsRack(kc, node) {
		all = append(all, volume(podVolume).WithDownwardAPI(corev1ac.DownwardAPIVolumeSource().WithItems(podtemplate.RackFiles()...)))
	}
	if readsTokenKeys(kc, node) {
		all = append(all, volume(tokenKeysVolume).WithConfigMap(corev1ac.ConfigMapVolumeSource().WithName(TokenKeysName(kc.Name))))
	}
	if readsListenersSecret(kc, node) {
		all = append(all, volume(listenersVolume).WithSecret(corev1ac.SecretVolumeSource().WithSecretName(cluster.ListenersSecretName(kc.Name)).WithDefaultMode(secretMode)))
	}
	if readsLogins(kc, node) {
		all = append(all, volume(loginsVolume).WithSecret(corev1ac.SecretVolumeSource().WithSecretName(cluster.LoginsSecretName(kc.Name)).WithDefaultMode(secretMode)))
	}
	for _, v := range claimed {
		all = append(all, volume(dataPrefix+v.Name).
			WithPersistentVolumeClaim(corev1ac.PersistentVolumeClaimVolumeSource().WithClaimName(v.Claim)))
	}
	return all
}

func mounts(kc *v1beta1.KafkaCluster, node *Node, claimed []ClaimedVolume) []*corev1ac.VolumeMountApplyConfiguration {
	all := []*corev1ac.VolumeMountApplyConfiguration{
		mount(configVolume, configPath).WithReadOnly(true),
		mount(tlsVolume, tlsPath).WithReadOnly(true),
		mount(stateVolume, statePath),
		mount(temporaryVolume, temporaryPath),
	}
	if wantsRack(kc, node) {
		all = append(all, mount(podVolume, podPath).WithReadOnly(true))
	}
	if readsTokenKeys(kc, node) {
		all = append(all, mount(tokenKeysVolume, tokenKeysPath).WithReadOnly(true))
	}
	if readsListenersSecret(kc, node) {
		all = append(all, mount(listenersVolume, listenersPath).WithReadOnly(true))
	}
	if readsLogins(kc, node) {
		all = append(all, mount(loginsVolume, loginsPath).WithReadOnly(true))
	}
	for _, v := range claimed {
		all = append(all, mount(dataPrefix+v.Name, cluster.VolumePath(v.Name)))
	}
	return all
}

// ClaimOf returns the PVC name of a Kafka volume in a Pod, or "".
func ClaimOf(pod *corev1.Pod, volume string) string {
	for i := range pod.Spec.Volumes {
		if v := &pod.Spec.Volumes[i]; v.Name == dataPrefix+volume && v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// SetClaim points a Kafka volume in a Pod at another PVC.
func SetClaim(pod *corev1ac.PodApplyConfiguration, volume, claim string) {
	for _, v := range pod.Spec.Volumes {
		if v.Name != nil && *v.Name == dataPrefix+volume && v.PersistentVolumeClaim != nil {
			v.PersistentVolumeClaim.WithClaimName(claim)
		}
	}
}

// VolumesOf returns the names of Kafka's volumes in a Pod. The template of a user can have others.
func VolumesOf(pod *corev1.Pod) []string {
	var names []string
	for i := range pod.Spec.Containers {
		for _, m := range pod.Spec.Containers[i].VolumeMounts {
			name, hasPrefix := strings.CutPrefix(m.Name, dataPrefix)
			if hasPrefix && pod.Spec.Containers[i].Name == KafkaContainer && m.MountPath == cluster.VolumePath(name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// AwaitsRack reports whether a Pod is waiting for its rack annotation before it starts Kafka.
func AwaitsRack(pod *corev1.Pod) bool {
	return pod.Annotations[v1beta1.AnnotationNode] == "" &&
		slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == podVolume })
}

func volume(name string) *corev1ac.VolumeApplyConfiguration {
	return corev1ac.Volume().WithName(name)
}

func mount(volume, path string) *corev1ac.VolumeMountApplyConfiguration {
	return corev1ac.VolumeMount().WithName(volume).WithMountPath(path)
}

func keyToPath(key string) *corev1ac.KeyToPathApplyConfiguration {
	return corev1ac.KeyToPath().WithKey(key).WithPath(key)
}

// annotationPath names an annotation of the Pod for the downward API.
func annotationPath(annotation string) string { return "metadata.annotations['" + annotation + "']" }
