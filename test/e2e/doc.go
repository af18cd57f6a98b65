// Package e2e tests Koperator as its users see it: Kafka on a real Kubernetes, with power cuts and all.
//
// `make test-e2e` starts a Kubernetes on this machine and runs the short tests. A test
// tells its stories on one Kafka cluster, and each story leaves it healthy, with nothing lost. `make test-release` and
// `make test-nightly` run the long tests, which have the build tag full.
// `make test-e2e CONTEXT=name` uses a Kubernetes that exists, with three nodes
// in three zones, and skips what only the local one can do.
//
// These variables name what is tested. The Makefile sets them for the local Kubernetes.
//
//	BROKER_MANAGER_IMAGE, ENVOY_MANAGER_IMAGE, CRUISECONTROL_MANAGER_IMAGE
//	                      images of our programs; without them, Koperator is tested as it is installed
//	CRUISE_CONTROL_IMAGE  the stand-in for Cruise Control; without it, the tests that use it are skipped
//	REAL_CRUISE_CONTROL_IMAGE
//	                      a real Cruise Control, for the tests that inject no faults into it
//	KAFKA_IMAGE, OLD_KAFKA_IMAGE
//	                      Kafka, and the older one that upgrades start from; by default the official images
//	KAFKA_VERSION, OLD_KAFKA_VERSION
//	                      their versions; by default the tags of the images
//	KOPERATOR_CLUSTER     the command that controls the local Kubernetes
//
// and these change what remains of a failed test:
//
//	E2E_ARTIFACTS  folder for logs and objects; by default bin/e2e-artifacts
//	E2E_KEEP       if it is set, the Kafka clusters of failed tests stay
package e2e
