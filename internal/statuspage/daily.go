package statuspage

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// This file has the backups and the lag, which the page shares with the plugin's status.

// Backups describes each backup of a cluster in one line.
func Backups(kc *v1beta1.KafkaCluster, all []v1beta1.KafkaBackup, now time.Time) (lines []string) {
	for _, b := range all {
		if b.Spec.ClusterRef.Name != kc.Name {
			continue
		}
		line := fmt.Sprintf("backup %s: no checkpoint yet", b.Name)
		if until := b.Status.RecoverableUntil; until != nil {
			line = fmt.Sprintf("backup %s: last checkpoint %s ago", b.Name, duration.HumanDuration(max(0, now.Sub(until.Time))))
		}
		ready := meta.FindStatusCondition(b.Status.Conditions, v1beta1.ConditionReady)
		if ready != nil && ready.Status != metav1.ConditionTrue {
			line += ", not ready"
		}
		if ready != nil && ready.Message != "" {
			line += ": " + ready.Message
		}
		lines = append(lines, line)
	}
	return lines
}

// Lagging returns the lags above zero, the largest first.
func Lagging(all []kafka.Lag) []kafka.Lag {
	lags := slices.DeleteFunc(slices.Clone(all), func(l kafka.Lag) bool { return l.Records == 0 })
	slices.SortFunc(lags, func(a, b kafka.Lag) int {
		return cmp.Or(cmp.Compare(b.Records, a.Records), strings.Compare(a.Group, b.Group), strings.Compare(a.Topic, b.Topic))
	})
	return lags
}

func (v *visit) readBackups(ctx context.Context, kc *v1beta1.KafkaCluster) Excerpt[string] {
	list := &v1beta1.KafkaBackupList{}
	if err := cmp.Or(v.may(ctx, "list", "kafkabackups", kc.Namespace, ""), v.page.Reader.List(ctx, list, client.InNamespace(kc.Namespace))); err != nil {
		return Excerpt[string]{Err: err}
	}
	return excerpt(Backups(kc, list.Items, v.Now))
}

func (v *visit) readLags(ctx context.Context, kc *v1beta1.KafkaCluster, s *survey) Excerpt[kafka.Lag] {
	if err := v.maySeeEveryTeam(ctx, kc); err != nil {
		return Excerpt[kafka.Lag]{Err: err}
	}
	if !s.IsKnown {
		return Excerpt[kafka.Lag]{Err: s.Err}
	}
	return s.lags
}
