package manifests

// The names of fields that the API server knows.

import "strings"

// A schema maps the fields of an object, or of each object in a list, to their own
// schemas. Nothing is checked below a nil schema.
type schema map[string]schema

// leaves returns a schema of space-separated fields that are not looked into.
func leaves(names string) schema {
	s := make(schema)
	for name := range strings.FieldsSeq(names) {
		s[name] = nil
	}
	return s
}

var metadataSchema = leaves(`annotations creationTimestamp deletionGracePeriodSeconds deletionTimestamp
	finalizers generateName generation labels managedFields name namespace ownerReferences
	resourceVersion selfLink uid`)

var configMapSchema = schema{"apiVersion": nil, "kind": nil, "metadata": metadataSchema, "data": nil, "binaryData": nil, "immutable": nil}

var backendSchema = schema{
	"service":     {"name": nil, "port": leaves("name number")},
	"resource":    leaves("apiGroup kind name"),
	"serviceName": nil, // v1beta1
	"servicePort": nil, // v1beta1
}

// specSchemas covers the kinds whose spec is small and stable. The translators of
// HTTPRoute and HTTPProxy report unknown fields themselves.
var specSchemas = map[string]schema{
	"Ingress": {
		"ingressClassName": nil,
		"defaultBackend":   backendSchema,
		"backend":          backendSchema, // v1beta1
		"tls":              leaves("hosts secretName"),
		"rules":            {"host": nil, "http": {"paths": {"path": nil, "pathType": nil, "backend": backendSchema}}},
	},
	"IngressClass":   leaves("controller parameters"),
	"ReferenceGrant": {"from": leaves("group kind namespace"), "to": leaves("group kind name")},

	"BackendTLSPolicy": {"targetRefs": leaves("group kind name sectionName"), "validation": nil, "options": nil},
}

// spellings lists, for other kinds, the fields that are read at any depth of the
// spec. They are decoded in any letter case, which the API server does not do.
var spellings = map[string][]string{
	"Service":      strings.Fields("appProtocol name port ports"),
	"ServiceEntry": strings.Fields("addresses exportTo hosts"),
	"Gateway": strings.Fields(`allowedRoutes certificateRefs from gatewayClassName group hostname kind kinds
		listeners mode name namespace namespaces port protocol selector tls`),
	"HTTPRoute": strings.Fields(`add backendRefs filters group headers hostname hostnames kind matches method name
		namespace parentRefs path port queryParams remove replaceFullPath replacePrefixMatch
		requestHeaderModifier requestRedirect responseHeaderModifier rules scheme sectionName set
		statusCode type urlRewrite value weight
		absoluteTimeout allowCredentials allowHeaders allowMethods allowOrigins attempts backendRequest
		backoff codes cookie cookieConfig cors exposeHeaders lifetimeType maxAge request retry
		sessionName sessionPersistence timeouts backendRef denominator fraction numerator percent requestMirror`),
	"HTTPProxy": strings.Fields(`caSecret conditions contains cookieRewritePolicies domainRewrite exact fqdn header
		hostname ignoreCase includes mirror name namespace notcontains notexact notpresent passthrough
		path pathRewrite pathRewritePolicy permitInsecure port prefix present protocol queryParameter
		regex remove replacePrefix replacement requestHeadersPolicy requestRedirectPolicy
		responseHeadersPolicy routes scheme secretName services set statusCode subjectName
		subjectNames suffix tls treatMissingAsEmpty validation value virtualhost weight`),
}

// userKeyed are the fields of those specs whose keys the user chooses.
var userKeyed = []string{"annotations", "context", "labels", "options", "selector"}

// freeForm are the fields in which the API server accepts any key.
var freeForm = []string{"context", "fieldsV1", "plugin"}

// ingressVersions are those that Kubernetes has or had.
var ingressVersions = []string{"networking.k8s.io/v1", "networking.k8s.io/v1beta1", "extensions/v1beta1"}

// annotationDomains end the prefixes of the controllers' annotations.
var annotationDomains = strings.Fields(`ingress.kubernetes.io nginx.org nginx.com haproxy.org haproxy.com
	haproxy-ingress.github.io konghq.com projectcontour.io`)

// upstreamPolicies attach to Services and keep no client out.
var upstreamPolicies = strings.Fields("BackendLBPolicy BackendTLSPolicy HealthCheckPolicy UpstreamSettingsPolicy XBackendTrafficPolicy")

// targetFields attach a policy to routes or Gateways.
var targetFields = strings.Fields("targetRef targetRefs targetSelectors")

// tuningFields are the settings of traffic policies, mostly Envoy Gateway's, that do not
// decide who may pass.
var tuningFields = strings.Fields(`body buffering caching circuitBreaker clientIPDetection compression compressor connection dns
	enableProxyProtocol grpc headers healthCheck http1 http2 http3 httpUpgrade keepAlive loadBalancer mergeType path
	proxyProtocol requestBuffer responseOverride retry scheme tcpKeepalive telemetry timeout timeouts tls tracing
	useClientProtocol`)

// routeKinds are the kinds that routes are read from.
var routeKinds = strings.Fields("Ingress HTTPRoute HTTPProxy")

// chartKinds make Flux, Argo CD or k3s install objects that need not be in any file.
var chartKinds = strings.Fields("Application ApplicationSet HelmChart HelmRelease")

// trafficKinds route requests, but no translator reads them.
var trafficKinds = strings.Fields(`ApisixRoute GRPCRoute IngressRoute IngressRouteTCP IngressRouteUDP Mapping Route
	RouteGroup TCPIngress TCPRoute TLSRoute TransportServer UDPIngress UDPRoute VirtualServer
	VirtualServerRoute VirtualService`)
