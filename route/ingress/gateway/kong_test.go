package gateway_test

import (
	"cmp"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/kong"
)

func TestKongAnnotations(t *testing.T) {
	const strip = `konghq.com/strip-path: "true"`
	ignored := []ingress.Code{gateway.CodeUnsupported}
	for name, c := range map[string]struct {
		route, service, controller, path, filter, host, want string
		codes                                                []ingress.Code
	}{
		"none":                {want: "http /orders/7"},
		"strip a prefix":      {route: strip, want: "http /7"},
		"strip an exact path": {route: strip, path: "type: Exact, value: /orders/7", want: "http /"},
		"strip an expression": {route: strip, path: "type: RegularExpression, value: /orders/.*", want: "http /"},
		"the filter wins":     {route: strip, filter: "{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /orders/x}}}", want: "http /orders/x"},
		"on the Service":      {service: "konghq.com/path: /v1, konghq.com/protocol: https", want: "https /v1/orders/7"},
		"methods":             {route: "konghq.com/methods: POST", want: "404"},
		"headers":             {route: "konghq.com/headers.x-key: a", want: "404"},
		"https only":          {route: "konghq.com/protocols: https", want: "426"},
		"aliases":             {route: `konghq.com/host-aliases: "b.example,c.example"`, host: "c.example", want: "http /orders/7"},
		"guarded":             {route: strip + ", konghq.com/plugins: acl", want: "500", codes: []ingress.Code{gateway.CodeGuard}},
		"misspelt":            {route: `konghq.com/strip-paht: "true"`, want: "http /orders/7", codes: []ingress.Code{kong.CodeUnknown}},
		"only for Ingresses":  {route: "konghq.com/rewrite: /x", want: "http /orders/7", codes: ignored},
		"another controller":  {route: strip, service: "konghq.com/path: /v1", controller: "example.com/proxy", want: "http /orders/7", codes: ignored},
	} {
		t.Run(name, func(t *testing.T) {
			set := readSet(t, edge(plainListener),
				`{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: example}, spec: {controllerName: `+cmp.Or(c.controller, "konghq.com/kic-gateway-controller")+`}}`,
				`{kind: Service, metadata: {name: web, annotations: {`+c.service+`}}, spec: {ports: [{port: 80}]}}`,
				`{kind: HTTPRoute, metadata: {name: web, annotations: {`+c.route+`}}, spec: {parentRefs: [{name: edge}], hostnames: [a.example, b.example],
				 rules: [{matches: [{path: {`+cmp.Or(c.path, "value: /orders")+`}}, {path: {value: /other}}], filters: [`+c.filter+`], `+toWeb+`}]}}`)
			a := gateway.Attach(set.Gateways(), set.HTTPRoutes(), set.Cluster(), &gateway.Options{Kong: kong.New(nil)})
			assert.Equal(t, c.codes, codes(a.Problems))
			got := "404"
			switch e := serve(t, &a.Gateways[0], 80, cmp.Or(c.host, "b.example"), "/orders/7"); {
			case e == nil:
			case e.Redirect != nil:
				got = strconv.Itoa(e.Redirect.Status)
			case e.Backends[0].Invalid:
				got = "500"
			default:
				got = e.Backends[0].Scheme + " " + apply(t, e, "/orders/7")
			}
			assert.Equal(t, c.want, got)
		})
	}
	routes := annotatedRoute(t, `"konghq.com/strip-path": "true"`, "{"+toWeb+"}")
	assert.Equal(t, ignored, codes(gateway.Translate(routes, nil).Problems), "without Options.Kong")
}
