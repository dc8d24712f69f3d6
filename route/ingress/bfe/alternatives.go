package bfe

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// An alternative is a conjunction that one entry can match. A condition is a list
// of them, its disjunctive normal form. The zero value matches every request.
type alternative struct {
	pattern route.Pattern
	deep    bool // the host's wildcard matches any number of labels
	when    route.Conditions
}

// A brancher turns a condition into alternatives. After the first fault its
// results are meaningless.
type brancher struct {
	deep   bool // the table's wildcards match any number of labels
	budget int  // for combinations; it keeps the time linear
	warn   func(at int, code ingress.Code, detail string)
	fault  *fault
}

func budgetOf(condition string) int { return 512 + 2*len(condition) }

func (b *brancher) fail(at int, format string, args ...any) {
	if b.fault == nil {
		b.fault = faultAt(at, format, args...)
	}
}

// spend takes a cost from the budget, and reports whether to go on.
func (b *brancher) spend(cost, at int) bool {
	b.budget -= cost
	if b.budget < 0 {
		b.fail(at, "the condition has too many combinations: write a rule for each")
	}
	return b.fault == nil
}

// and combines each of list with each of others, unless no request matches both.
func (b *brancher) and(list, others []alternative, at int) (out []alternative) {
	for _, x := range list {
		for _, y := range others {
			when, possible := both(x.when, y.when)
			conditions := len(x.when.Methods) + len(y.when.Methods) + len(when.Headers) + len(when.Cookies) + len(when.Query)
			if !b.spend(1+conditions+(len(x.pattern.Path)+len(y.pattern.Path))/16, at) {
				return nil
			}
			if !possible {
				continue
			}
			host, hostsMeet := narrower(x, y, coversHost)
			path, pathsMeet := narrower(x.pattern, y.pattern, coversPath)
			path.Host = host.pattern.Host
			if hostsMeet && pathsMeet {
				out = append(out, alternative{path, host.deep, when})
			} else if hostsMeet && (x.pattern.Type == route.Regex || y.pattern.Type == route.Regex) {
				b.fail(at, "two conditions on the path are unsupported if one ignores letter case or is not a prefix or a whole path: write one req_path_regmatch")
			}
		}
	}
	return out
}

// both returns the conjunction of x and y, whose methods are sorted. possible is
// false if they share no scheme or no method.
func both(x, y route.Conditions) (c route.Conditions, possible bool) {
	c = route.Conditions{
		Scheme:  cmp.Or(x.Scheme, y.Scheme),
		Methods: slices.Concat(x.Methods, y.Methods),
		Headers: slices.Concat(x.Headers, y.Headers),
		Cookies: slices.Concat(x.Cookies, y.Cookies),
		Query:   slices.Concat(x.Query, y.Query),
	}
	if x.Methods != nil && y.Methods != nil {
		c.Methods = slices.DeleteFunc(slices.Clone(x.Methods), func(m string) bool {
			_, shared := slices.BinarySearch(y.Methods, m)
			return !shared
		})
		if len(c.Methods) == 0 {
			return c, false
		}
	}
	return c, y.Scheme == "" || y.Scheme == c.Scheme
}

// narrower returns the one of a and b that the other covers, if there is one.
func narrower[T any](a, b T, covers func(T, T) bool) (T, bool) {
	if covers(a, b) {
		return b, true
	}
	return a, covers(b, a)
}

// coversHost reports whether a matches every host that b matches.
func coversHost(a, b alternative) bool {
	host, other := a.pattern.Host, b.pattern.Host
	if suffix, ok := strings.CutPrefix(host, "*"); ok {
		labels, ok := strings.CutSuffix(other, suffix)
		return ok && labels != "" && (a.deep || !b.deep && !strings.Contains(labels, "."))
	}
	return host == "" || host == other
}

// coversPath reports whether p matches every path that q matches. An absent path
// is the widest of all, and a regular expression covers only itself.
func coversPath(p, q route.Pattern) bool {
	switch {
	case p.Path == "" || q.Path == "":
		return p.Path == ""
	case p.Path == "/" && p.Type != route.Exact:
		return true
	case p.Type == route.Regex || q.Type == route.Regex:
		return p.Type == q.Type && p.Path == q.Path
	case p.Type == route.TextPrefix && q.Type == route.TextPrefix:
		return strings.HasPrefix(export.Canonical(q.Path), export.Canonical(p.Path))
	case p.Type == route.TextPrefix:
		return strings.HasPrefix(export.PathOf(q).Text, export.Canonical(p.Path))
	}
	return export.PathOf(p).Contains(export.PathOf(q))
}
