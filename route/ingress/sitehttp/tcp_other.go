//go:build !linux

package sitehttp

import "net"

func hasUnsent(net.Conn) bool { return false }
