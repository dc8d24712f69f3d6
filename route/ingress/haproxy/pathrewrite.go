package haproxy

import (
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// This file translates haproxytech's annotation path-rewrite. Each line of it, such as `/a(.*) /b\1`, has an
// expression and a target, and has been parsed into a replacement. HAProxy searches for the expression anywhere
// in the path, and replaces the whole path by the target. On a route for the prefix /a, that line only replaces
// the prefix, as most lines do. rewriteRules turns such lines into prefix actions, which need no expression.
//
// Compat mode imitates HAProxy. In two cases below, Strict mode departs from it, and a problem says so.

// A span is the set of request paths that a pattern matches.
type span struct {
	start string // the text with which all of them begin
	kind  route.PathType
}

// within reports whether every path of s is prefix or below it.
func (s span) within(prefix string) bool {
	return strings.HasPrefix(s.start, prefix+"/") || s.start == prefix && s.kind != route.TextPrefix
}

// excludes reports whether no path of s begins with text.
func (s span) excludes(text string) bool {
	switch {
	case strings.HasPrefix(s.start, text):
		return false
	case s.kind == route.Prefix:
		return !strings.HasPrefix(text, s.start+"/")
	}
	return s.kind == route.Exact || !strings.HasPrefix(text, s.start)
}

// rewriteRules returns the rules of all lines for one pattern. Only the first rule
// is sure to see a path that the pattern matches, so only that one is simplified.
func rewriteRules(r *dialect.Report, lines []*replacement, p route.Pattern, compat bool) (rules []rewrite.Rule) {
	s := span{p.Path, p.Type}
	if p.Type == route.Prefix {
		s.start = strings.TrimRight(p.Path, "/")
	}
	for _, l := range lines {
		if len(rules) > 0 {
			rules = append(rules, l.rule())
			continue
		}
		shape, _ := l.expr.Shape()
		text := l.expr.Prefix()
		// On a route for /x, the line /a/(.*) can match only in the middle, as in /x/a/y. That gets a warning.
		// The Exact path /a does not begin with /a/ either, but the line was clearly written for it.
		isForThisPath := shape.Tail == regex.AnyTail && strings.HasPrefix(s.start, strings.TrimSuffix(text, "/"))
		if !l.expr.Anchored() && strings.HasPrefix(text, "/") && !isForThisPath && s.excludes(text) {
			r.Warn(CodeScope, l.origin, "this path does not begin with %.64q: HAProxy and Compat mode search for it in the middle, "+
				"and Strict mode skips the line; begin the line with .* to search in both modes", text)
			if !compat {
				continue
			}
		}
		rules = append(rules, rewrite.Rule{Action: l.simplest(r, shape, s, compat), Origin: l.origin})
	}
	return rules
}

func (p *replacement) rule() rewrite.Rule { return rewrite.Rule{Action: p.action(), Origin: p.origin} }

// simplest returns the simplest action that does to the paths of s what p does. shape divides an expression such
// as /a(.*) into the literal Prefix /a and the Tail (.*), and Rest is the number of the group that captures the
// rest of the path. On a route for the prefix /a, these expressions and targets become these actions:
//
//	(.*)          /b      SetPath("/b")
//	(.*)          /b\1    AddPathPrefix("/b")
//	/a(.*)        /b\1    ReplacePathPrefix("/a", "/b")
//	/a(/|$)(.*)   /\2     TrimPathPrefix("/a")
//	/a(.*)        /b/\1   RewritePath with ^/a(.*), because the target adds a slash
func (p *replacement) simplest(r *dialect.Report, shape regex.Shape, s span, compat bool) rewrite.Action {
	if shape.Rest == 0 || shape.Fold { // it has another form, or ignores case
		return p.action()
	}
	tail, newText := shape.Tail, p.target[0].Text // each piece of a target is a text and then a group, if any
	// Split a final slash off the expression's text and off the target's.
	prefix, slash := strings.CutSuffix(shape.Prefix, "/")
	newPrefix, newSlash := strings.CutSuffix(newText, "/")
	matchesAll := shape.Prefix == "" && tail == regex.AnyTail
	// Do all paths of s begin with /a? As a segment, /a matches /a/x but not /ax. As text, it matches both.
	bySegment, byText := s.within(prefix), strings.HasPrefix(s.start, shape.Prefix)
	// The target is some text and then the rest of the path, and nothing else, as /b\1 is.
	keepsRest := len(p.target) == 2 && p.target[1].Text == "" && (matchesAll || p.target[0].Group == shape.Rest)
	switch {
	case newText != "" && !regex.IsPlainPath(newText): // the cases without a body keep the expression
	case matchesAll && len(p.target) == 1 && newText != "": // (.*) to /b
		return rewrite.SetPath(newText)
	case matchesAll && keepsRest && newText != "" && !newSlash: // (.*) to /b\1
		return rewrite.AddPathPrefix(newText)
	case !keepsRest || prefix == "" || !regex.IsPlainPath(shape.Prefix): // not one plain prefix for another
	case slash && newSlash && s.start == prefix && s.kind != route.Exact:
		// /a/(.*) to /b/\1 on the prefix /a misses /a itself. Strict mode departs from HAProxy, and rewrites it.
		r.Note(CodeSlash, p.origin, "HAProxy and Compat mode forward %s itself unchanged, and Strict mode rewrites it: write %[1]s(/.*)? to rewrite it in both modes", prefix)
		if !compat {
			return replacePrefix(prefix, newPrefix, true)
		}
	case tail == regex.AnyTail && byText && slash == newSlash, // /a(.*) to /b\1, or /a/(.*) to /b/\1
		tail == regex.OptionalSlashTail && byText && newText == "/", // /a/?(.*) to /\1
		tail == regex.SegmentTail && bySegment && newText == "/",    // /a(/|$)(.*) to /\2
		tail == regex.SubpathTail && bySegment && !newSlash:         // /a(/.*)? to /b\1
		return replacePrefix(prefix, newPrefix, bySegment)
	}
	// The expression stays. If its match is at the start or nowhere, a ^ saves the search.
	acceptsAnyRest := tail == regex.AnyTail || tail == regex.OptionalSlashTail
	matchesAtStart := bySegment || byText && acceptsAnyRest
	if !shape.Anchored && !matchesAll && matchesAtStart {
		return rewrite.RewritePath("^"+p.regex, p.template)
	}
	return p.action()
}

func replacePrefix(prefix, newText string, bySegment bool) rewrite.Action {
	switch strip := newText == "" || newText == "/"; {
	case bySegment && strip:
		return rewrite.TrimPathPrefix(prefix)
	case bySegment:
		return rewrite.ReplacePathPrefix(prefix, newText)
	case strip:
		return rewrite.TrimPathText(prefix)
	}
	return rewrite.ReplacePathText(prefix, newText)
}
