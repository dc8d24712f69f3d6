package bfe

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/match/regex"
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
	"req_path_suffix_in":         {"sb", false, pathContains("$")},
	"req_path_contain":           {"sb", false, pathContains("")},
	"req_path_regmatch":          {"s", false, pathMatches},
	"req_proto_secure":           {"", true, secure},
	"req_method_in":              {"s", false, methodIn},
	"req_ua_regmatch":            {"s", false, userAgentMatches},
	"req_header_key_in":          {"s", true, headerKeyIn},
	"req_header_value_in":        {"ssb", true, header.valueIn(route.Equals)},
	"req_header_value_prefix_in": {"ssb", true, header.valueIn(route.BeginsWith)},
	"req_header_value_suffix_in": {"ssb", false, header.valueContains("")},
	"req_header_value_contain":   {"ssb", false, header.valueContains(anyText)},
	"req_header_value_regmatch":  {"ss", false, header.valueMatches},
	"req_cookie_key_in":          {"s", true, cookie.keyIn},
	"req_cookie_value_in":        {"ssb", true, cookie.valueIn(route.Equals)},
	"req_cookie_value_prefix_in": {"ssb", true, cookie.valueIn(route.BeginsWith)},
	"req_cookie_value_suffix_in": {"ssb", false, cookie.valueContains("")},
	"req_cookie_value_contain":   {"ssb", false, cookie.valueContains(anyText)},
	"req_cookie_value_regmatch":  {"ss", false, cookie.valueMatches},
	"req_query_key_in":           {"s", true, query.keyIn},
	"req_query_value_in":         {"ssb", true, query.valueIn(route.Equals)},
	"req_query_value_prefix_in":  {"ssb", true, query.valueIn(route.BeginsWith)},
	"req_query_value_suffix_in":  {"ssb", false, query.valueContains("")},
	"req_query_value_contain":    {"ssb", false, query.valueContains(anyText)},
	"req_query_value_regmatch":   {"ss", false, query.valueMatches},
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
		t.fail(t.at, "%s is unsupported: write conditions on the scheme, method, host or path, or on a named header, cookie or query parameter", quote(t.name))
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

func secure(t term) []alternative {
	if t.not {
		return []alternative{{when: route.Conditions{Scheme: "http"}}}
	}
	return []alternative{{when: route.Conditions{Scheme: "https"}}}
}

// methodIn reads methods in upper case, because BFE ignores their case.
func methodIn(t term) []alternative {
	methods := slices.Sorted(strings.SplitSeq(strings.ToUpper(t.values[0].text), "|"))
	return []alternative{{when: route.Conditions{Methods: slices.Compact(methods)}}}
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
	return func(t term) (out []alternative) {
		for at, path := range t.values[0].list() {
			p := route.Pattern{Path: encodePath(path), Type: kind}
			switch {
			case !strings.HasPrefix(path, "/"):
				t.fail(at, "%s is not a path: write a leading slash", quote(path))
			case t.values[1].text == "false", kind == route.Prefix && path == "/":
			default:
				t.checkFoldable(at, path)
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

func (t term) checkFoldable(at int, path string) {
	if i := strings.IndexFunc(path, func(r rune) bool { return r >= utf8.RuneSelf && unicode.SimpleFold(r) != r }); i >= 0 {
		t.fail(at+i, "the letter case of %.1q cannot be ignored, because paths have it escaped: write every spelling, with false", path[i:])
	}
}

// anyPath matches any beginning of a path that does not end inside an escape.
var anyPath = regex.FromPrefixMatch(`(?:[^%]|%..)*`)

// pathContains reads a list of texts that occur in the path, before the given end.
func pathContains(end string) func(term) []alternative {
	return func(t term) []alternative {
		var texts []string
		fold := t.values[1].text == "true"
		for at, text := range t.values[0].list() {
			if fold {
				t.checkFoldable(at, text)
			}
			texts = append(texts, export.Canonical("/" + encodePath(text))[1:])
		}
		return []alternative{{pattern: route.Pattern{Path: anyPath + oneOf(texts, fold) + end, Type: route.Regex}}}
	}
}

// pathMatches reads a regular expression, which BFE searches for in the path.
func pathMatches(t term) []alternative {
	v := t.values[0]
	expr, err := parsePathRegex(v.text)
	if err != nil {
		t.fail(v.at, "%v", err)
		return nil
	}
	t.warn(v.at, CodeDecoded, decodedPaths)
	if !expr.Anchored() {
		v.text = anyPath + regex.Enclose(v.text)
	}
	return []alternative{{pattern: route.Pattern{Path: regex.FromPrefixMatch(v.text), Type: route.Regex}}}
}

const decodedPaths = "BFE matches this regular expression against the decoded path, and a table against the escaped one: check requests whose paths have escapes"

// parsePathRegex refuses an expression that only suits decoded or escaped paths.
func parsePathRegex(text string) (*regex.Expr, error) {
	expr, err := regex.Parse(text)
	if err != nil {
		return nil, err
	}
	if _, found := expr.Unescaped(); found || strings.Contains(text, "%") {
		return nil, errors.New("a regular expression for escaped characters is unsupported, because BFE matches decoded paths: write a prefix")
	}
	return expr, nil
}
