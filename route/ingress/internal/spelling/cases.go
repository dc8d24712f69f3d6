package spelling

// Backends that ignore letter case, as Express does, take /Admin for /admin.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/regex"
)

// Beginnings are the literal texts that the paths of some routes begin with. The zero value has none.
type Beginnings struct {
	byLowerCase map[string][]string
	lengths     []int // of the keys, ascending
	hasCapitals bool
}

// Add adds the beginning of a canonical path.
func (b *Beginnings) Add(text string) {
	text = strings.TrimRight(text[:min(len(text), regex.MaxOpeningBytes)], "/")
	lower := strings.ToLower(text)
	if lower == strings.ToUpper(text) || slices.Contains(b.byLowerCase[lower], text) {
		return
	}
	if b.byLowerCase == nil {
		b.byLowerCase = make(map[string][]string)
	}
	b.byLowerCase[lower] = append(b.byLowerCase[lower], text)
	b.hasCapitals = b.hasCapitals || text != lower
	if i, found := slices.BinarySearch(b.lengths, len(text)); !found {
		b.lengths = slices.Insert(b.lengths, i, len(text))
	}
}

// AddAll adds the beginnings of other.
func (b *Beginnings) AddAll(other *Beginnings) {
	for _, texts := range other.byLowerCase {
		for _, text := range texts {
			b.Add(text)
		}
	}
}

// AppendReadings appends path in the letter case of each beginning that it has in another case. It leaves out
// those that own, the path of the request's route, spells as the request does: whoever has written a route for
// /Docs means it to differ from /docs. It does not allocate unless path has one of the beginnings.
func (b *Beginnings) AppendReadings(list []string, path, own string) []string {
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
		for _, text := range b.byLowerCase[string(lower[:n])] {
			if !escape.IsCanonical(path) {
				path = string(escape.AppendNormal(nil, path, true))
			}
			if written := path[:min(n, len(path))]; written != text && !strings.HasPrefix(own, written) {
				list = append(list, text+path[len(written):])
			}
		}
	}
	return list
}
