package adopt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
	"koperator.dev/koperator/internal/kafka/metadatalog"
	"koperator.dev/koperator/internal/properties"
)

const (
	metadataLog   = "/__cluster_metadata-0/"
	parallelReads = 8
	usesZooKeeper = "the cluster uses ZooKeeper: finish its migration to KRaft first, or copy it to a new cluster with kubectl koperator migrate"
)

// finder looks for the old cluster's resources.
type finder struct {
	ns   namespace
	name string
}

// finders return nil if their source has no cluster of that name.
var finders = map[string]func(finder, context.Context) (*source, error){
	"strimzi": finder.findStrimzi, "bitnami": finder.findBitnami, "banzaicloud": finder.findBanzai,
}

func (f finder) find(ctx context.Context, from string) (found *source, _ error) {
	if from != "" && finders[from] == nil {
		return nil, errors.New("--from must be strimzi, bitnami or banzaicloud")
	}
	for _, name := range slices.Sorted(maps.Keys(finders)) {
		if from != "" && from != name {
			continue
		}
		switch s, err := finders[name](f, ctx); {
		case err != nil:
			return nil, fmt.Errorf("looking for a %s cluster (--from selects the source): %w", name, err)
		case s != nil && found != nil:
			return nil, fmt.Errorf("two clusters are named %s: add --from %s or --from %s", f.name, found.from, name)
		case s != nil:
			found, s.from = s, name
		}
	}
	if found == nil {
		return nil, fmt.Errorf("namespace %s has no %s cluster named %s: pass the name of the Kafka resource, Helm release or old KafkaCluster, and check --namespace",
			f.ns.name, cmp.Or(from, "Strimzi, Bitnami or Banzai Cloud"), f.name)
	}
	return found, nil
}

// addNodes adds the selected Pods to a source, and returns their names.
func (f finder) addNodes(ctx context.Context, s *source, group string, selector client.ListOption) (names []string, _ error) {
	list := &corev1.PodList{}
	err := f.ns.list(ctx, list, selector)
	for _, pod := range list.Items {
		s.nodes, names = append(s.nodes, &node{pod: &pod, group: group}), append(names, pod.Name)
	}
	return names, err
}

func (a *Adopter) read(ctx context.Context) (*facts, error) {
	switch err := a.ns().get(ctx, a.newName(), &v1beta1.KafkaCluster{}); {
	case err == nil:
		return nil, procedure.Refused("KafkaCluster " + a.newName() + " already exists: if it is another cluster, choose a different --name")
	case meta.IsNoMatchError(err):
		return nil, procedure.Refused("Koperator is not installed: see docs/install.md")
	case !apierrors.IsNotFound(err):
		return nil, err
	}
	s, err := a.finder().find(ctx, strings.ToLower(a.From))
	if err != nil {
		return nil, err
	}
	f := &facts{source: s}
	for _, read := range []func(context.Context, *facts) error{a.Exec.readNodes, a.Exec.readQuorum, a.ns().readObjects, a.ns().readCompanions} {
		if err := read(ctx, f); err != nil {
			return nil, procedure.Refused(append(s.obstacles, err.Error())...)
		}
	}
	f.apis, _ = a.Discover() // an unavailable API, such as metrics, fails only its own part
	f.version, f.tls = a.Exec.readVersion(ctx, f.nodes[0], f.home), a.Exec.readTLS(ctx, f)
	return f, nil
}

// podReader reads Kafka's files by running a command in a Pod's Kafka container.
type podReader func(ctx context.Context, pod string, out io.Writer, command ...string) error

func (r podReader) readNodes(ctx context.Context, f *facts) error {
	var group errgroup.Group
	group.SetLimit(parallelReads)
	for _, n := range f.nodes {
		group.Go(func() error { return r.readNode(ctx, n, f.propertiesFile) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	slices.SortFunc(f.nodes, func(a, b *node) int { return cmp.Compare(a.id, b.id) })
	if len(f.brokers()) == 0 || len(f.controllers()) == 0 {
		return errors.New("the cluster needs running brokers and KRaft controllers: start it first")
	}
	return nil
}

func isReady(pod *corev1.Pod) bool {
	return pod != nil && pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

func (r podReader) readNode(ctx context.Context, n *node, file string) (err error) {
	if !isReady(n.pod) {
		return fmt.Errorf("the Pod %s is not ready. Find the cause: kubectl describe pod %[1]s -n %s", n.pod.Name, n.pod.Namespace)
	}
	if n.properties, err = r.readProperties(ctx, n, file); err != nil {
		return err
	}
	if n.properties["process.roles"] == "" || strings.EqualFold(n.properties["zookeeper.metadata.migration.enable"], "true") {
		return errors.New(usesZooKeeper)
	}
	if _, err := fmt.Sscan(cmp.Or(n.properties["node.id"], n.properties["broker.id"]), &n.id); err != nil {
		return fmt.Errorf("reading node.id in %s of Pod %s: %w", file, n.pod.Name, err)
	}
	dirs := []string{n.metadataDir()}
	if n.isBroker() {
		dirs = n.logDirs()
	}
	for _, dir := range dirs {
		identity, err := r.readProperties(ctx, n, dir+"/meta.properties")
		if err != nil {
			return err
		}
		n.dirs = append(n.dirs, logDir{dir, n.locate(dir), identity})
	}
	listing, err := r.output(ctx, n.pod.Name, "ls", "-ldn", n.metadataDir())
	if err != nil {
		return err
	}
	if _, err := fmt.Sscan(listing, new(string), new(string), &n.uid, &n.gid); err != nil {
		return fmt.Errorf("reading the owner of %s in Pod %s: %w", n.metadataDir(), n.pod.Name, err)
	}
	return nil
}

func (r podReader) output(ctx context.Context, pod string, command ...string) (string, error) {
	var out strings.Builder
	if err := r(ctx, pod, &out, command...); err != nil {
		return "", err
	}
	return out.String(), nil
}

func (r podReader) readProperties(ctx context.Context, n *node, file string) (map[string]string, error) {
	text, err := r.output(ctx, n.pod.Name, "cat", file)
	if err != nil {
		return nil, err
	}
	values, err := properties.Parse(text)
	if err != nil { // it may quote a password
		return nil, fmt.Errorf("%s in Pod %s is not a properties file", file, n.pod.Name)
	}
	for key, value := range values {
		values[key] = strings.TrimSpace(value)
	}
	return values, nil
}

// dynamicState matches the quorum-state file of kraft.version 1, which ignores controller.quorum.voters.
var dynamicState = regexp.MustCompile(`"data_version"\s*:\s*1`)

func (r podReader) readQuorum(ctx context.Context, f *facts) error {
	n := f.controllers()[0]
	state, err := r.output(ctx, n.pod.Name, "cat", n.metadataDir()+metadataLog+"quorum-state")
	if err != nil {
		return err
	}
	f.quorum = v1beta1.StaticQuorum
	if dynamicState.MatchString(state) || n.properties["controller.quorum.voters"] == "" {
		f.quorum = v1beta1.DynamicQuorum
	}
	f.metadata, err = r.readMetadata(ctx, n.pod.Name, n.metadataDir())
	return err
}

func (r podReader) readMetadata(ctx context.Context, pod, dir string) (*metadatalog.Image, error) {
	listing, err := r.output(ctx, pod, "ls", dir+metadataLog)
	if err != nil {
		return nil, err
	}
	image, err := metadatalog.ReadDirectory(strings.Fields(listing), func(name string, to io.Writer) error {
		return r(ctx, pod, to, "cat", dir+metadataLog+name)
	})
	if err != nil {
		return nil, fmt.Errorf("reading the metadata log of Pod %s: %w", pod, err)
	}
	return image, nil
}

var (
	versionInJar = regexp.MustCompile(`kafka-clients-(\d+\.\d+\.\d+)`)
	versionInTag = regexp.MustCompile(`:(?:[^/]*-)?([34]\.\d+\.\d+)[^/]*$`)
)

// readVersion returns nothing for an unusual image, and the plan then asks for the version.
func (r podReader) readVersion(ctx context.Context, n *node, home string) string {
	jars, _ := r.output(ctx, n.pod.Name, "ls", home+"/libs/")
	if found := append(versionInJar.FindStringSubmatch(jars), versionInTag.FindStringSubmatch(n.container().Image)...); found != nil {
		return found[1]
	}
	return ""
}

func (ns namespace) readObjects(ctx context.Context, f *facts) error {
	pods, claims, services, policies := &corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{}, &networkingv1.NetworkPolicyList{}
	if err := errors.Join(ns.list(ctx, pods), ns.list(ctx, claims), ns.list(ctx, services), ns.list(ctx, policies)); err != nil {
		return err
	}
	f.pods, f.claims, f.services, f.policies = pods.Items, claims.Items, services.Items, policies.Items
	for _, claim := range f.claims {
		if !slices.ContainsFunc(f.nodes, func(n *node) bool { return mounts(n.pod, claim.Name) }) {
			continue
		}
		volume := &corev1.PersistentVolume{}
		err := ns.client.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, volume) // often forbidden to a namespace's admin
		if err != nil || volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
			f.unretained = append(f.unretained, claim.Spec.VolumeName)
		}
	}
	return nil
}

func (ns namespace) readCompanions(ctx context.Context, f *facts) error {
	for _, name := range f.companions {
		d := &appsv1.Deployment{}
		if err := ns.get(ctx, name, d); err == nil {
			f.workloads = append(f.workloads, workload{Ref: ref{"apps/v1", "Deployment", name}, Replicas: *d.Spec.Replicas})
		} else if !apierrors.IsNotFound(err) {
			return err
		}
	}
	return nil
}
