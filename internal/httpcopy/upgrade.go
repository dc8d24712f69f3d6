package httpcopy

import (
	"maps"
	"net/http"
	"slices"
	"strings"
)

// CloseAfterOffer returns the header to send with a request, and whether its connection must serve no
// other request, even if the backend keeps it open. It does not change the given header.
//
// That is so for an offer to upgrade that has a body. When uvicorn declines one, it reads the body as the
// next request, which no guard has seen, and whose response the next client would get. Withdrawing such
// offers instead would break Docker, which accepts them.
func CloseAfterOffer(header http.Header, hasBody bool) (sent http.Header, closes bool) {
	if !hasBody || len(header["Upgrade"]) == 0 {
		return header, false
	}
	options := append(slices.Clip(header["Connection"]), "close")
	sent = maps.Clone(header)
	sent.Set("Connection", strings.Join(options, ", ")) // some servers read only one line of it
	return sent, true
}
