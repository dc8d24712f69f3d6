package diff

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// surveyText reads manifests as the command does.
func surveyText(t *testing.T, text string) *engine.Config {
	set := &manifests.Set{Survey: true}
	require.NoError(t, set.Read("f", strings.NewReader(text)))
	c, err := engine.Load(set, &engine.Options{Compat: true, Enforce: true})
	require.NoError(t, err)
	return c
}

var choice = regexp.MustCompile(`«([^¦]*)¦([^»]*)»`)

// verdictOf compares the first with the second alternative of each «a¦b», beside an Ingress.
func verdictOf(t *testing.T, text string, harmless ...string) string {
	text = ingressText("site", "nginx", "/site", "web", "") + text
	return verdict(t, surveyText(t, choice.ReplaceAllString(text, "$1")), surveyText(t, choice.ReplaceAllString(text, "$2")), harmless...)
}

func workload(name, container string) string {
	const pod = "spec: {template: {metadata: {labels: {run: %s}}, spec: {serviceAccountName: robot, containers: [{%s}]}}}"
	return objectText("apps/v1", "Deployment", name, fmt.Sprintf(pod, name[:3], container))
}

func release(name, spec string) string {
	return objectText("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, "spec: {"+spec+"}")
}

func changedData(kind, name string) string {
	return objectText("v1", kind, name, "data: {a: «YQ==¦Yg==»}")
}

func networkPolicy(pods string) string {
	return objectText("networking.k8s.io/v1", "NetworkPolicy", "in",
		"spec: {podSelector: {matchLabels: {run: "+pods+"}}, ingress: [«{}¦»]}")
}

func securityPolicy(spec string) string {
	return objectText("gateway.envoyproxy.io/v1alpha1", "SecurityPolicy", "p", "spec: {"+spec+"}")
}

func flux(spec string) string {
	return objectText("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "apps", "spec: {"+spec+"}")
}

// edge is a controller that only its image gives away.
var edge = workload("edge", "image: 'registry.example/traefik:v3'")

func TestObjectsThatCount(t *testing.T) {
	flags := func(args string) string { return workload("edge, namespace: infra", "args: ["+args+"]") }
	service := func(name, spec string) string { return objectText("v1", "Service", name, "spec: {"+spec+"}") }
	office := objectText("traefik.io/v1alpha1", "Middleware", "office, namespace: shop",
		"spec: {ipAllowList: {sourceRange: [«10¦11».0.0.0/8]}}")
	gateway := objectText("gateway.networking.k8s.io/v1", "Gateway", "g", "spec: {listeners: [{name: a, port: 80, protocol: HTTP, "+
		"allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {tier: public}}}}}]}")
	rbac := func(kind, name, rest string) string {
		return objectText("rbac.authorization.k8s.io/v1", kind, name, rest)
	}
	login := ingressText("a", "nginx", "/", "web", "N@auth-type: basic, N@auth-secret: users")
	asks := func(host string) string {
		return ingressText("a", "nginx", "/", "web", "N@auth-url: 'http://"+host+"/check'") + service("web", "ports: [{port: 80}]")
	}
	labeled := ingressText("a, labels: {auth: «sso¦none»}", "nginx", "/", "web", "")
	relabeled := strings.Replace(workload("web", "image: a"), "run: web", "run: «web¦www»", 1)
	const rejected = "Kubernetes would reject it"
	for _, c := range [][2]string{
		{release("shop", "values: {a: «1¦'1'»}"), "HelmRelease default/shop differs in spec.values.a,"},
		{release("shop", "values: {«¦a: null»}"), "spec.values"},
		{release("shop", "values: {«a: {b: 1}¦a.b: 1»}"), "spec.values.a.b"},
		{release("shop", "") + release("shop", "values: «1¦2»"), "HelmRelease default/shop differs"},
		{release("«shop¦store»", ""), "is only on one side"},
		{release("shop, labels: {example.com/shard: «a¦b»}", ""), "label example.com/shard"},
		{release("shop", "a: 1, a: «1¦2»"), rejected},
		{objectText("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "apps",
			"spec: {patches: [{patch: «a¦b»}]}"), "the sides differ in Kustomization default/apps"},
		{"---\n{kind: List, items: [{apiVersion: a.example/v1, kind: Widget, metadata: {name: w}, size: «1¦2»}]}", "Widget default/w"},
		{"«" + objectText("bitnami.com/v1alpha1", "SealedSecret", "s", "") + "¦»", "SealedSecret default/s is only on one side"},
		{objectText("a.example/v1", "Deployment", "d", "spec: {replicas: «1¦2»}"), "spec.replicas"},
		{objectText("a.example/v1", "ConfigMap", "c", "data: «1¦2»"), "ConfigMap default/c"},
		{objectText("traefik.io/v1alpha1", "TLSStore", "s", "spec: {rules: [«a, b¦b, a»]}"), "spec.rules[0]"},
		{networkPolicy("web"), "NetworkPolicy default/in"},
		{service("door", "type: NodePort, ports: [{port: 80, nodePort: «30080¦30081»}]"), "nodePort"},
		{objectText("v1", "Secret", "key, labels: {konghq.com/credential: key-auth}", "data: {a: «YQ==¦Yg==»}"), "Secret default/key"},
		{changedData("Secret", "cert, annotations: {reflector.v1.k8s.emberstack.com/reflection-allowed: 'true'}"), "Secret default/cert"},
		{login + objectText("v1", "Secret", "users", "data: {auth: 'ENC[«a¦b»]'}, sops: {version: 3}"), "Secret default/users"},
		{ingressText("other", "alb", "/", "«a¦b»", ""), "Ingress default/other differs"},
		{strings.Replace(gateway, "80", "«80¦81»", 1), "Gateway default/g differs"},
		{objectText("gateway.networking.k8s.io/v1", "ReferenceGrant", "r",
			"spec: {to: [{kind: Secret, name: «a¦b»}]}"), "ReferenceGrant"},

		{release("shop", "valuesFrom: [{name: values}]") + changedData("ConfigMap", "values"), "ConfigMap default/values"},
		{release("shop", "targetNamespace: b, values: 'cert: tls'") + changedData("Secret", "tls, namespace: b"), "Secret b/tls"},
		{objectText("cert-manager.io/v1", "ClusterIssuer", "ca", "spec: {secretName: ca}") +
			changedData("Secret", "ca, namespace: b"), "b/ca"},
		{flags("--default-ssl-certificate=shop/tls") + changedData("Secret", "tls, namespace: shop"), "Secret shop/tls"},
		{flags("-default-server-tls-secret, $(POD_NAMESPACE)/tls") + changedData("Secret", "tls, namespace: infra"), "Secret infra/tls"},
		{flags("'run --default-backend-service default/pages'") + service("pages", "selector: {a: «b¦c»}"), "Service default/pages"},
		{flags("'--entryPoints.web.http.middlewares=a@file,shop-office@kubernetescrd'") + office, "Middleware shop/office"},
		{objectText("v1", "ConfigMap", "traefik", "data: {a.yaml: '- shop-office@kubernetescrd'}") + office, "Middleware shop/office"},
		{strings.Replace(office, "shop", "traefik", 1), "Middleware traefik/office"},
		{flags("--providers.kubernetesingress.labelselector, env=a") +
			ingressText("a, labels: {env: «a¦b»}", "nginx", "/", "web", ""), "label env"},

		{labeled + securityPolicy("targetSelectors: [{matchLabels: {auth: sso}}]"), "label auth"},
		{labeled + securityPolicy("targetSelectors: [{matchExpressions: [{key: auth, operator: Exists}]}]"), "label auth"},
		{labeled + objectText("kyverno.io/v1", "ClusterPolicy", "p", "spec: {match: {selector: {matchLabels: {auth: a}}}}"), "label auth"},
		{relabeled + objectText("security.istio.io/v1", "AuthorizationPolicy", "p", "spec: {selector: {matchLabels: {run: web}}}"),
			"Deployment default/web differs in spec.template.metadata.labels.run"},
		{ingressText("«a¦b»", "nginx", "/", "web", "") + flux("patches: [{target: {name: a}, patch: x}]"), "the sides differ in Ingress default/a"},
		{ingressText("a", "nginx", "/", "web", "«¦helm.sh/hook: test»"), "helm.sh/hook"},
		{ingressText("a", "traefik", "/", "web", "traefik.ingress.kubernetes.io/router.middlewares: sso@file") +
			objectText("v1", "ConfigMap", "files", "data: {a.yml: 'http: {middlewares: {sso: «a¦b»}}'}"), "ConfigMap default/files"},

		{objectText("configuration.konghq.com/v1", "KongClusterPlugin", "k, labels: {«global: 'true'¦»}", "plugin: key-auth"), "label global"},
		{asks("sso-0.sso.auth.svc") + "«" + service("sso, namespace: auth", "clusterIP: None") + "¦»", "Service auth/sso is only"},
		{asks("sso") + "«" + service("sso, namespace: infra", "") + "¦»", "Service infra/sso is only"},
		{asks("10.0.0.9") + service("sso", "clusterIP: «10.0.0.9¦10.0.0.8»"), "Service default/sso differs in spec.clusterIP"},
		{service("sso, annotations: {getambassador.io/config: «a¦b»}", ""), "getambassador.io/config"},
		{strings.Replace(ingressText("a", "contour", "/", "web", "projectcontour.io/tls-cert-namespace: certs"),
			"rules:", "tls: [{secretName: wild}], rules:", 1) + changedData("Secret", "wild, namespace: certs"), "Secret certs/wild"},

		{gateway + objectText("v1", "Namespace", "shop, labels: {tier: «public¦private»}", ""), "Namespace shop differs in label tier"},
		{"«" + objectText("v1", "Namespace", "default", "") + "¦»", "Namespace default is only on one side"},

		{strings.Replace(edge, "spec: {", "spec: {replicas: «2¦0», ", 1), "Deployment default/edge differs in spec.replicas"},
		{strings.Replace(edge, "v3", "«v3¦v4»", 1), "image"},
		{edge + objectText("autoscaling/v2", "HorizontalPodAutoscaler", "h",
			"spec: {scaleTargetRef: {name: edge}, x: «1¦2»}"), "Autoscaler"},
		{edge + objectText("policy/v1", "PodDisruptionBudget", "p", "spec: {selector: {matchLabels: {run: edg}}, x: «1¦2»}"), "Budget"},
		{edge + service("in", "selector: {run: edg}, ports: [{port: «80¦81»}]"), "Service default/in"},
		{edge + rbac("RoleBinding", "b", "subjects: [{name: robot}], roleRef: {name: 'a:b'}") +
			rbac("Role", "'a:b'", "x: «1¦2»"), "Role"},
		{service("traefik", "selector: {run: pro}") + workload("proxy", "image: «a¦b»"), "Deployment default/proxy"},
		{objectText("batch/v1", "Job", "j, namespace: ingress-nginx", "x: «1¦2»"), "Job ingress-nginx/j"},
		{objectText("apps/v1", "Deployment", "istio-ingressgateway", "spec: {replicas: «2¦0»}"), "spec.replicas"},
		{changedData("ConfigMap", "cilium-config"), "ConfigMap default/cilium-config"},
		{edge + objectText("v1", "ResourceQuota", "q", "spec: {hard: {pods: «'9'¦'0'»}}"), "ResourceQuota"},
		{objectText("v1", "Namespace", "traefik, labels: {pod-security.kubernetes.io/enforce: «baseline¦restricted»}", ""), "Namespace traefik"},

		{ingressText("«a¦A_»", "nginx", "/", "web", ""), rejected},
		{ingressText("«A_¦a»", "nginx", "/", "web", ""), rejected},
		{ingressText("a", "nginx", "/", "web", "«¦'a b': c»"), rejected},
		{ingressText("a«¦, lables: {a: b}»", "nginx", "/", "web", ""), rejected},
		{objectText("apps/v1", "Deployment", "d, labels: {a: «'1'¦1»}", ""), rejected},
		{objectText("batch/v1", "Job", "«a¦A_»", ""), rejected},
		{objectText("batch/v1", "Job", "j, labels: {chart: «a-1¦a-1+b»}", ""), rejected},
		{objectText("apps/v1", "Deployment", "d", "spec: {replicas: «2¦two»}"), rejected},
		{objectText("«v1¦v2»", "Service", "db", ""), rejected},
		{service("db", "ports: [{name: a, port: 80}«¦, {port: 81}»]"), rejected},
		{objectText("v1", "ConfigMap", "c", "«data¦date»: {}"), rejected},
		{objectText("v1", "ConfigMap", "ingress-nginx-controller", "data: {hsts: «'true'¦true»}"), rejected},
		{objectText("gateway.networking.k8s.io/v1", "HTTPRoute", "r", "spec: {parentRefs: [{name: g}], hostnames: [i.example], "+
			"rules: [{name: «a¦A_», backendRefs: [{name: web, port: 80}]}]}"), rejected},
	} {
		assert.Contains(t, verdictOf(t, c[0]), c[1], c[0])
	}
}

// The controller sends HSTS by default, but routes show that only with DropIn.
func TestHSTSSettingsAreUnreadWithoutDropIn(t *testing.T) {
	for _, data := range []string{"«hsts: 'false'¦»", "«hsts-max-age: '0'¦»", "«¦hsts-include-subdomains: 'false'»"} {
		got := verdictOf(t, objectText("v1", "ConfigMap", "ingress-nginx-controller", "data: {"+data+"}"))
		assert.Contains(t, got, "differs in data.hsts", data)
	}
}

func TestObjectsThatAreHarmless(t *testing.T) {
	around := edge + objectText("a.example/v1", "Widget", "shop", "spec: {a: b}") + strings.Replace(networkPolicy("web"), "«{}¦»", "", 1)
	for _, text := range []string{
		strings.Replace(workload("web", "image: 'traefik/whoami:«1¦2»'"), "web", "«web¦www»", 1),
		workload("web", "envFrom: [{configMapRef: {name: web}}]") + changedData("ConfigMap", "web"),
		changedData("Secret", "database"),
		changedData("Secret", "'${APP}-database'"),
		changedData("ConfigMap", "b, namespace: elsewhere"),
		objectText("apps/v1", "StatefulSet", "db", "spec: {replicas: «1¦0»}"),
		objectText("apps/v1", "Deployment", "traefik", "spec: {replicas: «2¦3»}"),
		objectText("autoscaling/v2", "HorizontalPodAutoscaler", "h", "spec: {scaleTargetRef: {name: web}, x: «1¦2»}"),
		objectText("policy/v1", "PodDisruptionBudget", "p", "spec: {selector: {matchLabels: {run: web}}, x: «1¦2»}"),
		objectText("monitoring.coreos.com/v1", "ServiceMonitor", "«a¦b»", ""),
		objectText("rbac.authorization.k8s.io/v1", "ClusterRole", "'app:Reader'", "rules: «1¦2»"),
		objectText("v1", "Service", "web", "spec: {type: NodePort, ports: [{port: 80, nodePort: «30080¦30081»}]}"),
		objectText("v1", "Namespace", "default, labels: {team: «a¦b»}", ""),
		"«¦" + objectText("v1", "Namespace", "default", "") + "»",
		release("r, labels: {helm.sh/chart: «a¦b», app.kubernetes.io/version: «a¦b»}", "«a: 1, b: 2¦b: 2, a: 1»"),
		objectText("a.example/v1", "Widget", "w, annotations: {link.argocd.argoproj.io/docs: «a¦b»}", "status: «1¦2»"),
		objectText("apps/v1", "Deployment", "d, labels: {a: 1}", ""),
		objectText("apps/v1", "Deployment", "d, labels: {a: '${A}'}", "spec: {replicas: '${N}', x: «1¦2»}"),
		"«¦" + workload("website", "image: a") + "»",
		strings.Replace(workload("web", "image: a"), "run: web", "run: web, version: «a¦b»", 1),
		ingressText("a, labels: {run: «a¦b»}", "nginx", "/", "web", ""),
		ingressText("other", "alb", "/", "web", "") + "«¦" + objectText("v1", "Namespace", "new", "") + "»",
		ingressText("a", "nginx", "/", "web", "«¦readdress/ignore: shadowed»"),
		"---\napiVersion: «extensions/v1beta1¦networking.k8s.io/v1»\n" +
			"kind: Ingress\nmetadata: {name: old}\nspec: {ingressClassName: nginx}",
	} {
		assert.Equal(t, "proved", verdictOf(t, around+text), text)
	}
}

func TestExemptions(t *testing.T) {
	annotated := ingressText("a", "nginx", "/", "web", "example.com/build: «a¦b»")
	sealed := objectText("bitnami.com/v1alpha1", "SealedSecret", "users", "x: «1¦2»")
	for _, c := range []struct{ text, advice, other string }{
		{release("shop", "values: «1¦2»"), "HelmRelease", "Helm*"},
		{"«¦" + release("shop", "") + "»", "HelmRelease", "HelmRelease.helm.toolkit.fluxcd.io"},
		{release("shop", "valuesFrom: values, a: «1¦2»"), "HelmRelease", "HelmRelease.helm.*"},
		{sealed, "SealedSecret", "Sealed*"},
		{edge + networkPolicy("web"), "NetworkPolicy", "NetworkPolicy"},
		{objectText("serving.knative.dev/v1", "Service", "web", "x: «1¦2»"),
			"Service.serving.knative.dev", "Service.serving.knative.dev"},
		{objectText("telemetry.istio.io/v1", "Telemetry", "t", "x: «1¦2»"), "Telemetry", "Tele*"},
		{annotated, "example.com/build", "example.com/*"},
		{"«¦" + objectText("projectcontour.io/v1", "TLSCertificateDelegation", "d", "") + "»", "TLSCertificateDelegation", "TLSCert*"},
	} {
		assert.Contains(t, verdictOf(t, c.text), "add -harmless "+c.advice+" if", c.text)
		assert.Equal(t, "proved", verdictOf(t, c.text, c.advice), c.text)
		assert.Equal(t, "proved", verdictOf(t, c.text, c.other), c.text)
		assert.NotEqual(t, "proved", verdictOf(t, c.text, "HelmRelease.example.com", "Widget", "example.com/built"), c.text)
	}

	for _, text := range []string{
		release("ingress-nginx", "values: «1¦2»"),
		release("edge", "chart: {spec: {chart: traefik}}, values: «1¦2»"),
		release("shop", "values: {annotations: {nginx.ingress.kubernetes.io/auth-url: «a¦b»}}"),
		edge + networkPolicy("edg"),
		workload("edge", "args: [--default-ssl-certificate=default/users]") + sealed,
		workload("edge", "args: [--default-ssl-certificate=default/tls]") +
			objectText("cert-manager.io/v1", "Certificate", "all", "spec: {secretName: tls, dnsNames: [«a¦b»]}"),
		ingressText("a", "nginx", "/", "web", "N@auth-type: basic, N@auth-secret: users") + sealed,
		objectText("v1", "Service", "traefik, annotations: {example.com/build: «a¦b»}", ""),
		objectText("gateway.envoyproxy.io/v1alpha1", "ClientTrafficPolicy", "p",
			"spec: {targetRefs: [], tls: {clientValidation: «1¦2»}}"),
		objectText("traefik.io/v1alpha1", "IngressRoute", "r", "x: «1¦2»"),

		release("eg", "chart: {spec: {chart: gateway-helm}}, values: «1¦2»"),
		release("edge", "chartRef: {name: chart}, values: «1¦2»") +
			objectText("source.toolkit.fluxcd.io/v1", "OCIRepository", "chart", "spec: {url: 'oci://a.example/ingress-nginx'}"),
		release("shop", "values: {service: {loadBalancerSourceRanges: [«a¦b»]}}"),
		release("shop", "values: {extra: [{kind: Middleware, spec: {basicAuth: «a¦b»}}]}"),
		release("shop", `values: "kind: Ingress\nspec: «a¦b»"`),
		release("shop", `parameters: [{name: 'annotations.nginx\.ingress\.kubernetes\.io/auth-url', value: «a¦b»}]`),
		release("shop", "values: {nginx.ingress.kubernetes.io/auth-secret: users}") + changedData("Secret", "users"),
		release("shop", "values: {nginx.ingress.kubernetes.io/auth-secret: users}") + sealed,
		securityPolicy("basicAuth: {users: {name: users}}") + sealed,
		objectText("configuration.konghq.com/v1", "KongConsumer", "c", "credentials: [users]") + sealed,
		ingressText("a", "nginx", "/", "web", "N@auth-type: basic, N@auth-secret: users") +
			objectText("secrets.hashicorp.com/v1beta1", "VaultStaticSecret", "v", "spec: {destination: {name: users}, path: «a¦b»}"),
		ingressText("a", "nginx", "/", "web", "N@auth-realm: '${A}'") + flux("postBuild: {substitute: {A: «1¦2»}}"),
	} {
		all := strings.Fields(`HelmRelease NetworkPolicy SealedSecret Certificate ClientTrafficPolicy IngressRoute VaultStaticSecret
			Kustomization example.com/*`)
		assert.Regexp(t, "differs? in", verdictOf(t, text, all...), text)
		assert.NotContains(t, verdictOf(t, text), "-harmless", text)
	}
}

func TestObjectsTakeLinearMemory(t *testing.T) {
	testsize.SkipRace(t)
	allocated := func(n int) uint64 {
		var text strings.Builder
		for i := range n {
			in := fmt.Sprintf(", namespace: n%d", i)
			text.WriteString(release("r"+in, fmt.Sprintf("values: [settings, n%d]", i/2)) + changedData("ConfigMap", "settings"+in))
			text.WriteString(workload(fmt.Sprint("edge", i), "image: traefik"))
			text.WriteString(objectText("v1", "Service", fmt.Sprint("s", i), "spec: {selector: {run: edg}}"))
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		require.Equal(t, n, strings.Count(verdictOf(t, text.String()), "differs in data.a"))
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	assert.Less(t, allocated(400), 6*allocated(100))
}

func TestAGuardOfAControllerWithoutADialectIsNeverHarmless(t *testing.T) {
	for _, class := range []string{"''", "nginx", "skipper"} {
		with := func(annotation string) string { return ingressText("admin", class, "/admin", "web", annotation) }
		assert.NotRegexp(t, "^proved|-harmless", verdictOf(t, with("«zalando.org/skipper-filter: oauthGrant()¦»")), class)
		assert.NotRegexp(t, "^proved", verdictOf(t, with("«zalando.org/skipper-filter: oauthGrant()¦»"), "zalando.org/*"), class)
		expectProof(t, true, with("zalando.org/skipper-filter: compress(«1¦2»)"), "zalando.org/*")
		expectProof(t, false, with("proxy.example/auth-url: «a¦b»"))
	}
}
