package forward

// Requests whose connection to the backend must not go to the next client: logins, and offers to upgrade.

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

// IsolateConnection keeps pr.Out from leaving its connection to the backend in a state that the next client must not find.
func IsolateConnection(pr *httputil.ProxyRequest) {
	out := pr.Out
	login := LoginOf(out.Header)
	if pr.In.Close && login == BeginsLogin {
		*out = *out.WithContext(context.WithValue(out.Context(), closingKey{}, true))
	}
	header, closes := CloseAfterOffer(out.Header, out.ContentLength != 0)
	if login == MayLogIn {
		header = withClose(out.Header)
		closes = true
	}
	if closes {
		out.Header["Connection"] = header["Connection"]
		out.Close = true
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

// LoginOf returns what the credentials in header do. If it has several, any that may log somebody in decides.
func LoginOf(header http.Header) Login {
	login := NoLogin
	for _, credentials := range header["Authorization"] {
		scheme, token, _ := strings.Cut(strings.ReplaceAll(credentials, "\t", " "), " ")
		if !strings.EqualFold(scheme, "NTLM") && !strings.EqualFold(scheme, "Negotiate") && !strings.EqualFold(scheme, "Kerberos") {
			continue
		}
		token = strings.TrimSpace(token)
		// Negotiate can wrap the message in a few dozen bytes of its own. After an error, start has what precedes it.
		start, _ := base64.StdEncoding.DecodeString(token[:min(len(token), 128)])
		if !bytes.Contains(start, []byte("NTLMSSP\x00\x01\x00\x00\x00")) { // the signature and type of NTLM's first message
			return MayLogIn
		}
		login = BeginsLogin
	}
	return login
}
