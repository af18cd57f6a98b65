package advice

import (
	"fmt"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// UnfinishedRestore describes a restore and the next step, or is empty.
func UnfinishedRestore(kc *v1beta1.KafkaCluster) string {
	r := cluster.RestoreOf(kc)
	if r == nil {
		return ""
	}
	denied := "clients are denied"
	if r.Topic != "" {
		denied = "topic " + r.Topic + " denies clients"
	}
	if len(r.More) > 0 {
		denied = fmt.Sprintf("topic %s and %d more deny clients", r.Topic, len(r.More))
	}
	if r.Name == "" {
		return fmt.Sprintf("%s until an interrupted restore ends: repeat its command, or run kubectl koperator restore %s -n %s --abandon", denied, kc.Name, kc.Namespace)
	}
	return fmt.Sprintf("%s until a restore ends: see kubectl get kafkarestore %s -n %s", denied, r.Name, kc.Namespace)
}

// HeldRetention is UnfinishedRestore for the retention that an ended restore holds.
func HeldRetention(kc *v1beta1.KafkaCluster) string {
	if kc.Annotations[v1beta1.AnnotationRetentionHeld] == "" || cluster.RestoreOf(kc) != nil {
		return ""
	}
	return fmt.Sprintf("restored topics delete no old records, so volumes fill up until you run kubectl koperator restore %s -n %s --release-retention", kc.Name, kc.Namespace)
}

// UnfinishedRecovery is UnfinishedRestore for a quorum recovery.
func UnfinishedRecovery(kc *v1beta1.KafkaCluster) string {
	step := kc.Annotations[v1beta1.AnnotationQuorumRecovery]
	if step == "" {
		return ""
	}
	return fmt.Sprintf("a quorum recovery is unfinished (%s): if its command has ended, run kubectl koperator recover-quorum %s -n %s again, or give up by removing the annotation %s",
		step, kc.Name, kc.Namespace, v1beta1.AnnotationQuorumRecovery)
}

// HeldByBackup says why a KafkaBackup keeps clients out, and names both ways on. It is empty if the check has found no such reason.
func HeldByBackup(kc *v1beta1.KafkaCluster) string {
	check := cluster.BackupCheckOf(kc)
	if check.Backup == "" {
		return ""
	}
	restore := fmt.Sprintf(`{"apiVersion":%q,"kind":"KafkaRestore","metadata":{"name":%q},"spec":{"clusterRef":{"name":%q},"from":{"backupName":%q}}}`,
		v1beta1.GroupVersion.String(), kc.Name, kc.Name, check.Backup)
	return fmt.Sprintf("clients wait, because their first record would rule out restoring the cluster, and %s. To restore it, run: echo '%s' | kubectl create -n %s -f - ; "+
		"or to start without those records, run: kubectl annotate --overwrite kafkacluster %s -n %s %s=%s",
		check.Why, restore, kc.Namespace, kc.Name, kc.Namespace, v1beta1.AnnotationAcceptEmptyStart, cluster.Incarnation(kc))
}
