package rewrite

// The index of the earlier tests of a hook, which keeps Lint linear in the number of rules.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/pathtemplate"
	"github.com/readdress/readdress/internal/regex"
)

// failedTests has the tests that a URL must have failed to get to the current step.
//
// It is a tree whose branches are the literal parts of a test: first the path, then the host, and
// then the pairs of the query by name. A search follows only the branches that agree with a sample.
// Few tests share a node, because Compile limits how many a request may be compared with.
// Expressions have no such limit, so a filter finds those that match a sample.
type failedTests struct {
	regexps map[int]pathTest        // by position
	stems   map[node]pathTest       // the first expression with each regex.Stem that can be continued
	filter  func() *automata.Filter // see filterOf
	nodes   map[node][]pathTest     // with an empty list for a node that only leads to others
	folds   bool                    // a test is filed under caseFolded
	mixes   bool                    // a test is filed under anyValues

	// The positions of the last steps that may have made a failed test match.
	hostSetAt int
	nameSetAt map[string]int
}

// lintedRegexps is with how many earlier expressions a test is compared at most.
const lintedRegexps = 2 * defaultMaxRegexps

// filterOf returns a filter for the Last expressions among steps, which yields their positions.
// cache may be nil.
func filterOf(steps []step, cache *regex.Cache) *automata.Filter {
	b := automata.FilterBuilder{Cache: cache}
	for i := range steps {
		if s := &steps[i]; s.last && s.engine() != nil {
			b.Add(s.sub.regex.source)
		} else {
			b.Add("^$") // no path is empty
		}
	}
	return b.Filter()
}

// A node is the hash of the branches that lead to it. What a search finds is verified, so a
// collision costs only time.
type node uint64

// The roots of the tree.
const (
	caseSensitive node = iota + 0xcbf29ce484222325 // the offset basis of the hash FNV-1a
	caseFolded
	expressions
)

// These branches are not text. No canonical path has their bytes.
const (
	anySegment = "\x01"
	anyRest    = "\x02"
	endOfPath  = "\x03"
	endOfField = "\x04"
	anyValues  = "\x05" // the parameters of a mixed segment; its last text follows, backwards, and then endOfField
)

// then returns the node that text leads to from n.
func (n node) then(text string) node {
	for i := range len(text) {
		n = (n ^ node(text[i])) * 0x100000001b3
	}
	return n
}

func (f *failedTests) has(n node) bool {
	_, ok := f.nodes[n]
	return ok
}

// grow is like n.then, and makes sure that the node exists.
func (f *failedTests) grow(n node, branch string) node {
	n = n.then(branch)
	if !f.has(n) {
		f.nodes[n] = nil
	}
	return n
}

// add records that t has failed.
func (f *failedTests) add(t pathTest) {
	if f.nodes == nil {
		f.nodes, f.regexps, f.stems = map[node][]pathTest{}, map[int]pathTest{}, map[node]pathTest{}
	}
	switch s := t.step; {
	case t.isRegex():
		f.regexps[t.position] = t
		f.addAt(expressions.then(t.text()), t)
		f.addStem(t)
	case s.sub != nil && s.sub.regex != nil:
		for _, l := range s.sub.literals() {
			f.addAt(f.grow(caseSensitive.then(l.Path), endOfPath), t)
		}
	case s.sub != nil:
		f.addAt(f.growTemplate(s.sub.from), t)
	case s.fold:
		f.folds = true
		f.addPrefix(caseFolded.then(regex.Folded(s.match[t.arg])), t)
	default:
		f.addPrefix(caseSensitive.then(s.match[t.arg]), t)
	}
}

func (f *failedTests) addStem(t pathTest) {
	stem := regex.Stem(t.text())
	isClosed := strings.HasSuffix(stem, "$") // as in most long lists, which then need no search
	if isClosed || strings.Contains(stem, "|") && regex.HasAlternatives(stem) {
		return
	}
	n := expressions.then(stem)
	if _, isTaken := f.stems[n]; !isTaken {
		f.stems[n] = t
	}
}

// appendContinued appends the expressions with whose stem text begins.
func (f *failedTests) appendContinued(found []pathTest, text string) []pathTest {
	n := expressions
	for i := 0; i < len(text) && len(f.stems) > 0; i++ {
		n = n.then(text[i : i+1])
		if t, ok := f.stems[n]; ok {
			found = append(found, t)
		}
	}
	return found
}

// growTemplate adds the branches of a path template, and returns the last node.
func (f *failedTests) growTemplate(p *pathPattern) node {
	n := caseSensitive
	for _, part := range p.bySegment() {
		switch {
		case part.Group == 0:
			n = n.then(part.Text)
		case part.Group == int(p.rest):
			return f.grow(n, anyRest)
		case part.Text == "":
			n = f.grow(n, anySegment)
		default:
			backwards := []byte(pathtemplate.LastText(part.Text))
			slices.Reverse(backwards)
			n = f.grow(f.grow(n, anyValues), string(backwards)+endOfField)
			f.mixes = true
		}
	}
	return f.grow(n, endOfPath)
}

// addPrefix adds t, whose text leads to n.
func (f *failedTests) addPrefix(n node, t pathTest) {
	if !t.step.bySegment() {
		f.addAt(f.grow(n, anyRest), t)
		return
	}
	f.addAt(f.grow(n, "/"+anyRest), t)
	if t.step.slash != needsSlash {
		f.addAt(f.grow(n, endOfPath), t)
	}
}

// addAt adds t, whose path leads to n.
func (f *failedTests) addAt(n node, t pathTest) {
	for _, field := range slices.Concat(t.url().hostBranches(), t.url().literalFields()) {
		n = f.grow(n, field)
	}
	f.nodes[n] = append(f.nodes[n], t)
}

// hostBranches returns a branch for each label in the host of the source, which is "*." for a
// parameter. u may be nil.
func (u *urlPattern) hostBranches() []string {
	if u == nil || u.host == nil {
		return nil
	}
	branches := strings.Split(u.hostOutline(), ".")
	for i := range branches {
		branches[i] += "."
	}
	return branches
}

// literalFields returns the branches for the literal pairs of the source, in an order
// that is the same for all templates. u may be nil.
func (u *urlPattern) literalFields() (fields []string) {
	if u == nil {
		return nil
	}
	for _, pair := range u.pairs {
		if pair.required && pair.group == 0 {
			fields = append(fields, pair.name+"="+pair.value+endOfField)
		}
	}
	slices.Sort(fields)
	return fields
}

// forget drops the tests that may match after s has changed the URL. s is at the given position.
func (f *failedTests) forget(s *step, position int) {
	switch {
	case s.touches()&PathChanged != 0:
		*f = failedTests{filter: f.filter}
	case s.touches()&HostChanged != 0 && s.op != OpSetPort:
		f.hostSetAt = position
	case s.op == OpAddQuery || s.op == OpSetQuery || s.op == OpDefaultQuery || s.op == OpRenameQuery:
		if f.nameSetAt == nil {
			f.nameSetAt = map[string]int{}
		}
		written := s.match[len(s.match)-1] // deleting a name lets no further template match
		f.nameSetAt[written] = position
	}
}

// stillFails reports whether the host and the pairs that t asks for are those that it has seen.
func (f *failedTests) stillFails(t pathTest) bool {
	u := t.url()
	if u == nil {
		return true
	}
	if u.host != nil && f.hostSetAt > t.position {
		return false
	}
	return !slices.ContainsFunc(u.pairs, func(pair pairPattern) bool { return pair.required && f.nameSetAt[pair.name] > t.position })
}

// covering returns the earliest test that matches every URL that t matches, if there is one
// and b can pay for finding it.
func (f *failedTests) covering(t pathTest, samplesOf func() []draft, b *automata.Budget) (first pathTest, ok bool) {
	if len(f.nodes) == 0 {
		return first, false
	}
	samples := samplesOf()
	path := canonical(samples[0].path)
	search := testSearch{failed: f, budget: b, labels: t.url().hostBranches(), fields: t.url().literalFields()}
	search.followPath(caseSensitive, path)
	if len(f.regexps) > 0 {
		for _, position := range b.Few(f.filter(), path, t.position, lintedRegexps) {
			if earlier, hasFailed := f.regexps[position]; hasFailed {
				search.found = append(search.found, earlier)
			}
		}
	}
	if f.folds {
		search.followPath(caseFolded, regex.Folded(path))
	}
	if t.isRegex() {
		search.found = append(search.found, f.nodes[expressions.then(t.text())]...)
		search.found = f.appendContinued(search.found, t.text())
	}
	slices.SortFunc(search.found, func(a, b pathTest) int { return cmp.Or(a.position-b.position, a.arg-b.arg) })
	for _, earlier := range search.found {
		if f.stillFails(earlier) && earlier.covers(t, samples, b) {
			return earlier, true
		}
	}
	return first, false
}

// A testSearch collects the tests whose literal parts agree with one sample.
type testSearch struct {
	failed         *failedTests
	budget         *automata.Budget
	labels, fields []string // of the sample
	found          []pathTest
}

// followPath searches below n, where path is what remains of the sample's.
func (q *testSearch) followPath(n node, path string) {
	for at := range len(path) {
		q.followHost(n.then(anyRest))
		startsSegment := at > 0 && path[at-1] == '/' && path[at] != '/'
		if startsSegment && q.failed.has(n.then(anySegment)) {
			q.followRest(n.then(anySegment), path[segmentEnd(path, at):])
		}
		if q.failed.mixes && q.failed.has(n.then(anyValues)) {
			q.followEnding(n.then(anyValues), path[at:])
		}
		n = n.then(path[at : at+1])
	}
	q.followHost(n.then(anyRest))
	q.followHost(n.then(endOfPath))
}

// followRest is followPath behind a parameter. Each parameter starts another walk to the end of the
// path, so those have to be paid for.
func (q *testSearch) followRest(n node, rest string) {
	const timesAsCostly = 8 // as writing the text, because each byte takes several lookups
	isPaid := q.budget.PayForText(timesAsCostly * len(rest))
	if isPaid {
		q.followPath(n, rest)
	}
}

// followEnding is followPath for a node that anyValues leads to.
func (q *testSearch) followEnding(n node, path string) {
	end := segmentEnd(path, 0)
	for at := end; at > 0; at-- {
		if q.failed.has(n.then(endOfField)) {
			q.followRest(n.then(endOfField), path[end:])
		}
		n = n.then(path[at-1 : at])
	}
}

// followHost searches below n, at which a path ends, for the tests with and without a host.
func (q *testSearch) followHost(n node) {
	q.followFields(n, q.fields)
	if q.labels != nil {
		q.followLabels(n, q.labels)
	}
}

// followLabels searches below n, where labels are those that remain of the sample's host.
func (q *testSearch) followLabels(n node, labels []string) {
	switch {
	case len(labels) == 0:
		q.followFields(n, q.fields)
	case q.failed.has(n):
		for _, branch := range slices.Compact([]string{labels[0], "*."}) {
			q.followLabels(n.then(branch), labels[1:])
		}
	}
}

// followFields searches n and the nodes that any selection of fields leads to.
func (q *testSearch) followFields(n node, fields []string) {
	tests, ok := q.failed.nodes[n]
	if !ok {
		return
	}
	q.found = append(q.found, tests...)
	for i, field := range fields {
		q.followFields(n.then(field), fields[i+1:])
	}
}
