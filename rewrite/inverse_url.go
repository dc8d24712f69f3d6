package rewrite

// Mapping one URL from the upstream's side of the proxy to the client's. The entry point is mapURL.
//
// If https://shop.example/shop/cart was sent on as http://web/v2/cart, an Inverse v holds these two endpoints:
//
//	             scheme   host           prefix
//	v.client     https    shop.example   /shop
//	v.upstream   http     web            /v2
//
// The Location http://web/v2/login gets the client's three values, and becomes https://shop.example/shop/login.
// A URL with a foreign host stays as it is. For a path outside /v2, and after templates, see inverse_undo.go.
//
// This mapping is worked out from the request, and so is called the derived inverse. v.derived says that it is
// known. The user's explicit mappings, v.mappings, are tried first.

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A reference is a URL reference with an authority or an absolute path, split as RFC 3986 does.
type reference struct {
	scheme    string // http or https in any letter case, or empty
	absolute  bool   // it has an authority
	authority string
	path      string // empty or beginning with a slash
	tail      string // query and fragment, with their delimiters
}

// splitReference splits an http or https URL, or a reference that starts with a
// slash. It rejects a leading "/\", which browsers read as "//".
func splitReference(value string) (ref reference, ok bool) {
	rest := value
	if i := strings.IndexByte(value, ':'); i > 0 && value[0] != '/' {
		ref.scheme, rest = value[:i], value[i+1:]
		if !isHTTP(ref.scheme) || !strings.HasPrefix(rest, "//") {
			return ref, false
		}
	}
	if strings.HasPrefix(rest, "//") {
		ref.absolute = true
		rest = rest[2:]
		end := strings.IndexAny(rest, "/?#")
		if end < 0 {
			end = len(rest)
		}
		ref.authority, rest = rest[:end], rest[end:]
	} else if rest == "" || rest[0] != '/' || len(rest) > 1 && rest[1] == '\\' {
		return ref, false
	}
	end := strings.IndexAny(rest, "?#")
	if end < 0 {
		end = len(rest)
	}
	ref.path, ref.tail = rest[:end], rest[end:]
	return ref, true
}

func isHTTP(s string) bool { return equalLower(s, "http") || equalLower(s, "https") }

// mapIfDifferent reports false if a reference stays as it is. The pieces are empty if it has to be removed, because it
// shows the upstream's address and has no public URL.
func (v *Inverse) mapIfDifferent(value string) (to urlPieces, ok bool) {
	to, ok = v.mapReference(value)
	if !ok {
		return urlPieces{}, !v.omits(MapLocation) && v.showsUpstream(value)
	}
	return to, !to.equal(value)
}

// mapReference is mapURL for a reference that may be relative.
func (v *Inverse) mapReference(value string) (to urlPieces, ok bool) {
	to, ok = v.mapURL(value)
	if !ok {
		return v.mapRelative(value)
	}
	return to, true
}

// mapURL returns the client's form of a URL. It reports false if neither an explicit mapping nor the derived
// inverse applies. To avoid an allocation, the result is in pieces: scheme, slashes, host, prefix, rest and
// tail. For the example, they are "https", "://", "shop.example", "/shop", "/login" and an empty query.
func (v *Inverse) mapURL(value string) (to urlPieces, ok bool) {
	if v.mappings != nil {
		if to, ok = v.mappings.mapURL(value); ok {
			return v.disambiguate(to)
		}
	}
	ref, ok := splitReference(value)
	if !ok || !v.derived || v.omits(MapLocation) {
		return to, false
	}

	// Map the scheme and host.
	to[pieceRest], to[pieceTail] = ref.path, ref.tail
	if ref.absolute {
		to[pieceScheme], ok = v.mapScheme(ref)
		if !ok || !v.isUpstream(ref) || !hostname.Check(v.client.host) {
			return to, false
		}
		to[pieceSlashes], to[pieceHost] = "//", v.client.hostFor(to[pieceScheme])
		if to[pieceScheme] != "" {
			to[pieceSlashes] = "://"
		}
	}

	if !v.mapPath(ref, &to) {
		return to, false
	}
	if v.prefersUnmapped(ref, ref.path, &to) { // another rule would take the mapped path; see inverse_arrival.go
		to[piecePrefix], to[pieceRest], to[pieceTail] = "", ref.path, ref.tail
	}
	// A redirect to the https form of the request's own URL would become a loop if it were mapped to http.
	if equalLower(ref.scheme, "https") && equalLower(to[pieceScheme], "http") && v.wasAsked(&to) {
		to[pieceScheme], to[pieceHost] = ref.scheme, v.client.hostFor(ref.scheme)
	}
	return v.disambiguate(to)
}

// mapPath puts the client's form of the path and query of ref into to, and reports whether there is one.
func (v *Inverse) mapPath(ref reference, to *urlPieces) (ok bool) {
	if !v.history.hasPageRules() {
		if v.client.prefix == "" && v.upstream.prefix == "" {
			return true
		}
		to[piecePrefix], to[pieceRest], ok = movePath(ref.path, v.upstream.prefix, v.client.prefix)
		if ok {
			return true
		}
	}
	tail, _, _ := strings.Cut(ref.tail, "#") // so ref.tail[len(tail):] is the fragment
	query, mapped := strings.TrimPrefix(tail, "?"), ""
	h := v.historyForOtherPaths()
	to[pieceRest], mapped, ok = h.mapTarget(ref.path, query)
	if ok && v.follower.Site != nil && h.mayLeaveBackend(ref.path, query) { // the gateway knows where the result leads
		goal, viaMapped := URL{Path: cmp.Or(asItArrives(ref.path), "/"), RawQuery: query}, URL{Path: asItArrives(to[pieceRest]), RawQuery: mapped}
		ok = v.arrivesBySite(viaMapped, goal, to[pieceScheme])
	}
	if mapped != query { // write "?" only before a query that is not empty
		to[pieceTail] = "?"[:min(len(mapped), 1)] + mapped + ref.tail[len(tail):]
	}
	return ok
}

// needsReplay reports whether v lacks a history that may map a path which the prefixes cannot. That takes a rule that
// renames a prefix, and one more change.
func (v *Inverse) needsReplay() bool {
	hasBase := len(v.upstream.prefix) > int(v.result.splice.put)
	hasSeveralChanges := v.program != nil || v.result.earlier != nil || hasBase
	mayRename := v.result.hook != nil && v.client.prefix != "" && v.upstream.prefix != ""
	return v.history == nil && mayRename && hasSeveralChanges
}

// historyForOtherPaths returns the history for a path that the prefixes cannot map, or nil if it cannot help.
func (v *Inverse) historyForOtherPaths() *history {
	if !v.needsReplay() {
		return v.history
	}
	if v.replayed != nil {
		return v.replayed()
	}
	client := URL{Scheme: v.client.scheme, Host: v.client.host, Path: v.path, RawQuery: v.query}
	return retrace([]leg{{Before: client, Result: v.result}}, v.sentPath)
}

// wasAsked reports whether a URL has the path and query of the client's request.
func (v *Inverse) wasAsked(u *urlPieces) bool {
	path := splitText{u[piecePrefix], u[pieceRest]}
	if path.equal("") {
		path[0] = "/"
	}
	query, _, _ := strings.Cut(u[pieceTail], "#")
	return path.equalInAnySpelling(v.path) && splitText{strings.TrimPrefix(query, "?")}.equalInAnySpelling(v.query)
}

// disambiguate adds the client's scheme and host to a path that would otherwise
// be read as a host. It reports false if they are needed but unknown.
func (v *Inverse) disambiguate(to urlPieces) (safe urlPieces, ok bool) {
	if to[pieceScheme] == "" && to[pieceHost] == "" && looksLikeHost(to[piecePrefix], to[pieceRest]) {
		if !isHTTP(v.client.scheme) || !hostname.Check(v.client.host) {
			return to, false
		}
		to[pieceScheme], to[pieceSlashes], to[pieceHost] = v.client.scheme, "://", v.client.host
	}
	return to, true
}

// looksLikeHost reports whether a + b starts with "//" or "/\", after which
// clients expect a host.
func looksLikeHost(a, b string) bool {
	if a == "" {
		a, b = b, ""
	}
	if a == "" || a[0] != '/' {
		return false
	}
	if len(a) > 1 {
		b = a[1:]
	}
	return b != "" && (b[0] == '/' || b[0] == '\\')
}

// mapScheme returns the scheme of a mapped URL. It reports false if the client's port is not known to serve
// that scheme. An empty upstream scheme stands for any scheme, and an empty client scheme keeps that of ref.
//
//	client          upstream                   ref     result
//	https           http                       http    https: the upstream's scheme becomes the client's
//	http            https                      https   http, for the same reason
//	http            http                       https   https: the upstream asks for an upgrade
//	http on :8080   http                       https   false: the client's port for https is unknown
//	http            a handler in the process   https   https: a balancer may have ended TLS
func (v *Inverse) mapScheme(ref reference) (scheme string, ok bool) {
	client := &v.client
	hasUpstreamScheme := v.upstream.scheme == "" || equalFoldASCII(ref.scheme, v.upstream.scheme)
	// Package rewritehttp says in v.exchange whether the upstream is a handler in this process. Such a handler
	// writes the scheme that the client is to use, unless it is a proxy to an https backend.
	writesClientsScheme := v.exchange.InProcess && !v.exchange.SecureBackend
	keepsHTTPS := writesClientsScheme && equalLower(ref.scheme, "https") && !equalLower(client.scheme, "https")
	switch {
	case ref.scheme == "" || client.scheme == "":
		return ref.scheme, true
	case keepsHTTPS: // the last row
		// If the handler's own scheme is https or empty, any port will do. Otherwise the client's port has to be
		// the default, or one such as :8443 that ref names too.
		_, port := hostname.Split(client.host)
		_, wanted := hostname.Split(ref.authority)
		return ref.scheme, hasUpstreamScheme || client.usesDefaultPort() || port == cmp.Or(wanted, "443")
	case hasUpstreamScheme: // the first two rows
		return client.scheme, isHTTP(client.scheme)
	}
	return ref.scheme, client.usesDefaultPort() || equalFoldASCII(ref.scheme, client.scheme) // the third and fourth rows
}

// usesDefaultPort reports whether the host of e has no port, or that of its scheme.
func (e *endpoint) usesDefaultPort() bool {
	_, port := hostname.Split(e.host)
	return port == "" || port == hostname.DefaultPort(e.scheme)
}

// hostFor returns the host of e for a URL with the given scheme. A default port does not serve the other scheme.
func (e *endpoint) hostFor(scheme string) string {
	if scheme == "" || equalFoldASCII(scheme, e.scheme) || !e.usesDefaultPort() {
		return e.host
	}
	name, _ := hostname.Split(e.host)
	return name
}

// isUpstream reports whether ref points to the upstream's host or to an alias.
func (v *Inverse) isUpstream(ref reference) bool {
	if v.pointsTo(ref, v.upstream.host) || v.hasUpstreamsPort(ref) {
		return true
	}
	for _, alias := range v.aliases {
		if v.pointsTo(ref, alias) {
			return true
		}
	}
	return false
}

// showsUpstream reports whether a URL has an address of the upstream that is not meant for clients. An https URL
// with a dotted name on the usual port is taken for that of a public site.
func (v *Inverse) showsUpstream(value string) bool {
	ref, ok := splitReference(value)
	if !ok || !ref.absolute || !v.isUpstream(ref) {
		return false
	}
	name, port := hostname.Split(ref.authority)
	publicName, publicPort := hostname.Split(cmp.Or(v.exchange.PublicHost, v.client.host))
	hasPublicPort := port == publicPort || hostname.UnusualPort(ref.authority) == ""
	if hasPublicPort && sameServer(name, publicName) {
		return false
	}
	isDottedName := strings.Contains(strings.TrimSuffix(name, "."), ".") && !hostname.IsIP(name)
	return !(equalLower(ref.scheme, "https") && isDottedName && (port == "" || port == "443"))
}

// pointsTo reports whether ref has the given host[:port] of the upstream. The schemes decide which ports are
// the defaults. A handler in the same process that has no scheme of its own shares the client's.
func (v *Inverse) pointsTo(ref reference, host string) bool {
	upstreamScheme := v.upstream.scheme
	if v.exchange.InProcess {
		upstreamScheme = cmp.Or(upstreamScheme, v.client.scheme)
	}
	scheme := cmp.Or(ref.scheme, upstreamScheme)
	if sameAuthority(ref.authority, scheme, host, upstreamScheme) {
		return true
	}
	// The Host header may have kept a port that is the default only on the client's side. An http upstream that
	// gets shop.example:443 may write http://shop.example/, so the name is compared without that port too.
	name, port := hostname.Split(host)
	if port != "80" && port != "443" {
		return false
	}
	askedName, askedPort := hostname.Split(v.client.host)
	// Did the port come from the client? Behind a balancer that ends TLS, package rewritehttp cuts a :80 from the
	// client's host, because that port does not serve https. So an equal name counts as evidence too.
	isFromClient := port == askedPort || sameName(name, askedName)
	return isFromClient && v.client.usesDefaultPort() && sameAuthority(ref.authority, scheme, name, upstreamScheme)
}

// hasUpstreamsPort reports whether ref joins a host name of the request to the scheme and port on which the
// upstream listens, as nginx does by default: http://shop.example:9001/ for the upstream http://web:9001.
// An upstream that believes X-Forwarded-Proto writes the client's https instead.
func (v *Inverse) hasUpstreamsPort(ref reference) bool {
	hasClientsHTTPS := v.client.scheme == "https" && equalLower(ref.scheme, "https")
	if v.exchange.UpstreamPort == "" || !equalFoldASCII(ref.scheme, v.upstream.scheme) && !hasClientsHTTPS {
		return false
	}
	name, port := hostname.Split(ref.authority)
	asked, _ := hostname.Split(v.client.host)
	sent, _ := hostname.Split(v.upstream.host)
	public, _ := hostname.Split(v.exchange.PublicHost)
	return port == v.exchange.UpstreamPort && (sameServer(name, asked) || sameServer(name, sent) || sameServer(name, public))
}

// movePath replaces the prefix from of path with to, and returns the result in
// two pieces. It reports false if path is not under from.
func movePath(path, from, to string) (prefix, rest string, ok bool) {
	if path == "" {
		path = "/"
	}
	n, ok := cutSegments(path, from)
	if !ok || escapesRoot(path[n:]) {
		return "", "", false
	}
	rest = path[n:]
	if to == "" && rest == "" {
		rest = "/"
	}
	return to, rest, true
}

// escapesRoot reports whether ".." segments lead above the start of path, which
// must be empty or start with a slash. A backslash counts as a slash, as it does
// in browsers.
func escapesRoot(path string) bool {
	depth := 0
	for path != "" {
		path = path[1:]
		end := strings.IndexAny(path, `/\`)
		if end < 0 {
			end = len(path)
		}
		switch escape.DotSegment(path[:end]) {
		case escape.TwoDot:
			depth--
			if depth < 0 {
				return true
			}
		case escape.NoDot:
			depth++
		}
		path = path[end:]
	}
	return false
}
