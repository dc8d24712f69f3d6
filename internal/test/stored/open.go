package stored

// This file compares samples with their meanings.

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Open loads each sample that matches the glob pattern, compares it with its meaning, and returns the values.
func Open[T any](t testing.TB, pattern string, load func(data []byte) (T, error)) []T {
	t.Helper()
	samples, err := filepath.Glob(pattern)
	if err != nil || len(samples) == 0 {
		t.Fatalf("no sample matches %s", pattern)
	}
	var values []T
	for _, sample := range samples {
		data, err := os.ReadFile(sample)
		if err != nil {
			t.Fatal(err)
		}
		value, err := load(data)
		if err != nil {
			t.Errorf("%s no longer opens, so neither would the files of users: %v", sample, err)
			continue
		}
		compare(t, sample, Describe(value))
		values = append(values, value)
	}
	return values
}

// compare ignores the order of the lines, because that of a struct's fields is not stored.
func compare(t testing.TB, sample string, got []string) {
	t.Helper()
	stem, _, _ := strings.Cut(filepath.Base(sample), ".")
	name := filepath.Join(filepath.Dir(sample), stem+".meaning")
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s has no meaning yet: check each of these lines, and save them as %s\n%s", sample, name, strings.Join(got, "\n"))
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for line := range strings.Lines(string(text)) {
		want = append(want, strings.TrimSpace(line))
	}
	changes := slices.Concat(missing("lost: ", want, got), missing("new:  ", got, want))
	if len(changes) > 0 {
		t.Errorf("%s no longer means what %s says, so mend the reader and leave the sample as it is:\n%s", sample, name, strings.Join(changes, "\n"))
	}
}

// missing returns the lines that others lacks, each after the label.
func missing(label string, lines, others []string) []string {
	var found []string
	for _, line := range lines {
		if !slices.Contains(others, line) {
			found = append(found, label+line)
		}
	}
	return found
}
