//go:build linux

// Command proxies compares examples/gateway with nginx, HAProxy, Traefik and Caddy:
//
//	go -C bench run ./cmd/proxies
//
// It needs those programs and wrk on PATH, and takes about three minutes.
//
// Each proxy rewrites shop.example/api/X to catalog.internal/v2/X, sets forwarding
// headers, keeps its connections and writes no access log. The gateway has its
// default options; the other configurations are in the config folder. The backend
// checks every request, and one failure ends the run.
//
// The proxies take turns for several rounds, each time in a new process that is
// warmed up first. Figures are medians, and a ratio is the median of the ratios in
// each round. wrk and the backend share the machine with the proxy, over loopback,
// so CPU time per request says more than throughput does.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A plan says what to measure.
type plan struct {
	proxies          []string
	connections      []int
	rounds           int
	warmup, duration time.Duration
	gateway          string // the executable, or "" to build it
}

var allProxies = []string{"gateway", "nginx", "haproxy", "traefik", "caddy"}

func main() {
	log.SetFlags(0)
	p, err := parse(os.Args[1:])
	if err != nil {
		log.Print(err)
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := p.run(ctx, os.Stdout); err != nil {
		log.Fatal(err)
	}
}

func parse(args []string) (*plan, error) {
	p, flags := new(plan), flag.NewFlagSet("proxies", flag.ExitOnError)
	proxies := flags.String("proxies", strings.Join(allProxies, ","), "comma-separated `names` of the proxies to measure")
	connections := flags.String("connections", "32,1000", "comma-separated `numbers` of client connections")
	flags.IntVar(&p.rounds, "rounds", 3, "measurements of each proxy")
	flags.DurationVar(&p.duration, "duration", 4*time.Second, "length of a measurement, in whole seconds")
	flags.DurationVar(&p.warmup, "warmup", time.Second, "load before each measurement, in whole seconds")
	flags.StringVar(&p.gateway, "gateway", "", "`executable` to use instead of building examples/gateway")
	flags.Parse(args)
	switch {
	case flags.NArg() > 0:
		return nil, errors.New("proxies takes no arguments: see -help")
	case p.rounds < 1 || p.duration <= 0:
		return nil, errors.New("-rounds and -duration must be positive")
	case p.duration%time.Second != 0 || p.warmup%time.Second != 0:
		return nil, errors.New("-duration and -warmup must be whole seconds, as wrk requires")
	}
	for name := range strings.SplitSeq(*proxies, ",") {
		if !slices.Contains(allProxies, name) || slices.Contains(p.proxies, name) {
			return nil, fmt.Errorf("-proxies: %q is unknown or repeated: choose from %s", name, strings.Join(allProxies, ", "))
		}
		p.proxies = append(p.proxies, name)
	}
	for text := range strings.SplitSeq(*connections, ",") {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > 10_000 {
			return nil, fmt.Errorf("-connections: %q is not a number from 1 to 10000", text)
		}
		p.connections = append(p.connections, n)
	}
	return p, nil
}

// run measures, and writes the report to w.
func (p *plan) run(ctx context.Context, w io.Writer) error {
	dir, err := os.MkdirTemp("", "proxies")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	b, err := newTestbed(ctx, p, dir)
	if err != nil {
		return err
	}
	defer b.backend.stop()
	fmt.Fprintln(w, strings.Join(b.versions, "\n"))

	for _, connections := range p.connections {
		samples := make(map[string][]sample)
		for round := range p.rounds {
			for i := range p.proxies {
				name := p.proxies[(i+round)%len(p.proxies)] // another one starts each round
				s, err := b.measure(ctx, name, connections)
				if err != nil {
					return fmt.Errorf("%s with %d connections: %w", name, connections, err)
				}
				log.Printf("%d connections, round %d: %s %.1f µs", connections, round+1, name, s.cpu)
				samples[name] = append(samples[name], s)
			}
		}
		fmt.Fprintf(w, "\n%d connections, median of %d × %v:\n\n", connections, p.rounds, p.duration)
		writeTable(w, p.proxies, samples)
	}
	return nil
}
