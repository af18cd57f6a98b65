package recovery

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pods"
	"koperator.dev/koperator/internal/reconcile"
)

func byName[T any, P interface {
	*T
	GetName() string
}](items []T) map[string]P {
	named := map[string]P{}
	for i := range items {
		named[P(&items[i]).GetName()] = &items[i]
	}
	return named
}

// survey lists Pods and PVCs without a selector, so that one without its labels is not taken for lost.
func (r *Recovery) survey(ctx context.Context) (*survey, error) {
	kc, err := reconcile.ReadCluster(ctx, r.Client, r.Cluster)
	if err != nil {
		return nil, fmt.Errorf("reading KafkaCluster in namespace %s: %w", r.Cluster.Namespace, err)
	}
	configs, pvcs, pvs, nodes := &corev1.ConfigMapList{}, &corev1.PersistentVolumeClaimList{}, &corev1.PersistentVolumeList{}, &corev1.NodeList{}
	here := client.InNamespace(kc.Namespace)
	all, err := r.listPods(ctx)
	err = errors.Join(err, r.Client.List(ctx, configs, here, client.MatchingLabels{v1beta1.LabelCluster: kc.Name}),
		r.Client.List(ctx, pvcs, here), r.Client.List(ctx, pvs), r.Client.List(ctx, nodes))
	if err != nil {
		return nil, err
	}
	return newSurvey(objects{kc, all, byName(configs.Items), byName(pvcs.Items), byName(pvs.Items), byName(nodes.Items)}), nil
}

func (r *Recovery) listPods(ctx context.Context, options ...client.ListOption) (map[string]*corev1.Pod, error) {
	list := &corev1.PodList{}
	err := r.Client.List(ctx, list, append(options, client.InNamespace(r.Cluster.Namespace))...)
	return byName(list.Items), err
}

func (r *Recovery) kafkaPods(ctx context.Context) (map[string]*corev1.Pod, error) {
	found, err := r.listPods(ctx, client.MatchingLabels{v1beta1.LabelCluster: r.Cluster.Name})
	for name, pod := range found {
		if _, isNodes := cluster.NodeOfPod(pod); !isNodes {
			delete(found, name)
		}
	}
	return found, err
}

func (r *Recovery) helpers(ctx context.Context) (map[string]*corev1.Pod, error) {
	return r.listPods(ctx, client.MatchingLabels{labelHelper: r.Cluster.Name})
}

func (r *Recovery) deletePod(ctx context.Context, pod *corev1.Pod, options ...client.DeleteOption) error {
	if !pod.DeletionTimestamp.IsZero() {
		return nil
	}
	return client.IgnoreNotFound(r.Client.Delete(ctx, pod, append(options, client.Preconditions{UID: &pod.UID})...))
}

// removeHelpers also works after Ctrl+C.
func (r *Recovery) removeHelpers(ctx context.Context, withHolders bool) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	helpers, err := r.helpers(ctx)
	for _, pod := range helpers {
		if isReader := pod.Labels[v1beta1.LabelCluster] == ""; isReader || withHolders {
			err = errors.Join(err, r.deletePod(ctx, pod))
		}
	}
	return err
}

// awaitHelpers runs these Pods, and reuses those of an interrupted attempt.
func (r *Recovery) awaitHelpers(ctx context.Context, wanted []*corev1.Pod) error {
	return r.Await(ctx, func() (trouble string, err error) {
		helpers, err := r.helpers(ctx)
		if err != nil {
			return "", err
		}
		var starting int
		for _, want := range wanted {
			switch pod := helpers[want.Name]; {
			case pod == nil:
				err = cmp.Or(err, r.Client.Create(ctx, want.DeepCopy()))
			case !canReplace(pod, want):
				err = cmp.Or(err, r.deletePod(ctx, pod))
			case pod.Status.Phase == corev1.PodRunning:
				continue
			case pods.Trouble(pod) != "":
				trouble = fmt.Sprintf("Pod %s: %s", pod.Name, pods.Trouble(pod))
			}
			starting++
		}
		if starting > 0 {
			trouble = cmp.Or(trouble, "the Pods with the label "+labelHelper+" to mount their volumes")
		}
		return trouble, err
	})
}

// canReplace reports whether an existing helper has all the volumes of a wanted one.
func canReplace(pod, want *corev1.Pod) bool {
	differs := func(v corev1.Volume) bool {
		return claimOf(pod, v.Name[len(cluster.DataVolumePrefix):]) != v.PersistentVolumeClaim.ClaimName
	}
	isOver := pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded || !pod.DeletionTimestamp.IsZero()
	return !isOver && !slices.ContainsFunc(want.Spec.Volumes, differs)
}

// mount gives each node a shell: in the Pod that has its name if that runs with its volumes, and otherwise in a helper.
func (r *Recovery) mount(ctx context.Context, s *survey, newHelper func(*node, origin) (*corev1.Pod, error)) error {
	var wanted []*corev1.Pod
	for _, n := range s.nodes {
		helper, err := newHelper(n, r.state.Before)
		if err != nil {
			return err
		}
		name, own := helper.Name, s.pods[cluster.PodName(s.kc.Name, n.ID)]
		if own != nil && (n.isReady() || isHelper(own) && own.Status.Phase == corev1.PodRunning) && canReplace(own, helper) {
			name = own.Name
		} else if len(helper.Spec.Volumes) > 0 {
			wanted = append(wanted, helper)
		}
		n.shell = func(ctx context.Context, in io.Reader, out io.Writer, command ...string) error {
			ctx, cancel := context.WithTimeout(ctx, r.Timeout)
			defer cancel()
			return r.Exec(ctx, name, in, out, command...)
		}
	}
	if err := r.awaitHelpers(ctx, wanted); err != nil {
		return fmt.Errorf("%w. %s", err, ifPermanentlyLost)
	}
	return nil
}

type fields = map[string]any

func (r *Recovery) patch(ctx context.Context, obj client.Object, changes fields, options ...client.PatchOption) error {
	patch, err := json.Marshal(changes)
	if err != nil {
		return err
	}
	return r.Client.Patch(ctx, obj, client.RawPatch(types.MergePatchType, patch), options...)
}

// setStopped removes spec.stopped for nil.
func (r *Recovery) setStopped(ctx context.Context, stopped *bool, options ...client.PatchOption) error {
	kc := &v1beta1.KafkaCluster{}
	kc.Namespace, kc.Name = r.Cluster.Namespace, r.Cluster.Name
	return r.patch(ctx, kc, fields{"spec": fields{"stopped": stopped}}, options...)
}

// setAside keeps a PVC, but takes it away from its node, as broker-manager does when it rebuilds one.
func (r *Recovery) setAside(ctx context.Context, pvc *corev1.PersistentVolumeClaim) error {
	return r.patch(ctx, pvc, fields{"metadata": fields{
		"labels":          fields{v1beta1.LabelVolume: nil},
		"annotations":     fields{v1beta1.AnnotationReplaced: r.Clock.Now().UTC().Format(time.RFC3339)},
		"ownerReferences": nil,
	}})
}

func eachNode(nodes []*node, do func(*node) error) error {
	return errors.Join(reconcile.Each(nodes, 16, func(n *node) error {
		if err := do(n); err != nil {
			return fmt.Errorf("node %d: %w", n.ID, err)
		}
		return nil
	})...)
}
