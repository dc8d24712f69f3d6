//go:build linux

package main

// A server that accepts connections and never answers.

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	interval = 10 * time.Millisecond // between two requests
	stall    = time.Second
	reload   = time.Second // between two reloads
)

func reportFrozen(ctx context.Context, w io.Writer, folder string, rounds int, length time.Duration) error {
	fmt.Fprintf(w, "\n## A server freezes\n\nOne of five equal servers gets SIGSTOP, so that it accepts connections and never answers. "+
		"For the next %v, a request begins every %v, whether or not the earlier ones have ended. Half of them are POSTs. "+
		"Both proxies wait 2s for a response, and a request has stalled if it has taken over %v. "+
		"With reloads, the proxy gets SIGHUP every %v. examples/proxy also has its health checks, and nginx has none. "+
		"The figures are the sums of %d rounds of the same run as above.\n\n", length, interval, stall, reload, rounds)
	fmt.Fprintln(w, "| proxy | reloads | requests | stalled | failed |\n|---|---|---:|---:|---:|")
	for _, reloads := range []string{"no", "yes"} {
		for _, p := range proxies {
			var sum stalls
			for range rounds {
				err := p.with(ctx, folder, p.plain, 5, func(bed testbed) { sum.load(bed, length, reloads == "yes") })
				if err != nil {
					return fmt.Errorf("%s: %w", p.name, err)
				}
			}
			fmt.Fprintf(w, "| %s | %s | %d | %d | %d |\n", p.name, reloads, sum.requests.Load(), sum.stalled.Load(), sum.failed.Load())
		}
	}
	return nil
}

// stalls is what the clients have seen.
type stalls struct{ requests, stalled, failed atomic.Int32 }

// load keeps to a timetable, since a ticker would drop ticks on a busy machine, and counts each request that it sends.
func (s *stalls) load(bed testbed, length time.Duration, reloads bool) {
	client := &http.Client{Transport: new(http.Transport), Timeout: time.Minute}
	defer client.CloseIdleConnections()
	ask(client, bed.front, 0, false) // examples/proxy listens before its first health check, which must not find the server frozen
	bed.first.Process.Signal(syscall.SIGSTOP)
	var all sync.WaitGroup
	start := time.Now()
	for due := interval; due <= length; due += interval {
		time.Sleep(time.Until(start.Add(due)))
		if reloads && due%reload == 0 {
			bed.proxy.Process.Signal(syscall.SIGHUP)
		}
		n := int(s.requests.Add(1))
		all.Go(func() {
			began := time.Now()
			server := ask(client, bed.front, n, n%2 == 0)
			if time.Since(began) > stall {
				s.stalled.Add(1)
			}
			if server == "" {
				s.failed.Add(1)
			}
		})
	}
	all.Wait()
}
