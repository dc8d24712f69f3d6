//go:build !linux

package sitehttp

import (
	"errors"
	"net"
	"syscall"
)

func deliveryOf(net.Conn) delivery { return delivery{} }

func countArrived(syscall.RawConn) (int, error) { return 0, errors.ErrUnsupported }
