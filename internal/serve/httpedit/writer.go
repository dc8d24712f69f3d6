// Package httpedit edits the header of a response just before it is sent, whatever a handler has
// done to it by then. Handlers overwrite a value with Header.Set, http.TimeoutHandler replaces it, and a
// ReverseProxy clears the whole header after a 1xx response.
package httpedit

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"runtime"
)

// An Editor changes a header. It may get the same header again, and then must not repeat its change.
type Editor interface{ Edit(http.Header) }

// A Writer has its Editor edit each header that it sends. That includes a 103, which nginx 1.22 takes for the
// final response. It passes on the optional methods of the writer below it, except for server push.
type Writer struct {
	w      http.ResponseWriter
	editor Editor
	isSent bool // the final header
}

// NewWriter returns a Writer that writes to w. Call its method Edit when the handler has returned.
func NewWriter(w http.ResponseWriter, editor Editor) *Writer { return &Writer{w: w, editor: editor} }

// Edit edits the header unless that has been sent. It is needed for a handler that returns without writing.
func (w *Writer) Edit() {
	if !w.isSent {
		w.editor.Edit(w.w.Header())
	}
}

func (w *Writer) Header() http.Header { return w.w.Header() }

func (w *Writer) WriteHeader(status int) {
	w.Edit()
	if status >= http.StatusOK || status == http.StatusSwitchingProtocols {
		w.isSent = true
	}
	w.w.WriteHeader(status)
}

func (w *Writer) Write(b []byte) (int, error) {
	w.Edit()
	w.isSent = true
	return w.w.Write(b)
}

// ReadFrom lets the server use sendfile. An empty r sends no header.
func (w *Writer) ReadFrom(r io.Reader) (int64, error) {
	w.Edit()
	n, err := io.Copy(w.w, r)
	w.isSent = w.isSent || n > 0
	return n, err
}

func (w *Writer) Flush() { _ = w.FlushError() }

// FlushError sends the header, unless the writer below cannot flush.
func (w *Writer) FlushError() error {
	w.Edit()
	err := http.NewResponseController(w.w).Flush()
	w.isSent = w.isSent || err == nil
	return err
}

func (w *Writer) Hijack() (net.Conn, *bufio.ReadWriter, error) { return Hijack(w.w) }

func (w *Writer) CloseNotify() <-chan bool { return CloseNotify(w.w) }

func (w *Writer) Unwrap() http.ResponseWriter { return w.w }

// CloseNotify calls that method of the first writer that has it, among w and those that w wraps. If there
// is none, the channel never receives.
func CloseNotify(w http.ResponseWriter) <-chan bool {
	for {
		closed, ok := tryCloseNotify(w)
		if ok {
			return closed
		}
		wrapper, ok := w.(interface{ Unwrap() http.ResponseWriter })
		if !ok {
			return nil
		}
		w = wrapper.Unwrap()
	}
}

// tryCloseNotify reports false if w lacks the method, or only pretends to have it. The writer of gin
// asserts that the one below it has it too, and only calling it shows whether that is so.
func tryCloseNotify(w http.ResponseWriter) (closed <-chan bool, ok bool) {
	notifier, ok := w.(interface{ CloseNotify() <-chan bool })
	if !ok {
		return nil, false
	}
	defer func() {
		switch failure := recover().(type) {
		case nil:
		case *runtime.TypeAssertionError:
			ok = false
		default:
			panic(failure)
		}
	}()
	return notifier.CloseNotify(), true
}
