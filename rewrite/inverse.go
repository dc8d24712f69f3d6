package rewrite

// Mapping back the URLs in a response.

import (
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/inspect"
)

// An Inverse maps the URLs in a backend's response headers back to those
// that the client sees. It undoes one request's path rewrite and replaces the
// backend's host with the client's.
//
// An Inverse refers to the strings it was made from, so it must not outlive a
// [Scratch.Reuse]. It is safe for concurrent use. The zero Inverse changes
// nothing.
//
// Its response-header methods return the new value and whether it changed. Only
// a changed value allocates, once, unless a path template, a host in Unicode, a query
// of more than 32 pairs or the build tag purego is involved. For a value with a control
// byte, which could split the response or disguise a "//", they return "" and true, and
// the caller must remove the header.
type Inverse struct {
	client    endpoint
	upstream  endpoint
	aliases   []string         // other authorities of the upstream
	derived   bool             // the path rewrite is known, from the prefixes or from templates
	templates *templateInverse // used instead of the prefixes if it is not nil
	mappings  *Mappings
	without   uint8 // a bit for each MappingKind that is not derived
	fillsHost bool  // it does nothing but put client.host into URLs without a host

	path, query string // that the client asked for
	exchange    inspect.Exchange

	// For checking that a client who follows a mapped URL arrives; see inverse_arrival.go.
	sentPath string
	program  *Program // that changed the path, or one of several
	router   Router
	follower follower
}

// An endpoint describes the request's URL on one side of the proxy.
type endpoint struct {
	scheme string
	host   string // host[:port]
	prefix string // the leading segments of the path; the others are the same on both sides
}

// NewInverse returns the inverse of one rewrite. client is the URL before the rewrite, backend
// is the URL that was sent, and r is the Result of Apply, or several combined with
// [Result.Then]. backend must have the scheme of the connection and the Host header that was
// sent. aliases are other host[:port] names of the backend, such as the dialed address; the
// slice is not copied.
//
// With net/http, call rewritehttp.Inverse instead, which supplies these arguments.
//
// The inverse restores the prefix or template that the rules have replaced. It also removes a
// base path that was added after Apply, as by httputil.ProxyRequest.SetURL. It does not undo
// query actions. NewInverse takes time linear in the URLs. It allocates only if LowerPath has
// changed the path, or after a template or an expression such as ^/api/(.+), which is undone
// like a template.
//
// # What is not mapped
//
// In these cases, you can rely only on cookie domains being mapped, and not on paths or
// Locations:
//
//   - A rule has matched that [Program.Invertible] reports.
//   - r cannot be the result of rewriting client into backend.
//   - The removed prefix is not a clean path without dot-segments.
//   - Two Programs have run, and a template in the second relied on what the first had written:
//     it captured an inserted prefix, or matched the new host or query.
//
// # Templates
//
// A rule's two templates are applied in reverse, whatever the values of their parameters are.
// After RewriteURL("/index.php?p={id}", "/posts/{id}"), the Location /posts/7?a=1 becomes
// /index.php?p=7&a=1. A cookie's Path is mapped only if it needs no query.
//
// A parameter of either host must have the same value as in the request, so the URL of another
// tenant is unchanged. Where parameters share a segment, the earlier ones take as little as
// they can, or else as much, if only that gives a result. The path that the backend got maps to
// the one that the client sent, unless the rule has dropped a part of that. After
// RewriteURL("shop.example/", "/index.html"), which matches every path, it becomes "/".
//
// A path that does not fit the second template is unchanged after RewritePathTemplate. After a
// RewriteURL that sets no host, a URL that matches neither template is mapped as if the rule had
// not run.
//
// This section does not hold for two templates that only replace a prefix, such as /v1/{rest...}
// and /v2/{rest...}. Those are undone like [ReplacePathPrefix], except that the Location /v2
// keeps its path, because /v1 would not match the rule.
//
// # Locations that would lead elsewhere
//
// A client that follows a mapped Location should arrive where the backend sent it, but an
// earlier rule may take the mapped URL, or drop one of its query pairs. So the inverse tries
// the mapped URL on all hooks of the Program. If it would not arrive, but the backend's own
// path and query would, those are kept, and only the scheme and host are mapped. See
// [Inverse.WithRouter] if your proxy also has routes.
//
// A URL arrives if the rules give it the host that the backend got, and the path and query
// values of the Location. They may add or repeat pairs. This check is skipped for explicit mappings,
// cookies, and paths that begin with "//" or have dot-segments. It is also skipped if a base
// path or a second Program has changed the path.
func NewInverse(client, backend URL, r Result, aliases ...string) Inverse {
	v := Inverse{
		client:   endpoint{scheme: client.Scheme, host: client.Host},
		upstream: endpoint{scheme: backend.Scheme, host: backend.Host},
		aliases:  aliases,
		path:     client.Path,
		query:    client.RawQuery,
		sentPath: backend.Path,
	}
	if r.via != nil {
		v.program = r.via.program
	}
	switch {
	case r.via.isSplice():
		v.client.prefix, v.upstream.prefix, v.derived = splicedPrefixes(client.Path, backend.Path, int(r.splice.cut))
	case r.via == irreversible:
	default:
		v.templates = retrace(client, backend.Path, r)
		v.derived = v.templates != nil
		if !v.derived {
			break
		}
		if s, ok := v.templates.asSplice(); ok && int(s.cut) <= len(client.Path) && int(s.put) <= len(backend.Path) { // after LowerPath
			v.client.prefix, v.upstream.prefix, v.templates = client.Path[:s.cut], backend.Path[:s.put], nil
		}
	}
	return v
}

// splicedPrefixes returns the leading segments in which two paths differ, given
// that the first cut bytes of before were replaced. It reports false if the paths
// disagree with that, or if the splice ends inside a segment.
func splicedPrefixes(before, after string, cut int) (removed, inserted string, ok bool) {
	if cut < 0 || cut > len(before) || !strings.HasSuffix(after, before[cut:]) {
		return "", "", false
	}
	rest := before[cut:]
	removed, inserted = before[:cut], after[:len(after)-len(rest)]
	if rest == "" || rest[0] != '/' {
		// Prefixes consist of whole segments, so a final slash belongs to the rest.
		if rest != "" && !(strings.HasSuffix(removed, "/") && strings.HasSuffix(inserted, "/")) {
			return "", "", false
		}
		if strings.HasSuffix(inserted, "/") {
			removed, inserted = strings.TrimSuffix(removed, "/"), inserted[:len(inserted)-1]
		}
	}
	if !isCleanPrefix(removed) || !isCleanPrefix(inserted) {
		return "", "", false
	}
	return removed, inserted, true
}

// isCleanPrefix reports whether s is empty or the beginning of a clean path without
// dot-segments.
func isCleanPrefix(s string) bool {
	if s == "" {
		return true
	}
	for i := range len(s) {
		if s[i] != '%' && escape.Class[s[i]]&escape.Path == 0 {
			return false
		}
	}
	return s[0] == '/' && !escape.CountDots(s).Plain.Any()
}

// With returns v with explicit mappings, which take precedence over the derived
// inverse. Inverse{}.With(m) uses only the mappings. A nil m removes them.
func (v Inverse) With(m *Mappings) Inverse {
	v.mappings = m
	return v
}

// Without returns v without its derived inverse for one part of a response. Explicit
// mappings still apply to that part.
func (v Inverse) Without(kind MappingKind) Inverse {
	v.without |= 1 << uint8(kind)
	return v
}

func (v *Inverse) omits(kind MappingKind) bool { return v.without&(1<<kind) != 0 }

// Prefix returns the value for X-Forwarded-Prefix: the path prefix that the
// rewrite removed, as the client escaped it, without trailing slashes. It
// returns "" if there is none, or if links built from it would point to another
// host, as with a leading "//". It is also "" if it contains a comma, because
// backends read the header as a list.
func (v Inverse) Prefix() string {
	if looksLikeHost(v.client.prefix, "/") || strings.Contains(v.client.prefix, ",") {
		return ""
	}
	return strings.TrimRight(v.client.prefix, "/")
}

// Location maps a Location or Content-Location header back.
//
//   - "https://host/path" and "//host/path" are mapped if the host is the
//     backend's or an alias, ignoring case, a trailing dot and default ports.
//     A name in Unicode equals its Punycode.
//     They get the client's host, and the backend's scheme becomes the
//     client's. A different scheme, as in an upgrade to https, is kept unless
//     it would need a port other than the client's. URLs with other hosts or
//     with user information are unchanged. https is also kept where http would
//     give the URL that the client asked for, and so a redirect loop.
//   - "/path" is mapped to a path. If that would start with "//" or "/\", which
//     clients read as a host, an absolute URL is returned.
//   - In both cases the path must be under the prefix that the rewrite
//     inserted, and must not leave it through dot-segments. That prefix is
//     replaced with the original one. The fragment is kept, and so is the query
//     unless [RewriteURL] has moved its values. See [NewInverse] for templates, and
//     for a mapped URL that the rules would lead elsewhere.
//   - A byte that no request has raw, such as a space or one of "é", equals its escape.
//   - The prefix consists of whole segments. After AddPathPrefix("/site"),
//     "/site;jsessionid=1" is unchanged, because no URL of a client leads there.
//   - Relative references, "?query", "#fragment", "" and URLs of other schemes
//     are unchanged.
//
// Do not use it with a backend that prepends X-Forwarded-Prefix itself, or
// the prefix will appear twice.
func (v Inverse) Location(value string) (string, bool) {
	if hasControl(value) {
		return "", true
	}
	to, ok := v.mapIfDifferent(value)
	if !ok {
		return value, false
	}
	return to.join("", ""), true
}

// hasControl reports whether s has a control byte.
func hasControl(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' || s[i] == 0x7F {
			return true
		}
	}
	return false
}

// urlPieces holds a mapped URL in pieces, so that it can be compared with the
// original without allocating.
type urlPieces [numPieces]string

const (
	pieceScheme  = iota
	pieceSlashes // "://" or "//" if there is a host
	pieceHost
	piecePrefix // the start of the path, or all that a regular expression produced
	pieceRest   // the remainder of the path
	pieceTail   // the query and fragment, with their delimiters
	numPieces
)

func (p *urlPieces) len() int {
	n := 0
	for _, piece := range p {
		n += len(piece)
	}
	return n
}

func (p *urlPieces) write(w *writer) {
	for _, piece := range p {
		w.write(piece)
	}
}

func (p *urlPieces) equal(s string) bool {
	for _, piece := range p {
		if len(s) < len(piece) || s[:len(piece)] != piece {
			return false
		}
		s = s[len(piece):]
	}
	return s == ""
}

// join returns before + the URL + after.
func (p *urlPieces) join(before, after string) string {
	var w writer
	w.begin(nil, len(before)+p.len()+len(after))
	w.write(before)
	p.write(&w)
	w.write(after)
	return w.end()
}
