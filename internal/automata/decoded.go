package automata

// Matching a path that has escapes such as %61, which expressions see decoded.

import "github.com/readdress/readdress/internal/escape"

// AppendDecodedMatches is like AppendStringMatches for the normal form of path, which it builds in
// the memory of room. The offsets refer to path itself.
func (re *Regexp) AppendDecodedMatches(dst []int, path string, room []byte, n int) []int {
	all := re.AppendMatches(dst, escape.AppendNormal(room[:0], path, false), n)
	re.restoreOffsets(all[len(dst):], path)
	return all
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
