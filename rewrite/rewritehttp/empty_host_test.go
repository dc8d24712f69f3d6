package rewritehttp_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestMountFillsInAnEmptyHost(t *testing.T) {
	app := pointTo("https:///other.example/?a=1")
	mount := func(next http.Handler) http.Handler { return rewritehttp.Mount("/a", next) }
	irreversibly := func(next http.Handler) http.Handler {
		return rewritehttp.Handler(rules(rewrite.SetHost("internal"), rewrite.SetPath("/a/x")), nil, next)
	}
	exempting := proxyThrough("http://web", app)
	exempting.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request).Without(rewrite.MapLocation)
	})
	for name, c := range map[string]struct {
		handler http.Handler
		prefix  string
	}{
		"a mount":                      {mount(app), "/a"},
		"two mounts":                   {mount(mount(app)), "/a/a"},
		"no rules":                     {rewritehttp.Handler(nil, nil, app), ""},
		"Public":                       {mount(mount(rewritehttp.Public(app))), ""},
		"an irreversible rule":         {irreversibly(app), ""},
		"an irreversible rule inside":  {mount(irreversibly(app)), "/a"},
		"an irreversible rule outside": {irreversibly(mount(app)), "/a"},
		"a writer outside":             {mountAt("/a", mount(app)), "/a/a"},
		"a proxy with a base path":     {mount(proxyThrough("http://web/base", app)), "/a"},
		"ModifyResponse":               {mount(modifying(proxyThrough("http://web", app))), "/a"},
		"ModifyResponse in Public":     {mount(rewritehttp.Public(modifying(proxyThrough("http://web", app)))), ""},
		"another host outside":         {behindRules(mount(app), rewrite.SetHost("internal")), "/a"},
		"a writer inside":              {mount(mountAt("/a", app)), "/a/a"},
		"Without":                      {mount(mount(exempting)), ""},
	} {
		r := read(t, "GET /a/a/x")
		r.URL.Scheme = "https"
		r.Header.Set("Referer", "https:///other.example/?a=1")
		assert.Equal(t, "https://shop.example"+c.prefix+"/other.example/?a=1", responseHeader(c.handler, r).Get("Location"), name)
	}
}

func TestOnlyAnEmptyHostIsFilledIn(t *testing.T) {
	for _, c := range []struct{ header, value, want string }{
		{"Location", "http:///x", "http://shop.example/a/x"},
		{"Location", "HTTPS:////other.example", "HTTPS://shop.example/a//other.example"},
		{"Location", "https://?q", "https://shop.example/a/?q"},
		{"Location", "https:///x\x01", ""},
		{"Location", "file:///x", "file:///x"},
		{"Location", "//other.example/?to=https:///x", "//other.example/?to=https:///x"},
		{"Refresh", "5; url=https:///x", "5; url=https://shop.example/a/x"},
		{"Link", "</1>; rel=prev, <https:///3>; rel=next", "</a/1>; rel=prev, <https://shop.example/a/3>; rel=next"},
	} {
		app := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			assert.Empty(t, r.URL.Host, "a proxy might dial it")
			w.Header().Set(c.header, c.value)
		})
		assert.Equal(t, c.want, responseHeader(rewritehttp.Mount("/a", app, "Link"), read(t, "GET /a/x")).Get(c.header))
	}
}
