package rewritehttp

// Passing on an early answer, which is a response that begins before the upload has ended.
//
// When a response begins, the server of net/http discards up to 256 KB of the upload, unless the response has
// "Connection: close". With that header, however, the connection ends with the response, and a client that is
// still sending may get a reset in place of it. So there are two treatments:
//
//   - A refusal, such as a 413, or any short page is held until it is whole. The backend is then done, so the
//     rest of the upload is discarded, and the page follows on a connection that stays open.
//   - Any other answer, such as an echo or a report of progress, is streamed with that header. nginx, however,
//     stops sending when an answer begins, and the server would wait for the rest before it ends that answer. So
//     an upload with a declared length first gets a chance to finish.

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"strconv"
	"time"
)

const (
	maxHeldPage       = 1 << 20
	maxWaitForUpgrade = 5 * time.Second
	maxClientPause    = 500 * time.Millisecond // it may be waiting for the answer
	maxBackendPause   = 100 * time.Millisecond // it may be waiting until its answer is read
)

// settleUpload is the step of ModifyResponse that treats an early answer.
func settleUpload(res *http.Response) error {
	u := uploadOf(res.Request)
	if u == nil {
		return nil
	}
	if res.StatusCode == http.StatusSwitchingProtocols {
		finishBeforeTunnel(u, res)
		return nil
	}
	answer := u.follow(res)
	if answer == nil {
		return nil
	}
	if res.Header.Get("Connection") == "close" {
		answer.atEnd = leaveRest
		return nil
	}
	isShort := 0 <= res.ContentLength && res.ContentLength < maxHeldPage
	holds, givesUp := res.StatusCode > 299 || isShort, func() bool { return false }
	if !holds && u.length >= 0 {
		deadline := time.Now().Add(u.timeToDiscard())
		hasBackendPaused := u.awaitEnd(deadline)
		if u.state().isFinished {
			return nil
		}
		// nginx asks to close its connection by default. The answer may be an endless stream, so that hold has an end.
		holds = hasBackendPaused && u.isLast
		givesUp = func() bool { return u.state().isFinished || time.Now().After(deadline) }
	}
	if holds {
		isWhole, err := holdPage(res, givesUp)
		if err != nil {
			return cmp.Or(u.state().readErr, err) // a transport drops its connection after a failed read of the upload
		}
		// An unclaimed body is not discarded, because reading it would tell the client to continue, and because the
		// caller can still give it to another backend.
		if isWhole && (!u.stop() || u.discardRest(maxDiscard)) {
			return nil
		}
	}
	if !u.closesGently() {
		answer.atEnd = discardRest
	}
	res.Header.Set("Connection", "close")
	// The server waits for the client before it sends what is left in its buffer. This makes httputil flush each write.
	res.ContentLength = -1
	return nil
}

// awaitEnd waits as long as the upload goes on. The time of a read is the client's, and that between two reads is
// the backend's. A backend that has not invited the body has not paused.
func (u *upload) awaitEnd(deadline time.Time) (hasBackendPaused bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for !u.isFinished && !u.isClosed && !u.isStopped && time.Now().Before(deadline) {
		received, wasReading, pause := u.received, u.isReading, maxBackendPause
		if wasReading {
			pause = maxClientPause
		}
		hasMoved := func() bool { return u.received != received || u.isReading != wasReading || u.isClosed }
		if !u.waitUntil(hasMoved, min(pause, time.Until(deadline))) {
			return u.isClaimed && !wasReading
		}
	}
	return u.isClaimed && u.isClosed && u.readErr == nil
}

// waitUntil reports whether holds has come true within the limit. The caller has locked u.mu.
func (u *upload) waitUntil(holds func() bool, limit time.Duration) bool {
	isLate := false
	timer := time.AfterFunc(limit, func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		isLate = true
		u.changed.Broadcast()
	})
	defer timer.Stop()
	for !holds() && !isLate {
		u.changed.Wait()
	}
	return holds()
}

// finishBeforeTunnel waits for the end of the body, behind which the new protocol begins. Otherwise the transport
// and the tunnel would both read from the client. If the body does not end, the proxy fails for lack of a protocol.
func finishBeforeTunnel(u *upload, res *http.Response) {
	u.mu.Lock()
	hasEnded := u.waitUntil(func() bool { return u.isFinished || u.isClosed || u.isStopped }, maxWaitForUpgrade)
	u.isStopped = u.isStopped || !hasEnded
	isCut := u.isClaimed && !u.isFinished
	u.mu.Unlock()
	if isCut {
		res.Body.Close()
		res.Header.Del("Upgrade")
	}
}

// follow returns nil unless res is an early answer. The upload then stays open until the body of res is closed.
// A ProxyTransport and ModifyResponse both call it, since a proxy may lack either, and the second finds it done.
func (u *upload) follow(res *http.Response) *earlyAnswer {
	u.mu.Lock()
	isEarly := !u.isFinished && res.StatusCode != http.StatusSwitchingProtocols && res.Body != nil
	if isEarly && u.answer == nil {
		u.answer, u.staysOpen = &earlyAnswer{body: res.Body, upload: u}, true
		res.Body = u.answer
	}
	answer := u.answer
	u.mu.Unlock()
	if !isEarly {
		u.release()
		return nil
	}
	return answer
}

// holdPage reads the body of res ahead, and reports whether it has ended within maxHeldPage. It asks givesUp before
// each read. Nothing can interrupt a read, and one in the background could write the trailers while httputil reads them.
func holdPage(res *http.Response, givesUp func() bool) (isWhole bool, err error) {
	page, buf := new(bytes.Buffer), sharedBuffers{}.Get()
	defer sharedBuffers{}.Put(buf)
	for err == nil && page.Len() < maxHeldPage && !givesUp() {
		var n int
		n, err = res.Body.Read(buf)
		page.Write(buf[:n])
	}
	isWhole = err == io.EOF
	if err != nil && !isWhole {
		return false, err
	}
	if isWhole && res.ContentLength < 0 && page.Len() > 0 && len(res.Trailer) == 0 { // so the client sees where it ends
		res.ContentLength = int64(page.Len())
		res.Header.Set("Content-Length", strconv.Itoa(page.Len()))
	}
	res.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(page, res.Body), res.Body}
	return isWhole, nil
}

// An earlyAnswer is the body of such a response.
type earlyAnswer struct {
	body   io.ReadCloser
	upload *upload
	atEnd  disposal
}

// A disposal says what becomes of the rest of an upload when its answer is closed.
type disposal int8

const (
	spoilChunks disposal = iota // the caller may have rejected the answer; a declared length exposes a part by itself
	discardRest                 // so that the client gets no reset
	leaveRest                   // the caller has asked for streaming
)

func (a *earlyAnswer) Read(p []byte) (int, error) { return a.body.Read(p) }

// Close ends the upload too.
func (a *earlyAnswer) Close() error {
	u := a.upload
	switch hasRest := u.stop(); {
	case hasRest && a.atEnd == discardRest:
		u.discardRest(maxSilence)
	case hasRest && a.atEnd == spoilChunks && u.length < 0:
		u.spoil()
	}
	u.release()
	if u.awaitsClient() { // the transport for HTTP/2 would wait for that read too
		go a.body.Close()
		return nil
	}
	return a.body.Close()
}

func (u *upload) awaitsClient() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.isReading
}
