//go:build e2e

package main

import (
	"os"
	"testing"
	"time"
)

func TestQuickStart(t *testing.T) {
	u := newUser(t)
	t.Setenv("RELEASE", publishedRelease(t))

	begin := time.Now()
	var firstRecord time.Duration
	for _, s := range quickStart(t) {
		u.take(s)
		if s.heading == "Read it" && s.output != "" {
			firstRecord = time.Since(begin)
			u.expectQuiet()
			u.enableMetrics()
		}
	}
	t.Logf("time to the first record: %s; the whole page: %s", firstRecord.Round(time.Second), time.Since(begin).Round(time.Second))
	if firstRecord == 0 || firstRecord > 10*time.Minute {
		t.Error("no record was read within ten minutes")
	}
}

// publishedRelease returns the directory of a release whose images the nodes can pull. `make test-kind` has pushed one.
func publishedRelease(t *testing.T) string {
	if pushed := os.Getenv("PUSHED_RELEASE"); pushed != "" {
		return pushed
	}
	r := testRelease("v0.0.1")
	publish(t, r)
	return r.out
}

// enableMetrics checks that `metrics: {}` is enough, with the exporter's image as the release has pushed it.
func (u user) enableMetrics() {
	u.Helper()
	u.run(`pod=$(kubectl get pod -n kafka first-0 -o jsonpath='{.metadata.uid}')
kubectl patch -n kafka kafkacluster/first --type=merge -p 'spec: {metrics: {}}'
for attempt in $(seq 300); do
  [ "$(kubectl get pod -n kafka first-0 --ignore-not-found -o jsonpath='{.metadata.uid}')" = "$pod" ] || break
  sleep 1
done
kubectl wait -n kafka pod/first-0 --for=create --timeout=1m
kubectl wait -n kafka pod/first-0 kafkacluster/first --for=condition=Ready --timeout=5m
kubectl port-forward -n kafka pod/first-0 19404:metrics &
for key in ca.crt username password; do kubectl get secret -n kafka first-jmx-exporter -o "jsonpath={.data.${key/./\\.}}" | base64 -d > $key; done
curl -fsS --retry 10 --retry-delay 2 --retry-all-errors --noproxy '*' --cacert ca.crt --user "$(cat username):$(cat password)" \
  --resolve first-jmx-exporter:19404:127.0.0.1 -o metrics https://first-jmx-exporter:19404/metrics
kill $!
grep -m1 '^kafka_server_' metrics`)
	u.expectQuiet()
}
