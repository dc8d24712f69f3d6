package gateway

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

var pathTypes = map[string]route.PathType{"": route.Prefix, matchPrefix: route.Prefix, matchExact: route.Exact, matchRegex: route.Regex}

// readMatch returns the route of a match for a host. If the match is invalid, the
// outcome of at says so.
func readMatch(at field, m *Match, host string, c *ingress.Cluster) (p route.Pattern, when route.Conditions) {
	for _, name := range m.Unread {
		at.in("." + name).badMatch(unknownField)
	}
	p = readPath(at.in(".path"), m.Path, host, c)
	if m.Method != "" {
		if err := checkMethod(m.Method); err != nil {
			at.in(".method").badMatch("%v", err)
		}
		when.Methods = []string{m.Method}
	}
	when.Headers = readConditions(at.in(".headers"), m.Headers, headerKind, c)
	when.Query = readConditions(at.in(".queryParams"), m.QueryParams, paramKind, c)
	return p, when
}

func readPath(at field, m PathMatch, host string, c *ingress.Cluster) route.Pattern {
	kind, known := pathTypes[m.Type]
	if !known {
		at.in(".type").badMatch("type %.64q is unknown: write Exact, PathPrefix or RegularExpression", m.Type)
	}
	p, at := route.Pattern{Host: host, Path: cmp.Or(m.Value, "/"), Type: kind}, at.in(".value")
	err := checkLength(p.Path, maxPath)
	if kind != route.Regex {
		err = checkPath(p.Path)
	}
	switch {
	case err != nil:
		at.badMatch("%v", err)
	case kind != route.Regex:
		if strings.Contains(p.Path, "/*") || strings.Contains(p.Path, ".*") {
			at.Warn(CodeLiteral, at.origin(), "the * in %.64q is matched as text: write a PathPrefix without it, or use the type RegularExpression%s", p.Path, slip.AsRegex(p.Path))
		}
	case !parses(at, p.Path):
		at.cause(&ingress.LeftOutError{Pattern: p})
	default:
		at.WarnUnlessForEnvoy(CodeUnsupported, at.origin(), p.Path)
		p.Path = regex.FromWholeMatch(unanchored(p.Path))
		validate(at, p, route.Conditions{}, c)
	}
	return p
}

// readConditions keeps the first condition of each name, as the API says.
func readConditions(at field, list []ValueMatch, kind valueKind, c *ingress.Cluster) (out []route.Condition) {
	if err := checkCount(len(list), "items"); err != nil {
		at.badMatch("%v", err)
		return nil
	}
	for i, v := range list {
		at, cond := at.item(i), route.Condition{Name: v.Name, Value: v.Value}
		if name, err := kind.check(v.Name, v.Value); err != nil {
			at.in(name).badMatch("%v", err)
		}
		switch v.Type {
		case matchExact, "":
		case matchRegex:
			cond.Test, cond.Value = route.Matches, unanchored(v.Value)
			parses(at.in(".value"), v.Value)
		default:
			at.in(".type").badMatch("type %.64q is unknown: write Exact or RegularExpression", v.Type)
		}
		if slices.ContainsFunc(out, func(o route.Condition) bool { return kind.sameName(o.Name, v.Name) }) {
			at.sameName()
			continue
		}
		out = append(out, cond)
		if cond.Test == route.Matches && !at.Omitted() {
			// The limits on expressions are the same for headers and parameters.
			validate(at.in(".value"), route.Pattern{}, route.Conditions{Query: []route.Condition{cond}}, c)
		}
	}
	return out
}

// parses reports whether a regular expression is valid, and rejects the match if not.
func parses(at field, expression string) bool {
	_, err := regex.Parse(expression)
	if err != nil {
		at.Fail(class.Route, CodeMatch, rewrite.Origin{Key: at.key, Offset: err.Offset}, "%v", err)
	}
	return err == nil
}

// validate rejects the match if a table would.
func validate(at field, p route.Pattern, when route.Conditions, c *ingress.Cluster) {
	for _, fault := range judge.Route(p, when, c) {
		at.badMatch("%v", fault.Err)
		at.cause(fault)
	}
}
