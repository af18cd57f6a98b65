//go:build e2e && full

package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// beforeBackup is what TestBackup tells TestRestore. Only the checks use it, not the restore.
type beforeBackup struct {
	Kubernetes, ClusterID, Namespace, Team string
	Certificate, Password                  binding
}

func backupDir() string { return filepath.Join(settings.root, "bin", "e2e-backup") }

// TestBackup follows docs/restore.md, and leaves the backup for TestRestore. They are two tests because a test process lives in the
// network of one local cluster.
func TestBackup(t *testing.T) {
	needLocalCluster(t)
	if err := errors.Join(os.RemoveAll(backupDir()), os.MkdirAll(backupDir(), 0o700)); err != nil {
		t.Fatal(err)
	}
	before := beforeBackup{Kubernetes: kubernetesUID(t), Namespace: newNamespace(t), Team: newNamespace(t)}
	kc := alone(newCluster("orders", before.Namespace, []int32{0}, []int32{100}))
	kc.Spec.Listeners = append(kc.Spec.Listeners, scramListener())
	kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"billing."}}}
	kc.Spec.VolumeDeletionPolicy = "Delete" // gives the PVCs and the CA an owner, which the new Kubernetes does not have
	c := start(t, kc)
	c.createTopic(t, invoiceTopic, v1beta1.KafkaTopicSpec{Partitions: invoicePartitions})
	before.ClusterID = kafkaClusterID(t, c.dial(t))
	before.Certificate = c.invoiceUser(t, c.namespace, v1beta1.AuthenticationTLS)
	before.Password = c.invoiceUser(t, before.Team, v1beta1.AuthenticationSCRAM)
	before.Certificate.writeInvoices(t, 0, 600)
	before.Password.readInvoices(t, invoiceGroup, 0, 600)
	before.Certificate.writeInvoices(t, 600, 1000)

	page := manualPage{"restore.md", backupDir(), c.namespace}
	page.follow(t, `"stopped": true`)
	page.follow(t, "save()")
	// The export covers all namespaces, and the page says to remove what belongs to other clusters.
	ours := fmt.Sprintf("select(.metadata.namespace | IN(%q, %q))", before.Namespace, before.Team)
	kept, err := run(t.Context(), "jq", ours, filepath.Join(page.dir, "topics-and-users.json"))
	if err != nil {
		t.Fatal(err)
	}
	page.write(t, "topics-and-users.json", kept)
	for pvc := range c.claims(t) {
		page.write(t, pvc+".tgz", c.onVolume(t, pvc, "tar --gzip --numeric-owner --create --sparse --exclude=.koperator-reserve .", ""))
	}
	facts, err := json.Marshal(before)
	if err != nil {
		t.Fatal(err)
	}
	page.write(t, "before.json", string(facts))
}

// TestRestore restores that backup into another Kubernetes, where clients continue with the credentials that they had.
func TestRestore(t *testing.T) {
	needLocalCluster(t)
	var before beforeBackup
	if err := json.Unmarshal([]byte(fileText(t, backupDir(), "before.json")), &before); err != nil {
		t.Fatal(err)
	}
	if before.Kubernetes == kubernetesUID(t) {
		t.Fatal("the backup was taken in this Kubernetes: run `make test-full PART=restore`")
	}
	c := &testCluster{name: "orders", namespace: namedNamespace(t, before.Namespace)}
	namedNamespace(t, before.Team)

	page := manualPage{"restore.md", backupDir(), c.namespace}
	page.follow(t, "create -f cluster.json")
	page.follow(t, "create -f pvcs.json")
	workers := strings.Fields(mustKubectl(t, "get", "nodes", "-o=jsonpath={.items[*].metadata.name}"))
	for i, pvc := range sorted(c.claims(t)) {
		// The scheduler would do this for a Pod that unpacks the archive.
		mustKubectl(t, "annotate", "pvc", pvc, "-n", c.namespace, "volume.kubernetes.io/selected-node="+workers[i])
		mustKubectl(t, "wait", "pvc", pvc, "-n", c.namespace, "--for=jsonpath={.status.phase}=Bound", "--timeout="+patience.String())
		c.onVolume(t, pvc, "tar --gzip --numeric-owner --extract", fileText(t, page.dir, pvc+".tgz"))
	}
	page.follow(t, `"stopped": null`)
	page.follow(t, "create -f topics-and-users.json")

	if id := kafkaClusterID(t, c.dial(t)); id != before.ClusterID {
		t.Errorf("the cluster ID is %s, want %s", id, before.ClusterID)
	}
	topic := &v1beta1.KafkaTopic{}
	topic.Name, topic.Namespace = invoiceTopic, c.namespace
	waitTopic(t, topic, patience)
	for namespace, old := range map[string]binding{c.namespace: before.Certificate, before.Team: before.Password} {
		// Replaced credentials would still work for a while.
		restored := invoiceCredentials(t, namespace)
		for key := range old {
			if !bytes.Equal(restored[key], old[key]) {
				t.Errorf("%s of the user in %s has changed", key, namespace)
			}
		}
	}
	before.Certificate.writeInvoices(t, 1000, 1200)
	before.Password.readInvoices(t, invoiceGroup, 600, 1200)
	before.Certificate.readInvoices(t, "billing.audit", 0, 1200)
	if err := before.Password.client(t).ProduceSync(t.Context(), &kgo.Record{Topic: "salaries"}).FirstErr(); !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("writing without an ACL: %v", err)
	}
}

func kubernetesUID(t *testing.T) string {
	t.Helper()
	return mustKubectl(t, "get", "namespace", "kube-system", "-o=jsonpath={.metadata.uid}")
}
