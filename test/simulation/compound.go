package simulation

import (
	"math/rand/v2"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Two recoveries can wait for each other. That takes two permanent faults within minutes, often on an unusual cluster, which ordinary
// random runs almost never produce.

// severeKinds name the events that leave Koperator with work on nodes.
var severeKinds = []string{
	hangs, hangs, freezes, startsForEver, losesClaims, losesClaims, isKilled, isDeleted, diskFails, goesDown, isLost, isWiped, isDrained, isMadeAgain,
	isAskedToRestart, editsBrokers, editsControllers, editsControllers, editsRollout, editsVolumes, editsNode, isEditedForAWhile,
	isAsItWas, isStarted, isCancelled, crashes, dies,
}

// PileUp runs a compound failure: a short scenario with three to six overlapping severe faults.
func PileUp(seed uint64, o Options) Result {
	random := randomFor(seed)
	r := begin(aLeanCluster(seed, random), o)
	var heavy []kind
	for _, what := range severeKinds {
		heavy = append(heavy, kindOf(what))
	}
	if random.IntN(4) == 0 {
		r.armTriggers(random)
	}
	at := time.Duration(0)
	for range 3 + random.IntN(4) {
		r.After(at, func() { r.injectRandom(heavy, random) })
		at += aMoment(random, []time.Duration{time.Second, 5 * time.Second, 20 * time.Second, 3 * time.Minute}[random.IntN(4)])
	}
	r.Run(at, r.isOver)
	r.scenario.Ends = &metav1.Duration{Duration: at}
	return r.end()
}

// aLeanCluster is a cluster without tenants, alerts and proxies. Its traits are chosen one by one, so that all of them meet.
func aLeanCluster(seed uint64, random *rand.Rand) Story {
	s := Story{Seed: seed, Brokers: 3 + random.IntN(4), Local: random.IntN(2) == 0}
	if random.IntN(2) == 0 {
		s.Brokers = random.IntN(3)
		s.Begins = slices.Clone(combinedNodes)
	}
	for _, trait := range traits {
		if random.IntN(4) == 0 {
			s.Begins = append(s.Begins, trait)
		}
	}
	if s.Brokers >= 2 && random.IntN(4) == 0 {
		s.Begins = append(s.Begins, changeTo("spec.nodeGroups.0.ids", []int32{0}))
	}
	if usesBuiltIn(seed) {
		return s.WithBuiltIn()
	}
	return s
}

var traits = []Change{
	changeTo("spec.cruiseControl.automation.replicationThrottle", "2Mi"), noCruiseControl, noRacks,
	changeTo("spec.nodeGroups.0.ids", []int32{0, 1, 2, 3, 4}), changeTo("spec.rollout", map[string]any{"maxUnavailable": 3}),
}

// combinedNodes makes the controllers brokers like the others.
var combinedNodes = []Change{
	changeTo("spec.nodeGroups.0.roles", []v1beta1.Role{v1beta1.RoleController, v1beta1.RoleBroker}),
	changeTo("spec.nodeGroups.0.volumes", volumes("10Gi", "a", "b")), changeTo("spec.nodeGroups.0.metadataVolume", "a"),
}
