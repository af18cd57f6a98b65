package kafkacluster

import (
	"context"
	"fmt"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blueprint"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/brokerconfig"
	"koperator.dev/koperator/controllers/kafkacluster/internal/report"
	"koperator.dev/koperator/controllers/kafkacluster/internal/resize"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/advice"
	"koperator.dev/koperator/internal/kafka"
)

// Preview is what a spec would do to the nodes that exist.
type Preview struct {
	Nodes              []NodePreview
	Problems, Warnings []string
	// Risks can restart nodes, but it is not yet known which.
	Risks []string
	// IsUpgrade means that v0.8.0 or an earlier version has created a node's Pod.
	IsUpgrade bool
}

// NodePreview is what a spec would do to one node.
type NodePreview struct {
	ID int32
	// Restart would be the node's restartReason, and Differences names everything that the restart would change.
	Restart     string
	Differences []string
	// Later are the reasons of restarts that follow a first step.
	Later []string
	// Risk is a change that stops the node, or may restart it.
	Risk string
	// Others are the changes that do not disrupt it.
	Others []string
	// Held says what in the spec makes the node wait.
	Held string
	// NotBack says why the node may not come back if a user requests its restart.
	NotBack string
}

// PreviewOf takes a snapshot with a spec that need not be stored. It writes nothing, and reads neither Secrets nor Kafka. kc must have its
// adjustments applied.
func PreviewOf(ctx context.Context, c client.Client, clock clock.PassiveClock, kc *v1beta1.KafkaCluster) (Preview, error) {
	p, err := (&Reconciler{Client: c, Reader: c, Clock: clock, JMXExporterImage: blueprint.UnknownImage}).observe(ctx, kc, newMemory(), &blueprint.Cache{})
	if err != nil {
		return Preview{}, err
	}
	preview := Preview{Problems: report.Problems(p.snap), Warnings: report.Warnings(p.snap)}
	preview.IsUpgrade = p.snap.Any(func(n *snapshot.Node) bool { return n.IsOutdated })
	if p.snap.Any(func(n *snapshot.Node) bool { return n.Controller && (n.Leaving || isNew(n)) }) {
		preview.Risks = []string{"the controllers change: nodes also restart if they were started with less than half of them"}
	}
	if !p.snap.Authorizer.RunsEverywhere() {
		preview.Risks = append(preview.Risks, "the cluster gets Kafka's authorizer in steps, which restart all nodes")
	}
	survey := &rollout.Survey{Cluster: p.snap, Refused: map[int32]rollout.Refusal{}}
	for _, n := range p.snap.Nodes {
		if n.Wanted != nil && survey.NeedOf(n).Reason != "" {
			why, err := p.admission.PreviewQuotas(n)
			if err != nil {
				return Preview{}, err
			}
			survey.Refused[n.ID] = rollout.Refusal{Message: why}
		}
		preview.Nodes = append(preview.Nodes, previewNode(survey, n))
	}
	return preview, nil
}

func isNew(n *snapshot.Node) bool { return n.Pod == nil && len(n.Claimed) == 0 }

func previewNode(s *rollout.Survey, n *snapshot.Node) NodePreview {
	p := NodePreview{ID: n.ID, Held: n.Paused, Restart: s.NeedOf(n).Reason}
	switch {
	case s.Resource.Spec.Stopped:
		return NodePreview{ID: n.ID, Others: []string{"stop, because " + advice.WhyStopped(s.Resource)}}
	case n.IsOutOfService() && !n.Leaving:
		return NodePreview{ID: n.ID}
	case n.Stop != nil && !n.Leaving:
		return NodePreview{ID: n.ID, Risk: "stop once that is safe, for " + n.Stop.By}
	case n.Leaving:
		p.Risk = "removal with all volumes, once they are empty"
	case isNew(n):
		p.Others = []string{"first start"}
	case n.Pod == nil:
		p.Others = []string{"start"}
	case n.Wanted != nil:
		p.addChanges(n)
	}
	if n.Pod != nil && !n.Leaving {
		p.NotBack = s.RiskHold(n).Message
	}
	if p.Restart != "" {
		hold := s.HoldOf(n)
		if hold.Reason == rollout.WaitNoVolume { // it would be created at once
			hold = s.PolicyHold(n)
		}
		if p.Held = hold.Message; hold.Reason == rollout.WaitManual {
			p.Held = "spec.rollout.policy is Manual"
		}
	}
	return p
}

func (p *NodePreview) addChanges(n *snapshot.Node) {
	p.Differences = n.Changes
	for _, volume := range n.NextVolumes().Extra {
		if volume != n.MetadataVolume {
			p.Later = append(p.Later, fmt.Sprintf("volume %s is deleted once it is empty", volume))
		}
	}
	for _, listener := range n.Unaddressed {
		p.Later = append(p.Later, fmt.Sprintf("listener %s opens once it has an address", listener))
	}
	for _, c := range n.DynamicChanges() {
		p.Others = append(p.Others, "without a restart: "+c.String())
	}
	for _, v := range n.Claimed {
		if v.Spec != nil && v.Spec.Size.Cmp(v.Requested()) > 0 {
			p.Others = append(p.Others, fmt.Sprintf("without a restart: volume %s grows to %s", v.Name, &v.Spec.Size))
		}
	}
	if p.Restart != "" || n.Sizing.FitsIn(desired.KafkaOf(n.Pod).Resources) {
		return
	}
	amounts := blueprint.Amounts(n.Wanted.Resources)
	if resize.RestartsContainer(n) {
		p.Later = append(p.Later, fmt.Sprintf("%s, because %v", amounts, resize.ErrPolicy))
		return
	}
	p.Risk = "without a restart only if the worker node has room: " + amounts
}

// PreviewOverrides asks the running nodes for values that were set with Kafka's tools, and that would override a spec. It changes nothing.
func PreviewOverrides(ctx context.Context, c client.Client, clock clock.PassiveClock, kc *v1beta1.KafkaCluster, admin kafka.Admin) (warnings []string, err error) {
	const parallel = 8
	p, err := (&Reconciler{Client: c, Clock: clock, Parallel: parallel, JMXExporterImage: blueprint.UnknownImage}).observe(ctx, kc, newMemory(), &blueprint.Cache{})
	if err != nil {
		return nil, err
	}
	findings, err := brokerconfig.Pass{API: p.api, Cluster: p.snap, Admin: admin, Memory: p.memory.config}.CheckEffect(ctx)
	for _, f := range findings {
		warnings = append(warnings, f.Message(kc, ""))
	}
	return warnings, err
}

// PreviewStop judges a request to stop nodes as the manager would now, and says what it would leave of the partitions. It changes nothing.
func PreviewStop(ctx context.Context, c client.Client, clock clock.PassiveClock, kc *v1beta1.KafkaCluster, admin kafka.Admin, request v1beta1.StopRequest) ([]string, error) {
	p, err := (&Reconciler{Client: c, Clock: clock, JMXExporterImage: blueprint.UnknownImage}).observe(ctx, kc, newMemory(), &blueprint.Cache{})
	if err != nil {
		return nil, err
	}
	// AskedAt stays zero. Without a history, every active controller would look just elected, which delays a stop for seconds.
	in := p.snap.Inputs
	in.Answers = unfiltered(readKafka(ctx, admin, clock, in.ClusterID), p.snap)
	if in.Err != nil {
		return nil, in.Err
	}
	p.retake(in)
	return (&rollout.Survey{Cluster: p.snap}).PreviewStop(request), nil
}
