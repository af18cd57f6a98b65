// Package speccheck finds settings in a KafkaCluster that contradict or disable each other. It is pure.
//
// config/crd/warning_policy.yaml gives the same warnings at kubectl apply, and a test in test/cel compares the two.
package speccheck

import (
	"reflect"
	"regexp"
	"slices"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// Warnings returns one sentence for each mistake, with its fix.
func Warnings(kc *v1beta1.KafkaCluster) []string {
	spec, levels := &kc.Spec, levelsOf(&kc.Spec)
	rollout := ptr.Deref(spec.Rollout, v1beta1.Rollout{})
	return slices.Concat(
		imageWarnings(spec),
		when(len(rollout.Windows) > 0 && rollout.Policy != v1beta1.RolloutWindow, "spec.rollout.windows has no effect: set spec.rollout.policy to Window"),
		jvmWarnings(levels), configWarnings(spec, levels), networkWarnings(spec), rebalancingWarnings(kc), throttleWarnings(levels),
	)
}

func when(applies bool, warning string) []string {
	if !applies {
		return nil
	}
	return []string{warning}
}

func levelsOf(spec *v1beta1.KafkaClusterSpec) []*v1beta1.NodeTemplate {
	levels := []*v1beta1.NodeTemplate{&spec.NodeTemplate}
	for i := range spec.NodeGroups {
		levels = append(levels, &spec.NodeGroups[i].NodeTemplate)
	}
	for i := range spec.Nodes {
		levels = append(levels, &spec.Nodes[i].NodeTemplate)
	}
	return levels
}

var (
	heapSize = regexp.MustCompile(`(^| )-(Xm[sx]|XX:(Initial|Max)HeapSize=)`)
	ramShare = regexp.MustCompile(`(^| )-XX:(Initial|Min|Max)RAM(Percentage|Fraction)=`)
)

func jvmWarnings(levels []*v1beta1.NodeTemplate) []string {
	has := func(flag *regexp.Regexp) bool {
		return slices.ContainsFunc(levels, func(l *v1beta1.NodeTemplate) bool {
			return l.JVM != nil && slices.ContainsFunc(l.JVM.Options, flag.MatchString)
		})
	}
	return slices.Concat(
		when(has(heapSize), "a heap size in jvm.options overrides jvm.heap: set only jvm.heap"),
		when(has(ramShare), "a share of RAM in jvm.options has no effect, because Koperator sets -Xms and -Xmx: set jvm.heap instead"),
	)
}

const rackAwareSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector"

// precedence has the properties that exist in several units.
var precedence = []struct{ ignored, preferred string }{
	{"log.retention.hours", "log.retention.ms"},
	{"log.retention.hours", "log.retention.minutes"},
	{"log.retention.minutes", "log.retention.ms"},
	{"log.roll.hours", "log.roll.ms"},
	{"log.roll.jitter.hours", "log.roll.jitter.ms"},
}

// isIgnored reports whether a level sets a property although it has or inherits the preferred one.
func isIgnored(spec *v1beta1.KafkaClusterSpec, levels []*v1beta1.NodeTemplate, key, preferred string) bool {
	byOwnOrCluster := func(l *v1beta1.NodeTemplate) bool {
		return l.Config[key] != "" && (l.Config[preferred] != "" || spec.Config[preferred] != "")
	}
	byGroup := func(n v1beta1.Node) bool {
		return n.Config[key] != "" && slices.ContainsFunc(spec.NodeGroups, func(g v1beta1.NodeGroup) bool {
			return g.Config[preferred] != "" && slices.Contains(g.IDs, n.ID)
		})
	}
	return slices.ContainsFunc(levels, byOwnOrCluster) || slices.ContainsFunc(spec.Nodes, byGroup)
}

func configWarnings(spec *v1beta1.KafkaClusterSpec, levels []*v1beta1.NodeTemplate) (warnings []string) {
	for _, p := range precedence {
		if isIgnored(spec, levels, p.ignored, p.preferred) {
			warnings = append(warnings, p.ignored+" has no effect, because Kafka prefers "+p.preferred+": set only one of them")
		}
	}
	hasOtherSelector := slices.ContainsFunc(levels, func(l *v1beta1.NodeTemplate) bool {
		class, isSet := l.Config["replica.selector.class"]
		return isSet && class != rackAwareSelector
	})
	return append(warnings, when(hasOtherSelector && spec.RackAwareness != nil && ptr.Deref(spec.RackAwareness.FollowerFetching, false),
		"spec.rackAwareness.followerFetching has no effect where config sets another replica.selector.class: remove one of them")...)
}

func networkWarnings(spec *v1beta1.KafkaClusterSpec) []string {
	restrictsEgress := spec.NetworkPolicies != nil && spec.NetworkPolicies.Egress
	return slices.Concat(
		when(spec.Envoy != nil && !slices.ContainsFunc(spec.Listeners, cluster.IsProxied),
			"spec.envoy has no effect, because no listener uses the proxies: remove it, or add external without a gateway to a listener"),
		when(slices.ContainsFunc(spec.Listeners, hasUnusedService),
			"external.service has no effect on a listener with a gateway: configure the Gateway instead"),
		when(spec.TieredStorage != nil && len(spec.TieredStorage.EgressPorts) > 0 && !restrictsEgress,
			"spec.tieredStorage.egressPorts has no effect: set spec.networkPolicies.egress, or remove it"),
	)
}

// hasUnusedService ignores the default that the API server adds.
func hasUnusedService(l v1beta1.Listener) bool {
	return cluster.IsRouted(l) && l.External.Service != nil &&
		!reflect.DeepEqual(*l.External.Service, v1beta1.ExternalService{Type: v1beta1.ExternalLoadBalancer})
}

func rebalancingWarnings(kc *v1beta1.KafkaCluster) []string {
	automation := cluster.Automation(kc)
	rebalance := ptr.Deref(automation.Rebalance, v1beta1.RebalanceAutomation{})
	cc := ptr.Deref(kc.Spec.CruiseControl, v1beta1.CruiseControl{})
	reporter := ptr.Deref(cc.MetricsReporter, v1beta1.MetricsReporter{})
	isDisabled, namesPlugin := !ptr.Deref(reporter.Enabled, true), reporter.Image != "" || reporter.Jar != ""
	return slices.Concat(
		when(rebalance.Schedule == "" && rebalance.TimeZone != "" && rebalance.TimeZone != "UTC",
			"rebalance.timeZone has no effect without rebalance.schedule: set timeZone in each window"),
		when(automation.MaxDataToMove != nil && automation.Approval == v1beta1.ApprovalManual,
			"maxDataToMove has no effect, because approval is Manual for every proposal: remove one of them"),
		when(cc.External != nil && len(cc.Command) > 0,
			"spec.cruiseControl.command has no effect on an external Cruise Control: remove it"),
		when(isDisabled && namesPlugin,
			"the image and jar of spec.cruiseControl.metricsReporter have no effect while it is disabled: remove them"),
		when(isDisabled && reporter.Type != "",
			"spec.cruiseControl.metricsReporter.type has no effect while it is disabled: remove type or enabled"),
		when(reporter.Type == v1beta1.MetricsReporterBuiltIn && namesPlugin,
			"the image and jar of spec.cruiseControl.metricsReporter have no effect with the type BuiltIn: remove them"),
	)
}

func throttleWarnings(levels []*v1beta1.NodeTemplate) []string {
	hasRate := slices.ContainsFunc(levels, func(l *v1beta1.NodeTemplate) bool {
		return l.Config["leader.replication.throttled.rate"] != "" || l.Config["follower.replication.throttled.rate"] != ""
	})
	return when(hasRate,
		"a replication.throttled.rate in config blocks every operation that has a replicationThrottle: remove it, and set only replicationThrottle")
}
