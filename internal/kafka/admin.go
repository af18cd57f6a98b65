// Package kafka is the operator's Kafka admin client: the Admin interface, implemented on franz-go, with no Kubernetes
// types. It follows the KRaft metadata log to describe a cluster, and falls back to querying a broker. Other requests
// go to the broker that last responded, then to other brokers, and then to the seeds. Package kafkafake is its test
// double.
package kafka

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"
)

// ErrUnreachable means that Kafka did not respond. A change may still have been applied if only the response was lost,
// so check before retrying. An error response from Kafka wraps a *kerr.Error instead.
var ErrUnreachable = errors.New("kafka cannot be reached")

// Admin administers one Kafka cluster. It is safe for concurrent use and reuses its connections. Every call has a
// timeout, even if ctx has none.
type Admin interface {
	// Describe returns the committed metadata: all brokers, fenced ones included, and every partition with its ISR and
	// min.insync.replicas. It follows the metadata log on the controllers, which is almost free while nothing changes,
	// and needs no broker. A partitioned controller keeps responding for up to three seconds, until it resigns.
	//
	// Without controller addresses or the CLUSTER_ACTION permission, or if the log format is too new, Describe queries
	// one broker, which must be caught up with the quorum. It fails without an active controller, because ISRs are then
	// unreliable.
	//
	// Results share memory and must not be modified.
	Describe(ctx context.Context) (Cluster, error)
	// Quorum reads the metadata quorum (DescribeQuorum, KIP-595 and KIP-836), through brokers, or from the controllers
	// themselves if no broker can pass the question on. If every controller says that none leads, the answer has no
	// leader, no voters and no error.
	Quorum(ctx context.Context) (Quorum, error)
	// LogDirs reads the log directories of the given brokers (DescribeLogDirs, KIP-113), replicas and future replicas
	// counted. A broker that did not answer is in the error and not in the map; the others are still returned.
	LogDirs(ctx context.Context, brokers []int32) (map[int32][]LogDir, error)
	// DynamicConfig reads the dynamic properties that are set for one node, or for all brokers (ClusterWide): those set
	// at this level alone, without defaults. Sensitive ones read as Hidden. Kafka lets a node answer for itself alone, so a
	// broker must be serving, and a controller's config needs the addresses of the controllers.
	DynamicConfig(ctx context.Context, node int32) (map[string]string, error)
	// AlterDynamicConfig sets and deletes properties of one node, or of all brokers (ClusterWide), and leaves all others
	// as they are (IncrementalAlterConfigs, KIP-339). It is done as a whole or not at all. That Kafka accepts it proves
	// little: it accepts unknown names, and certificates that it then fails to load.
	AlterDynamicConfig(ctx context.Context, node int32, set map[string]string, remove []string) error
	// Settings reads what is in effect on a running node: its properties, and the levels of the named loggers.
	Settings(ctx context.Context, node int32, loggers []string) (Settings, error)
	// SetLogLevels changes the levels of a node's loggers until it restarts or reloads its Log4j configuration. With an empty level, a
	// logger takes its parent's.
	SetLogLevels(ctx context.Context, node int32, levels map[string]string) error
	// AddVoter makes a caught-up observer a voter (AddRaftVoter, KIP-853). Kafka may refuse a correct request once
	// (REQUEST_TIMED_OUT): ask again in a later pass. DUPLICATE_VOTER: its id votes already, maybe with another directory.
	AddVoter(ctx context.Context, voter Voter) error
	// RemoveVoter removes a voter, the leader too (RemoveRaftVoter, KIP-853). VOTER_NOT_FOUND: it is none.
	RemoveVoter(ctx context.Context, id int32, directoryID string) error
	// UnregisterBroker forgets a broker. Kafka never refuses it, also for a live broker with data: only ever call it for
	// a broker that is fenced, stopped and empty. BROKER_ID_NOT_REGISTERED: it is forgotten already.
	UnregisterBroker(ctx context.Context, id int32) error
	// UnregisterController removes the registration of a controller that has left the voter set and has stopped (KIP-1312). One that is
	// not registered is no error. UNSUPPORTED_VERSION: metadata.version is older than that of Kafka 4.4.
	UnregisterController(ctx context.Context, id int32) error
	// Features reads the feature levels by name, as one broker has applied them (ApiVersions, KIP-584). kraft.version is
	// not a metadata record: the broker takes it from its Raft client, and reports 0 if it has lost the voters.
	Features(ctx context.Context) (map[string]Feature, error)
	// UpgradeFeature raises a feature level (UpdateFeatures, KIP-584). Kafka refuses a lower level, and one that any of its
	// nodes does not support. metadata.version and kraft.version cannot be lowered again.
	UpgradeFeature(ctx context.Context, name string, level int16) error
	// UpgradeFeatures raises several levels atomically. Raise kraft.version separately, because it is not a metadata record.
	UpgradeFeatures(ctx context.Context, levels Levels) error
	// ElectPreferredLeaders makes the preferred replica of every partition its leader where it is in sync. Partitions that
	// have nothing to elect are no error.
	ElectPreferredLeaders(ctx context.Context) error
	// ElectLeaders is ElectPreferredLeaders for just these partitions. Deleted ones are no error.
	ElectLeaders(ctx context.Context, partitions []TopicPartition) error
	// MoveReplicas moves replicas to other log directories of their broker (AlterReplicaLogDirs, KIP-113). Naming the directory that a
	// replica is in cancels its move. For a replica that the broker does not have yet, it chooses where that will be created, until the
	// broker restarts. What Kafka refuses is in the error; all others move.
	MoveReplicas(ctx context.Context, broker int32, dirs map[TopicPartition]string) error
	// CancelReassignments reverts the reassignments of these partitions (AlterPartitionReassignments with no replicas,
	// KIP-455). A completed reassignment is not an error. One that only an unclean election could revert is reported in
	// the error, and the others are still cancelled.
	CancelReassignments(ctx context.Context, partitions []TopicPartition) error
	// Reassign gives partitions these replicas, the first of which is preferred as the leader (AlterPartitionReassignments, KIP-455). New
	// ones copy the data first, and the others go after that. What Kafka refuses is in the error; all others are reassigned.
	Reassign(ctx context.Context, targets map[TopicPartition][]int32) error
	// TopicConfigs reads the properties that are set on these topics themselves, without defaults. Topics that do not exist
	// are missing in the answer and no error.
	TopicConfigs(ctx context.Context, topics []string) (map[string]map[string]string, error)
	// AlterTopicConfigs sets and deletes properties of topics and leaves all others as they are (IncrementalAlterConfigs,
	// KIP-339), each topic as a whole or not at all. Topics that do not exist any more are no error. What Kafka refuses is in the
	// Refusals.
	AlterTopicConfigs(ctx context.Context, changes map[string]ConfigChange) error
	// Topics reads the topics with these names. Those that do not exist are missing in the answer and no error.
	Topics(ctx context.Context, names []string) (map[string]Topic, error)
	// CreateTopics creates topics. What Kafka refuses is in the Refusals, and all others are created. TOPIC_ALREADY_EXISTS: it is there,
	// maybe with other partitions and properties.
	CreateTopics(ctx context.Context, topics ...NewTopic) error
	// Uses tells whether clients use these topics. Those of which Kafka cannot say it, such as one without a leader, are in the Refusals.
	Uses(ctx context.Context, topics []string) (map[string]Use, error)
	// Lags reads the lag of all consumer and share groups, in no order. If Kafka does not answer for a group or a partition, the lags that depend on
	// it are missing, and the others come with the error.
	Lags(ctx context.Context) ([]Lag, error)
	// Groups reads the commits and counts the members of the chosen consumer groups. If a coordinator does not answer, the rest comes
	// with the error.
	Groups(ctx context.Context, isChosen func(group string) bool) (map[string]*Group, error)
	// GroupTypes reads the type of each group, such as classic or GroupTypeShare. If a broker does not answer, the rest comes with the error.
	GroupTypes(ctx context.Context) (map[string]string, error)
	// GroupConfigs reads the properties that are set on these groups themselves, which need not exist.
	GroupConfigs(ctx context.Context, groups []string) (map[string]map[string]string, error)
	// AlterGroupConfigs sets and deletes properties of groups, each group as a whole or not at all. What Kafka refuses is in the Refusals.
	AlterGroupConfigs(ctx context.Context, changes map[string]ConfigChange) error
	// OffsetsAt finds the first record with at least this timestamp, or LogStart or LogEnd, in each partition. A
	// partition whose leader has changed is left out. If a broker does not answer, the rest comes with the error.
	OffsetsAt(ctx context.Context, partitions []Partition, timestamp int64) (map[TopicPartition]Mark, error)
	// EffectiveConfigs reads these properties of topics, defaults included. Topics that cannot be read are left out.
	EffectiveConfigs(ctx context.Context, topics []string, names ...string) (map[string]map[string]string, error)
	// Offsets reads the end offsets and committed offsets of partitions, which must be sorted by topic. A partition whose leader has
	// changed is left out. If a broker does not answer, the rest comes with the error.
	Offsets(ctx context.Context, partitions []Partition) (map[TopicPartition]Offsets, error)
	// Produce writes records without keys, all with one timestamp. The leader alone acknowledges them, and a retry can duplicate them.
	Produce(ctx context.Context, topic string, at time.Time, values iter.Seq[[]byte]) error
	// AddPartitions raises the number of partitions of topics to these. What Kafka refuses is in the Refusals.
	AddPartitions(ctx context.Context, counts map[string]int32) error
	// DeleteTopics deletes topics and their data, by name with their ids: one that was created again meanwhile stays. Those that are
	// gone are no error. What Kafka refuses is in the Refusals.
	DeleteTopics(ctx context.Context, topics map[string][16]byte) error
	// Users reads the ACLs, SCRAM credentials and quotas of the named users, or of all users. Unknown users are omitted.
	// Without an authorizer, it returns the rest together with ErrNoAuthorizer.
	Users(ctx context.Context, names ...string) (map[string]User, error)
	// Credentials reads one broker's SCRAM credentials, except revoked ones. Each broker has its own copy, and Kafka 4.3
	// can lose all credentials of a mechanism when it starts after one was deleted.
	Credentials(ctx context.Context, broker int32) (map[string][]Mechanism, error)
	// CreateACLs creates ACLs idempotently. Rejected ACLs are returned as Refusals, and all others are created.
	CreateACLs(ctx context.Context, acls []ACL) error
	// DeleteACLs deletes ACLs idempotently, and DeleteUserACLs deletes all ACLs of users. The active controller blocks
	// while it compares each filter with every ACL, so DeleteUserACLs sends one filter per user.
	DeleteACLs(ctx context.Context, acls []ACL) error
	DeleteUserACLs(ctx context.Context, names []string) error
	// SetPasswords creates and overwrites SCRAM credentials. They are never deleted: see Credentials. Rejected passwords
	// are returned as Refusals, and all others are set.
	SetPasswords(ctx context.Context, passwords []Password) error
	// Quotas reads the quotas of all users and of DefaultUser, as one broker knows them at one moment.
	Quotas(ctx context.Context) (Quotas, error)
	// ClientQuotas reads the quotas that all users, DefaultUser and NoUser have for client IDs.
	ClientQuotas(ctx context.Context) (ClientQuotas, error)
	// AlterQuotas replaces the quotas of users; without any, the defaults apply. What Kafka refuses is in the Refusals, and all
	// others are altered.
	AlterQuotas(ctx context.Context, changes map[string]QuotaChange) error
	// AlterClientQuotas changes quotas that users have for client IDs.
	AlterClientQuotas(ctx context.Context, changes ...ClientQuotaChange) error
	// AwaitBrokers gives brokers half a second to apply all that the metadata quorum has committed by now, and returns those that are still
	// behind then. One that does not answer is not among them.
	AwaitBrokers(ctx context.Context, brokers []int32) ([]int32, error)
	// CheckHistory asks the active controller whether the metadata log still has a record that was its end before the call. With the zero
	// Position, it only finds the end. It never asks a broker, and fails instead of reporting a loss on a stale leader's word.
	CheckHistory(ctx context.Context, record Position) (History, error)
	// ReachesController tells whether a broker reaches the active controller. It fails if the broker itself does not answer, and
	// with ErrVotersLost if it would not reach the next one.
	ReachesController(ctx context.Context, broker int32) (bool, error)
	// Members reads the brokers' registrations and last fetches from the active controller. It never asks a broker.
	Members(ctx context.Context) (Members, error)
	// Heartbeat sends a BrokerHeartbeat (KIP-631) in a broker's name, and returns whether it is fenced afterwards. It never unfences one, but
	// a live broker unfences itself within two seconds. STALE_BROKER_EPOCH: that process is no longer registered.
	Heartbeat(ctx context.Context, h Heartbeat) (isFenced bool, _ error)
	// Handshake connects to a TLS listener at host:port, and returns what it presents. Kafka may accept a new certificate
	// (AlterDynamicConfig) and still not use it.
	Handshake(ctx context.Context, address string) (Handshake, error)
	// Close ends all connections.
	Close()
}

// TopicPartition names a partition.
type TopicPartition struct {
	Topic     string
	Partition int32
}

// Reassignment is a partition that is being reassigned (KIP-455).
type Reassignment struct {
	TopicPartition
	// Replicas are all that it has now: those of before, and those that are being added.
	Replicas []int32
	// Adding are being added, and Removing go when the added ones are in sync.
	Adding, Removing []int32
}

// Target is what the replicas will be when the reassignment ends.
func (r Reassignment) Target() []int32 {
	return slices.DeleteFunc(slices.Clone(r.Replicas), func(id int32) bool { return slices.Contains(r.Removing, id) })
}

// IsJoining tells whether a reassignment adds a replica that has not caught up yet.
func (p *Partition) IsJoining(id int32, reassignments []Reassignment) bool {
	return !slices.Contains(p.ISR, id) && slices.ContainsFunc(reassignments, func(r Reassignment) bool {
		return r.Topic == p.Topic && r.Partition == p.Partition && slices.Contains(r.Adding, id)
	})
}

// ConfigChange is what to set and what to delete of the properties of one resource.
type ConfigChange struct {
	Set    map[string]string
	Remove []string
}

// Hidden stands for the value of a sensitive property, which Kafka does not give away.
const Hidden = "[hidden]"

// ClusterWide stands for the default of all brokers where a broker's id is asked for.
const ClusterWide int32 = -1

// Cluster is what Kafka says of its brokers and partitions.
type Cluster struct {
	ID string
	// Brokers by id, fenced ones included.
	Brokers map[int32]Broker
	// Partitions of all topics, internal ones included, sorted by topic and partition.
	Partitions []Partition
	// Reassignments are the partitions that are being reassigned, whoever asked for it (ListPartitionReassignments,
	// KIP-455), sorted by topic and partition.
	Reassignments []Reassignment
	// MetadataVersion is the finalized level of metadata.version (KIP-584); zero if it is unknown.
	MetadataVersion int16
	// LastChange is the offset after which the metadata log has only no-op and control records; zero if it is unknown.
	LastChange int64
	// FromBroker means that the metadata log was unreadable. A broker silently omits topics that its authorizer denies.
	FromBroker bool
	// LogErr is why the metadata log was unreadable; nil if it was read, or if no controller is known.
	LogErr error
}

// Serves reports whether a broker is registered and not fenced.
func (c *Cluster) Serves(id int32) bool {
	broker, registered := c.Brokers[id]
	return registered && !broker.Fenced
}

// Broker is one registered broker.
type Broker struct {
	ID     int32
	Fenced bool
	Rack   string
	// WorkingLogDirs counts its log directories that have not failed (KIP-858). Only the metadata log says so; zero if it is unknown.
	WorkingLogDirs int
}

// Partition is one partition.
type Partition struct {
	Topic     string
	Partition int32
	Leader    int32 // -1 without one
	Replicas  []int32
	ISR       []int32
	Offline   []int32 // replicas on brokers and disks that do not serve
	// Eligible replicas are outside the ISR but have every committed record (KIP-966). If the ISR is empty, Kafka waits
	// for one of them. They are known only from the metadata log.
	Eligible []int32
	MinISR   int // min.insync.replicas in force: the topic's own, else the cluster's
}

// AwaitsEligible tells whether a partition has no leader until one of its eligible replicas, or its last leader, is back. Any change of
// min.insync.replicas makes Kafka forget them (KIP-966), and then only an unclean election helps.
func (p Partition) AwaitsEligible() bool { return p.Leader < 0 && len(p.ISR) == 0 }

// AwaitsFormerReplica tells whether a partition never gets a leader by itself: all its eligible replicas have been moved to other brokers.
func (p Partition) AwaitsFormerReplica() bool {
	return p.AwaitsEligible() && len(p.Eligible) > 0 && !slices.ContainsFunc(p.Replicas, func(id int32) bool { return slices.Contains(p.Eligible, id) })
}

// HowToLead tells the user how to recover a partition that awaits an eligible replica.
func (p Partition) HowToLead() string {
	if p.AwaitsFormerReplica() {
		return "elect its last leader, as the runbook KafkaOfflinePartitions says"
	}
	return fmt.Sprintf("bring the brokers %v back", p.Replicas)
}

// Quorum is the metadata quorum.
type Quorum struct {
	Leader    int32 // -1 without one; the voters are then unknown, and the other fields empty
	Epoch     int32 // grows with each election, also if the same node wins
	Voters    []QuorumReplica
	Observers []QuorumReplica // brokers too
}

// CaughtUpWithin reports whether a voter or observer was caught up within the limit.
func (q *Quorum) CaughtUpWithin(id int32, limit time.Duration) bool {
	was := func(r QuorumReplica) bool { return r.ID == id && r.CaughtUpAgo >= 0 && r.CaughtUpAgo <= limit }
	return slices.ContainsFunc(q.Voters, was) || slices.ContainsFunc(q.Observers, was)
}

// LagsOf returns a voter's or observer's lag in records, by directory ID. The leader also lists directories that were
// lost.
func (q *Quorum) LagsOf(id int32) map[string]int64 {
	lags := map[string]int64{}
	for _, r := range slices.Concat(q.Voters, q.Observers) {
		if r.ID == id {
			lags[r.DirectoryID] = r.Lag
		}
	}
	return lags
}

// QuorumReplica is a voter or an observer.
type QuorumReplica struct {
	ID          int32
	DirectoryID string // as in meta.properties: URL-safe base64 without padding
	// Lag is the number of records behind the leader; all of them if it never fetched.
	Lag int64
	// CaughtUpAgo is the time since it was last caught up, on the leader's clock and as of the answer; zero for the leader,
	// negative when it never was.
	CaughtUpAgo time.Duration
	// FetchedAgo is the same for its last fetch.
	FetchedAgo time.Duration
}

// Voter is a controller that is to become a voter.
type Voter struct {
	ID          int32
	DirectoryID string
	Host        string // of the CONTROLLER listener
	Port        int32
}

// LogDir is a log directory of a broker.
type LogDir struct {
	Path     string
	Err      error // for example KAFKA_STORAGE_ERROR
	Replicas int   // current and future replicas in it, the metadata log not counted
	Future   int   // those of them that are moving in from another directory of the broker (KIP-113)
	// Incoming are the future replicas, with the bytes that they have copied so far.
	Incoming map[TopicPartition]int64
	// Partitions are those of the current replicas: the future ones are not what the broker serves from.
	Partitions []TopicPartition
	// Sizes are the bytes of each of Partitions, and Bytes those of all replicas.
	Sizes    []int64
	Bytes    int64
	Cordoned bool
	// TotalBytes and UsableBytes are the size of its file system, and what is free there (KIP-827). Without a positive size, both are unknown.
	TotalBytes, UsableBytes int64
}
