package migrate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Kind is how much attention a Note needs.
type Kind int

const (
	// Risk means that the new cluster may be less protected than the old one, or lose records that it kept.
	Risk Kind = iota
	// Changed means that the new cluster does something in another way.
	Changed
	// LeftOut means that the output does not have a field.
	LeftOut
	// Harmless means that a field is a default, or has no effect on the new cluster.
	Harmless
)

var headings = [...]string{Risk: "May weaken security or lose data", Changed: "Changed", LeftOut: "Not translated", Harmless: "Defaults, or without effect"}

// Note is a difference between input and output. It names a field, but never its value, which may be secret.
type Note struct {
	Kind                  Kind
	Object, Path, Message string
	// general replaces a Message that names its object, so that repeats can be summed up.
	general string
}

func sortedNotes(notes []Note) []Note {
	slices.SortFunc(notes, func(a, b Note) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Object, b.Object), cmp.Compare(a.Path, b.Path), cmp.Compare(a.Message, b.Message))
	})
	return slices.Compact(notes)
}

// HasRisks reports whether the user must read the report before applying the manifests.
func (r Result) HasRisks() bool {
	return slices.ContainsFunc(r.Notes, func(n Note) bool { return n.Kind == Risk })
}

// maxRepeats is how often Report prints the same note, and how many objects a summary names.
const maxRepeats = 2

var listIndex = regexp.MustCompile(`\[\d+\]`)

// Report formats the notes as text. It sums up harmless settings, unrelated objects, and notes that repeat.
func (r Result) Report() string {
	notes := slices.DeleteFunc(slices.Clone(r.Notes), func(n Note) bool { return n.Kind == Harmless })
	text := Result{Notes: sumUpOtherKinds(notes)}.reportWithoutRepeats()
	if harmless := len(r.Notes) - len(notes); harmless > 0 {
		text += fmt.Sprintf("Settings that are defaults or have no effect on the new cluster: %d. --full-report lists them.\n", harmless)
	}
	return text
}

const otherKind = "this kind is not translated"

func sumUpOtherKinds(notes []Note) []Note {
	var kinds []string
	var rest []Note
	for _, n := range notes {
		if kind, _, _ := strings.Cut(n.Object, " "); n.Message == otherKind {
			kinds = append(kinds, kind)
		} else {
			rest = append(rest, n)
		}
	}
	if len(kinds) < 2 {
		return notes
	}
	object := fmt.Sprint(len(kinds), " other objects")
	return sortedNotes(append(rest, Note{Kind: LeftOut, Object: object, Message: "these kinds are not translated: " + strings.Join(slices.Compact(kinds), ", ")}))
}

// reportWithoutRepeats has one entry for a note that repeats across objects or list items.
func (r Result) reportWithoutRepeats() string {
	repeats := map[Note][]Note{}
	for _, n := range r.Notes {
		kind, _, _ := strings.Cut(n.Object, " ")
		common := Note{Kind: n.Kind, Object: kind, Path: listIndex.ReplaceAllString(n.Path, "[*]"), Message: cmp.Or(n.general, n.Message)}
		repeats[common] = append(repeats[common], n)
	}
	var notes []Note
	for common, all := range repeats {
		if len(all) > maxRepeats {
			all = []Note{summary(common, all)}
		}
		notes = append(notes, all...)
	}
	if len(notes) == len(r.Notes) {
		return r.FullReport()
	}
	return Result{Notes: sortedNotes(notes)}.FullReport() + "Repeated entries are summed up: --full-report lists each one.\n"
}

func summary(common Note, all []Note) Note {
	var names []string
	for _, n := range all {
		names = append(names, strings.TrimPrefix(n.Object, common.Object+" "))
	}
	if names = slices.Compact(names); len(names) < len(all) {
		common.Message += fmt.Sprintf(" (%d times)", len(all))
	}
	if len(names) == 1 {
		common.Object = all[0].Object
	} else {
		common.Object = fmt.Sprintf("%d %s objects, including %s", len(names), common.Object, strings.Join(names[:maxRepeats], " and "))
	}
	return common
}

// FullReport formats every note as text.
func (r Result) FullReport() string {
	var text strings.Builder
	last := Note{Kind: -1}
	for _, n := range r.Notes {
		if n.Kind != last.Kind {
			fmt.Fprintf(&text, "%s:\n", headings[n.Kind])
		}
		if n.Kind != last.Kind || n.Object != last.Object {
			fmt.Fprintf(&text, "  %s\n", n.Object)
		}
		fmt.Fprintf(&text, "    %s\n", strings.TrimPrefix(n.Path+": "+n.Message, ": "))
		last = n
	}
	return text.String()
}

// adviceOn says what to do about a field that was not translated, for the sources without a keyTable.
func adviceOn(key string) string {
	switch key {
	case "zkAddresses", "zkPath":
		return noZooKeeper
	case "image", "clusterImage":
		return ownImage
	case "imagePullSecrets":
		return "set spec.imagePullSecrets"
	case "metrics", "monitoringConfig":
		return "set spec.metrics, and see " + dashboardsPage
	case "logging", "log4jConfig":
		return "set levels in spec.logging"
	case "rollingUpgradeConfig", "disruptionBudget", "podDisruptionBudget":
		return "see docs/rolling-restarts.md"
	case "alertManagerConfig":
		return "see docs/alerts.md"
	case "networkPolicy":
		return "see docs/security.md#network-policies for who can connect"
	case "sslSecrets", "pkiBackendSpec", "serverSSLCertSecret":
		return "all certificates come from a new CA: see docs/tls.md to bring your own"
	case "envs", "containers", "initContainers", "podAnnotations", "brokerAnnotations":
		return mayHaveSecrets
	case "mountPath":
		return "Koperator mounts volumes in /var/lib/kafka"
	case "oneBrokerPerNode":
		return "an affinity overrides it"
	}
	return "no counterpart in the output"
}
