package cluster

import (
	"fmt"
	"hash/fnv"
	"strconv"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// What broker-manager stores, and restores and recoveries read.
const (
	// PodKey in a node's ConfigMap has its Pod.
	PodKey = "pod.json"
	// DataVolumePrefix starts the name of a Kafka volume in a Pod.
	DataVolumePrefix = "data-"

	AnnotationEstablished   = "kafka.koperator.dev/established"
	AnnotationAssignedIDs   = "kafka.koperator.dev/assigned-ids"
	AnnotationTiering       = "kafka.koperator.dev/tiered-storage"
	AnnotationRetention     = "kafka.koperator.dev/retention"
	AnnotationLeftoverACLs  = "kafka.koperator.dev/leftover-acls"
	AnnotationPlainRevision = "kafka.koperator.dev/plain-users-revision"
	AnnotationMovesAllowed  = "kafka.koperator.dev/moves-allowed"
	AnnotationReachedFactor = "kafka.koperator.dev/reached-replication-factor"
)

// PVCAnnotations are the facts about a whole cluster that broker-manager keeps on PVCs. A quorum recovery copies them to new ones.
var PVCAnnotations = []string{
	v1beta1.AnnotationInitialControllers, v1beta1.AnnotationBrokerVolumes, v1beta1.AnnotationAuthorizer, v1beta1.AnnotationMetadataVersion,
	v1beta1.AnnotationMetadataCheckpoint, v1beta1.AnnotationOriginalMinISR, v1beta1.AnnotationDeletedUsers,
	AnnotationAssignedIDs, AnnotationTiering, AnnotationRetention, AnnotationLeftoverACLs, AnnotationPlainRevision, AnnotationReachedFactor,
}

// Incarnation changes whenever a cluster may have started over without its data. Its cluster ID does not. It can also change without that.
func Incarnation(kc *v1beta1.KafkaCluster) string {
	hash := fnv.New64a()
	fmt.Fprintln(hash, kc.UID, kc.Annotations[AnnotationEstablished], kc.Annotations[v1beta1.AnnotationAcceptMetadataLoss])
	return strconv.FormatUint(hash.Sum64(), 36)
}
