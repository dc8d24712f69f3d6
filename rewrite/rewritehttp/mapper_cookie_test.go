package rewritehttp_test

// Cookies that need more than another prefix in their Path.

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func addingCookies(cookies ...string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Set-Cookie"] = append(w.Header()["Set-Cookie"], cookies...)
	})
}

func TestTheDeletionOfAStaleCookieSparesTheNewOne(t *testing.T) {
	const set, past = "id=1; Path=/flow", "; Expires=Thu, 01 Jan 1970 00:00:00 GMT"
	for name, c := range map[string]struct {
		sent []string
		kept int // all that are dropped come last
	}{
		"Max-Age":            {[]string{set, "id=; Max-Age=0; Path=/"}, 1},
		"Expires":            {[]string{set, `id="é"; path=/` + past}, 1},
		"a short year":       {[]string{set, "id=; Path=/; Expires=Thursday, 01-Jan-70 00:00:01 GMT"}, 1},
		"a short day":        {[]string{set, "id=; Path=/; Expires=Thu, 1 Jan 1970 00:00:00 GMT"}, 1},
		"the year 2069":      {[]string{set, "id=2; Path=/; Expires=Tue, 31-Dec-69 23:59:59 GMT"}, 2},
		"twice":              {[]string{set, "other=1", "id=; Max-Age=0; Path=/", "id=; Max-Age=-1; Path=/"}, 2},
		"a Domain":           {[]string{set + "; Domain=.Shop.example", "id=; Max-Age=0; Path=/; Domain=shop.example"}, 1},
		"the same Path":      {[]string{set, "id=; Max-Age=0; Path=/flow"}, 2},
		"the latest counts":  {[]string{set, "id=2; Path=/", "id=; Max-Age=0; Path=/"}, 3},
		"the deletion first": {[]string{"id=; Max-Age=0; Path=/", set}, 2},
		"another name":       {[]string{set, "ID=; Max-Age=0; Path=/"}, 2},
		"another Domain":     {[]string{set, "id=; Max-Age=0; Path=/; Domain=shop.example"}, 2},
		"another mapped":     {[]string{set + "/a", "id=; Max-Age=0; Path=/"}, 2},
		"no deletion":        {[]string{set, "id=2; Max-Age=60; Path=/" + past}, 2},
		"in the future":      {[]string{set, "id=2; Path=/; Expires=Fri, 01 Jan 2100 00:00:00 GMT"}, 2},
	} {
		proxy := modifying(proxyThrough("http://web/flow", addingCookies(c.sent...)))
		assert.Len(t, responseHeader(rewritehttp.Mount("/jobs", proxy), read(t, "GET /jobs/login"))["Set-Cookie"], c.kept, name)
	}

	logout := modifying(proxyThrough("http://web/flow", addingCookies(set, "id=; Max-Age=0; Path=/", "id=; Max-Age=0; Path=/flow")))
	assert.Equal(t, []string{"id=1; Path=/jobs", "id=; Max-Age=0; Path=/jobs"},
		responseHeader(rewritehttp.Mount("/jobs", logout), read(t, "GET /jobs/logout"))["Set-Cookie"], "a deletion of both")

	proxy := modifying(proxyThrough("http://web", addingCookies(set, "id=; Max-Age=0; Path=/")))
	for _, inner := range []http.Handler{
		rewritehttp.Public(proxy),
		rewritehttp.Handler(rules(rewrite.DropQuery()), nil, rewritehttp.Public(proxy)),
		rewritehttp.Public(rewritehttp.Handler(rules(rewrite.DropQuery()), nil, proxy)),
	} {
		assert.Equal(t, []string{set}, responseHeader(rewritehttp.Mount("/flow", inner), read(t, "GET /flow/login"))["Set-Cookie"], "at an outer mount")
	}

	inProcess := rewritehttp.Handler(rules(rewrite.ReplacePathPrefix("/jobs", "/flow")), nil, addingCookies(set, "id=; Max-Age=0; Path=/"))
	assert.Len(t, responseHeader(inProcess, read(t, "GET /jobs/logout"))["Set-Cookie"], 2, "which may be from two middlewares")
}

func TestACookieWithoutAPathStaysBelowABarePrefix(t *testing.T) {
	app := addingCookies("id=1; HttpOnly")
	trim := rewrite.TrimPathPrefix("/home")
	behind := func(action rewrite.Action, next http.Handler) http.Handler {
		return rewritehttp.Handler(rules(action), nil, next)
	}
	proxy := modifying(proxyThrough("http://web", app))
	for name, c := range map[string]struct {
		handler     http.Handler
		path, added string
	}{
		"a handler":        {behind(trim, app), "/home", "; Path=/home"},
		"a proxy":          {behind(trim, proxy), "/home?a=1", "; Path=/home"},
		"a base path":      {behind(trim, modifying(proxyThrough("http://web/v2", app))), "/home", "; Path=/home"},
		"nested":           {rewritehttp.Mount("/a", behind(trim, proxy)), "/a/home", "; Path=/a/home"},
		"a Middleware":     {rewritehttp.Mount("/a", behindRules(proxy, trim)), "/a/home", "; Path=/a/home"},
		"with its slash":   {behind(trim, proxy), "/home/", ""},
		"a page":           {behind(trim, proxy), "/home/a", ""},
		"no match":         {behind(trim, proxy), "/", ""},
		"a renamed page":   {behind(rewrite.ReplacePathPrefix("/login", "/signin"), proxy), "/login", ""},
		"a public cookie":  {behind(trim, rewritehttp.Public(proxy, rewrite.MapCookiePath)), "/home", ""},
		"a comma":          {behind(rewrite.StripPathSegments(1), proxy), "/a,b", ""},
		"a forged Domain":  {behind(rewrite.StripPathSegments(1), proxy), "/a;Domain=example", ""},
		"only a base path": {modifying(proxyThrough("http://web/v2", app)), "/", ""},
	} {
		assert.Equal(t, []string{"id=1; HttpOnly" + c.added}, responseHeader(c.handler, read(t, "GET "+c.path))["Set-Cookie"], name)
	}
	hostOnly := responseHeader(behind(trim, addingCookies("__Host-id=1")), read(t, "GET /home"))
	assert.Equal(t, []string{"__Host-id=1"}, hostOnly["Set-Cookie"])
}

func TestPublicKeepsACookieToItsApplication(t *testing.T) {
	app := addingCookies("a=1; Path=/", "b=1; Path=/org/wiki", "c=1; Path=/org/wiki/admin", "d=1; Path=/org/wikis", "e=1")
	want := []string{"a=1; Path=/org/wiki", "b=1; Path=/org/wiki", "c=1; Path=/org/wiki/admin", "d=1; Path=/org/wiki/org/wikis", "e=1"}
	for _, next := range []http.Handler{app, proxyThrough("http://web", app), modifying(proxyThrough("http://web", app))} {
		for _, h := range []http.Handler{
			rewritehttp.Mount("/org/wiki", rewritehttp.Public(next)),
			rewritehttp.Mount("/org", rewritehttp.Mount("/wiki", rewritehttp.Public(next))),
		} {
			assert.Equal(t, want, responseHeader(h, read(t, "GET /org/wiki/login"))["Set-Cookie"])
		}
	}
}
