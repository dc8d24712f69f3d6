package rewrite

// Splitting and formatting URLs.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// A URL holds the components of a request URL as they appear on the wire. It
// can be copied and compared with ==.
//
// Do not take Path from the URL.Path of net/url, or assign it there. That field is decoded,
// so %2F would become a slash, and %20 could be sent as %2520. For an http.Request, use
// URL and WithInverse of package rewritehttp.
//
// The zero URL has no path, so [Input.Clean] rejects it.
type URL struct {
	Scheme     string `json:",case:ignore"` // "http" or "https", in lower case; empty if not known
	Host       string `json:",case:ignore"` // host[:port] as the client wrote it, or empty
	Path       string `json:",case:ignore"` // escaped, as on the wire; begins with "/", or is "*"
	RawQuery   string `json:",case:ignore"` // as on the wire, without "?"
	ForceQuery bool   `json:",case:ignore"` // the target ends in "?" although RawQuery is empty
}

// ParseTarget splits the target of a request line. For origin-form
// ("/path?query"), scheme and host are the connection's scheme and the Host
// header. Absolute-form ("http://host/path?query") overrides both (RFC 9112,
// section 3.2.2). An empty path becomes "/".
//
// The fields are substrings of the arguments and are not validated; use
// [Input.Clean] for that. Other forms, including "*" and CONNECT's host:port,
// yield [ErrTarget]. To forward OPTIONS *, construct a URL with Path "*".
func ParseTarget(scheme, host, target string) (u URL, err error) {
	u.Scheme, u.Host = scheme, host // filling in the named result saves a copy of the URL
	if target == "" || target[0] == '/' || target[0] == '?' {
		u.setTarget(target)
		return u, nil
	}
	i := strings.Index(target, "://") // faster than strings.Cut, which go fix proposes
	if i < 0 {
		return URL{}, ErrTarget
	}
	switch s := target[:i]; {
	case equalLower(s, "http"):
		u.Scheme = "http"
	case equalLower(s, "https"):
		u.Scheme = "https"
	default:
		return URL{}, ErrTarget
	}
	rest := target[i+3:]
	end := strings.IndexAny(rest, "/?#")
	if end < 0 {
		end = len(rest)
	}
	if end == 0 || end < len(rest) && rest[end] == '#' {
		return URL{}, ErrTarget
	}
	u.Host = rest[:end]
	u.setTarget(rest[end:])
	return u, nil
}

// setTarget splits path[?query].
func (u *URL) setTarget(target string) {
	u.Path = target
	if i := strings.IndexByte(target, '?'); i >= 0 { // faster than strings.Cut
		u.Path, u.RawQuery = target[:i], target[i+1:]
		u.ForceQuery = u.RawQuery == ""
	}
	if u.Path == "" {
		u.Path = "/"
	}
}

// Parse splits an absolute http or https URL and returns [ErrTarget] for
// anything else. Like [ParseTarget], it does not copy or validate.
// For a mere path, such as "/cart?page=2", call ParseTarget.
func Parse(absolute string) (URL, error) {
	if absolute == "" || absolute[0] == '/' || absolute[0] == '?' {
		return URL{}, ErrTarget
	}
	return ParseTarget("", "", absolute)
}

// Clone returns a deep copy of u that remains valid after [Scratch.Reuse].
func (u URL) Clone() URL {
	u.Scheme = strings.Clone(u.Scheme)
	u.Host = strings.Clone(u.Host)
	u.Path = strings.Clone(u.Path)
	u.RawQuery = strings.Clone(u.RawQuery)
	return u
}

// AppendTarget appends the request target, path[?query], to dst and returns
// the extended slice. It does not allocate if dst has the room.
//
// The target is for a request line. In a redirect, a client would read the clean path
// //other.example/ as another host, so use [URL.Location] there.
func (u URL) AppendTarget(dst []byte) []byte {
	dst = append(dst, u.Path...)
	if u.RawQuery != "" || u.ForceQuery {
		dst = append(dst, '?')
		dst = append(dst, u.RawQuery...)
	}
	return dst
}

// Location returns the value of a Location header that redirects to the path and query of u on the
// host that the client has asked. It ignores Scheme and Host; to change those, use [URL.String].
//
// No client reads the value as another host. It is the request target, except that "/." comes before
// a path that begins with "//". A client removes that again, and so arrives at the same path and
// query, unless [KeepDotSegments] has left it further dot-segments to remove. Set the header yourself,
// because http.Redirect would merge the slashes of the path.
//
// The path "*" yields "/", as does any other without a leading slash. If u is not clean, the bytes that
// a target cannot have are escaped, but a malformed escape stays as it is.
func (u URL) Location() string {
	location := make([]byte, 0, 128)
	switch {
	case !strings.HasPrefix(u.Path, "/"):
		u.Path = "/"
	case strings.HasPrefix(u.Path, "//"):
		location = append(location, "/."...)
	}
	location = escape.AppendPath(location, u.Path)
	if u.RawQuery != "" || u.ForceQuery {
		location = escape.AppendQueryText(append(location, '?'), u.RawQuery)
	}
	return string(location)
}

// AppendTo appends the absolute form, as String returns it, to dst and
// returns the extended slice. It does not allocate if dst has the room.
func (u URL) AppendTo(dst []byte) []byte {
	if u.Scheme != "" {
		dst = append(dst, u.Scheme...)
		dst = append(dst, "://"...)
	} else if u.Host != "" {
		dst = append(dst, "//"...)
	}
	dst = append(dst, u.Host...)
	if u.Path == "*" && (u.Scheme != "" || u.Host != "") {
		return dst
	}
	return u.AppendTarget(dst)
}

// String returns the URL in absolute form. A URL without a scheme begins with
// "//", one without scheme and host is the request target alone. The absolute
// form of the path "*" has neither path nor query (RFC 9112 section 3.2.4).
func (u URL) String() string { return string(u.AppendTo(nil)) }
