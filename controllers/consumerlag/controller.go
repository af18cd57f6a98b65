// Package consumerlag exports consumer group lag, which no broker reports. It polls each cluster and serves the cached result to scrapes.
package consumerlag

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"
	"unicode/utf8"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/lag"
	"koperator.dev/koperator/internal/reconcile"
)

const (
	interval = 30 * time.Second
	// surveyEvery is for the ages of unread records in a cluster without spec.consumerLag, where they serve only warnings.
	surveyEvery = 2 * time.Minute
)

// Reconciler measures each cluster at intervals, so that a scrape never waits for Kafka. It is a prometheus.Collector.
type Reconciler struct {
	Client client.Reader
	// Clients has the connections that the controller of KafkaClusters has made.
	Clients *kafka.Pool
	// MaxSeries is the limit for each cluster.
	MaxSeries int
	// Clock defaults to the real one.
	Clock clock.PassiveClock

	measurements sync.Map // by client.ObjectKey
}

// measurement is the lag in one cluster.
type measurement struct {
	lags       []kafka.Lag
	omitted    int
	isComplete bool
	details    []gauge
	// topics keep their probes for the next measurement.
	topics map[string]*lag.Topic
	// surveyed is when details were read, and warning names a group whose unread records are about to expire.
	surveyed time.Time
	warning  string
}

// Warning is for the status of a cluster. It is empty unless unread records are about to expire.
func (r *Reconciler) Warning(name client.ObjectKey) string { return r.last(name).warning }

func (r *Reconciler) last(name client.ObjectKey) measurement {
	stored, _ := r.measurements.Load(name)
	m, _ := stored.(measurement)
	return m
}

// Controller starts to measure when a cluster appears, and stops when it is gone.
func (r *Reconciler) Controller() reconcile.Controller {
	comesOrGoes := func(old, obj client.Object) bool { return old == nil || obj == nil }
	return reconcile.Controller{Name: "consumerlag", Reconciler: r, Watches: []reconcile.Watch{
		{Object: &v1beta1.KafkaCluster{}, Requests: reconcile.Requests(reconcile.Itself).If(comesOrGoes)},
	}}
}

// Reconcile replaces the measurement of a cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	kc := &v1beta1.KafkaCluster{}
	if err := r.Client.Get(ctx, request.NamespacedName, kc); apierrors.IsNotFound(err) {
		r.measurements.Delete(request.NamespacedName)
		return ctrl.Result{}, nil
	}
	var measured measurement
	if !cluster.MeasuresLag(kc) {
		r.measurements.Delete(request.NamespacedName)
		return ctrl.Result{RequeueAfter: interval}, nil
	}
	if !kc.Spec.Stopped && !cluster.IsStoppedByRestore(kc) {
		measured = r.measure(ctx, kc, r.Clients.Present(request.String()))
	}
	r.measurements.Store(request.NamespacedName, measured)
	return ctrl.Result{RequeueAfter: interval}, nil
}

func (r *Reconciler) measure(ctx context.Context, kc *v1beta1.KafkaCluster, admin kafka.Admin) measurement {
	if admin == nil {
		return measurement{}
	}
	all, err := admin.Lags(ctx)
	reconcile.LogOutcome(ctx, "measuring consumer lag", err)
	kept := largest(all, r.MaxSeries)
	m := r.last(client.ObjectKeyFromObject(kc))
	if cluster.LagDetails(kc) != nil || r.now().Sub(m.surveyed).Abs() >= surveyEvery {
		m = r.measureDetails(ctx, kc, admin, kept)
	} else {
		m.isComplete = true
	}
	m.lags, m.omitted, m.isComplete = kept, len(all)-len(kept), m.isComplete && err == nil
	return m
}

func (r *Reconciler) now() time.Time {
	if r.Clock == nil {
		return clock.RealClock{}.Now()
	}
	return r.Clock.Now()
}

// largest chooses the lags that get a series. Among equal ones, it chooses the same each time.
func largest(all []kafka.Lag, limit int) []kafka.Lag {
	lags := slices.DeleteFunc(slices.Clone(all), func(l kafka.Lag) bool { return len(l.Group) > lag.LongestGroup || !utf8.ValidString(l.Group) })
	slices.SortFunc(lags, func(a, b kafka.Lag) int {
		return cmp.Or(cmp.Compare(b.Records, a.Records), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Topic, b.Topic))
	})
	return slices.Clone(lags[:min(len(lags), limit)])
}
