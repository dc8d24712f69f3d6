//go:build linux

// Command failover kills a server under load, and then freezes one, behind examples/proxy and behind nginx. It
// also freezes one in pools with weights, sessions and a standby. It prints what the clients have seen as Markdown,
// and takes about a quarter of an hour. Run it in the bench folder:
//
//	go run ./cmd/failover > cmd/results/failover.txt
//	go run ./cmd/results -from plots/raw.txt
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"
)

func main() {
	err := run(context.Background(), os.Stdout, "..", 5, 2*time.Second)
	if err != nil {
		log.Fatal(err)
	}
}

// run kills a server in the middle of each round, after half. A frozen server is tried for five times as long.
// root is the top of the repository.
func run(ctx context.Context, w io.Writer, root string, rounds int, half time.Duration) error {
	folder, err := os.MkdirTemp("", "failover")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	build := exec.CommandContext(ctx, "go", "-C", root, "build", "-o", folder, "./examples/proxy", "./examples/proxy/backend")
	out, err := build.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	version, err := exec.CommandContext(ctx, "nginx", "-v").CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w: install nginx, and put it on the PATH", err)
	}

	fmt.Fprintf(w, "Two stable servers share 90 %% of %d users, and a canary has the others. %d clients send GETs and POSTs with "+
		"the users' cookies over loopback, each as fast as it can. After %v, one stable server gets SIGKILL, and the load goes on for as long. "+
		"Neither proxy repeats a POST that it has sent, even on a connection whose end it had not yet noticed. "+
		"The last column says how long after the end of that process the last request began that failed. "+
		"The figures are the sums of %d rounds of [cmd/failover](cmd/failover), with %s and %s on %d cores.\n\n",
		users, clients, half, rounds, runtime.Version(), strings.TrimSpace(strings.TrimPrefix(string(version), "nginx version: ")), runtime.NumCPU())
	fmt.Fprintln(w, "| proxy | requests | failed GETs | failed POSTs | users who changed their version | last failure |\n|---|---:|---:|---:|---:|---:|")
	for _, p := range proxies {
		var sum tally
		for range rounds {
			err := p.with(ctx, folder, p.canary, 3, func(bed testbed) {
				sum.load(bed.front, bed.servers[2], half, func() { kill(bed.first) })
			})
			if err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
		}
		fmt.Fprintf(w, "| %s | %d | %d | %d | %d | %.1f ms |\n",
			p.name, sum.requests, sum.failedGETs, sum.failedPOSTs, sum.movedUsers, sum.lastFailure.Seconds()*1000)
	}
	err = reportFrozen(ctx, w, folder, rounds, 5*half)
	if err != nil {
		return err
	}
	return reportForms(ctx, w, folder, rounds, 5*half)
}
