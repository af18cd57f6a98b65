package migrate

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// podLabels maps a label of the old Pods, as KEY=VALUE, to the labels that select the same nodes in the new cluster.
type podLabels map[string]map[string]string

// nodesOf selects the Pods of a new cluster that have a label.
func nodesOf(d *document, key, value string) map[string]string {
	return map[string]string{v1beta1.LabelCluster: newClusterName(d.name), key: value}
}

// allNodesOf selects the successors of the old Kafka Pods. Controllers that replace ZooKeeper would need worker nodes of their own.
func allNodesOf(d *document) map[string]string {
	if usesZooKeeper(d) {
		return nodesOf(d, v1beta1.LabelBroker, "true")
	}
	return nodesOf(d, v1beta1.LabelName, "kafka")
}

func usesZooKeeper(d *document) bool {
	switch d.kind {
	case strimziKafka:
		return d.get("spec", "zookeeper").exists()
	case bitnamiValues:
		return d.get("controller", "replicaCount").peek() == "0"
	}
	return d.get("spec", "kRaft").peek() != "true"
}

// commonLabels maps labels that all the old Pods have.
func commonLabels(d *document, labels ...string) podLabels {
	m := podLabels{}
	for _, label := range labels {
		m[label] = allNodesOf(d)
	}
	return m
}

// selector translates a selector. It keeps labels that belong to the user or to other applications.
func (m podLabels) selector(old *metav1ac.LabelSelectorApplyConfiguration) (_ *metav1ac.LabelSelectorApplyConfiguration, ok bool) {
	if old == nil {
		return nil, true
	}
	selector := metav1ac.LabelSelector()
	for _, key := range slices.Sorted(maps.Keys(old.MatchLabels)) {
		value := old.MatchLabels[key]
		if labels := m[key+"="+value]; labels != nil {
			selector.WithMatchLabels(labels)
		} else if m.isLost(key, value) {
			return nil, false
		} else {
			selector.WithMatchLabels(map[string]string{key: value})
		}
	}
	for _, e := range old.MatchExpressions {
		if e.Key == nil || e.Operator == nil {
			return nil, false
		}
		isEquality := *e.Operator == metav1.LabelSelectorOpIn && len(e.Values) == 1
		if labels := m[*e.Key+"="+strings.Join(e.Values, "")]; isEquality && labels != nil {
			selector.WithMatchLabels(labels)
		} else if m.isLost(*e.Key, e.Values...) {
			return nil, false
		} else {
			selector.WithMatchExpressions(&e)
		}
	}
	return selector, true
}

// isLost reports whether a requirement may refer to a label that only the old Pods have.
func (m podLabels) isLost(key string, values ...string) bool {
	prefix, _, _ := strings.Cut(key, "/")
	if slices.Contains([]string{"strimzi.io", "app.kubernetes.io", "statefulset.kubernetes.io", "helm.sh", "brokerId"}, prefix) {
		return true
	}
	return slices.ContainsFunc(values, func(value string) bool { return m[key+"="+value] != nil || placeholder.MatchString(value) })
}

// relabel translates a term in place. One that names namespaces would miss the new cluster's.
func (m podLabels) relabel(term *corev1ac.PodAffinityTermApplyConfiguration) (ok bool) {
	if term == nil || len(term.Namespaces) > 0 {
		return false
	}
	term.LabelSelector, ok = m.selector(term.LabelSelector)
	return ok
}

// terms translates a podAffinity or a podAntiAffinity. It returns nil if no term remains.
func (m podLabels) terms(f *field) *corev1ac.PodAntiAffinityApplyConfiguration {
	var rules corev1ac.PodAntiAffinityApplyConfiguration
	for _, item := range f.find("requiredDuringSchedulingIgnoredDuringExecution").listItems() {
		if term := corev1ac.PodAffinityTerm(); keepRule(item, item.fits(term) && m.relabel(term), true) {
			rules.WithRequiredDuringSchedulingIgnoredDuringExecution(term)
		}
	}
	for _, item := range f.find("preferredDuringSchedulingIgnoredDuringExecution").listItems() {
		if term := corev1ac.WeightedPodAffinityTerm(); keepRule(item, item.fits(term) && m.relabel(term.PodAffinityTerm), false) {
			rules.WithPreferredDuringSchedulingIgnoredDuringExecution(term)
		}
	}
	if len(rules.RequiredDuringSchedulingIgnoredDuringExecution)+len(rules.PreferredDuringSchedulingIgnoredDuringExecution) == 0 {
		return nil
	}
	return &rules
}

// keepRule reports a rule that is not translated. Losing a requirement is a risk, because local volumes make a placement permanent.
func keepRule(f *field, isTranslated, isRequired bool) bool {
	const why = "it does not carry over to the new Pods' labels or namespace. "
	switch {
	case isTranslated:
		f.handled = true
	case isRequired:
		f.skip(Risk, "left out: "+why+lostPlacement)
	default:
		f.skip(LeftOut, why+"Koperator prefers different worker nodes and zones: podTemplate takes other rules")
	}
	return isTranslated
}

func (p *pod) affinity() *corev1ac.AffinityApplyConfiguration {
	p.spec.Affinity = cmp.Or(p.spec.Affinity, corev1ac.Affinity())
	return p.spec.Affinity
}

// addPlacement translates the rules that select Pods by their labels.
func (p *pod) addPlacement(f *field, m podLabels) {
	if apart := m.terms(f.get("affinity", "podAntiAffinity")); apart != nil {
		p.affinity().WithPodAntiAffinity(apart)
	}
	if together := m.terms(f.get("affinity", "podAffinity")); together != nil {
		p.affinity().WithPodAffinity((*corev1ac.PodAffinityApplyConfiguration)(together))
	}
	for _, item := range f.get("topologySpreadConstraints").listItems() {
		spread := corev1ac.TopologySpreadConstraint()
		ok := item.fits(spread)
		if ok {
			spread.LabelSelector, ok = m.selector(spread.LabelSelector)
		}
		if keepRule(item, ok, item.find("whenUnsatisfiable").value != string(corev1.ScheduleAnyway)) {
			p.spec.WithTopologySpreadConstraints(spread)
		}
	}
}

func termFor(labels map[string]string, topologyKey string) *corev1ac.PodAffinityTermApplyConfiguration {
	return corev1ac.PodAffinityTerm().WithTopologyKey(topologyKey).WithLabelSelector(metav1ac.LabelSelector().WithMatchLabels(labels))
}

// keepApart allows only one Pod with these labels for each value of a worker node label.
func (p *pod) keepApart(labels map[string]string, topologyKey string) {
	p.affinity().WithPodAntiAffinity(corev1ac.PodAntiAffinity().WithRequiredDuringSchedulingIgnoredDuringExecution(termFor(labels, topologyKey)))
}

// strimziLabels maps the labels of Strimzi's Pods. They include those of the Kafka resource.
func strimziLabels(d *document, pools []*document) podLabels {
	m := commonLabels(d, "strimzi.io/cluster="+d.name, "strimzi.io/name="+d.name+"-kafka", "strimzi.io/kind=Kafka", "strimzi.io/component-type=kafka",
		"app.kubernetes.io/name=kafka", "app.kubernetes.io/instance="+d.name, "app.kubernetes.io/part-of=strimzi-"+d.name,
		"app.kubernetes.io/managed-by=strimzi-cluster-operator")
	for _, label := range d.get("metadata", "labels").entries() {
		m[label.key+"="+label.peek()] = allNodesOf(d)
	}
	m["strimzi.io/broker-role=true"] = nodesOf(d, v1beta1.LabelBroker, "true")
	m["strimzi.io/controller-role=true"] = nodesOf(d, v1beta1.LabelController, "true")
	// No label names a group, but the roles identify a pool if no other pool has them.
	byComponent := map[string][]string{}
	for _, pool := range pools {
		component := componentOf(rolesOf(pool.get("spec", "roles").items()))
		byComponent[component] = append(byComponent[component], pool.name)
	}
	for component, names := range byComponent {
		if len(names) == 1 {
			m["strimzi.io/pool-name="+names[0]] = nodesOf(d, v1beta1.LabelComponent, component)
		}
	}
	return m
}

func componentOf(roles []v1beta1.Role) string {
	var names []string
	for _, role := range roles {
		names = append(names, string(role))
	}
	return strings.Join(names, "-")
}

// addChartPlacement translates the rules of the chart's controller or broker section. Its presets apply only without an affinity.
func (p *pod) addChartPlacement(f *field) {
	d := f.doc
	groups := map[string]map[string]string{
		"controller": nodesOf(d, v1beta1.LabelController, "true"), "broker": nodesOf(d, v1beta1.LabelComponent, "broker"),
	}
	m := commonLabels(d, "app.kubernetes.io/name=kafka", "app.kubernetes.io/part-of=kafka", "app.kubernetes.io/instance="+d.name)
	m["app.kubernetes.io/component=controller-eligible"], m["app.kubernetes.io/component=broker"] = groups["controller"], groups["broker"]
	p.addPlacement(f, m)
	if f.get("affinity").exists() {
		return
	}
	p.addNodePreset(f.get("nodeAffinityPreset"))
	preset, topologyKey := f.get("podAntiAffinityPreset").text(), f.get("topologyKey")
	if preset == "hard" {
		p.keepApart(groups[f.key], cmp.Or(topologyKey.literal(), corev1.LabelHostname))
	} else if topologyKey.exists() && cmp.Or(preset, "soft") == "soft" { // Without a key, it is Koperator's default.
		term := corev1ac.WeightedPodAffinityTerm().WithWeight(1).WithPodAffinityTerm(termFor(groups[f.key], topologyKey.literal()))
		p.affinity().WithPodAntiAffinity(corev1ac.PodAntiAffinity().WithPreferredDuringSchedulingIgnoredDuringExecution(term))
	}
}

func (p *pod) addNodePreset(f *field) {
	kind := f.get("type").text()
	if kind != "hard" && kind != "soft" {
		return
	}
	term := corev1ac.NodeSelectorTerm().WithMatchExpressions(corev1ac.NodeSelectorRequirement().
		WithKey(f.get("key").required().literal()).WithOperator(corev1.NodeSelectorOpIn).WithValues(f.get("values").required().texts()...))
	affinity := corev1ac.NodeAffinity()
	if kind == "hard" {
		affinity.WithRequiredDuringSchedulingIgnoredDuringExecution(corev1ac.NodeSelector().WithNodeSelectorTerms(term))
	} else {
		affinity.WithPreferredDuringSchedulingIgnoredDuringExecution(corev1ac.PreferredSchedulingTerm().WithWeight(1).WithPreference(term))
	}
	p.affinity().WithNodeAffinity(affinity)
}

// addBanzaiPlacement follows that operator: a broker's own affinity beats its group's, and either beats oneBrokerPerNode.
func (p *pod) addBanzaiPlacement(shared, own *field) {
	d, f := shared.doc, shared
	if own.get("affinity").exists() {
		f = own
	}
	p.addPlacement(f, commonLabels(d, "app=kafka", "kafka_cr="+d.name))
	if !f.get("affinity").exists() && d.get("spec", "oneBrokerPerNode").isTrue() {
		p.keepApart(allNodesOf(d), corev1.LabelHostname)
	}
}
