// Long lists of Last rules: what they do and cost, the usual spellings of old addresses against
// running the same rules one by one, and templates that differ in the literal labels of their
// hosts.

package rewrite_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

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

// fewPaths returns a random expression that usually matches a few paths.
func fewPaths(r *rand.Rand) string {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	expr := "^/"
	for range 1 + r.IntN(3) {
		expr += pick("a", "b", "(a|ab)", "(b?)", "(a??)", "(/)?", "[ab]", "(?:a|(b)){1,2}", "((a)|b/)", "%2F", "%2[f1]", "%(2F|3a)", "[Aa]", "(?i:b)", "($|/a)", "a+")
	}
	return pick("", "", "", "^/?b$|", "/b$|") + expr + pick("$", "/?$", "(/|$)", "(/$|$)")
}

func shortPath(r *rand.Rand) string {
	path := "/"
	for range r.IntN(5) {
		path += []string{"a", "a", "b", "b", "/", "/", "A", "B", "%61", "%2F", "%2f", "%3a"}[r.IntN(12)]
	}
	return path
}

// An alternative that matches no path keeps an expression from being taken apart, and so leaves
// it to the automaton.
func TestHeavyLiteralsAgainstTheAutomaton(t *testing.T) {
	r, listed, matched := testseed.Rand(t, 52, 1), 0, 0
	for range optin.Sample(t, 1500) {
		expr := fewPaths(r)
		target := "/new"
		for group := range regexp.MustCompile(expr).NumSubexp() {
			target += fmt.Sprintf("-${%d}", group+1)
		}
		action := rewrite.RewritePath
		if r.IntN(2) == 0 {
			action = rewrite.ReplacePathRegex
		} else {
			target += []string{"", "?a=1", "?"}[r.IntN(3)]
		}
		reference := program(action(expr+"|#+", target))
		alone, list := program(action(expr, target)), program(lastList(8, func(string) rewrite.Action { return action(expr, target) })...)
		if strings.Contains(list.String(), "list of") {
			listed++
		}
		for range 100 {
			in := rewrite.URL{Path: shortPath(r), RawQuery: "q=1"}
			want, wantErr := applyHooks(reference, in)
			for _, p := range []*rewrite.Program{alone, list} {
				if got, err := applyHooks(p, in); got.upstream != want.upstream || err != wantErr {
					t.Fatalf("%v makes %v, %v of %v, want %v, %v\n%v", action(expr, target), got.upstream, err, in, want.upstream, wantErr, p)
				}
			}
			if want.upstream != in {
				matched++
			}
		}
	}
	if listed < optin.Sample(t, 400) || matched < optin.Sample(t, 3000) {
		t.Errorf("only %d expressions were indexed, and %d paths matched", listed, matched)
	}
}

// Any number of rules for the same fixed addresses compile, even outside a list.
func TestWhichExpressionsAreFixedAddresses(t *testing.T) {
	for expr, want := range map[string]bool{
		`^/old/?$`: true, `^/?old/?$`: true, `^/(en|de|fr)/old(\.html|/)?$`: true, `^/a$|^/b$`: true, `^/[Oo]ld$`: true, `^/v[1-9]$`: true,
		`^/caf%c3%a9-%C3%A9%C3%A9/?$`: true, `(?i)^/about/?$`: true, `^/café/?$`: true,
		`^/old/?`: false, `/old/?$`: false, `^/old.html$`: false, `^/old/*$`: false, `^/[a-z]$`: false,
		`^/a%2[f]/?$`: false, `(?m)^/old/?$`: false,
	} {
		err := rewrite.Validate(rulesOf(numbered(100, func(string) rewrite.Action { return rewrite.RewritePath(expr, "/new") })...), nil)
		if (err == nil) != want {
			t.Errorf("100 times %s: %v", expr, err)
		}
	}
}

// The expression is not anchored at its end, so ReplacePathRegex keeps what follows the match.
func TestReplacePathRegexKeepsItsMeaningInAList(t *testing.T) {
	list := lastList(10, func(i string) rewrite.Action { return rewrite.ReplacePathRegex("^/old"+i+"/?$", "new"+i) })
	list = append(list, rewrite.Last(rewrite.ReplacePathRegex("^/(a|b)", "/c")))
	for in, want := range map[string]string{"/old3/?q": "/new3?q", "/old3/x": "/old3/x", "/b/x": "/c/x"} {
		if got := rewritten(t, in, list...); got != want {
			t.Errorf("%s became %s, want %s", in, got, want)
		}
	}
}

// judge compares the index with Explain, which runs the rules one by one.
func TestHeavyTemplatesThatBeginWithAParameter(t *testing.T) {
	r, matched := testseed.Rand(t, 52, 2), 0
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	for range optin.Sample(t, 150) {
		var list []rewrite.Action
		for i := range 20 + r.IntN(44) {
			start := pick("", "", "", "h.example") + pick("/{lang}", "/{lang}", "/{lang}", "/a/{lang}")
			middle, end := pick("/a", "/b", "/%2f", "/a/b", "/{x}/a", "/a/{x}/b"), pick("", "", "", "/", "/{$}", "/{y}", "/{y...}", "/{y...}")
			to := pick("/new/N/{lang}", "/{lang}/N", "/N", "/{lang}/N/{lang}", "/N/{lang}/")
			if strings.Contains(end, "y") {
				to = pick(to, to+"{y}", to+"x/{y}/end", "/{y}"+to+"{y}")
			}
			to = strings.Replace(to, "N", fmt.Sprint(i), 1)
			list = append(list, rewrite.Last(rewrite.RewriteURL(start+middle+end+pick("", "", "", "?p=1"), to)))
		}
		p := program(list...)
		for range 60 {
			in := rewrite.URL{Host: pick("h.example", "x.com"), RawQuery: pick("", "p=1")}
			for range 1 + r.IntN(5) {
				in.Path += pick("/a", "/a", "/b", "/%61", "/%2F", "/%2f", "/", "/en")
			}
			checkMatched(t, p, in)
			if out, _, _ := judge(t, p, rewrite.AfterLocation, in); out != in {
				matched++
			}
		}
	}
	if matched < optin.Sample(t, 1000) {
		t.Errorf("only %d requests matched", matched)
	}
}

// A stored result does not get past the limit on length that holds for the rule itself.
func TestStoredResultsThatAreTooLong(t *testing.T) {
	p := program(lastList(10, listKinds["in between"])...)
	const limit, added = 2 << 20, len("/new")
	for length, want := range map[int]error{limit - added: nil, limit - added + 1: rewrite.ErrTooLong, limit + 100: rewrite.ErrTooLong} {
		u := withPath("/en/3/" + strings.Repeat("a", length-len("/en/3/")))
		if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != want {
			t.Errorf("a path of %d bytes: %v, want %v", length, err, want)
		}
	}
}

func TestWorkOfTemplatesWithManyParts(t *testing.T) {
	cost.NewCounter(t).Linear("parts", 100, func(n int) func() {
		from := ""
		for i := range n {
			from += fmt.Sprintf("/{p%d}/a", i)
		}
		list := lastList(10, func(i string) rewrite.Action { return rewrite.RewritePathTemplate(from+"/"+i, "/new") })
		return applying(withPath(strings.Repeat("/x/a", n)+"/9"), list...)
	})
}

// BenchmarkListRatio compares lists of 100,000 rules with one of as many literal paths.
func BenchmarkListRatio(b *testing.B) {
	asking := func(kind string, different int) cost.Setup {
		return func() func(int) {
			const n = 100_000
			p, s, paths := program(lastList(n, listKinds[kind])...), new(rewrite.Scratch), make([]string, different)
			for i := range paths {
				paths[i] = oldAddress((i + 1) * 7919 % n).Path
			}
			return func(times int) {
				for i := range times {
					s.Reuse()
					p.Apply(rewrite.AfterLocation, &rewrite.URL{Path: paths[i&(different-1)]}, s)
				}
			}
		}
	}
	for _, kind := range []string{"optional slash", "capture", "language", "in between"} {
		for _, different := range []int{16, 4096} {
			cost.Ratio(b, fmt.Sprintf("%s/%d addresses", kind, different), asking("template", different), asking(kind, different))
		}
	}
}

// hostTemplates returns n rules for a host in which %d is the number of the rule.
func hostTemplates(host string, n int) (rules []rewrite.Rule) {
	for i := range n {
		action := rewrite.RewriteURL(fmt.Sprintf(host, i)+"/", fmt.Sprintf("/%d/{a}/", i))
		rules = append(rules, rewrite.Rule{Action: rewrite.Last(action)})
	}
	return rules
}

func TestListTellsHostsApartByTheirLabels(t *testing.T) {
	fill := strings.NewReplacer("{a}", "de", "{b}", "x").Replace
	for _, host := range []string{"{a}.brand%d.example", "shop%d.{a}.example", "{a}.{b}.brand%d.example", "{a}.eu.brand%d.{b}", "www.brand%d.{a}"} {
		p, err := rewrite.Compile(hostTemplates(host, 200), nil)
		require.NoError(t, err, host)
		assert.Empty(t, p.Lint(), host)
		name := fill(fmt.Sprintf(host, 77))
		for asked, want := range map[string]string{
			name: "/77/de/p", strings.ToUpper(name) + ".:8443": "/77/de/p", "a." + name: "/p", name + ".a": "/p", "de": "/p", "[::1]": "/p", "": "/p",
		} {
			u := rewrite.URL{Host: asked, Path: "/p"}
			_, err := p.Apply(rewrite.AfterLocation, &u, nil)
			require.NoError(t, err)
			assert.Equal(t, want, u.Path, "%s for %s", host, asked)
		}

		hidden := rewrite.Rule{Action: rewrite.Last(rewrite.RewriteURL(name+"/p", "/q"))}
		assert.ErrorContains(t, rewrite.MustCompile(append(hostTemplates(host, 200), hidden), nil).Lint(), "of rule 77 matches first")
	}
}

func TestListOfManyShapesOfHostIsToldApartByItsQueries(t *testing.T) {
	var rules []rewrite.Rule
	for i := range 100 {
		from := fmt.Sprintf("%s{a}.example/?id=%d", strings.Repeat("x.", i), i)
		rules = append(rules, rewrite.Rule{Action: rewrite.Last(rewrite.RewriteURL(from, "/{a}"))})
	}
	assert.NoError(t, rewrite.Validate(rules, nil))
}

func TestWorkForHostsWithParameters(t *testing.T) {
	cost.NewCounter(t).Linear("Compile and Lint", 200, func(n int) func() {
		rules := hostTemplates("{a}.brand%d.example", n)
		return func() { rewrite.MustCompile(rules, nil).Lint() }
	})
}
