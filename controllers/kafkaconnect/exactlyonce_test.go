package kafkaconnect

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

var exactlyOnceLine = regexp.MustCompile(`(?m)^exactly.once.source.support=(.)`)

// modes has the initial of each Pod's exactly.once.source.support.
func (w *world) modes() (initials string) {
	for _, d := range w.deployments() {
		pod := &corev1.Pod{}
		w.Must(w.Client.Get(w, w.Key(d.Name), pod))
		initial := "d"
		if line := exactlyOnceLine.FindStringSubmatch(pod.Annotations["kafka.koperator.dev/worker.properties"]); line != nil {
			initial = line[1]
		}
		initials += initial
	}
	return initials
}

func TestExactlyOnceTakesOneEdit(t *testing.T) {
	for _, test := range []struct {
		workers int32
		on, off string
	}{
		{1, "d e", "e d"},
		{2, "dd pd pe ee", "ee pe pd dd"},
		{3, "ddd pdd ppd ppe epe eee", "eee pee ppe ppd dpd ddd"},
	} {
		w := newWorld(t)
		w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Workers = &test.workers })
		w.deploy()
		switchTo := func(config v1beta1.Config, want string) {
			w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Config = config })
			seen := []string{w.modes()}
			for range 12 {
				w.r.forget(w.Key("cdc")) // as if broker-manager had restarted
				w.runFor(5 * time.Second)
				seen = append(seen, w.modes())
			}
			if got := strings.Join(slices.Compact(seen), " "); got != want {
				t.Errorf("the workers went through %s, want %s", got, want)
			}
			w.deploy()
		}
		switchTo(v1beta1.Config{"exactly.once.source.support": "enabled"}, test.on)
		switchTo(nil, test.off)
	}
}

func TestTransactionalACLsStayUntilTheLastWorkerIsDisabled(t *testing.T) {
	w := newWorld(t)
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) {
		spec.Workers, spec.Config = new(int32(2)), v1beta1.Config{"exactly.once.source.support": "enabled"}
	})
	w.deploy()
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Config = nil })
	hasACL := func() bool {
		return slices.ContainsFunc(w.user().Spec.ACLs, func(acl v1beta1.ACL) bool { return acl.Resource == v1beta1.ResourceTransactionalID })
	}
	for range 12 {
		w.runFor(5 * time.Second)
		if w.modes() != "dd" && !hasACL() {
			t.Fatalf("the workers are %s without their ACLs", w.modes())
		}
	}
	if hasACL() {
		t.Error("the ACLs have stayed")
	}
}
