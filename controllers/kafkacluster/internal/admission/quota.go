package admission

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/quota"
	"koperator.dev/koperator/internal/reconcile"
)

// +kubebuilder:rbac:groups="",resources=resourcequotas,verbs=list

// ReadQuotas lists the ResourceQuotas of a namespace. It tolerates custom roles that do not permit that.
func ReadQuotas(ctx context.Context, reader client.Reader, namespace string) ([]corev1.ResourceQuota, error) {
	list := &corev1.ResourceQuotaList{}
	if err := reader.List(ctx, list, client.InNamespace(namespace)); err != nil && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("listing ResourceQuotas: %w", err)
	}
	return list.Items, nil
}

// ExceedsQuota reports whether a ResourceQuota has refused a request.
func ExceedsQuota(err error) bool {
	return reconcile.IsRefusal(err) && strings.Contains(err.Error(), "exceeded quota")
}

// refusal returns the error that the API server would answer with, or nil for an empty message.
func refusal(message string) error {
	if message == "" {
		return nil
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusForbidden, Reason: metav1.StatusReasonForbidden, Message: message}}
}

// predict returns what the quotas would see if a node got another Pod.
func (c Checker) predict(n *snapshot.Node, wanted *corev1ac.PodApplyConfiguration) (quota.Replacement, error) {
	next, err := c.Render(n, wanted)
	if err != nil {
		return quota.Replacement{}, err
	}
	namespace, err := c.Namespace()
	if err != nil {
		return quota.Replacement{}, err
	}
	original, err := desired.Original(n.Pod)
	if err != nil {
		original = n.Pod // what admission has added is unknown
	}
	return quota.Predict(n.Pod, original, next, namespace.Limits), nil
}

// checkQuotas decides whether a Pod that a quota has refused beside the current one would be admitted in its place. The refusal has exact
// amounts, but names only one quota.
func (c Checker) checkQuotas(n *snapshot.Node, wanted *corev1ac.PodApplyConfiguration, refused error) error {
	said := quota.ParseRefusal(refused.Error())
	if said == nil {
		return refused
	}
	replacement, err := c.predict(n, wanted)
	if err != nil {
		return err
	}
	quotas, err := c.Quotas()
	if err != nil {
		return err
	}
	maps.Copy(replacement.Needs, said.Requested)
	return refusal(quota.WhyExceeded(withRefusing(quotas, said), replacement))
}

// PreviewQuotas predicts a quota's refusal of the spec's Pod without a dry run, which users may not have the permission for.
func (c Checker) PreviewQuotas(n *snapshot.Node) (whyRefused string, err error) {
	quotas, err := c.Quotas()
	if len(quotas) == 0 {
		return "", err
	}
	replacement, err := c.predict(n, n.Wanted.Pod)
	if err != nil {
		return "", err
	}
	if why := quota.WhyIncomplete(quotas, replacement.Next); why != "" {
		return why, nil
	}
	return quota.WhyExceeded(quotas, replacement), nil
}

// CanGrowTogether reports whether the quotas have room for what all these nodes gain. In doubt, they have none.
func (c Checker) CanGrowTogether(ctx context.Context, nodes []*snapshot.Node) bool {
	growing := slices.DeleteFunc(slices.Clone(nodes), func(n *snapshot.Node) bool { return len(nodes) < 2 || !c.grows(n) })
	if len(growing) < 2 {
		return true
	}
	quotas, err := c.Quotas()
	if err != nil {
		return false
	}
	// A quota that cannot be listed shows only in a refusal.
	if refused := c.Try(ctx, growing[0], growing[0].Wanted.Pod); ExceedsQuota(refused) {
		quotas = withRefusing(quotas, quota.ParseRefusal(refused.Error()))
	}
	var replacements []quota.Replacement
	for _, n := range growing {
		replacement, err := c.predict(n, n.Wanted.Pod)
		if err != nil {
			return false
		}
		replacements = append(replacements, replacement)
	}
	return quota.WhyExceeded(quotas, replacements...) == ""
}

// withRefusing adds the quota that a refusal names, unless it is listed.
func withRefusing(quotas []corev1.ResourceQuota, said *quota.Refusal) []corev1.ResourceQuota {
	if said == nil || slices.ContainsFunc(quotas, func(q corev1.ResourceQuota) bool { return q.Name == said.Quota.Name }) {
		return quotas
	}
	return append(slices.Clip(quotas), said.Quota)
}

func (c Checker) grows(n *snapshot.Node) bool {
	if n.Pod == nil || n.Wanted == nil {
		return false
	}
	replacement, err := c.predict(n, n.Wanted.Pod)
	return err != nil || replacement.Grows()
}
