//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// forwards reach Pods from outside the network of a Kubernetes cluster, through its API server. On the local cluster nobody
// needs them: the tests are on its network.
type forwards struct {
	mu sync.Mutex
	// running are the processes of `kubectl port-forward` by the address that each one is for.
	running map[string]*forward
}

type forward struct {
	local   string
	process *os.Process
}

var forwarded = forwards{running: map[string]*forward{}}

// podAddress is where a port of a Pod is reached.
func podAddress(pod *corev1.Pod, port int) string {
	if isLocal() {
		return net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(port))
	}
	return fmt.Sprintf("%s.pod.%s.svc:%d", pod.Name, pod.Namespace, port)
}

// dialPod connects to an address of the form POD.ANYTHING.NAMESPACE.svc:PORT, as the host names of brokers are.
func dialPod(ctx context.Context, network, address string) (net.Conn, error) {
	if !isLocal() {
		local, err := forwarded.to(address)
		if err != nil {
			return nil, err
		}
		address = local
	}
	dialer := net.Dialer{Timeout: 3 * time.Second}
	return dialer.DialContext(ctx, network, address)
}

// dialPodTLS does the same with TLS. The forward to a Pod that was replaced fails once, and then there is another one.
func dialPodTLS(config *tls.Config) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := handshake(ctx, network, address, config)
		if err != nil && !isLocal() {
			forwarded.forget(address)
			conn, err = handshake(ctx, network, address, config)
		}
		return conn, err
	}
}

func handshake(ctx context.Context, network, address string, config *tls.Config) (net.Conn, error) {
	conn, err := dialPod(ctx, network, address)
	if err != nil {
		return nil, err
	}
	own := config.Clone()
	own.ServerName, _, _ = net.SplitHostPort(address)
	secure := tls.Client(conn, own)
	// The kernel of a frozen broker still accepts connections, and a producer's context never ends.
	err = errors.Join(conn.SetDeadline(time.Now().Add(30*time.Second)), secure.HandshakeContext(ctx), conn.SetDeadline(time.Time{}))
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return secure, nil
}

// to is the local address that leads to another one.
func (f *forwards) to(address string) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if there := f.running[address]; there != nil {
		return there.local, nil
	}
	host, port, err := net.SplitHostPort(address)
	labels := strings.Split(host, ".")
	if err != nil || len(labels) < 3 {
		return "", fmt.Errorf("forwarding to %s: it names no Pod (%w)", address, err)
	}
	cmd := exec.Command("kubectl", "port-forward", "--namespace="+labels[2], "pod/"+labels[0], ":"+port)
	output, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return "", fmt.Errorf("forwarding to %s: %w", address, err)
	}
	lines := bufio.NewReader(output)
	said, _ := lines.ReadString('\n')
	local, ok := strings.CutPrefix(strings.TrimSpace(said), "Forwarding from ")
	if !ok {
		_ = cmd.Process.Kill()
		return "", fmt.Errorf("forwarding to %s: the Pod cannot be reached (%w)", address, cmd.Wait())
	}
	local, _, _ = strings.Cut(local, " ")
	f.running[address] = &forward{local: local, process: cmd.Process}
	go func() {
		_, _ = io.Copy(io.Discard, lines)
		_ = cmd.Wait()
	}()
	return local, nil
}

// forget ends a forward that leads nowhere any more.
func (f *forwards) forget(address string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if there := f.running[address]; there != nil {
		_ = there.process.Kill()
		delete(f.running, address)
	}
}

func (f *forwards) end() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, there := range f.running {
		_ = there.process.Kill()
	}
}
