// Package redirect answers requests from an ordered list of redirects, such as a site keeps in
// _redirects, vercel.json, .htaccess or the configuration of nginx.
//
// [Compile] turns the rules into a [List], and [List.Find] returns the status and Location of the
// first rule that matches a URL. The caller writes the response. Expressions, captures and hosts
// mean what they do in package rewrite, and are matched by the same automata.
//
// Nothing in the path or query of a request can change the scheme or host of a Location.
//
// A rule sees only the scheme, host and path. Conditions on files, headers or the query are left
// to the caller, and the target of one rule is never matched against another.
//
// # Limits
//
// Of [rewrite.Options], Regexp limits each expression, MaxRegexps what one request may spend on
// all of them, and MaxLength the Location. A request runs only the expressions that may match it.
// Beyond its budget, or if it matches the Path of more than 16,384 rules whose other conditions
// then fail, it is refused, so that no rule is ever skipped.
//
// A list can have 250,000 expressions and 32 MiB, counted as in [rewrite.Compile], and a field of a
// rule 64 KiB. Hosts with the same number of labels can have their parameters in 64 different sets
// of positions.
package redirect
