package rewrite

// Mapping the Refresh, Link and Destination headers.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
)

// Refresh maps back the URL in a Refresh header, such as "5;
// url=https://host/path", by the rules of [Inverse.Location]. It accepts the
// syntax of the HTML standard, where "url=" and quotes are optional, and
// changes only the URL. The value is unchanged if clients would read part of
// the new URL as syntax: the enclosing quote, or a leading quote, separator or
// "url=".
func (v Inverse) Refresh(value string) (string, bool) {
	if hasControl(value) {
		return "", true
	}
	at, ok := refreshURL(value)
	if !ok {
		return value, false
	}
	to, ok := v.mapIfDifferent(at.of(value))
	if !ok {
		return value, false
	}
	if to.len() == 0 {
		return "", true
	}
	return withRefreshURL(value, at, &to)
}

// withRefreshURL replaces the URL of a Refresh header, unless clients would read a part of the new one as syntax.
func withRefreshURL(value string, at extent, to *urlPieces) (string, bool) {
	if quote := value[at.from-1]; quote == '\'' || quote == '"' {
		for _, piece := range to {
			if strings.IndexByte(piece, quote) >= 0 {
				return value, false
			}
		}
	}
	mapped := to.join(value[:at.from], value[at.end:])
	if read, _ := refreshURL(mapped); read.from != at.from {
		return value, false // only a regular expression can produce such a URL
	}
	return mapped, true
}

// refreshURL locates the URL in the value of a Refresh header.
func refreshURL(value string) (at extent, ok bool) {
	i := skip(value, 0, " ")
	time := i
	i = skip(value, i, "0123456789.")
	if i == time || i == len(value) {
		return at, false
	}
	if c := value[i]; c != ';' && c != ',' && c != ' ' {
		return at, false
	}
	i = skip(value, i, " ")
	if i < len(value) && (value[i] == ';' || value[i] == ',') {
		i = skip(value, i+1, " ")
	}
	end := len(value)
	if len(value)-i >= 3 && equalLower(value[i:i+3], "url") {
		if eq := skip(value, i+3, " "); eq < len(value) && value[eq] == '=' {
			i = skip(value, eq+1, " ")
		}
	}
	if i < len(value) && (value[i] == '\'' || value[i] == '"') {
		quote := value[i]
		i++
		if n := strings.IndexByte(value[i:], quote); n >= 0 {
			end = i + n
		}
	}
	for end > i && value[end-1] == ' ' {
		end--
	}
	return extent{i, end}, true
}

// skip returns the index of the first byte of s from i on that is not in set.
func skip(s string, i int, set string) int {
	for i < len(s) && strings.IndexByte(set, s[i]) >= 0 {
		i++
	}
	return i
}

// Link maps back each target of a Link header (RFC 8288) by the rules of
// [Inverse.Location]. Parameters, including "anchor", are unchanged, as is
// everything after a syntax error. A tab counts as a control byte only inside a target.
// A link whose target would show the backend's address is left out, so the result is "" if no other remains.
//
// By default, package rewritehttp maps only the targets that turn a page or have the backend's address, because
// many backends intend the others for caches and tools.
func (v Inverse) Link(value string) (string, bool) {
	if hasControlButTab(value) {
		return "", true
	}
	size := len(value)
	var changed, removes bool
	for at, next := nextLink(value, 0); at.end > 0; at, next = nextLink(value, next) {
		if hasControl(at.of(value)) {
			return "", true
		}
		if to, ok := v.mapLinkTarget(at.of(value)); ok {
			size += to.len() - (at.end - at.from)
			changed = true
			removes = removes || to.len() == 0
		}
	}
	if !changed {
		return value, false
	}
	if removes {
		return editLinks(value, v.editLinkTarget), true
	}
	var w writer
	w.begin(nil, size)
	written := 0
	for at, next := nextLink(value, 0); at.end > 0; at, next = nextLink(value, next) {
		if to, ok := v.mapLinkTarget(at.of(value)); ok {
			w.write(value[written:at.from])
			to.write(&w)
			written = at.end
		}
	}
	w.write(value[written:])
	return w.end(), true
}

// editRefresh is Refresh with a function in place of an Inverse. If that returns "", so does editRefresh.
func editRefresh(value string, edit func(url, relations string) string) string {
	if hasControl(value) {
		return ""
	}
	at, ok := refreshURL(value)
	if !ok || at.of(value) == "" {
		return value
	}
	url := edit(at.of(value), "")
	if url == "" {
		return ""
	}
	edited, _ := withRefreshURL(value, at, &urlPieces{url})
	return edited
}

// editLinks is like editRefresh for a Link header, from which it removes only the links that edit rejects.
func editLinks(value string, edit func(url, relations string) string) string {
	if hasControlButTab(value) {
		return ""
	}
	var edited strings.Builder
	start, isRemoved := 0, false
	for at, next := nextLink(value, 0); at.end > 0; at, next = nextLink(value, next) {
		url := at.of(value)
		if url != "" {
			url = edit(url, relationsOf(value[at.end+1:next]))
		}
		switch {
		case url == "" && at.of(value) != "":
			isRemoved = true
		case strings.Contains(url, ">"):
			edited.WriteString(value[start:next])
		default:
			edited.WriteString(value[start:at.from] + url + value[at.end:next])
		}
		start = next
	}
	edited.WriteString(value[start:])
	if isRemoved {
		return strings.Trim(edited.String(), " \t,")
	}
	return edited.String()
}

// editLinkTarget is mapLinkTarget in the form that editLinks needs.
func (v *Inverse) editLinkTarget(url, _ string) string {
	if to, ok := v.mapLinkTarget(url); ok {
		return to.join("", "")
	}
	return url
}

// mapLinkTarget is like mapIfDifferent, but rejects a result with a ">", which
// would end the target early.
func (v *Inverse) mapLinkTarget(value string) (to urlPieces, ok bool) {
	to, ok = v.mapIfDifferent(value)
	return to, ok && strings.IndexByte(to[piecePrefix], '>') < 0
}

// nextLink locates the target of the first link in value[from:], and returns the
// offset of the link after it. If there is no link, at.end is 0.
func nextLink(value string, from int) (at extent, next int) {
	i := skip(value, from, " \t,")
	if i == len(value) || value[i] != '<' {
		return extent{}, len(value)
	}
	end := strings.IndexByte(value[i:], '>')
	if end < 0 {
		return extent{}, len(value)
	}
	at = extent{i + 1, i + end}
	_, later := cutOutsideQuotes(value[at.end+1:], ',')
	return at, len(value) - len(later)
}

// relationsOf returns the value of the first "rel" among the parameters of a link, without its quotes.
func relationsOf(parameters string) string {
	for parameter := ""; parameters != ""; {
		parameter, parameters = cutOutsideQuotes(parameters, ';')
		if name, value, _ := strings.Cut(parameter, "="); equalLower(strings.TrimSpace(name), "rel") {
			return strings.Trim(value, " \t\",")
		}
	}
	return ""
}

// cutOutsideQuotes is strings.Cut for the first separator that is not in a quoted string.
func cutOutsideQuotes(s string, separator byte) (before, after string) {
	quoted := false
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case c == separator && !quoted:
			return s[:i], s[i+1:]
		}
	}
	return s, ""
}

// Destination maps the Destination header of a WebDAV request (RFC 4918,
// section 10.3) forwards, from the client's URL to the backend's, using this
// request's rewrite. Explicit mappings are ignored. A value that needs no
// change is returned as is.
//
// It returns false in these cases:
//
//   - The value is a relative path, or its host is not the client's.
//   - It is outside the rewritten prefix, or does not fit a template that has changed the request's path.
//   - The rewrite cannot be mapped back, or v is the zero Inverse.
//   - Its path has a ".." segment, even a hidden one as in /..%2Fa, together with "//", a backslash,
//     ";" or an escaped slash. Servers disagree on where that leads.
//
// If it returns false, refuse the request with 502 (section 9.8.5). Do not pass the value on,
// because the backend could mistake it for one of its own URLs.
func (v Inverse) Destination(value string) (string, bool) {
	ref, _ := splitReference(value) // mapURL refuses what is none
	if !v.derived || hasControl(value) || hasDisputedParent(ref.path) {
		return "", false
	}
	forward := Inverse{client: v.upstream, upstream: v.client, derived: true, history: v.history.reversed()}
	forward.client.host = hostname.Punycode(v.upstream.host)
	to, ok := forward.mapURL(value)
	switch {
	case !ok, hasDisputedParent(to[pieceRest]): // a template can turn /v..;/a into /..;/a
		return "", false
	case to.equal(value):
		return value, true
	}
	return to.join("", ""), true
}

// hasDisputedParent reports whether path has a ".." segment that a server may resolve differently
// from escapesRoot, which counts segments as a browser does.
func hasDisputedParent(path string) bool {
	return escape.CountDots(path).HasParent() && (strings.Contains(path, "//") || escape.HasDisputedSeparator(path))
}
