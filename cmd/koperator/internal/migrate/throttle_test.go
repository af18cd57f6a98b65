package migrate

import (
	"strings"
	"testing"
)

func TestThrottleIsKept(t *testing.T) {
	kafka := func(cruiseControl string) string {
		return besideKafka(strimzi("", ""), "cruiseControl: {"+cruiseControl+"}")
	}
	byDefault := func(rate string) string { return "config: {default.replication.throttle: " + rate + "}" }
	rebalance := func(metadata, rate string) string {
		return "{apiVersion: kafka.strimzi.io/v1, kind: KafkaRebalance, metadata: {" + metadata + "}, spec: {replicationThrottle: " + rate + "}}\n---\n"
	}
	const (
		auto, ours = "autoRebalance: [{mode: add-brokers, template: {name: slow}}]", "name: once, labels: {strimzi.io/cluster: shop}"
		field      = "replicationThrottle"
		fifty, ten = "rebalancing:{replicationThrottle:50Mi}", "rebalancing:{replicationThrottle:10Mi}"
	)
	checkOutcomes(t, options, map[string]outcome{
		"in quotes":     {input: kafka(byDefault(`"52428800"`)), has: all(fifty), reports: all("throttle: it is now spec.rebalancing." + field), conceal: "no goals"},
		"as a number":   {input: kafka(byDefault("52428800")), has: all(fifty)},
		"from Helm":     {input: kafka(byDefault("5.24288e+07")), has: all(fifty)},
		"no limit":      {input: kafka(byDefault("-1")), lacks: field, conceal: "no goals"},
		"a few bytes":   {input: kafka(byDefault("50")), has: all(field + ":1Ki"), reports: all("means bytes per second"), isRisk: true},
		"a variable":    {input: kafka(byDefault("'${rate}'")), lacks: field, reports: all("set spec.rebalancing." + field)},
		"a template":    {input: rebalance("name: slow", "10485760") + kafka(auto+", "+byDefault("52428800")), has: all(ten), reports: all("a lower throttle")},
		"no template":   {input: kafka(auto), lacks: field, reports: all("add it to the input")},
		"a rebalance":   {input: kafka("") + rebalance(ours, "10485760"), has: all(ten)},
		"and a default": {input: kafka(byDefault("52428800")) + rebalance(ours, "10485760"), has: all(fifty)},
		"of others":     {input: kafka("") + rebalance("name: a, labels: {strimzi.io/cluster: b}", "2048") + rebalance("name: b", "2048"), lacks: field},
		"concurrency":   {input: kafka("config: {num.concurrent.leader.movements: 9}"), reports: all("set spec.rebalancing.concurrency")},
	})

	const config = `config: "#default.replication.throttle=2048\ndefault.replication.throttle = 52428800 "`
	got := resultOf(t, strings.Replace(inputOf(t, "banzai"), "config: num.metric.fetchers=2", config, 1))
	checkText(t, got.Manifests, all(field+": 50Mi"), "")
}
