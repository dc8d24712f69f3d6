package sitehttp

// This file asks Linux about a TCP socket.

import (
	"cmp"
	"encoding/binary"
	"net"
	"os"
	"syscall"
)

// deliveryOf returns the zero value if c hides its socket.
func deliveryOf(c net.Conn) delivery {
	socket, ok := unwrap[syscall.Conn](c)
	if !ok {
		return delivery{}
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return delivery{}
	}
	// Package syscall has no call for tcp_info, but this one returns the first 32 bytes of any option.
	var info *syscall.ICMPv6Filter
	closed := raw.Control(func(fd uintptr) {
		info, err = syscall.GetsockoptICMPv6Filter(int(fd), syscall.IPPROTO_TCP, syscall.TCP_INFO)
	})
	if closed != nil || err != nil {
		return delivery{}
	}
	var head [4]byte
	binary.NativeEndian.PutUint32(head[:], info.Data[0])
	state, retransmits, probes, unacked := head[0], head[2], head[3], info.Data[6]
	const finWait1 = 4
	return delivery{inFlight: unacked > 0, endPending: state == finWait1, retries: int(max(retransmits, probes))}
}

// uncopied only tells the kernel how far to count. With MSG_TRUNC, TCP writes nothing to it.
var uncopied [2 << 20]byte

// countArrived waits until a socket has something to read, and returns how much, up to a limit.
// It returns 0 and no error at the end of the input.
func countArrived(socket syscall.RawConn) (int, error) {
	var n int
	var peekErr error
	waitErr := socket.Read(func(fd uintptr) (done bool) {
		n, _, peekErr = syscall.Recvfrom(int(fd), uncopied[:], syscall.MSG_PEEK|syscall.MSG_TRUNC)
		return peekErr != syscall.EAGAIN
	})
	if err := cmp.Or(waitErr, os.NewSyscallError("recvfrom", peekErr)); err != nil {
		return 0, err
	}
	return n, nil
}
