package consumerlag

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/lag"
	"koperator.dev/koperator/internal/reconcile"
)

const defaultMaxSeries = 50_000

// gauge shares its labels with others, which a constant metric would copy.
type gauge struct {
	desc   *prometheus.Desc
	labels []*dto.LabelPair
	value  float64
}

func (g *gauge) Desc() *prometheus.Desc { return g.desc }

func (g *gauge) Write(out *dto.Metric) error {
	out.Label, out.Gauge = g.labels, &dto.Gauge{Value: &g.value}
	return nil
}

type label struct{ name, value string }

// gauges builds the series of one cluster.
type gauges struct {
	// own are the labels of Koperator's metrics, and exporter those of Kafka Exporter's.
	own, exporter []label
	pairs         map[label]*dto.LabelPair
	all           []gauge
}

func newGauges(kc *v1beta1.KafkaCluster) *gauges {
	g := &gauges{
		own:      []label{{"namespace", kc.Namespace}, {"name", kc.Name}},
		exporter: []label{{"namespace", kc.Namespace}, {"kafka_cr", kc.Name}},
		pairs:    map[label]*dto.LabelPair{},
	}
	for name, value := range ptr.Deref(kc.Spec.ConsumerLag, v1beta1.ConsumerLag{}).Labels {
		g.exporter = append(g.exporter, label{name, string(value)})
	}
	return g
}

// add leaves out empty labels.
func (g *gauges) add(metric lag.Metric, value float64, common []label, more ...label) {
	pairs := make([]*dto.LabelPair, 0, len(common)+len(more))
	for _, l := range slices.Concat(common, more) {
		if l.value == "" {
			continue
		}
		if g.pairs[l] == nil {
			g.pairs[l] = &dto.LabelPair{Name: new(l.name), Value: new(l.value)}
		}
		pairs = append(pairs, g.pairs[l])
	}
	slices.SortFunc(pairs, func(a, b *dto.LabelPair) int { return cmp.Compare(a.GetName(), b.GetName()) })
	g.all = append(g.all, gauge{descriptions[metric], pairs, value})
}

func (g *gauges) addSeries(s lag.Series) {
	if s.Metric.IsOwn() {
		g.add(s.Metric, s.Value, g.own, label{"group", s.Group}, label{"topic", s.Topic})
		return
	}
	partition := label{name: "partition"}
	if s.Partition != lag.Whole {
		partition.value = strconv.Itoa(int(s.Partition))
	}
	g.add(s.Metric, s.Value, g.exporter, label{"consumergroup", s.Group}, label{"topic", s.Topic}, partition)
}

// measureDetails returns the series of spec.consumerLag, and whether Kafka has answered for all of them. Without that section, it looks
// only at the groups and topics that lag, and returns only Koperator's own series.
func (r *Reconciler) measureDetails(ctx context.Context, kc *v1beta1.KafkaCluster, admin kafka.Admin, lags []kafka.Lag) measurement {
	chosen := lag.SelectLagging(lags)
	if cluster.LagDetails(kc) != nil {
		var err error
		if chosen, err = lag.Select(kc.Spec.ConsumerLag); err != nil { // the status has a warning
			return measurement{}
		}
	}
	if chosen.IsEmpty() {
		return measurement{isComplete: true}
	}
	ctx, cancel := context.WithTimeout(ctx, interval)
	defer cancel()
	s := &survey{admin: admin, Facts: lag.Facts{Now: r.now()}}
	s.previous.Topics = r.last(client.ObjectKeyFromObject(kc)).topics
	s.read(ctx, chosen)
	reconcile.LogOutcome(ctx, "measuring consumer lag per partition", s.err)
	if s.Topics == nil {
		return measurement{}
	}
	return measurement{details: s.gauges(kc), topics: s.Topics, isComplete: s.err == nil, surveyed: s.Now, warning: s.Warning()}
}

func (s *survey) gauges(kc *v1beta1.KafkaCluster) []gauge {
	g := newGauges(kc)
	if cluster.LagDetails(kc) == nil {
		s.ExportTotals(func(series lag.Series) {
			if series.Metric.IsOwn() {
				g.addSeries(series)
			}
		})
		return g.all
	}
	g.add(brokers, float64(len(s.brokers)), g.exporter)
	for _, id := range s.brokers {
		address := cluster.Address{Host: cluster.NodeHost(kc, id), Port: cluster.ReplicationPort}
		g.add(brokerInfo, 1, g.exporter, label{"id", fmt.Sprint(id)}, label{"address", address.String()})
	}
	overLimit := s.Export(int(cmp.Or(kc.Spec.ConsumerLag.MaxSeries, defaultMaxSeries)), g.addSeries)
	g.add(omitted, float64(overLimit), g.own)
	return g.all
}

// Details collects the series of spec.consumerLag. It describes none, because their labels differ by cluster.
func (r *Reconciler) Details() prometheus.Collector { return detailsCollector{r} }

type detailsCollector struct{ reconciler *Reconciler }

func (detailsCollector) Describe(chan<- *prometheus.Desc) {}

func (c detailsCollector) Collect(out chan<- prometheus.Metric) {
	for _, value := range c.reconciler.measurements.Range {
		details := value.(measurement).details
		for i := range details {
			out <- &details[i]
		}
	}
}
