package rewrite

// Mapping a relative reference, such as ./login, which the client resolves against its own path.
//
// That usually leads to the right page, since the two paths end alike. But after /app has been trimmed to /, the
// upstream means /login, which is /app/login for the client, and the client resolves it to /login.

import (
	"path"
	"strings"
)

// mapRelative returns a path in place of a relative reference that would lead the client to another page.
func (v *Inverse) mapRelative(value string) (to urlPieces, ok bool) {
	relative, tail := value, ""
	if end := strings.IndexAny(value, "?#"); end >= 0 {
		relative, tail = value[:end], value[end:]
	}
	if !v.derived || v.omits(MapLocation) || !isRelative(relative, tail) || v.resolvesAlike(relative) {
		return to, false
	}
	meant, ok := resolve(v.sentPath, relative)
	if !ok {
		return to, false
	}
	derived := v.With(nil)
	to, ok = derived.mapURL(meant + tail)
	resolved, _ := resolve(v.path, relative)
	query, _, _ := strings.Cut(strings.TrimPrefix(tail, "?"), "#")
	_, keepsPrefix := cutSegments(resolved, v.client.prefix) // outside it, a router may choose other rules
	arrivesAnyway := to.equal(resolved+tail) || keepsPrefix && v.history.hasPageRules() && v.history.arrives(resolved, query, meant, query)
	return to, ok && !arrivesAnyway && !(resolved != "" && v.prefersUnmapped(reference{path: meant, tail: tail}, resolved, &to))
}

// isRelative reports whether a reference with this path and tail has neither a scheme nor a host, and leads
// to a request.
func isRelative(relative, tail string) bool {
	if relative == "" {
		return strings.HasPrefix(tail, "?")
	}
	first, _, _ := strings.Cut(relative, "/")
	return first != "" && first[0] != ' ' && !strings.Contains(first, ":")
}

// resolvesAlike is a quick test for a reference that stays within the segments which the two paths share.
func (v *Inverse) resolvesAlike(relative string) bool {
	shareASlash := len(v.path) > len(v.client.prefix) && len(v.sentPath) > len(v.upstream.prefix)
	return !v.history.hasPageRules() &&
		(v.client.prefix == v.upstream.prefix || relative == "" || shareASlash && !strings.Contains(relative, ".."))
}

// resolve returns the path to which a relative one leads from base. It reports false if that lies above the root,
// which an upstream can only mean for another application, or if clients disagree about it.
func resolve(base, relative string) (string, bool) {
	if relative == "" {
		return base, true
	}
	joined := base[:strings.LastIndexByte(base, '/')+1] + relative
	if !isRooted(joined) || strings.Contains(joined, "//") || strings.Contains(joined, `\`) || escapesRoot(joined) {
		return "", false
	}
	cleaned, last := path.Clean(joined), joined[strings.LastIndexByte(joined, '/')+1:]
	if cleaned != "/" && (last == "" || last == "." || last == "..") {
		cleaned += "/"
	}
	return cleaned, true
}
