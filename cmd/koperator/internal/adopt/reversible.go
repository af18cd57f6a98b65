package adopt

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/metadatalog"
	"koperator.dev/koperator/internal/reconcile"
)

// checkRevert refuses a revert that would lose records, or after which the old cluster would not start.
func (a *Adopter) checkRevert(ctx context.Context, j *journal) error {
	old, err := a.finder().find(ctx, j.From)
	if err != nil {
		return procedure.Refused("the old resources are needed to go back: " + err.Error())
	}
	claims := &corev1.PersistentVolumeClaimList{}
	topics, err := a.ns().listKind(ctx, v1beta1.GroupVersion.Group, "KafkaTopic")
	if err := errors.Join(err, a.ns().list(ctx, claims)); err != nil {
		return err
	}
	obstacles := append(claimObstacles(j, claims.Items), pendingDeletions(old)...)
	if kc, err := reconcile.ReadCluster(ctx, a.Client, client.ObjectKeyFromObject(j.Cluster)); err == nil {
		var stored dynamicConfig = newDeclaredConfig(kc, old.topics, topics)
		if image := a.Exec.readAnyMetadata(ctx, j.Cluster); image != nil {
			stored = image
		} else { // a cluster that does not start must be revertible
			a.Say("No controller's metadata log is readable, so only the KafkaCluster and this namespace's KafkaTopics were compared with the old resources.")
		}
		obstacles = slices.Concat(specObstacles(j, kc), obstacles, storeObstacles(j, stored), shortenedRetention(j, kc, old, stored))
	} else if !apierrors.IsNotFound(err) {
		return err
	}
	if len(obstacles) > 0 {
		return procedure.Refused(obstacles...)
	}
	return nil
}

// readAnyMetadata returns nil if no controller's log is readable.
func (r podReader) readAnyMetadata(ctx context.Context, kc *v1beta1.KafkaCluster) *metadatalog.Image {
	for _, n := range filtered(cluster.Nodes(kc), func(n cluster.Node) bool { return n.IsController() }) {
		if image, err := r.readMetadata(ctx, cluster.PodName(kc.Name, n.ID), cluster.LogDir(n.MetadataVolume)); err == nil {
			return image
		}
	}
	return nil
}

// storeObstacles finds key store paths that Koperator has stored to reload certificates, and that the old Pods do not have.
func storeObstacles(j *journal, stored dynamicConfig) []string {
	return dynamicObstacles(stored, j.Cluster, func(key, _ string) bool {
		return strings.HasSuffix(key, "store.location") && slices.ContainsFunc(j.Listeners, func(name string) bool { return strings.HasPrefix(key, listenerPrefix(name)) })
	})
}

// pendingDeletions finds resources that were deleted while the old operator was stopped. It would catch up, and delete their topics.
func pendingDeletions(s *source) (obstacles []string) {
	if s.resource != nil && s.resource.GetDeletionTimestamp() != nil {
		return []string{"the old " + refOf(s.resource).String() + " is being deleted, and its operator would delete the topics: keep that operator stopped, and use --finalize"}
	}
	deleted := map[string][]*object{}
	for _, o := range filtered(s.topics, func(o object) bool { return o.GetDeletionTimestamp() != nil }) {
		deleted[o.GetNamespace()] = append(deleted[o.GetNamespace()], &o)
	}
	for _, namespace := range slices.Sorted(maps.Keys(deleted)) {
		obstacles = append(obstacles, "the old operator would delete the topics of deleted KafkaTopics. Keep the topics: kubectl patch "+
			kubectlName(deleted[namespace]...)+` --type=merge -p '{"metadata":{"finalizers":null}}'`)
	}
	return obstacles
}

func specObstacles(j *journal, kc *v1beta1.KafkaCluster) []string {
	if !cluster.IsRevertible(kc) {
		return []string{"the adoption is finalized, so the old cluster may no longer read Kafka's metadata"}
	}
	if !slices.Equal(layoutOf(kc), layoutOf(j.Cluster)) {
		return []string{"nodes or volumes have changed since the adoption: restore them in the KafkaCluster, and wait until their data has moved back"}
	}
	if kc.Spec.TieredStorage != nil && j.Cluster.Spec.TieredStorage == nil {
		return []string{"tiered storage was enabled after the adoption, and the old cluster cannot read remote records: use --finalize, or remove spec.tieredStorage if no topic uses it"}
	}
	return nil
}

func claimObstacles(j *journal, claims []corev1.PersistentVolumeClaim) (obstacles []string) {
	for _, saved := range j.Claims {
		if claim := named(claims, saved.Name); claim == nil || claim.UID != saved.UID || claim.DeletionTimestamp != nil {
			obstacles = append(obstacles, "PVC "+saved.Name+" was deleted or replaced, so the old cluster would start without its data")
		}
	}
	for _, claim := range claims {
		if claim.Labels[v1beta1.LabelCluster] == j.Cluster.Name && claim.Labels[v1beta1.LabelNodeID] != "" && named(j.Claims, claim.Name) == nil {
			obstacles = append(obstacles, "the old cluster would not mount the new PVC "+claim.Name+": remove its node or volume, and wait until Koperator has deleted it")
		}
	}
	return obstacles
}
