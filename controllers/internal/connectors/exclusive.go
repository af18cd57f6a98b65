package connectors

import (
	"cmp"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
)

// resource is one that only a single connector can use, such as a replication slot. Whoever reads a slot advances it, so the rows that
// the other has not read are gone. The zero value is none.
type resource struct{ property, name, host, port string }

func resourceOf(class string, config map[string]string) resource {
	e := traitsOf(class).exclusive
	// Another set's properties are as its spec has them.
	asWritten := strings.NewReplacer("${"+connect.DirectoryProvider+":"+secretsDir+"/", "${"+connect.SecretsProvider+":")
	value := func(property, fallback string) string {
		return cmp.Or(strings.TrimSpace(asWritten.Replace(config[property])), fallback)
	}
	r := resource{e.property, value(e.property, e.fallback), strings.ToLower(value("database.hostname", "")), value("database.port", e.port)}
	if r.name == "" || r.host == "" {
		return resource{}
	}
	return r
}

// seniority says who keeps a resource that several connectors name. The highest wins.
type seniority int

const (
	isNew seniority = iota + 1
	isStopped
	isResuming
	isInOtherSet
	isActive
)

type claim struct {
	resource
	connector string
	// set is empty for this one.
	set       string
	seniority seniority
}

// checkExclusive keeps all but one connector from a resource. If several already use it, it stops them all: nothing tells whose rows it has.
func (in Inputs) checkExclusive(all []Wanted) {
	if in.Seen.Connectors == nil {
		return
	}
	claims := in.claims(all)
	for i := range all {
		w := &all[i]
		wanted := resourceOf(w.Config[classProperty], w.Config)
		if wanted == (resource{}) || w.State == connect.Stopped {
			continue
		}
		own, winner, hasLost := contest(claims, w.Name, wanted)
		if !hasLost {
			continue
		}
		w.Problem = cmp.Or(winner.problem(), w.Problem)
		if own.seniority == isActive {
			w.State = connect.Stopped
		}
	}
}

// contest returns a connector's claim, and another that keeps it from the resource. Among new connectors, the first one wins.
func contest(claims []claim, connector string, r resource) (own, winner claim, hasLost bool) {
	ownIndex := slices.IndexFunc(claims, func(c claim) bool { return c.resource == r && c.set == "" && c.connector == connector })
	own = claims[ownIndex]
	for i, other := range claims {
		if i == ownIndex || other.resource != r {
			continue
		}
		isLaterNewcomer := other.seniority == isNew && i > ownIndex
		if other.seniority >= own.seniority && !isLaterNewcomer {
			return own, other, true
		}
	}
	return own, claim{}, false
}

func (c claim) problem() Problem {
	user := "connector " + c.connector
	if c.set != "" {
		user += " of the set " + c.set
	}
	return problemf(ReasonConflict, "it has the same database server and %s (%s) as %s, and only one can use that: give one of them another %s",
		c.property, c.name, user, c.property)
}

// claims has those of older sets first.
func (in Inputs) claims(all []Wanted) []claim {
	var older, younger []claim
	for _, other := range in.Seen.OtherSets {
		switch {
		case other.Namespace != in.Set.Namespace: // a tenant must not block another
		case isOlder(other, in.Set):
			older = append(older, claimsOf(other)...)
		default:
			younger = append(younger, claimsOf(other)...)
		}
	}
	own := in.liveClaims(all)
	for _, w := range all {
		wanted := claim{resource: resourceOf(w.Config[classProperty], w.Config), connector: w.Name, seniority: isNew}
		isHeld := slices.ContainsFunc(own, func(c claim) bool { return c.connector == w.Name && c.resource == wanted.resource })
		if !isHeld {
			own = append(own, wanted)
		}
	}
	return slices.Concat(older, own, younger)
}

// liveClaims include those of connectors that have left the spec, or whose new properties are not in effect yet.
func (in Inputs) liveClaims(all []Wanted) (claims []claim) {
	for name, live := range in.Seen.Connectors {
		c := claim{resource: resourceOf(live.Info.Config[classProperty], live.Info.Config), connector: name, seniority: isStopped}
		wantsToRun := slices.ContainsFunc(all, func(w Wanted) bool { return w.Name == name && w.State != connect.Stopped })
		if live.Status.Connector.State != connect.Stopped {
			c.seniority = isActive
		} else if wantsToRun {
			c.seniority = isResuming
		}
		claims = append(claims, c)
	}
	slices.SortFunc(claims, func(a, b claim) int { return cmp.Compare(a.connector, b.connector) })
	return claims
}

// claimsOf goes by another set's status, which cannot tell a new connector from one whose workers are down.
func claimsOf(set *v1beta1.KafkaConnectorSet) (claims []claim) {
	for _, c := range set.Spec.Connectors {
		r := resourceOf(string(c.Class), textOf(c.Config))
		hasStarted := slices.ContainsFunc(set.Status.Connectors, func(s v1beta1.ConnectorStatus) bool { return s.Name == c.Name && s.Reason != ReasonConflict })
		switch {
		case !hasStarted:
			claims = append(claims, claim{r, c.Name, set.Name, isNew})
		case c.State == v1beta1.ConnectorStopped:
			claims = append(claims, claim{r, c.Name, set.Name, isStopped})
		default:
			claims = append(claims, claim{r, c.Name, set.Name, isInOtherSet})
		}
	}
	return claims
}

func textOf(config v1beta1.Config) map[string]string {
	text := make(map[string]string, len(config))
	for name, value := range config {
		text[name] = string(value)
	}
	return text
}
