package journal

import (
	"errors"

	"koperator.dev/koperator/internal/backup/format"
)

// Read parses a stored journal of any version. brokers are those of the cluster, for an attempt that has not recorded them.
func Read(packed []byte, brokers []int32) (j Journal, _ error) {
	if err := format.Unpack(packed, &j); err != nil || j.Running == nil {
		return j, err
	}
	if err := readSuspended(packed, j.Running); err != nil {
		return j, err
	}
	// v0.6.0 had no KafkaRestores. Its kubectl plugin ran a restore itself, and stored no name, stage or brokers.
	a := j.Running
	a.IsUnclaimed = a.Name == "" && a.Outcome == nil
	if a.Stage == "" {
		stage, err := stageOfStep(packed, a.Topic)
		if err != nil {
			return j, err
		}
		a.Stage = stage
	}
	if a.Stage.UsesVolumes() && len(a.Brokers) == 0 {
		a.Brokers = brokers
	}
	return j, nil
}

// stageOfStep converts the number of finished steps in a journal of v0.6.0.
func stageOfStep(packed []byte, topic string) (Stage, error) {
	var stored struct{ Running struct{ Step int } }
	if err := format.Unpack(packed, &stored); err != nil {
		return "", err
	}
	stages := []Stage{Preparing, Writing, Starting, Finishing, Admitting}
	if topic != "" {
		stages = []Stage{Preparing, Producing, Admitting}
	}
	step := stored.Running.Step
	if step < 0 || step >= len(stages) {
		return "", errors.New("it has an unknown step")
	}
	return stages[step], nil
}

// readSuspended converts the settings in a journal of v0.8.0 or earlier, which restored one topic at a time.
func readSuspended(packed []byte, a *Attempt) error {
	var stored struct {
		Running struct{ Suspended map[string]string }
	}
	if err := format.Unpack(packed, &stored); err != nil {
		return err
	}
	if len(stored.Running.Suspended) > 0 {
		a.Suspended = map[string]map[string]string{a.Into: stored.Running.Suspended}
	}
	return nil
}
