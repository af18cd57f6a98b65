package controllers

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/kafkacluster"
)

// Like the kubelet, the server cuts the log's end at limitBytes.
func TestLongLogKeepsItsNewestLines(t *testing.T) {
	older := strings.Repeat(strings.Repeat("x", 1<<20)+"\n", 33)
	for newest, want := range map[string]bool{"java.io.IOException: No space left on device": true, "java.io.IOException: Input/output error\n": false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			log := older + newest
			if limit, err := strconv.Atoi(r.URL.Query().Get("limitBytes")); err == nil {
				log = log[:min(limit, len(log))]
			}
			_, _ = io.WriteString(w, log)
		}))
		t.Cleanup(server.Close)
		logs := podLogs{corev1client.NewForConfigOrDie(&rest.Config{Host: server.URL})}
		text, err := logs.read(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "kafka", Name: "orders-100"}})
		if err != nil || kafkacluster.ReportsNoRoom(text) != want {
			t.Errorf("%q: got %d bytes and %v", newest, len(text), err)
		}
	}
}

func TestCrashedContainerIsRead(t *testing.T) {
	const cause = "java.io.IOException: Could not read file /var/lib/kafka/a/kafka-logs/x-0/0.log\n"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("previous") == "true" {
			_, _ = io.WriteString(w, "password=secret\n"+cause+strings.Repeat("Error while shutting down\n", 10_000))
		}
	}))
	t.Cleanup(server.Close)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "kafka", Name: "orders-100"}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "kafka", LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}}}
	text, err := podLogs{corev1client.NewForConfigOrDie(&rest.Config{Host: server.URL})}.read(t.Context(), pod)
	if err != nil || !strings.HasPrefix(string(text), cause) || len(text) > 10_000 {
		t.Errorf("got %d bytes and %v: %.200s", len(text), err, text)
	}
}

func TestFailedLookupsHideNothing(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, strings.Repeat("java.net.UnknownHostException: orders-0\n", 10*mostLines)+
			"/var/lib/kafka/a/kafka-logs/.lock: Read-only file system\nwe were unable to register with the controller quorum\n")
	}))
	t.Cleanup(server.Close)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "kafka", Name: "orders-100"}}
	text, err := podLogs{corev1client.NewForConfigOrDie(&rest.Config{Host: server.URL})}.read(t.Context(), pod)
	causes := nodestate.CausesIn(text)
	if err != nil || causes.Disk.Volume != "a" || !strings.Contains(causes.Registration, "orders-0") {
		t.Errorf("got %+v and %v", causes, err)
	}
}
