package internaltopics

import (
	"strconv"

	"koperator.dev/koperator/internal/kafka"
)

// Originals are the min.insync.replicas that topics had before they began to get replicas, by topic; "" if a topic had none of its own.
type Originals map[string]string

// MinISRPlan is the next step for the min.insync.replicas of internal topics.
type MinISRPlan struct {
	// Changes are applied first.
	Changes map[string]kafka.ConfigChange
	// Originals are stored afterwards. A topic changes only once its original is stored, so a crash never loses one.
	Originals Originals
}

// PlanMinISR keeps a topic writable while its only replica is copied, by setting its min.insync.replicas to 1. When the topic has all its
// replicas, it gets its original value back, or the higher one that it would be created with now. configs are the topics' own properties.
func PlanMinISR(topics []Topic, configs map[string]map[string]string, stored Originals) MinISRPlan {
	plan := MinISRPlan{Changes: map[string]kafka.ConfigChange{}, Originals: Originals{}}
	for _, t := range topics {
		config, isKnown := configs[t.Name]
		original, isStored := stored[t.Name]
		if isStored {
			plan.Originals[t.Name] = original
		}
		if !isKnown || t.Leaderless {
			continue // a change of min.insync.replicas makes Kafka forget the eligible leader replicas (KIP-966)
		}
		current := config[kafka.MinInSyncReplicas]
		grows := t.LacksReplicas()
		switch {
		case grows && !isStored:
			plan.Originals[t.Name] = current
		case grows && t.Fewest == 1:
			plan.set(t.Name, current, "1")
		case isStored && !grows && !t.Moving && !t.OutOfSync:
			if current == "1" || current == original { // any other value is a user's
				plan.set(t.Name, current, t.finalMinISR(original))
			}
			delete(plan.Originals, t.Name)
		}
	}
	return plan
}

func (t Topic) finalMinISR(original string) string {
	if value, err := strconv.Atoi(original); err == nil && !t.LacksReplicas() && value < t.MinISR {
		return strconv.Itoa(t.MinISR)
	}
	return original
}

func (p MinISRPlan) set(topic, current, wanted string) {
	if wanted == current {
		return
	}
	if wanted == "" {
		p.Changes[topic] = kafka.ConfigChange{Remove: []string{kafka.MinInSyncReplicas}}
		return
	}
	p.Changes[topic] = kafka.ConfigChange{Set: map[string]string{kafka.MinInSyncReplicas: wanted}}
}
