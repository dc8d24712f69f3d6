package traefik

// This file has three of Traefik's quirks, which Compat mode copies and Strict mode does not. A router (what
// Traefik makes of an Ingress) becomes entries (routes), which are guarded if they have access control.
//
//   - Entry points, Traefik's listeners, limit a router to one scheme: see limitToSchemes and redirectGuarded.
//   - A redirectScheme with a port also redirects requests for other ports: see otherPort and unmaskGuards.
//   - Stripping a prefix can leave an empty path: see emptying.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// entryPoints has the usual schemes. The real ones are in Traefik's static configuration, not in a manifest.
var entryPoints = map[string]string{"web": "http", "http": "http", "websecure": "https", "https": "https"}

func (r *router) readEntryPoints(v dialect.Value) {
	if !r.compat {
		r.Note(CodeIgnored, v.Origin(), "Strict mode serves these paths on every listener; Compat mode takes web for http and websecure for https")
		return
	}
	var http, https bool
	for at, name := range v.Items(",") {
		scheme, known := entryPoints[name]
		if !known {
			r.Note(CodeIgnored, at, "the scheme of entry point %.64q is unknown, so it counts for both http and https", name)
			return
		}
		http, https = http || scheme == "http", https || scheme == "https"
	}
	r.noHTTP, r.noHTTPS = https && !http, http && !https
}

// limitToSchemes limits the entries of an unguarded path to the schemes that the router serves.
func (r *router) limitToSchemes(entries []ingress.Entry) []ingress.Entry {
	scheme := "https" // becomes the one scheme that is served
	switch {
	case r.noHTTP && r.noHTTPS:
		return nil
	case r.noHTTPS:
		scheme = "http"
	case !r.noHTTP: // both are served
		return entries
	}
	redirectsAll := entries[0].When.Scheme == scheme // a redirectScheme, which comes first, takes that scheme
	entries = slices.DeleteFunc(entries, func(e ingress.Entry) bool {
		return e.When.Scheme == otherScheme[scheme] || e.When.Scheme == "" && redirectsAll
	})
	for i := range entries {
		entries[i].When.Scheme = scheme
	}
	return entries
}

// redirectGuarded serves the guarded paths of routers that have only https, which t.secure lists. Over http,
// a broader route would get their requests, so each gets a redirect to https. An earlier entry with the same
// pattern may redirect http already. A later one does not count, because it would be dropped as a duplicate.
func (t *translation) redirectGuarded() {
	redirected, next := make(map[route.Pattern]bool), 0
	for _, i := range t.secure {
		for ; next < i; next++ {
			if e := &t.Entries[next]; e.When.Scheme == "http" && len(e.Backends) == 0 {
				redirected[e.Pattern] = true
			}
		}
		if e := &t.Entries[i]; !redirected[e.Pattern] {
			t.Entries = append(t.Entries, dialect.HTTPS{Status: 308}.Entry(e, "https"))
		}
	}
}

// unmaskGuards handles a path, say /admin, that two routers have on one host. One is guarded or closed. The
// other is open, and has an entry that redirects other ports, the only kind that tests a header. That entry
// is removed. Package site would otherwise look up /admin for a request //admin, find that open entry in place
// of the guard, and not refuse the request.
func (t *translation) unmaskGuards() {
	key := func(e *ingress.Entry) [2]string { return [2]string{dialect.HostKey(e.Pattern.Host), e.Pattern.Path} }
	protected := make(map[[2]string]bool)
	for i := range t.Entries {
		if e := &t.Entries[i]; !isOpen(e) {
			protected[key(e)] = true
		}
	}
	t.Entries = slices.DeleteFunc(t.Entries, func(e ingress.Entry) bool { return e.When.Headers != nil && isOpen(&e) && protected[key(&e)] })
}

func isOpen(e *ingress.Entry) bool { return e.Protection() < ingress.ClosedForCause }

// somePort is the condition that the Host header names any port.
var somePort = route.Condition{Name: "Host", Test: route.Matches, Value: `^.*:\d+$`}

// otherPort returns a condition that the Host header does not end with the given port. Expressions have no
// negation, so it lists the ways to differ, from the last digit backwards. For 80, the expression is
// ^.*(?:[^0]|(?:[^8]|[^:]8)0)$.
func otherPort(port string) route.Condition {
	rest := "[^:]"
	for digit := range strings.SplitSeq(strings.TrimLeft(port, "0"), "") {
		rest = "(?:[^" + digit + "]|" + rest + digit + ")"
	}
	return route.Condition{Name: "Host", Test: route.Matches, Value: "^.*" + rest + "$"}
}

// An emptying describes a middleware that can strip a whole path. Traefik then has an empty path where package
// rewrite has "/". After stripPrefix /api and addPrefix /v1, Traefik therefore sends /api to /v1, not to /v1/.
// mayEmpty records the stripping, addPrefix completes the record, and withEmptyPath corrects the rules.
type emptying struct {
	paths       string // an expression for the paths that are stripped to nothing
	prefix      string // of the addPrefix middleware; empty until one has followed
	strip, next int    // indexes into router.rules: of the stripping rule, and of the rule after addPrefix
}

// mayEmpty records that the latest rule leaves nothing of a path that one of the expressions matches in full.
func (r *router) mayEmpty(expressions []string) {
	if r.compat && r.emptying.prefix == "" && len(expressions) > 0 && !r.Closed() {
		r.emptying = emptying{paths: "^(?:" + strings.Join(expressions, "|") + ")$", strip: len(r.rules) - 1}
	}
}

// maxWholePaths keeps wholePaths quick, and its result within the limits of an expression.
const maxWholePaths = 32

// wholePaths returns expressions for the prefixes that no earlier one hides, as /api hides /api/v1.
func wholePaths(prefixes []string) (expressions []string) {
	for i, p := range prefixes[:min(len(prefixes), maxWholePaths)] {
		if !slices.ContainsFunc(prefixes[:i], func(earlier string) bool { return strings.HasPrefix(p, earlier) }) {
			expressions = append(expressions, regexp.QuoteMeta(p))
		}
	}
	return expressions
}

// withEmptyPath adds a Last rule that gives the paths of r.emptying their final value, such as ^(?:/api)$ to
// /v1. Other paths keep the prefix rules, which are faster and can be mapped back. For a redirect, rules has
// only the middlewares that precede the redirect, and so may lack addPrefix.
func (r *router) withEmptyPath(rules []rewrite.Rule) []rewrite.Rule {
	e := r.emptying
	if e.prefix == "" || e.next > len(rules) || !changesPath(rules[e.next-1]) {
		return rules
	}
	// The final value is what the rules after addPrefix make of the bare prefix.
	u := rewrite.URL{Path: "/"}
	rest, err := rewrite.Compile(append([]rewrite.Rule{{Action: rewrite.SetPath(e.prefix)}}, rules[e.next:]...), r.cluster.Rewrite)
	if err == nil {
		_, err = rest.Apply(rewrite.AfterLocation, &u, nil)
	}
	last := rewrite.Last(rewrite.RewritePath(e.paths, strings.ReplaceAll(u.Path, "$", "$$")))
	if err != nil || judge.Action(last, r.cluster) != nil {
		return rules
	}
	// The new rule ends the hook, so the rules that do not change the path move ahead of it.
	before, after := slices.Clip(rules[:e.strip]), []rewrite.Rule{{Action: last, Origin: rules[e.next-1].Origin}}
	for _, rule := range rules[e.strip:] {
		if changesPath(rule) {
			after = append(after, rule)
		} else {
			before = append(before, rule)
		}
	}
	return append(before, after...)
}

// warnVersion1 reports the annotations of Traefik 1 that are applied. An Ingress does not
// say which version serves it.
func (r *router) warnVersion1() {
	for v := range r.All() {
		if r.compat && !strings.HasPrefix(v.Name, "router.") {
			r.Warn(CodeUnknown, v.Origin(), "this annotation is applied as in Traefik 1, but Traefik 2 and 3 ignore it: if you run those, use a Middleware; "+dialect.RemoveUnlessGuard)
		}
	}
}
