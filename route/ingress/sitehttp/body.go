package sitehttp

import (
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/http/httpguts"
)

const (
	// maxBuffered is the largest body that is read before it is forwarded. It fits
	// in a socket's buffers, so it can be written before the response is read.
	maxBuffered = 32 << 10
	// continueTimeout is how long a backend has to answer Expect: 100-continue.
	continueTimeout = time.Second
	// lingerTimeout is how long the server may discard the rest of an unwanted body,
	// so that closing the connection does not destroy the response.
	lingerTimeout = 5 * time.Second
)

// streams reports whether the request body is forwarded while it arrives.
func (x *exchange) streams() bool {
	n := x.r.ContentLength
	return n < 0 || n > maxBuffered || n > 0 && (len(x.header["Expect"]) > 0 || len(x.r.Trailer) > 0)
}

func (x *exchange) limitedBody() io.ReadCloser {
	if x.route.maxBodySize <= 0 || x.r.ContentLength == 0 {
		return x.r.Body
	}
	return http.MaxBytesReader(nil, x.r.Body, x.route.maxBodySize)
}

// readBody reads a body that is not streamed.
func (x *exchange) readBody() error {
	if x.r.ContentLength == 0 || x.streams() {
		return nil
	}
	body := make([]byte, x.r.ContentLength)
	n, err := io.ReadFull(x.r.Body, body)
	x.rec.BytesIn = int64(n)
	if err != nil {
		return fmt.Errorf("%w: %w", errBody, err)
	}
	if x.route.middleware != nil && x.r.Body != x.original {
		if n, _ := io.CopyN(io.Discard, x.r.Body, 1); n > 0 {
			return errLongBody
		}
	}
	x.body = body
	return nil
}

// closeIfUnread ends an HTTP/1 connection after a response that begins before the
// end of the request body, whose rest must not be taken for the next request.
func (x *exchange) closeIfUnread() {
	read := x.r.ContentLength == 0 || x.body != nil || x.upload != nil && x.upload.complete.Load()
	if (!read || x.original.unread()) && x.r.ProtoMajor == 1 {
		x.w.Header().Set("Connection", "close")
	}
}

// An upload streams the request body to one attempt. A pipe separates the two,
// because a Transport does not give up while it waits for a read of the body.
type upload struct {
	*io.PipeReader
	start     sync.Once
	pump      func()
	started   bool
	continued chan struct{} // receives when the body may be requested from the client
	ended     chan struct{} // closed when the pump has returned

	size     atomic.Int64
	complete atomic.Bool
	err      atomic.Pointer[error] // the client's fault
}

// attachUpload makes the client's body and trailers those of out.
func (x *exchange) attachUpload(out *http.Request, t *trip) {
	// The error is ignored because HTTP/2 is always full duplex.
	_ = http.NewResponseController(x.w).EnableFullDuplex()
	reader, writer := io.Pipe()
	u := &upload{PipeReader: reader, continued: make(chan struct{}, 1), ended: make(chan struct{})}
	x.upload, out.Body, out.Trailer = u, u, make(http.Header)
	if len(out.Header["Expect"]) == 0 {
		u.proceed()
	}
	for name := range x.r.Trailer {
		// Some backends merge trailers into the headers.
		if _, isHeader := out.Header[name]; !isHeader && passes(name, false) && httpguts.ValidTrailerHeader(name) {
			out.Trailer[name], out.ContentLength = nil, -1
		}
	}
	if out.ContentLength < 0 {
		out.TransferEncoding = []string{"chunked"}
	}

	in, body := x.r, x.limitedBody()
	u.pump = func() {
		defer close(u.ended)
		err := u.copy(writer, body, t)
		if err == nil {
			for name := range out.Trailer {
				out.Trailer[name] = in.Trailer[name]
			}
		}
		t.await(t.timeouts.Read)
		writer.CloseWithError(err)
	}
}

func (u *upload) Read(p []byte) (int, error) {
	u.start.Do(func() {
		u.started = true
		go u.pump()
	})
	return u.PipeReader.Read(p)
}

func (u *upload) copy(dst io.Writer, src io.Reader, t *trip) error {
	t.await(0)
	select { // the first read makes the server send 100 Continue
	case <-u.continued:
	case <-time.After(continueTimeout):
	case <-t.ctx.Done():
	}
	buf := buffers.Get().(*buffer)
	defer buffers.Put(buf)
	for t.ctx.Err() == nil {
		t.await(0) // a slow client is not the backend's fault
		n, err := src.Read(buf[:])
		u.size.Add(int64(n))
		u.complete.Store(err == io.EOF)
		if err != nil && err != io.EOF {
			err := fmt.Errorf("%w: %w", errBody, err)
			u.err.Store(&err)
			return err
		}
		if n > 0 {
			t.await(t.timeouts.Write)
			if _, err := dst.Write(buf[:n]); err != nil {
				return err
			}
		}
		if err == io.EOF {
			return nil
		}
	}
	return t.ctx.Err()
}

func (u *upload) proceed() {
	select {
	case u.continued <- struct{}{}:
	default:
	}
}

// withdraw keeps the body for another attempt, and reports whether it is still
// untouched. u may be nil.
func (u *upload) withdraw() bool {
	if u == nil {
		return true
	}
	u.start.Do(func() {})
	return !u.started
}

// failure returns the error from reading the client's body. u may be nil.
func (u *upload) failure() error {
	if u == nil || u.err.Load() == nil {
		return nil
	}
	return *u.err.Load()
}

// endUpload interrupts a read of the client's body. If one reached the end of the
// body after the handler had returned, the HTTP/1 server could wait forever.
func (x *exchange) endUpload() {
	u := x.upload
	if u.withdraw() {
		return
	}
	x.rec.BytesIn = u.size.Load()
	client := http.NewResponseController(x.w)
	if u.complete.Load() || x.r.ProtoMajor != 1 || client.SetReadDeadline(time.Now()) != nil {
		return
	}
	select {
	case <-u.ended:
	case <-time.After(time.Second): // middleware's own body need not heed the deadline
	}
	client.SetReadDeadline(time.Now().Add(lingerTimeout))
}
