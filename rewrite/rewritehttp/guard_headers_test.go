package rewritehttp_test

// What guards do about headers: those that lead to another path, WebDAV's, and those for caches.

import (
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func admitAll(next http.Handler) http.Handler { return next }

// guardsOfAdmin check /admin, and leave /static/ open.
func guardsOfAdmin(next http.Handler, check middleware) []http.Handler {
	return []http.Handler{rewritehttp.Guard(next, check, "/admin"), rewritehttp.GuardExcept(next, check, "/static/")}
}

func TestAnOpenRequestLosesTheHeadersThatLeadElsewhere(t *testing.T) {
	var got http.Header
	inner := http.NewServeMux()
	inner.HandleFunc("/static/", func(_ http.ResponseWriter, r *http.Request) { got = r.Header })
	for _, h := range guardsOfAdmin(inner, func(http.Handler) http.Handler { return http.NotFoundHandler() }) {
		for _, name := range []string{"SCRIPT_NAME", "Script-Name", "X-Script-Name", "x.script_NAME", "X-Original-Url", "X_rewrite_url"} {
			r := read(t, "GET /static/admin")
			r.Header = http.Header{name: {"/static"}, "Accept": {"*/*"}}
			h.ServeHTTP(httptest.NewRecorder(), r)
			assert.Equal(t, http.Header{"Accept": {"*/*"}}, got, name)
			assert.Contains(t, r.Header, name, "the caller's request must not change")
			assert.Equal(t, "/static/", r.Pattern, name)
		}
	}
}

func TestGuardKnowsTheMountsInsideIt(t *testing.T) {
	app := http.NotFoundHandler()
	around := func(next http.Handler) guardFunc {
		return func(noting http.Handler, check middleware, prefixes ...string) http.Handler {
			return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				noting.ServeHTTP(nil, r)
				rewritehttp.Guard(next, check, prefixes...).ServeHTTP(httptest.NewRecorder(), r)
			})
		}
	}
	mount := rewritehttp.Mount("/app/", app)
	assertChecks(t, around(mount), "/admin", "/admin /app/admin /%61pp/Admin/k /app//admin /app/;x/admin", "/app /app/docs/admin /apple/admin")
	assertChecks(t, around(mount), "/app/admin", "/app/admin /app/app/admin", "/app/cart")
	assertChecks(t, around(rewritehttp.Mount("/v1", mount)), "/admin", "/v1/admin /v1/app/admin /v1//app/admin", "/v1/app/docs/admin /app/admin")
	assertChecks(t, around(rewritehttp.Mount("/café;v=1", app)), "/admin", "/caf%C3%A9;v=1/admin /caf%c3%a9;v=1/admin", "/caf%C3%A9;v=1/menu")
	assertChecks(t, around(rewritehttp.Mount("", mount)), "/admin", "/admin /app/admin", "/app/cart")
	assertChecks(t, around(rewritehttp.Guard(mount, admitAll, "/other")), "/admin", "/app/admin", "/app/cart")
	assertChecks(t, around(mount), "/admin", "/app/%2Fx/admin", "")

	resolving := &rewrite.Input{MergeSlashes: true, DotSegments: rewrite.ResolveDotSegments}
	nested := rewritehttp.Mount("/v1/x", rewritehttp.Public(mount))
	for _, h := range []http.Handler{rewritehttp.Handler(nil, resolving, nested), rewritehttp.Middleware(nil, rewrite.AfterLocation, resolving, nested)} {
		assertChecks(t, around(h), "/files/private", "/v1/x/app/files/private /./v1//x/./app/files/private", "/v1/x/app/files /v1 /v1/y/app/files/private")
	}
}

// withMethod returns a guard whose requests have another method and the given values of Destination.
func withMethod(guard guardFunc, method string, destinations ...string) guardFunc {
	return func(next http.Handler, check middleware, paths ...string) http.Handler {
		h := guard(next, check, paths...)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Method, r.Header["Destination"] = method, destinations
			h.ServeHTTP(w, r)
		})
	}
}

func TestGuardChecksWhatActsOnAFolderAboveAPrefix(t *testing.T) {
	const above = "/ /dav /dav/files /dav/files/ /DAV/Files// /dav;x/files;y /dav/files./. /dav/files%20 /dav%5Cfiles //x/dav /dav/%2566iles /dav;a%2Fb /;a%2Fb/dav/"
	const beside = "/dav/files/pub /dav/files/my%20notes /dav/filesystem /dav/file /orders/7;v=1 /files /tags/100%25 /dav/files/pub/a%5Cb"
	for _, method := range []string{"DELETE", "PROPFIND", "COPY", "LOCK", "get"} {
		assertChecks(t, withMethod(rewritehttp.Guard, method), "/dav/files/private", above, beside)
	}
	for _, method := range []string{"GET", "HEAD", "POST", "PUT", "PATCH", "OPTIONS"} {
		assertChecks(t, withMethod(rewritehttp.Guard, method), "/dav/files/private", "", "/ /dav /dav/files/ "+beside)
	}
	refuse := func(http.Handler) http.Handler { return http.NotFoundHandler() }
	mounted := rewritehttp.Guard(rewritehttp.Mount("/dav", showURI), refuse, "/files/private")
	for target, want := range map[string]int{"/dav/": 404, "/dav/files": 404, "/dav/files/pub": 200} {
		w := httptest.NewRecorder()
		mounted.ServeHTTP(w, read(t, "DELETE "+target))
		assert.Equal(t, want, w.Code, target)
	}
}

func TestGuardExceptOpensAFolderAloneOnlyForMethodsThatStayThere(t *testing.T) {
	const open = "/{$} /files /files/{$} /files/pub/ /dav /dav/a /session"
	assertChecks(t, withMethod(rewritehttp.GuardExcept, "DELETE"), open, "/ /files /files/ /dav", "/files/pub/ /files/pub/a /dav/a /session")
	assertChecks(t, withMethod(rewritehttp.GuardExcept, "POST"), open, "", "/ /files/")
}

func TestGuardsSeeTheDestination(t *testing.T) {
	assertChecks(t, withMethod(rewritehttp.Guard, "COPY", "/pub/b"), "/private", "/pub/a", "")
	assertChecks(t, withMethod(rewritehttp.Guard, "POST", ""), "/private", "/pub/a", "")
	for _, open := range []string{"/pub/b", "http://shop.example/pub/b?x", "https://shop.example:8443/pub/a%20b/"} {
		assertChecks(t, withMethod(rewritehttp.GuardExcept, "MOVE", open), "/pub/ /static/", "/static/a /private/a", "/pub/a")
	}
	for _, other := range []string{
		"", "b", "/private/b", "http://shop.example/private/b", "/pub", "/%70ub/b", "/pub/../b", "/pub/..%2Fb", "/pub/..;/b", "/pub/%2e%2e/b",
		`/pub/..\b`, "/pub/%zz", "//shop.example/pub/b", "http://shop.example?/pub/b", "x:/private", "x:pub/b", "*", "/pub/b#/../../b",
	} {
		assertChecks(t, withMethod(rewritehttp.GuardExcept, "MOVE", other), "/pub/", "/pub/a", "")
		assertChecks(t, withMethod(rewritehttp.GuardExcept, "MOVE", "/pub/b", other), "/pub/", "/pub/a", "")
	}
}

func TestAGuardedResponseIsPrivate(t *testing.T) {
	const control = "Cache-Control"
	for _, c := range []struct{ set, want http.Header }{
		{http.Header{}, http.Header{control: {"private"}}},
		{http.Header{control: {"max-age=60,\tPUBLIC ,", "no-transform, x-public"}}, http.Header{control: {"private, max-age=60, no-transform, x-public"}}},
		{http.Header{control: {`private="A, B", no-cache="C, public", private`}}, http.Header{control: {`private, no-cache="C, public"`}}},
		{http.Header{control: {`x="a, public`}}, http.Header{control: {`private, x="a`}}},
		{http.Header{"cache-control": {"public, no-store"}}, http.Header{control: {"private, no-store"}}},
		{
			http.Header{"X-Accel-Expires": {"60"}, "Edge-Control": {"max-age=60"}, "Cdn-Cache-Control": {"public"}, "Etag": {`"1"`}},
			http.Header{control: {"private"}, "Etag": {`"1"`}},
		},
		{http.Header{"Surrogate-Control": {"max-age=60"}}, http.Header{control: {"private"}, "Surrogate-Control": {"no-store"}}},
		{
			http.Header{"Surrogate-Control": {`max-age=60, content="ESI/1.0"`}},
			http.Header{control: {"private"}, "Surrogate-Control": {`no-store, content="ESI/1.0"`}},
		},
	} {
		app := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { maps.Copy(w.Header(), c.set) })
		for _, h := range guardsOfAdmin(guardsOfAdmin(app, admitAll)[0], admitAll) { // the second guard changes nothing more
			for target, want := range map[string]http.Header{"/admin": c.want, "/static/a": c.set} {
				w := httptest.NewRecorder()
				h.ServeHTTP(w, read(t, "GET "+target))
				assert.Equal(t, want, w.Result().Header, target)
			}
		}
	}
}

func TestAGuardedResponseIsPrivateHoweverItIsSent(t *testing.T) {
	for name, send := range map[string]func(http.ResponseWriter){
		"a status": func(w http.ResponseWriter) { w.WriteHeader(http.StatusNotModified) },
		"a hint":   func(w http.ResponseWriter) { w.WriteHeader(http.StatusEarlyHints) },
		"a body":   func(w http.ResponseWriter) { io.WriteString(w, "a") },
		"a copy":   func(w http.ResponseWriter) { w.(io.ReaderFrom).ReadFrom(strings.NewReader("a")) },
		"a flush":  func(w http.ResponseWriter) { w.(http.Flusher).Flush() },
		"an error": func(w http.ResponseWriter) { http.NotFound(w, nil) },
		"an empty copy": func(w http.ResponseWriter) {
			w.(io.ReaderFrom).ReadFrom(strings.NewReader(""))
			w.Header().Set("Cache-Control", "public")
		},
	} {
		w := httptest.NewRecorder()
		rewritehttp.GuardExcept(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Cache-Control", "public")
			send(w)
		}), admitAll).ServeHTTP(w, read(t, "GET /"))
		assert.Equal(t, []string{"private"}, w.Result().Header["Cache-Control"], name)
	}
}
