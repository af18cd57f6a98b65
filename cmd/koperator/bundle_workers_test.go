package main

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
)

const databasePassword = `leak1@cd$e"f <g>-ñ:leak-part`

// quotedPasswords returns a line for each way in which a plugin may log the password.
func quotedPasswords() []string {
	inJSON, _ := json.Marshal(databasePassword)
	lines := []string{databasePassword, string(inJSON), url.QueryEscape(databasePassword), url.PathEscape(databasePassword), "leak-part"}
	for _, user := range []string{"a:", "ab:", "abc:"} {
		lines = append(lines, base64.StdEncoding.EncodeToString([]byte(user+databasePassword)))
	}
	return lines
}

// crashWorker creates a worker that has logged the password in the Secret that it returns, before and after a crash.
func (w *onCall) crashWorker() *corev1.Secret {
	log := "cannot parse " + strings.Join(quotedPasswords(), "\ncannot parse ")
	kubelet := httptest.NewTLSServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) { fmt.Fprintln(out, log) }))
	w.Cleanup(kubelet.Close)
	identity, db, pod := &corev1.Secret{}, &corev1.Secret{}, &corev1.Pod{}
	w.create(identity, `{metadata: {name: cdc-workers}, stringData: {tls.key: private}}`)
	w.create(db, `{metadata: {name: pg.credentials}, stringData: {password: %q}}`, databasePassword)
	w.create(pod, `{metadata: {name: cdc-worker-0, labels: {%s: cdc}, annotations: {%s: '{"pg.credentials/password": %q}'}},
  spec: {nodeName: %s, securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}},
    volumes: [{name: a, secret: {secretName: cdc-workers}}, {name: b, projected: {sources: [{secret: {name: pg.credentials, items: [{key: password, path: p}]}}]}}],
    containers: [{name: connect, image: a, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}`,
		v1beta1.LabelConnectorSet, connect.AnnotationVersions, connect.SecretVersion(identity.Data, db.Data["password"]),
		w.addWorkerNode(int32(kubelet.Listener.Addr().(*net.TCPAddr).Port)))
	w.ChangeStatus(pod, func() {
		ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", Message: "cannot parse " + databasePassword}}
		pod.Status.Phase = corev1.PodRunning
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "connect", RestartCount: 1, State: ended, LastTerminationState: ended}}
	})
	return db
}

func (w *onCall) expectNoPassword(files map[string]string) {
	w.Helper()
	traces := []string{"leak"}
	for _, encoded := range quotedPasswords()[5:] {
		traces = append(traces, encoded[8:20])
	}
	for name, text := range files {
		for _, trace := range traces {
			if _, rest, hasLeaked := strings.Cut(text, trace); hasLeaked {
				w.Errorf("%s has %s%.30s", name, trace, rest)
			}
		}
	}
}

func TestBundleHasNoPasswordThatAWorkerHasHad(t *testing.T) {
	w := newOnCall(t, "{}")
	w.createSet()
	db := w.crashWorker()
	check := func(omission string) {
		t.Helper()
		for _, subject := range []string{"orders", "cdc"} {
			files := w.bundleOf(subject, "", "wrote")
			w.expectNoPassword(files)
			for _, name := range []string{"logs/cdc-worker-0/connect.log", "logs/cdc-worker-0/connect.previous.log", "resources/Pod.yaml"} {
				if isQuoted := strings.Contains(files[subject+"/"+name], "cannot parse"); isQuoted != (omission == "") {
					t.Errorf("%s/%s quotes the worker: %t, although %q", subject, name, isQuoted, omission)
				}
			}
			want := fmt.Sprintf("connect.previous: omitted, because %s, so the log cannot be redacted. To review it yourself, run kubectl logs cdc-worker-0 -c connect -n %s --previous", omission, w.Namespace)
			if missing := files[subject+"/missing.txt"]; omission != "" && !strings.Contains(missing, want) {
				t.Errorf("missing.txt lacks %s:\n%s", want, missing)
			}
		}
	}
	check("")
	w.patch(db, "stringData: {password: another}")
	check("the key password of the Secret pg.credentials has changed since the Pod started")
	w.Must(w.Client.Delete(w, db))
	check("the Secret pg.credentials is gone")
}

func TestBundleOmitsTheLogOfAnUncheckedWorker(t *testing.T) {
	if err := (&bundle{}).whyOmitted(logSource{set: "cdc", uid: "new"}, false); err == nil {
		t.Error("the log is included")
	}
}

func TestATenantWritesTheBundleOfASet(t *testing.T) {
	w := newOnCall(t, "{}")
	set := w.createSet()
	w.crashWorker()
	w.create(&v1beta1.KafkaUser{}, `{metadata: {name: cdc-workers}, spec: {clusterRef: {name: orders}, authentication: {type: TLS}}}`)
	w.warn(set, "Failed", "runs has failed")
	read := []string{"get", "list"}
	w.allow("jane", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: read})
	files := w.bundleOf("kopcs/cdc", "--as jane", `^wrote [^\n]*\n$`)
	w.expectNoPassword(files)
	for name, want := range map[string]string{
		"status.txt": "terminated with exit code 1 (cannot parse [redacted])", "resources/KafkaConnectorSet.yaml": "name: runs", "resources/KafkaUser.yaml": "cdc-workers",
		"resources/Event.yaml": "runs has failed", "logs/cdc-worker-0/connect.log": "cannot parse [redacted]",
	} {
		if !strings.Contains(files["cdc/"+name], want) {
			t.Errorf("%s lacks %s:\n%s", name, want, files["cdc/"+name])
		}
	}
	if strings.Contains(fmt.Sprint(files), "orders-100") {
		t.Error("the bundle has the cluster's objects")
	}

	w.allow("joe", readKafka, rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"pods", "pods/log"}, Verbs: read})
	w.types("support-bundle cdc --as joe -o "+w.TempDir()+"/bundle.zip", "", "Error.*--unchecked.*forbidden")
	if w.bundleOf("cdc", "--as joe --unchecked", "missing: redaction of Secret values")["cdc/logs/cdc-worker-0/connect.log"] == "" {
		t.Error("an unreadable Secret counts as deleted")
	}
}
