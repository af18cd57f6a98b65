package rest

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/pki"
)

func clientOf(t *testing.T, worker http.HandlerFunc) *Client {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	authority, err := pki.NewAuthority("ca", time.Now(), rand.Reader)
	check(err)
	leaf, err := authority.Issue(pki.Request{CommonName: "workers", DNSNames: []string{"workers"}, Server: true, Client: true}, time.Now(), rand.Reader)
	check(err)
	pair, err := tls.X509KeyPair(leaf.CertificatePEM, leaf.KeyPEM)
	check(err)
	server := httptest.NewUnstartedServer(worker)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	server.StartTLS()
	t.Cleanup(server.Close)
	secret := map[string][]byte{"ca.crt": authority.CertificatePEM, "tls.crt": leaf.CertificatePEM, "tls.key": leaf.KeyPEM}
	c, err := New("workers", secret, func(ctx context.Context, _ int) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", server.Listener.Addr().String())
	})
	check(err)
	return c
}

func TestAWorkerIsNotTrusted(t *testing.T) {
	for want, worker := range map[string]http.HandlerFunc{
		"HTTP status 307": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "/hunter2", http.StatusTemporaryRedirect)
		},
		"HTTP status 500": func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"message": "hunter2"}`, http.StatusInternalServerError)
		},
		"KiB": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, strings.Repeat(" ", maxResponse+1)) },
		"cannot be read": func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprint(w, "kafka_connect_sink_task_partition_count{hunter2 hunter2")
		},
	} {
		c := clientOf(t, worker)
		_, ofConnectors := c.Connectors(t.Context())
		_, ofTasks := c.Tasks(t.Context(), []string{"a", "b"})
		for _, err := range []error{ofConnectors, ofTasks} {
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("got %v, want %s", err, want)
			}
		}
	}
}

func TestValidationsShareAConnection(t *testing.T) {
	const validations = 5
	addresses := make(chan string, validations)
	c := clientOf(t, func(w http.ResponseWriter, r *http.Request) {
		addresses <- r.RemoteAddr
		time.Sleep(100 * time.Millisecond) // so that the others begin meanwhile
		fmt.Fprint(w, "{}")
	})
	var calls sync.WaitGroup
	for range validations {
		calls.Go(func() {
			if _, err := c.Validate(t.Context(), nil); err != nil {
				t.Error(err)
			}
		})
	}
	calls.Wait()
	close(addresses)
	connections := map[string]bool{}
	for address := range addresses {
		connections[address] = true
	}
	if len(connections) == validations {
		t.Error("each validation had a connection of its own")
	}
}

func TestAValidationThatHangsBlocksNoOther(t *testing.T) {
	c := clientOf(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
	c.turn <- struct{}{} // as one that hangs holds it
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if _, err := c.Validate(ctx, nil); err != nil {
		t.Error(err)
	}
}

func TestTasks(t *testing.T) {
	tasks, err := clientOf(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `# TYPE kafka_connect_sink_task_sink_record_read_total counter
kafka_connect_sink_task_sink_record_read_total{connector="a",task="1"} 20.0
kafka_connect_task_error_last_error_timestamp{connector="a",task="1"} 1.798761600001E12
kafka_connect_task_error_last_error_timestamp{connector="b",task="0"} 0.0
`)
	}).Tasks(t.Context(), []string{"a", "b"})
	want := connect.TaskMetrics{Records: 20, LastFailure: time.UnixMilli(1798761600001)}
	if err != nil || len(tasks) != 2 || tasks[connect.TaskID{Connector: "a", ID: 1}] != want || !tasks[connect.TaskID{Connector: "b"}].LastFailure.IsZero() {
		t.Errorf("got %+v, %v", tasks, err)
	}
}
