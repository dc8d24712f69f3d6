package redirect_test

// Conditions on any host, on the query and on headers.

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/inspect/inredirect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestAnyHost(t *testing.T) {
	const noMatch = ""
	for _, c := range []struct{ pattern, to, host, want string }{
		{"{host...}", "https://${host}$0", "Shop.Example.:8080", "https://shop.example/a"},
		{"{host...}", "https://$host$0.html", "my_shop", "https://my_shop/a.html"},
		{"{host...}", "https://${host}:8443$0", "[0::1]:8080", "https://[::1]:8443/a"},
		{"{host...}", "https://${host}", "127.0.0.1", "https://127.0.0.1/"},
		{"{host...}", "/$host?from=$host", "[::1]", "/%5B%3A%3A1%5D?from=%5B%3A%3A1%5D"},
		{"{host...}", "https://new.example/", "", "https://new.example/"},
		{"{host...}", "https://www.${host}$0", "a_b.example", "https://www.a_b.example/a"},
		{"{host...}", "https://www.${host}$0", "127.0.0.1", noMatch},
		{"{host...}", "https://www.${host}$0", "[::1]", noMatch},
		{"{host...}", "https://www.${host}$0", "", noMatch},
		{"WWW.{domain...}.", "https://${domain}$0", "www.a.b.example:80", "https://a.b.example/a"},
		{"www.{domain...}", "https://${domain}$0", "www", noMatch},
		{"www.{domain...}", "https://${domain}$0", "wwwx.example", noMatch},
		{"www.{domain...}", "https://${domain}$0", "a.www.example", noMatch},
		{"{lang}.{domain...}", "https://${domain}/$lang$0", "de.shop.example", "https://shop.example/de/a"},
		{"{lang}.{domain...}", "https://${domain}/$lang$0", "10.0.0.1", noMatch},
		{"{lang}.{domain...}", "https://www.${domain}/", "[::ffff:10.0.0.1]", noMatch},
		{"{lang}.{domain...}", "https://${lang}.${domain}/", "10.0.0.1", "https://10.0.0.1/"},
		{"{a}.{b}.{domain...}", "https://${b}.${a}.${domain}/", "10.0.0.1", noMatch},
		{"{a}.old.{domain...}", "https://${a}.new.${domain}/", "de.old.co.uk", "https://de.new.co.uk/"},
	} {
		list := compile(t, rules{{Host: c.pattern, Path: `^/.*`, To: c.to}}, nil)
		got, err := list.Find(rewrite.URL{Scheme: "http", Host: c.host, Path: "/a"})
		require.NoError(t, err, c)
		assert.Equal(t, c.want, got.Location, c)
		assert.Equal(t, c.want == noMatch, got.Rule < 0, c)
	}
}

func TestHostsThatAreRefused(t *testing.T) {
	longest := strings.Repeat("a.", 126) + "a"
	allowed := []string{"shop.example", "*.shop.example"}
	for _, c := range []struct {
		to, host string
		allowed  []string
		want     error
	}{
		{"https://${host}/", "", nil, rewrite.ErrHost},
		{"https://${host}:8443/", "", nil, rewrite.ErrHost},
		{"https://${host}/", longest, nil, nil},
		{"https://www.${host}/", longest, nil, rewrite.ErrHost},
		{"https://${host}/", "Shop.example:8080", allowed, nil},
		{"https://www.${host}/", "shop.example", allowed, nil},
		{"https://${host}/", "other.example", allowed, rewrite.ErrHost},
		{"https://${host}/", "127.0.0.1", allowed, rewrite.ErrHost},
	} {
		list := compile(t, rules{{Host: "{host...}", To: c.to}}, &rewrite.Options{AllowedHosts: c.allowed})
		_, err := list.Find(rewrite.URL{Scheme: "http", Host: c.host, Path: "/"})
		assert.Equal(t, c.want, err, c)
	}
}

func TestCapturesOfTheQuery(t *testing.T) {
	const noMatch = ""
	for _, c := range []struct{ to, query, want string }{
		{"/b/$v", "h=stable/2.0", "/b/stable/2.0"},
		{"/b/$v", "h=a%2fb", "/b/a%2fb"},
		{"/b/$v", "h=a+b;c?d|%41", "/b/a%20b%3Bc%3Fd%7C%41"},
		{"/b/$v", "h=v1..2/...", "/b/v1..2/..."},
		{"/b/v$v", "h=..", "/b/v.."},
		{"/b/$v", "h=", "/b/"},
		{"$v", "h=//other.example", "/other.example"},
		{"https://new.example$v", "h=.other.example", "https://new.example/.other.example"},
		{"/b?$v#$v", "h=a+b&c=../%zz", "/b?a+b&c=../%zz#a+b&c=../%25zz"},
		{"/b?$v", "h=", "/b"},
		{"/b/..;/$v", "h=a", "/b/..;/a"},

		{"/b/$v", "h=..", noMatch},
		{"/b/$v", "h=a/./b", noMatch},
		{"/b/$v", "h=%2E.%2fb", noMatch},
		{"/b/$v", "h=..;/b", noMatch},
		{"/b/.$v", "h=.", noMatch},
		{"/b/.$v", "h=", noMatch},
		{"/b/$v.", "h=a/", noMatch},
		{"/b/$v;x", "h=..", noMatch},
		{"/b/$v", `h=a\b`, noMatch},
		{"/b/$v", "h=a%0Ab", noMatch},
		{"/b/$v", "h=100%", noMatch},
		{"/b/$v", "%68=a", noMatch},
	} {
		list := compile(t, rules{{Path: `^/(a)`, Query: []string{`(h)=`, `^h=(?P<v>.*)`}, To: c.to, DropQuery: true}}, nil)
		got, err := list.Find(request(t, "/a?"+c.query))
		require.NoError(t, err, c)
		assert.Equal(t, c.want, got.Location, c)
		assert.Equal(t, c.want == noMatch, got.Rule < 0, c)
	}
}

func TestOnlyADotSegmentOfThePathIsRefused(t *testing.T) {
	list := compile(t, rules{{Path: `^/a(.*)`, Query: []string{`(?P<v>.*)`}, To: "/$1/$v"}}, nil)
	_, err := list.Find(request(t, "/a..?b"))
	assert.Equal(t, rewrite.ErrDotSegment, err)
}

func TestManyRulesForOnePath(t *testing.T) {
	between := redirect.Rule{Path: `^/`, Query: []string{"between"}, Status: 410}
	list := compile(t, slices.Insert(postsOf(1000), 500, between), nil)
	long := strings.Repeat("step=10&", 2000)
	for query, want := range map[string]int{
		"p=1": 0, "p=1000": 1000, "p=9&p=2": 1, "between&p=500": 499, "between&p=501": 500,
		long + "p=1000&" + long: 1000, long: -1, "P=1": -1, "%70=1": -1, "p=%31": -1, "": -1,
	} {
		got, err := list.Find(request(t, "/?"+query))
		require.NoError(t, err, "%.40s", query)
		assert.Equal(t, want, got.Rule, "%.40s", query)
	}
	got, err := list.Find(rewrite.URL{Path: "/", RawQuery: "é&p=7"}) // which Clean would have escaped
	require.NoError(t, err)
	assert.Equal(t, 6, got.Rule)
}

// askedHeaders counts the calls for each name, and claims that all are missing.
type askedHeaders map[string]int

func (a askedHeaders) Header(name string) (string, bool) {
	a[name]++
	return "ignored", false
}

func TestHeaders(t *testing.T) {
	list := compile(t, rules{
		0: {Path: `^/other`, Headers: map[string]string{"Cookie": "."}},
		1: {Headers: map[string]string{"accept-LANGUAGE": `^de`, "Accept": `html`}, UnlessHeaders: map[string]string{"User-Agent": `bot`, "Dnt": `.`}},
		2: {Headers: map[string]string{"Accept": `^%41é$`}},
		3: {Headers: map[string]string{"Accept": `^$`}},
	}, nil)
	u := request(t, "/")
	for want, sent := range map[int][]headers{
		1:  {{"Accept-Language": "de-CH", "Accept": "text/html", "Dnt": ""}},
		2:  {{"Accept": "%41é"}},
		3:  {{"Accept-Language": "de"}, {"Accept": ""}, nil},
		-1: {{"Accept-Language": "de", "Accept": "html", "Dnt": "1"}, {"Accept-Language": "de", "Accept": "HTML"}, {"Accept": "Aé"}, {"Accept": "\xff"}},
	} {
		for _, h := range sent {
			got, err := list.FindRequest(u, h)
			require.NoError(t, err)
			assert.Equal(t, want, got.Rule, h)
		}
	}
	got, _ := list.Find(u)
	assert.Equal(t, 3, got.Rule)

	asked := askedHeaders{}
	got, _ = list.FindRequest(u, asked)
	assert.Equal(t, 3, got.Rule)
	assert.Equal(t, askedHeaders{"Accept": 1}, asked)
}

func TestAnAnswerStandsIfItsVaryIsBeyondTheBudget(t *testing.T) {
	list := rules{{Headers: map[string]string{"Accept": "html"}, Status: 410}, {Path: `^/other`, Headers: map[string]string{"Dnt": "1"}}}
	for i := range 1000 {
		list = append(list, redirect.Rule{Path: `^/(a*)$`, Unless: []string{fmt.Sprint("^/a|", i)}})
	}
	got, vary, err := inredirect.FindVarying(compile(t, list, nil), request(t, "/"+strings.Repeat("a", 50_000)), headers{"Accept": "html"})
	require.NoError(t, err)
	assert.Equal(t, redirect.Answer{Status: 410}, got)
	assert.Equal(t, []string{"Accept", "Dnt"}, vary)
}

func matchesQuery(t *testing.T, expr, query string) bool {
	list, err := redirect.Compile([]redirect.Rule{{Query: []string{expr}, To: "/new?"}}, nil)
	require.NoError(t, err)
	answer, err := list.Find(rewrite.URL{Path: "/", RawQuery: query})
	require.NoError(t, err)
	return answer.Rule == 0
}

func TestAQueryMatchesInTheSpellingsOfClients(t *testing.T) {
	for _, c := range []struct{ expr, hits, misses string }{
		{`^c=büro$`, "c=büro c=b%C3%BCro c=b%c3%bcro", "c=buro c=b%C3ro c=b%C3%9Cro"},
		{`(?i)^c=ü+$`, "c=ü%c3%9c%C3%BC", "c=%C3%BCC c=u"},
		{`^c=b%C3%bcro$`, "c=b%C3%BCro c=b%c3%bcro", "c=büro c=B%C3%BCro"},
		{`^q=a b *$`, "q=a+b q=a%20b+%20", "q=a%2Bb q=ab q=a+b%2"},
		{`^q=\Qé *%2f\E$`, "q=%C3%A9+*%2F", "q=%C3%A9%2F"},
		{`^q=[a-c\s|ä]{2}$`, "q=a+ q=%09| q=%c3%a4%0a", "q=%7Ca q=%61b q=%20"},
		{`^q=[^&]{3}$`, "q=%20 q=a+b", "q=a%20b"},
		{`^q=c\+\+$`, "q=c++", "q=c%20%20 q=c%2B%2B"},
		{`^next=/a\?\{b\}$`, "next=/a?{b}", "next=/a%3F%7Bb%7D"},
		{`^q=[\w ]{1,1000}$`, "q=a+b%20c", "q=a.b"}, // which is larger than the limit only with its escapes
		{`(?i)^k$`, "k K", "+"},
	} {
		for query := range strings.FieldsSeq(c.hits) {
			assert.True(t, matchesQuery(t, c.expr, query), "%s for %s", c.expr, query)
		}
		for query := range strings.FieldsSeq(c.misses) {
			assert.False(t, matchesQuery(t, c.expr, query), "%s for %s", c.expr, query)
		}
	}
}

func TestAHeaderIsNotReadAsAQueryWithTheSameExpression(t *testing.T) {
	const expr = `^a b$`
	list, err := redirect.Compile([]redirect.Rule{{Query: []string{expr}, Headers: map[string]string{"X-A": expr}, To: "/new?"}}, nil)
	require.NoError(t, err)
	for value, want := range map[string]int{"a b": 0, "a+b": -1} {
		r := httptest.NewRequest("GET", "/", nil)
		r.Header.Set("X-A", value)
		answer, err := list.FindRequest(rewrite.URL{Path: "/", RawQuery: "a+b"}, rewritehttp.Of(r))
		require.NoError(t, err)
		assert.Equal(t, want, answer.Rule, value)
	}
}

func TestLintQuotesAQueryAsItIsWritten(t *testing.T) {
	list, err := redirect.Compile([]redirect.Rule{{Query: []string{`q=é%2F$’`}, To: "/new?"}}, nil)
	require.NoError(t, err)
	findings := list.Lint()
	require.Len(t, findings, 1)
	assert.ErrorContains(t, findings[0], "curly quote")
	assert.Equal(t, len(`q=é%2F$`), findings[0].Offset)
}
