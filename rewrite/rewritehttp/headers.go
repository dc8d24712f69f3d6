package rewritehttp

// Mapping back the headers of a response.

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/internal/text/vary"
	"github.com/readdress/readdress/rewrite"
)

// ModifyResponse returns a function for httputil.ReverseProxy.ModifyResponse
// that maps back Location, Content-Location, Refresh and Set-Cookie. It also maps HX-Redirect, Turbolinks-Location
// and the links in Link with the relation next, prev (or previous), first or last, unless their path has the removed prefix anywhere
// and is not the one that the backend was asked for. Other links are mapped only if they have the backend's address.
//
// It removes values that [rewrite.Inverse] rejects, and Alt-Svc, which would send clients past the proxy. To offer an Alt-Svc
// of your own, set it after the call, or in a middleware.
//
// If it narrows a cookie that has Path=/, no HttpOnly, and "srf" or "SRF" in its name, it sends that a second time with Path=/,
// so that the scripts of all pages can still read such a token. A cookie that a [rewrite.Mapping] matches gets no copy.
//
// If a response sets a cookie and then deletes one of that name for another Path, and both Paths become the same,
// it removes the deletion.
//
// It also removes a URL that has the backend's address but cannot be mapped. A redirect then becomes a 502, which
// keeps its cookies. That spares the client's own host, an https URL with a dotted name on the usual port, and
// the result of a [rewrite.Mapping], which may map a URL to itself.
//
// inverse is called only for responses with such a header. If it is nil,
// Inverse(res.Request) is used. Provide one to add aliases or explicit
// mappings:
//
//	func(res *http.Response) rewrite.Inverse {
//		return rewritehttp.Inverse(res.Request).With(mappings)
//	}
//
// more names further headers to map: Link, for all its URLs, or any header whose value is a URL,
// which is then mapped like Location. If your transport passes early hints on, they bypass
// ModifyResponse and are not mapped.
//
// It names in Vary the headers that routehttp.Route has asked about to choose the request's route.
//
// If a response has X-Content-Type-Options: nosniff and no Content-Type, and net/http would guess one from
// its body, it gets */*, which browsers read as no type. Otherwise a file that a user has uploaded could become
// text/html. Some clients need a real type from the backend: with */*, a browser's XMLHttpRequest.responseXML
// is null, and Spring's HttpHeaders.setContentType throws.
//
// If you add nosniff or a default type yourself, add it to the response before you call this function. A type that a
// middleware has preset yields to */* inside a [Mount] or [Handler]. Without one, the header has both values, and
// browsers still run an upload whose preset type is text/html.
//
// Last, it keeps the server from discarding a part of an HTTP/1 upload whose backend answers early. If the status
// is above 299, or the length is known and below 1 MB, it waits for up to 1 MB of the response. If that has ended,
// it discards the rest of the upload for up to five seconds, and the backend gets an error if it reads on. If that
// page breaks off, the function returns the cause, which is its only error. At most 64 pages over 32 KB are held at once.
//
// Any other response waits for the end of an upload with a declared length, because nginx stops sending when a
// response begins, and of one with "Expect: 100-continue". That wait ends after five seconds, or when the client pauses for
// 500 ms or the backend for 100 ms. The response to a client with that header is held as long as it pauses.
// If it is the backend that has paused, and the client has asked to close its connection as nginx does, the response is
// held like a refusal, until a piece of it arrives after the upload's end or after those five seconds. A response that
// overtakes its upload is streamed with "Connection: close". Set that header before the call to stream every one at once.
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
		delete(res.Header, "Alt-Svc")
		httpedit.PreventSniffing(res)
		addVary(res)
		wasRedirect := httpedit.IsRedirect(res.StatusCode) && len(res.Header["Location"]) > 0
		headers.apply(res.Header, nil, inProxy, func() rewrite.Inverse { return inverse(res) })
		if wasRedirect && len(res.Header["Location"]) == 0 {
			failRedirect(res)
		}
		if res.StatusCode == http.StatusSwitchingProtocols && res.Request != nil {
			mapForOuterMounts(res)
		}
		return forward.Settle(res)
	}
}

var errNoPublicURL = errors.New("rewritehttp: the backend has redirected to a page that has no public URL")

// failRedirect turns res into a 502. Returning an error would let an ErrorHandler repeat a POST.
func failRedirect(res *http.Response) {
	if res.Request != nil {
		notes.Fail(res.Request, errNoPublicURL)
	}
	httpedit.DescribeNoPublicURL(res.Header)
	res.StatusCode, res.Status = http.StatusBadGateway, "502 Bad Gateway"
	res.ContentLength, res.Trailer = int64(len(httpedit.NoPublicURL)), nil
	res.Body = struct {
		io.Reader
		io.Closer
	}{strings.NewReader(httpedit.NoPublicURL), cmp.Or[io.ReadCloser](res.Body, http.NoBody)}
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

// MapHeader maps back a response header in place, as [ModifyResponse] does, but keeps a URL that it cannot map,
// and every deletion of a cookie. It calls inverse at most once. If h has nothing to map, it does not call
// inverse, and allocates only to process more.
func MapHeader(h http.Header, inverse func() rewrite.Inverse, more ...string) {
	mappedHeaders(more).apply(h, nil, inMapHeader, inverse)
}

// A mappedHeader is a response header that has URLs or cookies.
type mappedHeader struct {
	name      string              // canonical
	kind      rewrite.MappingKind // the part of an Inverse that maps its paths
	isPassive bool                // only some of its URLs are mapped, as mapper.mapsPassive says
}

// headerNamed returns the header with a canonical name.
func headerNamed(name string) mappedHeader {
	if name == "Set-Cookie" {
		return mappedHeader{name: name, kind: rewrite.MapCookiePath}
	}
	return mappedHeader{name: name, kind: rewrite.MapLocation}
}

type headerList []mappedHeader

// defaultHeaders leaves most of Link alone. A preload has to agree with its page, which is not mapped, and a canonical
// or translated page may lie in another mount.
var defaultHeaders = headerList{
	{name: "Location", kind: rewrite.MapLocation},
	{name: "Content-Location", kind: rewrite.MapLocation},
	{name: "Refresh", kind: rewrite.MapLocation},
	{name: "Set-Cookie", kind: rewrite.MapCookiePath},
	{name: "Link", kind: rewrite.MapLocation, isPassive: true},
	{name: "Hx-Redirect", kind: rewrite.MapLocation, isPassive: true},
	{name: "Turbolinks-Location", kind: rewrite.MapLocation, isPassive: true},
}

// mappedHeaders returns the default headers and those in more, each once. A pointer leaves room in the
// allocation of a Handler.
func mappedHeaders(more []string) *headerList {
	if len(more) == 0 {
		return &defaultHeaders
	}
	headers := defaultHeaders
	for _, name := range more {
		h := headerNamed(http.CanonicalHeaderKey(name))
		headers = slices.DeleteFunc(slices.Clone(headers), func(has mappedHeader) bool { return has.name == h.name })
		headers = append(headers, h)
	}
	return &headers
}

// anyIn reports whether header has a value that may have to be mapped at the place of rec. If that is nil, no mark counts.
func (l headerList) anyIn(header http.Header, rec *httpcopy.Record) bool {
	for _, h := range l {
		if len(header[h.name]) > 0 {
			return l.anyIsDue(header, markReader{latest: rec.Marks()}, rec.Goal())
		}
	}
	return false
}

func (l headerList) anyIsDue(header http.Header, marks markReader, goal httpcopy.Level) bool {
	for _, h := range l {
		for _, value := range header[h.name] {
			mark := httpcopy.Unmarked // each URL of a Link has its own
			if h.name != "Link" {
				mark = marks.of(h.name, value)
			}
			mayBeDue := !h.isPassive || h.name != "Link" || strings.Contains(value, "//") || pagingRelation(value) != ""
			if mayBeDue && max(mark.Path, mark.Origin) > goal {
				return true
			}
		}
	}
	return false
}

// apply maps the listed headers, except for the values that are also in keep.
func (l headerList) apply(header, keep http.Header, at place, inverse func() rewrite.Inverse) {
	if !l.anyIn(header, nil) {
		return
	}
	m := newMapper(inverse(), at)
	if len(header["Set-Cookie"]) > 1 || len(header["Link"]) > 0 {
		m.inverse = inrewrite.ForManyValues(m.inverse)
	}
	if m.hasLaterPlace() {
		m.results = make([]httpcopy.Marked, 0, len(header["Set-Cookie"])+1)
	}
	for _, h := range l {
		h.apply(header, keep[h.name], &m)
	}
	if len(m.copies) > 0 {
		header["Set-Cookie"] = m.withCopies(header["Set-Cookie"])
	}
	if len(m.results) > 0 {
		m.record.AddMarks(m.results, m.inverse.Prefix())
	}
}

func (h mappedHeader) apply(header http.Header, keep []string, m *mapper) {
	values := header[h.name]
	mayCollide := h.kind == rewrite.MapCookiePath && len(values) > 1 && hasSeveralPaths(values)
	refused := false
	earlierPaths := map[inspect.Cookie]string{}
	for i, value := range values {
		to := value
		switch {
		case slices.Contains(keep, value):
		case h.kind == rewrite.MapCookiePath:
			var isOfBackend bool
			to, isOfBackend = m.mapCookie(value)
			if isOfBackend && mayCollide && deletesAnother(value, to, earlierPaths) {
				to = ""
			}
		case h.name == "Refresh", h.name == "Link", h.isPassive:
			to, *m = m.mapEach(h, value)
		default:
			to = m.mapURL(h.name, value, m.marks.of(h.name, value))
		}
		if to != value {
			values[i], refused = to, refused || to == ""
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
