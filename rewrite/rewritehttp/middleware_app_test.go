package rewritehttp_test

// An application in the same process behind Middleware.

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/internal/test/tempdir"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func mountAt(prefix string, app http.Handler) http.Handler {
	return mounttest.Mount(rewrite.TrimPathPrefix(prefix), app)
}

func responseHeader(h http.Handler, r *http.Request) http.Header {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Result().Header
}

func TestMountChangesOnlyURLs(t *testing.T) {
	mux := http.NewServeMux()
	for path, handler := range mounttest.Handlers() {
		mux.Handle(path, handler)
	}
	mux.HandleFunc("GET /users/{id}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, "user", r.PathValue("id"), r.Pattern)
	})
	mux.Handle("/docs/", http.NotFoundHandler())
	mux.Handle("/files/", http.StripPrefix("/files", http.FileServer(http.Dir(mounttest.Folder(t)))))
	mounttest.Compare(t, mux)
}

func TestMountNeverTurnsHTTPSIntoHTTP(t *testing.T) {
	hostOf := func(host string) func(*http.Request) { return func(r *http.Request) { r.Host = host } }
	for _, c := range []struct {
		name           string
		prepare        func(*http.Request)
		location, want string
	}{
		{"plain listener", hostOf("shop.example"), "https://shop.example/a", "https://shop.example/api/a"},
		{"capitals", hostOf("shop.example"), "HTTPS://shop.example:443/a", "HTTPS://shop.example/api/a"},
		{"http stays", hostOf("shop.example"), "http://shop.example/a", "http://shop.example/api/a"},
		{"balancer's port", hostOf("shop.example:8443"), "https://shop.example:8443/a", "https://shop.example:8443/api/a"},
		{"port 443", hostOf("shop.example:443"), "https://shop.example/a", "https://shop.example:443/api/a"},
		{"port 80", hostOf("shop.example:80"), "https://shop.example/a", "https://shop.example/api/a"},
		{"upgrade", func(r *http.Request) { r.TLS = new(tls.ConnectionState) }, "http://shop.example/a", "https://shop.example/api/a"},
		{"forwarded scheme", func(r *http.Request) { r.URL.Scheme = "https" }, "https://shop.example/a", "https://shop.example/api/a"},
		{
			"absolute form", func(r *http.Request) { *r = *read(t, "GET https://shop.example/api/x") },
			"https://shop.example/a", "https://shop.example/api/a",
		},
	} {
		r := read(t, "GET /api/x")
		c.prepare(r)
		header := responseHeader(mountAt("/api", http.RedirectHandler(c.location, http.StatusFound)), r)
		assert.Equal(t, c.want, header.Get("Location"), c.name)
	}

	renamed := mounttest.Mount(rewrite.SetHost("app.internal"), http.RedirectHandler("https://app.internal/a", http.StatusFound))
	r := read(t, "GET /x")
	r.Host = "shop.example:8443"
	assert.Equal(t, "https://shop.example:8443/a", responseHeader(renamed, r).Get("Location"))
}

func TestChangeKeepsHTTPSUnlessARuleHasSetIt(t *testing.T) {
	trim := rewrite.TrimPathPrefix("/api")
	for want, p := range map[string]*rewrite.Program{
		"https://shop.example/api/a": rules(trim),
		"http://shop.example/api/a":  rules(trim, rewrite.SetScheme("https")),
	} {
		change, err := rewritehttp.Rewrite(p, rewrite.AfterLocation, nil, read(t, "GET /api/x"))
		require.NoError(t, err)
		location, _ := change.Inverse().Location("https://shop.example/a")
		assert.Equal(t, want, location)
	}
}

func TestMountMapsForAHandlerThatChangesItsPath(t *testing.T) {
	app := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path += "/"
		http.Redirect(w, r, r.URL.String(), http.StatusFound)
	})
	for _, action := range []rewrite.Action{
		rewrite.TrimPathPrefix("/api"), rewrite.ReplacePathPrefix("/api", "/v2"), rewrite.RewriteURL("/{a}/{rest...}", "/x/{a}/{rest}"),
	} {
		assert.Equal(t, "/api/docs/", responseHeader(mounttest.Mount(action, app), read(t, "GET /api/docs")).Get("Location"), action)
	}
}

func TestMiddlewareRemovesOnlyItsOwnUploads(t *testing.T) {
	folder := t.TempDir()
	tempdir.Set(t, folder)
	files := func() int {
		list, err := os.ReadDir(folder)
		require.NoError(t, err)
		return len(list)
	}
	upload := func() *http.Request {
		r := read(t, "POST /outer/api/upload")
		mounttest.Upload(r)
		return r
	}
	parse := func(_ http.ResponseWriter, r *http.Request) {
		require.NoError(t, r.ParseMultipartForm(mounttest.MaxMemory))
		require.Equal(t, 1, files())
	}
	wrap := func(app http.HandlerFunc) http.Handler { return http.StripPrefix("/outer", mountAt("/api", app)) }

	responseHeader(wrap(parse), upload())
	assert.Zero(t, files(), "behind another copy")

	abort := func(w http.ResponseWriter, r *http.Request) {
		parse(w, r)
		panic(http.ErrAbortHandler)
	}
	assert.Panics(t, func() { responseHeader(wrap(abort), upload()) })
	assert.Zero(t, files(), "after a panic")

	parsed := upload()
	parse(nil, parsed)
	responseHeader(wrap(parse), parsed)
	assert.Equal(t, 1, files(), "the caller's form")
}

func TestOuterMuxKeepsItsPattern(t *testing.T) {
	inner, outer := http.NewServeMux(), http.NewServeMux()
	inner.HandleFunc("GET /u/{id}", func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Id", r.PathValue("id")) })
	outer.Handle("/{mount}/", mountAt("/api", inner))
	r := read(t, "GET /api/u/7")
	assert.Equal(t, "7", responseHeader(outer, r).Get("Id"))
	assert.Equal(t, "/{mount}/", r.Pattern)
	assert.Equal(t, "api", r.PathValue("mount"))
}
