package rewrite

// Mapping back the URLs in a response.

import (
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/text/escape"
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
// a changed value allocates, once, unless it involves more than swapping two prefixes, a host in
// Unicode, a query of more than 32 pairs or the build tag purego. For a value with a control
// byte, which could split the response or disguise a "//", they return "" and true, and
// the caller must remove the header. They do the same for a URL that would show the backend's
// private address, as [Inverse.Location] explains.
type Inverse struct {
	client      endpoint
	upstream    endpoint
	aliases     []string                    // other authorities of the upstream
	derived     bool                        // the path rewrite is known
	result      Result                      // from which the history can be had, if the prefixes turn out not to be enough
	history     *history                    // or nil; if it has page rules, it is used instead of the prefixes
	replayed    func() *history             // or nil; remembers the result of historyForOtherPaths
	cookiePaths map[string]cookiePathResult // or nil; remembers the results of derivedCookiePath
	mappings    *Mappings
	without     uint8 // a bit for each MappingKind that is not derived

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
// query actions. NewInverse allocates only if more than whole segments at the start of the path have changed.
// It then runs the rules again, one by one, which takes longer than Apply.
//
// # Paths that a rule has not written
//
// A path passes a rule that cannot have written it, if the mapped URL then leads to that path. After
// TrimPathPrefix("/shop") and a rule from /user/7 to /u/7, the Location /login becomes /shop/login. That holds
// even for a rule that [Program.Invertible] reports. A path passes a [ReplacePathPrefix] only if something else
// changes it, because it may otherwise belong to another route.
//
// No path is mapped in these cases:
//
//   - r cannot be the result of rewriting client into backend.
//   - Two Programs have run, and a template in the second relied on a host or query from the first, which
//     left the path alone.
//   - Three hooks have each replaced a prefix, and a fourth has then changed more than that.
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
	v := inverseBetween(client, backend, aliases)
	v.result, v.program = r, r.programToCheck()
	v.client.prefix, v.upstream.prefix, v.derived = splicedPrefixes(client.Path, backend.Path, int(r.splice.cut))
	if !v.derived && r.hook != nil {
		v.setHistory(retrace([]leg{{Before: client, Result: r}}, backend.Path))
	}
	return v
}

// inverseBetween returns an Inverse that knows nothing of the path's rewrite yet.
func inverseBetween(client, backend URL, aliases []string) Inverse {
	return Inverse{
		client:   endpoint{scheme: client.Scheme, host: client.Host},
		upstream: endpoint{scheme: backend.Scheme, host: backend.Host},
		aliases:  aliases,
		path:     client.Path,
		query:    client.RawQuery,
		sentPath: backend.Path,
	}
}

// newInverseOfLegs is NewInverse for several rewrites, between which a proxy may have added a base path.
func newInverseOfLegs(client, backend URL, legs []leg, aliases []string) Inverse {
	joined, path, isUnbroken := Result{}, client.Path, true
	for _, l := range legs {
		if l.Result.hook != nil {
			joined, path, isUnbroken = joined.Then(l.Result), l.NewPath, isUnbroken && l.Before.Path == path
		}
	}
	if isUnbroken && joined.splice != rebuilt && joined.earlier != untraced {
		return NewInverse(client, backend, joined, aliases...)
	}
	v := inverseBetween(client, backend, aliases)
	v.program = joined.programToCheck()
	v.setHistory(retrace(legs, backend.Path))
	return v
}

// setHistory derives the path's rewrite from h, which is nil if that is not known.
func (v *Inverse) setHistory(h *history) {
	v.history, v.derived = h, h != nil
	if h == nil {
		return
	}
	v.client.prefix, v.upstream.prefix = h.prefixes(false)
	if n := len(v.client.prefix); n <= len(v.path) && equalFoldASCII(v.path[:n], v.client.prefix) { // after LowerPath
		v.client.prefix = v.path[:n]
	}
	if n := len(v.upstream.prefix); n <= len(v.sentPath) && equalFoldASCII(v.sentPath[:n], v.upstream.prefix) {
		v.upstream.prefix = v.sentPath[:n]
	}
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
// backends read the header as a list. Templates and expressions that are no prefix actions do not count.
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
//   - In both cases, the prefix that the rewrite inserted is replaced with the
//     original one, unless the path leaves it through dot-segments. The fragment is
//     kept, and so is the query unless [RewriteURL] has moved its values. See [NewInverse]
//     for templates, for other paths, and for a mapped URL that the rules would lead elsewhere.
//   - A byte that no request has raw, such as a space or one of "é", equals its escape.
//   - The prefix consists of whole segments. After AddPathPrefix("/site"),
//     "/site;jsessionid=1" is unchanged, because no URL of a client leads there.
//   - A relative reference becomes a path if the client would resolve it to another page than the
//     backend means. After /app has been trimmed to /, "./login" becomes /app/login. It stays if only
//     the reference as written would arrive. One that climbs above the backend's root is unchanged, as are "#fragment", "" and other schemes.
//
// If a URL has the backend's address and cannot be mapped, as when it leaves the prefix that a rule has
// inserted, the result is "" and true. Remove the header then. Answer a redirect with 502 in place of
// the backend's page, which usually has the address too. Such a URL is kept if it has the client's own
// host, or is an https URL with a dotted name on the usual port. To keep another, give it a
// [Mapping] to itself, or call Without(MapLocation).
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

// hasControlButTab is hasControl for a header in which a tab is white space.
func hasControlButTab(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' && s[i] != '\t' || s[i] == 0x7F {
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
