package sitehttp_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestHandlerMatchesEngine(t *testing.T) {
	echo := httptest.NewServer(http.HandlerFunc(rewritetest.Echo))
	defer echo.Close()
	for name, rules := range map[string]struct{ entry, backend []rewrite.Rule }{
		"no rules": {},
		"prefix":   {entry: []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}},
		"every hook": {
			entry: []rewrite.Rule{
				{Hook: rewrite.BeforeLocation, Action: rewrite.DeleteQuery("token")},
				{Action: rewrite.RewritePath(`^/u/([^/]+)(.*)`, "/users$2?id=$1")},
			},
			backend: []rewrite.Rule{
				{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/v2")},
				{Hook: rewrite.Forward, Action: rewrite.ReplaceHostSuffix("example", "internal")},
			},
		},
	} {
		s, problems := site.New([]ingress.Entry{{
			Rules:    rules.entry,
			Backends: []ingress.Backend{{Upstream: echo.Listener.Addr().String(), Weight: 1, Rules: rules.backend}},
		}}, nil)
		require.Empty(t, problems)
		for via, opts := range map[string]*sitehttp.Options{"default": nil, "Transport": {Transport: echo.Client().Transport}} {
			t.Run(name+"/"+via, func(t *testing.T) {
				front := httptest.NewServer(sitehttp.New(s, opts))
				defer front.Close()
				require.NoError(t, rewritetest.CheckProxy(t.Context(), front.URL, slices.Concat(rules.entry, rules.backend),
					&rewritetest.ProxyOptions{Hosts: []string{"shop.example", "Shop.Example.:8080", "[::1]"}, Seed: testseed.Of(t, 0)}))
			})
		}
	}
}
