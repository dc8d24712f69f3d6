package mounttest

import (
	"errors"
	"net/http"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// WebDAV wraps next in the transport that docs/uploads.md shows.
func WebDAV(next http.RoundTripper) http.RoundTripper { return webDAV{next} }

type webDAV struct{ next http.RoundTripper }

func (t webDAV) RoundTrip(r *http.Request) (*http.Response, error) {
	if value := r.Header.Get("Destination"); value != "" {
		to, ok := rewritehttp.Inverse(r).Destination(value)
		if !ok {
			return nil, errors.New("invalid Destination")
		}
		r = r.Clone(r.Context())
		r.Header.Set("Destination", to)
	}
	return t.next.RoundTrip(r)
}
