package main

// This file compares the results of a release with today's.

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// results holds the answer to each request, or the output of each Example.
type results map[string]string

// A difference lists results that were corrected since some releases. It has today's
// results in full, so that it excuses no further change.
type difference struct {
	Why      string
	Releases []string `yaml:",flow"`
	Now      results
}

func readDifferences(t *testing.T, file string) (list []difference) {
	t.Helper()
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	decoder.KnownFields(true)
	require.NoError(t, decoder.Decode(&list), file)
	return list
}

// compare returns a message for each difference that is not listed with a reason, and for
// each listed one that does not exist.
func compare(release string, was, now results, listed []difference) (faults []string) {
	want := maps.Clone(was)
	for _, d := range listed {
		if !slices.Contains(d.Releases, release) {
			continue
		}
		for name, result := range d.Now {
			switch old, ok := was[name]; {
			case d.Why == "":
				faults = append(faults, fmt.Sprintf("%s is listed without a reason: write why", name))
			case !ok || old == now[name]:
				faults = append(faults, fmt.Sprintf("%s does not differ from %s: remove it from the list", name, release))
			default:
				want[name] = result
			}
		}
	}
	for name := range want {
		if now[name] != want[name] {
			item, _ := yaml.Marshal([]difference{{Releases: []string{release}, Now: results{name: now[name]}}}) // it has only strings
			faults = append(faults, fmt.Sprintf("%s differs from %s, which gave\n%s\nRestore that, or list a correction with its reason:\n%s", name, release, was[name], item))
		}
	}
	slices.Sort(faults)
	return faults
}

// compareWithNewest is for a list that is emptied at each release, since that becomes the reference.
func compareWithNewest(t *testing.T, release string, was, now results, file string) {
	t.Helper()
	listed := readDifferences(t, file)
	for _, d := range listed {
		assert.Equal(t, []string{release}, d.Releases, "%s has an item for another release: see Releases in CONTRIBUTING.md", file)
	}
	for _, fault := range compare(release, was, now, listed) {
		t.Errorf("%s: %s", file, fault)
	}
}

func TestCompare(t *testing.T) {
	listed := func(why, release, result string) []difference {
		return []difference{{Why: why, Releases: []string{release}, Now: results{"a": result}}}
	}
	for _, tt := range []struct {
		now    string
		listed []difference
		fault  string
	}{
		{"200", nil, ""},
		{"404", listed("corrected", "old", "404"), ""},
		{"404", nil, "a differs from old"},
		{"500", listed("corrected", "old", "404"), "a differs from old"},
		{"404", listed("corrected", "other", "404"), "a differs from old"},
		{"404", listed("", "old", "404"), "without a reason"},
		{"200", listed("corrected", "old", "404"), "remove it from the list"},
	} {
		faults := compare("old", results{"a": "200"}, results{"a": tt.now}, tt.listed)
		if tt.fault == "" {
			assert.Empty(t, faults, tt)
		} else {
			assert.Contains(t, fmt.Sprint(faults), tt.fault, tt)
		}
	}
}
