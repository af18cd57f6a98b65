package desired

import (
	"cmp"
	"os/exec"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestNewPodClosesJMXUnlessTheUserOpensIt(t *testing.T) {
	const kafkasDefault = "Kafka's default"
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{
		Name: KafkaContainer, Command: []string{"sh", "-c", `sh -c 'printf %s "$KAFKA_JMX_OPTS"' # ` + firstFormat},
	}}}}
	Tune(pod, false)
	withEachShell(t, func(t *testing.T, sh shell) {
		for variable, want := range map[string]string{
			"KAFKA_OPTS=-Da=b":     " ",
			"JMX_PORT=":            " ",
			"KAFKA_JMX_OPTS=-Da=b": "-Da=b",
			"JMX_PORT=9999":        kafkasDefault,
			"KAFKA_JVM_PERFORMANCE_OPTS=-Dcom.sun.management.jmxremote.port=9999": kafkasDefault,
		} {
			start := exec.CommandContext(t.Context(), sh.program, KafkaOf(pod).Command[1:]...)
			start.Env = []string{"PATH=" + sh.path, variable}
			options, err := start.CombinedOutput()
			if got := cmp.Or(string(options), kafkasDefault); err != nil || got != want {
				t.Errorf("with %s, the options are %q, want %q: %v", variable, got, want, err)
			}
		}
	})
}
