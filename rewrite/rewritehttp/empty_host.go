package rewritehttp

import (
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/text/hostname"
)

// fillHost gives the client's host to an http or https URL that has none, if rec is inside a mount. If a middleware
// has set only r.URL.Scheme, a handler that redirects to its own URL writes https:///other.example/, in which a
// browser takes the first segment for the host.
func fillHost(url string, rec *httpcopy.Record) string {
	scheme, rest, isAbsolute := strings.Cut(url, "://")
	lacksHost := isAbsolute && (rest == "" || strings.IndexByte("/?#", rest[0]) >= 0)
	if !lacksHost || rec.Mount() == nil || !strings.EqualFold(scheme, "http") && !strings.EqualFold(scheme, "https") {
		return url
	}
	public := publicURL(rec)
	if !hostname.Check(public.Host) {
		return url
	}
	if public.Scheme == "https" {
		scheme = "https"
	}
	return scheme + "://" + withoutDefaultPort(public) + rest
}
