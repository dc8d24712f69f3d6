package sitehttp

import (
	"bufio"
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// maxIdle limits the idle connections to one endpoint. With fewer than there are
// clients, connections are closed and opened until no port is left.
const maxIdle = 4096

// A pool keeps idle connections for plain requests.
type pool struct {
	opts     *Options
	unusable atomic.Bool // the dialer hides its sockets, so they cannot be checked

	mu   sync.Mutex
	idle map[string][]*conn // by endpoint; a sweep is due unless it is nil
}

func (p *pool) dial(ctx context.Context, endpoint string, timeout time.Duration) (*conn, error) {
	ctx, cancel := withTimeout(ctx, timeout)
	defer cancel()
	socket, err := p.opts.DialContext(ctx, "tcp", endpoint)
	if err != nil {
		return nil, err
	}
	// Connections that were opened together should not expire together.
	age := p.opts.MaxConnAge - rand.N(p.opts.MaxConnAge)/4
	c := &conn{pool: p, endpoint: endpoint, socket: socket, expires: time.Now().Add(age)}
	c.reader, c.onReadable = bufio.NewReader(c), c.checkAndWrite
	if s, ok := socket.(syscall.Conn); ok {
		c.raw, _ = s.SyscallConn()
	}
	if c.raw == nil {
		p.unusable.Store(true)
	}
	return c, nil
}

// get returns the most recently used connection to an endpoint, or nil.
func (p *pool) get(endpoint string, now time.Time) *conn {
	for {
		c := p.pop(endpoint)
		if c == nil || now.Before(c.expires) {
			return c
		}
		c.socket.Close()
	}
}

func (p *pool) pop(endpoint string) (c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if idle := p.idle[endpoint]; len(idle) > 0 {
		last := len(idle) - 1
		c, idle[last] = idle[last], nil
		p.idle[endpoint] = idle[:last]
	}
	return c
}

func (p *pool) put(c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.idle == nil {
		p.idle = make(map[string][]*conn)
		time.AfterFunc(p.opts.MaxConnAge/2, p.sweep)
	}
	if idle := p.idle[c.endpoint]; len(idle) < maxIdle {
		p.idle[c.endpoint] = append(idle, c)
	} else {
		c.socket.Close()
	}
}

// sweep closes expired connections, and repeats as long as any are left. An unused
// Handler therefore needs no cleanup.
func (p *pool) sweep() {
	now := time.Now()
	p.closeIf(func(c *conn) bool { return now.After(c.expires) })
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		p.idle = nil
	} else {
		time.AfterFunc(p.opts.MaxConnAge/2, p.sweep)
	}
}

func (p *pool) closeIf(unwanted func(*conn) bool) {
	var closing []*conn
	p.mu.Lock()
	for endpoint, idle := range p.idle {
		for _, c := range idle {
			if unwanted(c) {
				closing = append(closing, c)
			}
		}
		if p.idle[endpoint] = slices.DeleteFunc(idle, unwanted); len(p.idle[endpoint]) == 0 {
			delete(p.idle, endpoint)
		}
	}
	p.mu.Unlock()
	for _, c := range closing {
		c.socket.Close()
	}
}
