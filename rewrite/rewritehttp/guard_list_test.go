package rewritehttp_test

// Guards with long lists, against slow references that look at one listed path at a time.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/guardtest"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func anyOf(random *rand.Rand, texts ...string) string { return texts[random.IntN(len(texts))] }

// pathOf returns a path with one to three of the segments.
func pathOf(random *rand.Rand, segments []string) (path string) {
	for range 1 + random.IntN(3) {
		path += "/" + anyOf(random, segments...)
	}
	return path
}

// requestNear returns a request for page, for a folder above it or for a path below it, often in another spelling.
// It returns nil if net/http would refuse the target.
func requestNear(random *rand.Rand, page string, segments []string) *http.Request {
	target := anyOf(random, page, page+"/", path.Dir(page), page+pathOf(random, segments), pathOf(random, segments))
	if random.IntN(2) == 0 {
		target = guardtest.Spell(random, target)
	}
	r := requestFor(target)
	if r != nil {
		r.Method = anyOf(random, http.MethodGet, http.MethodDelete)
	}
	return r
}

// slowlyReaches is the rule of Guard for one prefix and a request with a first slash, written with plain strings.
func slowlyReaches(r *http.Request, prefix string) bool {
	folders, last := path.Split(strings.ToLower(strings.TrimSuffix(prefix, "/")))
	name := cmp.Or(strings.TrimRight(last, ".$"), last)
	wanted := strings.Split(folders+name, "/")[1:]
	folded := strings.Map(func(c rune) rune { return unicode.ToLower(unicode.ToUpper(c)) }, r.URL.Path)
	segments := strings.Split(folded, "/")[1:]

	isInside := beginsWithWhole(folded, folders+name)
	isAbove := r.Method == http.MethodDelete && mayBeAbove(segments, wanted)
	return isInside || isAbove || mayHide(segments, wanted)
}

func beginsWithWhole(text, name string) bool {
	rest, ok := strings.CutPrefix(text, name)
	return ok && strings.IndexAny(rest, "abcdefghijklmnopqrstuvwxyz0123456789-_") != 0
}

// mayHide reports whether a path leaves the wanted one at an odd segment, after which its end may follow.
func mayHide(segments, wanted []string) bool {
	for len(segments) > 1 && len(wanted) > 1 && segments[0] == wanted[0] {
		segments, wanted = segments[1:], wanted[1:]
	}
	isOdd := segments[0] == "" || strings.HasSuffix(segments[0], ".") || strings.ContainsAny(segments[0], ` ;\%`)
	rest, name := strings.Join(segments, "/"), wanted[len(wanted)-1]
	for i := range rest {
		if isOdd && (rest[i] == '%' || beginsWithWhole(rest[i:], name[max(0, len(name)-32):])) {
			return true
		}
	}
	return false
}

// mayBeAbove reports whether a path may be a folder on the way to the wanted one.
func mayBeAbove(segments, wanted []string) bool {
	if len(segments) > 1 && segments[0] == "" {
		return true
	}
	for _, segment := range segments {
		name, _, hasParameter := strings.Cut(segment, ";")
		name = strings.TrimLeft(strings.TrimRight(name, ". "), " ")
		switch {
		case strings.ContainsAny(name, `%\`):
			return true
		case name == "":
		case len(wanted) > 0 && name == strings.TrimRight(wanted[0], "."):
			wanted = wanted[1:]
		default:
			return false
		}
		if hasParameter {
			return true
		}
	}
	return true
}

func TestGuardChecksWhatAnyOfItsPrefixesWould(t *testing.T) {
	random := testseed.Rand(t, 2, 28)
	plain := []string{"a", "ab", "a-b", "a.b", "b", "Kiss", ".git", "$", "c$", strings.Repeat("ab", 20)}
	dotted := append([]string{"a.", "ab..", "$.", "..."}, plain...)
	verdicts := map[bool]int{}
	for range testsize.Of(t, 400, 20_000) {
		// A folder that ends in a dot also guards its name without the dot, which the reference leaves open.
		segments, mayCheckMore := plain, random.IntN(4) == 0
		if mayCheckMore {
			segments = dotted
		}
		var prefixes []string
		for range 1 + random.IntN(8) {
			prefixes = append(prefixes, pathOf(random, segments)+anyOf(random, "", "/"))
		}
		checks := checking(rewritehttp.Guard, prefixes...)
		for range 100 {
			r := requestNear(random, anyOf(random, prefixes...), dotted)
			if r == nil || isAlwaysChecked(r) {
				continue
			}
			want := slices.ContainsFunc(prefixes, func(prefix string) bool { return slowlyReaches(r, prefix) })
			if want || !mayCheckMore {
				require.Equal(t, want, checks(r), "%s %s with %q", r.Method, r.RequestURI, prefixes)
				verdicts[want]++
			}
		}
	}
	assert.Greater(t, verdicts[false], verdicts[true]/20, "too few requests are open")
	assert.Greater(t, verdicts[true], verdicts[false]/20, "too few requests are guarded")
}

// isAlwaysChecked reports whether a path is checked whatever the list is, as one with ".." is even in an open folder.
func isAlwaysChecked(r *http.Request) bool {
	return checksOutsideOpen(requestFor("/open" + r.RequestURI))
}

var checksOutsideOpen = checking(rewritehttp.GuardExcept, "/open/")

func TestGuardTakesAFolderWithAndWithoutItsFinalDots(t *testing.T) {
	assertChecks(t, rewritehttp.Guard, "/v1./keys /a/.../b", "/v1./keys /V1./keys/k /v1/keys /v1../keys /a/.../b", "/v1./cart /v1/cart /v2./cart /a/b")
}

// slowlyOpens is the rule of GuardExcept for one path of a list that is written with its escapes.
func slowlyOpens(r *http.Request, listed string, all []string) bool {
	if strings.HasSuffix(listed, "/") {
		return strings.HasPrefix(r.RequestURI, listed)
	}
	page := strings.TrimSuffix(listed, "{$}")
	isFolder := slices.ContainsFunc(all, func(other string) bool { return strings.HasPrefix(other, strings.TrimSuffix(page, "/")+"/") })
	return r.RequestURI == page && (r.Method == http.MethodGet || !isFolder)
}

func TestGuardExceptOpensWhatAnyOfItsPathsWould(t *testing.T) {
	random := testseed.Rand(t, 3, 28)
	// Some of these sort differently when they are decoded, and some sort between a name and its folder.
	segments := []string{"a", "a-b", "a.b", "a0", "A", "a%20b", "a%2Fb", "%61", "a!", "%C3%A9", "%c3%a9", "z", "~"}
	verdicts := map[bool]int{}
	for range testsize.Of(t, 200, 10_000) {
		var open []string
		for range 1 + random.IntN(12) {
			p := pathOf(random, segments) + anyOf(random, "", "/", "/{$}")
			isRefused := panicOf(func() { checking(rewritehttp.GuardExcept, append(open, p)...) }) != "<nil>"
			if !isRefused {
				open = append(open, p)
			}
		}
		checks := checking(rewritehttp.GuardExcept, open...)
		for range 100 {
			r := requestNear(random, strings.TrimSuffix(anyOf(random, open...), "{$}"), segments)
			if r == nil {
				continue
			}
			isOpen := !isAlwaysChecked(r) && slices.ContainsFunc(open, func(p string) bool { return slowlyOpens(r, p, open) })
			require.Equal(t, !isOpen, checks(r), "%s %s with %q", r.Method, r.RequestURI, open)
			verdicts[isOpen]++
		}
	}
	assert.Greater(t, verdicts[true], verdicts[false]/20, "too few requests are open")
}

func TestWorkOfGuardsWithLongLists(t *testing.T) {
	counter := cost.NewCounter(t)
	for _, tt := range []struct {
		name, request string
		guard         guardFunc
	}{
		{"an open page", "GET /team-5/cart", rewritehttp.Guard},
		{"an open folder", "DELETE /team-5/cart", rewritehttp.Guard},
		{"a long disguise", "GET //" + strings.Repeat("page-", 200), rewritehttp.Guard},
		{"a listed path", "GET /team-9/page-9/a", rewritehttp.GuardExcept},
		{"an escaped path that is not listed", "GET /team-9/a%2Fb", rewritehttp.GuardExcept},
	} {
		// A binary search takes three times the steps for the longer list, and a loop a hundred times.
		counter.Growth(tt.name, 10, 1000, 3, func(n int) func() {
			var paths []string
			for i := range n {
				paths = append(paths, fmt.Sprintf("/team-%d/page-%[1]d/", n-1-i))
			}
			checks, r := checking(tt.guard, paths...), read(t, tt.request)
			return func() {
				for range 1000 { // which outweighs the variation in preparing the list
					checks(r)
				}
			}
		})
	}
}
