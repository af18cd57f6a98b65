package simulation

import (
	"testing"
	"time"

	"koperator.dev/koperator/internal/testenv/kafkacontract"
)

func TestKafkaContract(t *testing.T) {
	t.Parallel()
	r := newRun(Story{Seed: 1, Brokers: 3}, Options{})
	defer r.Close()
	must(r.As("a person").Create(background, newCluster(r.scenario)))
	r.AddBrokerManager()
	r.Run(5*time.Minute, r.isOver)
	r.Programs[0].Stop()
	kafkacontract.Run(t, kafkacontract.Cluster{
		Admin: r.Admin(), Brokers: r.Kafka.Serving(),
		Stop:  func(id int32) { r.Kafka.Nodes[id].Hang() },
		Start: func(id int32) { r.Kafka.Nodes[id].Recover() },
		Wait:  func() { r.Run(2*time.Second, r.isOver) },
	})
}
