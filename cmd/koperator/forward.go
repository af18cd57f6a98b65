package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"

	"koperator.dev/koperator/internal/cluster"
)

// forwarder returns a dialer that reaches Kafka nodes by host name through port forwarding, until lifetime ends.
func (c *connection) forwarder(lifetime context.Context) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, _, address string) (net.Conn, error) {
		pod, port, ok := cluster.PodAt(address)
		if !ok {
			return nil, fmt.Errorf("%s is not the address of a node", address)
		}
		return c.forward(lifetime, ctx, pod, port)
	}
}

// forward connects to a Pod's port. ctx limits only the wait for the connection.
func (c *connection) forward(lifetime, ctx context.Context, pod types.NamespacedName, port string) (net.Conn, error) {
	lifetime = logr.NewContext(lifetime, logr.Discard()) // the library reports each connection that ends as an error
	dialer, err := c.podDialer(pod.Namespace, pod.Name)
	if err != nil {
		return nil, err
	}
	ready, ended := make(chan struct{}), make(chan error, 1)
	forward, err := portforward.NewOnAddressesForStreamingWithContext(lifetime, dialer, []string{"127.0.0.1"}, []string{":" + port}, ready, io.Discard, io.Discard)
	if err != nil {
		return nil, err
	}
	go func() { ended <- forward.ForwardPorts() }()
	select {
	case <-ready:
	case err := <-ended:
		return nil, fmt.Errorf("forwarding to Pod %s: %w", pod.Name, err)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	ports, err := forward.GetPorts()
	if err != nil {
		return nil, err
	}
	return (&net.Dialer{}).DialContext(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", ports[0].Local))
}

// podDialer opens streams to a Pod over WebSocket, and falls back to SPDY if a proxy or RBAC blocks that.
func (c *connection) podDialer(namespace, pod string) (httpstream.Dialer, error) {
	core, err := corev1.NewForConfig(c.config)
	if err != nil {
		return nil, err
	}
	url := core.RESTClient().Post().Resource("pods").Namespace(namespace).Name(pod).SubResource("portforward").URL()
	overWebSocket, err := portforward.NewSPDYOverWebsocketDialerForStreaming(url, c.config)
	if err != nil {
		return nil, err
	}
	transport, upgrader, err := spdy.RoundTripperFor(c.config)
	if err != nil {
		return nil, err
	}
	overSPDY := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, url)
	return portforward.NewFallbackDialerForStreaming(overWebSocket, overSPDY, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	}), nil
}
