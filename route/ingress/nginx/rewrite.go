package nginx

// This file turns the annotation rewrite-target into rules for a location, which is a path of an Ingress. The
// target replaces the whole path of a request, and $1 to $9 in it are the captures of the location's expression:
// the path /a(/|$)(.*) with the target /b/$2 turns /a/x into /b/x. Start at targetRules. The lint functions
// only warn, and prefixActions is only an optimization.
//
// l.text is the path as nginx gets it, l.p the path in the Ingress, and l.o the Ingress with its annotations.
// Compat mode copies the quirks of ingress-nginx (the controller), and Strict mode does not.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// targetRules returns the rules of rewrite-target, which may be those of a redirect.
func (l *location) targetRules() []rewrite.Rule {
	t := l.o.target
	switch {
	case t == nil:
		return nil
	case l.fallback && t.absolute, l.p.Default && !l.fallback && l.o.oldestDefaultBackend && t.Text != "/":
		// Two rare cases without an expression, for which upTo(0) removes all captures:
		//   - The location for unmatched requests (l.fallback) redirects if the target is a whole URL.
		//   - A default backend (l.p.Default) applies a target only in Compat mode (oldestDefaultBackend).
		l.setForwardedPrefix()
		return rules(t.Origin(), t.upTo(0).actions("")...)
	case l.p.Default:
		return nil
	case l.text == t.Text:
		l.lintEqualTarget(t)
		return nil
	}
	to := l.resolve(t) // t is the target as written, and to is the one that is applied
	l.setForwardedPrefix()
	if to.captures() {
		l.lintCaptures(to)
	} else if !t.captures() {
		l.lintFixedTarget(t)
	}
	if actions, ok := l.prefixActions(to); ok {
		return rules(t.Origin(), append(to.authority(), actions...)...)
	}
	return rules(t.Origin(), to.actions(l.match)...)
}

// lintFixedTarget reports a target without captures, unless the path of l is meant to match only itself.
func (l *location) lintFixedTarget(t *setting) {
	switch {
	case l.matchesOnePath():
	case l.p.Type == "Exact" && !looksRegex(l.text):
		l.Note(CodeRegexPrefix, atPath, "the controller matches this Exact path as an expression, so all paths that begin with %.64s become %.64s: "+
			"to prevent that, use ImplementationSpecific and end the path with $", l.text, t.Text)
	default:
		remedy := "use a path such as /app(/|$)(.*) and $2"
		if found, _ := (slip.Backslash | slip.Colon | slip.Braces).Find(t.Text); found != "" {
			remedy = fmt.Sprintf("write $1 for the first group of the path, in place of %.64s", found)
		}
		l.Warn(CodeNoCapture, t.Origin(), "the target has no capture, so every path that matches %.64s becomes %.64s: %s", l.text, t.Text, remedy)
	}
}

// matchesOnePath reports whether l matches a single path, letter case aside.
func (l *location) matchesOnePath() bool {
	if l.expr == nil {
		return l.pattern.Type == route.Exact
	}
	shape, ok := l.expr.Shape()
	return ok && pathType(&shape) == route.Exact
}

// lintEqualTarget reports a target that equals the path of l, and so does not rewrite that path. Such a target
// can still affect longer paths and the Ingress's other paths, or turn all paths of the host into expressions.
func (l *location) lintEqualTarget(t *setting) {
	isOther := func(p ingress.PathRule) bool { return p.Path != t.Text }
	switch impliesRegex := !l.o.useRegex && t.Text != "/"; {
	case !impliesRegex && !slices.ContainsFunc(l.o.paths, isOther):
		l.Note(CodeNoEffect, t.Origin(), "the target equals the path %.64s, so nothing is rewritten: remove it, or use a path with captures", l.text)
	case impliesRegex && l.p.Type != "Exact" && !strings.HasSuffix(l.text, "/") && !l.allRegex(): // with allRegex, path+"/" has its own location, which reports it
		l.Warn(CodeNoCapture, t.Origin(), "the controller and Compat mode rewrite every path below %.64s to the target, but Strict mode does not: use a path such as /app(/|$)(.*) and $2", l.text)
	}
}

// resolve returns the target of s without the captures that l's path lacks.
func (l *location) resolve(s *setting) target {
	n := s.lastGroup()
	if n <= l.groups {
		return s.target
	}
	if !l.fallback {
		l.Warn(CodeNoGroup, s.At(strings.Index(s.text, capture(n))), "$%d is empty, because path %.64s has no group %[1]d", n, l.text)
	}
	return s.upTo(l.groups)
}

// inline replaces each capture of template that is constant by its text, as $1 by v1 for the path /(v1)/(.*). It
// stops beyond maxText bytes. variable is the offset of the first capture that depends on the request, or -1.
func (l *location) inline(template string) (text string, variable int) {
	var b strings.Builder
	variable = -1
	for rest := template; rest != "" && b.Len() <= maxText; {
		before, n, after := cutCapture(rest)
		b.WriteString(before)
		rest = after
		if n == 0 || n > l.groups {
			continue
		}
		literal := l.expr.Group(n).Literal
		if literal == "" && variable < 0 {
			variable = len(template) - len(rest) - len("$1")
		}
		b.WriteString(cmp.Or(literal, capture(n)))
	}
	return b.String(), variable
}

// prefixActions tries to do the rewrite without a regular expression. For the path /a(/|$)(.*) and the target
// /b/$2, it returns TrimPathPrefix("/a") and AddPathPrefix("/b/"). The path must be a literal Prefix (/a) and a
// well-known Tail, whose groups are Slash (1) and Rest (2). The target must be text (/b/) and then the captures
// of that Tail. If ok is false, the caller ignores the actions and uses the expression.
func (l *location) prefixActions(to target) (actions []rewrite.Action, ok bool) {
	s, ignoresCase := l.shape, l.o.foldsCase
	if s == nil || to.query != "" || to.dropArgs {
		return nil, false
	}
	if !ignoresCase && !strings.Contains(s.Prefix, "$") {
		to.path, _ = l.inline(to.path)
	}
	text, ok := strings.CutSuffix(to.path, capture(s.Rest))
	capturesSlash := s.Tail == regex.SubpathTail // the captures after text include the slash after /a
	if s.Tail == regex.SegmentTail {
		text, capturesSlash = strings.CutSuffix(text, capture(s.Slash))
	}
	if !ok || strings.Contains(text, "$") || len(to.path) > maxText {
		return nil, false
	}
	base, prefixHasSlash := strings.CutSuffix(s.Prefix, "/")
	toPrefix := withSlash(text)
	// No prefix action ignores letter case. So in place of one that only trims, orCaseless returns an expression
	// such as (?i)^/a(/|$)(.*), which package rewrite still runs as a prefix. The cases that return an action
	// directly give up if ignoresCase is set.
	orCaseless := func(plain rewrite.Action, tail, template string) []rewrite.Action {
		if ignoresCase {
			plain = rewrite.RewritePath("(?i)^"+regexp.QuoteMeta(base)+tail, template)
		}
		return []rewrite.Action{plain}
	}
	// Each case names a path and a target. Unless it returns, it trims /a, and the end of the function adds /b/.
	switch textHasSlash := strings.HasSuffix(text, "/"); {
	case s.Tail == regex.SegmentTail && (capturesSlash && text == "" || !capturesSlash && textHasSlash): // /a(/|$)(.*) to /b/$2
		actions = orCaseless(rewrite.TrimPathPrefix(base), "(/|$)(.*)", "/$2")
	case s.Tail == regex.SubpathTail && toPrefix == "/": // /a(/.*)?$ to $1
		actions = orCaseless(rewrite.TrimPathPrefix(base), "(/.*)?$", "$1")
	case s.Tail == regex.OptionalSlashTail && textHasSlash: // /a/?(.*) to /b/$1
		actions = orCaseless(rewrite.TrimPathText(base), "/?(.*)", "/$1")
	case capturesSlash: // /a(/.*)?$ to /b$1
		return []rewrite.Action{rewrite.ReplacePathPrefix(base, toPrefix)}, !ignoresCase && !textHasSlash
	case s.Tail != regex.AnyTail: // /a(/|$)(.*) to /b$2, which drops a slash
		return nil, false
	case base == "" && (textHasSlash || text == ""): // /(.*) to /b/$1, with nothing to remove
	case prefixHasSlash && (textHasSlash || text == "" && !ignoresCase): // /a/(.*) to /b/$1
		actions = orCaseless(rewrite.TrimPathPrefix(base), "/(.*)$", "/$1")
	case text == "/": // /a(.*) to /$1, which puts a slash even before another
		actions = orCaseless(rewrite.RewritePath("^"+regexp.QuoteMeta(base)+"(.*)$", "/$1"), "(.*)$", "/$1")
	case text == "": // /a(.*) to $1
		return []rewrite.Action{rewrite.TrimPathText(base)}, !ignoresCase
	default: // /a(.*) to /b$1
		return []rewrite.Action{rewrite.ReplacePathText(s.Prefix, toPrefix)}, !ignoresCase && base != ""
	}
	if toPrefix != "/" {
		actions = append(actions, rewrite.AddPathPrefix(toPrefix))
	}
	return actions, true
}

// lintCaptures warns about captures that lose or distort a part of the path.
func (l *location) lintCaptures(to target) {
	at := l.o.target.Origin()
	if l.o.notesQuirks {
		l.Note(CodeDecodes, at, "the controller decodes captures, so %%2F becomes a slash; here they keep their escapes")
	}
	if rest, toEnd := l.expr.Rest(); rest > 0 && !strings.Contains(to.path+to.query, capture(rest)) {
		l.Warn(CodeShiftedGroup, at, "$%d holds the rest of the path but is missing from %.64s: count the groups again", rest, to.text)
	} else if !toEnd {
		l.Warn(CodeDropsTail, at, "whatever follows the match of %.64s is dropped: end the path with (.*) or $", l.text)
	}
	for n := 1; n <= min(l.groups, 9); n++ {
		if !strings.Contains(to.path, "/"+capture(n)) {
			continue
		}
		group := l.expr.Group(n)
		followsRoot := n == 1 && strings.HasPrefix(l.text, "/?(") // every request has that slash
		if group.DotSegment() && !followsRoot {
			l.Warn(CodeDotSegment, at, "$%d follows a slash in the target but not in the path, so a request such as %s../x gets 400: %s", n, l.expr.Prefix(), separatorRemedy(n))
		}
		if group.DoubleSlash() {
			l.Warn(CodeDoubleSlash, at, "$%d can begin with a slash and follows another in the target: %s", n, l.doubleSlashRemedy(to, n))
		}
	}
}

// doubleSlashRemedy says how to keep the capture of group n from doubling a slash in a target.
func (l *location) doubleSlashRemedy(to target, n int) string {
	group, slash, rest := l.expr.Group(n), capture(n), capture(n+1)
	isSeparator := !group.Other && group.Empty && l.expr.Group(n+1).Any // as (/|$) is before (.*)
	switch {
	case isSeparator && strings.Contains(to.text, rest):
		corrected := strings.NewReplacer(slash+"/", "", slash, "").Replace(to.text)
		return fmt.Sprintf("it only holds the slash before %s, so write %.64s", rest, corrected)
	case isSeparator:
		return fmt.Sprintf("it only holds the slash before %s, so write %.64s", rest, strings.ReplaceAll(to.text, slash, rest))
	case strings.Contains(l.text, "(/|$)"), strings.Contains(l.text, "($|/)"):
		return "remove that one"
	}
	return "remove that one, or " + separatorRemedy(n)
}

// separatorRemedy says how to take the slash out of group n. The new group shifts the number of the capture.
func separatorRemedy(n int) string {
	return fmt.Sprintf("write (/|$)(.*) in place of the group, and %s in place of %s", capture(n+1), capture(n))
}

func (l *location) setForwardedPrefix() {
	v := l.o.forwardedPrefix
	if v == nil {
		return
	}
	switch text, variable := l.inline(v.Text); {
	case variable >= 0:
		l.Error(CodeHeaderCapture, v.At(variable), "this capture depends on the request, which is unsupported in a header, so the header is not set: write the prefix as text")
	case len(text) > maxText:
		l.Error(CodeValue, v.Origin(), "the value expands to more than %d bytes, so the header is not set", maxText)
	default:
		l.forwardedPrefix = &text
	}
}

func (l *location) setHost(h *hostSetting) {
	if h == nil || l.fallback {
		return
	}
	if len(h.text) > maxText {
		l.Fail(class.Rewrite, h.code, h.at, "the value is longer than %d bytes: write a host", maxText)
		return
	}
	host, unknown := expandVariables(h.text, l.p)
	if unknown >= 0 {
		l.Fail(class.Rewrite, CodeVariable, dialect.Advance(h.at, unknown), "this variable is unsupported: use $host alone, or $service_name, $service_port, $namespace and $ingress_name")
	} else if _, err := hostname.Parse(host); err != nil {
		l.Fail(class.Rewrite, h.code, h.at, "%.64q is not a valid host: %v", host, err)
	}
	l.rules = append(l.rules, rules(rewrite.Origin{Key: h.at.Key}, rewrite.SetHost(host))...)
}
