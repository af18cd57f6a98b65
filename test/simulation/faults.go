package simulation

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/cruisecontrol"
	"koperator.dev/koperator/test/simulation/world"
)

// kind is a kind of event.
type kind struct {
	// what is its name, and the verb of its sentence.
	what string
	// choose decides to whom it happens. It returns false if it cannot happen now.
	choose func(*run, *rand.Rand) (Event, bool)
	do     func(*run, Event)
}

// kinds are all kinds of events. Frequent ones are listed several times.
var kinds []kind

func init() {
	kinds = slices.Concat(machines, processes, storage, networks, userActions, teams, topicKinds, certificates, edits, commonEdits, interventions, claimKinds, moveKinds, stopKinds, alertKinds, loadKinds)
}

// pickKinds returns the kinds that happen in one run: about half of them, so that some things happen often in it, and others never. Tenants,
// companies and alerts always do something.
func pickKinds(random *rand.Rand, s Story) []kind {
	chosen := slices.DeleteFunc(slices.Concat(machines, processes, storage, networks, userActions, edits, commonEdits, commonEdits, interventions, claimKinds, moveKinds, stopKinds), func(kind) bool { return random.IntN(2) == 0 })
	if s.Tenants {
		chosen = slices.Concat(chosen, teams, topicKinds)
	}
	if s.Local {
		chosen = append(chosen, machines...)
	}
	if s.Certified {
		chosen = append(chosen, certificates...)
	}
	if s.Alerted {
		chosen = slices.Concat(chosen, alertKinds, alertKinds)
	}
	if len(chosen) == 0 {
		return kinds
	}
	return chosen
}

func pick[T any](random *rand.Rand, from []T) (T, bool) {
	if len(from) == 0 {
		var none T
		return none, false
	}
	return from[random.IntN(len(from))], true
}

// lasting is a time between a few seconds and an hour, more often a short one.
func lasting(random *rand.Rand) *metav1.Duration {
	most := []time.Duration{30 * time.Second, 5 * time.Minute, time.Hour}[random.IntN(3)]
	return &metav1.Duration{Duration: time.Second + time.Duration(random.Int64N(int64(most)))}
}

// long is a time that outlasts most of Koperator's patience.
func long(random *rand.Rand) *metav1.Duration {
	return &metav1.Duration{Duration: time.Duration(random.Int64N(int64(time.Hour)))}
}

// aWorkerNode chooses one that is up.
func aWorkerNode(r *run, random *rand.Rand) (Event, bool) {
	up := slices.DeleteFunc(slices.Clone(r.Kubernetes.Machines), func(m *world.Machine) bool { return !m.Up || m.Gone || m.Cordoned })
	m, ok := pickVictim(r, random, up, func(m *world.Machine, id int32) bool {
		return r.podOf(id) != nil && r.podOf(id).Spec.NodeName == m.Name
	})
	if !ok {
		return Event{}, false
	}
	return Event{Name: m.Name, For: lasting(random)}, true
}

func onMachine(do func(*run, *world.Machine, Event)) func(*run, Event) {
	return func(r *run, e Event) {
		if m := r.Kubernetes.Machine(e.Name); m != nil && m.Up && !m.Gone {
			do(r, m, e)
		}
	}
}

const (
	goesDown  = "goes down"
	isWiped   = "goes down, and comes back with blank disks"
	isDrained = "is drained"
	isLost    = "is lost for ever"
)

var machines = []kind{
	{goesDown, aWorkerNode, onMachine(func(r *run, m *world.Machine, e Event) { r.Kubernetes.Fail(m, e.For.Duration) })},
	{isLost, aWorkerNode, onMachine((*run).lose)},
	{isWiped, aWorkerNode, onMachine((*run).wipe)},
	{isDrained, aWorkerNode, onMachine(func(r *run, m *world.Machine, e Event) {
		r.Kubernetes.Drain(m)
		r.After(e.For.Duration+2*time.Minute, func() { r.Kubernetes.Cordon(m, false) })
	})},
	{"goes down with its whole zone", aWorkerNode, onMachine(func(r *run, m *world.Machine, e Event) {
		for _, other := range slices.Clone(r.Kubernetes.Machines) {
			if other.Zone == m.Zone && !other.Gone {
				r.Kubernetes.Fail(other, e.For.Duration)
			}
		}
	})},
}

// mayLoseDisks allows one loss of local volumes in a run, and never that of half of the voters, which is unrecoverable.
func (r *run) mayLoseDisks(m *world.Machine) bool { return !r.hasLostDisks && r.Kafka.CanLose(m) }

// wipe erases the local volumes of a worker node.
func (r *run) wipe(m *world.Machine, e Event) {
	if !r.scenario.Local || !r.mayLoseDisks(m) {
		return
	}
	r.hasLostDisks = true
	for _, d := range r.Kubernetes.DisksOf(m) {
		r.givenUp[d.Claim] = true
	}
	r.Kubernetes.Wipe(m, e.For.Duration)
}

// lose destroys a worker node.
func (r *run) lose(m *world.Machine, _ Event) {
	if r.scenario.Local && !r.mayLoseDisks(m) {
		return
	}
	r.hasLostDisks = true
	r.Kubernetes.Fail(m, 1000*time.Hour)
	m.StaysDown = true
	r.After(3*time.Minute, func() {
		for _, d := range r.Kubernetes.DisksOf(m) {
			r.givenUp[d.Claim] = true
		}
		r.Kubernetes.Lose(m)
	})
}

// aNode chooses a node of Kafka that runs.
func aNode(r *run, random *rand.Rand) (Event, bool) {
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(r.Kafka.Nodes)), func(id int32) bool { return !r.Kafka.Nodes[id].Runs() })
	id, ok := pickVictim(r, random, ids, func(a, b int32) bool { return a == b })
	return Event{Node: &id}, ok
}

func aComponent(r *run, random *rand.Rand) (Event, bool) {
	p, ok := pick(random, r.Programs)
	return Event{Name: p.Name, For: lasting(random)}, ok
}

func aRequest(r *run, random *rand.Rand) (Event, bool) {
	e, ok := aComponent(r, random)
	e.For, e.How, e.After = nil, string(aFailure(random)), random.IntN(60)
	return e, ok
}

func aFailure(random *rand.Rand) world.Failure {
	how, _ := pick(random, []world.Failure{world.DiesBefore, world.DiesAfter, world.LosesReply, world.IsRefused, world.IsSlow, world.Freezes})
	return how
}

const (
	hasBadRequest  = "has trouble with a request"
	hasFaultPeriod = "has trouble with requests"
)

// requestKinds are kinds of requests of broker-manager. Counting requests would seldom hit the rare ones.
var requestKinds = []string{
	"get Namespace", "get CustomResourceDefinition", "get KafkaTopic", "patch KafkaTopic", "status of KafkaTopic", "Lease", "list ",
	"its topics", "its metadata", "new topics", "properties of topics", "more partitions", "who uses topics", "the end of", "other replicas",
}

func aFaultPeriod(random *rand.Rand) Event {
	requests, _ := pick(random, requestKinds)
	how, _ := pick(random, []world.Failure{world.IsRefused, world.IsSlow, aFailure(random)})
	return Event{What: hasFaultPeriod, Name: world.BrokerManager, How: string(how), Requests: requests, For: aCut(random)}
}

func onComponent(do func(*run, *world.Program, Event)) func(*run, Event) {
	return func(r *run, e Event) {
		for _, p := range r.Programs {
			if p.Name == e.Name {
				do(r, p, e)
			}
		}
	}
}

// cached are the kinds whose changes a component can miss for a while.
var cached = []client.Object{
	&v1beta1.KafkaCluster{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &corev1.ConfigMap{}, &coordinationv1.Lease{}, &v1beta1.CruiseControlOperation{},
	&v1beta1.KafkaUser{}, &v1beta1.KafkaTopic{},
}

const (
	isKilled      = "is killed"
	hangs         = "hangs"
	freezes       = "freezes"
	startsForEver = "starts again, and never ends starting"
	dies          = "dies"
	seesNoChanges = "sees no changes"
)

var processes = []kind{
	{isKilled, aNode, func(r *run, e Event) {
		if n := r.Kafka.Nodes[*e.Node]; n.Runs() {
			n.Crash()
		}
	}},
	{hangs, aNode, func(r *run, e Event) {
		if n := r.Kafka.Nodes[*e.Node]; n.Runs() && n.IsBroker() {
			n.Hang()
		}
	}},
	{freezes, aNode, func(r *run, e Event) {
		if n := r.Kafka.Nodes[*e.Node]; n.Runs() {
			n.Freeze()
		}
	}},
	{startsForEver, aNode, func(r *run, e Event) {
		if n := r.Kafka.Nodes[*e.Node]; n.Runs() {
			n.StartForEver()
		}
	}},
	{dies, aComponent, onComponent(func(_ *run, p *world.Program, _ Event) { p.Kill() })},
	{hasBadRequest, aRequest, onComponent(func(_ *run, p *world.Program, e Event) { p.Fail(e.After, world.Failure(e.How)) })},
	{hasBadRequest, aRequest, onComponent(func(_ *run, p *world.Program, e Event) { p.Fail(e.After, world.Failure(e.How)) })},
	{hasFaultPeriod, func(_ *run, random *rand.Rand) (Event, bool) { return aFaultPeriod(random), true }, onComponent(func(_ *run, p *world.Program, e Event) {
		p.FailFor(e.For.Duration, e.Requests, world.Failure(e.How))
	})},
	{"has a clock that is fast", aComponent, onComponent(func(_ *run, p *world.Program, e Event) { p.SetClock(e.For.Duration / 4) })},
	{"has a clock that jumps", func(r *run, random *rand.Rand) (Event, bool) {
		jump := time.Duration(random.Int64N(int64(3 * 365 * 24 * time.Hour)))
		return Event{Name: world.BrokerManager, For: &metav1.Duration{Duration: jump}}, true
	}, onComponent(func(_ *run, p *world.Program, e Event) { p.SetClock(e.For.Duration) })},
	{seesNoChanges, func(r *run, random *rand.Rand) (Event, bool) {
		e, ok := aComponent(r, random)
		obj, _ := pick(random, cached)
		e.How, e.For.Duration = r.API.KindOf(obj).Kind, e.For.Duration/100
		return e, ok
	}, onComponent(lagBehind)},
}

func lagBehind(r *run, p *world.Program, e Event) {
	for _, obj := range append([]client.Object{&adjustment{}}, cached...) {
		if r.API.KindOf(obj).Kind == e.How {
			p.LagBehind(obj, e.For.Duration)
		}
	}
}

const diskFails = "has a disk that fails"

var storage = []kind{
	{"is evicted by its kubelet", aNode, func(r *run, e Event) {
		if pod := r.podOf(*e.Node); pod != nil {
			r.Kubernetes.Evict(pod)
		}
	}},
	{diskFails, aDisk, onDisk(func(r *run, d *world.Disk, e Event) { r.Kafka.FailDisk(d, e.For.Duration) })},
	{"is nearly full", aDisk, onDisk(func(r *run, d *world.Disk, e Event) {
		d.Used = d.Size / 100 * 95
		r.After(e.For.Duration, func() { d.Used = 0 })
	})},
	{"is nearly full for good", func(r *run, random *rand.Rand) (Event, bool) {
		e, ok := aDisk(r, random)
		e.For = nil
		return e, ok
	}, onDisk(func(_ *run, d *world.Disk, _ Event) { d.Used = d.Size / 100 * 95 })},
}

// aDisk chooses one that works.
func aDisk(r *run, random *rand.Rand) (Event, bool) {
	disk, ok := pickVictim(r, random, r.Kubernetes.Disks(), func(d *world.Disk, id int32) bool { return strings.HasPrefix(d.Claim, claimName(id, "")) })
	if !ok || disk.Failed {
		return Event{}, false
	}
	return Event{Kind: "PersistentVolumeClaim", Name: disk.Claim, For: lasting(random)}, true
}

func onDisk(do func(*run, *world.Disk, Event)) func(*run, Event) {
	return func(r *run, e Event) {
		for _, d := range r.Kubernetes.Disks() {
			if d.Claim == e.Name {
				do(r, d, e)
			}
		}
	}
}

const (
	isCutOff  = "does not reach Kafka"
	crashes   = "crashes"
	staysAway = "crashes again and again"
)

// aCut returns an outage shorter than the invariants' deadlines.
func aCut(random *rand.Rand) *metav1.Duration {
	return &metav1.Duration{Duration: time.Duration(random.Int64N(int64(2 * time.Minute)))}
}

var networks = []kind{
	{"copies nothing", func(_ *run, random *rand.Rand) (Event, bool) { return Event{Name: "Kafka", For: lasting(random)}, true }, func(r *run, e Event) {
		r.Kafka.CopyNothing(e.For.Duration)
	}},
	{isCutOff, func(r *run, random *rand.Rand) (Event, bool) {
		e, ok := aComponent(r, random)
		e.For = aCut(random)
		return e, ok
	}, onComponent(func(_ *run, p *world.Program, e Event) { p.CutOff(e.For.Duration) })},
	{"is hidden from broker-manager", aBlockedNode, block(kafka.Silent)},
	{"rejects broker-manager", aBlockedNode, block(kafka.Refuses)},
	{"shows no address", aBalancer, hideAddresses(2)},
	{"shows only one of its addresses", func(r *run, random *rand.Rand) (Event, bool) {
		e, ok := aBalancer(r, random)
		e.For = &metav1.Duration{Duration: time.Second + time.Duration(random.Int64N(int64(returns)))}
		return e, ok
	}, hideAddresses(1)},
	{crashes, cruiseControl, func(r *run, _ Event) { r.Cruise.Crash() }},
	{staysAway, forAWhile(cruiseControl), func(r *run, e Event) { r.Cruise.StayAway(e.For.Duration) }},
	{"has trouble", func(r *run, random *rand.Rand) (Event, bool) {
		e, ok := cruiseControl(r, random)
		how, _ := pick(random, cruiseControlFaults)
		e.How, e.For = string(how), lasting(random)
		return e, ok
	}, func(r *run, e Event) {
		if r.Cruise.Runs() {
			r.Cruise.Inject(cruisecontrol.FaultKind(e.How), e.For.Duration)
		}
	}},
}

// returns is how long a load balancer's worker node may be down before brokers restart.
const returns = 14 * time.Minute

func aBalancer(r *run, random *rand.Rand) (Event, bool) {
	service, ok := pick(random, r.balanced())
	if !ok {
		return Event{}, false
	}
	return Event{Kind: "Service", Name: service.Name, For: lasting(random)}, true
}

func hideAddresses(count int) func(*run, Event) {
	return func(r *run, e Event) {
		for _, service := range r.balanced() {
			if service.Name == e.Name {
				r.Kubernetes.HideAddresses(service, count, e.For.Duration)
			}
		}
	}
}

// balanced are the Services whose load balancer shows all its addresses. One fault right after another would last longer than returns.
func (r *run) balanced() []*corev1.Service {
	var all []*corev1.Service
	for _, obj := range r.API.KindOf(&corev1.Service{}).All() {
		if service, ok := obj.(*corev1.Service); ok && r.showsAll(service) {
			all = append(all, service)
		}
	}
	return all
}

func (r *run) showsAll(service *corev1.Service) bool {
	shown := len(service.Status.LoadBalancer.Ingress)
	return shown > 0 && shown == len(r.Kubernetes.Addresses(service.UID))
}

func cruiseControl(r *run, _ *rand.Rand) (Event, bool) {
	return Event{Name: "Cruise Control"}, r.Cruise.Runs()
}

// cruiseControlFaults are those that do not make a request wait. When it runs out of memory, it crashes: Koperator starts it with
// -XX:+ExitOnOutOfMemoryError.
var cruiseControlFaults = []cruisecontrol.FaultKind{
	cruisecontrol.FaultResetBefore, cruisecontrol.FaultResetAfter, cruisecontrol.FaultPage, cruisecontrol.FaultNaN, cruisecontrol.FaultPlanningError,
	cruisecontrol.FaultCompletedBeforeExecution, cruisecontrol.FaultResponseMissing, cruisecontrol.FaultSlowRollback,
}

// endFaults ends all faults. Their consequences remain, for example a hung broker.
func (r *run) endFaults() {
	r.Log("=== the faults end")
	r.calm = true
	for _, m := range r.Kubernetes.Machines {
		r.Kubernetes.Cordon(m, false)
		r.Kubernetes.ComeBack(m)
	}
	for _, d := range r.Kubernetes.Disks() {
		d.Broken = false
	}
	for _, p := range r.Programs {
		p.SetClock(0)
	}
	r.Kafka.CopyNothing(0)
	r.Cruise.Heal()
	for _, end := range r.endings {
		end()
	}
	for _, path := range slices.Clone(r.holds) {
		r.release(path)
	}
	if r.scenario.Certified {
		r.certify("")
	}
	r.tryAgain(v1beta1.OperationCancelled, v1beta1.OperationFailed)
	r.Every(time.Minute, r.followAdvice)
}
