package rewritetest

// Generated actions and rules.

import (
	"math/rand/v2"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// Rules returns n rules with actions from Action. Half of them are at
// AfterLocation; orders are -1, 0 or 1, so that ties and swaps are common.
// They compile with AllowAnyHost or AllowedHosts.
func Rules(r *rand.Rand, n int) []rewrite.Rule {
	rules := make([]rewrite.Rule, n)
	for i := range rules {
		hook := rewrite.AfterLocation
		if r.IntN(2) > 0 {
			hook = pick(r, []rewrite.Hook{rewrite.BeforeLocation, rewrite.Forward})
		}
		rules[i] = rewrite.Rule{Hook: hook, Order: r.IntN(3) - 1, Action: Action(r)}
	}
	return rules
}

// Action returns a random valid action. Half are path actions and three in ten
// are query actions. One in twenty is HostFromPathPrefix, which needs
// AllowAnyHost or AllowedHosts, as a few of the RewriteURL actions do. Arguments come from the vocabulary of
// [CleanURL], in varied spellings. Regular expressions include both prefix
// rewrites and general ones with captures, and so do path templates, some of which
// have text and parameters in one segment. One in
// eight actions that allow it is wrapped in Last.
func Action(r *rand.Rand) rewrite.Action {
	var a rewrite.Action
	switch n := r.IntN(20); {
	case n < 10:
		a = pathAction(r)
	case n < 16:
		return queryAction(r)
	case n == 16:
		a = rewrite.HostFromPathPrefix()
	case n == 17:
		a = rewrite.SetScheme(pick(r, []string{"http", "https"}))
	default:
		a = hostAction(r)
	}
	if r.IntN(8) == 7 { // not 0, which a fuzzer's exhausted input always draws
		return rewrite.Last(a)
	}
	return a
}

func pathAction(r *rand.Rand) rewrite.Action {
	switch r.IntN(15) {
	case 0:
		return rewrite.SetPath(prefix(r))
	case 1:
		return rewrite.AddPathPrefix(prefix(r))
	case 2:
		return rewrite.TrimPathPrefix(several(r, prefix)...)
	case 3:
		return rewrite.StripPathSegments(1 + r.IntN(3))
	case 4:
		return rewrite.ReplacePathPrefix(prefix(r), replacement(r))
	case 5:
		return rewrite.TrimPathText(several(r, textPrefix)...)
	case 6:
		return rewrite.ReplacePathText(textPrefix(r), replacement(r))
	case 7:
		p := pick(r, idioms)
		literal := "/" + pick(r, []string{"a", "api", "api/v1", "a.b"})
		return rewrite.RewritePath(strings.Replace(p[0], "P", quoteDots(literal), 1), p[1])
	case 8:
		p := pick(r, patterns)
		return rewrite.RewritePath(p[0], p[1])
	case 9, 10:
		return templateAction(r)
	case 11, 12:
		return urlAction(r)
	case 13:
		return rewrite.LowerPath()
	default:
		p := pick(r, replacements)
		return rewrite.ReplacePathRegex(p[0], p[1])
	}
}

// templateAction returns a RewritePathTemplate whose target reorders the
// parameters, and sometimes drops one or moves it into the query.
func templateAction(r *rand.Rand) rewrite.Action {
	var from string
	var params []string
	for _, param := range []string{"{x}", "{y}"}[:r.IntN(3)] {
		if oneIn(r, 2) {
			from += strings.TrimSuffix(prefix(r), "/")
		} else {
			from, params = withParameter(r, from, param), append(params, param)
		}
	}
	from += pick(r, []string{"", "/", "/{$}", "/{rest...}", "/{rest...}"})
	if strings.HasSuffix(from, "...}") {
		params = append(params, "{rest}")
	}
	to, query := strings.TrimSuffix(replacement(r), "/"), ""
	for _, i := range r.Perm(len(params)) {
		switch r.IntN(8) {
		case 0:
			query = "?q=" + params[i] + pick(r, []string{"", "&k", "?"})
		case 1:
			to += pick(r, []string{"/v", "/."}) + params[i] + pick(r, []string{"", ".json"})
		default:
			to += "/" + params[i]
		}
	}
	return rewrite.RewritePathTemplate(rooted(from), rooted(to+pick(r, []string{"", "", "/", "/b"}))+query)
}

// withParameter appends a parameter to the path of a first template. One time in four it shares its
// segment with text, and perhaps with the parameter before it.
func withParameter(r *rand.Rand, path, param string) string {
	switch {
	case !oneIn(r, 4):
		return path + "/" + param
	case strings.HasSuffix(path, "}"):
		return path + pick(r, []string{".", "-", ":", "a"}) + param
	}
	return path + pick(r, []string{"/" + param + ".json", "/" + param + ":b", "/" + param + "1", "/v" + param, "/." + param, "/a" + param + "%2Fb"})
}

// urlAction returns a RewriteURL that takes each of two parameters from any component and
// puts it into any other, or sometimes nowhere.
func urlAction(r *rand.Rand) rewrite.Action {
	type parts struct{ host, path, query string }
	place := func(u *parts, param string, where int) {
		switch where {
		case 0:
			u.host += param + "."
		case 1, 2:
			u.path += "/" + param
		case 3, 4:
			u.query += "&" + map[string]string{"{x}": "a", "{y}": "b"}[param] + "=" + param
		}
	}
	finish := func(u parts, domain, end, pair string) string {
		if u.host != "" || oneIn(r, 4) {
			u.host += domain
		}
		return u.host + rooted(u.path+end) + strings.Replace(u.query+pair, "&", "?", 1)
	}
	from, to := parts{path: strings.TrimSuffix(prefix(r), "/")}, parts{path: strings.TrimSuffix(replacement(r), "/")}
	for _, param := range []string{"{x}", "{y}"}[:r.IntN(3)] {
		if where := r.IntN(5); where == 2 {
			from.path = withParameter(r, from.path, param)
		} else {
			place(&from, param, where)
		}
		place(&to, param, r.IntN(6))
	}
	return rewrite.RewriteURL(
		finish(from, "x.com", pick(r, []string{"", "/", "/"}), pick(r, []string{"", "", "&name=1", "&a+b=x%20y"})),
		finish(to, pick(r, []string{"y.org", "x.com:8080"}), pick(r, []string{"", "/", "/", ".b"}), pick(r, []string{"", "", "&ab=1", "&name", "&a%20b=?x"})))
}

// idioms are the prefix rewrites that operators write as regular expressions,
// and a few that nearly are; P is the prefix.
var idioms = [][2]string{
	{"^P(/|$)(.*)", "/$2"}, {"^P(/.*)?$", "$1"}, {"^P/?(.*)", "/$1"}, {"^P(.*)$", "/$1"}, {"^P/(.*)$", "/$1"},
	{"(?i)^P(/|$)(.*)", "/$2"}, {"(?i)^P/?(.*)", "/$1"}, {"(?i)^P(.*)$", "/$1"},
	{"P(/|$)(.*)", "/$2"}, {"^P(/|$)(.*)", "/$1"}, {"^P(.*)", "$1"}, {"^P/(.+)$", "/$1"},
}

// patterns are templates that no prefix rewrite can express.
var patterns = [][2]string{
	{"^/(?P<first>[^/]+)/(.*)$", "/$2/${first}"}, {"^/(.*)$", "$1"}, {"(.*)", "/b$1"}, {"^/(.)(.*)$", "/$10$2x"},
	{"^/api(.*)$", "/v1$1"}, {"/((.*))$", "/$1$2"}, {"b", ""}, {"^/a(/|$)", "/$$1/${1}"},
	{"^/a/(.*)$", "/b?q=$1"}, {"^/(a|b)(.*)$", "/x$2?from=$1&k"}, {"^/([^/]*)", "/?$1=1"}, {"a", "/b?"}, {"^/b", "/a?x=1?"},
	{"^/a/.*$", "/b$0"}, {"^/b/(?P<rest>.*)", "/$rest?from=${0}"},
}

var replacements = [][2]string{
	{"a", "b"}, {"/+", "/"}, {"(a)(b?)", "$2$1"}, {"%2[Ff]", "/"}, {"^/a", ""}, {"$", "/b"}, {"a(.)", "$1$1"},
	{"", "b"}, {"/(.)", "$1/"}, {"(?i)API", "/"}, {"[^/]+", "b"}, {"zzz", "a"},
	{"a+", "$0$0"}, {"/(?P<last>[ab])$", "/x?id=$last"}, {"(a|b)", "?k=$1"}, {"^/b", "/a?"},
}

func quoteDots(s string) string { return strings.ReplaceAll(s, ".", `\.`) }

// prefix returns a parameter that matches by segment or sets a path.
func prefix(r *rand.Rand) string {
	var b strings.Builder
	for range 1 + r.IntN(2) {
		segment := pick(r, plainSegments)
		switch r.IntN(12) {
		case 0:
			segment = escapeOneLetter(r, segment)
		case 1:
			segment = pick(r, []string{"café", "a b", "a%2Fb", "..;", "%2561", "caf%c3%a9", "a;v=1"})
		}
		b.WriteString("/" + segment)
	}
	switch r.IntN(8) {
	case 0, 1:
		b.WriteByte('/')
	case 2:
		return "/"
	}
	return b.String()
}

// textPrefix returns a prefix that may end within a segment.
func textPrefix(r *rand.Rand) string {
	if oneIn(r, 3) {
		return pick(r, []string{"/ap", "/api/v", "/a.", "/api.", "/caf", "/%61p", "/api../"})
	}
	return prefix(r)
}

func replacement(r *rand.Rand) string {
	if oneIn(r, 4) {
		return pick(r, []string{"", "/"})
	}
	return prefix(r)
}

func queryAction(r *rand.Rand) rewrite.Action {
	name := func(r *rand.Rand) string { return pick(r, queryNames) }
	text := pick(r, []string{"", "1", "x y", "a&b=c", "é", "%41", "#?"})
	switch r.IntN(14) {
	case 0, 1:
		return rewrite.AddQuery(name(r), text)
	case 2, 3:
		return rewrite.SetQuery(name(r), text)
	case 4, 5, 6:
		return rewrite.DeleteQuery(several(r, name)...)
	case 7, 8, 9:
		return rewrite.RenameQuery(name(r), name(r))
	case 10:
		return rewrite.KeepQuery(several(r, name)...)
	case 11:
		return rewrite.DeleteQueryPrefix(several(r, name)...)
	case 12:
		return rewrite.DefaultQuery(name(r), text)
	default:
		return rewrite.DropQuery()
	}
}

func hostAction(r *rand.Rand) rewrite.Action {
	name := pick(r, []string{"x.com", "y.org", "A.Example", "bücher.example", "127.0.0.1", "[::1]", "a_b"})
	port := pick(r, []string{"80", "443", "8080"})
	switch r.IntN(5) {
	case 0:
		return rewrite.SetHost(name)
	case 1:
		return rewrite.SetHost(name + ":" + port)
	case 2:
		return rewrite.SetHostname(name)
	case 3:
		return rewrite.SetPort(pick(r, []string{"", port}))
	default:
		return rewrite.ReplaceHostSuffix(pick(r, []string{"x.com", ".x.com", "com", "org", "y.org"}), pick(r, []string{"y.org", ".internal", "x.com", "b"}))
	}
}

// several returns one to three of what draw returns.
func several(r *rand.Rand, draw func(*rand.Rand) string) []string {
	list := make([]string, 1+r.IntN(3))
	for i := range list {
		list[i] = draw(r)
	}
	return list
}
