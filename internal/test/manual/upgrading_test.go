package manual_test

// The steps of docs/upgrading.md, taken as a user would.

import (
	"net/http"
	"net/url"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func redirectHiddenDots(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isRead := r.Method == http.MethodGet || r.Method == http.MethodHead
		if !isRead || !strings.Contains(r.URL.Path, "/../") {
			next.ServeHTTP(w, r)
			return
		}
		cleaned := url.URL{Path: path.Clean("/" + r.URL.Path), RawQuery: r.URL.RawQuery}
		if strings.HasSuffix(r.URL.Path, "/") && cleaned.Path != "/" {
			cleaned.Path += "/"
		}
		http.Redirect(w, r, cleaned.String(), http.StatusTemporaryRedirect)
	})
}

func TestALinkWithHiddenDotsIsRedirected(t *testing.T) {
	handler := redirectHiddenDots(rewritehttp.NewProxy(echoingTarget(t)))
	for target, want := range map[string]string{
		"/guide/..%2Fimg%2Fa.png?v=1": "/img/a.png?v=1",
		"/..%2F..%2F%2Fevil.example":  "/evil.example",
		"/..%2F%5Cevil.example":       "/%5Cevil.example",
		"/a/b/..%2Fimg%2F":            "/a/img/",
		"//evil.example/a/..%2F":      "/evil.example/",
		"/a/..%2F100%25":              "/100%25",
		"/a/..%2F":                    "/",
		"/a/..%2Fb%3Fc":               "/b%3Fc",
	} {
		assert.Equal(t, want, get(handler, target).Header().Get("Location"), target)
	}
	assert.Equal(t, "/@scope%2Fname", get(handler, "/@scope%2Fname").Body.String())
	assert.Equal(t, http.StatusBadRequest, get(handler, "/a/..;/b").Code)
}
