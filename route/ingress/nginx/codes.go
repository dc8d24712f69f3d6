package nginx

// Codes: the kinds of problems that only this dialect has.

import "github.com/readdress/readdress/route/ingress"

// Surprising behaviours of ingress-nginx. Compat mode reproduces them, except
// for normalisation, and reports them. Strict mode does not have them.
const (
	// CodeRegexPrefix: ingress-nginx matches a regular expression as a case-insensitive
	// prefix, so /foo also matches /FOObar. Strict mode is case-sensitive. Fix: end the
	// path with "$", or with "(/|$)" for a segment boundary. Begin a guarded path with
	// "/(?i)", so that Strict mode guards it in any letter case too.
	CodeRegexPrefix ingress.Code = "nginx-regex-prefix" // traits: Quirk
	// CodeHostWide: in Compat mode, one path with use-regex or rewrite-target turns
	// every path of its host into a regular expression, even in other Ingresses.
	// Fix: move regular expressions to a host of their own, or use Strict mode.
	CodeHostWide ingress.Code = "nginx-host-wide" // traits: Quirk, Rivalry
	// CodeImpliedRegex: rewrite-target enables regular expressions even without
	// use-regex. Fix: add use-regex: "true" to make this explicit.
	CodeImpliedRegex ingress.Code = "nginx-implied-regex" // traits: Quirk, Comparison
	// CodeSlashRedirect: for a path that ends in "/", nginx redirects a request that
	// lacks the slash. Strict mode does not. Fix: remove the trailing slash from the
	// path.
	CodeSlashRedirect ingress.Code = "nginx-slash-redirect" // traits: Quirk
	// CodeCorsPreflight: ingress-nginx answers a preflight before it redirects, while
	// Strict mode redirects it. Fix: have clients call the new URL.
	CodeCorsPreflight ingress.Code = "nginx-cors-preflight" // traits: Quirk
	// CodeNormalises: nginx merges slashes, resolves dot-segments and decodes the path
	// before matching, and neither mode does. Fix: configure normalisation in the proxy.
	//
	// See rewrite.Input.
	CodeNormalises ingress.Code = "nginx-normalises" // traits: Quirk, Comparison
)

// Behaviours of ingress-nginx that even Compat mode does not reproduce.
const (
	// CodeDecodes: ingress-nginx decodes a rewritten path, so %2F becomes a slash,
	// while readdress keeps escapes. Fix: check that the backend does not rely on the
	// decoding.
	CodeDecodes ingress.Code = "nginx-decodes" // traits: Quirk, Comparison
	// CodeDropsSlash: ingress-nginx drops a trailing slash in its https and www
	// redirects, while readdress keeps it. Fix: set preserve-trailing-slash: "true" so
	// that both agree.
	CodeDropsSlash ingress.Code = "nginx-drops-slash" // traits: Quirk, Comparison
	// CodeAlternation: in a path such as /a|/b, nginx anchors only the first
	// alternative and readdress anchors all. Fix: use two paths.
	CodeAlternation ingress.Code = "nginx-alternation"
)

// Paths and rewrite targets.
const (
	// CodePathType: a path looks like a regular expression, but its pathType is Exact
	// or Prefix, or use-regex is missing. Fix: set use-regex: "true" and pathType:
	// ImplementationSpecific.
	CodePathType ingress.Code = "nginx-path-type" // traits: Misdirects
	// CodeRegex: a regular expression is malformed, too large or not supported by RE2.
	// Such a path is omitted, or its literal prefix answers 500 if it has access
	// control. In a snippet, it makes the paths answer 500. Fix: avoid the construct
	// named in the message.
	CodeRegex ingress.Code = "nginx-regex" // traits: PCRE
	// CodeEscapes: a regular expression contains a character that is always escaped in a path.
	// Either the path has a guard, and is closed because nginx decodes it and may guard more, or
	// the character is a sign of a mistake, as the ? of a query is. Fix: use a plain prefix, or the
	// escape, such as %20.
	CodeEscapes ingress.Code = "nginx-escapes" // traits: Unsupported, Misdirects
	// CodeNoCapture: a rewrite-target has no captures, so every request under the path
	// gets the same URL. Fix: use a path like /p(/|$)(.*) and $2 in the target.
	CodeNoCapture ingress.Code = "nginx-no-capture" // traits: Portable
	// CodeNoGroup: a target refers to a capture group that is not available, so the
	// reference is empty. Fix: correct the number, or add the group to the path.
	CodeNoGroup ingress.Code = "nginx-no-group" // traits: Portable
	// CodeDropsTail: the rewrite drops whatever follows the matched part of the path.
	// Fix: end the path with "$" or (.*).
	CodeDropsTail ingress.Code = "nginx-drops-tail" // traits: Portable
	// CodeShiftedGroup: the target does not use the group that captures the rest of the
	// path. Fix: count the groups and correct the number.
	CodeShiftedGroup ingress.Code = "nginx-shifted-group" // traits: Portable
	// CodeOptionalSlash: an optional slash, as in /p/?(.*), also matches /pelse.
	// Fix: use /p(/|$)(.*) and $2.
	CodeOptionalSlash ingress.Code = "nginx-optional-slash" // traits: Portable
	// CodeDotSegment: a capture can create a dot-segment: /p../x would become /../x, so
	// that request answers 400. Fix: use /p(/|$)(.*) and $2.
	CodeDotSegment ingress.Code = "nginx-dot-segment"
	// CodeDoubleSlash: a capture that starts with a slash follows a slash in the
	// target. Fix: use /p(/|$)(.*) and /$2, and leave $1 out of the target.
	CodeDoubleSlash ingress.Code = "nginx-double-slash"
	// CodeOneTarget: paths with different capture groups share one rewrite-target.
	// Fix: use one Ingress per target.
	CodeOneTarget ingress.Code = "nginx-one-target" // traits: Portable
	// CodeVariable: an nginx variable is not supported in this position. Fix: use
	// literal text or a variable listed in the message.
	CodeVariable ingress.Code = "nginx-variable" // traits: Unsupported
)

// Values.
const (
	// CodeValue: an annotation has an invalid value; the message gives the effect.
	// Fix: use a value that the message suggests.
	CodeValue ingress.Code = "nginx-value"
	// CodeStatus: a redirect status is invalid, so the default is used. Fix: use 301,
	// 302, 303, 307 or 308.
	CodeStatus ingress.Code = "nginx-status"
	// CodeUnknown: ingress-nginx has no annotation or ConfigMap key of this name, or no
	// longer has it. Fix: correct or move it, as the message says. Remove it only if it is not
	// meant to restrict access.
	CodeUnknown ingress.Code = "nginx-unknown" // traits: NoEffect, Naming
	// CodeIgnored: a setting that does not affect URLs, such as a buffer size, is ignored.
	// Fix: none is needed.
	CodeIgnored ingress.Code = "nginx-ignored" // traits: Unsupported, Unapplied
	// CodeAccess: an annotation restricts access or bypasses the proxy. readdress
	// cannot enforce it, so the affected paths answer 500. Fix: implement it in the
	// proxy and list it in Options.Handled.
	CodeAccess ingress.Code = "nginx-access"
	// CodeRefused: an unsupported annotation, such as stream-snippet, is not
	// applied. Fix: implement it in the proxy and list it in Options.Handled.
	CodeRefused ingress.Code = "nginx-refused" // traits: Unsupported, Unapplied
	// CodeProtocol: the backend protocol is not supported. With FCGI the paths answer
	// 500. Fix: use HTTP, HTTPS, GRPC or GRPCS, or implement it in the proxy.
	CodeProtocol ingress.Code = "nginx-backend-protocol"
	// CodeNoEffect: an annotation has no effect, such as x-forwarded-prefix without
	// rewrite-target. Fix: follow the message, since other paths or hosts may need it.
	CodeNoEffect ingress.Code = "nginx-no-effect" // traits: NoEffect
	// CodeHeaderCapture: a header is not set because its value depends on the request
	// path. Fix: use a literal value.
	CodeHeaderCapture ingress.Code = "nginx-header-capture" // traits: Unsupported
	// CodeCorsOrigin: an allowed origin is invalid and is skipped. For some mistakes,
	// such as a final slash, ingress-nginx admits every origin instead. Fix: write
	// scheme://host[:port] without a path, or "*".
	CodeCorsOrigin ingress.Code = "nginx-cors-origin"
	// CodeForeign: an annotation belongs to another controller and has no effect. If it
	// is access control on an Ingress, a path that has no other guard answers 500.
	// Fix: use this controller's equivalent, or change the ingress class.
	CodeForeign ingress.Code = "foreign-dialect" // traits: NoEffect
)

// Redirects and hosts.
const (
	// CodeRedirectWins: a redirect makes a rewrite or a second redirect unreachable.
	// Fix: give each a path of its own. Even an unused rewrite-target makes regular
	// expressions of the paths, so put use-regex in its place if you remove it.
	CodeRedirectWins ingress.Code = "nginx-redirect-wins" // traits: NoEffect
	// CodeRedirectOrder: ingress-nginx applies app-root and snippet redirects before
	// the https redirect. Strict mode redirects to https first, except in a snippet
	// with blocks. Fix: redirect to an https URL, or use Compat mode.
	CodeRedirectOrder ingress.Code = "nginx-redirect-order" // traits: Quirk, Comparison
	// CodeDefaultLocation: ingress-nginx adds a path "/" with the first Ingress's
	// redirects to a host that lacks one. Strict mode does not. Fix: add the path "/"
	// if the whole host should redirect.
	CodeDefaultLocation ingress.Code = "nginx-default-location" // traits: Quirk
	// CodeHostTaken: an alias or www host is already in use and is not added.
	// Fix: remove the alias. If you remove the host from the other Ingress instead, the
	// guards of that Ingress no longer apply to it.
	CodeHostTaken ingress.Code = "nginx-host-taken" // traits: NoEffect, Rivalry
	// CodeAliasDepth: a wildcard alias matches any number of labels in nginx, but one
	// in readdress. Fix: add an alias for each deeper domain.
	CodeAliasDepth ingress.Code = "nginx-alias-depth" // traits: Unsupported
)

// Canaries.
const (
	// CodeCanaryOff: an Ingress has canary annotations without canary: "true". Strict
	// mode does not serve it; Compat treats it as an ordinary Ingress. Fix: add canary:
	// "true". Without its canary annotations, the Ingress would be an ordinary one that can
	// get all requests.
	CodeCanaryOff ingress.Code = "nginx-canary-off"
	// CodeCanaryAlone: a canary is not served because no main Ingress has the same
	// host, path and pathType. Fix: create the main Ingress.
	CodeCanaryAlone ingress.Code = "nginx-canary-alone"
	// CodeCanarySecond: a path, or in Compat mode a Service, has several canaries, and
	// the controller uses only the first. Fix: keep one canary per path and Service.
	CodeCanarySecond ingress.Code = "nginx-canary-second" // traits: Drops
	// CodeCanaryService: in Compat mode, a canary applies to every path that has the
	// Service of its main path. Fix: give the other paths a Service of their own.
	CodeCanaryService ingress.Code = "nginx-canary-service" // traits: Quirk
	// CodeCanaryIgnored: an annotation on a canary is ignored, because it is inherited
	// from the main Ingress. Fix: set it on the main Ingress.
	CodeCanaryIgnored ingress.Code = "nginx-canary-ignored" // traits: NoEffect, Comparison
	// CodeCanaryWeight: a canary weight is out of range and is clamped. Fix: use a
	// weight from 0 to the total.
	CodeCanaryWeight ingress.Code = "nginx-canary-weight"
	// CodeCanaryTotal: ingress-nginx reads a canary-weight-total below 100 as 100,
	// while Strict mode honours it. Fix: scale the weights to 100 or more.
	CodeCanaryTotal ingress.Code = "nginx-canary-total" // traits: Quirk
)

// Snippets.
const (
	// CodeSnippet: a snippet directive is invalid or unsupported. If it could reject,
	// answer or rewrite requests, the paths answer 500, or only the requests of its block.
	// Fix: use an annotation, or implement it in the proxy.
	CodeSnippet ingress.Code = "nginx-snippet" // traits: Directive
	// CodeSnippetChain: a snippet relies on nginx's control flow between rewrites,
	// redirects or locations. In readdress each rewrite sees the previous one's result,
	// and redirects see the client's path. Fix: make the directives mutually exclusive,
	// and match redirects on the client's path.
	CodeSnippetChain ingress.Code = "nginx-snippet-chain" // traits: Unsupported
)
