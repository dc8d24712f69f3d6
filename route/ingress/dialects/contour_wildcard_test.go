package dialects_test

// Hosts below a guarded wildcard of Contour, which chooses a host for each scheme separately.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
)

const (
	secureWildcard = "fqdn: '*.h', tls: {secretName: cert}"
	peersOfOffice  = "ipAllowPolicy: [{cidr: 10.0.0.0/8, source: Peer}]"
	tlsOfExactHost = "tls: [{hosts: [a.h], secretName: cert}]"
)

// likeContour returns the options of a prediction, with guards enforced or not.
func likeContour(enforced bool) *dialects.Options {
	opts := &dialects.Options{Mode: ingress.Compat, RefuseLikeController: true}
	if enforced {
		opts.Enforce = guard.New(nil).Enforce
	}
	return opts
}

func assertNothingShadowedOrBypassed(t *testing.T, config *dialects.Config, name string) {
	t.Helper()
	for _, p := range config.Problems {
		assert.NotContains(t, []ingress.Code{ingress.CodeShadowed, ingress.CodeBypass}, p.Code, "%s: %s", name, p.Detail)
	}
}

func TestOnlyHTTPSFallsToAGuardedWildcard(t *testing.T) {
	for _, g := range []struct {
		field    string
		enforced bool
		refusal  string
	}{
		{peersOfOffice, false, "500"},
		{peersOfOffice, true, "403"},
		{"authorization: {extensionRef: {name: sso}}", true, "500"},
	} {
		wildcard := contourRoot("w", secureWildcard+", "+g.field, "", "prefix: / wild")
		for _, service := range []string{"wild", "own"} {
			root, path := contourRoot("r", "fqdn: a.h", "", "prefix: / "+service), contourIngress(service, "a.h", "/", "")
			cart := contourRoot("r", "fqdn: a.h", "", "prefix: /cart cart")
			for kind, objects := range map[string][]string{
				"an HTTPProxy":                     {root},
				"an Ingress":                       {path},
				"both":                             {cart, path},
				"an HTTPProxy beside another host": {root, contourIngress("other", "other.example", "/", "")},
				"an HTTPProxy and another class":   {cart, strings.Replace(path, "contour", "nginx", 1)},
			} {
				name := fmt.Sprintf("%s to %s below %v", kind, service, g)
				config := compileContour(t, likeContour(g.enforced), nil, append(objects, wildcard)...)
				assert.Equal(t, service, serviceFor(config, "http://a.h/"), name)
				assert.Equal(t, g.refusal, serviceFor(config, "https://b.h/"), name)
				assert.NotEqual(t, "wild", serviceFor(config, "http://b.h/"), name)
				assertNothingShadowedOrBypassed(t, config, name)
				// Another controller's Ingress keeps the requests that go to no guarded Service.
				mayKeepHTTPS := kind == "an HTTPProxy and another class" && service == "own"
				if !mayKeepHTTPS {
					assert.Equal(t, g.refusal, serviceFor(config, "https://a.h/"), name)
				}
			}
		}
	}
}

func TestOnlyHTTPFallsToAGuardedWildcard(t *testing.T) {
	onlyHTTPS := strings.Replace(contourIngress("wild", "a.h", "/", tlsOfExactHost),
		"{name: wild}", "{name: wild, annotations: {kubernetes.io/ingress.allow-http: 'false'}}", 1)
	for wildcard, want := range map[string]string{"fqdn: '*.h'": "403", secureWildcard: "301"} {
		config := compileContour(t, likeContour(true), nil, onlyHTTPS, contourRoot("w", wildcard+", "+peersOfOffice, "", "prefix: / wild"))
		assert.Equal(t, "wild", serviceFor(config, "https://a.h/"), wildcard)
		assert.Equal(t, want, serviceFor(config, "http://a.h/"), wildcard)
		assertNothingShadowedOrBypassed(t, config, wildcard)
	}
}

func TestLongerGuardedPathOfAWildcardStaysClosedOverHTTP(t *testing.T) {
	wildcard := contourRoot("w", secureWildcard+", "+peersOfOffice, "", "prefix: /admin web")
	config := compileContour(t, likeContour(true), nil, wildcard, contourRoot("r", "fqdn: a.h", "", "prefix: / web"))
	assert.Equal(t, "web", serviceFor(config, "http://a.h/"))
	assert.Equal(t, "500", serviceFor(config, "http://a.h/admin"))
	assert.Equal(t, "403", serviceFor(config, "https://a.h/admin"))
}

func TestRouteThatTwoRootsIncludeIsNotInherited(t *testing.T) {
	const includes = "includes: [{name: shared}]"
	config := compileContour(t, likeContour(true), nil,
		"kind: HTTPProxy\nmetadata: {name: shared}\nspec: {routes: [{conditions: [{prefix: /admin}], services: [{name: web, port: 80}]}]}",
		contourRoot("first", "fqdn: '*.h'", includes), contourRoot("second", "fqdn: a.h, "+peersOfOffice, includes),
		contourIngress("web", "", "/", ""))
	assert.Equal(t, "web", serviceFor(config, "http://b.h/admin"))
	assert.Equal(t, "403", serviceFor(config, "http://a.h/admin"))
	assert.Equal(t, "500", serviceFor(config, "http://unknown/admin"), "the guard of a.h is protected from the rule without a host")
}
