package gateway

// Writing the pattern and the conditions of one entry.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// A draft is an entry on its way to becoming rules. Its methods carry on after a
// failure, and only the first is reported.
type draft struct {
	*ingress.Entry
	Extra
	index    int                      // among the entries
	rank     int                      // its position in a table
	matched  path                     // what its match accepts; opaque for a regular expression
	taken    func(prefix string) bool // whether an earlier entry gets all requests below it
	rules    []Rule
	warnings []ingress.Problem
	failure  *ingress.Problem
}

func (d *draft) namespace() string { return cmp.Or(d.Source.Namespace, "default") }

// failAt records why the entry is left out.
func (d *draft) failAt(at rewrite.Origin, format string, args ...any) {
	detail := "the entry cannot be expressed as an HTTPRoute and is left out: " + fmt.Sprintf(format, args...)
	d.failure = cmp.Or(d.failure, &ingress.Problem{
		Code:   CodeUnsayable,
		Nature: ingress.Unsupported,
		Source: d.Source,
		Origin: at,
		Detail: detail,
		Remedy: dialect.RemedyIn(args),
	})
}

func (d *draft) fail(format string, args ...any) { d.failAt(rewrite.Origin{}, format, args...) }

// check fails if err is not nil, and reports whether all is well.
func (d *draft) check(err error) bool {
	if err != nil {
		d.fail("%v", err)
	}
	return err == nil
}

func (d *draft) warn(code ingress.Code, format string, args ...any) {
	d.warnings = append(d.warnings, ingress.Problem{
		Severity: ingress.Warning,
		Code:     code,
		Nature:   code.Nature(),
		Source:   d.Source,
		Detail:   fmt.Sprintf(format, args...),
	})
}

// match returns the entry's match, without a method.
func (d *draft) match(sections map[string]string) Match {
	path := d.pathMatch()
	switch s := d.When.Scheme; {
	case s != "" && s != "http" && s != "https":
		d.fail("scheme %.64q is unknown: write http or https", s)
	case s != "" && (sections["http"] == "" || sections["https"] == ""):
		d.fail("a route for %s alone needs listeners: %v", s, ingress.Suggest(ingress.OptionSections))
	}
	headers := slices.Concat(d.When.Headers, d.cookieCondition())
	return Match{Path: path, Headers: d.valueMatches(headers, headerKind), QueryParams: d.valueMatches(d.When.Query, paramKind)}
}

// cookieCondition returns the entry's condition on a cookie as one on the Cookie
// header, which a match can name only once. If a request repeats the cookie, any
// of its values can match, where a table tests the first.
func (d *draft) cookieCondition() []route.Condition {
	if len(d.When.Cookies) == 0 {
		return nil
	}
	c := d.When.Cookies[0]
	if len(d.When.Cookies) > 1 || c.Test != route.Equals || strings.Contains(c.Value, ";") {
		d.fail("cookies cannot be matched, except for the exact value of one")
	}
	return []route.Condition{{Name: "Cookie", Test: route.Matches, Value: `(.*;)?\s*` + regexp.QuoteMeta(c.Name+"="+c.Value) + `\s*(;.*)?`}}
}

// anchored makes an expression for whole values mean the same to an implementation
// that searches with it.
func anchored(expression string) string {
	re, err := regex.Parse(expression)
	switch {
	case err != nil:
		return expression
	case regex.HasAlternatives(expression), strings.Contains(expression, `\Q`):
		return "^" + regex.Enclose(expression) + "$"
	case !re.EndAnchored():
		expression += "$"
	}
	if !re.Anchored() {
		expression = "^" + expression
	}
	return expression
}

// unanchored is the inverse of anchored. Without the anchors, a table can index an
// expression by its literal beginning.
func unanchored(expression string) string {
	for _, ends := range [][2]string{{"^(?:", ")$"}, {"^", "$"}} {
		inner, ok := strings.CutPrefix(strings.TrimSuffix(expression, ends[1]), ends[0])
		if ok && inner != "" && anchored(inner) == expression {
			return inner
		}
	}
	return expression
}

// pathMatch prefers a prefix to a regular expression if the two are equivalent,
// or if the entry rewrites the path, which only a prefix allows.
func (d *draft) pathMatch() PathMatch {
	p := export.WithoutTemplate(d.Pattern)
	text := cmp.Or(p.Path, "/")
	escaped := string(escape.AppendPath(nil, text))
	switch kind := p.Type; {
	case kind == route.Template:
		_, err := pathtemplate.Parse(text)
		d.fail("path %.64q %v", text, err)
	case kind < route.Prefix || kind > route.RegexFirst:
		d.fail("%v is not a path type", kind)
	case kind == route.Exact && d.AsExpression && !d.needsPrefix():
		return d.regexMatch(regexp.QuoteMeta(export.Canonical(text)))
	case kind == route.Exact:
		d.check(checkPath(escaped))
		d.matched.Path = export.PathOf(p)
		return PathMatch{matchExact, escaped}
	case kind == route.Prefix, text == "/":
		return d.prefixMatch(escaped, "")
	case kind == route.TextPrefix && !d.needsPrefix():
		return d.regexMatch(regexp.QuoteMeta(export.Canonical(text)) + ".*")
	case kind == route.TextPrefix && strings.HasSuffix(text, "/"):
		return d.prefixMatch(escaped, noteNeedsSlash)
	case kind == route.TextPrefix:
		return d.prefixMatch(escaped, noteOpenEnd)
	}
	if f, ok := parsePrefixForm(text); ok && (f.note == "" && !f.Fold || d.needsPrefix()) {
		d.matched.differs(f.Fold, noteFold)
		return d.prefixMatch(f.Prefix, f.note)
	}
	if _, err := regex.Parse(text); err != nil {
		d.fail("path %.64q: %v", text, err)
	}
	return d.regexMatch(regex.ToWholeMatch(text))
}

func (d *draft) prefixMatch(prefix, note string) PathMatch {
	if text := export.Prefix(prefix).Text; d.AsExpression && !d.needsPrefix() {
		if text == "" {
			return d.regexMatch("/.*")
		}
		return d.regexMatch(regexp.QuoteMeta(text) + "(/.*)?")
	}
	d.check(checkPath(prefix))
	d.matched.Path, d.matched.root = export.Prefix(prefix), prefix == "/"
	d.matched.differs(true, note)
	if len(d.matched.notes) > 0 {
		d.warn(CodeApproximate, "path %.64q becomes a PathPrefix: %s", d.Pattern.Path, strings.Join(d.matched.notes, "; "))
	}
	return PathMatch{matchPrefix, prefix}
}

func (d *draft) regexMatch(expression string) PathMatch {
	expression = anchored(dialect.ForEnvoy(expression))
	d.check(checkLength(expression, maxPath))
	d.matched.opaque = true
	if !d.Ranked {
		d.warn(CodeApproximate, "path %.64q becomes a RegularExpression, whose syntax and precedence depend on the implementation", d.Pattern.Path)
	}
	return PathMatch{matchRegex, expression}
}

// needsPrefix reports whether a rule of the entry depends on the request's path.
func (d *draft) needsPrefix() bool {
	rules := slices.Clone(d.Rules)
	if d.Redirect != nil {
		rules = append(rules, d.Redirect.Rules...)
	}
	for i := range d.Backends {
		rules = append(rules, d.Backends[i].Rules...)
	}
	independent := []rewrite.Op{
		rewrite.OpSetHost, rewrite.OpSetHostname, rewrite.OpSetPort, rewrite.OpSetScheme,
		rewrite.OpReplaceHostSuffix, rewrite.OpSetPath,
	}
	return slices.ContainsFunc(rules, func(r rewrite.Rule) bool { return !slices.Contains(independent, r.Action.Op()) })
}

func (d *draft) valueMatches(list []route.Condition, kind valueKind) (out []ValueMatch) {
	if !d.check(checkCount(len(list), kind.name+" conditions")) {
		return nil
	}
	for _, c := range list {
		m := ValueMatch{Type: matchRegex, Name: c.Name, Value: c.Value}
		switch {
		case slices.ContainsFunc(out, func(m ValueMatch) bool { return kind.sameName(m.Name, c.Name) }):
			d.fail("%s %.64q has two conditions, and only one is allowed", kind.name, c.Name)
		case !utf8.ValidString(c.Value):
			d.fail("the value of %s %.64q is not UTF-8", kind.name, c.Name)
		case c.Test == route.Equals:
			m.Type = matchExact
		case c.Test == route.BeginsWith:
			m.Value = regexp.QuoteMeta(c.Value) + kind.anything
		case c.Test == route.Present:
			m.Value = kind.anything
		case c.Test == route.Absent:
			d.fail("%s %.64q cannot be required to be absent", kind.name, c.Name)
		case c.Test != route.Matches:
			d.fail("%s %.64q has the test %v, and a match cannot be negated: route the opposite case first", kind.name, c.Name, c.Test)
		}
		if m.Type == matchRegex {
			m.Value = anchored(m.Value)
		}
		_, err := kind.check(m.Name, m.Value)
		d.check(err)
		out = append(out, m)
	}
	return out
}
