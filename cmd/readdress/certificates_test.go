package main

import "testing"

func TestDiffComparesCertificatesOfEachClass(t *testing.T) {
	secured := func(name, class, host, tls string) string {
		return edited(hostedIngress(name, class, host, "/", ""), "rules:", "tls: ["+tls+"], rules:")
	}
	proxy := func(name, spec string) string {
		return manifest("projectcontour.io/v1", "HTTPProxy", name, "spec: {"+spec+"}")
	}
	const (
		changed = "{hosts: [eu.shop.example], secretName: «old¦new»}"
		dropped = "«{hosts: [eu.shop.example], secretName: old}¦»"
		routes  = "routes: [{services: [{name: web, port: 80}]}]"
		isNew   = "the certificate was default/old and is now default/new"
		isLost  = "the certificate was default/old and is now the proxy's default"
	)
	news := httpRoute("news", "news.shop.example", "{backendRefs: [{name: news, port: 80}]}")
	gateway := news + manifest("gateway.networking.k8s.io/v1", "Gateway", "edge",
		"spec: {gatewayClassName: main, listeners: [{name: a, protocol: HTTPS, port: 443, tls: {certificateRefs: [{name: old}]}}]}")
	onlyDefault := manifest("networking.k8s.io/v1", "Ingress", "web",
		"spec: {ingressClassName: nginx, tls: ["+changed+"], defaultBackend: {service: {name: web, port: {number: 80}}}}")
	checkEdits(t, "", map[string]editCase{
		"beside a route without its Gateway": {secured("web", "nginx", "eu.shop.example", changed) + news, isNew},
		"of an HTTPProxy beside that route":  {proxy("web", "virtualhost: {fqdn: eu.shop.example, tls: {secretName: «old¦new»}}, "+routes) + news, isNew},
		"below a wildcard":                   {secured("web", "nginx", "*.shop.example", changed), isNew},
		"below a rule without a host":        {secured("web", "nginx", "", changed), isNew},
		"below a default backend":            {onlyDefault, isNew},
		"below the wildcard of another Ingress": {
			secured("web", "nginx", "web.example", changed) + hostedIngress("all", "nginx", "*.shop.example", "/", ""), isNew,
		},
		"the second of an Ingress that lists no hosts": {
			secured("web", "nginx", "eu.shop.example", "{secretName: first}, {secretName: «old¦new»}"), "is now default/first or default/new",
		},
		"gained below a wildcard": {
			secured("web", "traefik", "*.shop.example", "«¦{hosts: [eu.shop.example], secretName: new}»"), "is now default/new",
		},
		"lost while a Gateway has it": {secured("web", "traefik", "eu.shop.example", dropped) + gateway, isLost},
		"lost while another class has it": {
			secured("web", "traefik", "eu.shop.example", dropped) + secured("news", "nginx", "news.example", "{hosts: ['*.shop.example'], secretName: old}"), isLost,
		},

		"of a host that nothing serves": {secured("web", "traefik", "web.example", changed), "proved"},
		"of a host that only a Gateway serves": {
			secured("web", "traefik", "web.example", "{hosts: [web.example«, news.shop.example¦»], secretName: old}") + gateway, "proved",
		},
		"moved to another Ingress of the class": {
			secured("web", "traefik", "eu.shop.example", dropped) +
				secured("api", "traefik", "api.example", "«¦{hosts: [eu.shop.example], secretName: old}»"), "proved",
		},
		"listed for a host that its wildcard has covered": {
			secured("web", "nginx", "*.shop.example", "{hosts: ['*.shop.example'«¦, eu.shop.example»], secretName: old}"), "proved",
		},
	})
	root := proxy("root", "ingressClassName: inner, virtualhost: {fqdn: eu.shop.example, tls: {secretName: «old¦new»}}, includes: [{name: part}]")
	checkEdits(t, "-class inner=contour", map[string]editCase{
		"of a root whose routes are in an object without a class": {root + proxy("part", routes) + news, isNew},
	})
}
