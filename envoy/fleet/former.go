package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/envoy/fleet/addresses"
	"koperator.dev/koperator/envoy/fleet/objects"
	"koperator.dev/koperator/envoy/ir"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pods"
)

// Clients learn a new address of a broker only after the broker has restarted. This file decides what they can use until then. All
// that it has to remember is on the Services and Deployments.

// keepPort refuses a port for bootstrap that a broker has. It would lead clients of that broker to any other. If nobody knows the
// former port, the listener gets the one that it has on the proxies, which is never that of a broker.
func (s *scope) keepPort(listener *v1beta1.Listener, former []v1beta1.ExternalAccess, allocated map[int32]int32) {
	wanted := listener.External.Port
	for _, id := range s.brokerIDs() {
		if allocated[id] != wanted {
			continue
		}
		listener.External.Port = allocated[ir.Own]
		if len(former) > 0 {
			listener.External.Port = former[0].Port
		}
		s.refused = append(s.refused, fmt.Sprintf("listener %s keeps port %d, because port %d leads to broker %d: add a listener with the new port (and another domain, if any), move the clients to it, then remove this one",
			listener.Name, listener.External.Port, wanted, id))
		return
	}
}

// keepAddresses lets brokers advertise the addresses that they have, because clients would not reach them at the planned ones yet.
// Only a Node that is lost is replaced: the same node port is on all others.
func (s *scope) keepAddresses(listener v1beta1.Listener, why string) {
	plan, told, services := s.addresses[listener.Name], s.told(listener), s.services()
	plan.Waits = append(plan.Waits, why)
	plan.Bootstrap = cmp.Or(told.Bootstrap, plan.Bootstrap)
	for _, broker := range told.Brokers {
		if _, exists := s.groups[broker.ID]; !exists {
			continue
		}
		known := cluster.Address{Host: broker.Host, Port: broker.Port}
		leadsToIt := func(service *corev1.Service) bool { return hasNodePort(service, listener, broker) }
		hasOwnPort := slices.ContainsFunc(listener.External.Brokers, func(b v1beta1.ExternalBrokerOverride) bool { return b.ID == broker.ID && b.Port == known.Port })
		kept, hasPort := known, hasOwnPort || slices.ContainsFunc(services, leadsToIt)
		if node := plan.Nodes[broker.ID]; node != "" && hasPort && s.isLostNode(listener, known.Host) {
			kept.Host = node
			plan.Bootstrap = strings.Replace(plan.Bootstrap, known.String(), kept.String(), 1)
		}
		plan.Brokers[broker.ID] = kept
	}
	s.addresses[listener.Name] = plan
}

// withholdAddresses lets new brokers wait whom clients would not reach: data would move to them. The first brokers of a listener do not
// wait, because it has no clients yet.
func (s *scope) withholdAddresses(listener v1beta1.Listener, isReached func(id int32) bool) {
	told := make(map[int32]bool, len(s.brokers))
	for _, broker := range s.told(listener).Brokers {
		told[broker.ID] = true
	}
	maps.DeleteFunc(s.addresses[listener.Name].Brokers, func(id int32, _ cluster.Address) bool {
		return len(told) > 0 && !told[id] && !isReached(id)
	})
}

// waitForGroups lets new brokers wait for their group of proxies, if clients reach the listener through another one.
func (s *scope) waitForGroups(listener v1beta1.Listener) {
	serves := func(fleet objects.Builder) bool { return s.serves(fleet.Group, listener) }
	if len(s.fleets) < 2 || listener.External.Gateway != nil || !slices.ContainsFunc(s.fleets, serves) {
		return
	}
	serving := s.servingGroups(listener)
	s.withholdAddresses(listener, func(id int32) bool { return s.serves(serving[id], listener) })
}

// withholdMoves leaves brokers with their former proxies, as long as those serve and clients would not reach the next ones.
func (s *scope) withholdMoves(listener v1beta1.Listener, isReached func(id int32) bool) {
	planned := s.addresses[listener.Name].Brokers
	serves := func(group string) bool { return s.serves(group, listener) }
	for _, told := range s.told(listener).Brokers {
		known := cluster.Address{Host: told.Host, Port: told.Port}
		at, exists := ir.IndexOf(s.brokers, told.ID)
		if !exists || known == planned[told.ID] {
			continue
		}
		// The proxies without a group lead to all brokers.
		isServed := s.groups[told.ID] != "" && serves("") || slices.ContainsFunc(s.brokers[at].FormerProxies, serves)
		if isServed && !isReached(told.ID) {
			planned[told.ID] = known
		}
	}
}

// makeDoWithService is for a Service that cannot be changed.
func (s *scope) makeDoWithService(fleet ir.Fleet, listener v1beta1.Listener) {
	name := fleet.ServiceName(listener.Name)
	s.keepAddresses(listener, fmt.Sprintf("listener %s: Service %s cannot be changed", listener.Name, name))
	service := live[*corev1.Service](s, name)
	s.withholdAddresses(listener, func(id int32) bool {
		port := s.addresses[listener.Name].Brokers[id].Port
		hasPort := func(p corev1.ServicePort) bool { return p.Port == port || p.NodePort == port }
		return s.groups[id] != fleet.Group || service != nil && slices.ContainsFunc(service.Spec.Ports, hasPort)
	})
}

func (s *scope) told(listener v1beta1.Listener) v1beta1.ExternalListenerStatus {
	return addresses.Told(listenerStatus(s.kc, listener.Name), s.advertised(listener))
}

// advertised is what running brokers tell clients of a listener.
func (s *scope) advertised(listener v1beta1.Listener) map[int32]cluster.Address {
	advertised, name := make(map[int32]cluster.Address, len(s.brokers)), cluster.ListenerName(listener)
	for _, broker := range s.brokers {
		advertised[broker.ID] = broker.Advertised[name]
	}
	return advertised
}

// isAdvertised tells whether all brokers tell clients the addresses that they should have on a listener, and these work.
func (s *scope) isAdvertised(listener v1beta1.Listener) bool {
	plan := s.addresses[listener.Name]
	return len(plan.Kept) == 0 && len(plan.Waits) == 0 && !slices.ContainsFunc(s.brokers, func(broker ir.BrokerFact) bool {
		return !s.advertises(broker, listener)
	})
}

func (s *scope) advertises(broker ir.BrokerFact, listener v1beta1.Listener) bool {
	return broker.Advertised[cluster.ListenerName(listener)] == s.addresses[listener.Name].Brokers[broker.ID]
}

// formerBrokers are the brokers that have moved to other proxies, and that clients may still reach through a Service.
func (s *scope) formerBrokers(fleet objects.Builder, listener v1beta1.Listener) map[int32]*metav1.Time {
	former := map[int32]*metav1.Time{}
	service := live[*corev1.Service](s, fleet.ServiceName(listener.Name))
	behind := sync.OnceValue(func() sets.Set[int32] { return brokersBehind(service) })
	keeper, isKept := s.keepsDomain(listener)
	for _, broker := range s.brokers {
		if service == nil || !slices.Contains(broker.FormerProxies, fleet.Group) {
			continue
		}
		isMoved := s.advertises(broker, listener) && len(s.addresses[listener.Name].Waits) == 0 && s.takesOver(s.groups[broker.ID], listener)
		isLedHere := isKept && keeper == fleet.Group && s.isDomain(listener, broker.Advertised[cluster.ListenerName(listener)].Host)
		since, left := addresses.Unused(objects.FormerBrokersOf(service)[broker.ID], isMoved && !isLedHere, s.now)
		// A Service that has let a broker go does not start to wait again, or those of two listeners would take turns for ever.
		if since == nil || left > 0 && behind().Has(broker.ID) {
			former[broker.ID] = since
		}
	}
	return former
}

// bootstrapUse tells whether clients begin with the Service of a group, or did until a short while ago. With PortPerBroker, it would
// otherwise go with its last broker.
func (s *scope) bootstrapUse(fleet objects.Builder, service *corev1.Service, listener v1beta1.Listener) *objects.Use {
	switch {
	case fleet.Group == "" || !ir.IsPortPerBroker(listener):
		return nil
	case fleet.First:
		return &objects.Use{}
	}
	return s.lasts(service, objects.AnnotationFirst, func() bool {
		return len(s.addresses[listener.Name].Waits) == 0 && s.takesOver(s.fleets[0].Group, listener)
	})
}

// formerNodePorts are those of a Service that has become a load balancer, as long as clients may use them. Kubernetes would close them if the
// template says allocateLoadBalancerNodePorts: false.
func (s *scope) formerNodePorts(service *corev1.Service, listener v1beta1.Listener) (map[string]int32, *objects.Use) {
	if service == nil {
		return nil, nil
	}
	nodePorts, exists := make(map[string]int32, len(service.Spec.Ports)), make(map[int32]bool, len(service.Spec.Ports))
	for _, port := range service.Spec.Ports {
		nodePorts[port.Name], exists[port.NodePort] = port.NodePort, port.NodePort != 0
	}
	name := cluster.ListenerName(listener)
	if slices.ContainsFunc(s.brokers, func(broker ir.BrokerFact) bool { return exists[broker.Advertised[name].Port] }) {
		return nodePorts, &objects.Use{}
	}
	if use := s.lasts(service, objects.AnnotationFormerNodePorts, func() bool { return s.isAdvertised(listener) }); use != nil {
		return nodePorts, use
	}
	return nil, nil
}

// lasts is the use that an annotation of a Service records, until clients have had time to learn what replaces it. Otherwise it is nil.
func (s *scope) lasts(service *corev1.Service, annotation string, isReplaced func() bool) *objects.Use {
	if known := objects.UseOf(service, annotation); known != nil {
		if since, left := addresses.Unused(known.UnusedSince, isReplaced(), s.now); left > 0 {
			return &objects.Use{UnusedSince: since}
		}
	}
	return nil
}

// serves tells whether clients can use a listener through a group of proxies: one of them is ready, and the load balancer has an
// address.
func (s *scope) serves(group string, listener v1beta1.Listener) bool {
	service := live[*corev1.Service](s, ir.Fleet{Cluster: s.kc.Name, Group: group}.ServiceName(listener.Name))
	return len(s.ready[group]) > 0 && service != nil &&
		(service.Spec.Type != corev1.ServiceTypeLoadBalancer || len(service.Status.LoadBalancer.Ingress) > 0)
}

// takesOver tells whether a group of proxies has served for long enough that its load balancer knows one of them.
func (s *scope) takesOver(group string, listener v1beta1.Listener) bool {
	return s.serves(group, listener) && s.isRegistered(group)
}

// isRegistered tells whether a proxy of a group has been ready for as long as load balancers may take to find it.
func (s *scope) isRegistered(group string) bool {
	if len(s.ready[group]) == 0 {
		return false
	}
	needed := time.Duration(s.fleets[0].RegistrationSeconds()) * time.Second // the same for all groups
	left := needed
	for _, pod := range s.pods {
		if slices.Contains(s.ready[group], pod.Name) {
			left = min(left, pods.ReadySince(pod).Add(needed).Sub(s.now))
		}
	}
	if left > 0 {
		s.Again(left)
	}
	return left <= 0
}

// firstGroup is the group that clients start from: the first one that takes over. Until one does, a group that has left the spec keeps
// the name.
func (s *scope) firstGroup(listener v1beta1.Listener) string {
	if group, isKept := s.keepsDomain(listener); isKept {
		return group
	}
	var groups []string
	for _, fleet := range s.fleets {
		if s.takesOver(fleet.Group, listener) {
			return fleet.Group
		}
		groups = append(groups, fleet.Group)
	}
	all := slices.Concat(retiredGroups(s.kc, s.services()), groups)
	if i := slices.IndexFunc(all, func(group string) bool { return s.serves(group, listener) }); i >= 0 {
		return all[i]
	}
	return groups[0]
}

// keepsDomain is the group whose Service keeps the domains that brokers advertise with PortPerBroker. A Service has only the ports of its
// own brokers. So they move to the first group alone, once that has all those brokers.
func (s *scope) keepsDomain(listener v1beta1.Listener) (group string, isKept bool) {
	if !usesBalancerPorts(listener) {
		return "", false
	}
	first, isElsewhere := s.fleets[0].Group, false
	isDomain := func(host string) bool { return s.isDomain(listener, host) }
	name, planned := cluster.ListenerName(listener), s.addresses[listener.Name].Brokers
	for _, broker := range s.brokers {
		if isDomain(broker.Advertised[name].Host) || isDomain(planned[broker.ID].Host) {
			isKept, isElsewhere = true, isElsewhere || s.groups[broker.ID] != first
		}
	}
	if isKept && (isElsewhere || !s.takesOver(first, listener)) {
		for _, service := range s.services() {
			if service.Labels[objects.LabelListener] == listener.Name && slices.ContainsFunc(hostNamesOf(service), isDomain) {
				return service.Labels[objects.LabelGroup], true
			}
		}
	}
	return first, isKept
}

// domainPorts are the ports that the domain leads to until it moves to the first group. After that they are nil.
func (s *scope) domainPorts(listener v1beta1.Listener) map[int32]int32 {
	group, isKept := s.keepsDomain(listener)
	service := live[*corev1.Service](s, ir.Fleet{Cluster: s.kc.Name, Group: group}.ServiceName(listener.Name))
	if !isKept || group == s.fleets[0].Group || service == nil {
		return nil
	}
	return objects.PortsOf(service)
}

// isDomain tells whether a host is the domain of a listener, or a former one that clients may still use.
func (s *scope) isDomain(listener v1beta1.Listener, host string) bool {
	isFormer := slices.ContainsFunc(s.former[listener.Name], func(access v1beta1.ExternalAccess) bool { return access.Domain == host })
	return host != "" && (host == listener.External.Domain || isFormer)
}

// servingGroups are the groups that clients should use for each broker. One that moves stays with the former proxies until the new ones
// take over.
func (s *scope) servingGroups(listener v1beta1.Listener) map[int32]string {
	groups := maps.Clone(s.groups)
	for _, broker := range s.brokers {
		for _, former := range append([]string{""}, broker.FormerProxies...) { // the proxies without a group lead to all brokers
			if group := groups[broker.ID]; group != former && s.serves(former, listener) && !s.takesOver(group, listener) {
				groups[broker.ID] = former
			}
		}
	}
	return groups
}

// moving are the brokers that wait with their former proxies, and ir.Own if the bootstrap address does.
func (s *scope) moving(listener v1beta1.Listener) map[int32]bool {
	first := s.fleets[0].Group
	moving := map[int32]bool{ir.Own: !s.takesOver(first, listener) && s.firstGroup(listener) != first}
	for id, group := range s.servingGroups(listener) {
		if group != s.groups[id] {
			moving[id] = true
		}
	}
	return moving
}

// dnsNames are the host names for the Service of a fleet.
func (s *scope) dnsNames(fleet ir.Fleet, listener v1beta1.Listener) []string {
	fleet.First = fleet.Group == s.firstGroup(listener)
	return addresses.DNSNames(fleet, listener, s.former[listener.Name], s.servingGroups(listener))
}

// retireProxies keeps the proxies of groups that the spec no longer has, until clients have found the new ones.
func (s *scope) retireProxies(ctx context.Context) error {
	var failures []error
	for _, group := range retiredGroups(s.kc, s.services()) {
		deployment := live[*appsv1.Deployment](s, ir.Fleet{Cluster: s.kc.Name, Group: group}.Name())
		if len(s.fleets) == 0 || deployment == nil || !s.isOurs(deployment) {
			continue
		}
		isReplaced := !slices.ContainsFunc(s.listeners, func(l v1beta1.Listener) bool { return !s.isAdvertised(l) }) &&
			!slices.ContainsFunc(s.fleets, func(fleet objects.Builder) bool { return !s.isRegistered(fleet.Group) })
		since, left := addresses.Unused(unusedSince(deployment), isReplaced, s.now)
		s.retired[group] = left > 0
		failures = append(failures, s.noteUnused(ctx, deployment, since))
		if left > 0 {
			failures = append(failures, s.keepRetired(ctx, objects.Retired(s.kc, group)))
		}
		for _, listener := range s.listeners {
			failures = append(failures, s.handOverNames(ctx, ir.Fleet{Cluster: s.kc.Name, Group: group}, listener))
		}
	}
	for _, fleet := range s.fleets { // a group may come back
		if deployment := live[*appsv1.Deployment](s, fleet.Name()); deployment != nil {
			failures = append(failures, s.noteUnused(ctx, deployment, nil))
		}
	}
	return errors.Join(failures...)
}

// keepRetired looks after what retired proxies need. They serve for as long as the next ones do not, even if their deletion had begun.
func (s *scope) keepRetired(ctx context.Context, fleet objects.Builder) error {
	name := fleet.Name()
	failures := []error{
		s.apply(ctx, fleet.NetworkPolicy(s.Server, s.ports.Ports), live[*networkingv1.NetworkPolicy](s, name)),
		s.apply(ctx, fleet.ServiceAccount(), live[*corev1.ServiceAccount](s, name)),
		s.apply(ctx, fleet.Budget(), live[*policyv1.PodDisruptionBudget](s, name)),
	}
	if live[*corev1.ConfigMap](s, name) == nil { // one that exists fits the Deployment, which no longer changes
		failures = append(failures, s.apply(ctx, fleet.ConfigMap(s.Server), nil))
	}
	if authorities := s.Authority.Current(); authorities != nil { // issueCertificates has said why there are none
		failures = append(failures, s.ensureCertificate(ctx, fleet, authorities))
	}
	return errors.Join(failures...)
}

// handOverNames gives a retired Service the host names that should lead to it now. external-dns leaves a name with the Service that
// has had it first, which would be until its load balancer is deleted. Names that the user has set stay.
func (s *scope) handOverNames(ctx context.Context, fleet ir.Fleet, listener v1beta1.Listener) error {
	service := live[*corev1.Service](s, fleet.ServiceName(listener.Name))
	if service == nil {
		return nil
	}
	groups := map[int32]string{}
	for id := range s.groups {
		groups[id] = fleet.Group
	}
	fleet.First = true
	ours, wanted := addresses.DNSNames(fleet, listener, s.former[listener.Name], groups), s.dnsNames(fleet, listener)
	changed := service.DeepCopy()
	if changed.Annotations == nil {
		changed.Annotations = map[string]string{}
	}
	for _, key := range objects.HostNameAnnotations {
		has := hostNamesIn(service, key)
		kept := append(slices.DeleteFunc(slices.Clone(has), func(name string) bool { return slices.Contains(ours, name) }), wanted...)
		if !slices.Equal(has, kept) {
			objects.SetHostNames(changed.Annotations, key, strings.Join(kept, ","))
		}
	}
	if maps.Equal(changed.Annotations, service.Annotations) {
		return nil
	}
	if err := s.Client.Patch(ctx, changed, client.MergeFrom(service)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("retiring Service %s: %w", service.Name, err)
	}
	return nil
}

func hostNamesOf(service *corev1.Service) []string {
	var names []string
	for _, key := range objects.HostNameAnnotations {
		names = append(names, hostNamesIn(service, key)...)
	}
	return names
}

func hostNamesIn(service *corev1.Service, annotation string) []string {
	return strings.FieldsFunc(service.Annotations[annotation], func(r rune) bool { return r == ',' })
}

func unusedSince(deployment *appsv1.Deployment) *metav1.Time {
	since, err := time.Parse(time.RFC3339, deployment.Annotations[objects.AnnotationUnusedSince])
	if err != nil {
		return nil
	}
	return &metav1.Time{Time: since}
}

// noteUnused changes only this annotation, because the spec no longer says how to make the rest of the Deployment.
func (s *scope) noteUnused(ctx context.Context, deployment *appsv1.Deployment, since *metav1.Time) error {
	if since.Equal(unusedSince(deployment)) {
		return nil
	}
	noted := deployment.DeepCopy()
	delete(noted.Annotations, objects.AnnotationUnusedSince)
	if since != nil {
		metav1.SetMetaDataAnnotation(&noted.ObjectMeta, objects.AnnotationUnusedSince, since.UTC().Format(time.RFC3339))
	}
	if err := s.Client.Patch(ctx, noted, client.MergeFrom(deployment)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("retiring proxies %s: %w", deployment.Name, err)
	}
	return nil
}

// isRetired tells whether an object belongs to proxies that clients may still use.
func (s *scope) isRetired(obj client.Object) bool {
	return !s.isOfRemovedListener(obj) && s.retired[obj.GetLabels()[objects.LabelGroup]]
}

// isOfRemovedListener tells whether an object is the Service of a listener that the proxies no longer have.
func (s *scope) isOfRemovedListener(obj client.Object) bool {
	listener, isService := obj.GetLabels()[objects.LabelListener]
	return isService && !slices.ContainsFunc(s.listeners, func(l v1beta1.Listener) bool { return l.Name == listener })
}
