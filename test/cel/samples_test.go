package cel

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

func TestSamplesAreAccepted(t *testing.T) {
	samples, err := filepath.Glob(filepath.Join(samplesFolder, "*.yaml"))
	if err != nil || len(samples) < 2 {
		t.Fatalf("no samples: %v", err)
	}
	for _, sample := range samples {
		if filepath.Base(sample) == "kustomization.yaml" {
			continue
		}
		t.Run(filepath.Base(sample), func(t *testing.T) {
			out, err := kubectl(context.Background(), "", "apply", "--server-side", "--dry-run=server", "--validate=strict", "-f", sample)
			if err != nil {
				t.Error(err)
			}
			if strings.Contains(out, "Warning") {
				t.Errorf("the API server warns: %s", out)
			}
		})
	}
}

// TestSamplesAreAppliedAgain does what tools do that apply what is in Git over and over: nothing changes, whatever the API
// server has filled in, by client-side and by server-side apply.
func TestSamplesAreAppliedAgain(t *testing.T) {
	ctx := context.Background()
	for mode, args := range map[string][]string{"client": {"apply"}, "server": {"apply", "--server-side"}} {
		t.Run(mode, func(t *testing.T) {
			defer func() { _, _ = kubectl(ctx, "", "delete", "--kustomize", samplesFolder, "--wait=false") }()
			var versions [3]string // without a controller, the second apply stores the default status
			for i := range versions {
				if _, err := kubectl(ctx, "", append(args, "--kustomize", samplesFolder)...); err != nil {
					t.Fatal(err)
				}
				version := `jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.resourceVersion} generation={.metadata.generation}{"\n"}{end}`
				out, err := kubectl(ctx, "", "get", "--kustomize", samplesFolder, "--output", version)
				if err != nil {
					t.Fatal(err)
				}
				versions[i] = out
			}
			if versions[1] != versions[2] || strings.Contains(versions[2], "generation=2") {
				t.Errorf("applied twice:\n%s\nand once more:\n%s", versions[1], versions[2])
			}
		})
	}
}

// TestFirstCluster holds the promise of README: a cluster in 16 lines, and another volume for one broker in three more.
func TestFirstCluster(t *testing.T) {
	var blocks []string
	for _, part := range strings.Split(string(readFile(t, "../../README.md")), "```yaml\n")[1:3] {
		block, _, _ := strings.Cut(part, "```")
		blocks = append(blocks, block)
	}
	if lines := strings.Count(blocks[0], "\n"); lines > 16 {
		t.Errorf("the first cluster has %d lines", lines)
	}
	if lines := strings.Count(blocks[1], "\n"); lines > 3 {
		t.Errorf("another volume takes %d lines", lines)
	}
	kc := applied(t, blocks[0])
	for _, node := range cluster.Nodes(kc) {
		if len(node.Volumes) != 1 {
			t.Errorf("node %d has %d volumes", node.ID, len(node.Volumes))
		}
	}
	if brokers, controllers := len(cluster.Brokers(kc)), len(cluster.Controllers(kc)); brokers != 3 || controllers != 3 {
		t.Errorf("%d brokers and %d controllers", brokers, controllers)
	}
	kc = applied(t, blocks[0]+blocks[1])
	if node := nodeOf(t, kc, 102); len(node.Volumes) != 2 {
		t.Errorf("broker 102 has the volumes %v", node.Volumes)
	}
}

// applied creates a KafkaCluster and returns what the API server makes of it.
func applied(t *testing.T, manifest string) *v1beta1.KafkaCluster {
	t.Helper()
	kc := &v1beta1.KafkaCluster{}
	if err := yaml.UnmarshalStrict([]byte(manifest), kc); err != nil {
		t.Fatal(err)
	}
	kc.Namespace = metav1.NamespaceDefault
	if err := api.Create(context.Background(), kc, client.DryRunAll); err != nil {
		t.Fatalf("refused: %v", err)
	}
	return kc
}

func nodeOf(t *testing.T, kc *v1beta1.KafkaCluster, id int32) cluster.Node {
	t.Helper()
	nodes := cluster.Nodes(kc)
	i := slices.IndexFunc(nodes, func(n cluster.Node) bool { return n.ID == id })
	if i < 0 {
		t.Fatalf("there is no node %d", id)
	}
	return nodes[i]
}

// TestOverlay changes one node of two with kustomize, and finds the other as it was.
func TestOverlay(t *testing.T) {
	manifest, err := kubectl(context.Background(), "", "kustomize", filepath.Join(samplesFolder, "overlay"))
	if err != nil {
		t.Fatal(err)
	}
	kc := applied(t, manifest)
	if got := cluster.Brokers(kc); !slices.Equal(got, []int32{100, 101, 102, 103}) {
		t.Errorf("brokers %v", got)
	}
	if got := cluster.Controllers(kc); !slices.Equal(got, []int32{0, 1, 2}) {
		t.Errorf("controllers %v", got)
	}
	for id, want := range map[int32]string{100: "a=500Gi", 101: "a=500Gi num.io.threads=16", 102: "a=500Gi b=200Gi num.io.threads=32"} {
		if got := describe(nodeOf(t, kc, id)); got != want {
			t.Errorf("broker %d has %s, not %s", id, got, want)
		}
	}
}

func describe(node cluster.Node) string {
	var all []string
	for _, v := range node.Volumes {
		all = append(all, v.Name+"="+v.Size.String())
	}
	for _, p := range node.Config {
		all = append(all, p.Key+"="+p.Value)
	}
	return strings.Join(all, " ")
}

// TestTwoOwners lets two tools apply their own parts of a cluster: the second one adds a broker and the settings of another
// one, and takes them back again. Neither touches what the other has.
func TestTwoOwners(t *testing.T) {
	ctx := context.Background()
	const head = "apiVersion: kafka.koperator.dev/v1beta1\nkind: KafkaCluster\nmetadata: {name: shared, namespace: default}\n"
	const first = head + `
spec:
  version: 4.3.1
  nodeGroups:
  - {name: combined, roles: [controller, broker], ids: [0, 1, 2], volumes: [{name: a, size: 10Gi}]}
  nodes:
  - {id: 1, config: {num.io.threads: 16}}
`
	const second = head + `
spec:
  nodeGroups:
  - {name: combined, ids: [3]}
  nodes:
  - {id: 2, volumes: [{name: b, size: 20Gi}]}
`
	defer func() { _, _ = kubectl(ctx, "", "delete", "kafkacluster", "shared") }()
	for _, step := range []struct{ owner, manifest, want string }{
		{"first", first, "0: a=10Gi; 1: a=10Gi num.io.threads=16; 2: a=10Gi"},
		{"second", second, "0: a=10Gi; 1: a=10Gi num.io.threads=16; 2: a=10Gi b=20Gi; 3: a=10Gi"},
		{"first", first, "0: a=10Gi; 1: a=10Gi num.io.threads=16; 2: a=10Gi b=20Gi; 3: a=10Gi"},
		{"second", head + "spec: {}\n", "0: a=10Gi; 1: a=10Gi num.io.threads=16; 2: a=10Gi"},
	} {
		if _, err := kubectl(ctx, step.manifest, "apply", "--server-side", "--field-manager", step.owner, "-f", "-"); err != nil {
			t.Fatal(err)
		}
		kc := &v1beta1.KafkaCluster{}
		if err := api.Get(ctx, client.ObjectKey{Namespace: "default", Name: "shared"}, kc); err != nil {
			t.Fatal(err)
		}
		var nodes []string
		for _, node := range cluster.Nodes(kc) {
			nodes = append(nodes, fmt.Sprint(node.ID)+": "+describe(node))
		}
		if got := strings.Join(nodes, "; "); got != step.want {
			t.Errorf("after the %s owner: %s\nwant %s", step.owner, got, step.want)
		}
	}
}
