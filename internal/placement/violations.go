package placement

import "fmt"

// Goal is something that a Rebalance restores.
type Goal string

const (
	RackAwareness       Goal = "RackAwareness"
	DiskCapacity        Goal = "DiskCapacity"
	DataDistribution    Goal = "DataDistribution"
	ReplicaDistribution Goal = "ReplicaDistribution"
	LeaderDistribution  Goal = "LeaderDistribution"
)

// Violation is a goal that a cluster does not meet, with an example.
type Violation struct {
	Goal    Goal
	Message string
}

// Violations returns the hard rules that a cluster violates and the spreads beyond three times the tolerance, as far as a
// Rebalance can improve them. It is empty if no Rebalance is due. excluded may be nil.
func Violations(c Cluster, excluded func(topic string) bool) []Violation {
	var all []Violation
	for _, step := range []func(*model){(*model).spreadOverRacks, (*model).relieveVolumes, (*model).balanceBrokers, (*model).balanceLeaders} {
		// A model for each step, so that none reports what another has caused.
		m := newModel(c, Task{Type: Rebalance, Excluded: excluded})
		m.tolerance = 3 * Tolerance
		step(m)
		if m.cause != nil {
			all = append(all, *m.cause)
		}
	}
	return all
}

// because records the reason for the first change.
func (m *model) because(goal Goal, format string, args ...any) {
	if m.cause == nil {
		m.cause = &Violation{goal, fmt.Sprintf(format, args...)}
	}
}
