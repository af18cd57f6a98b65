package kafkacluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
)

// Preview is what a spec would do to the nodes that exist.
type Preview struct {
	Nodes              []NodePreview
	Problems, Warnings []string
	// Risks can restart nodes, but nobody knows yet which.
	Risks []string
}

// NodePreview is what a spec would do to one node.
type NodePreview struct {
	ID int32
	// Restart is what status would have as restartReason, and Differences names all that the restart would change.
	Restart     string
	Differences []string
	// Later are the reasons of restarts that follow a first step.
	Later []string
	// Risk is a change that stops the node, or may restart it.
	Risk string
	// Others are the changes that do not disturb it.
	Others []string
	// Held says what in the spec makes the node wait.
	Held string
	// NotBack says why the node may not come back if a person asks for its restart.
	NotBack string
}

// PreviewOf takes the first step of every pass with a spec that need not be stored. It writes nothing, and reads neither Secrets nor
// Kafka. kc has its adjustments laid over it.
func PreviewOf(ctx context.Context, c client.Client, clock clock.PassiveClock, kc *v1beta1.KafkaCluster) (Preview, error) {
	s, err := (&Reconciler{Client: c, Clock: clock, JMXExporterImage: unknownImage}).observe(ctx, kc, newMemory())
	if err != nil {
		return Preview{}, err
	}
	if err := s.checkSpec(ctx); err != nil {
		return Preview{}, err
	}
	s.findReasons()
	preview := Preview{Problems: s.problems, Warnings: s.warnings}
	if slices.ContainsFunc(s.members, func(m *member) bool { return m.controller && (m.leaving() || m.isNew()) }) {
		preview.Risks = []string{"the controllers change: nodes also restart if they were started with less than half of them"}
	}
	if s.authorizer != authorizerEnforced && s.authorizer != authorizerRuns {
		preview.Risks = append(preview.Risks, "the cluster gets Kafka's authorizer in steps, which restart all nodes")
	}
	for _, m := range s.members {
		preview.Nodes = append(preview.Nodes, s.preview(m))
	}
	return preview, nil
}

func (m *member) isNew() bool { return m.pod == nil && len(m.claims) == 0 }

func (s *scope) preview(m *member) NodePreview {
	p := NodePreview{ID: m.id, Held: s.whyPaused(m)}
	switch {
	case s.cluster.Spec.Stopped:
		return NodePreview{ID: m.id, Others: []string{"stop, because spec.stopped is true"}}
	case m.leaving():
		p.Risk = "removal with all volumes, once they are empty"
	case m.isNew():
		p.Others = []string{"first start"}
	case m.pod == nil:
		p.Others = []string{"start"}
	case m.wanted != nil:
		p.Differences, p.Later, p.Others = m.changes, m.laterRestarts(), m.changesInPlace()
		p.addResize(m)
	}
	if m.pod != nil && !m.leaving() {
		p.NotBack = s.whyNotBack(m).Message
	}
	if p.Restart = m.restartReason; p.Restart != "" {
		hold := s.whyHeld(m)
		if hold.Code == codeNoVolume { // it would be created at once
			hold = s.whyClosed(m)
		}
		p.Held = cmp.Or(map[string]string{codeManual: "spec.rollout.policy is Manual"}[hold.Code], hold.Message)
	}
	return p
}

func (p *NodePreview) addResize(m *member) {
	switch kafka, wanted := desired.KafkaOf(m.pod), m.wanted.resources; {
	case m.restartReason != "" || hasResources(kafka.Resources, wanted):
	case restartsFor(kafka, wanted):
		p.Later = append(p.Later, fmt.Sprintf("%s, because %v", amountsOf(wanted), errResizePolicy))
	default:
		p.Risk = "without a restart only if the machine has room: " + amountsOf(wanted)
	}
}

func (m *member) laterRestarts() []string {
	var reasons []string
	for _, volume := range m.nextVolumes().Extra {
		if volume != m.metadataVolume() {
			reasons = append(reasons, fmt.Sprintf("volume %s is deleted once it is empty", volume))
		}
	}
	for _, listener := range m.unaddressed {
		reasons = append(reasons, fmt.Sprintf("listener %s opens once it has an address", listener))
	}
	return reasons
}

func (m *member) changesInPlace() []string {
	var changes []string
	for _, c := range m.liveChanges() {
		changes = append(changes, "without a restart: "+c.String())
	}
	for _, volume := range m.node.Volumes {
		if claim := m.claims[volume.Name]; claim != nil && volume.Size.Cmp(claim.Spec.Resources.Requests[corev1.ResourceStorage]) > 0 {
			changes = append(changes, fmt.Sprintf("without a restart: volume %s grows to %s", volume.Name, &volume.Size))
		}
	}
	return changes
}
