//go:build !plan9

package httpedit

import (
	"errors"
	"syscall"
)

// IsBrokenPipe reports whether a write has failed because the peer has closed its connection.
func IsBrokenPipe(err error) bool { return errors.Is(err, syscall.EPIPE) }

// IsHangUp also holds if the peer has reset it.
func IsHangUp(err error) bool { return IsBrokenPipe(err) || errors.Is(err, syscall.ECONNRESET) }
