package unread

// This file describes the order of Middlewares and filters. An entry applies them in one fixed
// order, so only their departures from it are unread. Entries do keep the order of policies.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// A step is one thing that a Middleware or a filter does, and whose place can matter.
type step struct {
	of   ingress.Source
	name string
	rank int // its place in the fixed order
}

// ranks has the fixed order, by the beginning of the path in a Middleware or the type of a
// filter. What only changes the request has no rank, because entries show its order.
var ranks = [][]string{
	{"headers.accessControl", "headers.addVaryHeader", "CORS"},
	{"headers."},
	{"redirect", "RequestRedirect"},
	{"basicAuth", "digestAuth", "forwardAuth", "ipAllowList", "ipWhiteList", "rateLimit", "inFlightReq"},
	{"buffering"},
}

var unranked = []string{"headers.customRequestHeaders", "addPrefix", "stripPrefix", "replacePath", "chain"}

func (w *walker) addStep(o *object, l *leaf) {
	name, _ := strings.CutPrefix(l.plain, "spec.")
	if l.plain == "spec.rules.filters.type" && (l.value == "CORS" || l.value == "RequestRedirect") {
		name = l.value
	} else if o.Ref.Kind != "Middleware" || l.plain == "" {
		return
	}
	begins := func(prefixes []string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
	}
	if begins(unranked) {
		return
	}
	s := step{o.source(), name, slices.IndexFunc(ranks, begins)}
	if s.rank < 0 {
		s.rank = len(ranks)
	}
	if s.rank == 0 {
		s.name = "CORS"
	} else if s.rank > 1 { // each header has a place of its own
		s.name, _, _ = strings.Cut(name, ".")
	}
	if n := len(w.steps); n == 0 || w.steps[n-1] != s {
		w.steps = append(w.steps, s)
	}
}

// order returns a field for each two steps that are not in the fixed order.
func (w *walker) order() (fields []Field) {
	var earlier []step
	for _, s := range w.steps {
		for _, e := range earlier {
			if e.rank > s.rank || e.rank == len(ranks) && s.rank == e.rank && e.name > s.name {
				text := "the place of " + s.name + " after " + e.name
				fields = append(fields, Field{Of: s.of, Name: text, key: text})
			}
		}
		if s.rank > 1 || !slices.ContainsFunc(earlier, func(e step) bool { return e.rank == s.rank }) {
			earlier = append(earlier, s)
		}
	}
	return fields
}
