package rewritehttp_test

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// showURI answers with the RequestURI and the Prefix that it has got.
var showURI = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
	fmt.Fprintf(w, "%s in %q", r.RequestURI, rewritehttp.Prefix(r))
})

// outcome returns the body of a response, or its status and Location.
func outcome(h http.Handler, r *http.Request) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	if w.Code == http.StatusOK {
		return w.Body.String()
	}
	return strings.TrimSpace(fmt.Sprint(w.Code, " ", w.Header().Get("Location")))
}

func behindRules(next http.Handler, actions ...rewrite.Action) http.Handler {
	return rewritehttp.Middleware(rules(actions...), rewrite.AfterLocation, nil, next)
}

func TestMount(t *testing.T) {
	for _, prefix := range []string{"/app", "/app/"} {
		for target, want := range map[string]string{
			"/app/":                      `/ in "/app"`,
			"/app/u/7?a=1;b":             `/u/7?a=1;b in "/app"`,
			"/app/u?":                    `/u? in "/app"`,
			"/app/a%2Fb":                 `/a%2Fb in "/app"`,
			"/app/a|b":                   `/a%7Cb in "/app"`,
			"/app/a//b":                  `/a//b in "/app"`,
			"/%61pp/u":                   `/u in "/%61pp"`,
			"http://shop.example/app/u?": `/u? in "/app"`,
			"/app":                       "307 /app/",
			"/app?a=1":                   "307 /app/?a=1",
			"/app//":                     "307 /app/",
			"/app///admin//x?a=//":       "307 /app/admin//x?a=//",
			"http://other.example/app":   "307 /app/",
			"/":                          "404",
			"/apps/u":                    "404",
			"//app/u":                    "404",
			"/app%2Fu":                   "404",
			"/app/../u":                  "400",
			"/app/%2e%2e/u":              "400",
		} {
			assert.Equal(t, want, outcome(rewritehttp.Mount(prefix, showURI), read(t, "POST "+target)), "%s below %s", target, prefix)
		}
	}
}

func TestMountAtTheRootNeverRedirectsToAnotherHost(t *testing.T) {
	for _, prefix := range []string{"/", ""} {
		for target, want := range map[string]string{
			"/":                 `/ in ""`,
			"/u":                `/u in ""`,
			"//":                "307 /",
			"//other.example":   "307 /other.example",
			"///other.example":  "307 /other.example",
			`//\other.example/`: "307 /%5Cother.example/",
		} {
			assert.Equal(t, want, outcome(rewritehttp.Mount(prefix, showURI), read(t, "GET "+target)), target)
		}
	}
}

func TestMountNeverRedirectsToTheClientsOwnURL(t *testing.T) {
	mount := rewritehttp.Mount("/app", showURI)
	withoutFinalSlash := behindRules(mount, rewrite.RewritePath(`^(.+)/$`, "$1"))
	assert.Equal(t, `/ in "/app"`, outcome(withoutFinalSlash, read(t, "GET /app/")))
	assert.Equal(t, "307 /app/", outcome(withoutFinalSlash, read(t, "GET /app")))

	nested := rewritehttp.Mount("/api", withoutFinalSlash)
	assert.Equal(t, `/ in "/api/app"`, outcome(nested, read(t, "GET /api/app/")))
	assert.Equal(t, "307 /api/app/", outcome(nested, read(t, "GET /api/app")))

	doubling := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path = "/app//x"
		mount.ServeHTTP(w, r)
	})
	assert.Equal(t, `/x in "/app"`, outcome(doubling, read(t, "GET /app/x")))
}

func TestMountDoesNotShowWhatAnOuterRuleHasAddedToTheQuery(t *testing.T) {
	mount, secret := rewritehttp.Mount("/app", showURI), rewrite.SetQuery("key", "secret")
	for _, h := range []http.Handler{
		behindRules(mount, secret),
		rewritehttp.Handler(rules(secret), nil, mount),
		behindRules(rewritehttp.Mount("/", behindRules(mount, secret)), secret),
	} {
		asCGI := editing(h, func(r *http.Request) { r.RequestURI = "" })
		for _, h := range []http.Handler{h, asCGI} {
			assert.Equal(t, "307 /app/", outcome(h, read(t, "GET /app")))
			assert.Equal(t, "307 /app/?", outcome(h, read(t, "GET /app?")))
			assert.Equal(t, "307 /app/x?a=1", outcome(h, read(t, "GET /app//x?a=1")))
		}
	}
}

// A handler of batches makes requests of its own, with the context of the client's.
func TestARequestThatSharesAContextKeepsItsOwnQuery(t *testing.T) {
	batch := func(next http.Handler, target, requestURI string) http.Handler {
		return behindRules(http.HandlerFunc(func(w http.ResponseWriter, outer *http.Request) {
			r := read(t, "GET "+target).WithContext(outer.Context())
			r.RequestURI = requestURI
			next.ServeHTTP(w, r)
		}), rewrite.AddQuery("v", "2"))
	}
	mount, ofCGI := rewritehttp.Mount("/app", showURI), read(t, "GET /batch?n=2")
	ofCGI.RequestURI = ""
	assert.Equal(t, "307 /app/?a=1", outcome(batch(mount, "/app?a=1", ""), read(t, "GET /batch?n=2")))
	assert.Equal(t, "307 /app/?a=1", outcome(batch(mount, "/app?a=1", "/app?a=1"), ofCGI))
	guarded := parsing(newProxy("http://web", showTarget))
	assert.Equal(t, "shop.example/x", outcome(batch(guarded, "/x?x=1;admin=1", ""), ofCGI))
}

func TestHandlerGivesAMountAnotherPolicy(t *testing.T) {
	strict := rewritehttp.Handler(nil, &rewrite.Input{Strict: true}, rewritehttp.Mount("/app", showURI))
	assert.Equal(t, "400", outcome(strict, read(t, "GET /app/%2Fadmin")))
	assert.Equal(t, `/x in "/app"`, outcome(strict, read(t, "GET /app/x")))
}

// The mux redirects a second slash itself, so the guard compares the path as other routers do.
func TestSecondSlashGetsNobodyPastAnOuterGuard(t *testing.T) {
	guarded := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/app/admin") {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			next.ServeHTTP(w, r)
		})
	}
	assert.Equal(t, "307 /app/admin", outcome(guarded(rewritehttp.Mount("/app", showURI)), read(t, "GET /app//admin")))
	trimming := rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/app")), nil, showURI)
	assert.Equal(t, `/admin in "/app"`, outcome(guarded(trimming), read(t, "GET /app//admin")), "as SECURITY.md warns")
}

func TestMountPanicsOnAnInvalidPrefix(t *testing.T) {
	for prefix, cause := range map[string]string{
		"/app/*":           "wildcard",
		"/{tenant}":        "literal prefix",
		"/t/:tenant":       "literal prefix",
		"/app/(.*)":        "literal prefix",
		"app":              "begin with a slash",
		"GET /app/":        "method",
		"shop.example/app": "host",
		"/a/../b":          "dot-segment",
		"/app?a=1":         "?",
		"/a%zz":            "%",
		"//app":            "slash",
	} {
		func() {
			defer func() {
				message := fmt.Sprint(recover())
				prefix, explanation, _ := strings.Cut(message, "): ")
				assert.Contains(t, prefix, "rewritehttp: Mount(")
				assert.Contains(t, explanation, cause, message)
			}()
			rewritehttp.Mount(prefix, showURI)
		}()
	}
	assert.Panics(t, func() { rewritehttp.Mount("/app", nil) })
	for prefix, target := range map[string]string{"/café": "/caf%C3%A9", "/my app": "/my%20app", "/a,b/v1.2": "/a,b/v1.2", "/~ann/@me": "/~ann/@me"} {
		assert.Equal(t, fmt.Sprintf("/x in %q", target), outcome(rewritehttp.Mount(prefix, showURI), read(t, "GET "+target+"/x")))
	}
}

func TestMountHandsBackTheWholePattern(t *testing.T) {
	muxOf := func(pattern string, h http.Handler) http.Handler {
		mux := http.NewServeMux()
		mux.Handle(pattern, h)
		return mux
	}
	mounted := func(pattern string) http.Handler { return rewritehttp.Mount("/app/", muxOf(pattern, showURI)) }
	for _, c := range []struct {
		handler http.Handler
		want    string
	}{
		{mounted("GET /app/{id}"), "GET /app/app/{id}"},
		{mounted("GET shop.example/app/{id}"), "GET shop.example/app/app/{id}"},
		{muxOf("/app/", mounted("GET /app/{id}")), "GET /app/app/{id}"},
		{muxOf("/app/", mounted("/app/")), "/app/app/"},
		{muxOf("/app/", mounted("/other")), "/app/"},
		{muxOf("/app/", rewritehttp.Mount("/app", showURI)), "/app/"},
		{rewritehttp.Mount("/app", muxOf("/app/", mounted("GET /{id}"))), "GET /app/app/{id}"},
		{rewritehttp.Mount("/", muxOf("GET /app/", showURI)), "GET /app/"},
		{rewritehttp.Mount("/app", rewritehttp.Handler(nil, nil, muxOf("/app/{id}", showURI))), "/app/app/{id}"},
	} {
		r := read(t, "GET /%61pp/app/7")
		outcome(c.handler, r)
		assert.Equal(t, c.want, r.Pattern)
	}
}

func TestPrefix(t *testing.T) {
	handler := func(next http.Handler, a rewrite.Action) http.Handler {
		return rewritehttp.Handler(rules(a), nil, next)
	}
	inner := rewritehttp.Mount("/v1", showURI)
	for name, c := range map[string]struct {
		handler      http.Handler
		target, want string
	}{
		"outside":                    {showURI, "/a", ""},
		"only a rule of the server":  {behindRules(showURI, rewrite.ReplacePathPrefix("/a", "/b")), "/a/x", ""},
		"two mounts":                 {rewritehttp.Mount("/api", inner), "/api/v1/x", "/api/v1"},
		"inside a Middleware":        {mountAt("/api", inner), "/api/v1/x", "/api/v1"},
		"around a Middleware":        {rewritehttp.Mount("/api", mountAt("/v1", showURI)), "/api/v1/x", "/api/v1"},
		"around an irreversible one": {rewritehttp.Mount("/api", behindRules(showURI, rewrite.SetPath("/a"))), "/api/x", "/api"},
		"around one that adds":       {rewritehttp.Mount("/api", behindRules(showURI, rewrite.AddPathPrefix("/a"))), "/api/x", "/api"},
		"behind a renaming rule":     {behindRules(inner, rewrite.ReplacePathPrefix("/blog", "/v1/posts")), "/blog/7", "/v1"},
		"behind a rule that adds it": {handler(inner, rewrite.AddPathPrefix("/v1")), "/x", ""},
		"a tenant":                   {handler(showURI, rewrite.StripPathSegments(2)), "/t/acm%65/x", "/t/acm%65"},
		"replaced":                   {handler(showURI, rewrite.ReplacePathPrefix("/api", "/v2")), "/api/x", "/api"},
		"not matched":                {handler(showURI, rewrite.TrimPathPrefix("/api")), "/x", ""},
		"the root has a query":       {handler(showURI, rewrite.RewriteURL("/i?p=home", "/")), "/i?p=home", ""},
		"like a host":                {handler(showURI, rewrite.StripPathSegments(2)), "//other.example/x", ""},
	} {
		_, prefix, _ := strings.Cut(outcome(c.handler, read(t, "GET "+c.target)), " in ")
		assert.Equal(t, fmt.Sprintf("%q", c.want), prefix, name)
	}
}

// A headerWriter is a ResponseWriter that allocates nothing.
type headerWriter struct{ http.ResponseWriter }

func (headerWriter) Header() http.Header { return nil }

func TestAllocationsOfMount(t *testing.T) {
	if testsize.Race() {
		t.Skip("the race detector makes sync.Pool drop what it is given")
	}
	for pattern, want := range map[string]float64{"": 1, "GET /u/{id}": 2} {
		h := rewritehttp.Mount("/app", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { r.Pattern = pattern }))
		for _, target := range []string{"/app/", "/app/u/7?a=1", "/app/a%2Fb"} {
			r, w := read(t, "GET "+target), http.ResponseWriter(headerWriter{})
			r.Header.Set("Referer", "http://shop.example/app/")
			assert.Equal(t, want, testing.AllocsPerRun(100, func() { h.ServeHTTP(w, r) }), "%s with the pattern %q", target, pattern)
		}
	}
}

// The writer that a Mount lends to its proxies has to fit into that allocation, whose next size is 896 bytes.
func TestTheAllocationOfAMountHas768Bytes(t *testing.T) {
	if testsize.Race() {
		t.Skip("the race detector makes sync.Pool drop what it is given")
	}
	h, r, w := rewritehttp.Mount("/app", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})), read(t, "GET /app/"), headerWriter{}
	least := uint64(math.MaxUint64) // since other goroutines may allocate too
	for range 20 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		h.ServeHTTP(w, r)
		runtime.ReadMemStats(&after)
		least = min(least, after.TotalAlloc-before.TotalAlloc)
	}
	assert.EqualValues(t, 768, least)
}

func TestANoteOfLintStopsNeitherAMountNorAGuard(t *testing.T) {
	for _, prefix := range []string{"/old name ", "/a, /b", "/<no value>", "/caf\uFFFD"} {
		program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix(prefix)}}, nil)
		assert.Len(t, program.Lint(), 1, prefix)
		assert.NotPanics(t, func() { rewritehttp.Mount(prefix, http.NotFoundHandler()) }, prefix)
		assert.NotPanics(t, func() {
			rewritehttp.GuardExcept(http.NotFoundHandler(), func(h http.Handler) http.Handler { return h }, prefix)
		}, prefix)
	}
}
