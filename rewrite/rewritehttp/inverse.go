package rewritehttp

// Reverse-mapping the headers of a response.

import (
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// WithInverse is like [With], but also records the rewrite so that
// [ModifyResponse] can reverse-map the response. client and u are the URLs
// before and after the rewrite, and result is from Apply or Result.Then. It
// allocates once, for the request together with its URL and context, so
// work that keeps the context also keeps the request from being collected. As after With, the
// caller has to remove the files of an upload.
//
// If r already came from WithInverse, the original client URL is kept. The two
// results are combined if r's URL has not changed in between, or if the new
// result is not a prefix replacement (see [rewrite.Result.Splice]).
func WithInverse(r *http.Request, client, u rewrite.URL, result rewrite.Result) *http.Request {
	return (&Change{client, u, result}).copyOf(r, "")
}

// copyOf is WithInverse. It may modify c. oldPath is as for httpcopy.SetURL.
func (c *Change) copyOf(r *http.Request, oldPath string) *http.Request {
	return new(httpcopy.Record).Copy(r.Context(), r, (*httpcopy.Change)(c), oldPath)
}

// Inverse returns the inverse of all rewrites applied to r, which is the request of a handler
// behind [Middleware], ProxyRequest.Out after [SetUpstream], or Response.Request. The
// upstream's names are r.Host, r.URL.Host and the host[:port] aliases. If r did
// not pass through Middleware or [WithInverse], the result is the zero Inverse.
//
// For a handler's request, which names no upstream, it never turns an https URL into an http one,
// because a balancer may have ended TLS. An http URL still becomes https for a client that uses it.
//
// It also undoes a base path added by SetUpstream and the Forward rules run by
// [Transport]. Paths are not mapped after an irreversible rule, or if there is
// a base path and Forward rules removed more than had been added or matched a
// path template.
//
// To map the WebDAV Destination header, call this in ReverseProxy.Rewrite:
//
//	to, ok := rewritehttp.Inverse(pr.Out).Destination(pr.Out.Header.Get("Destination"))
func Inverse(r *http.Request, aliases ...string) rewrite.Inverse {
	w := httpcopy.RecordOf(r)
	if w == nil {
		return rewrite.Inverse{}
	}
	upstream := rewrite.URL{Scheme: r.URL.Scheme, Host: httpcopy.Host(r), Path: httpcopy.EscapedPath(r.URL, "")}
	if r.URL.Host != "" && r.URL.Host != upstream.Host {
		aliases = append(slices.Clip(aliases), r.URL.Host)
	}
	inProcess := !namesUpstream(r)
	if inProcess && w.OwnsURL(r) && !strings.HasSuffix(upstream.Path, w.NewPath) {
		// The handler has changed the path that it was given, as gin does to redirect to a final slash.
		upstream.Path = w.NewPath
	}
	router, _ := r.Context().Value(httpcopy.RouterKey{}).(rewrite.Router)
	v := rewrite.NewInverse(w.Client(), upstream, w.Result, aliases...).WithRouter(router)
	return inrewrite.WithExchange(v, inspect.Exchange{InProcess: inProcess, Record: w})
}

// namesUpstream reports whether a proxy has given r a server to connect to. A scheme alone can come
// from a middleware that reads X-Forwarded-Proto, and a whole URL from the client's request line.
func namesUpstream(r *http.Request) bool {
	if r.URL.Scheme == "" || r.URL.Host == "" {
		return false
	}
	asked, err := rewrite.Parse(r.RequestURI)
	return err != nil || asked.Scheme != r.URL.Scheme || asked.Host != r.URL.Host
}

// ModifyResponse returns a function for httputil.ReverseProxy.ModifyResponse
// that reverse-maps Location, Content-Location, Refresh and Set-Cookie. It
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
// such as HX-Redirect. Early hints bypass ModifyResponse and are not mapped.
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
		headers.apply(res.Header, nil, func() rewrite.Inverse { return inverse(res) })
		return nil
	}
}

// MapHeader reverse-maps a response header in place, as [ModifyResponse] does.
// It calls inverse at most once. If h has nothing to map, it does not call
// inverse, and allocates only to process more.
func MapHeader(h http.Header, inverse func() rewrite.Inverse, more ...string) {
	mappedHeaders(more).apply(h, nil, inverse)
}

// A mappedHeader is a response header and the method that maps its values.
type mappedHeader struct {
	name   string // canonical
	method func(rewrite.Inverse, string) (string, bool)
}

type headerList []mappedHeader

var defaultHeaders = headerList{
	{"Location", rewrite.Inverse.Location},
	{"Content-Location", rewrite.Inverse.Location},
	{"Refresh", rewrite.Inverse.Refresh},
	{"Set-Cookie", rewrite.Inverse.SetCookie},
}

// mappedHeaders returns the default headers and those in more, each once.
func mappedHeaders(more []string) headerList {
	headers := slices.Clip(defaultHeaders)
	for _, name := range more {
		h := mappedHeader{http.CanonicalHeaderKey(name), rewrite.Inverse.Location}
		if h.name == "Link" {
			h.method = rewrite.Inverse.Link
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
func (l headerList) apply(header, keep http.Header, inverse func() rewrite.Inverse) {
	if !l.anyIn(header) {
		return
	}
	m := newMapper(inverse())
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
