package redirect_test

// Generated lists, compared with a plain loop over package regexp.

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"net/netip"
	"net/textproto"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/inspect/inredirect"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// joined returns up to most of the pieces in a row.
func joined(r *rand.Rand, most int, pieces ...string) (text string) {
	for range r.IntN(most + 1) {
		text += pick(r, pieces...)
	}
	return text
}

func randomExpression(r *rand.Rand) string {
	body := func() string {
		return joined(r, 2, "/a", "/a", "/b", "/", "/?", "/[^/]+", ".*", "(?:/a|/B)", `\.html`, "b+")
	}
	return pick(r, "^", "^", "(?i)^", "") + body() + "(" + body() + ")" + pick(r, "$", "$", "")
}

// Every expression of a Query has one group v, which only the last keeps.
var (
	queryExpressions = []string{`(?:^|&)p=(?P<v>1)(?:&|$)`, `(?:^|&)p=(?P<v>2)(?:&|$)`, `p=(?P<v>[^&]*)`, `(?i)H=(?P<v>[\w./%+]+)`, `^(?P<v>)$`, `(?P<v>%61)`, `^a(?P<v>.*)`}
	queryPairs       = []string{"p=1", "p=2", "p=12", "p=a+b;c", "h=x/y", "h=..", "h=x%2F%2e/y", "h=.x", "p=%5c", "p=%", "%61", "a", "x=" + strings.Repeat("p", 300)}
	headerNames      = []string{"Accept", "User-Agent"}
	headerValues     = []string{"", "a", "B", "%61"}
)

func randomHeaders(r *rand.Rand) map[string]string {
	all := map[string]string{}
	for r.IntN(5) == 0 {
		all[pick(r, "Accept", "accept", "User-Agent")] = pick(r, "a", "(?i)b", "^$", ".")
	}
	return all
}

func randomRule(r *rand.Rand) redirect.Rule {
	rule := redirect.Rule{
		Scheme: pick(r, "", "", "", "http", "https"),
		Host:   pick(r, "", "", "", "a.old.example", "{x}.old.example", "a.{x}.example", "old.example", "{d...}", "a.{d...}", "{x}.{d...}", "127.0.0.1"),
		Path:   pick(r, randomExpression(r), randomExpression(r), "^(/a)"), DropQuery: r.IntN(4) == 0,
	}
	for r.IntN(3) == 0 {
		rule.Unless = append(rule.Unless, randomExpression(r))
	}
	origins, paths, queries := []string{"", "", "https://old.example"}, []string{"/a", "/b${1}", "${1}", "${0}"}, []string{"", "", "?q=${1}"}
	if strings.Contains(rule.Host, "{x}") {
		origins = append(origins, "https://${x}.old.example")
	}
	if strings.Contains(rule.Host, "{d...}") {
		origins = append(origins, "https://${d}", "https://a.${d}")
	}
	rule.Headers, rule.UnlessHeaders = randomHeaders(r), randomHeaders(r)
	if r.IntN(3) == 0 || rule.Path == "^(/a)" && r.IntN(4) > 0 { // so that many have the same host and Path
		if r.IntN(4) == 0 {
			rule.Query = append(rule.Query, strings.Replace(pick(r, queryExpressions...), "?P<v>", "", 1))
		}
		rule.Query = append(rule.Query, pick(r, queryExpressions...))
		paths, queries = append(paths, "/c/${v}", "/c/.${v}/d"), append(queries, "?v=${v}")
	}
	if r.IntN(8) == 0 {
		rule.Status = pick(r, 0, 410)
	} else {
		rule.To = pick(r, origins...) + pick(r, paths...) + pick(r, queries...) + pick(r, "", "#${1}")
	}
	return rule
}

// randomList returns rules of which some differ only in their Query and target.
func randomList(r *rand.Rand) (list rules) {
	for range 1 + r.IntN(24) {
		rule := randomRule(r)
		if len(rule.Query) > 0 && !strings.Contains(rule.To, "//$") && !strings.Contains(rule.To, ".$") {
			rule.Scheme, rule.Host = "", ""
		}
		list = append(list, rule)
	}
	return list
}

func randomURL(r *rand.Rand) rewrite.URL {
	pairs := make([]string, r.IntN(3))
	for i := range pairs {
		pairs[i] = pick(r, queryPairs...)
	}
	return rewrite.URL{
		Scheme:   pick(r, "http", "https"),
		Host:     pick(r, "old.example", "a.old.example", "b.old.example", "_.old.example", "a.b.example", "a", "127.0.0.1", "[::1]"),
		Path:     cmp.Or(joined(r, 3, "/a", "/a", "/b", "/B", "/bb.html", "/c&d", "/"+strings.Repeat("b", 130))+pick(r, "", "/"), "/"),
		RawQuery: strings.Join(pairs, "&"),
	}
}

// A plainLoop is the slow reference for the rules and URLs above. It holds the compiled expressions.
type plainLoop map[string]*regexp.Regexp

func (p plainLoop) compiled(expr string) *regexp.Regexp {
	if p[expr] == nil {
		p[expr] = regexp.MustCompile(expr)
	}
	return p[expr]
}

func (p plainLoop) match(expr, text string) []string {
	return p.compiled(expr).FindStringSubmatch(text)
}

// matchHost returns the parameters x and d.
func (p plainLoop) matchHost(pattern, host string) (x, d string, ok bool) {
	expr := strings.NewReplacer("{d...}", "(?P<d>.+)", ".", `\.`, "{x}", "(?P<x>[^.]+)").Replace(pattern)
	re := p.compiled("^" + cmp.Or(expr, ".*") + "$")
	match := re.FindStringSubmatchIndex(host)
	return string(re.ExpandString(nil, "$x", host, match)), string(re.ExpandString(nil, "$d", host, match)), match != nil
}

// matchQuery returns the group v.
func (p plainLoop) matchQuery(exprs []string, query string) (v string, ok bool) {
	for _, expr := range exprs {
		match := p.match(expr, query)
		if match == nil {
			return "", false
		}
		v = match[1]
	}
	return v, true
}

func (p plainLoop) meetsHeaders(rule redirect.Rule, sent headers) bool {
	for mustMatch, exprs := range map[bool]map[string]string{true: rule.Headers, false: rule.UnlessHeaders} {
		for name, expr := range exprs {
			if p.compiled(expr).MatchString(sent[textproto.CanonicalMIMEHeaderKey(name)]) != mustMatch {
				return false
			}
		}
	}
	return true
}

// answer returns what a rule answers to the requests for u that meet its conditions on headers.
func (p plainLoop) answer(rule redirect.Rule, u rewrite.URL) (_ redirect.Answer, applies bool) {
	x, d, hasHost := p.matchHost(rule.Host, u.Host)
	v, hasQuery := p.matchQuery(rule.Query, u.RawQuery)
	path := p.match(rule.Path, u.Path)
	isExempt := slices.ContainsFunc(rule.Unless, func(expr string) bool { return p.match(expr, u.Path) != nil })
	switch {
	case !hasHost, !hasQuery, path == nil, isExempt, cmp.Or(rule.Scheme, u.Scheme) != u.Scheme:
		return redirect.Answer{}, false
	case rule.To == "":
		return redirect.Answer{Status: rule.Status}, true
	}
	to := p.match(`^(https://(?:.*example|.*\{d\}))?([^?#]*)\??([^#]*)(.*)`, rule.To)
	inPath := strings.NewReplacer("+", "%20", ";", "%3B").Replace(v)
	expand := strings.NewReplacer("${x}", x, "${d}", d, "${0}", path[0], "${1}", path[1], "${v}", inPath).Replace
	origin, newPath := expand(to[1]), "/"+strings.TrimLeft(expand(to[2]), "/")

	_, err := netip.ParseAddr(strings.Trim(u.Host, "[]"))
	changesAddress := err == nil && strings.Contains(to[1], "${d}") && origin != "https://"+u.Host
	decoded, err := url.PathUnescape(newPath)
	isUnfit := strings.Contains(to[2], "${v}") && (err != nil || p.match(`\\|/\.\.?(?:[/;]|$)`, decoded) != nil)
	if changesAddress || isUnfit || strings.Contains(to[1], "${x}") && x == "_" {
		return redirect.Answer{}, false
	}

	query := strings.NewReplacer("${1}", url.QueryEscape(path[1]), "${v}", v).Replace(to[3])
	if !rule.DropQuery && u.RawQuery != "" {
		query = strings.TrimPrefix(query+"&"+u.RawQuery, "&")
	}
	location := origin + strings.TrimSuffix(newPath+"?"+query, "?")
	if location == u.String() || location == u.Location() {
		return redirect.Answer{}, true
	}
	return redirect.Answer{Status: 301, Location: location + expand(to[4])}, true
}

// find also returns the headers of the rules that some request for u reaches.
func (p plainLoop) find(list rules, u rewrite.URL, sent headers) (found redirect.Answer, vary []string) {
	found.Rule = -1
	for i, rule := range list {
		answer, applies := p.answer(rule, u)
		if !applies {
			continue
		}
		if found.Rule < 0 && p.meetsHeaders(rule, sent) {
			found, found.Rule = answer, i
		}
		names := slices.AppendSeq(slices.Collect(maps.Keys(rule.Headers)), maps.Keys(rule.UnlessHeaders))
		if len(names) == 0 {
			break
		}
		for _, name := range names {
			vary = append(vary, textproto.CanonicalMIMEHeaderKey(name))
		}
	}
	slices.Sort(vary)
	return found, slices.Compact(vary)
}

func TestFindEqualsAPlainLoop(t *testing.T) {
	r, loop, seen := testseed.Rand(t, 1, 2), plainLoop{}, map[string]int{}
	for range 400 {
		list := randomList(r)
		compiled := compile(t, list, nil)
		findings := compiled.Lint()
		for range 40 {
			u, sent := randomURL(r), headers{}
			for _, name := range headerNames[:r.IntN(3)] {
				sent[name] = pick(r, headerValues...)
			}
			want, wantVary := loop.find(list, u, sent)
			got, err := compiled.FindRequest(u, sent)
			require.NoError(t, err)
			require.Equal(t, want, got, "%v with %v in %+v", u, sent, list)
			got, vary, _ := inredirect.FindVarying(compiled, u, sent)
			require.Equal(t, want, got)
			require.Equal(t, wantVary, vary, "%v in %+v", u, list)
			if len(sent) == 0 {
				got, _ = compiled.Find(u)
				require.Equal(t, want, got)
			}

			isCalledDead := slices.ContainsFunc(findings, func(e *rewrite.RuleError) bool {
				return e.Index == got.Rule && e.Param == "path"
			})
			require.False(t, isCalledDead, "%v matches rule %d of %+v:\n%v", u, got.Rule, list, findings)
			seen[strconv.Itoa(got.Status)]++
			if got.Rule >= 0 {
				seen["Query"] += min(len(list[got.Rule].Query), 1)
				seen["Headers"] += min(len(list[got.Rule].Headers), 1)
				seen["{d...}"] += strings.Count(list[got.Rule].To, "${d}")
			}
		}
	}
	assert.Len(t, seen, 6)
	assert.Greater(t, slices.Min(slices.Collect(maps.Values(seen))), 200, "too few of one kind: %v", seen)
}
