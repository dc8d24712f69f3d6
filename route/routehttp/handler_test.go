package routehttp_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

type handlerRoute = route.Route[http.Handler]

// echo answers with the request's Pattern, and with the path values that have the names a to e.
var echo = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
	fmt.Fprint(w, r.Pattern)
	for name := range strings.SplitSeq("abcde", "") {
		if value := r.PathValue(name); value != "" {
			fmt.Fprintf(w, " %s=%s", name, value)
		}
	}
})

func on(patterns ...string) (routes []handlerRoute) {
	for _, p := range patterns {
		routes = append(routes, routehttp.On(p, echo))
	}
	return routes
}

func ofType(t route.PathType, path string, methods ...string) handlerRoute {
	return handlerRoute{Pattern: route.Pattern{Path: path, Type: t}, When: route.Conditions{Methods: methods}, Value: echo}
}

func newHandler(tb testing.TB, opts *routehttp.Options, routes ...handlerRoute) http.Handler {
	tb.Helper()
	h, err := routehttp.NewHandler(opts, routes...)
	require.NoError(tb, err)
	return h
}

// request makes a request of a line such as "GET /a".
func request(line string) *http.Request {
	method, target, _ := strings.Cut(line, " ")
	return httptest.NewRequest(method, target, nil)
}

// answer returns the body of a success, or else the status with its Location or Allow.
func answer(h http.Handler, r *http.Request) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	if w.Code == http.StatusOK {
		return w.Body.String()
	}
	return strings.TrimSpace(fmt.Sprint(w.Code, " ", w.Header().Get("Location"), w.Header().Get("Allow")))
}

func assertAnswers(t *testing.T, h http.Handler, want map[string]string) {
	t.Helper()
	for line := range want {
		assert.Equal(t, want[line], answer(h, request(line)), line)
	}
}

func TestOn(t *testing.T) {
	for pattern, want := range map[string]string{
		"/":                         `"" "/" []`,
		"GET /a/{id}":               `"" "/a/{id}" [GET HEAD]`,
		"PUT \t *.shop.example/a b": `"*.shop.example" "/a b" [PUT]`,
		" [::1]:80/":                `"[::1]:80" "/" []`,
	} {
		r := routehttp.On(pattern, echo)
		assert.Equal(t, want, fmt.Sprintf("%q %q %v", r.Pattern.Host, r.Pattern.Path, r.When.Methods))
		assert.NoError(t, route.Validate(r.Pattern, r.When, nil))
	}
	for _, r := range on("", " ", "GET", "GET ", "shop.example", "GET shop.example", "/a GET", "/admin/ ") {
		assert.Error(t, route.Validate(r.Pattern, r.When, nil))
		_, err := routehttp.NewHandler(nil, r)
		assert.ErrorContains(t, err, "does not end in a path")
	}
	_, err := routehttp.NewHandler(nil, routehttp.On("GET https://shop.example/", (*http.ServeMux)(nil)))
	assert.ErrorContains(t, err, "remove the scheme")
	assert.ErrorContains(t, err, "the handler is nil")
}

func TestFaultyRoutesServeNothing(t *testing.T) {
	routes := on("/", "/%40me/{id", "HEAD /{a}", "HEAD /{b}", "/@me", "/%40me", "GET,PUT /a")
	routes = append(routes, routehttp.On("/b", nil), routehttp.On("/c", http.HandlerFunc(nil)), ofType(route.Regex, "(", "HEAD", "PUT"))
	h, err := routehttp.NewHandler(&routehttp.Options{NotFound: echo}, routes...)
	faults, _ := errors.AsType[route.RouteErrors](err)
	var places []string
	for _, fault := range faults {
		places = append(places, fmt.Sprint(fault.Index, " ", fault.Field))
	}
	assert.Equal(t, []string{"1 Pattern.Path", "3 Pattern", "5 Pattern", "6 When.Methods[0]", "7 Value", "8 Value", "9 Pattern.Path"}, places)
	assert.ErrorContains(t, err, `"/%40me/{id" has a { without } at offset 7`)
	assert.ErrorContains(t, err, `"HEAD /{b}" is never chosen, because route 2, "HEAD /{a}",`)
	assertAnswers(t, h, map[string]string{"GET /": "500", "GET //a": "500", "GET /../a": "500"})
}

func TestHandlerWithoutRoutes(t *testing.T) {
	assertAnswers(t, newHandler(t, nil), map[string]string{"GET /": "404", "GET /..": "400"})
}

func TestRouteWithALoginBesideAnOpenOne(t *testing.T) {
	for _, open := range []handlerRoute{on("/")[0], ofType(route.Prefix, ""), ofType(route.TextPrefix, "/"), ofType(route.Regex, "/.*$")} {
		h := newHandler(t, nil, append(on("/admin/", "/@me/", "/u/{a}/", "shop.example/ping", "*.example/pong"), open)...)
		assertAnswers(t, h, map[string]string{
			"GET http://shop.example/admin/x": "/admin/",
			"GET http://shop.example/pong":    "*.example/pong",
			"GET /%61dmin/x":                  "/admin/",
			"GET /%40me/x":                    "/@me/",
			"GET /%40me?":                     "307 /%40me/?",
			"PUT /admin?a=%zz;b":              "307 /admin/?a=%zz;b",
			"GET /u/a%2fb":                    "307 /u/a%2fb/",
			"GET ///admin//a%2Fb|":            "307 /admin/a%2Fb%7C",
			"GET //admin":                     "307 /admin/",
			"GET //other.example/":            "307 /other.example/",
			`GET /\other.example//`:           "307 /%5Cother.example/",
		})
	}
}

func TestFinalSlashWithOtherTypes(t *testing.T) {
	h := newHandler(t, nil, append(on("/prefix/", "/exact/", "/regex/", "/text/", "/texts/"),
		ofType(route.Prefix, "/prefix"), ofType(route.Exact, "/exact"), ofType(route.Regex, "/regex$"), ofType(route.TextPrefix, "/text"),
		ofType(route.Exact, "/e/"), ofType(route.TextPrefix, "/t/"), ofType(route.Prefix, "/p/"), ofType(route.Regex, "/r/", "GET"))...)
	assertAnswers(t, h, map[string]string{
		"GET /prefix": "/prefix", "GET /exact": "/exact", "GET /regex": "/regex$", "GET /%74ext": "/text", "GET /texts": "307 /texts/",
		"GET /e": "307 /e/", "GET /t": "307 /t/", "GET /p": "/p/", "GET /r": "404", "PUT /r": "404",
	})
}

func TestAnExpressionHidesNoDirectory(t *testing.T) {
	h := newHandler(t, nil, append(on("/", "/admin/", "/@me/", "/both/"), ofType(route.RegexFirst, "/both/?$"), ofType(route.RegexFirst, "/.*/$"))...)
	assertAnswers(t, h, map[string]string{"GET /admin": "307 /admin/", "GET /%40me": "307 /%40me/", "GET /both": "/both/?$", "GET /other": "/"})
}

func TestOverlappingRouteNeedsAPriority(t *testing.T) {
	routes := on("/{a}/admin/", "/pub/")
	assertAnswers(t, newHandler(t, nil, routes...), map[string]string{"GET /pub/admin/": "/pub/"})
	routes[0].Pattern.Priority = 1
	assertAnswers(t, newHandler(t, nil, routes...), map[string]string{"GET /pub/admin/": "/{a}/admin/ a=pub", "GET /pub/admin": "307 /pub/admin/"})
}

func TestRedirectsBehindARewrite(t *testing.T) {
	secret := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.AddQuery("key", "secret")}}, nil)
	h := rewritehttp.Handler(secret, nil, rewritehttp.Mount("/app", newHandler(t, nil, on("/dir/")...)))
	assertAnswers(t, h, map[string]string{"GET /app/dir?a=1": "307 /app/dir/?a=1", "GET /app/dir//x": "307 /app/dir/x"})

	behindRule := rewritehttp.Middleware(secret, rewrite.AfterLocation, nil, newHandler(t, nil, on("/dir/")...))
	asCGI := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.RequestURI = ""
		behindRule.ServeHTTP(w, r)
	})
	assertAnswers(t, asCGI, map[string]string{"GET /dir?a=1": "307 /dir/?a=1", "GET /dir//x": "307 /dir/x"})
}

func TestOptionsOfAHandler(t *testing.T) {
	opts := &routehttp.Options{
		Input:    &rewrite.Input{MergeSlashes: true, Strict: true, DotSegments: rewrite.ResolveDotSegments},
		Table:    route.Options{AnyDepthWildcard: true},
		NotFound: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "no ", r.URL) }),
	}
	routes := on("GET /admin/{a}", "*.example/a")
	h := newHandler(t, opts, routes...)
	assert.False(t, opts.Table.TryNextHost)
	*opts.Input, routes[0].When.Methods[0] = rewrite.Input{}, "PUT"
	assertAnswers(t, h, map[string]string{
		"GET //x/../admin//7":      "GET /admin/{a} a=7",
		"PUT /admin/7":             "405 GET, HEAD",
		"GET /admin%2F7":           "400",
		"GET //b|?é":               "no /b%7C?%C3%A9",
		"GET http://x.y.example/a": "*.example/a",
	})
}

func TestRefusalForABudget(t *testing.T) {
	opts := &routehttp.Options{NotFound: echo, Table: route.Options{Regexp: rewrite.RegexpLimits{Budget: 1000}}}
	costly := routehttp.On("GET /@me/", echo)
	costly.When.Headers = []route.Condition{{Name: "X-Key", Test: route.NotMatches, Value: "[ab]*a[ab]{20}"}}
	h := newHandler(t, opts, costly, routehttp.On("GET /", echo))
	for _, line := range []string{"GET /@me/x", "GET /%40me/x", "GET /@me", "GET //@me/", "PUT /@me/x"} {
		r := request(line)
		r.Header.Set("X-Key", strings.Repeat("ab", 10_000))
		assert.Equal(t, "400", answer(h, r), line)
	}
}

func TestHeadWinsATie(t *testing.T) {
	routes := append(on("GET /a", "HEAD /a", "GET /{a}.{b}", "HEAD /{a}-{b}", "GET /two", "GET /dir/x", "HEAD /dir/"),
		ofType(route.Template, "/two", "HEAD", "PUT"), ofType(route.Regex, "/r$", "GET", "HEAD"), ofType(route.Regex, "/r$", "HEAD"))
	get, head := ofType(route.Regex, "/h$", "GET", "HEAD"), ofType(route.Regex, "/h$", "HEAD")
	get.Pattern.Host, head.Pattern.Host = "Shop.example", "shop.example"
	routes = append(routes, get, head)
	for range 2 {
		assertAnswers(t, newHandler(t, nil, routes...), map[string]string{
			"HEAD /a": "HEAD /a", "GET /a": "GET /a", "HEAD /x.y-z": "HEAD /{a}-{b} a=x.y b=z", "HEAD /r": "HEAD /r$",
			"HEAD /two": "HEAD /two", "PUT /two": "PUT /two", "HEAD /dir/x": "GET /dir/x",
			"HEAD http://shop.example/h": "HEAD shop.example/h$",
		})
		slices.Reverse(routes)
	}
}

func TestHeadChangesNoOtherOrder(t *testing.T) {
	h := newHandler(t, nil, ofType(route.Regex, "/admin"), ofType(route.Regex, "/a", "GET"), ofType(route.Regex, "/a", "HEAD"),
		ofType(route.Template, "/t/{a}", "PUT"), ofType(route.Template, "/t/{b}", "HEAD", "PUT"))
	assertAnswers(t, h, map[string]string{"GET /admin": "/admin", "HEAD /admin": "/admin", "PUT /t/1": "PUT /t/{a} a=1"})
}

func TestAllowHasTheMethodsOfTheSameRequest(t *testing.T) {
	routes := on("PUT /@", "PURGE /@", "CONNECT /@", "GET /{a}", "POST shop.example/@", "DELETE /x/dir/")
	routes[0].When.Query = []route.Condition{{Name: "v", Value: "2"}}
	assertAnswers(t, newHandler(t, nil, routes...), map[string]string{
		"POST /@":                   "405 GET, HEAD, PURGE",
		"POST /%40?v=2":             "405 GET, HEAD, PURGE, PUT",
		"PUT http://shop.example/@": "405 GET, HEAD, POST, PURGE",
		"GET /x/dir":                "405 DELETE",
		"GET /x/y":                  "404",
	})
}

func TestARegexThatAlwaysLosesToAnotherTypeIsRefused(t *testing.T) {
	const expr = `/invoices/[0-9]+$`
	edited := func(r handlerRoute, edit func(*handlerRoute)) handlerRoute {
		edit(&r)
		return r
	}
	root, regex := routehttp.On("/", echo), ofType(route.Regex, expr)
	forHEAD := edited(regex, func(r *handlerRoute) { r.When.Methods = []string{"HEAD", "POST"} })
	for name, c := range map[string]struct {
		routes    []handlerRoute
		isRefused bool
	}{
		"the root":           {[]handlerRoute{root, regex}, true},
		"a prefix":           {[]handlerRoute{ofType(route.Prefix, "/invoices"), regex}, true},
		"once for HEAD":      {[]handlerRoute{root, forHEAD}, true},
		"only for HEAD":      {[]handlerRoute{routehttp.On("GET /", echo), forHEAD}, false},
		"RegexFirst":         {[]handlerRoute{root, ofType(route.RegexFirst, expr)}, false},
		"a higher Priority":  {[]handlerRoute{root, edited(regex, func(r *handlerRoute) { r.Pattern.Priority = 1 })}, false},
		"maintenance":        {[]handlerRoute{edited(root, func(r *handlerRoute) { r.Pattern.Priority = 1 }), regex}, false},
		"a host":             {[]handlerRoute{root, edited(regex, func(r *handlerRoute) { r.Pattern.Host = "a.example" })}, false},
		"one method":         {[]handlerRoute{routehttp.On("GET /", echo), regex}, false},
		"another expression": {[]handlerRoute{ofType(route.Regex, "/invoices/"), regex}, false},
	} {
		_, err := routehttp.NewHandler(nil, c.routes...)
		if !c.isRefused {
			assert.NoError(t, err, name)
			continue
		}
		faults, _ := errors.AsType[route.RouteErrors](err)
		require.Len(t, faults, 1, name)
		assert.Equal(t, 1, faults[0].Index, name)
		assert.ErrorContains(t, err, "a Regex is tried after route 0", name)
	}
}
