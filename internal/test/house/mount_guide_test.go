package house_test

// The guide's section on mounting an application.

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func mountHandler(app http.Handler) http.Handler {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/app")}}, nil)
	for _, warning := range program.LintFor(rewrite.AfterLocation) { // the only hook that runs here
		log.Print(warning)
	}
	mapBack := func(w http.ResponseWriter, r *http.Request) {
		mapped := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse { return rewritehttp.Inverse(r) })
		defer mapped.Finish()
		app.ServeHTTP(mapped, r)
	}
	mux := http.NewServeMux() // with the other routes of your server
	mux.Handle("/app/", rewritehttp.Middleware(program, rewrite.AfterLocation, nil, http.HandlerFunc(mapBack)))
	return mux
}

func mountProcess(address string) http.Handler {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/app")}}, nil)
	mux := http.NewServeMux()
	proxy := &httputil.ReverseProxy{
		Rewrite: func(pr *httputil.ProxyRequest) {
			rewritehttp.SetUpstream(pr, &url.URL{Scheme: "http", Host: address})
			pr.SetXForwarded()
		},
		ModifyResponse: rewritehttp.ModifyResponse(nil),
	}
	mux.Handle("/app/", rewritehttp.Middleware(program, rewrite.AfterLocation, nil, proxy))
	return mux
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
	app.Handle("/docs/", http.NotFoundHandler())
	return app
}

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

func TestGuideMountsAnApplication(t *testing.T) {
	backend := httptest.NewServer(application())
	defer backend.Close()
	for name, mount := range map[string]http.Handler{
		"in the same process": mountHandler(application()),
		"behind a proxy":      mountProcess(backend.Listener.Addr().String()),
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
		})
	}
}

func TestGuideWarnsOfWhatAMountDoesNotDo(t *testing.T) {
	pattern := func(h http.Handler) string {
		r := httptest.NewRequest("GET", "/app/cart", nil)
		h.ServeHTTP(httptest.NewRecorder(), r)
		return r.Pattern
	}
	withMux := mountHandler(application())
	assert.Equal(t, "/app/app/by-request-line", follow(withMux, "/app/by-request-line"))
	assert.Equal(t, "/app/", pattern(withMux))

	withoutMux := mounttest.Mount(rewrite.TrimPathPrefix("/app"), application())
	assert.Equal(t, http.StatusOK, get(withoutMux, "/cart").Code)
	assert.Equal(t, "/login", follow(withoutMux, "/app"))
	assert.Equal(t, "/cart", pattern(withoutMux))
}
