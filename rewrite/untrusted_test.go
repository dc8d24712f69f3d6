package rewrite_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

var untrusted = &rewrite.Options{Untrusted: true}

// untrustedWithAllLifted has every option that lifts a limit for trusted rules.
var untrustedWithAllLifted = &rewrite.Options{
	Untrusted: true, AllowAnyHost: true, AllowedHosts: []string{"*.example"}, MaxRegexps: 1000,
	Regexp: rewrite.RegexpLimits{PatternBytes: 1 << 16, Instructions: 1 << 20},
}

func TestWhatUntrustedRulesMayNotDo(t *testing.T) {
	const authority, dots = "may change only the path and the query", "may have a segment of dots"
	for want, rules := range map[string][]rewrite.Rule{
		"may not run at the hook": {
			{Hook: rewrite.Forward, Action: rewrite.ReplacePathPrefix("/t/acme", "/t/bank")},
			{Hook: rewrite.BeforeLocation, Action: rewrite.DropQuery()},
		},
		authority: rulesOf(
			rewrite.SetHost("b.example"), rewrite.SetHostname("b.example"), rewrite.SetPort("81"), rewrite.SetScheme("http"),
			rewrite.HostFromPathPrefix(), rewrite.Last(rewrite.ReplaceHostSuffix("a.example", "b.example")),
			rewrite.RewriteURL("/{p}", "b.example/{p}"), rewrite.RewriteURL("/{p}", "{p}.b.example/")),
		dots: rulesOf(
			rewrite.AddPathPrefix("/..%2Fbank"), rewrite.SetPath("/..;/bank"), rewrite.ReplacePathPrefix("/a", "/%2e%2E%5c"),
			rewrite.ReplacePathText("/a", "/a%2F.."), rewrite.RewritePath("^/a/(.*)", "/..;/$1"), rewrite.RewritePath(`^/(\d+)`, "/$1..%2F"),
			rewrite.Last(rewrite.ReplacePathRegex("a", "..;")), rewrite.RewritePathTemplate("/{p}", "/{p}/..%2fb")),
	} {
		for _, rule := range rules {
			one := []rewrite.Rule{rule}
			require.NoError(t, rewrite.Validate(one, anyHost), rule)
			for _, opts := range []*rewrite.Options{untrusted, untrustedWithAllLifted} {
				_, err := rewrite.Compile(one, opts)
				assert.ErrorContains(t, err, want, rule)
				assert.NotContains(t, fmt.Sprint(err), "Options", rule)
				assert.Equal(t, err, rewrite.Validate(one, opts), rule)
			}
		}
	}
}

func TestWhatUntrustedRulesMayDo(t *testing.T) {
	p, err := rewrite.Compile(rulesOf(
		rewrite.RewritePath(`^/(\d{4})/(\d{2})/`, "/über-uns/${1}"), rewrite.RewriteURL("shop.example/über-uns/{year}", "/.well-known/a..b/{year}?v=1.."),
		rewrite.SetQuery("next", "../x"),
	), untrusted)
	require.NoError(t, err)
	u := applied(t, p, rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/2024/05/x"})
	assert.Equal(t, "https://shop.example/.well-known/a..b/2024?v=1..&next=..%2Fx", u.String())
}

func TestTheTextOfUntrustedRulesIsLimited(t *testing.T) {
	rule := rewrite.Rule{Action: rewrite.Last(rewrite.TrimPathPrefix("/" + strings.Repeat("a", 1024-32-1)))}
	rules := slices.Repeat([]rewrite.Rule{rule}, 1030)
	assert.NoError(t, rewrite.Validate(rules, nil))
	assert.NoError(t, rewrite.Validate(rules[:1024], untrusted))
	faults, _ := errors.AsType[rewrite.RuleErrors](rewrite.Validate(rules, untrustedWithAllLifted))
	require.Len(t, faults, 1)
	assert.Regexp(t, "^rule 1024: .*the limit is 1 MiB", faults[0].Error())

	mappings := slices.Repeat([]rewrite.Mapping{{From: "/" + strings.Repeat("a", 1024-32-2), To: "/"}}, 1030)
	assert.NoError(t, rewrite.ValidateMappings(mappings[:1024], untrusted))
	assert.ErrorContains(t, rewrite.ValidateMappings(mappings, untrusted), "the limit is 1 MiB")
}

func TestUntrustedExpressionsEarnNoBudget(t *testing.T) {
	rules := rulesOf(lastList(700, formatted("^/N/"+strings.Repeat("a", 1000)+`/(\d+)$`, "/"))...)
	assert.NoError(t, rewrite.Validate(rules, nil))
	faults, _ := errors.AsType[rewrite.RuleErrors](rewrite.Validate(rules, untrustedWithAllLifted))
	require.Len(t, faults, 1)
	assert.Regexp(t, "^rule 64.: .*too costly to load", faults[0].Error())
}

func TestMaxLengthLimitsWhatUntrustedRulesLeaveForEachOther(t *testing.T) {
	long := "/" + strings.Repeat("a", 16<<10)
	shorten := rewrite.RewritePath("a+$", "/short")
	for name, actions := range map[string][]rewrite.Action{
		"expression":  {rewrite.RewritePath("^/(.*)", "/"+strings.Repeat("$1", 6000)), shorten},
		"all matches": {rewrite.ReplacePathRegex("a", long[1:]), shorten},
		"template":    {rewrite.RewritePathTemplate("/{p}", long+"/{p}"), shorten},
		"prefix":      {rewrite.AddPathPrefix(long), shorten},
		"table":       append(slices.Repeat([]rewrite.Action{rewrite.ReplacePathPrefix("/", long[:3000])}, 8), rewrite.SetPath("/short")),
		"query":       {rewrite.AddQuery("q", long), rewrite.RewriteURL("/{p}?q={q}", "/short?"), rewrite.DropQuery()},
	} {
		for opts, want := range map[*rewrite.Options]error{
			nil: nil, {MaxLength: 16 << 10}: nil, untrusted: rewrite.ErrTooLong, {Untrusted: true, MaxLength: 64 << 10}: nil,
		} {
			p, u := rewrite.MustCompile(rulesOf(actions...), opts), rewrite.URL{Path: "/aaa"}
			_, _, explained := p.Explain(rewrite.AfterLocation, u)
			_, err := p.Apply(rewrite.AfterLocation, &u, nil)
			assert.Equal(t, want, err, "%s with %+v", name, opts)
			assert.Equal(t, want, explained, "%s with %+v", name, opts)
		}
	}
	assert.Equal(t, 16<<10, rewrite.MustCompile(nil, untrusted).MaxLength())
}

// ofDotsAndSeparators returns a path of the pieces from which dot-segments can be put together.
func ofDotsAndSeparators(r *rand.Rand, more ...string) string {
	pieces := append(more, ".", ".", "..", "%2e", "%2E", "/", "/", "%2F", "%5c", `\`, ";", "%3B", "%2", "%", "2e", "e", "F", "a", "x")
	text := "/"
	for range 1 + r.IntN(4) {
		text += pieces[r.IntN(len(pieces))]
	}
	return text
}

// actionOfAnIntruder returns an action that writes, cuts or joins such pieces.
func actionOfAnIntruder(r *rand.Rand) rewrite.Action {
	text := func(more ...string) string { return ofDotsAndSeparators(r, more...) }
	expression := []string{`^/(.*)x(.*)`, `^/(.)(.*)`, `(%)(.)`, `%(2)(.)`, `(a)|(x)`, `^/([^x]*)(.?)`, `(\.)()`}[r.IntN(7)]
	return []rewrite.Action{
		rewritetest.Action(r), rewrite.SetPath(text()), rewrite.AddPathPrefix(text()), rewrite.TrimPathText(text()),
		rewrite.ReplacePathText(text(), text()), rewrite.ReplacePathPrefix(text(), text()), rewrite.LowerPath(), rewrite.StripPathSegments(1),
		rewrite.RewritePath(expression, text("${1}", "${2}", "${1}")), rewrite.ReplacePathRegex(expression, text("${1}", "${2}")[1:]),
		rewrite.ReplacePathRegex(expression, ""), rewrite.RewritePathTemplate("/{n}x", text("{n}", "{n}")),
		rewrite.RewriteURL("/{rest...}?q={n}", text("{n}", "{n}")),
	}[r.IntN(13)]
}

var segmentParameters = regexp.MustCompile(`;[^/]*`)

// readings returns the files for which backends may take a path: with or without decoding it, dropping what follows a
// semicolon, and reading a backslash as a slash.
func readings(t *testing.T, escaped string) (files []string) {
	decoded, err := url.PathUnescape(escaped)
	require.NoError(t, err)
	withoutParameters, _ := url.PathUnescape(segmentParameters.ReplaceAllString(escaped, ""))
	for _, text := range []string{escaped, decoded, withoutParameters} {
		for _, text := range []string{text, strings.ReplaceAll(text, `\`, "/")} {
			files = append(files, path.Clean(text), path.Clean(segmentParameters.ReplaceAllString(text, "")))
		}
	}
	return files
}

func TestNoUntrustedProgramLeadsARequestOutOfItsHostOrFolder(t *testing.T) {
	r, changed := testseed.Rand(t, 9, 10), 0
	for range 2500 {
		var rules []rewrite.Rule
		for want := 1 + r.IntN(10); len(rules) < want; {
			rule := rewrite.Rule{Action: actionOfAnIntruder(r)}
			if r.IntN(6) == 0 {
				rule.Action = rewrite.Last(rule.Action)
			}
			if r.IntN(6) == 0 {
				rule.Hook = rewrite.Hooks()[r.IntN(3)]
			}
			if rewrite.Validate([]rewrite.Rule{rule}, untrustedWithAllLifted) == nil {
				rules = append(rules, rule)
			}
		}
		p := rewrite.MustCompile(rules, untrustedWithAllLifted)
		for i := range 12 {
			client := rewritetest.CleanURLFor(r, rules)
			if i > 1 {
				client.Path, client.RawQuery = ofDotsAndSeparators(r), "q="+ofDotsAndSeparators(r)[1:]
			}
			if new(rewrite.Input).Clean(&client, nil) != nil || client.Path == "*" {
				continue
			}
			// As in a proxy, the path of the target is added before the last hook. A refusal leaves u as it was.
			u := client
			_, _ = p.Apply(rewrite.BeforeLocation, &u, nil)
			result, _ := p.Apply(rewrite.AfterLocation, &u, nil)
			u.Path = "/t/acme" + u.Path
			_, _ = p.Apply(rewrite.Forward, &u, nil)
			require.Equal(t, client.Scheme+client.Host, u.Scheme+u.Host, "%v on %v", rules, client)
			for _, file := range readings(t, u.Path) {
				require.True(t, strings.HasPrefix(file+"/", "/t/acme/"), "%v lead %v to %s", rules, client, u.Path)
			}
			if result.Changed()&rewrite.PathChanged != 0 {
				changed++
			}
		}
	}
	assert.Greater(t, changed, 5000)
}

// A customer's rules may change the path and the query, but cannot lead to another customer.
func ExampleOptions_untrusted() {
	_, err := rewrite.Compile([]rewrite.Rule{
		{Action: rewrite.RewritePath(`^/(\d{4})/(.*)`, "/archive/$1/$2")},
		{Action: rewrite.SetHost("bank.example")},
	}, &rewrite.Options{Untrusted: true})
	fmt.Println(err)
	// Output:
	// rewrite: rule 1: SetHost: these rules may change only the path and the query: to send visitors to another host, port or scheme, write a redirect
}
