package rewritetest_test

import "testing"

// These run the examples that users copy. They are kept apart because the
// documentation shows an example's whole file only if it has no tests.

func FuzzOwnRules(f *testing.F)      { fuzzRules(f) }
func BenchmarkOwnRules(b *testing.B) { benchmarkRules(b) }
