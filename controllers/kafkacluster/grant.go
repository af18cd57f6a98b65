package kafkacluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/grant"
	"koperator.dev/koperator/internal/pods"
)

// +kubebuilder:rbac:groups=coordination.k8s.io,resources=leases,verbs=get;list;watch;create;update

// reasonDisruption is the reason of a change that waits because another disruption is in progress.
const reasonDisruption = "Disruption"

// takeGrant tells whether a change of a node, or of the whole cluster if m is nil, may make a part of the cluster
// unavailable now. If not, status says what blocks it.
func (s *scope) takeGrant(ctx context.Context, m *member, action action) (bool, error) {
	title := ""
	if m != nil {
		title = m.title()
	}
	if s.grant.IsFree() || s.isOurs(s.grant) {
		taken, err := grant.Take(ctx, grant.PastCache(s.Client, s.Reader), grant.Request{
			Cluster: s.name(), Labels: desired.ClusterLabels(s.cluster), Owner: s.owner(), Holder: grant.BrokerManager, What: action.of(title),
		}, s.now)
		if err != nil {
			return false, err
		}
		s.grant = taken
	}
	if s.isOurs(s.grant) {
		return true, nil
	}
	s.wait(m, action, reasonDisruption, "%s comes first: %s, since %s. Koperator makes only one part of the cluster unavailable at a time", s.grant.Holder, s.grant.What, s.grant.Since.UTC().Format(time.RFC3339))
	return false, nil
}

func (s *scope) isOurs(g grant.Grant) bool { return g.Holder == grant.BrokerManager }

// giveBack returns the grant once everything that this program has stopped is back. That also works for a grant that was
// taken before a crash.
func (s *scope) giveBack(ctx context.Context) error {
	if !s.isOurs(s.grant) || s.disrupted || s.kafkaCluster == nil || s.anyoneAway() || s.areLeadersMoving() {
		return nil
	}
	if fresh, err := s.podsAreAsSeen(ctx); err != nil || !fresh {
		return err
	}
	if err := grant.Release(ctx, grant.PastCache(s.Client, s.Reader), s.name(), grant.BrokerManager); err != nil {
		return fmt.Errorf("after %s: %w", s.grant.What, err)
	}
	s.grant = grant.Grant{}
	return nil
}

// catchesUpWithin is how long a broker that is not in sync keeps operations and its own eviction waiting. One of them may be what helps it.
const catchesUpWithin = 30 * time.Minute

// catchesUp tells whether a broker may be in sync again at any moment.
func (s *scope) catchesUp(m *member) bool {
	return m.state.Kind == nodestate.CatchingUp && s.now.Sub(pods.ReadySince(m.pod)) < catchesUpWithin
}

// anyoneAway tells whether a node is not back since this program took the grant, or is being removed. Nodes that cannot come back
// do not count.
func (s *scope) anyoneAway() bool {
	return slices.ContainsFunc(s.members, func(m *member) bool {
		isReturning := m.state.Returns() || s.catchesUp(m) && !m.leaving()
		return isReturning && (m.pod == nil || !m.pod.DeletionTimestamp.IsZero() || !m.pod.CreationTimestamp.Time.Before(s.grant.Since.Truncate(time.Second)))
	})
}

// disruption is the present holder of the grant, for status.
func (s *scope) disruption() *v1beta1.Disruption {
	if s.grant.IsFree() {
		return nil
	}
	return &v1beta1.Disruption{Holder: s.grant.Holder, What: shorten(s.grant.What), Since: metav1.NewTime(s.grant.Since.Truncate(time.Second))}
}

func (s *scope) owner() metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion: v1beta1.GroupVersion.String(), Kind: "KafkaCluster", Name: s.cluster.Name, UID: s.cluster.UID,
		Controller: ptr.To(true), BlockOwnerDeletion: ptr.To(true),
	}
}
