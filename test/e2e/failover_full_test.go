//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// kafkasSession is how long Kafka alone takes to fence a broker.
const kafkasSession = 9 * time.Second

// TestFailover has each failure once, and fails if clients wait as long as without spec.failover.
func TestFailover(t *testing.T) {
	f := startFailing(t)
	f.setFailover(t, true)
	clients := f.startWatchedClients(t, "with")
	for _, failure := range f.failures() {
		t.Run(failure.name, func(t *testing.T) {
			fencings := f.fencings(t)
			result := failure.run(t, clients)
			t.Log(result)
			if result.waits[javaClient] > failure.limit || result.healthyFenced > 0 {
				t.Errorf("want at most %s for Java, and no healthy broker fenced", failure.limit)
			}
			if now := f.fencings(t); len(now) != len(fencings)+1 {
				t.Errorf("the fencings were %q, and are %q", fencings, now)
			}
		})
	}
	// Leaders that return fill the logs. That can come 30 s after Ready, if a broker has sent its ISR change to the dead controller.
	clients.settle(t)
	clients.end(t)
	f.requireQuietLogs(t)
	f.setFailover(t, false)
}

// TestFailoverTimes is the benchmark behind docs/failover.md. It fails only if a record is refused or lost.
func TestFailoverTimes(t *testing.T) {
	const rounds = 5
	f := startFailing(t)
	for _, mode := range []string{"with", "without"} {
		t.Run(mode, func(t *testing.T) {
			f.setFailover(t, mode == "with")
			clients := f.startWatchedClients(t, mode)
			for _, failure := range f.failures() {
				t.Run(failure.name, func(t *testing.T) {
					for range rounds {
						logSpeed(t, "%s %s failover: %s", failure.name, mode, failure.run(t, clients))
					}
				})
			}
			clients.end(t)
		})
	}
}

// failing is a cluster with a controller and a broker on each worker node, and one proxy, which no failure hits.
type failing struct{ *shop }

const proxyZone = "zone-a"

func startFailing(t *testing.T) failing {
	needLocalCluster(t)
	kc := newCluster("failing", newNamespace(t), ordersControllers, ordersBrokers)
	// With the policy Cluster, a third of all connections would pass through the worker node that dies.
	external := &v1beta1.ExternalAccess{Domain: "failing.example.com", Service: &v1beta1.ExternalService{ExternalTrafficPolicy: "Local"}}
	kc.Spec.Listeners = append(kc.Spec.Listeners, v1beta1.Listener{Name: sniListener, Port: sniPort, External: external})
	kc.Spec.Envoy = &v1beta1.Envoy{
		Image: settings.envoyImage, ImagePullPolicy: corev1.PullIfNotPresent, Replicas: new(int32(1)),
		PodTemplate: &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"spec": {"nodeSelector": {%q: %q}}}`, corev1.LabelTopologyZone, proxyZone)},
	}
	kc.Spec.Rebalancing = &v1beta1.Automation{}
	f := failing{&shop{start(t, kc)}}
	t.Cleanup(f.undoFaults)
	return f
}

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

type failure struct {
	name  string
	limit time.Duration
	run   func(*testing.T, *watchedClients) outcomeOfFailure
}

func (f failing) failures() []failure {
	return []failure{
		{"Crash", kafkasSession / 2, f.crash},
		{"PowerCut", kafkasSession, func(t *testing.T, c *watchedClients) outcomeOfFailure { return f.cutPower(t, c, false) }},
		{"PowerCutOfTheActiveController", 25 * time.Second, func(t *testing.T, c *watchedClients) outcomeOfFailure { return f.cutPower(t, c, true) }},
	}
}

type outcomeOfFailure struct {
	// waits are the longest of each client.
	waits map[string]time.Duration
	// message is the time until MESSAGE names the failure, or zero if the leading manager has died too.
	message       time.Duration
	healthyFenced int
	cpu           string
}

func (o outcomeOfFailure) String() string {
	var parts []string
	for _, client := range sorted(o.waits) {
		parts = append(parts, fmt.Sprintf("%s %.1f s", client, o.waits[client].Seconds()))
	}
	return fmt.Sprintf("%s; MESSAGE %.1f s; %d healthy brokers fenced; %s until then", strings.Join(parts, ", "), o.message.Seconds(), o.healthyFenced, o.cpu)
}

func (f failing) crash(t *testing.T, clients *watchedClients) outcomeOfFailure {
	const victim = 101
	clients.settle(t)
	began := time.Now()
	killProcess(t, f.pod(t, victim), "kafka", "kafka.Kafka")
	return f.observe(t, clients, began, victim, true)
}

func (f failing) cutPower(t *testing.T, clients *watchedClients, withController bool) outcomeOfFailure {
	node := f.chooseNode(t, withController)
	victim := ordersBrokers[slices.IndexFunc(ordersBrokers, func(id int32) bool { return f.pod(t, id).Spec.NodeName == node })]
	clients.settle(t)
	manager, err := managerPod(t.Context())
	succeed(t, err)
	began := time.Now()
	f.killNode(t, node)
	result := f.observe(t, clients, began, victim, manager.Spec.NodeName != node)
	fault(t, "heal-node", node)
	return result
}

// chooseNode restarts the active controller until it is on a suitable worker node.
func (f failing) chooseNode(t *testing.T, withController bool) string {
	spared := machineIn(t, proxyZone)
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

func (f failing) observe(t *testing.T, clients *watchedClients, began time.Time, victim int32, hasManager bool) (result outcomeOfFailure) {
	for hasManager && time.Since(began) < time.Minute {
		if message := f.mustGet(t).Status.Summary.Message; message != "" {
			result.message = time.Since(began)
			t.Log("MESSAGE:", message)
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	// A healthy broker is fenced one session after the election.
	time.Sleep(time.Until(began.Add(2 * kafkasSession)))
	result.waits = clients.longestWaits(t)
	result.cpu = cpu.use(time.Since(began))
	result.healthyFenced = f.countSessionTimeouts(t, began, victim)
	return result
}

var sessionTimeout = regexp.MustCompile(`Fencing broker (\d+) `)

// countSessionTimeouts reads the logs of the controllers that are not on the victim's worker node.
func (f failing) countSessionTimeouts(t *testing.T, since time.Time, victim int32) (healthy int) {
	for _, id := range ordersControllers {
		pod := f.pod(t, id)
		if pod.Spec.NodeName == f.pod(t, victim).Spec.NodeName {
			continue
		}
		log := mustKubectl(t, "logs", "-n", f.namespace, pod.Name, "-c", "kafka", "--since-time", since.Format(time.RFC3339))
		for _, match := range sessionTimeout.FindAllStringSubmatch(log, -1) {
			t.Logf("controller %d has fenced broker %s after its session", id, match[1])
			if match[1] != fmt.Sprint(victim) {
				healthy++
			}
		}
	}
	return healthy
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

// TestFailoverDoesNoHarm keeps a healthy cluster in trouble for an hour, on an overloaded machine.
func TestFailoverDoesNoHarm(t *testing.T) {
	f := startFailing(t)
	f.setFailover(t, true)
	clients := f.startWatchedClients(t, "soak")
	f.requireNobodySlow(t)
	overload(t.Context())
	for round, began := 1, time.Now(); time.Since(began) < time.Hour && !t.Failed(); round++ {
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
		logSpeed(t, "round %d: the longest waits were %v", round, clients.longestWaits(t))
	}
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
		mustKubectl(t, "annotate", "pod", "-n", f.namespace, pod.Name, fmt.Sprint(v1beta1.AnnotationRestart, "=", round))
		waitFor(t, 3*patience, "the restart of "+pod.Name, func(context.Context) (string, bool) {
			now := f.podList(t)[id]
			return "it has not run again", now != nil && now.UID != pod.UID && podIsReady(now)
		})
		f.waitReady(t, 3*patience)
		idle.requireOpen(t, id)
	}
}
