package rewritehttp

// Getting rid of the rest of an upload that its backend no longer reads.

import (
	"context"
	"errors"
	"io"
	"net/http"
	"reflect"
	"sync"
	"time"
)

const (
	maxDiscard = 5 * time.Second
	maxSilence = time.Second // of a client that has its response already
)

// hasCallersSubstitute reports whether the transport reads a body of the caller's. That need not come from
// the client's body at all, so it decides itself whether to close that.
func (u *upload) hasCallersSubstitute() bool { return !isSameBody(u.body, u.clientBody) }

// closesGently reports whether the server lets a client that is still sending read the response, before it closes
// the connection. Otherwise the client can get a reset in its place.
func (u *upload) closesGently() bool { return u.length >= 0 && !u.isLast }

// spoil keeps another backend from getting the rest of a claimed body.
func (u *upload) spoil() {
	_, canRewind := u.clientBody.(io.Seeker)
	if !canRewind && !u.hasCallersSubstitute() {
		u.noteUsedUp()
		u.clientBody.Close()
	}
}

var errUsedUp = errors.New("rewritehttp: another backend has read the request's body")

// usedUp has the chunked bodies that an upload has closed, each with that upload, until its request ends. A wrapper
// such as http.MaxBytesReader repeats io.EOF even after Close, so a fallback would send an empty body as the whole.
// That fallback gets the caller's own request, in whose context nothing can be noted.
var usedUp sync.Map

func (u *upload) noteUsedUp() {
	body := u.clientBody
	mayRepeatEOF := u.length < 0 && reflect.TypeOf(body).Kind() == reflect.Pointer
	if !mayRepeatEOF || u.requestCtx.Value(http.ServerContextKey) == nil || u.requestCtx.Done() == nil {
		return
	}
	if _, isKnown := usedUp.LoadOrStore(body, u); !isKnown {
		context.AfterFunc(u.requestCtx, func() { usedUp.Delete(body) })
	}
}

// isUsedUp reports whether the client's body ends before its first byte because another attempt or upload has read it.
func (u *upload) isUsedUp() bool {
	u.mu.Lock()
	isFirstRead, wasRead := u.received == 0, u.wasRead
	u.mu.Unlock()
	if isFirstRead && wasRead {
		return true
	}
	if !isFirstRead || reflect.ValueOf(u.clientBody).Kind() != reflect.Pointer || u.hasCallersSubstitute() {
		return false
	}
	reader, ok := usedUp.Load(u.clientBody)
	return ok && reader != u
}

// discardRest reads a stopped upload for a limited time, and reports whether it has reached the end. It gives up
// sooner if the client sends nothing for the time patience.
func (u *upload) discardRest(patience time.Duration) bool {
	limit := u.timeToDiscard()
	progress, hasEnded := make(chan struct{}, 1), make(chan bool, 1)
	go func() { hasEnded <- u.discardUntil(time.Now().Add(limit), progress) }() // nothing interrupts a read
	tooLate, silence := time.After(limit+limit/5), time.NewTimer(patience)
	for {
		select {
		case ok := <-hasEnded:
			return ok
		case <-progress:
			silence.Reset(patience)
		case <-silence.C:
			return false
		case <-tooLate:
			return false
		}
	}
}

// timeToDiscard leaves half of the request's remaining time for sending the response.
func (u *upload) timeToDiscard() time.Duration {
	limit := maxDiscard
	if deadline, ok := u.requestCtx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	if server, ok := u.requestCtx.Value(http.ServerContextKey).(*http.Server); ok && server.WriteTimeout > 0 {
		limit = min(limit, time.Until(u.began.Add(server.WriteTimeout))/2)
	}
	return limit
}

func (u *upload) discardUntil(deadline time.Time, progress chan<- struct{}) (hasEnded bool) {
	u.mu.Lock()
	for u.isReading {
		u.changed.Wait()
	}
	u.isReading = true
	u.mu.Unlock()
	defer func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		u.isReading = false
		u.changed.Broadcast()
	}()
	buf := sharedBuffers{}.Get()
	defer sharedBuffers{}.Put(buf)
	var err error
	for err == nil && time.Now().Before(deadline) {
		_, err = u.body.Read(buf)
		select {
		case progress <- struct{}{}:
		default:
		}
	}
	u.spoil()
	return err == io.EOF
}
