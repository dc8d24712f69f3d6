package redirecthttp

// Keeping a value in the header Vary.

import (
	"io"
	"net/http"
	"slices"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// A varyWriter adds a value to Vary, and adds it again if it is gone when the header is sent. Handlers lose
// it with Header.Set, http.TimeoutHandler replaces it, and a ReverseProxy clears the header after a 1xx response.
type varyWriter struct {
	*rewritehttp.ResponseWriter // which maps nothing, but passes on the optional methods

	value  string
	isSent bool
}

func newVaryWriter(w http.ResponseWriter, value string) *varyWriter {
	v := &varyWriter{ResponseWriter: rewritehttp.NewResponseWriter(w, nil), value: value}
	v.restore()
	return v
}

// restore adds the value unless the header has it, or has been sent.
func (w *varyWriter) restore() {
	if w.isSent {
		return
	}
	header := w.Header()
	values := header["Vary"]
	if !slices.Contains(values, w.value) {
		header["Vary"] = append(slices.Clip(values), w.value) // a handler may give every response the same slice
	}
}

// prepare has to be called before anything that sends the final header.
func (w *varyWriter) prepare() {
	w.restore()
	w.isSent = true
}

func (w *varyWriter) WriteHeader(status int) {
	if status >= http.StatusOK || status == http.StatusSwitchingProtocols {
		w.prepare()
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *varyWriter) Write(b []byte) (int, error) {
	w.prepare()
	return w.ResponseWriter.Write(b)
}

func (w *varyWriter) ReadFrom(r io.Reader) (int64, error) {
	w.restore()
	n, err := w.ResponseWriter.ReadFrom(r)
	w.isSent = w.isSent || n > 0
	return n, err
}

func (w *varyWriter) Flush() { _ = w.FlushError() }

func (w *varyWriter) FlushError() error {
	w.prepare()
	return w.ResponseWriter.FlushError()
}
