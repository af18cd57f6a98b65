package kafkaconnect

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"koperator.dev/koperator/internal/testenv"
)

// withoutCRD is an API server on which no list succeeds until the CRD is installed.
type withoutCRD struct {
	client.Reader
	isInstalled atomic.Bool
	attempts    atomic.Int32
}

func (r *withoutCRD) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if !r.isInstalled.Load() {
		r.attempts.Add(1)
		return errors.New("no matches for kind")
	}
	return r.Reader.List(ctx, list, options...)
}

func TestTheControllerWaitsForItsCRD(t *testing.T) {
	testenv.NeedsAPIServer(t, "watches")
	lookEvery = 50 * time.Millisecond
	w := newWorld(t)
	reader := &withoutCRD{Reader: w.Client}
	w.r.Reader = reader
	w.r.Client = w.Client
	w.startManager()
	w.eventually(func() bool { return reader.attempts.Load() > 10 })
	if status := w.set().Status; len(status.Conditions) > 0 {
		t.Fatalf("the controller has started: %+v", status)
	}
	reader.isInstalled.Store(true)
	w.eventually(func() bool { return len(w.set().Status.Conditions) > 0 })
}

func (w *world) startManager() {
	mgr, err := ctrl.NewManager(testenv.APIServer(w.TB), ctrl.Options{
		Scheme: testenv.Scheme(), Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: new(true)},
		Cache: cache.Options{DefaultNamespaces: map[string]cache.Config{w.Namespace: {}, w.clusterNamespace: {}}},
	})
	w.Must(err)
	if w.r.Client == nil {
		w.r.Client = mgr.GetClient()
	}
	w.Must(w.r.AddTo(mgr, []string{w.Namespace}))
	stopped := make(chan error, 1)
	go func() { stopped <- mgr.Start(w) }()
	w.Cleanup(func() { w.Must(<-stopped) })
}

func (w *world) eventually(isDone func() bool) {
	w.Helper()
	w.Must(wait.PollUntilContextTimeout(w, 100*time.Millisecond, 5*time.Minute, true, func(context.Context) (bool, error) { return isDone(), nil }))
}
