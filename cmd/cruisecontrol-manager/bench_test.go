package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"
	"os"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"golang.org/x/net/dns/dnsmessage"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/test/cruisecontrol"
	"koperator.dev/koperator/test/cruisecontrol/fakekafka"
	"koperator.dev/koperator/test/cruisecontrol/model"
)

const (
	benchClusters = 100
	// nameServer is the variable with the address at which the program looks up names.
	nameServer = "KOPERATOR_TEST_NAME_SERVER"
)

// BenchmarkHundredClusters reports the CPU and the memory of cruisecontrol-manager alone: for a minute in which nothing happens, and
// while a broker is emptied in every cluster at once. The program is a process of its own, which talks over TLS to a real kube-apiserver,
// and to stand-ins for Kafka and Cruise Control in this process. Each cluster has four brokers and thirty partitions: large answers are
// not included, nor are alerts and scrapes. The process is main in the test's binary, because it needs another name server.
func BenchmarkHundredClusters(b *testing.B) { benchmarkClusters(b, true) }

// BenchmarkHundredDefaultClusters does the same with the built-in engine.
func BenchmarkHundredDefaultClusters(b *testing.B) { benchmarkClusters(b, false) }

func benchmarkClusters(b *testing.B, hasCruiseControl bool) {
	w := newWorld(b)
	b.Setenv(nameServer, w.serveNames())
	b.Setenv("GOGC", "100") // as in its Deployment, whatever tests run with
	for i := range benchClusters {
		w.playCluster(fmt.Sprintf("c%d", i), addressOf(i), hasCruiseControl)
	}
	program := testenv.Process(w.start().Process.Pid)
	measure := func(name string, work func()) {
		began, before := time.Now(), program.CPUSeconds(b)
		work()
		b.ReportMetric((program.CPUSeconds(b)-before)/time.Since(began).Minutes(), name+"-CPU-s/min")
		b.ReportMetric(program.ResidentMiB(b), name+"-RSS-MiB")
		b.ReportMetric(time.Since(began).Seconds(), name+"-s")
	}
	b.ReportMetric(0, "ns/op")
	w.awaitAll("clusters are ready", w.readyClusters)
	measure("idle", func() { time.Sleep(time.Minute) })
	measure("busy", func() {
		for i := range benchClusters {
			name := fmt.Sprintf("c%d", i)
			w.must(w.client.Create(w, &v1beta1.CruiseControlOperation{ObjectMeta: named(name), Spec: v1beta1.CruiseControlOperationSpec{
				ClusterRef: v1beta1.ClusterReference{Name: name}, Type: v1beta1.RemoveBrokers, Brokers: []int32{3},
			}}))
		}
		w.awaitAll("operations have succeeded", w.succeededOperations)
	})
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }

// addressOf gives each cluster an address of its own, because the ports of Kafka and Cruise Control are fixed.
func addressOf(i int) netip.Addr { return netip.AddrFrom4([4]byte{127, 12, 0, byte(i + 1)}) }

// serveNames is the DNS of Kubernetes: each name that begins with that of a cluster has the cluster's address.
func (w *world) serveNames() string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	w.must(err)
	w.Cleanup(func() { _ = conn.Close() })
	go func() {
		for buffer := make([]byte, 1500); ; {
			n, from, err := conn.ReadFrom(buffer)
			m, i := dnsmessage.Message{}, 0
			if err != nil || m.Unpack(buffer[:n]) != nil {
				return
			}
			m.Response, m.Authoritative = true, true
			if _, err := fmt.Sscanf(m.Questions[0].Name.String(), "c%d-", &i); err == nil && m.Questions[0].Type == dnsmessage.TypeA {
				header := dnsmessage.ResourceHeader{Name: m.Questions[0].Name, Class: dnsmessage.ClassINET}
				m.Answers = []dnsmessage.Resource{{Header: header, Body: &dnsmessage.AResource{A: addressOf(i).As4()}}}
			}
			answer, _ := m.Pack()
			_, _ = conn.WriteTo(answer, from)
		}
	}()
	return conn.LocalAddr().String()
}

// useNameServer runs in the program.
func useNameServer() {
	if address := os.Getenv(nameServer); address != "" {
		net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return net.Dial("udp", address) }}
	}
}

// playCluster is broker-manager and Kubernetes: a KafkaCluster whose brokers and Cruise Control run.
func (w *world) playCluster(name string, address netip.Addr, hasCruiseControl bool) {
	kc := newCluster(name, 1000)
	if !hasCruiseControl {
		kc.Spec.CruiseControl = nil
	}
	kc.Spec.NodeGroups[0].Roles = []v1beta1.Role{v1beta1.RoleController}
	kc.Spec.NodeGroups = append(kc.Spec.NodeGroups, v1beta1.NodeGroup{
		Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{0, 1, 2, 3}, Volumes: kc.Spec.NodeGroups[0].Volumes,
	})
	w.must(w.client.Create(w, kc))
	kafka := model.New(clock.RealClock{})
	kafka.Bandwidth = 10 << 20
	kc.Status.ObservedGeneration = kc.Generation
	for id, rack := range []string{"a", "b", "c", "a"} {
		kafka.AddBroker(w, int32(id), rack, cluster.LogDir("a"))
		kc.Status.Nodes = append(kc.Status.Nodes, v1beta1.NodeStatus{ID: int32(id), UID: fmt.Sprint("life", id), Phase: v1beta1.NodeRunning})
	}
	w.must(w.client.Status().Update(w, kc, client.FieldOwner(v1beta1.OwnerBroker)))
	var replicas [][]int32
	for i := range int32(30) {
		replicas = append(replicas, []int32{i % 2 * 3, 1, 2})
	}
	kafka.CreateTopic(w, "t", 200<<20, replicas...)
	w.playKafka(name, address, kafka)
	if hasCruiseControl {
		w.playCruiseControl(name, address, kafka)
	}
}

func (w *world) playKafka(name string, address netip.Addr, kafka *model.Model) {
	authority, err := pki.NewAuthority(name, time.Now(), rand.Reader)
	w.must(err)
	request := pki.Request{CommonName: name, IPAddresses: []netip.Addr{address}, Server: true, Client: true}
	for id := range int32(4) {
		request.DNSNames = append(request.DNSNames, cluster.BrokerHost(namespace, name, id))
	}
	leaf, err := authority.Issue(request, time.Now(), rand.Reader)
	w.must(err)
	for _, secret := range []string{cluster.CruiseControlClientSecretName(name), cluster.CruiseControlManagerSecretName(name)} {
		w.must(w.client.Create(w, &corev1.Secret{ObjectMeta: named(secret), Data: map[string][]byte{
			"ca.crt": authority.CertificatePEM, corev1.TLSCertKey: leaf.CertificatePEM, corev1.TLSPrivateKeyKey: leaf.KeyPEM, "keystore.pem": leaf.KeystorePEM(),
		}}))
	}
	pair, err := tls.X509KeyPair(leaf.CertificatePEM, leaf.KeyPEM)
	w.must(err)
	brokers, err := fakekafka.New(w, kafka, 4, kfake.Ports(cluster.ReplicationPort, 9092, 9093, 9094), kfake.ListenFn(func(network, local string) (net.Listener, error) {
		_, port, _ := net.SplitHostPort(local)
		return tls.Listen(network, address.String()+":"+port, &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert})
	}))
	w.must(err)
	w.Cleanup(brokers.Close)
}

// playCruiseControl serves with the certificate that the program issues.
func (w *world) playCruiseControl(name string, address netip.Addr, kafka *model.Model) {
	issued := &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		secret := &corev1.Secret{}
		if err := w.client.Get(w, client.ObjectKey{Namespace: namespace, Name: cluster.CruiseControlAPISecretName(name)}, secret); err != nil {
			return nil, err
		}
		pair, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
		return &pair, err
	}}
	config := cruisecontrol.DefaultConfig()
	config.MaxActiveUserTasks, config.AutoStopExternalAgent, config.AddOpens = 25, false, true
	standIn := cruisecontrol.New(w, cruisecontrol.Options{Config: config, Kafka: kafka, Address: address.String() + ":9090",
		Listen: func(network, local string) (net.Listener, error) { return tls.Listen(network, local, issued) }})
	_, err := standIn.Start()
	w.must(err)
	w.Cleanup(standIn.Close)
	go standIn.Run(w)

	pod := &corev1.Pod{ObjectMeta: named(name), Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: v1beta1.ComponentCruiseControl, Image: "image"}}}}
	pod.Labels = map[string]string{v1beta1.LabelCluster: name, v1beta1.LabelComponent: v1beta1.ComponentCruiseControl}
	w.must(w.client.Create(w, pod))
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: v1beta1.ComponentCruiseControl, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	w.must(w.client.Status().Update(w, pod))
}

// awaitAll looks only once a second, so that the program has the machine.
func (w *world) awaitAll(what string, count func() (n int, other any)) {
	w.Helper()
	for deadline := time.Now().Add(10 * time.Minute); ; time.Sleep(time.Second) {
		n, other := count()
		if n == benchClusters {
			return
		}
		if time.Now().After(deadline) {
			w.Fatalf("only %d %s; another one says %+v", n, what, other)
		}
	}
}

func (w *world) readyClusters() (n int, other any) {
	list := &v1beta1.KafkaClusterList{}
	w.must(w.client.List(w, list))
	for i := range list.Items {
		conditions := list.Items[i].Status.Conditions
		if !meta.IsStatusConditionFalse(conditions, v1beta1.ConditionCruiseControlReady) && meta.IsStatusConditionTrue(conditions, v1beta1.ConditionDataPlaced) {
			n++
		} else {
			other = conditions
		}
	}
	return n, other
}

func (w *world) succeededOperations() (n int, other any) {
	list := &v1beta1.CruiseControlOperationList{}
	w.must(w.client.List(w, list))
	for i := range list.Items {
		if status := &list.Items[i].Status; status.Phase == v1beta1.OperationSucceeded {
			n++
		} else {
			other = status.Summary
		}
	}
	return n, other
}
