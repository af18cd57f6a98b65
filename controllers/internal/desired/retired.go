package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

const retiredScript = `for retired in $RETIRED_VOTERS; do
  if grep -Fqsx "directory.id=$retired" /var/lib/kafka/*/kafka-logs/meta.properties; then
    echo "koperator: a quorum recovery has replaced this volume, which could form a second quorum: delete its PVC and this Pod"
    exit 65
  fi
done
`

// RefuseRetired keeps a controller from starting on a directory that a quorum recovery has replaced. Two of them would be a majority of
// the previous voter set. Like Guard, it is not part of the intent.
func RefuseRetired(pod *corev1.Pod, directories []string) {
	if len(directories) == 0 || !HasStartScript(pod) {
		return
	}
	kafka := KafkaOf(pod)
	kafka.Command[2] = retiredScript + kafka.Command[2]
	kafka.Env = append(kafka.Env, corev1.EnvVar{Name: "RETIRED_VOTERS", Value: strings.Join(directories, " ")})
}
