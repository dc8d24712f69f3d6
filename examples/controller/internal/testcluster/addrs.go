package testcluster

import (
	"net"
	"sync"
)

// reservations keeps the garbage collector from closing the connections that reserve ports.
var reservations struct {
	sync.Mutex
	conns []net.Conn
}

// FreeAddrs returns n loopback addresses on which nobody listens. Their ports are
// reserved until this process ends, so no other test takes one while its server starts
// or restarts. Like httptest.NewServer, it panics if it cannot listen on loopback.
func FreeAddrs(n int) []string {
	addrs := make([]string, n)
	for i := range addrs {
		addr, err := reserveAddr()
		if err != nil {
			panic("testcluster: " + err.Error())
		}
		addrs[i] = addr
	}
	return addrs
}

// reserveAddr lets the kernel choose a port, and leaves a connection to it open. The
// kernel chooses no port that has a connection. A server that asks for the port by its
// number still gets it, because servers set SO_REUSEADDR in order to restart while their
// old connections linger.
func reserveAddr() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	defer l.Close()
	addr := l.Addr().String()
	client, err := net.Dial("tcp", addr)
	if err != nil {
		return "", err
	}
	server, err := l.Accept()
	if err != nil {
		client.Close()
		return "", err
	}
	reservations.Lock()
	defer reservations.Unlock()
	reservations.conns = append(reservations.conns, client, server)
	return addr, nil
}
