package analysis

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file defines what goes into an analysis, and what comes out.

// Options configure an analysis. A nil *Options is the same as the zero value.
type Options struct {
	// MaxSteps bounds the work. Each route, and each rule of a long list, is allowed a hundredth of
	// MaxSteps. Beyond that, one host may take MaxSteps, and all hosts together five times as many.
	// If it is not positive it is 2,000,000, which takes a fraction of a second.
	MaxSteps int
	// Port is the port of the listener that gets the requests. With 0, they arrive on ports 80 and
	// 443 and on those of the Sites' listeners. With -1 they do too, but [Request.Port] is 0 and
	// only the URL shows the port, as dialects.Options.GuessListener expects.
	Port int

	// URLsOnly compares only the URLs that are forwarded, and not backends, settings or
	// reverse mapping. It skips requests that either side answers by itself, unless one
	// forwards what the other refuses with 400. That is a difference in "status".
	URLsOnly bool
	// Ignore, if set, is asked about each setting of a route that the route on the other
	// side lacks. It can excuse, for example, a controller's [ingress.Setting.Default].
	Ignore func(s ingress.Setting, of, other *site.Route) bool
	// SamePods maps a Service to another that selects the same pods. [Bypasses] takes the two
	// for one backend.
	SamePods map[ingress.Target]ingress.Target
	// Apart, if set, reports whether two ports of one Service, or of two with the same pods, are
	// known to lead to different ports of those pods. By default [Bypasses] takes them for one backend.
	Apart func(a, b ingress.Service) bool
	// Beside are the Sites of other addresses, such as another ingress class. [Bypasses] looks at
	// their routes too, because they can lead to the same backends.
	Beside []*site.Site
}

// A Verdict is the answer to a question about all requests.
type Verdict int8

const (
	Undecided Verdict = iota // nothing was found, but there are gaps
	Proved                   // there is nothing to find
	Refuted                  // something was found
)

// String returns undecided, proved or refuted.
func (v Verdict) String() string {
	if v < Undecided || v > Refuted {
		return "Verdict(" + strconv.Itoa(int(v)) + ")"
	}
	return [...]string{"undecided", "proved", "refuted"}[v]
}

// A Report is the result of an analysis.
type Report[T any] struct {
	Verdict Verdict
	Found   []T
	// Gaps may hide further findings, even if the verdict is Refuted.
	Gaps []Gap
	// Assumptions say which requests the verdict is about. Each is a clause in English.
	Assumptions []string
	// Examples is set by [Compare]. It has one request for each pair of routes, one of each Site,
	// that get the same request.
	Examples []Request
}

// A Gap is a part of the configuration that could not be decided.
type Gap struct {
	Host   string // a name or a wildcard; empty for all hosts, or for those that no route names
	Reason string
	Routes []*site.Route // of both sides; none if the gap concerns all routes
	// Unexplored is set if it is not even known which requests the routes get.
	Unexplored bool
}

// A Request is an example that can be sent to a Site.
type Request struct {
	Method  string // empty for GET
	URL     rewrite.URL
	Port    int         // of the listener, or 0 if it is unknown
	Headers [][2]string // names and values, without Host
}

// String returns the method, URL and headers in one line.
func (r Request) String() string {
	var text strings.Builder
	text.WriteString(headers{&r}.Method() + " " + r.URL.String())
	for _, h := range r.Headers {
		text.WriteString("  " + h[0] + ": " + h[1])
	}
	return text.String()
}

// ForSite returns r as [site.Site.Decide] and [site.Site.Explain] take it.
func (r Request) ForSite() site.Request {
	return site.Request{URL: r.URL, Header: headers{&r}, Port: r.Port}
}

func (r Request) withPath(path string) Request {
	r.URL.Path = path
	return r
}

// headers implements route.Request.
type headers struct{ r *Request }

func (h headers) Method() string { return cmp.Or(h.r.Method, "GET") }

func (h headers) Header(name string) (string, bool) {
	separator := ", "
	switch name {
	case "Host":
		return h.r.URL.Host, true
	case "Cookie":
		separator = "; "
	}
	var values []string
	for _, field := range h.r.Headers {
		if strings.EqualFold(field[0], name) {
			values = append(values, field[1])
		}
	}
	return strings.Join(values, separator), values != nil
}

const (
	assumeOrdinary = "requests have a host and a path, and are within the length limits"
	assumePorts    = "they arrive on port 80, 443 or that of a listener"
	assumeHostPort = "their Host header names no port but the one on which they arrive"
	assumeSpelling = "they do not disguise a guarded or closed path, as //admin, /admin%2Fx and the hidden dots of /x/..%2Fy may, which the proxy has to refuse"
	assumeCounted  = "they do not disguise a path that has a limit, as //login does, which the proxy has to count"
	assumeCookies  = "cookies are sent as browsers write them, and no name twice"
	assumeBrowser  = "cross-origin requests come from browsers"
	assumeOptions  = "OPTIONS requests to routes with CORS are preflights, since only one side answers the others"
	assumeLiteral  = "backends compare paths as they are written"
)
