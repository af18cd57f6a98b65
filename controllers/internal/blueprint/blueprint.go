// Package blueprint computes what each node should run with, and how the node differs from that. It is pure.
//
// A node's spec is validated and rendered into a Pod and properties, its Blueprint. The blueprint's intent is compared with the intent
// that the running Pod was created from, never with the live Pod, so that defaults and injected sidecars restart nothing.
package blueprint

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/retention"
	"koperator.dev/koperator/internal/serverproperties"
)

// Blueprint is what a node's next Pod is created from.
type Blueprint struct {
	*rendered
	Warnings []serverproperties.Problem
	inputs   inputs
}

// rendered is the part of a blueprint that survives most edits of the spec.
type rendered struct {
	// Pod has the annotations of Intent, and bare is the same Pod without them.
	Pod, bare  *corev1ac.PodApplyConfiguration
	Properties []properties.Property
	Intent     *desired.Intent
	// Configuration identifies the part of Intent that similar nodes share.
	Configuration string
	// Resources, Heap and Image are Kafka's, after the podTemplate.
	Resources   corev1.ResourceRequirements
	Heap, Image string
	// HasOwnCommand means that a podTemplate has replaced the start script.
	HasOwnCommand bool
}

// inputs has everything that a blueprint depends on.
type inputs struct {
	Cluster     types.UID
	Revision    string
	Addresses   map[string]cluster.Address
	Controllers []int32
	Authorizer  desired.AuthorizerPhase
	Quorum      desired.PreviousQuorum
	Leaving     bool
	Smallest    int64
	Volumes     desired.Volumes
	Pod         desired.PodInput
}

// build returns the blueprint of a node. It reuses as much of the last one as still fits.
func build(c *inventory.Cluster, n *inventory.Node, exporterImage string, last *Blueprint) (*Blueprint, error) {
	if n.Foreign != "" && !n.Leaving {
		return nil, fmt.Errorf("one of its volumes belongs to another Kafka cluster, %s, and this cluster is %s: delete the node's PVCs if you do not need their data, or give the node another id", n.Foreign, c.ClusterID)
	}
	if err := checkPlugins(c, n, exporterImage); err != nil {
		return nil, err
	}
	kc, in := c.Resource, inputsOf(c, n)
	if last != nil && compare.Equal(&last.inputs, &in) {
		return last, nil
	}
	if err := cmp.Or(jmxexporter.CheckImage(kc, exporterImage), validate(kc, n.Spec), desired.CheckPlainSecrets(kc), desired.CheckAliases(kc, n.Spec), checkAdoption(c, n)); err != nil {
		return nil, err
	}
	pod, err := desired.Pod(kc, n.Spec, in.Pod)
	if err != nil {
		return nil, err
	}
	config, values := desired.ServerProperties(kc, n.Spec, in.Volumes), properties.Values(n.Spec.Config)
	b := &Blueprint{inputs: in, Warnings: configWarnings(values, kc.Spec.Version)}
	// Not compare.Equal: the hash of an intent depends on how a quantity is written.
	if last != nil && slices.Equal(last.Properties, config) && reflect.DeepEqual(last.bare, pod) {
		b.rendered = last.rendered
	} else if b.rendered, err = render(pod, config); err != nil {
		return nil, err
	}
	if n.Broker {
		err = configError(serverproperties.CheckCleaner(values, desired.MaxHeap(b.Heap)))
	}
	return b, cmp.Or(b.checkUnits(), err)
}

// checkAdoption does not tell a user to finalize an adoption who has done that already.
func checkAdoption(c *inventory.Cluster, n *inventory.Node) error {
	err := desired.CheckAdoption(c.Resource, n.Spec, n.Leaving)
	if err != nil && c.Kept.WhyNotFinalized != "" {
		return errors.New(c.Kept.WhyNotFinalized)
	}
	return err
}

// configWarnings only warns of a misspelt retention property. The admission policy refuses a new one, and a stored one must block nothing.
func configWarnings(config map[string]string, version string) []serverproperties.Problem {
	warnings := serverproperties.Warnings(config, version)
	for i, w := range warnings {
		if advice := retention.Broker.MisspellingAdvice(w.Key); advice != "" {
			warnings[i].Message = "Kafka ignores it: " + advice
		}
	}
	return serverproperties.Grouped(warnings)
}

func inputsOf(c *inventory.Cluster, n *inventory.Node) inputs {
	volumes, pod := n.NextVolumes(), desired.PodInput{ClusterID: c.ClusterID}
	pod.CredentialsVersion = c.RemoteCredentials.Version
	if c.IsInitialVoter(n) {
		pod.InitialControllers = c.InitialControllers
	}
	for _, name := range volumes.Names(n.Spec) {
		pod.Volumes = append(pod.Volumes, desired.ClaimedVolume{Name: name, Claim: n.Volume(name).PVCName})
	}
	return inputs{c.Resource.UID, c.Revision, n.Spec.Addresses, n.Spec.Controllers, n.Spec.Authorizer, n.Spec.Quorum, n.Leaving, n.Spec.SmallestVolume, volumes, pod}
}

func render(pod *corev1ac.PodApplyConfiguration, config []properties.Property) (*rendered, error) {
	intent, err := desired.NewIntent(pod, config)
	if err != nil {
		return nil, err
	}
	typed := &corev1.Pod{}
	if err := compare.Convert(pod.Spec.Containers, &typed.Spec.Containers); err != nil {
		return nil, err
	}
	marked := intent.Mark(pod)
	return &rendered{
		Pod: marked, bare: pod, Properties: config, Intent: intent, Configuration: marked.Annotations[v1beta1.AnnotationConfiguration],
		Resources: desired.KafkaOf(typed).Resources, Heap: desired.HeapOf(typed), Image: desired.KafkaOf(typed).Image,
		HasOwnCommand: !desired.HasStartScript(typed),
	}, nil
}

// validate finds what the CRD's schema cannot refuse.
func validate(kc *v1beta1.KafkaCluster, node *desired.Node) error {
	for _, volume := range node.Volumes {
		if volume.Size.IsZero() {
			return fmt.Errorf("volume %s has no size: set it in spec.nodes[%d].volumes", volume.Name, node.ID)
		}
	}
	config, own := map[string]string{}, map[string]string{}
	for _, p := range node.Config {
		if config[p.Key] = p.Value; p.Origin != cluster.ClusterConfig {
			own[p.Key] = p.Value
		}
	}
	problems := slices.Concat(serverproperties.Check(config), serverproperties.CheckCluster(own))
	if desired.HasReporter(kc, node) {
		problems = append(problems, serverproperties.CheckReporter(config)...)
	}
	return configError(append(problems, desired.CheckTieredStorage(kc, node)...))
}

func configError(problems []serverproperties.Problem) error {
	if len(problems) == 0 {
		return nil
	}
	var texts []string
	for _, p := range problems {
		texts = append(texts, p.String())
	}
	return fmt.Errorf("its config cannot be used: %s", strings.Join(texts, "; "))
}

// Sizes names the CPU, memory and heap.
func (b *Blueprint) Sizes() string { return Amounts(b.Resources) + ", " + b.Heap }

// FitsIn reports whether a container has the blueprint's resources. It may have more, because admission adds defaults.
func (b *Blueprint) FitsIn(have corev1.ResourceRequirements) bool {
	return hasQuantities(have.Requests, b.Resources.Requests) && hasQuantities(have.Limits, b.Resources.Limits)
}

func hasQuantities(have, want corev1.ResourceList) bool {
	for name, quantity := range want {
		if existing, ok := have[name]; !ok || !existing.Equal(quantity) {
			return false
		}
	}
	return true
}

// Amounts names requests and limits. Annotations store this form.
func Amounts(r corev1.ResourceRequirements) string {
	return fmt.Sprintf("cpu %s/%s, memory %s/%s", r.Requests.Cpu(), r.Limits.Cpu(), r.Requests.Memory(), r.Limits.Memory())
}
