package outage

import (
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

func TestAway(t *testing.T) {
	noon := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		// up tells by the minute whether the broker serves.
		up   []bool
		want time.Duration
	}{
		"it has always been there":    {[]bool{true, true}, -1},
		"down":                        {[]bool{true, false, false}, time.Minute},
		"back":                        {[]bool{false, true}, -1},
		"down again":                  {[]bool{false, true, false, true}, -1},
		"down again, and not back":    {[]bool{false, true, false}, 2 * time.Minute},
		"it keeps crashing":           {[]bool{false, true, false, true, false, true}, 0},
		"it has crashed, and is calm": {[]bool{false, true, false, true, false, true, true, true, true, true, true}, -1},
		"down after a calm time":      {[]bool{false, true, true, true, true, true, true, false}, 7 * time.Minute},
		"down just when it is calm":   {[]bool{false, true, true, true, true, true, false}, 6 * time.Minute},
	} {
		log := &Log{}
		for minute, up := range test.up {
			log.See([]int32{1, 2}, &kafka.Cluster{Brokers: map[int32]kafka.Broker{1: {ID: 1, Fenced: !up}, 2: {ID: 2}}}, noon.Add(time.Duration(minute)*time.Minute))
		}
		since, away := log.Away()[1]
		if away != (test.want >= 0) || away && !since.Equal(noon.Add(test.want)) {
			t.Errorf("%s: away %v since %v", name, away, since)
		}
		if len(log.Away()) > 1 {
			t.Errorf("%s: %v", name, log.Away())
		}
	}
}

// Nobody knows what a broker has done while Kafka could not be asked.
func TestOutageBeginsAnewAfterAGap(t *testing.T) {
	noon := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	log := &Log{}
	for _, after := range []time.Duration{0, time.Minute, 2 * time.Hour} {
		log.See([]int32{1}, &kafka.Cluster{}, noon.Add(after))
	}
	if away := noon.Add(2 * time.Hour).Sub(log.Away()[1]); away != 0 {
		t.Errorf("the broker has been away for %s", away)
	}
}
