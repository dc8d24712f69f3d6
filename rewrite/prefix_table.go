package rewrite

// Tables: consecutive prefix actions that are in no list, which the machine applies one by one.
//
// Fusion compiles each new prefix with all later rules, and compares a request with one prefix after the other. For a
// long table of moved folders, the first takes too much memory and the second too much time. So such a table is one
// instruction, with an index that leads from a path to the next rule that may match it. If a Last rule matches, the
// table ends there, and so does the hook.

import (
	"maps"
	"slices"
	"sort"
	"strings"
)

// minTable is the number of rules from which a table is clearly faster than fusion, by the mean of a hit and a miss, as
// BenchmarkTable shows. Below it, fusion is about as fast, and copies a path only once however many rules match.
const minTable = 8

// maxTableWork bounds the bytes of the paths that tables may copy for one request, as each match does. The explainer
// has the same bound. It is half of what the templates of a hook can copy by default.
const maxTableWork = 64 << 20

// A prefixTable has the prefixes of the steps from first up to end, in the order of their texts.
type prefixTable struct {
	first, end int
	folds      bool // some prefix ignores case, so all keys are in lower case
	hasLast    bool // some step ends the hook
	keys       []tableKey
	reach      int // how many bytes of a path decide on a match, even if all of them are escapes
}

type tableKey struct {
	text      string
	parent    int          // the index of the longest other key with which text begins, or -1
	ranks     []prefixRank // of the prefixes with this text, in ascending order
	bySegment bool         // all of them match only whole segments
}

// A prefixRank names one prefix of one step. Prefixes are tried in the order of their ranks.
type prefixRank int64

func rankOf(step, arg int) prefixRank { return prefixRank(step)<<32 | prefixRank(arg) }
func (r prefixRank) step() int        { return int(r >> 32) }
func (r prefixRank) arg() int         { return int(uint32(r)) }

// findTables returns a table for each series of at least shortest prefix actions, and marks their steps.
func findTables(steps []step, shortest int) (tables []*prefixTable) {
	for i := range steps {
		steps[i].tabled = false // an earlier attempt may have chosen other lists
	}
	for first, end := 0, 0; first < len(steps); first = end + 1 {
		for end = first; end < len(steps) && steps[end].isPrefixAction() && !steps[end].listed; {
			end++
		}
		if end-first >= shortest {
			tables = append(tables, newTable(steps, first, end))
		}
	}
	return tables
}

func newTable(steps []step, first, end int) *prefixTable {
	t := &prefixTable{first: first, end: end, folds: slices.ContainsFunc(steps[first:end], func(s step) bool { return s.fold })}
	byText := map[string][]prefixRank{}
	for i := first; i < end; i++ {
		steps[i].tabled = true
		t.hasLast = t.hasLast || steps[i].last
		for arg, prefix := range steps[i].match {
			text := t.keyOf(prefix, nil)
			byText[text], t.reach = append(byText[text], rankOf(i, arg)), max(t.reach, len("%61")*(len(text)+1))
		}
	}
	for i, text := range slices.Sorted(maps.Keys(byText)) {
		isOfText := func(r prefixRank) bool { return !steps[r.step()].bySegment() }
		t.keys = append(t.keys, tableKey{text, t.longestPrefix(text, i-1), byText[text], !slices.ContainsFunc(byText[text], isOfText)})
	}
	return t
}

func (hook *hookProgram) tableOf(step int) *prefixTable {
	return hook.tables[sort.Search(len(hook.tables), func(i int) bool { return hook.tables[i].end > step })]
}

// keyOf returns a path or prefix as the keys spell it.
func (t *prefixTable) keyOf(path string, s *Scratch) string {
	path, _ = s.canonical(path)
	if t.folds {
		path, _ = lowerPath(path, s)
	}
	return path
}

// longestPrefix returns the index of the longest key with which text begins, or -1. at is that of the last key which is not
// greater than text. All keys that are sorted between a prefix of text and text itself begin with that prefix.
func (t *prefixTable) longestPrefix(text string, at int) int {
	for at >= 0 && !strings.HasPrefix(text, t.keys[at].text) {
		at = t.keys[at].parent
	}
	return at
}

// next returns the first prefix from the given one on that may match a path. If there is none, its step is t.end.
func (t *prefixTable) next(path string, from prefixRank, s *Scratch) prefixRank {
	text, best := t.keyOf(path[:min(len(path), t.reach)], s), rankOf(t.end, 0)
	after := sort.Search(len(t.keys), func(i int) bool { return t.keys[i].text > text })
	for at := t.longestPrefix(text, after-1); at >= 0; at = t.keys[at].parent {
		key := &t.keys[at]
		if key.bySegment && len(text) > len(key.text) && text[len(key.text)] != '/' {
			continue
		}
		if i, _ := slices.BinarySearch(key.ranks, from); i < len(key.ranks) {
			best = min(best, key.ranks[i])
		}
	}
	return best
}

// table emits the one instruction that runs t, and returns its index. It goes on at onMatch, which is the end of the
// hook, if a Last rule has matched, and otherwise at onMiss.
func (f *fuser) table(t *prefixTable, p position) int32 {
	after := position{step: t.end, form: pathForm{"", slashRest, p.form.isRebuilt}, spelled: p.spelled}
	to := [numOutcomes]position{after, after, after, after}
	if t.hasLast {
		to[onMatch].step = len(f.steps)
		to[onMatch].skipStages = f.stagesAfter(p.step)
	}
	return f.branch(inst{op: codeTable, text: p.form.text, rest: p.form.rest, table: t}, p.step, to)
}

// runTable executes the instruction for a table. The new path becomes the base, and m.moved keeps the splice.
func (m *machine) runTable(in *inst) (outcome int, err error) {
	t, path := in.table, m.path(in)
	m.moved = m.moved.then(splice{cut: int32(len(m.base) - len(in.restOf(m.base, m.off))), put: int32(len(in.text))})
	if in.text != "" { // so the path is a copy already
		m.tableWork += len(path)
	}
	outcome = onMiss
	for at := t.next(path, 0, m.s); at.step() < t.end && m.tableWork <= maxTableWork; {
		m.tableWork += len(path)
		s := &m.hook.steps[at.step()]
		n, ok := s.cutPrefix(path, at.arg())
		if !ok {
			at = t.next(path, at+1, m.s)
			continue
		}
		path = m.replacePrefix(s, path, n)
		if !m.hook.mayBuild(len(path)) {
			return onMiss, ErrTooLong
		}
		if s.last {
			outcome = onMatch
			m.noteLast(s)
			break
		}
		at = t.next(path, rankOf(at.step()+1, 0), m.s)
	}
	if m.tableWork > maxTableWork {
		return onMiss, ErrTooLong
	}
	m.rebase(path)
	return outcome, nil
}

// replacePrefix returns what s, a step of a table, makes of a path whose first n bytes it has matched.
func (m *machine) replacePrefix(s *step, path string, n int) string {
	text := textBefore(pathForm{text: path[n:]}, s.with())
	m.moved = m.moved.then(splice{int32(n), int32(len(text))})
	if m.hook.spellsDots {
		m.spelled = m.spelled.Plus(s.spelled())
	}
	return m.s.concat(text, path[n:])
}
