//go:build e2e

package testenv

import (
	"context"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

// StartManager runs controllers with caches of the World's namespace, until stop.
func (w *World) StartManager(add func(ctrl.Manager) error, uncached ...client.Object) (stop func()) {
	w.Helper()
	return w.StartManagerIn(w.Namespace, add, uncached...)
}

// StartManagerIn also takes cache.AllNamespaces. Its controllers then see what earlier benchmarks of the process have left.
func (w *World) StartManagerIn(namespace string, add func(ctrl.Manager) error, uncached ...client.Object) (stop func()) {
	w.Helper()
	skip := true
	mgr, err := ctrl.NewManager(APIServer(w.TB), ctrl.Options{
		Scheme: Scheme(), Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: &skip},
		Client: client.Options{Cache: &client.CacheOptions{DisableFor: uncached}},
		Cache:  cache.Options{DefaultNamespaces: map[string]cache.Config{namespace: {}}, DefaultTransform: cache.TransformStripManagedFields()},
	})
	w.Must(err)
	w.Must(add(mgr))
	ctx, cancel := context.WithCancel(w)
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	mgr.GetCache().WaitForCacheSync(ctx)
	return func() { cancel(); w.Must(<-done) }
}

// CompareChanges reports how long changes take until they are in force, with a controller and with a plain program.
func CompareChanges(b *testing.B, ours, plain []time.Duration) {
	b.Run("OneChange", func(b *testing.B) {
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(longest(ours).Seconds()*1000, "ms-p99")
		b.ReportMetric(ours[len(ours)/2].Seconds()*1000, "ms-median")
		b.ReportMetric(longest(ours).Seconds()/longest(plain).Seconds(), "times-a-plain-program")
	})
}

func longest(all []time.Duration) time.Duration {
	slices.Sort(all)
	return all[len(all)*99/100]
}

// ResidentMegabytes is the memory of this process.
func ResidentMegabytes(b *testing.B) float64 {
	b.Helper()
	var size, resident int
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		b.Fatal(err)
	}
	if _, err := fmt.Sscan(string(text), &size, &resident); err != nil {
		b.Fatal(err)
	}
	return float64(resident*os.Getpagesize()) / 1e6
}
