package analysis

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/automata/regular"
	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file runs rules on whole sets of paths.

// A chain has the steps of each hook that has any, in order.
type chain [][]inspect.Step

func (c chain) then(p *rewrite.Program, hooks ...rewrite.Hook) chain {
	for _, h := range hooks {
		if steps := inspect.Hook(p, int8(h)); steps != nil {
			steps[len(steps)-1].Last = false // it has no effect
			c = append(slices.Clip(c), steps)
		}
	}
	return c
}

// chainTo returns the rules of r and, unless it is -1, those of a backend.
func chainTo(r *site.Route, backend int) chain {
	c := chain(nil).then(r.Compiled.Program, rewrite.AfterLocation)
	if backend < 0 {
		return c
	}
	return c.then(r.Compiled.Forward[backend], rewrite.Forward)
}

func (c chain) String() string { return fmt.Sprintf("%#v", [][]inspect.Step(c)) }

func (c chain) readsPath() bool {
	return slices.ContainsFunc(slices.Concat(c...), func(s inspect.Step) bool {
		return s.Paths != nil || slices.Contains([]rewrite.Op{rewrite.OpHostFromPathPrefix, rewrite.OpRewriteURL, rewrite.OpLowerPath}, rewrite.Op(s.Op))
	})
}

// A branch is what rules do to the paths for which the same of them match.
type branch struct {
	path     []regular.Machine // from the client's path to the pieces of the new one
	captures []regular.Machine // to the texts that go into the query
	effects
	doubled bool // the path began with "//" when the hook did
	reverse inspect.Reverse
	unknown bool   // a step that was not followed may change the path
	applied string // the substitutions that matched
}

// effects describe all but the path, so that equal values do the same.
type effects struct {
	scheme, name, port string // with asSent for the client's
	query              string
	rest               string // the steps that could not be followed
}

const asSent = "<sent>"

func (e *effects) omitDefaultPort() {
	if e.scheme == "http" && e.port == "80" || e.scheme == "https" && e.port == "443" {
		e.port = ""
	}
}

// A runner collects the branches of a chain.
type runner struct {
	*prover
	branches []branch
}

func (p *prover) run(c chain, paths regular.Machine, start effects) []branch {
	r := runner{prover: p}
	r.beginHook(branch{path: []regular.Machine{paths}, effects: start}, c)
	return r.branches
}

// only returns b for the requests whose path is now in d. It reports whether there are any.
func (r *runner) only(b branch, d domain) (branch, bool) {
	b.path = []regular.Machine{b.path[0].Then(r.texts(d), &r.budget)}
	return b, len(b.path[0]) > 0
}

// stop ends a branch early. It can then only equal one with the same steps ahead of it.
func (r *runner) stop(b branch, steps []inspect.Step, later chain) {
	ahead := append(chain{steps}, later...)
	b.rest, b.unknown = fmt.Sprint(b.doubled, ahead), ahead.readsPath()
	if b.reverse != inspect.Irreversible && slices.ContainsFunc(slices.Concat(ahead...), func(s inspect.Step) bool { return s.Reverse == inspect.ByTemplate }) {
		b.reverse = inspect.ByTemplate
	}
	r.branches = append(r.branches, b)
}

func (r *runner) beginHook(b branch, c chain) {
	switch {
	case len(c) == 0:
		r.branches = append(r.branches, b)
	case !c[:1].readsPath():
		b.doubled = true // there will be no new slashes to drop
		r.step(b, c[0], c[1:])
	default:
		for i, d := range []domain{{without: "^//"}, {with: "^//"}} {
			if part, ok := r.only(b, d); ok {
				part.doubled = i == 1
				r.step(part, c[0], c[1:])
			}
		}
	}
}

var (
	supplySlash = inspect.Substitution{Expr: "^/?(.*)", Template: []inspect.Part{{Text: "/"}, {Group: 1}}}
	dropSlashes = inspect.Substitution{Expr: "^/*(.*)", Template: supplySlash.Template}
)

// endHook does what Apply does after the last rule. Whether Apply refuses the path follows
// from the path itself, so that matters only if a later hook changes it again.
func (r *runner) endHook(b branch, later chain) {
	if len(b.path) > 1 {
		r.stop(b, nil, later)
		return
	}
	if !b.doubled {
		b.path = r.substitute(b.path[0], dropSlashes)
	}
	if b.query != "" && b.query[len(b.query)-1] != '\n' {
		b.query += "\n"
	}
	ok := true
	if later.readsPath() {
		if refused, some := r.only(b, domain{with: dotSegment}); some {
			r.stop(refused, nil, later)
			b, ok = r.only(b, domain{without: dotSegment})
		}
	}
	if ok {
		r.beginHook(b, later)
	}
}

func (r *runner) step(b branch, steps []inspect.Step, later chain) {
	if !r.budget.Spend(1 + len(steps)) {
		return
	}
	if len(steps) == 0 {
		r.endHook(b, later)
		return
	}
	s, next := &steps[0], steps[1:]
	if s.Last {
		next = nil
	}
	if s.Paths == nil {
		if b.apply(s) {
			r.step(b, next, later)
		} else {
			r.stop(b, steps, later)
		}
		return
	}
	if len(b.path) > 1 {
		r.stop(b, steps, later)
		return
	}
	for _, sub := range s.Paths {
		matched, ok := r.match(b, s, sub)
		if !ok {
			matched, _ = r.only(b, domain{with: sub.Expr})
			r.stop(matched, steps, later)
		} else if len(matched.path[0]) > 0 {
			r.proceed(matched, next, later)
		}
		if b, ok = r.only(b, domain{without: cmp.Or(sub.Expr, "^")}); !ok {
			return
		}
	}
	r.step(b, steps[1:], later)
}

// proceed continues after a substitution. That can cut an escape in two, or write one such
// as %61, and the next expression would see another text than the one that was written.
func (r *runner) proceed(b branch, steps []inspect.Step, later chain) {
	ok := true
	if len(b.path) == 1 && append(chain{steps}, later...).readsPath() {
		if odd, some := r.only(b, domain{without: normalPath}); some {
			r.stop(odd, steps, later)
			b, ok = r.only(b, domain{with: normalPath})
		}
	}
	if ok {
		r.step(b, steps, later)
	}
}

// match returns b for the paths that sub matches. It reports false if it cannot tell.
func (r *runner) match(b branch, s *inspect.Step, sub inspect.Substitution) (branch, bool) {
	before := b.path[0]
	if b.path = r.substitute(before, sub); len(b.path) == 1 {
		b.path = r.substitute(b.path[0], supplySlash)
	}
	b.reverse, b.applied = max(b.reverse, s.Reverse), b.applied+fmt.Sprint(sub)
	b.apply(s)
	for _, part := range s.Prepend {
		if part.Group != 0 {
			capture := r.substitute(before, inspect.Substitution{Expr: sub.Expr, Template: []inspect.Part{part}})
			if b.captures = slices.Concat(b.captures, capture); capture == nil {
				return b, false
			}
		}
	}
	return b, b.path != nil
}

// substitute applies sub to the output of m. It returns nil if sub is unsupported.
func (p *prover) substitute(m regular.Machine, sub inspect.Substitution) (pieces []regular.Machine) {
	type key string
	for _, piece := range remember(p, key(fmt.Sprintf("%#v", sub)), func() []regular.Machine {
		return p.compile(sub.Expr).Replace(sub.Template, sub.All, &p.budget)
	}) {
		pieces = append(pieces, m.Then(piece, &p.budget))
	}
	return pieces
}

// apply records what a matching step does to the scheme, host and query, if it can.
func (b *branch) apply(s *inspect.Step) bool {
	switch rewrite.Op(s.Op) {
	case 0:
	case rewrite.OpSetScheme:
		b.scheme = s.Args[0]
	case rewrite.OpSetHost:
		b.name, b.port = hostname.Split(s.Args[0])
	case rewrite.OpSetHostname:
		b.name = s.Args[0]
	case rewrite.OpSetPort:
		b.port = s.Args[0]
		b.omitDefaultPort()
	case rewrite.OpReplaceHostSuffix:
		if s.Last {
			return false
		}
		b.name += fmt.Sprint(s.Args)
	default:
		return false
	}
	if s.DropsQuery {
		b.query, b.captures = "drop", nil
	}
	for i, part := range s.Prepend {
		b.query += fmt.Sprintf(" part %d %q", i, part.Text)
	}
	b.query += s.Query
	return true
}
