package internaltopics

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

const offsets, transactions = "__consumer_offsets", "__transaction_state"

func TestOf(t *testing.T) {
	const key = "offsets.topic.replication.factor"
	for name, test := range map[string]struct {
		brokers       []int32
		config        v1beta1.Config
		cruiseControl *v1beta1.CruiseControl
		// want has the name, Factor and MinISR of each topic.
		want string
	}{
		"one broker":    {brokers: []int32{0}, want: "__consumer_offsets 1 0, __transaction_state 1 1"},
		"two brokers":   {brokers: []int32{0, 1}, want: "__consumer_offsets 2 0, __transaction_state 2 1"},
		"four brokers":  {brokers: []int32{0, 1, 2, 3}, want: "__consumer_offsets 3 0, __transaction_state 3 2"},
		"configured":    {[]int32{0, 1, 2, 3}, v1beta1.Config{key: "4", "transaction.state.log.replication.factor": "1"}, nil, "__consumer_offsets 4 0, __transaction_state 1 1"},
		"too high":      {[]int32{0, 1}, v1beta1.Config{key: "5"}, nil, "__consumer_offsets 2 0, __transaction_state 2 1"},
		"invalid value": {[]int32{0, 1}, v1beta1.Config{key: "many"}, nil, "__consumer_offsets 1 0, __transaction_state 2 1"},
		"with Cruise Control": {
			[]int32{0, 1, 2}, nil, &v1beta1.CruiseControl{},
			"__CruiseControlMetrics 3 2, __consumer_offsets 3 0, __transaction_state 3 2",
		},
	} {
		kc := &v1beta1.KafkaCluster{}
		kc.Spec.Config, kc.Spec.CruiseControl = test.config, test.cruiseControl
		kc.Spec.NodeGroups = []v1beta1.NodeGroup{{Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: test.brokers}}
		described := &kafka.Cluster{}
		for _, topic := range []string{transactions, offsets, "__CruiseControlMetrics", "__of_an_application", "orders"} {
			described.Partitions = append(described.Partitions, kafka.Partition{Topic: topic, Replicas: []int32{0}})
		}
		var got []string
		for _, topic := range Of(kc, described) {
			got = append(got, fmt.Sprint(topic.Name, " ", topic.Factor, topic.MinISR))
		}
		if strings.Join(got, ", ") != test.want {
			t.Errorf("%s: got %q, want %s", name, got, test.want)
		}
	}
}

func TestReplicasBeingAddedDoNotCount(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Spec.NodeGroups = []v1beta1.NodeGroup{{Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{0, 1, 2}}}
	got := Of(kc, &kafka.Cluster{
		Partitions:    []kafka.Partition{{Topic: offsets, Replicas: []int32{0, 1, 2}, ISR: []int32{0}, MinISR: 2}},
		Reassignments: []kafka.Reassignment{{TopicPartition: kafka.TopicPartition{Topic: offsets}, Adding: []int32{1, 2}}},
	})[0]
	if !got.LacksReplicas() || !got.Moving || !got.OutOfSync || !got.CopyBlocksWrites {
		t.Errorf("%+v", got)
	}
}

func TestPlanMinISR(t *testing.T) {
	single, grown := Topic{Factor: 3, Fewest: 1}, Topic{Factor: 3, Fewest: 3}
	const none = "none" // no original is stored
	for name, test := range map[string]struct {
		topic                    Topic
		current, stored          string
		wantCurrent, wantsStored string
	}{
		"an ordinary topic":                {grown, "1", none, "1", none},
		"the original is stored first":     {single, "2", none, "2", "2"},
		"then it is lowered":               {single, "2", "2", "1", "2"},
		"two replicas need no lowering":    {Topic{Factor: 3, Fewest: 2}, "", "", "", ""},
		"not while a partition is offline": {Topic{Factor: 3, Fewest: 1, Leaderless: true}, "", "", "", ""},
		"the override is removed":          {grown, "1", "", "", none},
		"a user's value is restored":       {grown, "1", "3", "3", none},
		"a user's 1 stays":                 {grown, "1", "1", "1", none},
		"a user's later change stays":      {grown, "3", "", "3", none},
		"raised as configured":             {Topic{Factor: 3, Fewest: 3, MinISR: 2}, "1", "1", "2", none},
		"not while a replica is behind":    {Topic{Factor: 3, Fewest: 3, OutOfSync: true}, "1", "", "1", ""},
	} {
		test.topic.Name = offsets
		config, stored := map[string]string{kafka.MinInSyncReplicas: test.current}, Originals{}
		if test.stored != none {
			stored[offsets] = test.stored
		}
		plan := PlanMinISR([]Topic{test.topic}, map[string]map[string]string{offsets: config}, stored)
		maps.Copy(config, plan.Changes[offsets].Set)
		for _, key := range plan.Changes[offsets].Remove {
			delete(config, key)
		}
		original, isStored := plan.Originals[offsets]
		if !isStored {
			original = none
		}
		if got := config[kafka.MinInSyncReplicas]; got != test.wantCurrent || original != test.wantsStored {
			t.Errorf("%s: min.insync.replicas is %q, and the stored one %q", name, got, original)
		}
	}
}

func TestRemoteLogMetadataGrowsOnlyWithTieredStorage(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Spec.NodeGroups = []v1beta1.NodeGroup{{Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{0, 1, 2}}}
	described := &kafka.Cluster{Partitions: []kafka.Partition{{Topic: "__remote_log_metadata", Replicas: []int32{0}}}}
	if got := Of(kc, described); len(got) > 0 {
		t.Errorf("without tiered storage: %+v", got)
	}
	kc.Spec.TieredStorage = &v1beta1.TieredStorage{}
	if got := Of(kc, described); len(got) != 1 || got[0].Target() != 3 || got[0].MinISR != 2 {
		t.Errorf("got %+v", got)
	}
}
