package rewrite

// Mapping the Path and Domain of a Set-Cookie header back, so that the client sends the cookie to the URLs that
// it sees. If the rules replace /shop with /v2, the upstream's Path=/v2/cart becomes Path=/shop/cart.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
)

// SetCookie maps back the Path and Domain attributes of a Set-Cookie header
// and keeps every other byte. If an attribute is repeated, only the last is
// mapped (RFC 6265, section 5.3). An empty Domain is ignored.
//
//   - A Path under the prefix that the rewrite inserted gets the original
//     prefix instead. "/" and other parents of the inserted prefix become the
//     original prefix without a trailing slash.
//   - A cookie without a Path, or with one that does not start with a slash, belongs to the folder of its request. It
//     stays so, unless the client has asked for its bare prefix, such as /shop, and the backend for its own with a
//     slash. The client's folder would then lie outside the prefix, so the cookie gets the Path of the backend's, mapped.
//   - After a template or an expression, the prefixes that other rules have replaced still come back, so that
//     all pages give a cookie the same Path. A Path that fits a template, with or without a final slash, is
//     mapped by it, but "/" only by one with a parameter for the rest of the path. If no prefix was removed,
//     any other Path passes only a RewriteURL that sets no host.
//   - A Domain that names the backend or an alias, ignoring the port, case and
//     a leading dot, becomes the client's host name. Parent domains are
//     unchanged.
//
// "__Host-" cookies are unchanged, because clients accept them only with Path=/
// and no Domain. The Path is also unchanged if the client's prefix has a
// semicolon, which ends the attribute, or a comma, at which some clients start
// another cookie. Escaping would not help, because clients compare paths byte
// by byte.
//
// Scripts of pages outside the new Path can no longer read the cookie. For a token against forged requests, package
// rewritehttp therefore sends a second one, mapped by v.Without(MapCookiePath). A proxy of your own has to do that itself.
//
// For a value with a control byte other than a tab, it returns "" and true, and
// the caller must remove the header.
func (v Inverse) SetCookie(value string) (string, bool) {
	path, domain := cookieAttributes(value)
	newPath, isMapped := v.cookiePath(path.of(value))
	return v.editCookie(value, path, domain, newPath, isMapped)
}

// editCookie is SetCookie with the results of cookieAttributes and cookiePath.
func (v *Inverse) editCookie(value string, path, domain extent, newPath splitText, isMapped bool) (string, bool) {
	if hasControlButTab(value) {
		return "", true
	}
	const hostOnly = "__host-"
	name := extent{0, len(value)}.trimmed(value).of(value)
	if len(name) >= len(hostOnly) && equalLower(name[:len(hostOnly)], hostOnly) {
		return value, false
	}
	var edits [2]edit
	n := 0
	if isMapped && !newPath.equal(path.of(value)) {
		if !isRooted(path.of(value)) {
			path, newPath = extent{len(value), len(value)}, splitText{"; Path=", newPath[0] + newPath[1]}
		}
		edits[n] = edit{path, newPath}
		n++
	}
	if to, ok := v.cookieDomain(domain.of(value)); ok {
		edits[n] = edit{domain, splitText{to}}
		n++
	}
	if n == 0 {
		return value, false
	}
	if n == 2 && domain.from < path.from {
		edits[0], edits[1] = edits[1], edits[0]
	}
	size := len(value)
	for _, e := range edits[:n] {
		size += len(e.to[0]) + len(e.to[1]) - (e.end - e.from)
	}
	var w writer
	w.begin(nil, size)
	at := 0
	for _, e := range edits[:n] {
		w.write(value[at:e.from])
		w.write(e.to[0])
		w.write(e.to[1])
		at = e.end
	}
	w.write(value[at:])
	return w.end(), true
}

// An extent is a range of byte offsets.
type extent struct{ from, end int }

func (s extent) of(text string) string { return text[s.from:s.end] }

// An edit replaces an extent with new text.
type edit struct {
	extent
	to splitText
}

// A splitText is a string in two pieces that have not been joined yet.
type splitText [2]string

func (p splitText) equal(s string) bool {
	return len(s) == len(p[0])+len(p[1]) && s[:len(p[0])] == p[0] && s[len(p[0]):] == p[1]
}

// cookieAttributes locates the values of the last Path and the last non-empty
// Domain, without surrounding white space. As in RFC 6265, section 5.2, quotes
// have no special meaning. A missing attribute gives an empty extent.
func cookieAttributes(value string) (path, domain extent) {
	for at, end := strings.IndexByte(value, ';'), 0; at >= 0 && at < len(value); at = end {
		end = len(value)
		if n := strings.IndexByte(value[at+1:], ';'); n >= 0 {
			end = at + 1 + n
		}
		attribute := extent{at + 1, end}.trimmed(value)
		if text, ok := attribute.valueFor("path", value); ok {
			path = text
		} else if text, ok := attribute.valueFor("domain", value); ok && text.from < text.end { // an empty Domain is ignored
			domain = text
		}
	}
	return path, domain
}

// valueFor locates the value of the attribute s of a cookie, if that has the given name in any case.
func (s extent) valueFor(name, cookie string) (text extent, ok bool) {
	if s.end-s.from < len(name) || !equalLower(cookie[s.from:s.from+len(name)], name) {
		return text, false
	}
	text = extent{s.from + len(name), s.end}.trimmed(cookie)
	if text.from == text.end {
		return text, true
	}
	return extent{text.from + 1, text.end}.trimmed(cookie), cookie[text.from] == '='
}

// trimmed returns s without the spaces and tabs at its ends.
func (s extent) trimmed(text string) extent {
	for s.from < s.end && isBlank(text[s.from]) {
		s.from++
	}
	for s.from < s.end && isBlank(text[s.end-1]) {
		s.end--
	}
	return s
}

func isBlank(c byte) bool { return c == ' ' || c == '\t' }

// cookiePath maps a cookie's Path, and reports false if it cannot. The user's explicit mappings come first.
func (v *Inverse) cookiePath(path string) (to splitText, ok bool) {
	if !isRooted(path) {
		folder, endsInSlash := strings.CutSuffix(v.sentPath, "/")
		isAtBarePrefix := v.path == v.client.prefix && endsInSlash && folder == v.upstream.prefix
		if !isAtBarePrefix || v.path == "" {
			return to, false
		}
		path = cmp.Or(folder, "/")
	}
	if v.mappings != nil {
		if to, ok = v.mappings.cookiePath(path); ok {
			return to, true
		}
	}
	if v.omits(MapCookiePath) || !v.derived {
		return to, false
	}
	mapped, isKnown := v.cookiePaths[path]
	if !isKnown {
		mapped.to, mapped.ok = v.derivedCookiePath(path)
	}
	if !isKnown && v.cookiePaths != nil {
		v.cookiePaths[path] = mapped
	}
	return mapped.to, mapped.ok
}

type cookiePathResult struct {
	to splitText
	ok bool
}

// derivedCookiePath undoes the rewrite on a Path that begins with a slash.
func (v *Inverse) derivedCookiePath(path string) (to splitText, ok bool) {
	removed, inserted := v.client.prefix, v.upstream.prefix
	if h := v.history; h.hasPageRules() {
		removed, inserted = h.prefixes(true)
		_, isForAllPages := cutSegments(inserted, strings.TrimSuffix(path, "/"))
		if !isForAllPages || h.hasOnlyTreeRules() {
			if to[0], ok = h.undoCookiePath(path); ok {
				return to, true
			}
		}
		// Without a removed prefix, a page rule is often a short link into an application that another route serves.
		if removed == "" && !(isForAllPages && h.leavesOtherPathsAlone()) {
			return splitText{}, false
		}
	}
	to, ok = moveCookiePath(path, inserted, removed)
	if !ok && removed != "" { // it may pass a rule that renames a prefix
		var query string
		to[0], query, ok = v.historyForOtherPaths().mapTarget(path, "")
		ok = ok && query == ""
	}
	return to, ok && !strings.ContainsAny(removed, ";,")
}

// moveCookiePath replaces the prefix from of a cookie's Path with prefix.
func moveCookiePath(path, from, prefix string) (to splitText, ok bool) {
	// For the request /shop//cart, the removed prefix is /shop/. Drop such extra slashes,
	// so that the cookie also applies to requests without them.
	prefix = strings.TrimRight(prefix, "/")
	to[0], to[1], ok = movePath(path, from, prefix)
	if !ok {
		// A parent of the upstream's prefix, such as /v2 of /v2/app, becomes the client's prefix.
		above := strings.TrimSuffix(path, "/")
		if _, ok = cutSegments(from, above); !ok {
			return to, false
		}
		to[0], to[1] = prefix, ""
	}
	if from == prefix {
		return splitText{path}, true
	}
	if to[0] == "" && to[1] == "" {
		to[1] = "/"
	} else if from == "" && to[1] == "/" {
		to[1] = "" // Path=/ becomes /shop, since /shop/ would not apply to a request for /shop
	}
	return to, true
}

// undoCookiePath maps a cookie's Path by the templates. Clients keep one cookie for each Path, so the
// prefixes have to come back exactly as they do for a request that no template has matched.
//
// It tries twice, because RewriteURL lets a path that fits neither of its templates pass unchanged. The first try
// forbids passing, so that a Path that fits only with a final slash is mapped. The second try allows it. After
// TrimPathPrefix("/shop") and RewriteURL("/{lang}/docs/{rest...}", "/docs/{lang}/{rest}"):
//
//	/docs/en/a   /shop/en/docs/a   first try
//	/docs/en     /shop/en/docs     first try, as /docs/en/
//	/            /shop             second try
func (h *history) undoCookiePath(path string) (string, bool) {
	strict := h.forCookies(false)
	mapped, ok := strict.mapChoosingSlash(path)
	if !ok && slices.ContainsFunc(h.changes, func(c pathChange) bool { return c.passesOthers }) {
		passing := h.forCookies(true)
		mapped, ok = passing.mapChoosingSlash(path)
	}
	return mapped, ok && !strings.ContainsAny(mapped, ";,")
}

// forCookies returns h without extra slashes after a removed prefix, as in moveCookiePath. Unless mayPass is set,
// its changes refuse every path that does not fit their templates.
func (h *history) forCookies(mayPass bool) history {
	changes := slices.Clone(h.changes)
	for i := range changes {
		c := &changes[i]
		c.passesOthers = c.passesOthers && mayPass
		if strings.HasSuffix(c.removed, "/") {
			// Clear before and after, or undo would map after to before, which still has the extra slashes.
			c.removed, c.before, c.after = strings.TrimRight(c.removed, "/"), "", ""
		}
	}
	return history{changes: changes}
}

// mapChoosingSlash maps a cookie's Path, and decides whether the result ends in a slash. It should not if that
// can be avoided, because a cookie for /shop/ is not sent to /shop. With the rules above:
//
//	/docs/en/   /shop/en/docs/   the upstream has written the slash, so it stays
//	/docs/en    /shop/en/docs    fits the template only as /docs/en/; the added slash is removed again
//	/           /shop            is mapped to /shop/, and loses the slash
func (h *history) mapChoosingSlash(path string) (string, bool) {
	mapped, ok := h.mapPath(path)
	if path != "/" && strings.HasSuffix(path, "/") { // the upstream wants the slash
		return mapped, ok
	}
	// withSlash is the result for the Path with a final slash. It matters if the Path did not fit, or mapped has one.
	withSlash, fitsWithSlash := mapped, ok
	if path != "/" && (!ok || strings.HasSuffix(mapped, "/")) {
		withSlash, fitsWithSlash = h.mapPath(path + "/")
	}
	// mapped loses its final slash only if the Path gives the same result with a slash as without one. After a
	// rule from /a/{id}/{$} to /b/{id}, /b/7 gives /a/7/ and /b/7/ does not fit, so the slash stays.
	if ok && (!fitsWithSlash || withSlash != mapped) {
		return mapped, true
	}
	return cmp.Or(strings.TrimSuffix(withSlash, "/"), "/"), fitsWithSlash
}

// mapPath is mapTarget for a path that has no query on either side.
func (h *history) mapPath(path string) (string, bool) {
	path, query, ok := h.mapTarget(path, "")
	return path, ok && query == ""
}

// cookieDomain maps a cookie's Domain and reports whether it changed.
func (v *Inverse) cookieDomain(domain string) (to string, ok bool) {
	if domain == "" {
		return "", false
	}
	if v.mappings != nil {
		if to, ok = v.mappings.cookieDomain(domain); ok {
			return to, to != domain
		}
	}
	domain = inPunycode(strings.TrimPrefix(domain, "."))
	isDomain := func(host string) bool {
		name, _ := hostname.Split(host)
		return sameName(domain, inPunycode(name))
	}
	if v.omits(MapCookieDomain) || isDomain(v.client.host) {
		return "", false
	}
	isUpstream := isDomain(v.upstream.host) || slices.ContainsFunc(v.aliases, isDomain)
	if !isUpstream || !hostname.Check(v.client.host) {
		return "", false
	}
	client, _ := hostname.Split(v.client.host)
	return strings.TrimSuffix(client, "."), true // clients reject a Domain with a final dot
}
