//go:build unix

package sitehttp

import "syscall"

const canProbe = true

// probe reports whether a socket is open and has nothing to read. It consumes no
// data, but a later read does not repeat its error.
func probe(fd uintptr) (quiet bool, err error) {
	var b [1]byte
	_, _, err = syscall.Recvfrom(int(fd), b[:], syscall.MSG_PEEK)
	if err == syscall.EAGAIN {
		return true, nil
	}
	return false, err
}
