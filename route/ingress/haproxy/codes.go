package haproxy

import "github.com/readdress/readdress/route/ingress"

// The codes of this package.
const (
	// CodeExpression: a value contains a log-format expression, such as %[src], that
	// only HAProxy can evaluate. Fix: use literal text, with %% for "%".
	CodeExpression ingress.Code = "haproxy-expression" // traits: Unsupported
	// CodeValue: an annotation has an invalid value, such as a path-rewrite line with
	// three fields. Fix: follow the message.
	CodeValue ingress.Code = "haproxy-value"
	// CodeRegexp: a regular expression is not supported by RE2. Fix: avoid the
	// construct named in the message.
	CodeRegexp ingress.Code = "haproxy-regexp" // traits: PCRE
	// CodeNoGroup: a replacement refers to a capture group that does not exist. The
	// reference is empty, as in HAProxy. Fix: correct the number, or add the group.
	CodeNoGroup ingress.Code = "haproxy-no-group"
	// CodeQuery: a replacement contains "?". HAProxy would send two question marks,
	// while readdress prepends the parameters to the query. Fix: remove the query from
	// the replacement.
	CodeQuery ingress.Code = "haproxy-query"
	// CodeScope: a path-rewrite line does not start with the rule's path. HAProxy and
	// Compat mode match it anywhere in the request path; Strict skips it. Fix: start
	// the line with .* to match anywhere.
	CodeScope ingress.Code = "haproxy-scope"
	// CodeSlash: a trailing slash behaves differently in Strict mode. In HAProxy and
	// Compat, /p/(.*) does not rewrite /p, and the ImplementationSpecific path /p/ also
	// matches /p and /px. Fix: use /p(/.*)? in the rewrite, or remove the slash from
	// the path.
	CodeSlash ingress.Code = "haproxy-slash" // traits: Comparison
	// CodeDoubleSlash: rewrite-target ends in a slash but the path does not. HAProxy
	// would send two slashes, while readdress sends one. Fix: end both with a slash, or
	// neither.
	CodeDoubleSlash ingress.Code = "haproxy-double-slash"
	// CodeDead: an annotation or line has no effect, such as a rewrite on a path that
	// always redirects. Fix: change or move it, as the message says. Remove it only if it is
	// not meant to restrict access.
	CodeDead ingress.Code = "haproxy-dead" // traits: NoEffect
	// CodeStatus: a redirect status is invalid or not documented, so 302 is used. Fix: use a status
	// listed in the message.
	CodeStatus ingress.Code = "haproxy-status"
	// CodePort: an https redirect defaults to port 8443 in the controller and in Compat
	// mode, but to 443 in Strict. Fix: set ssl-redirect-port.
	CodePort ingress.Code = "haproxy-port"
	// CodeTLS: server-sni is set without server-ssl or server-ca, so the connection is
	// unencrypted, a Secret is in another namespace, or spec.tls lists no hosts. Fix: follow
	// the message.
	CodeTLS ingress.Code = "haproxy-tls"
	// CodeACL: a Service has a route-acl that only HAProxy can evaluate, so its paths
	// are not served. Compat mode evaluates one on a header or a cookie. Fix: route to it with an Ingress path.
	CodeACL ingress.Code = "haproxy-acl" // traits: Unsupported
	// CodeSnippet: a snippet directive is not applied. If it is unknown, or can reject,
	// answer or rewrite requests, the path answers 500, or only the requests that its condition
	// can match. Fix: use annotations, or
	// implement it in the proxy and list it in Options.Handled.
	CodeSnippet ingress.Code = "haproxy-snippet" // traits: Directive
	// CodeRefused: an annotation that changes routing, such as redirect-from-regex, is
	// not supported. Fix: use explicit hosts, paths or redirects, or implement it in
	// the proxy.
	CodeRefused ingress.Code = "haproxy-refused" // traits: Unsupported, Unapplied
	// CodeAccess: an annotation restricts access or bypasses the proxy. readdress
	// cannot enforce it, so the affected paths answer 500. Fix: implement it in the
	// proxy and list it in Options.Handled. If it is an annotation of the other HAProxy
	// controller, use the name in the message.
	CodeAccess ingress.Code = "haproxy-access"
	// CodeNotTranslated: an unsupported annotation, such as server-crt, is not
	// applied. Fix: implement it in the proxy and list it in Options.Handled.
	CodeNotTranslated ingress.Code = "haproxy-not-translated" // traits: Unsupported, Unapplied
	// CodeIgnored: an annotation that does not affect URLs, such as a health check, is
	// ignored. Fix: none is needed.
	CodeIgnored ingress.Code = "haproxy-ignored" // traits: Unsupported, Unapplied
	// CodeUnknown: the controller has no annotation or ConfigMap key of this name, or no
	// longer has it. Fix: correct or move it, as the message says. Remove it only if it is not
	// meant to restrict access.
	CodeUnknown ingress.Code = "haproxy-unknown" // traits: NoEffect, Naming
	// CodeDuplicate: an annotation is set under two prefixes, and only one is used.
	// Fix: check that the one in use has the value that you mean, and then remove the other.
	CodeDuplicate ingress.Code = "haproxy-duplicate" // traits: NoEffect
	// CodeDefect: the controller does something that is unsafe or not what the Ingress
	// asks for, and readdress does not reproduce it. Fix: follow the message, as long as
	// that controller serves the Ingress.
	CodeDefect ingress.Code = "haproxy-defect"
	// CodeForeign: an annotation belongs to another controller and has no effect. If it
	// is access control on an Ingress, a path that has no other guard answers 500.
	CodeForeign ingress.Code = "foreign-dialect"
)
