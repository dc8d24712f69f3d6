package ingress

// This file validates a CORS policy and applies it to requests.

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/token"
)

// A CORSRequest is the part of a request on which CORS depends.
type CORSRequest struct {
	Method         string
	Origin         string // the Origin header
	RequestMethod  string // the Access-Control-Request-Method header
	RequestHeaders string // the Access-Control-Request-Headers header
}

// IsPreflight reports whether r is a preflight as browsers send it.
func (r CORSRequest) IsPreflight() bool {
	return r.Method == "OPTIONS" && r.Origin != "" && r.RequestMethod != ""
}

// A CORSResponder applies the CORS policy of an entry. It is made by [Build], and
// is immutable and safe for concurrent use.
type CORSResponder struct {
	policy        *corsPolicy
	before, after []HeaderOp // the entry's other ResponseHeaders
}

// A corsPolicy is a compiled CORS, which the entries of one object share.
type corsPolicy struct {
	CORS
	anyOrigin bool
	patterns  []*regexp.Regexp
	granted   []HeaderOp
	fallback  []HeaderOp
}

// Respond appends to dst the operations to apply to the response to r. They take
// the place of the entry's ResponseHeaders, and include those that are not its
// [CORS.Fallback]. If status is not 0, r is a preflight: do not forward it, but
// answer with that status, those headers and no body. Unlike some controllers, it always
// adds Vary: Origin if the headers depend on the origin. It replaces the fallback in
// place, so that a later header change overrides either.
//
// The entry's redirect takes precedence over status, unless BeforeRedirect is set.
// Respond does not allocate if dst has room. A nil or zero CORSResponder returns dst
// and 0; ResponseHeaders then apply as they are.
func (c *CORSResponder) Respond(dst []HeaderOp, r CORSRequest) (ops []HeaderOp, status int) {
	if c == nil || c.policy == nil {
		return dst, 0
	}
	p := c.policy
	preflight := r.IsPreflight() || p.AnyOptions && r.Method == "OPTIONS"
	allowed := true
	ops = append(dst, c.before...)
	switch {
	case p.anyOrigin && !p.Reflect:
		ops = append(ops, HeaderOp{Name: allowOrigin, Value: "*"})
	case p.allows(r.Origin):
		ops = append(ops, HeaderOp{Name: allowOrigin, Value: r.Origin}, varyOrigin)
	default:
		// Without Vary, a cache would give this response to an allowed origin too.
		ops, allowed = append(ops, varyOrigin), false
	}
	if allowed {
		ops = p.appendGranted(ops, r, preflight)
	}
	if preflight && (allowed || !p.ForwardDenied) {
		status = p.PreflightStatus
	}
	return append(ops, c.after...), status
}

func (p *corsPolicy) appendGranted(ops []HeaderOp, r CORSRequest, preflight bool) []HeaderOp {
	for _, h := range p.granted {
		switch {
		case h.Name == allowCredentials, h.Name == exposeHeaders:
		case !preflight && !p.AnyOptions:
			continue
		case h.Value == "*" && p.Reflect:
			h.Value = r.RequestHeaders
			if h.Name == allowMethods {
				h.Value = r.RequestMethod
			}
			if h.Value == "" || !isNameList(h.Value) {
				continue
			}
		}
		ops = append(ops, h)
	}
	return ops
}

// maxOrigin is well above the length of a scheme, a DNS name and a port. It bounds
// the time that a client can make the patterns take.
const maxOrigin = 512

func (p *corsPolicy) allows(origin string) bool {
	if origin == "" || len(origin) > maxOrigin || strings.ContainsFunc(origin, isOutsideOrigin) {
		return false
	}
	return p.anyOrigin ||
		slices.ContainsFunc(p.AllowOrigins, func(allowed string) bool { return p.matches(allowed, origin) }) ||
		slices.ContainsFunc(p.patterns, func(re *regexp.Regexp) bool { return re.MatchString(origin) })
}

func isOutsideOrigin(r rune) bool { return !isNameRune(r) && !strings.ContainsRune(":+[]", r) }

// matches compares an origin with one of AllowOrigins.
func (p *corsPolicy) matches(allowed, origin string) bool {
	before, after, wild := strings.Cut(allowed, "*")
	if !wild {
		return strings.EqualFold(allowed, origin)
	}
	end := len(origin) - len(after)
	if end <= len(before) || !strings.EqualFold(origin[:len(before)], before) || !strings.EqualFold(origin[end:], after) {
		return false
	}
	labels := origin[len(before):end]
	return !strings.ContainsAny(labels, "/:+[]") && !(p.SingleLabel && strings.Contains(labels, "."))
}

// trimDefaultPort returns an origin as browsers send it.
func trimDefaultPort(origin string) string {
	switch scheme, _, _ := strings.Cut(origin, ":"); scheme {
	case "http":
		return strings.TrimSuffix(origin, ":80")
	case "https":
		return strings.TrimSuffix(origin, ":443")
	}
	return origin
}

// Validate reports why [Build] would reject c. A rewriter can use it to leave out
// a bad policy instead of having the route answer 500. A nil c is valid.
func (c *CORS) Validate() error {
	if c == nil {
		return nil
	}
	var errs []error
	for _, origin := range c.AllowOrigins {
		if !isOrigin(origin) {
			errs = append(errs, fmt.Errorf("%.64q is not a valid origin: write scheme://host[:port] without a path, or *", origin))
		}
	}
	for _, pattern := range c.AllowOriginPatterns {
		if _, err := regex.Parse(pattern); err != nil {
			errs = append(errs, fmt.Errorf("%.64q is not a valid origin pattern: %w", pattern, err))
		}
	}
	for _, list := range []string{c.AllowMethods, c.AllowHeaders, c.ExposeHeaders} {
		if !isNameList(list) {
			errs = append(errs, fmt.Errorf("%.64q is not a valid list of methods or headers: write names and commas", list))
		}
	}
	if c.MaxAge < -1 {
		errs = append(errs, fmt.Errorf("max_age is %d: write a number of seconds, or -1 to prevent caching", c.MaxAge))
	}
	if s := c.PreflightStatus; s != 0 && s != 200 && s != 204 {
		errs = append(errs, fmt.Errorf("preflight_status is %d: write 200 or 204, or 0 to forward preflights", s))
	}
	return errors.Join(errs...)
}

func isOrigin(s string) bool {
	scheme, host, _ := strings.Cut(s, "://")
	if rest, wild := strings.CutPrefix(host, "*"); wild && (rest == "" || rest[0] == '.' || rest[0] == ':') {
		host = "x" + rest
	}
	return s == "*" || s == "null" ||
		token.Is(scheme) && host != "" && !strings.ContainsFunc(scheme+host, isOutsideOrigin) && hostname.Check(strings.ToLower(host))
}

// isNameList reports whether s has only tokens, commas and spaces.
func isNameList(s string) bool {
	for i := token.Bad(s); i >= 0; i = token.Bad(s) {
		if s[i] != ',' && s[i] != ' ' {
			return false
		}
		s = s[i+1:]
	}
	return true
}

// compile returns the policy of a valid c, which shares no memory with it.
func (c *CORS) compile() (*corsPolicy, error) {
	p := &corsPolicy{CORS: *c, anyOrigin: slices.Contains(c.AllowOrigins, "*"), granted: c.grants(), fallback: c.Fallback()}
	p.AllowOrigins, p.AllowOriginPatterns = slices.Clone(c.AllowOrigins), nil
	for i, origin := range p.AllowOrigins {
		p.AllowOrigins[i] = trimDefaultPort(strings.ToLower(origin))
	}
	for _, pattern := range c.AllowOriginPatterns {
		re, err := regexp.Compile(pattern)
		if err != nil {
			return nil, err
		}
		p.patterns = append(p.patterns, re)
	}
	return p, nil
}

// cors compiles the policy of e, unless an earlier entry had the same one.
func (c *compiler) cors(e *Entry) *CORSResponder {
	if e.CORS == nil {
		return nil
	}
	p, known := c.policies[e.CORS]
	if !known {
		err := e.CORS.Validate()
		if err == nil && !c.dry {
			p, err = e.CORS.compile()
		}
		if err != nil {
			c.check("cors", err)
			return nil
		}
		if c.policies == nil {
			c.policies = make(map[*CORS]*corsPolicy)
		}
		c.policies[e.CORS] = p
	}
	if c.dry {
		return nil
	}
	before, after := cutHeaders(slices.Clone(e.ResponseHeaders), p.fallback)
	return &CORSResponder{p, before, after}
}
