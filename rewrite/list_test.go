package rewrite_test

import (
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// listKinds are the ways to write the old address with number i. All match oldAddress(i).
var listKinds = map[string]func(i string) rewrite.Action{
	"template":       func(i string) rewrite.Action { return rewrite.RewritePathTemplate("/old/"+i+"/a.html", "/new/"+i) },
	"parameter":      func(i string) rewrite.Action { return rewrite.RewritePathTemplate("/old/"+i+"/{a}", "/new/"+i+"/{a}") },
	"into query":     func(i string) rewrite.Action { return rewrite.RewriteURL("/old/"+i+"/a.html", "/new?id="+i) },
	"prefix":         func(i string) rewrite.Action { return rewrite.ReplacePathPrefix("/old/"+i, "/new/"+i) },
	"text":           func(i string) rewrite.Action { return rewrite.ReplacePathText("/old/"+i+"/a", "/new/"+i) },
	"expression":     func(i string) rewrite.Action { return rewrite.RewritePath("^/old/"+i+`/a\.html$`, "/new/"+i) },
	"optional slash": func(i string) rewrite.Action { return rewrite.RewritePath("^/old/"+i+`/a\.html/?$`, "/new/"+i) },
	"capture": func(i string) rewrite.Action {
		return rewrite.ReplacePathRegex("^/(old|alt)/"+i+`/a\.html$`, "/new/$1/"+i)
	},
	"language": func(i string) rewrite.Action { return rewrite.RewriteURL("/{lang}/"+i+"/a.html", "/new/{lang}/"+i) },
	"in between": func(i string) rewrite.Action {
		return rewrite.RewriteURL("/{lang}/"+i+"/{rest...}", "/new/{lang}/"+i+"/{rest}")
	},
	"query": func(i string) rewrite.Action { return rewrite.RewriteURL("/?view=post&p="+i, "/new/"+i) },
	"host":  func(i string) rewrite.Action { return rewrite.RewriteURL("h"+i+".example/", "/new/"+i) },

	"word":               formatted(`^/old/N/(\w+)\.html$`, "/new/N/$1"),
	"any case":           formatted(`(?i)^/old/N/([a-z]+)\.html$`, "/new/N/$1"),
	"fixed in any case":  formatted(`(?i)^/old/N/a\.html/?$`, "/new/N"),
	"behind a class":     formatted(`^/([^/]+)/N/a\.html$`, "/new/N/$1"),
	"behind a dot":       formatted(`^/o.d/N/(a).html$`, "/new/N/$1"),
	"unanchored":         formatted(`/N/(\w+)\.html$`, "/new/N/$1"),
	"prefix in any case": formatted(`(?i)^/old/N/(.*?)$`, "/new/N/$1"),
}

func oldAddress(i int) rewrite.URL {
	return rewrite.URL{Host: fmt.Sprint("h", i, ".example"), Path: fmt.Sprint("/old/", i, "/a.html"), RawQuery: fmt.Sprint("p=", i, "&view=post")}
}

// Explain runs the rules one by one, so judge compares the index with that. The same rules
// without the index must also report the same splice, and map responses in the same way.
func TestHeavyListsOfRandomRules(t *testing.T) {
	r, listed := testseed.Rand(t, 11, 11), 0
	breaker := rewrite.Last(rewrite.ReplaceHostSuffix("no.such", "x"))
	lists := optin.Sample(t, randomRuns()/4)
	for range lists {
		var rules, plain []rewrite.Rule
		for range r.IntN(3) {
			rules = append(rules, rewrite.Rule{Hook: rewrite.Hook(-r.IntN(2)), Action: rewritetest.Action(r)})
		}
		for n := 8 + r.IntN(20); len(rules) < n; {
			a := rewrite.Last(rewritetest.Action(r))
			if p, err := rewrite.Compile(rulesOf(slices.Repeat(actions(a), 8)...), anyHost); err == nil && strings.Contains(p.String(), "list of") {
				rules = append(rules, rewrite.Rule{Action: a})
			}
		}
		rules = append(rules, rewrite.Rule{Action: rewritetest.Action(r)})
		for _, rule := range rules {
			plain = append(plain, rule, rewrite.Rule{Action: breaker})
		}
		p, unlisted := rewrite.MustCompile(rules, anyHost), rewrite.MustCompile(plain, anyHost)
		if strings.Contains(p.String(), "list of") {
			listed++
		}
		for range 8 {
			in := testurl.For(r, rules)
			judge(t, p, rewrite.AfterLocation, in)
			checkMatched(t, p, in)
			got, err := applyHooks(p, in)
			want, wantErr := applyHooks(unlisted, in)
			location := func(k knownRewrite) string { text, _ := k.inverse().Location(k.upstream.Path + "/x"); return text }
			if got.upstream != want.upstream || err != wantErr || err == nil && location(got) != location(want) {
				t.Fatalf("%v on %v:\n got %v, %v, %s\nwant %v, %v, %s", rules, in, got.upstream, err, location(got), want.upstream, wantErr, location(want))
			}
			if describe(got.result) != describe(want.result) {
				t.Fatalf("%v on %v: got %+v, want %+v", rules, in, describe(got.result), describe(want.result))
			}
		}
	}
	if listed < lists/2 {
		t.Errorf("only %d programs had a list", listed)
	}
}

func checkMatched(t *testing.T, p *rewrite.Program, u rewrite.URL) {
	t.Helper()
	steps, _, _ := p.Explain(rewrite.AfterLocation, u)
	want := slices.DeleteFunc(steps, func(s rewrite.Step) bool {
		return s.Code == rewrite.StepNoMatch || s.Code == rewrite.StepSkipped || s.Code == rewrite.StepNotReached
	})
	got := inrewrite.Matched(p, rewrite.AfterLocation, u)
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("%v: the steps %v matched, but Explain has %v\n%v", u, got, want, p)
	}
}

func TestFirstMatchOfAListWins(t *testing.T) {
	last := func(from, to string) rewrite.Action { return rewrite.Last(rewrite.RewriteURL(from, to)) }
	list := slices.Concat(
		actions(last("/a/b/c", "/exact"), rewrite.Last(rewrite.ReplacePathPrefix("/a", "/short")), rewrite.Last(rewrite.ReplacePathPrefix("/a/b", "/long"))),
		actions(last("/q?p=70&x={x}", "/early"), last("/caf%c3%a9", "/escaped"), last("[::1]/q", "/address")),
		lastList(100, func(i string) rewrite.Action { return rewrite.RewriteURL("/q?p="+i, "/p"+i) }),
		actions(last("/q?p={p}", "/any"), last("/q", "/none")),
	)
	for in, want := range map[string]string{
		"/a/b/c": "/exact", "/%61/b/d": "/short/b/d", "/ab": "/ab", "/caf%C3%a9": "/escaped", "[0::1]/q?p=1": "[0::1]/address?p=1",
		"/q?x=1&p=70": "/early", "/q?p=%370&p=1": "/p70", "/q?p=100": "/any", "/q?p": "/none?p",
	} {
		if got := rewritten(t, in, list...); got != want {
			t.Errorf("%s became %s, want %s", in, got, want)
		}
	}
	// An expression can leave "%" before "%32", which must not be read as "%2".
	list = slices.Concat(actions(rewrite.ReplacePathRegex("F(.)", "$1")), lastList(8, func(string) rewrite.Action { return rewrite.TrimPathText("/%2F") }))
	rewritten(t, "/%F2%32F", list...)
	rewritten(t, "/%2Fa%32F", list...)
}

// A list maps responses back even if another program inserted the beginning of the path.
func TestInverseOfAList(t *testing.T) {
	_, v := inverseAfter("/7/a", "", actions(rewrite.AddPathPrefix("/old")), lastList(10, listKinds["parameter"]))
	if got, _ := v.Location("/new/7/b"); got != "/7/b" {
		t.Errorf("got %s", got)
	}
}

func TestAllocsOfLists(t *testing.T) {
	for name, action := range listKinds {
		list, in := lastList(100, action), oldAddress(99)
		if out := applied(t, program(list...), in); !strings.Contains(out.String(), "/new") {
			t.Errorf("%s: got %v", name, out)
		}
		joined := 1
		if slices.Contains([]string{"template", "expression", "optional slash", "capture"}, name) {
			joined = 0 // the result is stored
		}
		wantAllocs(t, name+", reused Scratch", reuseCost(t, joined), runReuse(list, in))
		wantAllocs(t, name+", nil Scratch", joined, runNil(list, in))
	}
}

func TestListWork(t *testing.T) {
	c := cost.NewCounter(t)
	for name, action := range listKinds {
		c.Growth("request, "+name, 10, testsize.Of(t, 2_000, 100_000), 3, func(n int) func() {
			return applying(oldAddress(n-1), lastList(n, action)...)
		})
		c.Linear("compiling and linting, "+name, testsize.Of(t, 200, 10_000), func(n int) func() {
			list := lastList(n, action)
			return func() { program(list...).Lint() }
		})
	}
}

func liveHeap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestMemoryOfLists(t *testing.T) {
	n := testsize.Of(t, 100_000/16, 100_000) // Go maps are then equally full
	for name, action := range listKinds {
		before := liveHeap()
		p := program(lastList(n, action)...)
		each := (liveHeap() - before) / int64(n)
		most := int64(64 * mebibyte / 100_000)
		switch name {
		case "optional slash", "language", "in between":
			most = 730 // each has a second path, or a stored result
		case "capture":
			most = 840 // each has two of both
		case "word", "any case", "fixed in any case", "behind a class", "behind a dot", "unanchored":
			most = 2700 // each has a compiled expression
		}
		t.Logf("%s: %d bytes a rule", name, each)
		if each > most {
			t.Errorf("%s: %d bytes a rule", name, each)
		}
		runtime.KeepAlive(p)
	}
}

func TestHeavyLimitsOfLists(t *testing.T) {
	optin.Heavy.Require(t)
	prefixes := func(n int) []rewrite.Action {
		return actions(rewrite.Last(rewrite.TrimPathText(slices.Repeat([]string{"/a"}, n)...)))
	}
	vague := func(i string) rewrite.Action { return rewrite.RewritePathTemplate("/old/{a"+i+"}", "/x") }
	manyShapes := func(i string) rewrite.Action {
		n, _ := strconv.Atoi(i)
		return rewrite.RewriteURL("/{a}"+strings.Repeat("/x", n%100+1)+"/?p="+i, "/x")
	}
	long := func(i string) rewrite.Action { return rewrite.TrimPathText("/" + i + strings.Repeat("a", 60_000)) }
	literal := func(i string) rewrite.Action { return rewrite.RewritePath("^/old"+i+"$", "/x") }
	manyParts := func(i string) rewrite.Action {
		return rewrite.RewritePathTemplate("/"+i+"/{a}", "/"+strings.Repeat("{a}x", 16_000))
	}
	defaults := func(i string) rewrite.Action { return rewrite.DefaultQuery("a"+i, "") }
	deletes := func(i string) rewrite.Action { return rewrite.DeleteQueryPrefix("a" + i) }
	for i, c := range []struct {
		list  []rewrite.Action
		fault string
	}{
		{prefixes(250_000), ""},
		{append(prefixes(250_000), rewrite.Last(rewrite.RewritePath("^/old/?$", "/new"))), ""},
		{prefixes(250_001), "more than 250000 prefixes, templates and expressions"},
		{lastList(600, long), "or 33554432 bytes"},
		{lastList(64, vague), ""},
		{lastList(1000, manyShapes), ""},
		{lastList(65, vague), "rule 64: RewritePathTemplate: more than 64 path templates"},
		{numbered(65, listKinds["template"]), ""},
		{numbered(65, vague), "make them consecutive Last rules"},
		{slices.Repeat(append(lastList(8, listKinds["prefix"]), rewrite.TrimPathPrefix("/x")), 200), ""},
		{append(numbered(64, defaults), numbered(64, deletes)...), ""},
		{append(numbered(64, literal), numbered(64, vague)...), ""},
		{lastList(150, manyParts), "or 33554432 bytes"},
		{slices.Repeat(actions(rewrite.LowerPath()), 65), "rule 64: LowerPath: more than 64"},
		{numbered(65, defaults), "rule 64: DefaultQuery: more than 64"},
		{numbered(65, deletes), "rule 64: DeleteQueryPrefix: more than 64"},
	} {
		err := rewrite.Validate(rulesOf(c.list...), nil)
		if c.fault == "" && err != nil || c.fault != "" && (err == nil || !strings.Contains(err.Error(), c.fault)) {
			t.Errorf("case %d: got %.300v, want %q", i, err, c.fault)
		}
	}
}

func TestAllocsOfALongPathWithAQuery(t *testing.T) {
	list, in := actions(rewrite.RewritePathTemplate("/a/{r...}", "/b/{r}?x=1")), withPath("/a/"+strings.Repeat("x", 30_000))
	wantAllocs(t, "reused Scratch", reuseCost(t, 1), runReuse(list, in))
}
