package kong

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// A location is one path of an Ingress while it is turned into entries.
type location struct {
	dialect.Report
	settings
	compat  bool
	budget  *dialect.Budget
	shared  *dialect.Aliases // settings.aliases, shared by all paths of the Ingress
	rule    *ingress.PathRule
	pattern route.Pattern
	expr    *regex.Expr // nil unless the path is written as an expression
}

// compatDefaults names what Kong does without being asked.
var compatDefaults = []string{ingress.SettingRequestBuffering, ingress.SettingForwardedPrefix, ingress.SettingRetries}

var pathField = rewrite.Origin{Key: "path"}

// path writes the entries of one path.
func (r *reader) path(p *ingress.PathRule) {
	l := location{
		Out: r.Out, Source: p.Source, settings: r.settings, compat: r.compat,
		budget: r.Budget, shared: r.shared, rule: p,
	}
	l.Include(&r.Report)
	admitted := r.Budget.Admit(&l.Report)
	if !admitted {
		l.when = route.Conditions{} // the conditions may be what exceeds the budget
	}
	if l.Omitted() {
		return
	}
	hasPattern := l.match(r)
	if !hasPattern {
		return
	}
	if l.Protected() {
		routable := l.Routable(&l.pattern, r.cluster, CodeRegex)
		if !routable {
			return
		}
	}
	if l.base != "" && (l.target != nil || strings.HasPrefix(l.protocol, "grpc")) {
		l.Warn(CodeOverridden, origin("path"), "the Service's path is not used on a route with %srewrite or with gRPC: if this one needs it, put it in the rewrite", prefix)
		l.base = ""
	}
	e := ingress.Entry{Source: p.Source, Pattern: l.pattern, Backends: []ingress.Backend{l.backend(p.Backend)}}
	switch {
	case l.Closed():
	case l.target != nil:
		e.Rules = rules("rewrite", l.rewrite())
		if err := judge.Rules(e.Rules, r.cluster); err != nil {
			l.Fail(class.Rewrite, CodeRewrite, origin("rewrite"), "%v", judge.Reason(err))
		}
	default:
		e.Rules = l.join()
		if pattern, action, ok := l.fullMatch(); ok {
			l.write(ingress.Entry{Source: dialect.Part(p.Source, "whole"), Pattern: pattern, Backends: e.Backends, Rules: rules("path", action)})
		}
	}
	l.write(e)
}

// write adds e under each of its hosts, after its redirect to https.
func (l *location) write(e ingress.Entry) {
	l.CopyTo(&e)
	e.BufferRequest = (l.buffering.Bool() || l.compat && !l.buffering.Set) && !strings.HasPrefix(l.protocol, "grpc")
	if l.compat {
		e.SendPrefix, e.Defaults = l.strip.Bool() && l.target == nil, compatDefaults[:2:2]
		if e.Retry == nil {
			e.Retry, e.Defaults = retries(5), compatDefaults
		}
		if l.buffering.Set {
			e.Defaults = e.Defaults[1:]
		}
	}
	l.Finish(&e)
	e.When = l.when
	if l.rule.Host != "" || !l.aliased {
		l.add(e, l.rule.Host)
	}
	if len(l.aliases) > 0 {
		new(*l).repeat(e) // repeat retains its receiver; copying l here keeps it off the heap otherwise
	}
}

func (l *location) add(e ingress.Entry, host string) {
	e.Pattern.Host = host
	if l.https.Status != 0 {
		l.Out.Entries = append(l.Out.Entries, l.https.Entry(&e, "https"))
	}
	l.Out.Entries = append(l.Out.Entries, e)
}

// repeat asks the budget to add a copy of e under each alias. The copies are made when the Ingress is
// finished, if the budget covers them all.
func (l *location) repeat(e ingress.Entry) {
	if l.https.Status != 0 {
		// add also makes a redirect for each alias. This call only charges the budget for them.
		l.budget.Repeat([]ingress.Entry{l.https.Entry(&e, "https")}, l.shared, func(string) {})
	}
	l.budget.Repeat([]ingress.Entry{e}, l.shared, func(alias string) {
		if !strings.EqualFold(alias, l.rule.Host) {
			repeated := e
			repeated.Source = dialect.Part(e.Source, alias)
			l.add(repeated, alias)
		}
	})
}

// match sets the pattern and reports whether there is one.
func (l *location) match(r *reader) bool {
	p, marker := l.rule, cmp.Or(l.regexPrefix, "/~")
	l.pattern = route.Pattern{Host: p.Host, Path: p.Path}
	expression, marked := strings.CutPrefix(p.Path, marker)
	if marked && (p.Type == "Prefix" || p.Type == "Exact") {
		l.Warn(CodePathType, pathField, "%.64q is matched literally with %s: use ImplementationSpecific", p.Path, r.WrittenType(p))
	}
	switch {
	case p.Type == "Prefix":
	case p.Type == "Exact":
		l.pattern.Type = route.Exact
		return !l.compat || l.matchUnescaped()
	case marked:
		return l.matchRegex(cmp.Or(expression, "/"), dialect.Advance(pathField, len(marker)))
	case p.Path != "/":
		l.pattern.Type = route.TextPrefix
		if strings.ContainsAny(p.Path, `()[]{}*+?^$|\`) {
			l.Warn(CodeLiteral, pathField, "%.64q is matched literally: put %s before it to make it a regular expression%s", p.Path, marker, slip.AsRegex(p.Path))
		}
	}
	return true
}

func (l *location) matchRegex(text string, at rewrite.Origin) bool {
	l.pattern.Type, l.pattern.Path = route.Regex, text
	expr, err := regex.Parse(text)
	if err != nil {
		return l.Unroutable(&l.pattern, CodeRegex, dialect.Advance(at, err.Offset), err)
	}
	if first := expr.First(); !first.Slash && !first.Empty {
		l.Fail(class.Route, CodeRegex, at, "the expression in %.64q matches no path: begin it with a slash", l.rule.Path)
		return false
	}
	l.expr, l.pattern.Path = expr, regex.FromPrefixMatch(text)
	return true
}

// matchUnescaped matches an Exact path as Kong does, which makes the expression
// ~/path$ of it and escapes nothing.
func (l *location) matchUnescaped() bool {
	expr, err := regex.Parse(l.rule.Path)
	if err != nil {
		l.pattern.Type = route.Regex
		return l.Unroutable(&l.pattern, CodeRegex, dialect.Advance(pathField, err.Offset), err)
	}
	if _, literal := expr.Literal(); !literal {
		l.Note(CodeExactRegex, pathField, "Kong reads %.64q as a regular expression; Strict mode matches it literally", l.rule.Path)
		l.pattern.Type, l.pattern.Path = route.Regex, regex.FromWholeMatch(l.rule.Path)
	}
	return true
}

func rules(annotation string, a rewrite.Action) []rewrite.Rule {
	return []rewrite.Rule{{Action: a, Origin: origin(annotation)}}
}

// join returns the rules that strip the match and prepend the Service's path.
func (l *location) join() []rewrite.Rule {
	var prepend []rewrite.Rule
	if l.base != "" {
		prepend = rules("path", rewrite.AddPathPrefix(l.base))
	}
	bare := l.base // the result if nothing is left of the path
	if bare == "" || strings.HasSuffix(l.rule.Path, "/") && (l.rule.Path != "/" || l.baseSlash) {
		bare += "/"
	}
	switch path, kind := l.pattern.Path, l.pattern.Type; {
	case !l.strip.Bool() && kind == route.Exact && path == "/" && l.base != "":
		return rules("path", rewrite.SetPath(bare))
	case !l.strip.Bool():
		return prepend
	case l.expr != nil:
		return append(rules("strip-path", rewrite.ReplacePathRegex(regex.Anchor(l.expr.String()), "")), prepend...)
	case kind == route.Regex, kind == route.Exact && l.base != "":
		return rules("strip-path", rewrite.SetPath(bare)) // all of an Exact path is stripped
	case kind == route.TextPrefix && l.base == "":
		return rules("strip-path", rewrite.TrimPathText(path))
	case kind == route.TextPrefix:
		return rules("strip-path", rewrite.ReplacePathText(path, l.base+"/"))
	case l.base != "":
		return rules("strip-path", rewrite.ReplacePathPrefix(path, l.base))
	case strings.Trim(path, "/") != "":
		return rules("strip-path", rewrite.TrimPathPrefix(path))
	}
	return nil
}

// fullMatch returns a pattern and an action for requests of whose path nothing is
// left, where join would add a final slash that Kong does not.
func (l *location) fullMatch() (p route.Pattern, action rewrite.Action, ok bool) {
	p = l.pattern
	switch {
	case l.base == "":
		return p, action, false
	case l.expr != nil && l.strip.Bool():
		finalSlash := "^.+?(/?)$" // "/" alone has none
		if l.baseSlash {
			finalSlash = "^.*?(/?)$"
		}
		p.Path = regex.FromWholeMatch(l.expr.String())
		return p, rewrite.RewritePath(finalSlash, strings.ReplaceAll(l.base, "$", "$$")+"$1"), true
	case l.expr != nil:
		matchesRoot, _ := regexp.MatchString(regex.Anchor(l.expr.String()), "/")
		p.Path, ok = regex.FromWholeMatch("/"), matchesRoot && !l.baseSlash
	case p.Type == route.Prefix:
		p.Type, ok = route.Exact, strings.Trim(p.Path, "/") == "" && !l.baseSlash
	case p.Type == route.TextPrefix:
		p.Type, ok = route.Exact, l.strip.Bool() && !strings.HasSuffix(p.Path, "/")
		ok = ok && judge.Pattern(route.Pattern{Path: p.Path, Type: p.Type}, nil) == nil // no clean path equals the prefix /.
	}
	return p, rewrite.SetPath(l.base), ok
}

// rewrite returns the action of konghq.com/rewrite and warns about its captures.
func (l *location) rewrite() rewrite.Action {
	at, path, groups := origin("rewrite"), l.rule.Path, 0
	if l.expr != nil {
		groups = l.expr.Groups()
	}
	target, missing := l.target.Within(1, groups)
	for _, m := range missing {
		l.Warn(CodeNoGroup, dialect.Advance(at, m.Offset), "path %.64q has no group %d, so $%[2]d is empty", path, m.Group)
	}
	if len(target.References()) == 0 {
		if missing == nil && l.pattern.Type != route.Exact {
			l.Warn(CodeNoCapture, at, "every path below %.64q becomes %.64q: use a regular expression with a capture, and $1", path, target[0].Text)
		}
		return rewrite.SetPath("/" + strings.TrimPrefix(target[0].Text, "/"))
	}
	for _, ref := range target.References() {
		switch g, at := l.expr.Group(ref.Group), dialect.Advance(at, ref.Offset); {
		case !strings.HasSuffix(ref.Text, "/"), g.AfterSlash, !g.First.Slash && !g.First.Dot && !g.First.Empty:
		case g.AfterOptionalSlash:
			l.Warn(CodeOptionalSlash, at, "the slash before group %d of %.64q is optional, so longer names match too: write (/|$)", ref.Group, path)
		default:
			l.Warn(CodeCapture, at, "group %d of %.64q can begin with a slash or a dot: begin the group after a slash", ref.Group, path)
		}
	}
	return rewrite.RewritePath(regex.Anchor(l.expr.String()), target.String())
}
