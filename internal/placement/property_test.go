package placement

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

const (
	mib = int64(1) << 20
	gib = int64(1) << 30
)

// randomCluster mixes racks, capacities, JBOD, broker states, replication factors, sizes and rates. A tight one has volumes near or
// above the limit.
func randomCluster(r *rand.Rand, tight bool) Cluster {
	var c Cluster
	racks, healthy := r.IntN(5), r.IntN(2) == 0
	for id := range int32(2 + r.IntN(9)) {
		b := Broker{ID: 100 + id}
		if racks > 0 {
			b.Rack = string(rune('a' + r.IntN(racks)))
		}
		if !healthy && r.IntN(4) == 0 {
			b.State, b.Demoted = State(r.IntN(4)), r.IntN(3) == 0
		}
		for i := range 1 + r.IntN(3) {
			b.Volumes = append(b.Volumes, Volume{
				Dir: fmt.Sprint("/d", i), Capacity: (1 + r.Int64N(3)) << 42,
				Cordoned: !healthy && r.IntN(12) == 0, Failed: !healthy && r.IntN(20) == 0,
			})
		}
		c.Brokers = append(c.Brokers, b)
	}
	holders := c.Brokers[:1+r.IntN(len(c.Brokers))]
	for topic := range 1 + r.IntN(6) {
		factor, typical := 1+r.IntN(min(4, len(holders))), []int64{0, 1000, 50 * mib, 2 * gib}[r.IntN(4)]
		for number := range int32(1 + r.IntN(25)) {
			p := Partition{TopicPartition: TopicPartition{fmt.Sprint("t", topic), number}, Leader: -1, Pinned: !healthy && r.IntN(30) == 0}
			p.Bytes = int64(float64(typical) * math.Exp(r.NormFloat64()))
			for _, i := range r.Perm(len(holders))[:factor] {
				b := holders[i]
				v := &b.Volumes[r.IntN(len(b.Volumes))]
				v.Used += p.Bytes
				inSync := b.State < Down && !v.Failed && (healthy || r.IntN(20) > 0)
				p.Replicas = append(p.Replicas, Replica{Broker: b.ID, Dir: v.Dir, InSync: inSync, Offline: v.Failed})
				if inSync && (p.Leader < 0 || r.IntN(10) == 0) {
					p.Leader = b.ID
				}
			}
			c.Partitions = append(c.Partitions, p)
		}
	}
	if r.IntN(2) == 0 {
		for i := range c.Partitions {
			p := &c.Partitions[i]
			p.WriteRate = int64(float64(mib>>(2*(p.Topic[1]-'0'))) * math.Exp(r.NormFloat64()))
			p.ReadRate = p.WriteRate * r.Int64N(3)
		}
	}
	if tight {
		for _, b := range c.Brokers {
			for i := range b.Volumes {
				b.Volumes[i].Capacity = int64(float64(max(b.Volumes[i].Used, gib)) / (0.4 + 0.55*r.Float64()))
			}
		}
	}
	return c
}

var allTypes = []Type{AddBrokers, RemoveBrokers, DemoteBrokers, Rebalance, RebalanceDisks, RemoveDisks, FixOfflineReplicas, ChangeReplicationFactor}

func randomTask(r *rand.Rand, c Cluster, kind Type) Task {
	task := Task{Type: kind}
	order := r.Perm(len(c.Brokers))
	switch kind {
	case AddBrokers, RemoveBrokers, DemoteBrokers:
		for _, i := range order[:1+r.IntN(2)] {
			task.Brokers = append(task.Brokers, c.Brokers[i].ID)
		}
	case RemoveDisks:
		task.Dirs = map[int32][]string{c.Brokers[order[0]].ID: {"/d0"}}
	case ChangeReplicationFactor:
		task.ReplicationFactors = map[string]int{"t0": 1 + r.IntN(4)}
	}
	if (kind == RemoveBrokers || kind == Rebalance) && r.IntN(4) == 0 {
		for _, i := range order[2:] {
			if r.IntN(3) > 0 {
				task.Destinations = append(task.Destinations, c.Brokers[i].ID)
			}
		}
	}
	if r.IntN(4) == 0 {
		task.Excluded = func(topic string) bool { return topic == "t1" }
	}
	return task
}

// forRandomPlans calls check with each plan that is not refused, and fails if too few of them change anything.
func forRandomPlans(t *testing.T, tight bool, check func(c Cluster, task Task, plan Plan) error) {
	t.Helper()
	for _, kind := range allTypes {
		changed := 0
		for seed := range uint64(400) {
			r := rand.New(rand.NewPCG(seed, 1))
			c := randomCluster(r, tight)
			task := randomTask(r, c, kind)
			plan, err := Make(c, task)
			var refusal *Refusal
			if errors.As(err, &refusal) && plan.IsEmpty() {
				continue
			}
			if err == nil {
				err = check(c, task, plan)
			}
			if err != nil {
				t.Errorf("%s, seed %d, tight %t: %v", kind, seed, tight, err)
				break
			}
			if !plan.IsEmpty() {
				changed++
			}
		}
		if changed < 10 && !t.Failed() {
			t.Errorf("%s, tight %t: only %d plans change anything", kind, tight, changed)
		}
	}
}

func brokerOf(c Cluster, id int32) Broker {
	return c.Brokers[slices.IndexFunc(c.Brokers, func(b Broker) bool { return b.ID == id })]
}

func volumeAt(c Cluster, id int32, dir string) Volume {
	volumes := brokerOf(c, id).Volumes
	return volumes[slices.IndexFunc(volumes, func(v Volume) bool { return v.Dir == dir })]
}

func racksOf(c Cluster, p Partition) map[string]bool {
	racks := map[string]bool{}
	for _, r := range p.Replicas {
		racks[rackOf(brokerOf(c, r.Broker))] = true
	}
	return racks
}

func rackOf(b Broker) string {
	if b.Rack == "" {
		return fmt.Sprint(b.ID)
	}
	return b.Rack
}

func inSyncCount(p Partition) int {
	return len(slices.DeleteFunc(slices.Clone(p.Replicas), func(r Replica) bool { return !r.InSync }))
}

// eachPartition turns rules for one partition into a check of a plan.
func eachPartition(rules ...func(c Cluster, task Task, before, after Partition) string) func(Cluster, Task, Plan) error {
	return func(c Cluster, task Task, plan Plan) error {
		for i, after := range c.Apply(plan).Partitions {
			for _, rule := range rules {
				if problem := rule(c, task, c.Partitions[i], after); problem != "" {
					return fmt.Errorf("%s:\n%+v\n%+v", problem, c.Partitions[i], after)
				}
			}
		}
		return nil
	}
}

func TestHardRules(t *testing.T) {
	for _, tight := range []bool{false, true} {
		forRandomPlans(t, tight, func(c Cluster, task Task, plan Plan) error {
			return errors.Join(
				eachPartition(keepsCopies, keepsItsRacks, respectsBrokers, respectsExclusions)(c, task, plan),
				staysBelowLimit(c, task, plan), isDone(c, task, plan), isDeterministic(c, task, plan))
		})
	}
}

func keepsCopies(_ Cluster, task Task, before, after Partition) string {
	for i, r := range after.Replicas {
		if indexOf(after.Replicas, r.Broker) != i {
			return "two replicas on one broker"
		}
	}
	if inSyncCount(after) < min(inSyncCount(before), len(after.Replicas)) {
		return "fewer in-sync replicas"
	}
	if len(after.Replicas) != len(before.Replicas) && len(after.Replicas) != task.ReplicationFactors[after.Topic] {
		return "another replication factor"
	}
	if after.Leader != before.Leader && (after.Leader < 0 || !after.Replicas[indexOf(after.Replicas, after.Leader)].InSync) {
		return "the new leader is not in sync"
	}
	return ""
}

func keepsItsRacks(c Cluster, task Task, before, after Partition) string {
	racks := racksOf(c, after)
	if len(racks) >= len(racksOf(c, before)) || task.Type == FixOfflineReplicas || len(after.Replicas) < len(before.Replicas) {
		return ""
	}
	remains := slices.ContainsFunc(c.Brokers, func(b Broker) bool {
		return b.State == Up && !slices.Contains(task.Brokers, b.ID) && !racks[rackOf(b)]
	})
	if task.Type == RemoveBrokers && len(task.Destinations) > 0 && !remains {
		return ""
	}
	return "fewer racks"
}

func respectsBrokers(c Cluster, task Task, before, after Partition) string {
	for _, r := range after.Replicas {
		i, b := indexOf(before.Replicas, r.Broker), brokerOf(c, r.Broker)
		if v := volumeAt(c, r.Broker, r.Dir); (i < 0 || before.Replicas[i].Dir != r.Dir) && (v.Cordoned || v.Failed || b.State >= Down) {
			return "onto a volume that receives nothing"
		}
		if i < 0 && (b.State != Up || len(task.Destinations) > 0 && !slices.Contains(task.Destinations, b.ID) ||
			slices.Contains(task.Brokers, b.ID) != (task.Type == AddBrokers)) {
			return "onto a broker that receives nothing"
		}
	}
	for _, r := range before.Replicas {
		asked := task.Type == RemoveBrokers && slices.Contains(task.Brokers, r.Broker) || task.Type == FixOfflineReplicas && r.Offline ||
			len(after.Replicas) < len(before.Replicas)
		if indexOf(after.Replicas, r.Broker) < 0 && brokerOf(c, r.Broker).State == Down && !asked {
			return "off a broker that is merely down"
		}
	}
	return ""
}

func respectsExclusions(_ Cluster, task Task, before, after Partition) string {
	optional := task.Type == AddBrokers || task.Type == Rebalance || task.Type == RebalanceDisks
	if (before.Pinned || optional && task.Excluded != nil && task.Excluded(before.Topic)) && !reflect.DeepEqual(before, after) {
		return "it should have stayed"
	}
	return ""
}

// staysBelowLimit assumes the worst order: everything arrives before anything leaves.
func staysBelowLimit(c Cluster, _ Task, plan Plan) error {
	arrives := usage{}
	for _, move := range plan.Moves {
		for _, r := range move.Added {
			arrives[logDir{r.Broker, r.Dir}] += move.Bytes
		}
	}
	for _, move := range plan.DiskMoves {
		arrives[logDir{move.Broker, move.To}] += move.Bytes
	}
	for at, bytes := range arrives {
		if v := volumeAt(c, at.broker, at.dir); float64(v.Used+bytes) > MaxUtilization*float64(v.Capacity) {
			return fmt.Errorf("%+v of broker %d receives %d bytes", v, at.broker, bytes)
		}
	}
	return nil
}

func isDone(c Cluster, task Task, plan Plan) error {
	return eachPartition(func(_ Cluster, _ Task, _, p Partition) string {
		if slices.ContainsFunc(plan.Skipped, func(s Skip) bool { return s.TopicPartition == p.TopicPartition }) {
			return ""
		}
		if factor, ok := task.ReplicationFactors[p.Topic]; ok && len(p.Replicas) != factor {
			return "wrong replication factor"
		}
		for i, r := range p.Replicas {
			named := slices.Contains(task.Brokers, r.Broker)
			if task.Type == RemoveBrokers && named || task.Type == DemoteBrokers && named && (i == 0 || p.Leader == r.Broker) ||
				task.Type == FixOfflineReplicas && (r.Offline || brokerOf(c, r.Broker).State == Failed) || slices.Contains(task.Dirs[r.Broker], r.Dir) {
				return "a replica or leader is left"
			}
		}
		return ""
	})(c, task, plan)
}

func isDeterministic(c Cluster, task Task, plan Plan) error {
	c.Brokers = slices.Clone(c.Brokers)
	slices.Reverse(c.Brokers)
	if again, _ := Make(c, task); !reflect.DeepEqual(again, plan) {
		return fmt.Errorf("got\n%+v, and then\n%+v", plan, again)
	}
	return nil
}

func TestRebalanceUsesAllRacks(t *testing.T) {
	forRandomPlans(t, false, eachPartition(func(c Cluster, task Task, before, after Partition) string {
		unhealthy := slices.ContainsFunc(c.Brokers, func(b Broker) bool {
			return b.State != Up || slices.ContainsFunc(b.Volumes, func(v Volume) bool { return v.Cordoned || v.Failed })
		})
		if task.Type != Rebalance || unhealthy || task.Excluded != nil || task.Destinations != nil || before.Pinned || inSyncCount(before) < len(before.Replicas) {
			return ""
		}
		all := map[string]bool{}
		for _, b := range c.Brokers {
			all[rackOf(b)] = true
		}
		if len(racksOf(c, after)) < min(len(all), len(after.Replicas)) {
			return "a rack is shared without need"
		}
		return ""
	}))
}

func TestPlanningAgainMovesNothing(t *testing.T) {
	forRandomPlans(t, false, func(c Cluster, task Task, plan Plan) error {
		after := c.Apply(plan)
		if again, err := Make(after, task); err != nil || !again.IsEmpty() {
			return fmt.Errorf("the second plan is %+v, %v", again, err)
		}
		if task.Type == Rebalance && task.Destinations == nil {
			if violations := Violations(after, task.Excluded); len(violations) > 0 {
				return fmt.Errorf("after a Rebalance: %v", violations)
			}
		}
		return nil
	})
}

// In a tight cluster, a plan can free room for the next one. That must come to an end.
func TestTightClustersSettle(t *testing.T) {
	forRandomPlans(t, true, func(c Cluster, task Task, plan Plan) (err error) {
		for range 20 {
			c = c.Apply(plan)
			if plan, err = Make(c, task); err != nil || plan.IsEmpty() {
				return err
			}
		}
		return fmt.Errorf("it still plans %+v", plan)
	})
}

// A violation starts a Rebalance. If that moved nothing, it would be started again and again.
func TestViolationsCanBeImproved(t *testing.T) {
	forRandomPlans(t, true, func(c Cluster, task Task, plan Plan) error {
		if task.Type == Rebalance && task.Destinations == nil && plan.IsEmpty() && len(Violations(c, task.Excluded)) > 0 {
			return fmt.Errorf("no plan for %v", Violations(c, task.Excluded))
		}
		return nil
	})
}
