// Package redirect answers requests from an ordered list of redirects, such as a site keeps in
// _redirects, vercel.json, .htaccess or the configuration of nginx.
//
// [Compile] turns the rules into a [List], and [List.Find] returns the status and Location of the
// first rule that matches a URL. [List.FindRequest] also looks at headers. The caller writes the
// response, or leaves that to package redirecthttp. Expressions, captures and hosts mean what they do
// in package rewrite, and are matched by the same automata.
//
// Nothing in the path or query of a request can change the scheme or host of a Location.
//
// Conditions on files or the method are left to the caller, and the target of one rule is never
// matched against another.
//
// Rules are indexed by their Host, their Path and their Query, so a long list hardly slows a request
// down. Those that differ only in their headers are tried one by one.
//
// # Limits
//
// Each field of a Rule has the [limits of an argument] of a rewrite rule. In [rewrite.Options], Regexp
// limits each expression and the cost of loading them, MaxRegexps what one request may spend on all of them,
// and MaxLength the Location. Untrusted tightens these for the lists of customers. There are four further limits:
//
//   - A List can have 250,000 expressions and 32 MiB, which counts their compiled form too. Unlike in
//     package rewrite, that also holds for fixed addresses, so about 110,000 rules with a Path such as
//     ^/old/red-blue-shoe-7$ and a To of that length fit. Put more of those into a route.Table.
//   - Each punctuation mark such as "(" in a Path takes one or two kilobytes for its second spelling. If those
//     would exceed a limit, the whole list matches punctuation only as it is written, and [List.Lint] says so.
//   - A request is refused if it matches the Path of more than 16,384 rules whose other
//     conditions then fail, so that no rule is ever skipped.
//   - Hosts with the same number of labels can have at most 64 different arrangements of their
//     parameters, and so can all hosts that end in {name...}. {a}.shop.example and shop.{a}.example
//     are two arrangements.
//
// [limits of an argument]: https://github.com/readdress/readdress/blob/main/docs/reliability.md#rules-and-routes
package redirect
