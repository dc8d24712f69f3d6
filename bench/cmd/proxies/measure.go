//go:build linux

package main

// This file takes measurements and prints their medians.

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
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

// measure starts the proxies, warms them up, and loads them in turns.
func (b *testbed) measure(ctx context.Context, w workload) (map[string][]sample, error) {
	servers, samples := make(map[string]*server), make(map[string][]sample)
	for _, name := range b.proxies {
		s, err := b.start(ctx, name, b.backend.addr)
		if err != nil {
			return nil, err
		}
		defer s.stop()
		servers[name] = s
		if _, err := b.load(ctx, s, w, b.warmup); err != nil {
			return nil, s.blame(name, err)
		}
	}
	for round := range b.rounds {
		for i := range b.proxies {
			name := b.proxies[(i+round)%len(b.proxies)] // another one starts each round
			s, err := b.load(ctx, servers[name], w, b.duration)
			if err != nil {
				return nil, servers[name].blame(name, err)
			}
			samples[name] = append(samples[name], s)
		}
	}
	return samples, nil
}

// load runs h2load against s. It sends a number of requests that should take about d,
// since stopping at a time would break off requests and their backend connections.
func (b *testbed) load(ctx context.Context, s *server, w workload, d time.Duration) (sample, error) {
	before, _, err := s.usage()
	if err != nil {
		return sample{}, err
	}
	threads := min(w.connections, max(1, runtime.GOMAXPROCS(0)/4))
	requests := max(w.connections, int(cmp.Or(s.rate, w.rate)*d.Seconds()))
	args := strings.Fields(fmt.Sprintf("%s -t%d -c%d -n%d -N30 --log-file=requests.log", w.args, threads, w.connections, requests))
	for _, h := range headers {
		args = append(args, "-H", h)
	}
	cmd, logFile := exec.CommandContext(ctx, b.paths["h2load"], append(args, s.url(w.scheme, w.path))...), filepath.Join(b.dir, "requests.log")
	cmd.Dir = b.dir
	defer os.Remove(logFile)
	if out, err := cmd.CombinedOutput(); err != nil {
		return sample{}, fmt.Errorf("h2load: %w\n%s", err, out)
	}
	after, kib, err := s.usage()
	if err != nil {
		return sample{}, err
	}
	log, err := os.ReadFile(logFile)
	if err != nil {
		return sample{}, err
	}
	result, err := newSample(string(log), requests, after-before, kib)
	s.rate = result.rate
	return result, err
}

// newSample reads h2load's log, which has the start, status and duration of each
// request. Its times are in microseconds.
func newSample(log string, requests int, cpu time.Duration, kib int) (sample, error) {
	var durations []float64
	first, last := math.Inf(1), 0.0
	for line := range strings.Lines(log) {
		var start, status, duration float64
		if _, err := fmt.Sscan(line, &start, &status, &duration); err != nil || status != http.StatusOK {
			return sample{}, fmt.Errorf("a request failed: h2load logged %q", line)
		}
		first, last = min(first, start), max(last, start+duration)
		durations = append(durations, duration)
	}
	if len(durations) != requests {
		return sample{}, fmt.Errorf("%d of %d requests were answered", len(durations), requests)
	}
	slices.Sort(durations)
	n := float64(requests)
	return sample{
		cpu:    float64(cpu.Microseconds()) / n,
		rate:   n * 1e6 / (last - first),
		p99:    durations[requests*99/100] / 1000,
		memory: float64(kib) / 1024,
	}, nil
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
