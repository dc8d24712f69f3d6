package rewritehttp

// Receiving the response of a backend that refuses an upload and closes its connection.
//
// The next write of the upload then fails. An http.Transport drops the connection as soon as it learns of that,
// although the response has arrived and only waits to be read.

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/httpedit"
)

const (
	maxWaitForRead  = time.Second
	maxWaitForWrite = 100 * time.Millisecond
)

func dialBackend(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: 10 * time.Second}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &patientConn{Conn: conn, writing: make(chan struct{}, 1), readsEnded: make(chan struct{})}, nil
}

// A patientConn reports its first failed write only when nothing is left to read, or after maxWaitForRead.
type patientConn struct {
	net.Conn
	writing    chan struct{}         // a lock, held until the result of a write is known
	writeErr   atomic.Pointer[error] // the first one
	readsEnded chan struct{}         // is closed when a read has failed, or by Close
	endOnce    sync.Once
}

func (c *patientConn) Write(p []byte) (int, error) {
	c.writing <- struct{}{}
	n, err := c.Conn.Write(p)
	isFirstFailure := err != nil && !errors.Is(err, os.ErrDeadlineExceeded) && c.noteFailure(err)
	<-c.writing
	if isFirstFailure {
		select {
		case <-c.readsEnded:
		case <-time.After(maxWaitForRead):
		}
	}
	return n, err
}

func (c *patientConn) noteFailure(err error) (isFirst bool) {
	return c.writeErr.CompareAndSwap(nil, &err)
}

func (c *patientConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err == io.EOF {
		err = c.causeOfEOF()
	}
	if err != nil {
		c.endReads()
	}
	return n, err
}

// causeOfEOF keeps a response that only ends with its connection from looking whole after a reset. The system
// reports a reset once. If a write gets it, the reads end with EOF. EPIPE means that a true end came first.
func (c *patientConn) causeOfEOF() error {
	select {
	case c.writing <- struct{}{}: // a write that has got the reset has noted it by now
		<-c.writing
	case <-time.After(maxWaitForWrite): // it is blocked, so there has been no reset
	}
	if err := c.writeErr.Load(); err != nil && !httpcopy.IsBrokenPipe(*err) {
		return *err
	}
	return io.EOF
}

func (c *patientConn) endReads() { c.endOnce.Do(func() { close(c.readsEnded) }) }

func (c *patientConn) Close() error {
	c.endReads()
	return c.Conn.Close()
}

func (c *patientConn) CloseWrite() error { return httpedit.CloseWrite(c.Conn) }
