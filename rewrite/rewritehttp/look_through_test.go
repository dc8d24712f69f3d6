package rewritehttp_test

// A Handler without a program, directly in front of a NewProxy.

import (
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// A layer is one handler of a generated stack, which removes or replaces the prefix /p.
type layer struct {
	name string
	wrap func(http.Handler) http.Handler
}

func routing(program *rewrite.Program, next http.Handler) http.Handler {
	table, _ := route.NewTable([]route.Route[*rewrite.Program]{{Pattern: route.Pattern{Path: "/p"}, Value: program}}, nil)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, rewritten, err := routehttp.Route(table, func(p *rewrite.Program) *rewrite.Program { return p }, nil, r)
		if err != nil {
			http.Error(w, err.Error(), routehttp.Status(err))
			return
		}
		next.ServeHTTP(w, rewritten)
	})
}

func randomLayer(rng *rand.Rand) layer {
	list := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/p")}}
	further := []rewrite.Rule{
		{Action: rewrite.SetHost("web.internal")},
		{Action: pageRules[rng.IntN(len(pageRules))]},
		{Action: rewrite.AddQuery("key", "1")},
		{Action: rewrite.AddPathPrefix("/v2"), Hook: rewrite.Forward},
	}
	for _, rule := range further {
		if rng.IntN(4) == 0 {
			list = append(list, rule)
		}
	}
	program := rewrite.MustCompile(list, nil)
	chosen := []layer{
		{"Mount", func(next http.Handler) http.Handler { return rewritehttp.Mount("/p", next, "X-Next") }},
		{"Handler", func(next http.Handler) http.Handler { return rewritehttp.Handler(program, nil, next) }},
		{"Middleware", func(next http.Handler) http.Handler { return reversible(program, next) }},
		{"Middleware and a writer", func(next http.Handler) http.Handler { return reversible(program, withWriter(next)) }},
		{"Route", func(next http.Handler) http.Handler { return routing(program, next) }},
	}[rng.IntN(5)]
	chosen.name += fmt.Sprint(actionsOf(list))
	if rng.IntN(4) > 0 {
		return chosen
	}
	kind := []rewrite.MappingKind{rewrite.MapLocation, rewrite.MapCookiePath}[rng.IntN(2)]
	return layer{fmt.Sprint(chosen.name, " Public ", kind), func(next http.Handler) http.Handler {
		return chosen.wrap(rewritehttp.Public(next, kind))
	}}
}

// tellingAll sends the values that the request asks for, and says what it has been told about the client.
func tellingAll(w http.ResponseWriter, r *http.Request) {
	location := r.Header.Get("Send-Location")
	w.Header().Set("Location", location)
	w.Header().Set("X-Next", location)
	w.Header().Set("Refresh", "0; url="+location)
	w.Header().Set("Link", "<"+location+">; rel=next, <"+location+">; rel=help")
	w.Header()["Set-Cookie"] = r.Header["Send-Cookie"]
	w.WriteHeader(http.StatusFound)
	fmt.Fprint(w, r.Host, r.URL, r.Header["X-Forwarded-Host"], r.Header["X-Forwarded-Prefix"], r.Header["Destination"])
}

func randomProxy(t *testing.T, rng *rand.Rand) (*httputil.ReverseProxy, string) {
	target := anyOf(rng, "http://web:9001", "http://web:9001/store", "https://web", "http://web/p")
	proxy := newProxy(target, tellingAll)
	mappings, err := rewrite.CompileMappings([]rewrite.Mapping{
		{Kind: rewrite.MapLocation, From: "/login", To: "/store/enter"},
		{Kind: rewrite.MapCookiePath, From: "/store", To: "/store/own"},
	}, nil)
	require.NoError(t, err)
	switch rng.IntN(5) {
	case 0:
		return adjusted(proxy, func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) }), target + " with mappings"
	case 1:
		keeping := func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).Without(rewrite.MapLocation) }
		return adjusted(proxy, keeping), target + " without Locations"
	}
	return proxy, target
}

func TestWrappingAProxyChangesNoAnswer(t *testing.T) {
	rng := testseed.Rand(t, 234, 1)
	wrappers := []func(http.Handler) http.Handler{
		func(next http.Handler) http.Handler { return rewritehttp.Handler(nil, nil, next) },
		func(next http.Handler) http.Handler { return rewritehttp.Mount("/", next) },
	}
	for range 600 {
		proxy, description := randomProxy(t, rng)
		var bare, wrapped http.Handler = proxy, proxy
		for range 1 + rng.IntN(2) {
			wrapped = wrappers[rng.IntN(2)](wrapped)
		}
		prefix := ""
		for range 1 + rng.IntN(3) {
			outer := randomLayer(rng)
			bare = outer.wrap(bare)
			wrapped = outer.wrap(wrapped)
			prefix += "/p"
			description = outer.name + " around " + description
		}
		for range 4 {
			origin := anyOf(rng, "", "http://shop.example", "http://web:9001", "https://web", "http://web.internal", "http://shop.example:9001")
			page := anyOf(rng, "/login", "/store/login", "/store/store/a", "/v2/store/u/8", "/u/8", prefix+"/login", "/")
			header := http.Header{
				"Send-Location": {origin + page},
				"Send-Cookie":   {"id=1; Path=/", "id=2; Path=/store; Domain=web", "id=; Max-Age=0; Path=/", "csrf=3; Path=/"},
				"Referer":       {anyOf(rng, "", origin+page)},
				"Destination":   {prefix + "/copy"},
			}
			line := anyOf(rng, "GET ", "GET ", "MOVE ") + prefix + anyOf(rng, "/cart", "/user/7", "/")
			answer := func(h http.Handler) string {
				w, r := httptest.NewRecorder(), read(t, line)
				r.Header = header.Clone()
				h.ServeHTTP(w, r)
				return fmt.Sprint(w.Code, w.Result().Header, w.Body)
			}
			require.Equal(t, answer(bare), answer(wrapped), "%s: %s %v", description, line, header)
		}
	}
}

func TestAHandlerThatAProxyLooksThroughKeepsItsDuties(t *testing.T) {
	trim := rewrite.TrimPathPrefix("/shop")
	further := newProxy("http://web/store", sendingHeader("X-Next", "http://web/store/store/a"))
	inner := rewritehttp.Handler(nil, nil, further, "X-Next")
	assert.Equal(t, "http://shop.example/shop/store/a", headerOf(rewritehttp.Mount("/shop", inner, "X-Next"), read(t, "GET /shop/"), "X-Next"))
	assert.Equal(t, "http://shop.example/store/a", headerOf(behindRules(inner, trim), read(t, "GET /shop/"), "X-Next"))

	preloading := rewritehttp.Handler(nil, nil, newProxy("http://web/v2", sendingHeader("Link", "</v2/a.css>; rel=preload")), "Link")
	assert.Equal(t, "</a.css>; rel=preload", headerOf(behindRules(preloading, trim), read(t, "GET /shop/"), "Link"))
	assert.Equal(t, "</shop/a.css>; rel=preload", headerOf(rewritehttp.Mount("/shop", preloading, "Link"), read(t, "GET /shop/"), "Link"))

	hostless := rewritehttp.Handler(nil, nil, newProxy("http://web", sendingHeader("Location", "http:///other.example/")))
	assert.Equal(t, "http://shop.example/other.example/", headerOf(behindRules(hostless, trim), read(t, "GET /shop/"), "Location"))

	lax := &rewrite.Input{DotSegments: rewrite.KeepDotSegments}
	keeping := rewritehttp.Handler(nil, lax, newProxy("http://web", showTarget))
	assert.Equal(t, "shop.example/a/../b", outcome(rewritehttp.Middleware(nil, rewrite.AfterLocation, lax, keeping), read(t, "GET /a/../b")))
}

func TestAProxyLooksThroughNoOtherHandler(t *testing.T) {
	proxy := newProxy("http://web", sendingHeader("Location", "http://web/login"))
	for name, inner := range map[string]http.Handler{
		"one with a program":     rewritehttp.Handler(rules(rewrite.AddQuery("a", "1")), nil, proxy),
		"one behind StripPrefix": http.StripPrefix("/en", rewritehttp.Handler(nil, nil, proxy)),
		"one around StripPrefix": rewritehttp.Handler(nil, nil, http.StripPrefix("/en", proxy)),
		"one around Public":      rewritehttp.Handler(nil, nil, rewritehttp.Public(proxy)),
		"one around a rewrite":   rewritehttp.Handler(nil, nil, behindRules(proxy, rewrite.AddQuery("a", "1"))),
	} {
		handler := behindRules(inner, rewrite.TrimPathPrefix("/shop"))
		assert.Equal(t, "http://shop.example/login", headerOf(handler, read(t, "GET /shop/en/cart"), "Location"), name)
	}
}

func TestLookingThroughNeverLosesHTTPS(t *testing.T) {
	inner := rewritehttp.Handler(nil, nil, newProxy("http://web", sendingHeader("Location", "http://web/login")))
	for _, handler := range []http.Handler{
		rewritehttp.Mount("/shop", rewritehttp.TrustHTTPS(inner, always)),
		rewritehttp.TrustHTTPS(behindRules(inner, rewrite.TrimPathPrefix("/shop")), always),
	} {
		assert.Equal(t, "https://shop.example/shop/login", headerOf(handler, read(t, "GET /shop/cart"), "Location"))
	}
}

func TestAProxyThatLooksThroughLogsTheClientsPath(t *testing.T) {
	var logged strings.Builder
	proxy := newProxy("http://web", showTarget)
	proxy.ModifyResponse = func(*http.Response) error { return errors.ErrUnsupported }
	proxy.ErrorLog = log.New(&logged, "", 0)
	outcome(behindRules(rewritehttp.Handler(nil, nil, proxy), rewrite.TrimPathPrefix("/shop")), read(t, "GET /shop/cart"))
	assert.Contains(t, logged.String(), "GET /shop/cart")
}
