package rewritehttp

// The headers by which a client could speak for the proxy.

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
)

// pathHeaders make some backends serve another path than that of the request. gunicorn and pgAdmin cut
// the value of the first two from the path, and IIS and Symfony route by the other two.
var pathHeaders = []string{"Script-Name", "X-Script-Name", "X-Original-URL", "X-Rewrite-URL"}

const realIP = "X-Real-IP"

// balancerHeaders are those that NewProxy does not set itself, but that a load balancer in front of it may.
var balancerHeaders = []string{realIP, "X-Forwarded-Port", "X-Forwarded-Server", "X-Forwarded-Uri", "X-Forwarded-Method"}

// isPathHeader reports whether name is any spelling of one of the pathHeaders, such as SCRIPT_NAME.
func isPathHeader(name string) bool { return isAliasOfAny(name, pathHeaders) }

func hasPathHeader(header http.Header) bool {
	for name := range header {
		if isPathHeader(name) {
			return true
		}
	}
	return false
}

// removeClientClaims removes what only a proxy may say, apart from the headers that removeForwarded
// removes. isTrusted says that the request comes from a load balancer, and peer is its address or "".
func removeClientClaims(header http.Header, isTrusted bool, peer string) {
	for name, values := range header {
		isOfBalancer := isAliasOfAny(name, balancerHeaders)
		switch {
		case isPathHeader(name), (isOfBalancer || beginsLikeForwarded(name)) && isUnusualName(name):
			delete(header, name)
		case !isOfBalancer, isTrusted:
		case strings.EqualFold(name, realIP) && peer != "": // a middleware may have set it, and the backend needs it then
			header[name] = append(values[:0], peer)
		default:
			delete(header, name)
		}
	}
}

// isUsualInName has the letters, the digits and the hyphen.
var isUsualInName = func() (table [256]bool) {
	for c := range table {
		table[c] = c == '-' || isAlphanumeric(byte(c))
	}
	return table
}()

func isUnusualName(name string) bool {
	for i := range len(name) {
		if !isUsualInName[name[i]] {
			return true
		}
	}
	return false
}

var errRivalSpellings = fmt.Errorf("rewritehttp: a header has two spellings with different values: %w", rewrite.ErrRefused)

// hasRivalSpellings reports whether a name such as X_User has other values than one that a backend may confuse it
// with. Dropping all such names instead would lose data, such as X-Amz-Meta-File_name.
func hasRivalSpellings(header http.Header) bool {
	var unusual map[string][]string // by their folded names
	for name, values := range header {
		if isUnusualName(name) {
			if unusual == nil {
				unusual = map[string][]string{}
			}
			unusual[string(token.Fold(nil, name))] = values
		}
	}
	if len(unusual) == 0 {
		return false
	}
	for name, values := range header {
		rival, ok := unusual[string(token.Fold(nil, name))]
		isSent := name != "User-Agent" || header.Get(name) != "" // httputil adds an empty one, which a transport omits
		if ok && isSent && !slices.Equal(rival, values) {
			return true
		}
	}
	return false
}

// beginsLikeForwarded reports whether name begins with X-Forwarded- in any spelling.
func beginsLikeForwarded(name string) bool {
	const prefix = "X-Forwarded-"
	return isAliasOf(name[:min(len(name), len(prefix))], prefix)
}

func isAliasOfAny(name string, headers []string) bool {
	return slices.ContainsFunc(headers, func(header string) bool { return isAliasOf(name, header) })
}

// isAliasOf reports whether an upstream could confuse name with header. Servers
// that turn headers into environment variables ignore case and treat other
// punctuation like a hyphen.
func isAliasOf(name, header string) bool {
	if len(name) != len(header) {
		return false
	}
	for i := range len(name) {
		if n, h := name[i]|0x20, header[i]|0x20; n != h && !(header[i] == '-' && !isAlphanumeric(name[i])) {
			return false
		}
	}
	return true
}

func isAlphanumeric(c byte) bool {
	return '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z'
}
