package rewritehttp

// Logins by NTLM. A backend answers the first message with a 401 and a challenge, and accepts the last message only on
// that connection. An http.Transport cannot reserve a connection, so each login gets a transport of its own.

import (
	"net/http"
	"reflect"
	"sync"
	"time"

	"github.com/readdress/readdress/internal/serve/httpcopy"
)

const maxWaitForLogin = 10 * time.Second

// logins has the *ProxyTransport of each unfinished login. Anybody can begin one, so each connection gets only one.
var logins sync.Map

// A loginKey identifies the connection of a client, for one transport.
type loginKey struct {
	transport *http.Transport
	client    any
}

func (t *ProxyTransport) forwardLogin(r *http.Request, login httpcopy.Login) (*http.Response, error) {
	// A TCP listener makes this pointer for each connection, whereas a middleware may let the client choose RemoteAddr.
	key := loginKey{t.Transport, r.Context().Value(http.LocalAddrContextKey)}
	if reflect.ValueOf(key.client).Kind() != reflect.Pointer {
		key.client = r.RemoteAddr
	}
	canReserve := r.Context().Value(closingKey{}) == nil && (t.Protocols == nil || t.Protocols.HTTP1())
	if login == httpcopy.BeginsLogin && canReserve {
		return t.beginLogin(r, key)
	}
	reserved, ok := logins.LoadAndDelete(key)
	if !ok {
		return t.forward(r)
	}
	defer endLogin(reserved)
	return reserved.(*ProxyTransport).forward(r)
}

func (t *ProxyTransport) beginLogin(r *http.Request, key loginKey) (*http.Response, error) {
	reserved := t.Clone()
	reserved.Protocols = new(http.Protocols)
	reserved.Protocols.SetHTTP1(true)
	if reserved.TLSClientConfig != nil {
		reserved.TLSClientConfig.NextProtos = nil // where the original has added h2
	}
	res, err := reserved.forward(r)
	if err != nil || res.StatusCode != http.StatusUnauthorized {
		endLogin(reserved)
		return res, err
	}
	if earlier, ok := logins.Swap(key, reserved); ok {
		endLogin(earlier)
	}
	time.AfterFunc(maxWaitForLogin, func() {
		if logins.CompareAndDelete(key, reserved) {
			endLogin(reserved)
		}
	})
	return res, nil
}

// endLogin closes the connection of a value of logins, at the latest when its response has been read.
func endLogin(reserved any) { reserved.(*ProxyTransport).CloseIdleConnections() }
