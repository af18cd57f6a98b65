package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"koperator.dev/koperator/internal/cluster"
)

// exec runs a command in a Pod's Kafka container.
func (c *connection) exec(ctx context.Context, pod string, out io.Writer, command ...string) error {
	return c.execWithInput(ctx, pod, nil, out, command...)
}

func (c *connection) execWithInput(ctx context.Context, pod string, in io.Reader, out io.Writer, command ...string) error {
	var stderr strings.Builder
	err := c.stream(ctx, pod, cluster.KafkaContainer, remotecommand.StreamOptions{Stdin: in, Stdout: out, Stderr: &stderr}, command)
	if err == nil || ctx.Err() != nil { // after a cancellation, the stream may still be writing
		return err
	}
	what := strings.Join(command, " ")
	if strings.Contains(what, "\n") {
		what = "a script"
	}
	return fmt.Errorf("running %s in Pod %s: %w%s", what, pod, err, strings.TrimRight(": "+stderr.String(), ": \n"))
}

// stream runs a command in a container, over WebSocket or else SPDY.
func (c *connection) stream(ctx context.Context, pod, container string, streams remotecommand.StreamOptions, command []string) error {
	core, err := typedcorev1.NewForConfig(c.config)
	if err != nil {
		return err
	}
	options := &corev1.PodExecOptions{Container: container, Command: command, Stdin: streams.Stdin != nil, Stdout: true, Stderr: true}
	url := core.RESTClient().Post().Resource("pods").Namespace(c.namespace).Name(pod).SubResource("exec").VersionedParams(options, scheme.ParameterCodec).URL()
	overWebSocket, err := remotecommand.NewWebSocketExecutor(c.config, http.MethodGet, url.String())
	if err != nil {
		return err
	}
	overSPDY, err := remotecommand.NewSPDYExecutor(c.config, http.MethodPost, url)
	if err != nil {
		return err
	}
	executor, err := remotecommand.NewFallbackExecutor(overWebSocket, overSPDY, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err != nil {
		return err
	}
	return executor.StreamWithContext(ctx, streams)
}
