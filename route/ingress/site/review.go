package site

// This file collects the problems that New finds itself.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
)

// A review has the problems of one call of New.
type review struct {
	given    []ingress.Entry // as the caller has passed them
	cluster  *ingress.Cluster
	problems []ingress.Problem

	refused map[policyAt]bool // Options.Guard has said why it cannot enforce them
	noted   map[noteKey]bool
}

// A policyAt is the index of an entry, and that of one of its policies.
type policyAt struct{ entry, policy int }

// A noteKey is the same for the entries that a dialect makes of one path.
type noteKey struct {
	path   ingress.Source
	field  string // only for an entry that no dialect has made
	detail string
}

func newReview(entries []ingress.Entry, c *ingress.Cluster) *review {
	return &review{given: entries, cluster: c, refused: make(map[policyAt]bool), noted: make(map[noteKey]bool)}
}

// checkRoutes adds the notes about s. indexes has the index of each route's entry.
func (v *review) checkRoutes(s *Site, indexes []int) {
	l, effects, ofRoutes := newLinter(v), newEffects(v), s.table.Lint()
	given, _ := slices.BinarySearch(indexes, len(v.given)) // the rest repeat those before them
	for i, r := range s.routes[:given] {
		for ; len(ofRoutes) > 0 && ofRoutes[0].Index == i; ofRoutes = ofRoutes[1:] {
			l.noteRoute(r.Entry, indexes[i], ofRoutes[0])
		}
		l.check(r, indexes[i])
		effects.check(r, indexes[i])
		v.checkValues(r.Entry, indexes[i])
	}
	v.checkRedirects(s, indexes[:given])
}

// about returns p as a problem of an entry, which it names as ingress.Build does.
func (v *review) about(index int, p ingress.Problem) ingress.Problem {
	p.Source = v.given[index].Source
	if p.Source == (ingress.Source{}) {
		p.Detail = v.name(index) + ": " + p.Detail
	}
	return p
}

// name returns the index and the pattern of an entry.
func (v *review) name(index int) string {
	return fmt.Sprintf("entry %d (%.128q)", index, v.given[index].Pattern)
}

// anyDepth reports whether a wildcard matches any number of labels.
func (v *review) anyDepth() bool {
	return v.cluster != nil && v.cluster.Table != nil && v.cluster.Table.AnyDepthWildcard
}

func (v *review) report(index int, p ingress.Problem) {
	v.problems = append(v.problems, v.about(index, p))
}

// note adds p as a note about an entry, unless its path has that note already.
func (v *review) note(index int, p ingress.Problem) {
	p = v.about(index, p)
	p.Severity = ingress.Note
	key := noteKey{path: p.Source, detail: p.Detail}
	key.path.Part = ""
	if !advice.FromManifest(&v.given[index]) {
		key.field = p.Origin.Key
	}
	if !v.noted[key] {
		v.noted[key], v.problems = true, append(v.problems, p)
	}
}

func (v *review) noteNoEffect(index int, key, detail string) {
	v.note(index, ingress.Problem{Code: ingress.CodeNoEffect, Nature: ingress.NoEffect, Origin: rewrite.Origin{Key: key}, Detail: detail})
}
