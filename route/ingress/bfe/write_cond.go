package bfe

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// A condWriter collects the terms of a condition, and the first reason why BFE
// cannot express one.
type condWriter struct {
	terms []string
	err   error
}

// writeCondition returns BFE's condition for an entry with a valid route.
func writeCondition(e *ingress.Entry, seedPrefix bool) (string, error) {
	var w condWriter
	w.host(e.Pattern)
	w.path(export.WithoutTemplate(e.Pattern).Canonical(), seedPrefix)
	switch e.When.Scheme {
	case "http":
		w.add("!req_proto_secure()")
	case "https":
		w.add("req_proto_secure()")
	}
	w.methods(e.When.Methods)
	for _, of := range []subject{header, cookie, query} {
		for _, c := range *of.in(&e.When) {
			w.value(of, c)
		}
	}
	return cmp.Or(strings.Join(w.terms, " && "), "default_t()"), w.err
}

func (w *condWriter) add(format string, args ...any) {
	w.terms = append(w.terms, fmt.Sprintf(format, args...))
}

func (w *condWriter) fail(format string, args ...any) {
	w.err = cmp.Or(w.err, fmt.Errorf(format, args...))
}

func (w *condWriter) host(p route.Pattern) {
	name, isWildcard := strings.CutPrefix(p.Canonical().Host, "*.")
	switch _, port := hostname.Split(p.Host); {
	case port != "":
		w.fail("host %s has a port, which BFE does not compare: remove it", quote(p.Host))
	case strings.Contains(name, ":"):
		w.fail("host %s is an IPv6 address, which BFE does not compare: write a name", quote(p.Host))
	case isWildcard:
		w.add("req_host_regmatch(%s)", w.text(wildcard+regexp.QuoteMeta(name)+"$"))
	case name != "":
		w.add("req_host_in(%s)", w.item(name))
	}
}

func (w *condWriter) path(p route.Pattern, seedPrefix bool) {
	name := "req_path_prefix_in"
	switch {
	case p.Type == route.Exact:
		name = "req_path_in"
	case p.Type == route.TextPrefix:
	case p.Path == "" || p.Path == "/": // also the expression of a default backend
		return
	case p.Type != route.Prefix:
		w.pathRegex(p.Path)
		return
	case !seedPrefix:
		name = "req_path_element_prefix_in"
	}
	decoded, err := writeTrim(p.Path)
	w.err = cmp.Or(w.err, err)
	w.add("%s(%s, false)", name, w.item(decoded))
}

func (w *condWriter) pathRegex(re string) {
	// BFE searches by itself, so what Read added for that is not needed.
	if rest, ok := strings.CutPrefix(re, anyPath); ok && !regex.HasAlternatives(re) {
		re = rest
	} else {
		re = regex.Anchor(re)
	}
	_, err := parsePathRegex(re)
	w.err = cmp.Or(w.err, err)
	w.add("req_path_regmatch(%s)", w.text(re))
}

func (w *condWriter) methods(list []string) {
	for _, m := range list {
		if m != strings.ToUpper(m) || strings.Contains(m, "|") {
			w.fail(`BFE cannot tell method %s from others: write it in upper case and without "|"`, quote(m))
		}
	}
	if len(list) > 0 {
		w.add("req_method_in(%s)", w.text(strings.Join(list, "|")))
	}
}

func (w *condWriter) value(of subject, c route.Condition) {
	matchesEmpty := c.Value == ""
	switch c.Test {
	case route.NotEquals, route.NotBeginsWith, route.NotMatches:
		var opposite condWriter
		c.Test = c.Test.Not()
		opposite.value(of, c)
		w.add("!(%s)", strings.Join(opposite.terms, " && "))
		w.err = cmp.Or(w.err, opposite.err)
		return
	case route.Equals:
		w.add("req_%s_value_in(%s, %s, false)", of, w.text(c.Name), w.item(c.Value))
	case route.BeginsWith:
		w.add("req_%s_value_prefix_in(%s, %s, false)", of, w.text(c.Name), w.item(c.Value))
	case route.Matches:
		if of == cookie {
			w.cookieTexts(c)
			return
		}
		whole := "^" + regex.Enclose(c.Value) + "$"
		matchesEmpty, _ = regexp.MatchString(whole, "") // the route is valid
		w.add("req_%s_value_regmatch(%s, %s)", of, w.text(c.Name), w.text(whole))
	case route.Present:
		w.add("req_%s_key_in(%s)", of, w.item(c.Name))
	case route.Absent:
		w.add("!req_%s_key_in(%s)", of, w.item(c.Name))
	}
	if of == query && matchesEmpty && c.Test != route.Present && c.Test != route.Absent {
		w.add("req_query_key_in(%s)", w.item(c.Name))
	}
	if of == header && matchesEmpty {
		w.fail("BFE cannot tell an absent header %s from an empty one: compare it with a value", quote(c.Name))
	}
}

var escapedByte = regexp.MustCompile(`\\(.)`)

// cookieTexts writes a regular expression on a cookie, for which BFE has no
// primitive, if it only lists texts that the value is, begins with, ends with or contains.
func (w *condWriter) cookieTexts(c route.Condition) {
	re, openStart := strings.CutPrefix(c.Value, anyText)
	re, openEnd := strings.CutSuffix(re, anyText)
	if re == c.Value && !strings.HasPrefix(re, "(?") {
		re = enclose(re, false)
	}
	flags, list, _ := strings.Cut(strings.TrimSuffix(re, ")"), ":")
	list, fold := escapedByte.ReplaceAllString(list, "$1"), flags == "(?i"
	test := "in"
	switch {
	case re != oneOf(strings.Split(list, "|"), fold):
		w.fail("BFE has no regular expressions for cookies: compare %s with values or prefixes", quote(c.Name))
	case openStart && openEnd:
		test = "contain"
	case openStart:
		test = "suffix_in"
	case openEnd:
		test = "prefix_in"
	}
	w.add("req_cookie_value_%s(%s, %s, %t)", test, w.text(c.Name), w.text(list), fold)
}

// item quotes an argument that BFE splits at "|".
func (w *condWriter) item(s string) string {
	if i := strings.IndexByte(s, '|'); i >= 0 {
		w.fail(`BFE would split %s at the "|" at offset %d`, quote(s), i)
	}
	return w.text(s)
}

// text quotes an argument. BFE does not interpret escapes in strings.
func (w *condWriter) text(s string) string {
	w.err = cmp.Or(w.err, checkUTF8(s))
	switch i := strings.IndexFunc(s, isControl); {
	case i >= 0:
		w.fail("%s has a control byte at offset %d", quote(s), i)
	case strings.Contains(s, "\uFEFF"):
		w.fail("%s has a byte-order mark (U+FEFF), for which BFE would refuse the whole file: remove that character", quote(s))
	case !strings.ContainsAny(s, `"\`):
		return `"` + s + `"`
	case strings.Contains(s, "`"):
		w.fail("%s has both kinds of quotes, or a backslash and a back quote", quote(s))
	}
	return "`" + s + "`"
}
