package guard_test

// The guards of APISIX, Higress, Skipper and YARP.

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

const (
	apisixAllowList  = "k8s.apisix.apache.org/allowlist-source-range: " + office
	higressAllowList = "higress.io/whitelist-source-range: " + office
)

func ingressClass(name, controller string) string {
	return "kind: IngressClass\nmetadata: {name: " + name + "}\nspec: {controller: " + controller + "}"
}

// statusOfMapped returns the answer to an outsider, where the classes of those controllers are mapped to dialects.
func statusOfMapped(t *testing.T, objects ...string) int {
	p := newProxy()
	p.classes = values{"apisix": "nginx", "higress": "traefik", "skipper": "kong", "yarp": "haproxy", "alb": "nginx", "public": "contour"}
	return p.apply(t, objects...).get(outsider, "/").Code
}

func TestTheValueDecidesWhetherAGatewayGuards(t *testing.T) {
	for _, c := range []struct{ class, key, on, off string }{
		{"apisix", "k8s.apisix.apache.org/allowlist-source-range", office, "0.0.0.0/0,::/0"},
		{"apisix", "k8s.apisix.apache.org/auth-type", "keyAuth", "none"},
		{"apisix", "k8s.apisix.apache.org/enable-csrf", "true", "false"},
		{"higress", "higress.io/blacklist-source-range", office, ""},
		{"higress", prefix + "whitelist-source-range", office, ""},
		{"skipper", "zalando.org/skipper-filter", `compress() -> oauthTokeninfoAnyScope("uid")`, `setResponseHeader("X", "basicAuth()")`},
		{"skipper", "zalando.org/skipper-filter", `modPath(/[/"]/, "") -> webhook ("http://a")`, `forwardToken("X") // webhook()`},
		{"skipper", "zalando.org/skipper-predicate", `Method("GET") && ClientIP("10.0.0.0/8")`, `Header("Source", "a")`},
		{"skipper", "zalando.org/skipper-routes", `a: Path("/") -> status(403) -> <shunt>`, `a: Path("/") -> status(200) -> <shunt>`},
		{"skipper", "zalando.org/skipper-routes", `a: Path("/") -> <shunt>`, `a: Path("/") -> redirectTo(302, "/b") -> <shunt>`},
		{"yarp", "yarp.ingress.kubernetes.io/authorization-policy", "default", "Anonymous"},
	} {
		assert.Equal(t, 500, statusOfMapped(t, annotated(c.class, c.key+": '"+c.on+"'")), "%s: %s", c.key, c.on)
		assert.Equal(t, 200, statusOfMapped(t, annotated(c.class, c.key+": '"+c.off+"'")), "%s: %s", c.key, c.off)
	}
}

func TestTheClassDecidesWhetherAGuardIsALeftover(t *testing.T) {
	takenOver := ingressClass("nginx", "higress.io/higress-controller")
	for want, clusters := range map[int][][]string{
		500: {
			{annotated("apisix-inner", apisixAllowList, prefix+"proxy-body-size: 1m")},
			{annotated("apisix", officeOnly, apisixAllowList)},
			{annotated("nginx", higressAllowList)},
			{annotated("public", officeOnly)},
			{annotated("public", apisixAllowList)},
			{annotated("public", apisixAllowList), ingressClass("public", "apisix.apache.org/apisix-ingress-controller")},
			{annotated("nginx", higressAllowList), takenOver},
			{annotated("nginx", prefix+"blacklist-source-range: "+office), takenOver},
		},
		403: { // beside another guard, a leftover closes nothing
			{annotated("nginx", officeOnly), takenOver},
			{annotated("nginx", officeOnly, higressAllowList)},
			{annotated("nginx", officeOnly, apisixAllowList), takenOver},
			{annotated("nginx", officeOnly, higressAllowList), ingressClass("nginx", "readdress.example/higress/ingress")},
			{annotated("alb", officeOnly, apisixAllowList)},
			{annotated("apisix", officeOnly, apisixAllowList), ingressClass("apisix", "k8s.io/ingress-nginx")},
		},
	} {
		for _, objects := range clusters {
			assert.Equal(t, want, statusOfMapped(t, objects...), objects)
		}
	}
}

func TestPluginConfigsOfAPISIX(t *testing.T) {
	const config = "apiVersion: apisix.apache.org/v2\nkind: ApisixPluginConfig\nmetadata: {name: p}\nspec: {plugins: "
	in := annotated("apisix", "k8s.apisix.apache.org/plugin-config-name: p")
	assert.Equal(t, 500, statusOfMapped(t, in))
	assert.Equal(t, 500, statusOfMapped(t, in, config+"[{name: cors}, {name: openid-connect}]}"))
	assert.Equal(t, 200, statusOfMapped(t, in, config+"[{name: cors}, {name: key-auth, enable: false}]}"))
}
