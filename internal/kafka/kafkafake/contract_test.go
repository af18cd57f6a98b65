package kafkafake

import (
	"testing"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/kafkacontract"
)

func TestContract(t *testing.T) {
	k := New()
	k.AddVoters(0)
	k.AddBrokers(1, 2)
	k.Edit(func(s *State) { s.MetadataVersion = kafka.MetadataVersionOf("4.4") })
	kafkacontract.Run(t, kafkacontract.Cluster{Admin: k, Brokers: []int32{1, 2}, Stop: k.Stop, Start: k.Start, Wait: k.Rejoin})
}
