package main

// This file compares the results of the release with today's, and reads the list of intended changes.

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const changesFile = "changes.txt"

// A check is one kind of comparison with the release, and the first word of its lines in changesFile.
type check string

const (
	apiCheck     check = "api"
	exampleCheck check = "example"
	answerCheck  check = "answer"
	lintCheck    check = "lint"
)

var checks = []check{apiCheck, exampleCheck, answerCheck, lintCheck}

// results holds what a check has found for each name, such as the answer to each request.
type results map[string]string

// parseChanges returns the results that the text of changesFile lists for each check.
func parseChanges(text string) (map[check]results, error) {
	listed := make(map[check]results)
	for _, c := range checks {
		listed[c] = make(results)
	}
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		change, _, hasReason := strings.Cut(line, " # ")
		subject, result, hasResult := strings.Cut(change, arrow)
		word, name, _ := strings.Cut(subject, " ")
		ofCheck, isCheck := listed[check(word)]
		_, isRepeated := ofCheck[name]
		switch {
		case !isCheck || !hasResult:
			return nil, fmt.Errorf("line %d: write CHECK NAME => RESULT, with one of the checks %v", i+1, checks)
		case !hasReason:
			return nil, fmt.Errorf("line %d: the change has no reason: write one after \" # \"", i+1)
		case isRepeated:
			return nil, fmt.Errorf("line %d: %s is listed twice: keep the line with today's result", i+1, name)
		}
		ofCheck[name] = result
	}
	return listed, nil
}

// intended returns the results that changesFile lists for c.
func (c check) intended(t *testing.T) results {
	t.Helper()
	text, err := os.ReadFile(changesFile)
	require.NoError(t, err)
	listed, err := parseChanges(string(text))
	require.NoError(t, err, changesFile)
	return listed[c]
}

// faults returns a message for each change that is not listed, and for each listed one that does not exist.
func (c check) faults(was, now, listed results) (faults []string) {
	for _, name := range slices.Sorted(maps.Keys(was)) {
		if now[name] != was[name] && now[name] != listed[name] {
			line := fmt.Sprint(c, " ", name, arrow, now[name], " # ")
			faults = append(faults, fmt.Sprintf("the release gave: %s\nRestore that, or add this line and its reason to %s:\n%s", was[name], changesFile, line))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		_, isCompared := was[name]
		if !isCompared || now[name] == was[name] {
			faults = append(faults, fmt.Sprintf("%s %s does not differ from the release: remove it from %s", c, name, changesFile))
		}
	}
	return faults
}

// compare fails the test unless now differs from was by exactly the intended changes.
func (c check) compare(t *testing.T, was, now results) {
	t.Helper()
	for _, fault := range c.faults(was, now, c.intended(t)) {
		t.Error(fault)
	}
}

func TestOnlyAListedResultMayDiffer(t *testing.T) {
	for _, tt := range []struct{ now, list, fault string }{
		{"200", "# a comment\n", ""},
		{"404", "answer GET /a => 404 # corrected\r\n", ""},
		{"404", "", "answer GET /a => 404 # "},
		{"500", "answer GET /a => 404 # corrected", "answer GET /a => 500 # "},
		{"404", "lint GET /a => 404 # corrected", "answer GET /a => 404 # "},
		{"200", "answer GET /a => 404 # corrected", "remove it"},
		{"200", "answer GET /b => 404 # corrected", "remove it"},
	} {
		listed, err := parseChanges(tt.list)
		require.NoError(t, err, tt)
		faults := answerCheck.faults(results{"GET /a": "200"}, results{"GET /a": tt.now}, listed[answerCheck])
		if tt.fault == "" {
			assert.Empty(t, faults, tt)
		} else {
			assert.Contains(t, fmt.Sprint(faults), tt.fault, tt)
		}
	}
}

func TestAMalformedChangeIsRefused(t *testing.T) {
	for list, want := range map[string]string{
		"answer a => 404":                          "line 1: the change has no reason",
		"answer a => 404 # ":                       "line 1: the change has no reason",
		"\nanswers a => 404 # why":                 "line 2: write CHECK NAME => RESULT",
		"answer a # why":                           "line 1: write CHECK NAME => RESULT",
		"lint a => 1 # why\nlint a => 2 # why not": "line 2: a is listed twice",
	} {
		_, err := parseChanges(list)
		assert.ErrorContains(t, err, want, list)
	}
}
