// Package route matches requests to routes by host and path, and optionally by
// scheme, method, headers, cookies and query.
//
//	table, err := route.NewTable([]route.Route[string]{
//		{Pattern: route.Pattern{Host: "example.com", Path: "/api"}, Value: "api"},
//		{Pattern: route.Pattern{Host: "*.example.com"}, Value: "tenants"},
//	}, nil)
//	service, ok := table.Lookup("EXAMPLE.com:8080", "/api/users") // "api"
//
// A route's value can have any type. A type without pointers, such as an index,
// keeps even a large table cheap for the garbage collector. A table is immutable;
// the example shows what to do if routes change all the time.
//
// # Lookups
//
// [Table.Lookup] matches only host and path. [Table.Match] also evaluates
// conditions, and [Table.Route] also runs rewrites that can change the route.
// [Pattern.Params] returns the parameters of a [Template] such as /users/{id}.
// Package routehttp does all of it for a request of net/http.
//
// The URL must have passed [rewrite.Input.Clean]. Paths are compared as in
// package rewrite, so a [Prefix] matches exactly where [rewrite.TrimPathPrefix]
// does.
//
// # Precedence
//
// The host is chosen first: an exact match, then the longest wildcard, then the
// empty host. Other hosts are not tried unless [Options].TryNextHost is set.
// The host's routes are then ordered by:
//
//   - [Pattern].Priority, highest first.
//   - Path: [Exact], then [RegexFirst] in declaration order, then the longest
//     [Template], [Prefix] or [TextPrefix] (a tie is decided in that order), then
//     [Regex] in declaration order.
//   - Conditions: a scheme, then a method, then the most header, cookie and
//     query conditions, in that order.
//   - Declaration order.
//
// A Regex comes last so that common requests never run it.
//
// Routes with the same expression, type and priority are tried together, at the place of the
// first of them. If the expression /.* is declared for POST, then /admin, and then /.* without
// a condition, the third route gets GET /admin, and [Table.Shadows] reports the second.
//
// The length of a template is that of the text before its first parameter, so
// /users/{id} comes after the Prefix /users/admin and before the Prefix /users.
// Between two templates, the first segment that is more specific in one of them decides. A literal
// beats a mixed segment such as {name}.json, which beats {name}, which beats {name...}. Of two mixed
// segments, the one with the longer text before its first parameter wins, and then the one with
// more text in all. If no segment decides, as between /{a}.{b} and /{a}-{b}, the conditions do.
//
// The first route whose path and conditions match wins. [Table.Explain] shows
// why the others lost. [Table.Conflicts] reports duplicate routes,
// [Table.Shadows] unreachable ones, and [Table.Lint] paths that can never match.
package route
