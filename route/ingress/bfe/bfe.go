package bfe

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// Name is the name of the rewriter and of its class.
const Name = "bfe"

// Options configure the rewriter. Nil is the zero value.
type Options struct {
	// TableOrder accepts rewrites whose result depends on an order that the
	// annotations do not give. They run in the order of package annotation's table,
	// with a warning. By default they are an error.
	TableOrder bool
	// RedirectHosts are the other hosts that redirect.url-from-query may redirect
	// to: names, and "*.suffix" for every name below suffix.
	RedirectHosts []string
	// Mode, if it is Compat, derives no reverse mapping from the rewrites.
	Mode ingress.Mode
	// RefuseLikeController makes Compat answer 500 where the controller refuses an Ingress
	// for a "*" in the path of a rewrite. By default the "*" is literal text, with a warning.
	RefuseLikeController bool
}

// New returns the rewriter for Ingresses of class bfe, or of no known class and
// with an annotation of BFE. It copies opts and is safe for concurrent use.
func New(opts *Options) ingress.Rewriter {
	o := *cmp.Or(opts, new(Options))
	o.RedirectHosts = slices.Clone(o.RedirectHosts)
	match := func(in *ingress.Ingress, c *ingress.Cluster) bool {
		return c.Claims(in, []string{Name}, table.Prefixes)
	}
	return rewriter{ingress.Each(Name, match, o.translate)}
}

// A translator makes the entries of one Ingress.
type translator struct {
	settings
	made        int  // backends that groups have been expanded to
	defaultDone bool // the problems of the default backend's group have been reported
}

func (o *Options) translate(in *ingress.Ingress, c *ingress.Cluster) (out ingress.Translation) {
	t := translator{opts: o, in: in, c: c}
	t.Out, t.Table = &out, table
	paths := t.Open(in, c)
	t.Apply(&t.settings)
	out.Problems = slices.DeleteFunc(out.Problems, t.isExpected)
	out.Entries = slices.Grow(out.Entries, len(paths))
	for i := range paths {
		t.path(&paths[i])
	}
	t.Budget.Finish()
	for _, g := range slices.SortedFunc(maps.Values(t.groups), func(a, b *group) int { return a.index - b.index }) {
		t.reportGroup(g)
	}
	if o.Mode == ingress.Compat {
		dialect.LeaveResponses(out.Entries)
	}
	return out
}

// group returns the backend of a path, and the group that it names or nil.
func (t *translator) group(path ingress.Source) (ref *ingress.BackendRef, g *group) {
	ref = t.in.Default
	if path.Path >= 0 {
		ref = t.in.Rules[path.Rule].Paths[path.Path].Backend
	}
	if ref != nil && !ref.IsResource {
		g = t.groups[ref.Service]
	}
	return ref, g
}

// isExpected reports whether p is normal for BFE: a rule for every host, or a
// backend that does not resolve because it names a group.
func (t *translator) isExpected(p ingress.Problem) bool {
	switch p.Code {
	case ingress.CodeBadName, ingress.CodeUnknownService, ingress.CodeDefaultPort, ingress.CodeUnresolvedPort, ingress.CodeUnknownPort:
		_, g := t.group(p.Source)
		return g != nil
	}
	return p.Code == ingress.CodeNoHost
}

func (t *translator) reportGroup(g *group) {
	if r := t.For(t.Source); g.fault != nil && g.used {
		r.Fail(class.Rewrite, CodeWeight, g.origin(g.fault.at), "group %s: %s", quote(g.name), g.fault.detail)
	} else if g.fault != nil {
		r.Error(CodeWeight, g.origin(g.fault.at), "group %s: %s", quote(g.name), g.fault.detail)
	}
	if !g.used {
		t.Warn(CodeWeight, g.origin(g.offset), "no path has Service %s as its backend: write the name of the group there", quote(g.name))
		return
	}
	for _, s := range g.shares {
		r := dialect.Report{Out: t.Out, Source: t.Source, Where: "on Service " + s.service + ": "}
		service := ingress.Service{Namespace: t.Source.Namespace, Name: s.service}
		r.Leftovers(dialect.BFE, dialect.Service, dialect.ServiceAnnotations(t.c, service), nil)
	}
}

// path adds the entries of one path.
func (t *translator) path(p *ingress.PathRule) {
	r, pattern := t.For(p.Source), route.Pattern{Host: p.Host, Path: p.Path}
	if p.Type == "Exact" {
		pattern.Type = route.Exact
	}
	admitted := t.Budget.Admit(&r)
	if !admitted {
		t.when = route.Conditions{} // the conditions may be what exceeds the budget
	}
	switch backends := t.backends(&r, p); {
	case strings.Contains(strings.TrimPrefix(p.Host, "*."), "*"):
		r.Fail(class.Route, CodeHost, rewrite.Origin{}, `host %.64q has a misplaced "*": write "*." and a name, which matches one label`, p.Host)
	case strings.Contains(p.Path, "*"):
		r.Fail(class.Route, CodePath, rewrite.Origin{}, `path %.64q has a "*": remove it and use pathType Prefix`, p.Path)
		t.Out.Problems[len(t.Out.Problems)-1].Err = &ingress.LeftOutError{Pattern: pattern}
	case t.unmatchable:
	case backends == nil:
		r.Close(CodeWeight)
		e := r.ClosedEntry(p, pattern)
		e.When = t.when
		t.Out.Entries = append(t.Out.Entries, e)
	default:
		if n, strip := strings.Count(strings.TrimSuffix(p.Path, "/"), "/"), export.Stripped(t.strip.Action); n < strip && !p.Default {
			r.Warn(CodeStripShort, t.strip.Origin, "path %.64q has %d of the %d segments to strip: a request with fewer than %[3]d is not stripped", p.Path, n, strip)
		}
		t.serve(ingress.Entry{
			Source:   p.Source,
			Pattern:  pattern,
			When:     t.when,
			Backends: backends,
			Rules:    slices.Clip(t.rules),
			Policies: r.Policies,
		})
	}
}

// serve adds e, and an entry before it if only one scheme is redirected.
func (t *translator) serve(e ingress.Entry) {
	for i := range e.Backends {
		e.Backends[i].Rules = slices.Clip(t.forward)
	}
	if to := t.redirect; to != nil && to.scheme == "" {
		e.Redirect = new(to.Redirect)
	} else if to != nil {
		other := e
		other.Source.Part = strings.TrimSpace(e.Source.Part + " redirect")
		other.When.Scheme, other.Redirect, other.Backends = to.scheme, new(to.Redirect), slices.Clone(e.Backends)
		t.Out.Entries = append(t.Out.Entries, other)
	}
	t.Out.Entries = append(t.Out.Entries, e)
}

// backends returns the backends of a path, or nil if it cannot be served.
func (t *translator) backends(r *dialect.Report, p *ingress.PathRule) []ingress.Backend {
	ref, g := t.group(p.Source)
	if g != nil {
		g.used = true
	}
	switch {
	case r.Closed(), r.Omitted(), g != nil && g.fault != nil:
		return nil
	case g == nil:
		return []ingress.Backend{p.Backend}
	}
	n := len(g.shares)
	if t.redirect != nil && t.redirect.scheme != "" {
		n *= 2 // the path has two entries
	}
	if t.made+n > maxBackends {
		r.Fail(class.Rewrite, CodeWeight, g.origin(g.offset), "the paths that name groups have more than %d backends: write fewer Services in group %s, or move paths to another Ingress", maxBackends, quote(g.name))
		return nil
	}
	t.made += n
	return t.resolve(p, *ref, g)
}

// resolve returns the backends of a group, on the port of ref. A default backend
// serves several hosts, and its problems are reported once.
func (t *translator) resolve(p *ingress.PathRule, ref ingress.BackendRef, g *group) (list []ingress.Backend) {
	at, repeated := p.Source, false
	if p.Default {
		at, repeated, t.defaultDone = t.Source, t.defaultDone, true
	}
	for _, s := range g.shares {
		ref.Service = s.service
		b, problems := t.c.Resolve(t.in.Namespace, ref)
		b.Weight = s.weight
		list = append(list, b)
		if repeated {
			continue
		}
		for _, problem := range problems {
			problem.Source, problem.Origin = at, g.origin(s.offset)
			t.Out.Problems = append(t.Out.Problems, problem)
		}
	}
	return list
}
