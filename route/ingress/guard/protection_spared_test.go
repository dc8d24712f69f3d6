package guard_test

// This file tests working set-ups that resemble a way around a guard.

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
)

func TestStandInForAnAlternativeSparesAnEarlierTable(t *testing.T) {
	p := newProxy().apply(t,
		object{name: "guarded", host: "*.h", path: "/(admin|metrics)", regex: true, annotations: []string{officeOnly, prefix + "use-regex: 'true'"}}.String(),
		object{host: "a.h", service: "api"}.String(),
		object{class: "HTTPRoute", name: "all", host: "a.h"}.String(),
		object{class: "HTTPRoute", name: "admin", host: "a.h", path: "/admin"}.String(),
	)
	for _, path := range []string{"/metrics", "/metrics/a%2Fb", "//metrics"} {
		assert.Equal(t, 200, p.get(outsider, "http://a.h"+path).Code, path)
		assert.Equal(t, "api", p.backend(), path)
	}
}

func TestHiddenGuardSparesAHostWithItsOwnHTTPRoute(t *testing.T) {
	p := newProxy().apply(t,
		object{name: "guarded", host: "*.h", path: "/admin", annotations: []string{officeOnly}}.String(),
		object{host: "a.h", path: "/pub"}.String(),
		object{class: "HTTPRoute", name: "all", host: "*.h"}.String(),
		object{class: "HTTPRoute", name: "own", host: "a.h", service: "api"}.String(),
	)
	assert.Equal(t, 200, p.get(outsider, "http://a.h/admin").Code)
	assert.False(t, slices.ContainsFunc(p.problems, func(p ingress.Problem) bool { return p.Code == ingress.CodeBypass }), p.problems)
}

func TestExceptionSparesItsAlternative(t *testing.T) {
	r := serveFile(t, guardedEverywhere(`/(admin|metrics)`, "/admin", "/")+"\n- {path: /metrics, priority: 1, upstream: 'x:1'}")
	assert.Equal(t, []int{200, 200}, r.statuses("/admin", "/metrics"))
	assert.Empty(t, r.Problems)
}

func TestStandInSparesAnExpressionBehindTheBroaderRoute(t *testing.T) {
	r := serveFile(t, guardedEverywhere(`/(admin|api/keys)`, "/admin", "/api", "'/(status|api/keys)$', path_type: Regex"))
	assert.Equal(t, []int{200, 500}, r.statuses("/api/keys", "/api/keys/1"))
}

// The Ingress / gets the request first, so the HTTPRoute never does, however the guard is written.
func TestShadowedHTTPRouteSparesNothing(t *testing.T) {
	for _, expr := range []string{"/metrics", "/(metrics|admin)", "/(admin|metrics)"} {
		p := newProxy().apply(t,
			object{name: "guarded", host: "*.h", path: expr, regex: true, annotations: []string{officeOnly, prefix + "use-regex: 'true'"}}.String(),
			object{host: "a.h"}.String(),
			object{name: "admin", host: "a.h", path: "/admin"}.String(),
			object{class: "HTTPRoute", host: "a.h", path: "/metrics"}.String(),
		)
		assert.Equal(t, 500, p.get(outsider, "http://a.h/metrics").Code, expr)
	}
}
