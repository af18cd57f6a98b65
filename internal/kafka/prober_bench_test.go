package kafka

import (
	"crypto/rand"
	"crypto/tls"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"koperator.dev/koperator/internal/pki"
)

// BenchmarkProber watches 100 healthy mock brokers over TLS. The figures include the mocks.
func BenchmarkProber(b *testing.B) {
	const brokers, watchFor = 100, 20 * time.Second
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	authority, err := pki.NewAuthority("test", time.Now(), rand.Reader)
	must(err)
	leaf, err := authority.Issue(pki.Request{CommonName: "kafka", DNSNames: []string{"kafka"}, Server: true}, time.Now(), rand.Reader)
	must(err)
	pair, err := tls.X509KeyPair(leaf.CertificatePEM, leaf.KeyPEM)
	must(err)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert})
	must(err)
	defer listener.Close()
	var accepted atomic.Int32
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			accepted.Add(1)
			go answerAll(conn, func() bool { return true })
		}
	}()
	usage := func() (cpu time.Duration, bytes uint64) {
		var self syscall.Rusage
		must(syscall.Getrusage(syscall.RUSAGE_SELF, &self))
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		return time.Duration(self.Utime.Nano() + self.Stime.Nano()), memory.HeapInuse + memory.StackInuse
	}
	targets := map[int32]Target{}
	for id := range int32(brokers) {
		targets[id] = Target{Address: listener.Addr().String(), Host: "kafka"}
	}
	runtime.GC()
	_, idleBytes := usage()
	prober := NewProber(func() { b.Error("a broker is lost") })
	defer prober.Close()
	must(prober.Watch(Config{CA: authority.CertificatePEM, Certificate: leaf.CertificatePEM, Key: leaf.KeyPEM}, targets))
	time.Sleep(5 * time.Second)
	runtime.GC()
	before, _ := usage()
	time.Sleep(watchFor)
	after, bytes := usage()
	for id, c := range prober.Contacts() {
		if c.Reach != Answers {
			b.Errorf("broker %d: %+v", id, c)
		}
	}
	b.ReportMetric(100*float64(after-before)/float64(watchFor), "%core")
	b.ReportMetric(float64(bytes-idleBytes)/1e6, "MB")
	b.ReportMetric(float64(accepted.Load()-brokers), "new-connections")
	b.ReportMetric(0, "ns/op")
}
