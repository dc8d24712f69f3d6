package bfe

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// primitives are the supported primitives of BFE's conditions.
var primitives = map[string]struct {
	args      string // s for a string, b for true or false
	negatable bool
	read      func(term) []alternative
}{
	"default_t":                  {"", true, always},
	"req_host_in":                {"s", false, hostIn},
	"req_host_suffix_in":         {"s", false, hostSuffixIn},
	"req_host_regmatch":          {"s", false, hostMatches},
	"req_path_in":                {"sb", false, pathIn(route.Exact, "$")},
	"req_path_prefix_in":         {"sb", false, pathIn(route.TextPrefix, "")},
	"req_path_element_prefix_in": {"sb", false, pathIn(route.Prefix, "(?:/|$)")},
	"req_header_key_in":          {"s", true, headerKeyIn},
	"req_header_value_in":        {"ssb", true, header.valueIn(route.Equals)},
	"req_header_value_prefix_in": {"ssb", true, header.valueIn(route.BeginsWith)},
	"req_header_value_regmatch":  {"ss", false, header.valueMatches},
	"req_cookie_key_in":          {"s", true, cookieKeyIn},
	"req_cookie_value_in":        {"ssb", true, cookie.valueIn(route.Equals)},
	"req_cookie_value_prefix_in": {"ssb", true, cookie.valueIn(route.BeginsWith)},
	"req_cookie_value_regmatch":  {"ss", false, cookie.valueMatches},
}

// branch returns the alternatives of x or of !x. It pushes "!" down to the primitives.
func (b *brancher) branch(x *expr, not bool) (all []alternative) {
	if x.op == 'p' {
		return term{b, &x.primitive, not}.alternatives()
	}
	for i, arg := range x.args {
		if list := b.branch(arg, not != (x.op == '!')); i > 0 && (x.op == '&') != not {
			all = b.and(all, list, arg.at)
		} else {
			all = append(all, list...)
		}
	}
	return all
}

// A term is a primitive or its negation.
type term struct {
	*brancher
	*primitive
	not bool
}

func (t term) alternatives() []alternative {
	known, ok := primitives[t.name]
	switch {
	case !ok:
		t.fail(t.at, "%s is unsupported: write conditions on the host, the path, headers and cookies", quote(t.name))
	case len(t.values) != len(known.args):
		t.fail(t.at, "%s takes %s", t.name, [...]string{"no arguments", "1 argument", "2 arguments", "3 arguments"}[len(known.args)])
	case t.not && !known.negatable:
		t.fail(t.at, `"!" before %s is unsupported: write rules for what should match, the more specific ones first`, t.name)
	}
	for i := 0; t.fault == nil && i < len(t.values); i++ {
		switch v := t.values[i]; {
		case known.args[i] == 's' && !v.isString:
			t.fail(v.at, "%s is not a string: write it in quotes", quote(v.text))
		case known.args[i] == 'b' && (v.isString || v.text != "true" && v.text != "false"):
			t.fail(v.at, "%s: write true or false, without quotes", quote(v.text))
		}
	}
	if t.fault != nil {
		return nil
	}
	return known.read(t)
}

func always(t term) []alternative {
	if t.not {
		return nil
	}
	return []alternative{{}}
}

func onHost(host string, deep bool) alternative {
	return alternative{pattern: route.Pattern{Host: strings.ToLower(host)}, deep: deep}
}

func hostIn(t term) (out []alternative) {
	for at, host := range t.values[0].list() {
		if host == "" || strings.ContainsAny(host, ":*") {
			t.fail(at, "%s never equals a host in BFE: write a name without a port", quote(host))
		}
		out = append(out, onHost(host, false))
	}
	return out
}

func hostSuffixIn(t term) (out []alternative) {
	var warning *fault // the first
	for at, suffix := range t.values[0].list() {
		name, dotted := strings.CutPrefix(suffix, ".")
		switch {
		case name == "" || strings.ContainsAny(name, ":*"):
			t.fail(at, "%s is not the end of a host: write the last labels of a name", quote(suffix))
		case !dotted:
			out = append(out, onHost(name, false))
			warning = cmp.Or(warning, faultAt(at, "%s also matches %s in BFE: it is read as that name and the names below it", quote(suffix), quote("x"+name)))
		case !t.deep:
			warning = cmp.Or(warning, faultAt(at, "%s matches names of any depth in BFE: it matches one label, unless the table has AnyDepthWildcard", quote(suffix)))
		}
		out = append(out, onHost("*."+name, true))
	}
	if warning != nil && t.fault == nil {
		t.warn(warning.at, CodeHostSuffix, warning.detail)
	}
	return out
}

// wildcard begins the regular expression for a host "*.name".
const wildcard = `(?i)^[^.]+\.`

// hostMatches reads only what Write writes for a wildcard.
func hostMatches(t term) []alternative {
	re := t.values[0].text
	name := strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(re, wildcard), "$"), `\.`, ".")
	if name == "" || re != wildcard+regexp.QuoteMeta(name)+"$" {
		t.fail(t.values[0].at, "this regular expression on the host is unsupported: write `%sexample\\.com$` for one label before a name, or req_host_in", wildcard)
	}
	return []alternative{onHost("*."+name, false)}
}

// pathIn reads a list of paths. One that ignores letter case becomes a regular
// expression with the given end.
func pathIn(kind route.PathType, end string) func(term) []alternative {
	hasCases := func(r rune) bool { return r >= utf8.RuneSelf && unicode.SimpleFold(r) != r }
	return func(t term) (out []alternative) {
		for at, path := range t.values[0].list() {
			p := route.Pattern{Path: encodePath(path), Type: kind}
			switch i := strings.IndexFunc(path, hasCases); {
			case !strings.HasPrefix(path, "/"):
				t.fail(at, "%s is not a path: write a leading slash", quote(path))
			case t.values[1].text == "false", kind == route.Prefix && path == "/":
			case i >= 0:
				t.fail(at+i, "the letter case of %.1q cannot be ignored, because paths have it escaped: write every spelling, with false", path[i:])
			default:
				text := export.Canonical(p.Path)[1:]
				if kind == route.Prefix {
					text = strings.TrimSuffix(text, "/")
				}
				p = route.Pattern{Path: "/(?i:" + regexp.QuoteMeta(text) + ")" + end, Type: route.Regex}
			}
			out = append(out, alternative{pattern: p})
		}
		return out
	}
}

// A subject is what a primitive compares. BFE treats an absent header as an empty
// one, whereas an absent cookie makes its primitives false.
type subject string

const (
	header subject = "header"
	cookie subject = "cookie"
)

// is returns the alternative in which name passes the test with all the values.
func (s subject) is(name string, test route.Test, values ...string) (a alternative) {
	list := &a.when.Headers
	if s == cookie {
		list = &a.when.Cookies
	}
	for _, v := range values {
		*list = append(*list, route.Condition{Name: name, Test: test, Value: v})
	}
	return a
}

func headerKeyIn(t term) (out []alternative) {
	if t.not {
		out = []alternative{{}}
	}
	for _, name := range t.values[0].list() {
		if t.not {
			out = t.and(out, []alternative{header.is(name, route.Absent, ""), header.is(name, route.Equals, "")}, t.at)
		} else {
			out = append(out, header.is(name, route.Matches, "(?s:.+)"))
		}
	}
	return out
}

func cookieKeyIn(t term) (out []alternative) {
	var none alternative
	for _, name := range t.values[0].list() {
		out = append(out, cookie.is(name, route.Present, ""))
		none.when.Cookies = append(none.when.Cookies, route.Condition{Name: name, Test: route.Absent})
	}
	if t.not {
		return []alternative{none}
	}
	return out
}

// valueIn reads a list of values that a header or cookie equals or begins with.
func (s subject) valueIn(test route.Test) func(term) []alternative {
	return func(t term) (out []alternative) {
		name, values, fold := t.values[0].text, strings.Split(t.values[1].text, "|"), t.values[2].text == "true"
		group, hasEmpty := "(?:", slices.Contains(values, "")
		if fold {
			group = "(?i:"
		}
		switch everyValue := test == route.BeginsWith && hasEmpty; {
		case everyValue && s == header:
			return always(t)
		case everyValue && t.not:
		case t.not:
			t.spend(16*len(values), t.at) // each becomes a regular expression
			for i, v := range values {
				values[i] = group + differsFrom(v, test) + ")"
			}
			out = append(out, s.is(name, route.Matches, values...))
		case len(values) == 1 && !fold:
			out = append(out, s.is(name, test, values[0]))
		default:
			re := group + strings.ReplaceAll(regexp.QuoteMeta(t.values[1].text), `\|`, "|") + ")"
			if test == route.BeginsWith {
				re += "(?s:.*)"
			}
			out = append(out, s.is(name, route.Matches, re))
		}
		if holdsIfAbsent := hasEmpty && s == header; holdsIfAbsent != t.not {
			out = append(out, s.is(name, route.Absent, ""))
		}
		return out
	}
}

// differsFrom returns a regular expression for the texts that do not equal v, or
// do not begin with it: at each character they end, differ, or go on like v.
func differsFrom(v string, test route.Test) string {
	var steps []string
	for _, r := range v {
		c := regexp.QuoteMeta(string(r))
		steps = append(steps, "|[^"+strings.ReplaceAll(c, "-", `\-`)+"].*|"+c)
	}
	last := `[^\x00-\x{10FFFF}]` // matches nothing
	if test == route.Equals {
		last = ".+"
	}
	return "(?s:" + strings.Join(steps, "(?:") + last + strings.Repeat(")", max(len(steps), 1))
}

// valueMatches reads a regular expression, which BFE searches for in the value.
func (s subject) valueMatches(t term) []alternative {
	name, text := t.values[0].text, t.values[1].text
	matchesEmpty, err := regexp.MatchString(text, "")
	if err != nil {
		t.fail(t.values[1].at, "%v", err)
	}
	whole := strings.TrimSuffix(strings.TrimPrefix(text, "^(?:"), ")$")
	if _, err := regex.Parse(whole); err != nil || text != "^(?:"+whole+")$" {
		whole = "(?s:.*)" + regex.Enclose(text) + "(?s:.*)"
	}
	out := []alternative{s.is(name, route.Matches, whole)}
	if s == header && matchesEmpty {
		out = append(out, s.is(name, route.Absent, ""))
	}
	return out
}
