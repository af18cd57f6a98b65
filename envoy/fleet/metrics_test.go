package fleet

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

// A scrape that misses a series ends its alert.
func TestMetricsDoNotVanishDuringAPass(t *testing.T) {
	name := types.NamespacedName{Namespace: "scraped", Name: "orders"}
	own := &v1beta1.KafkaClusterStatus{ExternalListeners: []v1beta1.ExternalListenerStatus{{Name: "outside", Proxies: 2}}}
	setMetrics(name, own)
	go func() {
		for t.Context().Err() == nil {
			setMetrics(name, own)
		}
	}()
	for range 20 {
		if got := testenv.Scrape(t, name.Namespace, `listener="outside"`); len(got) != 4 {
			t.Fatalf("got %q", got)
		}
	}
}
