package httpedit

// Keeping names in the header Vary.

import (
	"net/http"

	"github.com/readdress/readdress/internal/text/vary"
)

// NewVaryWriter returns a Writer that adds names to Vary, in one line with those that it already has. It also
// adds them at once, for a handler that takes over the connection and writes that header itself.
func NewVaryWriter(w http.ResponseWriter, names []string) *Writer {
	v := &varyEditor{names: names}
	v.writer = Writer{w: w, editor: v}
	v.writer.Edit()
	return &v.writer
}

type varyEditor struct {
	writer Writer // held here to save an allocation
	names  []string
	line   string // what Edit has last written
}

func (v *varyEditor) Edit(header http.Header) {
	lines := header["Vary"]
	if len(lines) == 1 && lines[0] == v.line && v.line != "" {
		return
	}
	lines = vary.Join(lines, v.names...)
	header["Vary"], v.line = lines, lines[0]
}
