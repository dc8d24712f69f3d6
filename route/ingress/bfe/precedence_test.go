package bfe_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
)

// Whichever Ingress is older, the longer path wins, then cookie and header, cookie, and header.
func TestCookieOutranksHeader(t *testing.T) {
	list := []*ingress.Ingress{
		manifest(t, nil, "h.com/a=plain", "h.com/a/b=longer"),
		manifest(t, map[string]string{"router.header": "X: 1"}, "H.com/a/=header"),
		manifest(t, map[string]string{"router.cookie": "c: 1"}, "h.com/a=cookie"),
		manifest(t, map[string]string{"router.cookie": "c: 1", "router.header": "Y: 1"}, "h.com/a=both"),
	}
	for range list {
		list = append(list[1:], list[0])
		table, problems := ingress.Build(bfe.New(nil).Rewrite(list, nil).Entries, nil, func(e *ingress.Entry, _ *ingress.Compiled) (string, error) {
			return e.Backends[0].Service.Name, nil
		})
		require.Empty(t, problems)
		for request, want := range map[string]string{
			"/a": "plain", "/a X": "header", "/a Cookie": "cookie", "/a X Cookie": "cookie", "/a X Y Cookie": "both", "/a/b X Y Cookie": "longer",
		} {
			words, r := strings.Fields(request), &http.Request{Header: http.Header{}}
			for _, name := range words[1:] {
				r.Header.Set(name, map[string]string{"X": "1", "Y": "1", "Cookie": "c=1"}[name])
			}
			got, _ := table.Match(&rewrite.URL{Host: "h.com", Path: words[0]}, rewritehttp.Of(r))
			assert.Equal(t, want, got, request)
		}
	}
}

func TestStarInARewrite(t *testing.T) {
	for _, name := range []string{"path", "path-prefix-add", "path-prefix-trim"} {
		in := []*ingress.Ingress{manifest(t, map[string]string{"rewrite-url." + name: `[{"params": "/v2/*"}]`}, "h.com/a=web")}
		for _, opts := range []*bfe.Options{nil, {Mode: ingress.Compat}, {RefuseLikeController: true}} {
			got := bfe.New(opts).Rewrite(in, nil)
			assert.Equal(t, []string{"warning bfe-star"}, codes(got.Problems), name)
			assert.Len(t, served(got), 1, name)
		}
		got := bfe.New(&bfe.Options{Mode: ingress.Compat, RefuseLikeController: true}).Rewrite(in, nil)
		assert.Equal(t, []string{"error bfe-star"}, codes(got.Problems), name)
		assert.Empty(t, served(got), name)
	}
}

func TestUnusedGroupClosesNothing(t *testing.T) {
	got := translate(manifest(t, map[string]string{"balance.weight": `{"retired": {"old": 0}}`}, "h.com/a=web"), nil)
	assert.Len(t, served(got), 1)
	require.NotEmpty(t, got.Problems)
	for _, p := range got.Problems {
		assert.NotContains(t, p.Detail, "500")
	}
}
