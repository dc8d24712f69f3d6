package ingress

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
)

// This file lists what an entry does besides matching, redirecting and rewriting.

// A Setting is one thing that an entry or a backend asks of a proxy.
//
// Code that prints, compares or converts entries should go through all of their
// settings, and treat a name that it does not know as unsupported. It then stays
// correct when entries gain a field.
type Setting struct {
	Name string
	// Text describes the value. Two values with the same text have the same effect.
	Text string
	// Required marks a guard that the caller does not handle itself. A proxy or a
	// format that does not support it must close the route.
	Required bool
	// Default marks what the controller does for every such route without being asked.
	// A comparison or conversion should mention it once, not for each route.
	Default bool `json:",omitzero"`
}

// Settings returns the settings of e that are not zero, without those of its
// backends. Their names are "request headers", "response headers", "timeouts",
// "retries", "affinity", "body limit", "CORS", "reverse mapping", "directives",
// "request templates", "response templates", "fixed response", "verbatim", "forwarded
// prefix", "request buffering", "HSTS", "error pages", "compression" and "mirrors", and
// "policy" for each policy.
func (e *Entry) Settings() []Setting {
	var s settings
	for _, p := range e.Policies {
		s = append(s, Setting{Name: "policy", Text: p.String(), Required: p.Required() && !p.Handled})
	}
	s.addHeaders(e.RequestHeaders, e.ResponseHeaders)
	s.add("timeouts", describeTimeouts(e.Timeouts))
	s.add("retries", describeRetry(e.Retry))
	s.add("affinity", describeAffinity(e.Affinity))
	s.add("body limit", describeBodyLimit(e.MaxBodySize))
	if e.CORS != nil {
		text, _ := json.Marshal(e.CORS) // it has only strings and numbers
		s.add("CORS", string(text))
	}
	s.add("reverse mapping", describeEach(e.Back, func(m rewrite.Mapping) string { return fmt.Sprintf("%v %q to %q", m.Kind, m.From, m.To) }))
	s.add("directives", describeEach(e.ExtraDirectives, strconv.Quote))
	s.add("request templates", describeEach(e.RequestTemplates, HeaderTemplate.String))
	s.add("response templates", describeEach(e.ResponseTemplates, HeaderTemplate.String))
	s.add("fixed response", e.Response.String())
	s.add("verbatim", describeVerbatim(e.Verbatim))
	if e.SendPrefix {
		s.add("forwarded prefix", "sent in X-Forwarded-Prefix")
	}
	if e.BufferRequest {
		s.add("request buffering", "on")
	}
	s.add("HSTS", e.HSTS)
	s.add("error pages", describeEach(e.ErrorPages, ErrorPage.describe))
	s.add("compression", describeEach(e.Compression, Compression.describe))
	s.add("mirrors", describeEach(e.Mirrors, Mirror.describe))
	return s.mark(e.Defaults)
}

// Settings returns the settings of b that differ from plain HTTP/1.1. Their names are
// "request headers", "response headers", "upstream TLS", "protocol", "balancing" and
// "fallback".
func (b *Backend) Settings() []Setting {
	var s settings
	s.addHeaders(b.RequestHeaders, b.ResponseHeaders)
	var tls phrases
	tls.addIf(b.Scheme == "https", "on")
	tls.addIf(b.CASecret != "", "CA in Secret "+b.CASecret)
	tls.addIf(b.SNI != "", "server name "+b.SNI)
	tls.addIf(b.Verify != nil, b.Verify.String())
	tls.addIf(b.SkipVerify, "not verified")
	s.add("upstream TLS", strings.Join(tls, ", "))
	if b.Protocol == HTTP2 || b.Protocol == GRPC {
		s.add("protocol", "HTTP/2")
	}
	s.add("balancing", describeBalance(b.Balance))
	if b.Fallback != nil {
		s.add("fallback", "without endpoints, to "+b.Fallback.describe())
	}
	return s.mark(b.Defaults)
}

type settings []Setting

func (s settings) mark(defaults []string) []Setting {
	for i := range s {
		s[i].Default = !s[i].Required && slices.Contains(defaults, s[i].Name)
	}
	return s
}

func (s *settings) add(name, text string) {
	if text != "" {
		*s = append(*s, Setting{Name: name, Text: text})
	}
}

func (s *settings) addHeaders(request, response []HeaderOp) {
	describe := func(h HeaderOp) string { return h.Op.String() + " " + h.Name + " " + strconv.Quote(h.Value) }
	s.add("request headers", describeEach(request, describe))
	s.add("response headers", describeEach(response, describe))
}

func describeEach[T any](list []T, describe func(T) string) string {
	texts := make([]string, len(list))
	for i, item := range list {
		texts[i] = describe(item)
	}
	return strings.Join(texts, ", ")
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
	p.addIf(d == NoTimeout, name+" unlimited")
}

// describeTimeouts lists the timeouts that are set.
func describeTimeouts(t Timeouts) string {
	if t == (Timeouts{}) {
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

// describeRetry returns the same text for policies that mean the same, and "" for nil.
func describeRetry(r *Retry) string {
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

// describeAffinity returns the cookie with its attributes, and "" for nil.
func describeAffinity(a *Affinity) string {
	if a == nil {
		return ""
	}
	p := phrases{"cookie " + cmp.Or(a.Cookie, "named by the proxy")}
	p.addIf(a.Path != "", "Path="+a.Path)
	p.addIf(a.Domain != "", "Domain="+a.Domain)
	p.addIf(a.MaxAge > 0, fmt.Sprintf("Max-Age=%.0f", a.MaxAge.Seconds()))
	p.addDuration("Expires in", a.Expires)
	p.addIf(a.Secure, "Secure")
	p.addIf(a.SecureOverTLS && !a.Secure, "Secure over https")
	p.addIf(a.HTTPOnly, "HttpOnly")
	p.addIf(a.SameSite != "", "SameSite="+a.SameSite)
	return strings.Join(p, "; ")
}

// describeBodyLimit describes an entry's MaxBodySize, and returns "" if it is unset.
func describeBodyLimit(size int64) string {
	switch {
	case size == 0:
		return ""
	case size < 0:
		return "unlimited"
	}
	return fmt.Sprintf("at most %d bytes", size)
}

func describeVerbatim(v Verbatim) string {
	var p phrases
	p.addIf(v.Location, "Location")
	p.addIf(v.CookiePath, "cookie path")
	p.addIf(v.CookieDomain, "cookie domain")
	return strings.Join(p, ", ")
}

func describeBalance(b *Balance) string {
	if b == nil {
		return ""
	}
	var p phrases
	p.addIf(b.Key != "", "hash of "+strconv.Quote(b.Key))
	p.addIf(b.Key != "" && b.Subset > 1, fmt.Sprint("subsets of ", b.Subset))
	p.addIf(b.LeastRequest, "fewest requests")
	return strings.Join(p, ", ")
}
