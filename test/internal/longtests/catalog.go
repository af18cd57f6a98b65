package longtests

// Part is a group of tests that PART selects, and that one CI job runs.
type Part struct {
	Name, About string
	tests       []Test
}

// Targets that end-to-end tests need.
const (
	oldKafka      = "old-kafka"
	adoptedKafkas = "adopted-kafkas"
	plugin        = "kubectl-koperator"
)

// The release tier proves the README's claims, together with `make test`.
var releaseTier = []Part{
	{"nodes", "Evictions, lost worker nodes, broken brokers, deleted objects, and serial and parallel restarts.", []Test{
		e2e("TestClientsAndRestart"), e2e("TestOrdersInFull"), e2e("TestDeletions"), e2e("TestFleet"),
	}},
	{"defaults", "The smallest manifests keep their records through dropped lines, an adoption, deletions, growth, aborted transactions and a damaged backup.", []Test{
		parallel("TestDroppedClusterRetention", plugin), parallel("TestAdoptionKeepsOldRecords"), parallel("TestTopicMistakes", plugin),
		parallel("TestRetainAndQuota", plugin), parallel("TestBackupByDefault", plugin),
		e2e("TestGrowingFromOneBroker"), e2e("TestAbortedRecordsAreSkipped", oldKafka),
	}},
	{"smallest", "The README's cluster keeps reads in their zone, and survives a flood, an upgrade that is taken back, and the loss of a zone.", []Test{
		e2e("TestSmallestCluster", oldKafka),
	}},
	{"daily-work", "A team with only the role edit reads, writes, replays and truncates with the plugin, and can read nothing of another team.", []Test{
		e2e("TestDailyWork", plugin),
	}},
	{"queues", "A declared queue and ordinary groups resume after their topics are deleted, and after their cluster's namespace is.", []Test{
		e2e("TestQueues", plugin, "seaweedfs"),
	}},
	{"failover", "Java, librdkafka and franz-go write through a crash and two power cuts. Short cuts and rejected probes do no harm.", []Test{
		e2e("TestFailover"), e2e("TestFailoverSpares"),
	}},
	{"slow-broker", "A paused process and a stalling disk are named and stopped, by hand and by an alert. A zone stops during a rebalance.", []Test{
		e2e("TestSlowBroker", plugin),
	}},
	{"flood", "One team floods three brokers, and another keeps its rate: with a storage budget, and with only the disk brake.", []Test{e2e("TestFlood", plugin)}},
	{"traffic", "Under writes of four times the throttle: a Kafka upgrade, restarts, and the disk brake.", []Test{
		e2e("TestMishaps", oldKafka), e2e("TestBusyInFull"),
	}},
	{"rebalancing", "The built-in rebalancer adds and removes brokers and volumes, under writes of four times the throttle.", []Test{e2e("TestRebalancing")}},
	{"operations", "Cruise Control's operations, alerts that scale, dashboards, topics and users.", []Test{
		e2e("TestCruiseControl"), e2e("TestBuiltInReporter", "real-cruise-control"), e2e("TestAlerts"), e2e("TestTopicsInFull", plugin),
		parallel("TestVolumes"), parallel("TestMonitoring"), parallel("TestUsers"),
	}},
	{"overrides", "Properties, log levels, throttles and quotas are set with Kafka's tools, and the status's commands delete them.", []Test{
		parallel("TestValuesInEffect", plugin), parallel("TestForeignLimits", plugin),
	}},
	{"external", "Clients behind the load balancer, while brokers, proxies, addresses, certificates and signing keys change.", []Test{
		e2e("TestExternalAccess"), e2e("TestOAuth"), e2e("TestRotation"),
	}},
	{"storage", "Small clusters side by side: full, damaged and deleted volumes, lost metadata, expiring certificates, and a backup to a PVC.", []Test{
		parallel("TestFullVolumeWithThreeCombinedNodes"), parallel("TestFullVolumeWithTwoVolumes"), parallel("TestReserveIsReleased"),
		parallel("TestDiskBrake"), parallel("TestListenerCertificateExpires"), parallel("TestCustomCAExpires"),
		parallel("TestUnusableVolume", "jq"), parallel("TestBackupToVolume", plugin), parallel("TestAllPVCsAreDeleted", "jq"),
		parallel("TestDeletionKeepsOrDeletesData", oldKafka), parallel("TestQuorumCannotForm"), parallel("TestNetworkIsBroken"),
		parallel("TestBrokerGrows"), e2e("TestManagerIsKilledDuringCreation"), e2e("TestMetadataLoss"),
	}},
	{"backup", "A busy cluster is backed up to S3, and comes back from Git. Backups are damaged, and restores follow their own advice. 5 GiB age and are restored.", []Test{
		e2e("TestContinuousBackup", plugin, "seaweedfs"), target("large-backup", "TestLargeBackup"), parallel("TestDeletedTopic", plugin),
		e2e("TestRestoreAfterLoss", plugin, "seaweedfs"), e2e("TestRestoreAdvice", plugin, "seaweedfs"), e2e("TestBackupChecksItself", plugin, "seaweedfs"),
	}},
	{"connectors", "Debezium copies busy tables through a killed worker, a new password, a restart of Kafka and ordinary mistakes. MirrorMaker runs.", []Test{
		e2e("TestConnectorSet", oldKafka, plugin, "postgresql", "debezium"), e2e("TestConnectorMistakes", oldKafka, plugin, "postgresql", "mysql", "debezium"),
		e2e("TestConnectorSetVersions", "kafka-4.2", "postgresql", "debezium"),
	}},
	{"adoption", "Clusters in the layouts of Strimzi, Bitnami and the older Koperator are adopted and reverted. LAYOUT=Strimzi runs one.", []Test{
		e2e("TestAdoptStrimzi", plugin, adoptedKafkas), e2e("TestAdoptBitnami", plugin, adoptedKafkas),
		e2e("TestAdoptBitnamiDefaults", plugin, adoptedKafkas), e2e("TestAdoptBanzaicloud", plugin, adoptedKafkas),
	}},
	{"installation", "The quick start, Helm, upgrades from the last two releases, and a restore into a new Kubernetes.", []Test{
		target("quick-start", "TestQuickStart"), target("helm", "TestChart*", "TestHelm"),
		upgrade("v0.8.0", "3aa3327e"), upgrade("v0.7.0", "8527b342"), target("restore", "TestBackup", "TestRestore"),
	}},
}

var nightlyTier = []Part{
	single("unit", "Stories run with more seeds, and the largest example too.", "TestRandom", "TestStories", "TestInterruptions", "TestExamplesAreQuiet"),
	single("api-server", "The controller tests on a real API server."),
	single("macos", "Everything compiles for macOS."),
	single("race", "The unit tests with the race detector."),
	single("cgroup-v2", "Envoy starts under the root of cgroup v2.", "TestEnvoyManager", "TestBootstrapIsValid"),
	single("fuzz", "Fuzzed alert payloads, backup files, Connect workers' responses, and manifests for migrate.", "FuzzFormat", "FuzzConnectors", "FuzzTasks", "FuzzAlerts", "FuzzTranslate"),
	single("security", "Known vulnerabilities in Go and the libraries, and mistakes in the manifests."),
	single("kafka", "Our client and the Cruise Control test double against Kafka's own processes.", "TestRealKafka*"),
	single("cert-manager", "cert-manager issues the CAs. Building it (test/certmanager) takes minutes.", "TestCertManager"),
	single("olm", "The OLM bundle passes the Operator Framework's validators.", "TestBundlePassesItsValidator"),
	single("kubernetes", "Validation on the oldest and the newest API server, and two clusters on the newest Kubernetes.",
		"TestAdmission*", "TestOrders", "TestClientsAndRestart"),
	single("platforms", "A cluster under the admission policies of OpenShift and other platforms, with Routes through HAProxy.", "TestPlatforms"),
	single("local-cluster", "The local Kubernetes survives its faults and cleans up, and its Kafka and Envoy images work.",
		"TestLifeOfACluster", "TestImage", "TestRealImage"),
	{"relief", "A skewed load evens out.", []Test{e2e("TestBusiestBrokerIsRelieved", plugin)}},
	{"moves", "Operations meet slow, returning and rebooting brokers, and replace a volume through Cruise Control.", []Test{
		e2e("TestOutages"), e2e("TestReboots"), parallel("TestVolumeIsReplaced"),
	}},
	{"false-alarms", "An hour of pauses, restarts and rebalancing on an overloaded machine fences no broker, and names no healthy one as slow.", []Test{
		e2e("TestFailoverDoesNoHarm").with("E2E_TIMEOUT=90m"),
	}},
	{"routes", "Clients connect through a real Gateway, and to node ports while a worker node leaves.", []Test{
		e2e("TestGateway", "traefik"), e2e("TestNodePorts"),
	}},
	{"domains", "Applications keep starting while a listener's domain changes, clients outside allowedSources are refused, and refusals are logged.", []Test{e2e("TestExternalClients")}},
	{"applications", "Connect, Streams, MirrorMaker, tiered storage, translated manifests, and securing an open cluster.", []Test{
		e2e("TestConnectAndStreams", oldKafka), e2e("TestStandby", oldKafka, "jq"), e2e("TestTieredStorage", "kafka-4.3", "tiered-storage-plugin", plugin, "seaweedfs"),
		e2e("TestMigration"), e2e("TestDevelopment"), e2e("TestHardening"),
	}},
	{"quorum-loss", "Most or all controllers of a busy cluster lose their volumes, and are rebuilt.", []Test{
		e2e("TestQuorumLossDedicated", plugin), e2e("TestQuorumLossCombined", plugin),
	}},
	{"model", "The stories of the simulation, with the real Kafka.", []Test{e2e("TestModel")}},
	{"timeouts", "Nodes freeze, and a worker node is gone for good. broker-manager is built with shorter timeouts.", []Test{
		e2e("TestTimeouts").with("BUILD_TAGS=shorttimeouts"),
	}},
	{"chaos", "Ten kinds of faults and edits, in a random order.", []Test{e2e("TestChaos")}},
	{"older-formats", "One test for each stored format: a cluster of commit c01fb40 is adopted, and those of v0.3.0 to v0.6.0 are upgraded.", []Test{
		target("first-format", "TestFirstFormat"), upgrade("v0.3.0", "d68fc8cf"), upgrade("v0.4.0", "d448fa04"), upgrade("v0.5.0", "3420bb17"),
		upgrade("v0.6.0", "d0b0840c"),
	}},
}

// outsideTiers are a test of `make bench-cluster`, and the upgrade from any commit.
var outsideTiers = []Test{e2e("TestSmallPartitions"), target("upgrade", "TestUpgrade")}

// single is a part whose only test has a recipe of its own.
func single(name, about string, goTests ...string) Part {
	return Part{name, about, []Test{target(name, goTests...)}}
}
