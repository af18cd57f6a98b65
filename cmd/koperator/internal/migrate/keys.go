package migrate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// keyTable says what becomes of each key of a source. The first row that matches a setting applies.
type keyTable struct {
	// translated are the keys that the translation reads. One that it leaves unread and that has no row had no effect.
	translated keyPattern
	rows       []row
}

// row is the consequence of leaving some keys out.
type row struct {
	kind    Kind
	message string
	keys    keyPattern
}

// keyPattern reports whether it covers a setting.
type keyPattern func(key, value string) bool

var (
	spaceAfterComma = regexp.MustCompile(`,\s+`)
	patternToRegexp = strings.NewReplacer(".", `\.`, "*", `[^.]*`, "{", "(?:", ",", "|", "}", ")")
)

// keys compiles patterns that are separated by spaces. They have {a, b} and * as in a shell, and no list indexes. A
// pattern covers everything below its key, but KEY=VALUE covers only that value.
func keys(patterns string) keyPattern {
	compile := sync.OnceValues(func() (byKey, byValue []*regexp.Regexp) {
		for pattern := range strings.FieldsSeq(spaceAfterComma.ReplaceAllString(patterns, ",")) {
			if expression := "^" + patternToRegexp.Replace(pattern); strings.Contains(pattern, "=") {
				byValue = append(byValue, regexp.MustCompile(expression+"$"))
			} else {
				byKey = append(byKey, regexp.MustCompile(expression+`(?:\.|$)`))
			}
		}
		return byKey, byValue
	})
	return func(key, value string) bool {
		byKey, byValue := compile()
		return matchesAny(byKey, key) || matchesAny(byValue, key+"="+value)
	}
}

func matchesAny(expressions []*regexp.Regexp, text string) bool {
	return slices.ContainsFunc(expressions, func(e *regexp.Regexp) bool { return e.MatchString(text) })
}

// find returns the row of a setting that the translation has not read.
func (t *keyTable) find(key, value string) (r row, isKnown bool) {
	if i := slices.IndexFunc(t.rows, func(r row) bool { return r.keys(key, value) }); i >= 0 {
		return t.rows[i], true
	}
	return row{kind: Harmless, message: "the other settings override it or do not use it"}, t.translated(key, value)
}

// strimziPrefixes replace "spec." in the keys of each kind. A pool has the keys of spec.kafka.
var strimziPrefixes = map[string]string{strimziKafka: "", strimziPool: "kafka.", strimziTopic: "topic.", strimziUser: "user."}

// tableOf returns nil for a source without a table.
func tableOf(d *document) *keyTable {
	if d.kind == bitnamiValues {
		return chartKeyTable
	}
	if _, isStrimzi := strimziPrefixes[d.kind]; isStrimzi {
		return strimziKeyTable
	}
	return nil
}

var (
	// fixedListener matches a listener of Strimzi's v1beta1, whose name is a key.
	fixedListener = regexp.MustCompile(`^kafka\.listeners\.(plain|tls|external)\.`)
	inPool        = keys(`{replicas, roles, storage, resources, jvmOptions, template}`)
)

// tableKey is a field's key in the table of its source. It is empty for a key that Strimzi has only in another place.
func (f *field) tableKey() string {
	key := listIndex.ReplaceAllString(f.path, "")
	prefix, isStrimzi := strimziPrefixes[f.doc.kind]
	if !isStrimzi || strings.HasPrefix(key, "metadata.") {
		return key
	}
	key, isInSpec := strings.CutPrefix(key, "spec.")
	if !isInSpec || f.doc.kind == strimziPool && !inPool(key, "") {
		return ""
	}
	return fixedListener.ReplaceAllString(prefix+key, "kafka.listeners.")
}

// report notes each setting below f that was not read. If unused is set, it says why none of them has an effect.
func (t *keyTable) report(f *field, unused string) {
	if f.handled || !f.exists() {
		return
	}
	if f.isDisabled() {
		unused = sectionDisabled
	} else if f.unused != "" {
		unused = f.unused
	}
	switch {
	case !t.isSetting(f):
		for _, c := range f.children {
			t.report(c, unused)
		}
	case unused != "":
		f.skip(Harmless, unused)
	default:
		t.reportSetting(f)
	}
}

// isSetting reports whether f is a leaf. So is a list, unless its items have keys of their own in the table.
func (t *keyTable) isSetting(f *field) bool {
	if f.isMap() || f.contains(func(c *field) bool { return c.handled }) {
		return !slices.ContainsFunc(f.children, (*field).exists)
	}
	_, isKnown := t.find(f.tableKey(), "")
	return isKnown || !slices.ContainsFunc(f.children, (*field).isMap)
}

func (t *keyTable) reportSetting(f *field) {
	r, isKnown := t.find(f.tableKey(), fmt.Sprint(f.value))
	switch {
	case f.isMap() && (!isKnown || r.kind == Risk):
		f.skip(Harmless, "it is empty")
	case !isKnown:
		f.leaveOut("unknown key: check its spelling and indentation")
	case r.kind == Risk:
		f.skip(Risk, "left out: "+r.message)
	default:
		f.skip(r.kind, r.message)
	}
}

const sectionDisabled = "its section is disabled"

// Consequences that both tables have.
const (
	isDefault       = "it has its default value"
	notForKoperator = "it configures something that the new cluster does not have"
	ownProbes       = "Koperator has its own probes: podTemplate can change them"
	ownBudgets      = "Koperator's disruption budgets allow an eviction only when it is safe: see docs/rolling-restarts.md"
	ownGracePeriod  = "Pods get over five minutes to stop: set it in podTemplate for another period"
	ownImage        = "Koperator runs apache/kafka; spec.image takes another image with the same layout"
	noZooKeeper     = "Kafka 4 has no ZooKeeper"
	mayHaveSecrets  = "it can contain secrets: add what you need to podTemplate"
	notInPods       = "the new Pods lack it: add it to podTemplate if they need it"
	notOnObjects    = "the new objects lack it: add it to spec.commonMetadata if they need it"
	notOnService    = "the new Service lacks it: set it in external.serviceTemplate if it is needed"
	mayKeepPrivate  = "it may keep the load balancer off the internet: add it to the listener's external.service"
	newNodePorts    = "the new Service gets other node ports: fix them in external.serviceTemplate, as spec.ports[].nodePort. Only adopt keeps the old Services"
	newAddresses    = "clients get new addresses: set external.domain or external.brokers. Only adopt keeps the old ones, as direct: see docs/adoption.md#external-clients"
	ownCertificate  = "the listener presents a certificate from the new CA: name one that covers the new addresses in tls.certificate"
	lostPlacement   = "Pods may share a worker node or a zone: add the rule to podTemplate, with the labels of the new Pods"
	lostRules       = "metrics get other names, so alerts on the old ones never fire: put JMX exporter rules into spec.metrics.rules, and see " + dashboardsPage
	volumesStay     = "volumes outlive the cluster, unless you set spec.volumeDeletionPolicy"
	newVolumes      = "the new PVCs get new volumes from their StorageClass. Only adopt keeps existing ones: see docs/adoption.md"
	dashboardsPage  = "docs/monitoring.md#existing-dashboards-and-alerts"
)

// securityRows covers the security contexts of the Kafka Pods and containers.
func securityRows(contexts string) []row {
	return []row{
		{Harmless, "the new Pods meet the restricted Pod Security Standard", keys(contexts + `.{enabled, runAsNonRoot, readOnlyRootFilesystem,
			capabilities.drop, fsGroupChangePolicy} ` + contexts + `.{allowPrivilegeEscalation=false, privileged=false, seccompProfile.type=RuntimeDefault,
			{runAsUser, runAsGroup, fsGroup}=1001}`)},
		{LeftOut, "Kafka runs without privileges, as user and group 1000: podTemplate can change that", keys(contexts + `.{runAsUser, runAsGroup, fsGroup,
			supplementalGroups, sysctls, allowPrivilegeEscalation, privileged, capabilities.add}`)},
		{Risk, "the new Pods may be less confined: add it to a securityContext in podTemplate", keys(contexts)},
	}
}
