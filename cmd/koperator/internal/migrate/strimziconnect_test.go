package migrate

import (
	"strings"
	"testing"
)

func TestConnectNeedsItsFlag(t *testing.T) {
	result, err := Translate([]File{{"input", []byte(inputOf(t, "strimzi-connect"))}}, options)
	if err != nil || result.Manifests != "" || result.HasRisks() || !strings.Contains(result.Report(), "add --connect") {
		t.Errorf("got %v\n%s%s", err, result.Manifests, result.Report())
	}
}

func TestUnclearConnectInputIsRefused(t *testing.T) {
	for _, test := range []struct{ old, new, want string }{
		{"{strimzi.io/cluster: imports}", "{strimzi.io/cluster: cdc}", "no KafkaConnect for it in the same namespace"},
		{"shop-kafka-bootstrap:9092", "b-1.msk.example.com:9092", "names no Strimzi cluster"},
		{"groupId: imports", "groupId: ${GROUP}", "is a template"},
		{"class: com.example.TicketSourceConnector", "class: a/b", "KafkaConnector kafka/tickets: change it"},
	} {
		_, err := translated(strings.Replace(inputOf(t, "strimzi-connect"), test.old, test.new, 1))
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want %s", test.new, err, test.want)
		}
	}
}

func TestOrdinaryConnectInputIsKept(t *testing.T) {
	for _, test := range []struct{ old, new, want string }{
		{"database.hostname: billing-rw", "column.exclude.list: public.users.password", "column.exclude.list: public.users.password"},
		{"database.hostname: billing-rw", `url: "https://example.com/?api_key=hunter2"`, "url: ${secrets:invoices-config:url}"},
		{"shop-kafka-bootstrap.kafka.svc:9093", "new-shop-bootstrap.kafka.svc:9093", "name: new-shop\n"},
	} {
		result, err := translated(strings.Replace(inputOf(t, "strimzi-connect"), test.old, test.new, 1))
		if err != nil || !strings.Contains(result.Manifests, test.want) {
			t.Errorf("%s: got %v, and no %s", test.new, err, test.want)
		}
	}
}

func TestConnectInventsNothing(t *testing.T) {
	const workers = `
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnect
metadata: {name: cdc}
spec: {replicas: 2, bootstrapServers: "orders-kafka-bootstrap:9093", version: 3.9.0, config: {value.converter.basic.auth.credentials.source: USER_INFO}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnector
metadata: {name: one, labels: {strimzi.io/cluster: cdc}}
spec: `
	const postgres = "{class: io.debezium.connector.postgresql.PostgresConnector, config: {heartbeat.interval.ms: 60000"
	for connector, want := range map[string]string{
		"{class: a.CamelTimersourceSourceConnector, config: {topics: 'ticks, tocks'}}": "produce: - ticks - tocks state",
		postgres + ", database.server.name: billing}}":                                 "produce: - billing.* - __debezium-heartbeat.billing state",
		postgres + ", database.server.name: billing, heartbeat.topics.prefix: beat}}":  "produce: - billing.* - beat.billing state",
		postgres + "}}": "name: one state",
	} {
		result, err := translated(workers + connector)
		got := strings.Join(strings.Fields(result.Manifests), " ")
		for _, text := range []string{want, "version: 4.3.2", "credentials.source: USER_INFO"} {
			if err != nil || !strings.Contains(got, text) || strings.Contains(got, sinkGroupProperty) {
				t.Errorf("%s: got %v, and no %q in %s", connector, err, text, got)
			}
		}
	}
}
