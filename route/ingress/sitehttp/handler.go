package sitehttp

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"hash/maphash"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/variable"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// A Handler is a reverse proxy for a Site. Create one with [New]. It is safe for
// concurrent use.
type Handler struct {
	opts     Options
	config   atomic.Pointer[config]
	swapping sync.Mutex

	forwarded  atomic.Pointer[ingress.Forwarded]
	copyMemory quota // for mirrors

	health health
	pool   pool
	lanes  lanes

	storage   *storage
	requests  quota // in flight, including upgraded connections
	conns     quota // the slots of open connections
	queue     slotQueue
	lingering atomic.Int64 // connections that were closed, but wait for their clients
	clients   sync.Map     // the open *clientConns, by their LocalAddr
	unframed  sync.Map     // the keys are the *downstreams of running HTTP/1.0 requests whose socket is known
	created   time.Time
	listeners sync.Map // the keys are the open *listeners

	draining atomic.Bool
	drained  context.Context // done when the grace period is over
	endGrace context.CancelFunc
}

// A config is a Site with what the Handler has prepared for its routes.
type config struct {
	site      *site.Site
	routes    map[*site.Route]*route
	balancers map[string]*balancer // by balancerKey

	verifiers   map[verifierKey]*tls.Config
	authorities map[string]*x509.CertPool // by their PEM
}

// A route is a route of the Site, with the Handler's defaults applied.
type route struct {
	*ingress.Entry
	id          uint64 // is the same after a Swap
	timeouts    ingress.Timeouts
	maxBodySize int64
	backends    []backend
	middleware  http.Handler                 // nil if there is none
	limits      map[*policy.Policy]*junction // for the requests of other routes
	cookieDepth int                          // how many segments the path of the affinity cookie has by default
	keepsListed bool                         // the headers that Connection names are not removed; see prepareHeader
	choosers    []string                     // the headers for Vary
	isGuarded   bool

	mirrors    []mirror
	pages      []errorPage
	lastResort *backend // of the page for backends without endpoints, or nil
	lastStatus int      // that this page has, or 0 for that of its backend
	secondary  bool     // it leads to a mirror or an error page, and is not in the Site
}

type backend struct {
	*ingress.Backend
	addresses []string // the endpoints if Options.Endpoints is nil
	balancer  *balancer
	balance   *ingress.Balance // its own or the default, or nil
	key       []variable.Piece // of balance, or nil
	fallback  *backend
	tls       *tls.Config
	err       error // why the backend cannot be used
}

// New returns a Handler that serves s. A nil s answers 404, and a nil opts
// selects the defaults.
func New(s *site.Site, opts *Options) *Handler {
	h := &Handler{opts: opts.withDefaults(), created: time.Now()}
	h.pool.opts, h.lanes.opts, h.lanes.byKey = &h.opts, &h.opts, make(map[laneKey][]*lane)
	h.storage = newStorage(h.opts.Buffers)
	h.requests.limit, h.conns.limit = orUnlimited(h.opts.MaxRequests), orUnlimited(h.opts.MaxConns)
	h.queue.places.limit, h.queue.turn = h.conns.limit, make(chan struct{}, 1)
	h.drained, h.endGrace = context.WithCancel(context.Background())
	h.config.Store(new(config))
	h.health.downTime, h.health.seed, h.copyMemory.limit = h.opts.DownTime, maphash.MakeSeed(), maxCopyMemory
	h.SetForwarded(h.opts.Forwarded)
	h.Swap(s)
	return h
}

func (h *Handler) age() time.Duration { return time.Since(h.created) }

// Swap atomically replaces the Site, together with its policies. Requests in
// progress finish with the old one.
// Connections, the health of endpoints and the position of each weighted
// split carry over.
//
// If s is refused, as [site.Site.Err] reports, a previous Site that is not refused stays in place.
func (h *Handler) Swap(s *site.Site) {
	h.swapping.Lock()
	defer h.swapping.Unlock()
	old := h.config.Load()
	if s.Err() != nil && old.site != nil && old.site.Err() == nil {
		return
	}
	c := &config{
		routes:    make(map[*site.Route]*route, len(old.routes)),
		balancers: make(map[string]*balancer, len(old.balancers)),

		verifiers:   make(map[verifierKey]*tls.Config),
		authorities: make(map[string]*x509.CertPool),
	}
	choosers := choosingHeaders(s)
	for r := range s.Routes() {
		c.routes[r] = h.newRoute(r, c, old)
		if len(choosers) > 0 {
			c.routes[r].choosers = choosers[hostAndPath(r)]
		}
	}
	c.site = s.Continue(old.site)
	h.config.Store(c)
}

func (h *Handler) newRoute(from *site.Route, c, old *config) *route {
	e := from.Entry
	r := &route{
		Entry:       e,
		id:          h.health.routeID(e, false),
		timeouts:    mergeTimeouts(e.Timeouts, h.opts.Timeouts),
		maxBodySize: cmp.Or(e.MaxBodySize, h.opts.MaxBodySize),
		backends:    make([]backend, len(e.Backends)),
		isGuarded:   e.Policies.Guarded() && !e.IsClosed(),
	}
	r.middleware, r.limits = h.middleware(from)
	r.keepsListed = len(e.Policies) > 0 || r.middleware != nil
	if e.Affinity != nil {
		r.cookieDepth = overlap.LiteralSegments(&e.Pattern)
	}
	for i := range e.Backends {
		r.backends[i] = h.newBackend(&e.Backends[i], c, old)
	}
	secondary := func(b *ingress.Backend) *route {
		return &route{
			Entry: &noSettings, id: h.health.routeID(e, true), timeouts: h.opts.Timeouts,
			backends: []backend{h.newBackend(b, c, old)}, secondary: true,
		}
	}
	for i := range e.ErrorPages {
		p := errorPage{&e.ErrorPages[i], secondary(&e.ErrorPages[i].Backend)}
		r.pages = append(r.pages, p)
		if p.NoEndpoints && r.lastResort == nil {
			r.lastResort, r.lastStatus = &p.route.backends[0], p.kept(http.StatusServiceUnavailable)
		}
	}
	for i := range e.Mirrors {
		m := mirror{&e.Mirrors[i], secondary(&e.Mirrors[i].Backend), parseTemplate(e.Mirrors[i].Target)}
		m.route.timeouts.Request = copyTimeout
		r.mirrors = append(r.mirrors, m)
	}
	return r
}

// noSettings is the Entry of all secondary routes.
var noSettings ingress.Entry

func (h *Handler) newBackend(from *ingress.Backend, c, old *config) backend {
	b, key := backend{Backend: from, addresses: from.Addresses}, balancerKey(from)
	if len(b.addresses) == 0 {
		b.addresses = []string{from.Upstream}
	}
	b.balancer = cmp.Or(c.balancers[key], old.balancers[key])
	if b.balancer == nil {
		b.balancer = new(balancer)
	}
	c.balancers[key] = b.balancer
	b.balance = cmp.Or(b.Balance, h.opts.Balance)
	if b.balance != nil {
		if err := b.balance.Validate(); err != nil {
			b.err = fmt.Errorf("sitehttp: Options.Balance: %w", err)
			return b
		}
		b.key = parseTemplate(b.balance.Key)
	}
	if b.Fallback != nil {
		b.fallback = new(h.newBackend(b.Fallback, c, old))
	}
	b.tls, b.err = h.tlsConfig(from)
	switch {
	case b.err != nil:
	case b.Verify != nil:
		b.tls, b.err = c.verifier(b.tls, b.Verify, old)
	case b.SkipVerify && b.Scheme == "https":
		b.tls = c.unverified(b.tls, old)
	}
	return b
}

// unverified returns a copy of base, which may be nil, that accepts any certificate.
func (c *config) unverified(base *tls.Config, old *config) *tls.Config {
	key := verifierKey{base: base}
	out := cmp.Or(c.verifiers[key], old.verifiers[key])
	if out == nil {
		out = cmp.Or(base.Clone(), new(tls.Config))
		out.InsecureSkipVerify, out.ClientSessionCache = true, nil // its sessions must not serve other backends
	}
	c.verifiers[key] = out
	return out
}

func (h *Handler) tlsConfig(b *ingress.Backend) (*tls.Config, error) {
	switch {
	case b.Verify != nil && h.opts.Transport != nil:
		return nil, fmt.Errorf("sitehttp: %s must be verified, which Options.Transport may not do: use DialContext and TLSConfig instead", b.Upstream)
	case b.Scheme != "https" || b.Invalid || h.opts.Transport != nil:
		return nil, nil
	case h.opts.TLSConfig != nil:
		return h.opts.TLSConfig(b)
	case b.CASecret != "" && !b.SkipVerify:
		return nil, fmt.Errorf("sitehttp: %s must be verified with the CA in Secret %s: load it in Options.TLSConfig", b.Upstream, b.CASecret)
	}
	return nil, nil
}
