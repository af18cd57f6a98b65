//go:build e2e && full

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// kafkasSession is how long Kafka alone takes to fence a broker.
const kafkasSession = 9 * time.Second

// TestFailover has each fault once, and fails if the Java application waits about as long as it would without Koperator's help.
func TestFailover(t *testing.T) {
	f := startFailing(t)
	t.Run("Inside", func(t *testing.T) {
		clients := f.startWatchedClients(t, "inside", internalListener)
		clients.require(t, deletedPod, kafkasSession/2, 0)
		clients.require(t, crash, kafkasSession/2, 1)
		clients.require(t, powerCut, 2*kafkasSession, 0)
		t.Run("SlowAndThrottled", clients.requireNoFailedWrite)
		clients.end(t)
	})
	t.Run("OutsideWithTheField", func(t *testing.T) {
		f.setFailover(t, true)
		clients := f.startWatchedClients(t, "outside", sniListener)
		clients.require(t, powerCut, kafkasSession, 1)
		clients.require(t, powerCutOfTheActiveController, 25*time.Second, 1)
		clients.end(t)
		f.requireQuietLogs(t)
		t.Run("Storm", f.surviveAStorm)
		f.setFailover(t, false)
	})
	t.Run("DeletedNamespace", f.deleteNamespace)
}

// TestFailoverTimes is the benchmark behind docs/failover.md. It fails only if a record is refused or lost. ROUNDS sets the runs of each fault.
func TestFailoverTimes(t *testing.T) {
	rounds, err := strconv.Atoi(cmp.Or(os.Getenv("ROUNDS"), "5"))
	succeed(t, err)
	f := startFailing(t)
	for _, path := range []struct {
		name, listener string
		hasField       bool
		faults         []failure
	}{
		{"Inside", internalListener, false, []failure{deletedPod, crash, powerCut, eviction, rollingRestart, powerCutOfTheActiveController}},
		{"Outside", sniListener, false, []failure{powerCut}},
		{"OutsideWithTheField", sniListener, true, []failure{powerCut, powerCutOfTheActiveController}},
	} {
		t.Run(path.name, func(t *testing.T) {
			f.setFailover(t, path.hasField)
			clients := f.startWatchedClients(t, strings.ToLower(path.name), path.listener)
			for _, fault := range path.faults {
				t.Run(fault.name, func(t *testing.T) {
					for range rounds {
						t.Logf("SPEED: %s %s: %s", path.name, fault.name, clients.measure(t, fault))
					}
				})
			}
			clients.end(t)
		})
	}
}

// failing is a cluster with a controller and a broker on each worker node.
type failing struct{ *shop }

const (
	// sparedZone has the only proxy and the application's Pod. No fault hits its worker node.
	sparedZone       = "zone-a"
	internalListener = "internal"
)

func startFailing(t *testing.T) failing {
	needLocalCluster(t)
	syscall.Sync() // while the images that were just loaded are written back, a broker takes seconds to become a leader
	kc := newCluster("failing", newNamespace(t), ordersControllers, ordersBrokers)
	kc.Spec.RackAwareness = noRacks()
	external := &v1beta1.ExternalAccess{Domain: "failing.example.com"}
	kc.Spec.Listeners = append(kc.Spec.Listeners, v1beta1.Listener{Name: sniListener, Port: sniPort, External: external})
	kc.Spec.Envoy = &v1beta1.Envoy{
		Image: settings.envoyImage, ImagePullPolicy: corev1.PullIfNotPresent, Replicas: new(int32(1)),
		PodTemplate: inZone(sparedZone),
	}
	f := failing{&shop{start(t, kc)}}
	t.Cleanup(f.undoFaults)
	return f
}

func noRacks() *v1beta1.RackAwareness { return &v1beta1.RackAwareness{Enabled: new(false)} }

// setFailover also checks that the change restarts nothing, and closes no connection.
func (f failing) setFailover(t *testing.T, isOn bool) {
	pods, idle := f.podUIDs(t), f.holdConnections(t)
	f.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Failover = nil
		if isOn {
			spec.Failover = &v1beta1.Failover{}
		}
	})
	f.waitReady(t, patience)
	time.Sleep(5 * time.Second)
	idle.requireOpen(t)
	if now := f.podUIDs(t); !slices.Equal(now, pods) {
		t.Errorf("the Pods were %v, and are %v", pods, now)
	}
}

func (f failing) podUIDs(t *testing.T) (uids []string) {
	for _, pod := range f.everyPod(t) {
		uids = append(uids, string(pod.UID))
	}
	slices.Sort(uids)
	return uids
}

// failure chooses its victim and returns the fault, which lasts until the victim may return.
type failure struct {
	name    string
	prepare func(failing, *testing.T) (victim int32, strike func())
}

// firstVictim is hit by the faults that need no particular worker node.
const firstVictim = 101

var (
	deletedPod = failure{"DeletedPod", func(f failing, t *testing.T) (int32, func()) {
		return firstVictim, func() { f.deletePod(t, firstVictim) }
	}}
	eviction = failure{"Eviction", func(f failing, t *testing.T) (int32, func()) {
		return firstVictim, func() {
			f.replacePods(t, func() {
				waitNoError(t, "the eviction", func(ctx context.Context) error { return f.evict(ctx, firstVictim) })
			}, firstVictim)
		}
	}}
	rollingRestart = failure{"RollingRestart", func(f failing, t *testing.T) (int32, func()) {
		return firstVictim, func() {
			f.replacePods(t, func() {
				mustKubectl(t, "annotate", "pods", "-n", f.namespace, "-l", v1beta1.LabelNodeID, v1beta1.AnnotationRestart+"=true")
			}, slices.Concat(ordersControllers, ordersBrokers)...)
		}
	}}
	crash = failure{"Crash", func(f failing, t *testing.T) (int32, func()) {
		f.deletePod(t, firstVictim) // or the kubelet's back-off would double with each crash
		return firstVictim, func() {
			killProcess(t, f.pod(t, firstVictim), "kafka", "kafka.Kafka")
			time.Sleep(kafkasSession)
		}
	}}
	powerCut = failure{"PowerCut", func(f failing, t *testing.T) (int32, func()) {
		return f.cutPower(t, f.chooseNode(t, false))
	}}
	powerCutOfTheActiveController = failure{"PowerCutOfTheActiveController", func(f failing, t *testing.T) (int32, func()) {
		return f.cutPower(t, f.chooseNode(t, true))
	}}
)

// replacePods returns once each of the nodes runs in another Pod than before the cause.
func (f failing) replacePods(t *testing.T, cause func(), ids ...int32) {
	before := f.podList(t)
	cause()
	for _, id := range ids {
		waitFor(t, 3*patience, "the next Pod of "+before[id].Name, func(context.Context) (string, bool) {
			now := f.podList(t)[id]
			return "it has not run again", now != nil && now.UID != before[id].UID && podIsReady(now)
		})
	}
}

// cutPower lasts until all records have arrived, because a worker node that returns would reset the clients' connections.
func (f failing) cutPower(t *testing.T, node string) (victim int32, strike func()) {
	victim = ordersBrokers[slices.IndexFunc(ordersBrokers, func(id int32) bool { return f.pod(t, id).Spec.NodeName == node })]
	return victim, func() {
		f.killNode(t, node)
		time.Sleep(2 * kafkasSession) // a healthy broker would be fenced one session after an election
	}
}

type outcomeOfFailure struct {
	// away is the time of the fault, and returning lasts until the victim leads again.
	away, returning phase
	// fencings are Koperator's. healthyFenced counts the other brokers whose session has expired.
	fencings, healthyFenced int
	// laggards counts how often a leader has dropped another broker from an ISR.
	laggards int
}

func (o outcomeOfFailure) String() string {
	return fmt.Sprintf("away: %s; returning: %s; %d fencings; %d healthy brokers fenced; %d ISRs shrunk", o.away, o.returning, o.fencings, o.healthyFenced, o.laggards)
}

type phase struct {
	// waits are the longest of each client, and java that of the application.
	waits map[string]time.Duration
	java  time.Duration
	cpu   string
}

func (p phase) String() string {
	var parts []string
	for _, client := range sorted(p.waits) {
		parts = append(parts, client+" "+seconds(p.waits[client]))
	}
	return fmt.Sprintf("%s (%s)", strings.Join(parts, ", "), p.cpu)
}

func (c *watchedClients) phaseSince(t *testing.T, began time.Time, java *javaRun) phase {
	p := phase{waits: c.longestWaits(t)}
	for protocol, wait := range java.longestWaits(t) {
		p.waits["Java/"+protocol] = wait
		p.java = max(p.java, wait)
	}
	p.cpu = cpu.use(time.Since(began))
	return p
}

// measure lasts from the fault until the victim leads again. The application has just started, so its DNS cache is fresh.
func (c *watchedClients) measure(t *testing.T, fault failure) (result outcomeOfFailure) {
	victim, strike := fault.prepare(c.f, t)
	c.waitForLeaders(t)
	fencings := c.f.fencings(t)
	java := c.java.start(t)
	time.Sleep(3 * time.Second)
	java.longestWaits(t)
	c.longestWaits(t)
	began := time.Now()
	strike()
	result.away = c.phaseSince(t, began, java)
	returns := time.Now()
	c.f.undoFaults()
	c.waitForLeaders(t)
	result.returning = c.phaseSince(t, returns, java)
	java.end(t)
	result.fencings = len(c.f.fencings(t)) - len(fencings)
	result.healthyFenced = c.f.countOthers(t, ordersControllers, sessionTimeout, began, victim) - c.f.countOthers(t, ordersControllers, hadStopped, began, victim)
	result.laggards = c.f.countOthers(t, ordersBrokers, shrinkingISR, began, victim)
	return result
}

func (c *watchedClients) require(t *testing.T, fault failure, limit time.Duration, fencings int) {
	t.Run(fault.name, func(t *testing.T) {
		result := c.measure(t, fault)
		t.Log(result)
		if result.away.java > limit || result.fencings != fencings {
			t.Errorf("want at most %s for Java, and %d fencings", limit, fencings)
		}
		if result.returning.java > kafkasSession {
			t.Error("Java has not reached the victim after its return")
		}
		if result.healthyFenced+result.laggards > 0 {
			t.Error("a healthy broker has been fenced, or has left an ISR")
		}
	})
}

// chooseNode restarts the active controller until it is on a suitable worker node.
func (f failing) chooseNode(t *testing.T, withController bool) string {
	spared := machineIn(t, sparedZone)
	for {
		f.waitHealed(t)
		cl := f.dial(t)
		active := activeController(t, cl)
		cl.Close()
		for _, id := range ordersControllers {
			if node := f.pod(t, id).Spec.NodeName; node != spared && (id == active) == withController {
				return node
			}
		}
		f.deletePod(t, active)
	}
}

// waitHealed distrusts a status from before the failure.
func (f failing) waitHealed(t *testing.T) {
	waitFor(t, patience, "broker-manager", managerLeads)
	waitFor(t, patience, "both replicas of broker-manager", deploymentRuns(managerName))
	for range 2 {
		f.waitReady(t, patience)
		time.Sleep(3 * time.Second)
	}
}

// These lines of Kafka's log name a broker that has fallen out.
var (
	sessionTimeout = regexp.MustCompile(`Fencing broker (\d+) `)
	// hadStopped is the timeout of a broker that has shut down.
	hadStopped   = regexp.MustCompile(`Fencing broker (\d+) .*\n(?:.*\n)??.*Ignoring no-op registration change`)
	shrinkingISR = regexp.MustCompile(`Shrinking ISR .* Out of sync replicas: \(brokerId: (\d+)`)
)

// countOthers counts the lines in the nodes' logs that name another broker than the victim.
func (f failing) countOthers(t *testing.T, nodes []int32, line *regexp.Regexp, since time.Time, victim int32) (others int) {
	for _, id := range nodes {
		log := mustKubectl(t, "logs", "-n", f.namespace, f.pod(t, id).Name, "-c", "kafka", "--since-time", since.Format(time.RFC3339))
		for _, match := range line.FindAllStringSubmatch(log, -1) {
			if match[1] != fmt.Sprint(victim) {
				others++
			}
		}
	}
	return others
}

// fencings names each broker and epoch once. Both replicas report a fencing that the controller is slow to commit.
func (f failing) fencings(t *testing.T) (notes []string) {
	events := &eventsv1.EventList{}
	succeed(t, kube.List(t.Context(), events, f.inNamespace()))
	for _, e := range events.Items {
		if e.Reason == "BrokerFenced" {
			what, _, _ := strings.Cut(e.Note, ", because")
			notes = append(notes, what)
		}
	}
	slices.Sort(notes)
	return slices.Compact(notes)
}

// requireQuietLogs checks that neither the probes nor the health checks look like failed logins.
func (f failing) requireQuietLogs(t *testing.T) {
	f.waitHealed(t)
	time.Sleep(20 * time.Second)
	for _, id := range ordersBrokers {
		log := mustKubectl(t, "logs", "-n", f.namespace, f.pod(t, id).Name, "-c", "kafka", "--since=15s")
		if lines := strings.Count(log, "\n"); strings.Contains(log, "Failed authentication") || lines > 25 {
			t.Errorf("broker %d has logged %d lines:\n%s", id, lines, lastLines(log, 10))
		}
	}
}

// TestFailoverDoesNoHarm keeps a healthy cluster in trouble for an hour, on an overloaded machine: half with the defaults, and half with
// spec.failover. No write of the Java application may fail.
func TestFailoverDoesNoHarm(t *testing.T) {
	f := startFailing(t)
	f.requireNoFalseSlow(t, 100, 101, 102, 103)
	t.Run("Defaults", func(t *testing.T) { f.soak(t, f.startWatchedClients(t, "inside", internalListener)) })
	t.Run("WithTheField", func(t *testing.T) {
		f.setFailover(t, true)
		f.soak(t, f.startWatchedClients(t, "outside", sniListener))
	})
}

func (f failing) soak(t *testing.T, clients *watchedClients) {
	java := clients.java.start(t)
	overload(t.Context())
	for round, began := 1, time.Now(); time.Since(began) < 30*time.Minute && !t.Failed(); round++ {
		idle := f.holdConnections(t)
		for _, id := range ordersBrokers {
			thaw := freezeKafka(t, f.pod(t, id))
			time.Sleep(5 * time.Second)
			thaw()
			time.Sleep(15 * time.Second)
		}
		f.addBrokers(t, []int32{103})
		f.waitFilled(t, 103)
		f.waitPlaced(t, 4)
		f.removeBrokers(t, 103)
		f.waitPlaced(t, 3)
		idle.requireOpen(t)
		f.restartEach(t, round)
		if fencings := f.fencings(t); len(fencings) > 0 {
			t.Errorf("fenced: %q", fencings)
		}
		logSpeed(t, "round %d: the longest waits were %v, and for Java %v", round, clients.longestWaits(t), java.longestWaits(t))
	}
	java.end(t)
	clients.end(t)
}

// overload runs four processes that never sleep. Linux shares the CPU among sessions first, so in the test's own they would starve only its clients.
func overload(ctx context.Context) {
	const loops = `spin() { while kill -0 "$1"; do :; done; }; spin $$ & spin $$ & spin $$ & spin $PPID`
	command := exec.CommandContext(ctx, "sh", "-c", loops)
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	go func() { _ = command.Run() }() // the figures name the CPU use
}

// waitFilled is needed because DataPlaced stays true until the operation for a new broker exists.
func (f failing) waitFilled(t *testing.T, id int32) {
	cl := f.dial(t)
	defer cl.Close()
	waitFor(t, 3*patience, fmt.Sprint("replicas on broker ", id), func(ctx context.Context) (string, bool) {
		counts, err := countReplicas(ctx, cl, id)
		return fmt.Sprint(err), counts[id] > 0
	})
}

func (f failing) waitPlaced(t *testing.T, brokers int) {
	waitFor(t, 3*patience, fmt.Sprint("the data to be on ", brokers, " brokers"), func(ctx context.Context) (string, bool) {
		kc, err := f.get(ctx)
		if err != nil {
			return err.Error(), false
		}
		placed := conditionOf(kc, v1beta1.ConditionDataPlaced)
		isPlaced := placed.Status == "True" && placed.ObservedGeneration == kc.Generation
		return describe(kc), isReady(kc) && isPlaced && len(kc.Status.Nodes) == len(ordersControllers)+brokers
	})
}

// restartEach lets Koperator restart one node after another, and checks the connections to all other brokers.
func (f failing) restartEach(t *testing.T, round int) {
	for _, id := range slices.Concat(ordersControllers, ordersBrokers) {
		idle, pod := f.holdConnections(t), f.pod(t, id)
		f.replacePods(t, func() {
			mustKubectl(t, "annotate", "pod", "-n", f.namespace, pod.Name, fmt.Sprint(v1beta1.AnnotationRestart, "=", round))
		}, id)
		f.waitReady(t, 3*patience)
		idle.requireOpen(t, id)
	}
}
