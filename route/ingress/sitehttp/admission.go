package sitehttp

// This file enforces Options.MaxConns.
//
// A client can have its whole response, or close its connection, and connect again before the
// server has got round to closing the old one. A connection beyond the limit therefore waits
// briefly for a slot before it is refused.
//
// Connections that linger have an allowance of their own. When that is used up, new connections
// are refused, because closing an old one could cut its response.

import (
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// slotWait is enough for the server to close a connection, and for a client's system to send
// a delayed acknowledgment of that.
const slotWait = 200 * time.Millisecond

// A slotQueue lines up the connections that wait for a slot.
type slotQueue struct {
	places quota
	turn   chan struct{} // is filled by the first in line
	// closedUntil is a Handler.age. Once a connection has waited in vain, the limit is really
	// exceeded, and the next ones are refused without delay.
	closedUntil atomic.Int64
}

// takeSlot reports whether there was room for another connection. Those that linger have as much room
// again, and take slots only beyond that.
func (h *Handler) takeSlot() bool {
	taken := h.conns.take(1)
	if !taken {
		return false
	}
	free := h.conns.limit - h.conns.used.Load()
	if excess := h.lingering.Load() - h.conns.limit; excess > free {
		h.conns.give(1)
		return false
	}
	return true
}

// joinQueue reports whether a connection may wait for a slot. If so, it has to call awaitSlot.
func (h *Handler) joinQueue() bool {
	if h.age() < time.Duration(h.queue.closedUntil.Load()) {
		return false
	}
	return h.queue.places.take(1)
}

// awaitSlot reports whether it has got a slot in time.
func (h *Handler) awaitSlot() bool {
	defer h.queue.places.give(1)
	due := h.age() + slotWait
	h.queue.turn <- struct{}{} // those in front are due earlier
	defer func() { <-h.queue.turn }()
	for {
		taken := h.takeSlot()
		if taken {
			return true
		}
		if now := h.age(); now >= due {
			h.queue.closedUntil.Store(int64(now + slotWait))
			return false
		}
		time.Sleep(time.Millisecond)
	}
}

// A gate accepts only connections that have got a slot. It does so on a goroutine of its own. If
// Accept itself waited, an overload would pile up in the system's backlog instead of being refused.
type gate struct {
	*listener
	start    sync.Once
	arrivals chan arrival
}

type arrival struct {
	socket net.Conn
	err    error
}

func (g *gate) next() (net.Conn, error) {
	g.start.Do(func() { go g.acceptAll() })
	select {
	case a := <-g.arrivals:
		return a.socket, a.err
	case <-g.closed:
		return nil, net.ErrClosed
	}
}

func (g *gate) acceptAll() {
	var waiting sync.WaitGroup
	for !isClosed(g.closed) {
		socket, err := g.Listener.Accept()
		if err != nil {
			waiting.Wait() // the server may accept nothing after an error
			g.pass(arrival{err: err})
			continue
		}
		admitted := false
		if g.h.queue.places.used.Load() == 0 { // nobody is overtaken
			admitted = g.h.takeSlot()
		}
		if admitted {
			g.h.queue.closedUntil.Store(0)
			g.pass(arrival{socket: socket})
			continue
		}
		joined := g.h.joinQueue()
		if joined {
			waiting.Go(func() { g.passLater(socket) })
		} else {
			socket.Close()
		}
	}
}

func (g *gate) passLater(socket net.Conn) {
	admitted := g.h.awaitSlot()
	if admitted {
		g.pass(arrival{socket: socket})
	} else {
		socket.Close()
	}
}

// pass hands a connection or an error to Accept, unless the listener is closed first.
func (g *gate) pass(a arrival) {
	select {
	case g.arrivals <- a:
	case <-g.closed:
		if a.socket != nil {
			g.h.conns.give(1)
			a.socket.Close()
		}
	}
}
