//go:build e2e && full

package e2e

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestConnectorSet copies a table to a topic and back to another table, from a tenant's namespace that denies all traffic by default.
func TestConnectorSet(t *testing.T) {
	needLocalCluster(t)
	tenant := newNamespace(t)
	b := newBusy(t, func(spec *v1beta1.KafkaClusterSpec) {
		selector := v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{corev1.LabelMetadataName: v1beta1.LabelValue(tenant)}}
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Selector: selector, Owns: []v1beta1.NamePrefix{"payments."}}}
	})
	p := startPipeline(t, b, tenant)
	for _, story := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"AWorkerIsKilled", p.workerIsKilled},
		{"AnEditTakesEffect", p.editTakesEffect},
		{"MistakesAreNamed", p.mistakesAreNamed},
		{"ThePasswordChanges", p.passwordChanges},
		{"KafkaRestarts", b.roll},
		{"TheDatabaseIsDown", p.databaseIsDown},
		{"ASinkHangs", p.sinkHangs},
		{"TheTableIsQuiet", p.tableIsQuiet},
		{"AWorkerPropertyIsWrong", p.workerPropertyIsWrong},
		{"OffsetsAreMovedBack", p.offsetsAreMovedBack},
		{"AnotherSetTakesOver", p.anotherSetTakesOver},
	} {
		isPassed := t.Run(story.name, func(t *testing.T) {
			story.run(t)
			p.requireEveryRow(t)
		})
		if !isPassed {
			return
		}
	}
	p.requireOneSnapshot(t)
	p.requireNoPassword(t)
	succeed(t, kube.Delete(t.Context(), p.set))
	t.Run("MirrorMaker", b.mirrorMakerCopies)
	b.clients.leave(t)
	b.ledger.verify(t, b.testCluster)
}

const (
	invoicesTopic = "payments.db.public.invoices"
	firstInvoices = 100

	copyingSink = `
name: copies
class: io.debezium.connector.jdbc.JdbcSinkConnector
config:
  topics: ` + invoicesTopic + `
  connection.url: jdbc:postgresql://` + outsideAddress + `/billing
  connection.username: cdc
  connection.password: ${secrets:billing-db:password}
  collection.name.format: copies
  insert.mode: upsert
  primary.key.mode: record_key
  consumer.override.metadata.max.age.ms: 5000`

	// workerEgress is that of docs/connect.md.
	workerEgress = `
metadata: {name: workers-egress}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: kafka-connect}
  policyTypes: [Egress]
  egress:
  - to:
    - podSelector: {matchLabels: {app.kubernetes.io/name: kafka-connect}}
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}
  - ports: [{port: 53, protocol: UDP}, {port: 53}, {port: 5432}]`
)

// pipeline is the sample set with a second worker and a sink, and a database that gets 20 rows a second.
type pipeline struct {
	*busy
	db        *postgres
	set       *v1beta1.KafkaConnectorSet
	passwords []string
	isQuiet   atomic.Bool
}

func startPipeline(t *testing.T, b *busy, namespace string) *pipeline {
	p := &pipeline{busy: b, db: startPostgres(t), set: &v1beta1.KafkaConnectorSet{}, passwords: []string{rand.Text()}}
	p.db.mustQuery(t, "postgres", "create database billing")
	p.db.mustQuery(t, "billing", fmt.Sprintf(`create role cdc login replication password '%s';
create table invoices (id bigserial primary key, amount int not null default random() * 1000);
create table copies (id bigint primary key, amount int);
grant select on invoices to cdc; grant all on copies to cdc;
create publication dbz_publication for table invoices;
insert into invoices select from generate_series(1, %d)`, p.passwords[0], firstInvoices))

	decodeSample(t, "kafkaconnectorset.yaml", namespace, p.set)
	b.runOnTestImage(t, p.set)
	spec := &p.set.Spec
	spec.Workers = new(int32(2))
	spec.GroupID = "payments.cdc"
	spec.Plugins = []v1beta1.Plugin{{Name: "postgres", Image: "localhost/debezium-postgres:test"}, {Name: "jdbc", Image: "localhost/debezium-jdbc:test"}}
	spec.Connectors[0].Config["database.hostname"] = outsideAddress
	spec.Connectors[0].Config["heartbeat.interval.ms"] = "5000"
	spec.Connectors = append(spec.Connectors, connectorOf(t, copyingSink))
	createAll(t, &corev1.Secret{ObjectMeta: p.named("billing-db"), StringData: map[string]string{"password": p.passwords[0]}}, p.set)
	t.Cleanup(func() { collectSet(t, p.set) })
	logSpeed(t, "the set was ready after %s", seconds(waitSetReady(t, p.set)))
	t.Log("\n" + mustKubectl(t, "get", "kopcs,pods,kafkausers", "-n", namespace))
	p.requireEveryRow(t)
	go func() {
		for t.Context().Err() == nil {
			if !p.isQuiet.Load() {
				_, _ = p.db.query(t.Context(), "billing", "insert into invoices select from generate_series(1, 10)") // it may be down
			}
			time.Sleep(500 * time.Millisecond)
		}
	}()
	return p
}

// runOnTestImage also lets the workers connect to Kafka and the database.
func (c *testCluster) runOnTestImage(t *testing.T, set *v1beta1.KafkaConnectorSet) {
	set.Spec.ClusterRef = v1beta1.NamespacedClusterReference{Name: c.name, Namespace: c.namespace}
	set.Spec.Version, set.Spec.Image = settings.version, settings.image
	isMirror := func(k v1beta1.Connector) bool { return strings.Contains(string(k.Class), ".connect.mirror.") }
	if slices.ContainsFunc(set.Spec.Connectors, isMirror) { // only the older image has MirrorMaker
		set.Spec.Version, set.Spec.Image = settings.oldVersion, settings.oldImage
	}
	set.Spec.JVM = &v1beta1.JVM{Heap: new(resource.MustParse("256Mi")), Options: smallNode().JVM.Options}
	egress := &networkingv1.NetworkPolicy{}
	succeed(t, yaml.UnmarshalStrict(fmt.Appendf(nil, workerEgress, c.namespace), egress))
	egress.Namespace = set.Namespace
	createAll(t, egress)
}

func connectorOf(t *testing.T, text string) (c v1beta1.Connector) {
	succeed(t, yaml.UnmarshalStrict([]byte(text), &c))
	return c
}

func (p *pipeline) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: p.set.Namespace, Name: name}
}

func workersOf(set *v1beta1.KafkaConnectorSet) labels.Set {
	return labels.Set{v1beta1.LabelConnectorSet: set.Name}
}

func collectSet(t *testing.T, set *v1beta1.KafkaConnectorSet) {
	if !t.Failed() {
		return
	}
	in := "--namespace=" + set.Namespace
	status, _ := kubectl(context.Background(), "get", "kopcs", in, "-o=jsonpath={.items[*].status}")
	logs, _ := kubectl(context.Background(), "logs", in, "--selector="+workersOf(set).String(), "--prefix", "--tail=20000")
	t.Log(status)
	succeed(t, os.MkdirAll(settings.artifacts, 0o755))
	succeed(t, os.WriteFile(filepath.Join(settings.artifacts, set.Name+"-workers.log"), []byte(logs), 0o644))
}

// waitSet waits until a pattern matches the Ready condition, followed by a line for each connector.
func waitSet(t *testing.T, set *v1beta1.KafkaConnectorSet, limit time.Duration, pattern string) time.Duration {
	t.Helper()
	return waitFor(t, limit, set.Name+" to say "+pattern, func(ctx context.Context) (string, bool) {
		live := &v1beta1.KafkaConnectorSet{}
		err := kube.Get(ctx, client.ObjectKeyFromObject(set), live)
		ready := meta.FindStatusCondition(live.Status.Conditions, v1beta1.ConditionReady)
		if err != nil || ready == nil || ready.ObservedGeneration != live.Generation {
			return fmt.Sprint("no current status: ", err), false
		}
		text := fmt.Sprintf("%s %s: %s", ready.Status, ready.Reason, ready.Message)
		for _, c := range live.Status.Connectors {
			text += fmt.Sprintf("\n%s %s: %s", c.Name, c.Reason, c.Message)
		}
		return text, regexp.MustCompile(pattern).MatchString(text)
	})
}

func waitSetReady(t *testing.T, set *v1beta1.KafkaConnectorSet) time.Duration {
	t.Helper()
	return waitSet(t, set, patienceOfStart, "^True")
}

// waitForRows waits until each row that exists now has its copy.
func (p *pipeline) waitForRows(t *testing.T) time.Duration {
	t.Helper()
	last := p.db.mustQuery(t, "billing", "select max(id) from invoices")
	return waitFor(t, patience, "the rows up to "+last, func(ctx context.Context) (string, bool) {
		missing, err := p.db.query(ctx, "billing", "select count(*) from (select * from invoices where id <= "+last+" except select * from copies) as missing")
		return fmt.Sprint(missing, " are missing, ", err), missing == "0"
	})
}

func (p *pipeline) requireEveryRow(t *testing.T) {
	t.Helper()
	waitSetReady(t, p.set)
	p.waitForRows(t)
}

func (p *pipeline) workers(t *testing.T) []corev1.Pod {
	pods := &corev1.PodList{}
	succeed(t, kube.List(t.Context(), pods, client.InNamespace(p.set.Namespace), client.MatchingLabels(workersOf(p.set))))
	return pods.Items
}

// workerIsKilled kills the one that reads the replication slot.
func (p *pipeline) workerIsKilled(t *testing.T) {
	// Until its end is committed, a crash repeats the snapshot.
	waitFor(t, patience, "an offset after the snapshot", func(context.Context) (string, bool) {
		offsets := plugin(t, "offsets", "get", p.set.Name, "billing", "--namespace="+p.set.Namespace)
		return offsets, strings.Contains(offsets, "lsn") && !strings.Contains(offsets, "snapshot")
	})
	const reader = "select pid, host(client_addr) from pg_stat_replication"
	before := p.db.mustQuery(t, "billing", reader)
	pods := p.workers(t)
	i := slices.IndexFunc(pods, func(pod corev1.Pod) bool { return strings.HasSuffix(before, "|"+pod.Status.PodIP) })
	if i < 0 {
		t.Fatalf("no worker is %q", before)
	}
	killProcess(t, &pods[i], "connect", "ConnectDistributed")
	logSpeed(t, "a killed worker's task ran again after %s", seconds(waitFor(t, patience, "another reader", func(ctx context.Context) (string, bool) {
		now, _ := p.db.query(ctx, "billing", reader)
		return now, now != "" && now != before
	})))
}

func (p *pipeline) editTakesEffect(t *testing.T) {
	modify(t, p.set, func() { p.set.Spec.Connectors[1].Config["batch.size"] = "400" })
	logSpeed(t, "an edit reached the connector after %s", seconds(waitFor(t, patience, "the edit", func(ctx context.Context) (string, bool) {
		events, err := kubectl(ctx, "get", "events", "-n", p.set.Namespace, "--field-selector=reason=ConnectorConfigured")
		return fmt.Sprint(events, err), strings.Contains(events, "copies")
	})))
}

func (p *pipeline) mistakesAreNamed(t *testing.T) {
	before := p.workers(t)
	modify(t, p.set, func() {
		for _, text := range []string{
			`{name: class, class: io.debezium.connector.postgres.PostgresConnector, produce: [payments.a]}`,
			`{name: property, class: io.debezium.connector.postgresql.PostgresConnector, produce: [payments.a], config: {snapshot.mode: sometimes}}`,
			`{name: secret, class: a.B, produce: [payments.a], config: {database.password: "${secrets:billing-db:pasword}"}}`,
			`{name: foreign, class: a.B, produce: [busy]}`,
			strings.NewReplacer("name: copies", "name: blind\nconsume: [payments.a]", "topics: "+invoicesTopic, "topics.regex: bus.*").Replace(copyingSink),
			strings.NewReplacer("name: copies", "name: lossy", "config:", "config:\n  errors.tolerance: all\n  value.converter: org.apache.kafka.connect.converters.LongConverter").Replace(copyingSink),
		} {
			p.set.Spec.Connectors = append(p.set.Spec.Connectors, connectorOf(t, text))
		}
	})
	waitSet(t, p.set, patience, `\nbilling Running: \ncopies Running: `+
		`\nclass ClassNotFound: .*io.debezium.connector.postgresql.PostgresConnector.*`+
		`\nproperty Rejected: .*snapshot.mode.*`+
		`\nsecret SecretInvalid: .*no key pasword.*`+
		`\nforeign NotAllowed: .*busy.*`+
		`\nblind NoPartitions: .*`+
		`\nlossy RecordsDropped: `)
	t.Log("\n" + plugin(t, "why", p.set.Name, "--namespace="+p.set.Namespace))
	p.waitForRows(t)
	modify(t, p.set, func() { p.set.Spec.Connectors = p.set.Spec.Connectors[:2] })
	if after := p.workers(t); after[0].UID != before[0].UID || after[1].UID != before[1].UID {
		t.Error("a connector's mistake has restarted a worker")
	}
}

// passwordChanges changes the database first, so that the plugins quote a wrong password if they ever do.
func (p *pipeline) passwordChanges(t *testing.T) {
	password := rand.Text() + `"é $ \`
	p.passwords = append(p.passwords, password[:20])
	p.db.mustQuery(t, "billing", "alter role cdc password '"+password+"'")
	p.db.mustQuery(t, "billing", "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'cdc'")
	waitSet(t, p.set, patience, "^False.*password authentication failed")
	secret := &corev1.Secret{ObjectMeta: p.named("billing-db")}
	modify(t, secret, func() { secret.Data["password"] = []byte(password) })
	logSpeed(t, "rows flowed %s after the Secret had changed", seconds(p.waitForRows(t)))
}

func (p *pipeline) databaseIsDown(t *testing.T) {
	p.db.stop()
	logSpeed(t, "MESSAGE named the database after %s", seconds(waitSet(t, p.set, 2*time.Minute, "^False.*(?i:refused)")))
	t.Log("\n" + mustKubectl(t, "get", "kopcs", "-n", p.set.Namespace))
	p.db.start(t)
}

func (p *pipeline) sinkHangs(t *testing.T) {
	go func() { _, _ = p.db.query(t.Context(), "billing", "lock table copies; select pg_sleep(600)") }()
	logSpeed(t, "MESSAGE named a hanging sink after %s", seconds(waitSet(t, p.set, patience, "^False Stalled: copies")))
	p.db.mustQuery(t, "billing", "select pg_terminate_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'")
}

// tableIsQuiet checks that the sample's heartbeats let PostgreSQL delete the WAL of other databases.
func (p *pipeline) tableIsQuiet(t *testing.T) {
	p.isQuiet.Store(true)
	defer p.isQuiet.Store(false)
	time.Sleep(2 * time.Second) // for the last insert
	p.db.mustQuery(t, "postgres", "create table other as select generate_series(1, 10000)")
	written := p.db.mustQuery(t, "postgres", "select pg_current_wal_lsn()")
	waitFor(t, patience, "the slot to advance", func(ctx context.Context) (string, bool) {
		hasPassed, err := p.db.query(ctx, "billing", "select confirmed_flush_lsn >= '"+written+"' from pg_replication_slots")
		return fmt.Sprint(hasPassed, err), hasPassed == "t"
	})
}

func (p *pipeline) workerPropertyIsWrong(t *testing.T) {
	spared := p.workers(t)[1]
	modify(t, p.set, func() { p.set.Spec.Config = v1beta1.Config{"session.timeout.ms": "5000"} }) // below the brokers' minimum
	waitSet(t, p.set, patience, "^False WorkerDown: worker cdc-worker-0: .*session timeout")
	p.waitForRows(t)
	if !slices.ContainsFunc(p.workers(t), func(pod corev1.Pod) bool { return pod.UID == spared.UID }) {
		t.Error("the second worker was restarted too")
	}
	modify(t, p.set, func() { p.set.Spec.Config = nil })
}

func (p *pipeline) offsetsAreMovedBack(t *testing.T) {
	in := "--namespace=" + p.set.Namespace
	t.Log(plugin(t, "offsets", "get", "cdc", "billing", in))
	modify(t, p.set, func() { p.set.Spec.Connectors[1].State = v1beta1.ConnectorStopped })
	waitSet(t, p.set, patience, "\ncopies Stopped")
	file := filepath.Join(t.TempDir(), "offsets.json")
	succeed(t, os.WriteFile(file, []byte(plugin(t, "offsets", "get", "cdc", "copies", in)), 0o600))
	plugin(t, "offsets", "set", "cdc", "copies", file, in)
	t.Log(plugin(t, "offsets", "reset", "cdc", "copies", "--yes", in))
	p.db.mustQuery(t, "billing", "truncate copies")
	modify(t, p.set, func() { p.set.Spec.Connectors[1].State = v1beta1.ConnectorRunning })
}

// anotherSetTakesOver keeps only what migrate keeps: the offsets topic, the connectors' names and the sink's group.
func (p *pipeline) anotherSetTakesOver(t *testing.T) {
	mustKubectl(t, "delete", "kopcs", "-n", p.set.Namespace, p.set.Name, "--timeout=3m")
	if events := mustKubectl(t, "get", "events", "-n", p.set.Namespace); !strings.Contains(events, "pg_drop_replication_slot") {
		t.Errorf("no Event warns of the replication slot:\n%s", events)
	}
	p.set = &v1beta1.KafkaConnectorSet{ObjectMeta: p.named(p.set.Name), Spec: p.set.Spec}
	p.set.Spec.Workers = new(int32(1))
	p.set.Spec.GroupID = "payments.next"
	p.set.Spec.OffsetsTopic = "payments.cdc.offsets"
	p.set.Spec.Connectors[1].Config["consumer.override.group.id"] = "payments.cdc.copies"
	createAll(t, p.set)
}

// requireOneSnapshot keeps the sink's upserts from hiding lost offsets.
func (p *pipeline) requireOneSnapshot(t *testing.T) {
	cl := p.dial(t, kgo.ConsumeTopics(invoicesTopic))
	ends, err := kadm.NewClient(cl).ListEndOffsets(t.Context(), invoicesTopic)
	succeed(t, err)
	var total, read, snapshotted int64
	ends.Each(func(end kadm.ListedOffset) { total += end.Offset })
	waitFor(t, patience, "the topic's end", func(ctx context.Context) (string, bool) {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			read++
			snapshotted += int64(bytes.Count(r.Value, []byte(`"op":"r"`)))
		})
		return fmt.Sprint(read, " of ", total), read >= total
	})
	t.Logf("%d records for %s rows", total, p.db.mustQuery(t, "billing", "select count(*) from invoices"))
	if snapshotted != firstInvoices {
		t.Errorf("snapshots have read %d rows instead of %d", snapshotted, firstInvoices)
	}
}

func (p *pipeline) requireNoPassword(t *testing.T) {
	text := mustKubectl(t, "get", "kopcs,kafkausers,deployments,pods,events", "-n", p.set.Namespace, "-o=yaml") +
		mustKubectl(t, "logs", "-n", managerNamespace, "--selector=app.kubernetes.io/name=broker-manager", "--tail=-1")
	for _, password := range p.passwords {
		if strings.Contains(text, password) {
			t.Error("an object, an Event or broker-manager's log has the database's password")
		}
	}
}
