package traefik

import "github.com/readdress/readdress/route/ingress"

// The codes of this package.
const (
	// CodeMiddleware: a Middleware is missing or invalid, so the paths that use it answer
	// 500. Fix: refer to it as namespace-name@kubernetescrd, and provide it in the
	// manifests. Write one hyphen for each run of dots and hyphens, as Traefik does.
	//
	// Objects are looked up through Cluster.Object.
	CodeMiddleware ingress.Code = "traefik-middleware"
	// CodeChain: a middleware chain is too long or cyclic, so the paths answer 500.
	// Fix: use at most 64 middlewares and no cycles.
	CodeChain ingress.Code = "traefik-chain"
	// CodeOrder: the order of middlewares is not supported, because readdress runs
	// redirects first, so the paths answer 500. Fix: put redirectScheme first, then
	// redirectRegex, then rewrites.
	CodeOrder ingress.Code = "traefik-order" // traits: Unsupported
	// CodeValue: a value is invalid. Fix: follow the message.
	CodeValue ingress.Code = "traefik-value"
	// CodeRegexp: a regular expression is invalid or too expensive. Fix: avoid the
	// construct named in the message.
	CodeRegexp ingress.Code = "traefik-regexp"
	// CodeNoGroup: a replacement refers to a capture group that does not exist. The
	// reference is empty, as in Traefik. Fix: correct the number, and use ${1}x rather
	// than $1x.
	CodeNoGroup ingress.Code = "traefik-no-group" // traits: Portable
	// CodeNeverMatches: a prefix or regular expression can never match, because it
	// begins or is escaped differently from the path or URL. Fix: use the
	// spelling that the message suggests.
	CodeNeverMatches ingress.Code = "traefik-never-matches" // traits: Misdirects
	// CodeTextPrefix: in Compat mode the Prefix path /foo also matches /foobar.
	// Fix: add a trailing slash, or use Strict mode.
	CodeTextPrefix ingress.Code = "traefik-text-prefix" // traits: Quirk, Comparison
	// CodePriority: a priority only orders the paths of one host, while in Traefik
	// it can put a rule for any host or a wildcard first. Fix: name the host.
	CodePriority ingress.Code = "traefik-priority" // traits: Unsupported
	// CodeDead: an annotation or field is overridden or misplaced and has no effect.
	// Fix: change or move it, as the message says. Remove it only if it is not meant to
	// restrict access.
	CodeDead ingress.Code = "traefik-dead" // traits: NoEffect
	// CodeService: a backend of a TraefikService is unusable or has its own
	// middlewares, so its share of requests answers 500. Fix: use a weighted
	// TraefikService that lists Services and ports.
	CodeService ingress.Code = "traefik-service"
	// CodeOnService: a Service annotation is set on an Ingress and has no effect.
	// Fix: move it to the Service.
	CodeOnService ingress.Code = "traefik-on-service" // traits: NoEffect
	// CodeAccess: a middleware or annotation restricts access. readdress cannot enforce
	// it, so the affected paths answer 500. Fix: implement it in the proxy and list it
	// in Options.Handled.
	CodeAccess ingress.Code = "traefik-access"
	// CodeRefused: a middleware or annotation that changes requests or routing, such as
	// a plugin, is not supported, and the message says what the paths do instead.
	// Fix: implement it in the proxy and list it in Options.Handled.
	CodeRefused ingress.Code = "traefik-refused" // traits: Unsupported, Unapplied
	// CodeNotTranslated: an unsupported feature, such as error pages, is not applied.
	// Fix: implement it in the proxy and list it in Options.Handled.
	CodeNotTranslated ingress.Code = "traefik-not-translated" // traits: Unsupported, Unapplied
	// CodeIgnored: a setting that does not affect URLs, such as compression, is
	// ignored. Fix: none is needed.
	CodeIgnored ingress.Code = "traefik-ignored" // traits: Unsupported, Unapplied
	// CodeUnknown: Traefik has no annotation, middleware or field of this name. It
	// rejects an object with an unknown router.* or service.* annotation, so those
	// paths answer 500. Fix: replace it with one from the controller's documentation. Remove
	// it only if it is not meant to restrict access.
	CodeUnknown ingress.Code = "traefik-unknown"
	// CodeForeign: an annotation belongs to another controller and has no effect. If it
	// is access control on an Ingress, a path that has no other guard answers 500.
	CodeForeign ingress.Code = "foreign-dialect"
)
