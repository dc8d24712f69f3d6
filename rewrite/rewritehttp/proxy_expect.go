package rewritehttp

// Requests with "Expect: 100-continue". The proxy's server sends the client its 100 when the body is first read,
// unless the response has begun. So that read has to come in time if the backend asks for the body, and never if
// the backend refuses it.

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"
)

// maxWaitForBody is for a client that has got its 100 Continue, but sends nothing until it sees the response.
const maxWaitForBody = time.Second

var errNotInvited = errors.New("rewritehttp: the backend has refused the request before its body")

// sendExpecting holds back a response that has followed the backend's 100 at once, until the first read has ended.
// Otherwise the client and the backend would wait for each other.
func (t *ProxyTransport) sendExpecting(r *http.Request) (*http.Response, error) {
	touched := make(chan struct{})
	body := &expectedBody{body: r.Body, touch: sync.OnceFunc(func() { close(touched) }), returned: make(chan struct{})}
	sent := r.WithContext(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{
		GotFirstResponseByte: func() { body.isAnswered.Store(true) },
		Got100Continue:       func() { body.isInvited.Store(true) },
	}))
	sent.Body = body
	res, err := t.Transport.RoundTrip(sent)
	body.isRefused = err == nil && res.StatusCode > 299
	close(body.returned)
	if err == nil && body.isInvited.Load() {
		select {
		case <-touched:
		case <-r.Context().Done():
		case <-time.After(maxWaitForBody):
		}
	}
	return res, err
}

// An expectedBody is the body of such a request.
type expectedBody struct {
	body                  io.ReadCloser
	touch                 func() // is called after each Read, and by Close
	isAnswered, isInvited atomic.Bool

	returned  chan struct{} // is closed when the transport has returned, and isRefused is set
	isRefused bool

	wasRead    bool
	isWithheld atomic.Bool
}

// Read withholds the body after a refusal without a 100. The transport would send it to keep its connection.
func (b *expectedBody) Read(p []byte) (int, error) {
	defer b.touch()
	if !b.wasRead && b.isAnswered.Load() && !b.isInvited.Load() && b.turnsOutRefused() {
		b.isWithheld.Store(true)
		b.body.Close()
		time.Sleep(maxWaitForBody) // the error ends the connection, so the refusal's page has to arrive first
		return 0, errNotInvited
	}
	b.wasRead = true
	return b.body.Read(p)
}

func (b *expectedBody) turnsOutRefused() bool {
	select {
	case <-b.returned:
		return b.isRefused
	case <-time.After(maxWaitForBody): // it was an interim response, such as 103
		return false
	}
}

func (b *expectedBody) Close() error {
	b.touch()
	if b.isWithheld.Load() { // it has been closed, and another attempt may be reading it by now
		return nil
	}
	return b.body.Close()
}
