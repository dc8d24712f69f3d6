package sitehttp

import (
	"net"
	"syscall"
)

// hasUnsent reports whether the peer has yet to acknowledge the end of a half-closed connection,
// and so has not received all that came before.
func hasUnsent(c net.Conn) bool {
	const finWait1 = 4
	var info [4]byte // the beginning of tcp_info, whose first byte is the state; zero after an error
	if socket, ok := unwrap[syscall.Conn](c); ok {
		if raw, err := socket.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) {
				info, _ = syscall.GetsockoptInet4Addr(int(fd), syscall.IPPROTO_TCP, syscall.TCP_INFO)
			})
		}
	}
	return info[0] == finWait1
}
