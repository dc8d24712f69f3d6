package automata

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
)

// typical are expressions as people write them for paths.
var typical = []struct{ name, expr, text string }{
	{"classes", `^/api/v([0-9]+)/users/([^/]+)/(.*)`, "/api/v2/users/alice/orders/2024"},
	{"one-pass", `^/users/([0-9]+)/posts/([a-z0-9-]+)$`, "/users/12345/posts/hello-world"},
	{"short", `^/u/(\d+)$`, "/u/42"},
	{"alternatives", `^/(en|de|fr)/(docs|blog|shop)/(.*)$`, "/fr/shop/items/1234/reviews"},
	{"suffix", `^/(.*)\.(jpg|png|gif)$`, "/images/2024/summer/beach.png"},
	{"two-runs", `^/(.*)/edit/(.*)$`, "/wiki/pages/edit/front/section"},
	{"fold", `(?i)^/shop/([a-z]+)(/|$)(.*)`, "/Shop/Books/fiction/1234"},
	{"counted", `^/(\d{4})/(\d{2})/([^/]+)/?$`, "/2024/06/a-summer-story/"},
	{"optional", `^/app(/v(\d+))?(/.*)?$`, "/app/v3/settings/profile"},
	{"lazy", `^/(.+?)/(.*?)\.html$`, "/manual/chapter/section.html"},
	{"unanchored", `/v([0-9]+)/`, "/service/api/v12/items/1234"},
	{"unanchored-run", `([a-z]+)-(\d+)`, "/service/api/items/book-1234"},
	{"no-match", `(.*)\.php$`, "/images/2024/summer/beach.png"},
}

func mustCompile(t testing.TB, expr string) *Regexp {
	t.Helper()
	re, err := Compile(expr)
	if err != nil {
		t.Fatal(err)
	}
	return re
}

// unlimited returns re with a budget that covers every text.
func unlimited(re *Regexp) *Priced {
	return &Priced{Regexp: re, Budget: math.MaxInt, PerByte: 1, CoveredBytes: math.MaxInt}
}

// compare checks every method against package regexp.
func compare(t *testing.T, expr string, texts ...string) {
	t.Helper()
	reference, wantErr := regexp.Compile(expr)
	re, err := Compile(expr)
	if fmt.Sprint(err) != fmt.Sprint(wantErr) {
		t.Fatalf("%q: error %v, want %v", expr, err, wantErr)
	}
	if err != nil {
		return
	}
	for _, text := range texts {
		first := reference.FindStringSubmatchIndex(text)
		inBytes, _, _ := Match(unlimited(re), []byte(text))
		inString, _, _ := Match(unlimited(re), text)
		if want := first != nil; inString != want || inBytes != want {
			t.Fatalf("%q on %q: want a match: %v", expr, text, want)
		}
		for _, n := range []int{-1, 0, 1, 2} {
			want := append([]int{7}, slices.Concat(reference.FindAllStringSubmatchIndex(text, n)...)...)
			got := re.AppendStringMatches(slices.Repeat([]int{7}, 16)[:1], text, n)
			fromBytes, _ := appendMetered(re, []int{7}, []byte(text), n, &meter{coveredUpTo: math.MaxInt32})
			if !slices.Equal(got, want) || !slices.Equal(fromBytes, want) {
				t.Fatalf("%q on %q, %d matches: %v and %v, want %v", expr, text, n, got, fromBytes, want)
			}
		}
		if re.start == nil {
			continue
		}
		compareWithinLimits(t, re, text, slices.Concat(reference.FindAllStringSubmatchIndex(text, -1)...))
		// Few short texts get to the second attempt by themselves.
		s := search[string]{text: text, offsets: make([]int, re.Offsets())}
		if r := s.findRecording(re, 0); r == failed && first != nil || r == matched && !slices.Equal(s.offsets, first) {
			t.Fatalf("%q on %q, second attempt: result %d with %v, want %v", expr, text, r, s.offsets, first)
		}
	}
}

// compareWithinLimits checks that a search with any limit is either stopped or finds the wanted matches,
// and that enough work is never stopped.
func compareWithinLimits(t *testing.T, re *Regexp, text string, want []int) {
	t.Helper()
	for _, budget := range []int{1, 30, 60, 120, 250, 500, 2000, math.MaxInt} {
		e := &Priced{Regexp: re, Budget: budget}
		got, isPaid := (*Budget)(nil).AppendMatches(nil, e, &Query{Path: text, All: true})
		if isPaid && !slices.Equal(got, want) || !isPaid && budget == math.MaxInt {
			t.Fatalf("%q on %q with a budget of %d: %v, %v, want %v", re.expr, text, budget, got, isPaid, want)
		}
		found, _, isPaid := Match(e, text)
		if isPaid && found != (want != nil) || !isPaid && budget == math.MaxInt {
			t.Fatalf("%q on %q with a budget of %d: Match says %v, %v", re.expr, text, budget, found, isPaid)
		}
	}
}

func pick(r *rand.Rand, from ...string) string { return from[r.IntN(len(from))] }

func randomExpr(r *rand.Rand, depth int) string {
	var b strings.Builder
	for range r.IntN(4) + depth/2 {
		switch n := r.IntN(8); {
		case depth > 0 && n < 2:
			b.WriteString(pick(r, "(", "(", "(?:", "(?i:") + randomExpr(r, depth-1) + ")")
		case depth > 0 && n == 2:
			b.WriteString(pick(r, "(", "(?:") + randomExpr(r, depth-1) + "|" + randomExpr(r, depth-1) + ")")
		case n == 3:
			b.WriteString(pick(r, "^", "$", `\b`, `\B`, "(?m:^)", "(?m:$)", "é", `\x{FFFD}`, "(?s:.)", "[^é]", `[^\s\S]`, "(?i:ks)", "(?i:é)"))
		default:
			b.WriteString(pick(r, "a", "b", "ab", "/", "/a", "A", "k", ".", ".", "[^/]", "[a-z]", "[ab]"))
		}
		if r.IntN(2) == 0 {
			b.WriteString(pick(r, "*", "*", "+", "+", "?", "*?", "+?", "??", "{2}", "{0}", "{1,3}", "{2,}"))
		}
	}
	return b.String()
}

func randomTexts(r *rand.Rand) []string {
	texts := make([]string, 12)
	for i := range texts {
		for range i {
			if r.IntN(5) == 0 {
				texts[i] += pick(r, "\n", "é", "É", "\u212a", "\u017f", "\ufffd", "\U0001F600", "\xc3", "\xa9", "\xe2\x84", "S", "Ks")
			} else {
				texts[i] += pick(r, "a", "a", "b", "ab", "/", "A", "k")
			}
		}
	}
	return texts
}

func TestAgainstRegexp(t *testing.T) {
	r := testseed.Rand(t, 1, 2)
	for range 2000 {
		compare(t, pick(r, "", "^", "a", "/a")+randomExpr(r, 1+r.IntN(3)), randomTexts(r)...)
	}
	for n := range 10 { // literals around the size of a word, and more candidates than a first attempt may try
		literal := "aabcdefghi"[:n+1]
		for _, expr := range []string{literal + `(\d)`, "(" + literal + ")"} {
			compare(t, expr, literal, "a"+literal+"1", literal[:n]+"12345678", strings.Repeat(literal, 2*firstAttemptChoices)+"1")
		}
	}
}

func FuzzRegexp(f *testing.F) {
	for _, c := range typical {
		f.Add(c.expr, c.text)
	}
	f.Add(`(|a)*(é*)*\b`, "aaü\xff")
	f.Add(`(`, "")
	f.Fuzz(func(t *testing.T, expr, text string) {
		if len(expr) <= 100 && len(text) <= 300 {
			compare(t, expr, text)
		}
	})
}

func TestFallback(t *testing.T) {
	const ambiguous = `^(a*)(a*)ab|c`
	longest := maxStates/mustCompile(t, ambiguous).choicePoints - 1
	for _, c := range []struct {
		expr, text string
		want       result
	}{
		{ambiguous, strings.Repeat("a", longest-1) + "c", matched},
		{ambiguous, strings.Repeat("a", longest) + "c", gaveUp},
		{`^/(.*)\.png$`, strings.Repeat("/a", maxStates) + ".png", matched},
		{`^(a){400}`, strings.Repeat("a", 400), matched},
		{"^" + strings.Repeat("(?:ab){1000}", 17), "ab", gaveUp},
	} {
		s := search[string]{text: c.text}
		if got := s.find(mustCompile(t, c.expr), 0); got != c.want {
			t.Errorf("%q on %d bytes: result %d, want %d", c.expr, len(c.text), got, c.want)
		}
		compare(t, c.expr, c.text)
	}
}

func TestNoAllocation(t *testing.T) {
	if testsize.Race() {
		t.Skip("the race detector makes sync.Pool drop what it is given")
	}
	for _, c := range typical {
		re := mustCompile(t, c.expr)
		for _, text := range []string{c.text, "/shop/é\xff" + c.text, strings.Repeat("/.", 500)} {
			b, e := []byte(text), unlimited(re)
			counted := &Priced{Regexp: re, Budget: 1 << 18}
			if n := testing.AllocsPerRun(10, func() {
				var offsets [32]int
				re.AppendStringMatches(offsets[:0], text, -1)
				(*Budget)(nil).AppendMatches(offsets[:0], counted, &Query{Path: text, Room: b})
				Match(e, text)
				Match(counted, b)
			}); n != 0 {
				t.Errorf("%q on %q: %v allocations", c.expr, text, n)
			}
		}
	}
}

// A request's goroutine must not need more stack for a longer path.
func TestStackStaysSmall(t *testing.T) {
	nested := strings.Repeat("(", 40) + "a" + strings.Repeat(")", 40)
	for _, expr := range []string{`^/([a-z/])*$`, `^/(a|aa)*$`, `^/(a*?a)*$`, `/(a*a)*b`, `^/` + nested + `*$`} {
		for _, n := range []int{60, 300, 4000} {
			re, text := mustCompile(t, expr), "/"+strings.Repeat("a", n)
			var before, after runtime.MemStats
			var wg sync.WaitGroup
			runtime.ReadMemStats(&before)
			wg.Go(func() {
				Match(unlimited(re), text)
				re.AppendStringMatches(nil, text, 1)
				runtime.ReadMemStats(&after)
			})
			wg.Wait()
			if grown := int64(after.StackInuse-before.StackInuse) >> 10; grown > 256 {
				t.Errorf("%.30s on %d bytes: the stack grew by %d KiB", expr, n, grown)
			}
			compare(t, expr, text[:min(n, 300)])
		}
	}
}

func TestLinearWork(t *testing.T) {
	counter := cost.NewCounter(t)
	for i, expr := range []string{`^(a+)+b`, `a.*a.*a.*b`, `(a|aa)*b`, `a.*?a.*?b`, `aa*b`} {
		counter.Linear(fmt.Sprint(i), 300, func(n int) func() {
			re, text := mustCompile(t, expr), strings.Repeat("a", n)
			return func() { Match(unlimited(re), text) }
		})
	}
}

func BenchmarkFind(b *testing.B) {
	for _, c := range typical {
		reference, re, offsets := regexp.MustCompile(c.expr), mustCompile(b, c.expr), make([]int, 0, 16)
		cost.Ratio(b, c.name,
			cost.Repeat(func() { reference.FindStringSubmatchIndex(c.text) }),
			cost.Repeat(func() { re.AppendStringMatches(offsets, c.text, 1) }))
	}
}

func BenchmarkCompile(b *testing.B) {
	for _, c := range typical {
		cost.Ratio(b, c.name,
			cost.Repeat(func() { _, _ = regexp.Compile(c.expr) }),
			cost.Repeat(func() { _, _ = Compile(c.expr) }))
	}
}

func TestAGroupBehindVeryManyThatTakeNoInstructions(t *testing.T) {
	expr := "^/(?:" + strings.Repeat("()", 1<<15) + "){0}(a)?b"
	re, err := Compile(expr)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(re.AppendStringMatches(nil, "/ab", 1), regexp.MustCompile(expr).FindStringSubmatchIndex("/ab")) {
		t.Error("the offsets differ from those of package regexp")
	}
}
