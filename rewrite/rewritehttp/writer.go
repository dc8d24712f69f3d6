package rewritehttp

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"

	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/rewrite"
)

// A ResponseWriter maps a handler's response header back, as [MapHeader]
// does, just before the header is sent. It supports [http.ResponseController],
// [http.Flusher], [http.Hijacker] and [http.CloseNotifier] if the underlying writer does, but
// not HTTP/2 server push.
//
// It is for frameworks in which you cannot use [Handler] or [Mount], which have one built in. If several
// are nested, the innermost maps a value all the way to the client's URL and the others skip it, so no
// middleware between them may cache responses or change their paths.
//
// Informational responses other than 101, trailers, and anything written to a
// hijacked connection are not mapped.
type ResponseWriter struct {
	w        http.ResponseWriter
	finisher finisher // nil once the header is mapped
	headers  *headerList
	outer    http.Header // the values that are already meant for the client
}

// A finisher does the work of a ResponseWriter just before the header is sent. A Handler would have to
// allocate a function for that.
type finisher interface{ finish(*ResponseWriter) }

// An inverseFunc is the finisher of a writer that the caller has made.
type inverseFunc func() rewrite.Inverse

func (f inverseFunc) finish(w *ResponseWriter) { w.mapHeader(inWriter, f) }

// NewResponseWriter returns a ResponseWriter that writes to w. inverse and more
// are as for [MapHeader]. Values that are already in w's header, such as a cookie
// from an outer middleware, are meant for the client and are left alone.
//
// Call [ResponseWriter.Finish] when the handler returns.
func NewResponseWriter(w http.ResponseWriter, inverse func() rewrite.Inverse, more ...string) *ResponseWriter {
	rw := &ResponseWriter{w: w, headers: mappedHeaders(more)}
	if inverse != nil {
		rw.begin(inverseFunc(inverse))
	}
	return rw
}

// begin makes Finish map the values that are added from now on.
func (w *ResponseWriter) begin(f finisher) {
	w.finisher = f
	if w.headers.anyIn(w.Header(), nil) {
		w.outer = w.Header().Clone()
	}
}

// Finish maps the header unless that has been done. It is needed for handlers
// that set a header and return without writing. It sends nothing.
func (w *ResponseWriter) Finish() {
	if w.finisher == nil {
		return
	}
	w.finisher.finish(w)
	w.finisher = nil
}

func (w *ResponseWriter) mapHeader(at place, inverse func() rewrite.Inverse) {
	header := w.Header()
	w.headers.apply(header, w.outer, at, func() rewrite.Inverse {
		// A handler may assign the same slice to the header of every response.
		for _, h := range *w.headers {
			if values, ok := header[h.name]; ok {
				header[h.name] = slices.Clone(values)
			}
		}
		return inverse()
	})
}

// Header returns the header of the underlying writer.
func (w *ResponseWriter) Header() http.Header { return w.w.Header() }

// WriteHeader sends the header, after mapping it if the status is final.
func (w *ResponseWriter) WriteHeader(status int) {
	if status >= http.StatusOK || status == http.StatusSwitchingProtocols {
		w.Finish()
	}
	w.w.WriteHeader(status)
}

// Write writes to the body, which is not mapped.
func (w *ResponseWriter) Write(b []byte) (int, error) {
	w.Finish()
	return w.w.Write(b)
}

// ReadFrom copies r to the body, so that the server can still use sendfile.
func (w *ResponseWriter) ReadFrom(r io.Reader) (int64, error) {
	if w.finisher == nil {
		return io.Copy(w.w, r)
	}
	f := w.finishForNow()
	n, err := io.Copy(w.w, r)
	if n == 0 {
		w.begin(f)
	}
	return n, err
}

// finishForNow is Finish before a call that may turn out to send nothing. The handler can then still redirect to an
// error page, so mapping has to begin again with the result.
func (w *ResponseWriter) finishForNow() finisher {
	if f, isCallers := w.finisher.(inverseFunc); isCallers { // it has been promised a single call
		w.finisher = inverseFunc(sync.OnceValue(f))
	}
	f := w.finisher
	w.Finish()
	return f
}

// Flush is like FlushError, but discards the error.
func (w *ResponseWriter) Flush() { _ = w.FlushError() }

// FlushError sends the header and any buffered data to the client.
func (w *ResponseWriter) FlushError() error {
	f := w.finishForNow()
	err := http.NewResponseController(w.w).Flush()
	if f != nil && errors.Is(err, http.ErrNotSupported) {
		w.begin(f)
	}
	return err
}

// Hijack lets the caller take over the connection. What the client has sent already comes first from the
// connection, and is not left in the buffer, which an httputil.ReverseProxy would ignore. The connection
// is then wrapped, so do not assert that it is a *net.TCPConn.
func (w *ResponseWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) { return httpedit.Hijack(w.w) }

// CloseNotify is for frameworks such as gin, which take [http.CloseNotifier] for granted. If no
// underlying writer has the method, the channel never receives. New code uses the request's context.
func (w *ResponseWriter) CloseNotify() <-chan bool { return httpedit.CloseNotify(w.w) }

// Unwrap returns the underlying writer, for [http.ResponseController].
func (w *ResponseWriter) Unwrap() http.ResponseWriter { return w.w }
