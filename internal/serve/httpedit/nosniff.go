package httpedit

// Keeping net/http and middleware from guessing a type where the backend has forbidden that.

import (
	"net/http"
	"slices"
	"strings"
)

// unknownType is what browsers read as no Content-Type. A nil value is lost when httputil copies the
// header, and compressing middleware replaces an empty one with a guess.
const unknownType = "*/*"

// PreventSniffing gives res that type if a guess could turn an upload into a page.
func PreventSniffing(res *http.Response) {
	if forbidsSniffing(res.Header) && wouldBeSniffed(res) {
		res.Header["Content-Type"] = []string{unknownType}
	}
}

// forbidsSniffing reads only the first option, as browsers do.
func forbidsSniffing(header http.Header) bool {
	options := header["X-Content-Type-Options"]
	if len(options) == 0 {
		return false
	}
	first, _, _ := strings.Cut(options[0], ",")
	return strings.EqualFold(strings.Trim(first, " \t"), "nosniff")
}

// compressions are the encodings whose bytes look like no page. Any Content-Encoding keeps the server
// of net/http from guessing, but packages cgi and fcgi guess even with "identity".
var compressions = []string{"br", "deflate", "gzip", "zstd"}

// wouldBeSniffed reports whether net/http might guess a type from the content of res. Other responses stay
// as they are, because the type of a 304 or of an answer to HEAD could replace one in a cache.
func wouldBeSniffed(res *http.Response) bool {
	var (
		hasType      = strings.Join(res.Header["Content-Type"], "") != ""
		isCompressed = slices.Contains(compressions, res.Header.Get("Content-Encoding"))
		allowsBody   = res.StatusCode >= http.StatusOK && res.StatusCode != http.StatusNoContent && res.StatusCode != http.StatusNotModified
		isEmpty      = res.Header.Get("Content-Length") == "0" || res.Request != nil && res.Request.Method == http.MethodHead
	)
	return !hasType && !isCompressed && allowsBody && !isEmpty
}
