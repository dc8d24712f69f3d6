package gateway

import "github.com/readdress/readdress/route/ingress"

// The codes of reading HTTPRoutes.
const (
	// CodeDuplicate: an object repeats the namespace and name of another and is not
	// served. Fix: pass each object once.
	CodeDuplicate ingress.Code = "gateway-duplicate"
	// CodeLimit: a list is longer than the Gateway API allows, and the excess is not
	// served, or a route expands to more entries than its namespace has left in its budget, and is
	// not served at all. Fix: split a long list among HTTPRoutes, name fewer listeners, or raise the budget.
	CodeLimit ingress.Code = "gateway-limit" // traits: Misdirects
	// CodeListener: a listener is invalid, conflicts with another or may not use its
	// certificate, and serves nothing. Fix: follow the message.
	CodeListener ingress.Code = "gateway-listener"
	// CodeParent: a parentRef is missing or repeated, names an unknown Gateway, or is
	// accepted by no listener. Fix: correct the parentRef, the hostnames or the listener;
	// given one Gateway, the tool expects all.
	CodeParent ingress.Code = "gateway-parent" // traits: Drops, Misdirects, Overlaid
	// CodeInferred: a route's listeners are unknown, so its scheme is guessed from
	// sectionName, port and redirects. Fix: provide the Gateway.
	CodeInferred ingress.Code = "gateway-inferred"
	// CodeHostname: a hostname is invalid and is not served. Fix: use a DNS name,
	// optionally starting with "*.".
	CodeHostname ingress.Code = "gateway-hostname" // traits: Misdirects, Overlaid
	// CodeMatch: a match is invalid or cannot be compiled, and is omitted. As a note,
	// the Gateway's implementation reads it differently. Fix: follow the message.
	CodeMatch ingress.Code = "gateway-match" // traits: Misdirects
	// CodeFilter: a filter is invalid or unsupported. The Gateway API forbids skipping
	// it, so its rule, backend or listener answers 500. Fix: use a filter that package gateway
	// supports, or implement an extension in the proxy and list it in Options.Handled.
	CodeFilter ingress.Code = "gateway-filter"
	// CodeLiteral: an Exact or PathPrefix path has a wildcard, which is matched as text.
	// Fix: write a PathPrefix without it, or use the type RegularExpression.
	CodeLiteral ingress.Code = "gateway-literal" // traits: Misdirects
	// CodeCapture: the path of a rewrite or redirect has a reference such as $1, which the
	// Gateway API does not expand. Fix: use ReplacePrefixMatch, or an extension of your
	// Gateway implementation.
	CodeCapture ingress.Code = "gateway-capture"
	// CodeSameName: a match or filter lists a header or query parameter twice. Only the
	// first is used, as the Gateway API specifies. Fix: keep the one that is meant.
	CodeSameName ingress.Code = "gateway-same-name"
	// CodeBackend: a backendRef is not a Service port or has an unusable
	// BackendTLSPolicy, so its share of requests answers 500. It is a warning if a
	// policy's sectionName cannot be matched to a port. Fix: refer to a Service
	// and its port, and provide the policy's CA.
	CodeBackend ingress.Code = "gateway-backend"
	// CodeGrant: no ReferenceGrant allows a cross-namespace backendRef, so its share of
	// requests answers 500. Fix: create the ReferenceGrant.
	CodeGrant ingress.Code = "gateway-grant"
	// CodeWeight: a weight is out of range, so the backend gets no requests. Fix: use 0
	// to 1,000,000.
	CodeWeight ingress.Code = "gateway-weight"
	// CodeNoBackend: a rule neither forwards nor redirects, and answers 500. Fix: add
	// backendRefs.
	CodeNoBackend ingress.Code = "gateway-no-backend"
	// CodeGuard: konghq.com/plugins on a route or Service, or spec.tls.frontend of a
	// Gateway, can restrict access, so requests answer 500, as do those of a guarded rule that
	// cannot be served. Fix: correct the rule, or enforce the guard in the proxy and list it in
	// Options.Handled.
	CodeGuard ingress.Code = "gateway-guard"
	// CodeValue: the API server would reject a rule's name, timeouts, retry or
	// sessionPersistence. The rule is served without it. Fix: follow the message.
	CodeValue ingress.Code = "gateway-value"
	// CodeUnsupported: a setting, such as a mirror for one backend, is not applied, and the
	// rule is served without it. Fix: follow the message, or implement it in the proxy.
	CodeUnsupported ingress.Code = "gateway-unsupported" // traits: Unsupported, Unapplied
	// CodeIgnored: a field that does not affect URLs, such as idleTimeout, is ignored.
	// Fix: none is needed.
	CodeIgnored ingress.Code = "gateway-ignored" // traits: Unsupported, Unapplied
	// CodeUnknownField: a field is unknown, or is empty where the Gateway API forbids
	// it. Fix: correct its name, indentation or value. Remove it only if it is not meant to
	// select or restrict requests.
	CodeUnknownField ingress.Code = "gateway-unknown-field" // traits: Misdirects, Naming
)

// The codes of writing HTTPRoutes.
const (
	// CodeUnsayable: an entry cannot be expressed as an HTTPRoute and is omitted.
	// Fix: use an extension of your Gateway implementation.
	CodeUnsayable ingress.Code = "gateway-unsayable" // traits: Unsupported
	// CodeApproximate: the HTTPRoute behaves slightly differently from the entry.
	// Fix: edit it by hand if the difference in the message matters.
	CodeApproximate ingress.Code = "gateway-approximate" // traits: Unsupported
	// CodeElsewhere: a setting, such as a backend's CA, does not belong in an
	// HTTPRoute. Fix: configure it in the object named in the message.
	CodeElsewhere ingress.Code = "gateway-elsewhere" // traits: Unsupported
)
