package rewritetest_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

var echo = http.HandlerFunc(rewritetest.Echo)

func serve(t *testing.T, h http.Handler) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.URL
}

func TestCheckProxyShrinks(t *testing.T) {
	for got, fault := range map[string]http.HandlerFunc{
		"status 404":                        http.NotFound,
		"/other":                            func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "h /other") },
		"no valid response: unexpected EOF": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"status 200, but not from rewritetest.Echo": func(http.ResponseWriter, *http.Request) {},
	} {
		proxy := serve(t, rewritehttp.Middleware(nil, rewrite.AfterLocation, nil, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(http.StatusEarlyHints)
			if strings.Contains(r.URL.RawPath, "%2F") && strings.Contains(r.URL.RawQuery, "+") {
				fault(w, r)
			} else {
				echo(w, r)
			}
		})))
		for seed := range uint64(2) {
			// Few targets have both characters, and the search ends at the first one.
			opts := &rewritetest.ProxyOptions{Hosts: []string{"h"}, Requests: 20_000, Seed: testseed.Of(t, seed)}
			err := rewritetest.CheckProxy(t.Context(), proxy, nil, opts)
			require.Equal(t, &rewritetest.Mismatch{Host: "h", Target: "/%2F?+", Got: got, Want: "/%2F?+"}, err)
		}
	}
}

func TestCheckProxyOptions(t *testing.T) {
	rules := []rewrite.Rule{
		{Hook: rewrite.Forward, Action: rewrite.SetPort("443")},
		{Hook: rewrite.BeforeLocation, Action: rewrite.HostFromPathPrefix()},
	}
	opts := &rewritetest.ProxyOptions{
		Input:    &rewrite.Input{DotSegments: rewrite.ResolveDotSegments},
		Compile:  &rewrite.Options{AllowedHosts: []string{"*.shop.example"}},
		Hosts:    []string{"h"},
		Requests: 100,
		Seed:     testseed.Of(t, 0),
	}
	p := rewrite.MustCompile(rules, opts.Compile)
	s := httptest.NewTestServer(t, rewritehttp.Middleware(p, rewrite.BeforeLocation, opts.Input, rewritehttp.Middleware(p, rewrite.Forward, nil, echo)))
	s.EnableHTTP2 = true
	s.StartTLS()
	opts.TLSConfig = s.Client().Transport.(*http.Transport).TLSClientConfig
	require.NoError(t, rewritetest.CheckProxy(t.Context(), s.URL, rules, opts))

	// A near miss such as /A.SHOP.EXAMPLE fails too, and could be the shortest failure.
	opts.Skip = func(u rewrite.URL) bool { return !strings.HasPrefix(u.Path, "/a.shop.example") }
	rules[0].Action = rewrite.ReplaceHostSuffix("shop.example", "test")
	want := &rewritetest.Mismatch{Host: "h", Target: "/a.shop.example/", Got: "a.shop.example/", Want: "a.test/"}
	require.Equal(t, want, rewritetest.CheckProxy(t.Context(), s.URL, rules, opts))
}

func TestCheckProxyErrors(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	silent := serve(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		cancel()
		<-t.Context().Done()
	}))
	for _, invalid := range []string{"", "http://", silent[len("http://"):], silent + "/api", silent + "?a"} {
		require.ErrorContains(t, rewritetest.CheckProxy(ctx, invalid, nil, nil), "invalid proxy URL")
	}
	require.ErrorAs(t, rewritetest.CheckProxy(ctx, silent, []rewrite.Rule{{}}, nil), new(rewrite.RuleErrors))
	for want, opts := range map[string]*rewritetest.ProxyOptions{
		`invalid host "a b"`:        {Hosts: []string{"a b"}},
		`invalid host ""`:           {Hosts: []string{""}},
		"every request was skipped": {Skip: func(rewrite.URL) bool { return true }},
	} {
		require.ErrorContains(t, rewritetest.CheckProxy(ctx, silent, nil, opts), want)
	}
	require.ErrorIs(t, rewritetest.CheckProxy(ctx, silent, nil, nil), context.Canceled, "while waiting")
	require.ErrorIs(t, rewritetest.CheckProxy(ctx, silent, nil, nil), context.Canceled, "while dialing")
}

func TestCheckProxyNamesRealDomains(t *testing.T) {
	isNamed := false
	skip := func(u rewrite.URL) bool {
		isNamed = isNamed || strings.Contains(u.Path, "/x.com")
		return u.Path != "/"
	}
	proxy := serve(t, rewritehttp.Handler(nil, nil, echo))
	require.NoError(t, rewritetest.CheckProxy(t.Context(), proxy, nil, &rewritetest.ProxyOptions{Skip: skip}))
	require.True(t, isNamed, "the warning in the documentation is no longer needed")
}

func TestWorkOfGeneratingHardlyDependsOnTheAllowedHosts(t *testing.T) {
	const templates = 20
	var rules []rewrite.Rule
	for i := range templates {
		rules = append(rules, rewrite.Rule{Action: rewrite.Last(rewrite.RewriteURL(fmt.Sprintf("/r%d/{t}", i), fmt.Sprintf("{t}.r%d.example/", i)))})
	}
	address := serve(t, http.NotFoundHandler())
	cost.NewCounter(t).Growth("hosts", templates, 100*templates, 2, func(n int) func() {
		opts := &rewritetest.ProxyOptions{Compile: new(rewrite.Options), Requests: 300, Skip: func(rewrite.URL) bool { return true }}
		for i := range n {
			opts.Compile.AllowedHosts = append(opts.Compile.AllowedHosts, fmt.Sprintf("t%d.r%d.example", i, i*templates/n))
		}
		return func() { _ = rewritetest.CheckProxy(t.Context(), address, rules, opts) } // it complains that all were skipped
	})
}
