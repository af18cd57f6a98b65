package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

const tuningVariable = "DEFAULT_PROPERTIES"

// brokerTuning has the defaults that a broker in production needs.
var brokerTuning = []string{
	// The kernel then sizes the buffers. Kafka's fixed ones limit a connection between zones to some tens of MiB/s.
	"socket.send.buffer.bytes=-1", "socket.receive.buffer.bytes=-1", "replica.socket.receive.buffer.bytes=-1",
	// All clients reconnect at once after a restart.
	"socket.listen.backlog.size=1024",
	// Twice Kafka's defaults, and no more: a broker ignores all dynamic properties if one of them more than halves a thread count.
	"num.replica.fetchers=2", "num.recovery.threads.per.data.dir=4",
	// A follower that learns of an election before the new leader pauses the partition for this long, and its writes with it. Each failed
	// fetch from a dead leader logs a stack trace: 25 KB a second with this value, and 130 with 50 ms.
	"replica.fetch.backoff.ms=250",
	// A year. After Kafka's seven days, an idle consumer would skip the records that it has not read, and a stopped sink repeat all others.
	"offsets.retention.minutes=525600",
}

const (
	// A restarted node has a new IP address. The JVM's default would keep the old one for 30 seconds, which is longer than a broker's
	// session with the controller, and as long as a follower may lag.
	shortDNSCache = "-Dsun.net.inetaddr.ttl=5"
	// After an OutOfMemoryError, Kafka would keep sending heartbeats without the thread or the partition that the error has hit.
	exitOnOutOfMemory = "-XX:+ExitOnOutOfMemoryError"
	// NoJavaWarnings keeps Java 25 from writing plain text into a JSON log when Kafka's libraries use sun.misc.Unsafe or load a codec. The
	// first option is in its form as a property, which older releases of Java ignore instead of refusing to start. The last hides
	// Java's complaint that the image's class archive was made without the second.
	NoJavaWarnings = "-Dsun.misc.unsafe.memory.access=allow --enable-native-access=ALL-UNNAMED -Xlog:cds=off"
)

// tuningScript reads server.properties at each start, because dynamic properties enter it while the Pod exists. Its JVM options go in
// the heap's variable, which precedes the user's options on the command line.
const tuningScript = `tuning=
for property in ${` + tuningVariable + `:-}; do
  grep -q "^${property%%=*}=" ` + configPath + "/" + PropertiesKey + ` || tuning="$tuning --override $property"
done
export ` + heapVariable + `="` + shortDNSCache + " " + NoJavaWarnings + " " + exitOnOutOfMemory + ` ${` + heapVariable + `:--Xmx1G -Xms1G}"
`

// Tune adds production defaults to a Pod that is about to be created. In server.properties, they would restart every existing node. The
// user's config and JVM options override them. Call it before HideHeap.
func Tune(pod *corev1.Pod, isBroker bool) {
	if !HasStartScript(pod) {
		return
	}
	kafka := KafkaOf(pod)
	kafka.Command[2] = CloseJMX + tuningScript + kafka.Command[2]
	if isBroker {
		kafka.Env = append(kafka.Env, corev1.EnvVar{Name: tuningVariable, Value: strings.Join(brokerTuning, " ")})
		addArguments(kafka, "$tuning")
	}
}

// TunedValue returns the value that a Pod gives a property which server.properties lacks, or "".
func TunedValue(pod *corev1.Pod, key string) string {
	for property := range strings.FieldsSeq(variableOf(pod, tuningVariable)) {
		if value, found := strings.CutPrefix(property, key+"="); found {
			return value
		}
	}
	return ""
}

// addArguments extends the start script's last line, which starts Kafka.
func addArguments(kafka *corev1.Container, arguments string) {
	kafka.Command[2] = strings.TrimSuffix(kafka.Command[2], "\n") + " " + arguments + "\n"
}
