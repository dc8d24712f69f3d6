// How far rules fuse: what chains fold into, and what becomes of lists that look as if they would
// grow without bound. testdata/programs.golden shows the fusion, case by case. To renew it:
// go test ./rewrite -run TestGoldenPrograms -update

package rewrite_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/golden"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// chainLength is the length of the chains that are to cost no more than one
// action does.
const chainLength = 64

// instructions returns the instructions for paths of the only hook of p, and
// its passes over the query.
func instructions(p *rewrite.Program) (code, passes []string) {
	other := false // for the path "*"
	for line := range strings.Lines(p.String()) {
		switch {
		case strings.HasPrefix(line, "  query "):
			passes = append(passes, line)
		case strings.HasPrefix(line, "*"):
			other = true
		case !other && (strings.HasPrefix(line, ">") || len(code) > 0):
			code = append(code, line[len(">  0  "):])
		}
	}
	return code, passes
}

// count returns how many instructions are of one kind.
func count(code []string, op string) (n int) {
	for _, in := range code {
		if strings.HasPrefix(in, op+" ") {
			n++
		}
	}
	return n
}

// Set, add and strip are one join where no strip reaches beyond the constant.
func TestSetAddStripIsOneInstruction(t *testing.T) {
	r := testseed.Rand(t, 1, 1)
	for i := range 100 {
		var list []rewrite.Action
		segments := 0 // of the constant
		for len(list) < chainLength {
			switch prefix := strings.Repeat("/s"+strconv.Itoa(len(list)), 1+r.IntN(3)); r.IntN(10) {
			case 0:
				list = append(list, rewrite.SetPath(prefix))
				segments = strings.Count(prefix, "/")
			case 1, 2, 3, 4:
				list = append(list, rewrite.AddPathPrefix(prefix))
				segments += strings.Count(prefix, "/")
			default:
				if segments > 0 {
					n := 1 + r.IntN(segments)
					list = append(list, rewrite.StripPathSegments(n))
					segments -= n
				}
			}
		}
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			p := program(list...)
			if code, _ := instructions(p); len(code) != 1 || !strings.HasPrefix(code[0], "end") {
				t.Errorf("%v\nbecomes\n%v", list, p)
			}
			judge(t, p, rewrite.AfterLocation, usual)
			judge(t, p, rewrite.AfterLocation, withPath("/"))
		})
	}
}

// Behind a constant that decides, a trim costs nothing; else one comparison.
func TestTrimInAChainIsOneComparison(t *testing.T) {
	var trims, turns, nested []rewrite.Action
	for i := range chainLength {
		n := strconv.Itoa(i)
		trims = append(trims, rewrite.TrimPathPrefix("/p"+n))
		turns = append(turns, rewrite.TrimPathPrefix("/p"+n), rewrite.AddPathPrefix("/q"+n))
		nested = append(nested, rewrite.AddPathPrefix("/q"), rewrite.TrimPathPrefix("/q/p"+n))
	}
	for name, c := range map[string]struct {
		list        []rewrite.Action
		comparisons int
	}{
		"one after the other":               {trims[:7], 7}, // more of them form a table
		"each behind an addition":           {turns, 1},
		"of what was added and what it met": {nested, chainLength},
	} {
		t.Run(name, func(t *testing.T) {
			p := program(c.list...)
			if code, _ := instructions(p); count(code, "trim") != c.comparisons {
				t.Errorf("want %d comparisons\n%v", c.comparisons, p)
			}
			for _, path := range []string{"/", "/p0", "/p0/p1/p2", "/p63/p0", "/%700/x", "/p1x"} {
				judge(t, p, rewrite.AfterLocation, withPath(path))
			}
		})
	}
}

// Whatever the query actions are, the pairs are read once.
func TestQueryChainIsOnePass(t *testing.T) {
	r := testseed.Rand(t, 2, 2)
	for i := range 50 {
		var list []rewrite.Action
		for len(list) < chainLength {
			if a := rewritetest.Action(r); a.Op() >= rewrite.OpAddQuery && a.Op() <= rewrite.OpDropQuery {
				list = append(list, a)
			}
		}
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			p := program(list...)
			if _, passes := instructions(p); len(passes) != 1 {
				t.Errorf("%d passes\n%v", len(passes), p)
			}
			for range 20 {
				judge(t, p, rewrite.AfterLocation, rewritetest.CleanURL(r))
			}
		})
	}
}

// A chain of path actions that is too short for a table writes the path once, whatever the actions are.
func TestPathChainIsOneCopy(t *testing.T) {
	r := testseed.Rand(t, 3, 3)
	prefixes := []string{"/a", "/b", "/a/b", "/a/a"}
	prefix := func() string { return prefixes[r.IntN(len(prefixes))] }
	for i := range 200 {
		var list []rewrite.Action
		for range 1 + r.IntN(7) {
			list = append(list, []rewrite.Action{
				rewrite.AddPathPrefix(prefix()),
				rewrite.TrimPathPrefix(prefix(), prefix()),
				rewrite.StripPathSegments(1 + r.IntN(2)),
				rewrite.ReplacePathPrefix(prefix(), prefix()),
				rewrite.TrimPathText(prefix()),
				rewrite.ReplacePathText(prefix(), prefix()),
			}[r.IntN(6)])
		}
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			p := program(list...)
			for _, path := range []string{"/", "/a", "/ab", "/a/b", "/a/a/b", "/b/a/ab/a/", "/%61/b%2Fa"} {
				in := withPath(path)
				judge(t, p, rewrite.AfterLocation, in)
				if n := testing.AllocsPerRun(10, func() { u := in; p.Apply(rewrite.AfterLocation, &u, nil) }); n > 1 {
					t.Errorf("%v of %s: %v allocations", list, path, n)
				}
			}
		})
	}
}

// numberedTexts returns n texts, prefix and a number.
func numberedTexts(n int, prefix string) []string {
	list := make([]string, n)
	for i := range list {
		list[i] = prefix + strconv.Itoa(i)
	}
	return list
}

// Long lists grow by about one instruction for each prefix.
func TestLongListsStaySmall(t *testing.T) {
	for name, c := range map[string]struct {
		list []rewrite.Action
		most int // instructions
		urls []rewrite.URL
	}{
		"64 trims": {
			numbered(64, func(i string) rewrite.Action { return rewrite.TrimPathPrefix("/a"+i, "/b"+i) }),
			2*64 + 2,
			[]rewrite.URL{withPath("/a0/b1/a2/a2"), withPath("/b63"), withPath("/a0"), withPath("/a64")},
		},
		"64 text trims": {
			numbered(64, func(i string) rewrite.Action { return rewrite.TrimPathText("/t" + i) }),
			2*64 + 3,
			[]rewrite.URL{withPath("/t0t1t2/t3/t4"), withPath("/t6"), withPath("/t10x"), withPath("/t1.")},
		},
		"64 replacements": {
			numbered(64, func(i string) rewrite.Action { return rewrite.ReplacePathPrefix("/a"+i, "/b"+i) }),
			3*64 + 1,
			[]rewrite.URL{withPath("/a0/x"), withPath("/a63"), withPath("/a5x"), withPath("/x")},
		},
		"64 replacements that follow each other": {
			numbered(64, func(i string) rewrite.Action { return rewrite.ReplacePathPrefix("/a"+i, "/a"+i+"/a") }),
			3*64 + 1,
			[]rewrite.URL{withPath("/a0/x"), withPath("/a63"), withPath("/a/a")},
		},
		"64 strips that may be too many": {
			numbered(64, func(string) rewrite.Action { return rewrite.StripPathSegments(2) }),
			64 + 2,
			[]rewrite.URL{withPath("/a/b/c"), withPath(strings.Repeat("/a", 128)), withPath(strings.Repeat("/a", 127))},
		},
		"200 rules": {
			append(numbered(100, func(i string) rewrite.Action { return rewrite.TrimPathPrefix("/a" + i) }),
				numbered(100, func(i string) rewrite.Action { return rewrite.SetQuery("q"+i, i) })...),
			100 + 2,
			[]rewrite.URL{withPath("/a0/a99/x"), withQuery("q0=x&q100=y&q99")},
		},
		"1,000 prefixes": {
			actions(rewrite.TrimPathPrefix(numberedTexts(1000, "/p")...)),
			1000 + 2,
			[]rewrite.URL{withPath("/p0/x"), withPath("/p999"), withPath("/p1000")},
		},
		"10,000 names": {
			actions(rewrite.DeleteQuery(numberedTexts(10_000, "n")...)),
			0,
			[]rewrite.URL{withQuery("n0=1&n10000=2&%6e9999"), withQuery("a=1&n=2")},
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := compileWithinBudget(t, rulesOf(c.list...))
			code, passes := instructions(p)
			if len(code) > c.most || len(passes) > 1 {
				t.Errorf("%d instructions and %d passes, want at most %d and 1", len(code), len(passes), c.most)
			}
			for _, u := range c.urls {
				judge(t, p, rewrite.AfterLocation, u)
			}
		})
	}
}

// compileWithinBudget fails if compiling allocates as unbounded fusion would.
func compileWithinBudget(t *testing.T, rules []rewrite.Rule) *rewrite.Program {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	p := rewrite.MustCompile(rules, anyHost)
	runtime.ReadMemStats(&after)
	if n := int64(after.TotalAlloc - before.TotalAlloc); n > compileBudget.Bytes {
		t.Errorf("compiling allocated %d bytes, want at most %d", n, compileBudget.Bytes)
	}
	return p
}

func tooComplexLists() map[string][]rewrite.Action {
	return map[string][]rewrite.Action{
		"every strip reaches behind every addition": tangled(),
		"long constants": numbered(200, func(i string) rewrite.Action {
			return rewrite.AddPathPrefix("/" + strings.Repeat(i, 20_000))
		}),
	}
}

// Lists whose rules really depend on each other in too many ways are refused
// at once, with an error of the rule at which it is too much, that says what to
// do.
func TestTooComplexIsRefused(t *testing.T) {
	for name, list := range tooComplexLists() {
		t.Run(name, func(t *testing.T) {
			rules := append(rulesOf(list...), rewrite.Rule{Hook: rewrite.Forward, Action: rewrite.SetPath("/x")})
			for i := range rules {
				rules[i].Origin = rewrite.Origin{Key: "file.yaml", Index: i}
			}
			_, err := rewrite.Compile(rules, nil)
			var errs rewrite.RuleErrors
			if !errors.As(err, &errs) || len(errs) != 1 {
				t.Fatalf("got %v, want one RuleError", err)
			}
			if e := errs[0]; e.Index >= len(list) || e.Origin.Index != e.Index || e.Op != list[e.Index].Inner().Op() || !tooComplex(e) || !strings.Contains(e.Error(), "write ") {
				t.Errorf("got %#v: %v", e, e)
			}
		})
	}
}

// Where that happens at two hooks, the faults come in the order of the rules.
func TestTooComplexAtTwoHooks(t *testing.T) {
	late, early := rulesOf(tangled()...), rulesOf(tangled()...)
	for i := range late {
		late[i].Hook, early[i].Hook = rewrite.Forward, rewrite.BeforeLocation
	}
	_, err := rewrite.Compile(append(late, early...), nil)
	var errs rewrite.RuleErrors
	if !errors.As(err, &errs) || len(errs) != 2 || errs[0].Index >= len(late) || errs[1].Index < len(late) {
		t.Errorf("got %v", err)
	}
}

// tangled returns strips that each reach behind all of the additions before it.
func tangled() (list []rewrite.Action) {
	for range 200 {
		list = append(list, rewrite.Last(rewrite.StripPathSegments(300)), rewrite.AddPathPrefix("/"+strings.Repeat("a", 2000)))
	}
	return list
}

func tooComplex(err error) bool {
	return strings.Contains(err.Error(), "the actions of this hook are too many or too long")
}

// Random lists of 200 rules at one hook compile, and do what the rules do one
// by one. SetPath is left out: all before it would be dead. So is Last, which
// would leave most of the list unused.
func TestRandomLists(t *testing.T) {
	r := testseed.Rand(t, 4, 4)
	for i := range 20 {
		var rules []rewrite.Rule
		for len(rules) < 200 {
			if a := rewritetest.Action(r).Inner(); a.Op() != rewrite.OpSetPath {
				rules = append(rules, rewrite.Rule{Action: a})
			}
		}
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			p := compileWithinBudget(t, rules)
			for range 20 {
				judge(t, p, rewrite.AfterLocation, rewritetest.CleanURL(r))
			}
		})
	}
}

// A goldenCase is a program.
type goldenCase struct {
	name  string // unique; says what the dump shows
	rules []rewrite.Rule
	times int // how often the rules are repeated; 0: once
	opts  *rewrite.Options
}

var goldenCases = []goldenCase{
	// Single actions: path.
	{name: "set", rules: rulesOf(rewrite.SetPath("/status"))},
	{name: "add", rules: rulesOf(rewrite.AddPathPrefix("v2/"))},
	{name: "trim: one comparison", rules: rulesOf(rewrite.TrimPathPrefix("/api"))},
	{name: "trim, a list: one comparison each, the first that matches", rules: rulesOf(rewrite.TrimPathPrefix("/api/v2", "/api", "/"))},
	{name: "strip: slashes are counted", rules: rulesOf(rewrite.StripPathSegments(2))},
	{name: "replace: the new prefix is constant behind the comparison", rules: rulesOf(rewrite.ReplacePathPrefix("/api", "/v2/"))},
	{name: "replace /: every path matches, so it is an addition", rules: rulesOf(rewrite.ReplacePathPrefix("/", "/v2"))},
	{name: "trim text: the rest may begin within a segment", rules: rulesOf(rewrite.TrimPathText("/api"))},
	{name: "replace text: a joint with a whole segment needs no check", rules: rulesOf(rewrite.ReplacePathText("/api", "/v2"))},
	{name: "prefixes are compared in canonical form", rules: rulesOf(rewrite.TrimPathPrefix("/%61/b%2fc d"))},

	// Single actions: host, scheme, query.
	{name: "constant host and scheme: no instruction", rules: rulesOf(rewrite.SetHost("Backend.Internal:8080"), rewrite.SetScheme("https"))},
	{name: "the halves of a host: a constant", rules: rulesOf(rewrite.SetHostname("backend.internal"), rewrite.SetPort("8080"))},
	{name: "the halves of a host, port of a scheme", rules: rulesOf(rewrite.SetHostname("backend.internal"), rewrite.SetPort("443"))},
	{name: "the halves of a host, port first", rules: rulesOf(rewrite.SetPort("8080"), rewrite.SetHostname("[::1]"))},
	{name: "a host without its port", rules: rulesOf(rewrite.SetHost("[::1]:81"), rewrite.SetPort(""))},
	{name: "host suffix", rules: rulesOf(rewrite.ReplaceHostSuffix(".example.com", "internal"))},
	{name: "add pair", rules: rulesOf(rewrite.AddQuery("a b", "c&d"))},
	{name: "set pair: delete, then add", rules: rulesOf(rewrite.SetQuery("debug", "1"))},
	{name: "delete pairs", rules: rulesOf(rewrite.DeleteQuery("user", "token"))},
	{name: "rename pairs", rules: rulesOf(rewrite.RenameQuery("user", "uid"))},
	{name: "keep pairs", rules: rulesOf(rewrite.KeepQuery("user", "page"))},
	{name: "drop the query", rules: rulesOf(rewrite.DropQuery())},

	// Chains of path actions.
	{name: "five actions: one comparison, one join, one pass over the query", rules: rulesOf(fiveActions...)},
	{name: "64 set, add and strip: one constant", times: 16,
		rules: rulesOf(rewrite.SetPath("/a/b"), rewrite.AddPathPrefix("/c"), rewrite.StripPathSegments(2), rewrite.AddPathPrefix("/d"))},
	{name: "64 add and strip that cancel each other: nothing", times: 32,
		rules: rulesOf(rewrite.AddPathPrefix("/a/b"), rewrite.StripPathSegments(2))},
	{name: "add and strip: one join", times: 3,
		rules: rulesOf(rewrite.AddPathPrefix("/a/b"), rewrite.StripPathSegments(1))},
	{name: "a strip beyond the constant counts only what is left to strip",
		rules: rulesOf(rewrite.AddPathPrefix("/a"), rewrite.StripPathSegments(3))},
	{name: "a strip of the rest whose first segment begins in the constant",
		rules: rulesOf(rewrite.ReplacePathText("/to-", "/be-"), rewrite.StripPathSegments(2))},
	{name: "a trim of the constant: no comparison", rules: rulesOf(rewrite.AddPathPrefix("/a/b"), rewrite.TrimPathPrefix("/a"))},
	{name: "a trim that the constant rules out: no comparison", rules: rulesOf(rewrite.AddPathPrefix("/a"), rewrite.TrimPathPrefix("/b"))},
	{name: "a trim beyond the constant compares what is left of the prefix",
		rules: rulesOf(rewrite.AddPathPrefix("/a"), rewrite.TrimPathPrefix("/a/b/c"))},
	{name: "a trim after a trim: one comparison more", rules: rulesOf(rewrite.TrimPathPrefix("/a"), rewrite.TrimPathPrefix("/b"))},
	{name: "the outcomes of a trim go on together where they are the same",
		rules: rulesOf(rewrite.TrimPathPrefix("/a"), rewrite.AddPathPrefix("/b"), rewrite.TrimPathPrefix("/b"), rewrite.StripPathSegments(1))},
	{name: "64 times trim and add of the same prefix: one comparison", times: 32,
		rules: rulesOf(rewrite.TrimPathPrefix("/a"), rewrite.AddPathPrefix("/a"))},
	{name: "dead code: a later SetPath overwrites the path",
		rules: rulesOf(rewrite.TrimPathPrefix("/a"), rewrite.ReplacePathText("/b", "/c"), rewrite.SetPath("/d"), rewrite.StripPathSegments(1))},
	{name: "dead code: a later SetHost overwrites the host",
		rules: rulesOf(rewrite.SetHost("a.example"), rewrite.SetPort("81"), rewrite.SetHost("b.example"), rewrite.SetPort("82"))},
	{name: "not dead: a suffix may make the host too long, which refuses",
		rules: rulesOf(rewrite.ReplaceHostSuffix("a.example", "b.example"), rewrite.SetHost("c.example"))},

	// Host from path.
	{name: "host from path", rules: rulesOf(rewrite.HostFromPathPrefix()), opts: anyHost},
	{name: "host from a constant path: decided when compiled",
		rules: rulesOf(rewrite.AddPathPrefix("/a.example"), rewrite.HostFromPathPrefix()), opts: anyHost},
	{name: "host from a constant path, not allowed: refused",
		rules: rulesOf(rewrite.AddPathPrefix("/a.example"), rewrite.HostFromPathPrefix()), opts: &rewrite.Options{AllowedHosts: []string{"b.example"}}},
	{name: "host from half a constant", rules: rulesOf(rewrite.ReplacePathText("/to-", "/be-"), rewrite.HostFromPathPrefix()), opts: anyHost},

	// Regular expressions.
	{name: "a regular expression that is a trim", rules: rulesOf(rewrite.RewritePath("^/api(/|$)(.*)", "/$2"))},
	{name: "a regular expression that is a trim without letter case", rules: rulesOf(rewrite.ReplacePathRegex("(?i)^/API(/.*)?$", "$1"))},
	{name: "a regular expression that is a trim of text", rules: rulesOf(rewrite.RewritePath("^/api(.*)$", "/$1"))},
	{name: "a barrier: a regular expression for package regexp", rules: rulesOf(rewrite.RewritePath("^/([^/]+)/v1/(.*)$", "/$2/$1"))},
	{name: "a barrier: chains before and behind it are fused, and so is what it is matched on",
		rules: rulesOf(rewrite.TrimPathPrefix("/api"), rewrite.AddPathPrefix("/x"), rewrite.ReplacePathRegex("[0-9]+", "n"),
			rewrite.AddPathPrefix("/y"), rewrite.AddPathPrefix("/z"), rewrite.TrimPathPrefix("/z/y/x"))},

	// Chains of query actions: one pass, whatever they are.
	{name: "rename there and back: the spelling is the new one", rules: rulesOf(rewrite.RenameQuery("a", "b"), rewrite.RenameQuery("b", "a"))},
	{name: "rename in a circle", rules: rulesOf(rewrite.RenameQuery("a", "tmp"), rewrite.RenameQuery("b", "a"), rewrite.RenameQuery("tmp", "b"))},
	{name: "keep after rename", rules: rulesOf(rewrite.RenameQuery("a", "b"), rewrite.KeepQuery("b"))},
	{name: "delete after rename", rules: rulesOf(rewrite.RenameQuery("a", "b"), rewrite.DeleteQuery("b"))},
	{name: "delete after add: nothing is added", rules: rulesOf(rewrite.AddQuery("a", "1"), rewrite.DeleteQuery("a"))},
	{name: "rename after add", rules: rulesOf(rewrite.AddQuery("a", "1"), rewrite.RenameQuery("a", "b"))},
	{name: "64 query actions: one pass", times: 32, rules: rulesOf(rewrite.RenameQuery("a", "b"), rewrite.SetQuery("c", "1"))},
	{name: "add after drop: a constant", rules: rulesOf(rewrite.DropQuery(), rewrite.AddQuery("a", "1"))},
	{name: "a template with a query part: a pass before, a pass behind",
		rules: rulesOf(rewrite.DeleteQuery("a"), rewrite.RewritePath("^/item/([0-9]+)$", "/item?id=$1"), rewrite.RenameQuery("id", "item"))},

	// Hooks and order.
	{name: "each hook is a program of its own", rules: []rewrite.Rule{
		{Hook: rewrite.Forward, Action: rewrite.SetHost("a.internal")},
		{Hook: rewrite.BeforeLocation, Action: rewrite.TrimPathPrefix("/a")},
		{Action: rewrite.DropQuery()},
		{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/b")},
	}},
	{name: "lower order first, ties as in the list", rules: []rewrite.Rule{
		{Order: 1, Action: rewrite.AddPathPrefix("/a")},
		{Action: rewrite.AddPathPrefix("/b")},
		{Order: -1, Action: rewrite.AddPathPrefix("/c")},
		{Action: rewrite.AddPathPrefix("/d")},
	}},
	{name: "no rules: nothing"},
}

var anyHost = &rewrite.Options{AllowAnyHost: true}

// text returns the case as it stands in the golden file, without its name.
func (c *goldenCase) text(p *rewrite.Program) string {
	var b strings.Builder
	if c.opts != nil {
		fmt.Fprintf(&b, "AllowAnyHost %t, AllowedHosts %q\n", c.opts.AllowAnyHost, c.opts.AllowedHosts)
	}
	if c.times > 0 {
		fmt.Fprintf(&b, "%d times\n", c.times)
	}
	for _, r := range c.rules {
		if r.Hook != rewrite.AfterLocation {
			fmt.Fprintf(&b, "%v ", r.Hook)
		}
		if r.Order != 0 {
			fmt.Fprintf(&b, "order %d ", r.Order)
		}
		fmt.Fprintln(&b, r.Action)
	}
	for line := range strings.Lines(p.String()) {
		b.WriteString("\t" + line)
	}
	return b.String()
}

func TestGoldenPrograms(t *testing.T) {
	path := filepath.Join("testdata", "programs.golden")
	file, err := os.ReadFile(path)
	if err != nil && !golden.Updating() {
		t.Error(err)
	}
	want := map[string]string{}
	for _, section := range strings.Split(string(file), "\n# ")[1:] {
		name, text, _ := strings.Cut(section, "\n")
		want[name] = text
	}
	const head = "What rules compile to, as Program.String returns it. Written by TestGoldenPrograms.\n" +
		"> marks where a hook begins, * where it does for the path \"*\"; an end joins its constant and what is left of the path.\n"
	got := head
	for i := range goldenCases {
		c := &goldenCases[i]
		text := c.text(rewrite.MustCompile(slices.Repeat(c.rules, max(c.times, 1)), c.opts))
		got += "\n# " + c.name + "\n" + text
		t.Run(c.name, func(t *testing.T) {
			if text != want[c.name] && !golden.Updating() {
				t.Errorf("got\n%s\nwant\n%s", text, want[c.name])
			}
		})
	}
	golden.File(t, path, got)
}
