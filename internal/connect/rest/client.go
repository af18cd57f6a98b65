// Package rest is a client for the REST API and the metrics of Kafka Connect's workers.
//
// Workers run a tenant's code. So every response has a time limit and a size limit, no redirect is followed, and no error quotes a response.
package rest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/go-resty/resty/v2"
	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/internal/connect"
)

const (
	// readTimeout is for what a worker answers from memory.
	readTimeout = 10 * time.Second
	// changeTimeout exceeds the worker's own 90 seconds, after which it says what it is waiting for.
	changeTimeout = 100 * time.Second
	maxResponse   = 8 << 20
	// turnTimeout is how long a validation waits for the others, one of which may hang.
	turnTimeout = time.Second
)

// Dial connects to a port of one worker.
type Dial func(ctx context.Context, port int) (net.Conn, error)

// Client calls one worker, which forwards changes to the leader. It is safe for concurrent use. A worker's own error is a *connect.Refusal.
type Client struct {
	resty              *resty.Client
	serverName         string
	username, password string
	turn               chan struct{}
}

// New takes the data of the set's Secret. Jetty refuses a request whose host is not in its certificate, so all go to serverName.
func New(serverName string, secret map[string][]byte, dial Dial) (*Client, error) {
	certificate, err := tls.X509KeyPair(secret[corev1.TLSCertKey], secret[corev1.TLSPrivateKeyKey])
	if err != nil {
		return nil, fmt.Errorf("reading the workers' certificate: %w", err)
	}
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(secret[corev1.ServiceAccountRootCAKey])
	transport := &http.Transport{
		TLSClientConfig: &tls.Config{Certificates: []tls.Certificate{certificate}, RootCAs: authorities, MinVersion: tls.VersionTLS12},
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			port, _ := strconv.Atoi(strings.TrimPrefix(address, serverName+":"))
			return dial(ctx, port)
		},
		TLSHandshakeTimeout: readTimeout, IdleConnTimeout: time.Minute, MaxIdleConnsPerHost: 1, MaxResponseHeaderBytes: 64 << 10,
		DisableCompression: true,
	}
	noRedirect := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &Client{
		resty:      resty.NewWithClient(&http.Client{Transport: transport, CheckRedirect: noRedirect}).SetResponseBodyLimit(maxResponse),
		serverName: serverName, username: string(secret[corev1.BasicAuthUsernameKey]), password: string(secret[corev1.BasicAuthPasswordKey]),
		turn: make(chan struct{}, 1),
	}, nil
}

// Close closes idle connections.
func (c *Client) Close() { c.resty.GetClient().CloseIdleConnections() }

// Health succeeds while the worker is a member of its group (KIP-1017).
func (c *Client) Health(ctx context.Context) error { return c.read(ctx, "/health", nil) }

// Connectors returns all connectors by name, except those that no worker has started yet.
func (c *Client) Connectors(ctx context.Context) (all map[string]connect.Connector, _ error) {
	err := c.read(ctx, "/connectors?expand=info&expand=status", &all)
	return all, err
}

// Classes returns those of the installed connectors.
func (c *Client) Classes(ctx context.Context) (classes []string, _ error) {
	var plugins []struct{ Class string }
	err := c.read(ctx, "/connector-plugins", &plugins)
	for _, p := range plugins {
		classes = append(classes, p.Class)
	}
	return classes, err
}

// Validate returns the properties that a connector defines, with their errors. Many connectors connect to their system for it.
func (c *Client) Validate(ctx context.Context, config map[string]string) (properties []connect.Property, _ error) {
	// A set's validations fall due together. Side by side, each would cost both ends a TLS handshake.
	waiting, cancel := context.WithTimeout(ctx, turnTimeout)
	defer cancel()
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-waiting.Done():
	}
	var result struct {
		Configs []struct{ Value connect.Property }
	}
	err := c.call(ctx, http.MethodPut, "/connector-plugins/"+url.PathEscape(config["connector.class"])+"/config/validate", config, &result)
	for _, entry := range result.Configs {
		properties = append(properties, entry.Value)
	}
	return properties, err
}

// Create creates a connector in a state, so that one that should not run never does.
func (c *Client) Create(ctx context.Context, name string, config map[string]string, state connect.State) error {
	return c.call(ctx, http.MethodPost, "/connectors", map[string]any{"name": name, "config": config, "initial_state": state}, nil)
}

// Configure replaces a connector's properties.
func (c *Client) Configure(ctx context.Context, name string, config map[string]string) error {
	return c.call(ctx, http.MethodPut, pathOf(name, "/config"), config, nil)
}

// SetState resumes, pauses or stops a connector.
func (c *Client) SetState(ctx context.Context, name string, state connect.State) error {
	paths := map[connect.State]string{connect.Running: "/resume", connect.Paused: "/pause", connect.Stopped: "/stop"}
	return c.call(ctx, http.MethodPut, pathOf(name, paths[state]), nil, nil)
}

// RestartFailed restarts what has failed of a connector and its tasks.
func (c *Client) RestartFailed(ctx context.Context, name string) error {
	return c.call(ctx, http.MethodPost, pathOf(name, "/restart?includeTasks=true&onlyFailed=true"), nil, nil)
}

// Delete keeps the connector's offsets.
func (c *Client) Delete(ctx context.Context, name string) error {
	return c.call(ctx, http.MethodDelete, pathOf(name, ""), nil, nil)
}

// Offsets reads the committed offsets.
func (c *Client) Offsets(ctx context.Context, name string) (offsets connect.Offsets, _ error) {
	err := c.call(ctx, http.MethodGet, pathOf(name, "/offsets"), nil, &offsets)
	return offsets, err
}

// SetOffsets changes those of the given partitions. The connector must be stopped.
func (c *Client) SetOffsets(ctx context.Context, name string, offsets connect.Offsets) error {
	return c.call(ctx, http.MethodPatch, pathOf(name, "/offsets"), offsets, nil)
}

// ResetOffsets deletes all offsets. The connector must be stopped.
func (c *Client) ResetOffsets(ctx context.Context, name string) error {
	return c.call(ctx, http.MethodDelete, pathOf(name, "/offsets"), nil, nil)
}

func pathOf(name, suffix string) string { return "/connectors/" + url.PathEscape(name) + suffix }

func (c *Client) read(ctx context.Context, path string, result any) error {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	return c.call(ctx, http.MethodGet, path, nil, result)
}

var errUnreadable = errors.New("the worker's response cannot be read")

func (c *Client) call(ctx context.Context, method, path string, body, result any) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	request := c.resty.R().SetContext(ctx).SetHeader("Content-Type", "application/json").SetBody(body)
	content, err := c.send(request, method, connect.Port, path)
	if err != nil || result == nil {
		return err
	}
	if json.Unmarshal(content, result) != nil {
		return errUnreadable
	}
	return nil
}

func (c *Client) send(request *resty.Request, method string, port int, path string) ([]byte, error) {
	response, err := request.Execute(method, fmt.Sprintf("https://%s:%d%s", c.serverName, port, path))
	if err != nil {
		return nil, causeOf(err)
	}
	if response.IsSuccess() {
		return response.Body(), nil
	}
	refusal := &connect.Refusal{Code: response.StatusCode()}
	_ = json.Unmarshal(response.Body(), refusal) // the code is enough
	return nil, refusal
}

// causeOf drops the URL, whose host is not the one that was dialed, and the errors that quote a malformed response.
func causeOf(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return errors.New("the worker has not answered in time")
	}
	if errors.Is(err, resty.ErrResponseBodyTooLarge) {
		return fmt.Errorf("the worker's response is larger than %d MiB", maxResponse>>20)
	}
	if strings.Contains(err.Error(), "malformed") {
		return errUnreadable
	}
	if failed, hasURL := errors.AsType[*url.Error](err); hasURL {
		return failed.Err
	}
	return err
}
