package reconcile

import apierrors "k8s.io/apimachinery/pkg/api/errors"

// IsRefusal tells whether the API server does not want a request as it is, so that another attempt would fail too.
func IsRefusal(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) // the last for a webhook that names no code
}
