// Bench measures how soon the controller and Traefik serve a changed Ingress, and
// how much memory they take, on one API server. It runs on Linux, and needs etcd,
// kube-apiserver and traefik on PATH:
//
//	go -C examples/controller run ./bench
//	go -C examples/controller run ./bench -sizes 1000 -only readdress
//
// Every Ingress has its own host, Service and EndpointSlice, and every fifth has
// a rewrite for ingress-nginx. The proxies run one at a time, as processes. A
// change gives one Ingress a new path, and is timed from sending the patch until
// the backend answers on that path. The next change waits until the proxy is idle.
//
// The controller runs with the rights of deploy/ and writes status and Events
// meanwhile, which Traefik does not. By default, Traefik waits two seconds between
// reloads, which delays only changes that follow each other as these do. Its rows
// without that throttle are the ones to compare with. Its Ingress provider ignores
// the rewrites, and its provider for ingress-nginx applies them.
//
// Bench also times changes of endpoints, and fails if they rebuild any routes.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// A bench holds what the measurements share.
type bench struct {
	sizes   []int
	proxies []proxy
	changes int
	limit   time.Duration

	cluster    *testcluster.Cluster
	kubeconfig string // of the controller's ServiceAccount
	ingresses  int    // how many exist
	revision   int    // in the path of the Ingress that changes
}

func (b *bench) parseFlags(args []string) error {
	flags := flag.NewFlagSet("bench", flag.ExitOnError)
	sizes := flags.String("sizes", "1000,10000", "comma-separated `numbers` of Ingresses")
	only := flags.String("only", "", "measure only the proxies whose name contains this `text`")
	flags.IntVar(&b.changes, "changes", 21, "`number` of changes for each proxy and size")
	flags.DurationVar(&b.limit, "limit", 12*time.Second, "time after which a proxy gets no further change")
	flags.Parse(args)
	if flags.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q: see -help", flags.Arg(0))
	}
	if b.changes < 1 {
		return fmt.Errorf("-changes: %d is not a positive number", b.changes)
	}
	for field := range strings.SplitSeq(*sizes, ",") {
		size, err := strconv.Atoi(field)
		if err != nil || size < 2 {
			return fmt.Errorf("-sizes: %q is not a number above 1", field)
		}
		b.sizes = append(b.sizes, size)
	}
	slices.Sort(b.sizes)
	for _, p := range proxies {
		if strings.Contains(p.name, *only) {
			b.proxies = append(b.proxies, p)
		}
	}
	if len(b.proxies) == 0 {
		return fmt.Errorf("-only: no proxy is called %q: try readdress or Traefik", *only)
	}
	return nil
}

func run(ctx context.Context, args []string, out io.Writer) (err error) {
	var b bench
	if err := b.parseFlags(args); err != nil {
		return err
	}
	for _, p := range b.proxies {
		if err := testcluster.Installed(p.needs...); err != nil {
			return err
		}
	}
	if b.cluster, err = testcluster.Start(ctx); err != nil {
		return err
	}
	defer b.cluster.Close()
	backend := testcluster.NewBackend("external", nil)
	defer backend.Close()
	if err := b.setUp(ctx, backend); err != nil {
		return err
	}

	for _, size := range b.sizes {
		fmt.Fprintf(out, "\n| %d Ingresses | Changes | Median | Slowest | CPU per change | Peak memory | Startup |\n|---|--:|--:|--:|--:|--:|--:|\n", size)
		if err := b.grow(ctx, size); err != nil {
			return err
		}
		for _, p := range b.proxies {
			r, err := b.measureIngress(ctx, p)
			if err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
			fmt.Fprintf(out, "| %s | %d | %d ms | %d ms | %d ms | %d MB | %.1f s |\n", p.name, len(r.times),
				median(r.times).Milliseconds(), slices.Max(r.times).Milliseconds(), r.cpu.Milliseconds(), r.memory/1e6, r.startup.Seconds())
		}
		times, err := b.measureEndpoints(ctx)
		if err != nil {
			return fmt.Errorf("endpoints: %w", err)
		}
		fmt.Fprintf(out, "\nreaddress served %d changes of endpoints after a median of %d ms, and rebuilt no routes.\n", len(times), median(times).Milliseconds())
	}
	return nil
}

func median(times []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(times))[len(times)/2]
}
