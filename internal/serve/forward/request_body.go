package forward

import (
	"bytes"
	"io"
	"net/http/httptrace"
	"time"
)

// A custody says who has the body of a request. A transport closes it whenever it stops sending, but that is passed on
// only when the exchange is over. Until then, the transport may ask for the body again, or the rest of an upload may
// have to be discarded behind an early answer.
type custody int8

const (
	withTransport custody = iota
	givenBack             // by Close, or taken back at the end of the exchange; rewind leads back to withTransport
	released              // for good: Close has been passed on, or the next exchange has got the body
)

// A requestBody tells the clock who is waited for. Between two reads, the transport is writing to the backend.
// Four methods have a part in its end:
//
//	method         is called by                        and
//	Close          the transport, and end              takes the body back from the transport
//	releaseIfDue   Close, and noteAnswer               closes the given body, once the transport cannot need it again
//	end            the exchange, when it is over       calls Close, and readies the upload for the next attempt
//	interrupt      the clock, when it has given up     ends a read from the client that is pending
type requestBody struct {
	x      *exchange
	upload *upload       // nil if there is none
	start  startingPoint // of the upload

	// These are guarded by the lock of x.
	source       io.Reader // the body of the given request, after any bytes that are being repeated
	hasRead      bool      // a read of source has begun
	length       int64     // the bytes that the transport has got since the last rewind
	custody      custody
	invitation   invitation
	isRepeatable bool   // rewind may succeed; that ends with a response, with a header that is sent by HTTP/1, or beyond maxReplay
	kept         []byte // at most maxReplay bytes, and only for HTTP/2
}

const (
	maxReplay          = 64 << 10
	maxWaitForLastRead = 100 * time.Millisecond
)

// addRequestBody puts a requestBody into the request that is sent.
func (x *exchange) addRequestBody() {
	r := x.given
	b := &requestBody{x: x, source: r.Body, isRepeatable: true}
	// The caller's transport may have wrapped the upload. If the address differs too, it is sending a mirror instead.
	u := uploadOf(r)
	if isSameUpload := u != nil && (r.Body == u || r.URL.Host == u.address); isSameUpload {
		b.upload = u
		b.start = u.join(x)
	}
	if expects100(r) {
		b.invitation = asked
		x.trace.Got100Continue = b.gotInvitation
	}
	x.trace.WroteHeaders = func() { x.update(func() { b.isRepeatable = b.isRepeatable && x.use.isHTTP2 }) }
	x.trace.WroteRequest = b.wroteRequest
	x.request = b
	x.sent.Body = b
	x.sent.GetBody = b.rewind
	x.state.request = waiting
	x.state.requestHasLength = r.ContentLength > 0
}

func (b *requestBody) Read(p []byte) (int, error) {
	var source io.Reader
	b.x.move(func() {
		b.awaitLeaveToRead()
		if b.custody == withTransport {
			source = b.source
			b.hasRead = true
			b.x.state.request = reading
		}
	})
	if source == nil {
		return 0, errStopped
	}
	n, err := source.Read(p)
	var length int64
	b.x.move(func() {
		b.length += int64(n)
		length = b.length
		b.x.state.request = writing
		b.invitation = settled
		b.isRepeatable = b.isRepeatable && b.x.use.isHTTP2 && len(b.kept)+n <= maxReplay
		if b.isRepeatable {
			b.kept = append(b.kept, p[:n]...)
		}
	})
	if err == io.EOF && b.upload != nil && b.upload.isOnlyRest(b.start, length) {
		return 0, errSpent
	}
	return n, err
}

// wroteRequest is a hook of the trace. Unlike the last read, it shows that all but a chunk's terminator has been taken.
func (b *requestBody) wroteRequest(info httptrace.WroteRequestInfo) {
	b.x.move(func() {
		if info.Err == nil && b.x.state.request == writing {
			b.x.state.request = done
		}
	})
}

// rewind is the request's GetBody, which the transport calls after Close. In HTTP/2, it does so only if the backend
// has not run the request, as when the connection has just expired, or when a GOAWAY says so. In HTTP/1, it also
// does so if it merely deems the request idempotent, so there a request is repeatable only until its header is written.
func (b *requestBody) rewind() (io.ReadCloser, error) {
	x := b.x
	if x.given.GetBody != nil { // the caller has stored the body, and the clock does not see that copy
		x.move(func() { x.state.request = done })
		return x.given.GetBody()
	}
	x.Lock()
	defer x.Unlock()
	mayLoseBytes := x.state.request == reading || b.custody == released
	if !b.isRepeatable || mayLoseBytes {
		return nil, errNotRepeatable
	}
	b.source = io.MultiReader(bytes.NewReader(b.kept), b.source)
	b.kept = nil
	b.length = 0
	b.custody = withTransport
	x.state.request = waiting
	return b, nil
}

// noteAnswer is called when the transport has returned a response.
func (b *requestBody) noteAnswer(status int) {
	b.x.update(func() {
		b.isRepeatable = false
		b.kept = nil
		b.noteFinalStatus(status)
	})
	// The response can overtake the transport's first read, so claim the upload now, unless a wrapper may never read it.
	if u, isDirect := b.x.given.Body.(*upload); isDirect && u.isHTTP1() && !expects100(b.x.given) {
		u.claim()
	}
	b.releaseIfDue()
}

// Close waits briefly for a read that is just ending, so that the request can still be repeated.
func (b *requestBody) Close() error {
	x := b.x
	x.move(func() {
		if b.custody == withTransport {
			b.custody = givenBack
		}
	})
	x.update(func() {
		x.await(func() bool { return x.state.request != reading || x.state.response != waiting }, maxWaitForLastRead)
	})
	b.releaseIfDue()
	return nil
}

// releaseIfDue passes Close on. An HTTP/2 client needs that before the end of the exchange, to get back the window of
// its connection, or to end a read that the transport is waiting for.
func (b *requestBody) releaseIfDue() {
	b.x.Lock()
	s := b.x.state
	clientNeedsItNow := !s.isHTTP1 && (s.response != waiting || s.request == reading) // isHTTP1 is of the client, and use.isHTTP2 of the backend
	isDue := b.custody == givenBack && (s.response == done || clientNeedsItNow)
	if isDue {
		b.custody = released
	}
	b.x.Unlock()
	if isDue {
		b.x.given.Body.Close()
	}
}

// end frees an untouched upload for the next attempt. It closes a half-read one of unknown length directly, because a
// wrapper may hide Close, and a fallback after a rejected early answer would then take the rest for the whole.
func (b *requestBody) end() {
	b.Close()
	if u := b.upload; u != nil {
		if u.length < 0 && b.x.response.isEarly && u.is(flowing) {
			u.Close()
		}
		u.endExchange(b.x.holds(func() bool { return b.hasRead }))
	}
}

func (b *requestBody) interrupt() {
	if b.upload != nil {
		b.upload.closeBody()
		return
	}
	loanFor(b.x.given).cutReads()
	b.x.given.Body.Close()
}
