package adopt

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// findBitnami works from the StatefulSets, because Argo CD leaves no Helm release behind.
func (f finder) findBitnami(ctx context.Context) (*source, error) {
	list := &appsv1.StatefulSetList{}
	if err := f.ns.list(ctx, list); err != nil {
		return nil, err
	}
	s := &source{
		propertiesFile: "/opt/bitnami/kafka/config/server.properties", home: "/opt/bitnami/kafka",
		risks: []string{"A Helm upgrade or a GitOps sync would start a second Kafka on the volumes. Suspend the release in Argo CD or Flux first"},
	}
	for _, set := range list.Items {
		selector := set.Spec.Selector.MatchLabels // Argo CD may overwrite the StatefulSet's own instance label
		role := map[string]string{"controller-eligible": "controller", "broker": "broker"}[selector[v1beta1.LabelComponent]]
		if selector[v1beta1.LabelInstance] != f.name {
			continue
		}
		if selector[v1beta1.LabelComponent] == "kafka" {
			s.obstacles = append(s.obstacles, "the chart is older than version 24: upgrade it to 31 or later, with KRaft instead of ZooKeeper")
		}
		if role == "" || selector["app.kubernetes.io/part-of"] != "kafka" {
			continue
		}
		names, err := f.addNodes(ctx, s, role+"s", client.MatchingLabels(selector))
		if err != nil {
			return nil, err
		}
		s.workloads = append(s.workloads, workload{Ref: ref{"apps/v1", "StatefulSet", set.Name}, Replicas: *set.Spec.Replicas, Pods: names, ManagedFields: set.ManagedFields})
		s.bootstrap = []string{strings.TrimSuffix(set.Name, "-"+role)}
		s.obstacles = append(s.obstacles, retentionObstacles(&set)...)
	}
	if len(s.workloads)+len(s.obstacles) == 0 {
		return nil, nil
	}
	return s, f.readBitnamiUsers(ctx, s)
}

func retentionObstacles(set *appsv1.StatefulSet) []string {
	const deletes = appsv1.DeletePersistentVolumeClaimRetentionPolicyType
	if policy := set.Spec.PersistentVolumeClaimRetentionPolicy; policy == nil || policy.WhenScaled != deletes && policy.WhenDeleted != deletes {
		return nil
	}
	const retain = `{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain","whenDeleted":"Retain"}}}`
	return []string{fmt.Sprintf("StatefulSet %s would delete its PVCs. Keep them: kubectl patch statefulset %[1]s -n %s --type=merge -p '%s'", set.Name, set.Namespace, retain)}
}

func (f finder) readBitnamiUsers(ctx context.Context, s *source) error {
	if len(s.nodes) == 0 {
		return nil
	}
	var names []string
	pod, secret := s.nodes[0].pod.Spec, s.bootstrap[0]+"-user-passwords"
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		for _, v := range c.Env {
			if v.Name == "KAFKA_CLIENT_USERS" {
				names = split(v.Value, ",")
			} else if v.Name == "KAFKA_CLIENT_PASSWORDS" && v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil {
				secret = v.ValueFrom.SecretKeyRef.Name
			}
		}
	}
	for _, v := range pod.Volumes { // chart 32 mounts the passwords by default
		if v.Name == "kafka-sasl" && v.Projected != nil && len(v.Projected.Sources) > 0 && v.Projected.Sources[0].Secret != nil {
			secret = v.Projected.Sources[0].Secret.Name
		}
	}
	data, err := f.ns.secretData(ctx, secret)
	for i, password := range split(string(data["client-passwords"]), ",") {
		if i < len(names) {
			s.users = append(s.users, user{names[i], names[i], []byte(password)})
		}
	}
	return err
}
