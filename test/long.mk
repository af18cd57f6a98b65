# Long tests, the simulation and benchmarks. The root Makefile includes this file and defines the shared variables.

# The Gateway of the tests. It comes from conda-forge, unless TRAEFIK is the path of your own.
TRAEFIK_VERSION := 3.7.1
TRAEFIK ?= $(BIN)/traefik-$(TRAEFIK_VERSION)/bin/traefik

$(BIN)/traefik-%/bin/traefik:
	@command -v micromamba > /dev/null || { echo 'Install micromamba, or set TRAEFIK to the path of Traefik $*.'; exit 1; }
	micromamba create --yes --quiet --prefix $(BIN)/traefik-$* --override-channels --channel conda-forge traefik=$*

# The S3 server of the tests. It comes from conda-forge, unless WEED is the path of your own.
SEAWEEDFS_VERSION := 4.18
WEED ?= $(BIN)/seaweedfs-$(SEAWEEDFS_VERSION)/bin/weed

$(BIN)/seaweedfs-%/bin/weed:
	@command -v micromamba > /dev/null || { echo 'Install micromamba, or set WEED to the path of weed from SeaweedFS $*.'; exit 1; }
	micromamba create --yes --quiet --prefix $(BIN)/seaweedfs-$* --override-channels --channel conda-forge seaweedfs=$*

##@ Test it at length

# Each part runs alone. Those of the release tier prove the README's claims, together with `make test`.
RELEASE_PARTS := nodes traffic operations external storage adoption installation
NIGHTLY_PARTS := unit api-server macos race fuzz security kafka cert-manager olm kubernetes platforms local-cluster \
  moves routes applications quorum-loss backup model timeouts chaos older-formats
# Other names that PART accepts. Each selects some tests of the tiers or of bench-cluster.
SELECTIONS := e2e busy relief rebalancing pace tiered-storage orders topics outside addresses node-ports gateway rotation cruise-control reporter \
  reboots outages monitoring alerts lifecycle full-volumes brake fleet hardening connect migration first-format mishaps recovery backup-volume
RELEASE_TESTS := quick-start helm upgrade
# These take over the Kubernetes of the part before.
SHARING_PARTS := nodes traffic operations external storage adoption moves routes applications quorum-loss backup model timeouts chaos $(SELECTIONS)
# A running cluster keeps its version, so this one needs another name.
ON_NEWEST := KUBERNETES_VERSION=newest E2E_NAME=max-$(E2E_NAME)
# STORY is a test, or a test and one of its stories.
story = $(word $(1),$(subst /, ,$(STORY)))
STORY_PATTERN = $(if $(STORY),^$(call story,1)$$$$$(if $(call story,2),/^Cluster$$$$/^$(call story,2)$$$$))
# Runs the end-to-end tests $(1) with the settings $(2). Two cores carry about four small clusters at a time.
full_e2e = @$(MAKE) --no-print-directory test-e2e E2E_TAGS=e2e,full \
  E2E_FLAGS='-test.parallel 4 -test.run "$(or $(STORY_PATTERN),^($(1))$$$$)"' $(2)
PLUGIN_TAR := $(BIN)/tiered-storage.tar
WITH_OLD_KAFKA = E2E_TARS=$(OLD_KAFKA_TAR)
install_package = command -v $(1) > /dev/null || { $(SUDO) apt-get -q update && $(SUDO) apt-get -q -y --no-install-recommends install $(1); }

.PHONY: test-release test-nightly test-full
test-release: ## Prove the README's claims on real Kafka. PART=list lists the parts, PART=name runs one, and RESUME=1 skips those that have passed.
	$(call run_parts,$(RELEASE_PARTS))
test-nightly: ## Run the other long tests. It takes the same variables.
	$(call run_parts,$(NIGHTLY_PARTS))
test-full: ## Run both tiers. With PART=name, STORY=TestName/StoryName runs one story of that part.
	$(call run_parts,$(RELEASE_PARTS) $(NIGHTLY_PARTS))

ALL_PARTS := $(RELEASE_PARTS) $(NIGHTLY_PARTS) $(SELECTIONS) $(RELEASE_TESTS)
ifeq ($(PART),list)
run_parts = @for part in $(1); do printf '  %-16s %s\n' $$part "$$(sed -n "s/^full-$$part:.* \# //p" test/long.mk)"; done
else
run_parts = @$(foreach part,$(filter-out $(ALL_PARTS),$(PART)),$(error There is no part $(part): see `make test-full PART=list`)) \
  MAKE='$(MAKE)' SHARING='$(SHARING_PARTS)' SHARED_CLUSTER='$(E2E_CLUSTER)' test/parts.sh $(BIN)/test-full $(or $(PART),$(1))
endif
.PHONY: $(ALL_PARTS:%=full-%)

# The release tier.
full-nodes: # Evictions, lost worker nodes, broken brokers, every object deleted once, and serial and parallel restarts.
	$(call full_e2e,TestClientsAndRestart|TestOrdersInFull|TestDeletions|TestFleet)
full-traffic: old-kafka # Under writes of four times the throttle: a Kafka upgrade, restarts, the disk brake, and the built-in rebalancer.
	$(call full_e2e,TestMishaps|TestBusyInFull|TestRebalancing,$(WITH_OLD_KAFKA))
full-operations: kubectl-koperator # Cruise Control's operations, alerts that scale, dashboards, topics and users.
	$(call full_e2e,TestCruiseControl|TestBuiltInReporter|TestVolumes|TestAlerts|TestMonitoring|TestTopicsInFull|TestUsers)
full-external: # Clients behind the load balancer, while brokers, proxies, addresses, certificates and signing keys change.
	$(call full_e2e,TestExternalAccess|TestRotation|TestOAuth)
full-storage: old-kafka jq kubectl-koperator # Small clusters side by side: full, damaged and deleted volumes, lost metadata, expiring certificates, and a backup to a PVC.
	$(call full_e2e,$(FULL_VOLUME_TESTS)|$(LIFECYCLE_TESTS)|TestDiskBrake|TestUnusableVolume|TestAllPVCsAreDeleted|TestListenerCertificateExpires|TestCustomCAExpires|TestBackupToVolume,$(WITH_OLD_KAFKA))
FULL_VOLUME_TESTS := TestFullVolumeWith.*|TestReserveIsReleased
LIFECYCLE_TESTS := TestDeletionKeepsOrDeletesData|TestManagerIsKilledDuringCreation|TestQuorumCannotForm|TestNetworkIsBroken|TestDiskIsFull|TestBrokerGrows|TestMetadataLoss
full-adoption: adopted-kafkas kubectl-koperator # Clusters in the layouts of Strimzi, Bitnami and the older Koperator are adopted. LAYOUT=Strimzi runs one.
	$(call full_e2e,TestAdopt($(or $(LAYOUT),Strimzi|Bitnami|BitnamiDefaults|Banzaicloud)),E2E_TARS='$(foreach version,$(ADOPTED_VERSIONS),$(call image_tar,kafka-$(version)))')
full-installation: full-quick-start full-helm # The quick start, Helm, upgrades from the last two releases, and a restore into a new Kubernetes.
	@$(MAKE) --no-print-directory full-upgrade FROM=$(LAST_RELEASE)
	@$(MAKE) --no-print-directory full-upgrade FROM=3420bb17
	@$(MAKE) --no-print-directory full-restore

# The nightly tier.
# The tests that do more if testenv.IsFull. `make test` has the others.
THOROUGH_TESTS := ^Test(Random|Stories|Interruptions|ExamplesAreQuiet)$$
full-unit: # Stories run with more seeds, and the largest example too.
	$(call step,unit tests in full)
	$(WITH_ASSETS); KOPERATOR_TEST_FULL=1 $(GO_TEST) -run '$(THOROUGH_TESTS)' ./...
full-api-server: # The controller tests on a real API server.
	$(call step,controllers on a real API server)
	$(WITH_ASSETS); KOPERATOR_TEST_API=real $(GO_TEST) ./cmd/koperator ./controllers/... ./cruisecontrol/... ./envoy/fleet ./internal/...
full-macos: verify-macos # Everything compiles for macOS.
full-race: # The unit tests with the race detector, except the simulation, which runs one coroutine at a time.
	$(call step,race detector)
	$(WITH_ASSETS); CGO_ENABLED=1 $(GO_TEST) -race $$($(GO) list ./... | grep -v /test/simulation)
full-security: # Known vulnerabilities in Go and the libraries, and mistakes in the manifests.
	$(call step,known vulnerabilities)
	@database=$$($(GO) mod download -json golang.org/x/vulndb@latest | sed -n 's/.*"Dir": "\(.*\)".*/\1/p'); \
	$(GO) run golang.org/x/vulndb/cmd/indexdb@latest -vulns "$$database/data/osv" -out $(BIN)/vulndb
	$(RELEASE_TOOLCHAIN) $(GO) run golang.org/x/vuln/cmd/govulncheck@v1.10.0 -db file://$(BIN)/vulndb ./cmd/...
	$(call step,manifests)
	@python3 -m venv $(BIN)/checkov; $(BIN)/checkov/bin/pip install --quiet checkov==3.3.30
	@$(WITH_KUBECTL); kubectl kustomize config/default > $(BIN)/default.yaml
	@# Intended: no limit of CPU, images are only pulled if they are missing, and our programs do use the API server. A release adds the digests,
	@# and the images set the user ID.
	$(BIN)/checkov/bin/checkov --file $(BIN)/default.yaml --framework kubernetes --compact --quiet --skip-download \
	  --skip-check CKV_K8S_11,CKV_K8S_15,CKV_K8S_38,CKV_K8S_40,CKV_K8S_43
full-kafka: $(BIN)/kafka-$(KAFKA_VERSION) $(BIN)/kafka-$(OLD_KAFKA_VERSION) # Our client and the Cruise Control test double against Kafka's own processes.
	$(call step,against Kafka)
	$(WITH_ASSETS); KOPERATOR_KAFKA_HOME=$< KOPERATOR_OLD_KAFKA_HOME=$(BIN)/kafka-$(OLD_KAFKA_VERSION) $(GO_TEST) -p 1 -tags e2e -run TestRealKafka -v ./internal/kafka ./internal/jmxexporter ./internal/backup/runner ./controllers/kafkatopic ./controllers/kafkauser ./controllers/internal/desired ./cruisecontrol/deployment ./test/cruisecontrol/realkafka ./internal/testenv/realkafka
full-cert-manager: # cert-manager issues the CAs. Building it (test/certmanager) takes minutes.
	$(WITH_ASSETS); $(GO_TEST) -tags e2e -run TestCertManager -v ./controllers/kafkacluster
full-kubernetes: cluster-tool # Validation on the oldest and the newest API server, and two clusters on the newest Kubernetes.
	@for version in $(OLDEST_KUBERNETES) newest; do KUBEBUILDER_ASSETS= $(MAKE) --no-print-directory test-api KUBERNETES_VERSION=$$version; done
	KUBEBUILDER_ASSETS=$$(KUBERNETES_VERSION=newest $(BIN)/cluster assets) $(GO_TEST) -run TestAdmission ./controllers/kafkacluster
	$(call full_e2e,TestOrders|TestClientsAndRestart,$(ON_NEWEST))
full-local-cluster: cluster-packages # The local Kubernetes survives its faults and cleans up, and its Kafka and Envoy images work.
	cd test/cluster && $(GO_TEST) -count=1 -p 1 -tags e2e -exec "$(SUDO) env 'PATH=$$PATH' KOPERATOR_TEST_CLUSTER=1" \
	  -run 'TestLifeOfACluster|TestImage|TestRealImage' . ./internal/envoy ./internal/kafkaimage
full-olm: # The OLM bundle passes the Operator Framework's validators.
	cd dist/release && $(GO_TEST) -count=1 -tags full -run TestBundle .
full-fuzz: # Fuzzed alert payloads, backup files, and manifests for migrate.
	$(GO_TEST) -run '^$$' -fuzz FuzzFormat -fuzztime 30s -fuzzminimizetime 10x ./internal/backup/format
	$(GO_TEST) -run '^$$' -fuzz FuzzAlerts -fuzztime 1000000x ./cruisecontrol/alerts
	$(GO_TEST) -run '^$$' -fuzz FuzzTranslate -fuzztime 30s -fuzzminimizetime 10x ./cmd/koperator/internal/migrate
full-platforms: haproxy # A cluster under the admission policies of OpenShift and other platforms, with Routes through HAProxy.
	$(call full_e2e,TestPlatforms,$(ON_NEWEST))
full-moves: kubectl-koperator # A skewed load evens out, and operations meet slow, returning and rebooting brokers.
	$(call full_e2e,TestBusiestBrokerIsRelieved|TestOutages|TestReboots)
full-routes: $(TRAEFIK) # Clients connect through a real Gateway, and to node ports while a worker node leaves.
	$(call full_e2e,TestGateway|TestNodePorts,TRAEFIK=$(abspath $<))
full-applications: old-kafka jq $(PLUGIN_TAR) # Connect, Streams, MirrorMaker, tiered storage, translated manifests, and securing an open cluster.
	$(call full_e2e,TestConnectAndStreams|TestStandby|TestTieredStorage|TestMigration|TestDevelopment|TestHardening,E2E_TARS='$(OLD_KAFKA_TAR) $(PLUGIN_TAR)')
full-quorum-loss: kubectl-koperator # Most or all controllers of a busy cluster lose their volumes, and are rebuilt.
	$(call full_e2e,TestQuorumLoss.*)
full-backup: $(WEED) kubectl-koperator # A busy cluster is backed up to S3, loses a topic and its namespace, and is restored twice.
	$(call full_e2e,TestContinuousBackup,WEED=$(abspath $<))
full-model: # The stories of the simulation, with the real Kafka.
	$(call full_e2e,TestModel)
full-timeouts: # Nodes freeze, and a worker node is gone for good. broker-manager is built with shorter timeouts.
	$(call full_e2e,TestTimeouts,BUILD_TAGS=shorttimeouts)
full-chaos: # Ten kinds of faults and edits, in a random order.
	$(call full_e2e,TestChaos)
full-older-formats: full-first-format # A cluster of commit c01fb40 is adopted, and those of commits d68fc8cf and d448fa04 are upgraded.
	@$(MAKE) --no-print-directory full-upgrade FROM=d68fc8cf
	@$(MAKE) --no-print-directory full-upgrade FROM=d448fa04

# The selections.
full-e2e: ; $(call full_e2e,TestCruiseControl|TestVolumes|TestUsers)
full-busy: ; $(call full_e2e,TestBusyInFull|TestPowerCut)
full-relief: kubectl-koperator ; $(call full_e2e,TestBusiestBrokerIsRelieved)
full-rebalancing: ; $(call full_e2e,TestRebalancing)
full-pace: ; $(call full_e2e,TestSmallPartitions)
full-tiered-storage: old-kafka $(PLUGIN_TAR) ; $(call full_e2e,TestTieredStorage,E2E_TARS='$(OLD_KAFKA_TAR) $(PLUGIN_TAR)')
full-orders: ; $(call full_e2e,TestClientsAndRestart|TestOrdersInFull)
full-topics: kubectl-koperator ; $(call full_e2e,TestTopicsInFull)
full-outside full-addresses: ; $(call full_e2e,TestExternalAccess)
full-node-ports: ; $(call full_e2e,TestNodePorts)
full-gateway: $(TRAEFIK) ; $(call full_e2e,TestGateway,TRAEFIK=$(abspath $<))
full-rotation: ; $(call full_e2e,TestRotation)
full-cruise-control: ; $(call full_e2e,TestCruiseControl)
# REAL_CRUISE_CONTROL is the output of `docker save`. It replaces the mock, and adds the stories that need real plans.
full-reporter: $(if $(REAL_CRUISE_CONTROL),jq) ; $(call full_e2e,TestBuiltInReporter,$(if $(REAL_CRUISE_CONTROL),$(WITH_REAL_CRUISE_CONTROL)))
WITH_REAL_CRUISE_CONTROL = E2E_TARS=$(abspath $(REAL_CRUISE_CONTROL)) \
  REAL_CRUISE_CONTROL_IMAGE=$$(tar -xOf $(REAL_CRUISE_CONTROL) manifest.json | jq -r '.[0].RepoTags[0]')
full-reboots: ; $(call full_e2e,TestReboots)
full-outages: ; $(call full_e2e,TestOutages)
full-monitoring: ; $(call full_e2e,TestMonitoring)
full-alerts: ; $(call full_e2e,TestAlerts)
full-lifecycle: old-kafka ; $(call full_e2e,$(LIFECYCLE_TESTS),$(WITH_OLD_KAFKA))
full-full-volumes: ; $(call full_e2e,$(FULL_VOLUME_TESTS))
full-brake: ; $(call full_e2e,TestDiskBrake)
full-fleet: ; $(call full_e2e,TestFleet)
full-hardening: ; $(call full_e2e,TestDevelopment|TestHardening)
full-connect: old-kafka ; $(call full_e2e,TestConnectAndStreams,$(WITH_OLD_KAFKA))
full-migration: ; $(call full_e2e,TestMigration)
full-mishaps: old-kafka ; $(call full_e2e,TestMishaps|TestDeletions,$(WITH_OLD_KAFKA))
full-backup-volume: kubectl-koperator ; $(call full_e2e,TestBackupToVolume)
full-recovery: full-restore old-kafka ; $(call full_e2e,TestStandby,$(WITH_OLD_KAFKA))

.PHONY: full-restore jq haproxy
jq haproxy:
	@$(call install_package,$@)
full-restore: jq
	$(call full_e2e,TestBackup)
	$(E2E_CLUSTER) down
	$(call full_e2e,TestRestore)
full-quick-start: images # The commands of docs/quick-start.md.
	$(call test_release,v0.0.1)
	$(call on_empty_cluster,TestQuickStart)
full-helm: test-chart images # Install, upgrade, roll back and uninstall, while Kafka runs.
	$(call test_release,v0.0.1)
	$(call test_release,v0.0.2)
	$(call on_empty_cluster,TestHelm)
full-upgrade: # From the last release, or FROM=commit, to this checkout, while Kafka runs. Releases before v0.4.0 need Kubernetes 1.35 and Kafka 4.3.
	@$(MAKE) --no-print-directory upgrade-test \
	  $$(git merge-base --is-ancestor d448fa04 $(or $(FROM),HEAD) || echo KAFKA_VERSION=$(OLD_KAFKA_VERSION) KUBERNETES_VERSION=newest)
full-first-format: old-kafka kubectl-koperator $(BIN)/first-format/image.tar # A cluster that commit c01fb40 has created is adopted.
	$(call full_e2e,TestFirstFormat,E2E_TARS='$(OLD_KAFKA_TAR) $(BIN)/first-format/image.tar')
$(BIN)/first-format/image.tar: | cluster-tool
	@mkdir -p $(@D); git archive c01fb40 | tar -x -C $(@D)
	@cd $(@D); $(call build_program,first-format/broker-manager,./cmd/broker-manager)
	@$(BIN)/cluster image program broker-manager $(@D)/broker-manager --tag first-format --output $@
.PHONY: upgrade-test
upgrade-test: images
	@rm -rf $(BIN)/previous; mkdir $(BIN)/previous; \
	from=$(or $(FROM),$$(git describe --tags --abbrev=0 --match 'v[0-9]*' HEAD^ 2> /dev/null || echo $(LAST_RELEASE))); \
	echo "upgrading from $$from"; git archive "$$from" | tar -x -C $(BIN)/previous
	$(call test_release,v0.0.1) -C $(BIN)/previous
	@rm -rf $(BIN)/previous
	$(call test_release,v0.0.2)
	$(call on_empty_cluster,TestUpgrade)

test_release = @$(MAKE) --no-print-directory release-images VERSION=$(1) RELEASE_DIR=$(BIN)/test-releases/$(1) \
  PLATFORMS=linux/$$($(GO) env GOARCH) RELEASE_BUILD_FLAGS=
# Runs a test of dist/release on a new local cluster without any image. KEEP=1 leaves the cluster running.
EMPTY_CLUSTER := $(BIN)/cluster --name new-$(E2E_NAME)
on_empty_cluster = @(cd dist/release && $(GO_TEST) -tags e2e -c -o $(BIN)/release.test .); \
  $(EMPTY_CLUSTER) down; [ -n "$${KEEP:-}" ] || trap '$(EMPTY_CLUSTER) down' EXIT; $(EMPTY_CLUSTER) up; \
  $(WITH_KUBECTL); export KUBECONFIG=$$($(EMPTY_CLUSTER) kubeconfig --path); cd dist/release; \
  BIN=$(BIN) HELM=$(HELM) KAFKA_VERSION=$(KAFKA_VERSION) ENVOY_VERSION=$(ENVOY_VERSION) KAFKA_CLIENT=$(KAFKA_CLIENT) \
  $(EMPTY_CLUSTER) exec -- $(call progress,still testing) $(BIN)/release.test -test.v -test.timeout $(E2E_TIMEOUT) -test.run '^$(1)$$'

OLD_KAFKA_TAR = $(call image_tar,kafka-$(OLD_KAFKA_VERSION))
.PHONY: old-kafka
old-kafka: cluster-packages cluster-tool
	@mkdir -p $(BIN)/images; $(BIN)/cluster image kafka $(OLD_KAFKA_VERSION) --output $(OLD_KAFKA_TAR)

# The versions of Kafka that the three layouts run before their adoption.
ADOPTED_VERSIONS := 4.3.1 4.0.0 3.9.1
.PHONY: adopted-kafkas
adopted-kafkas: cluster-packages cluster-tool
	@mkdir -p $(BIN)/images; $(foreach version,$(ADOPTED_VERSIONS),$(call make_image,kafka-$(version),kafka $(version));)

$(addprefix $(BIN)/kafka-,$(sort $(KAFKA_VERSION) $(OLD_KAFKA_VERSION))): $(BIN)/kafka-%:
	$(call progress,downloading Kafka) mvn --batch-mode --quiet --file test/cluster/internal/kafkaimage/files/pom.xml -Dkafka.version=$* \
	  dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=$@.new/libs
	mv $@.new $@

$(PLUGIN_TAR): $(BIN)/tiered-storage kubectl-koperator
	$(BIN)/kubectl-koperator plugin-image localhost/tiered-storage:test $< --output $@
$(BIN)/tiered-storage: test/e2e/testdata/tiered-storage-pom.xml
	rm -rf $@ $@.new
	$(call progress,downloading the plugin) mvn --batch-mode --quiet --file $< dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=$@.new
	mv $@.new $@

.PHONY: simulate
simulate: ## Simulate random faults. FOR=10m sets the duration, SEED=n replays a run, ABOUT=topics sets a focus, PILE_UPS=1 compounds faults.
	@$(GO) build -buildvcs=false -o $(BIN)/simulate ./test/simulation/cmd
	@$(BIN)/simulate $(if $(SEED),-seed $(SEED) -runs 1,-for $(or $(FOR),10m)) $(ABOUT:%=-about %) $(if $(PILE_UPS),-pile-ups) $(SIMULATE_FLAGS)

.PHONY: bench
bench: ## Run the benchmarks that need no Kafka.
	$(call step,benchmarks)
	$(WITH_ASSETS); $(GO_TEST) -run '^$$' -bench . -benchmem ./cmd/cruisecontrol-manager ./controllers/... ./cruisecontrol/... ./envoy/... ./internal/backup/runner ./internal/placement ./test/simulation

.PHONY: bench-cluster
bench-cluster: ## Measure a rolling restart, a crash, a power cut, many small moves and the proxy's overhead on the local Kubernetes.
	$(call full_e2e,TestPerformance|TestPowerCut|TestSmallPartitions)

.PHONY: bench-jvm
bench-jvm: $(BIN)/kafka-$(KAFKA_VERSION) ## Compare the CPU time of a real Kafka with the JVM options of the tests and with others.
	KOPERATOR_KAFKA_HOME=$< $(GO_TEST) -tags e2e -run '^$$' -bench JVM -benchtime 1x ./internal/testenv/realkafka

.PHONY: bench-backup
bench-backup: $(BIN)/kafka-$(KAFKA_VERSION) $(WEED) ## Benchmark backup and restore on a real Kafka against a plain consumer and a download.
	KOPERATOR_KAFKA_HOME=$< WEED=$(abspath $(WEED)) $(GO_TEST) -tags e2e -run '^$$' -bench . -benchtime 1x ./internal/backup/runner

.PHONY: bench-users
bench-users: $(BIN)/kafka-$(KAFKA_VERSION) ## Benchmark 2,000 KafkaUsers on a real Kafka against a plain client.
	$(WITH_ASSETS); KOPERATOR_KAFKA_HOME=$(BIN)/kafka-$(KAFKA_VERSION) $(GO_TEST) -tags e2e -run '^$$' -bench Users -benchtime 5x -timeout 30m ./controllers/kafkauser

.PHONY: bench-topics
bench-topics: $(BIN)/kafka-$(KAFKA_VERSION) ## Benchmark KafkaTopics on a real Kafka against a plain client. TOPICS=10000 and BROKERS=3 set the size.
	$(WITH_ASSETS); KOPERATOR_KAFKA_HOME=$(BIN)/kafka-$(KAFKA_VERSION) $(GO_TEST) -tags e2e -run '^$$' -bench Topics -benchtime 5x -timeout 60m ./controllers/kafkatopic \
	  -args $(if $(TOPICS),-topics $(TOPICS)) $(if $(BROKERS),-brokers $(BROKERS))
