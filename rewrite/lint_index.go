package rewrite

// The index with which Lint finds an earlier rule that hides a later one, without comparing all pairs of rules.
//
// A test is one prefix, template or expression, and it "fails" for a URL that it does not match. Lint goes through
// the steps in order. For each test, failedTests.covering looks for an earlier one that matches all that it does,
// and failedTests.add files it. If a step changes the URL, failedTests.forget voids the tests that could now match.
// The index only collects candidates, and pathTest.covers (lint_cover.go) judges them.
//
// Prefixes and templates are filed in a tree: first by path, then by the labels of the host, and then by the
// sorted literal pairs of the query. {t}.example/a/{id}?p=1 is at the end of these branches:
//
//	caseSensitive -> "/a/" -> anySegment -> endOfPath -> "*." -> "example." -> "p=1" endOfText
//
// A search takes one sample URL that the later test matches, and follows all branches that agree with it.
// Most expressions do not fit into the tree. A filter finds them, or a lookup by their text does; see addStem.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/regex"
)

// failedTests is the index. It has the tests of the earlier Last rules, all of which a URL must have failed
// to get to the current step.
//
// A search can afford to try all tests at a node, because Compile limits how many templates a request may be
// compared with. Expressions have no such limit, so a filter finds those that may match a sample.
type failedTests struct {
	regexps         map[int]pathTest        // by the position of the step in its hook
	stems           map[node]pathTest       // by the hash of the stem; see addStem
	filter          func() *automata.Filter // yields the expressions that may match a path
	nodes           map[node][]pathTest     // the tree: the tests filed at each node, or nil if it only leads on
	hasCaseFolded   bool                    // a test is filed under caseFolded
	hasMixedSegment bool                    // a test is filed under mixedSegment

	// The positions of the latest steps that have set the host, and each name of the query.
	hostSetAt int
	nameSetAt map[string]int
}

// maxComparedRegexps is the most expressions that the filter may yield for one test.
const maxComparedRegexps = 2 * defaultMaxRegexps

// filterOf returns a filter for the Last expressions among steps, which yields their positions.
// cache may be nil.
func filterOf(steps []step, cache *regex.Cache) *automata.Filter {
	b := automata.FilterBuilder{Cache: cache, MostStates: automata.FewStates}
	for i := range steps {
		if s := &steps[i]; s.last && s.engine() != nil {
			b.Add(s.sub.regex.source)
		} else {
			b.Add("^$") // matches no path, and keeps the indexes equal to the positions
		}
	}
	return b.Filter()
}

// A node is the hash of all bytes on the way to it, so the tree needs no pointers. A collision costs only time,
// as candidates are verified. Inside the literal text of a path, nodes are only computed and not stored.
type node uint64

// The roots of the tree.
const (
	caseSensitive node = iota + 0xcbf29ce484222325 // the offset basis of the hash FNV-1a
	caseFolded                                     // for prefixes that ignore case
	expressions                                    // for expressions, by their text
)

// These branches are not text. No canonical path has their bytes.
const (
	anySegment   = "\x01" // a parameter such as {id}
	anyRest      = "\x02" // any text, as after a prefix or for {rest...}
	endOfPath    = "\x03"
	endOfText    = "\x04" // ends a pair of the query, or the text after mixedSegment
	mixedSegment = "\x05" // {name}.png is filed as mixedSegment, "gnp.", endOfText; see followMixedSegment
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
	case t.isGeneralRegex():
		f.regexps[t.position] = t
		f.addAt(expressions.then(t.text()), t)
		f.addStem(t)
	case s.sub != nil && s.sub.regex != nil: // an expression for a few fixed paths
		for _, l := range s.sub.literals() {
			f.addAt(f.grow(caseSensitive.then(l.Path), endOfPath), t)
		}
	case s.sub != nil:
		f.addAt(f.growTemplate(s.sub.from), t)
	case s.fold:
		f.hasCaseFolded = true
		f.addPrefix(caseFolded.then(regex.Folded(s.match[t.arg])), t)
	default:
		f.addPrefix(caseSensitive.then(s.match[t.arg]), t)
	}
}

// addStem files the expression t under its stem, which is its text without a final .* or (.*). That finds
// t for a later expression that continues the stem: ^/u/[0-9]+ matches all that ^/u/[0-9]+/orders does.
// A stem with alternatives is left out. The first expression with each stem is enough.
func (f *failedTests) addStem(t pathTest) {
	stem := regex.Stem(t.text())
	isClosed := strings.HasSuffix(stem, "$") // as in most long lists, which then need no search by stem
	if isClosed || strings.Contains(stem, "|") && regex.HasAlternatives(stem) {
		return
	}
	n := expressions.then(stem)
	if _, isTaken := f.stems[n]; !isTaken {
		f.stems[n] = t
	}
}

// appendByStem appends the expressions whose stem is a prefix of text, which is a later expression.
func (f *failedTests) appendByStem(found []pathTest, text string) []pathTest {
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
		default: // a segment such as {name}.png
			backwards := []byte(pathtemplate.LastText(part.Text))
			slices.Reverse(backwards)
			n = f.grow(f.grow(n, mixedSegment), string(backwards)+endOfText)
			f.hasMixedSegment = true
		}
	}
	return f.grow(n, endOfPath)
}

// addPrefix adds the prefix t, whose text leads to n. By segment, /a is filed for /a/ with any rest, and for /a.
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

// addAt adds the branches for the host and query of t below n, where its path ends, and files t there.
func (f *failedTests) addAt(n node, t pathTest) {
	for _, edge := range slices.Concat(t.url().hostBranches(), t.url().pairBranches()) {
		n = f.grow(n, edge)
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

// pairBranches returns a branch for each literal name=value that the template's query requires, in an
// order that is the same for all templates. u may be nil.
func (u *urlPattern) pairBranches() (literalPairs []string) {
	if u == nil {
		return nil
	}
	for _, pair := range u.pairs {
		if pair.required && pair.group == 0 {
			literalPairs = append(literalPairs, pair.name+"="+pair.value+endOfText)
		}
	}
	slices.Sort(literalPairs)
	return literalPairs
}

// forget notes that s, at the given position, changes the URL, so that a failed test might now match. A new
// path voids all tests. A new host or query value voids only those that ask for it; see stillFails.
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
		written := s.match[len(s.match)-1] // a rename's new name; removing the old one cannot make a test match
		f.nameSetAt[written] = position
	}
}

// stillFails reports whether no step since t has set the host or a name of the query that t asks for.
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
	path := canonical(samples[0].path) // a test that covers t matches every sample, so one will do
	search := testSearch{failed: f, budget: b, labels: t.url().hostBranches(), literalPairs: t.url().pairBranches()}
	search.followPath(caseSensitive, path)
	if len(f.regexps) > 0 { // b.Few runs the filter, and yields the first few expressions before t that may match
		for _, position := range b.Few(f.filter(), path, t.position, maxComparedRegexps) {
			if earlier, hasFailed := f.regexps[position]; hasFailed {
				search.found = append(search.found, earlier)
			}
		}
	}
	if f.hasCaseFolded {
		search.followPath(caseFolded, regex.Folded(path))
	}
	if t.isGeneralRegex() { // add the expressions with the same text, and those that t continues
		search.found = append(search.found, f.nodes[expressions.then(t.text())]...)
		search.found = f.appendByStem(search.found, t.text())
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
	failed               *failedTests
	budget               *automata.Budget
	labels, literalPairs []string // of the sample
	found                []pathTest
}

// followPath searches below n, where path is what remains of the sample's path. At each byte it tries
// the branches that are not text, and then follows the byte itself.
func (q *testSearch) followPath(n node, path string) {
	for at := range len(path) {
		q.followHost(n.then(anyRest))
		startsSegment := at > 0 && path[at-1] == '/' && path[at] != '/'
		if startsSegment && q.failed.has(n.then(anySegment)) {
			q.followAfterParameter(n.then(anySegment), path[segmentEnd(path, at):])
		}
		if q.failed.hasMixedSegment && q.failed.has(n.then(mixedSegment)) {
			q.followMixedSegment(n.then(mixedSegment), path[at:])
		}
		n = n.then(path[at : at+1])
	}
	q.followHost(n.then(anyRest))
	q.followHost(n.then(endOfPath))
}

// followAfterParameter is followPath for the rest after a parameter. Each parameter starts another walk to
// the end of the path, so these walks are paid for from the budget of Lint.
func (q *testSearch) followAfterParameter(n node, rest string) {
	const timesAsCostly = 8 // as writing the text, because each byte takes several lookups
	isPaid := q.budget.PayForText(timesAsCostly * len(rest))
	if isPaid {
		q.followPath(n, rest)
	}
}

// followMixedSegment searches below a mixedSegment branch. It reads the first segment of path backwards,
// because the values of the parameters have no known length, whereas the final text ends with the segment.
func (q *testSearch) followMixedSegment(n node, path string) {
	end := segmentEnd(path, 0)
	for at := end; at > 0; at-- {
		if q.failed.has(n.then(endOfText)) {
			q.followAfterParameter(n.then(endOfText), path[end:])
		}
		n = n.then(path[at-1 : at])
	}
}

// followHost searches below n, at which a path ends, for the tests with and without a host.
func (q *testSearch) followHost(n node) {
	q.followPairs(n, q.literalPairs)
	if q.labels != nil {
		q.followLabels(n, q.labels)
	}
}

// followLabels searches below n, where labels are those that remain of the sample's host.
func (q *testSearch) followLabels(n node, labels []string) {
	switch {
	case len(labels) == 0:
		q.followPairs(n, q.literalPairs)
	case q.failed.has(n):
		for _, branch := range slices.Compact([]string{labels[0], "*."}) {
			q.followLabels(n.then(branch), labels[1:])
		}
	}
}

// followPairs collects the tests at n, and at each node that a subset of literalPairs leads to.
func (q *testSearch) followPairs(n node, literalPairs []string) {
	tests, ok := q.failed.nodes[n]
	if !ok {
		return
	}
	q.found = append(q.found, tests...)
	for i, edge := range literalPairs {
		q.followPairs(n.then(edge), literalPairs[i+1:])
	}
}
