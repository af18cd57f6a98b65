package main

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestKindsAreSpelledAsForKubectl(t *testing.T) {
	w := newOnCall(t, "{}")
	w.create(&v1beta1.CruiseControlOperation{}, `{metadata: {name: even}, spec: {clusterRef: {name: orders}, type: Rebalance}}`)
	w.create(&v1beta1.KafkaAdjustment{}, `{metadata: {name: grow}, spec: {clusterRef: {name: orders}, growVolume: {node: 100, name: a, size: 2Gi}}}`)
	const operation, adjustment, usage = "Error: operation even is not awaiting approval", "2Gi.*Error: not approved", "Error: name one object with its kind"
	for line, want := range map[string]string{
		"approve cco/even":                                          operation,
		"approve operation/even":                                    operation,
		"approve cruisecontroloperation even":                       operation,
		"approve CruiseControlOperations even":                      operation,
		"approve cruisecontroloperation.kafka.koperator.dev/even":   operation,
		"approve ka/grow":                                           adjustment,
		"approve kafkaadjustments.v1beta1.kafka.koperator.dev grow": adjustment,
		"approve even":                                              usage,
		"approve cco/":                                              usage,
		"approve cco/even ka/grow":                                  usage,
		"approve kc/orders":                                         `Error: "kc" cannot be approved`,
		"approve cruisecontroloperation.kafka.banzaicloud.io/even":  "Error: .* cannot be approved",

		"status kc/orders": "^orders: ",
		"why kafkacluster.kafka.koperator.dev/orders 100": "^orders\n.*node 100",
		"pause KafkaCluster/orders 7":                     "Error: orders has no node 7",
		"backup verify kopb/nightly":                      `Error: .*"nightly" not found`,
	} {
		w.types(line, "\n", want)
	}
}
