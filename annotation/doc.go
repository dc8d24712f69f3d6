// Package annotation parses the rewrite annotations of BFE's ingress controller
// into rules for package rewrite:
//
//	bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/api"}]'
//	bfe.ingress.kubernetes.io/rewrite-url.query-rename: '[{"params": {"name": "user"}, "order": 1}]'
//
//	plan, err := annotation.Parse(ingress.Annotations, nil)
//	…
//	program, err := plan.Compile()
//
// Parsing is strict. Input that the controller would ignore or guess at is an
// error, and actions always run in a defined order. [Format] converts rules
// back to annotations. For other controllers, see the packages under
// route/ingress.
//
// # Grammar
//
// A key is [DefaultPrefix] or [Options].Prefix, followed by one of these names:
//
//	name                     params                          action
//	host                     string                          rewrite.SetHost
//	host-from-path-prefix    true or "true"                  rewrite.HostFromPathPrefix
//	path                     string                          rewrite.SetPath
//	path-prefix-add          string                          rewrite.AddPathPrefix
//	path-prefix-trim         string                          rewrite.TrimPathPrefix
//	path-prefix-strip        positive integer, quoted or not rewrite.StripPathSegments
//	query-add                object of strings               rewrite.AddQuery, per pair
//	query-delete             list of strings                 rewrite.DeleteQuery
//	query-rename             object of strings               rewrite.RenameQuery, per pair
//	query-delete-all-except  string, or list of strings      rewrite.KeepQuery
//
// The value is a JSON list with one item per hook:
//
//	value = "[" item *( "," item ) "]"
//	item  = "{" field *( "," field ) "}"      each field at most once, in any order
//	field = "params" ":" params               required
//	      / "when"   ":" hook                 default "AfterLocation"
//	      / "order"  ":" integer              32 bits, quoted or not, default 0
//	hook  = "BeforeLocation" / "AfterLocation" / "Forward"
//
// An object or list in params may also be JSON-encoded in a string, such as
// "{\"name\": \"alice\"}". For query-delete-all-except, a name that starts with
// a bracket must therefore be written in a list.
//
// BFE puts the names and values of its query annotations into the URL as they are written. So under DefaultPrefix they are
// decoded, and "read%20write", "read+write" and "read write" all mean the same. Write %2B for a plus sign. A "#", a "&"
// and a "%" that begins no escape are data. The result has to be UTF-8. Under any other prefix, they are plain text.
//
// Only the values of query-add may be empty. Field and hook names are
// case-sensitive, and unknown or duplicate fields, names and hooks are errors.
// The text must be strict UTF-8 JSON without a byte-order mark or lone
// surrogates. Strings must not contain control characters (U+0000 to U+001F,
// U+007F, U+0085, U+2028, U+2029), even escaped.
//
// A value is limited to 64 KiB and 8 levels of nesting, all annotations
// together to 256 KiB as in Kubernetes, and a hook to 64 actions.
//
// # Order
//
// The actions of a hook run in ascending order, and the pairs of one object in
// written order. Two annotations may share a hook and order only if their
// actions commute. Otherwise Parse reports [CodeOrderTie]; see
// [Options].TableOrder. Regardless of hooks, host conflicts with
// host-from-path-prefix, and path with the three path-prefix annotations.
//
// # Errors
//
// [Parse] reports all errors together in a deterministic [ErrorList]. If there are
// 256 or more, it has 255 of them, and one with [CodeLimit] and no key. Each [Error] has
// the key, item, byte offset, a stable [Code] and a suggested fix.
// [Error.Caret] marks the position for a terminal, and [Error.FieldPath] names
// the field for Kubernetes.
//
// An invalid item does not hide errors in other items. A JSON syntax error ends
// the parsing of its value or embedded string, and the unfinished item is not
// checked for missing fields, duplicates or ties. It also suppresses errors
// that it probably caused: in a name before a missing colon, or in a string
// that seems to have been closed by accident.
package annotation
