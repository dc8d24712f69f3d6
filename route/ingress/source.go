package ingress

// Source and Problem: where something came from, and what is wrong with it.

import (
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// A Source identifies the part of an object that an Entry came from. It is
// unique within a Result and stable unless the object's rules are reordered, so
// it can key per-entry state across reloads.
type Source struct {
	Kind, Namespace, Name string `json:",case:ignore"` // of the object, such as "Ingress"
	// Rule and Path index the object's rules and that rule's paths or matches, or
	// are -1. An entry with Path -1 belongs to a default backend.
	Rule, Path int `json:",case:ignore"`
	// Part distinguishes entries from the same path, such as "canary-always". It may
	// contain the hosts and paths of the object, so use [Entry.Role] to recognise an entry.
	Part string `json:",case:ignore"`
}

// String returns the source in one line, such as
// "Ingress default/web rules[0].paths[1] (canary)".
func (s Source) String() string {
	if s == (Source{}) {
		return ""
	}
	var b strings.Builder
	b.WriteString(oneLine(s.Kind))
	b.WriteByte(' ')
	if s.Namespace != "" {
		b.WriteString(oneLine(s.Namespace))
		b.WriteByte('/')
	}
	b.WriteString(oneLine(s.Name))
	if s.Rule >= 0 {
		b.WriteString(" rules[" + strconv.Itoa(s.Rule) + "]")
		if s.Path >= 0 {
			b.WriteString(".paths[" + strconv.Itoa(s.Path) + "]")
		}
	}
	if s.Part != "" {
		b.WriteString(" (" + oneLine(s.Part) + ")")
	}
	return b.String()
}

// oneLine returns a name as it is, or, if it has quotes or control bytes, as
// none that could be taken for something else.
func oneLine(name string) string {
	if !strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r == 0x7f || r == '\'' || r == '"' }) {
		return name
	}
	quoted := strconv.Quote(name)
	return strings.ReplaceAll(quoted[1:len(quoted)-1], "'", `\'`)
}

// Object returns s without Rule, Path and Part.
func (s Source) Object() Source {
	s.Rule, s.Path, s.Part = -1, -1, ""
	return s
}

// A Severity says how bad a Problem is. The zero Severity is Error.
type Severity int8

const (
	Error   Severity = iota // something that was asked for is not served
	Warning                 // it is served, perhaps not as meant
	Note                    // worth knowing, nothing to do
)

// String returns the severity in lower case.
func (s Severity) String() string { return nameOf(s, "Severity", "error", "warning", "note") }

// MarshalText returns what String returns.
func (s Severity) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// A Code classifies a Problem. Codes are stable across releases, and the
// command "readdress codes" explains them.
type Code string

// Codes common to all dialects. Each dialect defines more, prefixed with its
// name.
const (
	// CodeNoHost: a rule has no host, so it serves every host that has no matching
	// Ingress path of its own. Fix: set the host, unless you want a catch-all.
	CodeNoHost Code = "no-host" // traits: Quirk, Universal
	// CodeNoPath: a path is missing and defaults to "/". Fix: set the path.
	CodeNoPath Code = "no-path" // traits: Universal
	// CodeNoRule: an Ingress or rule has nothing to serve. Fix: add a path with a
	// backend.
	CodeNoRule Code = "no-rule" // traits: Drops, Overlaid
	// CodePathType: an unknown pathType is treated as Prefix. Fix: use Exact, Prefix or
	// ImplementationSpecific.
	CodePathType Code = "path-type"
	// CodeNoBackend: a path has no backend and answers 500; a null path is skipped.
	// Fix: set backend.service with a name and a port, or give an entry an upstream.
	CodeNoBackend Code = "no-backend" // traits: Drops
	// CodeDefaultBackend: a default backend gets the requests that no other route
	// matches. Fix: none is needed if that is intended.
	CodeDefaultBackend Code = "default-backend" // traits: Quirk, Universal
	// CodeDefaultPort: a backend has no port, so 80 is used. Fix: set the port.
	CodeDefaultPort Code = "default-port"
	// CodeUnresolvedPort: a named port cannot be resolved, so requests answer 500. If
	// the Service is unknown, http and https are taken for 80 and 443 with a warning.
	// Fix: use the port number, or provide the Service.
	CodeUnresolvedPort Code = "unresolved-port" // traits: Overlaid
	// CodeUnknownPort: the Service has no such port, so requests answer 500. Fix: use a
	// port from its spec.ports.
	CodeUnknownPort Code = "unknown-port" // traits: Overlaid
	// CodeUnknownService: a Service does not exist, so requests answer 500.
	// Fix: correct the name or provide the Service; given one, the tool expects all.
	CodeUnknownService Code = "unknown-service"
	// CodeResourceBackend: a backend is not a Service, so requests answer 500. Fix: use
	// backend.service.
	CodeResourceBackend Code = "resource-backend" // traits: Unsupported
	// CodeBadName: a Service name or namespace is invalid, so requests answer 500.
	// Fix: use at most 63 lower-case letters, digits and hyphens.
	CodeBadName Code = "bad-name" // traits: Overlaid
	// CodeDuplicateIngress: an Ingress repeats the namespace and name of another and is
	// not served. Fix: pass each object once.
	CodeDuplicateIngress Code = "duplicate-ingress"
	// CodeUnmatched: no dialect claims an Ingress, so it is not served. Fix: set a
	// known class, or map the class in Cluster.Classes.
	CodeUnmatched Code = "unmatched" // traits: Unread
	// CodeUnregistered: the dialect of an Ingress's class is not registered, so it is
	// not served. Fix: register its Rewriter, or change the class.
	CodeUnregistered Code = "unregistered-class" // traits: Unread
	// CodeBadEntry: a path, condition or rule does not compile. Fix: correct the value
	// named in the message.
	CodeBadEntry Code = "bad-entry" // traits: Misdirects
	// CodeExpansion: the objects of a namespace multiply their paths to more routes than its
	// budget, through aliases, snippets, middlewares or hosts without paths. The oldest objects
	// come first. An Ingress beyond the budget loses its aliases or those hosts, or else its
	// further paths answer 500. The budget is 25,000 routes, besides four for each path and 16
	// for each Ingress. A rule or expression that is compiled for each path counts as one more
	// route, and so do 8 further backends or 2 KiB of headers. A host without paths counts as four.
	// Fix: repeat less for each path, or raise the budget.
	CodeExpansion Code = "expansion-limit" // traits: Unsupported
	// CodeNoWeight: all backends of an entry have weight 0, so it answers 500.
	// Fix: give a backend a Weight of 1 or more.
	CodeNoWeight Code = "no-weight"
	// CodeRuleNeverMatches: a rule compiles but can never match, or inserts as literal text
	// what looks like a capture. Rules see the escaped path without its query, and a prefix
	// is literal text. The code is also for a redirect whose pattern is written for a path, such as
	// ^/terms/, or matches no URL for another reason. A pattern sees scheme://host/path?query.
	// A redirect also gets this code if its template makes no valid URL and so gives 400, as one with
	// a Unicode host does. Fix: change the rule as the message says, and remove it only if it
	// is not needed. A location such as /CSS/:hover needs no change if it is a real address.
	CodeRuleNeverMatches Code = "rule-never-matches"
	// CodeRuleScope: a rule works, but may match more or less than was meant. In the source of
	// RewriteURL, the path / matches every path, and a parameter in the host matches one label,
	// even if the route's wildcard matches more. An expression of ReplacePathRegex such as 2024 also
	// matches inside the escape of room%2024. The pattern of a redirect can capture text that lengthens
	// the target's host, as with ^https?://[^/]+/wiki(.*) and https://wiki.example$1. That is an open
	// redirect. A redirect without a host misses the hosts that have entries of their own, which
	// answer 404 if they have no route for the request.
	// An argument may also have the syntax of a file in it, such as quotes, a space at one end or an
	// unfilled placeholder, or be a query name such as "true" or "a, b".
	// Fix: change the rules as the message says, unless
	// that is intended.
	CodeRuleScope Code = "rule-scope"
	// CodeRouteNeverMatches: a literal path is written as a pattern, such as /assets/*, a
	// regular expression matches no escaped path, or a path has the syntax of a file in it, as "/a, /b" has.
	// A condition may also hold for no ordinary request: a standard method that is listed only in the
	// wrong case, such as get, the method *, a header without its value, a pattern that is compared as
	// text, or two values for one name.
	// Fix: change the path, its type or the condition as the
	// message says, unless it is a real address such as the Exact path /CSS/:hover.
	CodeRouteNeverMatches Code = "route-never-matches"
	// CodeRedirectLoop: the redirects of a request never end, and browsers remember those that are
	// permanent. A path is a prefix by default, so /manual also matches /manual/start. A rewriteURL
	// can loop if it does not match a query value that its route takes, such as one with a slash. An
	// HTTPRoute loops if its redirect to https is attached to an https listener. Redirects are
	// followed on the request's host and on those that the routes name, but not to another port.
	// Fix: redirect to an address that is served, or narrow the route that redirects.
	//
	// The Source is the first route of the loop that has no such problem yet, and Related has up to
	// eight of the others.
	CodeRedirectLoop Code = "redirect-loop"
	// CodeRedirectNoScheme: the location of a redirect begins with a host, as www.shop.example/start
	// does, which browsers read as a relative path. A template such as www.shop.example/$1 gives 400.
	// Fix: put https:// before it. If it is a path, begin a location with ./ and a template with a slash.
	CodeRedirectNoScheme Code = "redirect-no-scheme"
	// CodeRedirectMisses: the pattern of a redirect does not match or change a request of its entry,
	// which has nothing else to answer with, so the request gets 500. A pattern sees
	// scheme://host/path?query. Fix: widen the pattern, narrow the entry, or give it an upstream or a
	// response for the other requests.
	CodeRedirectMisses Code = "redirect-misses"
	// CodePlainHTTP: an entry answers over http, although another redirects such requests to https.
	// A host with entries of its own uses no others, and a longer path wins unless the redirect has a
	// higher priority. Fix: repeat the redirect for each host, with the highest priority. An entry
	// without a login that is meant for http can say so, with when: {scheme: http}. If it is meant for
	// both schemes, as /healthz may be, keep it and add a copy with that condition.
	CodePlainHTTP Code = "plain-http"
	// CodeLiteralVariable: a rule, a fixed location or a header has a variable of nginx or Caddy, such as
	// $request_uri or {uri}, which is sent as it is written. In a rule, it is in the path or the query value
	// that the rule writes. Fix: move parts of the URL with rules, and write
	// headers with nginx's variables in request_templates or response_templates. Leave out those that
	// the proxy sets itself, such as X-Forwarded-For and X-Real-IP.
	CodeLiteralVariable Code = "literal-variable"
	// CodeTemplateAdds: a request template lets a client's own value reach the backend, because it only
	// adds to its header, or because it copies that value into a forwarding header such as
	// X-Forwarded-For. Fix: remove the header in request_headers, unless it is a list to which
	// clients may add. Leave a forwarding header to the proxy.
	CodeTemplateAdds Code = "template-adds"
	// CodeShadowed: a route is unreachable because another gets all its requests.
	// Fix: change the host, path or conditions of one. If you remove one instead, give its
	// guards to the other.
	CodeShadowed Code = "shadowed" // traits: NoEffect, Rivalry
	// CodeBypass: a broader route, such as a default backend or one under an alias,
	// leads to the Service of a guarded or closed path, so that path answers 500 there.
	// It is also reported for error pages that such a Service serves without its guard.
	// Fix: serve the path under that host too, or narrow the other route.
	CodeBypass Code = "guard-bypass"
	// CodeLostGuard: a mistake may have lost a guard, or a policy that is not read may be one. Nobody
	// can tell which requests were to be kept out, so the files are refused as a whole: their Site
	// answers 500, and a proxy keeps its previous routes. Fix: correct the problem that the message
	// names, or list the kind or name of the policy as handled.
	CodeLostGuard Code = "guard-lost"
	// CodeDropped: a guarded path is not served, for example because its object could not
	// be read, so it answers 500 where a broader route would get its requests.
	// Fix: correct the other problems of the object.
	CodeDropped Code = "guard-dropped" // traits: Unsupported
	// CodeUnenforced: nothing enforces the guard of an entry, or it was stored or converted without
	// what does, so it answers 500. Fix: for a file of entries, turn enforcement on and supply its
	// users. Otherwise load the manifests again, or configure the guard in the new proxy and restore
	// the backends.
	CodeUnenforced Code = "guard-unenforced"
	// CodeUsers: some lines of an htpasswd file cannot be used, so their users cannot log in.
	// Fix: write those lines again with htpasswd.
	CodeUsers Code = "unusable-users"
	// CodeLimitUnenforced: nothing enforces a limit of an entry, or another policy that keeps nobody
	// out, so the path is served without it. Fix: turn enforcement on.
	CodeLimitUnenforced Code = "limit-unenforced"
	// CodeSharedLimit: two entries have equal limits, so the requests for one use up those for the
	// other. Fix: give each per_route: true, or give both the same scope if that is intended.
	CodeSharedLimit Code = "shared-limit"
	// CodeOneAddress: retry and balance choose among the addresses of a backend, and this one has
	// only one, unless the proxy supplies its endpoints. Fix: list interchangeable servers in the addresses of one backend.
	CodeOneAddress Code = "one-address"
	// CodeClosed: an entry is marked as closed, or all of its backends are invalid, so it answers 500.
	// Fix: none is needed if that is intended.
	CodeClosed Code = "closed-entry"
	// CodeNoEffect: a setting of an entry applies to no request, or has a value that does nothing.
	// Examples are a mirror without percent, an hsts without max-age, a strip_prefix that no path of
	// the entry has, and an allow that a deny cancels.
	// Fix: change it as the message says. Remove it only if it is not meant to restrict
	// access.
	CodeNoEffect Code = "no-effect"
	// CodeRawDirectives: an entry has ExtraDirectives, which are passed on but not
	// interpreted. Fix: use the entry's header, body size or rule fields.
	CodeRawDirectives Code = "raw-directives"
	// CodeRewriter: a Rewriter breaks its contract, for example with two entries of the
	// same Source. Fix: test it with package ingresstest.
	CodeRewriter Code = "rewriter"
	// CodeCaller: the function passed to Build returned an error, so the entry is
	// omitted. Fix: correct the cause that the message names.
	CodeCaller Code = "caller"
)

// A Problem is a diagnostic for the owner of an object. It implements error. Its Detail is for
// people and may change in any release, so code should use the other fields.
type Problem struct {
	Severity Severity
	Code     Code
	Source   Source
	Origin   rewrite.Origin // the annotation or field and the offset in it, if known
	Detail   string         // what is wrong and what to write instead
	Related  []Source       // other locations involved
	Err      error          // the underlying error, or nil
	Remedy   *Remedy        // the advice in Detail that names options, or nil; see [Problem.Reword]

	Nature Nature `json:",omitzero"`
	// Missing, unless it is zero, is the object that was looked for and not found. The Name of a
	// Traefik Middleware can be a reference such as namespace-name@provider, without a Namespace.
	Missing ObjectRef `json:",omitzero"`
	// Status, unless it is 0, is what the requests that meet the problem are answered with. For
	// one of several backends, those are its share.
	Status int `json:",omitzero"`
}

// Error returns the problem in one line: severity, place, code and detail.
func (p Problem) Error() string {
	var b strings.Builder
	b.WriteString(p.Severity.String() + ": ")
	if place := p.Source.String(); place != "" {
		b.WriteString(place + ": ")
	}
	if p.Origin.Key != "" {
		b.WriteString(p.Origin.Key)
		if p.Origin.Offset > 0 {
			b.WriteString(" at offset " + strconv.Itoa(p.Origin.Offset))
		}
		b.WriteString(": ")
	}
	b.WriteString(string(p.Code))
	if p.Detail != "" {
		b.WriteString(": " + p.Detail)
	}
	separator := "; see "
	for _, r := range p.Related {
		if r != (Source{}) {
			b.WriteString(separator + r.String())
			separator = ", "
		}
	}
	return b.String()
}

// Unwrap returns p.Err.
func (p Problem) Unwrap() error { return p.Err }
