package routers_test

// Guard and GuardExcept behind each kind of router.

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/gin-gonic/gin"
	"github.com/go-chi/chi/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/guardtest"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

func refuseAll(http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })
}

// routes has a handler for each prefix, which ends in a slash.
type routes map[string]http.Handler

// routers gives the routes to each kind of router.
func (rs routes) routers(t *testing.T) map[string]http.Handler {
	mux, router := http.NewServeMux(), chi.NewRouter()
	var list []route.Route[http.Handler]
	for prefix, h := range rs {
		mux.Handle(prefix, h)
		router.Mount(prefix, h)
		list = append(list, routehttp.On(prefix, h))
	}
	handler, err := routehttp.NewHandler(nil, list...)
	require.NoError(t, err)
	return map[string]http.Handler{"ServeMux": mux, "chi": router, "NewHandler": handler}
}

func bodyOf(h http.Handler, target string) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
	return w.Body.String()
}

// leaks returns the targets for which h serves the secret page.
func leaks(h http.Handler, targets []string) (leaked []string) {
	for _, target := range targets {
		if bodyOf(h, target) == secretText {
			leaked = append(leaked, target)
		}
	}
	return leaked
}

// spellingsOfSecretPage returns targets that net/http accepts.
func spellingsOfSecretPage(t *testing.T) (targets []string) {
	random := testseed.Rand(t, 1, 27)
	for n := testsize.Of(t, 1_000, 50_000); len(targets) < n; {
		target := guardtest.Spell(random, secretPage, "static")
		_, err := url.ParseRequestURI(target)
		if err == nil {
			targets = append(targets, target)
		}
	}
	return targets
}

func TestAppsGuardsHoldNginx(t *testing.T)   { checkGuards(t, startNginx(t)) }
func TestAppsGuardsHoldTomcat(t *testing.T)  { checkGuards(t, startTomcat(t)) }
func TestAppsGuardsHoldExpress(t *testing.T) { checkGuards(t, startExpress(t)) }

func checkGuards(t *testing.T, addr string) {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: addr})
	belowApp := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: addr, Path: "/app"})
	targets := spellingsOfSecretPage(t)

	for router, h := range (routes{"/": proxy, "/app/admin/": refuseAll(proxy)}).routers(t) {
		assert.Empty(t, leaks(h, []string{secretPage}), router)
		leaked := leaks(h, targets)
		assert.NotEmpty(t, leaked, "no spelling passes a plain route of %s, so these prove nothing", router)
		t.Logf("%d of %d spellings pass a plain route of %s", len(leaked), len(targets), router)
	}
	for name, guarded := range map[string]routes{
		"Guard":                      {"/": rewritehttp.Guard(proxy, refuseAll, "/app/admin")},
		"GuardExcept":                {"/": rewritehttp.GuardExcept(proxy, refuseAll, "/app/{$}", "/app/static/")},
		"Guard around a mount":       {"/app/": rewritehttp.Guard(rewritehttp.Mount("/app", belowApp), refuseAll, "/app/admin")},
		"GuardExcept around a mount": {"/app/": rewritehttp.GuardExcept(rewritehttp.Mount("/app", belowApp), refuseAll, "/app/{$}", "/app/static/")},
		"Guard in a mount":           {"/app/": rewritehttp.Mount("/app", rewritehttp.Guard(belowApp, refuseAll, "/admin"))},
		"GuardExcept in a mount":     {"/app/": rewritehttp.Mount("/app", rewritehttp.GuardExcept(belowApp, refuseAll, "/{$}", "/static/"))},
	} {
		for router, h := range guarded.routers(t) {
			assert.Equal(t, openText, bodyOf(h, openPage), "%s behind %s", name, router)
			assert.Empty(t, leaks(h, targets), "%s behind %s", name, router)
		}
	}
}

func TestAGuardHasToWrapGinWhole(t *testing.T) {
	gin.SetMode(gin.ReleaseMode)
	newEngine := func(middleware ...gin.HandlerFunc) http.Handler {
		engine := gin.New()
		engine.Use(middleware...).GET(secretPage, func(c *gin.Context) { c.String(http.StatusOK, secretText) })
		return engine
	}
	adapted := gin.WrapH(rewritehttp.Guard(http.NotFoundHandler(), refuseAll, "/app/admin"))
	assert.Equal(t, secretText, bodyOf(newEngine(adapted), secretPage))
	assert.Empty(t, bodyOf(rewritehttp.Guard(newEngine(), refuseAll, "/app/admin"), secretPage))
}

func TestMountOfChiKeepsItsPrefixForAGuard(t *testing.T) {
	secret := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte(secretText)) })
	for prefix, want := range map[string]string{"/app/admin": "", "/admin": secretText} {
		router := chi.NewRouter()
		router.Mount("/app", rewritehttp.Guard(secret, refuseAll, prefix))
		assert.Equal(t, want, bodyOf(router, secretPage), prefix)
	}
}
