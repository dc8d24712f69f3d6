package analysis

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/automata/regular"
	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

// This file compares two chains of rules on a set of paths.

// A rewriting is a chain with the URLs that it starts from.
type rewriting struct {
	chain
	start    effects
	redirect bool
}

// A doubt says why two things were not proved equal, and where they may differ.
type doubt struct {
	reason string
	paths  []string
	shared []string // a path of each pair of branches whose other effects differ
}

const maxSuspects = 32

// compareRewritings returns the zero doubt if a and b do the same to all paths of a cell.
func (p *prover) compareRewritings(paths *regular.Cell, a, b rewriting, reverse bool) doubt {
	if reflect.DeepEqual(a, b) {
		return doubt{}
	}
	if !a.readsPath() && !b.readsPath() {
		paths = nil // the answer is the same for all cells
	}
	if !a.redirect && !slices.ContainsFunc(slices.Concat(slices.Concat(a.chain, b.chain)...), func(s inspect.Step) bool { return s.Op != 0 }) {
		a.start.scheme, b.start.scheme = "", "" // and for both schemes
	}
	type key struct {
		paths   *regular.Cell
		chains  [2]string
		starts  [2]effects
		options [2]bool
	}
	return remember(p, key{paths, [2]string{a.String(), b.String()}, [2]effects{a.start, b.start}, [2]bool{a.redirect, reverse}}, func() (d doubt) {
		texts := regular.All()
		if paths != nil {
			texts = paths.Texts()
		}
		others := p.run(b.chain, texts, b.start)
		for _, x := range p.run(a.chain, texts, a.start) {
			for _, y := range others {
				if a.redirect {
					x.omitDefaultPort()
					y.omitDefaultPort()
				}
				if p.compareBranches(&d, &x, &y, reverse); len(d.paths) > maxSuspects || p.budget.Exhausted() {
					return d
				}
			}
		}
		return d
	})
}

func (p *prover) compareBranches(d *doubt, x, y *branch, reverse bool) {
	common, suspects, ok := regular.Compare(x.path[0], y.path[0], &p.budget)
	if !ok {
		return
	}
	m, n := slices.Concat(x.path[1:], x.captures), slices.Concat(y.path[1:], y.captures)
	for i := range min(len(m), len(n)) {
		_, more, _ := regular.Compare(m[i], n[i], &p.budget)
		suspects = append(suspects, more...)
	}
	switch {
	case suspects != nil, x.effects != y.effects, len(x.path) != len(y.path), len(m) != len(n):
		d.reason = "the rewrites are written too differently"
	case reverse && (x.reverse != y.reverse || x.reverse == inspect.ByTemplate && x.applied != y.applied):
		d.reason = cmp.Or(d.reason, "the rewrites are equal, but are reversed in different ways")
	default:
		return
	}
	if d.paths = append(d.paths, common); x.effects != y.effects {
		d.shared = append(d.shared, common)
	}
	for _, s := range suspects {
		d.paths = append(d.paths, spell(s))
	}
	d.paths = append(d.paths, common+"y", common+"y/z") // the shortest path tends to capture nothing
}

// requests returns those that may settle d.
func (d doubt) requests(base Request, steps chain) (list []Request) {
	if d.reason == "" {
		return nil
	}
	if !steps.readsPath() {
		return variations(base, steps)
	}
	for _, path := range d.paths {
		list = append(list, base.withPath(path))
	}
	for _, path := range d.shared {
		list = append(list, variations(base.withPath(path), steps)...)
	}
	return list
}

// variations returns requests like r, with hosts and queries that the steps may treat
// differently.
func variations(r Request, steps chain) []Request {
	list := []Request{r, r.withParam("x", "1")}
	withHost := func(host string) {
		list = append(list, r)
		list[len(list)-1].URL.Host = host
	}
	name, port := hostname.Split(r.URL.Host)
	withHost(name + ":" + cmp.Or(port, "8443"))
	withHost(strings.ToUpper(r.URL.Host))
	for _, s := range slices.Concat(steps...) {
		for _, key := range s.Keys {
			list = append(list, r.withParam(key, "1"), r.withParam(key, "2")) // one can equal what a rule sets
		}
		switch rewrite.Op(s.Op) {
		case rewrite.OpReplaceHostSuffix:
			withHost("a." + s.Args[0])
		case rewrite.OpLowerPath:
			list = append(list, r.withPath(r.URL.Path+"X"), r.withPath(strings.TrimSuffix(r.URL.Path, "/")+"/X"))
		case rewrite.OpRewriteURL:
			matching := r
			matching.URL.Host, matching.URL.Path, matching.URL.RawQuery = cmp.Or(s.Sample.Host, r.URL.Host), s.Sample.Path, s.Sample.Query
			list = append(list, matching)
			for _, key := range s.Keys {
				list = append(list, matching.withParam(key, "1"))
			}
		case rewrite.OpHostFromPathPrefix:
			for _, allowed := range append(slices.Clip(s.Args), "other.example") {
				list = append(list, r.withPath(strings.Replace("/"+allowed, "/.", "/a.", 1)+"/"))
			}
		}
	}
	return list
}
