package spelling

// Backends that ignore letter case, as Express does, take /Admin for /admin.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// Beginnings are the literal texts that the paths of some routes begin with. Each has an owner, such as the Service
// of its route, so that no tenant's routes add readings to the requests of another. The zero value has none.
type Beginnings[Owner comparable] struct {
	byLowerCase map[string]*beginning[Owner]
	lengths     []int // of the keys, ascending
	hasCapitals bool
}

// A beginning has the texts that differ only in letter case.
type beginning[Owner comparable] struct {
	only    string             // the one text, or "" if there are several
	byOwner map[Owner][]string // sorted
}

// Add adds the beginning of a canonical path.
func (b *Beginnings[Owner]) Add(text string, owner Owner) {
	text = strings.TrimRight(text[:min(len(text), regex.MaxOpeningBytes)], "/")
	lower := strings.ToLower(text)
	if lower == strings.ToUpper(text) {
		return
	}
	if b.byLowerCase == nil {
		b.byLowerCase = make(map[string]*beginning[Owner])
	}
	known := b.byLowerCase[lower]
	if known == nil {
		known = &beginning[Owner]{only: text, byOwner: make(map[Owner][]string)}
		b.byLowerCase[lower] = known
	} else if known.only != text {
		known.only = ""
	}
	known.byOwner[owner] = insertSorted(known.byOwner[owner], text)
	b.lengths, b.hasCapitals = insertSorted(b.lengths, len(text)), b.hasCapitals || text != lower
}

func insertSorted[T int | string](list []T, value T) []T {
	if i, found := slices.BinarySearch(list, value); !found {
		return slices.Insert(list, i, value)
	}
	return list
}

// AddAll adds the beginnings of other.
func (b *Beginnings[Owner]) AddAll(other *Beginnings[Owner]) {
	for _, known := range other.byLowerCase {
		for owner, texts := range known.byOwner {
			for _, text := range texts {
				b.Add(text, owner)
			}
		}
	}
}

// AppendReadings appends path in the letter case of each beginning of the owners that it has in another case. It
// leaves out those that own, the path of the request's route, spells as the request does: whoever has written a route
// for /Docs means it to differ from /docs. It does not allocate unless path has a beginning in another case.
func (b *Beginnings[Owner]) AppendReadings(list []string, path, own string, owners func() []Owner) []string {
	mayDiffer := func(r rune) bool { return 'A' <= r && r <= 'Z' || r == '%' }
	if len(b.lengths) == 0 || !b.hasCapitals && !strings.ContainsFunc(path, mayDiffer) {
		return list
	}
	var room regex.Room
	lower := room.Spell(path, true, b.lengths[len(b.lengths)-1])
	for _, n := range b.lengths {
		if n > len(lower) {
			break
		}
		known := b.byLowerCase[string(lower[:n])]
		if known == nil {
			continue
		}
		if !escape.IsCanonical(path) {
			path = Normal(path)
		}
		written := path[:min(n, len(path))]
		if written == known.only || strings.HasPrefix(own, written) {
			continue
		}
		for _, owner := range owners() {
			for _, text := range known.byOwner[owner] {
				if text != written {
					list = append(list, text+path[len(written):])
				}
			}
		}
	}
	return list
}

// Normal returns path in its canonical form, in which no letter is escaped.
func Normal(path string) string { return string(escape.AppendNormal(nil, path, true)) }
