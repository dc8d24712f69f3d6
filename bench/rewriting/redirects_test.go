package rewriting

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

// redirectRule returns rule i of a site, with a request that it matches and the Location.
func redirectRule(i int) (rule redirect.Rule, u rewrite.URL, want string) {
	n := strconv.Itoa(i)
	u = rewrite.URL{Scheme: "https", Host: "www.example"}
	switch i % 3 {
	case 0:
		u.Path = "/docs/page-" + n
		return redirect.Rule{Path: "^" + u.Path + "/?$", To: "/manual/" + n}, u, "/manual/" + n
	case 1:
		u.Path = "/terms-" + n + "/cache"
		return redirect.Rule{Path: "^/terms-" + n + "/(.+)$", Unless: []string{`\.pdf$`}, To: "/glossary#${1}"}, u, "/glossary#cache"
	}
	u.Host, u.Path = fmt.Sprintf("brand%d.example", i), "/garden/tools"
	return redirect.Rule{Host: u.Host, Path: "^/(.*)$", To: "https://shop.example/${1}"}, u, "https://shop.example/garden/tools"
}

type redirectBuilder func(testing.TB, []redirect.Rule) func(rewrite.URL) (location string)

func redirectsByList(tb testing.TB, rules []redirect.Rule) func(rewrite.URL) string {
	list, err := redirect.Compile(rules, nil)
	if err != nil {
		tb.Fatal(err)
	}
	return func(u rewrite.URL) string {
		answer, _ := list.Find(u)
		return answer.Location
	}
}

func redirectsByRegexp(_ testing.TB, rules []redirect.Rule) func(rewrite.URL) string {
	paths, unless := make([]*regexp.Regexp, len(rules)), make([]*regexp.Regexp, len(rules))
	for i, r := range rules {
		paths[i] = regexp.MustCompile(r.Path)
		if r.Unless != nil {
			unless[i] = regexp.MustCompile(r.Unless[0])
		}
	}
	return func(u rewrite.URL) string {
		for i, re := range paths {
			if rules[i].Host != "" && rules[i].Host != u.Host {
				continue
			}
			match := re.FindStringSubmatchIndex(u.Path)
			if match != nil && (unless[i] == nil || !unless[i].MatchString(u.Path)) {
				return string(re.ExpandString(nil, rules[i].To, u.Path, match))
			}
		}
		return ""
	}
}

var redirectLists = []struct {
	by    string
	build redirectBuilder
}{{"readdress", redirectsByList}, {"regexp", redirectsByRegexp}}

var redirectRequests = []string{"hit", "miss"}

// redirectLoop asks for ten addresses that are spread evenly over the list, and checks the results
// first. Those of a miss differ from them in their number.
func redirectLoop(tb testing.TB, build redirectBuilder, n int, request string) measure.Loop {
	rules := make([]redirect.Rule, n)
	for i := range rules {
		rules[i], _, _ = redirectRule(i)
	}
	find := build(tb, rules)
	var asked [10]rewrite.URL
	for i := range asked {
		at := i * n / len(asked)
		_, u, want := redirectRule(at)
		if request == "miss" {
			_, u, _ = redirectRule(n + at)
			want = ""
		}
		if find(u) != want {
			tb.Fatalf("%v leads to %q, want %q", u, find(u), want)
		}
		asked[i] = u
	}
	return func(n int) {
		for i := range n {
			measure.Sink += len(find(asked[i%len(asked)]))
		}
	}
}

func TestRedirects(t *testing.T) {
	for _, list := range redirectLists {
		for _, request := range redirectRequests {
			redirectLoop(t, list.build, 100, request)
		}
	}
}

func BenchmarkRedirects(b *testing.B) {
	for _, request := range redirectRequests {
		for _, n := range []int{10, 100, 10_000} {
			for _, list := range redirectLists {
				measure.Run(b, measure.Name("request", request, "rules", strconv.Itoa(n), "by", list.by),
					func(tb testing.TB) measure.Loop { return redirectLoop(tb, list.build, n, request) })
			}
		}
	}
}
