package guard

// This file decides which guards a dialect does not get to see. A guard that is not
// hidden closes its paths, so whatever this package overlooks stays closed.

import (
	"maps"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// A rewriter is a dialect that leaves enforceable guards to this package.
type rewriter struct {
	ingress.Rewriter
	reader *reader
}

func (w rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	var guarded []*object
	bySource := make(map[ingress.Source]*object)
	for _, in := range list {
		if o := w.reader.read(w.Name(), in); o != nil {
			guarded = append(guarded, o)
			bySource[o.Source], w.reader.policies[o.Source] = o, o.policy
		}
	}
	if guarded == nil {
		return w.Rewriter.Rewrite(list, c)
	}
	checkCanaries(guarded, list, w.reader)

	// Some reasons to close an Ingress show only in its translation.
	var t ingress.Translation
	list = slices.Clone(list)
	for done := false; !done; done = verify(&t, bySource) {
		for i, in := range list {
			if o := bySource[in.Source()]; o != nil {
				list[i] = o.forDialect()
			}
		}
		t = w.Rewriter.Rewrite(list, c)
	}

	// The dialect calls every guard that it sees unsupported. Ours is the real reason.
	t.Problems = slices.DeleteFunc(t.Problems, func(p ingress.Problem) bool {
		o := bySource[p.Source]
		return o != nil && slices.Contains(o.taken, p.Origin.Key)
	})
	for _, o := range guarded {
		t.Problems = append(t.Problems, o.Out.Problems...)
	}
	return t
}

// forDialect returns the Ingress as its dialect is to see it. Hidden annotations
// become blank, because their keys help to tell one controller from another.
func (o *object) forDialect() *ingress.Ingress {
	in, hidden := o.in, o.taken
	if o.Closed() {
		hidden = o.alwaysHidden
	}
	in.Annotations = maps.Clone(in.Annotations)
	for _, key := range hidden {
		in.Annotations[key] = ""
	}
	return &in
}

// verify closes the Ingresses whose guards would not hold in t, and reports whether
// there are none.
func verify(t *ingress.Translation, objects map[ingress.Source]*object) (ok bool) {
	ok = true
	isOpen := func(o *object) bool { return o != nil && !o.Closed() && !o.canary && o.policy.restricts() }
	served := make(map[ingress.Source]bool)
	for i := range t.Entries {
		e := &t.Entries[i]
		o := objects[e.Source.Object()]
		if !isOpen(o) || e.Backends == nil && e.Source.Part != "" {
			continue
		}
		served[pathOf(e.Source)] = true
		if x := o.policy.external; servesManyHosts(e) && x != nil && x.usesHost() && !o.policy.public[pathOf(e.Source)] {
			o.refuse(o.get("auth-url").Origin(), "the Ingress serves hosts that it does not name, so a client could choose the host of this URL: write a fixed host")
			ok = false
		}
	}

	failed, unmatchable := make(map[ingress.Source]bool), make(map[ingress.Source]bool)
	for _, p := range t.Problems {
		if p.Severity == ingress.Error {
			failed[p.Source] = true
		} else if p.Code == nginx.CodeEscapes && p.Origin.Key == "path" {
			unmatchable[p.Source] = true
		}
	}
	for _, o := range objects {
		for _, p := range o.paths {
			lost := !served[pathOf(p.Source)] && (failed[p.Source] || failed[o.Source])
			if isOpen(o) && (lost || unmatchable[p.Source]) {
				o.refuse(rewrite.Origin{Key: "path"}, "%.64q cannot be served, and its requests could reach a route without guards: fix the other problems of this Ingress", p.Path)
				ok = false
			}
		}
	}
	return ok
}

// pathOf returns the source that all entries of one path share.
func pathOf(s ingress.Source) ingress.Source {
	s.Part = ""
	return s
}
