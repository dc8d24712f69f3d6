package forward

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// A pause of the client or of the backend may mean that it is waiting for the answer to move.
const (
	clientLull  = 500 * time.Millisecond
	backendLull = 100 * time.Millisecond
)

// A client that reads nothing keeps its page in memory, at almost no cost to itself. So only a few pages can be large.
const (
	maxHeldPage   = 1 << 20
	maxSmallPage  = 32 << 10
	maxLargePages = 64
)

var largePages atomic.Int32 // how many are held, by all proxies

// Settle is the last step of ModifyResponse, and treats a response whose upload may not have ended. It fails only if
// a page breaks off while it is held.
func Settle(res *http.Response) error {
	switch u := uploadOf(res.Request); {
	case u == nil, res.Body == nil, u.is(complete): // nothing has been overtaken
	case !u.isHTTP1():
		wasGivenBack := u.claim()
		if wasGivenBack { // the body was left open for another backend, and holds the window of its connection
			u.closeBody()
		}
	case res.StatusCode == http.StatusSwitchingProtocols:
		canSwitch := u.finishBeforeTunnel()
		if !canSwitch {
			res.Body.Close()
			res.Header.Del("Upgrade") // so that httputil fails for lack of a protocol
		}
	default:
		return u.treat(res)
	}
	return nil
}

// finishBeforeTunnel reports whether the new protocol can begin. That is behind the body, or else the transport and
// the tunnel would both read from the client. A body that has never been asked for does not count.
func (u *upload) finishBeforeTunnel() bool {
	u.Lock()
	defer u.Unlock()
	u.await(func() bool { return u.stage > flowing || u.isGivenBack() }, maxDiscard)
	switch u.stage {
	case unread: // the connection now belongs to the tunnel, so the body must be neither read nor discarded
		u.raise(closed)
	case flowing: // the wait has run out in the middle of the body
		u.raise(stopped)
		return false
	}
	return u.stage == complete || u.total == 0
}

// treat takes the steps that answer_choice.go chooses, until the early answer res can be sent.
func (u *upload) treat(res *http.Response) (err error) {
	s := situation{
		status:         res.StatusCode,
		pageLength:     res.ContentLength,
		uploadLength:   u.length,
		isStreamWanted: res.Header.Get("Connection") == "close",
		isLastRequest:  u.in.Close,
		expects100:     expects100(u.in),
	}
	deadline := time.Now().Add(u.timeToDiscard())
	answer := &earlyAnswer{upload: u, body: res.Body}
	res.Body = answer
	u.update(func() { u.hasOpenAnswer = true })
	isUploadOver := func() bool { return u.is(complete) || time.Now().After(deadline) }
	for last := justArrived; err == nil; {
		switch s.next(last) {
		case awaitUpload:
			last = u.awaitEnd(deadline)
		case holdPage:
			last, err = answer.hold(res, func() (shouldStop bool) { return false })
		case holdForBackend:
			last, err = answer.hold(res, isUploadOver)
		case holdForClient:
			last, err = answer.hold(res, u.watchClient())
		case discardRest:
			last = u.discardBehindPage()
		case passOn:
			return nil
		case stream:
			res.Header.Set("Connection", "close")
			res.ContentLength = -1 // which makes httputil flush each write
			return nil
		}
	}
	return Cause(res.Request, err)
}

// watchClient returns a function that reports whether a paused client has gone on.
func (u *upload) watchClient() func() bool {
	var before int64
	u.update(func() { before = u.total })
	return func() bool { return u.holds(func() bool { return u.total != before || !u.isReading }) }
}

// awaitEnd waits as long as the upload moves. The time of a read is the client's, and that between two reads is
// the backend's. A backend that has not invited the body has not paused.
func (u *upload) awaitEnd(deadline time.Time) outcome {
	u.Lock()
	defer u.Unlock()
	for u.stage != complete {
		total := u.total
		wasReading := u.isReading
		pause := backendLull
		if wasReading {
			pause = clientLull
		}
		hasMoved := u.await(func() bool { return u.total != total || u.isReading != wasReading }, min(pause, time.Until(deadline)))
		switch {
		case !hasMoved && wasReading: // the read has got nothing
			return clientPaused
		case !hasMoved && total > 0 && u.failure == nil: // the transport has sent a part, and asks for no more
			return backendPaused
		case !hasMoved, time.Now().After(deadline): // the upload was never invited, has failed, or takes too long
			return gaveUp
		}
	}
	return nothingIsLeft
}

// discardBehindPage lets the client finish its upload, so that it can keep its connection. Closing the body can take
// seconds, and so is left until the page has been sent.
func (u *upload) discardBehindPage() outcome {
	if u.is(closed) && !u.hasPendingRead() { // an earlier attempt has ended it, and this one has sent a stored copy
		return nothingIsLeft
	}
	isWhole := u.discard(wholeRest, maxDiscard)
	if expects100(u.in) { // a pending read would then keep the page from the client
		u.closeBody()
	}
	if isWhole || u.is(unread) {
		return nothingIsLeft
	}
	return gaveUp
}

// An earlyAnswer is the body of a response that has overtaken its upload.
type earlyAnswer struct {
	upload   *upload
	body     io.ReadCloser
	held     bytes.Buffer // its beginning, if that has been read ahead
	freeSlot func()       // takes it out of largePages; nil if it is not counted
}

// hold reads the body ahead, and gives res a Content-Length if it is whole. It asks shouldStop only between reads, since
// nothing can interrupt one, and one in the background could write the trailers while httputil reads them.
func (a *earlyAnswer) hold(res *http.Response, shouldStop func() bool) (_ outcome, err error) {
	buffer := make([]byte, 8<<10)
	for n := 0; err == nil && a.reserveRoom() && !shouldStop(); {
		n, err = a.body.Read(buffer)
		a.held.Write(buffer[:n])
	}
	if err != io.EOF {
		return gaveUp, err
	}
	if res.ContentLength < 0 && a.held.Len() > 0 && len(res.Trailer) == 0 { // so that the client sees where it ends
		res.ContentLength = int64(a.held.Len())
		res.Header.Set("Content-Length", strconv.Itoa(a.held.Len()))
	}
	return pageIsWhole, nil
}

// reserveRoom reports whether more may be held, and takes a slot in largePages if that needs one.
func (a *earlyAnswer) reserveRoom() bool {
	if a.held.Len() >= maxHeldPage {
		return false
	}
	if a.held.Len() <= maxSmallPage || a.freeSlot != nil {
		return true
	}
	count := largePages.Add(1)
	if count > maxLargePages {
		largePages.Add(-1)
		return false
	}
	a.freeSlot = sync.OnceFunc(func() { largePages.Add(-1) })
	context.AfterFunc(a.upload.in.Context(), a.freeSlot) // in case the caller replaces the body without closing it
	return true
}

func (a *earlyAnswer) Read(p []byte) (int, error) {
	if a.held.Len() > 0 {
		a.upload.touch()
		return a.held.Read(p)
	}
	return a.body.Read(p)
}

// Close ends the upload too.
func (a *earlyAnswer) Close() error {
	if a.freeSlot != nil {
		a.freeSlot()
	}
	u := a.upload
	if u.length >= 0 && !u.in.Close { // the server then gives the client time to read before it closes the connection
		u.discard(shortRest, maxSilence)
	} else { // it would close the connection on a client that is still sending
		u.discard(wholeRest, maxSilence)
	}
	u.closeBody()
	u.update(func() { u.hasOpenAnswer = false })
	if u.hasPendingRead() { // a transport for HTTP/2 would wait for that read
		go a.body.Close()
		return nil
	}
	return a.body.Close()
}
