package speccheck

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// fault is a bug with which Kafka's brokers lose data.
type fault struct {
	issue, effect string
	// since is the first release of Kafka 4 that has it. All have it from there until fixedIn.
	since, fixedIn string
	appliesTo      func(*v1beta1.KafkaClusterSpec) bool
}

// faults has only those with a released fix, in the order of their fixes. docs/supported-versions.md lists them, too.
var faults = []fault{
	{issue: "KAFKA-18991", since: "4.0.0", fixedIn: "4.0.1", appliesTo: always, effect: "remove committed records from a follower"},
	{issue: "KAFKA-20732", since: "4.0.0", fixedIn: "4.3.2", appliesTo: isTiered, effect: "delete tiered records that are within retention.bytes"},
}

func always(*v1beta1.KafkaClusterSpec) bool { return true }

func isTiered(spec *v1beta1.KafkaClusterSpec) bool {
	return spec.TieredStorage != nil || slices.ContainsFunc(levelsOf(spec), func(l *v1beta1.NodeTemplate) bool {
		return strings.EqualFold(strings.TrimSpace(string(l.Config["remote.log.storage.system.enable"])), "true")
	})
}

// faultIn returns the fault whose fix also ends the others that a release has with this spec. An image tag such as 4.3 has none, because it
// does not name the patch release.
func faultIn(release string, spec *v1beta1.KafkaClusterSpec) (fault, bool) {
	parsed, err := version.ParseSemantic(release)
	if err != nil {
		return fault{}, false
	}
	for _, f := range slices.Backward(faults) {
		isAffected := parsed.AtLeast(version.MustParseSemantic(f.since)) && parsed.LessThan(version.MustParseSemantic(f.fixedIn))
		if isAffected && f.appliesTo(spec) {
			return f, true
		}
	}
	return fault{}, false
}

func (f fault) describe(release string) string {
	return fmt.Sprintf("Kafka %s can %s (%s)", release, f.effect, f.issue)
}

// FixedRelease returns the release to run instead of spec.version, and why. Both are empty unless spec.version is known to lose data.
func FixedRelease(spec *v1beta1.KafkaClusterSpec) (release, why string) {
	f, exists := faultIn(spec.Version, spec)
	if !exists {
		return "", ""
	}
	return f.fixedIn, f.describe(spec.Version)
}

// DataLossWarnings warn of a release that is known to lose data: the one in the spec, or else one of those that nodes still run.
func DataLossWarnings(spec *v1beta1.KafkaClusterSpec, running []string) []string {
	wanted := ReleaseIn(spec.Image, spec.Version)
	if f, exists := faultIn(wanted, spec); exists {
		fields := "spec.version"
		if spec.Image != "" {
			fields = "spec.version and spec.image"
		}
		return []string{fmt.Sprintf("%s: set %s to %s", f.describe(wanted), fields, f.fixedIn)}
	}
	for _, release := range running {
		if f, exists := faultIn(release, spec); exists {
			return []string{fmt.Sprintf("%s, and nodes still run it: let them restart with %s", f.describe(release), wanted)}
		}
	}
	return nil
}
