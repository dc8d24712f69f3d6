package kong

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A Mode selects whose rules apply where Kong and Kubernetes disagree. The zero
// Mode is Strict.
type Mode = ingress.Mode

const (
	// Strict follows Kubernetes: Exact paths are literal, matching is
	// case-sensitive, and regular expressions are tried after other paths.
	Strict = ingress.Strict
	// Compat does what Kong's controller does, and reports where Strict differs.
	Compat = ingress.Compat
)

// Options configure the rewriter. A nil *Options and the zero Options are Strict.
type Options struct {
	Mode Mode
	// Handled are the names of annotations, such as "plugins", that the caller
	// enforces itself. They are neither read nor reported, and close no path.
	Handled []string
}

// New returns the rewriter. It claims Ingresses of class kong, and those without
// a known class that have a konghq.com/ annotation. It gets the annotations of
// Services from Cluster.Service.
//
// The rewriter keeps a copy of opts and is safe for concurrent use. It takes time
// n log n in the paths. In Compat mode, each host also gets copies of the paths of
// wider hosts, as far as Cluster.RouteBudget allows.
func New(opts *Options) ingress.Rewriter {
	if opts == nil {
		return &rewriter{}
	}
	// These two say how other values are spelled, so no caller can take them over.
	handled := slices.DeleteFunc(slices.Clone(opts.Handled), func(name string) bool {
		name = strings.TrimPrefix(name, prefix)
		return name == "headers-separator" || name == "regex-prefix"
	})
	return &rewriter{compat: opts.Mode == Compat, handled: handled}
}

type rewriter struct {
	compat  bool
	handled []string
}

func (w *rewriter) Name() string { return "kong" }

func (w *rewriter) Match(in *ingress.Ingress, c *ingress.Cluster) bool {
	return c.Claims(in, []string{w.Name()}, annotations.Prefixes)
}

func (w *rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	t := dialect.NewTranslation(list)
	ranks, budgets := make(ranking), make(map[ingress.Source]*dialect.Budget, len(list))
	var r reader
	for _, in := range list {
		if in == nil {
			continue
		}
		r = reader{Out: &t, Table: annotations, Handled: w.handled, Verbatim: true, cluster: c, compat: w.compat}
		r.translate(in)
		ranks.add(in, &r)
		budgets[r.Source] = r.Budget
	}
	// In Compat, Kong tries a prefix with conditions before an Exact path without any.
	t.Entries = dialect.YieldToExact(t.Entries, func(e *ingress.Entry) bool { return w.compat && ranks.hasConditions(e) })
	if w.compat {
		dialect.LeaveResponses(t.Entries)
		ranks.orderAsKong(&t, budgets)
	} else {
		ranks.orderExpressions(&t)
		ranks.closeOvertaken(&t)
	}
	t.Entries = ingress.DefaultsLast(t.Entries)
	return t
}

// translate reads an Ingress and its Services, and writes the entries of its paths.
func (r *reader) translate(in *ingress.Ingress) {
	paths := r.Open(in, r.cluster)
	r.Apply(r)
	if len(r.aliases) > 0 {
		r.shared = &dialect.Aliases{Names: r.aliases}
	}
	services := make(map[string]*reader)
	for i := range paths {
		p := &paths[i]
		name := p.Backend.Service.Name
		if found := dialect.ServiceAnnotations(r.cluster, p.Backend.Service); len(found) > 0 && services[name] == nil {
			s := *r
			s.onService = true
			s.OpenService(p, found)
			s.Apply(&s)
			services[name] = &s
		}
		cmp.Or(services[name], r).path(p)
	}
	r.Budget.Finish()
}
