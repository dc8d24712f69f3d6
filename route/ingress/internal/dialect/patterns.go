package dialect

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// Routable validates a pattern and reports whether the path gets an entry. An
// invalid pattern goes to Unroutable, with regexCode if it is an expression.
func (r *Report) Routable(p *route.Pattern, c *ingress.Cluster, regexCode ingress.Code) bool {
	fault := judge.Pattern(*p, c)
	if fault == nil {
		return true
	}
	code, key := ingress.CodeBadEntry, "path"
	if fault.Field != "Pattern.Path" {
		key = "host"
	} else if p.Type == route.Regex {
		code = regexCode
	}
	return r.Unroutable(p, code, rewrite.Origin{Key: key}, fmt.Errorf("%s: %w", fault.Field, fault.Err))
}

// MaxBeginning keeps the stand-in for a pattern within the limits on expressions.
const MaxBeginning = 64

// Beginning returns the text with which the stand-in for a path begins, as a table compares it.
func Beginning(path string) string {
	normal := escape.AppendNormal(nil, string(escape.AppendPath(nil, path)), true)
	return string(normal[:min(len(normal), MaxBeginning)])
}

// Unroutable reports a pattern that no table accepts. If the path is protected, it is closed
// and p becomes a pattern for all paths that begin as it does, so that no broader route
// gets its requests. Otherwise the path is left out and kept is false.
func (r *Report) Unroutable(p *route.Pattern, code ingress.Code, at rewrite.Origin, why error) (kept bool) {
	text, kind := p.Path, route.RegexFirst
	if p.Type == route.Regex {
		text, kind = regex.Beginning(p.Path), route.Regex
	}
	text = Beginning("/" + strings.TrimPrefix(text, "/"))
	if wider := (route.Pattern{Host: p.Host, Path: regexp.QuoteMeta(text), Type: kind}); r.Protected() && judge.Pattern(wider, nil) == nil {
		r.Close(code)
		r.Error(code, at, "%v; paths that begin with %q answer %d", why, text, r.Status()).Status = r.Status()
		*p = wider
		return true
	}
	r.Fail(class.Route, code, at, "%v", why).Err = &ingress.LeftOutError{Pattern: *p}
	return false
}

// Expressions returns, for each host, the indexes of the entries whose path is a
// regular expression. Default backends are not among them.
func Expressions(entries []ingress.Entry) map[string][]int {
	hosts := make(map[string][]int)
	for i := range entries {
		if e := &entries[i]; e.Pattern.Type == route.Regex && e.Source.Path >= 0 {
			host := e.Pattern.Canonical().Host
			hosts[host] = append(hosts[host], i)
		}
	}
	return hosts
}

// Prioritize makes a table try some entries of one host in a controller's order.
// It sorts their indexes with compare, and counts priorities down from zero
// wherever the order of declaration is not enough.
func Prioritize(entries []ingress.Entry, indexes []int, compare func(i, j int) int) {
	slices.SortStableFunc(indexes, compare)
	conditions := func(i int) int { return min(len(entries[i].When.Methods), 1) + len(entries[i].When.Headers) }
	first := make(map[route.Pattern]int)
	priority, last := 0, -1
	for _, i := range indexes {
		p := &entries[i].Pattern
		key := p.Canonical()
		if j, seen := first[key]; !seen {
			first[key] = i
		} else if i > j || conditions(i) != conditions(j) {
			// Conditions choose among the entries of a pattern only within one priority.
			p.Priority = entries[j].Pattern.Priority
			continue
		} else {
			priority-- // it must not win by being declared first
		}
		if last >= 0 && (i < last || p.Type != entries[last].Pattern.Type) {
			priority--
		}
		p.Priority, last = priority, i
	}
}
