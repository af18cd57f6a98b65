#!/usr/bin/env bash
# Creates the demo's kind cluster, or starts its nodes again, for example after a reboot. The arguments are the command that runs kind.
# It needs kubectl, KUBECONFIG, KIND_CLUSTER_NAME and KIND_EXPERIMENTAL_PROVIDER.
set -eu

# Each image has been kind's default, in its pkg/apis/config/defaults/image.go. For newest, kind takes its current one.
node_image() {
  case ${KUBERNETES_VERSION:-1.34} in
    1.32) echo kindest/node:v1.32.2@sha256:f226345927d7e348497136874b6d207e0b32cc52154ad8323129352923a3142f ;;
    1.33) echo kindest/node:v1.33.1@sha256:050072256b9a903bd914c0b2866828150cb229cea0efe5892e2b644d5dd3b34f ;;
    1.34) echo kindest/node:v1.34.3@sha256:08497ee19eace7b4b5348db5c6a1591d7752b164530a36f855cb0f2bdcbadd48 ;;
    newest) ;;
    *) echo "KUBERNETES_VERSION is $KUBERNETES_VERSION: use 1.32, 1.33, 1.34 or newest." >&2; return 1 ;;
  esac
}

engine=$KIND_EXPERIMENTAL_PROVIDER
nodes=$("$engine" ps --all --quiet --filter "label=io.x-k8s.kind.cluster=$KIND_CLUSTER_NAME")
if [ -z "$nodes" ]; then
  image=$(node_image)
  exec "$@" create cluster --config "${0%/*}/kind.yaml" ${image:+--image "$image"} --wait 5m
fi

# The nodes can hold records, so removing them is the user's decision.
give_up() {
  echo "The kind cluster $KIND_CLUSTER_NAME exists, but $1. To start over, first run: make demo-down ${DEMO_ARGUMENTS:-}" >&2
  exit 1
}

# A starting API server answers before it is ready, and reports the nodes as they were when it stopped.
is_ready() {
  kubectl get --request-timeout=5s --raw /readyz && kubectl wait --request-timeout=5s --timeout=5s --for=condition=Ready nodes --all
}

# Starting a node that runs has no effect.
"$engine" start $nodes > /dev/null || give_up 'its nodes do not start'
"$@" export kubeconfig || give_up 'its creation did not finish'
for ((attempt = 0; attempt < 75; attempt++)); do
  is_ready > /dev/null 2>&1 && exit
  [ $attempt != 0 ] || echo "Waiting for the nodes of $KIND_CLUSTER_NAME, for a few minutes at most."
  sleep 4
done
give_up 'its nodes do not become ready'
