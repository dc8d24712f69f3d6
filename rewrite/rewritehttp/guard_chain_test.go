package rewritehttp_test

// What a guard makes of the handlers behind it when it is set up.

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func refuseAll(http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })
}

func TestGuardRefusesRulesThatChangeThePath(t *testing.T) {
	app := http.NotFoundHandler()
	trimAt := func(h rewrite.Hook) *rewrite.Program {
		return rewrite.MustCompile([]rewrite.Rule{{Hook: h, Action: rewrite.TrimPathPrefix("/api")}}, nil)
	}
	trim, harmless := trimAt(rewrite.AfterLocation), rules(rewrite.SetHost("web"), rewrite.DropQuery())
	around := func(next http.Handler) http.Handler {
		next = observehttp.Handler(redirecthttp.Handler(nil, nil, next))
		return rewritehttp.Mount("/a", rewritehttp.Public(rewritehttp.Handler(harmless, nil, rewritehttp.GuardExcept(next, refuseAll))))
	}
	for name, c := range map[string]struct {
		next      http.Handler
		isRefused bool
	}{
		"Handler":                {rewritehttp.Handler(trim, nil, app), true},
		"BeforeLocation":         {rewritehttp.Handler(trimAt(rewrite.BeforeLocation), nil, app), true},
		"Middleware":             {rewritehttp.Middleware(trim, rewrite.AfterLocation, nil, app), true},
		"the host and the query": {rewritehttp.Handler(harmless, nil, app), false},
		"Forward":                {rewritehttp.Handler(trimAt(rewrite.Forward), nil, app), false},
		"a Middleware for that":  {rewritehttp.Middleware(trimAt(rewrite.Forward), rewrite.Forward, nil, app), false},
		"another hook":           {rewritehttp.Middleware(trim, rewrite.BeforeLocation, nil, app), false},
	} {
		for _, next := range []http.Handler{c.next, around(c.next)} {
			message := panicOf(func() { rewritehttp.Guard(next, refuseAll, "/api/admin") })
			if c.isRefused {
				assert.Contains(t, message, ": list the open paths with GuardExcept, ", name)
			} else {
				assert.Equal(t, "<nil>", message, name)
			}
			assert.Equal(t, "<nil>", panicOf(func() { rewritehttp.Guard(next, refuseAll, "/") }), name)
			assert.Equal(t, "<nil>", panicOf(func() { rewritehttp.GuardExcept(next, refuseAll, "/a/static/") }), name)
		}
	}
}

func TestGuardSeesAMountBehindRulesForTheQuery(t *testing.T) {
	h := rewritehttp.Guard(rewritehttp.Handler(rules(rewrite.DropQuery()), nil, rewritehttp.Mount("/app", http.NotFoundHandler())), refuseAll, "/admin")
	w := httptest.NewRecorder()
	h.ServeHTTP(w, read(t, "GET /app/admin"))
	assert.Equal(t, http.StatusUnauthorized, w.Code)
}

func TestGuardExceptRefusesAFolderThatHasItsWholeMount(t *testing.T) {
	app := rewritehttp.Mount("/caf%C3%A9", rewritehttp.Handler(nil, nil, rewritehttp.Mount("/app/", http.NotFoundHandler())))
	for open, isRefused := range map[string]bool{
		"/café/": true, "/caf%C3%A9/app/": true, "/café/app/{$}": false, "/café/app": false, "/café/app/static/": false, "/café/ap/": false,
	} {
		message := panicOf(func() { rewritehttp.GuardExcept(app, refuseAll, "/other/", open) })
		if isRefused {
			assert.Contains(t, message, `opens everything in the mount "/café/app": write "/café/app/{$}"`, open)
		} else {
			assert.Equal(t, "<nil>", message, open)
		}
	}
}
