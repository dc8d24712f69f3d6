package forward

import (
	"context"
	"net"
)

// Watch returns what Dial would make of conn.
func Watch(conn net.Conn) net.Conn {
	s := &socket{Conn: conn, writing: make(chan struct{}, 1)}
	s.life, s.endLife = context.WithCancel(context.Background())
	return s
}

// LargePages returns how many are held.
func LargePages() int { return int(largePages.Load()) }
