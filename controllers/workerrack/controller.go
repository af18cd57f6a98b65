// Package workerrack tells the Pods of backup and Connect workers their rack, so that they can read from a replica in it. Before 1.35,
// Kubernetes tells a Pod nothing about its worker node but the name.
package workerrack

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/reconcile"
)

// Reconciler annotates one Pod in each pass.
type Reconciler struct {
	Client client.Client
	// Pods has the Pods that podtemplate.AskForRack has marked.
	Pods client.Reader
}

// Add gives the controller a cache of its own, because the manager's has only the Pods of Kafka nodes. No namespaces stand for all.
func Add(mgr ctrl.Manager, namespaces []string) error {
	options := cache.Options{
		Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper(), HTTPClient: mgr.GetHTTPClient(), DefaultTransform: cache.TransformStripManagedFields(),
		DefaultLabelSelector: labels.SelectorFromSet(labels.Set{podtemplate.LabelAsksForRack: "true"}), DefaultNamespaces: map[string]cache.Config{},
	}
	for _, namespace := range namespaces {
		options.DefaultNamespaces[namespace] = cache.Config{}
	}
	pods, err := cache.New(mgr.GetConfig(), options)
	if err != nil {
		return fmt.Errorf("creating the cache of workers: %w", err)
	}
	if err := mgr.Add(pods); err != nil {
		return err
	}
	return reconcile.Controller{
		Name: "workerrack", Kind: "Pod", Reconciler: &Reconciler{Client: mgr.GetClient(), Pods: pods},
		Sources: []source.Source{source.Kind(pods, &corev1.Pod{}, &handler.TypedEnqueueRequestForObject[*corev1.Pod]{})},
	}.AddTo(mgr)
}

// Reconcile writes the rack once the Pod is scheduled. It is empty if the worker node lacks the label.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	pod := &corev1.Pod{}
	if err := r.Pods.Get(ctx, request.NamespacedName, pod); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if pod.Annotations[v1beta1.AnnotationNode] == pod.Spec.NodeName {
		return ctrl.Result{}, nil
	}
	worker := &corev1.Node{}
	if err := r.Client.Get(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, worker); err != nil {
		return ctrl.Result{}, fmt.Errorf("reading worker node %s: %w", pod.Spec.NodeName, err)
	}
	annotated := pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&annotated.ObjectMeta, v1beta1.AnnotationNode, worker.Name)
	annotated.Annotations[v1beta1.AnnotationRack] = worker.Labels[pod.Annotations[podtemplate.AnnotationRackLabel]]
	return ctrl.Result{}, client.IgnoreNotFound(r.Client.Patch(ctx, annotated, client.MergeFrom(pod)))
}
