package forward

import (
	"net/http"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// In NTLM, a backend answers the first message with a 401 and a challenge, and accepts the last message only on that
// connection. An http.Transport cannot reserve one, so each login gets a transport of its own. Anybody can begin a login,
// so each connection of a client has only one, which ends when its time is over, or when maxLogins later ones have begun.
const (
	maxWaitForLogin = 10 * time.Second
	maxLogins       = 1024
)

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
	reserved, isReserved := reservations.LoadAndDelete(key)
	if isReserved {
		s.Transport = reserved.(*reservation).Transport
		defer s.Transport.CloseIdleConnections() // which also closes one that becomes idle later
	}
	return s.send(r)
}

func (s Sender) beginLogin(r *http.Request, key loginKey) (*http.Response, error) {
	reserved := &reservation{key, cloneForHTTP1(s.Transport)}
	reserved.IdleConnTimeout = maxWaitForLogin
	s.Transport = reserved.Transport
	res, err := s.send(r)
	if err != nil || res.StatusCode != http.StatusUnauthorized {
		reserved.CloseIdleConnections()
		return res, err
	}
	earlier, isReplaced := reservations.Swap(key, reserved)
	if isReplaced {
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
