package kafkauser

import (
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestHostnamesAreVerifiedUnlessTheyAreWorkerNodes(t *testing.T) {
	for _, c := range []struct {
		host, ca string
		verifies bool
	}{{"a.example.com", "private", true}, {"", "private", false}, {"", "", true}} {
		kc := &v1beta1.KafkaCluster{}
		kc.Spec.Listeners = []v1beta1.Listener{{Name: "a", Direct: &v1beta1.DirectAccess{Bootstrap: "b:1", Brokers: []v1beta1.DirectAddress{{Host: c.host}}}}}
		e, problem := endpointOf(&v1beta1.KafkaUser{}, kc, map[string][]byte{"a": []byte(c.ca)})
		text := clientProperties("shop", credentials{}, e)
		if strings.Contains(text, "ssl.endpoint.identification.algorithm=\n") == c.verifies || !strings.Contains(text, "bootstrap.servers=b:1") {
			t.Errorf("%+v: %s\n%s", c, problem, text)
		}
	}
}
