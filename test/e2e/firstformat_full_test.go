//go:build e2e && full

package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/pki"
)

// The metadata volume is not the first by name, and its PVC's name differs from its path.
const firstFormatCluster = `
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata: {name: orders}
spec:
  version: %s
  image: %s
  volumeDeletionPolicy: Delete
  dynamicConfig: {log.retention.ms: "-1", log.cleanup.policy: delete}
  brokerGroups:
  - name: combined
    roles: [controller, broker]
    storage: [{path: /var/lib/kafka/SSD_1.a, size: 256Mi}, {path: /var/lib/kafka/hdd, size: 256Mi}]
    resources: {requests: {cpu: 50m, memory: 400Mi}}
    jvm: %s
  brokers:
  - {id: 0, group: combined, dynamicConfig: {message.max.bytes: "2000000"}}
  listeners:
  - {name: internal, port: 9093}
`

const firstFormatInstallation = `
resources: [crd, rbac/broker-manager, manager/broker-manager]
images: [{name: koperator/broker-manager, newName: localhost/broker-manager, newTag: first-format}]
`

// TestFirstFormat follows CHANGELOG.md with a cluster that the broker-manager of commit c01fb40 has created. It replaces the CRDs,
// so it must run alone.
func TestFirstFormat(t *testing.T) {
	needLocalCluster(t)
	t.Cleanup(func() { // after the namespace's cleanup, which may need the old broker-manager
		if t.Failed() && !settings.keep {
			upgradeKoperator(t)
		}
	})
	c := &testCluster{name: "orders", namespace: newNamespace(t)}
	page := manualPage{"../CHANGELOG.md", t.TempDir(), c.namespace}
	mustKubectl(t, "delete", "networkpolicy", lockedDown(c.namespace).Name, "-n", c.namespace) // that commit has no egress policies
	installFirstFormat(t)
	page.write(t, "first.yaml", fmt.Sprintf(firstFormatCluster, settings.oldVersion, settings.oldImage, smallJVM(t)))
	mustKubectl(t, "apply", "-n", c.namespace, "-f", filepath.Join(page.dir, "first.yaml"))
	c.waitCondition(t, v1beta1.ConditionReady, patienceOfStart)

	app := c.certificateWithoutUser(t)
	cl := app.client(t)
	spreadTopic(t, cl, invoiceTopic, invoicePartitions, 1)
	app.writeInvoices(t, 0, 600)
	app.readInvoices(t, invoiceGroup, 0, 600)
	app.writeInvoices(t, 600, 1000)
	for path, dir := range logDirs(t, cl, 0) {
		if len(dir.Topics[invoiceTopic]) == 0 {
			t.Fatalf("%s has no invoices, so its loss would go unnoticed", path)
		}
	}
	if _, err := kadm.NewClient(cl).AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "log.roll.ms", Value: new("7200000")}}); err != nil {
		t.Fatal(err)
	}
	config := map[string]string{"log.retention.ms": "-1", "message.max.bytes": "2000000", "log.roll.ms": "7200000"}
	app.waitConfig(t, config)
	clusterID, claims := kafkaClusterID(t, cl), c.claims(t)

	c.upgradeTooEarly(t, page)
	app.waitConfig(t, config)
	app.writeInvoices(t, 1000, 1100)
	installFirstFormat(t)

	page.follow(t, "migrate old.yaml")
	page.follow(t, "delete kc orders")
	upgradeKoperator(t)
	page.follow(t, "apply -f new.yaml")
	waitFor(t, patienceOfStart, "the transition ACLs", func(context.Context) (string, bool) {
		kc := c.mustGet(t)
		return describe(kc), isReady(kc) && conditionOf(kc, v1beta1.ConditionAuthorizationEnforced).Reason == "EverybodyAllowed"
	})
	page.follow(t, `"finalized": true`)
	c.waitReady(t, patience)

	app.writeInvoices(t, 1100, 1200)
	app.readInvoices(t, invoiceGroup, 600, 1200)
	app.readInvoices(t, "billing.audit", 0, 1200)
	app.waitConfig(t, config)
	if id, now := kafkaClusterID(t, cl), c.claims(t); id != clusterID || !maps.Equal(now, claims) {
		t.Errorf("got cluster %s on %v, want %s on %v", id, now, clusterID, claims)
	}

	// The spec is in charge of the old dynamic properties, and the client got in only by the transition ACLs.
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes[0].Config["message.max.bytes"] = "3000000" })
	app.waitConfig(t, map[string]string{"message.max.bytes": "3000000"})
	mustKubectl(t, "patch", "kc", c.name, "-n", c.namespace, "--type=merge", `--patch={"spec": {"authorization": {"removeTransitionRules": true}}}`)
	waitRefused(t, cl, invoiceTopic)
}

// upgradeTooEarly upgrades Koperator while the old KafkaCluster is still stored, and requires that nothing happens to it.
func (c *testCluster) upgradeTooEarly(t *testing.T, page manualPage) {
	t.Helper()
	objects := func() string {
		return mustKubectl(t, "get", "pods,pvc,secrets,configmaps,services,networkpolicies", "-n", c.namespace,
			"-o=custom-columns=NAME:.metadata.name,VERSION:.metadata.resourceVersion")
	}
	defer func() {
		if t.Failed() && !settings.keep {
			collect(t, c.namespace)
			installFirstFormat(t) // only the old broker-manager can delete this cluster
		}
	}()
	before := objects()
	// The old broker-manager meets the new CRDs while the new image is pulled: see config/crd/first_format.yaml.
	mustKubectl(t, "apply", "-k", "config/crd")
	waitFor(t, patience, "the old broker-manager to reject the pruned spec", func(ctx context.Context) (string, bool) {
		leader, err := managerPod(ctx)
		if err != nil {
			return err.Error(), false
		}
		log := mustKubectl(t, "logs", "-n", managerNamespace, leader.Name)
		return lastLines(log, 1), strings.Contains(log, "cannot unmarshal")
	})
	mustKubectl(t, "annotate", "serviceaccount", "--all", "-n", c.namespace, "e2e.koperator.dev/reconcile=now")
	upgradeKoperator(t)
	c.waitEvent(t, "the first format", func(e *eventsv1.Event) bool { return e.Reason == "FirstFormat" })
	page.write(t, "early.yaml", plugin(t, "migrate", "--accept-risks", filepath.Join(page.dir, "first.yaml")))
	if _, err := kubectl(t.Context(), "apply", "-n", c.namespace, "-f", filepath.Join(page.dir, "early.yaml")); err == nil {
		t.Fatal("the converted manifest was accepted over the old one")
	}
	holds(t, 10*time.Second, "that the old cluster is untouched", func(context.Context) (string, bool) {
		now := objects()
		return "\n" + before + now, now == before
	})
}

// installFirstFormat installs the CRDs and the broker-manager of commit c01fb40, which the Makefile has unpacked.
func installFirstFormat(t *testing.T) {
	t.Helper()
	dir := filepath.Join(settings.root, "bin", "first-format", "config")
	if err := os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte(firstFormatInstallation), 0o644); err != nil {
		t.Fatal(err)
	}
	mustKubectl(t, "delete", "deployment", "--ignore-not-found", "-n", managerNamespace, envoyManager, cruiseControlManager)
	mustKubectl(t, "apply", "-k", dir)
	waitFor(t, patience, "the old broker-manager", managerLeads)
}

func upgradeKoperator(t *testing.T) {
	t.Helper()
	if err := installPrograms(); err != nil {
		t.Fatal(err)
	}
}

// certificateWithoutUser issues a client certificate from the cluster's CA, as people did before there were KafkaUsers.
func (c *testCluster) certificateWithoutUser(t *testing.T) binding {
	t.Helper()
	secret := &corev1.Secret{}
	if err := kube.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: c.name + "-ca"}, secret); err != nil {
		t.Fatal(err)
	}
	ca, err := pki.ParseAuthority(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := ca.Issue(pki.Request{CommonName: "billing", Client: true}, time.Now(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return binding{"bootstrapServers": []byte(c.bootstrap()), "ca.crt": ca.CertificatePEM, "tls.crt": leaf.CertificatePEM, "tls.key": leaf.KeyPEM}
}

// waitConfig waits until properties are in effect on broker 0.
func (b binding) waitConfig(t *testing.T, config map[string]string) {
	t.Helper()
	cl := b.client(t)
	defer cl.Close()
	for key, want := range config {
		waitFor(t, patience, key+" to be "+want, func(ctx context.Context) (string, bool) {
			value, err := tryBrokerConfig(ctx, cl, 0, key)
			return fmt.Sprintf("%q (%v)", value, err), value == want
		})
	}
}
