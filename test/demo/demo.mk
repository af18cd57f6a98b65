# The demo on each kind of Kubernetes. The root Makefile includes this file and defines the shared variables.

KIND_VERSION := v0.33.0
BUILT_KIND := $(BIN)/kind-$(KIND_VERSION)/kind
KIND ?= $(BUILT_KIND)
KIND_CONFIG = $(BIN)/kind-$(CLUSTER_NAME).kubeconfig
# The demo leaves the user's own kubeconfig alone, and a kind cluster that they have named after the project.
KIND_NAME = $(CLUSTER_NAME)-demo
WITH_KIND = engine=$$($(DOCTOR) engine-of $(KIND_NAME) || $(DOCTOR) engine) || $(DOCTOR) check kind; \
  export KIND_EXPERIMENTAL_PROVIDER=$$engine KIND_CLUSTER_NAME=$(KIND_NAME) KUBECONFIG=$(KIND_CONFIG)
LOCAL_DIR = /var/lib/koperator/clusters/$(CLUSTER_NAME)
# An earlier version could leave the network namespaces without the folder.
NETNS_DIR = /run/netns
LOCAL_NAMESPACES = $(addprefix $(NETNS_DIR)/$(CLUSTER_NAME)-,control-plane outside node?)
CHOSEN_PLACE := $(DEMO_ON)
# `make clean` deletes the kubeconfig, so the container engine is asked too. That can take seconds, which other targets need not wait.
ifneq ($(filter demo demo-down,$(MAKECMDGOALS)),)
IS_ON_KIND := $(if $(CHOSEN_PLACE)$(CONTEXT),,$(or $(wildcard $(KIND_CONFIG)),$(shell $(DOCTOR) engine-of $(KIND_NAME))))
endif
# Where the demo already is. After trouble with one Kubernetes, it can be on both.
DEMO_ON ?= $(if $(CONTEXT),context,$(strip $(if $(wildcard $(LOCAL_DIR) $(LOCAL_NAMESPACES)),local) $(if $(IS_ON_KIND),kind)))
CHECK_DEMO_ON = $(if $(filter-out local kind $(if $(CONTEXT),context),$(DEMO_ON)),$(error DEMO_ON must be local or kind))
# What a later `make demo` or `make demo-down` has to repeat.
DEMO_ARGUMENTS = $(strip $(CONTEXT:%=CONTEXT=%) $(REGISTRY:%=REGISTRY=%) $(filter-out %=koperator,CLUSTER_NAME=$(CLUSTER_NAME)) $(CHOSEN_PLACE:%=DEMO_ON=%))
DEMO = DEMO_ARGUMENTS='$(DEMO_ARGUMENTS)' $(BIN)/demo-program
OFFICIAL_KAFKA = KAFKA_IMAGE=$${KAFKA_IMAGE:-$(firstword $(UPSTREAM_IMAGES))}
# The tags of two managers are not known until the demo has had them built.
FIRST_IMAGES = BROKER_MANAGER_IMAGE=localhost/broker-manager:$(call tag_of,broker-manager) CRUISECONTROL_MANAGER_IMAGE= ENVOY_MANAGER_IMAGE= \
  $(filter $(addsuffix _IMAGE=%,ENVOY PROMETHEUS ALERTMANAGER JMX_EXPORTER KAFKA),$(DEMO_IMAGES))
BUILD_LATER = nice $(MAKE) --no-print-directory --silent demo-later
# Exports $(1) as the image of $$program, for example as BROKER_MANAGER_IMAGE.
export_image = export "$$(echo $$program | tr a-z- A-Z_)_IMAGE=$(1)"

.PHONY: demo-program demo-load demo-later $(foreach place,local kind context,demo-on-$(place) demo-off-$(place))
demo-program:
	@$(call build_program,demo-program,./test/demo)

# Only what the first record needs is ready when the demo starts. It calls demo-later for the rest, while it shows other things.
demo-on-local:
	@$(DOCTOR) report cluster
	@# Steps that run side by side must not all ask for the password.
	@$(SUDO) true
	$(call step,Preparing: on a new machine with two cores up to ten minutes; up to 25 more without micromamba)
	@begin=$$(date +%s); $(call prepare,for-first-record); \
	$(WITH_KUBECTL); export KUBECONFIG=$$($(CLUSTER) kubeconfig --path); \
	$(FIRST_IMAGES) KAFKA_CLIENT=$(KAFKA_CLIENT) DEMO_BEGIN=$$begin \
	  DEMO_BUILD='$(BUILD_LATER)' DEMO_OUTSIDE='$(CLUSTER) exec -- $(BIN)/demo-program outside' $(DEMO) up
demo-load:
	@$(CLUSTER) load $(foreach image,broker-manager kafka-$(KAFKA_VERSION) jmx-exporter,$(call image_tar,$(image)))
# Builds and loads PROGRAM, and prints the name of its image. The chapters from envoy-manager on also need all remaining images.
demo-later:
	@$(MAKE) --no-print-directory image-$(PROGRAM) $(if $(filter envoy-manager,$(PROGRAM)),images-for-later kafka-client) >&2
	@$(CLUSTER) load $(if $(filter envoy-manager,$(PROGRAM)),$(DEMO_TARS),$(call image_tar,$(PROGRAM))) >&2
	@echo localhost/$(PROGRAM):$(call tag_of,$(PROGRAM))
demo-off-local: cluster-down

demo-on-kind:
	@$(DOCTOR) check kind
	@echo 'The demo runs on kind, which needs 8 GiB of memory and installs nothing. On Linux, DEMO_ON=local shows more.'
	$(call step,Compiling Koperator and the demo)
	@$(foreach program,$(PROGRAMS),GOOS=linux $(call build_program,linux/$(program),./cmd/$(program));)
	@$(MAKE) --no-print-directory demo-program fetch-tool $(filter $(BUILT_KIND),$(KIND))
	$(call step,Starting kind)
	@$(WITH_KUBECTL); $(WITH_KIND); DEMO_ARGUMENTS='$(DEMO_ARGUMENTS)' test/demo/kind-up.sh $(KIND); \
	for program in $(PROGRAMS); do \
	  tag=$(call tag_of,linux/$$program); image=$$($(FETCH) image $$program $$tag $(BIN)/linux/$$program); \
	  $(KIND) load image-archive "$$image"; $(call export_image,localhost/$$program:$$tag); \
	done; \
	$(OFFICIAL_KAFKA) $(DEMO) up
demo-off-kind:
	@$(WITH_KIND); test/demo/kind-down.sh; rm -f $(KIND_CONFIG)
$(BUILT_KIND):
	@GOBIN=$(@D) $(call quietly,building kind) $(GO) install sigs.k8s.io/kind@$(KIND_VERSION)

demo-on-context:
ifdef REGISTRY
	$(call step,Compiling Koperator and pushing its images to $(REGISTRY))
	@# Like the images, the demo is built without cgo, so that the libraries compile once.
	@$(WITH_CONTEXT); \
	platforms=$$($(KUBECTL) get nodes -o 'jsonpath={range .items[*]}linux/{.status.nodeInfo.architecture}{"\n"}{end}' | sort -u | xargs); \
	$(call quietly,still building) $(MAKE) --no-print-directory push PLATFORMS="$$platforms" RELEASE_DIR=$(BIN)/demo-release RELEASE_BUILD_FLAGS=; \
	$(call build_pure_program,demo-program,./test/demo); \
	for program in $(PROGRAMS); do \
	  image=$$(grep -m 1 -o "$(REGISTRY)/$$program[:@].*" $(BIN)/demo-release/install.yaml); $(call export_image,$$image); \
	done; \
	$(OFFICIAL_KAFKA) $(DEMO) up
else
	@$(WITH_CONTEXT); $(MAKE) --no-print-directory demo-program; $(OFFICIAL_KAFKA) $(DEMO) up
endif
demo-off-context: demo-program
	@$(WITH_CONTEXT); $(DEMO) down

##@ Test the demo

# The test starts afresh, because a second run leaves out most chapters.
TEST_DEMO_NAME = demo-$(E2E_NAME)
make_test_demo = $(MAKE) --no-print-directory $(1) CLUSTER_NAME=$(TEST_DEMO_NAME) CONTEXT= REGISTRY= DEMO_ON=local
.PHONY: test-demo
test-demo: ## Run `make demo` and `make demo-down` on a cluster of their own.
	@$(call make_test_demo,demo-down)
	@trap '$(call make_test_demo,demo-down)' EXIT; $(call make_test_demo,demo); trap - EXIT
	@$(call make_test_demo,demo-down)

.PHONY: test-kind
test-kind: KIND_NAME = quick-start-$(E2E_NAME)
test-kind: KIND_CONFIG = $(BIN)/kind-$(KIND_NAME).kubeconfig
test-kind: $(filter $(BUILT_KIND),$(KIND)) ## Run the quick start on a kind cluster of its own, with the official images. It needs Docker and Java.
	@$(WITH_KUBECTL); export KIND_EXPERIMENTAL_PROVIDER=docker KIND_CLUSTER_NAME=$(KIND_NAME) KUBECONFIG=$(KIND_CONFIG); \
	trap 'test/demo/kind-down.sh; rm -f $(KIND_CONFIG)' EXIT; test/demo/kind-up.sh $(KIND); \
	$(OFFICIAL_KAFKA) MAKE='$(MAKE)' BIN=$(BIN) test/demo/kind-quick-start.sh
