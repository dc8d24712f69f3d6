package rewrite_test

import (
	"fmt"
	"slices"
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
	for i := range 1 + 5 + 25 + 125 {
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

// expectAsMachine compares a hook with the same hook behind a rule that leaves it without shortcuts.
func expectAsMachine(t *testing.T, hook []rewrite.Action, urls []rewrite.URL) {
	t.Helper()
	var s rewrite.Scratch
	outcome := func(at rewrite.Hook, opts *rewrite.Options) (list []string) {
		first := rewrite.Rule{Hook: at, Action: rewrite.ReplaceHostSuffix("no.such", "x")}
		p := rewrite.MustCompile(append([]rewrite.Rule{first}, rulesOf(hook...)...), opts)
		for _, in := range urls {
			u := in
			result, index, err := p.ApplyIndex(rewrite.AfterLocation, &u, &s)
			back, _ := rewrite.NewInverse(in, u, result).Location(u.Path)
			list = append(list, fmt.Sprint(u, describe(result), index, err, back))
		}
		return list
	}
	for _, opts := range []*rewrite.Options{nil, {MaxLength: 8}} {
		got, want := outcome(rewrite.Forward, opts), outcome(rewrite.AfterLocation, opts)
		for i, in := range urls {
			if got[i] != want[i] {
				t.Fatalf("%v on %v: got %s, want %s", hook, in, got[i], want[i])
			}
		}
	}
}

func TestShortcutWithAHostAgreesWithMachine(t *testing.T) {
	var urls []rewrite.URL
	tooLong := strings.Repeat("a", 600) + ".test"
	for _, host := range []string{"a.test", "A_b.TEST.:81", "a.b.test", ".test", "", "[::1]", "%2e.test", ";.test", tooLong} {
		for _, path := range []string{"/", "/a", "//a", "/.", "/a/..", "/;", "/%2F", "/%2e", "/%", "*", "/" + strings.Repeat("a", 440)} {
			urls = append(urls, rewrite.URL{Scheme: "http", Host: host, Path: path, RawQuery: "k=1"})
		}
	}
	other := rewrite.RewriteURL("a.b.test/{r...}", "/other/{r}")
	for _, to := range []string{"/{t}/{r}", "/{r}/{t}", "/{t}{t}", "/.{t}", "/..{r}{t}", "/{r}", "/{r}?t={t}", "b.test/{t}"} {
		action := rewrite.RewriteURL("{t}.test/{r...}", to)
		for _, hook := range [][]rewrite.Action{
			{action}, {action, rewrite.AddPathPrefix("/p")}, {action, rewrite.DeleteQuery("k")}, {rewrite.Last(action), other},
			{rewrite.SetHost("new.test"), action}, {action, rewrite.SetHost("new.test")}, {rewrite.SetScheme("https"), action},
		} {
			expectAsMachine(t, hook, urls)
		}
	}
}

func TestListOfFixedAddressesAgreesWithMachine(t *testing.T) {
	var list []rewrite.Action
	urls := []rewrite.URL{{Path: "/none"}, {Path: "*"}}
	for i, to := range []string{"/new", "/a1", "/rather/long", "/.well-known", "/..;/x", "/caf%C3%A9", "/new?q=1", "/$1", "/.$1", "/x$1"} {
		old := fmt.Sprint("/a", i)
		list = append(list, rewrite.Last(rewrite.RewritePath("^"+old+`(/|\.|%2[Ff])?$`, to)))
		list = append(list, rewrite.Last(rewrite.RewritePathTemplate(old+"/b", fmt.Sprint("/b", i))))
		for _, path := range []string{old, old + "/", old + ".", old + "%2F", old + "%2f", old + "/b", old + "/%62", "/p" + old + "/b"} {
			urls = append(urls, rewrite.URL{Scheme: "http", Host: "a.test", Path: path, RawQuery: "k=1"})
		}
	}
	others := [][]rewrite.Action{
		nil, {rewrite.TrimPathPrefix("/p")}, {rewrite.ReplacePathPrefix("/a1", "/a2")}, {rewrite.DropQuery()}, {rewrite.SetHost("b.test")},
		{rewrite.Last(rewrite.TrimPathPrefix("/a0"))}, {rewrite.Last(rewrite.RewritePath("^/a.+/b", "/any"))},
		{rewrite.Last(rewrite.RewriteURL("a.test/a0", "/host"))}, {rewrite.Last(rewrite.RewriteURL("/{x}/b", "/first"))},
	}
	for _, other := range others {
		expectAsMachine(t, slices.Concat(other, list), urls)
		expectAsMachine(t, slices.Concat(list, other), urls)
	}
}
