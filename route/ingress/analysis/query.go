package analysis

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/query"
)

// This file follows what rules do to every query at once.

// A queryState describes the rewritten query for every client query at once: first the pairs that
// rules have put in front, then the client's pairs that the filter leaves, and then the pairs that
// rules have appended. Its methods do not modify maps and slices, which other branches share.
type queryState struct {
	front, back []addedPair
	filter      filter

	// atHookEnd is the filter as it was when a hook last ended without added pairs. It matters for
	// a query such as "a=1&": dropping a leaves one empty pair, which the next hook takes for no
	// pair at all. The result of adding a pair therefore depends on whether a hook has ended in
	// between.
	atHookEnd filter
}

// An addedPair is a name=value pair that a rule has added. If name is empty, it stands for any
// number of pairs whose names depend on the request. The effect of a later filter on those is not
// known, so the filter's description is appended to text.
type addedPair struct {
	name string // decoded
	text string // the whole pair, escaped; may have placeholders (see value)
}

func newAddedPair(text string) addedPair {
	key, _, _ := strings.Cut(text, "=")
	return addedPair{query.Decode(key), text}
}

func (p addedPair) isUnknown() bool { return p.name == "" }

func (p addedPair) value() string {
	_, value, _ := strings.Cut(p.text, "=")
	return value
}

// A filter drops and renames pairs. The zero value keeps them all.
type filter struct {
	fates       map[string]fate // by the original name
	prefixes    []string        // a name without a fate is dropped if it begins with one of these
	dropsOthers bool            // all names without a fate are dropped
}

// A fate is what a filter does to the pairs with one name. The zero value keeps them.
type fate struct {
	dropped bool
	newName string // empty if the key keeps its spelling
}

func newFilter(pass inspect.QueryPass) filter {
	f := filter{make(map[string]fate), pass.Prefixes, pass.DropsOthers}
	for _, named := range pass.Fates {
		f.fates[named.Name] = fate{named.Dropped, named.NewName}
	}
	return f
}

func (f filter) fateOf(name string) fate {
	if named, ok := f.fates[name]; ok {
		return named
	}
	return f.fateOfUnnamed(name)
}

func (f filter) fateOfUnnamed(name string) fate {
	return fate{dropped: f.dropsOthers || slices.ContainsFunc(f.prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })}
}

// then returns the filter that has the effect of f followed by next.
func (f filter) then(next filter) filter {
	both := filter{fates: make(map[string]fate), dropsOthers: f.dropsOthers || next.dropsOthers}
	for _, prefix := range slices.Sorted(slices.Values(slices.Concat(f.prefixes, next.prefixes))) {
		if n := len(both.prefixes); !both.dropsOthers && (n == 0 || !strings.HasPrefix(prefix, both.prefixes[n-1])) {
			both.prefixes = append(both.prefixes, prefix)
		}
	}
	for _, named := range []map[string]fate{f.fates, next.fates} {
		for name := range named {
			first := f.fateOf(name)
			second := next.fateOf(cmp.Or(first.newName, name))
			if first.dropped || second.dropped {
				both.fates[name] = fate{dropped: true}
			} else {
				both.fates[name] = fate{newName: cmp.Or(second.newName, first.newName)}
			}
		}
	}
	return both
}

// origins returns, sorted, the names in the client's query that have the given name after f.
func (f filter) origins(name string) (names []string) {
	if f.fateOf(name) == (fate{}) {
		names = append(names, name)
	}
	for origin, named := range f.fates {
		if named.newName == name {
			names = append(names, origin)
		}
	}
	slices.Sort(names)
	return names
}

// describe returns a text for comparing filters: two with the same text do the same to every query
// of which the known facts hold. It is empty if f drops all pairs of those queries.
func (f filter) describe(known facts) string {
	var exceptions []string
	for _, name := range slices.Sorted(maps.Keys(f.fates)) {
		if named := f.fates[name]; named != f.fateOfUnnamed(name) && !known.isAbsent(field{name: name}) {
			exceptions = append(exceptions, fmt.Sprintf("%q %t %q", name, named.dropped, named.newName))
		}
	}
	if f.dropsOthers && exceptions == nil {
		return ""
	}
	return fmt.Sprintf("%s%s %t %q%s", openMark, exceptions, f.dropsOthers, f.prefixes, closeMark)
}

// apply adds the effect of a pass to q. It reports false if it cannot, because the pass names a
// parameter with a percent sign. A client can write that sign as %25 or leave it unescaped, and not
// all rules treat the two alike.
func (q *queryState) apply(pass inspect.QueryPass) bool {
	if pass.RawDrops != nil || slices.ContainsFunc(pass.Fates, func(f inspect.Fate) bool { return strings.Contains(f.Name+f.NewName, "%") }) {
		return false
	}
	if pass.Fates != nil || pass.Prefixes != nil || pass.DropsOthers {
		f := newFilter(pass)
		q.front, q.back, q.filter = f.applyTo(q.front), f.applyTo(q.back), q.filter.then(f)
	}
	for _, text := range pass.Append {
		q.back = append(slices.Clip(q.back), newAddedPair(text))
	}
	return true
}

// applyTo returns the added pairs that f leaves.
func (f filter) applyTo(pairs []addedPair) (left []addedPair) {
	for _, p := range pairs {
		switch named := f.fateOf(p.name); {
		case p.isUnknown():
			if described := f.describe(nil); described != "" {
				left = append(left, addedPair{text: p.text + described})
			}
		case named.newName != "":
			key, _, _ := strings.Cut(p.text, "=")
			left = append(left, addedPair{named.newName, string(escape.AppendQuery(nil, named.newName)) + p.text[len(key):]})
		case !named.dropped:
			left = append(left, p)
		}
	}
	return left
}

// prepend puts the pairs of a template, which is not empty, before the others.
func (q *queryState) prepend(text string) {
	var pairs []addedPair
	for pair := range strings.SplitSeq(text, "&") {
		pairs = append(pairs, newAddedPair(pair))
	}
	if slices.ContainsFunc(pairs, func(p addedPair) bool { return p.isUnknown() || hasPlaceholder(p.name) }) {
		pairs = []addedPair{{text: openMark + text + closeMark}}
	}
	q.front = append(pairs, q.front...)
}

// endHook records that a hook has ended, and that another may follow.
func (q *queryState) endHook(isLast bool) {
	switch added := slices.Concat(q.front, q.back); {
	case added == nil:
		q.atHookEnd = q.filter
	case !isLast && !slices.ContainsFunc(added, func(p addedPair) bool { return !p.isUnknown() }):
		q.front = append([]addedPair{{text: openMark + "end of a hook" + closeMark}}, q.front...)
	}
}

// describe returns a text for comparing states: two with the same text make the same of every query
// of which the known facts hold. final says that no further rule can add pairs.
func (q *queryState) describe(known facts, final bool) string {
	var texts []string
	for _, p := range q.front {
		texts = append(texts, p.text)
	}
	if client := q.filter.describe(known); client != "" {
		texts = append(texts, client)
	}
	for _, p := range q.back {
		texts = append(texts, p.text)
	}
	if q.mayHaveLostEmptyPair(known) && (!final || len(q.front)+len(q.back) > 0) {
		texts = append(texts, "after"+q.atHookEnd.describe(known))
	}
	return strings.Join(texts, "&")
}

// mayHaveLostEmptyPair reports whether the filter atHookEnd can have left nothing but an empty pair
// of a query of which the known facts hold. See queryState.atHookEnd.
func (q *queryState) mayHaveLostEmptyPair(known facts) bool {
	for f, about := range known {
		if !f.isLabel() && about.grades&gradeAbsent == 0 && !q.atHookEnd.fateOf(f.name).dropped {
			return false
		}
	}
	dropsAny := q.atHookEnd.prefixes != nil
	for name, named := range q.atHookEnd.fates {
		dropsAny = dropsAny || named.dropped && !known.isAbsent(field{name: name})
	}
	return dropsAny && !q.filter.dropsOthers
}
