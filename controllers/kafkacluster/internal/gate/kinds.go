package gate

import "koperator.dev/koperator/controllers/internal/blocked"

// stage is one of the safeguards in the package comment.
type stage int

const (
	beFirst stage = iota
	takeLease
	closeBudgets
	guardPods
	comparePods
	beLast
)

// Kind is a kind of disruption.
type Kind struct {
	action blocked.Action
	// stopsPods makes the gate delete the nodes' Pods.
	stopsPods bool
	skips     skips
}

// skips says why a stage is not needed.
type skips map[stage]string

func (k *Kind) runs(s stage) bool { return k.skips[s] == "" }

const (
	stopsNoPod    = "no Pod stops. The request cannot be cancelled, so it takes effect even if it arrives late"
	isDown        = "the node is down already, so nothing becomes unavailable"
	unblocksLease = "the operation that holds the Lease may be waiting for this node"
	repairsQuorum = "it only helps the quorum, like adding a voter"
)

// The kinds of disruptions. Each runs every stage that it does not list.
var (
	Restart = &Kind{action: blocked.Restart, stopsPods: true}

	// RecoveryRestart restarts a node that serves nothing, or that may bring back the leader of a partition.
	RecoveryRestart = &Kind{action: blocked.Restart, stopsPods: true, skips: skips{takeLease: unblocksLease}}

	// Stop takes nodes out of service.
	Stop = &Kind{action: blocked.Stop, stopsPods: true, skips: skips{
		takeLease: "clients may be suffering, and an operation needs the slow broker's answers to clean up. It gives way afterwards",
	}}

	// Removal stops a leaving node permanently.
	Removal = &Kind{action: blocked.Remove, stopsPods: true, skips: skips{
		closeBudgets: "the node has neither replicas nor a vote, so no eviction counts on it",
		comparePods:  "a node without replicas depends on no other Pod. If it gets one after the check, its PVCs stay and it starts again",
	}}

	// exemption takes Pods out of their budgets. See AllowEvictions.
	exemption = &Kind{action: blocked.Evict, skips: skips{
		takeLease: "an operation can hold the Lease for hours, and survives an eviction as it does a reboot",
		beLast:    "a worker can stay cordoned for weeks, and any kind that closes the budgets revokes the exemption",
	}}

	// VoterRemoval removes a live controller from the voter set.
	VoterRemoval = &Kind{action: blocked.ChangeQuorum, skips: skips{guardPods: stopsNoPod}}

	DeadVoterRemoval = &Kind{action: blocked.ChangeQuorum, skips: skips{
		takeLease: repairsQuorum, closeBudgets: repairsQuorum, beLast: repairsQuorum,
		guardPods: stopsNoPod,
	}}

	// LostWorker sets aside the PVCs on a worker node that is gone. Unlike other rebuilds, it abandons data that may yet return, so it
	// waits for the Lease.
	LostWorker = &Kind{action: blocked.Rebuild, skips: skips{closeBudgets: isDown, guardPods: stopsNoPod}}

	// DeletedPVC deletes a Pod in which nothing runs, and with it the disk of a deleted PVC.
	DeletedPVC = &Kind{action: blocked.Rebuild, stopsPods: true, skips: skips{takeLease: unblocksLease, closeBudgets: isDown}}

	// EmptyStart lets a node start without data that it cannot find.
	EmptyStart = &Kind{action: blocked.Rebuild, skips: skips{
		beFirst: isDown, closeBudgets: isDown, beLast: isDown, takeLease: unblocksLease,
		guardPods: stopsNoPod,
	}}
)
