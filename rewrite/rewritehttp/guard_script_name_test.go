package rewritehttp_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// withHeader returns a guard whose requests all arrive with a header.
func withHeader(guard guardFunc, name string, values ...string) guardFunc {
	return func(next http.Handler, check middleware, paths ...string) http.Handler {
		guarded := guard(next, check, paths...)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Header[name] = values
			guarded.ServeHTTP(w, r)
		})
	}
}

func TestGuardsCheckEveryRequestWithScriptName(t *testing.T) {
	const targets = "/ /static/a /static/admin"
	for name, paths := range map[string]string{"Guard": "/admin", "GuardExcept": "/{$} /static/"} {
		for _, header := range []string{"SCRIPT_NAME", "Script_name", "script_name"} {
			assertChecks(t, withHeader(guardFuncs[name], header, "/other"), paths, targets, "")
			assertChecks(t, withHeader(guardFuncs[name], header, ""), paths, targets, "")
		}
		for _, header := range []string{"Api_key", "Script_type", "X-Script-Type"} {
			assertChecks(t, withHeader(guardFuncs[name], header, "/static"), paths, "", targets)
		}
	}
}

var spellingsOfXScriptName = []string{"X-Script-Name", "X_script_name", "x.script-NAME"}

func TestGuardChecksWhatXScriptNameCanUncover(t *testing.T) {
	for _, header := range spellingsOfXScriptName {
		assertChecks(t, withHeader(rewritehttp.Guard, header, "/app"), "/metrics /app/admin",
			"/app/admin /app/static/admin/k /x/ADMIN /xadmin /x/%61dmin /x/%2561dmin /x/metrics.json",
			"/app/ /app/login /app/my%20file /app/administrator /app/login?next=/app/admin")
	}
}

func TestGuardExceptChecksWhatXScriptNameCanCutOff(t *testing.T) {
	const open = "/{$} /app/{$} /app/login /app/static/ /café/ /a,b/"
	for _, tt := range []struct{ values, checked, passed string }{
		{"/app", "/app/admin", "/ /app/ /app/login /app/static/admin /app/static/100%25"},
		{"/app/", "", "/ /app/ /app/login /app/static/a"},
		{"/app/static", "/app/static/admin", "/app/ /app/login"},
		{"/static/x/", "/app/static/x/admin", ""}, // as a mounted backend sees the path
		{"/app/login", "/app/login", "/app/static/a"},
		{"/app /app/static", "/app/static/admin", ""},
		{"/café", "/caf%C3%A9/admin", ""},
		{"/caf%C3%A9", "/caf%C3%A9/admin", ""},
		{"/a b", "/a,b/admin", ""},
	} {
		for _, header := range spellingsOfXScriptName {
			assertChecks(t, withHeader(rewritehttp.GuardExcept, header, strings.Fields(tt.values)...), open, tt.checked, tt.passed)
		}
	}
}

func TestAllocationsOfGuardsWithScriptNames(t *testing.T) {
	for name, path := range map[string]string{"Guard": "/admin", "GuardExcept": "/static/"} {
		for _, header := range []string{"Script_name", "X_script_name"} {
			checks, r := checking(withHeader(guardFuncs[name], header, "/app"), path), read(t, "GET /static/a")
			assert.Zero(t, testing.AllocsPerRun(10, func() { checks(r) }), "%s: %s", name, header)
		}
	}
}

func TestWorkOfGuardsWithManyScriptNames(t *testing.T) {
	counter := cost.NewCounter(t)
	for name, path := range map[string]string{"Guard": "/admin", "GuardExcept": "/static/"} {
		counter.Linear(name, 300, func(n int) func() {
			guard := withHeader(guardFuncs[name], "X-Script-Name", slices.Repeat([]string{"/app"}, n)...)
			checks, r := checking(guard, path), read(t, "GET /static"+strings.Repeat("/a", n))
			return func() { checks(r) }
		})
	}
}
