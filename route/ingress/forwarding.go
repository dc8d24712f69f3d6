package ingress

// This file describes how a request is sent to a backend.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/text/token"
)

// NoTimeout turns a timeout off, whatever the proxy's default is.
const NoTimeout time.Duration = -1

// Timeouts limit how long a proxy waits for a backend. When one expires and the
// request is not retried, respond with 504. Each is positive, [NoTimeout], or 0
// for the proxy's default. Request and Attempt end at an upgrade, such as to a WebSocket.
type Timeouts struct {
	Request time.Duration `json:",case:ignore"` // the whole exchange, with all attempts
	Attempt time.Duration `json:",case:ignore"` // one attempt, to the end of its response
	Connect time.Duration `json:",case:ignore"` // opening a connection
	Read    time.Duration `json:",case:ignore"` // waiting for the response, or for its next bytes
	Write   time.Duration `json:",case:ignore"` // waiting for the backend to accept more of the request
}

// A Retry says when a request is tried again. A failure to connect is always a
// reason, because the backend has not seen the request.
type Retry struct {
	// Attempts is the maximum number of attempts, including the first, so 1 turns
	// retries off. It is 0 for the proxy's default. A proxy need not count a request
	// that it repeats because an idle connection was closed.
	Attempts int `json:",case:ignore"`
	// OnReset retries if the connection breaks before the response begins.
	OnReset bool `json:",case:ignore"`
	// OnTimeout retries if the Attempt, Read or Write timeout expires before the
	// response begins.
	OnTimeout bool `json:",case:ignore"`
	// OnStatus lists the response statuses to retry, from 400 to 599.
	OnStatus []int `json:",case:ignore"`
	// NonIdempotent permits retrying a request such as a POST after it was sent.
	NonIdempotent bool `json:",case:ignore"`
	// Backoff is the minimum pause between attempts.
	Backoff time.Duration `json:",case:ignore"`
	// Within, unless it is 0, is the time after which no further attempt begins.
	Within time.Duration `json:",case:ignore"`
}

// An Affinity keeps a client on one endpoint by a cookie. The proxy sets the
// cookie and chooses its value.
type Affinity struct {
	Cookie string `json:",case:ignore"` // the name; empty for the proxy's default

	// The remaining fields are the cookie's attributes, omitted if they are zero. In place of an
	// empty Path, package sitehttp sends the route's literal prefix.
	Path, Domain     string        `json:",case:ignore"`
	MaxAge           time.Duration `json:",case:ignore"`
	Secure, HTTPOnly bool          `json:",case:ignore"`
	SameSite         string        `json:",case:ignore"` // Strict, Lax or None

	Expires       time.Duration `json:",case:ignore"` // counted from the response
	SecureOverTLS bool          `json:",case:ignore"` // Secure if the client uses https
}

// Validate reports why [Build] would reject a. A nil a is valid.
func (a *Affinity) Validate() error {
	endsAttribute := func(r rune) bool { return r < ' ' || r > '~' || r == ';' }
	switch {
	case a == nil:
	case token.Bad(a.Cookie) >= 0:
		return fmt.Errorf("%.64q is not a valid cookie name: write letters, digits, hyphens and underscores", a.Cookie)
	case strings.ContainsFunc(a.Path, endsAttribute):
		return fmt.Errorf("%.64q is not a valid cookie path: write printable ASCII without a semicolon", a.Path)
	case strings.ContainsFunc(a.Domain, func(r rune) bool { return !isNameRune(r) || r == '/' }):
		return fmt.Errorf("%.64q is not a valid cookie domain: write one host name", a.Domain)
	case a.MaxAge < 0 || a.Expires < 0:
		return fmt.Errorf("the cookie's lifetime is %v: write a positive one, or 0 for a session cookie", min(a.MaxAge, a.Expires))
	case !slices.Contains([]string{"", "Strict", "Lax", "None"}, a.SameSite):
		return fmt.Errorf("%.64q is not a valid SameSite attribute: write Strict, Lax or None", a.SameSite)
	}
	return nil
}

// A Balance says how to choose among the endpoints of a backend. An [Affinity] cookie
// takes precedence.
type Balance struct {
	// Key is text with the variables of a [HeaderTemplate]. Requests for which it is
	// the same, and not empty, go to the same endpoint.
	Key string `json:"key,omitempty"`
	// Subset, if it is above 1, spreads each key over that many endpoints, up to 64.
	Subset int `json:"subset,omitempty"`
	// LeastRequest prefers the endpoint with the fewest requests in progress.
	LeastRequest bool `json:"least_request,omitempty"`
}

const maxSubset = 64

// Validate reports why [Build] would reject b. A nil b is valid.
func (b *Balance) Validate() error {
	switch {
	case b == nil:
		return nil
	case b.Subset < 0 || b.Subset > maxSubset:
		return fmt.Errorf("the subset has %d endpoints: write 1 to %d", b.Subset, maxSubset)
	}
	return checkVariables(b.Key)
}

// A Protocol is the version of HTTP that a backend expects. [Backend.Scheme] says
// whether it runs over TLS. The empty Protocol leaves the choice to the proxy.
type Protocol string

const (
	HTTP1 Protocol = "http1" // HTTP/1.1, even if TLS offers HTTP/2
	HTTP2 Protocol = "http2" // HTTP/2, with prior knowledge (h2c) if there is no TLS
	GRPC  Protocol = "grpc"  // HTTP2 that is known to carry gRPC
)

func (c *compiler) checkTimeouts(e *Entry) {
	t := &e.Timeouts
	if least := min(t.Request, t.Attempt, t.Connect, t.Read, t.Write); least < NoTimeout {
		c.fault("timeouts", "%v is negative: write a positive duration, 0s for the default, or none", least)
	}
}

func (c *compiler) checkRetry(e *Entry) {
	r := e.Retry
	if r == nil {
		return
	}
	if r.Attempts < 0 || r.Backoff < 0 || r.Within < 0 {
		c.fault("retry", "attempts is %d, backoff %v and within %v: none may be negative", r.Attempts, r.Backoff, r.Within)
	}
	if i := slices.IndexFunc(r.OnStatus, func(status int) bool { return status < 400 || status > 599 }); i >= 0 {
		c.fault(item("retry.on_status", i), "%d is not the status of an error: write 400 to 599", r.OnStatus[i])
	}
}
