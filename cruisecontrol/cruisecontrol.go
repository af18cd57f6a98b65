// Package cruisecontrol wires up cruisecontrol-manager: the operation, cluster and adjustment controllers, and the alert receiver.
package cruisecontrol

import (
	"crypto/tls"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/alerts"
	"koperator.dev/koperator/cruisecontrol/kafkacluster"
	"koperator.dev/koperator/cruisecontrol/operation"
	"koperator.dev/koperator/cruisecontrol/session"
	"koperator.dev/koperator/internal/servertime"
	"koperator.dev/koperator/internal/serving"
)

// This component's own CA (internal/serving).
// +kubebuilder:rbac:groups="",namespace=koperator-system,resources=secrets;configmaps,resourceNames=cruisecontrol-manager-ca,verbs=get;patch
// +kubebuilder:rbac:groups="",namespace=koperator-system,resources=secrets;configmaps,verbs=create

// Options configure the controllers.
type Options struct {
	// Namespace is cruisecontrol-manager's namespace.
	Namespace string
	// JMXExporterImage is the default of spec.metrics.image.
	JMXExporterImage string
}

// Add is AddWithOptions without a default image for the JMX exporter.
func Add(mgr ctrl.Manager, namespace string) error {
	return AddWithOptions(mgr, Options{Namespace: namespace})
}

// AddWithOptions adds all controllers to mgr. They run on the leading replica.
func AddWithOptions(mgr ctrl.Manager, o Options) error {
	recorder, sessions := mgr.GetEventRecorder("cruisecontrol-manager"), session.New(mgr.GetClient(), mgr.GetAPIReader(), session.Options{})
	operations := &operation.Reconciler{Client: mgr.GetClient(), Reader: mgr.GetAPIReader(), Recorder: recorder, Clock: clock.RealClock{}, Sessions: sessions, Parallel: 16}
	clusters := &kafkacluster.Reconciler{
		Client: mgr.GetClient(), Reader: mgr.GetAPIReader(), Recorder: recorder, Clock: clock.RealClock{}, ServerClock: servertime.New(mgr.GetClient()),
		Sessions: sessions, Namespace: o.Namespace, JMXExporterImage: o.JMXExporterImage,
	}
	adjustments := &alerts.Reconciler{Client: mgr.GetClient(), Reader: mgr.GetAPIReader(), Recorder: recorder, Clock: clock.RealClock{}, Sessions: sessions}
	return errors.Join(
		mgr.Add(sessions),
		operations.Controller().AddTo(mgr),
		clusters.Controller().AddTo(mgr),
		adjustments.Controller().AddTo(mgr),
	)
}

// ServeAlerts receives alerts on every replica. With a CA file, senders can present a client certificate instead of a token.
func ServeAlerts(mgr ctrl.Manager, endpoints *serving.Endpoints, address, clientCAFile string) error {
	receiver := &alerts.Receiver{
		Client: mgr.GetClient(), Reader: mgr.GetAPIReader(), Recorder: mgr.GetEventRecorder("cruisecontrol-manager"), Clock: clock.RealClock{},
		Sessions: session.New(mgr.GetClient(), mgr.GetAPIReader(), session.Options{}),
	}
	if clientCAFile == "" {
		return endpoints.Serve("alerts", address, alerts.NewHandler(endpoints.Guard, receiver))
	}
	guard := alerts.CertificateGuard{Guard: endpoints.Guard, CAFile: clientCAFile}
	return endpoints.ServeWith("alerts", address, alerts.NewHandler(guard, receiver), tls.RequestClientCert)
}

// CachedObjects selects what is cached of each kind: only what belongs to Cruise Control. The status of a KafkaCluster says
// what matters about its nodes. Only alerts read their Pods, from the API server, before they scale.
func CachedObjects() map[client.Object]cache.ByObject {
	ours := labels.SelectorFromSet(labels.Set{v1beta1.LabelComponent: v1beta1.ComponentCruiseControl})
	return map[client.Object]cache.ByObject{
		&corev1.Pod{}:                   {Label: ours, Transform: stripPod},
		&v1beta1.KafkaTopic{}:           {Transform: stripTopic},
		&corev1.ConfigMap{}:             {Label: ours},
		&corev1.Service{}:               {Label: ours},
		&corev1.ServiceAccount{}:        {Label: ours},
		&appsv1.Deployment{}:            {Label: ours},
		&policyv1.PodDisruptionBudget{}: {Label: ours},
		&networkingv1.NetworkPolicy{}:   {Label: ours},
	}
}

// stripPod keeps the labels, the worker node and the state of the containers.
func stripPod(obj any) (any, error) {
	pod, ok := obj.(*corev1.Pod)
	if !ok {
		return obj, nil
	}
	pod.ManagedFields, pod.Annotations, pod.Spec = nil, nil, corev1.PodSpec{NodeName: pod.Spec.NodeName}
	pod.Status = corev1.PodStatus{
		Phase: pod.Status.Phase, Conditions: pod.Status.Conditions,
		InitContainerStatuses: pod.Status.InitContainerStatuses, ContainerStatuses: pod.Status.ContainerStatuses,
	}
	return pod, nil
}

// stripTopic keeps only the fields about the replication factor, because there can be many thousands of topics.
func stripTopic(obj any) (any, error) {
	topic, ok := obj.(*v1beta1.KafkaTopic)
	if !ok {
		return obj, nil
	}
	stripped := &v1beta1.KafkaTopic{Spec: v1beta1.KafkaTopicSpec{ClusterRef: topic.Spec.ClusterRef, ReplicationFactor: topic.Spec.ReplicationFactor, Paused: topic.Spec.Paused}}
	stripped.Name, stripped.Namespace, stripped.UID, stripped.ResourceVersion = topic.Name, topic.Namespace, topic.UID, topic.ResourceVersion
	stripped.Generation = topic.Generation
	stripped.Status = topic.Status
	if stripped.Status.ManagedConfig = nil; topic.Status.DesiredReplicationFactor == 0 {
		stripped.Status.Conditions = nil
	}
	return stripped, nil
}
