//go:build e2e

package kafka_test

import (
	"syscall"
	"testing"
	"time"

	"koperator.dev/koperator/internal/testenv/kafkacontract"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

func TestRealKafkaContract(t *testing.T) {
	k := realkafka.New(t)
	for _, n := range []*realkafka.Node{k.AddController(0, true), k.AddBroker(1, "a", 2), k.AddBroker(2, "b", 1)} {
		k.Configure(n, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nallow.everyone.if.no.acl.found=true\nauto.leader.rebalance.enable=false\n")
		k.Start(n.ID)
	}
	kafkacontract.Run(t, kafkacontract.Cluster{
		Admin: k.Admin(k.Config(1, 2)), Brokers: []int32{1, 2}, Start: k.Start,
		Stop: func(id int32) { k.Stop(id, syscall.SIGTERM) },
		Wait: func() { time.Sleep(200 * time.Millisecond) },
	})
}
