package adopt

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const banzaiGroup = "kafka.banzaicloud.io"

func (f finder) findBanzai(ctx context.Context) (*source, error) {
	all, err := f.ns.listKind(ctx, banzaiGroup, "KafkaCluster")
	old := named(all, f.name)
	if old == nil {
		return nil, err
	}
	deployments := &appsv1.DeploymentList{}
	if err := f.ns.client.List(ctx, deployments); err != nil {
		return nil, fmt.Errorf("checking that the old operator is stopped: %w", err)
	}
	s := &source{
		resource: old, obstacles: banzaiObstacles(old, deployments.Items), propertiesFile: "/config/broker-config", home: "/opt/kafka",
		companions: []string{f.name + "-cruisecontrol"}, bootstrap: []string{f.name + "-all-broker", f.name + "-headless"}, sharesInterBroker: true,
		configField: "spec.clusterWideConfig",
		enforcedConfig: func(file map[string]string) map[string]string {
			return merged(file, configAt(old.Object, "spec", "readOnlyConfig"), configAt(old.Object, "spec", "clusterWideConfig"))
		},
		risks: []string{"The old operator must stay stopped while its KafkaCluster exists, or it starts a second Kafka on the volumes"},
	}
	if racks, _, _ := unstructured.NestedStringSlice(old.Object, "spec", "rackAwareness", "labels"); len(racks) == 1 {
		s.rackLabel = racks[0]
	}
	if _, err := f.addNodes(ctx, s, "", client.MatchingLabels{"app": "kafka", "kafka_cr": f.name}); err != nil {
		return nil, err
	}
	if s.topics, err = f.listBanzai(ctx, "KafkaTopic"); err != nil {
		return nil, err
	}
	s.userResources, err = f.listBanzai(ctx, "KafkaUser")
	for _, o := range s.userResources {
		if owner := metav1.GetControllerOf(&o); o.GetNamespace() == f.ns.name && (owner == nil || owner.UID != old.GetUID()) { // not the brokers' or the operator's own
			s.users = append(s.users, user{name: o.GetName(), principal: "CN=" + o.GetName()})
		}
		s.clientSecrets = append(s.clientSecrets, secretIn(o.GetNamespace(), cmp.Or(textAt(o.Object, "spec", "secretName"), o.GetName())))
	}
	return s, err
}

// listBanzai looks in all namespaces, because a resource can refer to a cluster in another one.
func (f finder) listBanzai(ctx context.Context, kind string) ([]object, error) {
	all, err := f.ns.other(metav1.NamespaceAll).listKind(ctx, banzaiGroup, kind)
	return referringTo(f.ns.name, f.name, all), err
}

func referringTo(namespace, cluster string, all []object) []object {
	return filtered(all, func(o object) bool {
		target, _, _ := unstructured.NestedStringMap(o.Object, "spec", "clusterRef")
		return target["name"] == cluster && cmp.Or(target["namespace"], o.GetNamespace()) == namespace
	})
}

func banzaiObstacles(old *object, deployments []appsv1.Deployment) (obstacles []string) {
	if isKRaft, _, _ := unstructured.NestedBool(old.Object, "spec", "kRaft"); !isKRaft {
		obstacles = append(obstacles, usesZooKeeper)
	}
	for _, d := range deployments {
		if *d.Spec.Replicas+d.Status.Replicas > 0 && isBanzaiOperator(&d, old.GetNamespace()) {
			obstacles = append(obstacles, fmt.Sprintf("the old operator still reconciles the cluster. Stop it: kubectl scale deployment %s -n %s --replicas=0", d.Name, d.Namespace))
		}
	}
	return obstacles
}

var banzaiImage = regexp.MustCompile(`(adobe/koperator|(adobe|banzaicloud)/kafka-operator)([:@]|$)`)

// isBanzaiOperator recognizes an operator that watches the namespace, by its image or its chart's label.
func isBanzaiOperator(d *appsv1.Deployment, namespace string) bool {
	is := d.Labels[v1beta1.LabelName] == "kafka-operator"
	for _, c := range d.Spec.Template.Spec.Containers {
		is = is || banzaiImage.MatchString(c.Image)
		for _, arg := range c.Args {
			watched, isLimited := strings.CutPrefix(arg, "--namespaces=")
			if isLimited && watched != "" && !strings.Contains(watched, "$(") && !slices.Contains(split(watched, ","), namespace) {
				return false
			}
		}
	}
	return is
}
