package rewritehttp_test

// The headers that are mapped only in part, and values that a caller edits after they have been mapped.

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func sendingHeader(name string, values ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for _, value := range values {
			w.Header().Add(name, value)
		}
	}
}

func TestWhatAClientFollowsGetsEachPrefixOnce(t *testing.T) {
	for _, c := range [][3]string{
		{"Link", `</tags?after=b>; rel="next"`, `</team/desk/tags?after=b>; rel="next"`},
		{"Link", `<http://shop.example/tags>;REL = "first prev", </a.css>; rel=preload`, `<http://shop.example/team/desk/tags>;REL = "first prev", </a.css>; rel=preload`},
		{"Link", `</tags>; title="a, b"; rel=Last`, `</team/desk/tags>; title="a, b"; rel=Last`},
		{"Link", `</members?from=/desk/>; rel=next`, `</team/desk/members?from=/desk/>; rel=next`},
		{"HX-Redirect", "/team/login", ""},
		{"Link", `</desktop>; rel=next`, `</team/desk/desktop>; rel=next`},
		{"Link", `</tags>; rel=next, </desk/tags>; rel=next`, `</team/desk/tags>; rel=next, </team/desk/tags>; rel=next`},
		{"Link", `</tags>; rel=next, </desk/tags>; rel=help`, `</team/desk/tags>; rel=next, </desk/tags>; rel=help`},
		{"Link", `</team/desk/tags>; rel=next`, ""},
		{"Link", `</acme/team/d%65sk>; rel=next`, ""},
		{"Link", `<?page=2>; rel=next, <https://other.example/2>; rel=next`, ""},
		{"Link", `</next>; title="; rel=next"; rel=canonical, </b>; rel=next-archive, </c>; rel=help; rel=next`, ""},
		{"HX-Redirect", "/home", "/team/desk/home"},
		{"HX-Redirect", "/team/desk/home", ""},
		{"HX-Redirect", "/team/desk/100%", ""},
		{"Link", `</tags>; rel=previous`, `</team/desk/tags>; rel=previous`},
		{"Turbolinks-Location", "http://shop.example/home", "http://shop.example/team/desk/home"},
	} {
		name, want, app := c[0], c[2], sendingHeader(c[0], c[1])
		if want == "" {
			want = c[1]
		}
		for _, inner := range []http.Handler{app, newProxy("http://web", app), rewritehttp.Handler(nil, nil, newProxy("http://web", app))} {
			assert.Equal(t, want, headerOf(rewritehttp.Mount("/team", rewritehttp.Mount("/desk", inner)), read(t, "GET /team/desk/a"), name))
			assert.Equal(t, c[1], headerOf(rewritehttp.Mount("/team", rewritehttp.Mount("/desk", rewritehttp.Public(inner))), read(t, "GET /team/desk/a"), name))
		}
	}
}

func TestALinkToTheSameListGetsThePrefixWhateverItsPathContains(t *testing.T) {
	toVersion := rules(rewrite.ReplacePathPrefix("/api", "/api/v2"))
	proxy := func(base, link string) http.Handler {
		return newProxy("http://web"+base, sendingHeader("Link", "<"+link+"?page=2>; rel=next"))
	}
	for _, c := range []struct {
		handler     http.Handler
		asked, want string
	}{
		{rewritehttp.Handler(toVersion, nil, proxy("", "/api/v2/items")), "/api/items", "/api/items"},
		{rewritehttp.Handler(toVersion, nil, proxy("", "/api/v2/%c3%a9")), "/api/%C3%A9", "/api/%c3%a9"},
		{rewritehttp.Mount("/api", proxy("/v1/api", "/v1/api/items")), "/api/items", "/api/items"},
		{rewritehttp.Mount("/eu", rewritehttp.Mount("/api", proxy("", "/eu/api"))), "/eu/api/eu/api", "/eu/api/eu/api"},
		// These backends know their prefix.
		{rewritehttp.Mount("/api", proxy("", "/api/api-keys")), "/api/api-keys", "/api/api-keys"},
		{rewritehttp.Mount("/api", proxy("", "/api/api")), "/api/api", "/api/api"},
		{rewritehttp.Mount("/api", proxy("", "/api/100%")), "/api/100", "/api/100%"},
	} {
		assert.Equal(t, "<"+c.want+"?page=2>; rel=next", headerOf(c.handler, read(t, "GET "+c.asked), "Link"))
	}
}

func TestAValueThatIsEditedAfterMappingKeepsOnePrefix(t *testing.T) {
	for _, c := range []struct{ target, name, sent, old, edit, want string }{
		{"http://web", "Location", "/login", "login", "signin", "/shop/en/signin"},
		{"http://web/v2", "Location", "http://web/v2/a/login?x=1", "a/login", "b", "http://shop.example/shop/en/b?x=1"},
		{"http://web", "Location", "/en/a", "/a", "/b", "/shop/en/en/b"},
		{"http://web", "Set-Cookie", "id=1; Path=/", "id", "own_id", "own_id=1; Path=/shop/en"},
		{"http://web", "Refresh", "5; url=/login", "login", "signin", "5; url=/shop/en/signin"},

		// These are the caller's own values.
		{"http://web", "Location", "/login", "/en/login", "/signin", "/shop/en/signin"},
		{"http://web", "Location", "/login", "/en/login", "/english", "/shop/en/english"},
		{"http://web", "Location", "/en/a", "/en/en/a", "/en/b", "/shop/en/en/b"},
	} {
		proxy := newProxy(c.target, sendingHeader(c.name, c.sent))
		mapBack := proxy.ModifyResponse
		proxy.ModifyResponse = func(res *http.Response) error {
			err := mapBack(res)
			res.Header.Set(c.name, strings.Replace(res.Header.Get(c.name), c.old, c.edit, 1))
			return err
		}
		assert.Equal(t, c.want, headerOf(rewritehttp.Mount("/shop", rewritehttp.Mount("/en", proxy)), read(t, "GET /shop/en/cart"), c.name), c)
	}
}

func TestARedirectThatAnOuterRuleWouldLeadElsewhereGets502(t *testing.T) {
	adding, shortLink := rewrite.AddPathPrefix("/store"), rewrite.RewriteURL("/go/{id}", "/store/{id}")
	for _, c := range []struct {
		outer          rewrite.Action
		location, want string
	}{
		{adding, "http://web/login", "502"},
		{adding, "http://web/store/login", "302 http://shop.example/login"},
		{adding, "//web/login#top", "502"},
		{adding, "/login", "302 /login"},
		{adding, "https://pay.example/login", "302 https://pay.example/login"},
		{shortLink, "http://web/login", "302 http://shop.example/login"},
	} {
		proxy := newProxy("http://web", http.RedirectHandler(c.location, http.StatusFound).ServeHTTP)
		once := rewritehttp.Handler(nil, nil, proxy)
		for _, inner := range []http.Handler{once, rewritehttp.Handler(rules(rewrite.AddQuery("via", "edge")), nil, once)} {
			assert.Equal(t, c.want, outcome(rewritehttp.Handler(rules(c.outer), nil, inner), read(t, "GET /go/7")), c)
		}
	}
}

func TestTheQueryCanLeadARedirectElsewhere(t *testing.T) {
	outer := rules(rewrite.RewritePathTemplate("/go/{id}", "/store/{id}"), rewrite.RewriteURL("/login?next={page}", "/other/{page}"))
	for location, want := range map[string]string{
		"http://web/login?next=cart#top": "502",
		"http://web/login#?next=cart":    "302 http://shop.example/login#?next=cart",
	} {
		proxy := newProxy("http://web", http.RedirectHandler(location, http.StatusFound).ServeHTTP)
		assert.Equal(t, want, outcome(rewritehttp.Handler(outer, nil, rewritehttp.Handler(nil, nil, proxy)), read(t, "GET /go/7")))
	}
}
