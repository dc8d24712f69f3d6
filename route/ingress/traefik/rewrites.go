package traefik

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// beginning returns the text that every path matched by p begins with.
func beginning(p route.Pattern) string {
	switch p.Type {
	case route.RegexFirst:
		return ""
	case route.Prefix:
		return strings.TrimRight(p.Path, "/")
	}
	return p.Path
}

// isBelow reports whether every path matched by p is prefix or lies below it.
func isBelow(p route.Pattern, prefix string) bool {
	path := beginning(p)
	return strings.HasPrefix(path, prefix+"/") || path == prefix && p.Type != route.TextPrefix
}

// strip removes the first of the prefixes that a path has. Where it makes no
// difference it strips by segment, which other proxies can express.
func (s step) strip(prefixes []string) {
	if len(prefixes) == 0 {
		return
	}
	s.strips++
	if !slices.ContainsFunc(s.rules, changesPath) {
		s.prefixes = prefixes
	}
	s.add(rewrite.TrimPathText(prefixes...), func(p route.Pattern) (rewrite.Action, bool) {
		return rewrite.TrimPathPrefix(prefixes[0]), isBelow(p, prefixes[0])
	})
}

// stripped returns the prefix that is stripped from every path of p, if there is one, or
// that it depends on the request.
func (r *router) stripped(p route.Pattern) (prefix string, varies bool) {
	if r.strips > 1 || r.prefixes == nil {
		return "", r.strips > 0
	}
	for _, prefix := range r.prefixes {
		if path := beginning(p); strings.HasPrefix(path, prefix) {
			return prefix, false
		} else if strings.HasPrefix(prefix, path) && p.Type != route.Exact {
			return "", true
		}
	}
	return "", false
}

func stripPrefix(s step) {
	var c struct {
		Prefixes, Unread []string
		ForceSlash       bool
	}
	if !s.decode(&c, &c.Unread) {
		return
	}
	prefixes := c.Prefixes[:0]
	for i, p := range c.Prefixes {
		p = strings.TrimSpace(p)
		if p == "" {
			s.warn(CodeDead, "prefixes[%d] is empty, so it strips nothing and hides the prefixes after it: write a prefix, or end the list before it", i)
			break
		}
		if strings.Contains(p, "%") {
			s.warn(CodeNeverMatches, "prefixes[%d], %.64q, is compared with the decoded path: write the characters unescaped", i, p)
		}
		if p[0] != '/' {
			s.warn(CodeNeverMatches, "no path begins with prefixes[%d], %.64q: write /%.64s", i, p, p)
			continue
		}
		prefixes = append(prefixes, strings.ReplaceAll(p, "%", "%25"))
	}
	s.strip(prefixes)
	if !c.ForceSlash && s.compat {
		s.mayEmpty(wholePaths(prefixes))
	}
}

// stripPrefixRegex strips the match of the first expression that matches at the
// beginning of the path.
func stripPrefixRegex(s step) {
	var c struct{ Regex, Unread []string }
	if !s.decode(&c, &c.Unread) {
		return
	}
	var literals, alternatives []string
	groups := 0
	for i, expression := range c.Regex {
		x := s.parse(strings.TrimSpace(expression))
		if x == nil {
			return
		}
		if text := x.Prefix(); isLiteral(x) && strings.HasPrefix(text, "/") {
			literals = append(literals, text)
		} else {
			checkMatches(&s.Report, s.at, x, true)
		}
		if i+1 < len(c.Regex) && x.First().Empty {
			s.fail(CodeValue, "regex[%d] matches the empty string and would hide regex[%d]: make it match at least one character", i, i+1)
		}
		groups += x.Groups()
		alternatives = append(alternatives, "(?:"+x.String()+")")
	}
	if len(literals) == len(c.Regex) {
		s.strip(literals)
		s.mayEmpty(wholePaths(literals))
		return
	}
	s.strips++
	s.add(rewrite.RewritePath("^(?:"+strings.Join(alternatives, "|")+")(.*)$", fmt.Sprintf("${%d}", groups+1)), nil)
	s.mayEmpty(alternatives)
}

// isLiteral reports whether x is plain text, apart from a leading anchor.
func isLiteral(x *regex.Expr) bool {
	shape, ok := x.Shape()
	return ok && !shape.Fold && shape.Tail == regex.NoTail && !shape.End && x.Groups() == 0
}

func addPrefix(s step) {
	var c struct {
		Prefix string
		Unread []string
	}
	switch {
	case !s.decode(&c, &c.Unread):
	case c.Prefix == "":
		s.fail(CodeValue, "prefix is empty: write the prefix to add")
	default:
		if e := &s.emptying; e.paths != "" && !slices.ContainsFunc(s.rules[e.strip+1:], changesPath) {
			e.prefix, e.next = c.Prefix, len(s.rules)+1
		}
		s.add(rewrite.AddPathPrefix(c.Prefix), nil)
	}
}

func replacePath(s step) {
	var c struct {
		Path   string
		Unread []string
	}
	if s.decode(&c, &c.Unread) {
		s.add(rewrite.SetPath(c.Path), nil)
	}
}

func replacePathRegex(s step) {
	var c struct {
		Regex, Replacement string
		Unread             []string
	}
	if !s.decode(&c, &c.Unread) {
		return
	}
	x, with := s.parse(strings.TrimSpace(c.Regex)), strings.TrimSpace(c.Replacement)
	if x == nil {
		return
	}
	checkMatches(&s.Report, s.at, x, x.Anchored())
	template, missing := renumber(x, with)
	if missing != "" {
		s.warn(CodeNoGroup, noGroup, missing)
	}
	if strings.Contains(template, "?") { // package rewrite would begin a query there
		s.fail(CodeValue, "replacement has a question mark, but Traefik replaces only the path: write %%3F for a literal one")
		return
	}
	// With an anchor, package rewrite can run the expression as a prefix.
	s.add(rewrite.ReplacePathRegex(x.String(), template), func(p route.Pattern) (rewrite.Action, bool) {
		return rewrite.ReplacePathRegex("^"+x.String(), template), canAnchor(x, p)
	})
}

// canAnchor reports whether x lacks an anchor and yet matches each path of p as a
// whole or not at all.
func canAnchor(x *regex.Expr, p route.Pattern) bool {
	shape, ok := x.Shape()
	if !ok || shape.Anchored || shape.Fold || shape.Prefix == "" {
		return false
	}
	switch shape.Tail {
	case regex.AnyTail, regex.OptionalSlashTail:
		if prefix, ok := strings.CutSuffix(shape.Prefix, "/"); ok && prefix != "" {
			return isBelow(p, prefix)
		}
		return strings.HasPrefix(beginning(p), shape.Prefix)
	case regex.SegmentTail, regex.SubpathTail:
		return isBelow(p, shape.Prefix) && (shape.End || shape.Tail == regex.SegmentTail)
	}
	return false
}
