package manual_test

// The symptoms of proxies in Troubleshooting. Each test shows the symptom, and then its remedy.

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestRemedyForAnApplicationThatRemovesItsFinalSlash(t *testing.T) {
	handler := rewritehttp.NewProxy(serving(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/app/" {
			http.Redirect(w, r, "/app", http.StatusPermanentRedirect)
		}
	}))
	mux := http.NewServeMux()
	mux.Handle("/app/", handler)
	assert.Equal(t, "/app", follow(mux, "/app/"))
	assert.Equal(t, "/app/", follow(mux, "/app"))

	mux.Handle("/app", handler)
	assert.Equal(t, http.StatusOK, get(mux, "/app").Code)
}

// Vite 8 with the base /app/ answers like this.
func TestRemedyForAnApplicationThatNeedsItsFinalSlash(t *testing.T) {
	proxy := rewritehttp.NewProxy(serving(t, func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/app/") {
			http.NotFound(w, r)
		}
	}))
	handler := rewritehttp.Handler(nil, nil, proxy)
	mux := http.NewServeMux()
	mux.Handle("/app/", handler)
	assert.Equal(t, "/app/", follow(mux, "/app"))
	assert.Equal(t, http.StatusOK, get(mux, "/app/").Code)

	mux.Handle("/app", handler)
	assert.Equal(t, http.StatusNotFound, get(mux, "/app").Code)
}

func TestRemedyForAFrontPageThatRedirectsToItself(t *testing.T) {
	proxy := rewritehttp.NewProxy(serving(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Set-Cookie"] = []string{"a=1; Path=/app", "b=1; Path=/app/"}
		path, hadSlash := strings.CutSuffix(r.URL.Path, "/")
		if hadSlash {
			http.Redirect(w, r, path, http.StatusPermanentRedirect)
		}
	}))
	rules := []rewrite.Rule{{Action: rewrite.AddPathPrefix("/app")}}
	looping := rewritehttp.Handler(rewrite.MustCompile(rules, nil), nil, proxy)
	assert.Equal(t, "/", get(looping, "/").Header().Get("Location"))

	rules = append(rules, rewrite.Rule{Action: rewrite.RewriteURL("/app/{$}", "/app")})
	mended := rewritehttp.Handler(rewrite.MustCompile(rules, nil), nil, proxy)
	assert.Equal(t, http.StatusOK, get(mended, "/").Code)
	assert.Equal(t, "/cart", follow(mended, "/cart/"))
	for _, path := range []string{"/", "/cart"} {
		assert.Equal(t, []string{"a=1; Path=/", "b=1; Path=/"}, get(mended, path).Header()["Set-Cookie"], path)
	}
}

func TestRemedyForATargetThatIsASingleEndpoint(t *testing.T) {
	proxy := rewritehttp.NewProxy(echoingTarget(t).JoinPath("/hooks/news"))
	assert.Equal(t, "/hooks/news/", get(proxy, "/").Body.String())

	mended := rewritehttp.Handler(programAt(rewrite.Forward, rewrite.RewriteURL("/hooks/news/{$}", "/hooks/news")), nil, proxy)
	assert.Equal(t, "/hooks/news?id=7", get(mended, "/?id=7").Body.String())
	assert.Equal(t, "/hooks/news/letter", get(mended, "/letter").Body.String())
	assert.Equal(t, http.StatusBadRequest, get(mended, "/..%2Fadmin").Code)
}
