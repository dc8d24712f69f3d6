package rewrite

// Indexing lists. A list is a long run of Last rules, in which the first rule that matches ends the hook.
// Trying thousands of rules in turn would be slow, so findLists builds an index for each list. Every prefix,
// template or expression becomes an entry, filed under a key that a path must equal (exact) or begin with (below):
//
//	/old.html           whole.exact["/old.html"]                    certain
//	the prefix /docs    whole.exact["/docs"], whole.below["/docs/"] certain
//	/u/{id}/edit        whole.below["/u/"]                          uncertain
//	/{lang}/faq         afterFirst.exact["/faq"]                    certain
//	^/p/(\d+)$          filtered, which has no keys (list_filter.go)
//
// A certain entry matches every URL that finds its key, whereas /u/7/posts finds "/u/" and yet does not match. The
// entries with one key form a bucket. A path can find several buckets, and the search (list_exec.go) then takes
// the match that comes first in the list, as if the rules had been tried in order.
//
// The main path is findLists and newRuleList. Most of what follows them serves large buckets; see newSieve.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/sieve"
)

// Limits on the lists of one hook.
const (
	minList     = 8        // entries; a shorter list is faster without an index
	maxLists    = 128      // each list can copy the whole path of a request; further runs are not indexed
	maxListed   = 250_000  // prefixes, templates and expressions
	maxListText = 32 << 20 // bytes of their arguments
	partCost    = 8        // what each piece of a template, or instruction of an expression, adds to those bytes
)

var errListsTooLong = fmt.Errorf("the lists of Last rules at this hook have more than %d prefixes, templates and expressions, or %d bytes: "+
	"divide them among routes", maxListed, maxListText)

// A ruleList is the index of one list. A step is a validated rule of the hook, and has one of these:
//
//   - prefixes, in step.match;
//   - a path template, in step.sub.from, whose parts are literal texts (Group 0) and numbered parameters;
//   - an expression, in step.sub.regex. It has an engine, unless it matches only fixed paths, as ^/(a|b)$ does.
type ruleList struct {
	start, end        int  // its first step, and the one after the list
	size              int  // the number of entries
	usesQuery         bool // a rule of the list reads or writes the query
	hasKeys           bool // whole or afterFirst has entries
	hasOnlyExactPaths bool // all entries are certain and in whole.exact, so one lookup decides
	templates         templateCount

	whole      pathIndex              // for the whole path
	afterFirst pathIndex              // for what follows the first segment
	uncertain  []uncertainEntry       // of all buckets, each of which owns uncertain[bucket.from:bucket.to]
	sieves     map[int32]*sieve.Sieve // by bucket.from, for the buckets with more than sieve.Few uncertain entries

	filtered []filteredEntry  // expressions, and prefixes that ignore case, by rank
	filter   *automata.Filter // yields indexes in filtered; nil if that is empty

	// On a short path, running two expressions is faster than ruling them out. These path lengths end that saving.
	thoroughFrom int // from here on, the filter rules out all that it can, and does not stop at two candidates
	fullPassFrom int // from here on, the filter reads the path even if Filter.Quick has left only two
}

// A templateCount says with how many uncertain templates one request may be compared. Compile limits that.
type templateCount struct {
	tests int
	step  int // one of those templates, for the error message
}

// A listEntry is a prefix, template or expression of a rule.
type listEntry struct {
	rank         int32 // the position in the list; the lowest that matches wins
	step, arg    int32 // the index of the step, and which of its prefixes this is
	outcome      uint8 // which branch the list's instruction takes if the entry matches
	addedSlash   uint8 // 1 if the key is the prefix plus a slash, and otherwise 0
	isPrechecked bool  // its bucket stores the whole new path, which is known to be safe
}

// An uncertainEntry has its template at hand, which saves reading the step.
type uncertainEntry struct {
	listEntry
	sub *substitution
}

// canBeListed reports whether s is a Last rule with a template, an expression or prefixes to look for. s.match
// holds prefixes only in a prefix action, which has the flag walked; other actions keep query names there.
func (s *step) canBeListed() bool {
	return s.last && (s.sub != nil || s.op.has(walked) && s.match != nil)
}

// isListedByExactText is like canBeListed, but false for the steps that need the filter. If the lists of a
// hook would exceed a limit, Compile tries again with this narrower choice, and then with isListedPrefixOrTemplate.
func (s *step) isListedByExactText() bool { return s.canBeListed() && !s.needsFilter() }

// isListedPrefixOrTemplate also leaves out the expressions for a few fixed paths.
func (s *step) isListedPrefixOrTemplate() bool {
	return s.isListedByExactText() && (s.sub == nil || s.sub.from != nil)
}

// findLists indexes each run of listable steps that is long enough, and sets step.listed for its steps.
// It returns the lists by their first step, or else the step at which they exceed a limit, as offender.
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

// hasLeadingList reports whether only prefix actions without Last come before the hook's first list.
func (hook *hookProgram) hasLeadingList() bool {
	i := slices.IndexFunc(hook.steps, func(s step) bool { return s.last || !s.op.has(walked) || s.tabled })
	return i >= 0 && hook.steps[i].listed
}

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

// newRuleList files the entries of steps[start:end] as in the table at the top. It collects them by key in two
// filings, which are plain maps. newIndex (list_index.go) then makes the buckets, and decides what is certain.
func newRuleList(steps []step, start, end int) *ruleList {
	l := &ruleList{start: start, end: end, sieves: map[int32]*sieve.Sieve{}}
	whole, afterFirst := filing{}, filing{}
	for i := start; i < end; i++ {
		s := &steps[i]
		e := listEntry{rank: int32(l.size), step: int32(i), outcome: onListedPrefix}
		if sub := s.sub; sub != nil {
			e.outcome = onMatch
			switch {
			case s.engine() != nil:
				l.filtered = append(l.filtered, filteredEntry{listEntry: e, engine: s.engine()})
			case sub.from == nil: // an expression for a few fixed paths
				for _, literal := range sub.literals() {
					whole.add(pathKey{text: literal.Path}, e)
				}
			case sub.isLiteralAfterFirstSegment(): // the parts of /{lang}/faq are "/", {lang} and "/faq"
				afterFirst.add(pathKey{text: sub.from.parts[2].Text, below: sub.from.rest > 0}, e)
			default: // the key is the text before the first parameter, if there is one
				whole.add(pathKey{text: sub.from.parts[0].Text, below: sub.from.groups > 0}, e)
			}
			l.size++
			l.usesQuery = l.usesQuery || sub.usesQuery()
		}
		for arg, prefix := range s.match {
			e.rank, e.arg, e.addedSlash, l.size = int32(l.size), int32(arg), 0, l.size+1
			if s.fold { // it ignores case
				l.filtered = append(l.filtered, filteredEntry{listEntry: e})
				continue
			}
			if s.bySegment() { // /docs matches /docs and /docs/a, but not /docsa
				if s.slash != needsSlash {
					whole.add(pathKey{text: prefix}, e)
				}
				prefix, e.addedSlash = prefix+"/", 1
			}
			whole.add(pathKey{text: prefix, below: true}, e)
		}
	}
	l.whole = l.newIndex(whole, steps)
	l.afterFirst = l.newIndex(afterFirst, steps)                                  // its entries are all certain
	l.uncertain, l.filtered = slices.Clone(l.uncertain), slices.Clone(l.filtered) // without spare capacity
	l.hasKeys = len(whole)+len(afterFirst) > 0
	l.hasOnlyExactPaths = len(l.whole.below)+len(afterFirst)+len(l.uncertain)+len(l.filtered) == 0
	l.templates = l.mostTemplateTests(&l.whole)
	return l
}

// newSieve gives a large bucket an index of its own, for many templates such as /u/{id}/edit and /u/{id}/posts
// under "/u/". A sieve is a set of hash tables, which files each template by its "needs": the literal texts that
// a URL must have in certain fields. The first template needs "/edit" after two segments, so /u/7/posts skips it.
func newSieve(entries []listEntry, steps []step) *sieve.Sieve {
	// A request is looked up once for each group of templates that need the same fields. More needs tell more
	// templates apart, but can also make more groups. So try choices of needs until one leaves few comparisons.
	type choice struct{ path, mixed, labels bool } // whether to use pathPattern.needs, mixedNeeds and labelNeeds
	choices := []choice{{path: true, labels: true}, {labels: true}, {path: true}, {}}
	if slices.ContainsFunc(entries, func(e listEntry) bool { return steps[e.step].sub.from.isMixed() }) {
		// Some segment mixes text and parameters, as {n}.png does. Add the same four choices with mixed set.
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

// mostTemplateTests adds up templateTests for all buckets of x that one path can find, and returns the
// largest sum. A path that finds /a/b/ also finds /a/. The keys are therefore visited in sorted order,
// with a stack of the keys that the current one begins with.
func (l *ruleList) mostTemplateTests(x *pathIndex) (largest templateCount) {
	type tested struct {
		key   string
		exact int // 1 for a key of x.exact, which sorts after the same key of x.below
		templateCount
	}
	var all, stack []tested
	for exact, buckets := range []map[string]bucket{x.below, x.exact} {
		for key, b := range buckets {
			if tests := l.templateTests(b); tests > 0 {
				all = append(all, tested{key, exact, templateCount{tests, int(l.uncertain[b.to-1].step)}})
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
			largest = t.templateCount
		}
		if t.exact == 0 {
			stack = append(stack, t)
		}
	}
	return largest
}

// hasConditions reports whether a URL whose path matches can still fail on u, which is what RewriteURL
// asks of the host, the query, and the values that go into the new host. u may be nil.
func (u *urlPattern) hasConditions() bool {
	return u != nil && (u.host != nil || u.pairs != nil && u.pairs[0].required || u.choosesHost())
}

// needs returns the literal segments after the parameters of p. /u/{id}/a/b/{x}/edit needs "/a/b", whose Field
// skips 2 segments and has Count 2, and "/edit", which skips 5. A final literal has Count 0, meaning all the rest
// of the path, so that templates of different depths share a group.
func (p *pathPattern) needs() (needs []sieve.Need) {
	slashes, parts := 0, p.bySegment()
	for i, part := range parts {
		if part.Group > 0 { // a parameter
			continue
		}
		field, text := sieve.Field{Kind: sieve.Segments, Skip: slashes}, part.Text
		slashes += strings.Count(text, "/")
		if i < len(parts)-1 {
			text = text[:strings.LastIndexByte(text, '/')] // the rest is in the segment of the next parameter
			field.Count = strings.Count(text, "/")
		}
		if i > 0 && text != "" { // parts[0] is the bucket's key
			needs = append(needs, sieve.Need{Field: field, Value: text})
		}
	}
	return needs
}

// mixedNeeds returns the texts at both ends of the segments that mix text and parameters: "img-" and
// ".png" for /{x}/img-{n}.png. The text before the first parameter of p is left out, since it is the key.
func (p *pathPattern) mixedNeeds() (needs []sieve.Need) {
	slashes, parts := 0, p.bySegment()
	add := func(kind sieve.Kind, text string) {
		if text != "" {
			needs = append(needs, sieve.Need{Kind: kind, Skip: slashes - 1, Count: len(text), Value: text})
		}
	}
	for i, part := range parts {
		if part.Group > 0 { // a parameter, whose Text is the rest of its segment: {n}.png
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

// needs returns the literal host and the literal query values that u asks for. u may be nil.
func (u *urlPattern) needs() (needs []sieve.Need) {
	if u == nil {
		return nil
	}
	if len(u.host) == 1 && u.host[0].Group == 0 && u.host[0].Text[0] != '[' { // an IPv6 address has many spellings
		needs = append(needs, sieve.Need{Kind: sieve.Host, Value: u.host[0].Text})
	}
	for _, pair := range u.pairs {
		if pair.required && pair.group == 0 {
			needs = append(needs, sieve.Need{Kind: sieve.Parameter, Name: pair.name, Value: pair.value})
		}
	}
	return needs
}

// labelNeeds returns the literal labels of a host with parameters: "api" and "a.example" for api.{t}.a.example.
// As in a path, the final literal has Count 0, for all the rest. u may be nil.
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

// list emits the one instruction that searches l, and returns its index. It is a part of the compiler in fuse.go,
// and plays no part in building the index. A position is a point in the rules, and position.form is what is known
// of the path there. The instruction continues at one position for each outcome of the search:
//
//	onMiss           /other         the steps after the list, with the same path
//	onMatch          /u/7/edit      the end of the hook, with a newly built ("rebased") path
//	onListedPrefix   /docs/a        the end of the hook, with a replaced prefix
func (f *fuser) list(l *ruleList, p position) int32 {
	in := inst{op: codeList, text: p.form.text, rest: p.form.rest, list: l}
	in.pattern = patternOperands{stages: f.stagesBefore(p.step)}
	// f.matched gives the position after a match.
	missed, byTemplate := position{step: l.end, form: p.form, spelled: p.spelled}, f.matched(p, rebased)
	pc := f.branch(in, p.step, [numOutcomes]position{
		onMiss: missed, onListedPrefix: missed, onMatch: byTemplate, onMidSegment: missed,
	})
	// No position can describe the path after onListedPrefix, since the prefix is not known until run time. So that
	// outcome got a placeholder above, and now gets its own final instruction, which checks the whole new path for
	// dot-segments. Like any Last rule, it skips the later query actions (skipStages), and it allows a "..;" that
	// the earlier rules have written themselves (spelled). Their inserted text may hold dots too (dotInText).
	end := endOperands{check: checkAll, dotInText: p.form.text != "", isRebuilt: p.form.isRebuilt}
	end.skipStages, end.spelled = byTemplate.skipStages, p.spelled
	// f.overflow is negative unless the hook has become too large, in which case pc and at are not valid.
	if at := f.emit(inst{op: codeEnd, rest: slashRest, end: end}, p.step); f.overflow < 0 {
		list := &f.hook.code[pc]
		list.next[onListedPrefix] = at
		list.endedBy = [numOutcomes]lastRule{onMiss: list.endedBy[onMiss]} // on a match, the search names the rule
	}
	return pc
}
