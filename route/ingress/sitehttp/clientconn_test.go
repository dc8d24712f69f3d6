package sitehttp

import (
	"bytes"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestBatches(t *testing.T) {
	run := func(name string, test func(t *testing.T, c *clientConn, client net.Conn)) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				near, far := net.Pipe()
				c := &clientConn{Conn: near, h: New(nil, nil)}
				c.changed.L = &c.mu
				c.http2.Store(true)
				c.h.conns.take(1)
				test(t, c, far)
				c.Close()
				time.Sleep(defaultClientTimeout + 1)
				assert.Zero(t, c.h.InUse())
			})
		})
	}
	run("arrive whole and in order", func(t *testing.T, c *clientConn, client net.Conn) {
		data := make([]byte, 3<<20)
		rand.NewChaCha8([32]byte{}).Read(data)
		go func() {
			defer c.Close()
			for rest, n := data, 1; len(rest) > 0; rest, n = rest[n:], n*2+1 {
				n = min(n, len(rest))
				c.Write(rest[:n])
			}
		}()
		got, _ := io.ReadAll(client)
		assert.True(t, bytes.Equal(data, got))
	})
	run("a write waits for room until its deadline", func(t *testing.T, c *clientConn, _ net.Conn) {
		due := time.Now().Add(time.Hour)
		c.SetWriteDeadline(due)
		n, err := c.Write(make([]byte, 1<<20))
		assert.ErrorIs(t, err, os.ErrDeadlineExceeded)
		assert.Equal(t, 256<<10, n)
		assert.Zero(t, time.Until(due))
	})
	run("Drain waits for the last one", func(t *testing.T, c *clientConn, client net.Conn) {
		io.WriteString(c, "abc")
		c.SetWriteDeadline(time.Now()) // as crypto/tls does before it closes
		c.Close()
		start := time.Now()
		time.AfterFunc(30*time.Second, func() {
			got, _ := io.ReadAll(client)
			assert.Equal(t, "abc", string(got))
		})
		assert.NoError(t, c.h.Drain(t.Context()))
		assert.Equal(t, 30*time.Second, time.Since(start).Round(time.Second))
	})
	run("the last one is given up", func(_ *testing.T, c *clientConn, _ net.Conn) { io.WriteString(c, "abc") })
}

type halfClosable struct{ net.Conn }

func (halfClosable) CloseWrite() error { return nil }

func TestLingeringIsBounded(t *testing.T) {
	for name, tt := range map[string]struct {
		sent        int // in HTTP/2
		pause, want time.Duration
	}{
		"a silent client":              {0, time.Hour, 5 * time.Second},
		"one that keeps sending":       {0, 4 * time.Second, 30 * time.Second},
		"a silent one in HTTP/2":       {1 << 20, time.Hour, 5 * time.Second},
		"one that keeps acknowledging": {1 << 20, 4 * time.Second, 5 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				near, far := net.Pipe()
				c, start := &clientConn{Conn: halfClosable{near}, h: New(nil, nil)}, time.Now()
				c.changed.L = &c.mu
				c.unread.Store(true)
				c.wrote.Store(true)
				c.http2.Store(tt.sent > 0)
				go func() {
					if tt.sent > 0 {
						c.Write(make([]byte, tt.sent))
					}
					c.Close()
					for err := error(nil); err == nil; time.Sleep(tt.pause) {
						_, err = far.Write([]byte("a"))
					}
				}()
				io.Copy(io.Discard, far)
				assert.Equal(t, tt.want, time.Since(start))
				time.Sleep(2 * time.Hour)
			})
		})
	}
}

func TestLingeringFollowsDelivery(t *testing.T) {
	var (
		arrived   = delivery{}
		receiving = delivery{endPending: true}
		vanished  = delivery{endPending: true, retries: maxRetries}
	)
	// Each state of the socket lasts for the given number of seconds, and the last one for ever.
	type phase struct {
		delivery
		seconds float64
	}
	for name, tt := range map[string]struct {
		http2            bool
		phases           []phase
		earliest, latest float64
	}{
		"a vanished client":                   {false, []phase{{vanished, 0}}, 0, 0.1},
		"a vanished one in HTTP/2":            {true, []phase{{vanished, 0}}, 5, 5},
		"a paused one":                        {false, []phase{{receiving, 25}, {arrived, 0}}, 25, 26},
		"a slow one in HTTP/2":                {true, []phase{{receiving, 20}, {arrived, 0}}, 24, 25},
		"one that loses its network a while":  {true, []phase{{receiving, 8}, {vanished, 3}, {receiving, 9}, {arrived, 0}}, 24, 25},
		"one that vanishes while it receives": {true, []phase{{receiving, 8}, {vanished, 0}}, 12, 13},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				near, _ := net.Pipe()
				c, start, polls := &clientConn{Conn: near}, time.Now(), 0
				c.http2.Store(tt.http2)
				c.discardInput(func(net.Conn) delivery {
					polls++
					left := time.Since(start).Seconds()
					for _, p := range tt.phases {
						if left < p.seconds {
							return p.delivery
						}
						left -= p.seconds
					}
					return tt.phases[len(tt.phases)-1].delivery
				})
				took := time.Since(start).Seconds()
				assert.GreaterOrEqual(t, took, tt.earliest)
				assert.LessOrEqual(t, took, tt.latest)
				assert.LessOrEqual(t, polls, 6+int(took), "after the first few, there is one poll a second")
			})
		})
	}
}
