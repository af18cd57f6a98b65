//go:build e2e && full

package e2e

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// realCruiseControl is empty if the mock plays its part, which reads no reports.
var realCruiseControl = os.Getenv("REAL_CRUISE_CONTROL_IMAGE")

// loadTolerance is how far a reported load may be from the brokers' own counters.
const loadTolerance = 0.2

// TestBuiltInReporter adds Cruise Control to a busy cluster on the default Kafka.
func TestBuiltInReporter(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		b := newBusy(t, func(spec *v1beta1.KafkaClusterSpec) {
			spec.Metrics, spec.RackAwareness = &v1beta1.Metrics{}, noRacks()
			spec.JVM.Heap = new(resource.MustParse("256Mi")) // with room for the exporter
		})
		b.addCruiseControl(t)
		stories := []story{{"ReportsAgreeWithTheCounters", b.reportsAgree}}
		if realCruiseControl != "" {
			stories = append(stories,
				story{"ItsLoadAgreesWithTheCounters", b.cruiseControlAgrees},
				story{"BrokerIsReplaced", b.replaceBroker},
				story{"ApprovalSurvivesTraffic", b.approveLate},
			)
		}
		return b.testCluster.series(stories...).endingWith(b.clients.leave)
	})
}

func (b *busy) addCruiseControl(t *testing.T) {
	before := b.lives(t)
	b.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rebalancing.ReplicationThrottle.Set(4 * busyThrottle)
		spec.CruiseControl = &v1beta1.CruiseControl{
			Image: cmp.Or(realCruiseControl, settings.cruiseControl), ImagePullPolicy: corev1.PullIfNotPresent,
			Config: v1beta1.Config{"metric.sampling.interval.ms": "10000", "partition.metrics.window.ms": "20000", "broker.metrics.window.ms": "20000"},
			Resources: &corev1.ResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("20m"), corev1.ResourceMemory: resource.MustParse("64Mi")},
				Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")},
			},
		}
	})
	b.waitCondition(t, v1beta1.ConditionCruiseControlReady, patienceOfStart)
	b.waitReady(t, patience)
	b.requireSameLives(t, before)
}

// reportsAgree reads the reports about the time in which the brokers' counters were watched. The first one is about the time before,
// in which the topics may have been created.
func (b *busy) reportsAgree(t *testing.T) {
	began := time.Now()
	in, out := b.countTraffic(t)
	reports := b.brokerReportsSince(t, began)
	const bytesIn, bytesOut, cpuUse, replicationIn, replicationOut = 0, 1, 5, 6, 7
	var gotIn, gotOut byteRates
	for _, id := range b.brokerIDs(t) {
		of := reports[id]
		for kind := range of {
			of[kind] = of[kind][1:]
		}
		gotIn = append(gotIn, (of[bytesIn].mean()+of[replicationIn].mean())/1024)
		gotOut = append(gotOut, (of[bytesOut].mean()+of[replicationOut].mean())/1024)
		if of[cpuUse].mean() <= 0 {
			t.Errorf("broker %d is reported with the CPU use %v", id, of[cpuUse])
		}
	}
	requireNear(t, "reported bytes in", gotIn, in)
	requireNear(t, "reported bytes out", gotOut, out)
}

// brokerReportsSince returns the values of the records about whole brokers, by broker and type.
func (b *busy) brokerReportsSince(t *testing.T, since time.Time) map[int32]map[byte]byteRates {
	t.Helper()
	consumer := b.dial(t, kgo.ConsumeTopics(cluster.MetricsTopic), kgo.ConsumeResetOffset(kgo.NewOffset().AfterMilli(since.UnixMilli())))
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	reports := map[int32]map[byte]byteRates{}
	for until, newest := time.Now(), since; newest.Before(until); {
		fetches := consumer.PollFetches(ctx)
		succeed(t, fetches.Err())
		for record := range fetches.RecordsAll() {
			newest = record.Timestamp
			if class := record.Value[0]; class != 0 {
				continue
			}
			kind, id := record.Value[2], int32(binary.BigEndian.Uint32(record.Value[11:]))
			if reports[id] == nil {
				reports[id] = map[byte]byteRates{}
			}
			reports[id][kind] = append(reports[id][kind], math.Float64frombits(binary.BigEndian.Uint64(record.Value[15:])))
		}
	}
	return reports
}

func requireNear(t *testing.T, what string, got, counted byteRates) {
	t.Helper()
	logSpeed(t, "%s: %.0f KiB/s, and the brokers count %.0f", what, got, counted)
	if !slices.EqualFunc(got, counted, func(a, b float64) bool { return math.Abs(a/b-1) <= loadTolerance }) {
		t.Errorf("%s differ by more than %.0f%%", what, 100*loadTolerance)
	}
}

// loadOfBroker is an entry of Cruise Control's GET load, in KiB/s.
type loadOfBroker struct {
	Broker                                      int32
	LeaderNwInRate, FollowerNwInRate, NwOutRate float64
	CPU                                         float64 `json:"CpuPct"`
}

func (b *busy) cruiseControlAgrees(t *testing.T) {
	in, out := b.countTraffic(t)
	loads := b.askForLoad(t)
	t.Logf("Cruise Control's load: %+v", loads)
	var gotIn, gotOut byteRates
	for _, load := range loads {
		gotIn, gotOut = append(gotIn, load.LeaderNwInRate+load.FollowerNwInRate), append(gotOut, load.NwOutRate)
	}
	requireNear(t, "Cruise Control's bytes in", gotIn, in)
	requireNear(t, "Cruise Control's bytes out", gotOut, out)
}

// askForLoad connects from cruisecontrol-manager's network, which the NetworkPolicy admits.
func (b *busy) askForLoad(t *testing.T) []loadOfBroker {
	t.Helper()
	manager, err := leaderOf(t.Context(), cruiseControlManager)
	succeed(t, err)
	secret := &corev1.Secret{}
	succeed(t, kube.Get(t.Context(), client.ObjectKey{Namespace: b.namespace, Name: cluster.CruiseControlAPISecretName(b.name)}, secret))
	address := podAddress((&standIn{testCluster: b.testCluster}).mustPod(t), cruiseControlPort)
	var load struct{ Brokers []loadOfBroker }
	waitFor(t, time.Minute, "Cruise Control's load", func(ctx context.Context) (string, bool) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+address+"/kafkacruisecontrol/load?json=true", http.NoBody)
		succeed(t, err)
		request.SetBasicAuth(string(secret.Data[corev1.BasicAuthUsernameKey]), string(secret.Data[corev1.BasicAuthPasswordKey]))
		answer, err := httpClientIn(processOf(t, manager), &tls.Config{InsecureSkipVerify: true}).Do(request)
		if err != nil {
			return err.Error(), false
		}
		defer answer.Body.Close()
		err = json.NewDecoder(answer.Body).Decode(&load)
		return fmt.Sprint(answer.Status, err), len(load.Brokers) > 0
	})
	slices.SortFunc(load.Brokers, func(a, b loadOfBroker) int { return cmp.Compare(a.Broker, b.Broker) })
	return load.Brokers
}

func (b *busy) replaceBroker(t *testing.T) {
	watch := b.watchOperations(t)
	b.addBrokers(t, []int32{103})
	if op := b.finish(t, watch, v1beta1.AddBrokers); op.Status.Engine != v1beta1.EngineCruiseControl || b.replicasOn(t, 103)[103] == 0 {
		t.Errorf("the engine %s has put %d replicas on broker 103", op.Status.Engine, b.replicasOn(t, 103)[103])
	}
	b.removeBrokers(t, 101)
	b.finish(t, watch, v1beta1.RemoveBrokers)
}

// approveLate lets Cruise Control replace all its windows between the proposal and the approval.
func (b *busy) approveLate(t *testing.T) {
	const name, topic, partitions = "even-out", "one-sided", 18
	first := b.brokerIDs(t)[0]
	createTopic(t, b.kafka, topic, slices.Repeat([][]int32{{first}}, partitions)...)
	b.fill(t, topic, partitions)
	s := &stream{traffic: newTraffic(t, topic), isIdempotent: true}
	s.padding, s.deliveryTimeout = make([]byte, 1<<10), javaDeliveryTimeout
	b.clients.begin(t, s, time.Second/5, kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	b.clients.streams = append(b.clients.streams, s)
	time.Sleep(time.Minute) // until its windows have the new topic

	watch := b.watchOperations(t)
	b.applyRebalance(t, name, "")
	proposed := watch.waitPhase(t, patience, name, v1beta1.OperationAwaitingApproval)
	b.requireProposal(t, proposed)
	time.Sleep(2 * time.Minute)
	b.applyRebalance(t, name, proposed.Status.Proposal.Hash)
	done := b.finish(t, watch, v1beta1.Rebalance)
	t.Logf("approved %s, and executed %s", proposed.Status.Proposal.Hash, done.Status.Task.ExecutedProposal)
}
