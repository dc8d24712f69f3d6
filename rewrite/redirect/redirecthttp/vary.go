package redirecthttp

// Keeping names in the header Vary.

import (
	"io"
	"net/http"

	"github.com/readdress/readdress/internal/vary"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// A varyWriter adds names to Vary, and does so again if that has changed when a header is sent. Handlers lose
// them with Header.Set, http.TimeoutHandler replaces them, and a ReverseProxy clears the header after a 1xx response.
type varyWriter struct {
	*rewritehttp.ResponseWriter // which maps nothing, but passes on the optional methods

	names  []string
	line   string // what restore has last written
	isSent bool
}

func newVaryWriter(w http.ResponseWriter, names []string) *varyWriter {
	v := &varyWriter{ResponseWriter: rewritehttp.NewResponseWriter(w, nil), names: names}
	v.restore()
	return v
}

// restore joins the names with those of the header, unless that has been sent.
func (w *varyWriter) restore() {
	if w.isSent {
		return
	}
	header := w.Header()
	lines := header["Vary"]
	if len(lines) == 1 && lines[0] == w.line && w.line != "" {
		return
	}
	lines = vary.Join(lines, w.names...)
	header["Vary"], w.line = lines, lines[0]
}

// prepare has to be called before anything that sends the final header.
func (w *varyWriter) prepare() {
	w.restore()
	w.isSent = true
}

func (w *varyWriter) WriteHeader(status int) {
	w.restore() // also for a 103, which nginx 1.22 takes for the final response
	if status >= http.StatusOK || status == http.StatusSwitchingProtocols {
		w.isSent = true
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
