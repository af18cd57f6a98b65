package machine

import (
	"strings"

	"koperator.dev/koperator/cruisecontrol/client"
)

// advice is what a person can do if no proposal can meet a goal.
var advice = []struct{ goal, sentence string }{
	{"[DiskCapacityGoal]", "the brokers have too little room for all replicas: enlarge their volumes, or add brokers"},
	{"[RackAwareGoal]", "there are too few racks: keep a broker in each rack, or name RackAwareDistributionGoal in cruiseControl.goals instead of RackAwareGoal"},
}

// advised is a failure that begins with what to do, and ends with Cruise Control's own words, without the names of Java's classes.
func advised(failure *client.Error) *client.Error {
	better := *failure
	if failure.Class == client.EmptyRack { // its words are about Java's arguments
		better.Message = "a broker is down, and the others are in too few racks for all replicas: bring it back, or add a broker in its rack"
		return &better
	}
	_, words, isUnmet := strings.Cut(failure.Message, "OptimizationFailureException: ")
	for _, known := range advice {
		if isUnmet && strings.HasPrefix(words, known.goal) {
			better.Message = known.sentence + ". Cruise Control says: " + strings.TrimSuffix(words, "'.")
			return &better
		}
	}
	return failure
}
