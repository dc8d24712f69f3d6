package engine

// Explanation: what becomes of a request and why, as data.

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/policy"
)

// An Explanation traces how a request is routed and rewritten. Empty fields are
// omitted from its JSON.
type Explanation struct {
	Method string `json:"method"`
	URL    string `json:"url"` // as typed, with a scheme; JSON has invalid UTF-8 as %XX
	// NetHTTP is the reason why net/http would reject the request, if any.
	NetHTTP string `json:"net_http_refuses,omitempty"`
	// Cleaned is the URL used for routing, if cleaning changed it.
	Cleaned  string    `json:"cleaned,omitempty"`
	Claims   []Claim   `json:"claims,omitempty"`
	Lookups  []Lookup  `json:"lookups,omitempty"`
	Route    *Place    `json:"route,omitempty"`
	Dropped  []Dropped `json:"dropped,omitempty"`
	Steps    []Step    `json:"steps,omitempty"`
	Redirect *Redirect `json:"redirect,omitempty"`
	Backends []Backend `json:"backends,omitempty"`
	// Picked is the name of the backend that gets the request, if it is certain.
	Picked          string     `json:"picked,omitempty"`
	RequestHeaders  []HeaderOp `json:"request_headers,omitempty"`
	ResponseHeaders []HeaderOp `json:"response_headers,omitempty"`
	// Timeouts, Retry and Affinity have the same JSON as in an entry.
	Timeouts ingress.Timeouts  `json:"timeouts,omitzero"`
	Retry    *ingress.Retry    `json:"retry,omitempty"`
	Affinity *ingress.Affinity `json:"affinity,omitempty"`
	CORS     *CORS             `json:"cors,omitempty"`
	// MaxBodySize limits the request body, in bytes. It is -1 if unlimited.
	MaxBodySize int64    `json:"max_body_bytes,omitempty"`
	Policies    []Policy `json:"policies,omitempty"`
	// Closed is the code of the problem for which the route answers 500, if there is one.
	Closed string `json:"closed,omitempty"`

	// Status is the proxy's own response status, or 0 if the request is forwarded.
	Status   int    `json:"status,omitempty"`
	Location string `json:"location,omitempty"`
	// Response is set if Status is that of a fixed response.
	Response *ingress.Response `json:"response,omitempty"`
	// Upstream is the scheme://host:port to connect to, and Forwarded is the URL
	// sent there, with the Host header as its host. Both need Picked, except that
	// a rule file gives Forwarded alone.
	Upstream  string `json:"upstream,omitempty"`
	Forwarded string `json:"forwarded,omitempty"`
	Error     string `json:"error,omitempty"`
	// Hint gives the URL that a real client would send in place of a rejected one.
	Hint       string       `json:"hint,omitempty"`
	Back       []Back       `json:"back,omitempty"`
	Visibility []Visibility `json:"visibility,omitempty"`

	settings []ingress.Setting // of the entry and of the backend that is picked
	coverage *Coverage         // that counts the request, or nil
	routed   rewrite.URL
	entry    *ingress.Entry
	met      policy.List
}

// PoliciesMet returns the policies of the route, unless the request is answered before they apply.
func (x *Explanation) PoliciesMet() policy.List { return x.met }

// Routed returns the cleaned URL, which is zero if it was refused, and the entry of its
// route, or nil.
func (x *Explanation) Routed() (rewrite.URL, *ingress.Entry) { return x.routed, x.entry }

// A Dropped is a file, object or path that could have taken the request, but has no
// route because of a problem.
type Dropped struct {
	What   string    `json:"what"`
	Code   string    `json:"code"`
	Detail string    `json:"detail"`
	At     *Position `json:"at,omitempty"`
}

// EscapeBytes writes the bytes of the URL that are no UTF-8, which JSON cannot
// have, as %XX: that is what Clean makes of them.
func (x *Explanation) EscapeBytes() {
	x.URL, x.Hint = escapeBytes(x.URL), escapeBytes(x.Hint)
}

func escapeBytes(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	var b strings.Builder
	for i, r := range s {
		if _, size := utf8.DecodeRuneInString(s[i:]); r == utf8.RuneError && size == 1 {
			fmt.Fprintf(&b, "%%%02X", s[i])
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// A Claim records which dialect handles an Ingress.
type Claim struct {
	Object   string    `json:"object"`
	Class    string    `json:"class,omitempty"`
	Rewriter string    `json:"rewriter,omitempty"` // empty if there is none
	At       *Position `json:"at,omitempty"`
}

// A Lookup is one search in a table.
type Lookup struct {
	Listener   string      `json:"listener,omitempty"` // such as "https of Gateway shop/edge"
	Table      string      `json:"table"`              // the API: Ingress or HTTPRoute
	URL        string      `json:"url"`
	Candidates []Candidate `json:"candidates,omitempty"`
}

// A Candidate is a route that the lookup considered.
type Candidate struct {
	Place
	Code   string `json:"code"` // route.Code: "chosen", or why it lost
	Detail string `json:"detail,omitempty"`
	Reason string `json:"reason,omitempty"` // why it lost, in words
}

// A Place is a route and where it is written.
type Place struct {
	Pattern  string    `json:"pattern"`
	Priority int       `json:"priority,omitempty"` // among the routes of a host, a higher one is tried first
	Source   string    `json:"source"`
	At       *Position `json:"at,omitempty"`
}

// Label returns the pattern with its priority, if it has one.
func (p *Place) Label() string {
	if p.Priority == 0 {
		return p.Pattern
	}
	return p.Pattern + " priority " + strconv.Itoa(p.Priority)
}

// A Step is what one action did.
type Step struct {
	Hook   string    `json:"hook"`
	Action string    `json:"action,omitempty"` // empty for the final check of the result
	Code   string    `json:"code"`             // rewrite.StepCode
	Before string    `json:"before"`
	After  string    `json:"after"`
	Error  string    `json:"error,omitempty"`
	Origin string    `json:"origin,omitempty"` // the key of the annotation, or the field
	At     *Position `json:"at,omitempty"`
}

// A Redirect describes how a route's Location is built.
type Redirect struct {
	How    string `json:"how"`
	Steps  []Step `json:"steps,omitempty"`
	Status int    `json:"status,omitempty"` // 0: this request is not redirected
}

// A Backend is one of the route's weighted backends.
type Backend struct {
	Name            string     `json:"name"`
	Percent         float64    `json:"percent"` // rounded so that the shares sum to 100
	Weight          uint32     `json:"weight"`
	Upstream        string     `json:"upstream,omitempty"`
	Addresses       []string   `json:"addresses,omitempty"` // if it lists any, as URLs like Upstream
	Protocol        string     `json:"protocol,omitempty"`  // http1, http2 or grpc
	Forwarded       string     `json:"forwarded,omitempty"`
	Steps           []Step     `json:"steps,omitempty"`
	Status          int        `json:"status,omitempty"` // the proxy's own response status for this backend's share
	Error           string     `json:"error,omitempty"`
	RequestHeaders  []HeaderOp `json:"request_headers,omitempty"`
	ResponseHeaders []HeaderOp `json:"response_headers,omitempty"`
}

// Address returns where requests go, with the protocol if there is one.
func (b *Backend) Address() string {
	if b.Protocol == "" {
		return b.destination()
	}
	return b.destination() + " (" + b.Protocol + ")"
}

func (b *Backend) destination() string { return cmp.Or(strings.Join(b.Addresses, " or "), b.Upstream) }

// Destination returns the upstream of the backend that was picked, or all of its addresses.
func (x *Explanation) Destination() string {
	for _, b := range x.Backends {
		if b.Name == x.Picked && len(b.Addresses) > 0 {
			return b.destination()
		}
	}
	return x.Upstream
}

// A HeaderOp changes a request or response header.
type HeaderOp struct {
	Op    string `json:"op"` // set, add or remove
	Name  string `json:"name"`
	Value string `json:"value,omitempty"`
}

// String returns what is done, as for people.
func (h HeaderOp) String() string {
	if h.Op == "remove" {
		return h.Op + " " + h.Name
	}
	return h.Op + " " + h.Name + ": " + h.Value
}

// A Position is a location in a file.
type Position struct {
	File   string `json:"file"`
	Line   int    `json:"line"`
	Column int    `json:"column"`         // from 1, in bytes
	Plus   int    `json:"plus,omitempty"` // bytes into the value that begins there
}

// String returns file:line:col.
func (p *Position) String() string {
	if p == nil {
		return ""
	}
	return manifests.Position{File: p.File, Line: p.Line, Column: p.Column, Plus: p.Plus}.String()
}

// NewPosition returns p for JSON, nil for none.
func NewPosition(p manifests.Position) *Position {
	if p.File == "" {
		return nil
	}
	return &Position{p.File, p.Line, p.Column, p.Plus}
}

// locate returns the position of a place in the files.
func (c *Config) locate(source ingress.Source, origin rewrite.Origin) *Position {
	if c.Rules != nil {
		return c.Rules.Locate(origin)
	}
	return NewPosition(c.Locate(source, origin))
}

// Locate returns the position of a place in the manifests, or in the file of entries.
func (c *Config) Locate(source ingress.Source, origin rewrite.Origin) manifests.Position {
	if c.Entries != nil {
		return c.Entries.locate(source, origin)
	}
	return c.Set.Locate(source, origin)
}

func headerOps(list []ingress.HeaderOp) []HeaderOp {
	var out []HeaderOp
	for _, h := range list {
		out = append(out, HeaderOp{h.Op.String(), h.Name, h.Value})
	}
	return out
}
