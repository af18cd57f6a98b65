package report

import (
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestAivenPluginOnKafka44IsWarnedOf(t *testing.T) {
	aiven := &v1beta1.TieredStorage{ClassName: "io.aiven.kafka.tieredstorage.RemoteStorageManager"}
	for _, test := range []struct {
		version string
		tiered  *v1beta1.TieredStorage
		want    bool
	}{
		{"4.4.0", aiven, true},
		{"4.10.0", aiven, true},
		{"4.3.1", aiven, false},
		{"4.4.0", &v1beta1.TieredStorage{ClassName: "com.example.Storage"}, false},
		{"4.4.0", nil, false},
	} {
		c := withListener(v1beta1.Listener{Name: "internal", Port: 9093})
		c.Resource.Spec.Version, c.Resource.Spec.TieredStorage = test.version, test.tiered
		if got := strings.Join(Warnings(c), "; "); strings.Contains(got, "Aiven's plugin") != test.want {
			t.Errorf("Kafka %s with %+v: warnings %q", test.version, test.tiered, got)
		}
	}
}
