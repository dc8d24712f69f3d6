package rewritehttp_test

// Locations that have the client's prefix already.

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func redirectingTo(location string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Location", location) })
}

func TestALocationWithAnEditedOriginKeepsOnePrefix(t *testing.T) {
	for _, c := range []struct{ sent, old, new, want string }{
		{"http://web/login", "http://", "https://", "https://shop.example/shop/login"},
		{"http://web/login?a=//b", "http://shop.example", "", "/shop/login?a=//b"},
		{"/login", "/", "https://shop.example/", "https://shop.example/shop/login"},
		{"https://sso.example/login", "https://sso.example", "", "/shop/login"}, // which the caller has made its own
	} {
		proxy := proxyThrough("http://web", redirectingTo(c.sent))
		proxy.ModifyResponse = func(res *http.Response) error {
			err := rewritehttp.ModifyResponse(nil)(res)
			res.Header.Set("Location", strings.Replace(res.Header.Get("Location"), c.old, c.new, 1))
			return err
		}
		h := rewritehttp.Mount("/shop", proxy)
		assert.Equal(t, c.want, responseHeader(h, read(t, "GET /shop/cart")).Get("Location"))
		assert.Equal(t, strings.Replace(c.want, "/shop/", "/eu/shop/", 1),
			responseHeader(rewritehttp.Mount("/eu", h), read(t, "GET /eu/shop/cart")).Get("Location"))
	}
}

func TestAWayBackMayHaveAnotherQueryOrAFragment(t *testing.T) {
	const page = "http://shop.example/desk/cases/7"
	for _, c := range []struct{ referer, sent, want string }{
		{page, page + "#notes", page + "#notes"},
		{page + "?tab=1", page + "?saved=1", page + "?saved=1"},
		{page + "?tab=1", page, page},
		{page, page + "/notes", "http://shop.example/desk/desk/cases/7/notes"},
		{page, "/desk/cases/7#notes", "/desk/desk/cases/7#notes"},
		{"/desk/cases/7", "/desk/cases/7#notes", "/desk/desk/cases/7#notes"},
		{"http://shop.example/login", "http://shop.example/login?a=1", "http://shop.example/desk/login?a=1"},
	} {
		for _, next := range []http.Handler{redirectingTo(c.sent), modifying(proxyThrough("http://web", redirectingTo(c.sent)))} {
			r := read(t, "POST /desk/save")
			r.Header.Set("Referer", c.referer)
			assert.Equal(t, c.want, responseHeader(rewritehttp.Mount("/desk", next), r).Get("Location"), c)
		}
	}
}

func TestEachLinkOfAListHasItsOwnMark(t *testing.T) {
	for sent, want := range map[string]string{
		"<http://web/a?page=2>; rel=next, </b>; rel=up": "<http://shop.example/shop/a?page=2>; rel=next, </shop/b>; rel=up",
		"<http://web/a>; rel=x, </shop/a>; rel=y":       "<http://shop.example/shop/a>; rel=x, </shop/shop/a>; rel=y",
	} {
		backend := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Link", sent) })
		h := rewritehttp.Mount("/shop", modifying(proxyThrough("http://web", backend)), "Link")
		assert.Equal(t, want, responseHeader(h, read(t, "GET /shop/cart")).Get("Link"))
	}
}

func TestAnOriginThatAMiddlewareAddsIsStillMapped(t *testing.T) {
	proxy := proxyThrough("http://web/v2", redirectingTo("/v2/p/8"))
	proxy.ModifyResponse = func(res *http.Response) error {
		err := rewritehttp.ModifyResponse(nil)(res)
		res.Header.Set("Location", "http://inner.test"+res.Header.Get("Location"))
		return err
	}
	h := rewritehttp.Handler(nil, nil, rewritehttp.Handler(rules(rewrite.SetHost("inner.test")), nil, proxy))
	assert.Equal(t, "http://shop.example/p/8", responseHeader(h, read(t, "GET /p/7")).Get("Location"))
}

func TestALinkThatHasLostItsOriginKeepsOnePrefix(t *testing.T) {
	proxy := proxyThrough("http://web", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Link", "<http://web/a>; rel=x") }))
	proxy.ModifyResponse = func(res *http.Response) error {
		err := rewritehttp.ModifyResponse(nil)(res)
		res.Header.Set("Link", strings.Replace(res.Header.Get("Link"), "http://shop.example", "", 1))
		return err
	}
	assert.Equal(t, "</shop/a>; rel=x", responseHeader(rewritehttp.Mount("/shop", proxy, "Link"), read(t, "GET /shop/cart")).Get("Link"))
}

func TestAHostThatAnEarlierProgramHasSetKeepsNoPathFromBeingMapped(t *testing.T) {
	paths := rules(
		rewrite.TrimPathPrefix("/shop"),
		rewrite.RewritePathTemplate("/items/{id}", "/p/{id}.html"),
		rewrite.RewriteURL("internal.example/pay", "pay.example/pay"),
	)
	for location, want := range map[string]string{
		"/login": "302 /shop/login",
		"/pay":   "302 /pay", // /shop/pay would lead to another host
	} {
		proxy := newProxy("http://web", http.RedirectHandler(location, http.StatusFound).ServeHTTP)
		inner := rewritehttp.Middleware(paths, rewrite.AfterLocation, nil, proxy)
		handler := rewritehttp.Handler(rules(rewrite.SetHost("internal.example")), nil, inner)
		assert.Equal(t, want, outcome(handler, read(t, "GET /shop/items/7")))
	}
}
