package httpedit

import (
	"bufio"
	"bytes"
	"errors"
	"net"
	"net/http"
)

// Hijack takes over the connection of w. It moves the bytes that the server has read ahead from the buffer into the
// connection. They then arrive once, whether the caller reads the buffer, the connection, or first one and then the other.
func Hijack(w http.ResponseWriter) (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil || buffered == nil || buffered.Reader == nil || buffered.Reader.Buffered() == 0 {
		return conn, buffered, err
	}
	waiting, _ := buffered.Peek(buffered.Reader.Buffered()) // which cannot fail
	conn = &replayingConn{conn, bytes.NewReader(bytes.Clone(waiting))}
	// The server's reader is left alone, because a goroutine may still be reading the request's body from it.
	return conn, bufio.NewReadWriter(bufio.NewReader(conn), buffered.Writer), nil
}

// A replayingConn returns some bytes before those of its connection.
type replayingConn struct {
	net.Conn
	first *bytes.Reader
}

func (c *replayingConn) Read(p []byte) (int, error) {
	if c.first.Len() > 0 {
		return c.first.Read(p)
	}
	return c.Conn.Read(p)
}

func (c *replayingConn) CloseWrite() error { return CloseWrite(c.Conn) }

// CloseWrite ends the sending half of conn, as a tunnel does when its other side has finished. A wrapper of a
// connection has to pass that method on.
func CloseWrite(conn net.Conn) error {
	if half, ok := conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
