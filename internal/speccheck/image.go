package speccheck

import (
	"fmt"
	"path"
	"regexp"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// releaseTag matches kafka:4.3.1-r2, kafka:2.13-4.3.1 and any:1.2.0-kafka-4.3.1. Other numbers, as in cp-kafka:8.0.0 or platform:4.1.0,
// are a vendor's own.
var releaseTag = regexp.MustCompile(`^(?:.*:.*kafka[-_]?|[^:]*kafka[^:]*:)(?:v|2[.]1[23]-)?([34][.][0-9]+(?:[.][0-9]+)?)`)

// ReleaseIn returns the Kafka release in an image. That is the declared version, unless the tag contradicts it.
func ReleaseIn(image, declared string) string {
	name, _, _ := strings.Cut(path.Base(image), "@")
	if strings.HasSuffix(name, ":"+declared) { // the usual case, for each node in each pass
		return declared
	}
	found := releaseTag.FindStringSubmatch(name)
	if found == nil || strings.HasPrefix(declared+".", found[1]+".") {
		return declared
	}
	return found[1]
}

func imageWarnings(spec *v1beta1.KafkaClusterSpec) []string {
	release := ReleaseIn(spec.Image, spec.Version)
	return when(release != spec.Version, fmt.Sprintf("spec.image is tagged as Kafka %s, but spec.version is %s: change both together", release, spec.Version))
}
