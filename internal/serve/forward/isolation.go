package forward

// Requests whose connection to the backend must not go to the next client: logins, and offers to upgrade.

import (
	"bytes"
	"context"
	"encoding/base64"
	"maps"
	"net/http"
	"net/http/httputil"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// IsolateConnection keeps pr.Out from leaving its connection to the backend in a state that the next client must not find.
func IsolateConnection(pr *httputil.ProxyRequest) {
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

// In NTLM, a backend answers the first message with a 401 and a challenge, and accepts the last message only on that
// connection. An http.Transport cannot reserve one, so each login gets a transport of its own. Anybody can begin a login,
// so each connection of a client has only one, which ends when its time is over, or when maxLogins later ones have begun.
const maxWaitForLogin, maxLogins = 10 * time.Second, 1024

var (
	reservations sync.Map                               // the *reservation of each unfinished login, by its loginKey
	latest       [maxLogins]atomic.Pointer[reservation] // a ring, in which each new one replaces the oldest
	loginsBegun  atomic.Uint64
)

// A loginKey identifies the connection of a client, for one transport.
type loginKey struct {
	transport *http.Transport
	client    any
}

// A reservation has the transport whose one connection waits for the last message of a login.
type reservation struct {
	key loginKey
	*http.Transport
}

// closingKey marks the context of NTLM's first message if its client is about to close its connection, as nginx does.
// The last message then comes on another, and can find the backend's connection only if that is not reserved.
type closingKey struct{}

// sendLogin chooses the transport for a request with such credentials.
func (s Sender) sendLogin(r *http.Request, login Login) (*http.Response, error) {
	if login == MayLogIn && !r.Close { // the caller has added the credentials after IsolateConnection
		r = r.WithContext(r.Context())
		r.Close = true
	}
	// A TCP listener makes this pointer for each connection, whereas a middleware may let the client choose RemoteAddr.
	key := loginKey{s.Transport, r.Context().Value(http.LocalAddrContextKey)}
	if reflect.ValueOf(key.client).Kind() != reflect.Pointer {
		key.client = r.RemoteAddr
	}
	canReserve := r.Context().Value(closingKey{}) == nil && (s.Transport.Protocols == nil || s.Transport.Protocols.HTTP1())
	if login == BeginsLogin && canReserve {
		return s.beginLogin(r, key)
	}
	if reserved, ok := reservations.LoadAndDelete(key); ok {
		s.Transport = reserved.(*reservation).Transport
		defer s.Transport.CloseIdleConnections() // which also closes one that becomes idle later
	}
	return s.send(r)
}

func (s Sender) beginLogin(r *http.Request, key loginKey) (*http.Response, error) {
	reserved := &reservation{key, s.Transport.Clone()}
	reserved.IdleConnTimeout, reserved.Protocols = maxWaitForLogin, new(http.Protocols)
	reserved.Protocols.SetHTTP1(true)
	if reserved.TLSClientConfig != nil {
		reserved.TLSClientConfig.NextProtos = nil // where the original has added h2
	}
	s.Transport = reserved.Transport
	res, err := s.send(r)
	if err != nil || res.StatusCode != http.StatusUnauthorized {
		reserved.CloseIdleConnections()
		return res, err
	}
	if earlier, ok := reservations.Swap(key, reserved); ok {
		earlier.(*reservation).CloseIdleConnections()
	}
	oldest := latest[loginsBegun.Add(1)%maxLogins].Swap(reserved)
	oldest.expire()
	time.AfterFunc(maxWaitForLogin, reserved.expire)
	return res, nil
}

// expire closes the connection of a login, unless that has been finished or replaced. r may be nil.
func (r *reservation) expire() {
	if r != nil && reservations.CompareAndDelete(r.key, r) {
		r.CloseIdleConnections()
	}
}
