package manual_test

// The recipes of the manual that compute the backend's URL in the user's own handler.

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func rewriting(program *rewrite.Program, target *url.URL) http.Handler {
	input, proxy := new(rewrite.Input), rewritehttp.NewProxy(target)
	serve := func(w http.ResponseWriter, r *http.Request) {
		client, err := rewritehttp.URL(r)
		if err == nil {
			err = input.Clean(&client, nil)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		u, result := client, rewrite.Result{}
		for _, hook := range rewrite.Hooks() {
			step, err := program.Apply(hook, &u, nil)
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
			result = result.Then(step)
		}
		proxy.ServeHTTP(w, rewritehttp.WithInverse(r, client, u, result))
	}
	return rewritehttp.Handler(nil, input, http.HandlerFunc(serve))
}

var tenantName = regexp.MustCompile(`^[a-z0-9_-]+$`)

func byTenant(target *url.URL, tenantOf func(*http.Request) string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tenant := tenantOf(r)
		if !tenantName.MatchString(tenant) {
			http.Error(w, "no valid tenant", http.StatusForbidden)
			return
		}
		rewritehttp.NewProxy(target.JoinPath("t", tenant)).ServeHTTP(w, r)
	})
}

func loggedInAs(tenant string) func(*http.Request) string {
	return func(*http.Request) string { return tenant }
}

func programAt(hook rewrite.Hook, action rewrite.Action) *rewrite.Program {
	return rewrite.MustCompile([]rewrite.Rule{{Hook: hook, Action: action}}, nil)
}

// echoingTarget returns the URL of a backend that answers with the target of its request line.
func echoingTarget(t *testing.T) *url.URL {
	return started(answering(t, func(r *http.Request) string { return r.RequestURI }))
}

func TestTrafficThroughTheRecipeForApply(t *testing.T) {
	traffictest.Run(t, traffictest.Proxy{New: func(_ *testing.T, target *url.URL) http.Handler {
		return rewriting(programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/app")), target)
	}})
}

func TestTheRecipeForApplyRunsEachHookOnce(t *testing.T) {
	proxy := serving(t, rewriting(rewrite.MustCompile(rulesOfEachHook, nil), serving(t, rewritetest.Echo)).ServeHTTP)
	options := &rewritetest.ProxyOptions{Requests: 300, Seed: testseed.Rand(t, 1, 2).Uint64()}
	assert.NoError(t, rewritetest.CheckProxy(t.Context(), proxy.String(), rulesOfEachHook, options))
}

func TestAPlainHandlerChoosesABackendByTheRewrittenURL(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/app")},
		{Hook: rewrite.Forward, Action: rewrite.AddQuery("via", "proxy")},
	}, nil)
	backends := http.NewServeMux()
	backends.Handle("/users/", rewritehttp.NewProxy(echoingTarget(t)))
	backends.Handle("/", rewritehttp.NewProxy(serving(t, http.RedirectHandler("/login", http.StatusFound).ServeHTTP)))
	handler := rewritehttp.Handler(program, nil, backends)
	assert.Equal(t, "/users/7?via=proxy", get(handler, "/app/users/7").Body.String())
	assert.Equal(t, "/app/login", follow(handler, "/app/cart"))
}

func TestTheRecipeForApplyAddsThePrefixOnce(t *testing.T) {
	const referer = "http://shop.example/app/cart"
	target := serving(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.FormValue("to"), http.StatusFound) })
	handler := rewriting(programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/app")), target)
	for to, want := range map[string]string{"/login": "/app/login", referer: referer} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "http://shop.example/app/add?to="+to, nil)
		r.Header.Set("Referer", referer)
		handler.ServeHTTP(w, r)
		assert.Equal(t, want, w.Header().Get("Location"))
	}
}

func TestWithoutAHandlerARedirectToTheRefererIsLeftAlone(t *testing.T) {
	target := serving(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.Referer(), http.StatusFound) })
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "http://shop.example/app/add", nil)
	r.Header.Set("Referer", "http://shop.example/app/cart")
	client, err := rewritehttp.URL(r)
	assert.NoError(t, err)
	u := client
	result, err := programAt(rewrite.AfterLocation, rewrite.TrimPathPrefix("/app")).Apply(rewrite.AfterLocation, &u, nil)
	assert.NoError(t, err)
	rewritehttp.NewProxy(target).ServeHTTP(w, rewritehttp.WithInverse(r, client, u, result))
	assert.Equal(t, "http://shop.example/app/cart", w.Header().Get("Location"))
}

func TestTheDecodedPathIsEscapedTwice(t *testing.T) {
	r := httptest.NewRequest("GET", "/a%20b%2Fc", nil)
	u := rewrite.URL{Path: r.URL.Path}
	assert.NoError(t, new(rewrite.Input).Clean(&u, nil))
	r.URL.Path = u.Path
	assert.Equal(t, "/a%2520b/c", r.URL.RequestURI())
}

func TestForwardRulesSeeTheTargetOnlyIfTheProxyRunsThem(t *testing.T) {
	target := echoingTarget(t)
	target.Path, target.RawQuery = "/base", "key=1"
	program := rewrite.MustCompile([]rewrite.Rule{
		{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/v2")},
		{Hook: rewrite.Forward, Action: rewrite.KeepQuery("page")},
	}, nil)
	const request = "/a%20b?page=2&x=3"
	assert.Equal(t, "/base/v2/a%20b?key=1&page=2", get(rewriting(program, target), request).Body.String())
	assert.Equal(t, "/v2/base/a%20b?page=2", get(rewritehttp.Handler(program, nil, rewritehttp.NewProxy(target)), request).Body.String())
}

func TestAHandlerNeedsItsNext(t *testing.T) {
	assert.Equal(t, http.StatusNotFound, get(rewritehttp.Handler(nil, nil, http.NotFoundHandler()), "/").Code)
	assert.Panics(t, func() { get(rewritehttp.Handler(nil, nil, nil), "/") })
}

// The table's backend is at the root, so a Forward rule removes the tenant's path again.
func TestTrafficThroughTheRecipeForTenants(t *testing.T) {
	toRoot := programAt(rewrite.Forward, rewrite.TrimPathPrefix("/t/acme"))
	traffictest.Run(t, traffictest.Proxy{New: func(_ *testing.T, target *url.URL) http.Handler {
		return rewritehttp.Mount("/app", rewritehttp.Handler(toRoot, nil, byTenant(target, loggedInAs("acme"))))
	}})
}

func TestClientsStayBelowTheirTenant(t *testing.T) {
	target := echoingTarget(t)
	handler := rewritehttp.Handler(nil, nil, byTenant(target, loggedInAs("acme")))
	assert.Equal(t, "/t/acme/cart/a%2Fb?x=1", get(handler, "/cart/a%2Fb?x=1").Body.String())

	withRule := rewritehttp.Handler(programAt(rewrite.AfterLocation, rewrite.AddPathPrefix("/t/acme")), nil, rewritehttp.NewProxy(target))
	for _, path := range []string{"/..%2Fother/cart", "/..;/other", "/a/..%2F%2e%2e%2fother"} {
		assert.Equal(t, http.StatusBadRequest, get(handler, path).Code, path)
		assert.Equal(t, http.StatusBadRequest, get(withRule, path).Code, path)
	}
	for _, tenant := range []string{"", ".", "..", "a/b", "%2e%2e", "acme\n"} {
		assert.Equal(t, http.StatusForbidden, get(byTenant(target, loggedInAs(tenant)), "/").Code, "%q", tenant)
	}
	unchecked := rewritehttp.NewProxy(target.JoinPath("t", url.PathEscape("..")))
	assert.Equal(t, "/t/other/cart", get(unchecked, "/t/other/cart").Body.String())
}

func TestRedirectsLoseThePathOfTheTenant(t *testing.T) {
	target := serving(t, http.RedirectHandler("/t/acme/login", http.StatusFound).ServeHTTP)
	assert.Equal(t, "/login", follow(rewritehttp.Handler(nil, nil, byTenant(target, loggedInAs("acme"))), "/cart"))
}

// If the recipe had a Handler of its own, that one would hide the tenant's folder from the mount.
func TestAMountAroundTheRecipeKnowsTheFolderOfTheTenant(t *testing.T) {
	target := serving(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Next", "/t/acme/page2")
		http.Redirect(w, r, "/login", http.StatusFound)
	})
	header := get(rewritehttp.Mount("/app", byTenant(target, loggedInAs("acme")), "X-Next"), "/app/cart").Header()
	assert.Equal(t, "/app/page2", header.Get("X-Next"))
	assert.Equal(t, "/login", header.Get("Location"), "it lies outside the tenant's folder")
}
