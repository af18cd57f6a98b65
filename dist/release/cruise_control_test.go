package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// mockMvn writes its arguments into the one jar that the Dockerfile looks for.
const mockMvn = `#!/bin/sh
mkdir -p image/libs
echo "$*" >image/libs/cruise-control-metrics-reporter-1.jar
`

// There is no container engine in the tests, so this runs the Dockerfile's scripts, with mocks of mvn and java.
func TestCruiseControlImageFitsThePods(t *testing.T) {
	scripts := regexp.MustCompile(`(?ms)^RUN <<'EOF'\n(.*?)^EOF$.*^COPY --chmod=755 <<'EOF' (\S+)\n(.*?)^EOF$`).
		FindStringSubmatch(string(read(t, "../cruise-control/Dockerfile")))
	if scripts == nil {
		t.Fatal("the Dockerfile lacks the script that assembles the jars, or the start script")
	}
	broker := parsed(t, read(t, "../../controllers/internal/desired/testdata/cruise-control/100-pod.yaml"))[0]
	reporter := field[[]any](field[[]any](broker, "spec.initContainers")[0], "command")[4].(string)
	for version, group := range map[string]string{"2.5.146": "com.linkedin.cruisecontrol", "3.1.0": "io.cruise-control"} {
		dir := t.TempDir()
		run := func(script string, env ...string) string {
			command := exec.Command("sh", "-c", script)
			command.Dir, command.Env = dir, append([]string{"PATH=" + dir + ":" + os.Getenv("PATH")}, env...)
			output, err := command.CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %s", err, output)
			}
			return string(output)
		}
		must(t, os.WriteFile(filepath.Join(dir, "mvn"), []byte(mockMvn), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, "java"), []byte("#!/bin/sh\necho \"$*\"\n"), 0o755))
		run(scripts[1], "VERSION="+version)
		if got := run("cat " + strings.Replace(reporter, "/opt/cruise-control", "image", 1)); !strings.Contains(got, "-Dcc.group="+group+" -Dcc.version="+version) {
			t.Errorf("mvn was called with %s", got)
		}
		must(t, os.WriteFile(filepath.Join(dir, scripts[2]), []byte(scripts[3]), 0o755))
		got := run("image/kafka-cruise-control-start.sh file", "HEAP_OPTS=-Xms1g -Xmx1g", "KAFKA_HEAP_OPTS=-Xmx2g", "KAFKA_OPTS=-Da=b")
		if want := "-Xms1g -Xmx1g -Da=b -cp image/libs/* com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain file\n"; got != want {
			t.Errorf("java was called with %s", got)
		}
	}
}
