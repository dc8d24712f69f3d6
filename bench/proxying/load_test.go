//go:build unix

package proxying

// The CPU time that a proxy takes for a request, with many clients on loopback.

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

const (
	loadClients       = 64
	requestsPerClient = 100 // in one batch
	loadTarget        = "/users/42?page=2"

	// proxyVariable makes the test binary the clients of the proxy at its value, and that proxy's backend.
	// They run in a process of their own, so that their CPU time is not counted.
	proxyVariable = "READDRESS_BENCH_PROXY"
)

var loadBody = strings.Repeat("x", 1000)

var wholeProxies = []struct {
	name string
	new  func(target *url.URL) http.Handler
}{
	{"readdress", func(target *url.URL) http.Handler { return rewritehttp.Mount("/app", rewritehttp.NewProxy(target)) }},
	{"standard", func(target *url.URL) http.Handler {
		return http.StripPrefix("/app", httputil.NewSingleHostReverseProxy(target))
	}},
	{"standard-tuned", func(target *url.URL) http.Handler {
		proxy := httputil.NewSingleHostReverseProxy(target)
		proxy.Transport, proxy.BufferPool = rewritehttp.NewProxyTransport(), rewritehttp.NewProxy(target).BufferPool
		return http.StripPrefix("/app", proxy)
	}},
	{"standard-forwarding", func(target *url.URL) http.Handler {
		prepare := func(pr *httputil.ProxyRequest) {
			pr.SetURL(target)
			pr.SetXForwarded()
		}
		return http.StripPrefix("/app", &httputil.ReverseProxy{
			Rewrite: prepare, Transport: rewritehttp.NewProxyTransport(), BufferPool: rewritehttp.NewProxy(target).BufferPool,
		})
	}},
}

func TestMain(m *testing.M) {
	if address := os.Getenv(proxyVariable); address != "" {
		surround(address)
		return
	}
	m.Run()
}

// surround prints the URL of a backend. For each number on its input, it then lets every client send
// that many requests to the proxy, and prints "done". It exits on a wrong answer.
func surround(proxy string) {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.RequestURI == loadTarget {
			io.WriteString(w, loadBody)
		}
	}))
	fmt.Println(backend.URL)
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: loadClients}, Timeout: time.Minute}
	for {
		var requests int
		_, err := fmt.Scanln(&requests)
		if err != nil {
			return
		}
		var all sync.WaitGroup
		for range loadClients {
			all.Go(func() {
				for range requests {
					mustFetch(client, "http://"+proxy+"/app"+loadTarget)
				}
			})
		}
		all.Wait()
		fmt.Println("done")
	}
}

func mustFetch(client *http.Client, target string) {
	res, err := client.Get(target)
	if err != nil {
		log.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || string(body) != loadBody {
		log.Fatalf("the proxy has answered %s with %d bytes; error: %v", res.Status, len(body), err)
	}
}

// underLoad serves a proxy in this process, and returns a function that has each client send some requests.
func underLoad(tb testing.TB, newProxy func(*url.URL) http.Handler) (load func(requests int)) {
	check := func(err error) {
		if err != nil {
			tb.Fatal(err)
		}
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	others := exec.Command(os.Args[0])
	others.Env, others.Stderr = append(os.Environ(), proxyVariable+"="+listener.Addr().String()), os.Stderr
	orders, err := others.StdinPipe()
	check(err)
	reports, err := others.StdoutPipe()
	check(err)
	check(others.Start())
	tb.Cleanup(func() {
		orders.Close()
		check(others.Wait())
	})
	readLine := func() (line string) {
		_, err := fmt.Fscanln(reports, &line)
		check(err)
		return line
	}

	target, err := url.Parse(readLine())
	check(err)
	server := &http.Server{Handler: newProxy(target)}
	go server.Serve(listener)
	tb.Cleanup(func() { server.Close() })
	return func(requests int) {
		fmt.Fprintln(orders, requests)
		readLine()
	}
}

// cpuTime returns what this process has used so far, in user space and in the kernel.
func cpuTime(tb testing.TB) time.Duration {
	var usage syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	if err != nil {
		tb.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func TestWholeProxies(t *testing.T) {
	for _, p := range wholeProxies {
		t.Run(p.name, func(t *testing.T) { underLoad(t, p.new)(2) })
	}
}

// An iteration is a batch, and the time that is reported is the CPU time for one of its requests.
func BenchmarkLoad(b *testing.B) {
	for _, p := range wholeProxies {
		b.Run(measure.Name("clients", fmt.Sprint(loadClients), "by", p.name), func(b *testing.B) {
			load := underLoad(b, p.new)
			load(requestsPerClient / 10) // so that the connections are open
			start := cpuTime(b)
			for b.Loop() {
				load(requestsPerClient)
			}
			b.ReportMetric(float64(cpuTime(b)-start)/float64(b.N*loadClients*requestsPerClient), "ns/op")
		})
	}
}
