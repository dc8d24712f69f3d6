// Package rewrite rewrites request URLs. Rules for the scheme, host, path and
// query are compiled once into a [Program], which can then run on every request
// without allocating. The package does no I/O and does not depend on net/http;
// see package rewritehttp for that.
//
//	program, err := rewrite.Compile([]rewrite.Rule{
//		{Action: rewrite.TrimPathPrefix("/api")},
//		{Action: rewrite.SetQuery("via", "gateway")},
//	}, nil)
//	…
//	u, err := rewrite.ParseTarget("https", hostHeader, requestTarget)
//	…
//	if err := input.Clean(&u, scratch); err != nil { … } // answer 400
//	result, err := program.Apply(rewrite.AfterLocation, &u, scratch)
//	if err != nil { … } // answer 400
//
// # URLs
//
// A [URL] holds its components as they appear on the wire. The path is never
// decoded, so %2F never becomes a slash and the upstream receives the bytes
// that were checked. Prefixes match whole segments, so /api does not match
// /apix. An escaped unreserved character equals the character itself (RFC 3986,
// section 6.2.2), so /api does match /%61pi.
//
// Call [Input.Clean] once per request, before routing, to validate and
// normalize the URL. A URL that it has accepted is called clean.
// [Program.Apply] expects a clean URL and produces one. It rejects only
// problems that the rewrite itself would create, such as a new dot-segment ("."
// or ".."). That includes "..;", which some servers read as "..".
//
// # Rules
//
// A [Rule] runs an [Action], such as [TrimPathPrefix], at a [Hook], which is a
// phase of request handling. [Compile] validates all rules and reports all
// errors together. Actions have a text form ([Action.String]), and rules a JSON
// form:
//
//	{"hook": "AfterLocation", "order": 1, "action": {"trimPathPrefix": "/api"}}
//
// The actions of a hook run in order, each on the result of the previous one,
// and the final path is checked once. An action that does not match does
// nothing. Wrap actions in [Last] to stop at the first that matches.
// [Program.Lint] finds rules that compile but can never match.
//
// A path can be matched by prefix, by a template such as /users/{id}
// ([RewriteURL]) or by a regular expression ([RewritePath]). Prefer them
// in that order: the simpler ones are faster and can be reversed. A template can
// also match the host and the query. Use [RewritePathTemplate] instead only to add a
// pair to the query beside the client's pairs of that name.
//
// # Arguments
//
// Path arguments other than regular expressions are URL text: a valid %HH is
// kept, and other characters are escaped as needed. An empty argument, a bare
// "%", "?", "#", a control byte, a dot-segment or "//" does not compile. The
// last segment of a text prefix is unfinished, so [TrimPathText] accepts "/.".
// Matching is case-sensitive, except for the hexadecimal digits of escapes.
//
// Query names and values are plain text. They are escaped when written, and
// names are compared with decoded keys. Only "&" separates parameters.
//
// Host arguments are converted to lower case and to ASCII (IDNA), and one
// trailing dot is removed. IPv6 addresses need brackets.
//
// # Errors and results
//
// Every error from Clean and Apply matches [ErrRefused] and leaves the URL
// unchanged; respond with 400. A [Result] reports which components changed and
// which path prefix was replaced, as needed for X-Forwarded-Prefix.
// [Program.Explain] traces a rewrite rule by rule.
//
// # Reverse-mapping responses
//
// An upstream's redirects and cookies refer to rewritten URLs. [NewInverse]
// derives the reverse mapping for Location, Refresh, Link and Set-Cookie from a
// request's Result. That includes regular expressions that remove, replace or add
// whole leading segments, but not ^/old(.*), whose prefix can end inside a segment.
// [Program.Invertible] reports rules that cannot be reversed; use [CompileMappings]
// to map those explicitly.
//
// # Performance
//
// Compile fuses the actions of a hook, so that a chain of prefix and query actions
// copies the path once and scans the query once. It indexes long lists of [Last]
// rules. A request among 100,000 old addresses then runs no more code than among ten,
// although cache misses can make it several times as slow. A regular
// expression that is equivalent to a prefix rewrite, such as ^/api(/|$)(.*) with /$2
// or ^/old/(.*?)$ with /new/$1, is compiled as one, and one for a few literal paths,
// such as ^/old/?$, compares those. Other expressions are subject to [RegexpLimits].
// [Program.String] prints the compiled instructions.
//
// Trimming and setting do not allocate, because the results are substrings of
// the URL or constants. Concatenation, templates and regular expressions use a
// [Scratch] if one is given, and do not allocate if the caller also calls
// [Scratch.Reuse]. The build tag purego disables the package's only use of
// unsafe.
//
// # Concurrency
//
// Programs, rules, actions and inputs are safe for concurrent use. A URL or
// Scratch must be used by one goroutine at a time.
package rewrite
