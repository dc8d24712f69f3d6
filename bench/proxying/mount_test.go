package proxying

// What it costs to serve a handler below a prefix.

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

var mounts = []struct {
	name  string
	mount func(app http.Handler) http.Handler
}{
	{"readdress", func(app http.Handler) http.Handler { return rewritehttp.Mount("/app", app) }},
	{"readdress-parts", mountFromParts},
	{"StripPrefix", func(app http.Handler) http.Handler { return http.StripPrefix("/app", app) }},
}

func mountFromParts(app http.Handler) http.Handler {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/app")}}, nil)
	return rewritehttp.Middleware(program, rewrite.AfterLocation, nil, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mapped := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse { return rewritehttp.Inverse(r) })
		defer mapped.Finish()
		app.ServeHTTP(mapped, r)
	}))
}

// clients have the names of their request headers.
var clients = []struct {
	name    string
	headers []string
}{
	{"curl", []string{"User-Agent", "Accept"}},
	{"browser", []string{
		"User-Agent", "Accept", "Accept-Language", "Accept-Encoding", "Referer", "Cookie",
		"Sec-Fetch-Dest", "Sec-Fetch-Mode", "Sec-Fetch-Site", "Upgrade-Insecure-Requests",
	}},
}

func requestWith(headers []string) *http.Request {
	r := httptest.NewRequest("GET", "/app/users/42?page=2", nil)
	for _, name := range headers {
		r.Header.Set(name, "text")
	}
	return r
}

// A discarder is a ResponseWriter that costs next to nothing.
type discarder struct{ header http.Header }

func (d discarder) Header() http.Header       { return d.header }
func (discarder) Write(b []byte) (int, error) { return len(b), nil }
func (discarder) WriteHeader(int)             {}

func TestMounts(t *testing.T) {
	for _, m := range mounts {
		var got string
		app := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got = r.URL.RequestURI() })
		m.mount(app).ServeHTTP(discarder{}, requestWith(nil))
		if want := "/users/42?page=2"; got != want {
			t.Errorf("%s passes on %q, want %q", m.name, got, want)
		}
	}
}

func BenchmarkMount(b *testing.B) {
	contentType, body := []string{"text/plain"}, []byte("ok")
	app := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Content-Type"] = contentType
		w.Write(body)
	})
	for _, client := range clients {
		for _, m := range mounts {
			measure.Run(b, measure.Name("client", client.name, "by", m.name), func(testing.TB) measure.Loop {
				h, w, r := m.mount(app), discarder{http.Header{}}, requestWith(client.headers)
				return func(n int) {
					for range n {
						h.ServeHTTP(w, r)
						clear(w.header)
					}
				}
			})
		}
	}
}
