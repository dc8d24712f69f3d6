package kong

import "github.com/readdress/readdress/route/ingress"

// Codes of annotations and their values.
const (
	// CodeValue: an annotation has an invalid value and is ignored, as in Kong,
	// unless the message says that the path answers 500.
	// Fix: use a value listed in the message.
	CodeValue ingress.Code = "kong-value"
	// CodeKind: an annotation is on the wrong kind of object, where Kong ignores it.
	// readdress treats a Service annotation on an Ingress as a default. Fix: move it to
	// the kind named in the message.
	CodeKind ingress.Code = "kong-kind"
	// CodeUnknown: Kong has no annotation of this name. Fix: replace it with one from the
	// controller's documentation. Remove it only if it is not meant to restrict access.
	CodeUnknown ingress.Code = "kong-unknown" // traits: NoEffect, Naming
	// CodeIgnored: an annotation that does not affect URLs, such as a tag, is
	// ignored. Fix: none is needed.
	CodeIgnored ingress.Code = "kong-ignored" // traits: Unsupported, Unapplied
	// CodeUnsupported: an unsupported annotation is not applied, or a Service does not
	// speak HTTP. Fix: implement it in the proxy and list it in Options.Handled.
	CodeUnsupported ingress.Code = "kong-unsupported" // traits: Unsupported, Unapplied
	// CodeCondition: a match condition is invalid or unsupported, so the paths are not
	// served. Fix: follow the message.
	CodeCondition ingress.Code = "kong-condition"
	// CodeGuard: plugins may restrict access and readdress cannot run them, so the
	// paths answer 500. Fix: implement them in the proxy and list the annotation in
	// Options.Handled.
	CodeGuard ingress.Code = "kong-guard"
)

// Codes of paths.
const (
	// CodeRegex: a regular expression is unsupported or cannot match a path, and is
	// omitted. Fix: use RE2 syntax and start with a slash.
	CodeRegex ingress.Code = "kong-regex"
	// CodePathType: a path has the regular expression prefix, but its pathType makes it
	// literal. Fix: use pathType: ImplementationSpecific.
	CodePathType ingress.Code = "kong-path-type" // traits: Misdirects
	// CodeLiteral: a path looks like a regular expression but is matched literally.
	// Fix: start it with /~.
	CodeLiteral ingress.Code = "kong-literal" // traits: Misdirects
	// CodeExactRegex: in Kong, "." in an Exact path matches any character; in Strict
	// mode it is literal. Fix: use /~ if you mean a regular expression.
	CodeExactRegex ingress.Code = "kong-exact-regex"
	// CodeRegexFirst: Kong and Compat mode try regular expressions first, and Strict
	// tries them last. Fix: avoid overlapping paths, or use Compat.
	CodeRegexFirst ingress.Code = "kong-regex-first" // traits: Quirk, Comparison
)

// Codes of path and host rewrites.
const (
	// CodeRewrite: konghq.com/rewrite is invalid, so the affected paths answer 500.
	// Fix: use a path, with $1 for a capture and \$ for a dollar sign.
	CodeRewrite ingress.Code = "kong-rewrite"
	// CodeNoGroup: a rewrite refers to a capture group that does not exist, so the
	// reference is empty. Fix: correct the number, or add the group.
	CodeNoGroup ingress.Code = "kong-no-group"
	// CodeNoCapture: every request under a prefix is rewritten to the same path.
	// Fix: use a regular expression with a capture, and $1.
	CodeNoCapture ingress.Code = "kong-no-capture"
	// CodeCapture: a capture can create "//" or a dot-segment in the rewritten path.
	// Fix: start the group after a slash.
	CodeCapture ingress.Code = "kong-capture"
	// CodeOptionalSlash: an optional slash after /app also matches /appx. Fix: use
	// (/|$).
	CodeOptionalSlash ingress.Code = "kong-optional-slash"
	// CodeOverridden: one annotation overrides another, as rewrite does strip-path.
	// Fix: keep the one that is meant. The message says which one applies now.
	CodeOverridden ingress.Code = "kong-overridden" // traits: NoEffect
	// CodePathHandling: path-handling v1 is not supported, so v0 is used. Fix: switch
	// to v0 and check how the paths are joined.
	CodePathHandling ingress.Code = "kong-path-handling"
	// CodeHostHeader: Kong and Compat mode ignore host-header unless preserve-host is
	// "false". Strict applies it unless preserve-host is "true". Fix: set
	// preserve-host: "false".
	CodeHostHeader ingress.Code = "kong-host-header"
)
