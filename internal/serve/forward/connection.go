package forward

import (
	"bytes"
	"context"
	"encoding/base64"
	"maps"
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"
)

// closingKey marks the context of NTLM's first message if its client is about to close its connection, as nginx does.
// The last message then comes on another, and can find the backend's connection only if that is not reserved.
type closingKey struct{}

// SecureConnection keeps pr.Out from leaving its connection to the backend in a state that the next client must not find.
func SecureConnection(pr *httputil.ProxyRequest) {
	out, login := pr.Out, LoginOf(pr.Out.Header)
	if pr.In.Close && login == BeginsLogin {
		*out = *out.WithContext(context.WithValue(out.Context(), closingKey{}, true))
	}
	if _, isOffer := CloseAfterOffer(out.Header, out.ContentLength != 0); isOffer || login == MayLogIn {
		out.Header["Connection"], out.Close = withClose(out.Header)["Connection"], true
	}
}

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
	return withClose(header), true
}

// withClose returns a copy of header whose Connection also has the option close.
func withClose(header http.Header) http.Header {
	options := append(slices.Clip(header["Connection"]), "close")
	sent := maps.Clone(header)
	sent.Set("Connection", strings.Join(options, ", ")) // some servers read only one line of it
	return sent
}

// A Login says what the credentials of a request do to its connection. With NTLM, Negotiate and Kerberos,
// a backend may serve all later requests on a connection as the user who has logged in on it.
type Login int8

const (
	NoLogin     Login = iota
	BeginsLogin       // NTLM's first message logs nobody in, and the next one has to follow on the same connection
	MayLogIn
)

// LoginOf returns the greatest Login among the credentials in header.
func LoginOf(header http.Header) Login {
	login := NoLogin
	for _, credentials := range header["Authorization"] {
		login = max(login, loginOf(credentials))
	}
	return login
}

func loginOf(credentials string) Login {
	scheme, token := credentials, ""
	if end := strings.IndexAny(credentials, " \t"); end >= 0 {
		scheme, token = credentials[:end], strings.TrimSpace(credentials[end:])
	}
	if !strings.EqualFold(scheme, "NTLM") && !strings.EqualFold(scheme, "Negotiate") && !strings.EqualFold(scheme, "Kerberos") {
		return NoLogin
	}
	// Negotiate can wrap the message in a few dozen bytes of its own. After an error, start has what precedes it.
	start, _ := base64.StdEncoding.DecodeString(token[:min(len(token), 128)])
	if bytes.Contains(start, []byte("NTLMSSP\x00\x01\x00\x00\x00")) { // the protocol's signature, and the type 1
		return BeginsLogin
	}
	return MayLogIn
}
