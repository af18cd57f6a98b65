package harness

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

const (
	CordonedLogDirs = "cordoned.log.dirs"
	UncleanElection = "unclean.leader.election.enable"
)

func (h *Harness) EverybodyMayWrite() bool {
	var may bool
	h.Kafka.Edit(func(s *kafkafake.State) {
		may = s.Users.May("*", kmsg.ACLOperationWrite, kmsg.ACLResourceTypeTopic, "payments")
	})
	return may
}

// DynamicConfig is what is set in Kafka for a node or the whole cluster.
func (h *Harness) DynamicConfig(node int32) map[string]string {
	h.Helper()
	config, err := h.Kafka.DynamicConfig(h, node)
	h.Must(err)
	return config
}

// Configs is all that is set in Kafka.
func (h *Harness) Configs() (configs map[int32]map[string]string) {
	h.Kafka.Edit(func(s *kafkafake.State) { configs = maps.Clone(s.Configs) })
	return configs
}

// Refusing is a Kafka that refuses one property at the levels that match.
type Refusing struct {
	kafka.Admin
	Key string
	At  func(level int32) bool
}

func (r Refusing) AlterDynamicConfig(ctx context.Context, level int32, set map[string]string, remove []string) error {
	if _, refused := set[r.Key]; refused && r.At(level) {
		return fmt.Errorf("%w (no)", kerr.InvalidConfig)
	}
	return r.Admin.AlterDynamicConfig(ctx, level, set, remove)
}

// AfterFirstLook lets something happen when a pass has asked Kafka for its quorum, which is the end of its first look.
func (h *Harness) AfterFirstLook(happen func()) {
	once := sync.OnceFunc(happen)
	h.Ask = func(admin kafka.Admin) kafka.Admin { return AfterQuorum{admin, once} }
}

type AfterQuorum struct {
	kafka.Admin
	Happen func()
}

func (a AfterQuorum) Quorum(ctx context.Context) (kafka.Quorum, error) {
	defer a.Happen()
	return a.Admin.Quorum(ctx)
}

func (h *Harness) Elections() int {
	return strings.Count(strings.Join(h.Kafka.Changes(), "\n"), "ElectLeaders(")
}

func (h *Harness) StopInKafka(name string) {
	if id := IDOf(name); id >= 100 {
		h.Kafka.Stop(id)
	}
}

func (h *Harness) StartInKafka(name string) {
	if id := IDOf(name); id >= 100 {
		h.Kafka.Start(id)
	}
}
