package rewritehttp

// Keeping a client from changing, or from sharing, what belongs to a connection.

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

var errConnectionNamesHeader = fmt.Errorf("rewritehttp: Connection names a header that is not hop-by-hop: %w", rewrite.ErrRefused)

// connectionOptions are what Connection may name: its own options, and the headers that end at a proxy anyway.
var connectionOptions = []string{
	"close", "Keep-Alive", "Upgrade", "HTTP2-Settings", "TE", "Trailer", "Transfer-Encoding",
	"Connection", "Proxy-Connection", "Proxy-Authenticate", "Proxy-Authorization",
}

// checkConnection refuses a request from which httputil has removed another header because Connection names it.
// A middleware may have set that header. Putting it back could undo a deletion in the caller's Rewrite.
func checkConnection(header http.Header) error {
	for _, line := range header["Connection"] {
		for name := range strings.SplitSeq(line, ",") {
			name = strings.TrimSpace(name)
			isOption := slices.ContainsFunc(connectionOptions, func(option string) bool { return strings.EqualFold(name, option) })
			if !isOption && len(header.Values(name)) > 0 {
				return errConnectionNamesHeader
			}
		}
	}
	return nil
}

// closingKey marks the context of NTLM's first message if its client is about to close its connection, as nginx does.
// The last message then comes on another, and can find the backend's connection only if that is not reserved.
type closingKey struct{}

// secureConnection keeps pr.Out from opening a tunnel past all rules, and from leaving a connection
// to the backend in a state that the next client must not find.
func secureConnection(pr *httputil.ProxyRequest) {
	out := pr.Out
	if pr.In.Close && httpcopy.LoginOf(out.Header) == httpcopy.BeginsLogin {
		*out = *out.WithContext(context.WithValue(out.Context(), closingKey{}, true))
	}
	withdrawH2C(out.Header)
	header, closes := httpcopy.CloseAfterOffer(out.Header, out.ContentLength != 0)
	if !closes && httpcopy.LoginOf(header) == httpcopy.MayLogIn {
		header, closes = httpcopy.WithClose(header), true
	}
	if closes {
		out.Header["Connection"], out.Close = header["Connection"], true
	}
}

// withdrawH2C removes an offer to upgrade to HTTP/2. httputil has left at most one Upgrade header.
func withdrawH2C(header http.Header) {
	offers := header["Upgrade"]
	if len(offers) == 0 {
		return
	}
	isH2C := func(offer string) bool { return strings.EqualFold(strings.TrimSpace(offer), "h2c") }
	if slices.ContainsFunc(strings.Split(offers[0], ","), isH2C) {
		delete(header, "Upgrade")
		delete(header, "Connection")
	}
}
