package sitehttp

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// A Handler is a reverse proxy for a Site. Create one with [New]. It is safe for
// concurrent use.
type Handler struct {
	opts     Options
	config   atomic.Pointer[config]
	swapping sync.Mutex

	health     health
	pool       pool
	transports transports

	active   atomic.Int64 // requests, including upgraded connections
	draining atomic.Bool
	drained  context.Context // done when the grace period is over
	endGrace context.CancelFunc
}

// A config is a Site with what the Handler has prepared for its routes.
type config struct {
	site   *site.Site
	routes map[*site.Route]*route
	turns  map[string]*atomic.Uint64 // by Backend.Upstream; they outlive a Swap

	verifiers map[verifierKey]*tls.Config
}

// A route is a route of the Site, with the Handler's defaults applied.
type route struct {
	*ingress.Entry
	timeouts    ingress.Timeouts
	maxBodySize int64
	backends    []backend
	middleware  http.Handler // nil if there is none
}

type backend struct {
	*ingress.Backend
	upstream [1]string      // the endpoints if Options.Endpoints is nil
	turn     *atomic.Uint64 // rotates through the endpoints
	tls      *tls.Config
	err      error // why the backend cannot be used
}

// New returns a Handler that serves s. A nil s answers 404, and a nil opts
// selects the defaults.
func New(s *site.Site, opts *Options) *Handler {
	h := &Handler{opts: opts.withDefaults()}
	h.pool.opts, h.transports.opts = &h.opts, &h.opts
	h.drained, h.endGrace = context.WithCancel(context.Background())
	h.config.Store(new(config))
	h.Swap(s)
	return h
}

// Swap atomically replaces the Site, together with its policies. Requests in
// progress finish with the old one.
// Connections, the health of endpoints and the position of each weighted
// split carry over.
func (h *Handler) Swap(s *site.Site) {
	h.swapping.Lock()
	defer h.swapping.Unlock()
	old := h.config.Load()
	c := &config{
		routes: make(map[*site.Route]*route, len(old.routes)),
		turns:  make(map[string]*atomic.Uint64, len(old.turns)),

		verifiers: make(map[verifierKey]*tls.Config),
	}
	for r := range s.Routes() {
		c.routes[r] = &route{
			Entry:       r.Entry,
			timeouts:    mergeTimeouts(r.Entry.Timeouts, h.opts.Timeouts),
			maxBodySize: cmp.Or(r.Entry.MaxBodySize, h.opts.MaxBodySize),
			backends:    h.backends(r.Entry, c, old),
			middleware:  h.middleware(r),
		}
	}
	c.site = s.Continue(old.site)
	h.config.Store(c)
}

func (h *Handler) backends(e *ingress.Entry, c, old *config) []backend {
	list := make([]backend, len(e.Backends))
	for i := range e.Backends {
		b := &e.Backends[i]
		if c.turns[b.Upstream] == nil {
			c.turns[b.Upstream] = cmp.Or(old.turns[b.Upstream], new(atomic.Uint64))
		}
		list[i] = backend{Backend: b, upstream: [1]string{b.Upstream}, turn: c.turns[b.Upstream]}
		list[i].tls, list[i].err = h.tlsConfig(b)
		if b.Verify != nil && list[i].err == nil {
			list[i].tls, list[i].err = c.verifier(list[i].tls, b.Verify, old)
		}
	}
	return list
}

func (h *Handler) tlsConfig(b *ingress.Backend) (*tls.Config, error) {
	switch {
	case b.Verify != nil && h.opts.Transport != nil:
		return nil, fmt.Errorf("sitehttp: %s must be verified, which Options.Transport may not do: use DialContext and TLSConfig instead", b.Upstream)
	case b.Scheme != "https" || b.Invalid || h.opts.Transport != nil:
		return nil, nil
	case h.opts.TLSConfig != nil:
		return h.opts.TLSConfig(b)
	case b.CASecret != "":
		return nil, fmt.Errorf("sitehttp: %s must be verified with the CA in Secret %s: load it in Options.TLSConfig", b.Upstream, b.CASecret)
	}
	return nil, nil
}
