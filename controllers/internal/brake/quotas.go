package brake

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/kafka"
)

// The brake keeps its state in Kafka, as quotas of desired.BrakeUser. So the state changes in the same request as the default quota, and
// lives exactly as long, whatever becomes of broker-manager or the KafkaCluster.
const (
	rateKey = kafka.ProducerByteRate
	// formerKey saves a default producer quota that was set outside Koperator. Releasing the brake restores it.
	formerKey = kafka.ConsumerByteRate
)

// unlimited is the quota that exempts a user from the default.
const unlimited = 1 << 40

// exempt are Koperator's own users. They restore topics, and write what Cruise Control needs to move data off a full volume.
var exempt = []string{desired.NodeUser, desired.AdminUser, desired.CruiseControlUser, desired.CruiseControlManagerUser}

// RateIn is the rate that the brake allows, given the quotas of desired.BrakeUser; 0 if it is released.
func RateIn(state map[string]float64) int64 { return int64(state[rateKey]) }

// Limit is the lower of a quota and the rate of the brake. 0 stands for no limit.
func Limit(quota float64, rate int64) float64 {
	if quota == 0 || rate == 0 {
		return max(quota, float64(rate))
	}
	return min(quota, float64(rate))
}

// Changes bring the quotas in Kafka to a rate, or release the brake if that is 0. Quotas of KafkaUsers are left to their controller.
// While a volume is on its reserve, restores are throttled too: they would use it up in seconds.
func Changes(have kafka.Quotas, rate int64, isOnReserve bool) map[string]kafka.QuotaChange {
	state := have[desired.BrakeUser]
	former := state[formerKey]
	if present := have[kafka.DefaultUser][rateKey]; present != Limit(former, RateIn(state)) {
		former = present // set outside Koperator
	}
	e := edit{have, map[string]kafka.QuotaChange{}}
	e.set(kafka.DefaultUser, rateKey, Limit(former, rate))
	if rate == 0 {
		former = 0
	}
	e.set(desired.BrakeUser, rateKey, float64(rate))
	e.set(desired.BrakeUser, formerKey, former)
	for _, user := range exempt {
		var exemption float64
		isThrottledRestore := isOnReserve && user == desired.AdminUser
		if rate > 0 && !isThrottledRestore {
			exemption = unlimited
		}
		if own := have[user][rateKey]; own == 0 || own == unlimited {
			e.set(user, rateKey, exemption)
		}
	}
	return e.changes
}

// ExemptionChanges free the operator from the default user's limits on requests, which would delay topics and repairs.
func ExemptionChanges(have kafka.Quotas, changes map[string]kafka.QuotaChange) {
	e := edit{have, changes}
	for _, key := range []string{kafka.ControllerMutationRate, kafka.RequestPercentage} {
		var exemption float64
		if have[kafka.DefaultUser][key] > 0 {
			exemption = unlimited
		}
		for _, user := range []string{desired.AdminUser, desired.CruiseControlManagerUser} {
			if own := have[user][key]; own == 0 || own == unlimited {
				e.set(user, key, exemption)
			}
		}
	}
}

// ClientChanges keep a quota for a client ID in effect while the brake sets a default quota, which Kafka would prefer to it. The default
// user gets a copy of each lower one, and desired.BrakeUser a second copy that marks it.
func ClientChanges(have kafka.ClientQuotas, rate int64) (changes []kafka.ClientQuotaChange) {
	ids := sets.KeySet(have[kafka.NoUser]).Union(sets.KeySet(have[desired.BrakeUser]))
	for _, id := range sets.List(ids) {
		own, copied, mark := have[kafka.NoUser][id][rateKey], have[kafka.DefaultUser][id][rateKey], have[desired.BrakeUser][id][rateKey]
		var wanted float64
		if own < float64(rate) {
			wanted = own
		}
		isForeign := copied != 0 && copied != mark
		if isForeign {
			wanted = 0
		}
		if !isForeign && copied != wanted {
			changes = append(changes, clientChange(kafka.DefaultUser, id, wanted))
		}
		if mark != wanted {
			changes = append(changes, clientChange(desired.BrakeUser, id, wanted))
		}
	}
	return changes
}

func clientChange(user, clientID string, rate float64) kafka.ClientQuotaChange {
	change := kafka.ClientQuotaChange{User: user, ClientID: clientID}
	if rate == 0 {
		change.Remove = []string{rateKey}
	} else {
		change.Set = map[string]float64{rateKey: rate}
	}
	return change
}

// MeterChanges give a placeholder user byte rate quotas, or remove them. Brokers measure each user only while any user has one.
func MeterChanges(have kafka.Quotas, measuresUsers bool) map[string]kafka.QuotaChange {
	var quota float64
	if measuresUsers {
		quota = unlimited
	}
	e := edit{have, map[string]kafka.QuotaChange{}}
	e.set(desired.MeterUser, kafka.ProducerByteRate, quota)
	e.set(desired.MeterUser, kafka.ConsumerByteRate, quota)
	return e.changes
}

// edit collects what differs from the quotas that Kafka has.
type edit struct {
	have    kafka.Quotas
	changes map[string]kafka.QuotaChange
}

// set gives a quota a value, or removes it if that is 0.
func (e edit) set(user, key string, value float64) {
	change := e.changes[user]
	switch {
	case e.have[user][key] == value:
		return
	case value == 0:
		change.Remove = append(change.Remove, key)
	case change.Set == nil:
		change.Set = map[string]float64{key: value}
	default:
		change.Set[key] = value
	}
	e.changes[user] = change
}
