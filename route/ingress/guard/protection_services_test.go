package guard_test

// Which Services a route with a guard protects if it cannot be served.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestARejectedRouteProtectsEachOfItsServices(t *testing.T) {
	const (
		gateway = "kind: Gateway\nmetadata: {name: edge}\nspec: {gatewayClassName: traefik, listeners: [{name: http, port: 80, protocol: HTTP}]}"
		guarded = `kind: HTTPRoute
metadata: {name: admin}
spec:
  parentRefs: [{name: edge, sectionName: misspelled}]
  hostnames: [%s]
  rules:
  - matches: [path: {value: /admin}]
    filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: m}}]
    backendRefs: [{name: stable, port: 80}, {name: canary, port: 80}]`
		open = "kind: HTTPRoute\nmetadata: {name: open}\nspec: {parentRefs: [name: edge], hostnames: [h], rules: [backendRefs: [{name: %s, port: 80}]]}"
	)
	allowList := middleware("ipAllowList: {sourceRange: [" + office + "]}")
	manyHosts := "h, " + strings.Join(strings.Split("abcdefgijklmnop", ""), ", ")
	for _, service := range []string{"stable", "canary"} {
		p := newProxy().apply(t, gateway, allowList, fmt.Sprintf(guarded, "h"), fmt.Sprintf(open, service))
		assert.Equal(t, []int{500, 400, 200}, p.statuses("http://h/admin", "http://h/x/..%2Fadmin", "http://h/cart"), service)

		p.opts.RouteBudget = 1 // the whole Service is withheld if its guarded paths exceed the budget
		p.apply(t, gateway, allowList, fmt.Sprintf(guarded, manyHosts), fmt.Sprintf(open, service))
		assert.Equal(t, []int{500, 500}, p.statuses("http://h/admin", "http://h/cart"), service)
	}
}

func TestAnUnhandledFilterOfABackendClosesNoOtherRoute(t *testing.T) {
	const (
		gateway  = "kind: Gateway\nmetadata: {name: edge}\nspec: {gatewayClassName: traefik, listeners: [{name: http, port: 80, protocol: HTTP}]}"
		open     = "kind: HTTPRoute\nmetadata: {name: open}\nspec: {parentRefs: [name: edge], hostnames: [h], rules: [backendRefs: [{name: web, port: 80}]]}"
		filtered = `kind: HTTPRoute
metadata: {name: admin}
spec:
  parentRefs: [{name: edge, sectionName: %s}]
  hostnames: [h]
  rules:
  - matches: [path: {value: /admin}]
    backendRefs: [{name: web, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: m}}]}]`
	)
	header := middleware("headers: {customRequestHeaders: {X-A: b}}")
	for section, want := range map[string]int{"http": 500, "misspelled": 200} {
		p := newProxy().apply(t, gateway, header, fmt.Sprintf(filtered, section), open)
		assert.Equal(t, []int{want, 200}, p.statuses("http://h/admin", "http://h/cart"), section)
	}
}
