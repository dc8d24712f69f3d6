package rewriting

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
)

// An expressionRule is one rule of a list, with a path that it matches and the result.
type expressionRule struct{ expr, template, path, want string }

// mixedExpressions returns rules that all need an engine. Every second one ignores case.
func mixedExpressions(n int) []expressionRule {
	rules := make([]expressionRule, n)
	for i := range rules {
		rules[i] = expressionRule{fmt.Sprintf(`^/item-%d/(\d+)$`, i), "/items/$1", fmt.Sprintf("/item-%d/12345", i), "/items/12345"}
		if i%2 == 1 {
			rules[i] = expressionRule{fmt.Sprintf(`(?i)^/shop-%d/([a-z]+)\.aspx$`, i), "/shops/$1", fmt.Sprintf("/Shop-%d/Garden.aspx", i), "/shops/Garden"}
		}
	}
	return rules
}

// expressionsByProgram trims a prefix first, unless that is empty.
func expressionsByProgram(prefix string, rules []expressionRule) func(path string) string {
	list := make([]rewrite.Rule, 0, 1+len(rules))
	if prefix != "" {
		list = append(list, rewrite.Rule{Action: rewrite.TrimPathPrefix(prefix)})
	}
	for _, r := range rules {
		list = append(list, rewrite.Rule{Action: rewrite.Last(rewrite.RewritePath(r.expr, r.template))})
	}
	p, scratch := rewrite.MustCompile(list, nil), new(rewrite.Scratch)
	return func(path string) string {
		scratch.Reuse()
		u := rewrite.URL{Path: path}
		p.Apply(rewrite.AfterLocation, &u, scratch)
		return u.Path
	}
}

// expressionsByRegexp is the loop that a proxy usually has: the first match wins.
func expressionsByRegexp(prefix string, rules []expressionRule) func(path string) string {
	compiled := make([]*regexp.Regexp, len(rules))
	for i, r := range rules {
		compiled[i] = regexp.MustCompile(r.expr)
	}
	return func(path string) string {
		path = strings.TrimPrefix(path, prefix)
		for i, re := range compiled {
			if match := re.FindStringSubmatchIndex(path); match != nil {
				return string(re.ExpandString(nil, rules[i].template, path, match))
			}
		}
		return path
	}
}

type listBuilder func(prefix string, rules []expressionRule) func(path string) string

var expressionRequests = []string{"hit", "miss", "mixed-hit", "mixed-miss"}

var expressionLists = []struct {
	by    string
	build listBuilder
}{{"readdress", expressionsByProgram}, {"regexp", expressionsByRegexp}}

// expressionLoop asks for ten addresses that are spread evenly over the list, and checks the
// results first. Those of a miss differ from them in their number. A mixed list follows a trimmed
// prefix, and has a fixed address and a rule that begins with a variable segment.
func expressionLoop(tb testing.TB, build listBuilder, n int, request string) measure.Loop {
	rules := mixedExpressions(2 * n)
	request, isMixed := strings.CutPrefix(request, "mixed-")
	prefix := ""
	if isMixed {
		prefix = "/api"
		rules[0] = expressionRule{`^/about/?$`, "/company", "/about", "/company"}
		rules[2] = expressionRule{`^/([^/]+)/help.html$`, "/help/$1", "/en/help.html", "/help/en"}
	}
	do := build(prefix, rules[:n])
	var asked [10]string
	for i := range asked {
		at := i*n/len(asked)&^1 + i%2
		path, want := rules[at].path, rules[at].want
		if request == "miss" {
			path, want = rules[n+at].path, rules[n+at].path
		}
		path = prefix + path
		if do(path) != want {
			tb.Fatalf("%s becomes %s, want %s", path, do(path), want)
		}
		asked[i] = path
	}
	return func(n int) {
		for i := range n {
			measure.Sink += len(do(asked[i%len(asked)]))
		}
	}
}

func TestExpressionLists(t *testing.T) {
	for _, list := range expressionLists {
		for _, request := range expressionRequests {
			expressionLoop(t, list.build, 100, request)
		}
	}
}

func BenchmarkExpressionLists(b *testing.B) {
	for _, request := range expressionRequests {
		for _, n := range []int{10, 100, 10_000} {
			for _, list := range expressionLists {
				measure.Run(b, measure.Name("request", request, "rules", strconv.Itoa(n), "by", list.by),
					func(tb testing.TB) measure.Loop { return expressionLoop(tb, list.build, n, request) })
			}
		}
	}
}

func BenchmarkCompileExpressions(b *testing.B) {
	for _, n := range []int{10, 100, 10_000} {
		rules := mixedExpressions(n)
		for _, list := range expressionLists {
			measure.Run(b, measure.Name("rules", strconv.Itoa(n), "by", list.by), func(testing.TB) measure.Loop {
				return func(n int) {
					for range n {
						list.build("", rules)
					}
				}
			})
		}
	}
}
