// Package report computes the status of a KafkaCluster from the last snapshot of a pass and the results of its steps. It is pure.
//
// Each node gets a phase, and each condition is the result of one check. Ready repeats the first failed condition that it depends on.
// status.blockedBy lists causes before their consequences. The message of kubectl get is the worst finding, as headline ranks them.
package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blocked"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/kafkacluster/internal/effective"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/controllers/kafkacluster/internal/storage"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/internal/internaltopics"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// Results are what the steps of a pass have found.
type Results struct {
	Failures []error
	Waits    blocked.List
	Warnings []string
	// Unrouted are the warnings about direct addresses, which clients notice first.
	Unrouted []string
	// Checkpoint says whether metadata is lost.
	Checkpoint inventory.Checkpoint
	// WhyUnverified says why the metadata log cannot be compared with it.
	WhyUnverified string
	// AwaitedRestore says which KafkaRestore has yet to check the cluster.
	AwaitedRestore string
	// Proposed say which adjustments need approval.
	Proposed []string
	// Removing are the leaving nodes on which Kafka reports nothing any more.
	Removing []int32
	// Unconfigured names the nodes whose dynamic properties differ from the spec.
	Unconfigured []string
	// NotInEffect are the values of the spec that Kafka does not use.
	NotInEffect    []effective.Finding
	InternalTopics []internaltopics.Topic
	// Growth says why a default is still that of fewer brokers.
	Growth reconcile.Problem
	// ListenerProblems say which listeners keep old certificates or keys. Overdue are those that have failed to reload.
	ListenerProblems, Overdue []string
	LostSecrets               []LostSecret
	// UnusableCA says why the CA that the spec names cannot be used.
	UnusableCA     string
	Expiries       Certificates
	Lease          disruptionlock.Grant
	DiskBrake      *v1beta1.DiskBrakeStatus
	StorageBudgets []v1beta1.StorageBudgetStatus
	// Unmeasured are the brokers that did not report their disk usage when they were last asked.
	Unmeasured []int32
	// Retained is about the PersistentVolumes.
	Retained storage.Findings
	// Slow has the symptom of each slow broker.
	Slow map[int32]string
	// ExpiringRecords names a consumer group whose unread records are about to be deleted.
	ExpiringRecords string
}

type report struct {
	*rollout.Survey
	Results
	problems, specWarnings, pendingRestarts []string
	outage                                  kafka.Outage
}

func newReport(s *rollout.Survey, results Results) *report {
	r := &report{
		Survey: s, Results: results, outage: outageOf(s.Cluster),
		problems: Problems(s.Cluster), specWarnings: slices.Concat(results.Unrouted, Warnings(s.Cluster), results.Warnings),
	}
	r.addRetainedVolumes()
	return r
}

// Status returns the part of the status that broker-manager owns.
func Status(s *rollout.Survey, results Results) *v1beta1.KafkaClusterStatus {
	r := newReport(s, results)
	status := &v1beta1.KafkaClusterStatus{
		ObservedGeneration: s.Resource.Generation, ObservedAdjustments: s.Resource.Adjusted.Digest, ClusterID: s.ClusterID,
		Quorum: quorumStatus(s.Quorum), Nodes: make([]v1beta1.NodeStatus, len(s.Nodes)), BlockedBy: r.blockedBy(), DiskBrake: r.DiskBrake,
		StorageBudgets: r.StorageBudgets, MetadataVersion: kafka.ReleaseOf(s.MetadataVersion),
	}
	if at := s.MetadataVersionRisesAt(); !at.IsZero() {
		status.MetadataVersionRisesAt = &metav1.Time{Time: at}
	}
	for i, n := range s.Nodes {
		if status.Nodes[i] = r.nodeStatus(n); status.Nodes[i].RestartReason != "" {
			r.pendingRestarts = append(r.pendingRestarts, fmt.Sprintf("%d (%s)", n.ID, status.Nodes[i].RestartReason))
		}
	}
	if !r.Lease.IsFree() {
		status.Disruption = &v1beta1.Disruption{Holder: r.Lease.Holder, What: shorten(r.Lease.What), Since: metav1.NewTime(r.Lease.Since.Truncate(time.Second))}
	}
	status.Conditions = r.conditions()
	status.Summary = &v1beta1.ClusterSummary{
		Brokers: r.countBrokers(), Controllers: r.countControllers(),
		Rollout: shorten(strings.Join(r.pendingRestarts, ", ")), Message: r.headline(status),
		Version: cmp.Or(versionsOf(status.Nodes), s.Resource.Spec.Version),
	}
	return status
}

// quorumStatus is nil instead of empty: the API server turns an empty object that is applied over a full one into null, and refuses that.
func quorumStatus(q *kafka.Quorum) *v1beta1.QuorumStatus {
	if q == nil || q.Leader < 0 && len(q.Voters) == 0 {
		return nil
	}
	status := &v1beta1.QuorumStatus{}
	if q.Leader >= 0 {
		status.Leader = &q.Leader
	}
	for _, voter := range q.Voters {
		status.Voters = append(status.Voters, voter.ID)
	}
	slices.Sort(status.Voters)
	return status
}

func versionsOf(nodes []v1beta1.NodeStatus) string {
	versions := sets.New[string]()
	for i := range nodes {
		versions.Insert(nodes[i].Version)
	}
	return shorten(strings.Join(sets.List(versions.Delete("")), ","))
}

func (r *report) countBrokers() string {
	ready, wanted := r.countReady(inventory.IsBroker)
	return fmt.Sprintf("%d/%d", ready, wanted)
}

// countControllers counts none without a quorum, because a controller's Pod is ready as soon as its port is open.
func (r *report) countControllers() string {
	ready, wanted := r.countReady(inventory.IsController)
	if !r.HasLeader() {
		ready = 0
	}
	return fmt.Sprintf("%d/%d", ready, wanted)
}

func (r *report) countReady(hasRole func(*inventory.Node) bool) (ready, wanted int) {
	for _, n := range r.Nodes {
		if hasRole(n.Node) && !n.Leaving {
			if wanted++; isUp(n) {
				ready++
			}
		}
	}
	return ready, wanted
}

func shorten(text string) string { return reconcile.Shorten(text, reconcile.MaxMessage) }
