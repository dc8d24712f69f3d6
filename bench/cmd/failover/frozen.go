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
)

func reportFrozen(ctx context.Context, w io.Writer, folder string, rounds int, length time.Duration) error {
	fmt.Fprintf(w, "\n## A server freezes\n\nOne of five equal servers gets SIGSTOP, so that it accepts connections and never answers. "+
		"For the next %v, a request begins every %v, whether or not the earlier ones have ended. Half of them are POSTs. "+
		"Both proxies wait 2s for a response, and a request has stalled if it has taken over %v. "+
		"The figures are the sums of %d rounds of the same run as above.\n\n", length, interval, stall, rounds)
	fmt.Fprintln(w, "| proxy | requests | stalled | failed |\n|---|---:|---:|---:|")
	for _, p := range proxies {
		var sum stalls
		for range rounds {
			err := p.with(ctx, folder, p.plain, 5, func(bed testbed) { sum.load(bed, int(length/interval)) })
			if err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
		}
		fmt.Fprintf(w, "| %s | %d | %d | %d |\n", p.name, sum.requests.Load(), sum.stalled.Load(), sum.failed.Load())
	}
	return nil
}

// stalls is what the clients have seen.
type stalls struct{ requests, stalled, failed atomic.Int32 }

func (s *stalls) load(bed testbed, requests int) {
	client := &http.Client{Transport: new(http.Transport), Timeout: time.Minute}
	defer client.CloseIdleConnections()
	bed.first.Process.Signal(syscall.SIGSTOP)
	var all sync.WaitGroup
	ticks := time.Tick(interval)
	for n := range requests {
		<-ticks
		all.Go(func() {
			began := time.Now()
			server := ask(client, bed.front, n, n%2 == 0)
			s.requests.Add(1)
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
