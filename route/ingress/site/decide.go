package site

// This file takes a request as far as the choice of a backend.

import (
	"errors"
	"iter"
	"net/netip"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/split"
)

const (
	statusBadRequest    = 400
	statusNotFound      = 404
	statusInternalError = 500
)

var errFixed = errors.New("site: the route has a fixed response")

// A Request is the part of an HTTP request on which a decision depends.
type Request struct {
	URL    rewrite.URL   // as the client sent it; Decide cleans it
	Header route.Request // the method and headers; may be nil
	Port   int           // of the listener, or 0 if it is unknown
}

func (r *Request) method() string {
	if r.Header == nil {
		return ""
	}
	return r.Header.Method()
}

// port returns the port that selects a listener. The one in the Host header would
// let a client reach a listener that it has not connected to.
func (r *Request) port() int {
	switch {
	case r.Port != 0:
		return r.Port
	case r.URL.Scheme == "https":
		return 443
	}
	return 80
}

// CORS returns what a CORS policy looks at.
func (r Request) CORS() ingress.CORSRequest {
	c := ingress.CORSRequest{Method: r.method()}
	if r.Header != nil {
		c.Origin, _ = r.Header.Header("Origin")
		c.RequestMethod, _ = r.Header.Header("Access-Control-Request-Method")
		c.RequestHeaders, _ = r.Header.Header("Access-Control-Request-Headers")
	}
	return c
}

// A Decision says what to do with one request. It is valid until it is passed to
// [Site.Decide] again or the Scratch is reused.
type Decision struct {
	// Route is the route that matched, or nil.
	Route *Route
	// Status is 0 if the request is to be forwarded. Otherwise it is the status to
	// answer with: that of a refusal if Err is set, of a redirect if Location is
	// set, or else of a CORS preflight.
	Status int
	// Err is [route.ErrNoRoute] for 404, matches [rewrite.ErrRefused] for 400, and is that of
	// [Site.Err] for 500. It is also set for a fixed response of any status; see [Decision.Response].
	Err error
	// Location is the target of a redirect.
	Location string
	// Client is the request's URL after cleaning, or zero if cleaning refused it.
	Client rewrite.URL
	// Rewritten is the URL after the route's rules and before a backend's. It is zero
	// if the request is answered before the AfterLocation rules run.
	Rewritten rewrite.URL
	// ResponseHeaders are the route's header changes, with the CORS headers for this
	// request. They apply to every response of the route, including redirects and
	// errors, because browsers need CORS headers on those too and a host that only
	// redirects still needs HSTS. The caller must not modify them.
	ResponseHeaders []ingress.HeaderOp
	// RequestHeaders are the route's changes to the request, and must not be modified
	// either. Both lists end with the route's expanded templates.
	RequestHeaders []ingress.HeaderOp

	site    *Site              // that has decided
	port    int                // of the Request
	located rewrite.URL        // after the BeforeLocation rules
	result  rewrite.Result     // from Client to Rewritten
	picker  *split.Picker      // nil unless the route has several backends
	buffer  []ingress.HeaderOp // reused for CORS; never aliases an entry's headers

	otherLimits []Limit
}

// Located returns the URL by which the route was found, after the BeforeLocation rules.
func (d *Decision) Located() rewrite.URL { return d.located }

// Response returns the fixed response to answer with, or nil. It must not be modified.
func (d *Decision) Response() *ingress.Response {
	if d.Err != errFixed {
		return nil
	}
	return d.Route.Entry.Response
}

// Decide overwrites d with the decision for r, reusing its memory. New strings come
// from scratch, or from the heap if that is nil.
//
// It cleans the URL and finds the route, running the BeforeLocation rules. It then
// tries the route's redirect, its answer to a CORS preflight and its fixed response,
// and otherwise runs the AfterLocation rules. It does not pick a backend, so a request
// that the caller rejects afterwards takes no turn of a split.
//
// If /admin is guarded or closed, then spellings such as //admin, /admin%2Fx and
// /admin;x are refused rather than given to a broader route, because many backends
// would take them for it. So is /%40corp for /@corp, and the method "delete" if only DELETE is
// guarded. /Admin and //x/admin are refused if the broader route leads to the guarded Service.
// Checking such a request allocates. These spellings are refused too:
//
//   - /admin%0A, because the $ of a regular expression may match before a final newline.
//   - /admin./x, /%20admin, /adm%09in and /admin%00, because some servers drop such dots, spaces and controls.
//     So an open /Inc. below a guarded / of the same Service is refused, unless /Inc is open too.
//   - /jobs/7%3Acancel and /jobs/..:cancel, if the template /jobs/{name}:cancel is guarded.
//   - /?debug&debug=1, if debug=1 is guarded, because a backend may skip a parameter without a value.
//
// An unusual spelling of an open path, such as //cart, is refused only in these cases:
//
//   - The plain spelling would be refused, because it is too long for a regular expression.
//   - It has several kilobytes, and may match a guarded or limited template or expression in another letter case.
//   - It would reach a Service that has a guarded path, while the plain spelling goes to another
//     backend. An escaped slash in a parameter is usually exempt.
//   - The plain spelling has no route or a fixed response under this host, and another host guards it for
//     the same backend. So /pub/x%2Fk does not pass through /pub/{a} if another host guards /pub/{a}/k.
//
// If the Site's Input keeps dot-segments, a path with "..", plain or hidden as in /img/..%2Fadmin, is
// still refused if the backend has a closed route, or a guard that the request's route lacks, or if the
// host has a fixed response of 400 or more. So is every request for a route whose own rules spell out
// a hidden dot-segment. A closed route that names no backend is assumed to lead to every Service of its
// namespace, or to every backend of an entry file. With that Input, /./admin is a spelling of /admin.
//
// Decide does not apply the route's policies. A route with a guard is closed unless the
// caller has given it an enforcer or handles it, and then the caller must apply it. The same
// holds for [Decision.OtherLimits].
func (s *Site) Decide(d *Decision, r Request, scratch *rewrite.Scratch) {
	s.decide(netip.Addr{}, d, &r, scratch)
}

// DecideFor is like [Site.Decide], but also takes the client's address for header
// templates. Without a valid one, $remote_addr is "unknown".
func (s *Site) DecideFor(client netip.Addr, d *Decision, r Request, scratch *rewrite.Scratch) {
	s.decide(client, d, &r, scratch)
}

func (s *Site) decide(client netip.Addr, d *Decision, r *Request, scratch *rewrite.Scratch) {
	buffer := d.buffer
	*d = Decision{} // a literal with the buffer would be built aside and copied
	d.buffer, d.site, d.port = buffer, s, r.Port
	err := s.Err()
	if err == nil {
		err = s.locate(d, r, scratch)
	}
	if err == nil {
		err = d.apply(r, scratch)
		if d.Route.templates != nil {
			d.expand(r, client)
		}
	} else if d.Client.Path == "" && errors.Is(err, route.ErrNoRoute) {
		// No table was asked, so the URL has yet to be validated.
		err = new(Site).lookup(d, r, scratch)
	}
	switch refusal, isRefused := errors.AsType[*ingress.LostGuardError](err); {
	case err == nil:
	case isRefused:
		d.Status, d.Err = statusInternalError, refusal
	case errors.Is(err, route.ErrNoRoute):
		d.Status, d.Err = statusNotFound, err
	default:
		d.Status, d.Err = statusBadRequest, err
	}
}

// locate finds the route, and sees to it that no protected one and no limit is bypassed.
func (s *Site) locate(d *Decision, r *Request, scratch *rewrite.Scratch) error {
	from, err := s.find(d, r, scratch)
	if err == nil && s.protected.exists() {
		err = s.protect(d, r, from, scratch)
	}
	if err == nil && s.limited != nil && d.Route.forwards {
		err = s.findOtherLimits(d, r)
	}
	if err != nil {
		d.Route = nil
	}
	return err
}

// find looks for the route in s or its parts, and returns the Site whose table has it.
// It walks them as eachTable does, without the cost of a callback.
func (s *Site) find(d *Decision, r *Request, scratch *rewrite.Scratch) (*Site, error) {
	switch {
	case s == nil:
	case s.table != nil:
		return s, s.lookup(d, r, scratch)
	case s.choose != nil:
		if i := s.choose(*r); 0 <= i && i < len(s.parts) {
			return s.parts[i].find(d, r, scratch)
		}
	default:
		missed := route.ErrNoRoute
		for _, part := range s.parts {
			from, err := part.find(d, r, scratch)
			if err == nil || !errors.Is(err, route.ErrNoRoute) {
				return from, err
			}
			if _, isRefused := err.(yieldingRefusal); isRefused {
				missed = err
			}
		}
		return nil, missed
	}
	return nil, route.ErrNoRoute
}

// Parts iterates over the Sites made by [New] that s can ask about a request, in order.
// Their tables explain the choice of a route.
func (s *Site) Parts(r Request) iter.Seq[*Site] {
	return func(yield func(*Site) bool) { s.eachTable(&r, yield) }
}

// eachTable calls yield as Parts does, and reports whether it was not stopped.
func (s *Site) eachTable(r *Request, yield func(*Site) bool) bool {
	switch {
	case s == nil:
	case s.table != nil:
		return yield(s)
	case s.choose != nil:
		if i := s.choose(*r); 0 <= i && i < len(s.parts) {
			return s.parts[i].eachTable(r, yield)
		}
	default:
		for _, part := range s.parts {
			if !part.eachTable(r, yield) {
				return false
			}
		}
	}
	return true
}

// lookup cleans the URL and looks for the route in the table of s.
func (s *Site) lookup(d *Decision, r *Request, scratch *rewrite.Scratch) (err error) {
	d.Client = r.URL
	if err := s.input.Clean(&d.Client, scratch); err != nil {
		d.Client = rewrite.URL{}
		return err
	}
	d.located = d.Client
	d.Route, d.result, err = s.table.Route(&d.located, r.Header, (*Route).program, scratch)
	if s.refusal != nil { // s is a part of a Site that is not refused itself
		return s.refuse(d, err)
	}
	if err == nil && len(d.Route.Entry.Backends) > 1 {
		d.picker = s.splits[d.Route.split].picker
	}
	return err
}

// apply applies the route's CORS policy, redirect, fixed response and rules.
func (d *Decision) apply(r *Request, scratch *rewrite.Scratch) error {
	e, c := d.Route.Entry, d.Route.Compiled
	d.RequestHeaders, d.ResponseHeaders = e.RequestHeaders, e.ResponseHeaders
	if c.CORS != nil {
		d.buffer, d.Status = c.CORS.Respond(d.buffer[:0], r.CORS())
		d.ResponseHeaders = d.buffer
	}
	if c.Redirect != nil && (d.Status == 0 || !e.CORS.BeforeRedirect) {
		status, location, err := c.Redirect.Answer(ingress.RedirectRequest{URL: d.Client, Method: r.method(), ListenerPort: r.Port})
		if status != 0 || err != nil {
			d.Status, d.Location = status, location
			if c.CORS != nil && e.CORS.SkipRedirect {
				d.ResponseHeaders = e.ResponseHeaders
			}
			return err
		}
	}
	if d.Status == 0 && e.Response != nil {
		d.Status, d.Err = e.Response.Status, errFixed
	}
	if d.Status != 0 {
		return nil
	}
	d.Rewritten = d.located
	after, err := c.Program.Apply(rewrite.AfterLocation, &d.Rewritten, scratch)
	d.result = d.result.Then(after)
	return err
}
