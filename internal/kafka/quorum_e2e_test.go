//go:build e2e

package kafka_test

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

// A broker that truncates the beginning of the metadata log loses the voters until it is restarted. This stages that bug as it occurs
// in Kafka 4.3.1, whose directory KOPERATOR_OLD_KAFKA_HOME names.
func TestRealKafkaLosesTheVoters(t *testing.T) {
	t.Setenv("KOPERATOR_KAFKA_HOME", os.Getenv("KOPERATOR_OLD_KAFKA_HOME"))
	k := realkafka.New(t)
	k.SetLogLevel("INFO")
	k.AddController(0, true)
	broker := k.AddBroker(1, "a", 1)
	k.Configure(broker, "controller.quorum.fetch.timeout.ms=120000\n") // it keeps its leader while that is frozen
	k.Start(0)
	k.Start(1)
	admin := k.Admin(k.Config(1))
	await := func(what string, want error) {
		t.Helper()
		k.Eventually(what, time.Minute, func() bool {
			reaches, err := admin.ReachesController(t.Context(), 1)
			return errors.Is(err, want) && reaches == (want == nil)
		})
	}
	await("the broker is healthy", nil)

	k.Stop(1, syscall.SIGTERM)
	leaveUncommittedBatch(t, filepath.Join(broker.Dirs[0], "__cluster_metadata-0"))
	k.Signal(0, syscall.SIGSTOP) // so that the broker notes its address before it truncates
	k.StartUntil(1, "heartbeat-channel-manager] Recorded new")
	k.Signal(0, syscall.SIGCONT)
	await("the broker has lost the voters", kafka.ErrVotersLost)

	k.Stop(1, syscall.SIGTERM)
	k.Start(1)
	await("the restart has helped", nil)
}

// A controller stays registered after it has stopped, until it is unregistered (KIP-1312). This needs Kafka 4.4.
func TestRealKafkaUnregistersAController(t *testing.T) {
	k := realkafka.New(t)
	k.AddController(0, true)
	k.AddController(1, false)
	k.AddBroker(100, "a", 1)
	for _, id := range []int32{0, 1, 100} {
		k.Start(id)
	}
	cfg := k.Config(100)
	admin := k.Admin(cfg)
	controller := k.Client(kafka.Config{Seeds: cfg.Controllers, CA: cfg.CA, Certificate: cfg.Certificate, Key: cfg.Key}).SeedBrokers()[0]
	registered := func(want int) func() bool {
		return func() bool {
			req := kmsg.NewPtrDescribeClusterRequest()
			req.EndpointType = 2 // controllers
			answer, err := req.RequestWith(t.Context(), controller)
			return err == nil && len(answer.Brokers) == want
		}
	}
	k.Eventually("both controllers are registered", time.Minute, registered(2))
	k.Stop(1, syscall.SIGTERM)
	if !registered(2)() {
		t.Fatal("Kafka has unregistered the controller by itself")
	}

	must(t, 0, admin.UnregisterController(t.Context(), 1))
	k.Eventually("one controller is registered", time.Minute, registered(1))
	if err := admin.UnregisterController(t.Context(), 0); !errors.Is(err, kerr.InvalidRequest) {
		t.Errorf("unregistering the active controller: %v", err)
	}
	// Once more, and without a broker. Only the metadata log can describe the cluster then, so its new record must be understood.
	alone := k.Admin(k.Config())
	must(t, 0, alone.UnregisterController(t.Context(), 1))
	if c, err := alone.Describe(t.Context()); err != nil || c.MetadataVersion != kafka.MetadataVersionOf("4.4") || len(c.Brokers) != 1 {
		t.Errorf("got %+v, %v", c, err)
	}
}

// leaveUncommittedBatch makes a metadata log look as if it had only the first batch of a leader that was deposed at once.
func leaveUncommittedBatch(t *testing.T, dir string) {
	const lengthAt, epochAt, epochEnd = 8, 12, 16
	segment := filepath.Join(dir, "00000000000000000000.log")
	log := readFile(t, segment)
	batch := log[:epochAt+binary.BigEndian.Uint32(log[lengthAt:])]
	clear(batch[epochAt:epochEnd])
	files, err := filepath.Glob(filepath.Join(dir, "0*"))
	for _, file := range must(t, files, err) {
		must(t, 0, os.Remove(file))
	}
	must(t, 0, os.WriteFile(segment, batch, 0o600))
	must(t, 0, os.WriteFile(filepath.Join(dir, "leader-epoch-checkpoint"), []byte("0\n1\n0 0\n"), 0o600))
}
