package desired

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/serverproperties"
)

const (
	// ShellContainer is the init container that installs the static shell of the JMX exporter's image (dist/release/sh). The plugins'
	// init containers run that shell, so their images need nothing but jars.
	ShellContainer = "plugins-shell"
	// PluginContainerPrefix and a plugin's name make the name of the init container that copies it.
	PluginContainerPrefix = "plugin-"

	pluginsVolume = "koperator-plugins"
	pluginsPath   = "/opt/koperator/plugins"
	pluginsShell  = pluginsPath + "/.sh"

	classPathVariable = "CLASSPATH"
	kafkaLibraries    = "/opt/kafka/libs/*"
)

const (
	copyJars = `copy-jars "$@"`
	// copyJarTree also searches subdirectories, as Connect does. The shell of an earlier release ignores a variable, but would refuse a flag.
	copyJarTree = "SUBDIRECTORIES=1 " + copyJars
)

const installShell = `if [ -z "${KOPERATOR_SHELL:-}" ]; then
  echo "koperator: set ` + jmxexporter.ImageVariable + ` in the Deployment of broker-manager to the jmx-exporter image of the same release"
  exit 1
fi
cp -f "$1" ` + pluginsShell + "\n"

// addPlugins copies a node's plugins into its Pod. The one for tiered storage is only for brokers, which give it its own class loader.
func addPlugins(spec *corev1ac.PodSpecApplyConfiguration, kc *v1beta1.KafkaCluster, node *Node, kafka *corev1ac.ContainerApplyConfiguration) {
	var copiers []*corev1ac.ContainerApplyConfiguration
	var classPath []string
	for _, plugin := range kc.Spec.Plugins {
		if tiered := kc.Spec.TieredStorage; tiered == nil || tiered.Plugin != plugin.Name {
			copiers, classPath = append(copiers, pluginCopier(plugin, copyJars)), append(classPath, jarsOf(plugin.Name))
		} else if node.IsBroker() {
			copiers = append(copiers, pluginCopier(plugin, copyJars).WithCommand(literal(string(tiered.ClassName))))
		}
	}
	if len(copiers) == 0 {
		return
	}
	addCopiers(spec, kafka, copiers)
	if len(classPath) > 0 {
		// Kafka's script would put its libraries last, where a plugin's copy of kafka-clients or Jackson would shadow them.
		kafka.Command[2] = extendClassPath(kafkaLibraries+":"+strings.Join(classPath, ":")) + kafka.Command[2]
	}
}

// AddPluginDirs copies each plugin into a directory of its own, and returns their parent. The caller fills in ShellContainer's image.
func AddPluginDirs(spec *corev1ac.PodSpecApplyConfiguration, container *corev1ac.ContainerApplyConfiguration, plugins []v1beta1.Plugin) string {
	var copiers []*corev1ac.ContainerApplyConfiguration
	for _, plugin := range plugins {
		copiers = append(copiers, pluginCopier(plugin, copyJarTree))
	}
	addCopiers(spec, container, copiers)
	return pluginsPath
}

func addCopiers(spec *corev1ac.PodSpecApplyConfiguration, container *corev1ac.ContainerApplyConfiguration, copiers []*corev1ac.ContainerApplyConfiguration) {
	installer := podtemplate.Copier(ShellContainer, "", installShell, "/bin/sh") // SetDefaultImages fills in the image
	podtemplate.AddJars(spec, container, pluginsVolume, pluginsPath, slices.Insert(copiers, 0, installer)...)
}

func pluginCopier(plugin v1beta1.Plugin, script string) *corev1ac.ContainerApplyConfiguration {
	c := podtemplate.Copier(PluginContainerPrefix+plugin.Name, plugin.Image, script, literal(cmp.Or(plugin.Path, "/plugins"))).
		WithCommand(pluginsPath + "/" + plugin.Name)
	c.Command[0] = pluginsShell
	if plugin.ImagePullPolicy != "" {
		c.WithImagePullPolicy(plugin.ImagePullPolicy)
	}
	return c
}

func jarsOf(plugin string) string { return pluginsPath + "/" + plugin + "/*" }

// literal keeps the kubelet from expanding variables in an argument.
func literal(text string) string { return strings.ReplaceAll(text, "$", "$$") }

// extendClassPath returns a line for the start script. Unlike a container's variable, it adds to what the user or the image has set.
func extendClassPath(entries string) string {
	return `export CLASSPATH="${CLASSPATH:+$CLASSPATH:}` + entries + "\"\n"
}

// KeepReporter puts the metrics reporter back on the class path if a podTemplate has replaced CLASSPATH. Like Guard, it comes after the
// intent, and restarts nothing.
func KeepReporter(pod *corev1.Pod) {
	kafka := KafkaOf(pod)
	isMounted := slices.ContainsFunc(kafka.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == reporterPath })
	if isMounted && HasStartScript(pod) && !strings.Contains(variableOf(pod, classPathVariable), reporterPath) {
		kafka.Command[2] = extendClassPath(reporterPath+"/*") + kafka.Command[2]
	}
}

var pluginCommandPath = regexp.MustCompile(`^spec\.initContainers\[` + PluginContainerPrefix + `([^\]]*)\]\.command\[0\]$`)

// pluginReason describes the changes of plugins whose path in the Pod would say little.
func pluginReason(changes []serverproperties.Change) string {
	for _, c := range changes {
		if found := pluginCommandPath.FindStringSubmatch(c.Key); found != nil && c.Have+c.Want == pluginsShell {
			return "plugin " + found[1] + " " + verb(c)
		}
		if c.Key == kafkaPath+"env["+credentialsVariable+"].value" && c.Have != "" && c.Want != "" {
			return "the credentials for tiered storage changed"
		}
	}
	return ""
}
