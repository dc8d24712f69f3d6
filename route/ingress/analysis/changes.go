package analysis

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

// This file reduces two long programs to the steps that are relevant to the changes between them.
//
// Both programs treat a URL alike unless a changed step matches it. If one does, then any step that
// matched before it has made a path that leads to the changed step, and any step that matches after
// it gets a path that comes from the changed step. All other steps miss such a URL, so the programs
// are equal if they are equal without those steps.

// A mergedStep is a step that both versions of a hook have in the same place, or that only one has.
type mergedStep struct {
	*inspect.Step
	in     [2]bool // which sides have it
	needed bool    // it is relevant to a change; see markNeeded
}

func (s *mergedStep) isChanged() bool { return s.in[0] != s.in[1] }

// A merger has, for each hook, the steps of two programs merged into one list, like the lines of a
// diff.
type merger [][]mergedStep

func mergePrograms(programs [2]*rewrite.Program) (m merger) {
	for _, h := range rewrite.Hooks() {
		m = append(m, mergeSteps(stepsOfHook(programs[0], h), stepsOfHook(programs[1], h)))
	}
	return m
}

// mergeSteps merges two lists of steps, and keeps the order of both. It need not find the shortest
// result: an equal pair that it overlooks counts as a change, which costs time but is safe.
func mergeSteps(a, b []inspect.Step) (merged []mergedStep) {
	// surplus is how many more times each step occurs in the rest of a than in the rest of b.
	surplus := make(map[string]int)
	for i := range a {
		surplus[fmt.Sprint(a[i])]++
	}
	for i := range b {
		surplus[fmt.Sprint(b[i])]--
	}
	for len(a)+len(b) > 0 {
		switch {
		case len(a) > 0 && len(b) > 0 && reflect.DeepEqual(&a[0], &b[0]):
			merged = append(merged, mergedStep{Step: &a[0], in: [2]bool{true, true}})
			a, b = a[1:], b[1:]
		case len(a) == 0, len(b) > 0 && surplus[fmt.Sprint(b[0])] < 0:
			surplus[fmt.Sprint(b[0])]++
			merged = append(merged, mergedStep{Step: &b[0], in: [2]bool{false, true}})
			b = b[1:]
		default:
			surplus[fmt.Sprint(a[0])]--
			merged = append(merged, mergedStep{Step: &a[0], in: [2]bool{true, false}})
			a = a[1:]
		}
	}
	return merged
}

// markNeeded marks the steps that are relevant to the changes. It reports false if it cannot tell
// which those are, or if there are too many.
func (m merger) markNeeded() bool {
	count := 0
	for _, hook := range m {
		for i := range hook {
			s := &hook[i]
			if hasOp(s.Step, rewrite.OpHostFromPathPrefix, inspect.OpUnknown) { // their resulting paths have no outline
				return false
			}
			s.needed = s.isChanged() || s.Paths == nil
			if s.isChanged() {
				count++
			}
		}
	}
	if count > maxStepByStep {
		return false
	}
	fewEnough := m.markLater()
	if !fewEnough {
		return false
	}
	return m.markEarlier()
}

// markLater marks the steps that may match a URL after a changed step has matched it. That includes
// the unchanged URL, which the side without that step passes on. It reports false if there are too
// many paths to track.
func (m merger) markLater() bool {
	var paths outlineSet
	for _, hook := range m {
		var atEnd outlineSet // what Last steps make, which the rest of their hook does not see
		for i := range hook {
			s := &hook[i]
			if s.isChanged() {
				paths.add(caselessOutlinesOf(s.Step))
			}
			if !paths.overlaps(caselessOutlinesOf(s.Step)) {
				continue
			}
			s.needed = true
			if s.Last {
				atEnd.add(resultsOf(s.Step))
			} else {
				paths.add(resultsOf(s.Step))
			}
			if len(paths)+len(atEnd) > maxStepByStep {
				return false
			}
		}
		paths.add(atEnd)
	}
	return true
}

// markEarlier marks the steps whose result may lead to a changed step, directly or through further
// steps. It reports false if there are too many paths to track.
func (m merger) markEarlier() bool {
	var paths outlineSet
	for _, hook := range slices.Backward(m) {
		atEnd := slices.Clone(paths)
		for i := range slices.Backward(hook) {
			s, ahead := &hook[i], paths
			if s.Last {
				ahead = atEnd
			}
			if s.isChanged() || ahead.overlaps(resultsOf(s.Step)) {
				s.needed = true
				paths.add(caselessOutlinesOf(s.Step))
			}
			if len(paths) > maxStepByStep {
				return false
			}
		}
	}
	return true
}

// needed returns the marked steps of one side, for each hook.
func (m merger) needed(side int) [][]inspect.Step {
	hooks := make([][]inspect.Step, len(m))
	for i, hook := range m {
		for _, s := range hook {
			if s.needed && s.in[side] {
				hooks[i] = append(hooks[i], *s.Step)
			}
		}
	}
	return hooks
}

// firstChange returns a clause for the reason of a Gap that names the first changed step by its
// path. It returns "" if that step does not match by path.
func (m merger) firstChange() string {
	for _, hook := range m {
		i := slices.IndexFunc(hook, func(s mergedStep) bool { return s.isChanged() })
		if i < 0 {
			continue
		}
		if hook[i].Paths == nil {
			break
		}
		return "; the first change is to a rule for " + fillOutline(exampleOutline(hook[i].Paths[0]), "*", "*")
	}
	return ""
}

// resultsOf returns outlines of the paths that the substitutions of a step make.
func resultsOf(s *inspect.Step) (outlines []string) {
	for _, sub := range s.Paths {
		outline := outlineOfResult(sub)
		if strings.HasPrefix(outline, "//") { // the end of the hook may drop slashes
			outline = inspect.AnyRest
		}
		outlines = append(outlines, outline)
	}
	return outlines
}

// An outlineSet is a set of outlines (see outlines.go). It ignores letter case, so that LowerPath
// rules need not be followed: they cannot move a path into the set or out of it.
type outlineSet []string

func (set *outlineSet) add(outlines []string) {
	for _, outline := range outlines {
		outline = strings.ToLower(outline)
		if !slices.Contains(*set, outline) {
			*set = append(*set, outline)
		}
	}
}

func (set outlineSet) overlaps(outlines []string) bool {
	return slices.ContainsFunc(outlines, func(outline string) bool {
		outline = strings.ToLower(outline)
		return slices.ContainsFunc(set, func(own string) bool { return outlinesOverlap(own, outline) })
	})
}
