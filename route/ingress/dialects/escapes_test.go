package dialects_test

import (
	"fmt"
	"regexp"
	"strconv"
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

// loadText loads manifests with the default options, unless opts has others.
func loadText(t *testing.T, text string, opts *dialects.Options) (*site.Site, []ingress.Problem) {
	t.Helper()
	set := new(manifests.Set)
	require.NoError(t, set.Read("site.yaml", strings.NewReader(text)))
	return dialects.Load(set, nil, opts)
}

// ingressText returns an Ingress for one path of shop.example. An @ in annotations stands for ingress-nginx's prefix.
func ingressText(name, class, path, service, annotations string) string {
	pathType := "Prefix"
	if regexp.QuoteMeta(path) != path {
		pathType = "ImplementationSpecific"
	}
	return fmt.Sprintf(`---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: %s, annotations: {%s}}
spec:
  ingressClassName: %s
  rules: [{host: shop.example, http: {paths: [{path: '%s', pathType: %s, backend: {service: {name: %s, port: {number: 80}}}}]}}]
`, name, strings.ReplaceAll(annotations, "@", "nginx.ingress.kubernetes.io/"), class, path, pathType, service)
}

// outcomeOf returns the status of a request, or the Service to which it is forwarded.
func outcomeOf(t *testing.T, s *site.Site, url string) string {
	t.Helper()
	u, err := rewrite.Parse(url)
	require.NoError(t, err)
	var d site.Decision
	s.Decide(&d, site.Request{URL: u}, nil)
	switch {
	case d.Status != 0:
		return strconv.Itoa(d.Status)
	case d.Route.Entry.IsClosed():
		return "500"
	}
	return d.Route.Entry.Backends[0].Service.Name
}

func TestExpressionsOfManifestsMatchEscapes(t *testing.T) {
	const regex = `@use-regex: "true"`
	root := ingressText("root", "nginx", "/", "root", "")
	for _, c := range []struct {
		mode                         ingress.Mode
		path, annotations, url, want string
	}{
		{ingress.Strict, "/u/([A-z0-9-]{36})", regex, "/u/" + strings.Repeat("a", 36), "web"},
		{ingress.Strict, `/u/([\w\s]{1,64})$`, regex, "/u/a%20b", "web"},
		{ingress.Compat, "/(о-компании|контакты|новости|доставка|about)", regex, "/about", "web"},
		{ingress.Compat, "/öffentlich/.+", regex, "/%C3%B6FFENTLICH/x", "web"},
		{ingress.Compat, "/öffentlich/.+", regex, "/%C3%96ffentlich/x", "root"}, // nginx folds only ASCII
		{ingress.Strict, "/gehälter", `@configuration-snippet: 'if ($uri ~ "^/[a-zä]+/admin") { return 403; }'`, "/geh%C3%A4lter/admin", "403"},
	} {
		text := ingressText("web", "nginx", c.path, "web", c.annotations)
		if c.mode == ingress.Compat {
			text += root
		}
		s, _ := loadText(t, text, &dialects.Options{Mode: c.mode})
		assert.Equal(t, c.want, outcomeOf(t, s, "http://shop.example"+c.url), "%s on %s", c.path, c.url)
	}
}

func TestAnExpressionThatEnvoyWouldMissGetsAWarning(t *testing.T) {
	const service = "{name: web, port: 80}"
	for name, textOf := range map[string]func(path string) string{
		"HTTPRoute": func(path string) string {
			return routeWithRules("", "{matches: [{path: {type: RegularExpression, value: '"+path+"'}}], backendRefs: ["+service+"]}")
		},
		"HTTPProxy": func(path string) string {
			return "{apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: a}, spec: {virtualhost: {fqdn: shop.example}, " +
				"routes: [{conditions: [{regex: '" + path + "'}], services: [" + service + "]}]}}"
		},
		"Ingress": func(path string) string { return ingressText("a", "contour", path, "web", "") },
	} {
		for path, warns := range map[string]bool{"/büro/.*": true, "/b%C3%BCro/.*": false, "/[^/]+/.*": false} {
			s, problems := loadText(t, textOf(path), nil)
			assert.Equal(t, "web", outcomeOf(t, s, "http://shop.example/b%C3%BCro/1"), name)
			assert.Equal(t, warns, strings.Contains(fmt.Sprint(problems), "not in Envoy: write /b%C3%BCro/.*"), "%s: %v", name, problems)
		}
	}
}
