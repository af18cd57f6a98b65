package report

import (
	"slices"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/serverproperties"
	"koperator.dev/koperator/internal/units"
)

// likelyMistakes finds values that a cluster can run with, but that were hardly meant.
func likelyMistakes(c *snapshot.Cluster) (warnings []string) {
	automation, path := cluster.AutomationAndPath(c.Resource)
	mistakes := units.InSize("spec."+path+".maxDataToMove", automation.MaxDataToMove)
	if envoy := c.Resource.Spec.Envoy; envoy != nil {
		mistakes = append(mistakes, units.InResources("spec.envoy.resources", envoy.Resources)...)
	}
	if cc := c.Resource.Spec.CruiseControl; cc != nil {
		mistakes = append(mistakes, units.InResources("spec.cruiseControl.resources", cc.Resources)...)
	}
	for _, m := range mistakes {
		warnings = append(warnings, m.Message)
	}
	warnings = append(warnings, desired.ClientCAWarnings(c.Resource)...)
	warnings = append(warnings, desired.TieredStorageWarnings(c.Resource)...)
	ofNodes, brokers := remarks{}, c.Count(func(n *inventory.Node) bool { return n.Broker && !n.Leaving })
	for _, n := range c.Nodes {
		if n.Leaving || n.Wanted == nil {
			continue
		}
		for _, m := range units.InPod(n.Wanted.Pod.Spec, desired.KafkaContainer) {
			ofNodes.add(n, m.Message)
		}
		for _, p := range serverproperties.ReplicationWarnings(properties.Values(n.Spec.Config), brokers) {
			ofNodes.add(n, p.String())
		}
	}
	return slices.Concat(c.Kept.Advice(), ofNodes.texts(), warnings)
}
