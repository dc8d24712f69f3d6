package rewritehttp_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestHandlerRunsBothHooksBeforeTheBackend(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Hook: rewrite.Forward, Action: rewrite.AddQuery("forward", "1")},
		{Action: rewrite.TrimPathPrefix("/b")},
		{Action: rewrite.AddQuery("q", "1")},
		{Hook: rewrite.BeforeLocation, Action: rewrite.TrimPathPrefix("/a")},
	}, nil)
	assert.Equal(t, `/x?q=1 in "/a/b"`, outcome(rewritehttp.Handler(program, nil, showURI), read(t, "GET /a/b/x")))
	assert.Equal(t, "/a/b/login", responseHeader(rewritehttp.Handler(program, nil, pointTo("/login")), read(t, "GET /a/b/x")).Get("Location"))
	assert.Equal(t, "400", outcome(rewritehttp.Handler(program, nil, showURI), read(t, "GET /a/../x")))

	merging := rewritehttp.Handler(nil, &rewrite.Input{MergeSlashes: true}, showURI)
	assert.Equal(t, `/a/x in ""`, outcome(merging, read(t, "GET /a//x")))
	refusing := rewritehttp.Handler(rules(rewrite.RewritePath(`^/a-(.*)`, "/b/$1")), nil, showURI)
	assert.Equal(t, "400", outcome(refusing, read(t, "GET /a-..")))
}

func TestHandlerMapsFurtherHeaders(t *testing.T) {
	app := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("HX-Redirect", "/login")
		w.Header().Set("Link", "</a.css>; rel=preload")
	})
	for _, h := range []http.Handler{
		rewritehttp.Mount("/app", app, "hx-redirect", "Link"),
		rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/app")), nil, app, "hx-redirect", "Link"),
	} {
		want := http.Header{"Hx-Redirect": {"/app/login"}, "Link": {"</app/a.css>; rel=preload"}}
		assert.Equal(t, want, responseHeader(h, read(t, "GET /app/x")))
	}
}

func TestHandlerHidesTheClientsForwardedPrefix(t *testing.T) {
	for _, name := range []string{"X-Forwarded-Prefix", "X_forwarded_prefix", "x.forwarded-PREFIX"} {
		r := read(t, "GET /app/x")
		r.Header = http.Header{name: {"/forged"}, "X-Forwarded-Proto": {"https"}}
		var seen http.Header
		outcome(rewritehttp.Mount("/app", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { seen = r.Header })), r)
		assert.Equal(t, http.Header{"X-Forwarded-Proto": {"https"}}, seen)
		assert.Equal(t, []string{"/forged"}, r.Header[name])
		assert.Equal(t, "/app/x", r.RequestURI)
	}
}

func TestHandlerUndoesOnlyItsOwnRewrite(t *testing.T) {
	app, mount := pointTo("/login"), rewritehttp.Mount
	editing := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path, r.URL.Scheme, r.URL.Host, r.Host = "/en"+r.URL.Path, "http", "other.example", "other.example"
		app(w, r)
	})
	mappingItself := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path = "/en" + r.URL.Path
		app(w, r)
		rewritehttp.MapHeader(w.Header(), func() rewrite.Inverse { return rewritehttp.Inverse(r) })
	})
	for name, c := range map[string]struct {
		handler http.Handler
		want    string
	}{
		"two":                          {mount("/api", mount("/v1", app)), "/api/v1/login"},
		"three":                        {mount("/api", mount("/v1", mount("/api", app))), "/api/v1/api/login"},
		"path like the prefixes":       {mount("/api", mount("/v1", pointTo("/api/v1/a"))), "/api/v1/api/v1/a"},
		"another writer between":       {mount("/api", http.TimeoutHandler(mount("/v1", app), time.Minute, "")), "/api/v1/login"},
		"Middleware and writer around": {mountAt("/api", mount("/v1", app)), "/api/v1/login"},
		"Middleware and writer inside": {mount("/api", mountAt("/v1", app)), "/api/v1/login"},
		"both":                         {mountAt("/api", mount("/v1", mountAt("/api", app))), "/api/v1/api/login"},
		"a rule around":                {behindRules(mount("/app", app), rewrite.ReplacePathPrefix("/api", "/app/posts")), "/app/login"},
		"an irreversible rule around":  {behindRules(mount("/app", app), rewrite.SetPath("/app/a")), "/app/login"},
		"an irreversible rule inside":  {mount("/api", mounttest.Mount(rewrite.SetPath("/a"), app)), "/api/login"},
		"an inner rule undoes it":      {mount("/api", mounttest.Mount(rewrite.AddPathPrefix("/api"), pointTo("/api/a"))), "/api/a"},
		"StripPrefix inside":           {mount("/api", http.StripPrefix("/v1", app)), "/api/login"},
		"a handler that edits its URL": {mount("/api", editing), "/api/login"},
		"a handler that maps back":     {mount("/api", mount("/v1", mappingItself)), "/api/v1/login"},
	} {
		header := responseHeader(c.handler, read(t, "GET /api/v1/api/cart"))
		assert.Equal(t, c.want, header.Get("Location"), name)
		assert.Equal(t, []string{"id=1; Path=" + c.want}, header["Set-Cookie"], name)
	}
}

func TestRedirectBackToTheReferer(t *testing.T) {
	back := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Location", r.Referer()) })
	mount, proxy := rewritehttp.Mount, modifying(proxyThrough("http://web", back))
	const origin = "http://shop.example"
	for name, c := range map[string]struct {
		handler       http.Handler
		referer, want string
	}{
		"below the prefix":                  {mount("/api", back), "/api/cart?a=1", "/api/cart?a=1"},
		"in another spelling":               {mount("/api", back), "/%61pi/cart", "/%61pi/cart"},
		"the prefix itself":                 {mount("/api", back), "/api", "/api"},
		"outside the prefix":                {mount("/api", back), "/apis", "/api/apis"},
		"another Location":                  {mount("/api", pointTo(origin+"/api/a")), "/api/cart", "/api/api/a"},
		"two mounts":                        {mount("/api", mount("/v1", back)), "/api/v1/cart", "/api/v1/cart"},
		"inside a Middleware":               {mountAt("/api", mount("/v1", back)), "/api/v1/cart", "/api/v1/cart"},
		"around a Middleware":               {mount("/api", mountAt("/v1", back)), "/api/v1/cart", "/api/v1/cart"},
		"a proxy":                           {mount("/api", mount("/v1", proxy)), "/api/v1/cart", "/api/v1/cart"},
		"no prefix was removed":             {rewritehttp.Handler(rules(rewrite.AddPathPrefix("/docs")), nil, back), "/docs/", "/"},
		"only a Middleware":                 {mountAt("/api", back), "/api/cart", "/api/cart"},
		"a sibling below the first segment": {mount("/api/v1", back), "/api/v2/cart", "/api/v2/cart"},
	} {
		r := read(t, "POST /api/v1/add")
		r.Header.Set("Referer", origin+c.referer)
		assert.Equal(t, origin+c.want, responseHeader(c.handler, r).Get("Location"), name)
	}
}

// The race detector fails this test if mapping back reads the request.
func TestHandlerThatOutlivesItsTimeoutMayChangeItsRequest(t *testing.T) {
	ctx, timeOut := context.WithCancel(t.Context())
	release, ended := make(chan struct{}), make(chan struct{})
	late := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(ended)
		timeOut()
		r.Header.Set("Referer", "/late")
		r.URL.Path = "/late"
		modifying(proxyThrough("https://web:8443/base", pointTo("/base/a"))).ServeHTTP(w, r)
		<-release
	})
	app := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "id=1; Path=/")
		http.TimeoutHandler(late, time.Minute, "").ServeHTTP(w, r)
	})
	header := responseHeader(rewritehttp.Mount("/app", app), read(t, "GET /app/x").WithContext(ctx))
	close(release)
	<-ended
	assert.Equal(t, "id=1; Path=/app", header.Get("Set-Cookie"))
}

func TestContextOfAMountedRequestPrintsNoHeaders(t *testing.T) {
	r := read(t, "GET /app/x")
	r.Header.Set("Referer", "secret")
	printing := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Context()) })
	assert.Equal(t, "context.Background.WithValue(rewritehttp)", outcome(rewritehttp.Mount("/app", printing), r))
}

func TestANilHandlerPanicsAtOnce(t *testing.T) {
	for _, next := range []http.Handler{nil, http.HandlerFunc(nil), (*http.ServeMux)(nil)} {
		assert.Panics(t, func() { rewritehttp.Handler(nil, nil, next) })
		assert.Panics(t, func() { rewritehttp.Middleware(nil, rewrite.AfterLocation, nil, next) })
		assert.Panics(t, func() { rewritehttp.Mount("/app", next) })
	}
}
