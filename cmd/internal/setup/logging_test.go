package setup

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"testing"

	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"koperator.dev/koperator/internal/testenv"
)

// TestMain plays a component for TestLogIsJSON, because a process can set its logger only once.
func TestMain(m *testing.M) {
	if os.Getenv("IS_PROGRAM") == "" {
		testenv.Main(m)
		return
	}
	_, err := NewManager("program", ParseFlags(), nil)
	klog.Warning("from client-go")
	ctrl.Log.Error(err, "from the program")
}

func TestLogIsJSON(t *testing.T) {
	var log bytes.Buffer
	program := exec.CommandContext(t.Context(), os.Args[0])
	program.Env, program.Stderr = append(os.Environ(), "IS_PROGRAM=1", "KUBECONFIG="+os.DevNull), &log
	if err := program.Run(); err != nil {
		t.Fatal(err, &log)
	}
	said := map[string]bool{}
	for line := range bytes.Lines(log.Bytes()) {
		var entry struct{ Msg, Stacktrace string }
		if err := json.Unmarshal(line, &entry); err != nil {
			t.Errorf("%v: %s", err, line)
		}
		if entry.Stacktrace != "" {
			t.Errorf("a line has a stack trace: %s", line)
		}
		said[entry.Msg] = true
	}
	if !said["from client-go"] || !said["from the program"] {
		t.Errorf("lines are missing: %s", &log)
	}
}
