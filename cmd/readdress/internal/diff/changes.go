package diff

// This file folds the groups that show the same change on different routes.

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// Changes returns the groups by the change that they show, the rarest first.
func (r *Result) Changes() (changes [][]*Group) {
	index, ofWhat := make(map[[3]string]int), make(map[string]int)
	for _, g := range r.groups {
		key := [3]string{g.What, onlyIn(g.values[0], g.values[1]), onlyIn(g.values[1], g.values[0])}
		i, ok := index[key]
		if !ok {
			i, index[key], changes = len(changes), len(changes), append(changes, nil)
		}
		changes[i] = append(changes[i], g)
		ofWhat[g.What]++
	}
	slices.SortStableFunc(changes, func(a, b []*Group) int {
		return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(ofWhat[a[0].What], ofWhat[b[0].What]))
	})
	return changes
}

// onlyIn returns the words of a that b lacks, which leaves out the host and the path that
// two values share.
func onlyIn(a, b string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	others := make(map[string]bool)
	for word := range strings.FieldsFuncSeq(b, isSeparator) {
		others[word] = true
	}
	return strings.Join(slices.DeleteFunc(strings.FieldsFunc(a, isSeparator), func(word string) bool { return others[word] }), " ")
}
