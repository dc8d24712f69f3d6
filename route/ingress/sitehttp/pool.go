package sitehttp

import (
	"bufio"
	"context"
	"crypto/tls"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"time"
)

// maxIdle limits the idle connections to one endpoint. With fewer than there are
// clients, connections are closed and opened until no port is left.
const maxIdle = 4096

// sweepDelay lets one sweep close the connections that expire at about the same time.
const sweepDelay = 250 * time.Millisecond

// A pool keeps idle HTTP/1 connections.
type pool struct {
	opts *Options

	mu      sync.Mutex
	idle    map[destination][]*conn
	sweeper *time.Timer
	due     time.Time // of the next sweep, or zero
}

func (p *pool) dial(ctx context.Context, to destination, timeout time.Duration) (*conn, error) {
	ctx, cancel := withTimeout(ctx, timeout)
	defer cancel()
	socket, err := p.opts.DialContext(ctx, "tcp", to.endpoint)
	if err != nil {
		return nil, err
	}
	// Connections that were opened together should not expire together.
	age := p.opts.MaxConnAge - rand.N(p.opts.MaxConnAge)/4
	c := &conn{Conn: socket, pool: p, to: to, retires: time.Now().Add(age), budget: maxResponseHeader}
	var stream io.ReadWriter = c
	if to.tls != nil {
		c.tls = tls.Client(c, to.tlsConfig())
		if err := c.tls.HandshakeContext(ctx); err != nil {
			c.Close()
			return nil, err
		}
		stream = c.tls
	}
	c.reader, c.writer, c.onReadable = bufio.NewReader(stream), stream, c.checkAndWrite
	if s, ok := socket.(syscall.Conn); ok && canProbe {
		c.raw, _ = s.SyscallConn()
	}
	return c, nil
}

// get returns the most recently used connection to a destination, or nil.
func (p *pool) get(to destination) *conn {
	for c := p.pop(to); c != nil; c = p.pop(to) {
		c.idle = time.Since(c.used)
		if c.idle < c.expires.Sub(c.used) {
			return c
		}
		c.retire()
	}
	return nil
}

func (p *pool) pop(to destination) (c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if idle := p.idle[to]; len(idle) > 0 {
		last := len(idle) - 1
		c, idle[last] = idle[last], nil
		p.idle[to] = idle[:last]
	}
	return c
}

func (p *pool) put(c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.idle == nil {
		p.idle, p.sweeper = make(map[destination][]*conn), time.AfterFunc(never, p.sweep)
	}
	if idle := p.idle[c.to]; len(idle) < maxIdle {
		p.idle[c.to] = append(idle, c)
		p.sweepAfter(c.expires)
	} else {
		c.Close()
	}
}

// sweepAfter makes sure that a sweep follows soon after t. The caller holds p.mu.
func (p *pool) sweepAfter(t time.Time) {
	if p.due.IsZero() || t.Before(p.due) {
		p.due = t
		p.sweeper.Reset(time.Until(t) + sweepDelay)
	}
}

// sweep closes expired connections, and repeats as long as any are left. An unused
// Handler therefore needs no cleanup.
func (p *pool) sweep() {
	now := time.Now()
	p.closeIf(func(c *conn) bool { return now.After(c.expires) })
}

func (p *pool) closeIf(unwanted func(*conn) bool) {
	var closing []*conn
	p.mu.Lock()
	p.due = time.Time{}
	for to, idle := range p.idle {
		for _, c := range idle {
			if unwanted(c) {
				closing = append(closing, c)
			} else {
				p.sweepAfter(c.expires)
			}
		}
		p.idle[to] = slices.DeleteFunc(idle, unwanted)
		if len(p.idle[to]) == 0 {
			delete(p.idle, to)
		}
	}
	p.mu.Unlock()
	for _, c := range closing {
		c.retire()
	}
}
