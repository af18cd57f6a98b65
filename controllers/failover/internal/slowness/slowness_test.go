package slowness

import (
	"slices"
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

const second = time.Second

// stalls returns for how long something has been stalled at each moment.
type stalls func(at time.Duration) time.Duration

func never(time.Duration) time.Duration { return 0 }

func rhythm(stalled, every, from, until time.Duration) stalls {
	return func(at time.Duration) time.Duration {
		if phase := (at - from) % every; at >= from && at < until && phase < stalled {
			return phase
		}
		return 0
	}
}

type trouble struct{ process, disk stalls }

// observe samples three brokers for five minutes, and returns when broker 1 began and ceased to be slow.
func observe(t *testing.T, first, others trouble) (began, ceased time.Duration, symptom string) {
	var h History
	start := time.Now()
	for at := time.Duration(0); at < 5*time.Minute; at += Interval + 7*time.Millisecond {
		now := start.Add(at)
		var brokers []Broker
		for id, trouble := range []trouble{others, first, others} {
			b := Broker{ID: int32(id), Contact: kafka.Contact{AskedAt: start}, FetchedAgo: 250*time.Millisecond + max(trouble.process(at), trouble.disk(at))}
			if paused := trouble.process(at); paused > 0 {
				b.Contact.WaitingSince = now.Add(-paused)
			}
			brokers = append(brokers, b)
		}
		h.Add(now, brokers)
		switch v := h.Verdicts(); {
		case v[0].Symptom != "" || v[2].Symptom != "":
			t.Fatalf("after %s: %+v", at, v)
		case v[1].Symptom != "" && began == 0:
			began, symptom = at, v[1].Symptom
		case v[1].Symptom != "" && ceased != 0:
			t.Fatalf("the verdict flaps after %s", at)
		case v[1].Symptom == "" && began != 0 && ceased == 0:
			ceased = at
		}
	}
	return began, ceased, symptom
}

func TestASickBrokerIsNamed(t *testing.T) {
	const from, until = time.Minute, 3 * time.Minute
	often, long := rhythm(2700*time.Millisecond, 3*second, from, until), rhythm(7*second, 10*second, from, until)
	for name, c := range map[string]struct {
		trouble
		symptom string
	}{
		"paused":          {trouble{often, never}, AnswersLate},
		"a stalling disk": {trouble{never, often}, FetchesLate},
		"longer stalls":   {trouble{never, long}, FetchesLate},
	} {
		began, ceased, symptom := observe(t, c.trouble, trouble{never, never})
		if began < from || began > from+25*second || ceased < until || ceased > until+window || symptom != c.symptom {
			t.Errorf("%s: slow from %s to %s: %s", name, began, ceased, symptom)
		}
	}
}

func TestADiskThatHangsIsNamed(t *testing.T) {
	for _, c := range [][2]time.Duration{{14, 15}, {20, 22}, {28, 30}, {3600, 7200}} {
		began, _, _ := observe(t, trouble{never, rhythm(c[0]*second, c[1]*second, time.Minute, time.Hour)}, trouble{never, never})
		if began == 0 || began > time.Minute+window+2*second {
			t.Errorf("with stalls for %d of every %d s: slow after %s", c[0], c[1], began)
		}
	}
}

func TestLateMeansFarBehindTheTypicalPeer(t *testing.T) {
	for want, sorted := range map[bool][][]time.Duration{
		true:  {{0, 8}, {0, 2, 2, 7, 8}},
		false: {{8}, {3, 8}, {0, 3, 3, 3, 8}},
	} {
		for _, delays := range sorted {
			for i := range delays {
				delays[i] *= second
			}
			if got := isLate(8*second, delays); got != want {
				t.Errorf("8s among %v: got %v", delays, got)
			}
		}
	}
}

func TestNobodyIsAccused(t *testing.T) {
	healthy, often := trouble{never, never}, rhythm(2700*time.Millisecond, 3*second, 0, time.Hour)
	for name, c := range map[string][2]trouble{
		"one long pause":      {{rhythm(25*second, time.Hour, time.Minute, time.Hour), never}, healthy},
		"a pause every 20 s":  {{rhythm(5*second, 20*second, 0, time.Hour), never}, healthy},
		"short pauses":        {{rhythm(800*time.Millisecond, second, 0, time.Hour), never}, healthy},
		"three hiccups":       {{rhythm(2*second, 10*second, 0, time.Hour), never}, healthy},
		"a slow start":        {{rhythm(2700*time.Millisecond, 3*second, 0, warmUp), never}, healthy},
		"all seem slow to us": {{often, never}, {often, never}},
		"a slow controller":   {{never, often}, {never, often}},
	} {
		if began, _, _ := observe(t, c[0], c[1]); began != 0 {
			t.Errorf("%s: slow after %s", name, began)
		}
	}
}

// After a pause, a busy broker answers before it fetches again. The delays are like those of Kafka on an overloaded machine.
func TestAPauseAndAHiccupAccuseNobody(t *testing.T) {
	const ms = time.Millisecond
	pause := []Delays{{1400 * ms, 850 * ms}, {2400 * ms, 1850 * ms}, {3400 * ms, 2850 * ms}, {4400 * ms, 3850 * ms}, {0, 4850 * ms}, {0, 5850 * ms}}
	hiccup := []Delays{{}, {}, {0, 1750 * ms}}
	var r record
	now := time.Now()
	for _, delays := range slices.Concat(pause, hiccup) {
		now = now.Add(Interval)
		r.add(sample{at: now, Delays: delays, isLate: delays.longest() >= lateAfter})
	}
	if r.symptom != "" {
		t.Errorf("slow: %s", r.symptom)
	}
}

func TestARestartedBrokerBeginsAgain(t *testing.T) {
	for _, restart := range []kafka.Contact{{Reach: kafka.Refuses}, {Target: kafka.Target{Address: "another"}}} {
		var h History
		now := time.Now()
		healthy := Broker{ID: 0, Contact: kafka.Contact{AskedAt: now}}
		sick := Broker{ID: 1, Contact: healthy.Contact, FetchedAgo: 2 * second}
		for range 60 {
			now = now.Add(second)
			h.Add(now, []Broker{healthy, sick})
		}
		if v := h.Verdicts()[1]; v.Symptom == "" || v.Worst != (Delays{Fetch: 1500 * time.Millisecond}) {
			t.Fatalf("got %+v", v)
		}
		restart.AskedAt = now
		h.Add(now, []Broker{healthy, {ID: 1, Contact: restart}})
		h.Add(now, []Broker{healthy, sick})
		if v := h.Verdicts()[1]; v.Symptom != "" {
			t.Errorf("after %+v: %+v", restart, v)
		}
	}
}
