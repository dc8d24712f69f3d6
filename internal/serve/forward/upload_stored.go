package forward

// A body that needs no upload, because the program holds all of it.

import (
	"io"
	"sync/atomic"
)

// A storedBody is a seekable body that a middleware has put in the place of the client's. It can be rewound for another
// backend, so the transport must not close it.
type storedBody struct {
	io.ReadSeeker
	hasForm  bool        // as for an upload
	hasBytes atomic.Bool // a read has returned some, whether or not the body has been rewound since
}

func (b *storedBody) Read(p []byte) (int, error) {
	n, err := b.ReadSeeker.Read(p)
	if n > 0 {
		b.hasBytes.Store(true)
	}
	if err == io.EOF && b.hasForm && !b.hasBytes.Load() { // the middleware has not rewound it
		return 0, ErrFormWasRead
	}
	return n, err
}

func (*storedBody) Close() error { return nil }
