package redirect_test

// Conditions on any host, on the query and on headers.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/inspect/inredirect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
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
