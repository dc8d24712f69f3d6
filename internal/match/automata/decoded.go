package automata

// Matching a path that has escapes such as %61, which expressions see decoded.

import "github.com/readdress/readdress/internal/text/escape"

// appendDecoded is appendMetered for a path that is not in normal form.
func (re *Regexp) appendDecoded(dst []int, q *Query, n int, m *meter) ([]int, bool) {
	m.spent += int64(len(q.Path)) * (workOfDecoding + int64(re.Offsets())*workOfRestoring)
	if m.coveredUpTo == 0 && m.spent >= m.limit {
		return dst, false
	}
	all, ok := appendMetered(re, dst, escape.AppendNormal(q.Room[:0], q.Path, false), n, m)
	if ok {
		re.restoreOffsets(all[len(dst):], q.Path)
	}
	return all, ok
}

// restoreOffsets converts offsets in the normal form of path to offsets in path.
// Matches are in order but their groups are not, so each group is measured from
// the start of its match.
func (re *Regexp) restoreOffsets(matches []int, path string) {
	start, normalStart := 0, 0
	for n := re.Offsets(); len(matches) > 0; matches = matches[n:] {
		start, normalStart = escape.Source(path, start, normalStart, matches[0]), matches[0]
		for i, offset := range matches[:n] {
			if offset >= 0 {
				matches[i] = escape.Source(path, start, normalStart, offset)
			}
		}
	}
}
