package rewrite

// The tables in which a list finds its entries by the text of a path. list_compile.go has an example,
// and explains certain and uncertain entries.

import (
	"maps"
	"math/bits"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/sieve"
)

// A pathIndex has buckets by the canonical text that a path must be equal to, or begin with.
type pathIndex struct {
	exact, below map[string]bucket
	lengths      []keyLength // of the keys of below, in ascending order
	ends         endFilter   // of the keys of below
}

func (x *pathIndex) isEmpty() bool { return len(x.exact) == 0 && len(x.below) == 0 }

// A bucket has the entries with one key, up to the first that is certain to match. In a long list
// each pointer leads out of the processor's cache, so the bucket also has that entry's result.
type bucket struct {
	from, to int32     // the range of the uncertain entries in ruleList.uncertain
	certain  listEntry // its rank is sieve.None if there is none
	text     string    // the replacement of its prefix, or what storedResult returns
}

type keyLength struct {
	n         int32
	anyEnding bool // not all keys of that length end in a slash
}

// An endFilter is a Bloom filter on the length and the last bytes of keys. It saves most of the
// lookups for prefixes that end inside a segment, of which a path has as many as it has bytes.
type endFilter []uint64

func (f endFilter) bit(key string) (word *uint64, mask uint64) {
	h := (lastBytes(key, max(len(key)-8, 0)) + uint64(len(key))) * 0x9e3779b97f4a7c15
	i, rest := bits.Mul64(h, uint64(len(f)))
	return &f[i], 1 << (rest >> 58)
}

// A filing has the entries of a pathIndex that is being built.
type filing map[pathKey][]listEntry

type pathKey struct {
	text  string
	below bool // the path only has to begin with text
}

func (f filing) add(key pathKey, e listEntry) { f[key] = append(f[key], e) }

func (l *ruleList) newIndex(filed filing, steps []step) pathIndex {
	prefixes := 0
	for key := range filed {
		if key.below {
			prefixes++
		}
	}
	x := pathIndex{exact: make(map[string]bucket, len(filed)-prefixes), below: make(map[string]bucket, prefixes)}
	for key, entries := range filed {
		buckets := x.exact
		if key.below {
			buckets = x.below
		}
		buckets[key.text] = l.newBucket(key.text, entries, steps)
	}
	x.describeKeys()
	return x
}

// newBucket returns the bucket for a key, and adds its uncertain entries to l.
func (l *ruleList) newBucket(key string, entries []listEntry, steps []step) bucket {
	certain := slices.IndexFunc(entries, func(e listEntry) bool { return steps[e.step].isCertain() })
	uncertain := entries
	if certain >= 0 {
		uncertain = entries[:certain]
	}
	from := int32(len(l.uncertain))
	b := bucket{from: from, to: from + int32(len(uncertain)), certain: listEntry{rank: sieve.None}}
	for _, e := range uncertain {
		l.uncertain = append(l.uncertain, uncertainEntry{e, steps[e.step].sub})
	}
	if len(uncertain) > sieve.Few {
		l.sieves[b.from] = newSieve(uncertain, steps)
	}
	if certain < 0 {
		return b
	}
	b.certain = entries[certain]
	if s := &steps[b.certain.step]; s.sub == nil {
		b.text = s.with()
	} else {
		b.text = s.sub.storedResult(key)
		b.certain.isPrechecked = isCleanResult(b.text) && canonical(key) == key
	}
	return b
}

// describeKeys sets x.lengths and x.ends.
func (x *pathIndex) describeKeys() {
	x.ends = make(endFilter, len(x.below)/4+1)
	anyEnding := map[int]bool{}
	for key := range x.below {
		word, mask := x.ends.bit(key)
		*word |= mask
		anyEnding[len(key)] = anyEnding[len(key)] || !strings.HasSuffix(key, "/")
	}
	for _, n := range slices.Sorted(maps.Keys(anyEnding)) {
		x.lengths = append(x.lengths, keyLength{int32(n), anyEnding[n]})
	}
}

// isCertain reports whether s matches every URL whose path has its key.
func (s *step) isCertain() bool {
	if s.sub == nil || s.sub.literals() != nil || s.sub.isLiteralAfterFirstSegment() {
		return true
	}
	return (s.sub.from.groups == 0 || s.sub.from.rest == 1) && !s.sub.url.hasConditions()
}

// isLiteralAfterFirstSegment reports whether sub, a template, is like /{lang}/old or
// /{lang}/old/{rest...}, and asks for nothing else. A site in several languages writes all its
// addresses so. A sieve would find them too, but take much longer.
func (sub *substitution) isLiteralAfterFirstSegment() bool {
	parts := sub.from.parts
	endsSimply := len(parts) == 3 || len(parts) == 4 && sub.from.rest == 2
	return endsSimply && parts[0].Text == "/" && !sub.from.isMixed() && !sub.url.hasConditions()
}

// The marks in a stored result. They cannot be mistaken for its text, which is escaped.
const (
	firstSegmentMark = "\x01" // at most once
	restMark         = "\x02" // only at the end
)

// maxStoredGrowth is how much longer than its key the stored result of an expression may be. Each
// of its paths has its own copy.
const maxStoredGrowth = 64

// storedResult returns the path that sub makes of a path with the given key, with marks for the
// parameters of a template. It returns "" if the rule has to run instead.
func (sub *substitution) storedResult(key string) string {
	parts := sub.template.path
	switch {
	case sub.url != nil || sub.usesQuery() || sub.maySpell():
	case len(parts) == 0 || !strings.HasPrefix(parts[0].Text, "/"):
	case len(parts) == 1:
		return parts[0].Text
	case sub.literals() != nil:
		match := sub.regex.appendLiteralMatch(nil, key)
		if parts.size(match) <= int64(len(key)+maxStoredGrowth) {
			return parts.expand(key, match)
		}
	case sub.isLiteralAfterFirstSegment():
		marked := parts.expand(firstSegmentMark+restMark, []int{0, 2, 0, 1, 1, 2})
		beforeRest := strings.TrimSuffix(marked, restMark)
		if strings.Count(marked, firstSegmentMark) <= 1 && !strings.Contains(beforeRest, restMark) {
			return marked
		}
	}
	return ""
}
