package rewritehttp

// Passing on an early answer, which is a response that begins before the upload has ended.
//
// When a response begins, the server of net/http discards up to 256 KB of the upload, unless the response has
// "Connection: close". With that header, however, the connection ends with the response, and a client that is
// still sending may get a reset in place of it. So there are two treatments:
//
//   - A refusal, such as a 413, or any short page is held until it is whole. The backend is then done, so the
//     rest of the upload is discarded, and the page follows on a connection that stays open.
//   - Any other answer, such as an echo or a report of progress, is streamed with that header.

import (
	"bytes"
	"io"
	"net/http"
	"strconv"
	"time"
)

const (
	maxHeldPage = 1 << 20
	maxDiscard  = 5 * time.Second
)

// settleUpload is the step of ModifyResponse that treats an early answer.
func settleUpload(res *http.Response) {
	u := uploadOf(res.Request)
	isLeftToCaller := res.Header.Get("Connection") == "close"
	if u == nil || isLeftToCaller || !u.follow(res) {
		return
	}
	isShort := 0 <= res.ContentLength && res.ContentLength < maxHeldPage
	if (res.StatusCode > 299 || isShort) && holdPage(res) && u.abandon() {
		return
	}
	res.Header.Set("Connection", "close")
	// Go 1.27 waits for the client before it sends what is left in its buffer. This makes httputil flush each write.
	res.ContentLength = -1
}

// follow reports whether res is an early answer. If so, the upload stays open until the body of res is closed.
func (u *upload) follow(res *http.Response) bool {
	if res.StatusCode == http.StatusSwitchingProtocols || res.Body == nil || !u.keepOpen(true) {
		u.release()
		return false
	}
	res.Body = &earlyAnswer{res.Body, u}
	return true
}

// holdPage reads the body of res ahead, and reports whether it has ended within maxHeldPage.
func holdPage(res *http.Response) bool {
	page := new(bytes.Buffer)
	_, err := io.CopyN(page, res.Body, maxHeldPage)
	isWhole, rest := err == io.EOF, io.Reader(res.Body)
	if err != nil {
		rest = failedReader{err}
	}
	if isWhole && res.ContentLength < 0 && page.Len() > 0 && len(res.Trailer) == 0 { // so the client sees where it ends
		res.ContentLength = int64(page.Len())
		res.Header.Set("Content-Length", strconv.Itoa(page.Len()))
	}
	res.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(page, rest), res.Body}
	return isWhole
}

type failedReader struct{ err error }

func (r failedReader) Read([]byte) (int, error) { return 0, r.err }

// An earlyAnswer is the body of such a response.
type earlyAnswer struct {
	body   io.ReadCloser
	upload *upload
}

func (a *earlyAnswer) Read(p []byte) (int, error) {
	defer a.upload.stall.extend()
	return a.body.Read(p)
}

// Close ends the upload too. The server of Go 1.26 would reset a client that is still sending chunks, so those are
// discarded first. With a declared length, it closes the connection gently.
func (a *earlyAnswer) Close() error {
	u := a.upload
	if u.length < 0 {
		u.abandon()
	}
	u.stop()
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

// stop makes the further reads of an unfinished upload fail, so that the backend cannot take its part for the whole.
// It reports whether this call has left a part of a claimed body over.
func (u *upload) stop() bool {
	u.stall.end()
	u.mu.Lock()
	defer u.mu.Unlock()
	wasRunning := !u.isStopped && !u.isFinished
	u.isStopped = u.isStopped || wasRunning
	return wasRunning && u.isClaimed
}

// abandon stops the upload, and discards its rest for up to maxDiscard. It reports false if that has not reached
// the end. An unclaimed body is left alone, because reading it would tell the client to continue, and because
// the caller can still give it to another backend.
func (u *upload) abandon() bool {
	if !u.stop() {
		return true
	}
	hasEnded := make(chan bool, 1)
	go func() { hasEnded <- u.discard() }() // nothing interrupts a read from a silent client
	select {
	case ok := <-hasEnded:
		return ok
	case <-time.After(maxDiscard + time.Second):
		return false
	}
}

func (u *upload) discard() (hasEnded bool) {
	deadline := time.Now().Add(maxDiscard)
	u.mu.Lock()
	for u.isReading {
		u.readEnded.Wait()
	}
	u.mu.Unlock()
	buf := sharedBuffers{}.Get()
	defer sharedBuffers{}.Put(buf)
	var err error
	for err == nil && time.Now().Before(deadline) {
		_, err = u.body.Read(buf)
	}
	u.closeClientBody(err == io.EOF)
	return err == io.EOF
}
