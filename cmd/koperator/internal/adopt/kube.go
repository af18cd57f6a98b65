package adopt

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

type object = unstructured.Unstructured

func (a *Adopter) get(ctx context.Context, name string, into client.Object) error {
	return a.Client.Get(ctx, client.ObjectKey{Namespace: a.Namespace, Name: name}, into)
}

// listKind lists another operator's resources in their preferred version. There are none if the CRD is not installed.
func (a *Adopter) listKind(ctx context.Context, group, kind string, options ...client.ListOption) ([]object, error) {
	mapping, err := a.Client.RESTMapper().RESTMapping(schema.GroupKind{Group: group, Kind: kind})
	if meta.IsNoMatchError(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(mapping.GroupVersionKind.GroupVersion().WithKind(kind + "List"))
	err = a.list(ctx, list, options...)
	return list.Items, err
}

func (a *Adopter) list(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	return a.Client.List(ctx, into, append(options, client.InNamespace(a.Namespace))...)
}

// secretData is empty for a missing Secret.
func (a *Adopter) secretData(ctx context.Context, name string) (map[string][]byte, error) {
	secret := &corev1.Secret{}
	err := a.get(ctx, name, secret)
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

// lookUp returns nil if the object does not exist.
func (a *Adopter) lookUp(ctx context.Context, r ref) (*object, error) {
	o := r.in(a.Namespace)
	if err := a.get(ctx, r.Name, o); meta.IsNoMatchError(err) {
		return nil, nil
	} else if err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return o, nil
}

func (a *Adopter) create(ctx context.Context, objects ...client.Object) error {
	for _, o := range objects {
		if err := a.Client.Create(ctx, o.DeepCopyObject().(client.Object)); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("creating %s: %w", refOf(o), err)
		}
	}
	return nil
}

func (a *Adopter) delete(ctx context.Context, refs ...ref) error {
	for _, r := range refs {
		if err := a.Client.Delete(ctx, r.in(a.Namespace)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting %s: %w", r, err)
		}
	}
	return nil
}

// edit changes an object, if it exists.
func (a *Adopter) edit(ctx context.Context, r ref, change func(*object)) error {
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		o, err := a.lookUp(ctx, r)
		if o == nil {
			return err
		}
		before := o.DeepCopy()
		if change(o); reflect.DeepEqual(before, o) {
			return nil
		}
		return a.Client.Patch(ctx, o, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	})
}

func (a *Adopter) patch(ctx context.Context, r ref, patch string) error {
	if err := a.Client.Patch(ctx, r.in(a.Namespace), client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		return fmt.Errorf("patching %s: %w", r, err)
	}
	return nil
}

func (a *Adopter) scale(ctx context.Context, r ref, replicas int32) error {
	return a.patch(ctx, r, fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas))
}

// remove deletes objects and waits until they are gone.
func (a *Adopter) remove(ctx context.Context, refs ...ref) error {
	if err := a.delete(ctx, refs...); err != nil {
		return err
	}
	return a.Await(ctx, func() (string, error) {
		for ; len(refs) > 0; refs = refs[1:] {
			o, err := a.lookUp(ctx, refs[0])
			if o != nil && o.GetDeletionTimestamp() == nil { // recreated by a controller with a stale cache
				err = a.delete(ctx, refs[0])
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
