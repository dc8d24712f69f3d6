package diff

// This file compares the input that no Site shows, and the addresses of routes.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
)

// maxFields is how many fields of one object a gap names.
const maxFields = 3

// CompareInput adds a gap for each object whose unread input differs, and for the routes that
// move to another class or Gateway. It looks at the routes that requests have reached.
func (d *Diff) CompareInput(port int) {
	if d.A.RewritesOnly || d.B.RewritesOnly {
		return
	}
	a, b := unread.New(d.A, d.Harmless), unread.New(d.B, d.Harmless)
	d.inputs = [2]*unread.Index{a, b}
	changes := changes{byObject: make(map[ingress.Source]*change)}
	compare := func(was, now []unread.Field, shared bool) []*change {
		lost, gained := unread.Missing(was, now), unread.Missing(now, was)
		if d.Converted != nil {
			lost, gained = d.Converted.excuse(a, b, lost, gained, shared)
		}
		return changes.add(slices.Concat(lost, gained))
	}
	known := make(map[[2]*unread.Route][]*change)
	for _, pair := range d.pairs {
		routes := [2]*unread.Route{a.Route(pair[0]), b.Route(pair[1])}
		if _, ok := known[routes]; !ok {
			known[routes] = compare(routes[0].Fields, routes[1].Fields, false)
		}
		for _, c := range known[routes] {
			c.sites = append(c.sites, pair[:]...)
		}
	}
	unreached := func(s *engine.Site) bool { return !d.reached[s] }
	reachedA := slices.DeleteFunc(slices.Clone(d.A.Sites), unreached)
	reachedB := slices.DeleteFunc(slices.Clone(d.B.Sites), unreached)
	compare(a.Shared(reachedA), b.Shared(reachedB), true)
	d.addMoves()
	d.compareUnprotected(port)
	d.Gaps, d.Reformatted = slices.Concat(d.snippets.gaps, d.Gaps), len(d.snippets.gaps) > 0
	for _, c := range changes.list {
		c.sameText = d.HasSameText(c.object)
		// A route that changes its backend has shown that as a difference.
		if !c.sameText || c.object.Kind != "Service" || d.Different == 0 {
			d.Gaps = append(d.Gaps, c.gap(c.sites != nil || a.Has(c.object) && b.Has(c.object)))
		}
	}
	d.changed = changes.byObject
	d.compareOtherAges(port)
}

// HasSameText reports whether both sides have the object of a source with the same content. It
// knows that once [Diff.CompareInput] has run.
func (d *Diff) HasSameText(s ingress.Source) bool {
	return d.inputs[0] != nil && d.inputs[0].HasSame(d.inputs[1], s.Object())
}

// A change is the fields of an object that only one side has.
type change struct {
	object     ingress.Source
	sameText   bool // so only what depends on the fields has changed
	fields     []string
	why        string         // of the first field that says
	whyRenamed string         // likewise, unless a field is no such name
	sites      []*engine.Site // that depend on them; none if that is not known
	named      map[string]bool
	exemptions map[string]bool // of the fields; "" stands for those that have none
}

// gap describes c, and names the flags that would exempt all of it.
func (c *change) gap(onBothSides bool) Gap {
	reason := fmt.Sprintf("%v is only on one side", c.object)
	if onBothSides {
		names := strings.Join(c.fields[:min(len(c.fields), maxFields)], ", ")
		if len(c.fields) > maxFields {
			names += fmt.Sprintf(" and %d more", len(c.fields)-maxFields)
		}
		reason = fmt.Sprintf("%v differs in %.512s", c.object, names)
		if c.sameText {
			reason = fmt.Sprintf("%v is unchanged, but the sides do not depend alike on %.512s", c.object, names)
		}
	}
	reason += ", which readdress does not read exactly: " + cmp.Or(c.why, c.whyRenamed, "check the effect on your controller")
	if !c.exemptions[""] {
		flags := strings.Join(slices.Sorted(maps.Keys(c.exemptions)), " -harmless ")
		reason += fmt.Sprintf(", and add -harmless %.512s if there can be none", flags)
	}
	return Gap{Sites: c.sites, Reason: reason}
}

type changes struct {
	list     []*change
	byObject map[ingress.Source]*change
}

// add records fields, and returns the changes that they belong to.
func (all *changes) add(fields []unread.Field) (list []*change) {
	for _, f := range fields {
		c := all.byObject[f.Of]
		if c == nil {
			c = &change{object: f.Of, whyRenamed: f.WhyRenamed, named: make(map[string]bool), exemptions: make(map[string]bool)}
			all.list, all.byObject[f.Of] = append(all.list, c), c
		}
		if !c.named[f.Name] {
			c.fields, c.named[f.Name] = append(c.fields, f.Name), true
		}
		c.exemptions[f.Exemption] = true
		c.why = cmp.Or(c.why, f.Why)
		if f.WhyRenamed == "" {
			c.whyRenamed = ""
		}
		list = append(list, c)
	}
	return slices.Compact(list)
}

// addMoves adds a gap for each two addresses between which routes move.
func (d *Diff) addMoves() {
	if d.Converted != nil || d.A.Objects == nil || d.B.Objects == nil {
		return
	}
	gaps := make(map[[2]string]int)
	for _, pair := range d.pairs {
		at := func(c *engine.Config, s *engine.Site) string {
			return cmp.Or(strings.Join(c.Addresses(s.Entry.Source.Object()), " and "), "no class or Gateway")
		}
		move := [2]string{at(d.A, pair[0]), at(d.B, pair[1])}
		if move[0] == move[1] {
			continue
		}
		if _, ok := gaps[move]; !ok {
			reason := fmt.Sprintf("the routes move from %.256s to %.256s: check who can reach that", move[0], move[1])
			if pair[0].Entry.Source.Kind == "Ingress" && pair[1].Entry.Source.Kind == "HTTPRoute" {
				reason += ", and then add -converted"
			}
			gaps[move], d.Gaps = len(d.Gaps), append(d.Gaps, Gap{Reason: reason})
		}
		d.Gaps[gaps[move]].Sites = append(d.Gaps[gaps[move]].Sites, pair[0])
	}
}

// compareUnprotected adds a gap if the two are equal only because readdress keeps broader routes
// from the requests of a guard.
func (d *Diff) compareUnprotected(port int) {
	if !d.Proved() || d.Converted != nil {
		return
	}
	own := New(d.A.Unprotected(), d.B.Unprotected())
	if own.A == d.A && own.B == d.B {
		return
	}
	const reason = "readdress keeps broader routes from a guarded path, but your controller may not"
	report := analysis.Compare(own.A.Served(), own.B.Served(), own.options(port))
	own.change = d.change
	report.Gaps = slices.DeleteFunc(report.Gaps, func(g analysis.Gap) bool { return own.isUnchanged(own.gapOf(g)) })
	if len(report.Found) > 0 {
		d.Gaps = append(d.Gaps, Gap{Reason: fmt.Sprintf("%s, and then %.512v", reason, report.Found[0])})
	} else if len(report.Gaps) > 0 {
		d.Gaps = append(d.Gaps, Gap{Host: report.Gaps[0].Host, Reason: reason + ", and then " + report.Gaps[0].Reason})
	}
}

// compareOtherAges adds a gap if the two are equal only because names stand in for the ages of their objects.
func (d *Diff) compareOtherAges(port int) {
	if !d.Proved() || d.Converted != nil || d.A.Objects == nil || d.B.Objects == nil {
		return
	}
	objects := slices.AppendSeq(slices.Collect(maps.Keys(d.A.Dated())), maps.Keys(d.B.Dated()))
	if !slices.ContainsFunc(objects, func(o ingress.Source) bool { return !d.HasSameText(o) }) {
		return
	}
	own := New(d.A.WithAgesReversed(), d.B.WithAgesReversed())
	if own.A == d.A && own.B == d.B {
		return
	}
	if found := analysis.Compare(own.A.Served(), own.B.Served(), own.options(port)).Found; len(found) > 0 {
		const reason = "two objects compete, and the files do not say which is older, so remove that conflict first: if the later name is the older, then %.512v"
		d.Gaps = append(d.Gaps, Gap{Reason: fmt.Sprintf(reason, found[0])})
	}
}
