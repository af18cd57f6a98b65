//go:build e2e

package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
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

// TestUpgrade replaces an older release, built from an earlier commit, under a running cluster. If it fails because Kafka has to restart,
// the changelog must say so.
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
	before := backupWorkers.ReplaceAllString(u.run(whatMustStay), "")

	t.Setenv("RELEASE", next.out)
	u.replacePrograms(func() { u.follow("Install Koperator") })
	u.awaitKoperator(next.version, "upgrade")
	u.produce(1001, 2000)
	u.expectRecords("-G counters -X auto.offset.reset=earliest -e numbers", 1001, 2000) // the group's offsets have survived
	u.expectRecords("-C -t numbers -o beginning -e", 1, 2000)
	u.run("kubectl wait -n kafka kafkatopic/numbers kafkauser/counter --for=condition=Ready --timeout=1m")
	time.Sleep(30 * time.Second) // for restarts that come late
	if after := withoutNewCRDs(backupWorkers.ReplaceAllString(u.run(whatMustStay), ""), before); after != before {
		t.Errorf("the upgrade has changed\n%s\ninto\n%s", before, after)
	}
	if checkpoint != "" {
		u.restoreAndRelease(checkpoint)
	}
	var message string
	if !strings.Contains(u.run(`kubectl get -n kafka pod/first-0 -o jsonpath='{.spec.containers[0].env[*].name}'`), "VOLUME_RESERVES") {
		message = "a full volume can erase records until the nodes have restarted once: kubectl koperator restart -n kafka first --all"
	}
	u.expectMessage(message)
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

// withoutNewCRDs drops the CRDs that a release adds. One that was replaced still differs.
func withoutNewCRDs(after, before string) (kept string) {
	for line := range strings.Lines(after) {
		fields := strings.Fields(line)
		isNewCRD := len(fields) > 1 && fields[0] == "CustomResourceDefinition" && !strings.Contains(before, " "+fields[1]+" ")
		if !isNewCRD {
			kept += line
		}
	}
	return kept
}
