package rewritehttp

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"slices"

	"github.com/readdress/readdress/rewrite"
)

// A ResponseWriter reverse-maps a handler's response header, as [MapHeader]
// does, just before the header is sent. It supports [http.ResponseController],
// [http.Flusher] and [http.Hijacker] if the underlying writer does.
//
// Informational responses other than 101, trailers, and anything written to a
// hijacked connection are not mapped.
type ResponseWriter struct {
	w       http.ResponseWriter
	inverse func() rewrite.Inverse // nil once the header is mapped
	headers headerList
	outer   http.Header // set before the handler ran
}

// NewResponseWriter returns a ResponseWriter that writes to w. inverse and more
// are as for [MapHeader]. Values that are already in w's header, such as a cookie
// from an outer middleware, are meant for the client and are left alone.
//
// Call [ResponseWriter.Finish] when the handler returns.
func NewResponseWriter(w http.ResponseWriter, inverse func() rewrite.Inverse, more ...string) *ResponseWriter {
	rw := &ResponseWriter{w: w, inverse: inverse, headers: mappedHeaders(more)}
	if rw.headers.anyIn(w.Header()) {
		rw.outer = w.Header().Clone()
	}
	return rw
}

// Finish maps the header unless that has been done. It is needed for handlers
// that set a header and return without writing. It sends nothing.
func (w *ResponseWriter) Finish() {
	if w.inverse == nil {
		return
	}
	header := w.Header()
	w.headers.apply(header, w.outer, func() rewrite.Inverse {
		// A handler may assign the same slice to the header of every response.
		for _, h := range w.headers {
			if values, ok := header[h.name]; ok {
				header[h.name] = slices.Clone(values)
			}
		}
		return w.inverse()
	})
	w.inverse = nil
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
	w.Finish()
	return io.Copy(w.w, r)
}

// Flush is like FlushError, but discards the error.
func (w *ResponseWriter) Flush() { _ = w.FlushError() }

// FlushError sends the header and any buffered data to the client.
func (w *ResponseWriter) FlushError() error {
	w.Finish()
	return http.NewResponseController(w.w).Flush()
}

// Hijack lets the caller take over the connection.
func (w *ResponseWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return http.NewResponseController(w.w).Hijack()
}

// Unwrap returns the underlying writer, for [http.ResponseController].
func (w *ResponseWriter) Unwrap() http.ResponseWriter { return w.w }
