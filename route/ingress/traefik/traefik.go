package traefik

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A Mode selects whose rules apply where Traefik and Kubernetes differ. The zero
// Mode is Strict.
type Mode = ingress.Mode

const (
	// Strict matches pathType Prefix by segment, as Kubernetes specifies and as
	// Traefik does with strictPrefixMatching.
	Strict = ingress.Strict
	// Compat matches pathType Prefix as a string, as Traefik does by default, and
	// follows Traefik in the other ways that the package documentation lists.
	Compat = ingress.Compat
)

// Options configure the translation. A nil *Options is the same as the zero value.
type Options struct {
	Mode Mode
	// Handled lists the annotations, such as "router.priority", and the kinds of
	// middleware, such as "basicAuth", that the caller implements itself. They are
	// not read or reported, and they close no path.
	Handled []string
	// RefuseLikeController makes Compat follow Traefik also where that stops serving a
	// request. The package documentation lists the cases.
	RefuseLikeController bool
}

// New returns the Rewriter. It claims Ingresses of class traefik, and those with
// an annotation under Traefik's own prefix and no other known class. It is safe for
// concurrent use and does not retain opts. Rewrite takes time linear in the
// Ingresses, each of which can have 64 middlewares, including those in chains.
func New(opts *Options) ingress.Rewriter {
	rw := &rewriter{}
	if opts != nil {
		rw.Mode, rw.RefuseLikeController = opts.Mode, opts.RefuseLikeController
		for _, name := range opts.Handled {
			key := canonical(prefix + strings.TrimPrefix(name, prefix))
			rw.Handled = append(rw.Handled, name, key[len(prefix):])
		}
	}
	return rw
}

type rewriter Options

func (*rewriter) Name() string { return "traefik" }

func (rw *rewriter) Match(in *ingress.Ingress, c *ingress.Cluster) bool {
	return c.Claims(in, []string{rw.Name()}, []string{prefix, frontend})
}

func (rw *rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	t := translation{exact: make(map[int]bool), ranks: make(map[int]rank), weighted: make(map[ingress.Source]bool)}
	t.Entries = slices.Grow(t.Entries, len(list))
	blank := router{
		cluster: cmp.Or(c, &ingress.Cluster{}), reading: dialect.NewReading(c),
		compat: rw.Mode == Compat, refuses: rw.Mode == Compat && rw.RefuseLikeController,
	}
	blank.Out, blank.Table, blank.Handled = &t.Translation, ingressTable, rw.Handled
	r := backendReader{new(router), make(map[string]connection)}
	for _, in := range list {
		if in != nil {
			*r.router = blank
			clear(r.services)
			t.write(&r, in, r.read(in))
		}
	}
	order(t.Entries, t.ranks, t.exact)
	if rw.Mode == Compat {
		t.redirectGuarded()
		t.unmaskGuards()
		dialect.LeaveResponses(t.Entries)
	}
	t.Entries = ingress.DefaultsLast(t.Entries)
	// Cluster.Paths reports every backend that is not a Service.
	t.Problems = slices.DeleteFunc(t.Problems, func(p ingress.Problem) bool {
		return p.Code == ingress.CodeResourceBackend && t.weighted[p.Source]
	})
	return t.Translation
}

// read reads the annotations of an Ingress and returns its paths. An error in an
// annotation lists the paths that it closes.
func (r *router) read(in *ingress.Ingress) []ingress.PathRule {
	first := len(r.Out.Problems)
	paths := r.Open(in, r.cluster)
	r.recordHandled()
	r.Apply(r)
	r.inheritTLSOption(in)
	r.warnVersion1()
	if r.compat && len(in.Rules) > 0 && in.Default != nil && !r.Protected() {
		paths = slices.DeleteFunc(paths, func(p ingress.PathRule) bool { return p.Default })
		kept := slices.DeleteFunc(r.Out.Problems[first:], func(p ingress.Problem) bool { return p.Code == ingress.CodeDefaultBackend })
		r.Out.Problems = r.Out.Problems[:first+len(kept)]
		r.Warn(CodeDead, rewrite.Origin{}, `Traefik ignores the default backend of an Ingress that has rules: add the path "/" instead`)
	}
	if r.appRoot != nil && (len(paths) == 0 || paths[0].Default) {
		r.Warn(CodeDead, r.Get("app-root").Origin(), "this annotation has no effect without a rule that has a path")
	}
	if r.Closed() {
		closed := make([]ingress.Source, len(paths))
		for i := range paths {
			closed[i] = paths[i].Source
		}
		for i := first; i < len(r.Out.Problems); i++ {
			if p := &r.Out.Problems[i]; p.Severity == ingress.Error && p.Origin.Key != "" {
				p.Related = closed
			}
		}
	}
	return paths
}

// A translation is the state of one call of Rewrite.
type translation struct {
	ingress.Translation
	ranks    map[int]rank            // by index in Entries
	exact    map[int]bool            // by index, the open exact paths, which in Compat mode can lose to a longer rule
	secure   []int                   // the indexes of the guarded entries that Traefik serves only over https
	weighted map[ingress.Source]bool // the backends that are usable TraefikServices
}

// finish applies guards, entry points and ranks to the entries of p, which begin at first.
// A protected path stays on all entry points, and before the broader routes, which would
// otherwise get its requests.
func (t *translation) finish(r *backendReader, p *ingress.PathRule, first int) {
	for i := first; i < len(t.Entries); i++ {
		r.addServiceGuards(&t.Entries[i])
	}
	last := &t.Entries[len(t.Entries)-1]
	open := isOpen(last)
	if open {
		t.Entries = append(t.Entries[:first], r.limitToSchemes(t.Entries[first:])...)
	} else if r.noHTTP && last.Closed == "" {
		t.secure = append(t.secure, len(t.Entries)-1)
	}
	lastOfRoot := -1 // the entries for app-root, if there are any, precede those of the path
	for i := first; i < len(t.Entries); i++ {
		if t.Entries[i].Role == ingress.RoleAppRoot {
			lastOfRoot = i
		}
	}
	for i := first; i < len(t.Entries); i++ {
		switch e := &t.Entries[i]; {
		case r.priority.Int != 0, e.Pattern.Type == route.RegexFirst:
			t.ranks[i] = r.rank(p)
		case r.compat && open && e.Pattern.Type == route.Exact && i > lastOfRoot:
			t.exact[i] = true
		}
	}
}

func (t *translation) write(r *backendReader, in *ingress.Ingress, paths []ingress.PathRule) {
	hasRoot := make(map[string]bool)
	for i := range paths {
		p, first := &paths[i], len(t.Entries)
		backends, weighted := r.backends(in, p)
		if weighted && p.Default {
			t.weighted[r.Source] = true
		} else if weighted {
			t.weighted[p.Source] = true
		}
		report, pattern := r.For(p.Source), route.Pattern{Host: p.Host, Path: p.Path}
		r.Budget.Admit(&report)
		hasPattern := true
		if !p.Default {
			hasPattern = r.match(&pattern, &report, p)
		}
		switch {
		case !hasPattern:
		case report.Closed():
			t.Entries = append(t.Entries, report.ClosedEntry(p, pattern))
		default:
			host := strings.ToLower(p.Host)
			r.Affinity = r.affinity(p)
			r.write(p, pattern, backends, r.appRoot != nil && !p.Default && !hasRoot[host])
			hasRoot[host] = true
		}
		if len(t.Entries) > first {
			t.finish(r, p, first)
		}
		raisesPriority := r.priority.Int != 0 && !p.Default && r.rank(p).n > 0
		coversOtherHosts := p.Host == "" || p.Host[0] == '*'
		if raisesPriority && coversOtherHosts {
			report.Warn(CodePriority, r.priority.Origin(), "a priority only orders the paths of one host, so more specific hosts still come first: name the host")
		}
	}
	r.Budget.Finish()
}
