package rewritehttp

// Mapping back the headers of a response.

import (
	"net/http"
	"slices"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/vary"
	"github.com/readdress/readdress/rewrite"
)

// ModifyResponse returns a function for httputil.ReverseProxy.ModifyResponse
// that maps back Location, Content-Location, Refresh and Set-Cookie. It
// removes values that [rewrite.Inverse] rejects, and never returns an error.
//
// inverse is called only for responses with such a header. If it is nil,
// Inverse(res.Request) is used. Provide one to add aliases or explicit
// mappings:
//
//	func(res *http.Response) rewrite.Inverse {
//		return rewritehttp.Inverse(res.Request).With(mappings)
//	}
//
// more names further headers to map: Link, or any header whose value is a URL,
// such as HX-Redirect. If your transport passes early hints on, they bypass
// ModifyResponse and are not mapped.
//
// It names in Vary the headers that routehttp.Route has asked about to choose the request's route.
//
// If a response has X-Content-Type-Options: nosniff and no Content-Type, and net/http would guess one from
// its body, it gets */*, which browsers read as no type. Otherwise a file that a user has uploaded could become
// text/html. Some clients need a real type from the backend: with */*, a browser's XMLHttpRequest.responseXML
// is null, and Spring's HttpHeaders.setContentType throws.
//
// If you add nosniff or a default type yourself, add it to the response before you call this function. If a
// middleware presets the type instead, the header has both values. nginx and Java can then take */*, and
// browsers still run an upload whose preset type is text/html.
//
// Last, it keeps the server from discarding a part of an HTTP/1 upload whose backend answers early. If the status
// is above 299, or the length is known and below 1 MB, it waits for up to 1 MB of the response. If that has ended,
// it discards the rest of the upload for up to five seconds, and the backend gets an error if it reads on. Any other
// response is streamed beside the upload, with "Connection: close". Set that header before the call to stream every one.
//
// [NewProxy] has this function already. A proxy that you build by hand needs it even inside a mount, for uploads
// and for a cookie that a backend sets as it upgrades a connection, since that header passes no writer. It has to call
// [SetUpstream], or its uploads are left to the server. If it calls
// ProxyRequest.SetURL instead, and its backend builds redirects from X-Forwarded-Host, as Flask does, give
// Inverse the public host as an alias, with the port that clients use.
func ModifyResponse(inverse func(*http.Response) rewrite.Inverse, more ...string) func(*http.Response) error {
	if inverse == nil {
		inverse = func(res *http.Response) rewrite.Inverse {
			if res.Request == nil {
				return rewrite.Inverse{}
			}
			return Inverse(res.Request)
		}
	}
	headers := mappedHeaders(more)
	return func(res *http.Response) error {
		claimBody(res.Request)
		preventSniffing(res)
		addVary(res)
		headers.apply(res.Header, nil, inProxy, func() rewrite.Inverse { return inverse(res) })
		if res.StatusCode == http.StatusSwitchingProtocols && res.Request != nil {
			mapForOuterMounts(res)
		}
		settleUpload(res)
		return nil
	}
}

// addVary names the headers by which the request's route was chosen.
func addVary(res *http.Response) {
	if res.Request == nil {
		return
	}
	for rec := range httpcopy.RecordOf(res.Request).All {
		router, ok := rec.Router.(httpcopy.VaryingRouter)
		if ok && len(router.Vary()) > 0 {
			res.Header["Vary"] = vary.Join(res.Header["Vary"], router.Vary()...)
		}
	}
}

// mapForOuterMounts does the work of their writers for an upgrade, whose header a proxy writes to the connection.
func mapForOuterMounts(res *http.Response) {
	innermost := httpcopy.RecordOf(res.Request).Mount()
	for m := innermost.Earlier().Mount(); m != nil; m = m.Earlier().Mount() {
		defaultHeaders.apply(res.Header, nil, inMount, func() rewrite.Inverse { return inverseOfMount(m, nil) })
	}
}

// MapHeader maps back a response header in place, as [ModifyResponse] does.
// It calls inverse at most once. If h has nothing to map, it does not call
// inverse, and allocates only to process more.
func MapHeader(h http.Header, inverse func() rewrite.Inverse, more ...string) {
	mappedHeaders(more).apply(h, nil, inMapHeader, inverse)
}

// A mappedHeader is a response header and the method that maps its values.
type mappedHeader struct {
	name    string              // canonical
	kind    rewrite.MappingKind // the part of an Inverse that maps its paths
	mapWith func(rewrite.Inverse, string) (string, bool)
}

type headerList []mappedHeader

var defaultHeaders = headerList{
	{"Location", rewrite.MapLocation, rewrite.Inverse.Location},
	{"Content-Location", rewrite.MapLocation, rewrite.Inverse.Location},
	{"Refresh", rewrite.MapLocation, rewrite.Inverse.Refresh},
	{"Set-Cookie", rewrite.MapCookiePath, rewrite.Inverse.SetCookie},
}

// mappedHeaders returns the default headers and those in more, each once.
func mappedHeaders(more []string) headerList {
	headers := slices.Clip(defaultHeaders)
	for _, name := range more {
		h := mappedHeader{http.CanonicalHeaderKey(name), rewrite.MapLocation, rewrite.Inverse.Location}
		if h.name == "Link" {
			h.mapWith = rewrite.Inverse.Link
		}
		if !slices.ContainsFunc(headers, func(has mappedHeader) bool { return has.name == h.name }) {
			headers = append(headers, h)
		}
	}
	return headers
}

// anyIn reports whether header has a value for one of the listed headers.
func (l headerList) anyIn(header http.Header) bool {
	return slices.ContainsFunc(l, func(h mappedHeader) bool { return len(header[h.name]) > 0 })
}

// apply maps the listed headers, except for the values that are also in keep.
func (l headerList) apply(header, keep http.Header, at place, inverse func() rewrite.Inverse) {
	if !l.anyIn(header) {
		return
	}
	m := newMapper(inverse(), at)
	for _, h := range l {
		h.apply(header, keep[h.name], &m)
	}
}

func (h mappedHeader) apply(header http.Header, keep []string, m *mapper) {
	values := header[h.name]
	refused := false
	for i, value := range values {
		if slices.Contains(keep, value) {
			continue
		}
		to, changed := m.mapValue(h, value)
		if changed {
			values[i] = to
			refused = refused || to == ""
		}
	}
	if !refused {
		return
	}
	values = slices.DeleteFunc(values, func(s string) bool { return s == "" })
	if len(values) > 0 {
		header[h.name] = values
	} else {
		delete(header, h.name)
	}
}
