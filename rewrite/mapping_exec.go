package rewrite

// Applying explicit mappings.

import (
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/text/hostname"
)

// Mappings is a compiled list of [Mapping] values, for [Inverse.With]. It is
// immutable and safe for concurrent use. A nil or zero Mappings maps nothing.
//
// Mappings of one kind are tried in order. A matching regular expression costs
// one extra allocation, and a literal none. A value on which an
// expression exceeds its budget ([RegexpLimits]) does not match it.
type Mappings struct {
	kinds [len(mappingKindNames)][]compiledMapping
}

// A compiledMapping is a validated Mapping. It uses either from and to, or a
// regular expression.
type compiledMapping struct {
	from, to mappingURL

	re    *automata.Priced
	parts templateParts
}

// A mappingURL is a parsed From or To, which can be a URL, a path or a host
// name.
type mappingURL struct {
	scheme string
	host   string
	path   string
}

// prefix returns the path of s without its final slash.
func (s *mappingURL) prefix() string { return strings.TrimSuffix(s.path, "/") }

// mapURL applies the first MapLocation mapping that matches value.
func (m *Mappings) mapURL(value string) (to urlPieces, ok bool) {
	list := m.kinds[MapLocation]
	if len(list) == 0 {
		return to, false
	}
	ref, isRef := splitReference(value)
	for i := range list {
		c := &list[i]
		if c.re != nil {
			if to[piecePrefix], ok = c.expand(value); ok && hasSafeStart(to[piecePrefix]) {
				return to, true
			}
			continue
		}
		if !isRef || ref.absolute != (c.from.host != "") {
			continue
		}
		if ref.absolute && (!equalFoldASCII(ref.scheme, c.from.scheme) || !sameAuthority(ref.authority, ref.scheme, c.from.host, c.from.scheme)) {
			continue
		}
		path, ok := c.move(ref.path)
		if !ok {
			continue
		}
		to = urlPieces{c.to.scheme, "", c.to.host, path[0], path[1], ref.tail}
		if c.to.host != "" {
			to[pieceSlashes] = "://"
		}
		return to, true
	}
	return urlPieces{}, false
}

// hasSafeStart rejects an empty URL and one that starts with a space or a
// backslash. Browsers drop the space and read the backslash as a slash, either
// of which could disguise a "//".
func hasSafeStart(s string) bool { return s != "" && s[0] != ' ' && s[0] != '\\' }

// move replaces the prefix From of path with To, joining with one slash. A final
// slash in From must be present in path. If nothing follows the prefix, the
// result is To exactly as written.
func (c *compiledMapping) move(path string) (to splitText, ok bool) {
	if path == "" {
		path = "/"
	}
	n, ok := cutSegments(path, c.from.prefix())
	if !ok || escapesRoot(path[n:]) {
		return to, false
	}
	rest, left := path[n:], path[n:]
	if strings.HasSuffix(c.from.path, "/") {
		if left, ok = strings.CutPrefix(rest, "/"); !ok {
			return to, false
		}
	}
	if left == "" {
		return splitText{c.to.path}, true
	}
	return splitText{c.to.prefix(), rest}, true
}

// cookiePath applies the first MapCookiePath mapping that matches path.
func (m *Mappings) cookiePath(path string) (to splitText, ok bool) {
	list := m.kinds[MapCookiePath]
	for i := range list {
		c := &list[i]
		if c.re == nil {
			if to, ok = c.move(path); ok {
				return to, true
			}
		} else if to[0], ok = c.expand(path); ok && strings.HasPrefix(to[0], "/") && !forgesCookie(path, to[0]) {
			return to, true
		}
	}
	return splitText{}, false
}

// forgesCookie reports whether a client that splits Set-Cookie at commas would
// find a cookie in the mapped path that the upstream did not write. Captures can
// repeat a comma or put other text after it.
func forgesCookie(path, mapped string) bool {
	i := strings.IndexByte(mapped, ',')
	return i >= 0 && !strings.HasSuffix(path, mapped[i:])
}

// cookieDomain applies the first MapCookieDomain mapping that matches domain.
func (m *Mappings) cookieDomain(domain string) (to string, ok bool) {
	list := m.kinds[MapCookieDomain]
	for i := range list {
		c := &list[i]
		if c.re == nil {
			if sameServer(strings.TrimPrefix(domain, "."), c.from.host) {
				return c.to.host, true
			}
		} else if to, ok = c.expand(domain); ok {
			name := strings.TrimPrefix(to, ".")
			if _, port := hostname.Split(name); port == "" && hostname.Check(name) {
				return to, true
			}
		}
	}
	return "", false
}

// expand returns To with its captures filled in, if the regular expression
// matches value.
func (c *compiledMapping) expand(value string) (string, bool) {
	var ownLimit *automata.Budget
	match, isPaid := ownLimit.AppendMatches(make([]int, 0, 32), c.re, &automata.Query{Path: value})
	if !isPaid || len(match) == 0 {
		return "", false
	}
	return c.parts.expand(value, match), true
}
