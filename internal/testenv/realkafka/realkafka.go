//go:build e2e

// Package realkafka runs Kafka's own processes on the loopback, for tests.
package realkafka

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv/child"
	"koperator.dev/koperator/internal/testenv/freeport"
	"koperator.dev/koperator/internal/testenv/jvm"
)

// Kafka is a cluster with mutual TLS on every listener. The directory named by KOPERATOR_KAFKA_HOME holds libs/*.jar.
type Kafka struct {
	// TB is what runs now: a test, or one of its steps.
	testing.TB
	// Dir has the nodes' files: node-1.pem and so on.
	Dir       string
	Authority pki.Authority
	ClusterID string
	Nodes     map[int32]*Node
	// Heap is the memory of each process, such as 128m.
	Heap string
	// Options are the other JVM options of each process.
	Options []string

	root      testing.TB
	home      string
	bootstrap []string // of controllers
}

// Node is one process.
type Node struct {
	ID int32
	// Port is where it listens for brokers, or for controllers.
	Port int
	Dirs []string // of logs
	// Properties is the path of the file that the node starts with.
	Properties string

	cmd     *exec.Cmd
	logFile string
	exited  chan struct{}
}

// Address is where the node listens for brokers, or for controllers.
func (n *Node) Address() string { return fmt.Sprintf("127.0.0.1:%d", n.Port) }

// New returns a cluster without nodes.
func New(t testing.TB) *Kafka {
	t.Helper()
	home := os.Getenv("KOPERATOR_KAFKA_HOME")
	if jars, _ := filepath.Glob(filepath.Join(home, "libs", "kafka_2.13-*.jar")); home == "" || len(jars) == 0 {
		t.Fatalf("KOPERATOR_KAFKA_HOME=%q: want a folder with libs/*.jar of Kafka", home)
	}
	k := &Kafka{TB: t, Dir: t.TempDir(), Authority: NewAuthority(t), ClusterID: RandomID(), Nodes: map[int32]*Node{}, Heap: "128m", Options: jvm.Options(), root: t, home: home}
	k.SetLogLevel("WARN")
	k.write("ca.pem", string(k.Authority.CertificatePEM))
	return k
}

// SetLogLevel applies to the nodes that start from now on.
func (k *Kafka) SetLogLevel(level string) {
	k.Helper()
	k.write("log4j2.yaml", `Configuration:
  Appenders:
    Console: {name: C, PatternLayout: {pattern: "%d %p [%t] %m (%c)%n"}}
  Loggers:
    Root: {level: `+level+`, AppenderRef: [{ref: C}]}
    Logger: {name: state.change.logger, level: "OFF"}
`)
}

func (k *Kafka) must(err error) {
	k.Helper()
	if err != nil {
		k.Fatal(err)
	}
}

func (k *Kafka) write(name, content string) string {
	k.Helper()
	path := filepath.Join(k.Dir, name)
	k.must(os.WriteFile(path, []byte(content), 0o600))
	return path
}

// AddController prepares a controller and formats it: as one of the first voters with initial, else as an observer.
func (k *Kafka) AddController(id int32, initial bool) *Node {
	k.Helper()
	n := k.newNode(id, 1)
	if initial {
		k.bootstrap = append(k.bootstrap, n.Address())
	}
	k.configure(n, "controller", "CONTROLLER", "")
	if initial {
		k.format(n, "--initial-controllers", fmt.Sprintf("%d@%s:%s", id, n.Address(), RandomID()))
	} else {
		k.format(n, "--no-initial-controllers")
	}
	return n
}

// AddBroker prepares and formats a broker.
func (k *Kafka) AddBroker(id int32, rack string, dirs int) *Node {
	k.Helper()
	n := k.newNode(id, dirs)
	k.configure(n, "broker", "REPLICATION", "inter.broker.listener.name=REPLICATION\nbroker.rack="+rack+"\n")
	k.format(n, "--no-initial-controllers")
	return n
}

func (k *Kafka) newNode(id int32, dirs int) *Node {
	k.Helper()
	n := &Node{ID: id, Port: int(freeport.One(k))}
	for i := range dirs {
		n.Dirs = append(n.Dirs, filepath.Join(k.Dir, fmt.Sprintf("data-%d-%d", id, i)))
	}
	k.Nodes[id] = n
	return n
}

func (k *Kafka) configure(n *Node, role, listener, more string) {
	k.Helper()
	store := k.write(fmt.Sprintf("node-%d.pem", n.ID), string(k.Issue(fmt.Sprintf("node-%d", n.ID)).KeystorePEM()))
	var b strings.Builder
	fmt.Fprintf(&b, "process.roles=%s\nnode.id=%d\nlog.dirs=%s\n", role, n.ID, strings.Join(n.Dirs, ","))
	fmt.Fprintf(&b, "controller.quorum.bootstrap.servers=%s\n", strings.Join(k.bootstrap, ","))
	fmt.Fprintf(&b, "listeners=%s://%s\n", listener, n.Address())
	b.WriteString("controller.listener.names=CONTROLLER\nlistener.security.protocol.map=CONTROLLER:SSL,REPLICATION:SSL\n")
	for _, l := range []string{"controller", "replication"} {
		fmt.Fprintf(&b, "listener.name.%s.ssl.keystore.type=PEM\nlistener.name.%[1]s.ssl.keystore.location=%s\n", l, store)
		fmt.Fprintf(&b, "listener.name.%s.ssl.truststore.type=PEM\nlistener.name.%[1]s.ssl.truststore.location=%s\n", l, filepath.Join(k.Dir, "ca.pem"))
		fmt.Fprintf(&b, "listener.name.%s.ssl.client.auth=required\n", l)
	}
	b.WriteString("log.cleaner.dedupe.buffer.size=2097152\noffsets.topic.num.partitions=1\nauto.create.topics.enable=false\n")
	b.WriteString(more)
	n.Properties = k.write(fmt.Sprintf("node-%d.properties", n.ID), b.String())
}

// Configure adds properties to those of a node, until it starts. The last one of a name counts.
func (k *Kafka) Configure(n *Node, properties string) {
	k.Helper()
	before, err := os.ReadFile(n.Properties)
	k.must(err)
	k.must(os.WriteFile(n.Properties, append(before, properties...), 0o600))
}

func (k *Kafka) java(main string, args ...string) *exec.Cmd {
	args = slices.Concat(k.Options, []string{
		"-Xmx" + k.Heap, "-Dlog4j2.configurationFile=" + filepath.Join(k.Dir, "log4j2.yaml"),
		"-cp", filepath.Join(k.home, "libs", "*"), main,
	}, args)
	cmd := exec.Command("java", args...)
	// Should the test be killed, its processes go with it.
	cmd.SysProcAttr = child.DiesWithParent()
	return cmd
}

// LogOfUnreachable is what an admin client logs with these properties of log4j2 while it tries a closed port for five seconds.
func (k *Kafka) LogOfUnreachable(logging string) string {
	k.Helper()
	config := k.write("admin.properties", "default.api.timeout.ms=5000\nrequest.timeout.ms=5000\n")
	cmd := k.java("org.apache.kafka.tools.TopicCommand", "--list", "--bootstrap-server", "127.0.0.1:1", "--command-config", config)
	cmd.Env = append(os.Environ(), "_JAVA_OPTIONS=-Dlog4j2.configurationFile="+k.write("log4j2.properties", logging)) // wins over arguments
	log, err := cmd.CombinedOutput()
	return fmt.Sprintf("%s%v", log, err)
}

func (k *Kafka) format(n *Node, args ...string) {
	k.Helper()
	args = append([]string{"format", "-t", k.ClusterID, "-c", n.Properties}, args...)
	if out, err := k.java("kafka.tools.StorageTool", args...).CombinedOutput(); err != nil {
		k.Fatalf("formatting node %d: %v\n%s", n.ID, err, out)
	}
}

// Start starts a node and waits until its listener is open.
func (k *Kafka) Start(id int32) {
	k.Helper()
	n := k.Nodes[id]
	k.launch(n)
	k.Eventually(fmt.Sprintf("node %d listens", id), 3*time.Minute, func() bool {
		conn, err := net.DialTimeout("tcp", n.Address(), time.Second)
		if err == nil {
			_ = conn.Close()
		}
		return err == nil
	})
}

// StartInVain starts a broker while no controller runs, and waits until it has tried to reach one.
func (k *Kafka) StartInVain(id int32) {
	k.Helper()
	k.StartUntil(id, "could not be established")
}

// StartUntil starts a node, and waits until it has logged a text.
func (k *Kafka) StartUntil(id int32, text string) {
	k.Helper()
	n := k.Nodes[id]
	before, _ := os.ReadFile(n.logFile) // there is none before the first start
	k.launch(n)
	k.Eventually(fmt.Sprintf("node %d logs %q", id, text), 3*time.Minute, func() bool {
		log, err := os.ReadFile(n.logFile)
		return err == nil && strings.Contains(string(log[len(before):]), text)
	})
}

func (k *Kafka) launch(n *Node) {
	k.Helper()
	n.logFile = filepath.Join(k.Dir, fmt.Sprintf("node-%d.log", n.ID))
	out, err := os.OpenFile(n.logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	k.must(err)
	n.cmd = k.java("kafka.Kafka", n.Properties)
	n.cmd.Stdout, n.cmd.Stderr = out, out
	k.must(n.cmd.Start())
	n.exited = make(chan struct{})
	cmd, exited := n.cmd, n.exited
	go func() {
		_ = cmd.Wait()
		_ = out.Close()
		close(exited)
	}()
	k.root.Cleanup(func() { _ = cmd.Process.Kill(); <-exited })
}

// Signal sends a signal to a node.
func (k *Kafka) Signal(id int32, s syscall.Signal) {
	_ = k.Nodes[id].cmd.Process.Signal(s)
}

// Stop ends a node and waits until its process is gone.
func (k *Kafka) Stop(id int32, s syscall.Signal) {
	k.Helper()
	k.Signal(id, s)
	select {
	case <-k.Nodes[id].exited:
	case <-time.After(30 * time.Second):
		k.Fatalf("node %d does not stop", id)
	}
}

// Eventually waits for what other processes do; nothing else here waits by time.
func (k *Kafka) Eventually(what string, within time.Duration, done func() bool) {
	k.Helper()
	deadline := time.Now().Add(within)
	for !done() {
		if time.Now().After(deadline) {
			k.Logs()
			k.Fatalf("not within %v: %s", within, what)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// Logs shows the end of every node's log.
func (k *Kafka) Logs() {
	for id, n := range k.Nodes {
		b, err := os.ReadFile(n.logFile)
		if err == nil {
			k.Logf("node %d: ...%s", id, b[max(0, len(b)-3000):])
		}
	}
}

// Issue makes a certificate for a node or a client.
func (k *Kafka) Issue(name string) pki.Leaf {
	k.Helper()
	leaf, err := k.Authority.Issue(pki.Request{CommonName: name, IPAddresses: []netip.Addr{netip.MustParseAddr("127.0.0.1")}, Server: true, Client: true}, time.Now(), rand.Reader)
	k.must(err)
	return leaf
}

// Config is how the client of Koperator reaches the cluster through these brokers.
func (k *Kafka) Config(brokers ...int32) kafka.Config {
	k.Helper()
	client := k.Issue("koperator")
	cfg := kafka.Config{Controllers: k.bootstrap, CA: k.Authority.CertificatePEM, Certificate: client.CertificatePEM, Key: client.KeyPEM}
	for _, id := range brokers {
		cfg.Seeds = append(cfg.Seeds, k.Nodes[id].Address())
	}
	return cfg
}

// Admin is the client of Koperator.
func (k *Kafka) Admin(cfg kafka.Config) kafka.Admin {
	k.Helper()
	admin, err := kafka.New(cfg)
	k.must(err)
	k.Cleanup(admin.Close)
	return admin
}

// Client is somebody else's.
func (k *Kafka) Client(cfg kafka.Config, options ...kgo.Opt) *kgo.Client {
	k.Helper()
	certificate, err := tls.X509KeyPair(cfg.Certificate, cfg.Key)
	k.must(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(cfg.CA)
	client, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(cfg.Seeds...), kgo.DialTLSConfig(&tls.Config{RootCAs: roots, Certificates: []tls.Certificate{certificate}}), kgo.DisableClientMetrics(),
	}, options...)...)
	k.must(err)
	k.Cleanup(client.Close)
	return client
}

// NewAuthority makes one that signs certificates.
func NewAuthority(t testing.TB) pki.Authority {
	t.Helper()
	authority, err := pki.NewAuthority("ca", time.Now(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return authority
}

// RandomID is a UUID as Kafka writes it. Kafka refuses those that begin with a dash on its command line.
func RandomID() string {
	for {
		var b [16]byte
		_, _ = rand.Read(b[:])
		if id := base64.RawURLEncoding.EncodeToString(b[:]); id[0] != '-' {
			return id
		}
	}
}
