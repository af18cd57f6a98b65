package targetplan

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/kafka"
)

// The users of Koperator's components, whose ACLs and quotas each cluster manages itself.
const (
	ownUsers = " koperator-"
	// brakeUser has quotas while the disk brake throttles producers.
	brakeUser = ownUsers + "brake"
)

// Quotas returns those to restore. An entity that has quotas in the target keeps them.
func Quotas(c *format.Checkpoint, existing []format.Quota) (quotas []format.Quota) {
	brake := brakeIn(c)
	for _, q := range c.Quotas {
		exists := slices.ContainsFunc(existing, func(e format.Quota) bool { return reflect.DeepEqual(e.Entity, q.Entity) })
		q = brake.undo(q)
		if isBrakesCopy(c, q) {
			q.Values = maps.Clone(q.Values)
			delete(q.Values, kafka.ProducerByteRate)
		}
		if len(q.Values) > 0 && !exists && !strings.HasPrefix(userOf(q), ownUsers) {
			quotas = append(quotas, q)
		}
	}
	return quotas
}

// isBrakesCopy reports whether the disk brake has given the default user this quota of a client ID.
func isBrakesCopy(c *format.Checkpoint, q format.Quota) bool {
	clientID, hasClientID := q.Entity["client-id"]
	user, hasUser := q.Entity["user"]
	if !hasClientID || !hasUser || user != nil {
		return false
	}
	return slices.ContainsFunc(c.Quotas, func(mark format.Quota) bool {
		return userOf(mark) == brakeUser && len(mark.Entity) == 2 && ptr.Equal(mark.Entity["client-id"], clientID)
	})
}

func userOf(q format.Quota) string { return ptr.Deref(q.Entity["user"], "") }

// diskBrake is the state that the disk brake stores as the quotas of brakeUser. Its rate is 0 while it is released.
type diskBrake struct {
	// previousDefault is the default producer quota that releasing the brake restores, or 0.
	rate, previousDefault float64
}

func brakeIn(c *format.Checkpoint) diskBrake {
	for _, q := range c.Quotas {
		if userOf(q) == brakeUser && len(q.Entity) == 1 {
			return diskBrake{rate: q.Values[kafka.ProducerByteRate], previousDefault: q.Values[kafka.ConsumerByteRate]}
		}
	}
	return diskBrake{}
}

// undo removes the brake's rate from a quota. The brake lowers only the default user's quota and those of KafkaUsers, which set theirs again.
func (b diskBrake) undo(q format.Quota) format.Quota {
	user, hasUser := q.Entity["user"]
	isOfUserAlone := hasUser && len(q.Entity) == 1
	hasBrakeRate := b.rate > 0 && q.Values[kafka.ProducerByteRate] == b.rate
	if !isOfUserAlone || !hasBrakeRate {
		return q
	}
	q.Values = maps.Clone(q.Values)
	delete(q.Values, kafka.ProducerByteRate)
	if isDefault := user == nil; isDefault && b.previousDefault > 0 {
		q.Values[kafka.ProducerByteRate] = b.previousDefault
	}
	return q
}
