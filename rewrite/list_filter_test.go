// The filter that chooses among the expressions of a long list: its results, its limits and its costs.

package rewrite_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
)

// randomExpression returns an expression with at least one group. Its escapes match in either
// case as they are written, so that package regexp can run the same text.
func randomExpression(r *rand.Rand) string {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	expr := pick("^/", "^/", "^/", "(?i)^/", "(?i)^/", "(?i)^/", "^/?", "/", "^/b$|^/", "", "(?:^|/)")
	for range 1 + r.IntN(3) {
		expr += pick("a", "a", "B", "k", "s", "/", `%[Ee]2%84%[Aa]{2}`, "x", "y", "z", "%2[Ff]", "%3[Bb]", "(?:a|ks)", "[ak]", "b?", "(?i:k)",
			"[^/]+/", ".", ".*", `\d`, "(?:a|b|k|s|i|1|/){2}", "(?:a/)*")
	}
	return expr + pick(`(/?)$`, `(/?)$`, `/(.*)`, `/(.*?)$`, `/(.+)$`, `(/.*)?$`, `([a-z]+)$`, `(\d*)`, `(.*)`)
}

// randomPath returns a path in any spelling. Only one that was not cleaned has letters outside ASCII.
func randomPath(r *rand.Rand, clean bool) string {
	pieces := []string{"a", "a", "A", "b", "B", "k", "K", "s", "S", "i", "/", "/", "1", "%61", "%4B", "%2F", "%2f", "%3b", "%E2%84%AA"}
	if !clean {
		pieces = append(pieces, "\u212A", "\u017F", "\u0130", "é", "É")
	}
	path := "/"
	for range r.IntN(5) {
		path += pieces[r.IntN(len(pieces))]
	}
	return path
}

func TestHeavyListsOfExpressionsAgainstRegexp(t *testing.T) {
	r, matched, missed := testseed.Rand(t, 67, 1), 0, 0
	normal := func(path string) string { return string(escape.AppendNormal(nil, path, false)) }
	for run := range optin.Sample(t, 300) {
		clean := run%2 == 0
		var list []rewrite.Action
		var loop []*regexp.Regexp
		for i := range 8 + r.IntN(40) + run%10/8*200 {
			expr := randomExpression(r)
			if !clean {
				expr += "~*" // prefixes and fixed addresses are compared as ASCII, which is all that a clean path has
			}
			loop = append(loop, regexp.MustCompile(expr))
			list = append(list, rewrite.Last(rewrite.RewritePath(expr, fmt.Sprint("/rule", i, "/$1"))))
		}
		p := program(list...)
		if text := p.String(); strings.Count(text, "list of") != 1 {
			t.Fatalf("the rules are not one list:\n%s", text)
		}
		for range 200 {
			in := randomPath(r, clean)
			want := normal(in)
			if i := slices.IndexFunc(loop, func(re *regexp.Regexp) bool { return re.MatchString(want) }); i >= 0 {
				want = fmt.Sprint("/rule", i, "/", loop[i].FindStringSubmatch(want)[1])
				matched++
			} else {
				missed++
			}
			got := withPath(in)
			_, err := p.Apply(rewrite.AfterLocation, &got, nil)
			if errors.Is(err, rewrite.ErrPath) && strings.Contains(in, "%") { // TestEscapesStayWhole judges these
				continue
			}
			if err != nil || normal(got.Path) != want {
				t.Fatalf("%s became %s, want %s\n%v", in, got.Path, want, list)
			}
		}
	}
	if min(matched, missed) < optin.Sample(t, 10_000) {
		t.Errorf("%d paths matched, and %d did not", matched, missed)
	}
}

// The rules of a leading list have shortcuts. They must give what the rules give one by one.
func TestHeavyShortcutOfAList(t *testing.T) {
	r := testseed.Rand(t, 67, 2)
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	breaker := rewrite.Last(rewrite.ReplaceHostSuffix("no.such", "x"))
	for range optin.Sample(t, 300) {
		var list, unlisted []rewrite.Action
		for range 8 {
			expr := pick("^/", "(?i)^/", "/") + pick("a", "b", "a/", "k") + pick(`/(.+)$`, `([a-z.]+)`, `(/?)\b`, `(.)`)
			action := rewrite.RewritePath(expr, pick("/new/$1", "/new/$1", "/$1", "$1", "/.$1", "/new?v=$1", "/new?"))
			if r.IntN(3) == 0 {
				action = rewrite.ReplacePathRegex(expr, pick("/new/$1", "$1", ""))
			}
			list, unlisted = append(list, rewrite.Last(action)), append(unlisted, rewrite.Last(action), breaker)
		}
		after := [][]rewrite.Action{nil, {rewrite.AddPathPrefix("/z")}, {rewrite.DropQuery()}}[r.IntN(3)]
		before := [][]rewrite.Action{
			nil, {rewrite.TrimPathPrefix("/a")}, {rewrite.TrimPathText("/k")}, {rewrite.AddPathPrefix("/a")},
			{rewrite.StripPathSegments(1), rewrite.Last(rewrite.RewritePath("^/a/x$", "/fixed"))},
		}[r.IntN(5)]
		p, plain := program(slices.Concat(before, list, after)...), program(slices.Concat(before, unlisted, after)...)
		for range 40 {
			in := rewrite.URL{Path: randomPath(r, true) + pick("", "", "/a/x", "..", "/k.", "k../a/x", strings.Repeat("/a1", 100)), RawQuery: pick("", "q=1")}
			judge(t, p, rewrite.AfterLocation, in)
			got, err := applyHooks(p, in)
			want, wantErr := applyHooks(plain, in)
			location := func(k knownRewrite) string { text, _ := k.inverse().Location(k.upstream.Path + "/x"); return text }
			if err != wantErr || describe(got.result) != describe(want.result) || err == nil && location(got) != location(want) {
				t.Fatalf("%v on %v:\n got %+v, %v\nwant %+v, %v", list, in, got, err, want, wantErr)
			}
		}
	}
}

// formatted returns the action that has the number of the rule in place of N.
func formatted(expr, template string) func(i string) rewrite.Action {
	return func(i string) rewrite.Action {
		return rewrite.RewritePath(strings.ReplaceAll(expr, "N", i), strings.ReplaceAll(template, "N", i))
	}
}

func TestWhichExpressionsCount(t *testing.T) {
	testsize.SkipRace(t)
	item, anywhere, vague := formatted(`^/item-N/(\d+)$`, "/$1"), formatted(`/N\.php$`, "/x"), formatted(`^/item-1/(\d+)-N$`, "/$1")
	fixed := []func(string) rewrite.Action{
		formatted(`^/page-N$`, "/x"), formatted(`^/page-N/?$`, "/x"), formatted(`(?i)^/page-N/?$`, "/x"),
		func(i string) rewrite.Action { return rewrite.RewritePathTemplate("/page-"+i, "/x") },
	}
	var apart []rewrite.Action // no two of them stand together
	for _, kind := range fixed {
		for _, action := range lastList(100, kind) {
			apart = append(apart, action, rewrite.Last(rewrite.ReplaceHostSuffix("no.such", "x")))
		}
		apart = append(apart, numbered(100, kind)...)
	}
	const tooMany = "regular expressions at this hook that one request may be compared with"
	for name, c := range map[string]struct {
		list  []rewrite.Action
		most  int
		fault string
	}{
		"different beginnings":     {lastList(500, item), 0, ""},
		"in any case":              {lastList(500, formatted(`(?i)^/shop-N/([a-z]+)\.aspx$`, "/$1")), 0, ""},
		"alternatives":             {lastList(500, formatted(`^/(en|de)/N/(\d+)$`, "/$2")), 0, ""},
		"escapes":                  {lastList(500, formatted(`^/caf%C3%a9-N/(\d+)$`, "/$1")), 0, ""},
		"prefixes in any case":     {lastList(9000, formatted(`(?i)^/old-N/(.*?)$`, "/new/$1")), 0, ""},
		"lazy prefixes, not Last":  {numbered(80, formatted(`^/old-N/(.*?)$`, "/$1")), 0, ""},
		"fixed addresses apart":    {slices.Concat(apart, numbered(64, item)), 0, ""},
		"fixed, copying the query": {numbered(65, formatted(`^/page-N$`, "/x?a=1")), 0, tooMany},
		"64 beside one":            {slices.Concat(lastList(500, item), lastList(64, anywhere)), 0, ""},
		"one beginning":            {lastList(65, vague), 0, ""},
		"a dot for any character":  {lastList(65, formatted(`^/index.php/page-N$`, "/x")), 0, ""},
		"versions":                 {lastList(100, formatted(`^/v\d/N/(\d+)$`, "/$1")), 0, ""},
		"years":                    {lastList(100, formatted(`^/(2019|2020|2021|2022|2023|2024)/N/(\d+)$`, "/$2")), 0, ""},
		"not Last":                 {numbered(65, item), 0, "or raise Options.MaxRegexps"},
		"a higher limit":           {numbered(300, anywhere), 300, ""},
		"above a higher limit":     {numbered(301, anywhere), 300, "more than 300 " + tooMany},
		"a list and a lower limit": {append(numbered(1, item), lastList(300, anywhere)...), 1, ""},
		"above a lower limit":      {numbered(2, item), 1, "more than 1 " + tooMany},
		"too many instructions":    {lastList(1, formatted(`^/([a-z]+/){1,1000}$`, "/")), 0, "or raise Options.Regexp.Instructions"},
	} {
		opts := &rewrite.Options{MaxRegexps: c.most}
		_, err := rewrite.Compile(rulesOf(c.list...), opts)
		if (err == nil) != (c.fault == "") || err != nil && !strings.Contains(err.Error(), c.fault) {
			t.Errorf("%s: got %.300v, want %q", name, err, c.fault)
		}
		if validated := rewrite.Validate(rulesOf(c.list...), opts); fmt.Sprint(validated) != fmt.Sprint(err) {
			t.Errorf("%s: Validate returns %.300v, but Compile %.300v", name, validated, err)
		}
	}
}

// Expressions must not take the last index from prefixes, which need it to compile at all.
func TestExpressionsLeaveRoomForOtherLists(t *testing.T) {
	end := rewrite.Last(rewrite.ReplaceHostSuffix("no.such", "x"))
	short := append(lastList(8, listKinds["prefix"]), end)
	list := slices.Concat(lastList(8, listKinds["word"]), actions(end), slices.Repeat(short, 127), lastList(9000, listKinds["text"]))
	if err := rewrite.Validate(rulesOf(list...), nil); err != nil {
		t.Error(err)
	}
}

// As prefixes, these expressions would give each later rule a copy of each of their long results.
func TestLazyExpressionsThatAreTooComplexAsPrefixes(t *testing.T) {
	list := slices.Concat(numbered(60, formatted(`^/old-N/(.*?)$`, "/N"+strings.Repeat("a", 1000)+"/$1")), numbered(200, listKinds["prefix"]))
	if got := rewritten(t, "/old-7/x", list...); got != "/7"+strings.Repeat("a", 1000)+"/x" {
		t.Errorf("got %.40s", got)
	}
}

func TestTooManyExpressionsAreRefusedEarly(t *testing.T) {
	testsize.SkipRace(t)
	opts := &rewrite.Options{Regexp: rewrite.RegexpLimits{Instructions: 100_000}}
	large := formatted(`^/N/`+strings.Repeat(`\d{1000}`, 50), "/")
	list := append(lastList(200, large), rewrite.Last(rewrite.RewritePath("(", "/")))
	_, err := rewrite.Compile(rulesOf(list...), opts)
	if err == nil || !strings.Contains(err.Error(), "or 33554432 bytes") || strings.Contains(err.Error(), "rule 200") {
		t.Errorf("got %.300v", err)
	}
}

// Openings are cut at 256 bytes, but longer texts have to be told apart too.
func TestExpressionsWithVeryLongBeginnings(t *testing.T) {
	long, opts := "/"+strings.Repeat("a", 300), &rewrite.Options{Regexp: rewrite.RegexpLimits{Instructions: 400}}
	list := slices.Concat(lastList(8, formatted("(?i)^"+long+"N/(.*)", "/prefixN/$1")), lastList(8, formatted("^"+long+`N(\w)$`, "/N$1")))
	p := rewrite.MustCompile(rulesOf(list...), opts)
	for in, want := range map[string]string{strings.ToUpper(long) + "3/x": "/prefix3/x", long + "5x": "/5x", long + "9/x": long + "9/x"} {
		if got := applied(t, p, withPath(in)); got.Path != want {
			t.Errorf("%s became %s, want %s", in, got.Path, want)
		}
	}
}

// Padding gains a client nothing: a long path is refused in every spelling that the expression
// could match, and goes on only if the miss is certain.
func TestBudgetOfCertainMiss(t *testing.T) {
	padding := strings.Repeat("a", 100_000)
	program := func(actions ...rewrite.Action) *rewrite.Program {
		return rewrite.MustCompile(rulesOf(actions...), &rewrite.Options{Regexp: rewrite.RegexpLimits{Budget: 5000}})
	}
	for _, c := range []struct {
		expr            string
		refused, missed []string
	}{
		{`^/t/([a-z0-9-]{1,63})/(.*)$`, []string{"/t/a/", "/%74/%61/"}, []string{"/t/", "/t/!/", "/T/a/", "/download/", "/T/", "/%54/", "/t%2F", "/t"}},
		{`(?i)^/kiosk/(\w+)`, []string{"/KIOSK/", "/%4bio%73k/", "/\u212Aio\u017Fk/"}, []string{"/kiosks/", "/%4Cio"}},
		{`(?i)^/\x{212A}/(\w+)`, []string{"/k/", "/%4B/"}, []string{"/x/"}},
		{`^/a%2Fb/(\w+)`, []string{"/a%2Fb/", "/%61%2fb/"}, []string{"/a/b/", "/A%2Fb/"}},
		{`^/a/(\w+)|^/b/`, []string{"/a/", "/b/"}, []string{"/c/"}},
		{`^/a/(\w+)|\.php`, []string{"/a/", "/c%2Ephp"}, []string{"/c/"}},
		{`^/(ar|bg|cs|de|es|fr|he|it|ja|ko|lt|nl|pl|ru|sv|tr|uk)/get/(\w+)$`, []string{"/uk/get/", "/%61r/get/"}, []string{"/verify/", "/uk/put/", "/uk/get/-"}},
		{`^/manual/([^/]+)/2.9/(\w+)`, []string{"/manual/x/2-9/", "/manual/é/2é9/"}, []string{"/manual/", "/manual/x/2.8/"}},
		{`(?i)^/about/?$`, nil, []string{"/about", "/about/"}},
	} {
		for _, action := range actions(rewrite.RewritePath(c.expr, "/x"), rewrite.ReplacePathRegex(c.expr, "/x")) {
			for _, p := range []*rewrite.Program{program(action), program(append(lastList(8, listKinds["word"]), rewrite.Last(action))...)} {
				for _, path := range slices.Concat(c.refused, c.missed) {
					in := withPath(path + padding)
					out := in
					_, err := p.Apply(rewrite.AfterLocation, &out, nil)
					if out != in || errors.Is(err, rewrite.ErrBudget) != slices.Contains(c.refused, path) {
						t.Errorf("%v on a padded %s: %.20s, %v", action, path, out.Path, err)
					}
				}
			}
		}
	}
}

func TestWorkOfFixedAddressesOnALongPath(t *testing.T) {
	in := withPath("/" + strings.Repeat("%61", 30_000))
	cost.NewCounter(t).Growth("fixed addresses", 10, 100, 2, func(n int) func() {
		return applying(in, slices.Concat(actions(rewrite.AddPathPrefix("/a")), numbered(n, formatted(`(?i)^/page-N/?$`, "/x")), actions(rewrite.LowerPath()))...)
	})
}

func TestAllocsOfTheFilter(t *testing.T) {
	for _, kind := range []string{"word", "any case", "prefix in any case", "behind a class", "behind a dot", "unanchored"} {
		list := lastList(100, listKinds[kind])
		for _, path := range []string{"/Other", "/OLD/100/a.html", "/" + strings.Repeat("A", 5000)} {
			wantAllocs(t, kind+", a miss without a Scratch", 0, runNil(list, withPath(path)))
		}
		wantAllocs(t, kind+", an escape", reuseCost(t, 1), runReuse(list, withPath("/%6Fld/99/a.html")))
	}
}

func TestExpressionsKeepLessMemoryThanPackageRegexp(t *testing.T) {
	n := testsize.Of(t, 2_000, 10_000)
	for _, kind := range []string{"word", "any case"} {
		list, before := lastList(n, listKinds[kind]), liveHeap()
		p := program(list...)
		ours := liveHeap() - before
		loop := make([]*regexp.Regexp, n)
		for i, action := range list {
			loop[i] = regexp.MustCompile(action.Inner().Args()[0])
		}
		theirs := liveHeap() - before - ours
		t.Logf("%s: %d bytes a rule, against %d", kind, ours/int64(n), theirs/int64(n))
		if ours > theirs {
			t.Errorf("%s: %d bytes, but package regexp keeps %d", kind, ours, theirs)
		}
		runtime.KeepAlive([]any{list, p, loop})
	}
}

func TestMemoryOfLargeExpressions(t *testing.T) {
	const n, instructions = 300, 140
	list, before := lastList(n, formatted(`^/i-N/([a-z0-9-]{1,63})$`, "/$1")), liveHeap()
	p := program(list...)
	if each := (liveHeap() - before) / n / instructions; each > 170 {
		t.Errorf("%d bytes for each instruction, but the documentation of Last says about 150", each)
	}
	runtime.KeepAlive([]any{list, p})
}
