package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// Kafka's authorizer denies what no rule (ACL) allows. A new cluster has it from the start. One that an earlier version of Koperator has
// started without it gets it in steps, and no client is refused meanwhile:
//
//  1. The controllers restart with an authorizer that allows everything as long as there is no rule.
//  2. Rules are written that allow everybody everything. The brokers restart with the authorizer.
//  3. The controllers restart once more, and what no rule allows is denied everywhere.
//  4. A person finds out who still needs those rules, and approves that they are deleted.
//
// Each step follows from what the nodes run with. What they cannot tell is noted on the claims of the controllers, which live as long as
// the rules do.
const (
	authorizerAbsent   = "Absent"
	authorizerRules    = "RulesWritten"    // after step 2 has begun
	authorizerRuns     = "EverybodyMayAll" // after step 3 has begun
	authorizerEnforced = "Enforced"
)

// authorizerNotes are in their order.
var authorizerNotes = []string{authorizerAbsent, authorizerRules, authorizerRuns, authorizerEnforced}

// readAuthorizer finds out how far the authorizer is. Of several notes, the latest counts: its step had begun.
func (s *scope) readAuthorizer() {
	if !s.established {
		s.authorizer = authorizerEnforced
		return
	}
	for _, m := range s.members {
		for _, claim := range m.claims {
			note := claim.Annotations[v1beta1.AnnotationAuthorizer]
			if m.foreign == "" && slices.Index(authorizerNotes, note) > slices.Index(authorizerNotes, s.authorizer) {
				s.authorizer = note
			}
		}
	}
	if s.authorizer == "" && slices.ContainsFunc(s.members, (*member).isOpen) {
		s.authorizer = authorizerAbsent
	}
	if s.authorizer == "" || s.authorizer == authorizerAbsent && slices.ContainsFunc(s.members, (*member).isClosedController) {
		s.authorizer = authorizerEnforced // the notes are lost, and what is closed must not open again
	}
}

// isOpen tells whether a node is known to allow what no rule allows.
func (m *member) isOpen() bool {
	return m.config != nil && (!m.sets(desired.AuthorizerProperty) || m.sets(desired.OpenProperty))
}

// isClosedController tells whether a node is a controller that denies what no rule allows.
func (m *member) isClosedController() bool {
	return m.sets(desired.AuthorizerProperty) && !m.sets(desired.OpenProperty) && m.config.Labels[v1beta1.LabelController] == "true"
}

// authorizerOf is the authorizer that a node starts with.
func (s *scope) authorizerOf(m *member) desired.AuthorizerPhase {
	switch {
	case s.authorizer == authorizerEnforced || s.authorizer == authorizerRuns:
		return desired.AuthorizerEnforced
	case m.node.IsController():
		return desired.AuthorizerOpen
	case s.authorizer == authorizerRules:
		return desired.AuthorizerEnforced
	}
	return desired.AuthorizerAbsent
}

// authorize takes the next step towards an authorizer, and gives Cruise Control its rights.
func (s *scope) authorize(ctx context.Context) error {
	if s.kafkaCluster == nil || !s.established || s.cluster.Spec.Paused {
		return nil
	}
	next, err := s.nextAuthorizer(ctx)
	if err != nil {
		return err
	}
	if err := s.noteOnControllers(ctx, v1beta1.AnnotationAuthorizer, next); err != nil {
		return err
	}
	if s.authorizer == authorizerAbsent {
		return nil // a rule for Cruise Control would close topics to everybody else
	}
	return s.grantCruiseControl(ctx)
}

func (s *scope) nextAuthorizer(ctx context.Context) (string, error) {
	switch s.authorizer {
	case authorizerAbsent:
		if !s.allRun(func(m *member) bool { return !m.controller || m.sets(desired.AuthorizerProperty) }) {
			return s.authorizer, nil
		}
		if err := s.admin.CreateACLs(ctx, rulesForEverybody()); err != nil {
			return "", fmt.Errorf("allowing everybody everything: %w", err)
		}
		s.event(corev1.EventTypeNormal, "AuthorizerPrepared", "Authorize", "wrote rules that allow everybody everything, before brokers ask for rules")
		return authorizerRules, nil
	case authorizerRules:
		if s.allRun(func(m *member) bool { return m.sets(desired.AuthorizerProperty) }) {
			return authorizerRuns, nil
		}
	case authorizerRuns:
		isApproved := s.cluster.Spec.Authorization != nil && s.cluster.Spec.Authorization.RemoveTransitionRules
		if !isApproved || !s.allRun(func(m *member) bool { return !m.sets(desired.OpenProperty) }) {
			return s.authorizer, nil
		}
		if fresh, err := s.specIsAsSeen(ctx); err != nil || !fresh {
			return s.authorizer, err // this cannot be undone, and somebody may just have taken the approval back
		}
		if err := s.admin.DeleteACLs(ctx, rulesForEverybody()); err != nil {
			return "", fmt.Errorf("deleting the rules that allow everybody everything: %w", err)
		}
		s.event(corev1.EventTypeNormal, "AuthorizerEnforced", "Authorize", "deleted the rules that allowed everybody everything")
		return authorizerEnforced, nil
	}
	return s.authorizer, nil
}

// allRun tells whether something is true of every node that has a Pod, or that repair brings back as its ConfigMap says.
func (s *scope) allRun(with func(*member) bool) bool {
	return !slices.ContainsFunc(s.members, func(m *member) bool { return (m.pod != nil || m.config != nil && m.wantsPod()) && !with(m) })
}

// sets tells whether the server.properties that the node was started with sets a property.
func (m *member) sets(property string) bool {
	return m.config != nil && desired.HasProperty(m.config.Data, property)
}

// rulesForEverybody allow everybody everything.
func rulesForEverybody() []kafka.ACL {
	var rules []kafka.ACL
	for _, resource := range []kmsg.ACLResourceType{
		kmsg.ACLResourceTypeCluster, kmsg.ACLResourceTypeTopic, kmsg.ACLResourceTypeGroup, kmsg.ACLResourceTypeTransactionalId,
		kmsg.ACLResourceTypeDelegationToken, kmsg.ACLResourceTypeUser,
	} {
		name := kafka.AnyName
		if resource == kmsg.ACLResourceTypeCluster {
			name = kafka.ClusterName
		}
		rules = append(rules, kafka.ACL{User: "*", Resource: resource, Name: name, Operation: kmsg.ACLOperationAll, Host: kafka.AnyHost})
	}
	return rules
}

// cruiseControlRules are the rights that Cruise Control needs. It configures only its own topics, because cruisecontrol-manager sets the
// throttles. At each start it sets their retention, and tries to create them even if they exist.
//
// Its metrics reporter runs in the brokers and uses their certificates: whoever could misuse it could read these, too.
func cruiseControlRules(kc *v1beta1.KafkaCluster) []kafka.ACL {
	if kc.Spec.CruiseControl == nil {
		return nil
	}
	rule := func(resource kmsg.ACLResourceType, name string, operation kmsg.ACLOperation) kafka.ACL {
		return kafka.ACL{User: desired.CruiseControlUser, Resource: resource, Name: name, Operation: operation, Host: kafka.AnyHost}
	}
	rules := []kafka.ACL{
		rule(kmsg.ACLResourceTypeCluster, kafka.ClusterName, kmsg.ACLOperationAlter),
		rule(kmsg.ACLResourceTypeCluster, kafka.ClusterName, kmsg.ACLOperationDescribeConfigs),
		rule(kmsg.ACLResourceTypeTopic, kafka.AnyName, kmsg.ACLOperationDescribe),
		rule(kmsg.ACLResourceTypeTopic, kafka.AnyName, kmsg.ACLOperationDescribeConfigs),
		rule(kmsg.ACLResourceTypeTopic, cluster.MetricsTopic, kmsg.ACLOperationRead),
	}
	for _, operation := range []kmsg.ACLOperation{kmsg.ACLOperationRead, kmsg.ACLOperationWrite, kmsg.ACLOperationCreate, kmsg.ACLOperationAlterConfigs} {
		samples := rule(kmsg.ACLResourceTypeTopic, cluster.SamplesTopicPrefix, operation)
		samples.Prefixed = true
		rules = append(rules, samples)
	}
	return rules
}

// grantCruiseControl gives Cruise Control the rights that it needs, or takes them from one that is gone.
func (s *scope) grantCruiseControl(ctx context.Context) error {
	rules := cruiseControlRules(s.cluster)
	const what = "rules/cruise-control"
	hash := fmt.Sprint(rules)
	if s.memory.verified.Has(what, hash, s.now) {
		return nil
	}
	known, err := s.admin.Users(ctx, desired.CruiseControlUser)
	if errors.Is(err, kafka.ErrNoAuthorizer) || errors.Is(err, kafka.ErrUnreachable) {
		return nil // no broker serves yet, or this one is about to get its authorizer
	}
	has := known[desired.CruiseControlUser].ACLs
	if missing := without(rules, has); err == nil && len(missing) > 0 {
		err = s.admin.CreateACLs(ctx, missing)
	}
	if surplus := without(has, rules); err == nil && len(surplus) > 0 {
		err = s.admin.DeleteACLs(ctx, surplus)
	}
	if err != nil {
		return fmt.Errorf("setting the rights of Cruise Control: %w", err)
	}
	s.memory.verified.Set(what, hash, s.now)
	return nil
}

func without(rules, others []kafka.ACL) []kafka.ACL {
	return slices.DeleteFunc(slices.Clone(rules), func(rule kafka.ACL) bool { return slices.Contains(others, rule) })
}

// authorizerTrouble tells of a cluster in which everybody may still do everything.
func (s *scope) authorizerTrouble() verdict {
	switch s.authorizer {
	case authorizerEnforced:
		return verdict{}
	case authorizerRuns:
		return verdict{"EverybodyAllowed", "rules allow everybody everything, because this cluster ran without rules before: see docs/authorization.md for who needs them, then set spec.authorization.removeTransitionRules to true"}
	}
	return verdict{v1beta1.ReasonAuthorizerStarting, "the nodes are restarted with Kafka's authorizer, and everybody may do everything until then"}
}
