//go:build e2e

package desired

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

// A node changes to JSON while it runs. Messages with several lines and stack traces take one line each.
func TestRealKafkaLogsJSON(t *testing.T) {
	k := realkafka.New(t)
	k.Options = append(k.Options, strings.Fields(NoJavaWarnings)...) // as in a Pod
	configure := func(logging *v1beta1.Logging) {
		text := Logging(&v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{Logging: logging}})
		if err := os.WriteFile(filepath.Join(k.Dir, "log4j2.yaml"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	log := func() []byte {
		text, err := os.ReadFile(filepath.Join(k.Dir, "node-0.log"))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	k.AddController(0, true)
	configure(nil)
	k.Start(0)
	configure(&v1beta1.Logging{Format: "JSON", Root: "DEBUG"})
	k.Eventually("JSON without a restart", time.Minute, func() bool { return bytes.Contains(log(), []byte("\n{\"time\"")) })
	k.Stop(0, syscall.SIGKILL)

	before := len(log())
	k.Start(0) // it connects and hangs up, which Kafka logs with a stack trace
	k.Eventually("a stack trace", time.Minute, func() bool { return bytes.Contains(log()[before:], []byte(`"exception"`)) })
	k.Stop(0, syscall.SIGTERM)
	var all strings.Builder
	for line := range bytes.Lines(log()[before:]) {
		var entry struct {
			Time                              time.Time
			Level, Logger, Message, Exception string
		}
		if err := json.Unmarshal(line, &entry); err != nil || entry.Time.IsZero() {
			t.Fatalf("%v: %s", err, line)
		}
		fmt.Fprintln(&all, entry.Level, entry.Logger, entry.Message, entry.Exception)
	}
	for _, want := range []string{"INFO kafka.server.ControllerServer", "\n\tnode.id = 0\n", "\n\tat org.apache.kafka."} {
		if !strings.Contains(all.String(), want) {
			t.Errorf("the log lacks %q", want)
		}
	}
}
