package rewrite_test

import (
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
)

// The reference has a host rule before the others, which leaves it without a shortcut.
// The patterns cut the paths at every position, and the templates put the pieces
// next to slashes, dots and each other.
func TestShortcutAgreesWithMachine(t *testing.T) {
	paths := []string{"/"}
	for i := 0; i < 1+5+25+125; i++ {
		for _, unit := range []string{"/", ".", "a", "%2F", "/../"} {
			paths = append(paths, paths[i]+unit)
		}
	}
	paths = append(paths, "", "*", "a", "/%", "/a%2", "/a/%2e", "/%61/a", `/a\b`, strings.Repeat("/a", 8), strings.Repeat("/a", 9), strings.Repeat("/a", 10))
	paths = append(paths, "/a/"+strings.Repeat("&", 170), "/a/"+strings.Repeat("b", 600))
	var list []rewrite.Action
	for _, to := range []string{"/$1/$2", "/$2$1", "$2", "/$1.$2", "/x/%2e$2", "/${1}e/$2/$2", "/$2?q=$1$2", "/x?$2", "/x?$1?"} {
		for _, expr := range []string{`^/(.)(.*)`, `^/(..)(.*)`, `^(.*)(.)$`, `^(.(.*))`, `(a)|(%.)`, `/(a)(\.*)`} {
			list = append(list, rewrite.RewritePath(expr, to))
			if !strings.Contains(to, "?") {
				list = append(list, rewrite.ReplacePathRegex(expr, to))
			}
		}
		to = strings.NewReplacer("$1", "{x}", "${1}", "{x}", "$2", "{y}").Replace(to)
		list = append(list, rewrite.RewritePathTemplate("/{x}/{y...}", supplied(to)))
	}
	var hooks [][]rewrite.Action
	for i, action := range list {
		withQuery := [][]rewrite.Action{
			{action, rewrite.DeleteQuery("k")},
			{action, rewrite.AddQuery("q", "long")},
			{rewrite.RenameQuery("k", "q"), rewrite.Last(action)},
			{rewrite.Last(action), rewrite.DropQuery()},
			{rewrite.SetQuery("k", "1"), action, rewrite.KeepQuery("k")},
		}
		other := list[(7*i+3)%len(list)]
		chains := [][]rewrite.Action{
			{action, rewrite.AddPathPrefix("/p")},
			{rewrite.Last(action), rewrite.Last(other)},
			{rewrite.Last(action), other, rewrite.AddPathPrefix("/p"), rewrite.AddPathPrefix("/longer-than-padding")},
			{rewrite.Last(action), rewrite.SetHost("example.com"), other},
			{rewrite.Last(action), rewrite.TrimPathPrefix("/a"), other},
			{rewrite.Last(action), rewrite.AddPathPrefix("/a"), other},
			{action, other},
		}
		hooks = append(hooks, actions(action), withQuery[i%len(withQuery)], chains[i%len(chains)])
	}
	var s rewrite.Scratch
	sample := testsize.Race() // which is fifty times as slow, because it poisons the Scratch
	for _, opts := range []*rewrite.Options{nil, {MaxLength: 8}, {Regexp: rewrite.RegexpLimits{Budget: 80}}} {
		for h, hook := range hooks {
			p := rewrite.MustCompile(rulesOf(hook...), opts)
			machine := rewrite.MustCompile(rulesOf(append(actions(rewrite.ReplaceHostSuffix("no.such", "x")), hook...)...), opts)
			for i, path := range paths {
				if sample && (i+h)%8 != 0 {
					continue
				}
				got := rewrite.URL{Path: path, RawQuery: "k=1"[:i%4]}
				want := got
				s.Reuse()
				result, err := p.Apply(rewrite.AfterLocation, &got, []*rewrite.Scratch{&s, nil}[(i/4+h)%2])
				wantResult, wantErr := machine.Apply(rewrite.AfterLocation, &want, &s)
				if got != want || describe(result) != describe(wantResult) || err != wantErr {
					t.Fatalf("%v on %s: got %s, %v, %v, want %s, %v, %v", hook, path, got, result, err, want, wantResult, wantErr)
				}
			}
		}
	}
}

// A resultFacts is what a Result says, apart from the program that it came from.
type resultFacts struct {
	changed  rewrite.Changes
	cut, put int
	spliced  bool
}

func describe(r rewrite.Result) resultFacts {
	cut, put, ok := r.Splice()
	return resultFacts{r.Changed(), cut, put, ok}
}
