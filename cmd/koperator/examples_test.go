package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/cruisecontrol/alerts"
	"koperator.dev/koperator/internal/testenv/golden"
	simulated "koperator.dev/koperator/test/simulation/world"
)

// scene has the controllers at work in the simulation, and a user at a terminal.
type scene struct {
	*simulated.World
	t   *testing.T
	c   *connection
	out strings.Builder
	// pages has the manual's pages that show examples, by file.
	pages map[string]string
}

func (s *scene) Since(t time.Time) time.Duration { return s.Now().Sub(t) }

func (s *scene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) target(args ...string) *target {
	t, err := s.c.find(s.t.Context(), args, &s.out)
	s.must(err)
	return t
}

func (s *scene) types(command string) { fmt.Fprintf(&s.out, "\n$ kubectl koperator %s\n", command) }

func (s *scene) views() []view {
	views, err := s.c.readStatus(s.t.Context(), nil)
	s.must(err)
	return views
}

// until lets time pass until the status matches, and returns the groups of the match.
func (s *scene) until(pattern string) []string {
	s.t.Helper()
	status, wanted := "", regexp.MustCompile(pattern)
	for range 3600 {
		s.Run(time.Second, func() bool { return false })
		status = s.views()[0](s.Now()).String()
		if match := wanted.FindStringSubmatch(status); match != nil {
			return match
		}
	}
	s.t.Fatalf("the status never has %s:\n%s", pattern, status)
	return nil
}

func (s *scene) statusAndWhy(node string) {
	s.types("status orders")
	s.must(s.c.showStatus(s.t.Context(), nil, &s.out))
	s.types("why orders " + node)
	s.must(s.target("orders", node).why(s.t.Context()))
}

// timing differs whenever a controller makes one request more, which is no reason to write the page again.
var timing = regexp.MustCompile(`\b(\d+[hms])+\b|\d+%|[\d.]+/[\d.]+|-[\da-f]{10}\b|\d+ (left|of \d+ partitions|in progress)`)

// isExample puts the output so far on a page.
func (s *scene) isExample(page, name, pattern string) {
	s.t.Helper()
	s.put(page, name, s.output(name, pattern))
}

// endsWithExample is like isExample, but the page shows only the last command.
func (s *scene) endsWithExample(page, name, pattern string) {
	s.t.Helper()
	got := s.output(name, pattern)
	s.put(page, name, got[strings.LastIndex(got, "$ kubectl"):])
}

// output takes the output so far. It has to match a pattern, whoever updates the page.
func (s *scene) output(name, pattern string) string {
	s.t.Helper()
	got := strings.TrimPrefix(s.out.String(), "\n")
	s.out.Reset()
	if !regexp.MustCompile("(?s)" + pattern).MatchString(got) {
		s.t.Errorf("example %s lacks %s:\n%s", name, pattern, got)
	}
	return got
}

func (s *scene) put(page, name, output string) {
	s.t.Helper()
	file, start := manual+page, "<!-- TestExamples: "+name+" -->\n```\n"
	if s.pages[file] == "" {
		s.pages[file] = readText(s.t, file)
	}
	above, rest, found := strings.Cut(s.pages[file], start)
	if !found {
		s.t.Fatalf("example %s is not in %s", name, file)
	}
	old, below, _ := strings.Cut(rest, "```")
	if timing.ReplaceAllString(old, "") != timing.ReplaceAllString(output, "") {
		s.pages[file] = above + start + output + "```" + below
	}
}

const manual = "../../docs/"

func readText(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

const exampleCluster = `
metadata: {name: orders, namespace: shop}
spec:
  version: 4.3.1
  nodeGroups:
  - {name: controllers, roles: [controller], ids: [0, 1, 2], volumes: [{name: metadata, size: 1Gi}]}
  - {name: brokers, roles: [broker], ids: [100, 101, 102, 103], volumes: [{name: data, size: 10Gi}]}
  cruiseControl: {image: "cruise-control:2.5.146", automation: {approval: Manual, replicationThrottle: 1Mi}}
`

// approveAdjustment has an alert propose a larger volume, and approves that.
func (s *scene) approveAdjustment(receiver *simulated.Program) {
	kc := s.target("orders").kc
	s.must(yaml.UnmarshalStrict([]byte(`{mode: Manual, resizePvc: {maxSize: 2Ti}}`), &kc.Spec.Alerts))
	s.must(s.c.Update(s.t.Context(), kc))
	s.Run(time.Minute, func() bool { return false })
	receiver.Receive(alerts.Alert{
		Labels:      map[string]string{"alertname": "GrowKafkaVolume", "namespace": kc.Namespace, "persistentvolumeclaim": "orders-102-data"},
		Annotations: map[string]string{"command": "resizePvc", "incrementBy": "25%"},
		Fingerprint: "1", StartsAt: s.Now(), FiringUntil: s.Now().Add(time.Hour),
	}, func(err error) {
		if err != nil {
			s.t.Errorf("sending the alert: %v", err)
		}
	})
	name := s.until(`adjustment (\S+): .*Proposed`)[1]
	s.Run(time.Minute, func() bool { return false })
	s.types("approve adjustment " + name + " --yes")
	s.must(s.c.approve(s.t.Context(), "adjustment", name, &s.out, func() bool { return true }))
	s.isExample("alerts.md", "adjustment", `growVolume.*after alert "GrowKafkaVolume".*approved`)
}

func TestExamples(t *testing.T) {
	const calm = `^.*, ready\n.*3 of 3 nodes running\n.*nodes running\n$`
	ctx, s := t.Context(), &scene{World: simulated.New(1), t: t, pages: map[string]string{}}
	defer s.Close()
	s.c = &connection{Client: s.As("a person"), clock: s, namespace: simulated.Namespace}
	kc := &v1beta1.KafkaCluster{}
	s.must(yaml.UnmarshalStrict([]byte(exampleCluster), kc))
	s.must(s.c.Create(ctx, kc))
	s.AddBrokerManager()
	receiver := s.AddCruiseControlManager()
	s.until(calm)
	s.Kafka.AddTopic("payments", 2, slices.Repeat([][]int32{{100, 101, 102}, {101, 102, 103}, {102, 103, 100}, {103, 100, 101}}, 8)...)
	s.Run(time.Minute, func() bool { return false })

	kc = s.target("orders").kc
	kc.Spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "3", "num.io.threads": "16"}
	preview, err := kafkacluster.PreviewOf(ctx, s.c, s, kc)
	s.must(err)
	s.types("diff -f orders.yaml")
	s.out.WriteString(previewTree("orders", preview).String())
	s.isExample("rolling-restarts.md", "diff", `4 of 7 nodes would restart.*without a restart: num.io.threads: 8 -> 16`)

	s.must(s.c.Update(ctx, kc))
	s.until(`node 101: Joining`)
	s.statusAndWhy("103")
	s.endsWithExample("troubleshooting.md", "rollout", `rolling restart: 4 of 7.*why.*node 103.*node 101.*Pod orders-101: not ready`)
	s.until(calm)

	kc = s.target("orders").kc
	kc.Spec.NodeGroups[1].IDs = []int32{100, 101, 102}
	s.must(s.c.Update(ctx, kc))
	name := s.until(`operation (\S+): RemoveBrokers, AwaitingApproval`)[1]
	s.types("approve operation " + name + " --yes")
	s.must(s.c.approve(ctx, "operation", name, &s.out, func() bool { return true }))
	s.until(`Executing [2-9]\d%.* left`)
	s.statusAndWhy("103")
	s.endsWithExample("scaling.md", "operation", `why.*node 103: Draining.*operation \S+ RemoveBrokers, Executing`)
	if shown := screen(s.views(), s.Now(), 100, 5); !regexp.MustCompile(`(?s)█+░+ +\d+% orders > operation.*more lines`).MatchString(shown) || strings.Count(shown, "\n") != 4 {
		t.Errorf("a terminal of five lines shows %q", shown)
	}
	s.until(calm)

	workerNode := s.Kubernetes.Machine(s.target("orders").statusOfNode(101).NodeName)
	s.Kubernetes.Fail(workerNode, time.Hour)
	s.Run(time.Minute, func() bool { return false })
	s.types("restart orders 100")
	s.must((&restart{}).run(ctx, s.target("orders", "100")))
	s.Run(2*time.Minute, func() bool { return false })
	s.statusAndWhy("100")
	s.isExample("kubectl.md", "lost", `why.*node 100.*min.insync.replicas.*node 101: Failed.*Pod orders-101.*worker node \w+: Ready is`)

	s.Kubernetes.ComeBack(workerNode)
	s.until(`node 100: Restarting`)
	s.until(calm)

	s.approveAdjustment(receiver)
	for file, page := range s.pages {
		golden.Compare(t, file, page)
	}
}

// excerpt matches a block of output, after a comment that names its golden file.
var excerpt = regexp.MustCompile("(?s)<!-- TestExcerpts: (\\S+) -->\\s*```text\n(.*?)```")

// TestExcerpts checks that the manual quotes whole lines of golden files, in their order. "..." stands for omitted lines.
func TestExcerpts(t *testing.T) {
	const page = "adoption.md"
	excerpts := excerpt.FindAllStringSubmatch(readText(t, manual+page), -1)
	if len(excerpts) == 0 {
		t.Errorf("%s has no excerpt", page)
	}
	for _, e := range excerpts {
		checkExcerpt(t, page, e[1], e[2])
	}
}

func checkExcerpt(t *testing.T, page, file, quoted string) {
	t.Helper()
	rest := trimmedLines(readText(t, "../../"+file))
	for _, line := range trimmedLines(quoted) {
		if line == "..." {
			continue
		}
		at := slices.Index(rest, line)
		if at < 0 {
			t.Errorf("%s quotes a line that %s lacks at that place: %s", page, file, line)
			continue
		}
		rest = rest[at+1:]
	}
}

func trimmedLines(text string) (lines []string) {
	for line := range strings.Lines(strings.TrimSpace(text)) {
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}
