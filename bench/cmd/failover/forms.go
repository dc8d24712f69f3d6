//go:build linux

package main

// A server that freezes in a pool with weights, with sessions or with a standby.

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split/splithttp"
)

// A form is one pool, as package splithttp and as nginx have it. Its first server is the one that freezes.
type form struct {
	name      string
	servers   []splithttp.Server // without their proxies
	sessionOf func(*http.Request) string
	upstream  string // whose verbs stand for the addresses of the servers
}

var forms = []form{
	{
		name:     "weights 2, 2 and 1, of which a 2 freezes",
		servers:  []splithttp.Server{{Weight: 2}, {Weight: 2}, {Weight: 1}},
		upstream: "server %[1]s weight=2; server %[2]s weight=2; server %[3]s;",
	},
	{
		name:      "sessions on three servers, of which one freezes",
		servers:   make([]splithttp.Server, 3),
		sessionOf: func(r *http.Request) string { return r.Header.Get("Cookie") },
		upstream:  "hash $http_cookie consistent; server %[1]s; server %[2]s; server %[3]s;",
	},
	{
		name:     "a standby, and a primary that freezes",
		servers:  []splithttp.Server{{}, {IsStandby: true}},
		upstream: "server %[1]s; server %[2]s backup;",
	},
}

const formInterval = 40 * time.Millisecond // between two requests

// A timetable says when the first server freezes and thaws, and when the requests end.
type timetable struct{ freeze, thaw, end time.Duration }

func reportForms(ctx context.Context, w io.Writer, folder string, rounds int, length time.Duration) error {
	times := timetable{freeze: length / 5, thaw: length/5 + length, end: length * 8 / 5}
	fmt.Fprintf(w, "\n## A server freezes beside weights, sessions or a standby\n\n"+
		"For %v, a request of a new session begins every %v, and half of them are POSTs. After %v, one server gets SIGSTOP, and %v later SIGCONT. "+
		"`splithttp` is a `Pool` in the benchmark's own process. Both proxies wait 2s for a response, and neither has health checks. "+
		"The figures say how many of the %d requests have failed or taken over %v. They are the medians of %d rounds of the same run, "+
		"with the lowest and the highest in brackets. The share of sessions that a server has depends on its port, which changes with each round.\n\n",
		times.end, formInterval, times.freeze, length, times.end/formInterval, stall, rounds)
	fmt.Fprintln(w, "| pool | splithttp | nginx |\n|---|---:|---:|")
	for _, f := range forms {
		var ours, theirs []int
		for range rounds {
			err := f.withPool(ctx, folder, func(bed testbed) { ours = append(ours, times.countHarmed(bed)) })
			if err != nil {
				return fmt.Errorf("splithttp: %w", err)
			}
			err = nginx.with(ctx, folder, f.nginxConfig(), len(f.servers), func(bed testbed) { theirs = append(theirs, times.countHarmed(bed)) })
			if err != nil {
				return fmt.Errorf("nginx: %w", err)
			}
		}
		fmt.Fprintf(w, "| %s | %s | %s |\n", f.name, medianAndRange(ours), medianAndRange(theirs))
	}
	return nil
}

func medianAndRange(counts []int) string {
	slices.Sort(counts)
	return fmt.Sprintf("%d (%d to %d)", counts[len(counts)/2], counts[0], counts[len(counts)-1])
}

func (f form) nginxConfig() string {
	front := fmt.Sprintf("%%[%d]s", len(f.servers)+1) // the verb after those of the servers
	return nginxHead + `
    upstream web { ` + f.upstream + ` keepalive 64; }
    server {
        listen ` + front + `;
        location / { proxy_pass http://web; }
    }
}
`
}

// withPool starts the servers behind a Pool, and ends them when use returns.
func (f form) withPool(ctx context.Context, folder string, use func(testbed)) error {
	return withServers(ctx, folder, len(f.servers), func(bed testbed) error {
		transport := rewritehttp.NewProxyTransport()
		transport.ResponseHeaderTimeout = 2 * time.Second
		defer transport.CloseIdleConnections()
		servers := map[string]splithttp.Server{}
		for i, s := range f.servers {
			s.Proxy = rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: bed.servers[i]})
			s.Proxy.Transport = transport
			s.Proxy.ErrorLog = log.New(io.Discard, "", 0)
			servers[bed.servers[i]] = s
		}
		pool := &splithttp.Pool{SessionOf: f.sessionOf}
		pool.SetServers(nil, nil, servers)

		listener, err := net.Listen("tcp", bed.front)
		if err != nil {
			return err
		}
		server := &http.Server{Handler: pool}
		defer server.Close()
		go server.Serve(listener)
		use(bed)
		return nil
	})
}

// countHarmed sends requests while the first server freezes and thaws, and returns how many have failed or stalled.
func (t timetable) countHarmed(bed testbed) int {
	client := &http.Client{Transport: new(http.Transport), Timeout: time.Minute}
	defer client.CloseIdleConnections()
	defer time.AfterFunc(t.freeze, func() { bed.first.Process.Signal(syscall.SIGSTOP) }).Stop()
	defer time.AfterFunc(t.thaw, func() { bed.first.Process.Signal(syscall.SIGCONT) }).Stop()
	var harmed atomic.Int32
	var all sync.WaitGroup
	start := time.Now().Add(formInterval / 2) // so that no request races with a signal
	for n := range int(t.end / formInterval) {
		time.Sleep(time.Until(start.Add(time.Duration(n) * formInterval)))
		all.Go(func() {
			began := time.Now()
			server := ask(client, bed.front, n, n%2 == 0)
			if server == "" || time.Since(began) > stall {
				harmed.Add(1)
			}
		})
	}
	all.Wait()
	return int(harmed.Load())
}
