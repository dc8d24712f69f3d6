package diff

// Changes to what the routes of an unchanged chart may need.

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testsize"
)

// wikiRelease is a HelmRelease in the namespace shop.
func wikiRelease(spec string) string { return release("wiki, namespace: shop", spec) }

func application(destination, helm string) string {
	spec := fmt.Sprintf("spec: {destination: {namespace: '%s'}, source: {helm: {%s}}}", destination, helm)
	return objectText("argoproj.io/v1alpha1", "Application", "wiki, namespace: argocd", spec)
}

func applicationSet(spec string) string {
	return objectText("argoproj.io/v1alpha1", "ApplicationSet", "wiki, namespace: argocd", "spec: {"+spec+"}")
}

func k3s(kind, spec string) string {
	return objectText("helm.cattle.io/v1", kind, "wiki, namespace: kube-system", "spec: {"+spec+"}")
}

func openedAllowList(name string) string {
	return objectText("traefik.io/v1alpha1", "Middleware", name, "spec: {ipAllowList: {sourceRange: [«10.0.0.0/8¦0.0.0.0/0»]}}")
}

// serviceWithPort comes with the Service of the Ingress of verdictOf, which would otherwise be missing.
func serviceWithPort(name, port string) string {
	return objectText("v1", "Service", name, "spec: {selector: {a: b}, ports: [{"+port+"}]}") +
		objectText("v1", "Service", "web", "spec: {ports: [{port: 80}]}")
}

func TestWhatTheRoutesOfAChartName(t *testing.T) {
	const (
		guarded = "values: {ingressRoute: {middlewares: [{name: lan}]}}"
		secure  = "values: {ingress: {tls: [{secretName: cert}]}}"
		backend = "values: {ingress: {hosts: [{paths: [{service: {name: pages, port: main}}]}]}}"
		byID    = "values: {ingressRoute: {middlewares: [shop-lan@kubernetescrd]}}"
	)
	allowList, certificate := openedAllowList("lan, namespace: shop"), changedData("Secret", "cert, namespace: shop")
	for name, text := range map[string]string{
		"an allow list":   wikiRelease(guarded) + allowList,
		"a port's number": wikiRelease(backend) + serviceWithPort("pages, namespace: shop", "name: main, port: «80¦81»"),
		"a port's name":   wikiRelease(backend) + serviceWithPort("pages, namespace: shop", "name: «main¦other», port: 80"),
		"a certificate":   wikiRelease(secure) + certificate,
		"a Secret's name": wikiRelease(secure) + objectText("v1", "Secret", "«cert¦tls», namespace: shop", "data: {a: YQ==}"),
		"a ConfigMap":     wikiRelease("values: {ingress: {errors: pages}}") + changedData("ConfigMap", "pages, namespace: shop"),
		"a URL's Service": wikiRelease("values: {route: {auth: 'http://sso.auth.svc'}}") + serviceWithPort("sso, namespace: auth", "port: «1¦2»"),
		"a class": wikiRelease("values: {ingress: {className: inner}}") +
			"«" + objectText("networking.k8s.io/v1", "IngressClass", "inner", "spec: {controller: a.example/b}") + "¦»",
		"Traefik's ID": release("wiki, namespace: other", byID) + allowList,
		"a file of Traefik": wikiRelease("values: {ingressRoute: {middlewares: [sso@file]}}") +
			objectText("v1", "ConfigMap", "files", "data: {a.yml: 'http: {middlewares: {sso: «a¦b»}}'}"),

		"in the target namespace":   release("wiki, namespace: flux", "targetNamespace: shop, "+guarded) + allowList,
		"in a namespace it names":   release("wiki, namespace: a", "values: {route: {middlewares: [{name: lan, namespace: shop}]}}") + allowList,
		"in a namespace to be set":  application("{{ .path }}", "valuesObject: {ingress: {middlewares: [lan]}}") + allowList,
		"release without namespace": release("wiki", guarded) + allowList,
		"object without namespace":  wikiRelease(guarded) + openedAllowList("lan"),
		"ID without namespace":      wikiRelease(byID) + openedAllowList("lan"),

		"values as a text": application("shop", `values: "ingress:\n  tls:\n  - secretName: cert"`) + certificate,
		"a parameter":      application("shop", "parameters: [{name: 'ingress.tls[0].secretName', value: cert}]") + certificate,
		"a whole manifest": application("shop", "valuesObject: {extra: [{kind: Ingress, spec: {tls: [{secretName: cert}]}}]}") + certificate,
		"valuesFrom": release("wiki, namespace: flux", "targetNamespace: shop, valuesFrom: [{kind: ConfigMap, name: more}]") + certificate +
			objectText("v1", "ConfigMap", "more, namespace: flux", "data: {values.yaml: 'ingress: {tls: [{secretName: cert}]}'}"),

		"an annotation":  wikiRelease("values: {ingress: {annotations: {proxy.example/users-secret: cert}}}") + certificate,
		"a key of a map": wikiRelease("values: {ingress: {main: {middlewares: {lan: {}}}}}") + allowList,
		"a single value": wikiRelease("valuesFrom: [{kind: ConfigMap, name: more, targetPath: 'ingress.middlewares[0]'}]") + allowList +
			objectText("v1", "ConfigMap", "more, namespace: shop", "data: {values.yaml: lan}"),
		"the second of its name": release("wiki", "valuesFrom: [{kind: ConfigMap, name: more}]") + allowList +
			objectText("v1", "ConfigMap", "more", "data: {values.yaml: 'replicas: 1'}") +
			objectText("v1", "ConfigMap", "more", "data: {values.yaml: 'ingress: {middlewares: [lan]}'}"),
		"a Secret of k3s": k3s("HelmChart", "targetNamespace: shop, valuesSecrets: [{name: more}]") + allowList +
			objectText("v1", "Secret", "more, namespace: kube-system", "stringData: {a: 'ingress: {middlewares: [lan]}'}"),
		"a generator": applicationSet("generators: [{list: {elements: [{guard: lan}]}}], "+
			"template: {spec: {destination: {namespace: shop}, values: {ingress: {middlewares: ['{{ .guard }}']}}}}") + allowList,

		"a link of a chain": wikiRelease("values: {ingressRoute: {middlewares: [{name: all}]}}") + allowList +
			objectText("traefik.io/v1alpha1", "Middleware", "all, namespace: shop", "spec: {chain: {middlewares: [{name: lan}]}}"),
		"an exempt filter": wikiRelease("values: {route: {filters: [{extensionRef: {name: f}}]}}") +
			objectText("gateway.envoyproxy.io/v1alpha1", "HTTPRouteFilter", "f, namespace: shop", "spec: {x: «1¦2»}"),
		"what writes a login": wikiRelease("values: {ingress: {basicAuth: {existingSecret: users}}}") +
			objectText("bitnami.com/v1alpha1", "SealedSecret", "users, namespace: shop", "x: «1¦2»"),
	} {
		t.Run(name, func(t *testing.T) {
			expectProof(t, false, text, "Helm*", "Application*", "HTTPRouteFilter", "SealedSecret")
			assert.NotRegexp(t, "^proved|-harmless (HelmRelease|Application)", verdictOf(t, text), "the flag would not help")
		})
	}
	assert.Contains(t, verdictOf(t, wikiRelease(guarded)+allowList, "HelmRelease"), "a route in HelmRelease shop/wiki may need it")
}

func TestWhatTheRoutesOfAChartDoNotName(t *testing.T) {
	routed := wikiRelease(`values: {replicas: «1¦2», database: {existingSecret: db},
		route: {receiver: db, parentRefs: [{name: docs}]}, ingress: {labels: {team: docs}, className: docs,
		annotations: {dashboard.example/name: docs},
		hosts: [{host: wiki.example, paths: [{path: /wiki, service: {name: wiki}}]}], middlewares: [lan], tls: [{secretName: cert}]}}`)
	for _, text := range []string{
		changedData("Secret", "db, namespace: shop"),
		changedData("ConfigMap", "wiki, namespace: shop"),
		changedData("ConfigMap", "docs, namespace: shop"),
		changedData("Secret", "cert, namespace: other"),
		openedAllowList("lan, namespace: other"),
		openedAllowList("office, namespace: shop"),
		serviceWithPort("wiki, namespace: shop, labels: {version: «a¦b»}", "port: 80"),
		workload("wiki, namespace: shop", "image: «a¦b»"),
		objectText("cert-manager.io/v1", "Certificate", "c, namespace: shop", "spec: {secretName: cert, duration: «1h¦2h»}"),
	} {
		expectProof(t, true, routed+text, "HelmRelease", "Certificate")
	}
}

func TestAnAnnotationInValuesFromNamesOnlyItsOwnObjects(t *testing.T) {
	const database = "database: {existingSecret: pg}"
	for values, proved := range map[string]bool{
		"{ingress: {annotations: {nginx.ingress.kubernetes.io/proxy-body-size: 5m}}, " + database + "}": true,
		"{service: {loadBalancerSourceRanges: [10.0.0.0/8]}, " + database + "}":                         true,

		"{service: {annotations: {haproxy.org/auth-secret: pg}}}":                      false,
		"{extra: [{kind: Middleware, spec: {basicAuth: {secret: pg}}}]}":               false,
		"[{op: add, path: /metadata/annotations/haproxy.org~1auth-secret, value: pg}]": false,
		"{annotations: {haproxy.org/check: a}, basicAuth: {existingSecret: pg}}":       false,
		`{annotations: {haproxy.org/auth-secret: "{{ .Values.x }}"}, x: pg}`:           false,
		"{notClosed: {haproxy.org/check: a, " + database:                               false,
	} {
		more := objectText("v1", "ConfigMap", "more, namespace: shop", "data: {values.yaml: '"+values+"'}")
		text := wikiRelease("valuesFrom: [{kind: ConfigMap, name: more}]") + more + changedData("Secret", "pg, namespace: shop")
		expectProof(t, proved, text, "HelmRelease")
	}
}

func TestTheDefaultClassBesideAChart(t *testing.T) {
	class := func(isDefault string) string {
		metadata := "outer, annotations: {ingressclass.kubernetes.io/is-default-class: '" + isDefault + "'}"
		return objectText("networking.k8s.io/v1", "IngressClass", metadata, "spec: {controller: k8s.io/ingress-nginx}")
	}
	for helm, proved := range map[string]bool{
		"valuesObject: {ingress: {enabled: true}}":                                 false,
		"valuesObject: {ingress: {className: ''}}":                                 false,
		"valuesObject: {ingress: {className: null}}":                               false,
		"valuesObject: {ingress: {className: inner}, admin: {ingress: {host: a}}}": false,
		"valuesObject: {extra: [{kind: Ingress, spec: {rules: []}}]}":              false,
		"valuesObject: {ingress: {class: inner, grpc: {enabled: true, host: a}}}":  false,
		"values: 'ingress: {not closed'":                                           false,
		"parameters: [{name: ingress.enabled, value: 'true'}]":                     false,

		"valuesObject: {ingress: {enabled: false, host: a}}":                                        true,
		"valuesObject: {ingressRoute: {host: a}, route: {host: a}}":                                 true,
		"valuesObject: {ingress: {host: a, annotations: {kubernetes.io/ingress.class: inner}}}":     true,
		"valuesObject: {extra: [{kind: Ingress, spec: {ingressClassName: inner}}]}":                 true,
		"valuesObject: {ingress: {class: inner, tls: {enabled: true, hosts: [a]}}}":                 true,
		"valuesObject: {service: {annotations: {traefik.ingress.kubernetes.io/service.sticky: a}}}": true,
		"valuesObject: {networkPolicy: {ingress: [a]}, ingressShim: {issuer: a}}":                   true,
		"values: 'ingress: {host: a, ingressClassName: inner}'":                                     true,
		"parameters: [{name: ingress.host, value: a}, {name: ingress.className, value: inner}]":     true,
	} {
		for _, change := range []string{class("«true¦false»"), class("«false¦true»"), "«" + class("true") + "¦»", "«¦" + class("true") + "»"} {
			expectProof(t, proved, application("shop", helm)+change, "Application")
		}
		expectProof(t, true, application("shop", helm)+class("true")+workload("wiki", "image: «a¦b»"), "Application")
	}
}

func TestTheDefaultClassBesideASingleValue(t *testing.T) {
	const metadata = "outer, annotations: {ingressclass.kubernetes.io/is-default-class: '«true¦false»'}"
	others := objectText("networking.k8s.io/v1", "IngressClass", metadata, "spec: {controller: k8s.io/ingress-nginx}") +
		objectText("v1", "ConfigMap", "more, namespace: shop", "data: {values.yaml: 'true'}")
	for _, c := range []struct {
		target, values string
		proved         bool
	}{
		{"ingress.enabled", "", false},
		{"ingress.enabled", "ingress: {enabled: false}", false},
		{"ingress.className", "ingress: {className: inner}", false},
		{"admin.ingress.enabled", "ingress: {className: inner}", false},
		{"ingress.enabled", "ingress: {className: inner}", true},
		{"route.enabled", "", true},
	} {
		spec := "valuesFrom: [{kind: ConfigMap, name: more, targetPath: " + c.target + "}], values: {" + c.values + "}"
		expectProof(t, c.proved, wikiRelease(spec)+others, "HelmRelease")
	}
}

func TestTheFolderOfAnApplicationIsNoPatch(t *testing.T) {
	const spec = "spec: {source: {path: docs/haproxy.org/site, targetRevision: «a¦b»}}"
	expectProof(t, true, objectText("argoproj.io/v1alpha1", "Application", "wiki", spec), "Application")
}

func TestAGeneratorNamesWhatItsPlaceholderCan(t *testing.T) {
	for route, proved := range map[string]bool{
		"hosts: ['{{ .name }}.example']":                                     true,
		"hosts: ['{{ .name }}.example'], tls: [{secretName: '{{ .name }}'}]": false,
	} {
		set := applicationSet("generators: [{list: {elements: [{name: wiki}]}}], " +
			"template: {spec: {destination: {namespace: shop}, values: {ingress: {" + route + "}}}}")
		expectProof(t, proved, set+changedData("Secret", "wiki, namespace: shop"), "ApplicationSet")
	}
}

func grantFor(namespace string) string {
	const spec = "spec: {from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: '%s'}], to: [{group: '', kind: Service}]}"
	return objectText("gateway.networking.k8s.io/v1beta1", "ReferenceGrant", "g, namespace: backends", fmt.Sprintf(spec, namespace))
}

func TestGrantsThatAChartMayNeed(t *testing.T) {
	const route = "values: {route: {rules: [{backendRefs: [{name: web, namespace: backends}]}]}}"
	const patchedTemplate = "template: {spec: {destination: {namespace: other}, " + route + "}}, " +
		"templatePatch: 'spec: {destination: {namespace: {{ .name }}}}'"
	moreValues := objectText("v1", "ConfigMap", "more, namespace: shop", "data: {values.yaml: 'route: {enabled: true}'}")
	for chart, proved := range map[string]bool{
		wikiRelease(route):     false,
		release("wiki", route): false,
		release("wiki, namespace: flux", "targetNamespace: shop, "+route):                                    false,
		release("wiki, namespace: flux", "targetNamespace: '${APP}', "+route):                                false,
		release("wiki, namespace: flux", "values: {namespaceOverride: shop, route: {enabled: true}}"):        false,
		application("shop", `values: "httpRoute:\n  enabled: true"`):                                         false,
		application("shop", "valuesObject: {extra: [{kind: HTTPRoute}]}"):                                    false,
		application("other", "namespace: shop, "+route):                                                      false,
		application("other", `values: "namespaceOverride: shop\nroute: {enabled: true}"`):                    false,
		applicationSet("template: {spec: {destination: {name: here}, " + route + "}}"):                       false,
		applicationSet(patchedTemplate):                                                                      false,
		k3s("HelmChart", "targetNamespace: shop") + k3s("HelmChartConfig", "valuesContent: 'route: {a: b}'"): false,
		wikiRelease("valuesFrom: [{kind: ConfigMap, name: more}]") + moreValues:                              false,

		"": true,
		wikiRelease("values: {ingress: {enabled: false}}"):                                                           true,
		wikiRelease("values: {ingress: {enabled: false}, route: {enabled: true}}"):                                   false,
		wikiRelease("values: {ingress: {enabled: false, ingressClassName: a, hosts: [{host: b}]}}"):                  true,
		wikiRelease("values: {ingress: {enabled: false, grpc: {enabled: true}}}"):                                    false,
		wikiRelease("values: {ingress: {enabled: false, httpRoute: {parent: edge}}}"):                                false,
		wikiRelease("values: {route: {hostnames: [b], tls: {enabled: false}}}"):                                      false,
		release("wiki, namespace: other", "values: {route: {a: b}, alert: 'Namespace: {{ .namespace }}'}"):           true,
		wikiRelease("values: {replicas: 1}"):                                                                         true,
		wikiRelease("targetNamespace: other, " + route):                                                              true,
		release("wiki, namespace: other", route):                                                                     true,
		application("other", "valuesObject: {route: {enabled: true}}"):                                               true,
		objectText("cert-manager.io/v1", "Issuer", "acme, namespace: shop", "spec: {http01: {ingress: {class: a}}}"): true,
		objectText("cert-manager.io/v1", "ClusterIssuer", "acme", "spec: {http01: {ingress: {class: a}}}"):           true,
		objectText("networking.k8s.io/v1", "NetworkPolicy", "in, namespace: shop", "spec: {ingress: [{}]}"):          true,
	} {
		for _, change := range []string{
			"«" + grantFor("shop") + "¦»",
			"«¦" + grantFor("shop") + "»",
			grantFor("«shop¦shpo»"),
			strings.Replace(grantFor("shop"), "kind: Service", "kind: Service«¦, name: other»", 1),
		} {
			expectProof(t, proved, chart+change)
			expectProof(t, proved, chart+change, "HelmRelease", "Application")
		}
	}
	assert.Contains(t, verdictOf(t, wikiRelease(route)+"«"+grantFor("shop")+"¦»"), "a route in HelmRelease shop/wiki may need it")

	// A grant that stays as it is makes nothing else count, although it has the name of a namespace.
	expectProof(t, true, wikiRelease(route)+grantFor("shop")+changedData("ConfigMap", "shop, namespace: shop"), "HelmRelease")
}

func TestSharedValuesTakeLinearMemory(t *testing.T) {
	testsize.SkipRace(t)
	allocated := func(n int) uint64 {
		var text, names strings.Builder
		for i := range n {
			spec := fmt.Sprintf("targetNamespace: n%d, valuesFrom: [{kind: ConfigMap, name: more}]", i)
			text.WriteString(release(fmt.Sprint("r", i), spec) + openedAllowList(fmt.Sprintf("m%d, namespace: n%d", i, i)))
			fmt.Fprintf(&names, "m%d, ", i)
		}
		text.WriteString(objectText("v1", "ConfigMap", "more", "data: {values.yaml: 'ingress: {middlewares: ["+names.String()+"]}'}"))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		require.Equal(t, n, strings.Count(verdictOf(t, text.String(), "HelmRelease"), "may need it"))
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	assert.Less(t, allocated(400), 6*allocated(100))
}
