package live

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"testing"
)

// Linux gives ports from 32768 on to any socket that asks, so one of those could be taken
// before the program has started. The controller's tests use the ports from 15000 on.
const firstPort, endPort = 10000, 15000

// ReserveAddr returns a TCP address on loopback for a program that the test will start. Nothing
// listens on it, and no other call returns it until the test has ended, not even in another process.
// The program cannot use the same port for UDP, as HTTP/3 would.
func ReserveAddr(t testing.TB) string {
	t.Helper()
	var lastErr error
	for range 100 {
		addr := fmt.Sprint("127.0.0.1:", firstPort+rand.IntN(endPort-firstPort))
		lock, err := reserve(addr)
		if err == nil {
			t.Cleanup(func() { lock.Close() })
			return addr
		}
		lastErr = err
	}
	t.Fatalf("this test needs a free port from %d to %d: %v", firstPort, endPort-1, lastErr)
	return ""
}

// reserve fails if addr is reserved or has a listener. The TCP port has to stay free for the
// program, so the UDP port of the same number serves as the lock.
func reserve(addr string) (lock io.Closer, err error) {
	lock, err = net.ListenPacket("udp", addr)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		lock.Close()
		return nil, err
	}
	listener.Close()
	return lock, nil
}
