package proxying

// What a guard, a pool, an observer and mapping back add to a request, without a network.

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// A job is one row of a table. Its handlers have to give a request for target the same Location and status.
type job struct {
	row      []string // pairs of key and value
	target   string
	handlers []contender
}

type contender struct {
	name    string
	handler http.Handler
}

// request needs a context that can end, as that of a server can. For any other, httputil may start a goroutine.
func (j job) request(ctx context.Context, user int) *http.Request {
	r := httptest.NewRequestWithContext(ctx, "GET", j.target, nil)
	for _, name := range clients[len(clients)-1].headers {
		r.Header.Set(name, "text")
	}
	r.Header.Set("Cookie", fmt.Sprint("visitor=", user))
	return r
}

func benchJobs(b *testing.B, jobs []job) {
	for _, j := range jobs {
		for _, c := range j.handlers {
			measure.Run(b, measure.Name(slices.Concat(j.row, []string{"by", c.name})...), func(tb testing.TB) measure.Loop {
				w, requests := discarder{http.Header{}}, make([]*http.Request, 256)
				for user := range requests {
					requests[user] = j.request(tb.Context(), user)
				}
				return func(n int) {
					for i := range n {
						c.handler.ServeHTTP(w, requests[i%len(requests)])
						clear(w.header)
					}
				}
			})
		}
	}
}

func BenchmarkGuard(b *testing.B)       { benchJobs(b, guardJobs()) }
func BenchmarkPool(b *testing.B)        { benchJobs(b, poolJobs(b)) }
func BenchmarkObserve(b *testing.B)     { benchJobs(b, observingJobs()) }
func BenchmarkMappingBack(b *testing.B) { benchJobs(b, mappingJobs()) }

func TestTheHandlersOfAJobAnswerAlike(t *testing.T) {
	for _, j := range slices.Concat(guardJobs(), poolJobs(t), observingJobs(), mappingJobs()) {
		var first string
		for i, c := range j.handlers {
			w := httptest.NewRecorder()
			c.handler.ServeHTTP(w, j.request(t.Context(), 0))
			got := fmt.Sprint(w.Code, w.Body, w.Header()["Location"], w.Header()["Set-Cookie"], w.Header()["Checked"])
			if i == 0 {
				first = got
			}
			if got != first || w.Code != http.StatusOK {
				t.Errorf("%s: %s answers %s, and %s %s", j.row, c.name, got, j.handlers[0].name, first)
			}
		}
	}
}

var (
	okBody = []byte("ok")
	okApp  = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write(okBody) })
)

func guardJobs() (jobs []job) {
	yes := []string{"yes"}
	check := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header()["Checked"] = yes
			next.ServeHTTP(w, r)
		})
	}
	for _, n := range []int{1, 50, 1000} {
		var guarded, open []string
		for i := range n - 1 {
			guarded, open = append(guarded, fmt.Sprint("/team-", i, "/settings")), append(open, fmt.Sprint("/pages-", i, "/"))
		}
		guarded, open = append(guarded, "/admin"), append(open, "/shop/") // last, so that every loop reads all
		checked := check(okApp)
		byHand := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if slices.ContainsFunc(guarded, func(prefix string) bool { return strings.HasPrefix(r.URL.Path, prefix) }) {
				checked.ServeHTTP(w, r)
			} else {
				okApp(w, r)
			}
		})
		handlers := []contender{
			{"readdress", rewritehttp.Guard(okApp, check, guarded...)},
			{"readdress-except", rewritehttp.GuardExcept(okApp, check, open...)},
			{"HasPrefix", byHand},
		}
		for _, path := range [][2]string{
			{"open", "/shop/items/42"},
			{"open-japanese", "/shop/wiki/" + url.PathEscape(measure.Japanese)},
			{"checked", "/admin/users/42"},
		} {
			jobs = append(jobs, job{[]string{"path", path[0], "listed", strconv.Itoa(n)}, path[1], handlers})
		}
	}
	return jobs
}

// answering is a backend in memory, which answers with its header and no body.
type answering http.Header

func (a answering) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header(a).Clone(), Body: http.NoBody, Request: r}, nil
}

func proxyInMemory(host string, backend answering) *httputil.ReverseProxy {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: host})
	proxy.Transport = backend
	return proxy
}

func poolJobs(tb testing.TB) (jobs []job) {
	picker, err := split.New([]split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}}, nil)
	if err != nil {
		tb.Fatal(err)
	}
	for _, n := range []int{4, 400} {
		var proxies []*httputil.ReverseProxy
		for i := range n {
			proxies = append(proxies, proxyInMemory(fmt.Sprint("pod-", i), answering{}))
		}
		var turn atomic.Uint64
		inTurn := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { proxies[turn.Add(1)%uint64(n)].ServeHTTP(w, r) })
		userOf := func(r *http.Request) string { return r.Header.Get("Cookie") }
		jobs = append(jobs, job{[]string{"servers", strconv.Itoa(n)}, "/users/42?page=2", []contender{
			{"readdress", splithttp.Handler(picker, userOf, proxies[n/4:], proxies[:n/4])},
			{"round-robin", inTurn},
		}})
	}
	return jobs
}

// A statusWriter is what an access log that is written by hand usually has.
type statusWriter struct {
	http.ResponseWriter
	status, count int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

func (w *statusWriter) Write(b []byte) (int, error) {
	w.count += len(b)
	return w.ResponseWriter.Write(b)
}

func observingJobs() (jobs []job) {
	logger := slog.New(slog.NewJSONHandler(io.Discard, nil))
	logByHand := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			start, noted := time.Now(), &statusWriter{w, http.StatusOK, 0}
			next.ServeHTTP(noted, r)
			logger.InfoContext(r.Context(), "request", "client", r.RemoteAddr, "method", r.Method, "host", r.Host, "path", r.URL.EscapedPath(),
				"status", noted.status, "bytes_in", r.ContentLength, "bytes_out", noted.count, "seconds", time.Since(start).Seconds())
		})
	}
	for _, next := range []contender{{"handler", okApp}, {"proxy", rewritehttp.Mount("/app", proxyInMemory("web", answering{}))}} {
		for _, path := range [][2]string{{"short", "/app/users/42?page=2"}, {"japanese", "/app/wiki/" + url.PathEscape(measure.Japanese)}} {
			jobs = append(jobs, job{[]string{"around", next.name, "path", path[0]}, path[1], []contender{
				{"none", next.handler},
				{"readdress", observehttp.Handler(next.handler, func(_ *http.Request, rec observehttp.Record) { measure.Sink += rec.Status })},
				{"readdress-log", observehttp.Handler(next.handler, observehttp.Log(logger))},
				{"slog", logByHand(next.handler)},
			}})
		}
	}
	return jobs
}

func mappingJobs() (jobs []job) {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/shop")},
		{Action: rewrite.RewritePathTemplate("/items/{id}", "/p/{id}.html")},
	}, nil)
	forth, back := regexp.MustCompile(`^/shop/items/([^/]+)$`), regexp.MustCompile(`^/p/([^/]+)\.html$`)
	byHand := func(backend answering) http.Handler {
		return &httputil.ReverseProxy{
			Transport: backend, BufferPool: proxyInMemory("web", nil).BufferPool,
			Rewrite: func(pr *httputil.ProxyRequest) {
				pr.SetURL(&url.URL{Scheme: "http", Host: "web"})
				pr.SetXForwarded()
				pr.Out.URL.Path = forth.ReplaceAllString(pr.In.URL.Path, "/p/$1.html")
			},
			ModifyResponse: func(res *http.Response) error {
				for i, location := range res.Header["Location"] {
					res.Header["Location"][i] = back.ReplaceAllString(location, "/shop/items/$1")
				}
				for i, cookie := range res.Header["Set-Cookie"] {
					res.Header["Set-Cookie"][i] = strings.Replace(cookie, "; Path=/", "; Path=/shop/", 1)
				}
				return nil
			},
		}
	}
	var cookies []string
	for i := range 50 {
		cookies = append(cookies, fmt.Sprintf("c%d=1; Path=/account; HttpOnly", i))
	}
	for _, response := range []struct {
		name    string
		backend answering
	}{
		{"nothing", answering{}},
		{"Location", answering{"Location": {"/p/8.html"}}},
		{"1-cookie", answering{"Set-Cookie": cookies[:1]}},
		{"50-cookies", answering{"Set-Cookie": cookies}},
	} {
		jobs = append(jobs, job{[]string{"response", response.name}, "/shop/items/7", []contender{
			{"readdress", rewritehttp.Handler(program, nil, proxyInMemory("web", response.backend))},
			{"regexp", byHand(response.backend)},
		}})
	}
	return jobs
}
