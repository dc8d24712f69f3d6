package route

// Patterns, and the canonical form in which requests are compared with them.

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/quoted"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// A Pattern is a set of hosts and a set of paths. The zero Pattern matches
// every request. It is plain data: compare it with ==.
//
// By default, Path is a literal prefix. A path with a parameter, such as
// /users/{id}, needs Type: [Template].
type Pattern struct {
	// Host is a host name, a wildcard "*.name" that matches one label, or empty to
	// match all hosts. It is converted to ASCII (IDNA), and ports are ignored. An
	// IPv6 address needs brackets and matches any spelling of that address.
	Host string `json:",case:ignore"`
	// Path is an escaped path, validated and compared as by rewrite.TrimPathPrefix:
	// case-sensitively, with %61 equal to "a", %2f equal to %2F, and %2F distinct
	// from "/". It must start with "/" or be empty, which means "/".
	//
	// A regular expression is anchored at the start. It sees unreserved characters
	// decoded, so an escape such as %61 in the expression is an error. Other
	// escapes, such as %2F, match in either case, but character classes must list
	// both: [0-9A-Fa-f]. A character such as é or a space matches its escape, as in
	// rewrite.RewritePath. If the first slash is inside a group, begin with /{0},
	// which matches the empty text, as in /{0}(/app)?/api.
	Path string `json:",case:ignore"`
	// Type says how Path is compared.
	Type PathType `json:",case:ignore"`
	// Priority orders the routes of one host before anything else does: a higher
	// one is tried first, whatever the types, paths and conditions. Routes of
	// equal priority are ordered by those. It may be negative, and it has no
	// effect on which host is chosen.
	Priority int `json:",case:ignore"`
}

// String returns the pattern in one line, such as "*.example.com/api Prefix" or
// "/api Exact priority 10".
func (p Pattern) String() string {
	return cmp.Or(p.Host+p.Path, "/") + " " + p.Type.String() + p.priorityText()
}

func (p Pattern) priorityText() string {
	if p.Priority == 0 {
		return ""
	}
	return " priority " + strconv.Itoa(p.Priority)
}

// Canonical returns p as a table compares it and as [Table.All] yields it, so
// that two spellings of one pattern are equal. A regular expression, and a host
// or path that is invalid, stay as they are. A Template keeps the names of its
// parameters, although the table ignores them.
func (p Pattern) Canonical() Pattern {
	if name, err := canonicalHost(p.Host); err == nil {
		p.Host = hostPattern(name)
	}
	if p.Type.isRegex() {
		return p
	}
	if p.Type == Template {
		canonical, _, _ := parseTemplate(p.Path)
		p.Path = cmp.Or(canonical, p.Path)
		return p
	}
	if path, err := canonicalPath(p.Path, p.Type); err == nil {
		p.Path = cmp.Or(path, "/")
	}
	return p
}

// A PathType says how Pattern.Path is compared with the path of a request. The
// zero PathType is Prefix.
type PathType int8

const (
	// Prefix matches by segment: /foo matches /foo, /foo/ and /foo/bar, and not
	// /foobar. A final slash of the pattern is ignored, and "/" matches every
	// path. It matches whatever TrimPathPrefix would change.
	Prefix PathType = iota
	// Exact matches the whole path; /foo does not match /foo/.
	Exact
	// TextPrefix matches a string prefix: /foo matches /foobar. Its last segment is
	// unfinished, so it may be dots: /. matches /.git/config.
	TextPrefix
	// Regex matches ^(?:Path) in the syntax of package regexp, case-sensitively and
	// without an end anchor. It is tried after all other types. An expression that
	// obviously matches everything, such as "", "/" or "/.*", is not run and uses
	// no budget. Named groups take the place of parameters where a Template cannot, as in
	// /(?P<id>[0-9]+)-(?P<slug>[^/]+)$; routehttp.RouteWithPattern makes them path values.
	Regex
	// RegexFirst is like Regex, but is tried before all prefixes, so /api/v[0-9]+
	// is reachable next to "/". It runs for every request to the host that has no
	// Exact match, so a long path can be refused for its sake; see [Table].
	RegexFirst
	// Template matches a path as http.ServeMux or an OpenAPI document writes it, of at most
	// 8 KiB and without a method or host, such as /users/{user-id}/files/{rest...}. {name} matches
	// one segment that is not empty. A final {name...} or a final slash matches the rest
	// of the path, and a final /{$} only the slash. [Pattern.Params] returns the values.
	//
	// Text and up to 32 parameters can share a segment, as in /{name}.{type} and /jobs/{id}:cancel,
	// if there is text between any two. Their values are never empty, "." or "..", and never
	// begin or end inside an escape. Earlier ones take the most, so a.tar.gz has the name a.tar.
	// At one place of a host, at most 64 such segments can differ only in the text between their
	// parameters, because a lookup tries those one by one.
	//
	// Unlike ServeMux, a table never redirects, accepts templates that overlap in any
	// way, and compares text like other paths, so that %2E is a dot but %3A is not ":".
	Template
)

var pathTypeNames = [...]string{"Prefix", "Exact", "TextPrefix", "Regex", "RegexFirst", "Template"}

// String returns the Go name of the type, or PathType(n) for an unknown one.
func (t PathType) String() string {
	if !t.valid() {
		return fmt.Sprintf("PathType(%d)", int8(t))
	}
	return pathTypeNames[t]
}

func (t PathType) valid() bool { return 0 <= t && int(t) < len(pathTypeNames) }

// isRegex reports whether paths of the type are regular expressions.
func (t PathType) isRegex() bool { return t == Regex || t == RegexFirst }

// canonicalHost returns the name under which a host is stored. That of
// *.example.com is ".example.com", which cannot be confused with an ordinary name.
func canonicalHost(host string) (string, error) {
	if host == "" {
		return "", nil
	}
	if host == "*" {
		return "", errors.New(`"*" is not a host: write an empty host to match all`)
	}
	one, wildcard := host, strings.HasPrefix(host, "*.")
	if wildcard {
		one = "x" + host[1:] // validate the shortest name that it matches
	}
	parsed, err := hostname.Parse(one)
	if at := strings.IndexByte(one, '*'); err != nil && at >= 0 {
		return "", fmt.Errorf(`%s: byte %d: a wildcard is "*." and a name: write that, one full name, or nothing for every host`, quote(host), at)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", quote(host), err)
	}
	name, _ := hostname.Split(parsed)
	switch {
	case wildcard && len(name) == len("x"):
		return "", fmt.Errorf("%s: a name is missing after the dot: write one, or an empty host to match all", quote(host))
	case wildcard:
		return name[1:], nil
	}
	return name, nil
}

// hostPattern converts a result of canonicalHost back to a Pattern.Host.
func hostPattern(name string) string {
	if strings.HasPrefix(name, ".") {
		return "*" + name
	}
	return name
}

// canonicalPath validates an Exact, Prefix or TextPrefix path and normalizes its
// escapes. A Prefix loses its final slash, so "/" becomes empty.
func canonicalPath(path string, t PathType) (string, error) {
	if path == "" {
		path = "/"
	}
	if !isPlainPath(path) {
		if path[0] != '/' {
			return "", noSlashLiteral(path)
		}
		if err := checkPath(path, t); err != nil {
			return "", err
		}
		path = string(escape.AppendNormal(nil, string(escape.AppendPath(nil, path)), true))
	}
	if t == Prefix {
		path = strings.TrimSuffix(path, "/")
	}
	return path, nil
}

// isPlainPath reports whether path is obviously valid and canonical, which saves
// the full check.
func isPlainPath(path string) bool {
	if len(path) > 1024 || path[0] != '/' {
		return false
	}
	last := byte(0)
	for i := range len(path) {
		c := path[i]
		if escape.Class[c]&escape.Path == 0 || last == '/' && (c == '/' || c == '.') {
			return false
		}
		last = c
	}
	return true
}

// checkPath validates path as an argument of TrimPathPrefix or, for a TextPrefix, of
// TrimPathText, so that routes and rewrites accept the same paths.
func checkPath(path string, t PathType) error {
	if i := strings.IndexByte(path, '?'); i >= 0 { // package rewrite would advise an action
		return fmt.Errorf("%s has a question mark at offset %d: write %%3F for one in the path, and match a query with a condition", quote(path), i)
	}
	trim := rewrite.TrimPathPrefix
	if t == TextPrefix {
		trim = rewrite.TrimPathText
	}
	err := rewrite.Validate([]rewrite.Rule{{Action: trim(path)}}, nil)
	if faults, ok := errors.AsType[rewrite.RuleErrors](err); ok {
		return faults[0].Err
	}
	return err
}

// noSlashLiteral is noSlash for a path whose type is no regular expression.
func noSlashLiteral(path string) error {
	if strings.HasPrefix(path, "^") || strings.HasSuffix(path, "$") {
		return fmt.Errorf("%s does not begin with a slash, and this type of path is literal text: "+
			"begin it with a slash and no ^, and write the type RegexFirst, or write a plain path, with the type Exact for one page", quote(path))
	}
	return noSlash(path)
}

// noSlash returns the error for a path that does not begin with a slash.
func noSlash(path string) error {
	if strings.HasPrefix(path, "http://") || strings.HasPrefix(path, "https://") {
		return fmt.Errorf("%s is a whole URL: write its host as the route's host, its scheme as a condition, and only its path here", quote(path))
	}
	if slip.BeginsWithQuote(path) {
		return fmt.Errorf("%s does not begin with a slash, but with a quote: %s", quote(path), slip.ForQuotes)
	}
	if slip.HasPreamble(path) {
		return fmt.Errorf("%s does not begin with a slash: write only a path here, and give a method as a condition, "+
			"a host as the route's host, and the way to match as the path's type; a path cannot be negated", quote(path))
	}
	return fmt.Errorf("%s does not begin with a slash: write %s", quote(path), quote("/"+path))
}

// maxQuoted is the number of bytes of a configured text that an error quotes.
const maxQuoted = 128

func quote(s string) string { return quoted.Text(s, maxQuoted) }
