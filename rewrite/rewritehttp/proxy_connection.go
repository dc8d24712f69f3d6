package rewritehttp

// Keeping a client from changing, or from sharing, what belongs to a connection.

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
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

// secureConnection keeps out from opening a tunnel past all rules, and from leaving a connection
// to the backend in a state that the next client must not find.
func secureConnection(out *http.Request) {
	withdrawH2C(out.Header)
	logsIn := slices.ContainsFunc(out.Header["Authorization"], logsInConnection)
	header, offerCloses := httpcopy.CloseAfterOffer(out.Header, out.ContentLength != 0 || logsIn)
	if offerCloses {
		out.Header["Connection"] = header["Connection"]
	}
	out.Close = out.Close || offerCloses || logsIn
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

// ntlmNegotiate begins NTLM's first message: the protocol's signature, and the type 1.
const ntlmNegotiate = "NTLMSSP\x00\x01\x00\x00\x00"

// logsInConnection reports whether a backend may serve all later requests on the connection as the user of
// these credentials. NTLM's first message logs nobody in, and the second has to follow on the same connection.
func logsInConnection(credentials string) bool {
	scheme, token, _ := strings.Cut(credentials, " ")
	if !strings.EqualFold(scheme, "NTLM") && !strings.EqualFold(scheme, "Negotiate") {
		return false
	}
	// Negotiate can wrap the message in a few dozen bytes of its own. After an error, start has what precedes it.
	token = strings.TrimSpace(token)
	start, _ := base64.StdEncoding.DecodeString(token[:min(len(token), 128)])
	return !bytes.Contains(start, []byte(ntlmNegotiate))
}
