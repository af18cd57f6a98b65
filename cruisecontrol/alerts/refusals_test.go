package alerts

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// eventWrites receives what client-go would send to the API server.
type eventWrites chan string

func (s eventWrites) Create(_ context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	s <- "new in " + e.Namespace + ": " + e.Note
	return e, nil
}

func (s eventWrites) Update(ctx context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	return s.Patch(ctx, e, nil)
}

func (s eventWrites) Patch(_ context.Context, e *eventsv1.Event, _ []byte) (*eventsv1.Event, error) {
	s <- "counted in " + e.Namespace + ": " + e.Note
	return e, nil
}

// The recorder is client-go's own, because it decides which Events merge into a series.
func TestEachRefusedAlertHasOneEvent(t *testing.T) {
	w, writes := newWorld(t), make(eventWrites, 10)
	broadcaster := events.NewBroadcaster(writes)
	w.Must(broadcaster.StartRecordingToSinkWithContext(t.Context()))
	t.Cleanup(broadcaster.Shutdown)
	w.receiver.Recorder = broadcaster.NewRecorder(w.Client.Scheme(), "test")
	refuse := func(a sentAlert, write, text string) {
		t.Helper()
		w.requireAnswer(w.post(a), http.StatusUnprocessableEntity, text)
		select {
		case got := <-writes:
			if !strings.HasPrefix(got, write+" in "+w.Namespace) || !strings.Contains(got, text) {
				t.Fatalf("got %q, want %s with %q", got, write, text)
			}
		case <-time.After(time.Minute):
			t.Fatalf("no Event says %q", text)
		}
	}

	first := w.alert(onClaim, "command: resizePvc")
	refuse(first, "new", "incrementBy must be")
	refuse(w.alert(onCluster+", brokerId: '7'", "command: downScale"), "new", "has no node 7")
	refuse(w.alert("persistentvolumeclaim: orders-102-a", "command: resizePvc"), "new", "incrementBy must be")
	refuse(w.alert("", "command: upScale"), "new", "the label kafka_cr")

	w.setBrokers(100, 101, 102, 103) // changes the cluster's resourceVersion
	refuse(first, "counted", "incrementBy must be")
	first.Annotations["incrementBy"] = "10"
	refuse(first, "new", "means 10 bytes")
}

func TestAlertsWithoutANamespaceAreLoggedOncePerRequest(t *testing.T) {
	w := newWorld(t)
	var lines []string
	ctx := log.IntoContext(w, funcr.New(func(_, line string) { lines = append(lines, line) }, funcr.Options{}))
	const alert = `{"labels": {"alertname": "Lost"}, "annotations": {"command": "upScale"}, "startsAt": "2026-01-01T00:00:00Z"}`
	body := strings.NewReader("[" + alert + "," + alert + "]")
	w.handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodPost, "/api/v2/alerts", body))
	if len(lines) != 1 || !strings.Contains(lines[0], "Lost: refused: the label namespace") {
		t.Errorf("the log is %q", lines)
	}
}
