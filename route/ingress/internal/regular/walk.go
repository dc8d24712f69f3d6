package regular

import (
	"iter"
	"slices"
	"strings"
)

// A trail is a text, stored backwards so that many can share a beginning. nil is empty.
type trail struct {
	before *trail
	last   rune
}

func (t *trail) String() string {
	var text []rune
	for ; t != nil; t = t.before {
		text = append(text, t.last)
	}
	slices.Reverse(text)
	return string(text)
}

// isOdd reports whether appending c gives a path that people rarely write.
func (t *trail) isOdd(c byte) bool {
	doublesSlash := c == '/' && t != nil && t.last == '/'
	isUsual := wordChars.has(c) || strings.IndexByte("/-.", c) >= 0
	return doublesSlash || !isUsual
}

// walk yields each state that can be reached from start, with a text that leads there.
// It goes breadth first, but takes odd characters only when nothing else is left.
func (m Machine) walk(start int) iter.Seq2[int, *trail] {
	type step struct {
		to  int
		way *trail
	}
	return func(yield func(int, *trail) bool) {
		seen := make([]bool, len(m))
		for now, later := []step{{start, nil}}, []step(nil); len(now) > 0; now, later = later, nil {
			for i := 0; i < len(now); i++ {
				s := now[i]
				if seen[s.to] {
					continue
				}
				seen[s.to] = true
				if !yield(s.to, s.way) {
					return
				}
				for _, e := range m[s.to].edges {
					if seen[e.to] {
						continue
					}
					c := e.on.pick()
					if next := (step{e.to, &trail{s.way, runeOf(c)}}); s.way.isOdd(c) {
						later = append(later, next)
					} else {
						now = append(now, next)
					}
				}
			}
		}
	}
}

// Example returns a short and ordinary text of m, which must accept one.
func (m Machine) Example() string { return m.ending(0) }

// ending returns a text that leads from a state to a final one.
func (m Machine) ending(from int) string {
	for at, way := range m.walk(from) {
		if m[at].final {
			return way.String()
		}
	}
	return ""
}
