package quota

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func parse[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func TestWholePodIsJudged(t *testing.T) {
	const (
		kafka   = `{name: kafka, resources: {requests: {memory: 768Mi}, limits: {memory: 768Mi}}}`
		shipper = `{name: shipper, resources: {limits: {memory: 64Mi}}}`
		sidecar = `{name: sidecar, restartPolicy: Always, resources: {limits: {memory: 64Mi}}}`
		plain   = `containers: [` + kafka + `]`
		team    = `status: {hard: {limits.memory: 800Mi}, used: {limits.memory: 768Mi}}`
		high    = `spec: {scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [high]}]}}, status: {hard: {pods: 1}, used: {pods: 1}}`
	)
	for name, c := range map[string]struct{ current, original, next, limits, quota, want string }{
		"the same Pod":                   {next: plain, quota: team},
		"a container":                    {next: `containers: [` + kafka + `, ` + shipper + `]`, quota: team, want: "limits.memory to 832Mi, and the limit is 800Mi"},
		"a limit that is also a request": {next: `containers: [` + kafka + `, ` + shipper + `]`, quota: `status: {hard: {memory: 800Mi}, used: {memory: 768Mi}}`, want: "832Mi"},
		"a sidecar":                      {next: plain + `, initContainers: [` + sidecar + `]`, quota: team, want: "832Mi"},
		"a small init container":         {next: plain + `, initContainers: [` + shipper + `]`, quota: team},
		"a large init container":         {next: plain + `, initContainers: [` + sidecar + `, {name: a, resources: {limits: {memory: 1Gi}}}]`, quota: team, want: "1088Mi"},
		"a default of a LimitRange":      {next: `containers: [` + kafka + `, {name: a}]`, limits: `[{default: {memory: 128Mi}}]`, quota: team, want: "896Mi"},
		"resources of the Pod":           {next: plain + `, resources: {limits: {memory: 2Gi}}`, quota: team, want: "2Gi"},
		"another resource": {
			next:  `containers: [{name: kafka, resources: {limits: {example.com/card: 2}}}]`,
			quota: `status: {hard: {requests.example.com/card: 1}}`, want: "requests.example.com/card to 2",
		},
		"what admission adds": {
			current: `containers: [` + kafka + `, ` + shipper + `], overhead: {memory: 32Mi}`, original: plain,
			next:  `containers: [{name: kafka, resources: {limits: {memory: 800Mi}}}]`,
			quota: `status: {hard: {limits.memory: 880Mi}, used: {limits.memory: 864Mi}}`, want: "896Mi",
		},
		"a container that leaves":      {current: `containers: [` + kafka + `, ` + shipper + `]`, next: plain, quota: `status: {hard: {limits.memory: 800Mi}, used: {limits.memory: 832Mi}}`},
		"a quota that was lowered":     {next: plain, quota: `status: {hard: {limits.memory: 700Mi}, used: {limits.memory: 768Mi}}`, want: "768Mi"},
		"a scope that the Pod enters":  {next: plain + `, priorityClassName: high`, quota: high, want: "pods to 2"},
		"a scope that the Pod is in":   {current: plain + `, priorityClassName: high`, original: plain, next: plain, quota: high},
		"a scope of other Pods":        {next: plain, quota: `spec: {scopes: [BestEffort]}, status: {hard: {pods: 0}}`},
		"affinity to other namespaces": {next: plain + `, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{namespaces: [a]}]}}`, quota: `spec: {scopes: [CrossNamespacePodAffinity]}, status: {hard: {pods: 0}}`, want: "pods to 1"},
	} {
		pod := func(specs ...string) *corev1.Pod {
			for _, spec := range specs {
				if spec != "" {
					return parse[*corev1.Pod](t, "spec: {"+spec+"}")
				}
			}
			return nil
		}
		r := Predict(pod(c.current, plain), pod(c.original, c.current, plain), pod(c.next), parse[[]corev1.LimitRangeItem](t, c.limits))
		got := WhyExceeded(parse[[]corev1.ResourceQuota](t, "[{"+c.quota+"}]"), r)
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestWhatOnePodFreesDoesNotCountForAnother(t *testing.T) {
	replacement := func(from, to string) Replacement {
		current := parse[*corev1.Pod](t, "spec: {containers: [{name: kafka, resources: {limits: {memory: "+from+"}}}]}")
		next := parse[*corev1.Pod](t, "spec: {containers: [{name: kafka, resources: {limits: {memory: "+to+"}}}]}")
		return Replacement{Current: current, Next: next, Needs: Usage(next)}
	}
	full := parse[[]corev1.ResourceQuota](t, "[{status: {hard: {limits.memory: 4Gi}, used: {limits.memory: 4Gi}}}]")
	if why := WhyExceeded(full, replacement("2Gi", "1Gi"), replacement("2Gi", "3Gi")); !strings.Contains(why, "5Gi") {
		t.Errorf("got %q", why)
	}
}
