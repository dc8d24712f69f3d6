// Package rewrite rewrites request URLs. Rules for the scheme, host, path and
// query are compiled once into a [Program], which can then run on every request
// without allocating, given a [Scratch]. The package does no I/O and does not
// depend on net/http; see package rewritehttp for that.
//
//	program, err := rewrite.Compile([]rewrite.Rule{
//		{Action: rewrite.TrimPathPrefix("/api")},
//		{Action: rewrite.SetQuery("via", "gateway")},
//	}, nil)
//	…
//	u, err := rewrite.ParseTarget("https", hostHeader, requestTarget)
//	…
//	err = new(rewrite.Input).Clean(&u, nil)
//	if err != nil { … } // answer 400
//	result, err := program.Apply(rewrite.AfterLocation, &u, nil)
//	if err != nil { … } // answer 400
//
// The [tutorial] builds and tests a small proxy, [Rules and actions] shows each action in YAML
// and in Go, and the [manual] has examples for common tasks.
//
// # Contract
//
// Call [Input.Clean] once per request, before routing. A URL that it has accepted is called
// clean. [Program.Apply] expects a clean URL and produces one. It refuses only what the rewrite
// itself would create, such as a new dot-segment ("." or "..").
//
// Every error from Clean and Apply matches [ErrRefused] and leaves the URL unchanged. Respond
// to it with 400.
//
// A [URL] holds its components as they appear on the wire. The path is never decoded, so %2F
// never becomes a slash and the backend receives the bytes that were checked. Prefixes match
// whole segments, so /api does not match /apix. An escaped unreserved character equals the
// character itself (RFC 3986, section 6.2.2), so /api does match /%61pi.
//
// Programs, rules, actions and inputs are safe for concurrent use. A URL or [Scratch] must be
// used by one goroutine at a time.
//
// # Rules
//
// A [Rule] runs an [Action], such as [TrimPathPrefix], at a [Hook], which is a phase of request
// handling. The actions of a hook run in order, each on the result of the previous one, and the
// final path is checked once. An action that does not match does nothing. Wrap actions in
// [Last] to stop at the first that matches.
//
// A path can be matched by prefix, by a template such as /users/{id} ([RewriteURL]) or by a
// regular expression ([RewritePath]). Prefer them in that order, because the simpler ones are
// faster, and an [Inverse] can undo them in the redirects and cookies of a response.
//
// [Program.Lint] finds likely mistakes in rules that compile, and [Program.Explain] traces a
// URL through them.
//
// # Arguments
//
// Path arguments other than regular expressions are URL text: a valid %HH is kept, and other
// characters are escaped as needed. An empty argument, a bare "%", "?", "#", a control byte, a
// dot-segment or "//" does not compile. Only a replacement may be empty: that of a prefix, which
// is then removed, or that of a regular expression. Matching is case-sensitive, except for the
// hexadecimal digits of escapes.
//
// Query names and values are plain text. They are escaped when written, and names are compared
// with decoded keys. Only "&" separates the name=value pairs of a query. Backends can read a
// query in other ways, so query rules are not access control; see [SetQuery].
//
// Host arguments are converted to lower case and to ASCII (IDNA), and one trailing dot is
// removed. IPv6 addresses need brackets.
//
// # Configuration files
//
// Rules, actions and mappings can be read from JSON and YAML. A rule looks like this:
//
//	{"hook": "AfterLocation", "order": 1, "action": {"trimPathPrefix": "/api"}}
//
// Decoding checks only the syntax, and leaves the arguments to [Compile] or [CompileMappings].
// Unknown and duplicate fields are errors. An error gives the byte offset or the line, and
// leaves the receiver unchanged. Read the [advice on YAML] before you embed one of these
// types in a struct, or load it with viper, koanf or a TOML library.
//
// # Performance
//
// Compile combines the actions of a hook, so that a chain of prefix and query actions copies
// the path once and scans the query once. A regular expression that only replaces a prefix,
// such as ^/api(/|$)(.*) with /$2, is compiled as a prefix action. Each other expression or template, each
// DefaultQuery or LowerPath, and each match in a table (see [Compile]) adds a pass over the URL. Prefixes and
// patterns are tried one after the other, except in tables and in [long lists] of Last rules, which are indexed.
//
// Outside a table, actions such as TrimPathPrefix, SetPath and SetHost do not allocate, because their results
// are substrings of the URL or constants. The others avoid it with a [Scratch]. The build tag
// purego disables the package's only use of unsafe.
//
// [tutorial]: https://github.com/readdress/readdress/blob/main/docs/tutorial.md
// [Rules and actions]: https://github.com/readdress/readdress/blob/main/docs/actions.md
// [manual]: https://github.com/readdress/readdress/blob/main/docs/README.md
// [advice on YAML]: https://github.com/readdress/readdress/blob/main/docs/configuration.md
// [long lists]: https://github.com/readdress/readdress/blob/main/docs/reliability.md#long-lists-of-rules
package rewrite
