// Package cost measures code for tests and benchmarks.
//
// Tests never compare a time with a bound, because the result would depend on
// the processor and its load. They use a [Counter], which counts statements and
// bytes. Times are only reported, by benchmarks that use [Ratio].
package cost

import (
	"sync"
	"testing"
	"time"
)

// A Setup prepares an operation and returns a loop that runs it n times.
type Setup func() (loop func(n int))

// Repeat returns the Setup of an operation that needs no preparation.
func Repeat(f func()) Setup {
	return func() func(int) {
		return func(n int) {
			for range n {
				f()
			}
		}
	}
}

// Ratio runs a sub-benchmark that reports the time of test (ns/op), the time of
// base (base-ns/op) and their quotient (ratio). The two take turns, so that
// other load on the machine slows both alike.
func Ratio(b *testing.B, name string, base, test Setup) {
	const turns = 20
	base, test = sync.OnceValue(base), sync.OnceValue(test)
	b.Run(name, func(b *testing.B) {
		baseLoop, testLoop := base(), test()
		b.ResetTimer()
		var baseTime, testTime time.Duration
		for left := b.N; left > 0; {
			n := min(left, b.N/turns+1)
			baseTime += timed(baseLoop, n)
			testTime += timed(testLoop, n)
			left -= n
		}
		b.ReportMetric(float64(testTime)/float64(b.N), "ns/op")
		b.ReportMetric(float64(baseTime)/float64(b.N), "base-ns/op")
		b.ReportMetric(float64(testTime)/float64(max(baseTime, 1)), "ratio")
	})
}

func timed(loop func(int), n int) time.Duration {
	start := time.Now()
	loop(n)
	return time.Since(start)
}
