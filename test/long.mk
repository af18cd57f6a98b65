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

# The database of the connectors. It comes from conda-forge, unless POSTGRES is the path of your own.
POSTGRESQL_VERSION := 18.6
POSTGRES ?= $(BIN)/postgresql-$(POSTGRESQL_VERSION)/bin/postgres

$(BIN)/postgresql-%/bin/postgres:
	@command -v micromamba > /dev/null || { echo 'Install micromamba, or set POSTGRES to the path of postgres, with initdb and psql beside it.'; exit 1; }
	micromamba create --yes --quiet --prefix $(BIN)/postgresql-$* --override-channels --channel conda-forge postgresql=$*

# The second database. It comes from conda-forge, unless MYSQLD is the path of your own.
MYSQL_VERSION := 8.4.2
MYSQLD ?= $(BIN)/mysql-$(MYSQL_VERSION)/bin/mysqld

$(BIN)/mysql-%/bin/mysqld:
	@command -v micromamba > /dev/null || { echo 'Install micromamba, or set MYSQLD to the path of mysqld, with mysql beside it.'; exit 1; }
	micromamba create --yes --quiet --prefix $(BIN)/mysql-$* --override-channels --channel conda-forge mysql-server=$* mysql-client=$*

DEBEZIUM_TARS := $(BIN)/debezium-postgres.tar $(BIN)/debezium-mysql.tar $(BIN)/debezium-jdbc.tar
debezium.postgres := 3.7.1.Final
debezium.mysql := 3.6.1.Final
debezium.jdbc := 3.6.0.Final

$(DEBEZIUM_TARS): $(BIN)/debezium-%.tar: test/long.mk | kubectl-koperator
	$(call progress,downloading Debezium) mvn --batch-mode --quiet dependency:copy -Dmdep.stripVersion -Dmdep.overWriteReleases -DoutputDirectory=$(BIN) \
	  -Dartifact=io.debezium:debezium-connector-$*:$(debezium.$*):tar.gz:plugin
	$(BIN)/kubectl-koperator plugin-image localhost/debezium-$*:test $(BIN)/debezium-connector-$*-plugin.tar.gz --output $@

##@ Test it at length

# test/internal/longtests lists the tests and schedules them. It calls the recipes below.
LONG_TESTS = $(GO) build -buildvcs=false -o $(BIN)/long-tests ./test/internal/longtests/cmd; \
  MAKE='$(MAKE)' SHARED_CLUSTER='$(E2E_CLUSTER)' LOGS='$(or $(E2E_ARTIFACTS),$(BIN)/test-full)' $(BIN)/long-tests
# A running cluster keeps its version, so this one needs another name.
ON_NEWEST := KUBERNETES_VERSION=newest E2E_NAME=max-$(E2E_NAME)
# STORY is a test, or a test and one of its stories. Most tests have the subtest Cluster between the two.
story = $(addprefix ^,$(addsuffix $$$$,$(word $(1),$(filter-out Cluster,$(subst /, ,$(STORY))))))
STORY_PATTERN = $(call story,1)$(if $(call story,2),/$(call story,2)|$(call story,1)/^Cluster$$$$/$(call story,2))
# Runs the end-to-end tests $(1) with the settings $(2).
full_e2e = @$(MAKE) --no-print-directory test-e2e E2E_TAGS=e2e,full E2E_FLAGS='-test.run "$(or $(STORY_PATTERN),^($(1))$$$$)"' $(2)
PLUGIN_TAR := $(BIN)/tiered-storage.tar
install_package = command -v $(1) > /dev/null || { $(SUDO) apt-get -q update && $(SUDO) apt-get -q -y --no-install-recommends install $(1); }

.PHONY: test-release test-nightly test-full test-stale test-status
test-release: ## Prove the README's claims on real Kafka. PART=list lists the parts, PART=name runs one, and RESUME=1 skips what has passed.
test-nightly: ## Run the other long tests. It takes the same variables.
test-full: ## Run both tiers. STORY=TestName/StoryName runs one story.
test-stale: ## For MINUTES=n, run the long tests that have never run, then those that have failed, then the oldest.
test-status: ## Show how many long tests have passed, failed and never run.
test-release test-nightly test-full test-stale test-status:
	@$(LONG_TESTS) $(@:test-%=%)
full-%:
	@export PART=$*; $(LONG_TESTS) full

# Runs TESTS, after the targets in NEEDS. Some of those make images.
.PHONY: long-e2e traefik seaweedfs postgresql mysql debezium tiered-storage-plugin real-cruise-control jq haproxy
long-e2e: $(NEEDS)
	$(call full_e2e,$(TESTS),E2E_TARS='$(foreach need,$(NEEDS),$(tars.$(need)))' $(foreach need,$(NEEDS),$(settings.$(need))))
tars.old-kafka = $(OLD_KAFKA_TAR)
tars.adopted-kafkas = $(foreach version,$(ADOPTED_VERSIONS),$(call image_tar,kafka-$(version)))
traefik: $(TRAEFIK)
settings.traefik = TRAEFIK=$(abspath $(TRAEFIK))
seaweedfs: $(WEED)
settings.seaweedfs = WEED=$(abspath $(WEED))
postgresql: $(POSTGRES)
settings.postgresql = POSTGRES=$(abspath $(POSTGRES))
mysql: $(MYSQLD)
settings.mysql = MYSQLD=$(abspath $(MYSQLD))
debezium: $(DEBEZIUM_TARS)
tars.debezium = $(DEBEZIUM_TARS)
tiered-storage-plugin: $(PLUGIN_TAR)
tars.tiered-storage-plugin = $(PLUGIN_TAR)
# REAL_CRUISE_CONTROL is the output of `docker save`. It replaces the mock, and adds the stories that need real plans.
ifdef REAL_CRUISE_CONTROL
real-cruise-control: jq
tars.real-cruise-control = $(abspath $(REAL_CRUISE_CONTROL))
settings.real-cruise-control = REAL_CRUISE_CONTROL_IMAGE=$$(tar -xOf $(REAL_CRUISE_CONTROL) manifest.json | jq -r '.[0].RepoTags[0]')
endif
jq haproxy:
	@$(call install_package,$@)

.PHONY: $(addprefix full-,unit api-server macos race cgroup-v2 security kafka cert-manager kubernetes local-cluster olm fuzz platforms \
  large-backup restore quick-start helm upgrade first-format)
# The tests that do more if testenv.IsFull. `make test` has the others.
THOROUGH_TESTS := ^Test(Random|Stories|Interruptions|ExamplesAreQuiet)$$
full-unit:
	$(call step,unit tests in full)
	$(WITH_ASSETS); KOPERATOR_TEST_FULL=1 $(GO_TEST) -v -run '$(THOROUGH_TESTS)' ./...
full-api-server:
	$(call step,controllers on a real API server)
	$(WITH_ASSETS); KOPERATOR_TEST_API=real $(GO_TEST) ./cmd/koperator ./controllers/... ./cruisecontrol/... ./envoy/fleet ./internal/...
full-macos: verify-macos
full-race: # The simulation runs one coroutine at a time.
	$(call step,race detector)
	$(WITH_ASSETS); CGO_ENABLED=1 $(GO_TEST) -race $$($(GO) list ./... | grep -v /test/simulation)
full-cgroup-v2: test-cgroup-v2
full-security:
	$(call step,known vulnerabilities)
	@database=$$($(GO) mod download -json golang.org/x/vulndb@latest | sed -n 's/.*"Dir": "\(.*\)".*/\1/p'); \
	$(GO) run golang.org/x/vulndb/cmd/indexdb@latest -vulns "$$database/data/osv" -out $(BIN)/vulndb
	$(RELEASE_TOOLCHAIN) $(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0 -db file://$(BIN)/vulndb ./cmd/...
	$(call step,manifests)
	@python3 -m venv $(BIN)/checkov; $(BIN)/checkov/bin/pip install --quiet checkov==3.4.20
	@$(WITH_KUBECTL); kubectl kustomize config/default > $(BIN)/default.yaml
	@# Intended: no limit of CPU, images are only pulled if they are missing, and our programs do use the API server. A release adds the digests,
	@# and the images set the user ID.
	$(BIN)/checkov/bin/checkov --file $(BIN)/default.yaml --framework kubernetes --compact --quiet --skip-download \
	  --skip-check CKV_K8S_11,CKV_K8S_15,CKV_K8S_38,CKV_K8S_40,CKV_K8S_43
full-kafka: $(BIN)/kafka-$(KAFKA_VERSION) $(BIN)/kafka-$(OLD_KAFKA_VERSION)
	$(call step,against Kafka)
	$(WITH_ASSETS); KOPERATOR_KAFKA_HOME=$< KOPERATOR_OLD_KAFKA_HOME=$(BIN)/kafka-$(OLD_KAFKA_VERSION) $(GO_TEST) -p 1 -tags e2e -run TestRealKafka -v ./internal/kafka ./controllers/consumerlag ./internal/jmxexporter ./internal/backup/runner ./controllers/kafkatopic ./controllers/kafkauser ./controllers/internal/desired ./cruisecontrol/internal/deployment ./test/cruisecontrol/realkafka ./internal/testenv/realkafka
full-large-backup: $(BIN)/kafka-$(KAFKA_VERSION) $(WEED) # It needs 20 GiB of disk space.
	KOPERATOR_KAFKA_HOME=$< WEED=$(abspath $(WEED)) $(GO_TEST) -tags e2e -run TestLargeBackup -v ./internal/backup/runner
full-cert-manager:
	$(WITH_ASSETS); $(GO_TEST) -tags e2e -run TestCertManager -v ./controllers/kafkacluster
full-kubernetes: cluster-tool
	@for version in $(OLDEST_KUBERNETES) newest; do KUBEBUILDER_ASSETS= $(MAKE) --no-print-directory test-api KUBERNETES_VERSION=$$version; done
	KUBEBUILDER_ASSETS=$$(KUBERNETES_VERSION=newest $(BIN)/cluster assets) $(GO_TEST) -v -run TestAdmission ./controllers/kafkacluster
	$(call full_e2e,TestOrders|TestClientsAndRestart,$(ON_NEWEST))
full-local-cluster: cluster-packages
	cd test/cluster && $(GO_TEST) -count=1 -p 1 -tags e2e -exec "$(SUDO) env 'PATH=$$PATH' KOPERATOR_TEST_CLUSTER=1" \
	  -v -run 'TestLifeOfACluster|TestImage|TestRealImage' . ./internal/envoy ./internal/kafkaimage
full-olm:
	cd dist/release && $(GO_TEST) -count=1 -tags full -v -run TestBundle .
full-fuzz:
	$(GO_TEST) -v -run '^$$' -fuzz FuzzFormat -fuzztime 30s -fuzzminimizetime 10x ./internal/backup/format
	$(GO_TEST) -v -run '^$$' -fuzz FuzzConnectors -fuzztime 30s -fuzzminimizetime 10x ./internal/connect/rest
	$(GO_TEST) -v -run '^$$' -fuzz FuzzTasks -fuzztime 30s -fuzzminimizetime 10x ./internal/connect/rest
	$(GO_TEST) -v -run '^$$' -fuzz FuzzAlerts -fuzztime 1000000x ./cruisecontrol/alerts
	$(GO_TEST) -v -run '^$$' -fuzz FuzzTranslate -fuzztime 30s -fuzzminimizetime 10x ./cmd/koperator/internal/migrate
full-platforms: haproxy
	$(call full_e2e,TestPlatforms,$(ON_NEWEST))
full-restore: jq kubectl-koperator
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
upgrade-test: images kubectl-koperator
	@rm -rf $(BIN)/previous; mkdir $(BIN)/previous; \
	from=$(or $(FROM),$$(git describe --tags --abbrev=0 --match 'v[0-9]*' HEAD^ 2> /dev/null || echo $(LAST_RELEASE))); \
	echo "upgrading from $$from"; git archive "$$from" | tar -x -C $(BIN)/previous
	$(call test_release,v0.0.1) -C $(BIN)/previous
	@$(GO) -C $(BIN)/previous build -o $(BIN)/test-releases/previous-plugin ./cmd/koperator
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
bench: ## Run the benchmarks that need no Kafka. BENCH=BenchmarkProber runs one.
	$(call step,benchmarks)
	$(WITH_ASSETS); $(GO_TEST) -run '^$$' -bench '$(or $(BENCH),.)' -benchmem ./cmd/cruisecontrol-manager ./cmd/koperator ./controllers/... ./cruisecontrol/... ./envoy/... ./internal/backup/runner ./internal/kafka ./internal/placement ./test/simulation

.PHONY: bench-cluster
bench-cluster: ## Measure a rolling restart, failures, many small moves and the proxy's overhead on the local Kubernetes. BENCH=TestFailoverTimes runs one.
	$(call full_e2e,$(or $(BENCH),TestPerformance|TestFailoverTimes|TestSmallPartitions))

.PHONY: bench-jvm
bench-jvm: $(BIN)/kafka-$(KAFKA_VERSION) ## Compare the CPU time of a real Kafka with the JVM options of the tests and with others.
	KOPERATOR_KAFKA_HOME=$< $(GO_TEST) -tags e2e -run '^$$' -bench JVM -benchtime 1x ./internal/testenv/realkafka

.PHONY: bench-plugin
bench-plugin: $(BIN)/kafka-$(KAFKA_VERSION) ## Benchmark the plugin on a real Kafka with 1,000 groups and a topic of 10 GiB.
	KOPERATOR_KAFKA_HOME=$< $(GO) test -tags e2e -timeout 30m -run '^$$' -bench DailyWork -benchtime 1x ./cmd/koperator/internal/groups

.PHONY: bench-backup
bench-backup: $(BIN)/kafka-$(KAFKA_VERSION) $(WEED) ## Benchmark backup and restore on a real Kafka against a plain consumer and a download. PARTITIONS=48 sets the topic's size.
	KOPERATOR_KAFKA_HOME=$< WEED=$(abspath $(WEED)) $(GO_TEST) -tags e2e -run '^$$' -bench . -benchtime 1x ./internal/backup/runner \
	  -args $(if $(PARTITIONS),-partitions $(PARTITIONS))
	$(GO_TEST) -run '^$$' -bench . -benchtime 1x -cpu 1 ./internal/backup/archive

.PHONY: bench-users
bench-users: $(BIN)/kafka-$(KAFKA_VERSION) ## Benchmark 2,000 KafkaUsers on a real Kafka against a plain client.
	$(WITH_ASSETS); KOPERATOR_KAFKA_HOME=$(BIN)/kafka-$(KAFKA_VERSION) $(GO_TEST) -tags e2e -run '^$$' -bench 'Users$$' -benchtime 5x -timeout 30m ./controllers/kafkauser
	$(WITH_ASSETS); KOPERATOR_KAFKA_HOME=$(BIN)/kafka-$(KAFKA_VERSION) $(GO_TEST) -tags e2e -run '^$$' -bench UsersFollowADefault -benchtime 5x -timeout 30m ./controllers/kafkauser

.PHONY: bench-flush
bench-flush: $(BIN)/kafka-$(KAFKA_VERSION) ## Benchmark what flushing each write costs a single broker.
	KOPERATOR_KAFKA_HOME=$< $(GO_TEST) -tags e2e -run '^$$' -bench Flush -benchtime 2x ./controllers/internal/growth

.PHONY: bench-topics
bench-topics: $(BIN)/kafka-$(KAFKA_VERSION) ## Benchmark KafkaTopics on a real Kafka against a plain client. TOPICS=10000 and BROKERS=3 set the size.
	$(WITH_ASSETS); KOPERATOR_KAFKA_HOME=$(BIN)/kafka-$(KAFKA_VERSION) $(GO_TEST) -tags e2e -run '^$$' -bench Topics -benchtime 5x -timeout 60m ./controllers/kafkatopic \
	  -args $(if $(TOPICS),-topics $(TOPICS)) $(if $(BROKERS),-brokers $(BROKERS))
