package httpedit

// What NewProxy and the gateway both do about a backend's redirect.

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// SharesFirstSegment reports whether the path of a URL begins with the same segment as an escaped path.
func SharesFirstSegment(reference, path string) bool {
	first := func(path string) string {
		segment, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
		return segment
	}
	u, err := url.Parse(reference)
	return err == nil && first(path) != "" && first(u.EscapedPath()) == first(path)
}

// IsRedirect reports whether a response with this status is of no use without its Location.
func IsRedirect(status int) bool { return status/100 == 3 && status != http.StatusNotModified }

// NoPublicURL is the body of the 502 that replaces a redirect which cannot be mapped back.
const NoPublicURL = "Bad Gateway: the backend has redirected to a page that has no public URL\n"

// DescribeNoPublicURL turns the header of that redirect into the header of that body. Cookies stay, since the
// backend may have logged the client in or out.
func DescribeNoPublicURL(h http.Header) {
	for _, name := range [...]string{
		"Age", "Cdn-Cache-Control", "Repr-Digest", "Surrogate-Control",
		"Content-Digest", "Content-Disposition", "Content-Encoding", "Content-Language", "Content-Location", "Content-Range",
		"Etag", "Expires", "Last-Modified", "Refresh", "Trailer",
	} {
		delete(h, name)
	}
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Type", "text/plain; charset=utf-8")
	h.Set("Content-Length", strconv.Itoa(len(NoPublicURL)))
}
