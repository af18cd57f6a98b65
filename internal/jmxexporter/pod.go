// Package jmxexporter adds the Prometheus JMX exporter to Kafka and Cruise Control. An init container copies the Java agent
// into the Pod, a Secret holds its configuration and credentials, and a PodMonitor has it scraped. The package is pure.
package jmxexporter

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/networkpolicy"
	"koperator.dev/koperator/internal/podtemplate"
)

const (
	// Port is where the agent listens.
	Port     = 9404
	portName = "metrics"
	// Container is the name of the init container that copies the agent into the Pod.
	Container = "jmx-exporter"

	jarVolume    = "jmx-exporter"
	jarDir       = "/opt/koperator/jmx-exporter"
	jarFile      = jarDir + "/agent.jar"
	configVolume = "jmx-exporter-config"
	configDir    = "/etc/jmx-exporter"

	defaultJar = "/opt/jmx-exporter/*.jar"
)

// Program is a program that runs the agent. Its value is the name of the agent's configuration file.
type Program string

// The programs that run the agent.
const (
	Kafka         Program = "kafka.yaml"
	CruiseControl Program = "cruise-control.yaml"
)

// Option makes a JVM load the agent. Only one JVM per Pod may use it: a second one exits, because the port is taken.
func (p Program) Option() string {
	return fmt.Sprintf("-javaagent:%s=%d:%s/%s", jarFile, Port, configDir, p)
}

// copyAgent copies the one file that matches its first argument. The copy of an earlier start may be read-only.
const copyAgent = `set -eu
pattern=$1
set -- $pattern
if [ $# -ne 1 ] || [ ! -f "$1" ]; then
  echo "koperator: exactly one file of this image must match $pattern: set spec.metrics.jar or spec.metrics.image"
  exit 1
fi
cp -f "$1" ` + jarFile + "\n"

// AddTo gives a container the files and the port of the agent. defaultImage applies if the spec names none.
func (p Program) AddTo(pod *corev1ac.PodSpecApplyConfiguration, container *corev1ac.ContainerApplyConfiguration, kc *v1beta1.KafkaCluster, defaultImage string) {
	p.add(pod, container, cmp.Or(kc.Spec.Metrics.Image, defaultImage), cmp.Or(kc.Spec.Metrics.Jar, defaultJar), SecretName(kc.Name))
}

func (p Program) add(pod *corev1ac.PodSpecApplyConfiguration, container *corev1ac.ContainerApplyConfiguration, image, jar, secret string) {
	podtemplate.AddJars(pod, container, jarVolume, jarDir, podtemplate.Copier(Container, image, copyAgent, jar))
	container.
		WithPorts(corev1ac.ContainerPort().WithName(portName).WithContainerPort(Port).WithProtocol(corev1.ProtocolTCP)).
		WithVolumeMounts(corev1ac.VolumeMount().WithName(configVolume).WithMountPath(configDir).WithReadOnly(true))
	pod.WithVolumes(podtemplate.SecretVolume(configVolume, secret, string(p), keystoreKey))
}

// Ingress lets every Pod connect to the agent, which asks for a password. There is no rule for a cluster without metrics.
func Ingress(kc *v1beta1.KafkaCluster) []*networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration {
	if kc.Spec.Metrics == nil {
		return nil
	}
	return []*networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration{
		networkingv1ac.NetworkPolicyIngressRule().WithPorts(networkpolicy.Port(Port)).WithFrom(networkpolicy.PodsIn("", nil)),
	}
}
