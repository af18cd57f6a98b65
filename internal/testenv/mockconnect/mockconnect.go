// Package mockconnect is a test double for the REST API and the metrics of Kafka Connect's workers. Each connector has one task.
// TestConnectorSet in test/e2e runs the real ones.
package mockconnect

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"path"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/internal/connect"
)

// The installed connectors. Class is a source.
const (
	Class     = "org.example.DatabaseConnector"
	SinkClass = "org.example.LakeConnector"
)

// Workers are those of one set. Lock them to use their fields.
type Workers struct {
	sync.Mutex
	Address    string
	Connectors map[string]*Connector
	// IsStarting fails the health check, and empties the list of connectors: a worker has yet to read them from Kafka.
	IsStarting bool
	// Changes are the requests that have changed something, such as "PUT /connectors/a/pause".
	Changes []string
	// Validate returns the error of the property host, if any. It runs without the lock.
	Validate func(r *http.Request, config map[string]string) string

	// Canned replaces the responses to the requests whose path ends with a key.
	Canned map[string][]byte

	id string
}

// Connector has failed if it has a trace.
type Connector struct {
	Config  map[string]string
	State   connect.State
	Trace   string
	Records int64
	Offsets json.RawMessage
	// SeemsUnassigned lasts until the connector itself restarts.
	SeemsUnassigned bool
}

// Start takes the data of the set's Secret, and the worker_id of all tasks.
func Start(t testing.TB, secret map[string][]byte, id string) *Workers {
	t.Helper()
	pair, err := tls.X509KeyPair(secret[corev1.TLSCertKey], secret[corev1.TLSPrivateKeyKey])
	if err != nil {
		t.Fatal(err)
	}
	clients := x509.NewCertPool()
	clients.AppendCertsFromPEM(secret[corev1.ServiceAccountRootCAKey])
	w := &Workers{Connectors: map[string]*Connector{}, id: id, Validate: func(*http.Request, map[string]string) string { return "" }}
	server := httptest.NewUnstartedServer(w.routes())
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS12}
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	w.Address = server.Listener.Addr().String()
	return w
}

type object = map[string]any

func (w *Workers) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /connector-plugins", func(out http.ResponseWriter, _ *http.Request) {
		reply(out, []object{{"class": Class, "type": "source"}, {"class": SinkClass, "type": "sink"}})
	})
	mux.HandleFunc("PUT /connector-plugins/{class}/config/validate", w.validate)
	mux.HandleFunc("GET /connectors", w.list)
	mux.HandleFunc("POST /connectors", w.create)
	mux.HandleFunc("/connectors/{name}", w.onConnector)
	mux.HandleFunc("/connectors/{name}/{part}", w.onConnector)
	mux.HandleFunc("POST /connectors/{name}/tasks/{task}/restart", w.restartTask)
	mux.HandleFunc("GET /health", w.health)
	mux.HandleFunc("GET /metrics", w.metrics)
	return http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		w.Lock()
		response, isCanned := w.Canned[path.Base(r.URL.Path)]
		w.Unlock()
		if !isCanned {
			mux.ServeHTTP(out, r)
			return
		}
		_, _ = out.Write(response)
	})
}

func reply(out io.Writer, body any) { _ = json.NewEncoder(out).Encode(body) }

func refuse(out http.ResponseWriter, code int, message string) {
	out.WriteHeader(code)
	reply(out, object{"error_code": code, "message": message})
}

func decode[T any](r *http.Request) (body T) {
	text, _ := io.ReadAll(r.Body) // to its end, so that the server notices a closed connection
	_ = json.Unmarshal(text, &body)
	return body
}

func (w *Workers) validate(out http.ResponseWriter, r *http.Request) {
	if class := r.PathValue("class"); class != Class && class != SinkClass {
		refuse(out, http.StatusInternalServerError, "Failed to find any class that implements Connector and which name matches "+r.PathValue("class"))
		return
	}
	w.Lock()
	validate := w.Validate
	w.Unlock()
	host := connect.Property{Name: "host"}
	if mistake := validate(r, decode[map[string]string](r)); mistake != "" {
		host.Errors = []string{mistake}
	}
	reply(out, object{"configs": []object{{"value": host}}})
}

func (w *Workers) health(out http.ResponseWriter, _ *http.Request) {
	w.Lock()
	defer w.Unlock()
	if w.IsStarting {
		refuse(out, http.StatusServiceUnavailable, "Worker is still starting up.")
	}
}

func (w *Workers) list(out http.ResponseWriter, _ *http.Request) {
	w.Lock()
	defer w.Unlock()
	all := object{}
	if w.IsStarting {
		reply(out, all)
		return
	}
	for name, c := range w.Connectors {
		instance := connect.Instance{State: c.State, Worker: w.id}
		tasks := []connect.Instance{instance}
		if c.State == connect.Stopped {
			tasks = nil
		} else if c.Trace != "" {
			tasks[0] = connect.Instance{State: connect.Failed, Worker: w.id, Trace: c.Trace}
		}
		if c.SeemsUnassigned {
			instance.State = connect.Unassigned
		}
		all[name] = object{"info": object{"config": c.Config, "tasks": tasks}, "status": object{"connector": instance, "tasks": tasks}}
	}
	reply(out, all)
}

func (w *Workers) create(_ http.ResponseWriter, r *http.Request) {
	body := decode[struct {
		Name   string
		Config map[string]string
		State  connect.State `json:"initial_state"`
	}](r)
	w.Lock()
	defer w.Unlock()
	w.Connectors[body.Name] = &Connector{Config: body.Config, State: body.State}
	w.Changes = append(w.Changes, "POST /connectors/"+body.Name)
}

var stateAfter = map[string]connect.State{"resume": connect.Running, "pause": connect.Paused, "stop": connect.Stopped}

func (w *Workers) onConnector(out http.ResponseWriter, r *http.Request) {
	w.Lock()
	defer w.Unlock()
	name, part := r.PathValue("name"), r.PathValue("part")
	c := w.Connectors[name]
	switch {
	case c == nil:
		refuse(out, http.StatusNotFound, "Connector "+name+" not found")
		return
	case part == "offsets" && r.Method == http.MethodGet:
		reply(out, c.Offsets)
		return
	case part == "offsets" && c.State != connect.Stopped:
		refuse(out, http.StatusBadRequest, "Connectors must be in the STOPPED state before their offsets can be modified")
		return
	case part == "offsets":
		c.Offsets = decode[json.RawMessage](r)
	case part == "config":
		c.Config = decode[map[string]string](r)
	case part == "restart" && r.URL.RawQuery == "":
		c.SeemsUnassigned = false
	case part == "":
		delete(w.Connectors, name)
	case stateAfter[part] != "":
		c.State = stateAfter[part]
	}
	w.Changes = append(w.Changes, r.Method+" "+r.URL.Path)
}

func (w *Workers) metrics(out http.ResponseWriter, _ *http.Request) {
	w.Lock()
	defer w.Unlock()
	for name, c := range w.Connectors {
		fmt.Fprintf(out, "kafka_connect_source_task_source_record_write_total{connector=%q,task=\"0\"} %d\n", name, c.Records)
		fmt.Fprintf(out, "kafka_connect_sink_task_partition_count{connector=%q,task=\"0\"} 1\n", name)
	}
}
