package forward

// The transport's reads of an upload. Their one duty is that no attempt takes a part of the body for the whole:
//
//   - An unread upload can go to further attempts, until one of them reads it. For an HTTP/2 client, that holds only if
//     endExchange has run after each Close, as Read explains.
//   - If that attempt ends early, the upload is stopped or closed, and refuses all further reads.
//   - A complete upload passes reads on, because a middleware may have stored the body and rewound it. If it has not,
//     the first read of the next attempt is empty, and becomes an error.
//
// All this relies on Close, so upload_rest.go looks after a transport that hides it.
//
// The end of the body is not remembered, because a transport that signs a body reads and rewinds it without calling Close.

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"time"
)

func (u *upload) Read(p []byte) (int, error) {
	wasGivenBack := u.claim()
	if wasGivenBack && !u.isHTTP1() {
		// A transport for HTTP/2 can call Close just before its first read, and then waits for that read.
		// Closing the client's body keeps it from blocking.
		u.in.Body.Close()
	}
	beginsAttempt, err := u.beginRead()
	if err != nil {
		return 0, err
	}
	n, err := u.source.Read(p)
	err = u.endRead(n, err, beginsAttempt)
	u.yieldToAnswer(err)
	return n, err
}

// beginRead reports whether the read is the first since Close. It fails if the upload has been given up, or if another
// read is pending, as one of an earlier attempt can be.
func (u *upload) beginRead() (beginsAttempt bool, err error) {
	u.Lock()
	defer u.Unlock()
	if u.isReading || u.stage == stopped || u.stage == closed {
		return false, errStopped
	}
	beginsAttempt = u.isClosedSinceRead
	u.isClosedSinceRead = false // now, so that a Close during this read counts for the next one
	u.isReading = true
	return beginsAttempt, nil
}

// endRead notes the result of a read, and returns the error for the transport.
func (u *upload) endRead(n int, err error, beginsAttempt bool) error {
	u.update(func() {
		u.isReading = false
		u.total += int64(n)
		// An earlier attempt has got bytes, and the first read of this one gets none, so nobody has rewound the body.
		isUsedUp := beginsAttempt && n == 0 && u.total > 0
		if isUsedUp {
			err = errSpent
			return
		}
		err = u.errorForTransport(err)
		if err == io.EOF || u.total == u.length { // a middleware's reader may keep the EOF for the next read
			u.raise(complete)
		}
	})
	return err
}

// errorForTransport returns what the transport gets for the error of a read, and notes in u.failure one for which the
// backend is not to blame. The caller has the lock.
func (u *upload) errorForTransport(err error) error {
	isEmpty := err == io.EOF && u.total == 0
	switch {
	case isEmpty && u.isSpent():
		return errSpent
	case isEmpty && u.hasForm:
		u.failure = ErrFormWasRead
		return u.failure
	case err == nil, err == io.EOF:
		return err
	case u.stage == complete && u.total > 0 && errors.Is(err, http.ErrBodyReadAfterClose):
		// The transport reads once more after the last byte. If the response has begun by then, the server has
		// closed the body, and that failure would cut the response off. See https://go.dev/issue/40747.
		return io.EOF
	case u.stage == closed, u.hasSubstitute(): // we have closed it, or it is the caller's, so the client is not to blame
		return err
	}
	u.failure = clientsFault(u.in.Context(), err)
	return cmp.Or(u.failure, err)
}

// yieldToAnswer delays one kind of error. If a response begins before its client has been told to continue, the server
// closes the body. The transport drops its connection when it learns of that, so the response gets a moment to arrive first.
func (u *upload) yieldToAnswer(err error) {
	const headStart = time.Second
	if errors.Is(err, http.ErrBodyReadAfterClose) && u.holds(func() bool { return u.hasOpenAnswer && u.total == 0 }) {
		time.Sleep(headStart)
	}
}
