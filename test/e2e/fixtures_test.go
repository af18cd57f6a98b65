//go:build e2e

package e2e

import (
	"encoding/json"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/jvm"
)

// Names of volumes.
const (
	metadataVolume = "metadata"
	dataVolume     = "a"
	extraVolume    = "b"
	laterVolume    = "c"
)

// Groups that all clusters here have.
const (
	controllers = "controllers"
	brokers     = "brokers"
)

// newCluster is a KafkaCluster as small as it can be. Its spec can be changed before it is created.
func newCluster(name, namespace string, controllerIDs, brokerIDs []int32) *v1beta1.KafkaCluster {
	kc := &v1beta1.KafkaCluster{}
	kc.Name, kc.Namespace = name, namespace
	kc.Spec = v1beta1.KafkaClusterSpec{
		Version:         settings.version,
		Image:           settings.image,
		ImagePullPolicy: corev1.PullIfNotPresent,
		NodeGroups: []v1beta1.NodeGroup{
			{Name: controllers, Roles: []v1beta1.Role{v1beta1.RoleController}, IDs: controllerIDs, Volumes: []v1beta1.Volume{volume(metadataVolume, "256Mi")}},
			{Name: brokers, Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: brokerIDs, Volumes: []v1beta1.Volume{volume(dataVolume, "256Mi")}},
		},
		NodeTemplate: smallNode(),
		Listeners:    []v1beta1.Listener{{Name: "internal", Port: clientPort}},
		// Namespaces of tests deny by default.
		NetworkPolicies: &v1beta1.NetworkPolicies{Egress: true},
	}
	return kc
}

// oneNode is a cluster of one combined node.
func oneNode(name, namespace string, id int32) *v1beta1.KafkaCluster {
	kc := combined(alone(newCluster(name, namespace, nil, []int32{id})))
	kc.Spec.Config["offsets.topic.num.partitions"] = "1"
	return kc
}

// combined makes the brokers the controllers, too.
func combined(kc *v1beta1.KafkaCluster) *v1beta1.KafkaCluster {
	kc.Spec.NodeGroups = kc.Spec.NodeGroups[1:]
	kc.Spec.NodeGroups[0].Roles = []v1beta1.Role{v1beta1.RoleController, v1beta1.RoleBroker}
	return kc
}

func scramListener() v1beta1.Listener {
	return v1beta1.Listener{Name: "scram", Port: 9094, Authentication: &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationSCRAM}}
}

// oldVersion makes a cluster run the older version of Kafka.
func oldVersion(kc *v1beta1.KafkaCluster) *v1beta1.KafkaCluster {
	kc.Spec.Version, kc.Spec.Image = settings.oldVersion, settings.oldImage
	return kc
}

// alone lets a cluster work with a single broker.
func alone(kc *v1beta1.KafkaCluster) *v1beta1.KafkaCluster {
	kc.Spec.Config["default.replication.factor"] = "1"
	kc.Spec.Config["min.insync.replicas"] = "1"
	kc.Spec.Config["offsets.topic.replication.factor"] = "1"
	return kc
}

// smallNode lets ten JVMs start on two cores.
func smallNode() v1beta1.NodeTemplate {
	return v1beta1.NodeTemplate{
		Config: v1beta1.Config{
			"default.replication.factor": "3",
			"min.insync.replicas":        "2",
		},
		JVM: &v1beta1.JVM{
			Heap:    new(resource.MustParse("128Mi")),
			Options: jvm.Options(),
		},
		Resources: &corev1.ResourceRequirements{Requests: corev1.ResourceList{
			corev1.ResourceCPU:    resource.MustParse("50m"),
			corev1.ResourceMemory: resource.MustParse("400Mi"),
		}},
	}
}

func volume(name, size string) v1beta1.Volume {
	return v1beta1.Volume{Name: name, Size: new(resource.MustParse(size))}
}

// withImage is a podTemplate that runs another image.
func withImage(t *testing.T, image string) *runtime.RawExtension {
	t.Helper()
	template := map[string]any{"spec": map[string]any{"containers": []any{map[string]any{"name": "kafka", "image": image}}}}
	raw, err := json.Marshal(template)
	if err != nil {
		t.Fatal(err)
	}
	return &runtime.RawExtension{Raw: raw}
}
