// Package relay lets the kubectl plugin reach Kafka from a Pod in a team's namespace. It is an HTTP CONNECT proxy on the Pod's loopback
// address, so only port forwarding reaches it. It holds no credentials: TLS runs from the workstation to the broker.
package relay

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

const (
	// Command is broker-manager's argument that runs the relay.
	Command = "relay"
	// Port is where the relay listens.
	Port = "9099"
	// Linger is how long a relay waits for the next command.
	Linger = 5 * time.Minute

	dialTimeout = 5 * time.Second
)

// Main runs the relay of a Pod.
func Main(ctx context.Context) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:"+Port)
	if err != nil {
		return err
	}
	return Serve(ctx, listener, Linger)
}

// Serve returns once it has had no request for the time linger.
func Serve(ctx context.Context, listener net.Listener, linger time.Duration) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	server := &http.Server{Handler: &handler{linger: linger, idle: time.AfterFunc(linger, stop)}, ReadHeaderTimeout: time.Minute}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

type handler struct {
	linger time.Duration
	mu     sync.Mutex
	open   int
	idle   *time.Timer
}

func (h *handler) count(change int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.open += change
	h.idle.Stop()
	if h.open == 0 {
		h.idle.Reset(h.linger)
	}
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.count(1)
	defer h.count(-1)
	if r.Method == http.MethodConnect {
		tunnel(w, r)
		return
	}
	_ = http.NewResponseController(w).Flush() // see Hold
	<-r.Context().Done()
}

func tunnel(w http.ResponseWriter, r *http.Request) {
	broker, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(r.Context(), "tcp", r.Host)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer broker.Close()
	client, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer client.Close()
	_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
	Join(client, broker)
}

// Join copies in both directions until one ends.
func Join(a, b io.ReadWriter) {
	ended := make(chan struct{}, 2)
	pass := func(to io.Writer, from io.Reader) {
		_, _ = io.Copy(to, from)
		ended <- struct{}{}
	}
	go pass(a, b)
	go pass(b, a)
	<-ended
}

// Hold checks that a relay answers, and keeps it running while conn is open.
func Hold(ctx context.Context, conn net.Conn) error {
	return ask(ctx, conn, &http.Request{Method: http.MethodGet, URL: &url.URL{Path: "/"}, Host: "relay"})
}

// Connect turns a connection to a relay into one to a broker.
func Connect(ctx context.Context, conn net.Conn, address string) error {
	return ask(ctx, conn, &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address})
}

// ask may drop its reader's buffer, because a broker never speaks first. It closes conn if it fails.
func ask(ctx context.Context, conn net.Conn, request *http.Request) (err error) {
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer func() {
		stop()
		if err != nil {
			_ = conn.Close()
		}
	}()
	if err := request.Write(conn); err != nil {
		return fmt.Errorf("asking the relay: %w", err)
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), request)
	if err != nil {
		return fmt.Errorf("asking the relay: %w", err)
	}
	if response.StatusCode == http.StatusOK {
		return nil
	}
	reason, _ := io.ReadAll(io.LimitReader(response.Body, 1024))
	return fmt.Errorf("%w: %s", ErrUnreachable, strings.TrimSpace(string(reason)))
}

// ErrUnreachable means that the relay works, but could not connect.
var ErrUnreachable = errors.New("the relay cannot reach the broker")
