//go:build e2e

package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// saveCredentials copies the user's Secret once. The same files must work after the upgrade.
const saveCredentials = `for key in ca.crt tls.crt tls.key; do
  kubectl get secret -n kafka counter-kafka -o "jsonpath={.data.${key/./\\.}}" | base64 -d > $key
done
cat > kcat.conf <<END
bootstrap.servers=$(kubectl get -n kafka kafkacluster/first -o jsonpath='{.status.externalListeners[0].bootstrap}')
security.protocol=ssl
ssl.ca.location=ca.crt
ssl.certificate.location=tls.crt
ssl.key.location=tls.key
END`

// kcat connects through the proxies.
const kcat = "timeout 120 kcat -F kcat.conf -q "

// writeUntilStopped produces the numbers from 1001 on, and notes each Pod that Kafka's nodes have meanwhile. kcat fails if a write does.
const writeUntilStopped = `set +x
while [ ! -e stop ]; do
  kubectl get pods -n kafka -l kafka.koperator.dev/node-id --no-headers -o custom-columns=:metadata.name,:metadata.uid >> pods
  sleep 2
done &
for ((number = 1001; ; number++)); do
  echo $number
  [ ! -e stop ] || { echo $number > last; break; }
  sleep 0.05
done | kcat -F kcat.conf -q -P -t numbers -X enable.idempotence=true -X sticky.partitioning.linger.ms=0`

// awaitRollout ends when all six nodes are ready with today's start script.
const awaitRollout = `set +x
until [ "$(kubectl get pods -n kafka -l kafka.koperator.dev/node-id -o jsonpath='{.items[*].spec.containers[0].env[*].name}' | grep -o DEFAULT_JVM_OPTS | wc -l)" = 6 ]; do
  sleep 2
done
kubectl wait -n kafka pods -l kafka.koperator.dev/node-id --for=condition=Ready --timeout=3m`

// kafkaPods matches the Pods of the nodes in whatMustStay.
var kafkaPods = regexp.MustCompile(`(?m)^Pod first-\d+ .*\n`)

// TestUpgrade replaces an older release, built from an earlier commit, under a running cluster. Each node restarts once, and nothing else
// is replaced. If that changes, the changelog must say so.
func TestUpgrade(t *testing.T) {
	u, old, next := newUser(t), testRelease("v0.0.1"), testRelease("v0.0.2")
	publish(t, old, next)
	t.Setenv("RELEASE", old.out)
	u.follow("Install Koperator")
	manifests := strings.NewReplacer("4.3.1", os.Getenv("KAFKA_VERSION"), "JVM_OPTIONS", jvmOptions(t)).Replace(string(read(t, "testdata/upgrade.yaml")))
	u.run("kubectl apply -f - <<'EOF'\n" + manifests + "EOF")
	u.run("kubectl wait -n kafka kafkacluster/first kafkatopic/numbers kafkauser/counter --for=condition=Ready --timeout=10m")
	u.awaitKoperator(old.version, "install")
	u.run(saveCredentials)
	u.produce(1, 1000)
	u.expectRecords("-G counters -X auto.offset.reset=earliest -e numbers", 1, 1000)
	checkpoint := u.backUpAndHoldRetention()
	before := u.whatStays()
	if preview := u.run(`"$BIN/kubectl-koperator" diff first -n kafka`); !strings.Contains(preview, "the upgrade of Koperator changes its Pod") {
		t.Errorf("diff does not announce the restart:\n%s", preview)
	}

	stopWriting := u.keepWriting()
	t.Setenv("RELEASE", next.out)
	u.replacePrograms(func() { u.follow("Install Koperator") })
	u.run(awaitRollout)
	u.awaitKoperator(next.version, "upgrade")
	time.Sleep(30 * time.Second) // for restarts that come late
	last := stopWriting()

	u.expectOneRestartEach()
	u.expectRecords("-G counters -X auto.offset.reset=earliest -e numbers", 1001, last) // the group's offsets have survived
	u.expectRecords("-C -t numbers -o beginning -e", 1, last)
	u.run("kubectl wait -n kafka kafkatopic/numbers kafkauser/counter --for=condition=Ready --timeout=1m")
	if after := withoutAdditions(u.whatStays(), before); after != before {
		t.Errorf("the upgrade has changed\n%s\ninto\n%s", before, after)
	}
	if checkpoint != "" {
		u.restoreAndRelease(checkpoint, last)
	}
	u.expectQuiet()
}

func (u user) whatStays() string {
	return kafkaPods.ReplaceAllString(backupWorkers.ReplaceAllString(u.run(whatMustStay), ""), "")
}

// keepWriting returns a function that ends the writes, and returns the last number.
func (u user) keepWriting() (stop func() int) {
	ended := make(chan error, 1)
	go func() {
		_, err := u.try(writeUntilStopped)
		ended <- err
	}()
	stop = sync.OnceValue(func() int {
		u.run("touch stop")
		if err := <-ended; err != nil {
			u.Errorf("a write has failed: %v", err)
		}
		last, _ := strconv.Atoi(strings.TrimSpace(u.run("cat last"))) // expectRecords notices a wrong one
		return last
	})
	u.Cleanup(func() { stop() })
	return stop
}

func (u user) expectOneRestartEach() {
	u.Helper()
	const want = "2 first-0 2 first-1 2 first-100 2 first-101 2 first-102 2 first-2"
	counts := u.run(`export LC_ALL=C; awk '{print $1, $2}' pods | sort -u | cut -d ' ' -f 1 | uniq -c`)
	if got := strings.Join(strings.Fields(counts), " "); got != want {
		u.Errorf("the nodes have had these numbers of Pods: %s", got)
	}
	crashes := u.run(`kubectl get pods -n kafka -l kafka.koperator.dev/node-id -o jsonpath='{.items[*].status.containerStatuses[*].restartCount}'`)
	if strings.Trim(crashes, "0 ") != "" {
		u.Errorf("containers have restarted: %s", crashes)
	}
}

// jvmOptions are those of all test clusters, as the items of a YAML list.
func jvmOptions(t *testing.T) string {
	options := regexp.MustCompile(`(?m)^-.*`).FindAllString(string(read(t, "../../internal/testenv/jvm/options")), -1)
	return `"` + strings.Join(options, `", "`) + `"`
}

func (u user) produce(first, last int) {
	u.Helper()
	u.run(fmt.Sprintf("seq %d %d | %s -P -t numbers -X acks=all -X sticky.partitioning.linger.ms=0", first, last, kcat))
}

func (u user) expectRecords(arguments string, first, last int) {
	u.Helper()
	var want []string
	for number := first; number <= last; number++ {
		want = append(want, strconv.Itoa(number))
	}
	u.run(kcat + arguments + " | sort -n > records")
	if got := strings.Fields(string(read(u.T, u.home, "records"))); !slices.Equal(got, want) {
		u.Errorf("kcat %s: got %d records, want exactly those from %d to %d", arguments, len(got), first, last)
	}
}

// withoutAdditions leaves out what an upgrade may add: CRDs, and the credentials with which cruisecontrol-manager rebalances by default.
func withoutAdditions(after, before string) (kept string) {
	for line := range strings.Lines(after) {
		fields := strings.Fields(line)
		isNew := len(fields) > 1 && !strings.Contains(before, " "+fields[1]+" ")
		mayBeAdded := strings.HasPrefix(line, "CustomResourceDefinition ") || strings.HasPrefix(line, "Secret first-cruisecontrol-manager ")
		if isNew && mayBeAdded {
			continue
		}
		kept += line
	}
	return kept
}
