package adopt

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
	"koperator.dev/koperator/internal/reconcile"
)

type object = unstructured.Unstructured

// namespace reads and writes objects. Every write is safe to repeat.
type namespace struct {
	procedure.Runner
	client client.Client
	name   string
}

func (ns namespace) other(name string) namespace {
	ns.name = name
	return ns
}

func (ns namespace) dryRun() namespace {
	ns.client = client.NewDryRunClient(ns.client)
	return ns
}

func (ns namespace) get(ctx context.Context, name string, into client.Object) error {
	return ns.client.Get(ctx, client.ObjectKey{Namespace: ns.name, Name: name}, into)
}

// listKind lists custom resources in their preferred version. There are none if the CRD is not installed.
func (ns namespace) listKind(ctx context.Context, group, kind string, options ...client.ListOption) ([]object, error) {
	mapping, err := ns.client.RESTMapper().RESTMapping(schema.GroupKind{Group: group, Kind: kind})
	if meta.IsNoMatchError(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(mapping.GroupVersionKind.GroupVersion().WithKind(kind + "List"))
	err = ns.list(ctx, list, options...)
	return list.Items, err
}

func (ns namespace) list(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	return ns.client.List(ctx, into, append(options, client.InNamespace(ns.name))...)
}

// secretData is empty for a missing Secret.
func (ns namespace) secretData(ctx context.Context, name string) (map[string][]byte, error) {
	secret := &corev1.Secret{}
	err := ns.get(ctx, name, secret)
	return secret.Data, client.IgnoreNotFound(err)
}

// ref names an object in the cluster's namespace.
type ref struct{ APIVersion, Kind, Name string }

func refOf(o client.Object) ref {
	version, kind := o.GetObjectKind().GroupVersionKind().ToAPIVersionAndKind()
	return ref{version, kind, o.GetName()}
}

func (r ref) String() string { return r.Kind + " " + r.Name }

func (r ref) in(namespace string) *object {
	return &object{Object: map[string]any{"apiVersion": r.APIVersion, "kind": r.Kind, "metadata": map[string]any{"name": r.Name, "namespace": namespace}}}
}

// kubectlName names objects of one kind and namespace. It spells out the API group, because Koperator's names may be the same.
func kubectlName(all ...*object) string {
	kind := all[0].GroupVersionKind()
	return fmt.Sprintf("%ss.%s %s -n %s", strings.ToLower(kind.Kind), kind.Group, strings.Join(mapped(all, (*object).GetName), " "), all[0].GetNamespace())
}

// lookUp returns nil if the object does not exist.
func (ns namespace) lookUp(ctx context.Context, r ref) (*object, error) {
	o := r.in(ns.name)
	if err := ns.get(ctx, r.Name, o); meta.IsNoMatchError(err) {
		return nil, nil
	} else if err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return o, nil
}

func (ns namespace) create(ctx context.Context, objects ...client.Object) error {
	for _, o := range objects {
		if err := ns.client.Create(ctx, o.DeepCopyObject().(client.Object)); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("creating %s: %w", refOf(o), err)
		}
	}
	return nil
}

func (ns namespace) delete(ctx context.Context, refs ...ref) error {
	for _, r := range refs {
		if err := ns.client.Delete(ctx, r.in(ns.name)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting %s: %w", r, err)
		}
	}
	return nil
}

// edit changes an object, if it exists.
func (ns namespace) edit(ctx context.Context, r ref, change func(*object)) error {
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		o, err := ns.lookUp(ctx, r)
		if o == nil {
			return err
		}
		before := o.DeepCopy()
		if change(o); reflect.DeepEqual(before, o) {
			return nil
		}
		return ns.client.Patch(ctx, o, reconcile.UnlessChanged(before))
	})
}

func (ns namespace) patch(ctx context.Context, r ref, patch string) error {
	if err := ns.client.Patch(ctx, r.in(ns.name), client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		return fmt.Errorf("patching %s: %w", r, err)
	}
	return nil
}

func (ns namespace) scale(ctx context.Context, r ref, replicas int32) error {
	return ns.patch(ctx, r, fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas))
}

// remove deletes objects and waits until they are gone.
func (ns namespace) remove(ctx context.Context, refs ...ref) error {
	if err := ns.delete(ctx, refs...); err != nil {
		return err
	}
	return ns.Await(ctx, func() (string, error) {
		for ; len(refs) > 0; refs = refs[1:] {
			o, err := ns.lookUp(ctx, refs[0])
			if o != nil && o.GetDeletionTimestamp() == nil { // recreated by a controller with a stale cache
				err = ns.delete(ctx, refs[0])
			}
			if o != nil || err != nil {
				return refs[0].String() + " to terminate", err
			}
		}
		return "", nil
	})
}

func textAt(content map[string]any, path ...string) string {
	text, _, _ := unstructured.NestedString(content, path...)
	return text
}

func mapsAt(content map[string]any, path ...string) (all []map[string]any) {
	items, _, _ := unstructured.NestedSlice(content, path...)
	for _, item := range items {
		if m, isMap := item.(map[string]any); isMap {
			all = append(all, m)
		}
	}
	return all
}

// named returns the item with this name, or nil.
func named[T any, P interface {
	*T
	GetName() string
}](items []T, name string) P {
	for i := range items {
		if item := P(&items[i]); item.GetName() == name {
			return item
		}
	}
	return nil
}

func mapped[T, U any](items []T, convert func(T) U) (all []U) {
	for _, item := range items {
		all = append(all, convert(item))
	}
	return all
}

func filtered[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !keep(item) })
}

// recreate creates a saved object once its predecessor has terminated. It updates the owners' UIDs, or the garbage collector would
// delete it again.
func (ns namespace) recreate(ctx context.Context, r ref, o client.Object) error {
	owners := o.GetOwnerReferences()
	for i, owner := range owners {
		live, err := ns.lookUp(ctx, ref{owner.APIVersion, owner.Kind, owner.Name})
		if err != nil {
			return err
		}
		if owners[i].UID = ""; live != nil {
			owners[i].UID = live.GetUID()
		}
	}
	o.SetOwnerReferences(filtered(owners, func(owner metav1.OwnerReference) bool { return owner.UID != "" }))
	o.SetUID("")
	o.SetResourceVersion("")
	o.SetManagedFields(nil)
	if err := ns.Await(ctx, func() (string, error) {
		if live, err := ns.lookUp(ctx, r); live == nil || live.GetDeletionTimestamp() == nil {
			return "", err
		}
		return r.String() + " to terminate", nil
	}); err != nil {
		return err
	}
	return ns.create(ctx, o)
}

func (ns namespace) ownClaims(ctx context.Context, kc *v1beta1.KafkaCluster) ([]corev1.PersistentVolumeClaim, error) {
	list := &corev1.PersistentVolumeClaimList{}
	err := ns.list(ctx, list, client.MatchingLabels{v1beta1.LabelCluster: kc.Name}, client.HasLabels{v1beta1.LabelNodeID})
	return list.Items, err
}
