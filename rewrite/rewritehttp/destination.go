package rewritehttp

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
)

var errDestination = fmt.Errorf("rewritehttp: the header Destination leads outside the path that is served: %w", rewrite.ErrRefused)

// withMappedDestination gives the second URL of WebDAV's COPY and MOVE the rewrites of the first, as ProxyTransport describes.
func withMappedDestination(r *http.Request) (*http.Request, error) {
	rec := httpcopy.RecordOf(r)
	if !httpcopy.IsCopyOrMove(r) || rec == nil || !rec.HasClientsDestination(r) {
		return r, nil
	}
	isTold := httpcopy.PublicKinds(r).Has(rewrite.MapLocation) || len(r.Header[forwardedPrefix]) > 0 || hasPathHeader(r.Header)
	// The folder is the backend's path for the client's prefix. It is "/" if nothing has been added, and "" if it is not known.
	prefix, inverse := prefixOf(rec), Inverse(r)
	folder, _ := mapForward(inverse, rec, prefix+"/")
	if folder == "/" && prefix == "" { // the path has not changed
		return r, nil
	}
	mapped := r.Clone(r.Context())
	for i, value := range r.Header[destination] {
		to, isMapped := mapForward(inverse, rec, value)
		// nginx reads //host/a as a path, and some servers take "#" for a part of one.
		isDisputed := strings.HasPrefix(value, "//") || escape.CountDots(httpcopy.PathOf(value), "/", value).HasParent()
		switch {
		case isMapped && !isTold && !isDisputed:
			mapped.Header[destination][i] = to
		case folder == "/": // there is none to leave
		case !isTold, isDisputed, !liesBelow(value, strings.TrimSuffix(folder, "/")):
			return r, errDestination
		}
	}
	return mapped, nil
}

// mapForward is v.Destination for a URL of the client, which first has to pass the rewrites in front of the mount of rec.
func mapForward(v rewrite.Inverse, rec *httpcopy.Record, url string) (string, bool) {
	if outer := rec.Mount().Earlier(); outer != nil {
		url, _ = mapForward(inverseOf(outer, urlBeforeBalancer(outer), urlBeforeBalancer(rec), nil), outer, url)
	}
	return v.Destination(url) // which refuses the "" of a failure
}
