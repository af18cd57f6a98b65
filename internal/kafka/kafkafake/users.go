package kafkafake

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka"
)

// Users are the users of a Kafka cluster in memory, with the rules of Kafka 4.3.1. The zero value has none.
type Users struct {
	// NoAuthorizer: Kafka neither stores nor checks ACLs.
	NoAuthorizer bool
	// ClientQuotas are as the test sets them.
	ClientQuotas kafka.ClientQuotas

	acls      map[kafka.ACL]bool
	passwords map[string]map[kafka.Mechanism]string
	quotas    map[string]map[string]float64
	// forgotten are the users whose credentials a broker has lost.
	forgotten map[int32]map[string]bool
}

// Describe returns what is known of some users, or of all.
func (u *Users) Describe(names ...string) (map[string]kafka.User, error) {
	users := map[string]kafka.User{}
	asked := func(name string) bool { return len(names) == 0 || slices.Contains(names, name) }
	for acl := range u.acls {
		if user := users[acl.User]; asked(acl.User) {
			user.ACLs = append(user.ACLs, acl)
			users[acl.User] = user
		}
	}
	for name, passwords := range u.passwords {
		if user := users[name]; asked(name) {
			user.Mechanisms = mechanismsOf(passwords)
			users[name] = user
		}
	}
	for name, quotas := range u.quotas {
		if user := users[name]; asked(name) && name != kafka.DefaultUser {
			user.Quotas = maps.Clone(quotas)
			users[name] = user
		}
	}
	if u.NoAuthorizer {
		return users, kafka.ErrNoAuthorizer
	}
	return users, nil
}

// mechanismsOf returns the mechanisms whose password is not revoked.
func mechanismsOf(passwords map[kafka.Mechanism]string) []kafka.Mechanism {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(passwords)), func(m kafka.Mechanism) bool { return passwords[m] == "" })
}

// Credentials are those that a broker knows.
func (u *Users) Credentials(broker int32) map[string][]kafka.Mechanism {
	known := map[string][]kafka.Mechanism{}
	for name, passwords := range u.passwords {
		if !u.forgotten[broker][name] {
			known[name] = mechanismsOf(passwords)
		}
	}
	return known
}

// Forget lets a broker lose all credentials, as it can when it starts.
func (u *Users) Forget(broker int32) {
	lost := map[string]bool{}
	for name := range u.passwords {
		lost[name] = true
	}
	set(&u.forgotten, broker, lost)
}

// LogIn reports whether a password authenticates a user on every broker.
func (u *Users) LogIn(name string, mechanism kafka.Mechanism, password string) bool {
	for broker := range u.forgotten {
		if !u.Knows(broker, name, mechanism, password) {
			return false
		}
	}
	return password != "" && u.passwords[name][mechanism] == password
}

// Knows reports whether a password authenticates a user on one broker.
func (u *Users) Knows(broker int32, name string, mechanism kafka.Mechanism, password string) bool {
	return password != "" && u.passwords[name][mechanism] == password && !u.forgotten[broker][name]
}

// Create creates ACLs.
func (u *Users) Create(acls []kafka.ACL) error {
	if u.NoAuthorizer {
		return kafka.ErrNoAuthorizer
	}
	refused := kafka.Refusals{}
	for _, acl := range acls {
		switch {
		case acl.Name == "":
			refused[acl.User] = fmt.Errorf("%w (Invalid empty resource name)", kerr.InvalidRequest)
		case acl.Resource == kmsg.ACLResourceTypeCluster && acl.Name != kafka.ClusterName:
			refused[acl.User] = fmt.Errorf("%w (The only valid name for the CLUSTER resource is kafka-cluster)", kerr.InvalidRequest)
		default:
			set(&u.acls, acl, true)
		}
	}
	return orNil(refused)
}

// Delete deletes the matching ACLs.
func (u *Users) Delete(matches func(kafka.ACL) bool) error {
	if u.NoAuthorizer {
		return kafka.ErrNoAuthorizer
	}
	maps.DeleteFunc(u.acls, func(acl kafka.ACL, _ bool) bool { return matches(acl) })
	return nil
}

// SetPasswords sets passwords. What a broker has lost, it has again.
func (u *Users) SetPasswords(passwords []kafka.Password) {
	for _, p := range passwords {
		known := maps.Clone(u.passwords[p.User])
		set(&known, p.Mechanism, p.Password)
		set(&u.passwords, p.User, known)
		for _, forgotten := range u.forgotten {
			delete(forgotten, p.User)
		}
	}
}

// Quotas are those of all users, and the default.
func (u *Users) Quotas() kafka.Quotas { return maps.Clone(u.quotas) }

// AlterQuotas alters quotas.
func (u *Users) AlterQuotas(changes map[string]kafka.QuotaChange) error {
	refused := kafka.Refusals{}
	for name, change := range changes {
		quotas := maps.Clone(u.quotas[name])
		for key, value := range change.Set {
			if value <= 0 {
				refused[name] = fmt.Errorf("%w (Quota %s must be greater than 0)", kerr.InvalidRequest, key)
			}
			set(&quotas, key, value)
		}
		for _, key := range change.Remove {
			delete(quotas, key)
		}
		if refused[name] == nil {
			set(&u.quotas, name, quotas)
		}
		if len(u.quotas[name]) == 0 {
			delete(u.quotas, name)
		}
	}
	return orNil(refused)
}

// May tells whether a user may do something.
func (u *Users) May(name string, operation kmsg.ACLOperation, resource kmsg.ACLResourceType, on string) bool {
	allowed := false
	for acl := range u.acls {
		isFor := acl.User == name && acl.Resource == resource && (acl.Operation == operation || acl.Operation == kmsg.ACLOperationAll)
		isOn := acl.Name == on || acl.Name == kafka.AnyName || acl.Prefixed && strings.HasPrefix(on, acl.Name)
		if isFor && isOn && acl.Denies {
			return false
		}
		allowed = allowed || isFor && isOn
	}
	return allowed
}

func orNil(refused kafka.Refusals) error {
	if len(refused) == 0 {
		return nil
	}
	return refused
}

// set makes the map if there is none.
func set[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

// Users implements kafka.Admin.
func (k *Kafka) Users(ctx context.Context, names ...string) (map[string]kafka.User, error) {
	var users map[string]kafka.User
	err := k.call(ctx, "Users", strings.Join(names, " "), func() (err error) {
		users, err = k.state.Users.Describe(names...)
		return err
	})
	return users, err
}

// Credentials implements kafka.Admin.
func (k *Kafka) Credentials(ctx context.Context, broker int32) (map[string][]kafka.Mechanism, error) {
	var known map[string][]kafka.Mechanism
	err := k.call(ctx, "Credentials", fmt.Sprint(broker), func() error {
		if !k.serving(broker) {
			return kafka.ErrUnreachable
		}
		known = k.state.Users.Credentials(broker)
		return nil
	})
	return known, err
}

// CreateACLs implements kafka.Admin.
func (k *Kafka) CreateACLs(ctx context.Context, acls []kafka.ACL) error {
	return k.call(ctx, "CreateACLs", describeACLs(acls), func() error { return k.state.Users.Create(acls) })
}

// DeleteACLs implements kafka.Admin.
func (k *Kafka) DeleteACLs(ctx context.Context, acls []kafka.ACL) error {
	return k.call(ctx, "DeleteACLs", describeACLs(acls), func() error {
		return k.state.Users.Delete(func(acl kafka.ACL) bool { return slices.Contains(acls, acl) })
	})
}

// DeleteUserACLs implements kafka.Admin.
func (k *Kafka) DeleteUserACLs(ctx context.Context, names []string) error {
	return k.call(ctx, "DeleteUserACLs", strings.Join(names, " "), func() error {
		return k.state.Users.Delete(func(acl kafka.ACL) bool { return slices.Contains(names, acl.User) })
	})
}

// SetPasswords implements kafka.Admin.
func (k *Kafka) SetPasswords(ctx context.Context, passwords []kafka.Password) error {
	var users []string
	for _, p := range passwords {
		what := p.User + " " + p.Mechanism.String()
		if p.Password == "" {
			what += " (unknown)"
		}
		users = append(users, what)
	}
	return k.call(ctx, "SetPasswords", strings.Join(users, ", "), func() error {
		k.state.Users.SetPasswords(passwords)
		return nil
	})
}

// Quotas implements kafka.Admin.
func (k *Kafka) Quotas(ctx context.Context) (kafka.Quotas, error) {
	var quotas kafka.Quotas
	err := k.call(ctx, "Quotas", "", func() error {
		quotas = k.state.Users.Quotas()
		return nil
	})
	return quotas, err
}

// AlterQuotas implements kafka.Admin.
func (k *Kafka) AlterQuotas(ctx context.Context, changes map[string]kafka.QuotaChange) error {
	return k.call(ctx, "AlterQuotas", strings.Join(slices.Sorted(maps.Keys(changes)), " "), func() error { return k.state.Users.AlterQuotas(changes) })
}

func describeACLs(acls []kafka.ACL) string {
	var lines []string
	for _, acl := range acls {
		lines = append(lines, acl.String())
	}
	slices.Sort(lines)
	return strings.Join(lines, ", ")
}
