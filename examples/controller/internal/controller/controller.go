// Package controller serves a cluster's Ingresses, HTTPProxies and HTTPRoutes.
//
// Data flows one way. Watches decode objects into the store. One goroutine builds
// routes from a view of the store and swaps them into the handlers, whenever
// something that the last build read has changed. Endpoints bypass the builds. The
// replica that holds the Lease compares the latest builds with the cluster, and
// writes status, Events and the Services of Gateways; serving never waits for it.
package controller

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/dynamic"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/readdress/readdress/examples/controller/internal/password"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

type controller struct {
	Config
	dynamic dynamic.Interface
	core    coreclient.CoreV1Interface
	leases  coordinationclient.LeasesGetter
	store   *store
	metrics *metrics

	handler           *sitehttp.Handler             // for Ingresses and HTTPProxies
	ports             map[portKey]*port             // for Gateways; owned by the goroutine that builds
	lastConfigMaps    map[string]*ingress.ConfigMap // by dialect; owned by that goroutine too
	guard             *guard.Guard
	authTransport     *http.Transport
	defaultBackendTLS *tls.Config
	ready             atomic.Bool
	lastFailure       atomic.Int64 // when a failed request was last logged, in Unix seconds
	draining          sync.WaitGroup

	ingressBuild                 atomic.Pointer[ingressBuild]
	gatewayBuild                 atomic.Pointer[gatewayBuild]
	ingressBuilds, gatewayBuilds atomic.Uint64 // how many there have been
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

func (c *controller) run(ctx context.Context) error {
	if err := c.connect(); err != nil {
		return fmt.Errorf("%w; outside a cluster, set -kubeconfig", err)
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
		ports:             make(map[portKey]*port),
		lastConfigMaps:    make(map[string]*ingress.ConfigMap),
		authTransport:     &http.Transport{DialContext: cfg.DialContext, MaxIdleConnsPerHost: 256, IdleConnTimeout: time.Minute},
		defaultBackendTLS: &tls.Config{InsecureSkipVerify: cfg.InsecureBackends},
	}
	c.store = newStore(c.metrics.forget)
	c.store.endpoints.ExternalNames = c.ExternalNames
	c.guard = guard.New(&guard.Options{ParseHash: password.Parse, Transport: c.authTransport, NoLimits: !c.EnforceLimits})
	c.handler = sitehttp.New(nil, c.proxyOptions())
	return c
}

func (c *controller) proxyOptions() *sitehttp.Options {
	return &sitehttp.Options{
		Endpoints:      c.store.endpoints.Lookup,
		TrustedProxies: c.TrustedProxies,
		DialContext:    c.DialContext,
		TLSConfig:      c.backendTLS,
		Done:           c.observeRequest,
	}
}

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
	config = rest.CopyConfig(config)
	config.QPS, config.Burst = 50, 100
	if c.dynamic, err = dynamic.NewForConfig(config); err != nil {
		return err
	}
	if c.core, err = coreclient.NewForConfig(config); err != nil {
		return err
	}
	c.leases, err = coordinationclient.NewForConfig(config)
	return err
}

func (c *controller) watchAndServe(ctx context.Context, plain, secure net.Listener) {
	var background sync.WaitGroup
	defer background.Wait()

	// The watches outlive ctx, because the last requests need current endpoints too.
	watching, stopWatching := context.WithCancel(context.WithoutCancel(ctx))
	defer stopWatching()
	scopes := c.scopes()
	synced := make(chan struct{}, len(scopes))
	for _, scope := range scopes {
		f := &feed{c.store, scope, sync.OnceFunc(func() { synced <- struct{}{} })}
		background.Go(func() { c.watch(watching, f) })
	}
	for range scopes {
		select {
		case <-synced:
		case <-ctx.Done():
			return
		}
	}

	c.rebuild()
	servers := []*http.Server{
		c.serve(plain, c.handler, nil),
		c.serve(secure, c.handler, &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			return c.ingressBuild.Load().certificates.GetCertificate(hello)
		}}),
	}
	c.ready.Store(true)
	c.Logger.Info("ready", "http", plain.Addr(), "https", secure.Addr())
	background.Go(func() { c.elect(ctx) })
	background.Go(func() { c.follow(ctx, "the log", c.builds, c.reportOnce(c.logProblem)) })
	c.rebuildUntil(ctx)

	// Load balancers go on sending connections until they notice that the pod stops.
	c.ready.Store(false)
	c.Logger.Info("shutting down")
	delay, cancel := context.WithTimeout(watching, c.ShutdownDelay)
	defer cancel()
	c.rebuildUntil(delay)
	c.drain(c.handler, servers...)
	for _, p := range c.ports {
		c.drain(p.handler, p.server)
	}
	c.draining.Wait()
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
	if b := c.ingressBuild.Load(); b == nil || b.affectedBy(changes) {
		c.buildIngresses()
		c.ingressBuilds.Add(1)
	}
	if b := c.gatewayBuild.Load(); b == nil || b.affectedBy(changes) || !b.retry.IsZero() && start.After(b.retry) {
		c.buildGateways()
		c.gatewayBuilds.Add(1)
	}
	if c.builds() != before {
		c.metrics.rebuilds.Inc()
		c.metrics.rebuildDuration.Observe(time.Since(start).Seconds())
		c.observeBuilds()
	}
}

func (c *controller) builds() uint64 { return c.ingressBuilds.Load() + c.gatewayBuilds.Load() }

func (c *controller) views() []*view {
	return []*view{c.ingressBuild.Load().view, c.gatewayBuild.Load().view}
}

// serve starts a server, with TLS if config is not nil.
func (c *controller) serve(l net.Listener, h http.Handler, config *tls.Config) *http.Server {
	server := sitehttp.NewServer(h)
	server.TLSConfig = config
	server.ErrorLog = slog.NewLogLogger(c.Logger.Handler(), slog.LevelInfo)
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
