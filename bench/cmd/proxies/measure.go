//go:build linux

package main

// This file takes measurements and prints their medians.

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"
)

// A sample is one measurement.
type sample struct {
	cpu    float64 // microseconds per request
	rate   float64 // requests per second
	p99    float64 // milliseconds
	memory float64 // MiB
}

// measure starts a proxy, checks its rewrite, and loads it.
func (b *testbed) measure(ctx context.Context, name string, connections int) (_ sample, err error) {
	s, err := b.start(ctx, name, b.backend.addr)
	if err != nil {
		return sample{}, err
	}
	defer func() {
		if s.stop(); err != nil {
			err = fmt.Errorf("%w\n%.2000s", err, &s.output)
		}
	}()
	if status, body, err := s.get(ctx); err != nil {
		return sample{}, err
	} else if body != "rewritten" {
		return sample{}, fmt.Errorf("the rewrite is wrong: %d %s", status, body)
	}
	if b.warmup > 0 {
		if _, err := b.load(ctx, s, connections, b.warmup); err != nil {
			return sample{}, err
		}
	}
	return b.load(ctx, s, connections, b.duration)
}

// load runs wrk against s.
func (b *testbed) load(ctx context.Context, s *server, connections int, d time.Duration) (sample, error) {
	before, _, err := s.usage()
	if err != nil {
		return sample{}, err
	}
	threads := min(connections, max(1, runtime.GOMAXPROCS(0)/4))
	cmd := exec.CommandContext(ctx, b.paths["wrk"], "-t", fmt.Sprint(threads), "-c", fmt.Sprint(connections),
		"-d", fmt.Sprint(int(d.Seconds())), "--timeout", "30", "-s", "summary.lua", "-H", "Host: "+host, s.url())
	cmd.Dir = b.dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		return sample{}, fmt.Errorf("wrk: %w\n%s", err, out)
	}
	after, kib, err := s.usage()
	if err != nil {
		return sample{}, err
	}
	return newSample(string(out), after-before, kib)
}

func newSample(wrk string, cpu time.Duration, kib int) (sample, error) {
	var requests, failed, micros, p99 float64
	_, totals, _ := strings.Cut(wrk, "totals:")
	if _, err := fmt.Sscan(totals, &requests, &failed, &micros, &p99); err != nil {
		return sample{}, fmt.Errorf("reading wrk's totals: %w\n%s", err, wrk)
	}
	if failed > 0 || requests == 0 {
		return sample{}, fmt.Errorf("%.0f responses and %.0f errors:\n%s", requests, failed, wrk)
	}
	return sample{cpu: float64(cpu.Microseconds()) / requests, rate: requests * 1e6 / micros, p99: p99 / 1000, memory: float64(kib) / 1024}, nil
}

// writeTable writes a Markdown table. Each proxy has one sample for each round.
func writeTable(w io.Writer, proxies []string, samples map[string][]sample) {
	fmt.Fprintln(w, "| Proxy   | CPU µs/request | Requests/s | p99 ms | Peak RSS MiB | Gateway's CPU ÷ this |")
	fmt.Fprintln(w, "|---------|---------------:|-----------:|-------:|-------------:|---------------------:|")
	for _, name := range proxies {
		var cpu, rate, p99, memory, ratios []float64
		for _, s := range samples[name] {
			cpu, rate = append(cpu, s.cpu), append(rate, s.rate)
			p99, memory = append(p99, s.p99), append(memory, s.memory)
		}
		for round, s := range samples["gateway"] {
			ratios = append(ratios, s.cpu/cpu[round])
		}
		ratio := ""
		if name != "gateway" && ratios != nil {
			ratio = fmt.Sprintf("%.2f (%.2f–%.2f)", median(ratios), slices.Min(ratios), slices.Max(ratios))
		}
		fmt.Fprintf(w, "| %-7s | %14.1f | %10.0f | %6.1f | %12.0f | %20s |\n", name, median(cpu), median(rate), median(p99), median(memory), ratio)
	}
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
