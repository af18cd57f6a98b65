package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/cmd/koperator/internal/toolpod"
	"koperator.dev/koperator/internal/nodeaccess"
	"koperator.dev/koperator/internal/relay"
)

// connectTimeout bounds one connection to a broker, through the API server and with its handshake.
const connectTimeout = 15 * time.Second

// client connects as the administrator, or as the first user that may do what is needed. It is closed when ctx ends.
func (l *login) client(ctx context.Context, need access.Need, options ...kgo.Opt) (*kgo.Client, error) {
	if err := l.choose(ctx, need); err != nil {
		return nil, err
	}
	if l.kc != nil {
		return l.adminClient(ctx, options...)
	}
	return l.userClient(ctx, l.users[0], options...)
}

// clients connects as everyone whom the namespace has, because each user sees only its own topics and groups.
func (l *login) clients(ctx context.Context) ([]*kgo.Client, error) {
	if err := l.choose(ctx); err != nil {
		return nil, err
	}
	if l.kc != nil {
		client, err := l.adminClient(ctx)
		return []*kgo.Client{client}, err
	}
	var clients []*kgo.Client
	for _, u := range l.users {
		client, err := l.userClient(ctx, u)
		if apierrors.IsNotFound(err) && len(l.users) > 1 {
			l.note("Left out: " + err.Error())
			continue
		}
		if err != nil {
			return nil, err
		}
		clients = append(clients, client)
	}
	if len(clients) == 0 {
		return nil, errors.New("no KafkaUser has its Secret")
	}
	return clients, nil
}

func (l *login) adminClient(ctx context.Context, options ...kgo.Opt) (*kgo.Client, error) {
	config, err := nodeaccess.AdminConfig(ctx, l, l.kc)
	if err != nil {
		return nil, fmt.Errorf("%w\nWithout the administrator's Secret, add --kafka-user", err)
	}
	secured, err := tlsOf(config.CA, config.Certificate, config.Key)
	if err != nil {
		return nil, err
	}
	return newClient(ctx, config.Seeds, l.forwarder(ctx), secured, options)
}

func (l *login) userClient(ctx context.Context, u *v1beta1.KafkaUser, options ...kgo.Opt) (*kgo.Client, error) {
	secret := &corev1.Secret{}
	if err := l.Get(ctx, l.key(u.Status.Binding.Name), secret); err != nil {
		return nil, fmt.Errorf("reading the credentials of KafkaUser %s: %w", u.Name, err)
	}
	if err := l.startRelay(ctx, u); err != nil {
		return nil, err
	}
	dial := func(attempt context.Context, _, address string) (net.Conn, error) {
		conn, err := l.forward(ctx, attempt, l.key(l.relay), relay.Port)
		if err != nil {
			return nil, err
		}
		return conn, relay.Connect(attempt, conn, address)
	}
	return clientOfSecret(ctx, secret.Data, dial, options)
}

// clientOfSecret follows the Secret of a KafkaUser, as an application would.
func clientOfSecret(ctx context.Context, data map[string][]byte, dial nodeaccess.Dialer, options []kgo.Opt) (*kgo.Client, error) {
	password := scram.Auth{User: string(data["username"]), Pass: string(data["password"])}
	switch string(data["saslMechanism"]) {
	case "SCRAM-SHA-256":
		options = append(options, kgo.SASL(password.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		options = append(options, kgo.SASL(password.AsSha512Mechanism()))
	}
	seeds := strings.Split(string(data["bootstrapServers"]), ",")
	if !strings.HasSuffix(string(data["securityProtocol"]), "SSL") {
		return newClient(ctx, seeds, dial, nil, options)
	}
	secured, err := tlsOf(data[corev1.ServiceAccountRootCAKey], data[corev1.TLSCertKey], data[corev1.TLSPrivateKeyKey])
	if err != nil {
		return nil, err
	}
	if strings.Contains(string(data["client.properties"]), "ssl.endpoint.identification.algorithm=") {
		acceptAnyHost(secured)
	}
	return newClient(ctx, seeds, dial, secured, options)
}

// tlsOf trusts the system's CAs if ca is empty. The certificate is optional.
func tlsOf(ca, certificate, key []byte) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if len(ca) > 0 {
		config.RootCAs = x509.NewCertPool()
		config.RootCAs.AppendCertsFromPEM(ca)
	}
	if len(key) == 0 {
		return config, nil
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return nil, fmt.Errorf("reading the client certificate: %w", err)
	}
	config.Certificates = []tls.Certificate{pair}
	return config, nil
}

// acceptAnyHost still checks the CA. It is for a listener on worker nodes' addresses, which no certificate can name.
func acceptAnyHost(config *tls.Config) {
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(state tls.ConnectionState) error {
		options := x509.VerifyOptions{Roots: config.RootCAs, Intermediates: x509.NewCertPool()}
		for _, intermediate := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(intermediate)
		}
		_, err := state.PeerCertificates[0].Verify(options)
		return err
	}
}

func newClient(ctx context.Context, seeds []string, dial nodeaccess.Dialer, secured *tls.Config, options []kgo.Opt) (*kgo.Client, error) {
	connect := func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, &net.OpError{Op: "dial", Net: network, Err: err} // so that franz-go tries another broker
		}
		if secured == nil {
			return conn, nil
		}
		config := secured.Clone()
		config.ServerName, _, _ = net.SplitHostPort(address)
		encrypted := tls.Client(conn, config)
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return nil, &net.OpError{Op: "dial", Net: network, Err: errors.Join(fmt.Errorf("TLS handshake with %s: %w", address, err), conn.Close())}
		}
		return encrypted, nil
	}
	own := []kgo.Opt{kgo.SeedBrokers(seeds...), kgo.Dialer(connect), kgo.ClientID("kubectl-koperator"), kgo.DisableClientMetrics(), kgo.RetryTimeout(10 * time.Second)}
	client, err := kgo.NewClient(append(own, options...)...)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, client.Close)
	return client, nil
}

// startRelay uses the relay of an earlier command if that still answers, and holds it until ctx ends.
func (l *login) startRelay(ctx context.Context, u *v1beta1.KafkaUser) error {
	if l.relay != "" {
		return nil
	}
	if u.Status.Images.Relay == "" {
		return errors.New("broker-manager does not know its own image: ask its owner to set --backup-image")
	}
	runner := toolpod.Runner{Client: l.Client, Clock: l.clock, Note: l.note}
	spec := toolpod.Spec{Name: "kafka-relay", Namespace: l.namespace, Image: u.Status.Images.Relay, Args: []string{relay.Command}, Memory: "128Mi", Labels: l.podLabels}
	running, err := runner.Running(ctx, spec)
	if err != nil {
		return err
	}
	for _, name := range running {
		if l.holdRelay(ctx, name) == nil {
			return nil
		}
	}
	pod, err := runner.Start(ctx, spec)
	if err != nil {
		return err
	}
	_ = wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, connectTimeout, true, func(context.Context) (bool, error) {
		err = l.holdRelay(ctx, pod.Name) // it may not listen yet
		return err == nil, nil
	})
	if err != nil {
		return errors.Join(err, pod.Remove())
	}
	return nil
}

func (l *login) holdRelay(ctx context.Context, pod string) error {
	attempt, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	conn, err := l.forward(ctx, attempt, l.key(pod), relay.Port)
	if err != nil {
		return err
	}
	if err := relay.Hold(attempt, conn); err != nil {
		return err
	}
	l.relay = pod
	return nil
}
