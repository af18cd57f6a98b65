package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"

	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/relay"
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

// forward connects to a Pod's port. It opens no local port, which other users of the workstation could reach. ctx limits only the wait
// for the connection.
func (c *connection) forward(lifetime, ctx context.Context, pod types.NamespacedName, port string) (net.Conn, error) {
	dialer, err := c.podDialer(pod.Namespace, pod.Name)
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	opened := make(chan error, 1)
	go func() { // the dialer takes no context
		stop := context.AfterFunc(lifetime, func() { _ = far.Close() })
		defer stop()
		defer far.Close()
		joinPort(dialer, port, far, opened)
	}()
	select {
	case err = <-opened:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("forwarding to Pod %s: %w", pod.Name, err), near.Close())
	}
	return near, nil
}

// joinPort joins local with a Pod's port until either ends. It reports to opened first.
func joinPort(dialer httpstream.Dialer, port string, local net.Conn, opened chan<- error) {
	streams, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
	if err != nil {
		opened <- err
		return
	}
	defer streams.Close()
	open := func(kind string) (httpstream.Stream, error) {
		headers := http.Header{}
		headers.Set(corev1.StreamType, kind)
		headers.Set(corev1.PortHeader, port)
		headers.Set(corev1.PortForwardRequestIDHeader, "0")
		return streams.CreateStream(headers)
	}
	failures, err := open(corev1.StreamTypeError)
	if err != nil {
		opened <- err
		return
	}
	data, err := open(corev1.StreamTypeData)
	opened <- err
	if err != nil {
		return
	}
	defer func() { _ = data.Reset() }()
	go func() {
		if failure, _ := io.ReadAll(failures); len(failure) > 0 {
			_ = local.Close()
		}
	}()
	relay.Join(local, data)
}

// podDialer opens streams to a Pod over WebSocket, and falls back to SPDY if a proxy or RBAC blocks that.
func (c *connection) podDialer(namespace, pod string) (httpstream.Dialer, error) {
	core, err := typedcorev1.NewForConfig(c.config)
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
