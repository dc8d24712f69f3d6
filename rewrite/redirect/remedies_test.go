package redirect_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

// loadList returns the list for rules in YAML, one to a line, or else its errors or findings.
func loadList(lines string) (*redirect.List, error) {
	var all []redirect.Rule
	err := yaml.Unmarshal([]byte("[{"+strings.ReplaceAll(lines, "\n", "}, {")+"}]"), &all)
	if err != nil {
		return nil, err
	}
	list, err := redirect.Compile(all, nil)
	if findings := list.Lint(); len(findings) > 0 {
		return nil, findings
	}
	return list, err
}

// A team is a request with the header X-Team.
type team string

func (t team) Header(name string) (string, bool) {
	if name != "X-Team" {
		return "", false
	}
	return string(t), true
}

func TestFollowingARemedyRedirectsOnlyWhatWasMeant(t *testing.T) {
	type answers map[string]string // from a host, a target and any team to the Location
	const away = ", path: ^/, to: https://n/"
	onlyStaff, allButStaff := answers{"a/ staff": "https://n/", "a/ guest": ""}, answers{"a/ staff": "", "a/ guest": "https://n/"}
	for _, c := range []struct {
		wrong, advice, mended string
		want                  answers
	}{
		{
			`path: ^/old$, to: /new\.html`, `remove that backslash`,
			`path: ^/old$, to: /new.html`, answers{"a/old": "/new.html"},
		},
		{
			`path: ^/blog/, to: https://n$request_uri`, `$0 with the Path ^/blog/.* for`,
			`path: "^/blog/.*", to: https://n$0`, answers{"a/blog/x?q": "https://n/blog/x?q", "a/shop": ""},
		},
		{
			`path: /x/|y$, to: "https://n%{REQUEST_URI}"`, `$0 with the Path ^.*?(?:/x/|y$).* for`,
			`path: "^.*?(?:/x/|y$).*", to: https://n$0`, answers{"a/1/x/2": "https://n/1/x/2", "a/1y": "https://n/1y", "a/y1": ""},
		},
		{`path: /blog/*, to: /n`, "between ^ and $", `path: "^/blog/(.*)$", to: /n`, answers{"a/blog/x": "/n", "a/en/blog/x": ""}},
		{`path: /blog/*, to: /n/$1`, "between ^ and $", `path: "^/blog/(.*)$", to: /n/$1`, answers{"a/blog/x": "/n/x", "a/en/blog/x": ""}},
		{
			`path: '/a\?p=42', to: '/n?'`, "also begin the Path with ^",
			`path: ^/a$, query: ["(?:^|&)p=42(?:&|$)"], to: '/n?'`, answers{"a/a?p=42": "/n", "a/shop/a?p=42": ""},
		},
		{`host: “a”, path: ^/x$, to: /n`, "remove the quotes", `host: a, path: ^/x$, to: /n`, answers{"a/x": "/n", "b/x": ""}},
		{`path: "/u/:id", to: /n`, "between ^ and $", `path: "^/u/[^/]+$", to: /n`, answers{"a/u/7": "/n", "a/menu/u/7": "", "a/u/7/x": ""}},
		{`path: "/u/:post*", to: /n`, "between ^ and $", `path: "^/u/.*$", to: /n`, answers{"a/u/7/x": "/n", "a/menu/u/7": ""}},
		{
			`path: '^/\?p=42', to: '/n?'`, `end the Path with $ in place of the "?", and write what follows that in Query, with each parameter between (?:^|&) and (?:&|$)`,
			`path: ^/$, query: ["(?:^|&)p=42(?:&|$)"], to: '/n?'`, answers{"a/?x&p=42": "/n", "a/?p=421": "", "a/?step=42": "", "a/shop?p=42": ""},
		},
		{
			`path: ^/$, query: ['\?p=42'], to: '/n?'`, "remove it, and write the rest with each parameter between (?:^|&) and (?:&|$)",
			`path: ^/$, query: ["(?:^|&)p=42(?:&|$)"], to: '/n?'`, answers{"a/?p=42": "/n", "a/?p=421": ""},
		},
		{`path: ^/x$, to: /$1`, "a group that captures the text to insert", `path: "^/(x)$", to: /n/$1`, answers{"a/x": "/n/x"}},
		{`path: ^/x$, to: “/n”`, "without these quotes", `path: ^/x$, to: /n`, answers{"a/x": "/n"}},
		{`path: "^/x$, ^/y$", to: /n`, "a rule or route of its own", "path: ^/x$, to: /n\npath: ^/y$, to: /n", answers{"a/x": "/n", "a/y": "/n"}},
		{`path: "^/caf\uFFFD$", to: /n`, "save the file as UTF-8", `path: ^/caf%C3%A9$, to: /n`, answers{"a/caf%C3%A9": "/n"}},
		{`path: "^/x ", to: /n`, "remove that character", `path: ^/x, to: /n`, answers{"a/x": "/n"}},
		{`path: ^/x$, to: /new 302`, "give a status or flag in a setting of its own", `path: ^/x$, to: /new, status: 302`, answers{"a/x": "/new"}},
		{`path: ^/x$, to: "/caf\uFFFD"`, "save the file as UTF-8", `path: ^/x$, to: /café`, answers{"a/x": "/caf%C3%A9"}},
		{`path: "^/x$|^/y$\n", to: /n`, "remove that character", `path: "^/x$|^/y$", to: /n`, answers{"a/y": "/n"}},
		{`path: ^/, unless: ["'/x'"], to: "https://n/"`, "remove the quotes", `path: ^/, unless: [/x], to: "https://n/"`, answers{"a/x": "", "a/y": "https://n/"}},
		{`headers: {X-Team: “staff”}` + away, "remove the quotes", `headers: {X-Team: staff}` + away, onlyStaff},
		{`path: ^/$, query: ["k=<nil>"], to: '/n?'`, "write the value itself", `path: ^/$, query: ["^k=1$"], to: '/n?'`, answers{"a/?k=1": "/n"}},
		{`host: a, to: https://n$uri`, `$0 with the Path ^/.*`, `host: a, path: ^/.*, to: https://n$0`, answers{"a/x": "https://n/x", "b/x": ""}},
		{`host: a, path: ^/x, to: https://$host/y`, "the rule's own Host", `host: a, path: ^/x, to: https://a/y`, answers{"a/x": "https://a/y", "b/x": ""}},
		{
			`path: ^/x, to: https://$host/y`, "${host} with the Host {host...}",
			`host: "{host...}", path: ^/x, to: "https://${host}/y"`, answers{"b/x": "https://b/y"},
		},
		{`path: ^/x, to: "/b?$args"`, "To without it, as in /b or", `path: ^/x, to: /b`, answers{"a/x?q=1": "/b?q=1"}},
		{
			`path: ^/x, to: /b, dropQuery: [token]`, "add an earlier copy of the rule",
			`path: ^/x, query: ['(?:^|&)q=(?P<q>[^&]*)'], to: "/b?q=${q}", dropQuery: true` + "\npath: ^/x, to: /b, dropQuery: true",
			answers{"a/x?token=1&q=2": "/b?q=2", "a/x?token=1": "/b"},
		},
		{
			`path: x$, unless: ["^/(?!old)"], to: https://n/`, "narrow Path to those of its paths that begin with /old",
			`path: ^/old.*x$, to: https://n/`, answers{"a/old/x": "https://n/", "a/old/y": "", "a/x": ""},
		},
		{
			`unless: ["^/a/(?!old)"]` + away, "one narrowed to /a/old, and one with the Unless ^/a/",
			"path: ^/a/old, to: https://n/\nunless: [^/a/]" + away, answers{"a/a/old": "https://n/", "a/a/x": "", "a/x": "https://n/"},
		},
		{`unlessHeaders: {X-Team: "^(?!staff)"}` + away, "becomes ^staff in Headers", `headers: {X-Team: ^staff}` + away, onlyStaff},
		{`unlessHeaders: {X-Team: "!staff"}` + away, `move it to Headers without the "!"`, `headers: {X-Team: staff}` + away, onlyStaff},
		{`headers: {X-Team: "!staff"}` + away, `move it to UnlessHeaders without the "!"`, `unlessHeaders: {X-Team: staff}` + away, allButStaff},
		{`headers: [{name: X-Team, value: staff}]` + away, `as in {"X-Team": "^staff$"}`, `headers: {"X-Team": "^staff$"}` + away, onlyStaff},
		{`from: /old, to: /b`, "write ^/old$ for one page", `path: ^/old$, to: /b`, answers{"a/old": "/b", "a/folder/older": ""}},
		{`notHeaders: {X-Team: staff}` + away, "headers, unlessHeaders", `unlessHeaders: {X-Team: staff}` + away, allButStaff},
		{`path: "^/#/old", to: /b`, "a script in the page, or, if the # is part of the path, write %23", `path: ^/%23/old, to: /b`, answers{"a/%23/old": "/b", "a/x": ""}},
		{
			`path: "!^/pub", to: https://n/`, "exempt these paths with an earlier rule",
			"path: ^/pub\npath: ^/, to: https://n/", answers{"a/pub": "", "a/x": "https://n/"},
		},
		{
			`unless: ['^/x\?b']` + away, "an earlier rule that has their Path, ending in $, and their Query",
			"path: ^/x$, query: ['(?:^|&)b(?:&|$)']\npath: ^/, to: https://n/", answers{"a/x?b": "", "a/x?bb": "https://n/?bb", "a/x": "https://n/"},
		},
		{`path: ^http://a/x, to: /b`, "match a scheme, host or method separately", `scheme: http, host: a, path: ^/x, to: /b`, answers{"a/x": "/b", "b/x": ""}},
		{`unless: ["!^/pub"]` + away, "narrow Path to these paths", `path: ^/pub, to: https://n/`, answers{"a/pub": "https://n/", "a/x": ""}},
	} {
		_, err := loadList(c.wrong)
		assert.ErrorContains(t, err, c.advice)
		list, err := loadList(c.mended)
		require.NoError(t, err, c.mended)
		for request, want := range c.want {
			address, name, _ := strings.Cut(request, " ")
			u, _ := rewrite.Parse("http://" + address)
			answer, err := list.FindRequest(u, team(name))
			require.NoError(t, err)
			assert.Equal(t, want, answer.Location, "%s with %s", request, c.mended)
		}
	}
}

func TestASlipInAnotherKeyGetsNoAdviceOnPath(t *testing.T) {
	_, err := loadList("stauts: 410")
	assert.Regexp(t, `did you mean status\?$`, err)
}
