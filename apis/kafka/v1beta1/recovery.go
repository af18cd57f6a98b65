package v1beta1

const (
	// ReasonQuorumLost is the reason of ConditionQuorumAvailable when so many controllers have lost their volumes that
	// the others cannot elect a leader.
	ReasonQuorumLost = "QuorumLost"
	// AnnotationRetiredVoters on PVCs lists the directory IDs of the voters that a quorum recovery has replaced,
	// separated by spaces. No controller starts on such a directory.
	AnnotationRetiredVoters = "kafka.koperator.dev/retired-voters"
)
