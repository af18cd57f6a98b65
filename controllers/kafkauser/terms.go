package kafkauser

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/bytesize"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/usage"
)

const (
	// conditionBudget exists if the user's namespace owns topics with a storage budget.
	conditionBudget  = "WithinStorageBudget"
	reasonNearBudget = "NearBudget"
	reasonOverBudget = "OverBudget"
	// partitionsEvery is how often partitions are counted, if clients of a limited namespace can create them.
	partitionsEvery = 15 * time.Second
)

// terms are what spec.allowedNamespaces and the disk brake mean for one user.
type terms struct {
	// quotas replace spec.quotas, unless they are nil. lowered lists the ceilings that spec.quotas exceeds.
	quotas  *v1beta1.UserQuotas
	lowered []string
	// budget is the tightest of the namespace.
	budget   cluster.StorageBudget
	throttle cluster.Throttle
	// noGrowth says why a user that may create topics and partitions cannot for now.
	noGrowth string
}

// fingerprint has what neither the user's spec nor its namespace's permissions determine.
func (t terms) fingerprint() string {
	return fmt.Sprint(t.budget.UsedBytes, t.budget.MaxBytes, t.budget.IsExceeded(), t.throttle.Rate, t.throttle.Cause, t.noGrowth)
}

// partitionCount remembers Kafka's last answer.
type partitionCount struct {
	found   usage.Partitions
	askedAt time.Time
}

func (s *scope) findTerms(ctx context.Context) {
	if s.cluster == nil {
		return
	}
	s.limitUsers()
	s.findThrottles()
	s.countPartitions(ctx)
	budgets := map[string]cluster.StorageBudget{}
	for namespace, own := range s.permissions {
		budgets[namespace] = cluster.TightestBudget(s.cluster, own.Prefixes()...)
	}
	for _, u := range s.all {
		u.terms.quotas, u.terms.lowered = s.permissions[u.Namespace].Quotas(u.Spec.Quotas)
		u.terms.budget = budgets[u.Namespace]
		u.terms.noGrowth = s.whyNoGrowth(u)
	}
}

// limitUsers refuses those beyond their namespace's limit. Users that have a principal keep it, and then the oldest come first.
func (s *scope) limitUsers() {
	limited := slices.DeleteFunc(slices.Clone(s.all), func(u *user) bool {
		return u.name == "" || u.isDeleted() || s.permissions[u.Namespace].MaxUsers == 0
	})
	isAdmitted := func(u *user) bool { return u.Status.Username != "" }
	slices.SortFunc(limited, func(a, b *user) int {
		return cmp.Or(order(isAdmitted(b))-order(isAdmitted(a)), a.CreationTimestamp.Compare(b.CreationTimestamp.Time), strings.Compare(a.Name, b.Name))
	})
	counts := map[string]int32{}
	for _, u := range limited {
		counts[u.Namespace]++
		if limit := s.permissions[u.Namespace].MaxUsers; counts[u.Namespace] > limit && !isAdmitted(u) {
			u.refuse("TooManyUsers", "the KafkaCluster's spec.allowedNamespaces limits namespace %s to %d KafkaUsers: delete another, or ask its owner to raise maxUsers", u.Namespace, limit)
			u.name = ""
		}
	}
}

func (s *scope) countPartitions(ctx context.Context) {
	isNeeded := slices.ContainsFunc(s.all, func(u *user) bool { return s.permissions[u.Namespace].MaxPartitions > 0 && u.addsPartitions() })
	if !isNeeded {
		return
	}
	known, admin := &s.memory.partitions, s.Clients.Present(s.name.String())
	s.Again(partitionsEvery)
	if admin == nil || s.now.Sub(known.askedAt).Abs() < partitionsEvery {
		return
	}
	known.askedAt = s.now
	found, err := s.readPartitions(ctx, admin)
	reconcile.LogOutcome(ctx, "counting partitions", err)
	if err == nil {
		known.found = found
	}
}

func (s *scope) readPartitions(ctx context.Context, admin kafka.Admin) (usage.Partitions, error) {
	topics, err := reconcile.TopicsOf(ctx, s.Client, s.name)
	if err != nil {
		return usage.Partitions{}, err
	}
	managers := map[string]string{}
	for _, t := range topics {
		if ptr.Deref(t.Status.Managed, false) {
			managers[t.Status.TopicName] = t.Namespace
		}
	}
	described, err := admin.Describe(ctx)
	return usage.CountPartitions(s.cluster, described.Partitions, managers), err
}

func (s *scope) whyNoGrowth(u *user) string {
	own := s.permissions[u.Namespace]
	switch {
	case !u.addsPartitions():
		return ""
	case u.terms.budget.IsExceeded():
		return "its namespace is over its storage budget"
	case own.MaxPartitions > 0 && s.memory.partitions.found.Of(u.Namespace, own.Rights) >= own.MaxPartitions:
		return fmt.Sprintf("its namespace has reached its limit of %d partitions", own.MaxPartitions)
	}
	return ""
}

// addsPartitions reports whether a user asks for an operation that creates topics or partitions.
func (u *user) addsPartitions() bool {
	return slices.ContainsFunc(u.Spec.ACLs, func(acl v1beta1.ACL) bool {
		grows := slices.ContainsFunc(acl.Operations, func(o v1beta1.ACLOperation) bool {
			return o == v1beta1.OperationCreate || o == v1beta1.OperationAlter || o == v1beta1.OperationAll
		})
		return grows && acl.Resource == v1beta1.ResourceTopic && acl.Permission != v1beta1.DenyOperations
	})
}

// applyTo adds the terms to the access that a user asks for. Kafka has no limit on partitions, so ACLs deny their creation instead.
func (t terms) applyTo(a *access, name string) {
	if t.quotas != nil {
		a.quotas = quotasOf(t.quotas)
	}
	if t.noGrowth == "" {
		return
	}
	for _, operation := range []kmsg.ACLOperation{kmsg.ACLOperationCreate, kmsg.ACLOperationAlter} {
		deny := kafka.ACL{User: name, Resource: kmsg.ACLResourceTypeTopic, Name: kafka.AnyName, Host: kafka.AnyHost, Operation: operation, Denies: true}
		if !slices.Contains(a.acls, deny) {
			a.acls = append(a.acls, deny)
		}
	}
}

// warnings are for the message of a ready user.
func (t terms) warnings() (all []string) {
	if t.throttle.Rate > 0 {
		all = append(all, fmt.Sprintf("throttled to %s per second and broker, because %s", bytesize.Format(t.throttle.Rate), t.throttle.Cause))
	}
	if t.budget.IsNear() {
		all = append(all, t.budget.String()+": "+cluster.HowToFreeBudget)
	}
	if t.noGrowth != "" {
		all = append(all, "it cannot create topics or partitions, because "+t.noGrowth)
	}
	if len(t.lowered) > 0 {
		all = append(all, "the KafkaCluster's spec.allowedNamespaces lowers "+strings.Join(t.lowered, " and "))
	}
	return all
}

func (t terms) budgetReason() string {
	switch {
	case t.budget.IsExceeded():
		return reasonOverBudget
	case t.budget.IsNear():
		return reasonNearBudget
	}
	return "WithinBudget"
}

func (t terms) reportBudget(conditions reconcile.Conditions) {
	if t.budget.MaxBytes == 0 {
		meta.RemoveStatusCondition(conditions.List, conditionBudget)
		return
	}
	conditions.Set(conditionBudget, reconcile.StatusOf(!t.budget.IsExceeded()), t.budgetReason(), t.budget.String())
}
