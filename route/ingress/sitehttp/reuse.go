package sitehttp

// This file has the rules for reusing connections, whatever their protocol.

import (
	"cmp"
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/serve/forward"
)

const (
	// privateIdleTime is how long a connection waits for the only client that may use it.
	privateIdleTime = 2 * time.Second
	// minKeepAlive is less than any time after which backends close idle connections.
	minKeepAlive = 500 * time.Millisecond
)

// A destination is what requests must have in common to share a connection.
type destination struct {
	endpoint   string
	tls        *tls.Config // nil for cleartext
	serverName string
	owner      string // the client, if the connection is private
}

var defaultTLS = new(tls.Config)

func (x *exchange) destination() destination {
	d := destination{endpoint: x.rec.Endpoint}
	if x.backend.Scheme == "https" {
		d.tls, d.serverName = cmp.Or(x.backend.tls, defaultTLS), x.backend.serverName(d.endpoint)
	}
	if x.logsIn() {
		d.owner = x.r.RemoteAddr + " " + x.rec.Client.Addr.String()
	}
	return d
}

func (b *backend) serverName(endpoint string) string {
	switch {
	case b.SNI != "":
		return b.SNI
	case b.tls != nil && b.tls.ServerName != "":
		return b.tls.ServerName
	case parseAddr(endpoint).IsValid() && !slices.Contains(b.Addresses, b.Upstream): // or Upstream is only one of its peers
		endpoint = b.Upstream // certificates name Services, not the addresses of pods
	}
	host, _, _ := net.SplitHostPort(endpoint)
	return host
}

// tlsConfig returns a new configuration for d, which is not cleartext.
func (d destination) tlsConfig(protocols ...string) *tls.Config {
	config := d.tls.Clone()
	host, _, _ := net.SplitHostPort(d.endpoint)
	config.ServerName, config.NextProtos = cmp.Or(d.serverName, host), protocols
	return config
}

// logsIn reports whether the request's credentials may authenticate the connection,
// so that the backend would take later requests on it for the same user's.
func (x *exchange) logsIn() bool { return forward.LoginOf(x.header) != forward.NoLogin }

// idleTime returns how long a connection may wait for a request after a response. It
// ends before the time that the backend announces, or the two could cross.
func (d destination) idleTime(response http.Header) time.Duration {
	idle := never
	if d.owner != "" {
		idle = privateIdleTime
	}
	for _, list := range response["Keep-Alive"] {
		for parameter := range strings.SplitSeq(list, ",") {
			name, value, _ := strings.Cut(parameter, "=")
			seconds, err := strconv.ParseUint(strings.Trim(value, ` "`), 10, 31)
			if err == nil && strings.EqualFold(strings.TrimSpace(name), "timeout") {
				announced := time.Duration(seconds) * time.Second
				idle = min(idle, max(announced-time.Second, announced/2))
			}
		}
	}
	return idle
}

// repeat reports whether to send the request again after a reused connection was closed
// without an answer, as happens when it times out just as a request is on its way.
// That is done once, in case the request itself makes the backend hang up, and new
// connections are used from then on (RFC 9110, section 9.2.2).
//
// A PUT or DELETE has an effect, so it is repeated only if a timeout is plausible.
func (x *exchange) repeat(idle time.Duration) bool {
	retries := cmp.Or(cmp.Or(x.route.Retry, &x.h.opts.Retry).Attempts, x.h.opts.Retry.Attempts) > 1
	permitted := x.isSafe()
	if !permitted && retries {
		mayHaveTimedOut := idle >= minKeepAlive
		permitted = mayHaveTimedOut && (x.r.Method == http.MethodPut || x.r.Method == http.MethodDelete)
	}
	if x.repeated || !permitted {
		return false
	}
	canResend := x.upload.withdraw()
	if !canResend {
		return false
	}
	x.repeated = true
	return true
}
