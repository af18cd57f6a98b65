package admission

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/podtemplate"
)

// A PVC that returns does not have the annotation itself.
func TestRetiredVoterDoesNotStart(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	c.PVC(100, "a").Annotations[v1beta1.AnnotationRetiredVoters] = "first second"
	s := c.Snapshot()
	checker := Checker{API: &kube.API{Cluster: s.Resource}, Inventory: s.Cluster, Namespace: func() (podtemplate.Namespace, error) { return podtemplate.Namespace{}, nil }}
	pod, err := checker.Render(s.Node(0), s.Node(0).Wanted.Pod)
	if err != nil {
		t.Fatal(err)
	}
	kafka := desired.KafkaOf(pod)
	for directory, isRetired := range map[string]bool{"second": true, "third": false} {
		root := t.TempDir()
		inRoot := strings.NewReplacer("/var/lib/kafka", root, "/opt/", root+"/opt/", "/etc/", root+"/etc/", "/run/", root+"/run/").Replace
		logDir := root + "/metadata/kafka-logs"
		if err := errors.Join(os.MkdirAll(logDir, 0o755), os.WriteFile(logDir+"/meta.properties", []byte("directory.id="+directory+"\n"), 0o644)); err != nil {
			t.Fatal(err)
		}
		start := exec.Command("sh", "-c", inRoot(kafka.Command[2]))
		for _, variable := range kafka.Env {
			if variable.Name == "RETIRED_VOTERS" {
				start.Env = append(os.Environ(), variable.Name+"="+variable.Value)
			}
		}
		out, _ := start.CombinedOutput() // there is no Kafka to start
		if isRefused := start.ProcessState.ExitCode() == 65 && strings.Contains(string(out), "second quorum"); isRefused != isRetired {
			t.Errorf("directory %s: %s\n%s", directory, start.ProcessState, out)
		}
	}
}
