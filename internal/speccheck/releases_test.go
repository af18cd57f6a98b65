package speccheck

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestDataLossWarnings(t *testing.T) {
	const tiered = " can delete tiered records that are within retention.bytes (KAFKA-20732)"
	for _, test := range []struct{ spec, running, want string }{
		{spec: `{version: 4.3.1}`, running: "4.3.1"},
		{spec: `{version: 4.3.1, tieredStorage: {}}`, want: "Kafka 4.3.1" + tiered + ": set spec.version to 4.3.2"},
		{spec: `{version: 4.2.2, tieredStorage: {}}`, want: "Kafka 4.2.2" + tiered + ": set spec.version to 4.3.2"},
		{spec: `{version: 4.3.2, tieredStorage: {}}`, running: "4.3.2"},
		{spec: `{version: 4.3.10, tieredStorage: {}}`},
		{spec: `{version: 4.4.0, tieredStorage: {}}`},
		{spec: `{version: 4.3.0, nodeGroups: [{config: {remote.log.storage.system.enable: "True"}}]}`, want: "Kafka 4.3.0" + tiered + ": set spec.version to 4.3.2"},
		{spec: `{version: 4.3.0, config: {remote.log.storage.system.enable: "false"}}`},
		{spec: `{version: 4.3.2, image: "kafka:4.3.1", tieredStorage: {}}`, want: "Kafka 4.3.1" + tiered + ": set spec.version and spec.image to 4.3.2"},
		{spec: `{version: 4.3.2, image: "kafka:4.3", tieredStorage: {}}`},
		{spec: `{version: 4.4.0, tieredStorage: {}}`, running: "4.4.0 4.3.1", want: "Kafka 4.3.1" + tiered + ", and nodes still run it: let them restart with 4.4.0"},
		{spec: `{version: 4.0.0}`, want: "Kafka 4.0.0 can remove committed records from a follower (KAFKA-18991): set spec.version to 4.0.1"},
		{spec: `{version: 4.0.0, tieredStorage: {}}`, want: "Kafka 4.0.0" + tiered + ": set spec.version to 4.3.2"},
		{spec: `{version: 4.0.1}`},
	} {
		spec := &v1beta1.KafkaClusterSpec{}
		if err := yaml.UnmarshalStrict([]byte(test.spec), spec); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(DataLossWarnings(spec, strings.Fields(test.running)), "; "); got != test.want {
			t.Errorf("%s, running %q: got %q, want %q", test.spec, test.running, got, test.want)
		}
	}
}

// withEveryFeature is a spec to which all faults apply.
var withEveryFeature = &v1beta1.KafkaClusterSpec{TieredStorage: &v1beta1.TieredStorage{}}

func TestManualListsEveryFault(t *testing.T) {
	page, err := os.ReadFile("../../docs/supported-versions.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range faults {
		row := fmt.Sprintf(`(?m)^\| %s .*%s.*%s.* \| %s \|$`, f.since, regexp.QuoteMeta(f.effect), f.issue, f.fixedIn)
		if !regexp.MustCompile(row).Match(page) {
			t.Errorf("no row matches %s", row)
		}
	}
}

// advice finds the releases that a reader would copy or choose.
var advice = regexp.MustCompile(`(?:\bversion: "?|apache/kafka:|--kafka-version[ =]|\b(?:[Uu]se|[Cc]hoose|[Rr]un|run those on) Kafka )(4\.\d+\.\d+)`)

func TestNoFaultyReleaseIsRecommended(t *testing.T) {
	found := 0
	check := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		for _, match := range advice.FindAllStringSubmatch(string(text), -1) {
			found++
			if f, exists := faultIn(match[1], withEveryFeature); exists {
				t.Errorf("%s has %q, but %s", path, match[0], f.describe(match[1]))
			}
		}
		return err
	}
	for _, root := range []string{"README.md", "docs", "config/samples", "config/migration"} {
		if err := filepath.WalkDir(filepath.Join("../..", root), check); err != nil {
			t.Fatal(err)
		}
	}
	if found == 0 {
		t.Error("no release was found")
	}
}
