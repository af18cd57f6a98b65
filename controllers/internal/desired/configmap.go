package desired

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/properties"
)

// Keys in the ConfigMap of a node.
const (
	PropertiesKey = "server.properties"
	LoggingKey    = "log4j2.yaml"
	PodKey        = cluster.PodKey
)

// ConfigMap contains Kafka's configuration and the Pod of a node, so that a node that has left the spec can still be started
// again. Write it just before the Pod is created, and never while a Pod runs that was created from another version: a
// container that restarts in place reads it again.
func ConfigMap(kc *v1beta1.KafkaCluster, node *Node, config []properties.Property, intent *Intent) *corev1ac.ConfigMapApplyConfiguration {
	return configMap(kc, node, intent.Hash(), map[string]string{
		PropertiesKey: properties.Render(propertiesHeader(kc, node), config),
		LoggingKey:    Logging(kc),
		PodKey:        intent.stored,
	})
}

func configMap(kc *v1beta1.KafkaCluster, node *Node, intent string, data map[string]string) *corev1ac.ConfigMapApplyConfiguration {
	return corev1ac.ConfigMap(ConfigMapName(kc.Name, node.ID), kc.Namespace).
		WithLabels(nodeLabels(kc, node.ID, node.Roles)).
		WithAnnotations(map[string]string{v1beta1.AnnotationIntent: intent}).
		WithOwnerReferences(cluster.OwnerReference(kc)).
		WithData(data)
}

// LostConfigMap rebuilds a deleted ConfigMap from the compressed copy in its Pod's annotation.
func LostConfigMap(kc *v1beta1.KafkaCluster, node *Node, pod *corev1.Pod) (*corev1ac.ConfigMapApplyConfiguration, error) {
	data, err := startedWith(pod)
	if err != nil {
		return nil, err
	}
	return configMap(kc, node, pod.Annotations[v1beta1.AnnotationIntent], data), nil
}

// Original returns a Pod as it was rendered, before any mutation or resize.
func Original(pod *corev1.Pod) (*corev1.Pod, error) {
	data, err := startedWith(pod)
	if err != nil {
		return nil, err
	}
	original := &corev1.Pod{}
	return original, json.Unmarshal([]byte(data[PodKey]), original)
}

func startedWith(pod *corev1.Pod) (map[string]string, error) {
	data := map[string]string{}
	packed := base64.NewDecoder(base64.StdEncoding, strings.NewReader(pod.Annotations[v1beta1.AnnotationStartedWith]))
	text, err := gzip.NewReader(packed)
	if err == nil {
		err = json.NewDecoder(text).Decode(&data)
	}
	if err != nil {
		return nil, fmt.Errorf("reading annotation %s: %w", v1beta1.AnnotationStartedWith, err)
	}
	return data, nil
}

// packers pools gzip writers, because each takes almost a megabyte.
var packers = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// Compress encodes a ConfigMap's data for an annotation, as gzipped JSON in base64.
func Compress(data map[string]string) (string, error) {
	var text bytes.Buffer
	encoder := base64.NewEncoder(base64.StdEncoding, &text)
	packer, _ := packers.Get().(*gzip.Writer)
	defer packers.Put(packer)
	packer.Reset(encoder)
	if err := errors.Join(json.NewEncoder(packer).Encode(data), packer.Close(), encoder.Close()); err != nil {
		return "", fmt.Errorf("compressing: %w", err)
	}
	return text.String(), nil
}

// NameControllers replaces the controller bootstrap servers in a stored server.properties, and keeps everything else.
func NameControllers(kc *v1beta1.KafkaCluster, file string, controllers []int32) string {
	const key = "controller.quorum.bootstrap.servers"
	line := properties.Render("", []properties.Property{{Key: key, Value: bootstrapServers(kc, &Node{Controllers: controllers})}})
	var text strings.Builder
	for old := range strings.Lines(file) {
		if strings.HasPrefix(old, key+"=") {
			old = line
		}
		text.WriteString(old)
	}
	return text.String()
}

func propertiesHeader(kc *v1beta1.KafkaCluster, node *Node) string {
	header := fmt.Sprintf("Node %d (%s) of KafkaCluster %s/%s. Koperator writes this file from the spec.", node.ID, rolesOf(node), kc.Namespace, kc.Name)
	if wantsRack(kc, node) {
		header += "\n" + rackIsLabel + cluster.RackLabel(kc) + " of the Kubernetes Node that the Pod is on."
	}
	return header
}

// rackIsLabel must not change: RackLabel parses it from files that earlier versions wrote.
const rackIsLabel = "broker.rack is given at the start: it is the label "

// RackLabel is the rackAwareness.nodeLabel that a Pod was made with, or "" if the Pod does not say.
func RackLabel(pod *corev1.Pod) string {
	data, err := startedWith(pod)
	if err != nil {
		return ""
	}
	_, rest, _ := strings.Cut(data[PropertiesKey], rackIsLabel)
	label, _, _ := strings.Cut(rest, " ")
	return label
}

func wantsRack(kc *v1beta1.KafkaCluster, node *Node) bool {
	return cluster.HasRacks(kc) && node.IsBroker()
}

// DynamicConfigMap lists the dynamic configuration keys that Koperator manages, by level. It omits the values, which
// may be secret. Kafka stores dynamic configuration on its volumes, so this ConfigMap is retained with them.
func DynamicConfigMap(kc *v1beta1.KafkaCluster, keys map[string]string) *corev1ac.ConfigMapApplyConfiguration {
	config := corev1ac.ConfigMap(cluster.DynamicConfigMapName(kc.Name), kc.Namespace).
		WithLabels(retained(ClusterLabels(kc))).
		WithData(keys)
	if kc.Spec.VolumeDeletionPolicy == v1beta1.DeleteVolumes {
		config.WithOwnerReferences(cluster.OwnerReference(kc))
	}
	return config
}
