package migrate

import (
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/internal/properties"
)

const (
	// throttleProperty is Cruise Control's limit for requests that have none of their own, in bytes per second.
	throttleProperty = "default.replication.throttle"
	throttleField    = "spec.rebalancing.replicationThrottle"
	lowestThrottle   = 1024
)

// Throttle returns the replication throttle in the spec of a Strimzi Kafka or a Banzai Cloud KafkaCluster, or nil.
func Throttle(spec map[string]any) *resource.Quantity {
	f := newResource("Kafka", map[string]any{"spec": spec}).get("spec")
	return lowestOf(strimziDefaultThrottle(f.get("cruiseControl")), banzaiDefaultThrottle(f.get("cruiseControlConfig")))
}

func strimziDefaultThrottle(cruiseControl *field) *field {
	return cruiseControl.find("config").find(throttleProperty)
}

func banzaiDefaultThrottle(cruiseControl *field) *field {
	config := cruiseControl.find("config")
	text, _ := config.value.(string)
	parsed, _ := properties.Parse(text) // Cruise Control could not have read it either.
	return config.child(throttleProperty, parsed[throttleProperty])
}

// strimziThrottle prefers the throttles that automatic rebalances use to those of one-time KafkaRebalances.
func (t *translation) strimziThrottle(kafka *document) *resource.Quantity {
	cruiseControl := kafka.get("spec", "cruiseControl")
	if !cruiseControl.exists() {
		return nil
	}
	standing := []*field{strimziDefaultThrottle(cruiseControl)}
	for _, auto := range cruiseControl.find("autoRebalance").listItems() {
		standing = append(standing, t.templateThrottle(auto.find("template").find("name"))...)
	}
	if throttle := lowestOf(standing...); throttle != nil {
		return throttle
	}
	return lowestOf(t.rebalanceThrottles(func(d *document) bool {
		return d.get("metadata", "labels", "strimzi.io/cluster").exists() && t.belongsTo(d, kafka)
	})...)
}

// templateThrottle looks for the template in its Kafka's namespace. It needs no label.
func (t *translation) templateThrottle(name *field) []*field {
	if !name.exists() {
		return nil
	}
	found := t.rebalanceThrottles(func(d *document) bool {
		isBeside := d.namespace == name.doc.namespace || d.namespace == "" || name.doc.namespace == ""
		return d.name == name.peek() && isBeside
	})
	if len(found) == 0 {
		name.note(LeftOut, "this KafkaRebalance may have a throttle: add it to the input, or set "+throttleField)
	}
	name.handled = true
	return found
}

func (t *translation) rebalanceThrottles(isWanted func(*document) bool) (throttles []*field) {
	for _, d := range t.documents {
		if d.kind == strimziRebalance && isWanted(d) {
			throttles = append(throttles, d.find("spec").find("replicationThrottle"))
		}
	}
	return throttles
}

// lowestOf chooses one throttle for all operations, and reports what becomes of each. It returns nil if none sets a limit.
func lowestOf(throttles ...*field) *resource.Quantity {
	rates := make([]int64, len(throttles))
	for i, f := range throttles {
		rates[i] = throttleOf(f)
	}
	limits := slices.DeleteFunc(slices.Clone(rates), func(rate int64) bool { return rate == 0 })
	if len(limits) == 0 {
		return nil
	}
	lowest := slices.Min(limits)
	for i, f := range throttles {
		if rates[i] == lowest {
			f.note(Changed, "it is now "+throttleField+", for every operation")
		} else if rates[i] > lowest {
			f.note(Changed, "a lower throttle is now "+throttleField+", for every operation")
		}
	}
	return resource.NewQuantity(lowest, resource.BinarySI)
}

// throttleOf returns 0 for no limit, which Strimzi also writes as -1.
func throttleOf(f *field) int64 {
	if !f.exists() {
		return 0
	}
	rate, err := strconv.ParseInt(strings.TrimSpace(f.text()), 10, 64)
	switch {
	case err != nil:
		f.note(LeftOut, "it is not a whole number of bytes per second: set "+throttleField)
		return 0
	case rate <= 0:
		return 0
	case rate < lowestThrottle:
		f.note(Risk, "raised to 1Ki, the lowest rate that Koperator accepts: a plain number means bytes per second, so check "+throttleField)
		return lowestThrottle
	}
	return rate
}
