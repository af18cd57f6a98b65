package faults

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/kafka"
)

// A broker that leaves gets a partition while the API server is slow to mark its Pod.
func TestLeavingBrokerIsNotStoppedOnOldFacts(t *testing.T) {
	w := newWorld(t)
	w.started()
	create := sync.OnceFunc(func() { w.kafka.AddTopic("payments", 2, []int32{102, 100}) })
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if body, _ := patch.Data(obj); strings.Contains(string(body), v1beta1.AnnotationStopping) {
				create()
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
	w.restart()
	w.edit(drop(102))
	for range 3 {
		w.pass()
	}
	if w.stopping("orders-102") || !strings.Contains(w.waits(), "until its replicas have moved") {
		t.Errorf("a broker is stopped that a partition needs:\n%s", w.waits())
	}
}

// The deletion of a Pod has timed out, and may still arrive. The cache does not show its mark yet.
func TestBudgetStaysClosedBesideAMarkThatTheCacheLacks(t *testing.T) {
	w := newWorld(t)
	w.started()
	before, lags := &corev1.PodList{}, true
	w.must(w.client.List(w, before))
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if pods, isPods := list.(*corev1.PodList); isPods && lags {
				before.DeepCopyInto(pods)
				return nil
			}
			return c.List(ctx, list, opts...)
		},
		Delete: func(context.Context, client.WithWatch, client.Object, ...client.DeleteOption) error {
			return errors.New("timeout")
		},
	})
	w.restart()
	staying := func() int {
		budget, _ := get(w, desired.BrokersName("orders"), &policyv1.PodDisruptionBudget{})
		return budget.Spec.MinAvailable.IntValue()
	}
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
	w.pass()
	w.pass()
	if mark := w.pod("orders-100").Annotations[v1beta1.AnnotationStopping]; mark == "" || staying() != 3 {
		t.Errorf("the mark is %q, and %d brokers have to stay", mark, staying())
	}
	lags = false
	if w.pass(); staying() != 2 {
		t.Errorf("%d brokers have to stay although the mark is off", staying())
	}
}

// A former leader stands still while it deletes a Pod. Kafka may keep its successor waiting just then, because another broker has failed.
func TestRepairCancelsTheStopOfAFormerLeader(t *testing.T) {
	w := newWorld(t)
	w.started()
	var arrive func() error
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		Delete: func(_ context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			arrive = lateDelete(w, c, obj, opts)
			return errors.New("timeout")
		},
	})
	w.restart()
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
	w.pass()
	if arrive == nil {
		t.Fatalf("no Pod is deleted: %s", w.waits())
	}
	w.restart()
	_, err := w.r.Repair(w, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(w.cluster())})
	w.must(err)
	if err := arrive(); !apierrors.IsConflict(err) {
		t.Errorf("the late deletion ends with %v", err)
	}
}

// A deletion has timed out, and may still arrive. Kafka may keep the next pass waiting, because another broker has failed.
func TestStopIsCancelledBeforeKafkaIsAsked(t *testing.T) {
	for name, isFormer := range map[string]bool{"of this process": false, "of a former leader, after a repair that failed": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.started()
			var arrive func() error
			fails := false
			w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
				Delete: func(_ context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
					arrive = lateDelete(w, c, obj, opts)
					return errors.New("timeout")
				},
				Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
					if fails {
						return errors.New("timeout")
					}
					return c.Patch(ctx, obj, patch, opts...)
				},
			})
			w.restart()
			w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
			if w.pass(); arrive == nil {
				t.Fatalf("no Pod is deleted: %s", w.waits())
			}
			if isFormer {
				w.restart()
				fails = true
				_, _ = w.r.Repair(w, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(w.cluster())})
				if w.pod("orders-100").Annotations[v1beta1.AnnotationStopping] == "" {
					t.Fatal("the repair has taken the mark off")
				}
				fails = false
			}
			var err error
			arriveOnce := sync.OnceFunc(func() { err = arrive() })
			w.ask = func(admin kafka.Admin) kafka.Admin { arriveOnce(); return admin }
			if w.pass(); !apierrors.IsConflict(err) {
				t.Errorf("the late deletion ends with %v", err)
			}
		})
	}
}

// lateDelete returns a function that lets a deletion arrive.
func lateDelete(ctx context.Context, c client.Client, obj client.Object, opts []client.DeleteOption) func() error {
	same := client.Preconditions(*(&client.DeleteOptions{}).ApplyOptions(opts).Preconditions.DeepCopy()) // the next pass overwrites them
	return func() error { return c.Delete(ctx, obj, same) }
}
