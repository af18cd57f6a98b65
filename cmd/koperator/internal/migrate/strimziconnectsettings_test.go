package migrate

import (
	"fmt"
	"strings"
	"testing"
)

// translatedConnect returns the manifests on one line, and the report.
func translatedConnect(t *testing.T, workers, connector string) (manifests, report string) {
	t.Helper()
	result, err := translated(fmt.Sprintf(`
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnect
metadata: {name: cdc, namespace: payments}
spec: {bootstrapServers: "orders-kafka-bootstrap.payments.svc:9093", version: 4.1.0, %s}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnector
metadata: {name: shop, namespace: payments, labels: {strimzi.io/cluster: cdc}}
spec: {class: io.debezium.connector.mysql.MySqlConnector, config: {topic.prefix: shop, %s}}`, workers, connector))
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(result.Manifests), " "), result.FullReport()
}

func TestWorkerSettingsAreCarriedOver(t *testing.T) {
	for workers, want := range map[string]string{
		"logging: {type: inline, loggers: {rootLogger.level: WARN}}":                                           "logging: root: WARN",
		"logging: {type: inline, loggers: {connect.root.logger.level: WARN, log4j.logger.io.debezium: DEBUG}}": "logging: loggers: io.debezium: DEBUG root: WARN",
		"template: {pod: {imagePullSecrets: [{name: registry}, {name: registry}]}}":                            "imagePullSecrets: - name: registry",
	} {
		manifests, report := translatedConnect(t, workers, "")
		if !strings.Contains(manifests, want) || strings.Contains(manifests, "podTemplate") || strings.Contains(report, "logging") {
			t.Errorf("%s: want %q in %s\n%s", workers, want, manifests, report)
		}
	}
}

func TestTheWorkersBudgetIsExplained(t *testing.T) {
	_, report := translatedConnect(t, "template: {podDisruptionBudget: {maxUnavailable: 2}}", "")
	if !strings.Contains(report, "one be evicted at a time") || strings.Contains(report, "rolling-restarts") {
		t.Error(report)
	}
}

func TestSchemaHistoryInTheWorkersClusterNeedsNoAddress(t *testing.T) {
	const history = `schema.history.internal.kafka.topic: history, schema.history.internal.kafka.bootstrap.servers: "%s",
  schema.history.internal.producer.security.protocol: SSL, schema.history.internal.consumer.ssl.keystore.password: hunter2,
  schema.history.internal.consumer.sasl.mechanism: PLAIN, schema.history.internal.producer.linger.ms: 5`
	for servers, isSame := range map[string]bool{
		"orders-kafka-bootstrap.payments.svc:9093":                   true,
		"orders-kafka-bootstrap:9092":                                true,
		"orders-kafka-bootstrap.other.svc:9093":                      false,
		"audit-kafka-bootstrap:9093":                                 false,
		"b-1.msk.example.com:9092":                                   false,
		"orders-kafka-bootstrap.payments.example.com:9093":           false,
		"SSL://orders-kafka-brokers.payments.svc.cluster.local:9093": true,
	} {
		manifests, report := translatedConnect(t, "", fmt.Sprintf(history, servers))
		for _, name := range []string{"bootstrap.servers", "security.protocol", "ssl.keystore.password", "sasl.mechanism"} {
			if strings.Contains(manifests, name) == isSame {
				t.Errorf("%s: %s is wrong in %s", servers, name, manifests)
			}
		}
		keepsTheRest := strings.Contains(manifests, "kafka.topic: history") && strings.Contains(manifests, "linger.ms")
		if !keepsTheRest || strings.Contains(manifests+report, "kafkaClients") {
			t.Errorf("%s: got %s\n%s", servers, manifests, report)
		}
	}
}
