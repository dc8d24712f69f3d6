package observehttp

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"

	"github.com/readdress/readdress/internal/serve/httpedit"
)

// A countedBody has an atomic count, because a transport may still be reading it when the handler has returned.
type countedBody struct {
	io.ReadCloser
	count atomic.Int64
}

func (b *countedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.count.Add(int64(n))
	return n, err
}

// A writer has the optional methods itself, because routers such as gin do not follow Unwrap.
type writer struct {
	http.ResponseWriter
	status int // 0 until a final one is sent
	count  int64
	err    error // of the first call that could not send its part of the response
}

func (w *writer) WriteHeader(status int) {
	w.ResponseWriter.WriteHeader(status) // first, since it panics for an invalid status
	if status >= http.StatusOK || status == http.StatusSwitchingProtocols {
		w.status = cmp.Or(w.status, status)
	}
}

// note records a call that has sent the header, if no earlier one has, and n bytes.
func (w *writer) note(n int64, err error) {
	w.status = cmp.Or(w.status, http.StatusOK)
	w.count += n
	if w.err == nil && err != http.ErrBodyNotAllowed && err != http.ErrHijacked { // those leave the response whole
		w.err = err
	}
}

func (w *writer) Write(b []byte) (int, error) {
	n, err := w.ResponseWriter.Write(b)
	w.note(int64(n), err)
	return n, err
}

// ReadFrom lets the server use sendfile. If r gives nothing, no header is sent, and an error page can follow.
func (w *writer) ReadFrom(r io.Reader) (int64, error) {
	n, err := io.Copy(w.ResponseWriter, r)
	if n > 0 || w.status != 0 {
		w.note(n, err)
	}
	return n, err
}

func (w *writer) Flush() { _ = w.FlushError() }

func (w *writer) FlushError() error {
	err := http.NewResponseController(w.ResponseWriter).Flush()
	if !errors.Is(err, http.ErrNotSupported) {
		w.note(0, err)
	}
	return err
}

// probe finds out whether the client can still be written to. A short response fits into the server's buffer even
// after the deadline, and a handler may have moved that.
func (w *writer) probe() {
	_, err := w.Write(nil)
	if err != http.ErrHijacked { // after which Flush would panic
		w.Flush()
	}
}

func (w *writer) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := httpedit.Hijack(w.ResponseWriter)
	if err == nil {
		w.status = cmp.Or(w.status, http.StatusSwitchingProtocols)
	}
	return conn, buffered, err
}

func (w *writer) CloseNotify() <-chan bool { return httpedit.CloseNotify(w.ResponseWriter) }

func (w *writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }
