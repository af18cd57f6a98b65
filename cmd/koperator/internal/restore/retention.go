package restore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/plan"
	"koperator.dev/koperator/internal/kafka"
)

// ended returns the state after the running restore, with the topics that it holds.
func (s state) ended() state {
	a := s.Running
	if s.Running = nil; a == nil || len(a.Held) == 0 {
		return s
	}
	held := map[string]string{}
	maps.Copy(held, s.Held)
	maps.Copy(held, a.Held)
	s.Held, s.HoldsAll = held, s.HoldsAll || a.Topic == ""
	return s
}

// annotateHeld tells broker-manager which topics are held. A whole cluster's names may not fit into an annotation.
func (r *Restore) annotateHeld(ctx context.Context) error {
	var value *string
	switch s := r.state.ended(); {
	case len(s.Held) == 0:
	case s.HoldsAll:
		value = new("*")
	default:
		value = new(strings.Join(slices.Sorted(maps.Keys(s.Held)), " "))
	}
	return r.annotate(ctx, v1beta1.AnnotationRetentionHeld, value)
}

// ReleaseRetention gives the restored topics their retention back, except where it has been changed since.
func (r *Restore) ReleaseRetention(ctx context.Context) error {
	if err := r.load(ctx); err != nil {
		return err
	}
	if r.state.Running != nil {
		return errors.New("a restore is unfinished: resume it, or end it with --abandon")
	}
	if len(r.state.Held) == 0 {
		r.Say("No topic's retention is held.")
		if r.DryRun {
			return nil
		}
		return r.annotateHeld(ctx)
	}
	if ok, err := r.Ask(fmt.Sprintf("%d restored topics get their retention back. Kafka will then delete the records that are older.", len(r.state.Held))); !ok {
		return err
	}
	if err := r.withKafka(ctx, r.release); err != nil {
		return fmt.Errorf("releasing retention: %w", err)
	}
	r.state.Held, r.state.HoldsAll = nil, false
	if err := r.annotateHeld(ctx); err != nil {
		return err
	}
	r.Say("Retention applies again.")
	return r.save(ctx)
}

func (r *Restore) release(ctx context.Context, admin kafka.Admin) error {
	configs, err := admin.TopicConfigs(ctx, slices.Collect(maps.Keys(r.state.Held)))
	if err != nil {
		return err
	}
	changes := map[string]kafka.ConfigChange{}
	for topic, original := range r.state.Held {
		if configs[topic][format.RetentionMs] == plan.Unlimited {
			changes[topic] = changeTo(map[string]string{format.RetentionMs: original})
		}
	}
	return admin.AlterTopicConfigs(ctx, changes)
}

// changeTo removes the properties with an empty value, and sets the others.
func changeTo(values map[string]string) kafka.ConfigChange {
	change := kafka.ConfigChange{Set: map[string]string{}}
	for key, value := range values {
		if value == "" {
			change.Remove = append(change.Remove, key)
			continue
		}
		change.Set[key] = value
	}
	return change
}
