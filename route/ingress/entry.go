package ingress

// This file defines entries, which all dialects translate into.

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/policy"
)

// An Entry describes one route, independently of any dialect. It is plain data,
// which [Build] compiles.
//
// A matching request is redirected if Redirect applies to it. Otherwise it gets the
// fixed Response, or is rewritten and forwarded to one of the Backends. If none has a
// positive weight, respond with 500.
type Entry struct {
	// The tags give the fields no names, because encoders that do not call MarshalJSON would
	// obey those. The keys of a file are in entryJSON.

	Source  Source           `json:",case:ignore"`
	Pattern route.Pattern    `json:",case:ignore"`
	When    route.Conditions `json:",case:ignore"`
	// Backends share the requests in proportion to their weights.
	Backends []Backend `json:",case:ignore"`
	Redirect *Redirect `json:",case:ignore"` // optional
	// Rules run at BeforeLocation and AfterLocation, on the client's URL.
	Rules []rewrite.Rule `json:",case:ignore"`
	// RequestHeaders and ResponseHeaders are applied in order. To change Host, use
	// a rule instead.
	RequestHeaders, ResponseHeaders []HeaderOp `json:",case:ignore"`
	// MaxBodySize limits the request body, in bytes; respond with 413 above it. It
	// is 0 if unset and -1 if unlimited.
	MaxBodySize int64 `json:",case:ignore"`
	// Back holds explicit reverse mappings for Location and Set-Cookie.
	Back []rewrite.Mapping `json:",case:ignore"`
	// ExtraDirectives are for a proxy of your own, and are passed on without being
	// interpreted. No dialect in this module produces them.
	ExtraDirectives []string `json:",case:ignore"`

	// Timeouts, Retry and Affinity apply to all Backends. Where they are zero, the
	// proxy's defaults apply.
	Timeouts Timeouts  `json:",case:ignore"`
	Retry    *Retry    `json:",case:ignore"`
	Affinity *Affinity `json:",case:ignore"`
	// CORS is optional. ResponseHeaders may contain its [CORS.Fallback], for
	// proxies that do not apply it.
	CORS *CORS `json:",case:ignore"`

	// Policies say who may use the route, and how often. They apply to the requests
	// that would be forwarded. [Build] closes an entry with a guard that is neither
	// handled nor has an enforcer.
	Policies policy.List `json:",case:ignore"`
	// Closed, unless it is empty, is the code of the problem for which the route
	// answers 500. Its backends are then invalid. See [Entry.Close].
	Closed Code `json:",case:ignore"`

	// Response is optional, and takes the place of the 500 of a route without valid
	// backends. Set it with [Entry.Respond].
	Response *Response `json:",case:ignore"`
	// RequestTemplates and ResponseTemplates add headers after RequestHeaders and
	// ResponseHeaders have been applied. Each may have up to 64 elements.
	RequestTemplates, ResponseTemplates []HeaderTemplate `json:",case:ignore"`

	// Verbatim turns off the reverse mapping that is derived from the rules. The
	// mappings in Back still apply.
	Verbatim Verbatim `json:",case:ignore"`
	// SendPrefix tells the backend in X-Forwarded-Prefix which leading part of the path
	// the Rules have removed. No reverse mapping is derived for a backend that gets this
	// header, also from a header change, because it writes the prefix itself.
	SendPrefix bool `json:",case:ignore"`
	// BufferRequest asks for the whole body to be read before it is forwarded, so that
	// the backend gets a Content-Length and the request can be retried.
	BufferRequest bool `json:",case:ignore"`
	// HSTS, unless it is empty, is the Strict-Transport-Security of responses over TLS.
	HSTS string `json:",case:ignore"`
	// Of ErrorPages and Compression, the first that applies is used.
	ErrorPages  []ErrorPage   `json:",case:ignore"`
	Compression []Compression `json:",case:ignore"`
	// Mirrors may have up to 16 elements.
	Mirrors []Mirror `json:",case:ignore"`

	// Defaults names the settings that no manifest asked for. See [Setting.Default].
	Defaults []string `json:",case:ignore"`

	// Role says why a dialect has added the entry. It is zero for most.
	Role Role `json:",case:ignore"`
}

// Verbatim selects the parts of a response for which no reverse mapping is derived.
type Verbatim struct {
	Location     bool `json:"location,omitempty"` // and the other headers with a URL
	CookiePath   bool `json:"cookie_path,omitempty"`
	CookieDomain bool `json:"cookie_domain,omitempty"`
}

// A Backend is a weighted upstream, usually a Service.
type Backend struct {
	Service  Service `json:",case:ignore"`
	Upstream string  `json:",case:ignore"` // host:port
	Scheme   string  `json:",case:ignore"` // http (the default) or https
	CASecret string  `json:",case:ignore"` // name of the Secret with the CA that signed its certificate
	SNI      string  `json:",case:ignore"` // server name for TLS
	// Weight is relative to the entry's other backends. A backend with weight 0
	// gets no requests, even if it is the only one.
	Weight uint32 `json:",case:ignore"`
	// Invalid marks a backend that must not be forwarded to. It keeps its share of
	// requests, which get a 500.
	Invalid bool `json:",case:ignore"`
	// Rules run at Forward, once for each attempt to reach this backend.
	Rules []rewrite.Rule `json:",case:ignore"`
	// RequestHeaders and ResponseHeaders are applied after the entry's.
	RequestHeaders, ResponseHeaders []HeaderOp `json:",case:ignore"`
	// Protocol is optional.
	Protocol Protocol `json:",case:ignore"`
	// Verify is optional, and requires the scheme https.
	Verify *Verification `json:",case:ignore"`
	// SkipVerify accepts any certificate. It excludes Verify.
	SkipVerify bool `json:",omitzero,case:ignore"`
	// Balance is optional. Without it, the backend's endpoints take turns.
	Balance *Balance `json:",omitzero,case:ignore"`
	// Fallback, if set, gets the requests of a valid backend that has no endpoints,
	// with the same URL. It must have neither Rules nor a Fallback, and its Weight
	// is ignored.
	Fallback *Backend `json:",omitzero,case:ignore"`
	// InvalidStatus, unless it is 0, replaces the 500 of an Invalid backend.
	InvalidStatus int `json:",omitzero,case:ignore"`
	// Defaults is like [Entry.Defaults].
	Defaults []string `json:",omitzero,case:ignore"`
	// Addresses, if there are any, are the backend's endpoints as host:port, among which Balance,
	// Retry and Affinity choose. Upstream then only names the backend, also to check the certificate
	// of an IP address. If it is empty, [Build] sets it to the address that sorts first.
	Addresses []string `json:",omitzero,case:ignore"`
	// AwaitsEnforcers marks a backend that is Invalid only because a guard of its entry had no enforcer
	// when it was read; see [Entry.UnmarshalJSON]. It is not part of the entry's JSON.
	AwaitsEnforcers bool `json:",omitzero,case:ignore"`
}

// A Service identifies a port of a Kubernetes Service. The zero value means
// none.
type Service struct {
	Namespace, Name string `json:",case:ignore"`
	Port            int    `json:",case:ignore"` // 0 if it is not known
	PortName        string `json:",case:ignore"` // as the manifest names it, if it does
}

// A HeaderOp changes a request or response header. To change Host, use
// rewrite.SetHost instead.
//
// A proxy that adds to Vary, as it does for CORS, has to join all names in one line, or send "*" alone
// if that is among them. nginx 1.22 reads only the last line, so its cache could give one user's page to another.
type HeaderOp struct {
	Op    HeaderAction `json:",case:ignore"`
	Name  string       `json:",case:ignore"`
	Value string       `json:",case:ignore"` // empty for RemoveHeader
}

// A HeaderAction is what a HeaderOp does. The zero HeaderAction is SetHeader.
type HeaderAction int8

const (
	SetHeader    HeaderAction = iota // replace all values
	AddHeader                        // append a value
	RemoveHeader                     // delete the header
)

// String returns set, add or remove.
func (a HeaderAction) String() string { return nameOf(a, "HeaderAction", "set", "add", "remove") }

// StripPrefix returns the prefix that e's rules trim, if that is their only
// change to the path. It helps to configure proxies that can only strip
// prefixes.
func (e *Entry) StripPrefix() (prefix string, ok bool) {
	for _, r := range e.Rules {
		switch r.Action.Op() {
		case rewrite.OpTrimPathPrefix:
			args := r.Action.Args()
			if ok || len(args) != 1 || r.Hook != rewrite.AfterLocation {
				return "", false
			}
			prefix, ok = args[0], true
		default:
			if !inrewrite.LeavesPath(r.Action) {
				return "", false
			}
		}
	}
	return prefix, ok
}

// ParseSize parses a size in bytes: an unsigned decimal integer with an
// optional suffix k, m or g, in either case, for powers of 1,024. The empty
// string is 0. Sizes above 2^63 − 1 are errors.
func ParseSize(s string) (int64, error) {
	if s == "" {
		return 0, nil
	}
	digits, shift := s, 0
	switch s[len(s)-1] {
	case 'k', 'K':
		shift = 10
	case 'm', 'M':
		shift = 20
	case 'g', 'G':
		shift = 30
	}
	if shift > 0 {
		digits = s[:len(s)-1]
	}
	if strings.Trim(digits, "0123456789") != "" || digits == "" {
		return 0, fmt.Errorf("%.64q is not a valid size: write a number of bytes, optionally with k, m or g", s)
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || n > math.MaxInt64>>shift {
		return 0, fmt.Errorf("%.64q is more bytes than fit in 63 bits", s)
	}
	return n << shift, nil
}

// formatSize returns the shortest text that ParseSize reads as n.
func formatSize(n int64) string {
	for i, unit := range []string{"g", "m", "k"} {
		if shift := 30 - 10*i; n != 0 && n&(1<<shift-1) == 0 {
			return strconv.FormatInt(n>>shift, 10) + unit
		}
	}
	return strconv.FormatInt(n, 10)
}
