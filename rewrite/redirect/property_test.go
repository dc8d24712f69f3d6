package redirect_test

// Generated lists, compared with a plain loop over package regexp and with package url.

import (
	"cmp"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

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

func randomRule(r *rand.Rand) redirect.Rule {
	rule := redirect.Rule{
		Scheme: pick(r, "", "", "", "http", "https"), Host: pick(r, "", "", "a.old.example", "{x}.old.example", "a.{x}.example", "old.example"),
		Path: randomExpression(r), DropQuery: r.IntN(4) == 0,
	}
	for r.IntN(3) == 0 {
		rule.Unless = append(rule.Unless, randomExpression(r))
	}
	origins := []string{"", "", "https://old.example"}
	if strings.Contains(rule.Host, "{x}") {
		origins = append(origins, "https://${x}.old.example")
	}
	if r.IntN(8) == 0 {
		rule.Status = pick(r, 0, 410)
	} else {
		rule.To = pick(r, origins...) + pick(r, "/a", "/b${1}", "${1}", "${0}") + pick(r, "", "", "?q=${1}") + pick(r, "", "#${1}")
	}
	return rule
}

func randomURL(r *rand.Rand) rewrite.URL {
	return rewrite.URL{
		Scheme: pick(r, "http", "https"), Host: pick(r, "old.example", "a.old.example", "b.old.example", "_.old.example", "a.b.example"),
		Path:     cmp.Or(joined(r, 3, "/a", "/a", "/b", "/B", "/bb.html", "/c&d", "/"+strings.Repeat("b", 130))+pick(r, "", "/"), "/"),
		RawQuery: pick(r, "", "p=1"),
	}
}

// A plainLoop is the slow reference for the rules and URLs above. It holds the compiled expressions.
type plainLoop map[string]*regexp.Regexp

func (p plainLoop) match(expr, text string) []string {
	if p[expr] == nil {
		p[expr] = regexp.MustCompile(expr)
	}
	return p[expr].FindStringSubmatch(text)
}

func (p plainLoop) find(list rules, u rewrite.URL) redirect.Answer {
	for i, rule := range list {
		host := p.match("^"+strings.NewReplacer(".", `\.`, "{x}", "([^.]+)").Replace(cmp.Or(rule.Host, u.Host))+"()$", u.Host)
		path := p.match(rule.Path, u.Path)
		isExempt := slices.ContainsFunc(rule.Unless, func(expr string) bool { return p.match(expr, u.Path) != nil })
		switch {
		case host == nil, path == nil, isExempt, cmp.Or(rule.Scheme, u.Scheme) != u.Scheme:
			continue
		case strings.Contains(rule.To, "${x}") && host[1] == "_":
			continue
		case rule.To == "":
			return redirect.Answer{Rule: i, Status: rule.Status}
		}
		to := p.match(`^(https://.*example)?([^?#]*)\??([^#]*)(.*)`, rule.To)
		expand := strings.NewReplacer("${x}", host[1], "${0}", path[0], "${1}", path[1]).Replace
		query := strings.ReplaceAll(to[3], "${1}", url.QueryEscape(path[1]))
		if !rule.DropQuery {
			query = strings.Trim(query+"&"+u.RawQuery, "&")
		}
		location := expand(to[1]) + strings.TrimSuffix("/"+strings.TrimLeft(expand(to[2]), "/")+"?"+query, "?")
		if location == u.String() || location == u.Location() {
			return redirect.Answer{Rule: i}
		}
		return redirect.Answer{Rule: i, Status: 301, Location: location + expand(to[4])}
	}
	return redirect.Answer{Rule: -1}
}

func TestFindEqualsAPlainLoop(t *testing.T) {
	r, loop, statuses := rand.New(rand.NewPCG(1, 2)), plainLoop{}, map[int]int{}
	for range 300 {
		var list rules
		for range 1 + r.IntN(20) {
			list = append(list, randomRule(r))
		}
		compiled := compile(t, list, nil)
		findings := compiled.Lint()
		for range 40 {
			u := randomURL(r)
			got, err := compiled.Find(u)
			require.NoError(t, err)
			require.Equal(t, loop.find(list, u), got, "%v in %+v", u, list)
			statuses[got.Status]++

			isCalledDead := slices.ContainsFunc(findings, func(e *rewrite.RuleError) bool { return e.Index == got.Rule && e.Param == "path" })
			require.False(t, isCalledDead, "%v matches rule %d of %+v:\n%v", u, got.Rule, list, findings)
		}
	}
	assert.Greater(t, min(statuses[0], statuses[301], statuses[410]), 200, "too few of one outcome: %v", statuses)
}

// twoCaptures takes the parts of a path before and after a hyphen.
const twoCaptures = `^/?([^-]*)-?(.*)`

// originFor returns the scheme and host to which a client is led, or "" if it gets no redirect.
func originFor(t *testing.T, list *redirect.List, target string) string {
	u, _ := rewrite.ParseTarget("https", "de.old.example", "/"+target)
	input := rewrite.Input{DotSegments: rewrite.KeepDotSegments}
	err := input.Clean(&u, nil)
	answer, _ := list.Find(u)
	if err != nil || answer.Location == "" {
		return ""
	}
	base := url.URL{Scheme: u.Scheme, Host: u.Host}
	to, err := base.Parse(strings.ReplaceAll(answer.Location, `\`, "/")) // as browsers read it
	require.NoError(t, err, target)
	require.Nil(t, to.User, target)
	require.False(t, strings.HasPrefix(answer.Location, "//"), target)
	return to.Scheme + "://" + to.Host
}

func TestNoRequestChangesTheOrigin(t *testing.T) {
	r, redirected := rand.New(rand.NewPCG(3, 4)), 0
	for _, c := range []struct{ written, want string }{
		{"", "https://de.old.example"}, {"/", "https://de.old.example"}, {"http://new.example", "http://new.example"},
		{"https://new.example:81", "https://new.example:81"}, {"https://${x}.new.example", "https://de.new.example"},
	} {
		for _, rest := range []string{"$0", "$1", "$2", "$1$2", "$1/$2", "$1:$2", "$1@$2", "$1?$2", "$1#$2"} {
			list := compile(t, rules{{Host: "{x}.old.example", Path: twoCaptures, To: c.written + rest}}, nil)
			for range 500 {
				target := joined(r, 6, "/", "/", "-", `\`, ".", "..", "@", ":", "80", "other.example", "http:", "%2f", "%09", "?", "。")
				if got := originFor(t, list, target); got != "" {
					require.Equal(t, c.want, got, "%s for /%s", c.written+rest, target)
					redirected++
				}
			}
		}
	}
	assert.Greater(t, redirected, 10_000)
}

// FuzzTarget checks that any To either fails to compile, or leads all requests to one origin.
func FuzzTarget(f *testing.F) {
	f.Add("https://${x}.new.example$1?a=$2#$0", ".other.example-@b")
	f.Add("$2", "a-//other.example")
	f.Fuzz(func(t *testing.T, to, target string) {
		list, err := redirect.Compile(rules{{Host: "{x}.old.example", Path: twoCaptures, To: to}}, nil)
		if err != nil {
			return
		}
		list.Lint()
		want, got := originFor(t, list, "a-b"), originFor(t, list, target)
		if want != "" && got != "" {
			assert.Equal(t, want, got)
		}
	})
}
