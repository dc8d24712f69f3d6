// Package controller serves a cluster's Ingresses, HTTPProxies and HTTPRoutes.
//
// Data flows one way. Watches decode objects into the store. One goroutine builds
// routes from a view of the store and swaps them into the handlers, whenever
// something that the last build read has changed. Endpoints bypass the builds. The
// replica that holds the Lease compares the latest builds with the cluster, and
// writes status, Events and the Services of Gateways; serving never waits for it.
//
// Tables are rebuilt whole, because Ingresses affect one another through hosts, aliases
// and canaries.
package controller

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/client-go/dynamic"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/readdress/readdress/examples/controller/internal/compress"
	"github.com/readdress/readdress/examples/controller/internal/password"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

type controller struct {
	Config
	reader, writer dynamic.Interface
	metadata       metadata.Interface
	core           coreclient.CoreV1Interface
	leases         coordinationclient.LeasesGetter
	store          *store
	feeds          []*feed
	metrics        *metrics
	accessLog      *slog.Logger
	takeovers      takeovers

	handler           *sitehttp.Handler             // for Ingresses and HTTPProxies
	ports             map[portKey]*port             // for Gateways; owned by the goroutine that builds
	lastConfigMaps    map[string]*ingress.ConfigMap // by dialect; owned by that goroutine too
	guard             *guard.Guard
	authTransport     *http.Transport
	defaultBackendTLS *tls.Config
	fallback          *tls.Certificate // for hosts that have no other; nil without -drop-in
	ready             atomic.Bool
	lastFailure       atomic.Int64 // when a failed request was last logged, in Unix seconds
	lastUnbuffered    atomic.Int64 // the same for a body that was not buffered, in minutes
	draining          sync.WaitGroup

	ingressBuild                 atomic.Pointer[ingressBuild]
	gatewayBuild                 atomic.Pointer[gatewayBuild]
	ingressBuilds, gatewayBuilds atomic.Uint64 // how many there have been
	ingressPanic, gatewayPanic   buildPanic    // owned by the goroutine that builds
}

// Run serves until ctx ends, and then drains its connections. It returns an error
// only if it cannot start; it waits for an API server that is unreachable.
func Run(ctx context.Context, cfg Config) error {
	cfg.setDefaults()
	if err := cfg.validate(); err != nil {
		return err
	}
	return newController(cfg).run(ctx)
}

func (c *controller) run(ctx context.Context) (err error) {
	if err := c.connect(); err != nil {
		return fmt.Errorf("%w; outside a cluster, set -kubeconfig", err)
	}
	if c.DropIn {
		if c.fallback, err = generateCertificate(); err != nil {
			return err
		}
		if c.ConfigMaps["nginx"] == "" {
			c.Logger.Warn("no ConfigMap is read, so the settings and guards in that of ingress-nginx do not apply: add -configmap nginx=NAMESPACE/NAME")
		}
	}
	var listeners []net.Listener
	for _, addr := range []string{c.HTTP, c.HTTPS, c.Admin} {
		l, err := c.Listen("tcp", addr)
		if err != nil {
			return err
		}
		defer l.Close()
		listeners = append(listeners, l)
	}
	admin := c.serve(listeners[2], c.adminHandler(), nil)
	defer admin.Close()
	defer c.authTransport.CloseIdleConnections()
	c.watchAndServe(logr.NewContextWithSlogLogger(ctx, c.Logger), listeners[0], listeners[1])
	return nil
}

func newController(cfg Config) *controller {
	c := &controller{
		Config:            cfg,
		metrics:           newMetrics(),
		accessLog:         slog.New(slog.NewJSONHandler(cfg.Stdout, nil)),
		ports:             make(map[portKey]*port),
		lastConfigMaps:    make(map[string]*ingress.ConfigMap),
		authTransport:     &http.Transport{DialContext: cfg.DialContext, MaxIdleConnsPerHost: 256, IdleConnTimeout: time.Minute},
		defaultBackendTLS: &tls.Config{InsecureSkipVerify: cfg.InsecureBackends},
	}
	if c.DropIn && c.InsecureBackends {
		c.authTransport.TLSClientConfig = &tls.Config{InsecureSkipVerify: true}
	}
	c.metrics.registry.MustRegister(prometheus.CollectorFunc(c.collectExpiries))
	c.store = newStore(c.fetch, c.metrics.forget)
	c.store.endpoints.ExternalNames, c.store.endpoints.Lenient = c.ExternalNames, c.DropIn
	c.guard = guard.New(&guard.Options{
		ParseHash:          password.Parse,
		Transport:          c.authTransport,
		NoLimits:           !c.EnforceLimits && !c.DropIn,
		ClientCertificates: true,
	})
	c.handler = sitehttp.New(nil, c.proxyOptions())
	return c
}

func (c *controller) proxyOptions() *sitehttp.Options {
	opts := &sitehttp.Options{
		Endpoints:      c.endpoints,
		Middleware:     compress.Middleware,
		TrustedProxies: c.TrustedProxies,
		Forwarded:      ingress.Forwarded{Pass: c.TrustedHeaders},
		DialContext:    c.DialContext,
		TLSConfig:      c.backendTLS,
		MaxConns:       int(c.MaxConns),
		MaxRequests:    int(c.MaxRequests),
		Done:           c.observeRequest,
	}
	if c.DropIn {
		opts.Buffers.Dir = os.TempDir() // as in nginx, a body that cannot be buffered fails
	}
	return opts
}

// endpoints returns the addresses of a backend. That of a mirror may be no Service.
func (c *controller) endpoints(b *ingress.Backend) []string {
	switch {
	case b.Invalid:
		return nil
	case b.Service.Name == "" && b.Upstream != "" && c.dialsAnyAddress():
		return []string{b.Upstream}
	}
	return c.store.endpoints.Lookup(b)
}

// dialsAnyAddress reports whether an object may send requests to an address of its choice.
func (c *controller) dialsAnyAddress() bool { return c.DropIn || c.ExternalNames }

// connect creates the API clients. Each has its own rate limit, so that a flood of
// writes does not delay the renewal of the Lease.
func (c *controller) connect() (err error) {
	config := c.REST
	if config == nil && c.Kubeconfig != "" {
		config, err = clientcmd.BuildConfigFromFlags("", c.Kubeconfig)
	} else if config == nil {
		config, err = rest.InClusterConfig()
	}
	if err != nil {
		return err
	}
	reads, writes := rest.CopyConfig(config), rest.CopyConfig(config)
	reads.QPS = -1 // the feeds and maxFetches limit how many there are at a time
	reads.Wrap(func(next http.RoundTripper) http.RoundTripper { return watchMonitor{c, next} })
	writes.QPS, writes.Burst, writes.Timeout = 50, 100, time.Minute
	var errs [5]error
	c.reader, errs[0] = dynamic.NewForConfig(reads)
	c.metadata, errs[1] = metadata.NewForConfig(reads)
	c.writer, errs[2] = dynamic.NewForConfig(writes)
	c.core, errs[3] = coreclient.NewForConfig(writes)
	writes.Timeout = c.LeaseDuration / 3 // a request that hangs leaves time for another
	c.leases, errs[4] = coordinationclient.NewForConfig(writes)
	return cmp.Or(errs[:]...)
}

func (c *controller) watchAndServe(ctx context.Context, plain, secure net.Listener) {
	var background sync.WaitGroup
	defer background.Wait()

	// The watches outlive ctx, because the last requests need current endpoints too.
	watching, stopWatching := context.WithCancel(context.WithoutCancel(ctx))
	defer stopWatching()
	c.startFeeds(ctx, func(f *feed) { background.Go(func() { c.watch(watching, f) }) })
	defer c.draining.Wait()
	defer func() {
		for _, p := range c.ports {
			c.drain(p.handler, p.server)
		}
	}()
	if !c.firstBuild(ctx) {
		return
	}

	tunnels := c.front(secure, true)
	servers := []*http.Server{
		c.serve(c.handler.Listener(c.front(plain, false)), c.handler, nil),
		c.serve(c.handler.Listener(tunnels), http.HandlerFunc(c.serveTLS), &tls.Config{GetConfigForClient: c.handshake}),
	}
	c.ready.Store(true)
	c.Logger.Info("ready", "http", plain.Addr(), "https", secure.Addr())
	background.Go(func() { c.elect(ctx) })
	background.Go(func() { c.follow(ctx, "the log", c.builds, c.reportOnce(c.logProblem)) })
	background.Go(func() { c.follow(ctx, "the log", c.anyChange, c.hintAtClasses()) })
	c.rebuildUntil(ctx)

	// Load balancers go on sending connections until they notice that the pod stops.
	c.ready.Store(false)
	c.Logger.Info("shutting down")
	delay, cancel := context.WithTimeout(watching, c.ShutdownDelay)
	defer cancel()
	c.rebuildUntil(delay)
	c.drain(c.handler, servers...)
	c.draining.Go(func() {
		ctx, cancel := context.WithTimeout(watching, c.DrainTimeout)
		defer cancel()
		sleep(ctx, time.Second) // the last connections may yet become tunnels
		tunnels.Drain(ctx)
	})
}

// firstBuild builds until nothing is missing, and reports whether ctx is still live.
func (c *controller) firstBuild(ctx context.Context) bool {
	for pause := time.Duration(0); sleep(ctx, pause); pause = time.Second {
		c.rebuild()
		if c.hasBothBuilds() && !slices.ContainsFunc(c.views(), func(v *view) bool { return v.incomplete != nil }) {
			return true
		}
	}
	return false
}

// rebuildUntil applies changes until ctx ends. There is no delay to collect them:
// those that arrive during one build go into the next together.
func (c *controller) rebuildUntil(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-c.store.wake:
			c.rebuild()
		case <-time.After(retryInterval):
			c.rebuild()
		}
	}
}

// rebuild repeats the builds that are out of date.
func (c *controller) rebuild() {
	changes, before, start := c.store.takeChanges(), c.builds(), time.Now()
	ingresses, gateways := c.ingressBuild.Load(), c.gatewayBuild.Load()
	if c.ingressPanic.isDue(ingresses == nil || ingresses.outdated(changes)) {
		c.tryBuild(c.buildIngresses, &c.ingressBuilds, &c.ingressPanic)
	}
	if c.ingressBuilds.Load() == 0 { // the requests of Gateways need that build too
		return
	}
	if c.gatewayPanic.isDue(gateways == nil || gateways.outdated(changes)) {
		c.tryBuild(c.buildGateways, &c.gatewayBuilds, &c.gatewayPanic)
	}
	if c.builds() != before && c.hasBothBuilds() {
		c.metrics.rebuilds.Inc()
		c.metrics.rebuildDuration.Observe(time.Since(start).Seconds())
		c.observeBuilds()
		c.store.contents.prune(c.views())
	}
}

func (c *controller) builds() uint64 { return c.ingressBuilds.Load() + c.gatewayBuilds.Load() }

// hasBothBuilds reports whether a build of each kind has ended without a panic. Gateways are not built
// before the Ingresses have been, so their count decides.
func (c *controller) hasBothBuilds() bool { return c.gatewayBuilds.Load() > 0 }

func (c *controller) anyChange() uint64 { return c.builds() + c.store.version.Load() }

func (c *controller) views() []*view {
	return []*view{c.ingressBuild.Load().view, c.gatewayBuild.Load().view}
}

// serve starts a server, with TLS if config is not nil.
func (c *controller) serve(l net.Listener, h http.Handler, config *tls.Config) *http.Server {
	server := sitehttp.NewServer(h)
	server.TLSConfig = config
	server.DisableGeneralOptionsHandler = true // as NewServer does for a Handler that is not wrapped
	server.ErrorLog = log.New(serverLog{c.Logger}, "", 0)
	go func() {
		var err error
		if config != nil {
			err = server.ServeTLS(l, "", "")
		} else {
			err = server.Serve(l)
		}
		if !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) {
			c.ready.Store(false)
			c.Logger.Error("cannot serve", "address", l.Addr(), "error", err)
		}
	}()
	return server
}

// drain shuts servers down in the background.
func (c *controller) drain(h *sitehttp.Handler, servers ...*http.Server) {
	c.draining.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), c.DrainTimeout)
		defer cancel()
		if err := h.Drain(ctx, servers...); err != nil {
			c.Logger.Warn("connections were cut", "error", err)
		}
	})
}
