package testenv

import (
	"context"
	"fmt"
	"os"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// IsFull tells whether tests have the time of `make test-full`. A test that depends on it belongs in THOROUGH_TESTS, in test/long.mk.
func IsFull() bool { return os.Getenv("KOPERATOR_TEST_FULL") != "" }

// Program is the client for the component under test. It records writes in Writes, crashes where Crash says, and fails the test for a
// status that a stale leader could write.
func (w *World) Program() client.WithWatch {
	var one sync.Mutex // the program may write from several goroutines
	return aroundWrites(w.requireStatusLock(w.Client), func(what string, _ any, request func() error) error {
		one.Lock()
		defer one.Unlock()
		w.Writes = append(w.Writes, what)
		if w.Crash != nil {
			return w.Crash.write(request)
		}
		return request()
	})
}

// aroundWrites calls around for each write of a client: what is the write in words, and written the object or its apply
// configuration.
func aroundWrites(c client.WithWatch, around func(what string, written any, request func() error) error) client.WithWatch {
	return interceptor.NewClient(c, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
			return around(fmt.Sprintf("create %T %s", obj, obj.GetName()), obj, func() error { return c.Create(ctx, obj, opts...) })
		},
		Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			return around(fmt.Sprintf("delete %T %s", obj, obj.GetName()), obj, func() error { return c.Delete(ctx, obj, opts...) })
		},
		DeleteAllOf: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteAllOfOption) error {
			return around(fmt.Sprintf("delete all %T", obj), obj, func() error { return c.DeleteAllOf(ctx, obj, opts...) })
		},
		Update: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.UpdateOption) error {
			return around(fmt.Sprintf("update %T %s", obj, obj.GetName()), obj, func() error { return c.Update(ctx, obj, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			return around(fmt.Sprintf("patch %T %s", obj, obj.GetName()), obj, func() error { return c.Patch(ctx, obj, patch, opts...) })
		},
		Apply: func(ctx context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			return around(fmt.Sprintf("apply %T", obj), obj, func() error { return c.Apply(ctx, obj, opts...) })
		},
		SubResourceCreate: func(ctx context.Context, c client.Client, name string, obj, sub client.Object, opts ...client.SubResourceCreateOption) error {
			return around(fmt.Sprintf("create %s of %s", name, obj.GetName()), obj, func() error { return c.SubResource(name).Create(ctx, obj, sub, opts...) })
		},
		SubResourceUpdate: func(ctx context.Context, c client.Client, name string, obj client.Object, opts ...client.SubResourceUpdateOption) error {
			return around(fmt.Sprintf("update %s of %s", name, obj.GetName()), obj, func() error { return c.SubResource(name).Update(ctx, obj, opts...) })
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, obj client.Object, patch client.Patch, opts ...client.SubResourcePatchOption) error {
			return around(fmt.Sprintf("patch %s of %s", name, obj.GetName()), obj, func() error { return c.SubResource(name).Patch(ctx, obj, patch, opts...) })
		},
		SubResourceApply: func(ctx context.Context, c client.Client, name string, obj runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			return around(fmt.Sprintf("apply %s of %T", name, obj), obj, func() error { return c.SubResource(name).Apply(ctx, obj, opts...) })
		},
	})
}
