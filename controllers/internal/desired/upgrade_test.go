package desired

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// storedByV080 returns a node's ConfigMap and the intent on its Pod, from the golden files of v0.8.0. They must never be updated.
func storedByV080(t *testing.T, name string, id int32) (data map[string]string, intent string) {
	t.Helper()
	prefix := fmt.Sprintf("testdata/v0.8.0/%s-%d-", name, id)
	pod, err := os.ReadFile(prefix + "pod.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.ReadFile(prefix + "server.properties")
	if err != nil {
		t.Fatal(err)
	}
	var marked struct {
		Metadata struct{ Annotations map[string]string }
	}
	if err := yaml.Unmarshal(pod, &marked); err != nil {
		t.Fatal(err)
	}
	stored, err := yaml.YAMLToJSON(pod)
	if err != nil {
		t.Fatal(err)
	}
	return map[string]string{PodKey: string(stored), PropertiesKey: string(file)}, marked.Metadata.Annotations[v1beta1.AnnotationIntent]
}

// A node that returns as it was gets today's Pod, and so needs no second restart.
func TestConfigMapOfV080Opens(t *testing.T) {
	for name, id := range map[string]int32{"metrics": 0, "plugins": 100, "sample": 101} {
		data, hash := storedByV080(t, name, id)
		if stored, err := ReadIntent(data); err != nil || stored.Hash() != hash {
			t.Errorf("%s: the ConfigMap no longer describes its Pod: %v", name, err)
		}
		upgraded, wasOutdated := Upgrade(data)
		have, err := ReadIntent(upgraded)
		if err != nil || !wasOutdated {
			t.Fatalf("%s: outdated: %t, %v", name, wasOutdated, err)
		}
		kc := readCluster(t, name)
		kc.Spec.RackAwareness = &v1beta1.RackAwareness{Enabled: new(name == "sample"), FollowerFetching: new(false)} // as in v0.8.0
		if want := intentOf(t, kc, id); have.Hash() != want.Hash() {
			t.Errorf("%s: the upgraded node still differs in %v", name, Changes(have, want))
		}
		if _, isStillOutdated := Upgrade(upgraded); isStillOutdated {
			t.Errorf("%s: it is upgraded twice", name)
		}
	}
}

func TestThePlainRevisionOfV080LeavesThePod(t *testing.T) {
	const heap = `{"name":"KAFKA_HEAP_OPTS"`
	data, _ := storedByV080(t, "sample", 101)
	want, _ := Upgrade(data)
	data[PodKey] = strings.Replace(data[PodKey], heap, `{"name":"PLAIN_USERS_REVISION","value":"2"},`+heap, 1)
	if got, _ := Upgrade(data); !strings.Contains(data[PodKey], "PLAIN_USERS") || got[PodKey] != want[PodKey] {
		t.Errorf("a node that returns as it was would restart again: %s", got[PodKey])
	}
}

// What a user has written counts in full, even if it looks like one of Koperator's defaults.
func TestIntentKeepsWhatTheUserChose(t *testing.T) {
	const addresses = "orders-100.orders-brokers.shop.svc:9091,orders-bootstrap.shop.svc:9091"
	kc := readCluster(t, "cruise-control")
	kc.Spec.Image, kc.Spec.Config = "docker.io/apache/kafka:4.3.1", v1beta1.Config{reporterServers: addresses}
	kc.Spec.CruiseControl.MetricsReporter = &v1beta1.MetricsReporter{Enabled: new(false)}
	intent := intentOf(t, kc, 100)
	if image, servers := flatten(intent.pod)[imagePath], intent.properties[reporterServers]; image != kc.Spec.Image || servers != addresses {
		t.Errorf("got %s and %s", image, servers)
	}
}
