package redirect

// Writing the Location for a rule that has matched.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// location returns the Location of t for s.match, or "" if that is the request's own URL.
func (s *search) location(t *target) (string, error) {
	if t.fixed != "" && t.name != s.name && (t.dropsQuery || s.request.RawQuery == "") {
		return t.fixed, nil
	}
	text := append(s.text[:0], t.opening...)
	if t.choosesHost() {
		text = s.appendParts(text, t.host, &s.match, nil)
	}
	pathStart := len(text)
	text = s.appendPath(text, t)
	queryStart := len(text)
	text, ownEnd := s.appendQuery(text, t)
	if t.hasFragment {
		text = s.appendParts(append(text, '#'), t.fragment, &s.match, &intoFragment)
	}
	s.text = text
	if len(text) > s.list.limits.MaxLength {
		return "", rewrite.ErrTooLong
	}

	view := s.scratch.String(text) // only a Location that is sent may allocate
	host, path, query := view[t.hostStart:pathStart], view[pathStart:queryStart], strings.TrimPrefix(view[queryStart:ownEnd], "?")
	err := s.check(t, host, path)
	switch {
	case err != nil, s.isOwnOrigin(t, host) && s.isOwnTarget(t, path, query):
		return "", err
	case t.scheme == "" && strings.HasPrefix(path, "//"): // see URL.Location
		return "/." + view, nil
	}
	return string(text), nil
}

// fixedLocation returns the Location of t for a request without a query, if t is an absolute URL
// without placeholders, and otherwise "".
func (l *List) fixedLocation(t *target) string {
	isPlaceholder := func(p placeholder.Part) bool { return p.Group != 0 }
	if t.scheme == "" || slices.ContainsFunc(slices.Concat(t.host, t.path, t.query, t.fragment), isPlaceholder) {
		return ""
	}
	s := newSearch(l, &rewrite.URL{}, nil)
	defer s.release()
	location, _ := s.location(t) // a request gets the error
	return location
}

// appendPath appends the path of t, which begins with a slash whatever has been captured.
func (s *search) appendPath(dst []byte, t *target) []byte {
	start := len(dst)
	dst = s.appendParts(dst, t.path, &s.match, &intoPath)
	slashes := 0
	for start+slashes < len(dst) && dst[start+slashes] == '/' {
		slashes++
	}
	switch {
	case slashes == 0:
		return slices.Insert(dst, start, '/')
	case slashes == 1, strings.HasPrefix(s.request.Path, "//"), strings.HasPrefix(t.path[0].Text, "//"):
	case len(dst) <= s.list.limits.MaxLength: // a path that was cut off has to stay too long
		return slices.Delete(dst, start+1, start+slashes)
	}
	return dst
}

// appendQuery appends the query of t and then that of the request, with a "?" if there is any. ownEnd is
// where the former ends.
func (s *search) appendQuery(dst []byte, t *target) (_ []byte, ownEnd int) {
	separator := byte('?')
	if len(t.query) > 0 {
		own := s.appendParts(append(dst, '?'), t.query, &s.match, &intoQuery)
		if len(own) > min(len(dst)+1, s.list.limits.MaxLength) {
			dst, separator = own, '&'
		}
	}
	if t.dropsQuery || s.request.RawQuery == "" {
		return dst, len(dst)
	}
	return escape.AppendQueryText(append(dst, separator), s.request.RawQuery), len(dst)
}

// An escaper writes the captures of the path and of the query into one component of a Location.
type escaper struct{ path, query func([]byte, string) []byte }

var (
	intoPath     = escaper{escape.AppendPath, escape.AppendValueAsPath}
	intoQuery    = escaper{escape.AppendPathAsValue, escape.AppendQueryText}
	intoFragment = escaper{appendFragment, appendFragment}
)

// appendParts appends a component with the captures of m. It stops at the first part that has made dst too long.
func (s *search) appendParts(dst []byte, parts []placeholder.Part, m *match, into *escaper) []byte {
	for _, part := range parts {
		switch {
		case part.Group == 0:
			dst = append(dst, part.Text...)
		case part.Group == placeholder.WholeMatch:
			dst = into.path(dst, s.request.Path[m.path[0]:m.path[1]])
		case part.Group < firstLabel:
			dst = into.path(dst, part.Value(s.request.Path, m.path))
		case isOfQuery(part):
			dst = into.query(dst, valueFor(part, s.request.RawQuery, m.query))
		case into == nil: // a host, in which an IPv6 address keeps its brackets
			dst = append(dst, labelsFor(part, s.name)...)
		default:
			dst = escape.AppendLabel(dst, labelsFor(part, s.name))
		}
		if len(dst) > s.list.limits.MaxLength {
			break
		}
	}
	return dst
}

// keepsEscapes reports whether each component of the target of r would get only whole escapes of the request.
// It then moves the offsets of s.match out of the escapes.
func (s *search) keepsEscapes(r *rule) bool {
	ofPath := func(p placeholder.Part) (group int, ok bool) {
		return max(p.Group, 0), p.Group != 0 && p.Group < firstLabel // the whole match is negative
	}
	if s.hasEscapes && !r.path.mayCut && !r.target.joinCaptures(s.request.Path, s.match.path, ofPath) {
		return false
	}
	if !r.hasQuery() || slices.ContainsFunc(r.conditions.query, func(e *expression) bool { return e.mayCut }) {
		return true
	}
	ofQuery := func(p placeholder.Part) (group int, ok bool) { return p.Group - firstOfQuery, isOfQuery(p) }
	return r.target.joinCaptures(s.request.RawQuery, s.match.query, ofQuery)
}

// joinCaptures is keepsEscapes for the captures of one text. groupOf says which of them a part inserts, if any.
func (t *target) joinCaptures(text string, offsets []int, groupOf func(placeholder.Part) (int, bool)) bool {
	if !escape.AnyInside(text, offsets) {
		return true
	}
	splice := escape.Splice{Path: text}
	for _, component := range [...][]placeholder.Part{t.path, t.query, t.fragment} {
		for _, part := range component {
			if group, ok := groupOf(part); ok {
				splice.Copy(offsets[2*group], offsets[2*group+1])
			} else {
				splice.Insert()
			}
		}
		splice.Insert()
	}
	escape.MoveOutside(text, offsets)
	return splice.KeepsEscapes()
}

// check refuses what Program.Apply would refuse in the result of a rewrite.
func (s *search) check(t *target, host, path string) error {
	switch {
	case t.choosesHost() && !s.list.allowsHost(host):
		return rewrite.ErrHost
	case len(t.path) == 1 && t.path[0].Group == 0, !hasDotOrEscape(path):
	case !escape.HasValidEscapes(path):
		return rewrite.ErrPath
	case escape.CountDots(path).Exceeds(escape.CountDots(s.request.Path), t.spelled):
		return rewrite.ErrDotSegment
	}
	return nil
}

// allowsHost reports whether a request may choose a host. Only one that it had itself can be an IP address.
func (l *List) allowsHost(host string) bool {
	if l.limits.AllowedHosts != nil {
		return l.limits.AllowedHosts.Contains(host)
	}
	return hostname.Check(host)
}

// hasDotOrEscape reports whether path has an escape, or a segment that begins with a dot.
func hasDotOrEscape(path string) bool {
	for i := 1; i < len(path); i++ {
		if path[i] == '%' || path[i] == '.' && path[i-1] == '/' {
			return true
		}
	}
	return false
}

// appendFragment appends text with the bytes escaped that a fragment cannot have (RFC 3986, section
// 3.5). Its escapes stay, and a "%" that starts none is data.
func appendFragment(dst []byte, text string) []byte {
	for i := range len(text) {
		c := text[i]
		_, startsEscape := escape.Octet(text, i)
		isBracket := c == '[' || c == ']'
		isPathText := escape.Class[c]&escape.Path != 0 && !isBracket
		if startsEscape || isPathText || c == '?' {
			dst = append(dst, c)
		} else {
			dst = escape.Append(dst, c)
		}
	}
	return dst
}

// isOwnOrigin reports whether t, whose host has become the given one, stays on the request's origin.
func (s *search) isOwnOrigin(t *target, host string) bool {
	if t.scheme == "" {
		return true
	}
	name := t.name
	if t.choosesHost() {
		name, _ = hostname.Split(host)
	}
	return name == s.name && t.scheme == s.request.Scheme && portOf(t.scheme, host) == portOf(t.scheme, s.request.Host)
}

// isOwnTarget reports whether the request already has the path and the query that t has written. If t keeps
// the request's query, that may go on with other pairs, as it does after an earlier redirect by t.
func (s *search) isOwnTarget(t *target, path, query string) bool {
	rest, ok := cutSameText(s.request.Path, path, escape.IsUnreserved)
	if !ok || rest != "" {
		return false
	}
	rest, ok = cutSameText(s.request.RawQuery, query, isQueryData)
	endsWithPair := query == "" || strings.HasPrefix(rest, "&")
	return ok && (rest == "" || endsWithPair && !t.dropsQuery)
}

// isQueryData reports whether c means the same in a query whether or not it is escaped. That
// includes the bytes that browsers escape when they follow a Location.
func isQueryData(c byte) bool {
	return escape.IsUnreserved(c) || c >= 0x7F || strings.IndexByte(`"'<>`, c) >= 0
}

// cutSameText is strings.CutPrefix for escaped texts. The bytes for which isData is true may be escaped in only one.
func cutSameText(text, prefix string, isData func(byte) bool) (rest string, ok bool) {
	for text != "" && prefix != "" {
		x, xWidth := escape.OctetAt(text, 0)
		y, yWidth := escape.OctetAt(prefix, 0)
		if x != y || xWidth != yWidth && !isData(x) {
			return "", false
		}
		text, prefix = text[xWidth:], prefix[yWidth:]
	}
	return text, prefix == ""
}

func portOf(scheme, host string) string {
	_, port := hostname.Split(host)
	return cmp.Or(port, hostname.DefaultPort(scheme))
}
