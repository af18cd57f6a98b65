package connectors

import (
	"encoding/base64"
	"net/url"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

const withPassword = `connectors: [{name: c, class: a.B, produce: [payments.a], config: {password: "${secrets:db:password}"}}]`

func TestEncodingsOfAPasswordAreRedacted(t *testing.T) {
	in := inputsOf(t, withPassword)
	r := in.Redactor(in.Resolve(), true)
	encoded := func(user string) string { return base64.StdEncoding.EncodeToString([]byte(user + ":" + password)) }
	for _, text := range []string{password, "hunter2", "hunter2-key", strconv.Quote(password), url.QueryEscape(password), encoded("a"), encoded("ab"), encoded("abc")} {
		if got := r.quote("login " + text + " failed"); !strings.Contains(got, "[redacted]") || strings.Contains(got, "hunter2") || !strings.HasSuffix(got, " failed") {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestOnlyTheClassIsShownIfAValueIsUnknown(t *testing.T) {
	const trace = "org.apache.kafka.connect.errors.ConnectException: outer\n\tat a.B.c(B.java:1)\nCaused by: java.sql.SQLException: hunter3 is wrong\n\t... 3 more"
	for name, test := range map[string]struct {
		spec       string
		areCurrent bool
		want       string
	}{
		"all are known":          {withPassword, true, "SQLException: hunter3 is wrong"},
		"a Secret has changed":   {withPassword, false, "SQLException: " + seeLogs},
		"a Secret was deleted":   {strings.Replace(withPassword, ":db:", ":gone:", 1), true, "SQLException: " + seeLogs},
		"a provider of the user": {"config: {config.providers: vault}\n" + strings.Replace(withPassword, "secrets:", "vault:", 1), true, "SQLException: " + seeLogs},
	} {
		in := inputsOf(t, test.spec)
		wanted := in.Resolve()
		if got := in.Redactor(wanted, test.areCurrent).For(wanted[0]).cause(trace); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestOnlyACurrentWorkersLastWordsAreQuoted(t *testing.T) {
	in, w := inputsOf(t, withPassword), workerLike("cdc-worker-0", "down")
	ended := &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", Message: "wrong " + password}
	w.Pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "connect", State: corev1.ContainerState{Terminated: ended}}}
	for current, want := range map[string]string{"cdc-worker-0": "(wrong [redacted])", "another": "(Error)"} {
		r := Report{Workers: []Worker{w}, Redactor: in.Redactor(in.Resolve(), true), Current: []string{current}}
		if got := r.problemOf(w.Name).Message; !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}
