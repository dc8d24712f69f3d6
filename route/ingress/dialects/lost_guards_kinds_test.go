package dialects_test

// This file tests the refusal of files whose guard stands where nothing applies it.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
)

func middlewareText(name, spec string) string {
	return fmt.Sprintf("\n---\n{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: %s}, spec: {%s}}", name, spec)
}

func traefikServiceText(name, spec string) string {
	return fmt.Sprintf("\n---\n{apiVersion: traefik.io/v1alpha1, kind: TraefikService, metadata: {name: %s}, spec: {%s}}", name, spec)
}

func ingressRouteText(routes string) string {
	return "\n---\n{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: staff}, spec: {routes: [" + routes + "]}}" +
		traefikServiceText("split", "weighted: {services: [{name: app, port: 80}]}") +
		traefikServiceText("mirror", "mirroring: {name: app, port: 80}") +
		traefikServiceText("nested", "weighted: {services: [{name: split, kind: TraefikService}]}") +
		traefikServiceText("apart", "weighted: {services: [{name: other, port: 80}]}") +
		traefikServiceText("far", "mirroring: {name: apart, kind: TraefikService}") +
		traefikServiceText("spare", "failover: {service: {name: other}, fallback: {name: app}}") +
		traefikServiceText("locked", "weighted: {services: [{name: app, middlewares: [{name: login}]}]}") +
		traefikServiceText("outer", "mirroring: {name: locked, kind: TraefikService}") +
		traefikServiceText("half", "weighted: {services: [{name: app}, {name: other, middlewares: [{name: login}]}]}") +
		middlewareText("ring", "chain: {middlewares: [{name: back}, {name: login}]}") +
		middlewareText("back", "chain: {middlewares: [{name: ring}]}") +
		middlewareText("login", "basicAuth: {secret: users}") +
		middlewareText("sso", "plugin: {oidc: {}}") +
		middlewareText("strip", "stripPrefix: {prefixes: [/a]}") +
		middlewareText("secured", "chain: {middlewares: [{name: strip}, {name: login}]}") +
		middlewareText("loop", "chain: {middlewares: [{name: strip}, {name: loop}]}")
}

func TestAnIngressRouteThatGuardsAServedServiceGetsItsFilesRefused(t *testing.T) {
	route := func(middleware, service string) string {
		return fmt.Sprintf("{middlewares: [{name: %s}], services: [{name: %s}]}", middleware, service)
	}
	const oldIngress = "{apiVersion: extensions/v1beta1, kind: Ingress, metadata: {name: a}, spec: {backend: {serviceName: app, servicePort: 80}}}"
	for routes, isRefused := range map[string]bool{
		route("login", "app"):                       true,
		route("sso", "app"):                         true,
		route("secured", "app"):                     true,
		route("missing", "app"):                     true,
		route("strip@file", "app"):                  true,
		route("strip, namespace: other", "app"):     true,
		route("default-login@kubernetescrd", "app"): true,
		route("default-strip@kubernetescrd", "app"): false,
		route("strip", "app"):                       false,
		route("loop", "app"):                        false,
		route("login", "app, namespace: other"):     false,

		route("login", "split, kind: TraefikService"):            true,
		route("login", "mirror, kind: TraefikService"):           true,
		route("login", "nested, kind: TraefikService"):           true,
		"{middleware: [{name: login}], services: [{name: app}]}": true,
		route("login", "apart, kind: TraefikService"):            false,
		route("login", "api@internal, kind: TraefikService"):     false,
		route("login", "other") + ", " + route("strip", "app"):   false,

		route("login", "far, kind: TraefikService"):                 false,
		route("login", "spare, kind: TraefikService"):               true,
		route("login", "missing, kind: TraefikService"):             true,
		route("login", "split@kubernetescrd, kind: TraefikService"): true,
		route("login", "apart@kubernetescrd, kind: TraefikService"): false,
		route("login", "app, kind: service"):                        true,
		"{middlewares: [{nmae: login}], services: [{name: app}]}":   true,
		"{middlewares: null, services: [{name: app}]}":              false,
		route("back", "app"):                                        true,

		"{services: [{name: app, middlewares: [{name: login}]}]}":                  true,
		"{services: [{name: app, middlewares: [{name: strip}]}]}":                  false,
		"{services: [{name: app}, {name: other, middlewares: [{name: login}]}]}":   false,
		"{services: [{name: locked, kind: TraefikService}]}":                       true,
		"{services: [{name: outer, kind: TraefikService}]}":                        true,
		"{services: [{name: far, kind: TraefikService}]}":                          false,
		"{services: [{name: half, kind: TraefikService}]}":                         false,
		"{services: [{name: default-locked@kubernetescrd, kind: TraefikService}]}": true,
		route("login", "noop@internal, kind: TraefikService"):                      true,
		route("strip", "noop@internal, kind: TraefikService"):                      false,
	} {
		for _, open := range []string{openIngress, oldIngress, openRoute, proxyText("routes: [{services: [{name: app, port: 80}]}]")} {
			s, _ := loadText(t, strings.Replace(open, "CLASS", "traefik", 1)+ingressRouteText(routes), nil)
			assert.Equal(t, isRefused, s.Err() != nil, "%s\n%s", routes, open)
		}
	}
	toSplit := strings.NewReplacer("CLASS", "traefik", "service: {name: app, port: {number: 80}}", "resource: {apiGroup: traefik.io, kind: TraefikService, name: split}")
	for service, isRefused := range map[string]bool{"app": true, "split, kind: TraefikService": true, "other": false} {
		s, _ := loadText(t, toSplit.Replace(openIngress)+ingressRouteText(route("login", service)), nil)
		assert.Equal(t, isRefused, s.Err() != nil, "%s beside an Ingress to a TraefikService", service)
	}
	for _, handled := range []string{"IngressRoute", "staff", "IngressRoute/staff"} {
		s, _ := loadText(t, openRoute+ingressRouteText(route("login", "app")), &dialects.Options{Handled: []string{handled}})
		assert.Equal(t, "app", outcomeOf(t, s, "http://shop.example/"), handled)
	}
}

func TestTheGuardOfAParentIngressRouteCountsForItsDescendants(t *testing.T) {
	child := func(metadata, parents, services string) string {
		const format = "\n---\n{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {%s}, spec: {parentRefs: [%s], routes: [{services: [%s]}]}}"
		return fmt.Sprintf(format, metadata, parents, services)
	}
	for children, isRefused := range map[string]bool{
		child("name: a", "{name: staff}", "{name: app}"):                                                       true,
		child("name: a", "{name: staff}", "{name: split, kind: TraefikService}"):                               true,
		child("name: a", "{name: staff}, {name: b}", "") + child("name: b", "{name: a}", "{name: app}"):        true,
		child("name: a, namespace: b", "{name: staff, namespace: default}", "{name: app, namespace: default}"): true,

		child("name: a, namespace: b", "{name: staff}", "{name: app, namespace: default}"): false,
		child("name: a", "{name: staff}", "{name: other}"):                                 false,
		child("name: a", "{name: other}", "{name: app}"):                                   false,
		"": false,
	} {
		s, _ := loadText(t, openRoute+ingressRouteText("{middlewares: [{name: login}]}")+children, nil)
		assert.Equal(t, isRefused, s.Err() != nil, children)
		s, _ = loadText(t, openRoute+ingressRouteText("{middlewares: [{name: strip}]}")+children, nil)
		assert.NoError(t, s.Err(), children)
	}
}

func TestTheMiddlewareOfAReferenceIsInTheNamespaceOfItsService(t *testing.T) {
	const route = "\n---\n{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: a, namespace: b}, " +
		"spec: {routes: [{services: [{name: app, namespace: default, middlewares: [{name: m}]}]}]}}"
	const guard, harmless = "basicAuth: {secret: users}", "compress: {}"
	s, _ := loadText(t, openRoute+route+middlewareText("m", guard)+middlewareText("m, namespace: b", harmless), nil)
	assert.Error(t, s.Err())
	s, _ = loadText(t, openRoute+route+middlewareText("m", harmless), nil)
	assert.NoError(t, s.Err())
}

func TestSettingsThatKeepNobodyOutCloseNothing(t *testing.T) {
	const policy = "{apiVersion: %s/v1alpha1, kind: %s, metadata: {name: a}, spec: {targetRefs: [{kind: HTTPRoute, name: a}], %s: {}}}"
	const timeout = "traefik.ingress.kubernetes.io/router.respondingtimeouts."
	for _, text := range []string{
		openRoute + "\n---\n" + fmt.Sprintf(policy, "gateway.nginx.org", "ProxySettingsPolicy", "caching"),
		openRoute + "\n---\n" + fmt.Sprintf(policy, "gateway.envoyproxy.io", "BackendTrafficPolicy", "admissionControl"),
		ingressText("web", "traefik", "/", "app", timeout+"readtimeout: 10m, "+timeout+"writetimeout: 10m"),
	} {
		s, _ := loadText(t, text, nil)
		assert.Equal(t, "app", outcomeOf(t, s, "http://shop.example/"), text)
	}
}

func TestAGuardThatADashHasMadeARuleGetsItsFilesRefused(t *testing.T) {
	const admin = "{matches: [{path: {value: /admin}}], backendRefs: [{name: app, port: 80}]}"
	ref := func(group, kind, name string) string {
		return fmt.Sprintf("{type: ExtensionRef, extensionRef: {group: %s, kind: %s, name: %s}}", group, kind, name)
	}
	login := ref("traefik.io", "Middleware", "login")
	middlewares := middlewareText("login", "basicAuth: {secret: users}") + middlewareText("https", "redirectScheme: {scheme: https}")
	for filters, isRefused := range map[string]bool{
		login:                                    true,
		ref("traefik.io", "Middleware", "other"): true,
		ref("example.com", "Login", "a"):         true,
		"{type: ExternalAuth, externalAuth: {}}": true,

		ref("traefik.io", "Middleware", "https"):                              false,
		ref("gateway.envoyproxy.io", "HTTPRouteFilter", "not-found"):          false,
		login + ", {type: RequestRedirect, requestRedirect: {scheme: https}}": false,
	} {
		stray := "{filters: [" + filters + "]}"
		for _, rules := range [][]string{{admin, stray}, {stray, admin}} {
			s, _ := loadText(t, routeWithRules("", rules...)+middlewares, nil)
			assert.Equal(t, isRefused, s.Err() != nil, rules)
		}
		for _, rules := range [][]string{{stray}, {admin, "{matches: [{path: {value: /}}], filters: [" + filters + "]}"}} {
			s, _ := loadText(t, routeWithRules("", rules...)+middlewares, nil)
			assert.NoError(t, s.Err(), rules)
		}
	}
}

func TestAMisspelledNameOfAConfigMapWithAGuardGetsItsFilesRefused(t *testing.T) {
	configMap := func(name, key string) string {
		return fmt.Sprintf("---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {%s: 10.0.0.0/8}}\n", name, key)
	}
	const guard = "whitelist-source-range"
	misspelled := configMap("ingress-nginx-controler", guard)
	for text, isRefused := range map[string]bool{
		misspelled: true,
		configMap("edge-ingress-ngnix-controller", guard):    true,
		configMap("ingress-nginx-internal-controler", guard): true,
		configMap("edge-ingressnginx-controller", guard):     true,
		configMap("edge-ingress-nginx.controller", guard):    true,
		configMap("nginx-configurations", guard):             true,

		configMap("ingress-nginx-controler", "proxy-real-ip-cidr"): false,
		configMap("shop-nginx-config", guard):                      false,
		configMap("shop-settings", guard):                          false,
		configMap("ingress-nginx-controller", guard) + misspelled:  false,
	} {
		s, _ := besideAnOpenHost(t, text, nil)
		assert.Equal(t, isRefused, s.Err() != nil, text)
	}
	for _, selected := range []string{"ingress-nginx-controler", ""} {
		s, _ := besideAnOpenHost(t, misspelled, &dialects.Options{ConfigMapNames: map[string]string{"nginx": selected}})
		assert.NoError(t, s.Err(), selected)
	}
}

func TestAnEmptyGuardClosesAPathOnlyWhereIngressNginxDeniesIt(t *testing.T) {
	for annotations, want := range map[string]string{
		"@allowlist-source-range: ''":                                      "500",
		"@allowlist-source-range: '', @whitelist-source-range: 10.0.0.0/8": "web",
		"@allowlist-source-range: '0.0.0.0/0,::/0'":                        "web",
		"@whitelist-source-range: ''":                                      "web",
		"@auth-url: ''":                                                    "web",
	} {
		for _, opts := range []*dialects.Options{{Enforce: admitAll}, {Enforce: admitAll, DropIn: true, Mode: ingress.Compat}} {
			s, _ := loadText(t, ingressText("web", "nginx", "/", "web", annotations), opts)
			assert.Equal(t, want, outcomeOf(t, s, "http://shop.example/"), annotations)
		}
	}
}
