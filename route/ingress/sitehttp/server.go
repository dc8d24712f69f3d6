package sitehttp

import (
	"cmp"
	"context"
	"net/http"
	"sync"
	"time"
)

// An HTTP/2 connection has room for the windows of all its streams, so that a body
// which is not being read cannot hold up the others.
const (
	maxStreams   = 250
	streamWindow = 128 << 10
	connWindow   = 32 << 20
)

// NewServer returns a server for h that speaks HTTP/1 and HTTP/2, with or without
// TLS. A client has a minute and 64 KiB for its request line and headers, and may
// be idle for two minutes. Bodies have no total time limit, so that streams work;
// see Options.ClientTimeout. An HTTP/2 connection has up to 250 requests, each with
// up to 128 KiB of unread body. The caller may change any field.
func NewServer(h http.Handler) *http.Server {
	clientTimeout := defaultClientTimeout
	own, _ := h.(*Handler)
	if own != nil {
		clientTimeout = own.clientTimeout()
	}
	s := &http.Server{
		Handler:           h,
		Protocols:         new(http.Protocols),
		MaxHeaderBytes:    64 << 10,
		ReadHeaderTimeout: time.Minute,
		IdleTimeout:       2 * time.Minute,
		ConnContext:       withSocket,
		ConnState:         noteConnState,
		// net/http's own answer to OPTIONS * waits for a body without a limit.
		DisableGeneralOptionsHandler: own != nil,
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams:          maxStreams,
			MaxReceiveBufferPerStream:     streamWindow,
			MaxReceiveBufferPerConnection: connWindow,
			WriteByteTimeout:              clientTimeout, // a stream cannot be reset while its connection is stuck
		},
	}
	s.Protocols.SetHTTP1(true)
	s.Protocols.SetHTTP2(true)
	s.Protocols.SetUnencryptedHTTP2(true)
	return s
}

// Drain stops the servers of h gracefully. For one second, responses ask clients
// to close their connections, because Server.Shutdown alone would close those on
// which a request is just arriving. On a [Handler.Listener], Drain also waits for
// requests whose head has begun to arrive, unless it pauses for five seconds. It then shuts
// the servers down and waits for all requests, including WebSockets, and for the
// connections that linger. One whose idle HTTP/2 client ignores GOAWAY, or has left the network, does so
// for five seconds. One whose client is still receiving or has paused takes longer; see [Handler.Listener].
// A client gets the whole response that is under way, but has to send again any request that it
// began before the end of that response.
//
// If ctx ends first, Drain closes the remaining connections and returns the
// context's error. The Handler should not be used afterwards.
func (h *Handler) Drain(ctx context.Context, servers ...*http.Server) error {
	defer h.closeIdle()
	defer h.endGrace()

	h.draining.Store(true)
	for l := range h.listeners.Range {
		l.(*listener).stop() // Shutdown reports its error
	}
	_ = sleep(ctx, time.Second) // it is an error only if work is left, as found below

	unheard := waitWhile(ctx, h.isBeingAsked)
	failures := shutDown(ctx, servers)
	if ctx.Err() != nil {
		for d := range h.unframed.Range {
			reset(d.(*downstream).socket)
		}
	}
	for i, s := range servers {
		if failures[i] != nil {
			s.Close()
		}
	}
	// A server forgets upgraded and closed connections.
	unfinished := waitWhile(ctx, func() bool { return h.requests.used.Load()+h.lingering.Load() > 0 })
	return cmp.Or(unfinished, cmp.Or(failures...), unheard)
}

// shutDown shuts all servers down at the same time, and returns the result of each.
func shutDown(ctx context.Context, servers []*http.Server) []error {
	results := make([]error, len(servers))
	var running sync.WaitGroup
	for i, s := range servers {
		running.Go(func() { results[i] = s.Shutdown(ctx) })
	}
	running.Wait()
	return results
}

func (h *Handler) isBeingAsked() bool {
	for _, c := range h.clients.Range {
		if c.(*clientConn).isAsking() {
			return true
		}
	}
	return false
}

func waitWhile(ctx context.Context, busy func() bool) error {
	for busy() {
		if sleep(ctx, 10*time.Millisecond) != nil {
			return ctx.Err()
		}
	}
	return nil
}

// closeIdle closes the connections to backends that serve no request.
func (h *Handler) closeIdle() {
	h.pool.closeIf(func(*conn) bool { return true })
	h.lanes.retireAll()
	if t, ok := h.opts.Transport.(interface{ CloseIdleConnections() }); ok {
		t.CloseIdleConnections()
	}
}
