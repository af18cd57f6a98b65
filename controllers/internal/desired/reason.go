package desired

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/serverproperties"
)

// Paths of fields in a Pod whose changes are described in their own words.
const (
	kafkaPath  = "spec.containers[" + KafkaContainer + "]."
	imagePath  = kafkaPath + "image"
	scriptPath = kafkaPath + "command[2]"

	versionPath = "metadata.labels." + v1beta1.LabelVersion
)

const (
	longestValue  = 100 // worth showing in full
	longestReason = 500 // status has room for twice that
)

var (
	mountPath = regexp.MustCompile(`^spec\.containers\[kafka\]\.volumeMounts\[([^\]]*)\]\.mountPath$`)
	// publicPath are fields that have no secret. Variables, JVM options, arguments, headers and annotations can have one.
	publicPath = regexp.MustCompile(`^(?:metadata\.labels|spec\.nodeSelector)\.|^spec\.\w+$|\]\.(?:resources\.|image|ports\[|\w+Probe\.\w+$)|\.claimName$|` +
		`\.env\[(?:KAFKA_HEAP_OPTS|` + clusterIDVariable + `)\]`)
	// schedulingPath are fields that decide where a Pod can run. Labels count, because the affinities of Pods select them.
	schedulingPath = regexp.MustCompile(`^metadata\.labels\.|\.hostPort$|\]\.(?:resources|persistentVolumeClaim|ephemeral)\.|` +
		`^spec\.(?:affinity|nodeSelector|tolerations|topologySpreadConstraints|priority|preemptionPolicy|schedul|runtimeClassName|hostNetwork|resource|overhead)`)
)

// AffectsScheduling reports whether one of the Changes can affect where a Pod is scheduled.
func AffectsScheduling(change string) bool {
	return change != versionPath && schedulingPath.MatchString(change)
}

// Changes names everything that differs between the intent of a node's Pod and its current intent, without values. Nodes that get the
// same change have a name in common.
func Changes(have, want *Intent) []string {
	var names []string
	for _, c := range slices.Concat(serverproperties.Diff(have.properties, want.properties), serverproperties.Diff(flatten(have.pod), flatten(want.pod))) {
		names = append(names, c.Key)
	}
	return names
}

// UpgradeReason is the RestartReason of a node whose ConfigMap an earlier version has stored.
const UpgradeReason = "the upgrade of Koperator changes its Pod"

// RestartReason describes the first difference between the intent of a node's Pod and its current intent, in this order:
// image, plugins, volumes, properties, other fields. It returns "" if there is none. If the old intent is unknown (have is nil), that
// is the reason. Values that may be secret are never included.
func RestartReason(have, want *Intent) string {
	reason := []rune(firstDifference(have, want))
	if len(reason) > longestReason {
		return string(reason[:longestReason]) + "..."
	}
	return string(reason)
}

func firstDifference(have, want *Intent) string {
	if have == nil {
		return "the configuration that its Pod was created from is unknown"
	}
	changes := serverproperties.Diff(flatten(have.pod), flatten(want.pod))
	for _, reason := range []func([]serverproperties.Change) string{imageReason, pluginReason, volumeReason} {
		if found := reason(changes); found != "" {
			return found
		}
	}
	if properties := serverproperties.Diff(have.properties, want.properties); len(properties) > 0 {
		return properties[0].String()
	}
	if len(changes) > 0 {
		return podReason(changes[0])
	}
	if have.Hash() != want.Hash() {
		return "its Pod changed"
	}
	return ""
}

func imageReason(changes []serverproperties.Change) string {
	for _, c := range changes {
		if c.Key == imagePath {
			return fmt.Sprintf("image: %s -> %s", c.Have, c.Want)
		}
	}
	return ""
}

func volumeReason(changes []serverproperties.Change) string {
	for _, c := range changes {
		path := mountPath.FindStringSubmatch(c.Key)
		if path != nil && path[1] == podPath {
			return "rack " + verb(c)
		}
		if path != nil {
			return fmt.Sprintf("volume %s %s", strings.TrimPrefix(path[1], cluster.VolumePath("")), verb(c))
		}
	}
	return ""
}

// podReason describes any other difference by its path in the Pod.
func podReason(c serverproperties.Change) string {
	path := strings.TrimPrefix(c.Key, kafkaPath)
	switch {
	case c.Key == scriptPath:
		return "its command changed"
	case c.Key == versionPath:
		return fmt.Sprintf("version: %s -> %s", c.Have, c.Want)
	case c.Have == "" || c.Want == "" || !isShowable(c):
		return path + " " + verb(c)
	}
	return fmt.Sprintf("%s: %s -> %s", path, c.Have, c.Want)
}

// isShowable reports whether both values are short and cannot be secret.
func isShowable(c serverproperties.Change) bool {
	return publicPath.MatchString(c.Key) && len(c.Have)+len(c.Want) <= longestValue
}

func verb(c serverproperties.Change) string {
	switch {
	case c.Have == "":
		return "added"
	case c.Want == "":
		return "removed"
	}
	return "changed"
}

// flatten turns a JSON tree into values by path. List elements are identified by name, as in spec.containers[kafka].image.
func flatten(tree map[string]any) map[string]string {
	flat := map[string]string{}
	flattenInto(flat, "", tree)
	return flat
}

func flattenInto(flat map[string]string, path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for field, child := range v {
			flattenInto(flat, join(path, field), child)
		}
	case []any:
		for i, child := range v {
			flattenInto(flat, fmt.Sprintf("%s[%s]", path, elementName(i, child)), child)
		}
	default:
		flat[path] = fmt.Sprint(v)
	}
}

func join(path, field string) string {
	if path == "" {
		return field
	}
	return path + "." + field
}

// elementName returns the name by which Kubernetes merges a list element, or its index.
func elementName(index int, element any) string {
	fields, _ := element.(map[string]any)
	for _, key := range []string{"mountPath", "name"} {
		if name, ok := fields[key].(string); ok {
			return name
		}
	}
	return fmt.Sprint(index)
}
