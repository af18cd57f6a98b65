#!/usr/bin/env bash
# Runs docs/quick-start.md on the current kind cluster, with the official Kafka and Envoy images. `make test-kind` calls it.
# It needs Docker, Java, kubectl, KUBECONFIG, KIND_CLUSTER_NAME, KAFKA_IMAGE, MAKE and BIN.
set -eu -o pipefail

address=localhost:5001
registry=$KIND_CLUSTER_NAME-registry
work=$BIN/kind-quick-start
trap 'docker rm --force --volumes "$registry" "$KIND_CLUSTER_NAME-tools" > /dev/null 2>&1 || :' EXIT

# The nodes reach the registry by its name on kind's network: https://kind.sigs.k8s.io/docs/user/local-registry/
docker run --detach --name "$registry" --network kind --publish "127.0.0.1:${address#*:}:5000" docker.io/library/registry:2
for node in $(docker ps --quiet --filter "label=io.x-k8s.kind.cluster=$KIND_CLUSTER_NAME"); do
  echo "[host.\"http://$registry:5000\"]" |
    docker exec --interactive "$node" sh -c 'mkdir -p "$0" && cat > "$0/hosts.toml"' "/etc/containerd/certs.d/$address"
done
$MAKE push REGISTRY=$address/koperator PLATFORMS="linux/$(go env GOARCH)" RELEASE_DIR="$work/release"

# The page's last consumer runs on the workstation. The image's Java needs musl, so this machine's runs the image's jars.
rm -rf "$work/opt"
mkdir -p "$work/opt/java"
docker create --name "$KIND_CLUSTER_NAME-tools" "$KAFKA_IMAGE"
docker cp "$KIND_CLUSTER_NAME-tools:/opt/kafka" "$work/opt/kafka"
ln -s "$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')" "$work/opt/java/openjdk"

PUSHED_RELEASE=$work/release KAFKA_CLIENT=$work go -C dist/release test -count=1 -tags e2e -timeout 40m -v -run '^TestQuickStart$' .
