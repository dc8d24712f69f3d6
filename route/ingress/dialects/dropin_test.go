package dialects_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestDefaultServerComesLast(t *testing.T) {
	var set manifests.Set
	require.NoError(t, set.Read("shop.yaml", strings.NewReader(`
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: shop}
spec: {virtualhost: {fqdn: shop}, routes: [{services: [{name: web, port: 80}]}]}
`)))
	s, _ := dialects.Load(&set, nil, &dialects.Options{DropIn: true, DefaultBackend: ingress.Service{Name: "pages"}})
	for u, want := range map[rewrite.URL]string{
		{Scheme: "http", Host: "shop", Path: "/healthz"}:   "HTTPProxy",
		{Scheme: "http", Host: "other", Path: "//healthz"}: "health",
		{Scheme: "http", Host: "other", Path: "/"}:         "default-backend",
	} {
		var d site.Decision
		s.Decide(&d, site.Request{URL: u}, nil)
		assert.Contains(t, d.Route.Entry.Source.String(), want)
	}
}
