package export

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route"
)

func TestWiderHosts(t *testing.T) {
	for host, want := range map[string][2]string{
		"":          {"", ""},
		"com":       {"com ", "com "},
		"a.com":     {"a.com *.com ", "a.com *.com "},
		"x.a.com":   {"x.a.com *.a.com ", "x.a.com *.a.com *.com "},
		"*.com":     {"*.com ", "*.com "},
		"*.x.a.com": {"*.x.a.com ", "*.x.a.com *.a.com *.com "},
		"*.":        {"*. ", "*. "},
		"a..":       {"a.. *.. ", "a.. *.. *. "},
		"y.x.a.com": {"y.x.a.com *.x.a.com ", "y.x.a.com *.x.a.com *.a.com *.com "},
	} {
		for i, anyDepth := range []bool{false, true} {
			assert.Equal(t, want[i], strings.Join(append([]string{host}, WiderHosts(host, anyDepth)...), " "), "%q", host)
		}
	}
}

func TestOverlapsAgainstAllPairs(t *testing.T) {
	rng := testseed.Rand(t, 1, 2)
	texts := []string{"/", "/a", "/a/", "/ab", "/a/b", "/a/b/c", "/b"}
	for range 500 {
		index, scores := make(Overlaps), rng.Perm(6)
		var added []Path
		for _, score := range scores {
			p := PathOf(route.Pattern{Path: texts[rng.IntN(len(texts))], Type: route.PathType(rng.IntN(3))})
			want := -1
			for i, q := range added {
				if p.Contains(q) || q.Contains(p) {
					want = max(want, scores[i])
				}
			}
			require.Equal(t, want, index.Max("h", p, -1), "%v among %v", p, added)
			require.Equal(t, -1, index.Max("other", p, -1))
			index.Add("h", p, score)
			added = append(added, p)
		}
	}
}

func TestOverlapsOfDeepPaths(t *testing.T) {
	index, deep := make(Overlaps), Path{strings.Repeat("/a", 10_000), true}
	index.Add("h", deep, 1)
	assert.Less(t, len(index), 2*maxLevels)
	assert.Equal(t, 1, index.Max("h", deep, 0))
	assert.Equal(t, 0, index.Max("h", Prefix("/a/b"), 0))
}
