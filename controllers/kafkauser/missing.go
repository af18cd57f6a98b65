package kafkauser

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/internal/reconcile"
)

// Koperator has no RBAC permission to list or watch Secrets, so it polls for deleted ones. The batch limits the load of thousands of users.
const (
	pollEvery = 45 * time.Second
	pollBatch = 100
)

// findDeletedSecrets marks the ready users whose Secrets are gone as changed. It starts with those that were read longest ago.
func (s *scope) findDeletedSecrets(ctx context.Context) {
	if s.now.Before(s.memory.nextPoll) {
		return
	}
	s.memory.nextPoll = s.now.Add(pollEvery)
	users := slices.DeleteFunc(slices.Clone(s.all), func(u *user) bool {
		return u.changed || u.isDeleted() || !u.wasReady() || u.Status.Binding == nil
	})
	slices.SortFunc(users, func(a, b *user) int { return s.memory.settled[a.UID].at.Compare(s.memory.settled[b.UID].at) })
	users = users[:min(len(users), pollBatch)]
	for i, err := range reconcile.Each(users, s.Parallel, func(u *user) error {
		return s.Reader.Get(ctx, client.ObjectKey{Namespace: u.Namespace, Name: u.Status.Binding.Name}, &corev1.Secret{})
	}) {
		known := s.memory.settled[users[i].UID]
		known.at = s.now
		s.memory.settled[users[i].UID] = known
		users[i].changed = apierrors.IsNotFound(err) // the user's resync reports other errors
	}
}
