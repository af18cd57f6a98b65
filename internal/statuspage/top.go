package statuspage

import (
	"cmp"
	"context"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/top"
)

const (
	// samplerAge is how old a sample may be for rates that are still current.
	samplerAge = 2 * time.Minute
	topRows    = 5
)

// samplerOf keeps a cluster's last sample while somebody watches it.
func (p *Page) samplerOf(kc *v1beta1.KafkaCluster) *top.Sampler {
	sampler := &top.Sampler{Secrets: p.Secrets, Dialer: p.Dialer, Clock: p.Clock}
	if known, ok := p.surveys.samplers.Get(kc.UID); ok {
		sampler = known.(*top.Sampler)
	}
	p.surveys.samplers.Add(kc.UID, sampler, samplerAge)
	return sampler
}

// readTop needs a visitor who may see every team.
func (v *visit) readTop(ctx context.Context, kc *v1beta1.KafkaCluster, sample top.Sample) top.Report {
	if sample.Topics == nil {
		return top.Report{}
	}
	notShown := func(err error) top.Report { return top.Report{Notes: []string{"Not shown: " + err.Error()}} }
	if err := v.maySeeEveryTeam(ctx, kc); err != nil {
		return notShown(err)
	}
	owners, err := reconcile.OwnersOf(ctx, v.page.Reader, kc)
	if err != nil {
		return notShown(err)
	}
	return top.ReportOn(kc, owners, sample, top.Options{Limit: topRows})
}

func (v *visit) maySeeEveryTeam(ctx context.Context, kc *v1beta1.KafkaCluster) error {
	var namespace string
	if len(kc.Spec.AllowedNamespaces) == 0 {
		namespace = kc.Namespace
	}
	return cmp.Or(v.may(ctx, "list", "kafkatopics", namespace, ""), v.may(ctx, "list", "kafkausers", namespace, ""))
}
