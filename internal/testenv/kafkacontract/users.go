package kafkacontract

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka"
)

func storesACLs(s suite) {
	ctx := s.Context()
	read := func(user, topic string) kafka.ACL {
		return kafka.ACL{User: user, Resource: kmsg.ACLResourceTypeTopic, Name: topic, Operation: kmsg.ACLOperationRead, Host: kafka.AnyHost}
	}
	users := func() (any, error) { return s.Users(ctx, "reader", "invalid") }
	for range 2 {
		s.refuses(s.CreateACLs(ctx, []kafka.ACL{read("invalid", ""), read("reader", "a"), read("reader", "b")}), kafka.Refusals{"invalid": kerr.InvalidRequest})
	}
	s.must(s.DeleteACLs(ctx, []kafka.ACL{read("reader", "b"), read("reader", "absent")}))
	s.sees(map[string]kafka.User{"reader": {ACLs: []kafka.ACL{read("reader", "a")}}}, users)
	s.must(s.DeleteUserACLs(ctx, []string{"reader", "absent"}))
	s.sees(map[string]kafka.User{}, users)
}

func storesPasswords(s suite) {
	ctx, left := s.Context(), []kafka.Mechanism{kafka.SHA512}
	s.must(s.SetPasswords(ctx, []kafka.Password{{User: "app", Mechanism: kafka.SHA256, Password: "old"}, {User: "app", Mechanism: kafka.SHA512, Password: "new"}}))
	s.must(s.SetPasswords(ctx, []kafka.Password{{User: "app", Mechanism: kafka.SHA256}}))
	s.sees(map[string]kafka.User{"app": {Mechanisms: left}}, func() (any, error) { return s.Users(ctx, "app") })
	s.sees(map[string][]kafka.Mechanism{"app": left}, func() (any, error) { return s.Credentials(ctx, s.Brokers[1]) })
}

func storesQuotas(s suite) {
	ctx, rate := s.Context(), map[string]float64{kafka.ProducerByteRate: 1 << 20}
	quotas := func() (any, error) { return s.Quotas(ctx) }
	s.refuses(s.AlterQuotas(ctx, map[string]kafka.QuotaChange{
		"writer": {Set: rate}, kafka.DefaultUser: {Set: rate}, "invalid": {Set: map[string]float64{kafka.ProducerByteRate: 0}},
	}), kafka.Refusals{"invalid": kerr.InvalidRequest})
	s.sees(kafka.Quotas{"writer": rate, kafka.DefaultUser: rate}, quotas)
	removal := kafka.QuotaChange{Remove: []string{kafka.ProducerByteRate, kafka.ConsumerByteRate}}
	s.must(s.AlterQuotas(ctx, map[string]kafka.QuotaChange{"writer": removal, kafka.DefaultUser: removal}))
	s.sees(kafka.Quotas{}, quotas)
}
