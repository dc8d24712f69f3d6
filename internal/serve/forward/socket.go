package forward

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/internal/serve/httpedit"
)

const (
	maxWaitForDial  = 10 * time.Second
	maxWaitForRead  = time.Second
	maxWaitForWrite = 100 * time.Millisecond
)

// Dial is the DialContext of a proxy's transport.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: maxWaitForDial}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	s := &socket{Conn: conn, writing: make(chan struct{}, 1)}
	s.life, s.endLife = context.WithCancel(context.Background())
	return s, nil
}

// A socket counts its reads for reuse.go. It also saves the response of a backend that refuses an upload and closes its
// connection. The next write of the upload then fails, and an http.Transport drops the connection as soon as it learns of
// that, although the response only waits to be read. So a socket reports its first failed write only when nothing is
// left to read, or after maxWaitForRead.
type socket struct {
	net.Conn
	reads    atomic.Uint64         // how many have returned bytes
	writing  chan struct{}         // a lock, held until the result of a write is known
	writeErr atomic.Pointer[error] // the first one
	life     context.Context       // ends when a read has failed, or by Close
	endLife  context.CancelFunc
}

// socketOf returns the socket below a connection of the transport, or nil if the caller has dialed in its own way.
func socketOf(conn net.Conn) *socket {
	if wrapper, isWrapped := conn.(interface{ NetConn() net.Conn }); isWrapped { // as by TLS
		return socketOf(wrapper.NetConn())
	}
	s, _ := conn.(*socket)
	return s
}

// hasEnded is false if s is nil.
func (s *socket) hasEnded() bool { return s != nil && s.life.Err() != nil }

func (s *socket) Write(p []byte) (int, error) {
	s.writing <- struct{}{}
	n, err := s.Conn.Write(p)
	isFirstFailure := err != nil && !errors.Is(err, os.ErrDeadlineExceeded) && s.writeErr.CompareAndSwap(nil, new(err))
	<-s.writing
	if isFirstFailure {
		select {
		case <-s.life.Done():
		case <-time.After(maxWaitForRead):
		}
	}
	return n, err
}

func (s *socket) Read(p []byte) (int, error) {
	n, err := s.Conn.Read(p)
	if n > 0 {
		s.reads.Add(1)
	}
	if err == io.EOF {
		err = s.causeOfEOF()
	}
	if err != nil {
		s.endLife()
	}
	return n, err
}

// causeOfEOF keeps a response that only ends with its connection from looking whole after a reset. The system
// reports a reset once. If a write gets it, the reads end with EOF. EPIPE means that a true end came first.
func (s *socket) causeOfEOF() error {
	select {
	case s.writing <- struct{}{}: // a write that has got the reset has noted it by now
		<-s.writing
	case <-time.After(maxWaitForWrite): // it is blocked, so there has been no reset
	}
	if err := s.writeErr.Load(); err != nil && !httpedit.IsBrokenPipe(*err) {
		return *err
	}
	return io.EOF
}

func (s *socket) Close() error {
	s.endLife()
	return s.Conn.Close()
}

func (s *socket) CloseWrite() error { return httpedit.CloseWrite(s.Conn) }
