package manual_test

// The manual's section on mounting an application.

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func mountHandler(app http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/app/", rewritehttp.Mount("/app", app))
	return mux
}

func mountProcess(address string) (*http.ServeMux, *httputil.ReverseProxy) {
	mux, target := http.NewServeMux(), &url.URL{Scheme: "http", Host: address}
	proxy := rewritehttp.NewProxy(target)
	mux.Handle("/app/", rewritehttp.Mount("/app", proxy))
	return mux, proxy
}

// application returns a handler that expects to be at the root.
func application() http.Handler {
	app := http.NewServeMux()
	app.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "./login")
		w.WriteHeader(http.StatusFound)
	})
	app.HandleFunc("/cart", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "cart=1; Path=/")
		fmt.Fprint(w, r.URL)
	})
	app.HandleFunc("/by-url", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, r.URL.RequestURI(), http.StatusFound)
	})
	app.HandleFunc("/by-request-line", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, r.RequestURI, http.StatusFound)
	})
	app.HandleFunc("/to", func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Location", r.FormValue("url")) })
	app.HandleFunc("/proto", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header.Get("X-Forwarded-Proto")) })
	app.HandleFunc("/prefix", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, rewritehttp.Prefix(r)) })
	app.Handle("/docs/", http.NotFoundHandler())
	return app
}

// serving returns the URL of a server for h.
func serving(t *testing.T, h http.HandlerFunc) *url.URL {
	return started(httptest.NewTestServer(t, h))
}

func startApplication(t *testing.T) *url.URL { return serving(t, application().ServeHTTP) }

func get(h http.Handler, target string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
	return w
}

// follow returns where a browser goes after h has redirected it.
func follow(h http.Handler, target string) string {
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", target, nil)
	h.ServeHTTP(w, r)
	next, err := r.URL.Parse(w.Header().Get("Location"))
	if err != nil {
		log.Fatal(err)
	}
	return next.String()
}

func TestManualMountsAnApplication(t *testing.T) {
	backend := httptest.NewServer(application())
	defer backend.Close()
	proxying, _ := mountProcess(backend.Listener.Addr().String())
	for name, mount := range map[string]http.Handler{
		"in the same process": mountHandler(application()),
		"behind a proxy":      proxying,
	} {
		t.Run(name, func(t *testing.T) {
			cart := get(mount, "/app/cart?page=2")
			assert.Equal(t, "/cart?page=2", cart.Body.String())
			assert.Equal(t, "cart=1; Path=/app", cart.Header().Get("Set-Cookie"))
			assert.Equal(t, http.StatusNotFound, get(mount, "/cart").Code)
			assert.Equal(t, http.StatusBadRequest, get(mount, "/app/%2e%2e/cart").Code)
			assert.Equal(t, "/app/docs/", follow(mount, "/app/docs"))
			assert.Equal(t, "/app/?a=1", follow(mount, "/app?a=1"))
			assert.Equal(t, "/app/login", follow(mount, "/app/"))
			assert.Equal(t, "/app/by-url", follow(mount, "/app/by-url"))
			assert.Equal(t, "/app/by-request-line", follow(mount, "/app/by-request-line"))
			assert.Equal(t, "/app/other", follow(mount, "/app/to?url=/other"))
		})
	}
}

func TestManualMountsATenant(t *testing.T) {
	mux, app := http.NewServeMux(), application()
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.StripPathSegments(2)}}, nil)
	mux.Handle("/t/{tenant}/", rewritehttp.Handler(program, nil, app))
	assert.Empty(t, program.LintFor(rewrite.BeforeLocation, rewrite.AfterLocation))
	assert.Equal(t, "/t/acme", get(mux, "/t/acme/prefix").Body.String())
	assert.Equal(t, http.StatusTemporaryRedirect, get(mux, "/t/acme").Code)
	assert.Equal(t, http.StatusNotFound, get(rewritehttp.Handler(program, nil, http.NotFoundHandler()), "/t/acme").Code)
	assert.Equal(t, "/t/acme/docs/", follow(mux, "/t/acme/docs"))
	assert.Equal(t, "cart=1; Path=/t/acme", get(mux, "/t/acme/cart").Header().Get("Set-Cookie"))
}

func TestManualMapsTheDestinationOfWebDAV(t *testing.T) {
	mapping := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if value := r.Header.Get("Destination"); value != "" {
				to, ok := rewritehttp.Inverse(r).Destination(value)
				if !ok {
					http.Error(w, "invalid Destination", http.StatusBadGateway)
					return
				}
				r.Header.Set("Destination", to)
			}
			next.ServeHTTP(w, r)
		})
	}
	show := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header.Get("Destination")) })
	mounted := rewritehttp.Mount("/out", mapping(rewritehttp.Mount("/dav", mapping(show))))
	for value, want := range map[string]string{
		"http://example.com/out/dav/b": "http://example.com/b",
		"/out/dav/..%2Fb":              "invalid Destination\n",
		"":                             "",
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("MOVE", "/out/dav/a", nil)
		r.Header.Set("Destination", value)
		mounted.ServeHTTP(w, r)
		assert.Equal(t, want, w.Body.String())
	}
}
