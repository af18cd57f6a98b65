//go:build e2e && full

package e2e

import (
	"archive/zip"
	"context"
	"crypto/rand"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestConnectorMistakes takes the ordinary next steps after the guide's examples, while rows arrive in PostgreSQL and MySQL.
func TestConnectorMistakes(t *testing.T) {
	needLocalCluster(t)
	b := newBusy(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"payments."}}}
	})
	s := startSources(t, b)
	for _, story := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"ASecondSourceIsCopied", s.secondSourceIsCopied},
		{"AStrangerHasTheSlot", s.strangerHasTheSlot},
		{"ATolerantSourceLacksItsTopic", s.tolerantSourceLacksItsTopic},
		{"ASetIsCopiedAndTheWorkerRestarts", s.setIsCopied},
		{"ThePluginRestartsAConnector", s.pluginRestartsConnector},
		{"ABundleOmitsLogsWithoutTheSecret", s.bundleOmitsLogs},
	} {
		isPassed := t.Run(story.name, func(t *testing.T) {
			story.run(t)
			s.requireEveryRecord(t)
		})
		if !isPassed {
			return
		}
	}
	b.clients.leave(t)
	b.ledger.verify(t, b.testCluster)
}

// sources are the connectors of both samples, in one worker.
type sources struct {
	*pipeline
	shop *mysql
	// tables are those in PostgreSQL that are being copied, by topic.
	tables map[string]string
}

const mysqlEgress = `{metadata: {name: mysql}, spec: {podSelector: {}, policyTypes: [Egress], egress: [{ports: [{port: 3306}]}]}}`

func startSources(t *testing.T, b *busy) *sources {
	password, namespace := rand.Text(), newNamespace(t)
	s := &sources{pipeline: &pipeline{busy: b, db: startPostgres(t), set: &v1beta1.KafkaConnectorSet{}}, shop: startMySQL(t), tables: map[string]string{invoicesTopic: "invoices"}}
	s.db.mustQuery(t, "postgres", "create database billing")
	s.db.mustQuery(t, "billing", "create role cdc login replication password '"+password+"'; create table copies (id bigint primary key); grant all on copies to cdc")
	for table, publication := range map[string]string{"invoices": "dbz_publication", "refunds": "refunds", "events": "events"} {
		s.db.mustQuery(t, "billing", fmt.Sprintf("create table %[1]s (id bigserial primary key); grant select on %[1]s to cdc; create publication %s for table %[1]s", table, publication))
	}
	s.shop.mustQuery(t, `create database shop; create table shop.orders (id bigint auto_increment primary key);
create user cdc identified by '`+password+`'; grant select, reload, show databases, replication slave, replication client on *.* to cdc`)
	go func() {
		for t.Context().Err() == nil {
			_, _ = s.db.query(t.Context(), "billing", "insert into invoices default values; insert into refunds default values; insert into events default values")
			_, _ = s.shop.query(t.Context(), "insert into shop.orders () values ()")
			time.Sleep(250 * time.Millisecond)
		}
	}()

	shop, egress := &v1beta1.KafkaConnectorSet{}, &networkingv1.NetworkPolicy{}
	decodeSample(t, "kafkaconnectorset.yaml", namespace, s.set)
	decodeSample(t, "kafkaconnectorset-mysql.yaml", namespace, shop)
	succeed(t, yaml.UnmarshalStrict([]byte(mysqlEgress), egress))
	egress.Namespace = namespace
	b.runOnTestImage(t, s.set)
	spec := &s.set.Spec
	spec.GroupID = "payments.cdc"
	spec.Connectors = append(spec.Connectors, shop.Spec.Connectors...)
	spec.Plugins = nil
	for _, name := range []string{"postgres", "mysql", "jdbc"} {
		spec.Plugins = append(spec.Plugins, v1beta1.Plugin{Name: name, Image: "localhost/debezium-" + name + ":test"})
	}
	for _, c := range spec.Connectors {
		c.Config["database.hostname"] = outsideAddress
	}
	data := map[string]string{"password": password}
	createAll(t, egress, &corev1.Secret{ObjectMeta: s.named("billing-db"), StringData: data}, &corev1.Secret{ObjectMeta: s.named("shop-db"), StringData: data}, s.set)
	t.Cleanup(func() { collectSet(t, s.set) })
	s.requireEveryRecord(t)
	return s
}

var idInKey = regexp.MustCompile(`"payload":\{"id":(\d+)`)

// requireEveryRecord waits until each row that exists once the set is ready is in its topic.
func (s *sources) requireEveryRecord(t *testing.T) {
	t.Helper()
	waitSetReady(t, s.set)
	rows := map[string]string{"payments.shop.shop.orders": s.shop.mustQuery(t, "select id from shop.orders")}
	for topic, table := range s.tables {
		rows[topic] = s.db.mustQuery(t, "billing", "select id from "+table)
	}
	missing := map[string]bool{}
	for topic, ids := range rows {
		for id := range strings.FieldsSeq(ids) {
			missing[topic+" "+id] = true
		}
	}
	total := len(missing)
	cl := s.dial(t, kgo.ConsumeTopics(slices.Collect(maps.Keys(rows))...), kgo.MetadataMinAge(time.Second))
	defer cl.Close()
	waitFor(t, 2*time.Minute, "every row", func(ctx context.Context) (string, bool) {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			if id := idInKey.FindSubmatch(r.Key); id != nil {
				delete(missing, r.Topic+" "+string(id[1]))
			}
		})
		return fmt.Sprintf("%d are missing: %.200s", len(missing), fmt.Sprint(slices.Sorted(maps.Keys(missing)))), len(missing) == 0
	})
	t.Logf("all %d rows of %d tables are in their topics", total, len(rows))
}

// addCopy appends the guide's connector with another name, topic prefix and publication.
func (s *sources) addCopy(t *testing.T, name string, changes v1beta1.Config) {
	modify(t, s.set, func() {
		c := *s.set.Spec.Connectors[0].DeepCopy()
		c.Name = name
		c.Produce = []v1beta1.TopicPattern{v1beta1.TopicPattern("payments." + name + ".*")}
		prefix := v1beta1.ConfigValue("payments." + name)
		maps.Copy(c.Config, v1beta1.Config{"topic.prefix": prefix, "topic.heartbeat.prefix": prefix + ".heartbeat", "publication.name": v1beta1.ConfigValue(name)})
		c.Config["table.include.list"] = v1beta1.ConfigValue("public." + name)
		maps.Copy(c.Config, changes)
		s.set.Spec.Connectors = append(s.set.Spec.Connectors, c)
	})
}

func (s *sources) editConnector(t *testing.T, name string, change func(*v1beta1.Connector)) {
	modify(t, s.set, func() {
		change(&s.set.Spec.Connectors[slices.IndexFunc(s.set.Spec.Connectors, func(c v1beta1.Connector) bool { return c.Name == name })])
	})
}

func (s *sources) secondSourceIsCopied(t *testing.T) {
	s.addCopy(t, "refunds", nil)
	waitSet(t, s.set, patience, "^False Conflict: refunds: .*slot.name .* connector billing")
	t.Log("\n" + mustKubectl(t, "get", "kopcs", "-n", s.set.Namespace))
	s.editConnector(t, "billing", func(c *v1beta1.Connector) { c.State = v1beta1.ConnectorStopped })
	waitSet(t, s.set, patience, "\nbilling Stopped")
	time.Sleep(30 * time.Second) // for three commits of a connector that has taken the slot
	s.editConnector(t, "billing", func(c *v1beta1.Connector) { c.State = v1beta1.ConnectorRunning })
	s.editConnector(t, "refunds", func(c *v1beta1.Connector) { c.Config["slot.name"] = "refunds" })
	s.tables["payments.refunds.public.refunds"] = "refunds"
}

// strangerHasTheSlot makes a source retry, while its validation passes.
func (s *sources) strangerHasTheSlot(t *testing.T) {
	s.db.mustQuery(t, "billing", "select pg_create_logical_replication_slot('taken', 'pgoutput')")
	stranger := s.db.command(t.Context(), "pg_recvlogical", "--host=127.0.0.1", "--username=postgres", "--dbname=billing", "--slot=taken", "--start", "--file=-",
		"--option=proto_version=1", "--option=publication_names=refunds")
	succeed(t, stranger.Start())
	t.Cleanup(func() { _ = stranger.Wait() }) // the test's context kills it
	s.addCopy(t, "taken", v1beta1.Config{"slot.name": "taken", "publication.name": "refunds", "table.include.list": "public.refunds"})
	logSpeed(t, "MESSAGE named a slot in use after %s", seconds(waitSet(t, s.set, 2*time.Minute, "^False Failed: taken: .*is active for PID")))
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
		waitSet(t, s.set, time.Second, "^False")
	}
	modify(t, s.set, func() { s.set.Spec.Connectors = s.set.Spec.Connectors[:len(s.set.Spec.Connectors)-1] })
}

func (s *sources) tolerantSourceLacksItsTopic(t *testing.T) {
	createAll(t, &v1beta1.KafkaTopic{ObjectMeta: s.named("payments.routed"), Spec: v1beta1.KafkaTopicSpec{ClusterRef: s.set.Spec.ClusterRef}})
	modify(t, s.set, func() {
		s.set.Spec.Connectors = append(s.set.Spec.Connectors, connectorOf(t, strings.Replace(copyingSink, invoicesTopic, "payments.routed", 1)))
	})
	waitSetReady(t, s.set)
	s.addCopy(t, "events", v1beta1.Config{
		"slot.name": "events", "errors.tolerance": "all", "transforms": "route", "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter",
		"transforms.route.regex": ".*public.*", "transforms.route.replacement": "payments.routed",
	})
	waitSet(t, s.set, patience, `^False Failed: events: .*\[payments.routed\]. Add the topic to produce`)
	t.Log("\n" + mustKubectl(t, "get", "kopcs", "-n", s.set.Namespace))
	s.editConnector(t, "events", func(c *v1beta1.Connector) { c.Produce = append(c.Produce, "payments.routed") })
	s.tables["payments.routed"] = "events"
}

// setIsCopied also makes the MySQL connector read its schema history.
func (s *sources) setIsCopied(t *testing.T) {
	duplicate := &v1beta1.KafkaConnectorSet{ObjectMeta: metav1.ObjectMeta{Namespace: newNamespace(t), Name: s.set.Name}, Spec: s.set.Spec}
	createAll(t, duplicate)
	waitSet(t, duplicate, patience, "^False GroupInUse: the KafkaConnectorSet cdc in namespace "+s.set.Namespace)
	s.shop.mustQuery(t, "alter table shop.orders add column note text")
	modify(t, s.set, func() { s.set.Spec.Config = v1beta1.Config{"offset.flush.interval.ms": "5000"} })
	waitSet(t, s.set, patience, "^False")
	waitSetReady(t, s.set)
	pods := &corev1.PodList{}
	succeed(t, kube.List(t.Context(), pods, client.InNamespace(duplicate.Namespace)))
	if len(pods.Items) > 0 {
		t.Error("the copy has a worker")
	}
}

func (s *sources) pluginRestartsConnector(t *testing.T) {
	for command, want := range map[string]string{"status cdc": "billing", "restart cdc billing": "task 0: RUNNING"} {
		out := plugin(t, append(strings.Fields(command), "-n", s.set.Namespace)...)
		t.Log("\n" + out)
		if !strings.Contains(out, want) {
			t.Errorf("%s does not print %q", command, want)
		}
	}
}

func (s *sources) bundleOmitsLogs(t *testing.T) {
	collect := func() (logs []string, missing []byte) {
		file := filepath.Join(t.TempDir(), "bundle.zip")
		plugin(t, "support-bundle", "cdc", "-n", s.set.Namespace, "-o", file)
		bundle, err := zip.OpenReader(file)
		succeed(t, err)
		defer bundle.Close()
		logs, err = fs.Glob(bundle, "cdc/logs/*/connect.log")
		succeed(t, err)
		missing, err = fs.ReadFile(bundle, "cdc/missing.txt")
		succeed(t, err)
		return logs, missing
	}
	if logs, missing := collect(); len(logs) != 1 {
		t.Errorf("the bundle has the logs %v, and lacks %s", logs, missing)
	}
	secret := &corev1.Secret{ObjectMeta: s.named("shop-db")}
	succeed(t, kube.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
	succeed(t, kube.Delete(t.Context(), secret))
	if logs, missing := collect(); len(logs) > 0 || !strings.Contains(string(missing), "shop-db") {
		t.Errorf("without the Secret, the bundle has the logs %v, and lacks %s", logs, missing)
	}
	createAll(t, &corev1.Secret{ObjectMeta: s.named("shop-db"), Data: secret.Data})
}
