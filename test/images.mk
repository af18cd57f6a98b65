# Programs and their images, for the demo and the end-to-end tests. The root Makefile includes this file and defines the shared variables.

# Like progress, but shows the command's output only if it fails.
quietly = $(CURDIR)/test/progress.sh --quiet "$(1)"
# Makes the goals $(1) of prepare.mk, so that downloads and images overlap with compiling.
prepare = $(call progress,still preparing) $(MAKE) --no-print-directory --silent --jobs --file test/prepare.mk $(1)

##@ Build it

.PHONY: build programs
build: programs ## Build the components into bin/, as static executables.
	@$(call build_program,$(STAND_IN),./test/cruisecontrol/cmd)
programs:
	$(call step,building Koperator)
	@$(foreach program,$(PROGRAMS),$(call build_program,$(program),./cmd/$(program));)

.PHONY: kubectl-koperator
kubectl-koperator: ## Build the plugin `kubectl koperator` into bin/.
	$(call build_program,kubectl-koperator,./cmd/koperator)

.PHONY: images
ifdef REGISTRY
images: release-images
else
images: ## Build container images in bin/images/, without a container engine. With REGISTRY=name: those that `make push` pushes.
	$(call step,images)
	@$(call prepare,for-tests)
endif

.PHONY: demo-images
demo-images:
	$(call step,images)
	@$(call prepare,for-demo)

# The steps of prepare.mk, which knows their order.
.PHONY: go-modules fetch-tool cluster-downloads $(addprefix image-,$(PROGRAMS) kafka jmx-exporter stand-in) images-for-later kafka-client e2e-program
go-modules:
	@$(GO) -C test/cluster list -deps . > /dev/null
	@$(GO) list -deps ./cmd/... ./test/demo > /dev/null
	@$(GO) -C dist/release list -deps ./sh > /dev/null
fetch-tool:
	@GOGC=400 $(call quietly,still compiling) $(GO) -C test/cluster list -export ./assets
cluster-downloads:
	@$(FETCH) downloads
	@$(FETCH) envoy
$(PROGRAMS:%=image-%): image-%: | $(BIN)/images
	@$(call build_program,$*,./cmd/$*)
	@$(call build_image,$*)
image-kafka: | $(BIN)/images
	@$(call make_image,kafka-$(KAFKA_VERSION),kafka $(KAFKA_VERSION))
image-jmx-exporter: | $(BIN)/images
	@cd dist/release && $(call build_program,exporter-shell,./sh)
	@$(call make_image,jmx-exporter,jmx-exporter --shell $(BIN)/exporter-shell)
image-stand-in: | $(BIN)/images
	@$(call build_program,$(STAND_IN),./test/cruisecontrol/cmd)
	@$(call make_image,$(STAND_IN),$(STAND_IN) $(BIN)/$(STAND_IN) --tag $(call tag_of,$(STAND_IN)))
images-for-later: | $(BIN)/images
	@$(call make_image,envoy-$(ENVOY_VERSION),envoy)
	@$(foreach image,prometheus alertmanager,$(call make_image,$(image),$(image));)
kafka-client: $(KAFKA_CLIENT)
e2e-program:
	@$(GO_TEST) -tags $(E2E_TAGS) -c -o $(BIN)/e2e.test ./test/e2e
$(BIN)/images:
	@mkdir -p $@

# A long test needs this version for its Connect workers.
.PHONY: kafka-4.2
kafka-4.2: cluster-packages cluster-tool | $(BIN)/images
	@$(call make_image,kafka-4.2.1,kafka 4.2.1)
tars.kafka-4.2 = $(call image_tar,kafka-4.2.1)

# Another needs this version for its tiered storage plugin.
.PHONY: kafka-4.3
kafka-4.3: cluster-packages cluster-tool | $(BIN)/images
	@$(call make_image,kafka-4.3.2,kafka 4.3.2)
tars.kafka-4.3 = $(call image_tar,kafka-4.3.2)

# Each layer of an image is a tar in its tar. The image's Java may need a newer C library than this machine has, so the machine's runs the tools.
$(KAFKA_CLIENT): $(call image_tar,kafka-$(KAFKA_VERSION))
	@rm -rf $@ $@.new; mkdir -p $@.new/opt/java; \
	ln -s "$$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')" $@.new/opt/java/openjdk; \
	for layer in $$(tar -xOf $< manifest.json | grep -o '[0-9a-f]*\.tar'); do \
	  if tar -xOf $< $$layer | tar -t | grep -c '^opt/kafka/' > /dev/null; then tar -xOf $< $$layer | tar -x -C $@.new opt/kafka; fi; \
	done; \
	mv $@.new $@
