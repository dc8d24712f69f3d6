package rewrite

// Indexing long lists of Last rules by the literal text of their URLs.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/pathtemplate"
	"github.com/readdress/readdress/internal/sieve"
)

// Limits on the lists of one hook.
const (
	minList     = 8        // a shorter one is faster without an index
	maxLists    = 128      // each can copy the whole path of one request; further ones are not indexed
	maxListed   = 250_000  // prefixes, templates and expressions
	maxListText = 32 << 20 // bytes of their arguments
	partCost    = 8        // what each piece of a template, or instruction of an expression, adds to those bytes
)

var errListsTooLong = fmt.Errorf("the lists of Last rules at this hook have more than %d prefixes, templates and expressions, or %d bytes: "+
	"divide them among routes", maxListed, maxListText)

// A ruleList is a run of consecutive Last rules with prefixes, templates or expressions. Prefixes,
// templates and fixed addresses are filed under the text that a path must be equal to, or begin with.
// Where many templates share that text, a sieve tells them apart by their other literal parts. The
// other entries are found by a filter (list_filter.go).
type ruleList struct {
	start, end int  // its first step, and the one after the list
	size       int  // its prefixes, templates and expressions
	usesQuery  bool // one of its templates does
	isHashed   bool // whole or afterFirst has entries
	isFixed    bool // all its entries are certain and in whole.exact, so a path can find only one
	templates  crowd

	whole      pathIndex
	afterFirst pathIndex // of what follows the first segment, for templates such as /{lang}/old
	uncertain  []candidate
	sieves     map[int32]*sieve.Sieve // for the buckets with more than sieve.Few uncertain templates, by from

	filtered []filteredEntry  // by rank
	filter   *automata.Filter // yields indexes in filtered; nil if that is empty

	// Running one or two expressions is faster than having the filter check them thoroughly, so they
	// run for free if the path is shorter than these limits; see setFreeLengths.
	shortPath int // for two among any number of candidates
	quickPath int // for the only two that Filter.Quick leaves
}

// A crowd is the largest group of templates that one request may have to be compared with.
type crowd struct {
	tests int
	step  int // one of them
}

// A listEntry is a prefix, template or expression of a rule.
type listEntry struct {
	rank      int32 // the lowest that matches wins
	step, arg int32
	outcome   uint8     // of the instruction, if the entry matches
	slash     slashMode // of a prefix
	surplus   uint8     // 1 if the key is the prefix and a slash
	isClean   bool      // the text of its bucket is the whole new path, and needs no final check
}

// A candidate is a template that has to be compared with the URL. It saves reading its step.
type candidate struct {
	listEntry
	sub *substitution
}

// canBeListed reports whether s can be part of a ruleList.
func (s *step) canBeListed() bool {
	return s.last && (s.sub != nil || s.op.has(walked) && s.match != nil)
}

// isListedByExactText is like canBeListed, but false for the steps that need the filter.
func (s *step) isListedByExactText() bool { return s.canBeListed() && !s.needsFilter() }

// isListedPrefixOrTemplate is like isListedByExactText, but false for an expression for a few paths.
func (s *step) isListedPrefixOrTemplate() bool {
	return s.isListedByExactText() && (s.sub == nil || s.sub.from != nil)
}

// findLists returns the lists of a hook by their first step, and marks their steps.
func findLists(steps []step, listable func(*step) bool) (lists map[int]*ruleList, offender *step, err error) {
	listed, text := 0, 0
	for start, end := 0, 0; start < len(steps) && len(lists) < maxLists; start = max(end, start+1) {
		size := 0
		for end = start; end < len(steps) && listable(&steps[end]); end++ {
			size += max(len(steps[end].match), 1)
		}
		if size < minList {
			continue
		}
		for i := start; i < end; i++ {
			s := &steps[i]
			text += s.listedBytes()
			s.listed = true
			listed += max(len(s.match), 1)
			if listed > maxListed || text > maxListText {
				return nil, s, errListsTooLong
			}
		}
		if lists == nil {
			lists = map[int]*ruleList{}
		}
		lists[start] = newRuleList(steps, start, end)
	}
	return lists, nil, nil
}

// hasLeadingList reports whether the walk in Apply takes every path to a list.
func (hook *hookProgram) hasLeadingList() bool {
	i := slices.IndexFunc(hook.steps, func(s step) bool { return s.last || !s.op.has(walked) })
	return i >= 0 && hook.steps[i].listed
}

// listedBytes returns what s counts towards maxListText.
func (s *step) listedBytes() (n int) {
	for _, arg := range s.action.args {
		n += len(arg)
	}
	if s.sub == nil {
		return n
	}
	for _, l := range s.sub.literals() {
		n += len(l.Path) + partCost*(1+len(l.Captures))
	}
	if s.sub.from != nil {
		n += partCost * len(s.sub.from.parts)
	}
	if e := s.engine(); e != nil {
		n += partCost * e.Instructions
		for _, opening := range e.Openings.List {
			n += len(opening.Text)
		}
	}
	return n + partCost*(len(s.sub.template.path)+len(s.sub.template.query))
}

func newRuleList(steps []step, start, end int) *ruleList {
	l := &ruleList{start: start, end: end, sieves: map[int32]*sieve.Sieve{}}
	whole, afterFirst := filing{}, filing{}
	for i := start; i < end; i++ {
		s := &steps[i]
		e := listEntry{rank: int32(l.size), step: int32(i), outcome: onListedPrefix, slash: s.slash}
		if sub := s.sub; sub != nil {
			e.outcome = onMatch
			if sub.to == nil {
				e.outcome = onIrreversible
			}
			switch {
			case s.engine() != nil:
				l.filtered = append(l.filtered, filteredEntry{listEntry: e, engine: s.engine()})
			case sub.from == nil:
				for _, literal := range sub.literals() {
					whole.add(pathKey{text: literal.Path}, e)
				}
			case sub.isLiteralAfterFirstSegment():
				afterFirst.add(pathKey{text: sub.from.parts[2].Text, below: sub.from.rest > 0}, e)
			default:
				whole.add(pathKey{text: sub.from.parts[0].Text, below: sub.from.groups > 0}, e)
			}
			l.size++
			l.usesQuery = l.usesQuery || sub.usesQuery()
		}
		for arg, prefix := range s.match {
			e.rank, e.arg, e.surplus, l.size = int32(l.size), int32(arg), 0, l.size+1
			if s.fold {
				l.filtered = append(l.filtered, filteredEntry{listEntry: e})
				continue
			}
			if s.bySegment() {
				if s.slash != needsSlash {
					whole.add(pathKey{text: prefix}, e)
				}
				prefix, e.surplus = prefix+"/", 1
			}
			whole.add(pathKey{text: prefix, below: true}, e)
		}
	}
	l.whole = l.newIndex(whole, steps)
	l.afterFirst = l.newIndex(afterFirst, steps)                                  // its entries are all certain
	l.uncertain, l.filtered = slices.Clone(l.uncertain), slices.Clone(l.filtered) // without spare capacity
	l.isHashed = len(whole)+len(afterFirst) > 0
	l.isFixed = len(l.whole.below)+len(afterFirst)+len(l.uncertain)+len(l.filtered) == 0
	l.templates = l.largestCrowd(&l.whole)
	return l
}

// newSieve returns the sieve for the uncertain entries of a bucket, which are templates.
func newSieve(entries []listEntry, steps []step) *sieve.Sieve {
	// Paths or hosts of many shapes make many groups, where the other parts alone may make one.
	type choice struct{ path, mixed, labels bool }
	choices := []choice{{path: true, labels: true}, {labels: true}, {path: true}, {}}
	if slices.ContainsFunc(entries, func(e listEntry) bool { return steps[e.step].sub.from.isMixed() }) {
		choices = append(choices, choice{true, true, true}, choice{false, true, true}, choice{true, true, false}, choice{mixed: true})
	}
	var best *sieve.Sieve
	for _, uses := range choices {
		needs := make([][]sieve.Need, len(entries))
		for i, e := range entries {
			sub := steps[e.step].sub
			if uses.path {
				needs[i] = sub.from.needs()
			}
			if uses.mixed {
				needs[i] = append(needs[i], sub.from.mixedNeeds()...)
			}
			if uses.labels {
				needs[i] = append(needs[i], sub.url.labelNeeds()...)
			}
			needs[i] = append(needs[i], sub.url.needs()...)
		}
		other := sieve.New(needs)
		if best == nil || other.MostTests() <= best.MostTests() {
			best = other
		}
		if best.MostTests() <= sieve.Few {
			break
		}
	}
	return best
}

// templateTests returns how many templates of a bucket a request may be compared with in vain.
func (l *ruleList) templateTests(b bucket) int {
	if b.to-b.from > sieve.Few {
		return l.sieves[b.from].MostTests()
	}
	return int(b.to - b.from)
}

// largestCrowd adds up the tests of all the buckets of x that one path can find. In sorted order,
// the keys that a key begins with form a stack.
func (l *ruleList) largestCrowd(x *pathIndex) (largest crowd) {
	type tested struct {
		key   string
		exact int // 1 sorts it after the key for the paths below
		crowd
	}
	var all, stack []tested
	for exact, buckets := range []map[string]bucket{x.below, x.exact} {
		for key, b := range buckets {
			if tests := l.templateTests(b); tests > 0 {
				all = append(all, tested{key, exact, crowd{tests, int(l.uncertain[b.to-1].step)}})
			}
		}
	}
	slices.SortFunc(all, func(a, b tested) int { return cmp.Or(strings.Compare(a.key, b.key), a.exact-b.exact) })
	for _, t := range all {
		for len(stack) > 0 && !strings.HasPrefix(t.key, stack[len(stack)-1].key) {
			stack = stack[:len(stack)-1]
		}
		if len(stack) > 0 {
			t.tests += stack[len(stack)-1].tests
		}
		if t.tests > largest.tests {
			largest = t.crowd
		}
		if t.exact == 0 {
			stack = append(stack, t)
		}
	}
	return largest
}

// hasConditions reports whether u, which may be nil, can keep a matching path from matching.
func (u *urlPattern) hasConditions() bool {
	return u != nil && (u.host != nil || u.pairs != nil && u.pairs[0].required || u.choosesHost())
}

// needs returns the literal segments that follow the parameters of p. Those at the end of the path
// are one need, so that templates of different depths share a group of the sieve.
func (p *pathPattern) needs() (needs []sieve.Need) {
	slashes, parts := 0, p.bySegment()
	for i, part := range parts {
		if part.Group > 0 {
			continue
		}
		field, text := sieve.Field{Kind: sieve.Segments, Skip: slashes}, part.Text
		slashes += strings.Count(text, "/")
		if i < len(parts)-1 {
			text = text[:strings.LastIndexByte(text, '/')] // the rest is in the segment of the next parameter
			field.Count = strings.Count(text, "/")
		}
		if i > 0 && text != "" {
			needs = append(needs, sieve.Need{Field: field, Value: text})
		}
	}
	return needs
}

// mixedNeeds returns the first and last texts of the mixed segments of p, apart from the text that
// p begins with.
func (p *pathPattern) mixedNeeds() (needs []sieve.Need) {
	slashes, parts := 0, p.bySegment()
	add := func(kind sieve.Kind, text string) {
		if text != "" {
			needs = append(needs, sieve.Need{Field: sieve.Field{Kind: kind, Skip: slashes - 1, Count: len(text)}, Value: text})
		}
	}
	for i, part := range parts {
		if part.Group > 0 {
			add(sieve.Ending, pathtemplate.LastText(part.Text))
			continue
		}
		slashes += strings.Count(part.Text, "/")
		if i > 0 && i < len(parts)-1 {
			add(sieve.Beginning, part.Text[strings.LastIndexByte(part.Text, '/')+1:])
		}
	}
	return needs
}

// needs returns the literal host and values of the source. u may be nil.
func (u *urlPattern) needs() (needs []sieve.Need) {
	if u == nil {
		return nil
	}
	if len(u.host) == 1 && u.host[0].Group == 0 && u.host[0].Text[0] != '[' { // an IPv6 address has many spellings
		needs = append(needs, sieve.Need{Field: sieve.Field{Kind: sieve.Host}, Value: u.host[0].Text})
	}
	for _, pair := range u.pairs {
		if pair.required && pair.group == 0 {
			needs = append(needs, sieve.Need{Field: sieve.Field{Kind: sieve.Parameter, Name: pair.name}, Value: pair.value})
		}
	}
	return needs
}

// labelNeeds returns the literal labels of a source host that has parameters. Those at its end are
// one need, so that domains of different depths share a group of the sieve. u may be nil.
func (u *urlPattern) labelNeeds() (needs []sieve.Need) {
	if u == nil || len(u.host) < 2 {
		return nil
	}
	labels := 0
	for i, part := range u.host {
		text := strings.Trim(part.Text, ".")
		switch {
		case part.Group > 0:
			labels++
		case text != "":
			field := sieve.Field{Kind: sieve.Host, Skip: labels}
			if i < len(u.host)-1 {
				field.Count = strings.Count(text, ".") + 1
			}
			needs, labels = append(needs, sieve.Need{Field: field, Value: text}), labels+field.Count
		}
	}
	return needs
}

// list compiles the list that begins at p. Its rules all end the hook, so the fuser need not
// know the path that a prefix rule produces: the machine works it out.
func (f *fuser) list(l *ruleList, p position) int32 {
	in := inst{op: codeList, text: p.form.text, rest: p.form.rest, list: l}
	in.pattern = patternOperands{trail: f.trail(p), stages: f.stagesBefore(p.step)}
	missed, byTemplate := position{step: l.end, form: p.form, spelled: p.spelled}, f.matched(p, p.form.rebased(true))
	pc := f.branch(in, p.step, [numOutcomes]position{
		onMiss: missed, onListedPrefix: missed, onMatch: byTemplate, onIrreversible: f.matched(p, p.form.rebased(false)),
	})
	end := endOperands{check: checkAll, dotInText: p.form.text != "", source: p.form.source}
	end.skipStages, end.spelled = byTemplate.skipStages, p.spelled
	if at := f.emit(inst{op: codeEnd, rest: slashRest, end: end}, p.step); f.overflow < 0 {
		list := &f.hook.code[pc]
		list.next[onListedPrefix] = at
		list.endedBy = [numOutcomes]lastRule{onMiss: list.endedBy[onMiss]}
	}
	return pc
}
