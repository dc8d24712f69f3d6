package dialects_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestTheServicePathOfKongLeavesAnExactPathItsRequests(t *testing.T) {
	const services = `{kind: Service, metadata: {name: app, annotations: {konghq.com/path: /base}}, spec: {ports: [{port: 80}]}}
---
{kind: Service, metadata: {name: landing}, spec: {ports: [{port: 80}]}}`
	asIngress := func(service, annotations, path, pathType string) string {
		return fmt.Sprintf(`{kind: Ingress, metadata: {name: %[1]s, annotations: {%s}}, spec: {ingressClassName: kong, rules: [
  {host: h, http: {paths: [{path: %s, pathType: %s, backend: {service: {name: %[1]s, port: {number: 80}}}}]}}]}}`, service, annotations, path, pathType)
	}
	asRoute := func(service, match string) string {
		return fmt.Sprintf(`{kind: HTTPRoute, metadata: {name: %[1]s, annotations: {konghq.com/strip-path: "false"}}, spec: {
  hostnames: [h], rules: [{matches: [%s], backendRefs: [{name: %[1]s, port: 80}]}]}}`, service, match)
	}
	prefix, exact := asIngress("app", "", "/", "Prefix"), asIngress("landing", "", "/", "Exact")
	for _, c := range []struct {
		name, prefix, exact, path string
		want                      string // in Strict, and then in Compat if that differs
	}{
		{"a Prefix", prefix, exact, "/", "landing /"},
		{"a path below it", prefix, exact, "/a", "app /base/a"},
		{"a text prefix", asIngress("app", `konghq.com/strip-path: "true"`, "/a", "ImplementationSpecific"), asIngress("landing", "", "/a", "Exact"), "/a", "landing /a"},
		{"an Exact path for another method", prefix, asIngress("landing", "konghq.com/methods: POST", "/", "Exact"), "/", "app /base"},
		{"an Exact path for another scheme", prefix, asIngress("landing", "konghq.com/protocols: http", "/", "Exact"), "/", "app /base"},
		{"a Prefix with a condition", asIngress("app", "konghq.com/methods: GET", "/", "Prefix"), exact, "/", "landing / | app /base"},
		{"HTTPRoutes", asRoute("app", "{path: {value: /}}"), asRoute("landing", "{path: {type: Exact, value: /}}"), "/", "landing /"},
		{"an Exact match for another method", asRoute("app", "{path: {value: /}}"), asRoute("landing", "{path: {type: Exact, value: /}, method: POST}"), "/", "app /base"},
	} {
		want := strings.Split(c.want, " | ")
		for i, opts := range profiles[:2] {
			s, _ := dialects.Load(read(t, services, c.prefix, c.exact), nil, &opts)
			var d site.Decision
			s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "https", Host: "h", Path: c.path}, Header: methodOnly("GET")}, nil)
			to := d.Forward(0, nil)
			assert.Equal(t, want[i%len(want)], to.Backend.Service.Name+" "+to.URL.Path, "%s in %v", c.name, opts.Mode)
		}
	}
}
