package scripts

import (
	"os"
	"os/exec"
	"regexp"
	"testing"
)

func TestDemoChoosesItsKubernetes(t *testing.T) {
	m := newMachine(t)
	const demo = "make demo BIN=$HOME MAKE=echo"
	m.expect(demo, "demo-on-local exit 0")
	m.expect(demo+" CONTEXT=mine", "demo-on-context exit 0")
	m.expect(demo+" DEMO_ON=docker", "must be local or kind", "exit 2")
	m.mock("podman", "")
	m.expect(demo, "demo-on-kind exit 0")
	m.mock("id", "echo 0")
	m.expect(demo, "demo-on-local exit 0")
	m.mock("uname", "echo Darwin arm64")
	m.expect(demo, "demo-on-kind exit 0")
	m.remove("podman")
	m.expect(demo, "needs Linux", "neither Docker nor Podman", "exit 2")
}

func TestFailedDemoSaysHowToCleanUp(t *testing.T) {
	newMachine(t).expect("make demo MAKE=false CONTEXT=mine", "run: make demo-down CONTEXT=mine CLUSTER_NAME=mock", "exit 2")
}

// mockPodman has one node and its volume while the files ~/node and ~/volume exist.
const mockPodman = `case "$*" in
  ps*--all*cluster=mock-demo) [ ! -e ~/node ] || echo worker ;;
  'rm --force --volumes worker') rm ~/node ;;
  'volume ls --quiet --filter label=worker') [ ! -e ~/volume ] || echo data ;;
  'volume rm --force data') rm ~/volume ;;
esac`

func TestDemoOnKind(t *testing.T) {
	m := newMachine(t)
	m.remove("sudo")
	m.mock("podman", mockPodman)
	m.mock("sha256sum", "echo 0123456789abcdef")
	m.mock("kind", `[ $1 != export ] && echo $KIND_EXPERIMENTAL_PROVIDER $KIND_CLUSTER_NAME "$@" && : > $KUBECONFIG > ~/node`)
	m.mock("demo-program", `echo $1 $ENVOY_MANAGER_IMAGE $KAFKA_IMAGE`)
	const settings = " BIN=$HOME/bin KIND=kind FETCH=echo"
	m.expect("make demo"+settings, "podman mock-demo create cluster", "load image-archive image envoy-manager 0123456789ab",
		"up localhost/envoy-manager:0123456789ab docker.io/apache/kafka:4", "exit 0")
	m.expect("make demo-down"+settings, "Removed worker. exit 0")
	m.expect("make demo-down"+settings, "No demo is running. exit 0")
}

// After `make clean` or an interrupted creation there is no kubeconfig, and offline Go cannot build kind.
func TestKindIsRemovedWithOnlyItsEngine(t *testing.T) {
	m := newMachine(t)
	m.mock("go", "exit 1")
	m.mock("docker", `[ $1 != -v ] || echo Docker`)
	m.mock("podman", mockPodman)
	m.write("node", "")
	m.write("volume", "")
	m.expect("make demo-down BIN=$HOME && [ ! -e ~/node ] && [ ! -e ~/volume ]", "Removed worker. exit 0")
	m.mock("podman", "exit 1")
	m.expect("make demo-down BIN=$HOME", "podman does not answer", "exit 0")
}

func TestDemoIsTestedOnAClusterOfItsOwn(t *testing.T) {
	const test, own = "make test-demo MAKE=step E2E_NAME=test CONTEXT=mine", " CLUSTER_NAME=demo-test CONTEXT= REGISTRY= DEMO_ON=local "
	const steps = "demo-down" + own + "demo" + own + "demo-down" + own
	m := newMachine(t)
	m.mock("step", `shift; echo "$@"; [ $1 != "$FAILING" ]`)
	m.expect(test, steps+"exit 0")
	m.expect("FAILING=demo "+test, steps, "exit 2")
}

func TestDemoDownRemovesBothClusters(t *testing.T) {
	m := newMachine(t)
	m.write("kind-mock.kubeconfig", "")
	const down = "make demo-down BIN=$HOME LOCAL_DIR=$HOME MAKE=echo"
	m.expect(down, "demo-off-local demo-off-kind exit 0")
	m.expect(down+" DEMO_ON=kind", "directory demo-off-kind exit 0")
	m.expect(down+" CONTEXT=mine", "directory demo-off-context exit 0")
}

func TestDemoDownGoesOnAfterAFailure(t *testing.T) {
	m := newMachine(t)
	m.mock("go", "exit 1") // the local cluster's tool does not build
	m.mock("podman", mockPodman)
	m.write("node", "")
	m.expect("make demo-down BIN=$HOME LOCAL_DIR=$HOME", "Removed worker.", "exit 2")
}

func TestDemoDownFindsLeftoverNamespaces(t *testing.T) {
	m := newMachine(t)
	m.write("netns/mock-node2", "")
	const down = "make demo-down BIN=$HOME NETNS_DIR=$HOME/netns MAKE=echo"
	m.expect(down, "demo-off-local exit 0")
	m.expect(down+" CLUSTER_NAME=other", "No demo is running. exit 0")
}

func TestQuickStartRunsOnKindWithTheOfficialImage(t *testing.T) {
	m := newMachine(t)
	ln, err := exec.LookPath("ln")
	m.must(err)
	m.must(os.Symlink(ln, m.root+"/bin/ln"))
	m.mock("java", "echo java.home = /java >&2")
	m.mock("kind", `echo kind $KIND_CLUSTER_NAME $1; : > ~/node`)
	m.mock("docker", `case $1 in ps) [ ! -e ~/node ] || echo worker ;; exec) cat ;; volume) ;; *) echo docker "$@" ;; esac`)
	m.mock("go", `[ "$3" != test ] || { echo test of ${PUSHED_RELEASE#$HOME}; exit ${FAILURE:-0}; }`)
	const test = "rm -f ~/node; make test-kind BIN=$HOME KIND=kind MAKE=echo E2E_NAME=a"
	m.expect(test, "kind quick-start-a create", "docker run", `[host."http://quick-start-a-registry:5000"]`, "push REGISTRY=localhost:5001/koperator",
		"docker create --name quick-start-a-tools docker.io/apache/kafka:4", "test of /kind-quick-start/release", "Removed worker. exit 0")
	m.expect(test+" FAILURE=1", "Removed worker.", "exit 2")
}

func TestFetchedKubectlIsNamed(t *testing.T) {
	m := newMachine(t)
	m.remove("kubectl")
	m.mock("podman kind sha256sum demo-program", "")
	m.expect("make demo BIN=$HOME/bin KIND=kind KUBEBUILDER_ASSETS=/assets", `export PATH="$PATH:/assets"`, "exit 0")
}

const kindUp = "KIND_EXPERIMENTAL_PROVIDER=podman KIND_CLUSTER_NAME=demo DEMO_ARGUMENTS=CLUSTER_NAME=mine test/demo/kind-up.sh kind"

func TestKindRunsTheTestedKubernetes(t *testing.T) {
	m := newMachine(t)
	m.mock("kind", `echo kind "$@"`)
	m.mock("podman", "")
	tested := regexp.MustCompile(`defaultPrebuilt += "(.*)"`).FindStringSubmatch(read(t, repository+"/test/cluster/internal/build/prebuilt.go"))[1]
	m.expect(kindUp, "--image kindest/node:v"+tested+".", "@sha256:", "exit 0")
	m.expect("KUBERNETES_VERSION=1.32 "+kindUp, "--image kindest/node:v1.32.", "exit 0")
	m.expect("KUBERNETES_VERSION=newest "+kindUp, "kind.yaml --wait 5m exit 0")
	m.expect("KUBERNETES_VERSION=v1.34.3 "+kindUp, "use 1.32, 1.33, 1.34 or newest. exit 1")
}

func TestKindStartsStoppedNodes(t *testing.T) {
	m := newMachine(t)
	m.mock("kind", `echo kind "$@"`)
	m.mock("podman sleep", "")
	m.expect(kindUp, "kind create cluster --config test/demo/kind.yaml", "exit 0")

	m.mock("podman", `case "$*" in ps*--all*cluster=demo) echo a; echo b ;; *) echo podman "$@" >&2 ;; esac`)
	m.mock("kubectl", `[ -e $HOME/asked ] || { : > $HOME/asked; exit 1; }`)
	m.expect(kindUp, "podman start a b kind export kubeconfig Waiting for the nodes", "exit 0")
	for _, failing := range []string{"/readyz", "nodes"} {
		m.mock("kubectl", `case "$*" in *`+failing+`*) exit 1 ;; esac`)
		m.expect(kindUp, "do not become ready", "make demo-down CLUSTER_NAME=mine exit 1")
	}
	m.mock("kind", "exit 1")
	m.expect(kindUp, "creation did not finish", "make demo-down", "exit 1")
}
