package world

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/test/simulation/engine"
)

// admin is the connection of one process to Kafka.
type admin struct{ *life }

var _ kafka.Admin = admin{}

// Admin returns a Kafka client that no fault affects.
func (w *World) Admin() kafka.Admin {
	return admin{&life{Program: &Program{World: w, Name: "a person"}}}
}

// patience is how long a client tries to reach Kafka.
const patience = 10 * time.Second

// ask sends a request to Kafka. An answer of Kafka's own is a *kerr.Error, and everything else is kafka.ErrUnreachable.
func (a admin) ask(ctx context.Context, what string, request func() error) error {
	err := a.send(ctx, "asks Kafka for "+what, func() error {
		if a.Now().Before(a.cutOffUntil) {
			return errNobody
		}
		if !a.Kafka.accepts(a.identity) {
			a.disturb(patience)
			return errRefused
		}
		if a.Kafka.atWork() != nil {
			a.disturb(patience)
		}
		return request()
	})
	var answer *kerr.Error
	if err == nil || errors.As(err, &answer) {
		return err
	}
	if !a.dead {
		a.disturb(patience)
		engine.Sleep(ctx, patience)
	}
	return fmt.Errorf("%w: %w", kafka.ErrUnreachable, err)
}

var errNobody = errors.New("nobody answers")

// atWork fails while no broker can answer for the cluster.
func (k *Kafka) atWork() error {
	if k.Leader < 0 || len(k.Serving()) == 0 {
		return errNobody
	}
	return nil
}

// Describe fails without an active controller, whose log has it all. Only those who know no controller need a broker.
func (a admin) Describe(ctx context.Context) (kafka.Cluster, error) {
	var cluster kafka.Cluster
	err := a.ask(ctx, "its metadata", func() error {
		if a.Kafka.Leader < 0 || a.knowsOnlyBrokers && a.Kafka.atWork() != nil {
			return errNobody
		}
		cluster = a.Kafka.describe()
		if !a.knowsOnlyBrokers { // the metadata log has them
			for i, p := range a.Kafka.Partitions {
				cluster.Partitions[i].Eligible = slices.Clone(p.Eligible)
			}
		}
		return nil
	})
	return cluster, err
}

func (k *Kafka) describe() kafka.Cluster {
	cluster := kafka.Cluster{ID: k.ID, Brokers: map[int32]kafka.Broker{}, Partitions: make([]kafka.Partition, 0, len(k.Partitions)), MetadataVersion: k.metadataVersion}
	for id, b := range k.brokers {
		cluster.Brokers[id] = kafka.Broker{ID: id, Fenced: b.fenced, Rack: k.RackOf(id), WorkingLogDirs: k.Nodes[id].workingLogDirs()}
	}
	for _, p := range k.Partitions {
		cluster.Partitions = append(cluster.Partitions, kafka.Partition{
			Topic: p.Topic, Partition: p.Partition, Leader: p.Leader, Replicas: slices.Clone(p.Replicas), ISR: slices.Clone(p.ISR), Offline: k.Offline(p), MinISR: p.MinISR,
		})
		if p.target != nil {
			cluster.Reassignments = append(cluster.Reassignments, kafka.Reassignment{
				TopicPartition: p.partitionName, Replicas: slices.Clone(p.Replicas), Adding: without(p.Replicas, p.before), Removing: without(p.Replicas, p.target),
			})
		}
	}
	return cluster
}

func without(ids, others []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return slices.Contains(others, id) })
}

// Quorum has no leader and no error if the controllers that run have none (scenario quorum-is-lost).
func (a admin) Quorum(ctx context.Context) (kafka.Quorum, error) {
	quorum := kafka.Quorum{Leader: -1}
	err := a.ask(ctx, "its quorum", func() error {
		anybody := false
		for _, n := range a.Kafka.Nodes {
			anybody = anybody || n.Runs() && n.controller && !n.isFrozen
		}
		if !anybody {
			return errNobody
		}
		if a.Kafka.Leader >= 0 {
			quorum = a.Kafka.describeQuorum()
		}
		return nil
	})
	return quorum, err
}

// observerTimeout is how long a leader lists an observer that has stopped (LeaderState.OBSERVER_SESSION_TIMEOUT_MS).
const observerTimeout = 5 * time.Minute

// describeQuorum: brokers are observers, too, and a voter that has lost its disk is an observer beside its old self (Kafka 4.3.1).
func (k *Kafka) describeQuorum() kafka.Quorum {
	quorum := kafka.Quorum{Leader: k.Leader, Epoch: k.epoch}
	for _, v := range k.Voters {
		replica := kafka.QuorumReplica{ID: v.ID, DirectoryID: v.Directory, CaughtUpAgo: -1, Lag: 1000}
		switch n := k.Nodes[v.ID]; {
		case n == nil || n.directory != v.Directory:
		case n.Runs() && !n.isFrozen:
			replica.CaughtUpAgo, replica.Lag = 300*time.Millisecond, 0
		case n.ranUntil.After(k.electedAt): // a leader knows nothing of the time before its election
			replica.CaughtUpAgo, replica.Lag = k.Now().Sub(n.ranUntil), 10
		}
		if v.ID == k.Leader {
			replica.CaughtUpAgo = 0
		}
		quorum.Voters = append(quorum.Voters, replica)
	}
	for _, id := range slices.Sorted(maps.Keys(k.Nodes)) {
		switch n := k.Nodes[id]; {
		case k.isVoter(n), n.isFrozen:
		case (n.Runs() || n.IsRecovering()) && n.findsLeader():
			quorum.Observers = append(quorum.Observers, kafka.QuorumReplica{ID: id, DirectoryID: n.directory, CaughtUpAgo: 300 * time.Millisecond})
		case !n.Runs() && n.endedAt.After(k.electedAt) && k.Now().Sub(n.endedAt) < observerTimeout:
			quorum.Observers = append(quorum.Observers, kafka.QuorumReplica{ID: id, DirectoryID: n.directory, CaughtUpAgo: k.Now().Sub(n.endedAt), Lag: 10})
		}
	}
	return quorum
}

// LogDirs leaves out brokers that do not answer (TestRealKafka, "a broker that is fenced").
func (a admin) LogDirs(ctx context.Context, brokers []int32) (map[int32][]kafka.LogDir, error) {
	dirs := map[int32][]kafka.LogDir{}
	var missing []error
	err := a.ask(ctx, "its log directories", func() error {
		for _, id := range brokers {
			if n := a.Kafka.Nodes[id]; n.Answers() {
				dirs[id] = n.describeDirs()
			} else {
				missing = append(missing, fmt.Errorf("describing the log directories of broker %d: %w", id, kafka.ErrUnreachable))
			}
		}
		return nil
	})
	if len(missing) > 0 {
		engine.Sleep(ctx, patience)
	}
	return dirs, errors.Join(append(missing, err)...)
}

// answers fails if a node, or any broker for kafka.ClusterWide, cannot be asked for its configuration.
func (k *Kafka) answers(id int32) error {
	if id == kafka.ClusterWide {
		return k.atWork()
	}
	if k.Leader < 0 || !k.Nodes[id].Answers() {
		return errNobody
	}
	return nil
}

func (a admin) DynamicConfig(ctx context.Context, id int32) (map[string]string, error) {
	var config map[string]string
	err := a.ask(ctx, "the dynamic properties of "+strconv.Itoa(int(id)), func() error {
		config = maps.Clone(a.Kafka.configs[id])
		return a.Kafka.answers(id)
	})
	return config, err
}

func (a admin) AlterDynamicConfig(ctx context.Context, id int32, set map[string]string, remove []string) error {
	return a.ask(ctx, fmt.Sprintf("other properties of %d: %v -%v", id, set, remove), func() error { return a.Kafka.alter(id, set, remove) })
}

// alter changes all properties or none (TestRealKafka, "log directories" and "dynamic config of a broker"). The broker checks its
// cordon against its log directories, those that it had at its start.
func (k *Kafka) alter(id int32, set map[string]string, remove []string) error {
	if err := k.answers(id); err != nil {
		return err
	}
	if err := cmp.Or(checkConfig(set), kafkafake.CheckDynamicConfig(id, set, remove)); err != nil {
		return err
	}
	if id != kafka.ClusterWide { // and then Kafka looks at all its files
		k.Nodes[id].reload()
	}
	config := change(k.configs[id], set, remove)
	if value := config["cordoned.log.dirs"]; value != "" && value != "*" {
		for path := range strings.SplitSeq(value, ",") {
			if !slices.Contains(k.Nodes[id].paths, path) {
				return fmt.Errorf("%w (All entries in cordoned.log.dirs must be present in log.dirs. Missing entries : %s)", kerr.InvalidRequest, path)
			}
		}
	}
	k.configs[id] = config
	return nil
}

// checkConfig refuses the values that name something missing.
func checkConfig(config map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(config)) {
		if strings.Contains(config[name], Missing) {
			return fmt.Errorf("%w (Invalid value %s for configuration %s)", kerr.InvalidConfig, config[name], name)
		}
	}
	return nil
}

// SetByHand gives a broker, or all of them (kafka.ClusterWide), a dynamic property that Koperator knows nothing of.
func (k *Kafka) SetByHand(id int32, name, value string) {
	k.configs[id] = change(k.configs[id], map[string]string{name: value}, nil)
}

// Unthrottle removes every throttle, as users do with Kafka's own tools.
func (k *Kafka) Unthrottle() {
	isThrottle := func(name, _ string) bool { return strings.Contains(name, ".replication.throttled.") }
	for _, config := range k.configs {
		maps.DeleteFunc(config, isThrottle)
	}
	for _, config := range k.topics {
		maps.DeleteFunc(config, isThrottle)
	}
}

func change(config, set map[string]string, remove []string) map[string]string {
	changed := maps.Clone(config)
	if changed == nil {
		changed = map[string]string{}
	}
	maps.Copy(changed, set)
	for _, name := range remove {
		delete(changed, name)
	}
	return changed
}

// AddVoter and RemoveVoter answer as in TestRealKafka, "voters".
func (a admin) AddVoter(ctx context.Context, v kafka.Voter) error {
	return a.ask(ctx, fmt.Sprintf("the voter %d %s", v.ID, v.DirectoryID), func() error {
		k := a.Kafka
		n := k.Nodes[v.ID]
		switch {
		case k.Leader < 0:
			return errNobody
		case slices.ContainsFunc(k.Voters, func(other Voter) bool { return other.ID == v.ID }):
			k.RefusedVoters++
			return kerr.DuplicateVoter
		case !n.Runs() || n.isFrozen || !n.controller || n.directory != v.DirectoryID || !n.findsLeader(): // a broker has no port for that
			k.RefusedVoters++
			return kerr.RequestTimedOut
		}
		k.Voters = append(slices.Clone(k.Voters), Voter{v.ID, v.DirectoryID})
		k.Log("controller %d joins the voter set", v.ID)
		return nil
	})
}

func (a admin) RemoveVoter(ctx context.Context, id int32, directory string) error {
	return a.ask(ctx, fmt.Sprintf("the end of the voter %d %s", id, directory), func() error {
		k := a.Kafka
		i := slices.Index(k.Voters, Voter{id, directory})
		switch {
		case k.Leader < 0:
			return errNobody
		case i < 0 || len(k.Voters) == 1:
			return kerr.VoterNotFound
		}
		k.Unvoting(id)
		k.Log("controller %d leaves the voter set", id)
		k.Voters = slices.Delete(slices.Clone(k.Voters), i, i+1)
		if k.Leader == id {
			k.Leader = -1
		}
		k.elect()
		return nil
	})
}

// UnregisterBroker never refuses, not even for a broker that serves (Kafka 4.3.1, and TestRealKafka, "unregistering").
func (a admin) UnregisterBroker(ctx context.Context, id int32) error {
	return a.ask(ctx, fmt.Sprintf("the end of broker %d", id), func() error {
		k := a.Kafka
		switch {
		case k.Leader < 0:
			return errNobody
		case k.brokers[id] == nil:
			return kerr.BrokerIDNotRegistered
		case !k.brokers[id].fenced && a.frozen.IsZero(): // Kafka cannot refuse a stale leader
			k.World.Lost(fmt.Sprintf("broker %d is unregistered while it serves", id))
		}
		k.fence(id)
		delete(k.brokers, id)
		return nil
	})
}

// UnregisterController changes nothing, because the model has no registrations of controllers.
func (a admin) UnregisterController(ctx context.Context, id int32) error {
	return a.ask(ctx, fmt.Sprintf("the end of controller %d", id), func() error {
		switch {
		case a.Kafka.Leader < 0:
			return errNobody
		case a.Kafka.metadataVersion < kafka.MetadataVersionOf("4.4"):
			return kerr.UnsupportedVersion
		}
		return nil
	})
}

// Features has only the two that the model knows. Its quorum is always dynamic.
func (a admin) Features(ctx context.Context) (features map[string]kafka.Feature, err error) {
	err = a.ask(ctx, "its features", func() error {
		features = map[string]kafka.Feature{
			kafka.FeatureMetadata: {Finalized: a.Kafka.metadataVersion, Supported: kafka.MetadataVersionOf("4.4")},
			kafka.FeatureKRaft:    {Finalized: 1, Supported: 1},
		}
		return a.Kafka.atWork()
	})
	return features, err
}

func (a admin) UpgradeFeature(ctx context.Context, name string, level int16) error {
	return a.ask(ctx, fmt.Sprintf("%s %d", name, level), func() error {
		switch {
		case a.Kafka.Leader < 0:
			return errNobody
		case name == kafka.FeatureMetadata && level >= a.Kafka.metadataVersion:
			a.Kafka.metadataVersion = level
		case name != kafka.FeatureKRaft || level != 1:
			return kerr.InvalidUpdateVersion
		}
		return nil
	})
}

func (a admin) UpgradeFeatures(ctx context.Context, levels kafka.Levels) error {
	level, found := levels[kafka.FeatureMetadata]
	if !found || len(levels) > 1 {
		return kerr.InvalidUpdateVersion
	}
	return a.UpgradeFeature(ctx, kafka.FeatureMetadata, level)
}

// ElectPreferredLeaders leaves out those that are not available (TestRealKafka, "preferred leaders").
func (a admin) ElectPreferredLeaders(ctx context.Context) error {
	return a.ask(ctx, "its preferred leaders", func() error {
		a.Kafka.electPreferred(a.Kafka.Partitions)
		return a.Kafka.atWork()
	})
}

func (a admin) ElectLeaders(ctx context.Context, names []kafka.TopicPartition) error {
	return a.ask(ctx, fmt.Sprintf("the preferred leaders of %d partitions", len(names)), func() error {
		for _, name := range names {
			if p := a.Kafka.partition(name); p != nil {
				a.Kafka.electPreferred([]*Partition{p})
			}
		}
		return a.Kafka.atWork()
	})
}

func (k *Kafka) electPreferred(partitions []*Partition) {
	for _, p := range partitions {
		if preferred := p.Replicas[0]; slices.Contains(p.ISR, preferred) && k.HasReplica(preferred, p) {
			p.Leader = preferred
		}
	}
}

func (a admin) CancelReassignments(ctx context.Context, names []kafka.TopicPartition) error {
	return a.ask(ctx, fmt.Sprintf("the end of %d reassignments", len(names)), func() error {
		var refused error
		for _, name := range names {
			p := a.Kafka.partition(name)
			if p == nil || p.target == nil {
				continue
			}
			if a.Kafka.Cancelling(p); !a.Kafka.Cancel(p) {
				refused = kerr.InvalidReplicaAssignment
			}
		}
		return cmp.Or(refused, a.Kafka.atWork())
	})
}

func (a admin) Reassign(ctx context.Context, targets map[kafka.TopicPartition][]int32) error {
	return a.ask(ctx, fmt.Sprintf("other replicas of %d partitions", len(targets)), func() error {
		if err := a.Kafka.atWork(); err != nil {
			return err
		}
		var refused error
		for _, name := range slices.SortedFunc(maps.Keys(targets), kafka.TopicPartition.Compare) {
			p := a.Kafka.partition(name)
			if p == nil {
				continue
			}
			if err := kafkafake.CheckAssignment(targets[name], a.Kafka.brokers); err != nil {
				refused = err
				continue
			}
			a.Kafka.Assigning(p, targets[name])
			a.Kafka.AssigningBy(a.Name, p, targets[name])
			a.Kafka.Reassign(p, targets[name])
		}
		return refused
	})
}

// Lags finds no consumer groups.
func (a admin) Lags(ctx context.Context) ([]kafka.Lag, error) {
	return nil, a.ask(ctx, "the lag of groups", a.Kafka.atWork)
}

// Groups finds no consumer groups.
func (a admin) Groups(ctx context.Context, _ func(string) bool) (map[string]*kafka.Group, error) {
	return nil, a.ask(ctx, "the consumer groups", a.Kafka.atWork)
}

// OffsetsAt knows none, because the model has no records.
func (a admin) OffsetsAt(ctx context.Context, _ []kafka.Partition, _ int64) (map[kafka.TopicPartition]kafka.Mark, error) {
	return nil, a.ask(ctx, "the offsets of partitions", a.Kafka.atWork)
}

// GroupTypes finds no groups.
func (a admin) GroupTypes(ctx context.Context) (map[string]string, error) {
	return nil, a.ask(ctx, "the types of groups", a.Kafka.atWork)
}

var errNoGroups = errors.New("the model has no groups, and no simulated user declares one")

// GroupConfigs is not modelled.
func (admin) GroupConfigs(context.Context, []string) (map[string]map[string]string, error) {
	return nil, errNoGroups
}

// AlterGroupConfigs is not modelled.
func (admin) AlterGroupConfigs(context.Context, map[string]kafka.ConfigChange) error {
	return errNoGroups
}

// EffectiveConfigs knows none, because only consumer lag needs them.
func (a admin) EffectiveConfigs(ctx context.Context, _ []string, _ ...string) (map[string]map[string]string, error) {
	return nil, a.ask(ctx, "the properties of topics", a.Kafka.atWork)
}

// Offsets knows none, because the model has no records. Traffic then follows from log sizes alone.
func (a admin) Offsets(ctx context.Context, _ []kafka.Partition) (map[kafka.TopicPartition]kafka.Offsets, error) {
	return nil, a.ask(ctx, "the offsets of partitions", a.Kafka.atWork)
}

// Produce keeps nothing, because the mock of Cruise Control reads no records.
func (a admin) Produce(ctx context.Context, topic string, _ time.Time, _ iter.Seq[[]byte]) error {
	return a.ask(ctx, "a write to "+topic, a.Kafka.atWork)
}

// Users and what follows answer as in TestRealKafka, "users".
func (a admin) Users(ctx context.Context, names ...string) (map[string]kafka.User, error) {
	var users map[string]kafka.User
	err := a.ask(ctx, "its users", func() (err error) {
		if err = a.Kafka.atWork(); err == nil {
			users, err = a.Kafka.usersAt(a.Kafka.Serving()...).Describe(names...)
		}
		return err
	})
	return users, err
}

func (a admin) Credentials(ctx context.Context, broker int32) (map[string][]kafka.Mechanism, error) {
	var known map[string][]kafka.Mechanism
	err := a.ask(ctx, fmt.Sprintf("the credentials that broker %d knows", broker), func() error {
		known = a.Kafka.users.Credentials(broker)
		return a.Kafka.answers(broker)
	})
	return known, err
}

func (a admin) CreateACLs(ctx context.Context, rules []kafka.ACL) error {
	return a.change(ctx, fmt.Sprintf("%d ACLs", len(rules)), func(users *kafkafake.Users) error { return users.Create(rules) })
}

func (a admin) DeleteACLs(ctx context.Context, rules []kafka.ACL) error {
	return a.change(ctx, fmt.Sprintf("the end of %d ACLs", len(rules)), func(users *kafkafake.Users) error {
		return users.Delete(func(rule kafka.ACL) bool { return slices.Contains(rules, rule) })
	})
}

func (a admin) DeleteUserACLs(ctx context.Context, names []string) error {
	return a.change(ctx, fmt.Sprintf("the end of all ACLs of %v", names), func(users *kafkafake.Users) error {
		return users.Delete(func(rule kafka.ACL) bool { return slices.Contains(names, rule.User) })
	})
}

func (a admin) SetPasswords(ctx context.Context, passwords []kafka.Password) error {
	return a.change(ctx, fmt.Sprintf("%d passwords", len(passwords)), func(users *kafkafake.Users) error {
		users.SetPasswords(passwords)
		return nil
	})
}

func (a admin) Quotas(ctx context.Context) (kafka.Quotas, error) {
	var quotas kafka.Quotas
	err := a.ask(ctx, "its quotas", func() error {
		quotas = a.Kafka.users.Quotas()
		return a.Kafka.atWork()
	})
	return quotas, err
}

func (a admin) AlterQuotas(ctx context.Context, changes map[string]kafka.QuotaChange) error {
	return a.change(ctx, fmt.Sprintf("quotas of %d users", len(changes)), func(users *kafkafake.Users) error { return users.AlterQuotas(changes) })
}

// change changes the users while Kafka is at work.
func (a admin) change(ctx context.Context, what string, do func(*kafkafake.Users) error) error {
	return a.ask(ctx, what, func() error {
		if err := a.Kafka.atWork(); err != nil {
			return err
		}
		if !a.frozen.IsZero() {
			a.Kafka.UsersChangedLate = a.Now()
		}
		return do(a.Kafka.usersAt(a.Kafka.Leader))
	})
}

// AwaitBrokers finds none behind: here, brokers apply every change at once.
func (a admin) AwaitBrokers(ctx context.Context, _ []int32) ([]int32, error) {
	return nil, a.ask(ctx, "how far its brokers are", a.Kafka.atWork)
}

func (a admin) ReachesController(ctx context.Context, broker int32) (bool, error) {
	reaches := false
	err := a.ask(ctx, fmt.Sprintf("whether broker %d reaches the active controller", broker), func() error {
		n, leader := a.Kafka.Nodes[broker], a.Kafka.Nodes[a.Kafka.Leader]
		if !n.Answers() {
			return errNobody
		}
		reaches = leader.Runs() && n.reaches(leader) && a.Kafka.atWork() == nil // of a combined node, only the broker hangs
		return nil
	})
	return reaches, err
}

func (a admin) Handshake(ctx context.Context, address string) (kafka.Handshake, error) {
	var shown kafka.Handshake
	err := a.ask(ctx, "the certificate of "+address, func() error {
		var err error
		shown, err = a.Kafka.handshake(address)
		return err
	})
	return shown, err
}

func (admin) Close() {}

// RackOf is the rack that a broker has registered with. Once Cruise Control has run, each broker has its own, so that every removal is
// possible that leaves enough of them.
func (k *Kafka) RackOf(id int32) string {
	if b := k.brokers[id]; b != nil && k.Cruise.server == nil {
		return b.rack
	}
	return strconv.Itoa(int(id))
}
