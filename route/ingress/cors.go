package ingress

// This file describes cross-origin resource sharing.

import (
	"slices"
	"strconv"
	"strings"
)

// A CORS is a policy for cross-origin requests. [Build] compiles it into a
// [CORSResponder].
type CORS struct {
	// AllowOrigins lists origins such as https://shop.example:8443, or "*" for all.
	// A host may be "*", or begin with "*." to match one or more labels.
	AllowOrigins []string `json:"allow_origins,omitempty"`
	// SingleLabel makes "*." match exactly one label.
	SingleLabel bool `json:"single_label,omitempty"`
	// AllowOriginPatterns lists regular expressions for further origins. They are
	// not implicitly anchored.
	AllowOriginPatterns []string `json:"allow_origin_patterns,omitempty"`

	// These are the values of the Access-Control headers of the same names:
	// comma-separated lists, or "*". An empty one is not sent.
	AllowMethods  string `json:"allow_methods,omitempty"`
	AllowHeaders  string `json:"allow_headers,omitempty"`
	ExposeHeaders string `json:"expose_headers,omitempty"`
	// AllowCredentials lets scripts send cookies and read the response.
	AllowCredentials bool `json:"allow_credentials,omitempty"`
	// MaxAge is how many seconds a browser may cache a preflight. If it is 0 the
	// header is not sent, and -1 is sent as 0.
	MaxAge int `json:"max_age,omitempty"`
	// Reflect answers a "*" in AllowOrigins, AllowMethods or AllowHeaders with the
	// request's own value. Otherwise the "*" is sent, which browsers do not accept
	// for requests with credentials.
	Reflect bool `json:"reflect,omitempty"`

	// PreflightStatus, 200 or 204, is the proxy's answer to a preflight. If it is 0,
	// preflights are forwarded and the headers are added to the response.
	PreflightStatus int `json:"preflight_status,omitempty"`
	// ForwardDenied forwards preflights from origins that are not allowed. Otherwise
	// they get PreflightStatus without Access-Control headers.
	ForwardDenied bool `json:"forward_denied,omitempty"`
	// AnyOptions treats every OPTIONS request as a preflight, and sends the same
	// headers for all methods, as nginx and HAProxy controllers do.
	AnyOptions bool `json:"any_options,omitempty"`
	// BeforeRedirect answers a preflight even if the entry would redirect it. Browsers
	// do not follow the redirect of a preflight.
	BeforeRedirect bool `json:"before_redirect,omitempty"`
	// SkipRedirect sends the entry's redirects with its ResponseHeaders alone.
	SkipRedirect bool `json:"skip_redirect,omitempty"`
}

const (
	allowOrigin      = "Access-Control-Allow-Origin"
	allowCredentials = "Access-Control-Allow-Credentials"
	allowMethods     = "Access-Control-Allow-Methods"
	allowHeaders     = "Access-Control-Allow-Headers"
	exposeHeaders    = "Access-Control-Expose-Headers"
	maxAge           = "Access-Control-Max-Age"
)

var varyOrigin = HeaderOp{Op: AddHeader, Name: "Vary", Value: "Origin"}

// Fallback returns fixed headers that stand in for c in a proxy that applies only
// [Entry.ResponseHeaders]. They grant access only if c has a single origin or "*".
// It returns nil if c is nil.
func (c *CORS) Fallback() []HeaderOp {
	if c == nil {
		return nil
	}
	var ops []HeaderOp
	switch {
	case slices.Contains(c.AllowOrigins, "*"):
		ops = []HeaderOp{{Name: allowOrigin, Value: "*"}}
	case len(c.AllowOrigins) == 1 && !strings.Contains(c.AllowOrigins[0], "*"):
		ops = []HeaderOp{{Name: allowOrigin, Value: c.AllowOrigins[0]}, varyOrigin}
	default:
		return []HeaderOp{varyOrigin}
	}
	return append(ops, c.grants()...)
}

// Cut returns the operations before and after c's [CORS.Fallback] in ops. If ops
// does not contain it, or c is nil, Cut returns ops and nil.
func (c *CORS) Cut(ops []HeaderOp) (before, after []HeaderOp) {
	return cutHeaders(ops, c.Fallback())
}

func cutHeaders(ops, fallback []HeaderOp) (before, after []HeaderOp) {
	for i, n := 0, len(fallback); n > 0 && i+n <= len(ops); i++ {
		if slices.Equal(ops[i:i+n], fallback) {
			return ops[:i:i], ops[i+n:]
		}
	}
	return ops, nil
}

// grants returns the headers that accompany Access-Control-Allow-Origin.
func (c *CORS) grants() (ops []HeaderOp) {
	set := func(name, value string) {
		if value != "" {
			ops = append(ops, HeaderOp{Name: name, Value: value})
		}
	}
	if c.AllowCredentials {
		set(allowCredentials, "true")
	}
	set(allowMethods, c.AllowMethods)
	set(allowHeaders, c.AllowHeaders)
	set(exposeHeaders, c.ExposeHeaders)
	if c.MaxAge != 0 {
		set(maxAge, strconv.Itoa(max(c.MaxAge, 0)))
	}
	return ops
}
