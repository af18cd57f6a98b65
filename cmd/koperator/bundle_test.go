package main

import (
	"archive/zip"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

// Everything that begins with "leak" is a secret.
const (
	carelessSpec = `{
  config: {num.io.threads: "12", plugin.secret: leak1, plugin.innocent: leak-config, plugin.pin: "73519046", plugin.token: password,
    plugin.login: 'Module required user_joe="leak-joe" password="leak-jaas";', plugin.url: "https://joe:leak-url@example.com"},
  nodes: [{id: 100, jvm: {options: ["-Dinnocent=leak-option", "-Dstore.pass=leak3"]}, podTemplate: {
    metadata: {annotations: {example.com/note: leak-annotation, service.beta.kubernetes.io/scheme: internal, service.beta.kubernetes.io/token: leak4}},
    spec: {containers: [{name: kafka,
      env: [{name: PASSWORD, value: orders}, {name: INNOCENT, value: leak-variable}, {name: GIVEN, valueFrom: {secretKeyRef: {name: given, key: a}}}],
      startupProbe: {httpGet: {port: 80, path: "/up?sig=leak-query", httpHeaders: [{name: X-Auth, value: leak-header}]}},
      lifecycle: {postStart: {exec: {command: [login, -pleakshort, --password, leak2]}}}}]}}}]}`
	carelessLog = `Kafka Server started
ssl.key.password = leak-a and leak-b
{"message":"{\"client_secret\":\"leak-c\"}"}
Authorization: Bearer leak-bearer
run --token leak-d
GET https://joe:leak-e@example.com/keys?sig=leak-f
clone https://leak-g@example.com on the internal network
got eyJhbGciOi.leak.leak
-----BEGIN EC PRIVATE KEY-----
leak-pem
-----END EC PRIVATE KEY-----
73519046 leak-refused leak-user leak"pwd=given leak\"pwd=given leak%22pwd%3Dgiven bGVhay11c2Vy
`
)

// Secrets are in the spec, in all that broker-manager makes of it, and without any name in logs, Events and status.
func TestBundleHasNoSecret(t *testing.T) {
	w := newOnCall(t, carelessSpec)
	w.patch(w.Cluster("orders"), `metadata: {annotations: {`+corev1.LastAppliedConfigAnnotation+`: leak-applied}}`)
	w.create(&corev1.Secret{}, `{metadata: {name: given}, stringData: {a: 'leak"pwd=given'}}`)
	w.create(&v1beta1.KafkaUser{}, `{metadata: {name: joe}, spec: {clusterRef: {name: orders}, authentication: {type: TLS}}}`)
	w.create(&corev1.Secret{}, `{metadata: {name: joe-kafka, labels: {%s: joe}}, stringData: {password: leak-user}}`, v1beta1.LabelUser)
	admin := testenv.Get(w.World, "orders-admin", &corev1.Secret{})
	key := strings.Split(string(admin.Data["tls.key"]), "\n")[2]
	bare := strings.Join(regexp.MustCompile(`(?:-p)?leak[\w-]+`).FindAllString(carelessSpec, -1), " ") + " " + key
	w.start(func(out http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/containerLogs/") {
			http.NotFound(out, r)
			return
		}
		fmt.Fprintln(out, carelessLog+bare+" the \x1bend")
	})
	w.edit(`{config: {plugin.password: leak-refused}}`)
	w.crash("orders-101", "refused "+bare)
	w.warn(w.pod("orders-100"), "FailedPostStartHook", bare)
	w.Must(w.Client.Create(w, &corev1.Event{ // of another cluster with the same name
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: w.Namespace}, Message: "leak-neighbor",
		InvolvedObject: corev1.ObjectReference{Namespace: "default", Name: "orders-100"},
	}))

	files := w.bundle("", "missing: partitions")
	for name, text := range files {
		for _, secret := range []string{"leak", "73519046", "bGVhay11c2Vy", key, w.pod("orders-100").Annotations[v1beta1.AnnotationStartedWith]} {
			for line := range strings.Lines(text) {
				if strings.Contains(line, secret) {
					t.Errorf("%s has a secret: %s", name, line)
				}
			}
		}
	}
	for name, want := range map[string]string{
		"status.txt": "refused [redacted]", "resources/KafkaCluster.yaml": `num.io.threads: "12"`, "resources/ConfigMap.yaml": "orders-100.orders-brokers",
		"resources/Pod.yaml": "INNOCENT", "resources/Event.yaml": "FailedPostStartHook", "resources/Node.yaml": "machine-", "resources/KafkaUser.yaml": "joe",
		"logs/orders-100/kafka.log": "Kafka Server started", "logs/orders-101/kafka.previous.log": "the end", "logs/orders-102/kafka.log": "the internal network",
	} {
		if !strings.Contains(files["orders/"+name], want) {
			t.Errorf("%s lacks %s:\n%s", name, want, files["orders/"+name])
		}
	}
	if !regexp.MustCompile(`(?s)scheme: internal.*name: PASSWORD\s+value: '\[redacted`).MatchString(files["orders/resources/Pod.yaml"]) {
		t.Error("the Pod lacks an annotation of Kubernetes, or shows a password that is the name of the cluster")
	}
	if lost := regexp.MustCompile(`(Time|since|initial-controllers): '\[redacted`).FindString(fmt.Sprint(files)); lost != "" {
		t.Errorf("too much is hidden: %s", lost)
	}

	w.allow("jane", readKafka, rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"pods", "pods/log"}, Verbs: []string{"get", "list"}})
	w.types("support-bundle orders --as jane --tail 0 -o "+w.TempDir()+"/bundle.zip", "", "Error.*--unchecked.*forbidden") // the key is in a Pod's last words
	if w.bundle("--as jane --unchecked", "missing: redaction of Secret values")["orders/logs/orders-100/kafka.log"] == "" {
		t.Error("the logs are missing")
	}
}

// bundle returns the files in a support bundle.
func (w *onCall) bundle(flags, says string) map[string]string {
	w.Helper()
	return w.bundleOf("orders", flags, says)
}

func (w *onCall) bundleOf(subject, flags, says string) map[string]string {
	w.Helper()
	name := w.TempDir() + "/bundle.zip"
	w.types("support-bundle "+subject+" -o "+name+" "+flags, "", says)
	archive, err := zip.OpenReader(name)
	w.Must(err)
	defer archive.Close()
	files := map[string]string{}
	for _, file := range archive.File {
		content, err := file.Open()
		w.Must(err)
		text, err := io.ReadAll(content)
		w.Must(err)
		files[file.Name] = string(text)
	}
	return files
}

// Reasons are in status, in Events and in the output of pipelines. A bundle could not recognize a previous value there.
func TestReasonsOfRestartsHaveNoSecret(t *testing.T) {
	const nodes = `{nodes: [
  {id: 100, config: {basic.auth.user.info: "joe:leak"}},
  {id: 101, jvm: {options: ["-Dstore.password=leak"]}},
  {id: 102, podTemplate: {spec: {containers: [{name: kafka, lifecycle: {postStart: {exec: {command: [login, leak]}}}}]}}}]}`
	w := newOnCall(t, nodes)
	w.edit(strings.ReplaceAll(nodes, "leak", "leak2"))
	if said := w.types("diff orders", "", "3 of 3"); strings.Contains(said, "leak") {
		t.Error(said)
	}
}
