package targetplan_test

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/kafka"
)

func TestQuotasUnderTheDiskBrake(t *testing.T) {
	type entity = map[string]*string
	const rate = 64 << 10
	quota := func(e entity, producing, consuming float64) format.Quota {
		q := format.Quota{Entity: e, Values: map[string]float64{}}
		for key, value := range map[string]float64{kafka.ProducerByteRate: producing, kafka.ConsumerByteRate: consuming} {
			if value != 0 {
				q.Values[key] = value
			}
		}
		return q
	}
	user := func(name string) entity { return entity{"user": &name} }
	everyone := entity{"user": nil}
	manual := []format.Quota{
		quota(user("fast"), 5e6, 0), quota(user("slow"), 1000, 7), quota(entity{"client-id": nil}, rate, 0),
		quota(entity{"user": nil, "client-id": new("batch")}, rate, 0), quota(entity{"user": new("fast"), "client-id": nil}, rate, 0),
	}
	for name, c := range map[string]struct {
		savedDefault float64
		stored, want []format.Quota
	}{
		"manual quotas":                 {0, manual, manual},
		"no default before":             {0, []format.Quota{quota(everyone, rate, 0)}, nil},
		"only a default for consumers":  {0, []format.Quota{quota(everyone, rate, 7)}, []format.Quota{quota(everyone, 0, 7)}},
		"a higher default before":       {5e6, []format.Quota{quota(everyone, rate, 7)}, []format.Quota{quota(everyone, 5e6, 7)}},
		"a lower default before":        {1000, []format.Quota{quota(everyone, 1000, 0)}, []format.Quota{quota(everyone, 1000, 0)}},
		"a default that was just set":   {5e6, []format.Quota{quota(everyone, 9e6, 0)}, []format.Quota{quota(everyone, 9e6, 0)}},
		"a default that was just reset": {5e6, []format.Quota{quota(everyone, 0, 7)}, []format.Quota{quota(everyone, 0, 7)}},
		"a KafkaUser's lowered quota":   {0, []format.Quota{quota(user("kafka.shop"), rate, 7)}, []format.Quota{quota(user("kafka.shop"), 0, 7)}},
	} {
		own := []format.Quota{quota(user(" koperator-brake"), rate, c.savedDefault), quota(user(" koperator-node"), 1<<40, 0)}
		if got := targetplan.Quotas(&format.Checkpoint{Quotas: append(own, c.stored...)}, nil); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestRestoreStopsNoTopic(t *testing.T) {
	denial := func(principal, topic string) format.ACL {
		return format.ACL{
			Principal: principal, Host: "*", ResourceName: topic,
			ResourceType: int8(kmsg.ACLResourceTypeTopic), Operation: int8(kmsg.ACLOperationWrite), Permission: int8(kmsg.ACLPermissionTypeDeny),
		}
	}
	c := &format.Checkpoint{ACLs: []format.ACL{denial("User: koperator-brake", "flood"), denial("User:*", "flood"), denial("User:*", "frozen")}}
	if got := targetplan.ACLs(c, c); len(got) != 1 || got[0].ResourceName != "frozen" {
		t.Errorf("got %+v", got)
	}
}
