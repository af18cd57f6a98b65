package main

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv/mockconnect"
)

func (w *onCall) startWorkers(t *testing.T) *mockconnect.Workers {
	set := w.createSet()
	authority, err := pki.NewAuthority("ca", w.Clock.Now(), rand.Reader)
	w.Must(err)
	leaf, err := authority.Issue(pki.Request{CommonName: "cdc", DNSNames: []string{connect.ServerName(set)}, Server: true, Client: true}, w.Clock.Now(), rand.Reader)
	w.Must(err)
	identity := map[string][]byte{"ca.crt": authority.CertificatePEM, "tls.crt": leaf.CertificatePEM, "tls.key": leaf.KeyPEM}
	w.Must(w.Client.Create(w, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: connect.Name(set)}, Data: identity}))
	workers := mockconnect.Start(t, identity, "")
	w.runWorker(newKubelet(t, map[string]string{"/portForward/" + w.Namespace + "/cdc-worker-0": workers.Address}), corev1.ConditionTrue)
	return workers
}

// report takes the states of a connector and of its tasks. Without any, the response cannot be read.
func report(workers *mockconnect.Workers, states string) {
	var all []string
	for i, state := range strings.Fields(states) {
		trace := map[string]string{"FAILED": "a.Outer: outer\n\tat a.B\nCaused by: a.Inner: no \x1bdatabase\n\tat a.C"}[state]
		all = append(all, fmt.Sprintf(`{"id": %d, "state": %q, "trace": %s}`, i-1, state, strings.ReplaceAll(fmt.Sprintf("%q", trace), `\x`, `\u00`)))
	}
	workers.Lock()
	defer workers.Unlock()
	workers.Canned = map[string][]byte{"status": nil}
	if len(all) > 0 {
		workers.Canned["status"] = fmt.Appendf(nil, `{"connector": %s, "tasks": [%s]}`, all[0], strings.Join(all[1:], ","))
	}
}

func TestRestartOfAConnectorIsRefused(t *testing.T) {
	w := newOnCall(t, "{}")
	workers := w.startWorkers(t)
	w.types("restart cdc runs", "", "Error: connector runs has not started yet: see kubectl koperator why kopcs/cdc -n "+w.Namespace)
	report(workers, "STOPPED")
	w.types("restart cdc runs", "", "Error: connector runs has not started yet")
	report(workers, "RUNNING RUNNING RUNNING")
	for line, want := range map[string]string{
		"restart cdc":                     `name one of its connectors, \[runs stopped\]`,
		"restart cdc runs stopped":        "name one of its connectors",
		"restart cdc other":               "cdc has no connector other",
		"restart cdc --all":               "only for a cluster",
		"restart cdc stopped":             "is stopped: .* Running with kubectl edit kopcs cdc -n " + w.Namespace,
		"restart kopcs/cdc runs --task 2": `has no task 2, only \[0 1\]`,
		"restart orders 100 --task 0":     "--task is only for a connector",
	} {
		w.types(line, "", "Error: .*"+want)
	}
	if len(workers.Changes) > 0 {
		t.Errorf("the workers got %s", workers.Changes)
	}
}

func TestRestartOfAConnectorIsFollowed(t *testing.T) {
	w := newOnCall(t, "{}")
	workers := w.startWorkers(t)
	workers.Connectors["runs"] = &mockconnect.Connector{}
	c, err := (&kubernetes{ConfigFlags: &genericclioptions.ConfigFlags{KubeConfig: &w.kubeconfig, Namespace: &w.Namespace}}).connect()
	w.Must(err)
	const runs, failed, restarts = "RUNNING RUNNING RUNNING", "RUNNING FAILED FAILED", "RUNNING RESTARTING RUNNING"
	long := func(states string) []string { return slices.Repeat([]string{states}, 2*steadyPolls) }
	for name, test := range map[string]struct {
		task *int
		// polls begin before the request, and the last one repeats.
		polls []string
		want  string
	}{
		"a slow start":     {nil, slices.Concat([]string{failed, failed}, long(restarts), []string{runs}), "^restarting connector runs\nconnector: RUNNING\ntask 0: RUNNING\ntask 1: RUNNING\n<nil>"},
		"a slow stop":      {nil, []string{runs, runs, runs, runs, restarts, failed}, "task 1: FAILED: a.Inner: no database\nconnector runs has failed after the restart: see kubectl koperator logs"},
		"a short run":      {nil, []string{failed, restarts, runs, runs, failed}, "has failed after the restart"},
		"a silent worker":  {nil, slices.Concat([]string{failed, failed}, long(""), []string{runs}), "task 1: RUNNING\n<nil>"},
		"paused":           {nil, []string{"PAUSED PAUSED"}, "task 0: PAUSED\n<nil>"},
		"no end":           {nil, []string{runs, "RUNNING UNASSIGNED"}, "task 0: UNASSIGNED\nconnector runs is still restarting: .* status kopcs/cdc -n .* --watch"},
		"one task":         {new(1), []string{failed, failed, "RUNNING FAILED RUNNING"}, "^restarting task 1 of connector runs\ntask 1: RUNNING\n<nil>"},
		"the same failure": {new(1), []string{failed}, "task 1 of connector runs has failed again, or is still starting"},
	} {
		var out bytes.Buffer
		target, err := c.findSet(w, "cdc", &out)
		w.Must(err)
		workers.Changes = nil
		report(workers, test.polls[0])
		err = (&connectorRestart{setTarget: target, name: "runs", task: test.task}).run(w, func(yield func() bool) {
			for i, goesOn := 1, true; goesOn; i++ {
				report(workers, test.polls[min(i, len(test.polls)-1)])
				goesOn = yield()
			}
		})
		if got := fmt.Sprint(out.String(), err); !regexp.MustCompile(test.want).MatchString(got) {
			t.Errorf("%s: want %s, got\n%s", name, test.want, got)
		}
		request := "POST /connectors/runs/restart"
		if test.task != nil {
			request = "POST /connectors/runs/tasks/1/restart"
		}
		if !slices.Equal(workers.Changes, []string{request}) {
			t.Errorf("%s: the workers got %s", name, workers.Changes)
		}
	}
}
