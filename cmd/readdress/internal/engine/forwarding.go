package engine

// This file describes CORS, timeouts, retries, affinity and body limits.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

// CORS says what a route's CORS policy makes of the request.
type CORS struct {
	Origin    string `json:"origin,omitempty"`
	Allowed   bool   `json:"allowed"`             // the response lets that origin read it
	Preflight bool   `json:"preflight,omitempty"` // the proxy answers the request itself
	// AllowOrigins has the policy's origins, and its patterns with "~" in front.
	AllowOrigins []string `json:"allow_origins,omitempty"`
}

func (r *Request) cors() ingress.CORSRequest {
	get := func(name string) string {
		var values []string
		for _, h := range r.Headers {
			if strings.EqualFold(h.Name, name) {
				values = append(values, h.Value)
			}
		}
		return strings.Join(values, ", ")
	}
	return ingress.CORSRequest{
		Method: r.method(), Origin: get("Origin"),
		RequestMethod: get("Access-Control-Request-Method"), RequestHeaders: get("Access-Control-Request-Headers"),
	}
}

// ResponseHeader returns the value that the route gives a header of the response.
func (a *Answer) ResponseHeader(name string) string {
	for _, h := range slices.Backward(a.ResponseHeaders) {
		if strings.EqualFold(h.Name, name) {
			return h.Value
		}
	}
	return ""
}

// AllowsOrigin reports whether the route's headers admit the request's Origin.
func (a *Answer) AllowsOrigin() bool {
	allowed := a.ResponseHeader("Access-Control-Allow-Origin")
	return a.CORS.Origin != "" && (allowed == "*" || allowed == a.CORS.Origin)
}

// explainForwarding adds what applies to a request that is not redirected.
func (x *Explanation) explainForwarding(a *Answer) {
	e := a.Site.Entry
	if e.CORS != nil {
		x.CORS = &CORS{a.CORS.Origin, a.AllowsOrigin(), a.Preflight, slices.Clone(e.CORS.AllowOrigins)}
		for _, pattern := range e.CORS.AllowOriginPatterns {
			x.CORS.AllowOrigins = append(x.CORS.AllowOrigins, "~"+pattern)
		}
	}
	if !a.Preflight {
		x.RequestHeaders, x.Timeouts, x.Retry, x.Affinity = headerOps(e.RequestHeaders), e.Timeouts, e.Retry, e.Affinity
		x.MaxBodySize = e.MaxBodySize
	}
}

// A Setting is one of a route's policies, in words.
type Setting struct{ Name, Text string }

// Settings describes the timeouts, retries, affinity, body limit and CORS that x has.
func (x *Explanation) Settings() []Setting {
	return slices.DeleteFunc([]Setting{
		{"timeouts", DescribeTimeouts(x.Timeouts)},
		{"retry", DescribeRetry(x.Retry)},
		{"affinity", DescribeAffinity(x.Affinity)},
		{"body", DescribeBodyLimit(x.MaxBodySize)},
		{"cors", describeCORS(x.CORS)},
	}, func(s Setting) bool { return s.Text == "" })
}

// phrases collects the parts of a description.
type phrases []string

func (p *phrases) addIf(ok bool, text string) {
	if ok {
		*p = append(*p, text)
	}
}

func (p *phrases) addDuration(name string, d time.Duration) {
	p.addIf(d > 0, name+" "+d.String())
	p.addIf(d == ingress.NoTimeout, name+" unlimited")
}

// DescribeTimeouts lists the timeouts that are set.
func DescribeTimeouts(t ingress.Timeouts) string {
	if t == (ingress.Timeouts{}) {
		return ""
	}
	var p phrases
	p.addDuration("request", t.Request)
	p.addDuration("attempt", t.Attempt)
	p.addDuration("connect", t.Connect)
	p.addDuration("read", t.Read)
	p.addDuration("write", t.Write)
	return strings.Join(p, ", ")
}

// DescribeRetry returns the same text for policies that mean the same, and "" for nil.
func DescribeRetry(r *ingress.Retry) string {
	if r == nil {
		return ""
	}
	if r.Attempts == 1 {
		return "never"
	}
	on := phrases{"connect failure"}
	on.addIf(r.OnReset, "reset")
	on.addIf(r.OnTimeout, "timeout")
	for rest := slices.Compact(slices.Sorted(slices.Values(r.OnStatus))); len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n] == rest[0]+n {
			n++
		}
		on.addIf(n == 1, strconv.Itoa(rest[0]))
		on.addIf(n > 1, fmt.Sprintf("%d-%d", rest[0], rest[n-1]))
		rest = rest[n:]
	}
	p := phrases{"on " + strings.Join(on, ", ")}
	p.addIf(r.Attempts > 0, fmt.Sprintf("up to %d attempts", r.Attempts))
	p.addIf(r.NonIdempotent, "any method")
	p.addDuration("backoff", r.Backoff)
	p.addDuration("within", r.Within)
	return strings.Join(p, "; ")
}

// DescribeAffinity returns the cookie with its attributes, and "" for nil.
func DescribeAffinity(a *ingress.Affinity) string {
	if a == nil {
		return ""
	}
	p := phrases{"cookie " + cmp.Or(a.Cookie, "named by the proxy")}
	p.addIf(a.Path != "", "Path="+a.Path)
	p.addIf(a.Domain != "", "Domain="+a.Domain)
	p.addIf(a.MaxAge > 0, fmt.Sprintf("Max-Age=%.0f", a.MaxAge.Seconds()))
	p.addIf(a.Secure, "Secure")
	p.addIf(a.HTTPOnly, "HttpOnly")
	p.addIf(a.SameSite != "", "SameSite="+a.SameSite)
	return strings.Join(p, "; ")
}

// DescribeBodyLimit describes an entry's MaxBodySize, and returns "" if it is unset.
func DescribeBodyLimit(size int64) string {
	switch {
	case size == 0:
		return ""
	case size < 0:
		return "unlimited"
	}
	return fmt.Sprintf("at most %d bytes", size)
}

func describeCORS(c *CORS) string {
	if c == nil {
		return ""
	}
	var p phrases
	p.addIf(c.Origin == "", "the request has no Origin")
	p.addIf(c.Allowed, c.Origin+" is allowed")
	p.addIf(!c.Allowed && c.Origin != "", c.Origin+" is not allowed")
	p.addIf(!c.Allowed, "the route allows "+cmp.Or(strings.Join(c.AllowOrigins, ", "), "no origin"))
	p.addIf(c.Preflight, "the proxy answers this preflight")
	return strings.Join(p, "; ")
}
