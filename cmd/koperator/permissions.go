package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"

	"koperator.dev/koperator/internal/serving"
)

// checkPermissions reports all missing RBAC permissions at once. Kubernetes would report only the first.
func (c *connection) checkPermissions(ctx context.Context, permissions []authorizationv1.ResourceAttributes) error {
	var missing []string
	for _, permission := range permissions {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &permission}}
		if err := c.Create(ctx, review); err != nil {
			return fmt.Errorf("checking your RBAC permissions: %w", err)
		}
		if !review.Status.Allowed {
			missing = append(missing, serving.DescribeRight(permission))
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return errors.New("you lack these RBAC permissions: " + strings.Join(missing, "; ") + ". Request them, or ask an administrator to run this command")
}

// withVerbs returns a permission once for each of these verbs, which are separated by spaces.
func withVerbs(verbs string, p authorizationv1.ResourceAttributes) (all []authorizationv1.ResourceAttributes) {
	for p.Verb = range strings.FieldsSeq(verbs) {
		all = append(all, p)
	}
	return all
}
