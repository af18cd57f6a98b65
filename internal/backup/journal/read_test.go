package journal

import (
	"encoding/json"
	"testing"

	"koperator.dev/koperator/internal/backup/format"
)

func TestAJournalOfOneTopicKeepsItsSuspendedSettings(t *testing.T) {
	packed, err := format.Pack(json.RawMessage(`{"Running": {"Name": "r", "Topic": "a", "Into": "b", "Stage": "Producing", "Suspended": {"max.message.bytes": "7"}}}`))
	if err != nil {
		t.Fatal(err)
	}
	j, err := Read(packed, nil)
	if err != nil || j.Running.Suspended["b"][format.MaxMessageBytes] != "7" {
		t.Errorf("got %+v: %v", j.Running, err)
	}
}
