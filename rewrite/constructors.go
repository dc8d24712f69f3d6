package rewrite

// The constructors of actions.

import "strconv"

// newAction copies args. An empty list becomes nil, so that equal actions are deeply equal too.
func newAction(op Op, args ...string) Action { return Action{op, append([]string(nil), args...)} }

// SetHost replaces the host and port with host[:port].
func SetHost(host string) Action { return newAction(OpSetHost, host) }

// SetHostname sets the host name and keeps the port.
func SetHostname(hostname string) Action { return newAction(OpSetHostname, hostname) }

// SetPort sets the port and keeps the host name; "" removes the port. The
// default port of the URL's scheme is omitted. An empty host stays empty.
func SetPort(port string) Action { return newAction(OpSetPort, port) }

// HostFromPathPrefix moves the first path segment into the host: /x.com/rest becomes host x.com
// and path /rest. A path with fewer than two slashes is unchanged. The segment is used
// verbatim, including any port. Apply returns [ErrHost] if it is empty, invalid, an IP literal
// or not in Options.AllowedHosts. The action compiles only with AllowedHosts or AllowAnyHost.
func HostFromPathPrefix() Action { return newAction(OpHostFromPathPrefix) }

// ReplaceHostSuffix replaces the trailing labels old with new and keeps the port. One leading
// dot in either is ignored. A host that does not end in old at a label boundary is unchanged.
// Apply returns [ErrHost] if the result is too long.
func ReplaceHostSuffix(old, new string) Action { return newAction(OpReplaceHostSuffix, old, new) }

// SetPath replaces the whole path.
func SetPath(path string) Action { return newAction(OpSetPath, path) }

// AddPathPrefix prepends prefix to the path, and joins them with exactly one slash. A missing
// leading slash is added, and "/" does nothing.
func AddPathPrefix(prefix string) Action { return newAction(OpAddPathPrefix, prefix) }

// TrimPathPrefix removes the first prefix that matches whole segments: /foo
// turns /foo into / and /foo/bar into /bar, but does not match /foobar. Leading
// and trailing slashes of a prefix are optional; "/" matches every path and
// removes nothing.
func TrimPathPrefix(prefixes ...string) Action { return newAction(OpTrimPathPrefix, prefixes...) }

// StripPathSegments removes the first n ≥ 1 segments. /a/b and /a/b/ have two
// segments, /a//b three. A path with exactly n becomes /, one with fewer is
// left alone.
func StripPathSegments(n int) Action { return newAction(OpStripPathSegments, strconv.Itoa(n)) }

// ReplacePathPrefix replaces the prefix match, compared by whole segments, like
// the Gateway API's ReplacePrefixMatch. Trailing slashes in both arguments are
// ignored. The prefix "/" matches every path, and the replacement may be "" or
// "/".
func ReplacePathPrefix(match, with string) Action {
	return newAction(OpReplacePathPrefix, match, with)
}

// TrimPathText removes the first matching prefix, even if it ends in the middle of a segment,
// and adds a leading slash to the result if needed. Such a prefix may end in dots, as "/."
// does. Prefer [TrimPathPrefix], unless you imitate a proxy that ignores segment boundaries.
func TrimPathText(prefixes ...string) Action { return newAction(OpTrimPathText, prefixes...) }

// ReplacePathText replaces prefix, even if it ends in the middle of a segment.
// The replacement may be "" or "/". A double slash at the join is reduced to
// one, and a leading slash is added to the result if needed.
func ReplacePathText(prefix, with string) Action {
	return newAction(OpReplacePathText, prefix, with)
}

// LowerPath changes the ASCII letters of the path to lower case. An escaped letter stays
// escaped, so %41 becomes %61, and other escapes keep their spelling. The paths of a
// response keep their case, and a removed prefix is restored as the client wrote it.
func LowerPath() Action { return newAction(OpLowerPath) }

// RewritePathTemplate is like [RewriteURL], but its templates have no host, and the first has
// no query. A query in the second works as in [RewritePath], so it keeps the client's pairs of
// the same names: "/users/{id}" and "/show?user={id}" turn /users/7?user=9 into
// /show?user=7&user=9.
//
// Backends differ in which value they read, so prefer RewriteURL, which removes the client's
// pair. Neither action is access control; see [SetQuery].
//
// Use this action if both values must arrive, as with a list of tags or in place of nginx's
// rewrite, or to put a parameter into the name of a pair. An [Inverse] can undo it only if the
// new path keeps every parameter.
func RewritePathTemplate(from, to string) Action { return newAction(OpRewritePathTemplate, from, to) }

// RewriteURL replaces a URL that matches the template from with the template to. Both have the
// form [host]/path[?query], and parameters can move between these components:
//
//	RewriteURL("/index.php?p={id}", "/posts/{id}")
//	RewriteURL("{tenant}.shop.example/{rest...}", "/t/{tenant}/{rest}")
//	RewriteURL("/users/{id}", "users.internal/show?user={id}")
//
// An [Inverse] can undo the action if the new URL keeps every parameter of the path and the
// query.
//
// # Path
//
// The first template has the path syntax of http.ServeMux and must match the whole path. {name}
// matches one non-empty segment, and a final {name...} matches the remainder, which may be
// empty. A final slash matches any remainder too, so write "/{$}" for the root alone.
//
// As in an OpenAPI document, a name can have inner hyphens, and text and up to 32 parameters can
// share a segment, as in /{name}.{type} and /jobs/{job-id}:cancel. There must be text between any two.
// Their values are never empty, "." or "..", and never begin or end inside an escape. Earlier ones take
// the most, so a.tar.gz has the name a.tar. A Location is mapped back only if the result would be split
// into the same values again.
//
// In the second template, {name} inserts a parameter as the client wrote it, anywhere and any
// number of times, as in /v{n}/{id}.json. If the paths of both templates end in a slash, the
// remainder is appended.
//
// # Host
//
// The host of the first template is compared without case, port or trailing dot. If it has
// none, any host matches. The host of the second, if there is one, replaces the request's host
// and port.
//
// A parameter in either host is one whole label, and is converted to lower case. It matches any
// label, and is escaped if it moves to the path or query. A value that goes into the new host
// must be 1 to 63 letters, digits and inner hyphens, or else the action does not match. A
// parameter there needs Options.AllowedHosts, and Apply returns [ErrHost] for other hosts.
//
// # Query
//
// Each pair of the first template is name=value or name={parameter}, and must be present, in
// any order. Only the first pair of a name counts, and a parameter is never empty. A match
// removes all pairs that have a name of either template. The pairs of the second come first,
// and the request's other pairs follow unchanged, unless that template ends in "?". Names
// cannot have parameters. Unlike the arguments of query actions, these queries are URL text, so
// "+" is a space.
//
// # Escaping
//
// A value keeps its meaning when it moves. "+" in a query becomes %20 in a path and ";" becomes
// %3B, while "&" in a path becomes %26 in a query. A value of the query cannot add a segment:
// if it would go into the path, and is a dot-segment or has a slash, a backslash, a control
// byte or an invalid escape, in any spelling, the action does not match.
//
// A value that is captured from the query and stays there keeps its ";", at which some backends
// begin another pair. Like [SetQuery], this action is not access control.
func RewriteURL(from, to string) Action { return newAction(OpRewriteURL, from, to) }

// RewritePath replaces the whole path with template if regex matches anywhere
// in it. A leading slash is added to the result if needed. If a template such as /$1 begins with a slash
// and a capture that can bring its own, as that of ^/api(.*) does, the two become one.
//
// The expression has the syntax of package regexp, and sees the escaped path with only unreserved
// characters decoded. A character that a path has only as an escape, such as é or a space, stands for
// that escape, also in a class such as [a-zäöü] or \s, and under (?i). A literal escape such as %2F
// matches in either case, but a class of its digits must list both.
//
// A dot, or a class that matches "%" as [^/] does, takes one character of an escape at a time, so
// [^é] does not keep é out. A class with more than 128 characters that paths have as escapes, such as \pL,
// matches none of them, and \b does not work beside one. [Program.Lint] reports those that are plainly mistakes.
//
// A request is refused with [ErrPath] if the result would separate the characters of an escape, as
// ^/.*?(\d+)$ would by capturing 2012 in /chair%2012. Captures may be put together again, as in $1$2.
// That check is left out if the expression has a "%" outside a class that begins no whole escape, as %(..) has.
//
// template is a replacement as in [regexp.Regexp.Expand], and not a path template. $1 to $9 and
// ${n} insert a capture as the client wrote it, $0 the whole match, and $name or ${name} the
// group (?P<name>...). $$ is a dollar sign. Unlike there, a number without braces has one
// digit, so $1x is ${1}x and $10 is ${1}0. A group that does not exist is an error, and so is a
// lone $.
//
// Text after a "?" in the template is prepended to the query, with captures
// decoded once and escaped as query values. If the template ends in "?", the
// request's query is dropped.
func RewritePath(regex, template string) Action { return newAction(OpRewritePath, regex, template) }

// ReplacePathRegex replaces every match of regex in the path with template, as
// [regexp.Regexp.ReplaceAllString] does. The syntax is that of [RewritePath].
//
// Only the text before a "?" in the template replaces a match, and it may be empty. What precedes
// and follows the match stays in the path. Each match adds the text after the "?" to the query, in
// order and before the request's own pairs. So `/tag-([a-z]+)` and "?tag=$1" turn
// /tag-a/posts/tag-b?p=1 into /posts?tag=a&tag=b&p=1.
//
// Begin the expression with ^ if it is meant for the beginning of the path. Otherwise the slash of /$1 is
// always written, and the later rules of the hook can see a path that begins with "//".
//
// An expression can also match the digits of an escape. Replacing "2024" with "2025" would turn
// room%2024 into room%2025, so that request is refused, and [Program.Lint] reports the rule. To serve
// it, begin the expression with the text before the match, such as a slash.
func ReplacePathRegex(regex, template string) Action {
	return newAction(OpReplacePathRegex, regex, template)
}

// AddQuery appends name=value and keeps existing parameters of that name. Both are escaped, so a
// comma becomes %2C. A comma in the template of a [RewriteURL] stays as it is.
func AddQuery(name, value string) Action { return newAction(OpAddQuery, name, value) }

// SetQuery deletes every parameter of that name and appends name=value.
//
// It does not keep a client from choosing the value. For the name user_id, some backends also read
// USER_ID, user.id, user_id[], page=2;user_id=9 or a form body. PHP and Express ignore the pair after
// 1,000 others, and nginx and Flask show it to the client in their redirects. Send a trusted or secret
// value [in a header] instead.
//
// [in a header]: https://github.com/readdress/readdress/blob/main/SECURITY.md#what-the-caller-must-do
func SetQuery(name, value string) Action { return newAction(OpSetQuery, name, value) }

// DefaultQuery appends name=value unless the query has a parameter of that name,
// with or without a value.
func DefaultQuery(name, value string) Action { return newAction(OpDefaultQuery, name, value) }

// DeleteQuery deletes the named parameters, with or without a value. A key that cannot be
// decoded is compared byte for byte. It is not access control, since some backends also read
// TOKEN or token[] as token; see [SetQuery].
func DeleteQuery(names ...string) Action { return newAction(OpDeleteQuery, names...) }

// DeleteQueryPrefix deletes the parameters whose decoded names begin with one of the
// prefixes, such as "utm_". A "%" that starts no escape counts as a percent sign.
func DeleteQueryPrefix(prefixes ...string) Action { return newAction(OpDeleteQueryPrefix, prefixes...) }

// RenameQuery renames parameters in place. Values keep their bytes, and parameters that already
// have the new name are kept.
func RenameQuery(from, to string) Action { return newAction(OpRenameQuery, from, to) }

// KeepQuery deletes all but the named parameters. Empty parameters and keys that cannot be
// decoded are deleted too. It is not access control, since a value can hold what some backends
// read as another pair, as in page=2;admin=1.
//
// It also deletes the pairs that earlier rules have written, so put those rules after it.
func KeepQuery(names ...string) Action { return newAction(OpKeepQuery, names...) }

// DropQuery deletes the whole query, including the pairs that earlier rules have written.
func DropQuery() Action { return newAction(OpDropQuery) }

// SetScheme sets the scheme to http or https. It is meant for redirects and
// route conditions, and does not affect the connection to the backend. It keeps
// the port, even :80, so add SetPort("") for a redirect to the default port.
//
// The adapters for net/http do not pass the new scheme on: neither the request's
// URL nor X-Forwarded-Proto gets it. To read it, call [Program.Apply] yourself.
func SetScheme(scheme string) Action { return newAction(OpSetScheme, scheme) }

// Last runs a and, if a matches, ends the hook. None of the hook's later rules run, not even
// those for the host or query; other hooks are not affected. In a list of such rules the first
// match wins, and [Program.ApplyIndex] reports which one that is. [Long lists] are indexed, so
// their length hardly matters.
//
// A match counts even if it changes nothing. Actions without a condition, such as SetPath,
// always match. Last of a query action does not compile.
//
// # Limits of lists
//
// Consecutive Last rules form a list if together they have eight or more prefixes, templates or regular
// expressions. A hook can have 128 lists, with 250,000 such patterns and 32 MiB in all. That counts
// the arguments, the fixed paths and literal beginnings of expressions, and 8 bytes for each instruction
// of an expression and each piece of a template.
//
// A list can have any number of expressions within that. One pass over the path chooses the few that may
// match, and only those are charged to the budget. If the pass rules out nothing, a request costs less
// than twice as much as 64 of the slowest single expressions.
//
// The limit of 64 templates does apply, but those that the index tells apart count as one, such as
// /shop/{id}/page1 and /shop/{id}/page2, or {lang}.brand1.example/ and {lang}.brand2.example/. Texts
// around the parameters of a segment, as in /{name}.ext1, count once for each length. Templates count
// separately if they differ only in the text between two parameters, or in the name of a query parameter.
//
// A compiled prefix, template or expression for one fixed path takes 330 to 750 bytes, and each further
// fixed path up to 170. Another expression takes about 2,500, or more if it begins with alternatives, and
// a large one 150 to 300 for each instruction.
//
// [Long lists]: https://github.com/readdress/readdress/blob/main/docs/reliability.md#long-lists-of-rules
func Last(a Action) Action {
	if a.op == 0 || a.op == OpLast {
		return a
	}
	return Action{OpLast, append([]string{a.op.String()}, a.args...)}
}
