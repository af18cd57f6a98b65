//go:build e2e

package kafka_test

import (
	"errors"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/kafkacontract"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

func TestRealKafkaContract(t *testing.T) { checkContract(t) }

func TestRealKafkaContractOfTheOlderRelease(t *testing.T) {
	t.Setenv("KOPERATOR_KAFKA_HOME", os.Getenv("KOPERATOR_OLD_KAFKA_HOME"))
	checkContract(t)
}

func checkContract(t *testing.T) {
	k := realkafka.New(t)
	for _, n := range []*realkafka.Node{k.AddController(0, true), k.AddBroker(1, "a", 2), k.AddBroker(2, "b", 1)} {
		k.Configure(n, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nallow.everyone.if.no.acl.found=true\nauto.leader.rebalance.enable=false\n")
		k.Start(n.ID)
	}
	admin := k.Admin(k.Config(1, 2))
	t.Run("a heartbeat keeps a cordon", func(t *testing.T) { heartbeatKeepsCordon(t, k, admin) })
	kafkacontract.Run(t, kafkacontract.Cluster{
		Admin: admin, Brokers: []int32{1, 2}, Start: k.Start,
		Stop: func(id int32) { k.Stop(id, syscall.SIGTERM) },
		Wait: func() { time.Sleep(200 * time.Millisecond) },
	})
}

// heartbeatKeepsCordon asks the controller, which places no replica on a cordoned broker.
func heartbeatKeepsCordon(t *testing.T, k *realkafka.Kafka, admin kafka.Admin) {
	const cordon = "cordoned.log.dirs"
	ctx, plain := t.Context(), kadm.NewClient(k.Client(k.Config(1)))
	isCordoned := func() bool {
		topics, err := plain.ValidateCreateTopics(ctx, 1, 2, nil, "on-both")
		must(t, 0, err)
		return errors.Is(topics["on-both"].Err, kerr.InvalidReplicationFactor)
	}
	k.Eventually("both brokers to take replicas", time.Minute, func() bool { return !isCordoned() })
	must(t, 0, admin.AlterDynamicConfig(ctx, 2, map[string]string{cordon: "*"}, nil))
	k.Eventually("the cordon", time.Minute, isCordoned)
	members, err := admin.Members(ctx)
	must(t, 0, err)
	_, err = admin.Heartbeat(ctx, kafka.Heartbeat{Broker: 2, Epoch: members.Brokers[2].Epoch})
	must(t, 0, err)
	if !isCordoned() {
		t.Error("the heartbeat has uncordoned the broker")
	}
	must(t, 0, admin.AlterDynamicConfig(ctx, 2, nil, []string{cordon}))
	k.Eventually("the end of the cordon", time.Minute, func() bool { return !isCordoned() })
}
