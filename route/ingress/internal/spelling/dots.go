package spelling

// A parameter that shares its segment with text is never "." or "..", so /jobs/..:cancel does not
// match /jobs/{name}:cancel. A backend that splits at the colon may still take it for such a request.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
)

// MixedSegments is a set of such segments. The zero value is empty.
type MixedSegments map[string]*mixedSegment

type mixedSegment struct {
	pathtemplate.Segment
	first, last string         // of its texts
	withDots    *regexp.Regexp // matches it with any values
	plain       string         // what it matches with plain values
}

// Add returns set with those of a template.
func (set MixedSegments) Add(template string) MixedSegments {
	segments, _ := pathtemplate.Parse(template) // no request reaches an invalid one
	for _, s := range segments {
		if s.Kind != pathtemplate.Mixed {
			continue
		}
		const value = "\x00" // no text has a control byte
		key := s.Fill(func() string { return value })
		if set[key] != nil {
			continue
		}
		if set == nil {
			set = MixedSegments{}
		}
		first, _ := pathtemplate.CutText(s.Text)
		set[key] = &mixedSegment{
			Segment: s, first: first, last: pathtemplate.LastText(s.Text), plain: strings.ReplaceAll(key, value, "~"),
			withDots: regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(key), value, ".+") + "$"),
		}
	}
	return set
}

// WithoutDotValues returns p with plain values in each segment that would match one of set if values could
// be dots. For an ordinary path it returns p without allocating.
func (set MixedSegments) WithoutDotValues(p string) string {
	if len(set) == 0 || !strings.Contains(p, ".") && !strings.Contains(p, "%2") {
		return p
	}
	normal := p
	if strings.Contains(p, "%") {
		normal = Normal(p)
	}
	var segments []string // nil until one has changed
	i := 0
	for segment := range strings.SplitSeq(normal, "/") {
		if plain := set.plainFor(segment); plain != "" {
			if segments == nil {
				segments = strings.Split(normal, "/")
			}
			segments[i] = plain
		}
		i++
	}
	if segments == nil {
		return p
	}
	return strings.Join(segments, "/")
}

// plainFor returns the replacement for one segment in normal form, or "". Of several, it is the longest.
func (set MixedSegments) plainFor(segment string) string {
	if !strings.Contains(segment, ".") {
		return ""
	}
	var found []string
	for _, m := range set {
		hasEnds := strings.HasPrefix(segment, m.first) && strings.HasSuffix(segment, m.last)
		if hasEnds && !m.Matches(segment) && m.withDots.MatchString(segment) {
			found = append(found, m.plain)
		}
	}
	if found == nil {
		return ""
	}
	slices.Sort(found) // a map has no order
	return slices.MaxFunc(found, func(a, b string) int { return len(a) - len(b) })
}
