package manual_test

// The page on logins. Its program is tested in internal/test/livetest, and the form login in examples/routers/login.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
)

// requireLogin admits nobody, and sets a cookie as a real login would.
func requireLogin(http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "id", Value: "1", Path: "/"})
		http.Redirect(w, r, "/login?next="+r.RequestURI, http.StatusSeeOther)
	})
}

func requestURI(r *http.Request) string { return r.RequestURI }

func TestAGuardGoesAroundAMount(t *testing.T) {
	mux, proxy := http.NewServeMux(), rewritehttp.NewProxy(started(answering(t, requestURI)))

	app := rewritehttp.Mount("/app", proxy)
	mux.Handle("/app/", rewritehttp.GuardExcept(app, requireLogin, "/app/static/"))

	assert.Equal(t, "/static/a%2Fb", get(mux, "/app/static/a%2Fb").Body.String())
	for _, target := range []string{"/app/", "/app/login", "/app/app/admin", "/app/static/..%2Fadmin"} {
		assert.Equal(t, "/login?next="+target, follow(mux, target))
		assert.Equal(t, "id=1; Path=/", get(mux, target).Header().Get("Set-Cookie"))
	}

	inside := rewritehttp.Mount("/app", rewritehttp.GuardExcept(proxy, requireLogin))
	assert.Equal(t, "/app/login?next=/login", follow(inside, "/app/login"))
	assert.Equal(t, "id=1; Path=/app", get(inside, "/app/login").Header().Get("Set-Cookie"))
}

func TestDrawingOfARequestAndItsRedirect(t *testing.T) {
	backend := serving(t, func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "/cart", r.RequestURI)
		http.Redirect(w, r, fmt.Sprintf("http://%v/home", r.Context().Value(http.LocalAddrContextKey)), http.StatusFound)
	})
	redirectBehind := func(check func(http.Handler) http.Handler) string {
		router := http.NewServeMux()
		router.Handle("/app/", rewritehttp.GuardExcept(rewritehttp.Mount("/app", rewritehttp.NewProxy(backend)), check))
		return follow(router, "http://shop.example/app/cart")
	}
	admit := func(next http.Handler) http.Handler { return next }
	assert.Contains(t, repo.Read(t, "docs/mounts.md"), "^ gets "+redirectBehind(admit)+"\n")
	assert.Contains(t, redirectBehind(requireLogin), "shop.example/login?")
}

func TestAGuardGoesBehindOtherRules(t *testing.T) {
	mux, proxy := http.NewServeMux(), rewritehttp.NewProxy(serving(t, http.RedirectHandler("/up", http.StatusFound).ServeHTTP))
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)

	guarded := rewritehttp.GuardExcept(proxy, requireLogin, "/status")
	mux.Handle("/api/", rewritehttp.Middleware(program, rewrite.AfterLocation, nil, guarded))

	assert.Equal(t, "/api/up", follow(mux, "/api/status"))
	assert.Equal(t, "/login?next=/api/orders", follow(mux, "/api/orders"))
	assert.Equal(t, "/api/login?next=/orders", follow(rewritehttp.Handler(program, nil, guarded), "/api/orders"))
}

func TestWhatMapsBackTheRulesInFrontOfAGuard(t *testing.T) {
	app := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "http://"+r.Host+"/up", http.StatusFound)
	})
	proxy := rewritehttp.NewProxy(serving(t, app))
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}, {Action: rewrite.SetHost("web")}}, nil)
	behindRules := func(next http.Handler) http.Handler {
		return rewritehttp.Middleware(program, rewrite.AfterLocation, nil, rewritehttp.GuardExcept(next, requireLogin, "/status"))
	}
	assert.Equal(t, "http://example.com/api/up", follow(behindRules(proxy), "/api/status"))
	assert.Equal(t, "http://example.com/api/up", follow(behindRules(rewritehttp.Mount("/", proxy)), "/api/status"))
	assert.Equal(t, "http://web/up", follow(behindRules(rewritehttp.Handler(program, nil, proxy)), "/api/status"))
	assert.Equal(t, "http://web/up", follow(behindRules(app), "/api/status"))
}

func TestARewriteURLInFrontOfAGuardIsMappedBack(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/app")}, {Action: rewrite.RewriteURL("/login/{with}", "/auth/{with}")},
	}, nil)
	for base, home := range map[string]string{"/": "/home", "/store": "/store/home"} {
		target := serving(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Set-Cookie", "sid=1; Path="+base)
			http.Redirect(w, r, home, http.StatusFound)
		})
		guarded := rewritehttp.GuardExcept(rewritehttp.NewProxy(target.JoinPath(base)), requireLogin, "/auth/", "/logout")
		h := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, guarded)
		for _, path := range []string{"/app/login/mail", "/app/logout"} {
			assert.Equal(t, "sid=1; Path=/app", get(h, path).Header().Get("Set-Cookie"), path)
			assert.Equal(t, "/app/home", follow(h, path), path)
		}
	}
}

func TestTheHostIsSetBehindTheGuard(t *testing.T) {
	target := serving(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Seen", r.Host+r.RequestURI)
		w.Header().Set("Set-Cookie", "id=1; Path=/up; Domain="+r.Host)
		http.Redirect(w, r, "http://"+r.Host+"/up", http.StatusFound)
	})
	forwardAuth := func(http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "https://sso.example/?rd=http://"+r.Host+r.RequestURI, http.StatusFound)
		})
	}
	guard := func(next http.Handler) http.Handler { return rewritehttp.GuardExcept(next, forwardAuth, "/status") }
	middleware := func(action rewrite.Action, next http.Handler) http.Handler {
		return rewritehttp.Middleware(rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil), rewrite.AfterLocation, nil, next)
	}
	trim, setHost, proxy := rewrite.TrimPathPrefix("/api"), rewrite.SetHost("web.internal"), rewritehttp.NewProxy(target)

	inFront := middleware(trim, middleware(setHost, guard(proxy)))
	assert.Equal(t, "https://sso.example/?rd=http://web.internal/api/orders", follow(inFront, "/api/orders"))

	behind := middleware(trim, guard(middleware(setHost, proxy)))
	assert.Equal(t, "https://sso.example/?rd=http://example.com/api/orders", follow(behind, "/api/orders"))
	header := get(behind, "/api/status").Header()
	assert.Equal(t, "web.internal/status", header.Get("Seen"))
	assert.Equal(t, "http://example.com/api/up", header.Get("Location"))
	assert.Equal(t, "id=1; Path=/api/up; Domain=example.com", header.Get("Set-Cookie"))
}

func TestAGuardGoesBeforeAPick(t *testing.T) {
	picker, err := split.New([]split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}}, nil)
	require.NoError(t, err)
	var served [2]int
	pick := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		i, _ := picker.Pick()
		served[i]++
	})
	guarded := rewritehttp.GuardExcept(pick, requireLogin, "/status")
	for range 100 {
		get(guarded, "/orders")
		get(guarded, "/status")
	}
	assert.Equal(t, [2]int{90, 10}, served)
}

func TestARouteForOneMethodHasItsOwnList(t *testing.T) {
	mux, app := http.NewServeMux(), rewritehttp.Mount("/app", rewritehttp.NewProxy(started(answering(t, requestURI))))
	mux.Handle("/app/", rewritehttp.GuardExcept(app, requireLogin))

	mux.Handle("POST /app/hook", rewritehttp.GuardExcept(app, requireLogin, "/app/hook"))

	for method, status := range map[string]int{"POST": 200, "GET": 303, "OPTIONS": 303} {
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequest(method, "/app/hook", nil))
		assert.Equal(t, status, w.Code, method)
	}
}

func TestWhatAGuardDoesNotSee(t *testing.T) {
	target := started(answering(t, requestURI))
	proxy := rewritehttp.NewProxy(target)
	app := rewritehttp.Mount("/app", proxy)

	assert.Equal(t, "/index.php/admin", get(rewritehttp.Guard(app, requireLogin, "/app/admin"), "/app/index.php/admin").Body.String())

	withTargetsPath := rewritehttp.Guard(rewritehttp.NewProxy(target.JoinPath("api")), requireLogin, "/api/keys")
	assert.Equal(t, "/api/keys", get(withTargetsPath, "/keys").Body.String())

	program := rewrite.MustCompile([]rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.ReplacePathPrefix("/staff", "/admin")}}, nil)
	withForwardRule := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, rewritehttp.Guard(proxy, requireLogin, "/admin"))
	assert.Equal(t, "/admin/", get(withForwardRule, "/staff/").Body.String())
}
