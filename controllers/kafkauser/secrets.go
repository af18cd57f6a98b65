package kafkauser

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

// registerFinalizers makes the deletion of a user wait until its access has ended.
func (s *scope) registerFinalizers(ctx context.Context) error {
	return s.each(func(u *user) error {
		if u.isHeld() || s.known == nil && !u.wasReplaced() { // without Kafka, nothing is given to anybody
			return nil
		}
		changed := u.DeepCopy()
		controllerutil.AddFinalizer(changed, v1beta1.FinalizerUser)
		err := s.patch(ctx, changed, u.KafkaUser)
		u.isLoose = err != nil
		return err
	})
}

// patch writes what differs from the object that was read, unless somebody else has changed it since.
func (s *scope) patch(ctx context.Context, changed, read client.Object) error {
	return s.Client.Patch(ctx, changed, client.MergeFromWithOptions(read, client.MergeFromWithOptimisticLock{}), client.FieldOwner(v1beta1.OwnerBroker))
}

// each does something for every user that has changed and stays. The failure of one is noted on it, and stops no other.
func (s *scope) each(do func(*user) error) error {
	var users []*user
	for _, u := range s.users {
		if u.changed && !u.isDeleted() {
			users = append(users, u)
		}
	}
	for i, err := range reconcile.Each(users, s.Parallel, do) {
		users[i].stale = users[i].stale || apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err)
		if err != nil {
			users[i].fail("Failed", err)
		}
	}
	return nil
}

// readSecrets finds out what is in the Secrets of users, and what should be.
func (s *scope) readSecrets(ctx context.Context) error {
	return s.each(func(u *user) error {
		if s.known == nil {
			return nil
		}
		if u.locked {
			return s.findLostPassword(ctx, u)
		}
		if !u.isNew || len(s.known[u.name].Mechanisms) > 0 { // a restored password must not be overwritten
			if err := s.findSecret(ctx, u); err != nil || u.locked {
				return err
			}
		}
		if s.awaitListener(u); u.locked {
			return nil
		}
		s.keepAuthorities(u)
		own, err := s.ownPassword(ctx, u)
		if err != nil || u.locked {
			return err
		}
		r := renewal{
			user: u.KafkaUser, name: u.name, has: credentialsIn(u.secret), exists: u.secret != nil, knows: s.known[u.name].Mechanisms, lost: u.lost, own: own,
			authorities: s.authorities, now: s.now.UTC().Truncate(time.Second),
		}
		return u.renew(r)
	})
}

// findLostPassword reads the Secret of a user that gets no other one, if a broker has lost the password in it.
func (s *scope) findLostPassword(ctx context.Context, u *user) error {
	if !u.lost || u.Status.Binding == nil || !s.rights[u.Namespace].Admitted {
		return nil
	}
	secret, err := s.secret(ctx, u, u.Status.Binding.Name)
	if err == nil && secret != nil && u.owns(secret) {
		u.secret = secret
	}
	return err
}

// renew decides what the Secret of a user should hold.
func (u *user) renew(r renewal) error {
	next, passwords, why, err := r.decide()
	if err != nil {
		return fmt.Errorf("issuing credentials: %w", err)
	}
	if u.binding, err = bindingOf(u.KafkaUser, u.name, next, u.endpoint, u.secret); err != nil {
		return fmt.Errorf("making the Secret: %w", err)
	}
	if r.exists && len(passwords) == 0 && !reflect.DeepEqual(u.secret.Data, u.binding.Data) {
		// Somebody has changed the Secret, maybe its password.
		passwords = next.of(u.name)
	}
	u.passwords, u.why, u.next, u.again = passwords, why, next, r.nextChange(next)
	if r.own != "" {
		u.again = r.now.Add(ownPasswordEvery)
	}
	return nil
}

// findSecret reads the present Secret of a user. It can have the name that the spec had before.
func (s *scope) findSecret(ctx context.Context, u *user) error {
	names := []string{secretName(u.KafkaUser)}
	if former := u.Status.Binding; former != nil && former.Name != names[0] {
		names = append(names, former.Name)
	}
	for _, name := range names {
		secret, err := s.secret(ctx, u, name)
		switch {
		case err != nil || u.locked:
			return err
		case secret == nil:
			continue
		case u.owns(secret):
			u.secret = cmp.Or(u.secret, secret)
			if name != names[0] {
				u.former = secret
			}
		case name == names[0]:
			u.fail("SecretNotOurs", fmt.Errorf("the Secret %s exists, and was not made for this KafkaUser: choose another name in spec.secretName, or delete the Secret", name))
			return nil
		}
	}
	return nil
}

// owns tells whether a Secret was made for a user. No other Secret is ever written or deleted. A restore from a backup drops its owner.
func (u *user) owns(secret *corev1.Secret) bool {
	isRestored := len(secret.OwnerReferences) == 0 && secret.Type == bindingType && string(secret.Data[usernameKey]) == u.name
	return secret.Labels[v1beta1.LabelUser] == u.Name && (isRestored || metav1.IsControlledBy(secret, u))
}

// secret reads a Secret in the namespace of a user; nil if there is none.
func (s *scope) secret(ctx context.Context, u *user, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := s.Reader.Get(ctx, client.ObjectKey{Namespace: u.Namespace, Name: name}, secret)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return secret, s.explain(u, err)
}

// explain says how to give Koperator the right to the Secrets of a namespace, if that is what is missing.
func (s *scope) explain(u *user, err error) error {
	if !apierrors.IsForbidden(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return err
	}
	u.fail("SecretsForbidden", fmt.Errorf("%w. If Koperator lacks the right: kubectl create rolebinding broker-manager-secrets --namespace=%s "+
		"--clusterrole=koperator-broker-manager-secrets --serviceaccount=%s:broker-manager", err, u.Namespace, cmp.Or(s.Namespace, "koperator-system")))
	return nil
}

// ownPassword reads the password that a user brings along; empty if it brings none.
func (s *scope) ownPassword(ctx context.Context, u *user) (string, error) {
	source := authenticationOf(u.KafkaUser).Password
	if source == nil {
		return "", nil
	}
	secret, err := s.secret(ctx, u, source.SecretName)
	if err != nil || u.locked {
		return "", err
	}
	key, password := cmp.Or(source.Key, passwordKey), ""
	if secret != nil {
		password = strings.TrimRight(string(secret.Data[key]), "\r\n") // which files end with
	}
	if password == "" {
		u.fail("PasswordMissing", fmt.Errorf("there is no password in the key %s of the Secret %s: create it, or correct spec.authentication.password", key, source.SecretName))
	}
	return password, nil
}

// writeSecrets writes what is new. Kafka knows it already.
func (s *scope) writeSecrets(ctx context.Context) error {
	return s.each(func(u *user) error {
		if u.locked || u.binding == nil {
			return nil
		}
		if u.secret == nil || u.secret.Name != u.binding.Name {
			if err := s.explain(u, s.Client.Create(ctx, u.binding, client.FieldOwner(v1beta1.OwnerBroker))); err != nil || u.locked {
				return wrap("creating the Secret", err)
			}
			return s.deleteFormer(ctx, u)
		}
		changed := u.secret.DeepCopy()
		if len(changed.OwnerReferences) == 0 {
			changed.OwnerReferences = u.binding.OwnerReferences
		}
		changed.Labels, changed.Annotations, changed.Data = merged(changed.Labels, u.binding.Labels), ownAnnotations(changed.Annotations, u.binding.Annotations), u.binding.Data
		if reflect.DeepEqual(changed, u.secret) {
			return s.deleteFormer(ctx, u)
		}
		if err := s.explain(u, s.patch(ctx, changed, u.secret)); err != nil || u.locked {
			return wrap("writing the Secret", err)
		}
		if u.why != "" {
			s.event(u, corev1.EventTypeNormal, "CredentialsRenewed", "new credentials are in the Secret %s: %s", u.binding.Name, u.why)
		}
		return s.deleteFormer(ctx, u)
	})
}

// deleteFormer deletes the Secret with the name that the spec had before.
func (s *scope) deleteFormer(ctx context.Context, u *user) error {
	if u.former == nil {
		return nil
	}
	err := s.Client.Delete(ctx, u.former, client.Preconditions{UID: ptr.To(u.former.UID)})
	return wrap("deleting the former Secret", client.IgnoreNotFound(err))
}

func wrap(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, err)
}

func merged(have, wanted map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, have)
	maps.Copy(all, wanted)
	return all
}

// ownAnnotations replaces ours and leaves others as they are.
func ownAnnotations(have, wanted map[string]string) map[string]string {
	all := merged(have, wanted)
	for key := range all {
		if _, isWanted := wanted[key]; !isWanted && slices.Contains([]string{v1beta1.AnnotationIssued, v1beta1.AnnotationFormerUntil, v1beta1.AnnotationRotate}, key) {
			delete(all, key)
		}
	}
	return all
}
