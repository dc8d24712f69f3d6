package forward

// Logins by NTLM. A backend answers the first message with a 401 and a challenge, and accepts the last message only on
// that connection. An http.Transport cannot reserve a connection, so each login gets a transport of its own.

import (
	"net/http"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// Anybody can begin a login. So each connection of a client has only one, which ends when its time is over, or when
// maxLogins later ones have begun.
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

// Send is the RoundTrip of a proxy's request. It chooses the transport for a login, and leaves the rest to send.
func (s Sender) Send(r *http.Request) (*http.Response, error) {
	login := LoginOf(r.Header)
	if login == NoLogin {
		return s.send(r)
	}
	if login == MayLogIn && !r.Close { // the caller has added the credentials after SecureConnection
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
