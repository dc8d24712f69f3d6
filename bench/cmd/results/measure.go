package main

// How the benchmarks are built and run.

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"
)

type settings struct {
	rounds           int
	benchtime, bench string
}

// packages have benchmarks. Each is a program of its own, so that no peer
// grows the heap of another.
var packages = []string{
	"rewriting", "rewriting/caddy",
	"routing", "routing/chi", "routing/echo", "routing/httprouter", "routing/gorilla", "routing/caddy",
	"picking", "picking/kratos", "picking/grpc", "picking/sticky",
	"visible",
	"parsing",
	"proxying", "proxying/caddy",
}

// peers are the modules whose versions are reported, by the folder of the module that requires them.
var peers = map[string][]string{
	".": {
		"github.com/caddyserver/caddy/v2", "github.com/go-chi/chi/v5", "github.com/go-kratos/kratos/v3",
		"github.com/gorilla/mux", "github.com/julienschmidt/httprouter", "github.com/labstack/echo/v5", "google.golang.org/grpc", "k8s.io/apimachinery",
	},
	"picking/sticky": {"github.com/cilium/cilium", "github.com/dgryski/go-rendezvous"},
}

// A row that takes long to set up gets no further round after rowTime, once it has had fewestRounds.
const (
	fewestRounds = 7
	rowTime      = 20 * time.Second
)

// A cell is the benchmark of one peer in one row of a table.
type cell struct{ binary, name string }

// measure measures one row after the other. It returns the output of the benchmarks and lines about
// the run, in the form that benchstat reads.
func measure(ctx context.Context, set settings) ([]byte, error) {
	dir, err := os.MkdirTemp("", "results")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	var raw bytes.Buffer
	if err := about(ctx, &raw, set); err != nil {
		return nil, err
	}
	rows, machine, err := findRows(ctx, dir, set.bench)
	if err != nil {
		return nil, err
	}
	raw.WriteString(machine)
	for i, row := range rows {
		log.Printf("row %d of %d: %s", i+1, len(rows), rowOf(row[0].name))
		err := measureRow(ctx, &raw, row, set)
		if err != nil {
			return nil, err
		}
	}
	return raw.Bytes(), nil
}

var (
	// resultLine captures the name of a benchmark, which ends with its peer and perhaps the number of cores.
	resultLine  = regexp.MustCompile(`(?m)^(Benchmark\S+?)(?:-\d+)?\s+\d+\s.*$`)
	machineLine = regexp.MustCompile(`(?m)^(?:goos|goarch|cpu): .*\n`)
)

func rowOf(name string) string {
	row, _, _ := strings.Cut(name, "/by=")
	return row
}

// findRows builds the packages in dir, and runs each benchmark once to learn its name. It also returns
// the lines that describe the machine.
func findRows(ctx context.Context, dir, pattern string) (rows [][]cell, machine string, err error) {
	for _, pkg := range packages {
		log.Printf("building %s", pkg)
		binary := filepath.Join(dir, strings.ReplaceAll(pkg, "/", "-")+".test")
		_, err := output(ctx, "go", "-C", pkg, "test", "-c", "-o", binary)
		if err != nil {
			return nil, "", err
		}
		text, err := output(ctx, binary, "-test.run=^$", "-test.bench="+pattern, "-test.benchtime=1x")
		if err != nil {
			return nil, "", err
		}
		rows = addCells(rows, binary, string(text))
		machine = cmp.Or(machine, strings.Join(machineLine.FindAllString(string(text), -1), ""))
	}
	return rows, machine, nil
}

// addCells adds each benchmark in the output of a binary to its row.
func addCells(rows [][]cell, binary, output string) [][]cell {
	for _, line := range resultLine.FindAllStringSubmatch(output, -1) {
		c := cell{binary, line[1]}
		i := slices.IndexFunc(rows, func(row []cell) bool { return rowOf(row[0].name) == rowOf(c.name) })
		if i < 0 {
			rows = append(rows, []cell{c})
		} else {
			rows[i] = append(rows[i], c)
		}
	}
	return rows
}

// measureRow lets the peers of a row take turns, so that the two times of a ratio are taken moments
// apart. Every other round runs them in the opposite order.
func measureRow(ctx context.Context, raw *bytes.Buffer, row []cell, set settings) error {
	start := time.Now()
	needsAllRounds := strings.HasPrefix(row[0].name, "BenchmarkLoad/") // its rounds are long, but also noisy
	for round := range set.rounds {
		if round >= fewestRounds && time.Since(start) > rowTime && !needsAllRounds {
			break
		}
		for _, c := range row {
			only := "^" + strings.ReplaceAll(regexp.QuoteMeta(c.name), "/", "$/^") + "$"
			text, err := output(ctx, c.binary, "-test.run=^$", "-test.bench="+only, "-test.benchtime="+set.benchtime)
			if err != nil {
				return err
			}
			fields := strings.Fields(resultLine.FindString(string(text)))
			if len(fields) == 0 {
				return fmt.Errorf("%s has no result:\n%s", c.name, text)
			}
			fmt.Fprintln(raw, strings.Join(fields, " "))
		}
		if strings.HasPrefix(row[0].name, "BenchmarkMoved/") {
			break // it counts keys, which gives the same in each round
		}
		slices.Reverse(row)
	}
	return nil
}

// about writes what was measured, and how.
func about(ctx context.Context, raw *bytes.Buffer, set settings) error {
	var versions []string
	for folder, modules := range peers {
		lines, err := output(ctx, "go", append([]string{"-C", folder, "list", "-m", "-f", "{{.Path}} {{.Version}}"}, modules...)...)
		if err != nil {
			return err
		}
		versions = append(versions, strings.Split(strings.TrimSpace(string(lines)), "\n")...)
	}
	slices.Sort(versions)
	list := strings.Join(versions, ", ")
	fmt.Fprintf(raw, "go: %s\ncores: %d\nrounds: %d\nbenchtime: %s\nmeasured: %s\npeers: %s\n",
		runtime.Version(), runtime.GOMAXPROCS(0), set.rounds, set.benchtime, time.Now().UTC().Format(time.DateOnly), list)
	return nil
}

func output(ctx context.Context, name string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s%s", strings.Join(cmd.Args, " "), err, out, stderr.Bytes())
	}
	return out, nil
}
