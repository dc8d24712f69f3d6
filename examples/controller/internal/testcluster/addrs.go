package testcluster

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

// These ports are below the range that the kernel assigns, so no connection takes one
// while its server starts or restarts.
const firstPort, endPort = 15000, 30000

// locks keeps the garbage collector from closing the sockets that reserve ports.
var locks struct {
	sync.Mutex
	sockets []net.PacketConn
}

// FreeAddrs returns n loopback addresses on which nobody listens. Until this process
// ends, no other call returns one of them, not even in another process. A server cannot
// use the same port for UDP, as HTTP/3 would. Like httptest.NewServer, FreeAddrs panics
// if it cannot listen on loopback.
func FreeAddrs(n int) []string {
	var addrs []string
	for failures := 0; len(addrs) < n; {
		addr := fmt.Sprint("127.0.0.1:", firstPort+rand.IntN(endPort-firstPort))
		err := reserve(addr)
		if err == nil {
			addrs = append(addrs, addr)
			continue
		}
		failures++
		if failures == 100 {
			panic("testcluster: " + err.Error())
		}
	}
	return addrs
}

// reserve fails if addr is reserved or has a listener. The TCP port has to stay free for
// the server, so the UDP port of the same number serves as the lock.
func reserve(addr string) error {
	socket, err := net.ListenPacket("udp", addr)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		socket.Close()
		return err
	}
	listener.Close()

	locks.Lock()
	defer locks.Unlock()
	locks.sockets = append(locks.sockets, socket)
	return nil
}
