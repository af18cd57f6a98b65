package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/yamlfile"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

func diffCommand(k *kubernetes) *cobra.Command {
	d := &diff{}
	command := &cobra.Command{
		Use:     "diff (-f FILE | CLUSTER)",
		Example: "  kubectl koperator diff -f orders.yaml -n kafka",
		Short:   "Preview the restarts that a change or upgrade would cause",
		Long: `Preview the restarts that a change or upgrade would cause, without changing anything.

With a file, show the effect of applying its KafkaClusters. With a cluster name, show the
effect of upgrading Koperator to the plugin's version. The plugin uses the same decision
logic as that version of broker-manager.

If the file changes Kafka properties, also ask Kafka for values that would override them.`,
		Args: cobra.MaximumNArgs(1),
	}
	command.Flags().StringVarP(&d.file, "filename", "f", "", "Manifest file, or - for standard input. Only KafkaClusters are read")
	command.Flags().BoolVar(&d.failOnRestart, "fail-on-restart", false, "Exit with status 1 if a node may restart or stop")
	command.RunE = func(command *cobra.Command, args []string) (err error) {
		if (d.file == "") == (len(args) == 0) {
			return errors.New("specify either a file or a cluster")
		}
		if d.connection, err = k.connect(); err != nil {
			return err
		}
		if d.out = command.OutOrStdout(); d.file == "" {
			return d.show(command.Context(), d.key(args[0]), nil)
		}
		return d.showFile(command.Context(), command.InOrStdin())
	}
	return command
}

type diff struct {
	*connection
	file          string
	failOnRestart bool
	out           io.Writer
}

// manifest keeps the spec verbatim, including unknown fields.
type manifest struct {
	metav1.PartialObjectMetadata
	Spec json.RawMessage `json:"spec"`
	// Items are those of a List, which kubectl get writes.
	Items []*manifest `json:"items"`
}

func (m *manifest) isCluster() bool {
	return m != nil && m.GroupVersionKind() == v1beta1.GroupVersion.WithKind("KafkaCluster")
}

func readManifests(name string, in io.Reader) (manifests []manifest, err error) {
	text, err := readInput(name, in)
	if err != nil {
		return nil, err
	}
	documents, err := yamlfile.Read(text)
	if err != nil {
		return nil, err
	}
	if text, err = json.Marshal(documents); err == nil {
		err = json.Unmarshal(text, &manifests)
	}
	return manifests, err
}

func (d *diff) showFile(ctx context.Context, in io.Reader) error {
	documents, err := interruptibly(ctx, func() ([]manifest, error) { return readManifests(d.file, in) })
	if err != nil {
		return fmt.Errorf("reading %s: %w", d.file, err)
	}
	var results []error
	for _, document := range documents {
		for _, m := range append(document.Items, &document) {
			if m.isCluster() {
				results = append(results, d.show(ctx, client.ObjectKey{Namespace: cmp.Or(m.Namespace, d.namespace), Name: m.Name}, m))
			}
		}
	}
	if len(results) == 0 {
		return fmt.Errorf("%s has no KafkaCluster of %s", d.file, v1beta1.GroupVersion)
	}
	return errors.Join(results...)
}

// show previews an edit, or the stored spec if edit is nil.
func (d *diff) show(ctx context.Context, key client.ObjectKey, edit *manifest) error {
	stored := &v1beta1.KafkaCluster{}
	if err := d.Get(ctx, key, stored); err != nil {
		return fmt.Errorf("reading KafkaCluster %s: %w", key, err)
	}
	kc, err := d.tryEdit(ctx, stored, edit)
	if err != nil {
		return fmt.Errorf("dry-running the edit of %s: %w", key, err)
	}
	adjustments, err := reconcile.AdjustmentsOf(ctx, d, key)
	if err != nil {
		return err
	}
	kc, _ = cluster.Adjust(kc, adjustments)
	preview, err := kafkacluster.PreviewOf(ctx, d, d.clock, kc)
	if err != nil {
		return err
	}
	preview.Risks = append(preview.Risks, risksOf(stored, kc)...)
	preview.Warnings = append(preview.Warnings, upgradeWarnings(stored, kc)...)
	if isConfigChanged(stored, kc) {
		preview.Warnings = append(preview.Warnings, d.overrides(ctx, kc)...)
	}
	shown := previewTree(kc.Name, preview)
	if preview.IsUpgrade {
		shown.addEach("the upgrade turns on ", newDefaults(kc))
	}
	fmt.Fprint(d.out, shown)
	switch {
	case len(preview.Problems) > 0:
		return fmt.Errorf("broker-manager would not accept the spec of %s", key)
	case d.failOnRestart && (len(preview.Risks) > 0 || slices.ContainsFunc(preview.Nodes, mayStop)):
		return fmt.Errorf("nodes of %s may restart or stop", key)
	}
	return nil
}

// tryEdit validates and defaults an edit with a server-side dry run. As with kubectl apply, fields that were not in the
// last applied manifest are kept. If there is no such manifest, the edit replaces the spec.
func (d *diff) tryEdit(ctx context.Context, stored *v1beta1.KafkaCluster, edit *manifest) (*v1beta1.KafkaCluster, error) {
	if edit == nil {
		return stored, nil
	}
	current, err := json.Marshal(stored.Spec)
	if err != nil {
		return nil, err
	}
	last := &manifest{}
	if json.Unmarshal([]byte(stored.Annotations[corev1.LastAppliedConfigAnnotation]), last) != nil {
		last.Spec = current
	}
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch(last.Spec, edit.Spec, current)
	if err != nil {
		return nil, err
	}
	kc := &v1beta1.KafkaCluster{ObjectMeta: metav1.ObjectMeta{Namespace: stored.Namespace, Name: stored.Name}}
	return kc, d.Patch(ctx, kc, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec": %s}`, patch)),
		client.DryRunAll, client.FieldValidation(metav1.FieldValidationStrict))
}

// risksOf returns the possible disruptions that broker-manager's preview does not count as restarts.
func risksOf(before, after *v1beta1.KafkaCluster) []string {
	var risks []string
	isRegrouped := !equality.Semantic.DeepEqual(proxyGroupsOf(before), proxyGroupsOf(after))
	for _, l := range after.Spec.Listeners {
		if l.External != nil && isRegrouped || slices.ContainsFunc(before.Spec.Listeners, func(old v1beta1.Listener) bool {
			return old.Name == l.Name && !equality.Semantic.DeepEqual(old.External, l.External)
		}) {
			risks = append(risks, fmt.Sprintf("listener %s changes: brokers also restart if their advertised addresses change", l.Name))
		}
	}
	if !equality.Semantic.DeepEqual(before.Spec.CertificateAuthority, after.Spec.CertificateAuthority) {
		risks = append(risks, "spec.certificateAuthority changes: all nodes restart if they have to trust another CA")
	}
	if after.Spec.Stopped && !before.Spec.Stopped {
		risks = append(risks, "the whole cluster becomes unavailable")
	}
	return risks
}

// proxyGroupsOf returns which load balancer routes to which brokers.
func proxyGroupsOf(kc *v1beta1.KafkaCluster) (groups []v1beta1.EnvoyGroup) {
	for _, g := range cmp.Or(kc.Spec.Envoy, &v1beta1.Envoy{}).Groups {
		groups = append(groups, v1beta1.EnvoyGroup{Name: g.Name, NodeGroups: g.NodeGroups, Brokers: g.Brokers})
	}
	return groups
}

func mayStop(n kafkacluster.NodePreview) bool { return restarts(n) || n.Risk != "" }

func restarts(n kafkacluster.NodePreview) bool { return n.Restart != "" || len(n.Later) > 0 }

// previewTree groups the nodes that have the same changes.
func previewTree(name string, preview kafkacluster.Preview) tree {
	root, alike, count := tree{}, map[string][]int32{}, 0
	for _, node := range preview.Nodes {
		if restarts(node) {
			count++
		}
		changes := changesOf(node)
		text := changes.String()
		if len(changes.below) > 0 && alike[text] == nil {
			root.below = append(root.below, changes)
		}
		alike[text] = append(alike[text], node.ID)
	}
	for i, changes := range root.below {
		root.below[i].text = formatNodes(alike[changes.String()])
	}
	root.text = fmt.Sprintf("%s: %d of %d nodes would restart", name, count, len(preview.Nodes))
	if count < len(preview.Nodes) && len(preview.Risks) > 0 || slices.ContainsFunc(preview.Nodes, func(n kafkacluster.NodePreview) bool { return n.Risk != "" }) {
		root.text += ", and more may restart or stop"
	}
	root.addEach("", preview.Risks)
	root.addEach("not accepted: ", preview.Problems)
	root.addEach("warning: ", preview.Warnings)
	return root
}

func changesOf(node kafkacluster.NodePreview) tree {
	const longestList = 300
	t := tree{}
	if node.Restart != "" {
		line := t.add("restart: %s", node.Restart)
		if len(node.Differences) > 1 {
			line.add("%d differences: %s", len(node.Differences), reconcile.Shorten(strings.Join(node.Differences, ", "), longestList))
		}
	}
	t.addEach("restart later: ", node.Later)
	if node.Risk != "" {
		t.add("%s", node.Risk)
	}
	t.addEach("", node.Others)
	if len(t.below) > 0 && node.Held != "" {
		t.add("blocked: %s", node.Held)
	}
	return t
}

func (t *tree) addEach(prefix string, texts []string) {
	for _, text := range texts {
		t.add("%s%s", prefix, text)
	}
}
