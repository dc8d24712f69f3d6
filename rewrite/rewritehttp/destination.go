package rewritehttp

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
)

var errDestination = fmt.Errorf("rewritehttp: the header Destination leads outside the path that is served: %w", rewrite.ErrRefused)

// withMappedDestination gives the second URL of WebDAV's COPY and MOVE the rewrites of the first, as ProxyTransport describes.
func withMappedDestination(r *http.Request) (*http.Request, error) {
	clients, isSaved := r.Context().Value(httpcopy.DestinationKey{}).([]string)
	if !httpcopy.IsCopyOrMove(r) || httpcopy.RecordOf(r) == nil || isSaved && !slices.Equal(clients, r.Header[destination]) {
		return r, nil
	}
	rec, inverse := httpcopy.RecordOf(r), Inverse(r)
	// The folder is the backend's path for the client's prefix. It is "/" if nothing has been added, and "" if it is not known.
	folder, _ := mapForward(inverse, rec, prefixOf(rec)+"/")
	own, _ := mapForward(inverse, rec, httpcopy.SentURL(r).Path)
	own, _ = url.PathUnescape(own) // it is not the path that is sent if a handler has edited that, as http.StripPrefix does
	isTold := httpcopy.PublicKinds(r).Has(rewrite.MapLocation) || len(r.Header[forwardedPrefix]) > 0 || hasPathHeader(r.Header)
	mayMap := !isTold && own == r.URL.Path && (folder != "/" || prefixOf(rec) != "")
	mapped := r.Clone(r.Context())
	for i, value := range r.Header[destination] {
		to, isMapped := mapForward(inverse, rec, value)
		// nginx reads //host/a as a path, and some servers take "#" for a part of one.
		isDisputed := strings.HasPrefix(value, "//") || escape.CountDots(pathOf(value), "/", value).HasParent()
		switch {
		case isMapped && mayMap && !isDisputed:
			mapped.Header[destination][i] = to
		case folder == "/": // there is none to leave
		case mayMap, isDisputed, !liesBelow(value, strings.TrimSuffix(folder, "/")):
			return r, errDestination
		}
	}
	return mapped, nil
}

// mapForward is v.Destination for a URL of the client, which first has to pass the rewrites in front of the mount of rec.
func mapForward(v rewrite.Inverse, rec *httpcopy.Record, value string) (string, bool) {
	if outer := rec.Mount().Earlier(); outer != nil {
		value, _ = mapForward(inverseOf(outer, urlBeforeBalancer(outer), urlBeforeBalancer(rec), nil), outer, value)
	}
	return v.Destination(value) // which refuses the "" of a failure
}
