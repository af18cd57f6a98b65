package migrate

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
)

const (
	maxSetName  = 48
	takeOver    = "docs/connect.md#moving-from-strimzi"
	ownIdentity = "the workers get a KafkaUser of their own, with ACLs for their connectors"
)

func (t *translation) strimziConnectOrSkip(d *document) {
	if !t.Connect {
		d.skip(LeftOut, staysWithStrimzi+". To translate it instead, add --connect")
		return
	}
	if d.kind == strimziConnect { // with its KafkaConnectors
		t.strimziConnect(d)
	}
}

// strimziConnect keeps what offsets are stored under: the offsets topic, the connectors' names and the sinks' groups.
func (t *translation) strimziConnect(d *document) {
	f := d.get("spec")
	config, h := f.get("config"), t.connectHome(d)
	spec := v1beta1.KafkaConnectorSetSpec{
		ClusterRef: h.cluster, Version: workerVersion(f.get("version")), Workers: new(f.get("replicas").number(3)), Plugins: connectPlugins(f),
		GroupID:      v1beta1.KafkaName(cmp.Or(f.get("groupId").or(config.get("group.id")).literal(), "connect-cluster")),
		OffsetsTopic: v1beta1.KafkaName(cmp.Or(f.get("offsetStorageTopic").or(config.get("offset.storage.topic")).literal(), "connect-cluster-offsets")),
	}
	for _, topic := range []*field{f.get("configStorageTopic"), f.get("statusStorageTopic"), config.get("config.storage.topic"), config.get("status.storage.topic")} {
		topic.replace("the workers use a new topic, because the set has all connectors")
	}
	f.get("tls").skipIfSet(ownIdentity)
	f.get("authentication").skipIfSet(ownIdentity)
	properties := connectPropertiesOf(d)
	spec.Config = properties.forWorkers(config)
	f.get("resources").decodeResources(&spec.Resources)
	spec.JVM = strimziHeap(f.get("jvmOptions"), nil)
	spec.Logging = strimziLogging(f.get("logging"))
	spec.ImagePullSecrets = workerPullSecrets(f.get("template", "pod", "imagePullSecrets"))
	f.get("template", "podDisruptionBudget").replace("a set with two or more workers gets a budget that lets one be evicted at a time. Your own PodDisruptionBudget replaces it")
	spec.PodTemplate = workerPod(d).template()
	if metrics := f.get("metricsConfig"); metrics.exists() {
		metrics.skip(LeftOut, "the workers export the series of Strimzi's example rules")
		spec.Metrics = &v1beta1.WorkerMetrics{}
	}
	spec.Connectors = t.connectorsOf(d, properties)
	name := nameOf(d.name, maxSetName)
	if name != d.name {
		d.note(Changed, "the set is called "+name+", because its name is part of host names")
	}
	t.write(d.field, "KafkaConnectorSet", h.namespace, name, spec)
}

var strimziBootstrap = regexp.MustCompile(`^(?:\w+://)?([a-z0-9-]+?)(?:-kafka(?:-[a-z0-9]+)?)?-(?:bootstrap|brokers)(?:\.([a-z0-9-]+)(?:\.svc[^:]*)?)?:\d+`)

// connectHome finds the cluster in the name of its Service, which is Strimzi's or already Koperator's.
func (t *translation) connectHome(d *document) home {
	servers := d.get("spec", "bootstrapServers").required()
	found := strimziBootstrap.FindStringSubmatch(strings.TrimSpace(servers.literal()))
	if found == nil {
		servers.refuse("names no Strimzi cluster: replace it with CLUSTER-kafka-bootstrap.NAMESPACE:9093")
		return home{}
	}
	name, namespace := found[1], cmp.Or(found[2], d.namespace)
	if namespace == d.namespace {
		return t.beside(d, name)
	}
	servers.note(Changed, "the KafkaCluster's spec.allowedNamespaces must give this namespace the groups and topics: see "+takeOver)
	return home{d.namespace, v1beta1.NamespacedClusterReference{Name: t.clusterName(d, name), Namespace: t.newNamespace(d, name, namespace)}}
}

var kafka4 = regexp.MustCompile(`^4\.\d+\.\d+`)

// olderWorkersVersion replaces a version before Kafka 4. Kafka 4.4 lacks classes that older plugins use, such as Debezium up to 3.4.
const olderWorkersVersion = "4.3.2"

func workerVersion(f *field) string {
	if version := kafka4.FindString(f.text()); version != "" {
		return version
	}
	f.note(Changed, "the workers run Kafka "+olderWorkersVersion+": check that the plugins support it")
	return olderWorkersVersion
}

func connectPlugins(spec *field) (plugins []v1beta1.Plugin) {
	for _, p := range spec.get("plugins").items() {
		for i, artifact := range p.get("artifacts").items() {
			artifact.get("type").oneOf("image")
			name := strings.TrimSuffix(fmt.Sprint(p.get("name").text(), "-", i), "-0")
			plugins = append(plugins, v1beta1.Plugin{Name: nameOf(name, maxGroupName), Image: artifact.get("reference").required().literal(), Path: "/"})
			artifact.note(Changed, "set the plugin's path if its jars are not at the top of the image")
		}
	}
	if build := spec.get("build"); build.exists() {
		return append(plugins, builtPlugins(build)...)
	}
	if image := spec.get("image"); image.exists() {
		image.note(Changed, "it now only supplies the jars in /opt/kafka/plugins/*, with one class loader: give each plugin an entry with its own path")
		plugins = append(plugins, v1beta1.Plugin{Name: "strimzi", Image: image.literal(), Path: "/opt/kafka/plugins/*"})
	}
	return plugins
}

var (
	tagOrDigest = regexp.MustCompile(`(:[^:/@]+)?(@.*)?$`)
	archiveName = regexp.MustCompile(`^[\w.+-]+\.(jar|zip|tgz|tar\.gz)$`)
)

// builtPlugins names an image for each plugin, in the repository that Strimzi pushes to.
func builtPlugins(build *field) (plugins []v1beta1.Plugin) {
	repository := tagOrDigest.ReplaceAllString(build.get("output", "image").required().literal(), "")
	for _, p := range build.get("plugins").items() {
		name := nameOf(p.get("name").required().text(), maxGroupName)
		plugin := v1beta1.Plugin{Name: name, Image: repository + ":" + name}
		var files []string
		for _, artifact := range p.get("artifacts").items() {
			file, _, _ := strings.Cut(artifact.get("url").peek(), "?") // the rest can be a token
			files = append(files, cmp.Or(archiveName.FindString(path.Base(file)), "JARS"))
		}
		p.get("artifacts").skip(LeftOut, "download them, and run: kubectl koperator plugin-image "+plugin.Image+" "+strings.Join(files, " "))
		plugins = append(plugins, plugin)
	}
	return plugins
}

// workerPullSecrets drops repeated names, which a Pod may have and a set may not.
func workerPullSecrets(list *field) (secrets []corev1.LocalObjectReference) {
	for _, item := range list.items() {
		if secret := (corev1.LocalObjectReference{Name: item.get("name").literal()}); !slices.Contains(secrets, secret) {
			secrets = append(secrets, secret)
		}
	}
	return secrets
}

// workerPod keeps the paths and variables that properties refer to.
func workerPod(d *document) *pod {
	f, container := d.get("spec", "template", "pod"), d.get("spec", "template", "connectContainer")
	p := &pod{annotations: copyEntries[string](f.get("metadata", "annotations"), againstPodAnnotation)}
	p.add(f, f.get("metadata", "labels"))
	p.addPlacement(f, workerLabels(d))
	p.addDNS(f.get("dnsPolicy"), f.get("dnsConfig"), f.get("hostAliases"))
	f.get("volumes").decode(&p.spec.Volumes)
	worker := corev1ac.Container().WithName(connect.Container)
	container.get("volumeMounts").decode(&worker.VolumeMounts)
	external := d.get("spec", "externalConfiguration")
	for _, item := range external.get("volumes").items() {
		volume, name := corev1ac.Volume(), item.get("name").required().peek()
		item.decode(volume)
		p.spec.WithVolumes(volume.WithName(nameOf("external-"+name, 63)))
		worker.WithVolumeMounts(corev1ac.VolumeMount().WithName(*volume.Name).WithMountPath("/opt/kafka/external-configuration/" + name))
	}
	for _, item := range slices.Concat(external.get("env").items(), container.get("env").items()) {
		if item.get("value").exists() {
			item.skip(Risk, "left out: "+mayHaveSecrets)
			continue
		}
		variable := corev1ac.EnvVar()
		item.decode(variable)
		worker.WithEnv(variable)
	}
	if len(worker.Env)+len(worker.VolumeMounts) > 0 {
		p.spec.WithContainers(worker)
	}
	return p
}

func workerLabels(d *document) podLabels {
	m := podLabels{}
	for _, label := range []string{
		"strimzi.io/cluster=" + d.name, "strimzi.io/name=" + d.name + "-connect", "strimzi.io/kind=KafkaConnect",
		"app.kubernetes.io/name=kafka-connect", "app.kubernetes.io/instance=" + d.name,
	} {
		m[label] = map[string]string{v1beta1.LabelConnectorSet: nameOf(d.name, maxSetName)}
	}
	return m
}
