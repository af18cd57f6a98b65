//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

const (
	// A sick broker stalls for stallTime, and then works for breathTime.
	stallTime, breathTime = 2700 * time.Millisecond, 300 * time.Millisecond
	// reliefTime is the target for naming a slow broker, and for the clients to recover after its stop.
	reliefTime = 30 * time.Second
	sickBroker = int32(101)
)

// sick is a busy cluster with three controllers and a Prometheus.
type sick struct{ *busy }

// TestSlowBroker takes a slow broker out of service, by hand and by an alert, and then a zone.
func TestSlowBroker(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := busySpec(t)
		kc.Spec.NodeGroups[0].IDs = ordersControllers
		kc.Spec.Failover = &v1beta1.Failover{}
		monitor(t, kc, 1)
		s := sick{beginBusy(t, kc)}
		return s.testCluster.series(
			story{"PausedProcessByHand", func(t *testing.T) { s.relieve(t, s.pauseProcess(t), s.stopByHand) }},
			story{"StallingDiskByHand", func(t *testing.T) { s.relieve(t, s.stallDisk(t), s.stopByHand) }},
			story{"PausedProcessByAlert", func(t *testing.T) { s.relieve(t, s.pauseProcess(t), s.stopByAlert) }},
			story{"StallingDiskByAlert", func(t *testing.T) { s.relieve(t, s.stallDisk(t), s.stopByAlert) }},
			story{"ZoneStopsDuringARebalance", s.zoneStopsDuringARebalance},
		).endingWith(s.clients.leave)
	})
}

func (s sick) pauseProcess(t *testing.T) (stall func()) {
	pids, err := processesOf(s.pod(t, sickBroker), "kafka", "kafka.Kafka")
	if err != nil || len(pids) != 1 {
		t.Fatalf("finding the broker's process: %v, %v", pids, err)
	}
	return func() {
		_ = syscall.Kill(pids[0], syscall.SIGSTOP) // it is gone after the stop
		time.Sleep(stallTime)
		_ = syscall.Kill(pids[0], syscall.SIGCONT)
	}
}

// stallDisk uses no context, because a cancelled script would leave the file system frozen.
func (s sick) stallDisk(t *testing.T) (stall func()) {
	script := fmt.Sprintf("fsfreeze --freeze .; sleep %.1f; fsfreeze --unfreeze .", stallTime.Seconds())
	command := s.commandOnVolume(t, cluster.ClaimName(s.name, sickBroker, dataVolume), script)
	return func() {
		if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Errorf("freezing the volume: %v: %s", err, out)
		}
	}
}

// repeat stalls again and again, until cure is called.
func repeat(t *testing.T, stall func()) (cure func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var stalling sync.WaitGroup
	stalling.Go(func() {
		for ctx.Err() == nil {
			stall()
			time.Sleep(breathTime)
		}
	})
	return func() { cancel(); stalling.Wait() }
}

// relieve keeps the broker sick until it has been out of service for a while.
func (s sick) relieve(t *testing.T, stall func(), stop func(t *testing.T, message string) (at time.Time)) {
	healthy := s.measure(t, 2*reliefTime) // a new broker is not judged at once
	cure := repeat(t, stall)
	defer cure()
	began := time.Now()
	message := s.waitMessage(t, 2*reliefTime, fmt.Sprintf("broker %d: it is slow", sickBroker))
	named := time.Since(began)
	stoppedAt := stop(t, message)
	suffering := s.clients.percentile99(period{began, stoppedAt})
	time.Sleep(time.Until(stoppedAt.Add(reliefTime)))
	relieved := s.measure(t, reliefTime)
	logSpeed(t, "named after %s (target: 30 s); the 99th percentile was %s when healthy, %s when slow, and %s from 30 s after the stop; the last wait of a second began %s after it",
		seconds(named), healthy, suffering, relieved, seconds(s.clients.lastWaitOver(time.Second).Sub(stoppedAt)))
	if suffering < stallTime/2 || relieved > suffering/2 {
		t.Error("want clients that suffer, and are relieved")
	}
	s.waitMessage(t, patience, fmt.Sprintf("broker %d is stopped by", sickBroker))
	s.waitStopped(t, sickBroker)
	cure()
	s.startNodes(t, fmt.Sprint(sickBroker))
}

// measure returns the producers' 99th percentile for the coming time.
func (s sick) measure(t *testing.T, length time.Duration) time.Duration {
	from := time.Now()
	time.Sleep(length)
	for _, stream := range s.clients.streams {
		waitForPending(t, stream.traffic)
	}
	return s.clients.percentile99(period{from, from.Add(length)})
}

// stopByHand runs the command in the message.
func (s sick) stopByHand(t *testing.T, message string) time.Time {
	_, command, found := strings.Cut(message, "run kubectl koperator ")
	if !found {
		t.Fatalf("no command in %q", message)
	}
	at := time.Now()
	t.Log(plugin(t, append(strings.Fields(command), "--yes")...))
	return at
}

func (s sick) stopByAlert(t *testing.T, _ string) time.Time {
	s.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Alerts = &v1beta1.Alerts{StopBroker: &v1beta1.StopBrokerLimits{}, Cooldown: &metav1.Duration{}}
	})
	s.waitAdjustment(t, "KafkaBrokerSlow InEffect")
	return time.Now()
}

func (s sick) waitStopped(t *testing.T, ids ...int32) {
	s.clients.waitWritable(t, patience, fmt.Sprint("nodes ", ids, " to be stopped"), func(context.Context) (string, bool) {
		kc, pods := s.mustGet(t), s.podList(t)
		isLeft := func(id int32) bool {
			return pods[id] != nil || cluster.StatusOf(&kc.Status, id).Phase != v1beta1.NodeStopped
		}
		return describe(kc), !slices.ContainsFunc(ids, isLeft)
	})
}

func (s sick) startNodes(t *testing.T, which ...string) {
	t.Log(plugin(t, append([]string{"start", s.name, "--namespace", s.namespace}, which...)...))
	s.requireLeadersBack(t, "a stop")
}

func (s sick) zoneStopsDuringARebalance(t *testing.T) {
	watch := s.watchOperations(t)
	s.addBrokers(t, []int32{103})
	watch.wait(t, patienceOfStart, v1beta1.AddBrokers, "to execute", func(op *v1beta1.CruiseControlOperation) bool {
		return op.Status.Phase == v1beta1.OperationExecuting
	})
	s.waitForReceiver(t)
	zone, ids, controller := s.zoneOf(t, 103)
	t.Log(plugin(t, "stop", s.name, fmt.Sprint(controller), "--rack", zone, "--namespace", s.namespace, "--yes"))
	s.waitStopped(t, ids...)
	watch.wait(t, patience, v1beta1.AddBrokers, "to give way", func(op *v1beta1.CruiseControlOperation) bool {
		return op.Status.Summary != nil && strings.Contains(op.Status.Summary.Message, "which is stopped by")
	})
	t.Log(plugin(t, "status", s.name, "--namespace", s.namespace))

	withoutProgram(t, cruiseControlManager, func() { withoutManager(t, func() {}) })
	waitTopic(t, s.createTopic(t, "while-stopped", v1beta1.KafkaTopicSpec{Partitions: 3}), patience)
	s.waitStopped(t, ids...)

	t.Log(plugin(t, "start", s.name, fmt.Sprint(controller), "--rack", zone, "--namespace", s.namespace))
	s.finish(t, watch, v1beta1.AddBrokers)
}

// zoneOf returns a broker's zone, all nodes in it, and its controller.
func (s sick) zoneOf(t *testing.T, broker int32) (zone string, ids []int32, controller int32) {
	worker := s.pod(t, broker).Spec.NodeName
	for id, pod := range s.podList(t) {
		if pod.Spec.NodeName != worker {
			continue
		}
		if ids = append(ids, id); slices.Contains(ordersControllers, id) {
			controller = id
		}
	}
	zone = mustKubectl(t, "get", "node", worker, "-o=jsonpath={.metadata.labels."+strings.ReplaceAll(corev1.LabelTopologyZone, ".", `\.`)+"}")
	return zone, ids, controller
}

func (cu *customers) eachWait(visit func(period)) {
	for _, s := range cu.streams {
		s.mu.Lock()
		for _, wait := range s.waits {
			visit(wait)
		}
		s.mu.Unlock()
	}
}

// percentile99 covers the acknowledged records that were sent in a period.
func (cu *customers) percentile99(sent period) time.Duration {
	waits := []time.Duration{0}
	cu.eachWait(func(wait period) {
		if sent.contains(wait.from) {
			waits = append(waits, wait.length())
		}
	})
	slices.Sort(waits)
	return waits[len(waits)*99/100].Round(time.Millisecond)
}

func (cu *customers) lastWaitOver(limit time.Duration) (sent time.Time) {
	cu.eachWait(func(wait period) {
		if wait.length() > limit && wait.from.After(sent) {
			sent = wait.from
		}
	})
	return sent
}
