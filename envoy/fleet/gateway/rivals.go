package gateway

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/envoy/fleet/objects"
)

// Oldest has the oldest route for each host name on each listener of a Gateway. If several routes are for the same, a Gateway sends
// connections to the oldest. With TCP there is no host name.
type Oldest map[place]Live

type place struct{ namespace, gateway, listener, host string }

func placeOf(parent gatewayv1.ParentReference, host string) place {
	return place{string(*parent.Namespace), string(parent.Name), string(*parent.SectionName), host}
}

// Add adds a route, whoever made it. One that does not say for which listener of the Gateway it is, or that the Gateway refuses, is ignored.
func (o Oldest) Add(route Live) {
	hosts := route.hosts
	if len(hosts) == 0 {
		hosts = []gatewayv1.Hostname{""}
	}
	for _, parent := range route.parents {
		parent = route.inFull(parent)
		if accepted := route.says(parent, gatewayv1.RouteConditionAccepted); parent.SectionName == nil || accepted != nil && accepted.Status == metav1.ConditionFalse {
			continue
		}
		for _, host := range hosts {
			at := placeOf(parent, string(host))
			if other, taken := o[at]; !taken || isOlder(route, other) {
				o[at] = route
			}
		}
	}
}

func isOlder(a, b client.Object) bool {
	first, second := a.GetCreationTimestamp(), b.GetCreationTimestamp()
	return cmp.Or(first.Compare(second.Time), cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName())) < 0
}

// rivalOf finds another listener, perhaps of another KafkaCluster, that has had the port or the host name of a route before. It gets
// the clients.
func (f Facts) rivalOf(r Route) Trouble {
	hosts, remedy := []string{""}, "add a listener with other ports, move the clients to it, then remove this one"
	if len(r.Hosts) > 0 {
		hosts, remedy = r.Hosts, "choose another domain"
	}
	at := slices.IndexFunc(hosts, func(host string) bool { return f.isTaken(r.Parents[0], host) })
	switch {
	case at < 0:
		return Trouble{}
	case at > 0: // clients still use that name on a former Gateway
		remedy = "change the domain first, and the Gateway when that is over"
	}
	rival := f.Oldest[placeOf(r.Parents[0], hosts[at])]
	return wrong("listener %s of Gateway %s leads the clients of %s elsewhere, because the %s %s/%s was there first: %s",
		*r.Parents[0].SectionName, NameOf(f.Listener.External), brokerOf(r), kindOf(r), rival.GetNamespace(), rival.GetName(), remedy)
}

// isTaken tells whether a route of somebody else has a host name on a listener, or its port. Those that an earlier cluster of this name
// has left are our own.
func (f Facts) isTaken(parent gatewayv1.ParentReference, host string) bool {
	route, exists := f.Oldest[placeOf(parent, host)]
	if !exists {
		return false
	}
	of := types.NamespacedName{Namespace: route.GetNamespace(), Name: route.GetLabels()[v1beta1.LabelCluster]}
	return of != f.Cluster || route.GetLabels()[objects.LabelListener] != f.Listener.Name
}

// HasRival tells whether a route would get the port or the host name of another one. It must not be made: an older route would take the
// clients of the other, and Envoy refuses a whole listener that has a host name twice.
func (f Facts) HasRival(r Route) bool { return f.rivalOf(r).Message != "" }
