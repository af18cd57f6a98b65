package gateway

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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

// Add adds a route, whoever made it. One that does not say for which listener of the Gateway it is is ignored.
func (o Oldest) Add(route Live) {
	hosts := route.hosts
	if len(hosts) == 0 {
		hosts = []gatewayv1.Hostname{""}
	}
	for _, parent := range route.parents {
		if parent.Namespace == nil || parent.SectionName == nil {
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
func (f Facts) rivalOf(r Route, live Live) Trouble {
	host, remedy := "", "add a listener with other ports, then remove this one"
	if len(r.Hosts) > 0 {
		host, remedy = r.Hosts[0], "choose another domain"
	}
	rival, taken := f.Oldest[placeOf(r.Parents[0], host)]
	if !taken || live.Object != nil && isSameListener(rival, live) {
		return Trouble{}
	}
	return wrong("listener %s of Gateway %s leads the clients of %s elsewhere, because the %s %s/%s was there first: %s",
		*r.Parents[0].SectionName, NameOf(f.Listener.External), brokerOf(r), kindOf(r), rival.GetNamespace(), rival.GetName(), remedy)
}

func isSameListener(a, b metav1.Object) bool {
	of := func(route metav1.Object) [3]string {
		return [3]string{route.GetNamespace(), route.GetLabels()[v1beta1.LabelCluster], route.GetLabels()[objects.LabelListener]}
	}
	return of(a) == of(b)
}

// WouldDisplace tells whether a route that exists is to get the port or the host name of another listener. If it is the older one, it
// would take its clients.
func (f Facts) WouldDisplace(r Route, live Live) bool {
	return live.Object != nil && f.rivalOf(r, live).Message != ""
}
