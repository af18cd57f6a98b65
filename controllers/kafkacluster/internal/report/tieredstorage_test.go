package report

import (
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestAivenPluginOnKafka44IsWarnedOf(t *testing.T) {
	aiven := &v1beta1.TieredStorage{ClassName: "io.aiven.kafka.tieredstorage.RemoteStorageManager"}
	from := func(plugin string) *v1beta1.TieredStorage {
		return &v1beta1.TieredStorage{ClassName: aiven.ClassName, Plugin: plugin}
	}
	plugins := []v1beta1.Plugin{
		{Name: "old", Image: "example.com/aiven:1.1.1"},
		{Name: "new", Image: "example.com:5000/aiven:1.2.1@sha256:00"},
		{Name: "unknown", Image: "example.com:5000/aiven"},
	}
	for _, test := range []struct {
		version string
		tiered  *v1beta1.TieredStorage
		want    bool
	}{
		{"4.4.0", aiven, true},
		{"4.10.0", aiven, true},
		{"4.4.0", from("old"), true},
		{"4.4.0", from("unknown"), true},
		{"4.4.0", from("new"), false},
		{"4.3.2", aiven, false},
		{"4.4.0", &v1beta1.TieredStorage{ClassName: "com.example.Storage"}, false},
		{"4.4.0", nil, false},
	} {
		c := withListener(v1beta1.Listener{Name: "internal", Port: 9093})
		c.Resource.Spec.Version, c.Resource.Spec.TieredStorage = test.version, test.tiered
		c.Resource.Spec.Plugins = plugins
		if got := strings.Join(Warnings(c), "; "); strings.Contains(got, "Aiven's plugin") != test.want {
			t.Errorf("Kafka %s with %+v: warnings %q", test.version, test.tiered, got)
		}
	}
}
