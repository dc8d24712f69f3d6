package rewritehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

type middleware = func(http.Handler) http.Handler

// A guardFunc is Guard or GuardExcept.
type guardFunc = func(http.Handler, middleware, ...string) http.Handler

var guardFuncs = map[string]guardFunc{"Guard": rewritehttp.Guard, "GuardExcept": rewritehttp.GuardExcept}

// checking returns a function that reports whether a guard gives a request to its check.
func checking(guard guardFunc, paths ...string) func(*http.Request) bool {
	var isChecked bool
	noting := func(value bool) http.Handler {
		return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { isChecked = value })
	}
	h := guard(noting(false), func(http.Handler) http.Handler { return noting(true) }, paths...)
	return func(r *http.Request) bool {
		h.ServeHTTP(nil, r)
		return isChecked
	}
}

// assertChecks takes lists that are separated by white space.
func assertChecks(t *testing.T, guard guardFunc, paths, checked, passed string) {
	t.Helper()
	checks := checking(guard, strings.Fields(paths)...)
	for target := range strings.FieldsSeq(checked) {
		assert.True(t, checks(read(t, "GET "+target)), "%s has passed with %s", target, paths)
	}
	for target := range strings.FieldsSeq(passed) {
		assert.False(t, checks(read(t, "GET "+target)), "%s is checked with %s", target, paths)
	}
}

func TestGuardChecksEverySpellingOfAPrefix(t *testing.T) {
	for _, tt := range []struct{ name, prefixes, checked, passed string }{
		{"itself", "/app/admin", "/app/admin /app/admin/ /app/admin/k?a http://b/app/admin", "/ /app /app/ /app/admi /admin /app/docs/admin /?/app/admin"},
		{"final slash", "/admin/", "/admin /admin/k", "/admins/"},
		{"a file", "/admin/index.html", "/admin/index.html", "/admin/"},
		{"root", "/", "/ /a //", ""},
		{"several", "/.git /v1.0/keys /~ann", "/.git/config /./.git /v1.0/keys /%7Eann", "/.github /.well-known/a /v1.1/keys /v1x0/keys"},
		{"case", "/App/kiss", "/app/KISS /app/%E2%84%AAiss /app/k%C4%B0ss /app/k%C4%B1ss /app/ki%C5%BFs /APP//%E2%84%AAiss", "/app/k%C3%ADss /app/k%FFss"},
		{"escapes", "/app/admin", "/app/%61dmin /app%2Fadmin /app/%2561dmin /app%252Fadmin /app/;/%2561dmin", "/app/@scope%2Fname /app/docs/100%25"},
		{"end of a name", "/admin", "/admin.json /admin;x /admin%20 /admin%3F /admin::$DATA /admin%C2%A0", "/administrator /admiNs /adminX /admin2 /admin-2 /admin_2"},
		{"final dots", "/admin.v1. /app/keys../", "/admin.v1.Users/Delete //admin.v1.Users /admin.v1. /app/keys /app/keys../a", "/admin.v10.Users /admin.v2.Users"},
		{"final dollar", "/metrics$ /c$/ /a.$", "/metrics /metrics/x /metrics$ /c$/x /a", "/metrics2 /cart"},
		{"only punctuation", "/$/ /app/$ /...", "/$/ping /%24/ping /app/$ /...", "/ /cart /.well-known/a /app/ /app/cart"},
		{"dropped segment", "/app/admin", "//app/admin /app//admin /app/./admin /app/;x/admin /app/%20/admin //host/app/admin", "/app//cart /app/./admins /docs//admin"},
		{"changed segment", "/app/admin", "/app./admin /app;x/admin /app;x%2Fy/admin /app%20/admin /app/%20admin", "/app/cart;jsessionid=1 /app/my%20files /app.json/admin"},
		{"divided segment", "/app/admin", `/app\admin /app%5Cadmin /app/\admin`, `/app\cart`},
		{"repeated name", "/a/a", "/a/a /a;x/a /a//a", "/a /a/ /a/;x /a/b/a"},
		{"long name", "/" + strings.Repeat("ab", 30), "//" + strings.Repeat("ab", 30), "//" + strings.Repeat("ab", 15)},
	} {
		t.Run(tt.name, func(t *testing.T) { assertChecks(t, rewritehttp.Guard, tt.prefixes, tt.checked, tt.passed) })
	}
}

func TestGuardExceptOpensOnlyTheListedSpelling(t *testing.T) {
	for _, tt := range []struct{ name, open, checked, passed string }{
		{"nothing", "", "/ /a", ""},
		{"page", "/login", "/ /login/ /login/x /logins /Login /%6Cogin /login;x /login.json //login /login#", "/login /login?a http://b/login"},
		{"folder", "/static/", "/static /Static/ /%73tatic/a /static%2Fa /static%2Fa| /static;x/a", "/static/ /static/a%2Fb /static/a%20b /static//a /static/a|"},
		{"front page", "/{$} /app/{$} /app/login", "/a /app /app/a // /app// /%7B$%7D", "/ /?a /app/ /app/login"},
		{"escaped for us", "/café /thé/", "/caf%c3%a9 /café /caf%25C3%25A9", "/caf%C3%A9 /th%C3%A9/a /th%C3%A9/a%2Fb"},
		{"escaped by the caller", "/a%2Fb /c%2fd/ /100%25", "/a/b /a%2fb /a%252Fb /c/d/ /c%2Fd/", "/a%2Fb /c%2fd/e /100%25"},
		{"punctuation", "/a(1)/ /b;v=1 /@me", "/a%281%29/ /b%3Bv=1 /%40me", "/a(1)/x /b;v=1 /@me"},
		{"listed twice", "/a/ /a/ /a", "/ab", "/a /a/b"},
	} {
		t.Run(tt.name, func(t *testing.T) { assertChecks(t, rewritehttp.GuardExcept, tt.open, tt.checked, tt.passed) })
	}
}

func TestGuardsCheckWhatMayLeadAnywhere(t *testing.T) {
	const (
		checked = `x:static/a x:http://b/static/a http://b /static/a%00 /static/a%1F /static/a%7F /static/.. /static/..;/a /static/..a
			/static/a%2F%2e%2E /static/a\.. /static/a%5C.. /static/%252e%252E /static/a%252f.%252e /static/a%255C..`
		passed = "/static/a..b /static/a../b /static/./a /static/.a. /static/%5B...slug%5D.js /static/100%25 /static/%252 /static/%FF"
	)
	for name, path := range map[string]string{"Guard": "/admin", "GuardExcept": "/static/"} {
		assertChecks(t, guardFuncs[name], path, checked, passed)

		checks := checking(guardFuncs[name], path)
		assert.True(t, checks(read(t, "OPTIONS *")), name)
		assert.True(t, checks(read(t, "CONNECT b:443")), name)
		for edit, change := range map[string]func(*http.Request){
			"CONNECT":             func(r *http.Request) { r.Method = http.MethodConnect },
			"no URL":              func(r *http.Request) { r.URL = nil },
			"Opaque":              func(r *http.Request) { r.URL.Opaque = "/admin" },
			"no slash":            func(r *http.Request) { r.URL.Path = "static/a" },
			"another RawPath":     func(r *http.Request) { r.URL.RawPath = "/static/..%2Fadmin" },
			"malformed RawPath":   func(r *http.Request) { r.URL.RawPath = "/static/%" },
			"escaped first slash": func(r *http.Request) { r.URL.RawPath = "%2Fstatic/a" }, // as after StripPrefix
		} {
			r := read(t, "GET /static/a")
			change(r)
			assert.True(t, checks(r), "%s: %s", name, edit)
		}
	}
}

func TestGuardsCheckWhatTheirCommentsSay(t *testing.T) {
	source, err := os.ReadFile("guard.go")
	require.NoError(t, err)
	tables := regexp.MustCompile(`//\tChecked (.*)\n//\tPassed (.*)`).FindAllStringSubmatch(string(source), -1)
	require.Len(t, tables, 2)
	assertChecks(t, rewritehttp.Guard, "/admin", tables[0][1], tables[0][2])
	assertChecks(t, rewritehttp.GuardExcept, "/{$} /about /static/", tables[1][1], tables[1][2])
}

func TestGuardsWrapOnceAndPassOnTheSameRequest(t *testing.T) {
	for name, guard := range guardFuncs {
		var got []any
		wrappings := 0
		next := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { got = append(got, w, r) })
		counting := func(next http.Handler) http.Handler {
			wrappings++
			return next
		}
		h := guard(next, counting, "/a")
		for _, target := range []string{"/a", "/b", "/%2e%2e/a|"} {
			w, r := httptest.NewRecorder(), read(t, "GET "+target)
			got = nil
			h.ServeHTTP(w, r)
			require.Len(t, got, 2, name)
			if wrapper, ok := got[0].(interface{ Unwrap() http.ResponseWriter }); ok { // behind the check
				got[0] = wrapper.Unwrap()
			}
			assert.Same(t, w, got[0], name)
			assert.Same(t, r, got[1], name)
			assert.Equal(t, read(t, "GET "+target), r, name)
		}
		assert.Equal(t, 1, wrappings, name)
	}
}

func panicOf(f func()) (message string) {
	defer func() { message = fmt.Sprint(recover()) }()
	f()
	return ""
}

func TestFollowingTheRemedyForAPrefixGuardsItsPage(t *testing.T) {
	for _, c := range []struct{ wrong, mended, checked, passed string }{
		{"/my files", "/", "/my%20files /my%20files/a", ""},
		{"/docs/büro/plan", "/docs/", "/docs/b%C3%BCro/plan /docs/bu%CC%88ro/plan", "/shop"},
	} {
		assert.Contains(t, panicOf(func() { checking(rewritehttp.Guard, c.wrong) }), fmt.Sprintf("guard all of %q", c.mended))
		assertChecks(t, rewritehttp.Guard, c.mended, c.checked, c.passed)
	}
}

func TestGuardsPanicOnMistakes(t *testing.T) {
	returning := func(h http.Handler) middleware { return func(http.Handler) http.Handler { return h } }
	for name, guard := range guardFuncs {
		for _, tt := range []struct {
			next       http.Handler
			check      middleware
			path, want string
		}{
			{nil, requireLogin, "/a", "the handler is nil: pass"},
			{(*httputil.ReverseProxy)(nil), requireLogin, "/a", "the handler is nil: pass"},
			{showURI, nil, "/a", "check is nil: pass"},
			{showURI, returning(nil), "/a", "check has returned nil: return"},
			{showURI, returning(http.HandlerFunc(nil)), "/a", "check has returned nil: return"},
			{showURI, requireLogin, "", `"" does not begin with a slash`},
			{showURI, requireLogin, "GET /a", "all methods and hosts): write"},
			{showURI, requireLogin, "/a/*", `"/a/*" is written as a pattern: write`},
			{showURI, requireLogin, "/*.css", "do not exempt a path or an extension in the check"},
			{showURI, requireLogin, "*.css", "do not exempt a path or an extension in the check"},
			{showURI, requireLogin, "/{tenant}/a", "as a pattern"},
			{showURI, requireLogin, "/t/:tenant", "as a pattern"},
			{showURI, requireLogin, "/a{$}", "as a pattern"},
			{showURI, requireLogin, "/{$}/a", "as a pattern"},
			{showURI, requireLogin, "/*/{$}", "as a pattern"},
			{showURI, requireLogin, "/a/../b", `has the dot-segment ".." at offset 3: write`},
			{showURI, requireLogin, "/a//", "has an empty segment"},
			{showURI, requireLogin, "/a?b", "has a question mark"},
			{showURI, requireLogin, "/a%zz", "has a %"},
			{showURI, requireLogin, "/a\u00a0", "no-break space"},
			{showURI, requireLogin, strings.Repeat("/a", 100_000), "bytes long"},
		} {
			message := panicOf(func() { guard(tt.next, tt.check, "/fine", tt.path) })
			assert.Contains(t, message, "rewritehttp: "+name+": ")
			assert.Contains(t, message, tt.want)
			assert.NotContains(t, message, "Mount")
			assert.Less(t, len(message), 500)
		}
	}
}

func TestGuardPanicsOnAPrefixWithManySpellings(t *testing.T) {
	assert.Contains(t, panicOf(func() { rewritehttp.Guard(showURI, requireLogin) }), "there is no prefix: name one")
	assert.Panics(t, func() { rewritehttp.Guard(showURI, requireLogin, "/a/{$}") })
	for prefix, found := range map[string]string{
		"/a;b": "';' at offset 2", "/admin ": "' ' at offset 6", "/my%20files": "'%' at", "/café": "'é' at", `/a\b`: `'\\' at`,
	} {
		message := panicOf(func() { rewritehttp.Guard(showURI, requireLogin, prefix) })
		assert.Contains(t, message, found)
		assert.Contains(t, message, `guard all of "/"`)
	}
}

func TestGuardExceptPanicsOnAListThatOpensTooMuch(t *testing.T) {
	for open, remedy := range map[string]string{
		"/":                          "write /{$}",
		"/login /":                   "write /{$}",
		"/app/ /app/login":           `including "/app/login": write "/app/{$}"`,
		"/app/a/b/ /app.css /app/":   `including "/app/a/b/": write "/app/{$}"`,
		"/app/ /app/{$}":             `including "/app/{$}"`,
		"/café/ /caf%C3%A9/menu.pdf": `write "/café/{$}"`,
	} {
		assert.Contains(t, panicOf(func() { rewritehttp.GuardExcept(showURI, requireLogin, strings.Fields(open)...) }), remedy)
	}
}

func TestAllocationsOfGuards(t *testing.T) {
	for name, guard := range guardFuncs {
		checks := checking(guard, "/admin", "/static/")
		for _, target := range []string{"/a", "/admin", "/static/a%20b", "/static/a%2Fb|", "//%C3%89/%FF", "/a/%252e%252e"} {
			r := read(t, "GET "+target)
			r.RequestURI = "" // from which the escaped path could be taken
			assert.Zero(t, testing.AllocsPerRun(10, func() { checks(r) }), "%s: %s", name, target)
		}
	}
}

func TestWorkOfGuards(t *testing.T) {
	counter := cost.NewCounter(t)
	serving := func(guard guardFunc, path, target string) func() {
		checks, r := checking(guard, path), read(t, "GET "+target)
		return func() { checks(r) }
	}
	counter.Linear("a long name that repeats itself", 300, func(n int) func() {
		return serving(rewritehttp.Guard, "/"+strings.Repeat("a", n)+"b", "//"+strings.Repeat("a", 10*n))
	})
	counter.Linear("many shared segments", 100, func(n int) func() {
		return serving(rewritehttp.Guard, strings.Repeat("/a", n)+"/b", strings.Repeat("/a", n)+strings.Repeat("/.", n))
	})
	counter.Linear("many escapes", 1000, func(n int) func() {
		return serving(rewritehttp.GuardExcept, "/static/", "/static/"+strings.Repeat("%2F%252e", n))
	})
}

// BenchmarkGuard compares each function with the routes that it replaces.
func BenchmarkGuard(b *testing.B) {
	next := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	mux := http.NewServeMux()
	mux.Handle("/", next)
	mux.Handle("/admin/", requireLogin(next))
	for _, c := range benchTargets {
		r := read(b, "GET "+c.target)
		serving := func(h http.Handler) cost.Setup { return cost.Repeat(func() { h.ServeHTTP(nil, r) }) }
		cost.Ratio(b, "Guard/"+c.name, serving(mux), serving(rewritehttp.Guard(next, requireLogin, "/admin")))
		cost.Ratio(b, "GuardExcept/"+c.name, serving(mux), serving(rewritehttp.GuardExcept(next, requireLogin, "/{$}", "/login", "/api/")))
	}
}

func TestGuardInsideMountsAlsoTakesThePathsOfTheClient(t *testing.T) {
	refuse := func(http.Handler) http.Handler { return http.NotFoundHandler() }
	page := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	for _, prefix := range []string{"/admin", "/en/admin", "/shop/en/admin"} {
		h := rewritehttp.Mount("/shop", rewritehttp.Mount("/en", rewritehttp.Guard(page, refuse, prefix)))
		for target, want := range map[string]int{"/shop/en/Admin/x": http.StatusNotFound, "/%73hop/en/admin": http.StatusNotFound, "/shop/en/cart": http.StatusOK} {
			w := httptest.NewRecorder()
			h.ServeHTTP(w, read(t, "GET "+target))
			assert.Equal(t, want, w.Code, "%s with %s", target, prefix)
		}
	}
}
