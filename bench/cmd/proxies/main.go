//go:build linux

// Command proxies compares examples/gateway with nginx, HAProxy, Traefik and Caddy:
//
//	go -C bench run ./cmd/proxies
//
// It needs those programs and h2load on PATH, and takes about five minutes.
//
// Each proxy rewrites shop.example/api/X to catalog.internal/v2/X, sets forwarding
// headers, keeps its connections and writes no access log. The gateway has its
// default options; the other configurations are in the config folder. The backend
// checks every request, and one failure ends the run. The floor is not a proxy: it is
// net/http's server with a handler that answers from memory. On small cleartext requests
// and over HTTP/2 it alone takes at least as much CPU time as nginx, and most of what the
// gateway adds to a small request is the system calls to the backend.
//
// For each workload, the proxies are started and warmed up, and then take turns for
// several rounds. Figures are medians, and a ratio is the median of the ratios in
// each round. h2load and the backend share the machine with the proxy, over loopback,
// so CPU time per request says more than throughput does.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A plan says what to measure.
type plan struct {
	proxies          []string
	workloads        []workload
	connections      []int // 0 stands for the workload's own
	rounds           int
	warmup, duration time.Duration
	gateway          string // the executable, or "" to build it
}

var allProxies = []string{"gateway", "floor", "nginx", "haproxy", "traefik", "caddy"}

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
	connections := flags.String("connections", "", "comma-separated `numbers` of client connections (default 8 to 32, by workload)")
	workloads := flags.String("workloads", "", "measure only the workloads that match this `regexp`")
	flags.IntVar(&p.rounds, "rounds", 3, "measurements of each proxy")
	flags.DurationVar(&p.duration, "duration", time.Second, "approximate length of a measurement")
	flags.DurationVar(&p.warmup, "warmup", time.Second/2, "approximate length of the load before the first round")
	flags.StringVar(&p.gateway, "gateway", "", "`executable` to use instead of building examples/gateway")
	flags.Parse(args)
	switch {
	case flags.NArg() > 0:
		return nil, errors.New("proxies takes no arguments: see -help")
	case p.rounds < 1 || p.duration <= 0:
		return nil, errors.New("-rounds and -duration must be positive")
	}
	pattern, err := regexp.Compile(*workloads)
	if err != nil {
		return nil, fmt.Errorf("-workloads: %w", err)
	}
	p.workloads = slices.DeleteFunc(slices.Clone(allWorkloads), func(w workload) bool { return !pattern.MatchString(w.name) })
	if len(p.workloads) == 0 {
		return nil, fmt.Errorf("-workloads: %q matches nothing: try http1, http2, tls, upload or download", *workloads)
	}
	for name := range strings.SplitSeq(*proxies, ",") {
		if !slices.Contains(allProxies, name) || slices.Contains(p.proxies, name) {
			return nil, fmt.Errorf("-proxies: %q is unknown or repeated: choose from %s", name, strings.Join(allProxies, ", "))
		}
		p.proxies = append(p.proxies, name)
	}
	if *connections == "" {
		p.connections = []int{0}
		return p, nil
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
		for _, load := range p.workloads {
			load.connections = cmp.Or(connections, load.connections)
			samples, err := b.measure(ctx, load)
			if err != nil {
				return fmt.Errorf("%s: %w", load.name, err)
			}
			fmt.Fprintf(w, "\n%s, %d connections, median of %d × %v:\n\n", load.name, load.connections, p.rounds, p.duration)
			writeTable(w, p.proxies, samples)
		}
	}
	return nil
}
