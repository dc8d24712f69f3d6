package forward

import (
	"net/http"
	"time"
)

// An invitation says whether the backend has asked for the body of a request with "Expect: 100-continue". The proxy's
// server sends the client its 100 when the body is first read, unless the response has begun. So that read has to come
// in time if the backend asks for the body, and never if it refuses. The package's comment has the transitions.
type invitation int8

const (
	settled invitation = iota // nothing is expected, or it no longer matters
	asked                     // the backend has not reacted yet; exchange.gotFirstByte ends this
	heard                     // it has begun to send something, which may be a 100 or its final response
	invited                   // the body is wanted, and its first read has not ended
	refused                   // the body is not wanted, so no read may begin
)

const maxWaitAroundInvitation = time.Second

func expects100(r *http.Request) bool { return len(r.Header["Expect"]) > 0 }

// gotInvitation is the trace's hook for a 100.
func (b *requestBody) gotInvitation() {
	b.x.update(func() {
		if b.invitation != settled {
			b.invitation = invited
		}
	})
}

// noteFinalStatus gets the status of the final response, under the lock. If that has followed a 100 at once, it is held
// back until the first read has ended. Otherwise the client would get no 100, and it and the backend would wait for each
// other. That wait has a limit, because the client may send nothing before it sees the response.
func (b *requestBody) noteFinalStatus(status int) {
	isImplied := b.invitation == heard && status <= 299 && b.x.use.isHTTP2 // whose transport sends the body a second later
	switch {
	case b.invitation == invited, isImplied:
		b.invitation = invited
		b.x.await(func() bool { return b.invitation == settled || b.custody != withTransport }, maxWaitAroundInvitation)
	case b.invitation == heard && status > 299:
		b.invitation = refused
	case b.invitation == heard:
		b.invitation = settled
	}
}

// awaitLeaveToRead comes before each read, under the lock. After a refusal, the transport would send the body to keep its
// connection. A failed read would drop that together with the refusal's page, so the read waits for the exchange to end.
func (b *requestBody) awaitLeaveToRead() {
	b.x.await(func() bool { return b.invitation != heard }, maxWaitAroundInvitation) // or else it was a 103 or the like
	b.x.await(func() bool { return b.invitation != refused || b.custody != withTransport }, never)
}
