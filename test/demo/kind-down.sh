#!/usr/bin/env bash
# Removes the nodes of the demo's kind cluster and their volumes. It does without kind, whose build needs the network.
# It needs KIND_CLUSTER_NAME and KIND_EXPERIMENTAL_PROVIDER.
set -eu

engine=$KIND_EXPERIMENTAL_PROVIDER
nodes=$("$engine" ps --all --format '{{.Names}}' --filter "label=io.x-k8s.kind.cluster=$KIND_CLUSTER_NAME")
for node in $nodes; do
  "$engine" rm --force --volumes "$node" > /dev/null
  # On Podman, kind creates a volume that outlives its node, and labels it with the node's name.
  volumes=$("$engine" volume ls --quiet --filter "label=$node")
  [ -z "$volumes" ] || "$engine" volume rm --force $volumes > /dev/null
  echo "Removed $node."
done
