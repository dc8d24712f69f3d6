package cost

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/readdress/readdress/internal/test/optin"
)

const module = "github.com/readdress/readdress/..."

// counted lists the packages whose statements are counted: this module, and the
// libraries to which it hands its loops.
const counted = module + ",bytes,maps,regexp/...,slices,sort,strings,unicode/utf8,golang.org/x/net/idna"

// operationVar tells the instrumented test binary which operation to run.
const operationVar = "READDRESS_COUNT_OPERATION"

// A Counter checks how many statements an operation executes and how many bytes
// it allocates.
//
// It builds the package's tests again with coverage counters, runs the subtest
// in that binary with and without the operation, and takes the difference. So
// subtests need distinct names, and if preparing the input is not deterministic,
// the operation must be long enough to outweigh the variation. Assembly, such as
// copy and strings.IndexByte, counts as one statement whatever the length.
type Counter struct {
	t      *testing.T
	binary string // empty in the instrumented binary itself
}

// NewCounter returns a Counter that runs subtests of t, which must not be
// parallel. It makes t one of [optin.Work].
func NewCounter(t *testing.T) *Counter {
	t.Helper()
	optin.Work.Require(t)
	c := &Counter{t: t}
	if os.Getenv(operationVar) != "" {
		return c
	}
	c.binary = filepath.Join(t.TempDir(), "counting.exe")
	program, err := instrumented()
	if err == nil {
		err = os.WriteFile(c.binary, program, 0o700)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// instrumented builds the package's tests once for all Counters. It returns the contents
// of the binary, because no test lives long enough to remove a shared file.
var instrumented = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "counting")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "counting.exe")
	// Inlining and debug information change no count, and take nearly half of the compiler's time.
	build := exec.Command("go", "test", "-c", "-vet=off", "-race=false", "-gcflags="+module+"=-l -dwarf=false", "-ldflags=-s -w",
		"-covermode=count", "-coverpkg="+counted, "-o", file)
	if out, err := build.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%v: %w\n%s", build, err, out)
	}
	return os.ReadFile(file)
})

// Linear checks that ten times the input takes at most twenty times the work.
// That admits n log n; quadratic code takes a hundred times.
func (c *Counter) Linear(name string, n int, prepare func(n int) (operation func())) {
	c.t.Helper()
	c.Growth(name, n, 10*n, 20, prepare)
}

// Growth checks that the work grows by at most the given factor from an input of
// size small to one of size large. The work of prepare itself is not counted.
func (c *Counter) Growth(name string, small, large int, factor float64, prepare func(n int) (operation func())) {
	c.t.Helper()
	c.t.Run(name, func(t *testing.T) {
		w := c.measure(t, prepare(small), prepare(large))
		t.Logf("size %d: %v; size %d: %v", small, w[0], large, w[1])
		if !w[1].within(factor, w[0]) {
			t.Errorf("the work grows by more than a factor of %v", factor)
		}
	})
}

// AtMost checks an operation against a fixed budget. It is for input that a
// limit cuts off, where growth says nothing.
func (c *Counter) AtMost(name string, budget Work, operation func()) {
	c.t.Helper()
	c.t.Run(name, func(t *testing.T) {
		w := c.measure(t, operation)[0]
		t.Log(w)
		if w.Statements > budget.Statements || w.Bytes > budget.Bytes {
			t.Errorf("want at most %v", budget)
		}
	})
}

// Work is the statements that an operation executes and the bytes it allocates.
type Work struct{ Statements, Bytes int64 }

func (w Work) String() string {
	return fmt.Sprintf("%d statements, %d bytes", w.Statements, w.Bytes)
}

// within reports whether w is at most factor times base. Bytes get more room,
// because slices and maps double and a sync.Pool may have been emptied.
func (w Work) within(factor float64, base Work) bool {
	const refill = 1 << 20
	return float64(w.Statements) <= factor*float64(base.Statements) &&
		float64(w.Bytes) <= 2*factor*float64(base.Bytes)+refill
}

// measure returns the work of each operation. In the instrumented binary it runs
// the chosen one, if any, and ends the subtest.
func (c *Counter) measure(t *testing.T, operations ...func()) []Work {
	if c.binary == "" {
		if i, err := strconv.Atoi(os.Getenv(operationVar)); err == nil {
			operations[i]()
		}
		t.SkipNow()
	}
	idle := c.statements(t, "none")
	work := make([]Work, len(operations))
	for i, f := range operations {
		work[i] = Work{c.statements(t, strconv.Itoa(i)) - idle, allocated(f)}
	}
	return work
}

// statements runs t in the instrumented binary and adds up its coverage profile.
func (c *Counter) statements(t *testing.T, operation string) (total int64) {
	profile := c.binary + ".out"
	only := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	cmd := exec.Command(c.binary, "-test.v", "-test.run="+only, "-test.timeout=10m", "-test.coverprofile="+profile)
	cmd.Env = append(os.Environ(), operationVar+"="+operation, "GOGC=800") // collections are not counted
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- SKIP: "+t.Name()+" ") {
		t.Fatalf("the instrumented binary did not finish the operation: %v\n%s", err, out)
	}
	text, err := os.ReadFile(profile)
	if err != nil {
		t.Fatal(err)
	}
	_, blocks, _ := strings.Cut(string(text), "\n") // after "mode: count"
	for line := range strings.Lines(blocks) {
		if strings.HasSuffix(line, " 0\n") {
			continue
		}
		var position string
		var size, runs int64
		if _, err := fmt.Sscan(line, &position, &size, &runs); err != nil {
			t.Fatalf("coverage profile: %q: %v", line, err)
		}
		total += size * runs
	}
	return total
}

// allocated runs f with empty pools, and on one processor, because a sync.Pool keeps values for each.
// Otherwise the result would depend on what has run before, and on the scheduler.
func allocated(f func()) int64 {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	runtime.GC()
	runtime.GC() // a pool outlives one collection
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return int64(after.TotalAlloc - before.TotalAlloc)
}
