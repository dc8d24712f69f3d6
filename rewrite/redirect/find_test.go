package redirect_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

type rules = []redirect.Rule

// headers is a redirect.Request.
type headers map[string]string

func (h headers) Header(name string) (string, bool) {
	value, ok := h[name]
	return value, ok
}

func compile(t testing.TB, list rules, opts *rewrite.Options) *redirect.List {
	t.Helper()
	l, err := redirect.Compile(list, opts)
	require.NoError(t, err)
	return l
}

// request returns a clean URL. A bare path is on https://old.example.
func request(t testing.TB, target string) rewrite.URL {
	t.Helper()
	u, err := rewrite.ParseTarget("https", "old.example", target)
	require.NoError(t, err)
	require.NoError(t, new(rewrite.Input).Clean(&u, nil))
	return u
}

func TestLocations(t *testing.T) {
	for _, c := range []struct{ path, to, target, want string }{
		{`^/a$`, "/b", "/a?x=1", "/b?x=1"},
		{`^/a$`, "/b?y=2#top", "/%61?x=1", "/b?y=2&x=1#top"},
		{`^/a$`, "/b?", "/a?x=1", "/b"},
		{`^/a$`, "/b?y=2?#a?", "/a?x=1", "/b?y=2#a?"},
		{`^/a(.*)`, "/b?$1", "/a?x=1", "/b?x=1"},
		{`^/a$`, "HTTPS://New.Example", "/a", "https://new.example/"},
		{`^/a$`, "https://new.example#top", "/a?x=1", "https://new.example/?x=1#top"},
		{`^/a$`, "https://bücher.example/für dich?ä=ö#ü", "/a", "https://xn--bcher-kva.example/f%C3%BCr%20dich?%C3%A4=%C3%B6#%C3%BC"},
		{`^/a(.*)`, "https://archive.example/2003*/http://old.example$1", "/a/b", "https://archive.example/2003*/http://old.example/b"},
		{`^/a$`, "/web/https://b.example/?u=https://c.example/", "/a", "/web/https://b.example/?u=https://c.example/"},
		{`^/(?P<page>a)(b)?`, "/${page}-$2-$$$0", "/ac", "/a--$/a"},
		{`^/caf%C3%A9/(.*)`, "/$1", "/caf%c3%a9/%61%2f", "/%61%2f"},

		// Each component has its own escapes.
		{`^/a/(.*)`, "/$1?q=$1#$1", "/a/b&c=+/%23[", "/b&c=+/%23[?q=b%26c%3D%2B%2F%23%5B#b&c=+/%23%5B"},
		{`^/a/(%.)`, "/b?$1#$1", "/a/%20", "/b?%252#%252"},

		// No capture reaches the host.
		{`^/wiki(.*)`, "https://new.example$1", "/wiki.other.example/", "https://new.example/.other.example/"},
		{`^/wiki(.*)`, "https://new.example$1", "/wiki@other.example", "https://new.example/@other.example"},
		{`^/wiki(.*)`, "http://[::1]:80$1", "/wiki80", "http://[::1]:80/80"},
		{`^/wiki(.*)`, "https://new.example/$1", "/wiki/a", "https://new.example/a"},
		{`^/wiki(.*)`, "https://new.example$1.html", "/wiki/a", "https://new.example/a.html"},
		{`^/go/(.*)`, "$1", "/go/https://other.example/", "/https://other.example/"},
		{`^/go/(.*)`, "$1", "/go///other.example", "/other.example"},
		{`^(.*)/$`, "$1", "//other.example/", "/.//other.example"},
		{`^(.*)/$`, "$1", `/\other.example/`, "/%5Cother.example"},
	} {
		got, err := compile(t, rules{{Path: c.path, To: c.to}}, nil).Find(request(t, c.target))
		require.NoError(t, err, c)
		assert.Equal(t, redirect.Answer{Status: 301, Location: c.want}, got, c)
	}
}

func TestFirstRuleWins(t *testing.T) {
	list := compile(t, rules{
		0: {Path: `^/health$`},
		1: {Host: "{lang}.old.example", Path: `^/docs(.*)`, To: "https://${lang}.new.example$1", Status: 308},
		2: {Path: `^/docs/`, Unless: []string{`\.pdf$`, `^/docs/keep`}, Status: 410},
		3: {Scheme: "http", Host: "de.old.example", To: "/plain", DropQuery: true},
		4: {Host: "shop.{brand}.{tld}", To: "/$brand?tld=$tld#$brand"},
		5: {Host: "[0::1]", Status: 204},
		6: {Host: "Bücher.example.", Status: 451},
		7: {Host: "{single}", Status: 404},
	}, nil)
	for target, want := range map[string]redirect.Answer{
		"http://de.old.example/health":      {Rule: 0},
		"https://DE.Old.example.:8443/docs": {Rule: 1, Status: 308, Location: "https://de.new.example/"},
		"https://d_e.old.example/docs/a":    {Rule: 2, Status: 410},
		"https://a.de.old.example/docs/a":   {Rule: 2, Status: 410},
		"/docs/a.pdf":                       {Rule: -1},
		"/docs/%6Beep":                      {Rule: -1},
		"http://de.old.example/a?b":         {Rule: 3, Status: 301, Location: "/plain"},
		"https://de.old.example/a":          {Rule: -1},
		"https://shop.A_b.test/":            {Rule: 4, Status: 301, Location: "/a_b?tld=test#a_b"},
		"https://[::0:1]:8443/":             {Rule: 5, Status: 204},
		"https://[::2]/":                    {Rule: -1},
		"https://xn--bcher-kva.example/":    {Rule: 6, Status: 451},
		"https://localhost/":                {Rule: 7, Status: 404},
	} {
		got, err := list.Find(request(t, target))
		require.NoError(t, err, target)
		assert.Equal(t, want, got, target)
	}
}

func TestRedirectToItselfEndsTheSearch(t *testing.T) {
	for _, c := range []struct {
		to, target string
		isOwn      bool
	}{
		{"/docs/", "/docs/", true},
		{"/docs/#top", "/docs/?a=1", true},
		{"/%7Eé", "/~%c3%a9", true},
		{"/a?q='?", "/a?q=%27", true},
		{"/a?x=b?", "/a?x=%62", true},
		{"https://old.example:443", "https://OLD.example/", true},
		{"https://${x}.old.example/", "https://de.old.example:443/", true},
		{"/docs/", "/docs", false},
		{"/a/b", "/a%2Fb", false},
		{"/a?", "/a?b=1", false},
		{"https://old.example/", "http://old.example/", false},
		{"https://old.example/", "https://old.example:8443/", false},
	} {
		rule := redirect.Rule{To: c.to}
		if strings.Contains(c.to, "${x}") {
			rule.Host = "{x}.old.example"
		}
		got, err := compile(t, rules{rule, {Status: 410}}, nil).Find(request(t, c.target))
		require.NoError(t, err, c)
		assert.Zero(t, got.Rule, c)
		assert.Equal(t, c.isOwn, got == redirect.Answer{}, c)
	}
}

func TestNoRuleRemovesTheFinalDotOfAHost(t *testing.T) {
	l := compile(t, rules{{Path: `^/.*`, Headers: map[string]string{"Host": `\.$`}, To: "https://shop.example$0"}}, nil)
	for host, want := range map[string]string{"shop.example.": "", "other.example.": "https://shop.example/a"} {
		answer, err := l.FindRequest(request(t, "https://"+host+"/a"), headers{"Host": host})
		require.NoError(t, err)
		assert.Equal(t, want, answer.Location, host)
	}
}

func TestRefusals(t *testing.T) {
	long := "/" + strings.Repeat("a", 50_000)
	small := rewrite.Options{Regexp: rewrite.RegexpLimits{Budget: 1000}}
	toLabel := redirect.Rule{Host: "{x}.example", To: "https://${x}.new.example/"}
	for _, c := range []struct {
		rule   redirect.Rule
		opts   rewrite.Options
		target string
		want   error
	}{
		{rule: redirect.Rule{Path: `^/a(.*)`, To: "/b/$1"}, target: "/a.%2e/c", want: rewrite.ErrDotSegment},
		{rule: redirect.Rule{Path: `^/a(.*)`, To: "/b/$1"}, target: "/a..;/c", want: rewrite.ErrDotSegment},
		{rule: redirect.Rule{Path: `^/(..)`, To: "/b/$1"}, target: "/%20", want: rewrite.ErrPath},
		{redirect.Rule{Path: `^/(a+)$`, To: "/b"}, small, long, rewrite.ErrBudget},
		{redirect.Rule{Unless: []string{`^/(a+)$`}, To: "/b"}, small, long, rewrite.ErrBudget},
		{redirect.Rule{Path: `^/a(.*)`, To: "$1$1/end"}, rewrite.Options{MaxLength: 8}, "/a/////", rewrite.ErrTooLong},
		{redirect.Rule{To: "https://new.example/"}, rewrite.Options{MaxLength: 8}, "/", rewrite.ErrTooLong},
		{redirect.Rule{Query: []string{`(?P<q>.*)`}, To: "$q/..$q?"}, rewrite.Options{MaxLength: 8}, "/?/////////", rewrite.ErrTooLong},
		{toLabel, rewrite.Options{AllowedHosts: []string{"de.new.example"}}, "/", rewrite.ErrHost},
	} {
		got, err := compile(t, rules{c.rule, {Status: 410}}, &c.opts).Find(request(t, c.target))
		assert.Equal(t, c.want, err, c.rule)
		assert.Equal(t, redirect.Answer{Rule: -1}, got, c.rule)
	}
}

func TestOnlyARuleThatMayWinRefusesALongPath(t *testing.T) {
	list := compile(t, rules{{Path: `^/b/(.*)$`, To: "/"}, {Path: `^/`, Status: 410}, {Host: "old.example", Path: `^/(a+)$`, To: "/"}}, nil)
	got, err := list.Find(request(t, "/"+strings.Repeat("a", 50_000)))
	require.NoError(t, err)
	assert.Equal(t, redirect.Answer{Rule: 1, Status: 410}, got)
}

func TestNothingMatchesWithoutRulesOrPath(t *testing.T) {
	for list, path := range map[*redirect.List]string{nil: "/", {}: "/", compile(t, nil, nil): "/", compile(t, rules{{Status: 410}}, nil): "*"} {
		got, err := list.Find(rewrite.URL{Host: "old.example", Path: path})
		assert.NoError(t, err)
		assert.Equal(t, redirect.Answer{Rule: -1}, got)
		assert.Empty(t, list.Lint())
	}
}

func TestConcurrentCallersKeepTheirLocations(t *testing.T) {
	list := compile(t, rules{{Host: "{x}.example", Path: `^/(.*)`, Unless: []string{`x$`}, To: "/$x/$1#$1"}}, nil)
	var callers sync.WaitGroup
	for caller := range 8 {
		callers.Go(func() {
			var got, want []string
			for i := range 500 {
				answer, _ := list.Find(rewrite.URL{Host: fmt.Sprint("H", caller, ".example"), Path: fmt.Sprint("/", i)})
				got, want = append(got, answer.Location), append(want, fmt.Sprintf("/h%d/%d#%[2]d", caller, i))
			}
			assert.Equal(t, want, got)
		})
	}
	callers.Wait()
}

// withMethod is a redirect.Request that tells its method.
type withMethod struct {
	headers
	method string
}

func (r withMethod) Method() string { return r.method }

func TestTheDefaultStatusKeepsTheMethod(t *testing.T) {
	list := compile(t, rules{{Path: "^/a$", To: "/new"}, {Path: "^/b$", To: "/new", Status: 301}}, nil)
	for method, want := range map[string]int{"GET": 301, "HEAD": 301, "": 301, "POST": 308, "DELETE": 308, "OPTIONS": 308} {
		answer, err := list.FindRequest(request(t, "/a"), withMethod{method: method})
		require.NoError(t, err)
		assert.Equal(t, want, answer.Status, method)
		answer, _ = list.FindRequest(request(t, "/b"), withMethod{method: method})
		assert.Equal(t, 301, answer.Status, "a status that is written")
	}
	answer, _ := list.FindRequest(request(t, "/a"), headers{})
	assert.Equal(t, 301, answer.Status, "a Request without the method")
}

func TestARuleAddsItsPairsOnlyOnce(t *testing.T) {
	for _, c := range []struct{ to, target, want string }{
		{"/join?kind=a,b", "/join", "/join?kind=a,b"},
		{"/join?kind=a,b", "/join?x=1", "/join?kind=a,b&x=1"},
		{"/join?kind=a,b", "/join?kind=a,b", ""},
		{"/join?kind=a,b", "/join?k%69nd=a,b&x=1", ""},
		{"/join?kind=a,b", "/join?kind=a,bc", "/join?kind=a,b&kind=a,bc"},
		{"/join?kind=a,b?", "/join?kind=a,b&x=1", "/join?kind=a,b"},
		{"/join?", "/join?x=1", "/join"},
		{"https://new.example/join?a=1", "/join?a=1", "https://new.example/join?a=1&a=1"},
	} {
		answer, err := compile(t, rules{{Path: "^/join$", To: c.to}}, nil).Find(request(t, c.target))
		require.NoError(t, err)
		assert.Equal(t, c.want, answer.Location, "%v", c)
	}
}

func TestAFragmentGetsOnlyWholeEscapes(t *testing.T) {
	_, err := compile(t, rules{{Path: `^/.*?(\d+)$`, To: "/items#$1"}}, nil).Find(request(t, "/chair%2012"))
	assert.ErrorIs(t, err, rewrite.ErrPath)
	answer, err := compile(t, rules{{Path: `^/(.*)(.)$`, To: "/items#$1$2"}}, nil).Find(request(t, "/caf%C3%A9"))
	require.NoError(t, err)
	assert.Equal(t, "/items#caf%C3%A9", answer.Location)
}

func TestARepeatedKeyIsRefused(t *testing.T) {
	for _, text := range []string{`{"unless": ["^/a"], "unless": ["^/b"]}`, `{"to": "/a", "To": "/b"}`, `{"headers": {"A": "1", "A": "2"}}`} {
		assert.ErrorContains(t, json.Unmarshal([]byte(text), new(redirect.Rule)), "twice", text)
	}
}

func TestCapturesOfTheQueryKeepEscapesWhole(t *testing.T) {
	list := compile(t, rules{{Path: "^/s$", Query: []string{`q=.*?(?P<id>\d+)$`}, To: "/item/${id}?"}}, nil)
	_, err := list.Find(request(t, "/s?q=chair%2012"))
	assert.ErrorIs(t, err, rewrite.ErrPath)
	answer, err := list.Find(request(t, "/s?q=a%20chair-12"))
	require.NoError(t, err)
	assert.Equal(t, "/item/12", answer.Location)
}
