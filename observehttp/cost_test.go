//go:build !race

package observehttp_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

type discardingWriter http.Header

func (w discardingWriter) Header() http.Header       { return http.Header(w) }
func (discardingWriter) Write(b []byte) (int, error) { return len(b), nil }
func (discardingWriter) WriteHeader(int)             {}

// A setUp is a handler, with the allocations that a Handler adds to it.
type setUp struct {
	name  string
	next  http.Handler
	added float64
}

func setUps(t testing.TB) []setUp {
	return []setUp{
		{"handler", nothing, 2},
		{"mount", rewritehttp.Mount("/app", nothing), 4},
		{"pool", rewritehttp.Mount("/app", poolOf(t, stable, proxyTo("web", inMemory))), 10},
	}
}

func ignore(*http.Request, observehttp.Record) {}

// The other packages count the allocations of a request that nobody observes.
func TestAllocationsOfAnObservedRequest(t *testing.T) {
	count := func(h http.Handler) float64 {
		// For a context that cannot end, httputil starts a goroutine, which allocates only sometimes.
		w, r := discardingWriter{}, get("/app/cart").WithContext(t.Context())
		return testing.AllocsPerRun(2000, func() { h.ServeHTTP(w, r) })
	}
	for _, s := range setUps(t) {
		assert.Equal(t, s.added, count(observehttp.Handler(s.next, ignore))-count(s.next), s.name)
	}
}

func BenchmarkHandler(b *testing.B) {
	toJSON := observehttp.Log(slog.New(slog.NewJSONHandler(io.Discard, nil)))
	for _, s := range setUps(b) {
		run := func(name string, h http.Handler) {
			b.Run(s.name+"/"+name, func(b *testing.B) {
				w, r := discardingWriter{}, get("/app/cart?page=2")
				b.ReportAllocs()
				for b.Loop() {
					h.ServeHTTP(w, r)
				}
			})
		}
		run("unobserved", s.next)
		run("observed", observehttp.Handler(s.next, ignore))
		run("logged", observehttp.Handler(s.next, toJSON))
	}
}

func TestAllocationsOfALine(t *testing.T) {
	if testsize.Race() {
		t.Skip("the race detector makes sync.Pool drop what it is given")
	}
	count := func(done func(*http.Request, observehttp.Record), target string) float64 {
		h, w, r := observehttp.Handler(nothing, done), discardingWriter{}, get(target)
		return testing.AllocsPerRun(100, func() { h.ServeHTTP(w, r) })
	}
	for _, target := range []string{"/blobs/sha256-abc", "/blobs/sha256%3Aabc", "/wiki/%E6%9D%B1%E4%BA%AC"} {
		assert.Equal(t, 1.0, count(observehttp.Log(slog.New(new(discardingHandler))), target)-count(ignore, target), "for slog's Record, with %s", target)
	}
}

// A discardingHandler is enabled for Info, unlike slog.DiscardHandler.
type discardingHandler struct{ slog.Handler }

func (discardingHandler) Enabled(_ context.Context, level slog.Level) bool {
	return level >= slog.LevelInfo
}
func (discardingHandler) Handle(context.Context, slog.Record) error { return nil }
