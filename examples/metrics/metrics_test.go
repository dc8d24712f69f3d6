package metrics_test

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	sdkmetric "go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

func withPrometheus(handler http.Handler, registry prometheus.Registerer) http.Handler {
	seconds := promauto.With(registry).NewHistogramVec(prometheus.HistogramOpts{
		Name: "proxy_request_duration_seconds",
		Help: "The time from the start of a request to the end of its response.",
	}, []string{"route", "version", "status"})
	measure := func(_ *http.Request, rec observehttp.Record) {
		seconds.WithLabelValues(rec.Pattern, rec.Version, strconv.Itoa(rec.Status)).Observe(rec.Duration.Seconds())
	}
	handler = observehttp.Handler(handler, observehttp.Log(nil), measure)
	return handler
}

func withOpenTelemetry(handler http.Handler) http.Handler {
	annotate := func(r *http.Request, rec observehttp.Record) {
		version := attribute.String("proxy.version", rec.Version)
		labeler, _ := otelhttp.LabelerFromContext(r.Context())
		labeler.Add(version)
		span := trace.SpanFromContext(r.Context())
		span.SetAttributes(version, attribute.String("proxy.endpoint", rec.Endpoint), attribute.Int("proxy.attempts", len(rec.Attempts)))
		span.RecordError(rec.Err)
	}
	handler = otelhttp.NewHandler(observehttp.Handler(handler, annotate), "proxy")
	return handler
}

// newShop returns a router with a pool below /shop, and the address of its only server.
func newShop(t *testing.T) (router http.Handler, endpoint string) {
	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(backend.Close)
	endpoint = backend.Listener.Addr().String()
	picker, err := split.New([]split.Backend{{Name: "stable", Weight: 1}}, nil)
	require.NoError(t, err)
	servers := []*httputil.ReverseProxy{rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: endpoint})}
	mux := http.NewServeMux()
	mux.Handle("/shop/", rewritehttp.Mount("/shop", splithttp.Handler(picker, nil, servers)))
	mux.Handle("/users/{id}/", http.NotFoundHandler())
	return mux, endpoint
}

func TestClientsCannotInventSeriesInPrometheus(t *testing.T) {
	defer log.SetOutput(log.Writer())
	log.SetOutput(io.Discard)
	shop, _ := newShop(t)
	registry := prometheus.NewPedanticRegistry()
	handler := withPrometheus(shop, registry)
	for i := range 10 {
		for method, target := range map[string]string{
			"GET":              "http://host-%d/shop/item?id=1",
			fmt.Sprint("M", i): "/shop/%%2e%%2e/%d",
			"PUT":              "/other/%%ff/%d",
			"POST":             "/shop//%%ff/%d", // which the mux redirects
			"CONNECT":          "/users/%%ff%d",  // for which it makes the path the Pattern
		} {
			handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(method, fmt.Sprintf(target, i), nil))
		}
	}

	families, err := registry.Gather()
	require.NoError(t, err)
	require.Len(t, families, 1)
	counts := map[string]uint64{}
	for _, series := range families[0].Metric {
		var labels []string
		for _, label := range series.Label {
			labels = append(labels, label.GetName()+"="+label.GetValue())
		}
		counts[strings.Join(labels, " ")] = series.Histogram.GetSampleCount()
	}
	assert.Equal(t, map[string]uint64{
		"route=/shop/ status=200 version=stable": 10,
		"route=/shop/ status=307 version=":       10,
		"route= status=307 version=":             10,
		"route=/shop/ status=400 version=":       10,
		"route= status=404 version=":             10,
	}, counts)
}

func TestOpenTelemetryGetsTheRouteTheVersionAndTheCause(t *testing.T) {
	spans, reader := tracetest.NewSpanRecorder(), sdkmetric.NewManualReader()
	otel.SetTracerProvider(sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans)))
	otel.SetMeterProvider(sdkmetric.NewMeterProvider(sdkmetric.WithReader(reader)))
	shop, endpoint := newShop(t)
	handler := withOpenTelemetry(shop)

	handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/shop/cart", nil))
	served := spans.Ended()[0]
	assert.Equal(t, "GET /shop/", served.Name())
	assert.Subset(t, served.Attributes(), []attribute.KeyValue{
		attribute.String("proxy.version", "stable"), attribute.String("proxy.endpoint", endpoint), attribute.Int("proxy.attempts", 1),
	})
	assert.Empty(t, served.Events())
	assert.Subset(t, labelsOfTheDuration(t, reader), []attribute.KeyValue{
		attribute.String("proxy.version", "stable"), attribute.String("http.route", "/shop/"),
	})

	handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/shop/%2e%2e/admin", nil))
	events := spans.Ended()[1].Events()
	require.Len(t, events, 1)
	assert.Contains(t, events[0].Attributes, attribute.String("exception.message", "rewrite: path has a dot-segment"))
}

func TestOpenTelemetryHasNoMetricsOfAResponseThatBreaksOff(t *testing.T) {
	reader := sdkmetric.NewManualReader()
	otel.SetMeterProvider(sdkmetric.NewMeterProvider(sdkmetric.WithReader(reader)))
	counted := 0
	breaking := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "a part")
		panic(http.ErrAbortHandler) // as a ReverseProxy does
	})
	handler := withOpenTelemetry(observehttp.Handler(breaking, func(*http.Request, observehttp.Record) { counted++ }))
	assert.Panics(t, func() { handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)) })

	var collected metricdata.ResourceMetrics
	require.NoError(t, reader.Collect(t.Context(), &collected))
	assert.Empty(t, collected.ScopeMetrics)
	assert.Equal(t, 1, counted)
}

func labelsOfTheDuration(t *testing.T, reader sdkmetric.Reader) []attribute.KeyValue {
	var collected metricdata.ResourceMetrics
	require.NoError(t, reader.Collect(t.Context(), &collected))
	for _, m := range collected.ScopeMetrics[0].Metrics {
		if m.Name == "http.server.request.duration" {
			return m.Data.(metricdata.Histogram[float64]).DataPoints[0].Attributes.ToSlice()
		}
	}
	return nil
}
