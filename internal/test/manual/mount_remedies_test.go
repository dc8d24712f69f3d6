package manual_test

// The symptoms of mounts in Troubleshooting. Each test shows a symptom, and then its remedy. The rows
// about chi are tested in examples/routers.

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestRemedyForTheClientsOwnPaths(t *testing.T) {
	login := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Location", r.FormValue("next")) })
	app := http.NewServeMux()
	app.Handle("GET /login", login)
	app.Handle("POST /login", rewritehttp.Public(login))
	for _, next := range []string{"/app/cart", "/other"} {
		assert.Equal(t, "/app"+next, follow(mountHandler(app), "/app/login?next="+next))
		w := httptest.NewRecorder()
		mountHandler(app).ServeHTTP(w, httptest.NewRequest("POST", "/app/login?next="+next, nil))
		assert.Equal(t, next, w.Header().Get("Location"))
	}
}

// This one is in the caller's checklist in SECURITY.md.
func TestRemedyForARuleThatMissesADoubleSlash(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/app")}, {Action: rewrite.ReplacePathPrefix("/admin", "/moved")},
	}, nil)
	app := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.URL.Path) })
	assert.Equal(t, "/admin", get(rewritehttp.Handler(program, nil, app), "/app//admin").Body.String())
	assert.Equal(t, "/moved", get(rewritehttp.Handler(program, &rewrite.Input{MergeSlashes: true}, app), "/app//admin").Body.String())
}

func TestRemedyForFurtherHeaders(t *testing.T) {
	for name, format := range map[string]string{"HX-Push-Url": "%s/login", "Link": "<%s/2>; rel=help"} {
		app := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set(name, fmt.Sprintf(format, "")) })
		assert.Equal(t, fmt.Sprintf(format, ""), get(rewritehttp.Mount("/app", app), "/app/").Header().Get(name))
		assert.Equal(t, fmt.Sprintf(format, "/app"), get(rewritehttp.Mount("/app", app, name), "/app/").Header().Get(name))
	}
}

func behindRedirects(t *testing.T, next http.Handler, rules ...redirect.Rule) http.Handler {
	list, err := redirect.Compile(rules, nil)
	require.NoError(t, err)
	return redirecthttp.Handler(list, nil, next)
}

func TestRemedyForAnotherHostName(t *testing.T) {
	rule := redirect.Rule{Path: "^/.*", To: "http://www.shop.example$0"}
	assert.Equal(t, "http://www.shop.example/cart", follow(mountHandler(behindRedirects(t, application(), rule)), "/app/cart"))
	assert.Equal(t, "http://www.shop.example/app/cart", follow(behindRedirects(t, mountHandler(application()), rule), "/app/cart"))
}

// These are in the comments of SetUpstream and ModifyResponse.
func TestRemediesForAProxyWithSetURL(t *testing.T) {
	backend := httptest.NewServer(application())
	defer backend.Close()
	proxy := &httputil.ReverseProxy{Rewrite: func(pr *httputil.ProxyRequest) {
		pr.SetURL(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})
	}}
	mapped := func(origin string) string { return follow(mountHandler(proxy), "/app/to?url="+origin+"/login") }
	assert.Equal(t, backend.URL+"/login", mapped(backend.URL))
	proxy.ModifyResponse = rewritehttp.ModifyResponse(nil)
	assert.Equal(t, "http://example.com/app/login", mapped(backend.URL))

	assert.Equal(t, "http://example.com/login", mapped("http://example.com"))
	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request, "example.com")
	})
	assert.Equal(t, "http://example.com/app/login", mapped("http://example.com"))
}

func TestRemedyForAMiddlewareThatEditsTheHost(t *testing.T) {
	editing := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Host = "shop.example"
			next.ServeHTTP(w, r)
		})
	}
	const target, want = "/app/to?url=http://shop.example/login", "http://shop.example/app/login"
	assert.Equal(t, "http://shop.example/login", follow(mountHandler(editing(application())), target))
	assert.Equal(t, want, follow(editing(behindRedirects(t, mountHandler(application()))), target))

	byHand := mounttest.Mount(rewrite.TrimPathPrefix("/app"), application())
	assert.Equal(t, "http://example.com/app/login", follow(behindRedirects(t, editing(byHand)), target))
	assert.Equal(t, want, follow(editing(behindRedirects(t, byHand)), target))
}

func TestRemediesForAnEmptyHost(t *testing.T) {
	router := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Location", r.URL.String()+"/") })
	settingScheme := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.URL.Scheme = "https"
			next.ServeHTTP(w, r)
		})
	}
	assert.Equal(t, "https:///docs/", follow(settingScheme(router), "/docs"))
	assert.Equal(t, "https://example.com/docs/", follow(settingScheme(rewritehttp.Handler(nil, nil, router)), "/docs"))
	assert.Equal(t, "/docs/", follow(rewritehttp.TrustHTTPS(router, func(*http.Request) bool { return true }), "/docs"))
}

func TestRemediesForARuleThatRemovesFinalSlashes(t *testing.T) {
	app, rule := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), redirect.Rule{Path: "^(/.+)/$", To: "$1"}
	looping := behindRedirects(t, mountHandler(app), rule)
	assert.Equal(t, "/app", follow(looping, "/app/"))
	assert.Equal(t, "/app/", follow(looping, "/app"))

	mux := http.NewServeMux()
	handler := rewritehttp.Handler(rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/app")}}, nil), nil, app)
	mux.Handle("/app", handler)
	mux.Handle("/app/", handler)
	assert.Equal(t, http.StatusOK, get(behindRedirects(t, mux, rule), "/app").Code)

	rule.Unless = []string{"^/app/$"}
	assert.Equal(t, http.StatusOK, get(behindRedirects(t, mountHandler(app), rule), "/app/").Code)
}

func TestRemedyForAConnectionThatStaysOpen(t *testing.T) {
	app := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, err := io.ReadAll(r.Body)
		if err != nil {
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		}
	})
	closes := func(h http.Handler) bool {
		server := httptest.NewServer(h)
		defer server.Close()
		res, err := server.Client().Post(server.URL+"/app/", "text/plain", strings.NewReader("too long"))
		require.NoError(t, err)
		defer res.Body.Close()
		assert.Equal(t, http.StatusRequestEntityTooLarge, res.StatusCode)
		return res.Close
	}
	assert.False(t, closes(mountHandler(http.MaxBytesHandler(app, 1))))
	assert.True(t, closes(http.MaxBytesHandler(mountHandler(app), 1)))
}
