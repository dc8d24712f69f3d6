package guard_test

// A guarded route that has several Services, and cannot be served.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

const (
	edgeGateway = "kind: Gateway\nmetadata: {name: edge}\nspec: {gatewayClassName: traefik, listeners: [{name: http, port: 80, protocol: HTTP}]}"
	openRouteTo = "kind: HTTPRoute\nmetadata: {name: open}\nspec: {parentRefs: [name: edge], hostnames: [h], rules: [backendRefs: [{name: %s, port: 80}]]}"
)

var officeMiddleware = middleware("ipAllowList: {sourceRange: [" + office + "]}")

func TestARejectedRouteProtectsEachOfItsServices(t *testing.T) {
	const guarded = `kind: HTTPRoute
metadata: {name: admin}
spec:
  parentRefs: [{name: edge, sectionName: misspelled}]
  hostnames: [%s]
  rules:
  - matches: [path: {value: /admin}]
    filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: m}}]
    backendRefs: [{name: stable, port: 80}, {name: canary, port: 80}]`
	manyHosts := "h, " + strings.Join(strings.Split("abcdefgijklmnop", ""), ", ")
	for _, service := range []string{"stable", "canary"} {
		p := newProxy().apply(t, edgeGateway, officeMiddleware, fmt.Sprintf(guarded, "h"), fmt.Sprintf(openRouteTo, service))
		assert.Equal(t, []int{500, 400, 200}, p.statuses("http://h/admin", "http://h/x/..%2Fadmin", "http://h/cart"), service)

		p.opts.RouteBudget = 1 // the whole Service is withheld if its guarded paths exceed the budget
		p.apply(t, edgeGateway, officeMiddleware, fmt.Sprintf(guarded, manyHosts), fmt.Sprintf(openRouteTo, service))
		assert.Equal(t, []int{500, 500}, p.statuses("http://h/admin", "http://h/cart"), service)
	}
}

func TestARejectedRouteProtectsAPathWhoseGuardIsOnABackend(t *testing.T) {
	const guarded = `kind: HTTPRoute
metadata: {name: admin}
spec:
  parentRefs: [{name: edge, sectionName: misspelled}]
  hostnames: [h]
  rules:
  - matches: [path: {value: /cart}]
    backendRefs: [{name: canary, port: 80}]
  - matches: [path: {value: /admin}]
    backendRefs:
    - {name: stable, port: 80}
    - {name: canary, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: m}}]}`
	p := newProxy().apply(t, edgeGateway, officeMiddleware, guarded, fmt.Sprintf(openRouteTo, "canary"))
	assert.Equal(t, []int{500, 200}, p.statuses("http://h/admin", "http://h/cart"))
}

func TestAGuardOnABackendClosesOnlyItsShareWhereTheRouteIsServed(t *testing.T) {
	const guarded = `kind: HTTPRoute
metadata: {name: admin}
spec:
  parentRefs: [{name: edge, sectionName: http}, {name: edge, sectionName: misspelled}]
  hostnames: [h]
  rules:
  - backendRefs:
    - {name: stable, port: 80}
    - {name: canary, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: m}}]}`
	p := newProxy().apply(t, edgeGateway, officeMiddleware, guarded)
	assert.ElementsMatch(t, []int{200, 500}, p.statuses("http://h/admin", "http://h/admin"))
}

func TestAnInvalidConditionOfKongClosesAPathWhoseGuardIsOnABackend(t *testing.T) {
	const guarded = `kind: HTTPRoute
metadata: {name: admin, annotations: {konghq.com/methods: 'b a d', konghq.com/headers.x: '~*('}}
spec:
  parentRefs: [name: edge]
  hostnames: [h]
  rules:
  - matches: [path: {value: /admin}]
    backendRefs: [{name: canary, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: m}}]}]`
	kong := strings.Replace(edgeGateway, "traefik", "kong", 1)
	p := newProxy().apply(t, kong, officeMiddleware, guarded, fmt.Sprintf(openRouteTo, "canary"))
	assert.Equal(t, []int{500, 200}, p.statuses("http://h/admin", "http://h/cart"))
}
