// The way back as one says it: a slow Location, by the pattern of RFC 3986 and
// by segments.

package rewrite_test

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/query"
	"github.com/readdress/readdress/rewrite"
)

// A knownRewrite is what a reference Inverse is made of.
type knownRewrite struct {
	client, upstream rewrite.URL
	result           rewrite.Result
	aliases          []string
	program          *rewrite.Program // or nil
}

// prefixes returns what was cut from the client's path and what was put there.
func (k knownRewrite) prefixes() (was, is string, ok bool) {
	cut, put, ok := k.result.Splice()
	if !ok || !strings.HasPrefix(k.client.Path, "/") {
		return "", "", false
	}
	was, is = k.client.Path[:cut], k.upstream.Path[:put]
	rest := k.client.Path[cut:]
	switch {
	case strings.HasPrefix(rest, "/"):
	case strings.HasSuffix(is, "/") && (rest == "" || strings.HasSuffix(was, "/")):
		was, is = strings.TrimSuffix(was, "/"), strings.TrimSuffix(is, "/")
	case rest != "": // the joint is within a segment
		return "", "", false
	}
	return was, is, true
}

var (
	// rfc3986 is the regular expression of RFC 3986, appendix B.
	rfc3986     = regexp.MustCompile(`(?s)^(([^:/?#]+):)?(//([^/?#]*))?([^?#]*)(\?([^#]*))?(#(.*))?$`)
	hostAndPort = regexp.MustCompile(`(?s)^(.*?)(:([0-9]*))?$`)
	escapedByte = regexp.MustCompile(`%[0-9A-Fa-f]{2}`)
)

func (k knownRewrite) location(value string) string {
	m := rfc3986.FindStringSubmatch(value)
	scheme, hasAuthority, authority, path := m[2], m[3] != "", m[4], m[5]
	was, is, ok := k.prefixes()
	tail := m[6] + m[8]
	if !ok {
		return value
	}
	if hasAuthority {
		if scheme != "" && defaultPorts[asciiLower(scheme)] == "" {
			return value
		}
		if !k.isUpstream(scheme, authority) || !isHost(k.client.Host) {
			return value
		}
	} else if scheme != "" || !strings.HasPrefix(path, "/") || strings.HasPrefix(path, `/\`) {
		return value
	}
	if was != "" || is != "" {
		if path == "" {
			path = "/"
		}
		rest, below := cutReference(path, is)
		if !below || leadsOut(rest) {
			return value
		}
		mapped := cmp.Or(was+rest, "/")
		if !k.onlyOwnPathArrives(path, mapped, m[7]) {
			path = mapped
		}
	}
	if !hasAuthority {
		if !leadsAway(path) {
			return path + tail
		}
		if k.client.Scheme == "" || !isHost(k.client.Host) {
			return value
		}
		return k.client.Scheme + "://" + k.client.Host + path + tail
	}
	if scheme != "" {
		switch {
		case k.client.Scheme == "":
		case k.isClientsURL(path, m[7]) && asciiLower(scheme) == "https" && k.upstream.Scheme == "https" && k.client.Scheme == "http":
			scheme = "https" // or the client would be sent where it has just been
		case k.upstream.Scheme == "" || asciiLower(scheme) == k.upstream.Scheme:
			scheme = k.client.Scheme
		case asciiLower(scheme) != k.client.Scheme && !k.clientUsesDefaultPort():
			return value
		}
		return scheme + "://" + k.clientHostFor(scheme) + path + tail
	}
	return "//" + k.client.Host + path + tail
}

// isPrivate reports whether a URL has an address of the upstream that is not meant for clients.
func (k knownRewrite) isPrivate(value string) bool {
	m := rfc3986.FindStringSubmatch(value)
	scheme, authority := asciiLower(m[2]), m[4]
	if scheme != "" && defaultPorts[scheme] == "" || !k.isUpstream(scheme, authority) {
		return false
	}
	name, port := splitReferenceHost("", authority)
	clientName, clientPort := splitReferenceHost("", k.client.Host)
	isClients := name == clientName && slices.Contains([]string{clientPort, "", "80", "443"}, port)
	_, err := netip.ParseAddr(strings.Trim(name, "[]"))
	isPublicSite := scheme == "https" && strings.Contains(name, ".") && err != nil && (port == "" || port == "443")
	return !isClients && !isPublicSite
}

// isClientsURL reports whether a path and a query are those that the client asked for, in any spelling.
func (k knownRewrite) isClientsURL(path, query string) bool {
	return oneSpelling(cmp.Or(path, "/")) == oneSpelling(k.client.Path) && oneSpelling(query) == oneSpelling(k.client.RawQuery)
}

func (k knownRewrite) clientUsesDefaultPort() bool {
	_, port := splitReferenceHost(k.client.Scheme, k.client.Host)
	return port == defaultPorts[k.client.Scheme]
}

// clientHostFor returns the client's host, without a default port that is not that of scheme.
func (k knownRewrite) clientHostFor(scheme string) string {
	if asciiLower(scheme) != k.client.Scheme && k.clientUsesDefaultPort() {
		return hostAndPort.FindStringSubmatch(k.client.Host)[1]
	}
	return k.client.Host
}

// onlyOwnPathArrives reports whether the rules lead a client to the upstream's own path if it asks
// for that path, but not if it asks for the mapped one.
func (k knownRewrite) onlyOwnPathArrives(own, mapped, query string) bool {
	goal := rewrite.URL{Scheme: k.client.Scheme, Host: k.client.Host, Path: own, RawQuery: query}
	next := goal
	next.Path = mapped
	var input rewrite.Input
	err := errors.Join(input.Clean(&goal, nil), input.Clean(&next, nil))
	if k.program == nil || err != nil || leadsAway(goal.Path) {
		return false
	}
	return k.arrives(goal, goal) && !k.arrives(next, goal)
}

// arrives reports whether the rules send a request for u to the upstream, with the path and the query values of goal.
func (k knownRewrite) arrives(u, goal rewrite.URL) bool {
	sent, err := applyHooks(k.program, u)
	gotPath, _ := url.PathUnescape(sent.upstream.Path)
	wantPath, _ := url.PathUnescape(goal.Path)
	got, _ := url.ParseQuery(sent.upstream.RawQuery)
	want, _ := url.ParseQuery(goal.RawQuery)
	maps.DeleteFunc(got, func(name string, _ []string) bool { return !want.Has(name) })
	keepsQuery := maps.EqualFunc(got, want, slices.Equal)
	return err == nil && strings.EqualFold(sent.upstream.Host, k.upstream.Host) && gotPath == wantPath && keepsQuery
}

func (k knownRewrite) isUpstream(scheme, authority string) bool {
	if scheme == "" {
		scheme = k.upstream.Scheme
	}
	name, port := splitReferenceHost(scheme, authority)
	hosts := append([]string{k.upstream.Host}, k.aliases...)
	asked, askedPort := splitReferenceHost("", k.client.Host)
	for _, host := range slices.Clone(hosts) {
		hostName, hostPort := splitReferenceHost("", host)
		if (hostName == asked || hostPort == askedPort) && k.clientUsesDefaultPort() && (hostPort == "80" || hostPort == "443") {
			hosts = append(hosts, hostAndPort.FindStringSubmatch(host)[1])
		}
	}
	for _, known := range hosts {
		knownName, knownPort := splitReferenceHost(k.upstream.Scheme, known)
		standard := port == defaultPorts[asciiLower(scheme)] && knownPort == defaultPorts[asciiLower(k.upstream.Scheme)]
		if name != "" && name == knownName && (port == knownPort || standard) {
			return true
		}
	}
	return false
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// splitReferenceHost returns the name in its one spelling, and the port, which
// is the scheme's if there is none.
func splitReferenceHost(scheme, authority string) (name, port string) {
	m := hostAndPort.FindStringSubmatch(authority)
	name = m[1]
	if strings.Contains(name, "%") {
		name = query.Decode(name)
	}
	name, port = asciiLower(strings.TrimSuffix(hostname.Punycode(name), ".")), m[3]
	if port == "" {
		port = defaultPorts[asciiLower(scheme)]
	}
	if strings.HasPrefix(name, "[") && strings.HasSuffix(name, "]") {
		if a, err := netip.ParseAddr(name[1 : len(name)-1]); err == nil && a.Is6() && a.Zone() == "" {
			name = a.String()
		}
	}
	return name, port
}

// asciiLower goes by bytes: runes would make all that is not UTF-8 equal.
func asciiLower(s string) string {
	b := []byte(s)
	for i, c := range b {
		if 'A' <= c && c <= 'Z' {
			b[i] = c + 'a' - 'A'
		}
	}
	return string(b)
}

// isHost reports whether Clean takes s for a host.
func isHost(s string) bool {
	u := rewrite.URL{Host: s, Path: "/"}
	return s != "" && new(rewrite.Input).Clean(&u, nil) == nil
}

// cutReference cuts the prefix off a path, segment by segment.
func cutReference(path, prefix string) (rest string, below bool) {
	segments := strings.Split(path, "/")
	cut := strings.Split(prefix, "/")
	if len(cut) > len(segments) {
		return "", false
	}
	for i, segment := range cut {
		if oneSpelling(segments[i]) != oneSpelling(segment) {
			return "", false
		}
	}
	for _, segment := range segments[len(cut):] {
		rest += "/" + segment
	}
	return rest, true
}

// oneSpelling returns a segment with letters for escaped unreserved octets, escapes
// for the bytes that no request has raw, and all escapes in upper case.
func oneSpelling(segment string) string {
	var arriving string
	for _, c := range []byte(segment) {
		text := string([]byte{c})
		if c <= ' ' || c >= 0x7F || strings.Contains("\"<>^`{|}", text) {
			text = url.PathEscape(text)
		}
		arriving += text
	}
	return escapedByte.ReplaceAllStringFunc(arriving, func(e string) string {
		for c := range 128 {
			unreserved := strings.ContainsRune("-._~", rune(c)) || '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z'
			if unreserved && strings.EqualFold(e, "%"+string("0123456789ABCDEF"[c>>4])+string("0123456789ABCDEF"[c&15])) {
				return string(rune(c))
			}
		}
		return strings.ToUpper(e)
	})
}

// leadsOut reports whether a path leads above where it begins.
func leadsOut(path string) bool {
	if path == "" {
		return false
	}
	depth := 0
	for _, segment := range strings.Split(strings.ReplaceAll(path, `\`, "/"), "/")[1:] {
		switch oneSpelling(segment) {
		case ".":
		case "..":
			depth--
		default:
			depth++
		}
		if depth < 0 {
			return true
		}
	}
	return false
}

// mayBecome judges what location does not map: a relative reference, or a path that has passed a rule.
//
// A mapped URL that arrives is right. One that does not is wrong if the value as written would have arrived. If
// neither does, the client loses nothing, but the URL must still undo the rewrite of this request.
func (k knownRewrite) mayBecome(written, mapped string) bool {
	from, to := rfc3986.FindStringSubmatch(written), rfc3986.FindStringSubmatch(mapped)
	tail := from[6] + from[8]
	isForeign := from[3] != "" && !k.isUpstream(from[2], from[4])
	leavesProxy := to[3] != "" && to[4] != k.client.Host && to[4] != k.clientHostFor(to[2])
	if isForeign || leavesProxy || to[6]+to[8] != tail {
		return false
	}
	goal, next := k.follow(k.upstream.Path, written), k.follow(k.client.Path, mapped)
	if k.arrives(next, goal) {
		return true
	}
	if k.arrives(k.follow(k.client.Path, written), goal) {
		return false
	}
	if _, _, ok := k.prefixes(); ok && from[3] == "" && mapped == k.location(resolvePath(k.upstream.Path, from[5])+tail) {
		return true
	}
	return k.someHookGives(next, goal.Path)
}

// someHookGives reports whether the rules turn u into a path, even if a later hook then changes or refuses it.
func (k knownRewrite) someHookGives(u rewrite.URL, path string) bool {
	for _, h := range rewrite.Hooks() {
		_, err := k.program.Apply(h, &u, nil)
		if err != nil {
			return false
		}
		if oneSpelling(u.Path) == oneSpelling(path) {
			return true
		}
	}
	return false
}

// follow returns the request that a client sends to the proxy if the page at base redirects it to value.
func (k knownRewrite) follow(base, value string) rewrite.URL {
	m := rfc3986.FindStringSubmatch(value)
	if m[3] != "" {
		base = "/"
	}
	segments := strings.Split(m[5], "/")
	for i, segment := range segments {
		if plain := oneSpelling(segment); plain == "." || plain == ".." { // browsers resolve escaped dots too
			segments[i] = plain
		}
	}
	return rewrite.URL{Scheme: k.client.Scheme, Host: k.client.Host, Path: resolvePath(base, strings.Join(segments, "/")), RawQuery: m[7]}
}

// resolvePath resolves a path against base as RFC 3986 does, and leaves the escapes of both as they are.
func resolvePath(base, path string) string {
	return (&url.URL{Path: base}).ResolveReference(&url.URL{Path: path}).Path
}
