package connectplanner

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/units"
)

const (
	// labelWorker is a worker's name.
	labelWorker = "kafka.koperator.dev/connect-worker"
	// A Pod reads its files from its own annotations, so a container that restarts never gets those of a newer template.
	annotationLogging = "kafka.koperator.dev/log4j2.properties"
	// annotationRevision identifies a Pod's template without its defaults and Secrets.
	annotationRevision = "kafka.koperator.dev/revision"

	secretsVolumeName = "koperator-secrets"

	configDir   = "/etc/koperator/config"
	identityDir = "/etc/koperator/identity"
	clientDir   = "/etc/koperator/kafka"
	clientFile  = clientDir + "/client.properties"

	// userID is the user of Apache's image.
	userID = 1000
)

// addRack lets sinks read from a replica in the worker's own rack. It waits briefly for broker-manager to name that. spec.config comes last,
// and so overrides it.
const addRack = `for _ in 1 2 3 4 5 6 7 8 9 10; do [ -s ` + configDir + `/node ] || sleep 1; done
rack=$(cat ` + configDir + `/rack)
{ echo "consumer.client.rack=$rack"; echo "producer.client.rack=$rack"; cat ` + configDir + `/worker.properties; } > /tmp/worker.properties
`

// startScript keeps the agent from Kafka's tools that a user runs in the container, because its port is taken.
var startScript = addRack + desired.CloseJMX + `export KAFKA_OPTS="${KAFKA_OPTS:-} -XX:+ExitOnOutOfMemoryError ` + desired.NoJavaWarnings + " " + jmxexporter.Connect.Option() + `"
exec /opt/kafka/bin/kafka-run-class.sh org.apache.kafka.connect.cli.ConnectDistributed /tmp/worker.properties
`

var podDefaults = podtemplate.Defaults{Containers: []string{connect.Container}, CPU: "100m", Memory: "512Mi", UserID: userID}

// Template is a worker as it should be.
type Template struct {
	Name     string
	pod      *corev1ac.PodApplyConfiguration
	revision string
	keys     []connect.SecretKey
	versions versions
	mode     mode
	// isInterim is set while the worker has to wait for others before it gets the spec's mode.
	isInterim bool
}

// Templates returns one for each worker, or the reason to leave the workers as they are.
func (in Inputs) Templates(connectors []Wanted, live []Worker) ([]Template, Problem) {
	config, found := in.resolveReferences(in.Set.Spec.Config)
	if problem := cmp.Or(checkWorkerProperties(in.Set), found.problem); problem.Exists() {
		return nil, problem.About("spec.config")
	}
	keys := found.keys
	for _, c := range connectors {
		keys = append(keys, c.references.keys...)
	}
	var all []Template
	for index := range Workers(in.Set) {
		t := Template{Name: connect.WorkerName(in.Set, index), keys: keys, versions: in.versionsOf(append(slices.Clone(keys), clientKey(in.Set)))}
		t.mode = nextMode(wantedMode(in.Set), t.Name, live)
		t.isInterim = t.mode != wantedMode(in.Set)
		own := map[string]string{}
		maps.Copy(own, config)
		if t.isInterim {
			own[modeProperty] = string(t.mode)
		}
		pod, err := in.pod(index, own)
		if err != nil {
			return nil, reconcile.Problemf(ReasonInvalidSpec, "spec.podTemplate: %v", err)
		}
		t.pod, t.revision = pod, compare.Hash(pod, in.Set.Spec.Version, in.Identity[corev1.TLSCertKey], in.Identity[corev1.BasicAuthPasswordKey])
		all = append(all, t)
	}
	return all, Problem{}
}

// KeepSecrets adds the Secrets that the live workers have, for connectors that still run with earlier properties.
func KeepSecrets(templates []Template, live []Worker) {
	for i, t := range templates {
		templates[i].keys = slices.Concat(t.keys, mountedKeys(live))
	}
}

// Workers is how many the spec wants.
func Workers(set *v1beta1.KafkaConnectorSet) int { return int(ptr.Deref(set.Spec.Workers, 1)) }

func (in Inputs) pod(index int, config map[string]string) (_ *corev1ac.PodApplyConfiguration, err error) {
	set, container := in.Set, containerOf(in.Set)
	spec := corev1ac.PodSpec().WithAutomountServiceAccountToken(false).WithEnableServiceLinks(false).WithTerminationGracePeriodSeconds(60).
		WithSecurityContext(podtemplate.PodSecurity(userID)).WithAffinity(apart(set))
	for _, secret := range set.Spec.ImagePullSecrets {
		spec.WithImagePullSecrets(corev1ac.LocalObjectReference().WithName(secret.Name))
	}
	mount(spec, container, configDir, configVolume())
	mount(spec, container, clientDir, podtemplate.SecretVolume("koperator-kafka", clientKey(set).Name, clientKey(set).Key))
	mount(spec, container, identityDir, podtemplate.SecretVolume("koperator-identity", connect.Name(set), jmxexporter.KeystoreKey, jmxexporter.KeystorePasswordKey, truststoreKey))
	spec.WithVolumes(corev1ac.Volume().WithName("tmp").WithEmptyDir(corev1ac.EmptyDirVolumeSource()))
	container.WithVolumeMounts(corev1ac.VolumeMount().WithName("tmp").WithMountPath("/tmp"))
	jmxexporter.AddToWorker(spec, container, connect.Name(set))
	var pluginPath []string
	if len(set.Spec.Plugins) > 0 {
		pluginPath = append(pluginPath, desired.AddPluginDirs(spec, container, set.Spec.Plugins))
	}
	name := connect.WorkerName(set, index)
	pod := corev1ac.Pod(name, set.Namespace).WithSpec(spec.WithContainers(container))
	if set.Spec.PodTemplate != nil {
		pod, err = podtemplate.Merge(pod, set.Spec.PodTemplate.Raw, connect.Container)
	}
	if err != nil {
		return nil, err
	}
	if err := units.Check(pod.Spec, connect.Container); err != nil {
		return nil, err
	}
	podtemplate.AskForRack(pod, in.Cluster)
	pod.Spec.WithHostname(name).WithSubdomain(connect.Name(set))
	return pod.WithName(name).WithLabels(labelsOf(set)).WithLabels(map[string]string{labelWorker: name}).
		WithAnnotations(map[string]string{connect.AnnotationProperties: in.workerProperties(index, config, pluginPath), annotationLogging: loggingOf(set)}), nil
}

func containerOf(set *v1beta1.KafkaConnectorSet) *corev1ac.ContainerApplyConfiguration {
	jvm := ptr.Deref(set.Spec.JVM, v1beta1.JVM{})
	heap := ptr.Deref(jvm.Heap, cluster.DefaultHeap(ptr.Deref(set.Spec.Resources, corev1.ResourceRequirements{})))
	variable := func(name, value string) *corev1ac.EnvVarApplyConfiguration {
		return corev1ac.EnvVar().WithName(name).WithValue(value)
	}
	// The REST API answers no request without a certificate.
	probe := corev1ac.Probe().WithTCPSocket(corev1ac.TCPSocketAction().WithPort(intstr.FromInt32(connect.Port))).WithPeriodSeconds(2).WithTimeoutSeconds(2)
	c := corev1ac.Container().WithName(connect.Container).WithImage(set.Spec.Image).WithCommand("/bin/sh", "-c", startScript).
		WithEnv(
			variable("KAFKA_HEAP_OPTS", fmt.Sprintf("-Xms%[1]dk -Xmx%[1]dk", heap.Value()>>10)),
			variable("KAFKA_LOG4J_OPTS", "-Dlog4j2.configurationFile="+configDir+"/log4j2.properties"),
			variable("LOG_DIR", "/tmp/logs"),
		).
		WithPorts(corev1ac.ContainerPort().WithName("rest").WithContainerPort(connect.Port).WithProtocol(corev1.ProtocolTCP)).
		WithReadinessProbe(probe).
		WithTerminationMessagePolicy(corev1.TerminationMessageFallbackToLogsOnError).
		WithSecurityContext(podtemplate.ContainerSecurity())
	if len(jvm.Options) > 0 {
		c.WithEnv(variable("KAFKA_JVM_PERFORMANCE_OPTS", strings.Join(jvm.Options, " ")))
	}
	podtemplate.SetResources(c, set.Spec.Resources)
	return c
}

// apart prefers a worker node for each worker.
func apart(set *v1beta1.KafkaConnectorSet) *corev1ac.AffinityApplyConfiguration {
	term := corev1ac.PodAffinityTerm().WithTopologyKey(corev1.LabelHostname).WithLabelSelector(metav1ac.LabelSelector().WithMatchLabels(connect.Selector(set)))
	weighted := corev1ac.WeightedPodAffinityTerm().WithWeight(100).WithPodAffinityTerm(term)
	return corev1ac.Affinity().WithPodAntiAffinity(corev1ac.PodAntiAffinity().WithPreferredDuringSchedulingIgnoredDuringExecution(weighted))
}

func mount(spec *corev1ac.PodSpecApplyConfiguration, container *corev1ac.ContainerApplyConfiguration, dir string, volume *corev1ac.VolumeApplyConfiguration) {
	spec.WithVolumes(volume)
	container.WithVolumeMounts(corev1ac.VolumeMount().WithName(*volume.Name).WithMountPath(dir).WithReadOnly(true))
}

func configVolume() *corev1ac.VolumeApplyConfiguration {
	file := func(name, annotation string) *corev1ac.DownwardAPIVolumeFileApplyConfiguration {
		return corev1ac.DownwardAPIVolumeFile().WithPath(name).WithFieldRef(corev1ac.ObjectFieldSelector().WithFieldPath("metadata.annotations['" + annotation + "']"))
	}
	files := corev1ac.DownwardAPIVolumeSource().WithItems(file("worker.properties", connect.AnnotationProperties), file("log4j2.properties", annotationLogging)).
		WithItems(podtemplate.RackFiles()...)
	return corev1ac.Volume().WithName("koperator-config").WithDownwardAPI(files)
}

// secretsVolume is optional, so that a deleted Secret keeps no worker from starting the other connectors.
func secretsVolume(keys []connect.SecretKey) *corev1ac.VolumeApplyConfiguration {
	bySecret := map[string]map[string]bool{}
	for _, k := range keys {
		if bySecret[k.Name] == nil {
			bySecret[k.Name] = map[string]bool{}
		}
		bySecret[k.Name][k.Key] = true
	}
	files := corev1ac.ProjectedVolumeSource().WithDefaultMode(0o440)
	for _, name := range slices.Sorted(maps.Keys(bySecret)) {
		secret := corev1ac.SecretProjection().WithName(name).WithOptional(true)
		for _, key := range slices.Sorted(maps.Keys(bySecret[name])) {
			secret.WithItems(corev1ac.KeyToPath().WithKey(key).WithPath(path.Join(name, key)))
		}
		files.WithSources(corev1ac.VolumeProjection().WithSecret(secret))
	}
	return corev1ac.Volume().WithName(secretsVolumeName).WithProjected(files)
}

// Platform has the defaults that reach a worker with its next restart, and cause none.
type Platform struct {
	ExporterImage, Registry string
	Namespace               podtemplate.Namespace
}

// Deployment runs one worker. Each has its own, because a Deployment's replicas cannot have different host names. It uses up the template.
func (in Inputs) Deployment(t Template, platform Platform) *appsv1ac.DeploymentApplyConfiguration {
	spec := t.pod.Spec
	for i := range spec.InitContainers {
		setDefaultImage(&spec.InitContainers[i], platform.ExporterImage)
	}
	worker := &spec.Containers[slices.IndexFunc(spec.Containers, func(c corev1ac.ContainerApplyConfiguration) bool { return ptr.Deref(c.Name, "") == connect.Container })]
	setDefaultImage(worker, desired.DefaultImage(in.Set.Spec.Version, platform.Registry))
	mount(spec, worker, secretsDir, secretsVolume(t.keys))
	encoded, _ := json.Marshal(t.versions) // strings cannot fail
	template := corev1ac.PodTemplateSpec().WithLabels(t.pod.Labels).WithAnnotations(t.pod.Annotations).WithSpec(spec).
		WithAnnotations(map[string]string{annotationRevision: t.revision, connect.AnnotationVersions: string(encoded)})
	podDefaults.AddToTemplate(template, platform.Namespace, in.Cluster.Spec.CommonMetadata)
	return appsv1ac.Deployment(t.Name, in.Set.Namespace).WithLabels(labelsOf(in.Set)).WithOwnerReferences(ownerOf(in.Set)).
		WithSpec(appsv1ac.DeploymentSpec().WithReplicas(1).WithRevisionHistoryLimit(1).
			WithStrategy(appsv1ac.DeploymentStrategy().WithType(appsv1.RecreateDeploymentStrategyType)).
			WithSelector(metav1ac.LabelSelector().WithMatchLabels(labels.Merge(connect.Selector(in.Set), labels.Set{labelWorker: t.Name}))).
			WithTemplate(template))
}

func setDefaultImage(c *corev1ac.ContainerApplyConfiguration, image string) {
	c.WithImage(cmp.Or(ptr.Deref(c.Image, ""), image))
}
