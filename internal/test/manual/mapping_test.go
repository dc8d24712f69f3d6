package manual_test

// What the manual and the comment of Invertible say about the rules that are mapped back.

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// locationAfter returns what becomes of a handler's Location after an action, and whether that is Invertible.
func locationAfter(a rewrite.Action, target, location string) (mapped string, isInvertible bool) {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: a}}, nil)
	handler := rewritehttp.Handler(program, nil, http.RedirectHandler(location, http.StatusFound))
	return follow(handler, target), program.Invertible() == nil
}

func TestWhatTheManualSaysOnTheExpressionsThatAreMappedBack(t *testing.T) {
	rows := manualRows(t, mappingPage, "After a template or a regular expression")
	require.NotEmpty(t, rows)
	for _, row := range rows {
		action, want := rewrite.ReplacePathRegex(row[0][0], strings.Join(row[1], "")), row[2][0]
		got, isInvertible := locationAfter(action, "/api/cart", "/login")
		assert.Equal(t, want, got, action)
		cutsSegments := row[0][0] == "^/api" || row[0][0] == "^/api(.*)"
		assert.Equal(t, want != "/login" && !cutsSegments, isInvertible, action)
	}
}

func TestWhatTheManualSaysOnTheActionsThatAreMappedBack(t *testing.T) {
	for _, tt := range []struct {
		action                 rewrite.Action
		target, location, want string
		isInvertible           bool
	}{
		{rewrite.TrimPathPrefix("/api"), "/api/x", "/login", "/api/login", true},
		{rewrite.AddPathPrefix("/v2"), "/x", "/v2/login", "/login", true},
		{rewrite.ReplacePathPrefix("/api", "/v2"), "/api/x", "/v2/login", "/api/login", true},
		{rewrite.StripPathSegments(1), "/en/x", "/login", "/en/login", true},
		{rewrite.RewriteURL("/u/{id}", "/users/{id}"), "/u/7", "/users/8", "/u/8", true},
		{rewrite.ReplacePathRegex("^/api(.*)", "/$1"), "/api/cart", "/login", "/api/login", false},
		{rewrite.ReplacePathRegex("^/api(.*)", "/$1"), "/apix", "/login", "/login", false},
		{rewrite.TrimPathText("/api"), "/api/x", "/login", "/api/login", false},
		{rewrite.TrimPathText("/api"), "/apix", "/login", "/login", false},
		{rewrite.ReplacePathText("/api", "/v2"), "/api/x", "/v2/login", "/api/login", false},
		{rewrite.ReplacePathText("/api", "/v2"), "/apix", "/v2/login", "/v2/login", false},
	} {
		got, isInvertible := locationAfter(tt.action, tt.target, tt.location)
		assert.Equal(t, tt.want, got, "%v on %s", tt.action, tt.target)
		assert.Equal(t, tt.isInvertible, isInvertible, tt.action)
	}
}

func TestAPathThatDoesNotFitATemplatePassesIt(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/app")}, {Action: rewrite.RewritePathTemplate("/u/{id}", "/users/{id}")},
	}, nil)
	require.NoError(t, program.Invertible())
	for location, want := range map[string]string{"/users/8": "/app/u/8", "/home": "/app/home"} {
		handler := rewritehttp.Handler(program, nil, http.RedirectHandler(location, http.StatusFound))
		assert.Equal(t, want, follow(handler, "/app/u/7"))
	}
}

func TestRemedyForACookieThatKeepsThePathOfTheTarget(t *testing.T) {
	for _, action := range []rewrite.Action{
		rewrite.RewritePathTemplate("/u/{id}/login", "/users/{id}/me/login"),
		rewrite.RewritePath(`^/u/(\d+)/login$`, "/users/$1/me/login"),
	} {
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web", Path: "/store"})
		proxy.Transport = inProcess(sessions("sid", "/store"))
		h := rewritehttp.Handler(programAt(rewrite.AfterLocation, action), nil, proxy)
		assert.Equal(t, "sid=1; Path=/store", get(h, "/u/7/login").Header().Get("Set-Cookie"), action)

		mappings := mappingsOf(t, rewrite.Mapping{Kind: rewrite.MapCookiePath, From: "/store", To: "/"})
		proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
			return rewritehttp.Inverse(res.Request).With(mappings)
		})
		assert.Equal(t, "sid=1; Path=/", get(h, "/u/7/login").Header().Get("Set-Cookie"), action)
	}
}

func TestMiddlewareLeavesMappingBackToAProxy(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	app := http.RedirectHandler("/login", http.StatusFound)
	assert.Equal(t, "/login", follow(rewritehttp.Middleware(program, rewrite.AfterLocation, nil, app), "/api/cart"))

	backend := httptest.NewServer(app)
	defer backend.Close()
	target, err := url.Parse(backend.URL)
	require.NoError(t, err)
	proxy := rewritehttp.NewProxy(target)
	assert.Equal(t, "/api/login", follow(rewritehttp.Middleware(program, rewrite.AfterLocation, nil, proxy), "/api/cart"))
}

func TestWhatOneMountDoesToFourResponses(t *testing.T) {
	opening, _, _ := strings.Cut(repo.Read(t, mappingPage), "\n## ")
	rows := regexp.MustCompile("(?m)^\\| `(\\S+): (.+)` \\| `\\S+: (.+)` \\|$").FindAllStringSubmatch(opening, -1)
	require.Len(t, rows, 4)
	const ofHost = "__Host-id=7; Path=/; Secure"
	for _, row := range append(rows, []string{1: "Set-Cookie", ofHost, ofHost}) {
		header, sent, want := row[1], row[2], row[3]
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "127.0.0.1:9001"})
		proxy.Transport = inProcess(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set(header, sent) })
		assert.Equal(t, want, get(rewritehttp.Mount("/shop", proxy), "http://shop.example/shop/cart").Header().Get(header))
	}
}
