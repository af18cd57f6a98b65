package kafkacluster

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/internaltopics"
	"koperator.dev/koperator/internal/kafka"
)

// Reasons of the condition InternalTopicsReplicated.
const (
	reasonRebalancingOff = "RebalancingOff"
	reasonAddingReplicas = "AddingReplicas"
)

// adjustInternalTopics sets the min.insync.replicas of internal topics while cruisecontrol-manager adds replicas to them, and afterwards.
func (s *scope) adjustInternalTopics(ctx context.Context) error {
	if s.kafkaCluster == nil {
		return nil
	}
	s.internalTopics = internaltopics.Of(s.cluster, s.kafkaCluster)
	stored, canGrow := s.originalMinISRs(), cluster.Engine(s.cluster) != ""
	if s.cluster.Spec.Paused || len(stored) == 0 && (!canGrow || !slices.ContainsFunc(s.internalTopics, internaltopics.Topic.LacksReplicas)) {
		return nil
	}
	var names []string
	for _, t := range s.internalTopics {
		names = append(names, t.Name)
	}
	configs, err := s.admin.TopicConfigs(ctx, names)
	if err != nil {
		return fmt.Errorf("reading the configuration of internal topics: %w", err)
	}
	plan := internaltopics.PlanMinISR(s.internalTopics, configs, stored, canGrow)
	if err := s.changeMinISRs(ctx, plan.Changes); err != nil {
		return err
	}
	return s.storeOriginalMinISRs(ctx, plan.Originals)
}

func (s *scope) changeMinISRs(ctx context.Context, changes map[string]kafka.ConfigChange) error {
	if len(changes) == 0 {
		return nil
	}
	if err := s.admin.AlterTopicConfigs(ctx, changes); err != nil {
		return fmt.Errorf("setting min.insync.replicas of internal topics: %w", err)
	}
	for _, topic := range slices.Sorted(maps.Keys(changes)) {
		value, isSet := changes[topic].Set[kafka.MinInSyncReplicas]
		if !isSet {
			value = "the cluster's default"
		}
		s.event(corev1.EventTypeNormal, "MinInSyncReplicasChanged", "Replicate", "set min.insync.replicas of %s to %s, because its replication factor changes", topic, value)
	}
	return nil
}

// originalMinISRs are stored on the controllers' PVCs, which live as long as the topics do.
func (s *scope) originalMinISRs() internaltopics.Originals {
	for _, m := range s.members {
		if !m.controller || m.foreign != "" {
			continue
		}
		for _, name := range m.claimed() {
			var stored internaltopics.Originals
			if text := m.claims[name].Annotations[v1beta1.AnnotationOriginalMinISR]; text != "" && json.Unmarshal([]byte(text), &stored) == nil {
				return stored
			}
		}
	}
	return nil
}

func (s *scope) storeOriginalMinISRs(ctx context.Context, originals internaltopics.Originals) error {
	if len(originals) == 0 {
		return s.noteOnControllers(ctx, v1beta1.AnnotationOriginalMinISR, "")
	}
	text, err := json.Marshal(originals)
	if err != nil {
		return fmt.Errorf("marshalling: %w", err)
	}
	return s.noteOnControllers(ctx, v1beta1.AnnotationOriginalMinISR, string(text))
}

// setInternalTopics keeps the condition InternalTopicsReplicated only while it is False, and leaves it alone while Kafka is unreachable.
func (s *scope) setInternalTopics(conditions *[]metav1.Condition) {
	if s.kafkaCluster == nil {
		return
	}
	var lacking, properties []string
	for _, t := range s.internalTopics {
		if t.LacksReplicas() {
			lacking = append(lacking, fmt.Sprintf("%s has replication factor %d instead of %d", t.Name, t.Fewest, t.Factor))
			properties = append(properties, fmt.Sprintf("%s: %d", t.Property, t.Fewest))
		}
	}
	if len(lacking) == 0 {
		meta.RemoveStatusCondition(conditions, v1beta1.ConditionInternalTopicsReplicated)
		return
	}
	reason, advice := reasonAddingReplicas, "a CruiseControlOperation adds the replicas once enough brokers run"+s.pauseNote()
	if cluster.Engine(s.cluster) == "" {
		reason, advice = reasonRebalancingOff, "add \"rebalancing: {}\" to the spec, and Koperator adds the replicas. To do without them, set "+strings.Join(properties, ", ")+" in spec.config"
	}
	s.setCondition(conditions, v1beta1.ConditionInternalTopicsReplicated, metav1.ConditionFalse, reason, strings.Join(lacking, ", ")+": "+advice)
}
