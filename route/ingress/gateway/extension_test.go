package gateway_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/traefik"
)

var middlewares = map[string]string{
	"strip":  "stripPrefix: {prefixes: [/orders]}",
	"add":    "addPrefix: {prefix: /v1}",
	"https":  "redirectScheme: {scheme: https}",
	"office": "ipAllowList: {sourceRange: [192.0.2.0/24]}",
	"login":  "forwardAuth: {address: 'http://login.example/'}",
}

func TestExtensionRef(t *testing.T) {
	invalid := []ingress.Code{gateway.CodeFilter}
	for name, c := range map[string]struct {
		filters, handled, controller, rival, want string
		enforce                                   bool
		codes                                     []ingress.Code
	}{
		"in order":            {filters: "strip add", want: "/v1/7 [] [{set X-Forwarded-Prefix /orders}]"},
		"missing":             {filters: "absent", want: "500", codes: invalid},
		"handled by type":     {filters: "absent", handled: "ExtensionRef", want: "/orders/7 [ExtensionRef"},
		"handled by kind":     {filters: "strip", handled: "Middleware", want: "/orders/7 [ExtensionRef"},
		"another kind":        {filters: "absent", handled: "SnippetsFilter", want: "500", codes: invalid},
		"another controller":  {filters: "strip", controller: "example.com/proxy", want: "500", codes: invalid},
		"unenforced":          {filters: "office", want: "500", codes: []ingress.Code{traefik.CodeAccess}},
		"enforced":            {filters: "office", enforce: true, want: "/orders/7 [allow 192.0.2.0/24]"},
		"login after rewrite": {filters: "strip login", enforce: true, want: "500", codes: invalid},
		"redirect":            {filters: "https strip", want: "302"},
		"late redirect":       {filters: "strip https", want: "500", codes: invalid},
		"an earlier rule":     {filters: "https", rival: "{matches: [{path: {value: /orders}}], " + toWeb + "},", want: "/orders/7 []"},
	} {
		t.Run(name, func(t *testing.T) {
			filters := ""
			for name := range strings.FieldsSeq(c.filters) {
				filters += "{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: " + name + "}},"
			}
			objects := []string{
				edge(plainListener),
				`{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: example}, spec: {controllerName: ` + cmp.Or(c.controller, "traefik.io/gateway-controller") + `}}`,
				`{kind: HTTPRoute, metadata: {name: web}, spec: {parentRefs: [{name: edge}], rules: [` + c.rival + `{matches: [{path: {value: /orders}}], filters: [` + filters + `], ` + toWeb + `}]}}`,
			}
			for name, spec := range middlewares {
				objects = append(objects, `{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: `+name+`}, spec: {`+spec+`}}`)
			}
			set := readSet(t, objects...)
			cluster := set.Cluster()
			if c.enforce {
				cluster.Enforce = func(policy.Spec, *ingress.Cluster) (any, error) { return true, nil }
			}
			a := gateway.Attach(set.Gateways(), set.HTTPRoutes(), cluster, &gateway.Options{Traefik: traefik.New(nil), Handled: []string{c.handled}})
			assert.Equal(t, c.codes, codes(a.Problems))
			got := "500"
			if e := serve(t, &a.Gateways[0], 80, "a.example", "/orders/7"); e.Redirect != nil {
				got = fmt.Sprint(e.Redirect.Status)
			} else if !e.IsClosed() {
				got = fmt.Sprint(apply(t, e, "/orders/7"), " ", e.Policies, e.RequestHeaders)
			}
			assert.True(t, strings.HasPrefix(got, c.want), got)
		})
	}
}

func TestCaptureIsLiteral(t *testing.T) {
	for path, want := range map[string]bool{"/new/$1": true, "/${rest}": true, "/a$request_uri": true, "/$metadata": false} {
		got := gateway.Translate([]*gateway.HTTPRoute{decode(t, "web", prefixRule("/old", path))}, nil)
		assert.Equal(t, want, len(got.Problems) > 0 && got.Problems[0].Code == gateway.CodeCapture, path)
	}
}

func TestMiddlewareImpliesRanking(t *testing.T) {
	set := readSet(t, `{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: add}, spec: {`+middlewares["add"]+`}}`,
		`{kind: HTTPRoute, metadata: {name: web}, spec: {rules: [{`+toWeb+`}, {matches: [{path: {type: RegularExpression, value: ^/a.*$}}],
		 filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: add}}], `+toWeb+`}]}}`)
	got := (&gateway.Options{Traefik: traefik.New(nil)}).Translate(set.HTTPRoutes(), set.Cluster())
	assert.Equal(t, "/v1/a", apply(t, find(t, got.Entries, nil, "http://a.example/a", nil), "/a"))
}
