package manual_test

// The table of ways to rewrite a request, in the comment of package rewritehttp.

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// A way removes the prefix /app from the requests for next.
type way func(next http.Handler) http.Handler

var programOfWays = rewrite.MustCompile([]rewrite.Rule{
	{Action: rewrite.TrimPathPrefix("/app")},
	{Hook: rewrite.Forward, Action: rewrite.AddQuery("forward", "ran")},
}, nil)

// wayOf makes a way of a function that returns the rewritten request.
func wayOf(change func(*http.Request) (*http.Request, error)) way {
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			rewritten, err := change(r)
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
			next.ServeHTTP(w, rewritten)
		})
	}
}

func waysToRewrite(t *testing.T) map[string]way {
	const hook = rewrite.AfterLocation
	program := programOfWays
	table, err := route.NewTable([]route.Route[int]{{Pattern: route.Pattern{Path: "/app"}}}, nil)
	require.NoError(t, err)
	applyUncleaned := func(r *http.Request) (before, after rewrite.URL, result rewrite.Result) {
		before, err := rewritehttp.URL(r)
		require.NoError(t, err)
		after = before
		result, err = program.Apply(hook, &after, nil)
		require.NoError(t, err)
		return before, after, result
	}
	return map[string]way{
		"Mount":      func(next http.Handler) http.Handler { return rewritehttp.Mount("/app", next) },
		"Handler":    func(next http.Handler) http.Handler { return rewritehttp.Handler(program, nil, next) },
		"Middleware": func(next http.Handler) http.Handler { return rewritehttp.Middleware(program, hook, nil, next) },
		"routehttp.Route": wayOf(func(r *http.Request) (*http.Request, error) {
			_, rewritten, err := routehttp.Route(table, func(int) *rewrite.Program { return program }, nil, r)
			return rewritten, err
		}),
		"WithInverse": wayOf(func(r *http.Request) (*http.Request, error) {
			before, after, result := applyUncleaned(r)
			return rewritehttp.WithInverse(r, before, after, result), nil
		}),
		"Rewrite": wayOf(func(r *http.Request) (*http.Request, error) {
			_, err := rewritehttp.Rewrite(program, hook, nil, r)
			return r, err
		}),
		"Apply": wayOf(func(r *http.Request) (*http.Request, error) {
			_, err := rewritehttp.Apply(program, hook, r)
			return r, err
		}),
		"With": wayOf(func(r *http.Request) (*http.Request, error) {
			_, after, _ := applyUncleaned(r)
			return rewritehttp.With(r, after), nil
		}),
	}
}

func cleans(h http.Handler) bool { return get(h, "/app/a/../cart").Code == http.StatusBadRequest }

func mapsBack(h http.Handler) bool { return follow(h, "/app/to?url=/login") == "/app/login" }

func runsForward(h http.Handler) bool {
	return get(h, "/app/cart").Body.String() == "/cart?forward=ran"
}

// honorsPublic reports whether Public changes what becomes of a redirect from next.
func honorsPublic(w way, next http.Handler) bool {
	const target = "/app/to?url=/app/login"
	return follow(w(next), target) == "/app/app/login" && follow(w(rewritehttp.Public(next)), target) == "/app/login"
}

func TestTableOfWaysToRewrite(t *testing.T) {
	app, proxy := application(), rewritehttp.NewProxy(startApplication(t))
	cell := func(withApp, withProxy bool) string {
		switch {
		case withApp && withProxy:
			return "yes"
		case withProxy:
			return "by proxy"
		case withApp:
			return "only without a proxy"
		}
		return "no"
	}
	observed := make(map[string][]string)
	for name, w := range waysToRewrite(t) {
		observed[name] = []string{
			cell(cleans(w(app)), cleans(w(proxy))),
			cell(mapsBack(w(app)), mapsBack(w(proxy))),
			cell(runsForward(w(app)), runsForward(w(proxy))),
			cell(honorsPublic(w, app), honorsPublic(w, proxy)),
		}
	}

	table := regexp.MustCompile(`//\tWay .*\n((?://\t.*\n)+)`).FindStringSubmatch(repo.Read(t, "rewrite/rewritehttp/doc.go"))
	require.NotNil(t, table)
	documented, gap := make(map[string][]string), regexp.MustCompile(`  +`)
	for line := range strings.Lines(table[1]) {
		cells := gap.Split(strings.Trim(line, "/\t\n"), -1)
		documented[cells[0]] = cells[1:]
	}
	assert.Equal(t, documented, observed)
}

func TestMiddlewareForBeforeLocationLeavesNoForwardRules(t *testing.T) {
	proxy := rewritehttp.NewProxy(startApplication(t))
	assert.Equal(t, "/cart", get(rewritehttp.Middleware(programOfWays, rewrite.BeforeLocation, nil, proxy), "/cart").Body.String())
}

func TestBeforeLocationInAHandlerChangesTheRouteOnlyOutsideTheRouter(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{{Hook: rewrite.BeforeLocation, Action: rewrite.ReplacePathPrefix("/old", "/new")}}, nil)
	router, err := routehttp.NewHandler(nil,
		routehttp.On("/old/", rewritehttp.Handler(program, nil, http.NotFoundHandler())),
		routehttp.On("/new/", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})),
	)
	require.NoError(t, err)
	assert.Equal(t, http.StatusNotFound, get(router, "/old/cart").Code)
	assert.Equal(t, http.StatusOK, get(rewritehttp.Handler(program, nil, router), "/old/cart").Code)
}

func TestAnOuterHandlerMakesPublicCount(t *testing.T) {
	ways, proxy := waysToRewrite(t), rewritehttp.NewProxy(startApplication(t))
	for _, name := range []string{"Middleware", "WithInverse", "routehttp.Route"} {
		inHandler := func(next http.Handler) http.Handler { return rewritehttp.Handler(nil, nil, ways[name](next)) }
		assert.True(t, honorsPublic(inHandler, proxy), name)
	}

	lax := &rewrite.Input{DotSegments: rewrite.ResolveDotSegments}
	inner := rewritehttp.Middleware(programOfWays, rewrite.AfterLocation, lax, proxy)
	assert.Equal(t, http.StatusBadRequest, get(rewritehttp.Handler(nil, nil, inner), "/app/a/../cart").Code)
	assert.Equal(t, http.StatusOK, get(rewritehttp.Handler(nil, lax, inner), "/app/a/../cart").Code)
}
