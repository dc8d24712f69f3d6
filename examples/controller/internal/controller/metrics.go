package controller

import (
	"maps"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// metrics are the Prometheus metrics. No label comes from a request, and the series
// of an object are deleted with it, so their number is bounded by the cluster's size.
type metrics struct {
	registry                         *prometheus.Registry
	requests                         *prometheus.CounterVec
	objectDuration                   *prometheus.HistogramVec
	rebuilds, denials                prometheus.Counter
	requestDuration, rebuildDuration prometheus.Histogram
	routes, leader, staleWatches     prometheus.Gauge
	problems, objectErrors           *prometheus.GaugeVec
}

var statusClasses = [...]string{"none", "1xx", "2xx", "3xx", "4xx", "5xx"}

func newMetrics() *metrics {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	f := promauto.With(prometheus.WrapRegistererWithPrefix("readdress_", registry))
	return &metrics{
		registry: registry,
		requests: f.NewCounterVec(prometheus.CounterOpts{Name: "requests_total", Help: "Requests, by the object that routed them."},
			[]string{"kind", "namespace", "name", "code"}),
		requestDuration: f.NewHistogram(prometheus.HistogramOpts{Name: "request_duration_seconds", Help: "Time to the end of a response."}),
		objectDuration: f.NewHistogramVec(prometheus.HistogramOpts{Name: "object_request_duration_seconds", Help: "Time to the end of a response, by the object that routed it."},
			[]string{"kind", "namespace", "name"}),
		denials:         f.NewCounter(prometheus.CounterOpts{Name: "api_denials_total", Help: "Needed reads and writes that the API server has forbidden."}),
		rebuilds:        f.NewCounter(prometheus.CounterOpts{Name: "rebuilds_total", Help: "Rebuilds of the routes."}),
		rebuildDuration: f.NewHistogram(prometheus.HistogramOpts{Name: "rebuild_duration_seconds", Help: "Time to rebuild the routes."}),
		routes:          f.NewGauge(prometheus.GaugeOpts{Name: "routes", Help: "Routes being served."}),
		leader:          f.NewGauge(prometheus.GaugeOpts{Name: "leader", Help: "1 if this replica holds the Lease."}),
		staleWatches:    f.NewGauge(prometheus.GaugeOpts{Name: "stale_watches", Help: "Watches that get no changes from the API server, and builds that panic."}),
		objectErrors:    f.NewGaugeVec(prometheus.GaugeOpts{Name: "object_errors", Help: "Errors, by the object that has them."}, []string{"kind", "namespace", "name"}),
		problems:        f.NewGaugeVec(prometheus.GaugeOpts{Name: "problems", Help: "Problems in the objects being served."}, []string{"severity"}),
	}
}

func (m *metrics) forget(k key) {
	for _, class := range statusClasses {
		m.requests.DeleteLabelValues(k.kind.name, k.namespace, k.name, class)
	}
	m.objectDuration.DeleteLabelValues(k.kind.name, k.namespace, k.name)
}

// countDenial counts err if it means that a right is missing.
func (m *metrics) countDenial(err error) {
	if apierrors.IsForbidden(err) {
		m.denials.Inc()
	}
}

var expiryMetric = prometheus.NewDesc("readdress_certificate_expiry_timestamp_seconds",
	"When the certificate that is served for a host expires, with its Secret. The host _ stands for all others.", []string{"host", "namespace", "secret"}, nil)

// collectExpiries reads the current builds, so that no scrape sees the series half replaced.
func (c *controller) collectExpiries(out chan<- prometheus.Metric) {
	if c.gatewayBuild.Load() == nil { // it is the last to be built
		return
	}
	// An Ingress and a Gateway may serve one Secret for one host, and a series must not be repeated.
	all := maps.Collect(maps.All(c.ingressBuild.Load().expiries))
	maps.Copy(all, c.gatewayBuild.Load().expiries)
	for at, expiry := range all {
		labels := []string{at.host, at.secret.namespace, at.secret.name}
		m, err := prometheus.NewConstMetric(expiryMetric, prometheus.GaugeValue, float64(expiry.Unix()), labels...)
		// A certificate can name a host that is not UTF-8, and so cannot be a label.
		if err == nil {
			out <- m
		}
	}
}

func (c *controller) observeRequest(r *http.Request, rec sitehttp.Record) {
	var s ingress.Source
	// A request that outlives its object must not bring the series back.
	if rec.Route != nil && c.store.get(keyOf(rec.Route.Entry.Source)) != nil {
		s = rec.Route.Entry.Source
	}
	c.metrics.requests.WithLabelValues(s.Kind, s.Namespace, s.Name, statusClasses[min(rec.Status/100, 5)]).Inc()
	c.metrics.requestDuration.Observe(rec.Duration.Seconds())
	c.metrics.objectDuration.WithLabelValues(s.Kind, s.Namespace, s.Name).Observe(rec.Duration.Seconds())
	if rec.Err != nil && rec.Status >= 500 {
		c.logFailure(rec.Start.Add(rec.Duration), "request failed", "status", rec.Status, "route", s, "endpoint", rec.Endpoint, "error", rec.Err)
	}
	if rec.Unbuffered != nil {
		c.logUnbuffered(&rec, s)
	}
	if c.ingressBuild.Load().accessLog {
		c.logAccess(r, &rec)
	}
}

func (c *controller) observeBuilds() {
	routes, problems := 0, map[ingress.Severity]int{ingress.Error: 0, ingress.Warning: 0, ingress.Note: 0}
	c.metrics.objectErrors.Reset()
	for _, v := range c.views() {
		if v.incomplete != nil {
			c.Logger.Warn("the routes are incomplete or stale", "error", v.incomplete)
		}
		routes += v.routes
		for _, p := range v.problems {
			problems[p.Severity]++
			if p.Severity == ingress.Error {
				c.metrics.objectErrors.WithLabelValues(p.Source.Kind, p.Source.Namespace, p.Source.Name).Inc()
			}
		}
	}
	c.metrics.routes.Set(float64(routes))
	for severity, n := range problems {
		c.metrics.problems.WithLabelValues(severity.String()).Set(float64(n))
	}
}

// adminHandler serves the probes and the metrics. Neither probe depends on the API
// server, so its failure takes no replica out of service.
func (c *controller) adminHandler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(c.metrics.registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if c.ready.Load() {
			return
		}
		why := "starting or shutting down"
		if b := c.ingressBuild.Load(); b != nil && b.incomplete != nil {
			why += ": " + b.incomplete.Error()
		}
		http.Error(w, why, http.StatusServiceUnavailable)
	})
	return mux
}
