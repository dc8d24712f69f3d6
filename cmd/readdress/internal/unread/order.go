package unread

// This file describes the order of Middlewares and filters. An entry applies them in one fixed
// order, so only their departures from it are unread. Entries do keep the order of policies, and
// that of rewrites.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// A step is one thing that a Middleware or a filter does, and whose place can matter.
type step struct {
	of         ingress.Source
	kind, name string // the name also lists the headers that it changes
	rank       int    // its place in the fixed order
}

// These ranks have a rule of their own.
const (
	responseRank = 1
	requestRank  = 5
	rewriteRank  = 6
)

// ranks has the fixed order. Each row has the name of a step, and what the paths of its fields in a
// Middleware, or the type of its filter, begin with. All other kinds come last, by name.
var ranks = [][]string{
	{"CORS", "headers.accessControl", "headers.addVaryHeader"},
	{"response headers", "headers.", "ResponseHeaderModifier"},
	{"a redirect", "redirect", "RequestRedirect"},
	{"a guard or limit", "basicAuth", "digestAuth", "forwardAuth", "ipAllowList", "ipWhiteList", "rateLimit", "inFlightReq"},
	{"buffering"},
	{"request headers", "headers.customRequestHeaders", "RequestHeaderModifier"},
	{"a rewrite", "stripPrefix", "replacePath"},
}

const filterType = "spec.rules.filters.type"

var unranked = []string{"addPrefix", "chain", "URLRewrite", "RequestMirror", "ExtensionRef"}

func (w *walker) addStep(o *object, l *leaf) {
	field, ok := strings.CutPrefix(l.unindexed, "spec.")
	if l.unindexed == filterType {
		field = l.value
	} else if o.Ref.Kind != "Middleware" || !ok {
		return
	}
	begins := func(prefix string) bool { return strings.HasPrefix(field, prefix) }
	if slices.ContainsFunc(unranked, begins) {
		return
	}
	s := step{of: o.source(), rank: slices.IndexFunc(ranks, func(row []string) bool { return slices.ContainsFunc(row, begins) })}
	if slices.ContainsFunc(ranks[requestRank], begins) {
		s.rank = requestRank
	}
	s.kind, _, _ = strings.Cut(field, ".")
	if s.rank < 0 {
		s.rank = len(ranks)
	} else {
		s.kind = ranks[s.rank][0]
	}
	i := slices.IndexFunc(w.steps, func(other step) bool { return other.of == s.of && other.kind == s.kind && o.Ref.Kind == "Middleware" })
	if i < 0 {
		i, s.name = len(w.steps), s.kind
		w.steps = append(w.steps, s)
	}
	_, header, hasDot := strings.CutLast(field, ".")
	changesHeaders := s.rank == responseRank || s.rank == requestRank
	if hasDot && changesHeaders && len(w.steps[i].name) < maxStepName {
		w.steps[i].name += " " + header
	}
}

// maxStepName bounds the list of headers in a name. The routes show all of them.
const maxStepName = 1024

// order returns a field for each two steps of different objects that depart from the fixed order.
func (w *walker) order() (fields []Field) {
	for i, s := range w.steps {
		for _, earlier := range w.steps[:i] {
			if earlier.of != s.of && departs(earlier, s) {
				text := "the place of " + s.name + " after " + earlier.name
				fields = append(fields, Field{Of: s.of, Name: text, Steps: [2]string{earlier.name, s.name}, key: text})
			}
		}
	}
	return fields
}

// departs reports whether two steps are not in the fixed order, and may affect each other.
func departs(earlier, later step) bool {
	switch {
	case earlier.rank == rewriteRank: // it sets these headers
		return later.rank == requestRank && ownHeaders.MatchString(later.name)
	case earlier.rank == requestRank && later.rank == responseRank, later.rank == rewriteRank:
		return false
	}
	return earlier.rank > later.rank || earlier.rank == len(ranks) && later.rank == earlier.rank && earlier.kind > later.kind
}

var ownHeaders = regexp.MustCompile(`(?i)X-Forwarded-Prefix|X-Replaced-Path`)
