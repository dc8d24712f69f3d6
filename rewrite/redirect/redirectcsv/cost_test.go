package redirectcsv

// What a sheet costs, and the limits that keep that in step with its size.

import (
	"fmt"
	"maps"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
)

// numbered repeats a text n times, with {i} replaced by the numbers from 0 and {next} by those from 1.
func numbered(n int, text string) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(strings.ReplaceAll(strings.ReplaceAll(text, "{i}", fmt.Sprint(i)), "{next}", fmt.Sprint(i+1)))
	}
	return b.String()
}

// crowd has as many sets of names for the path /p as a sheet may. Four rows of a set are too few for an index.
func crowd(common string) (rows string) {
	for value := range 4 {
		rows += numbered(maxNameSets, fmt.Sprintf("/p?%sz{i}=%d,/x\n", common, value))
	}
	return rows
}

// shapes make sheets whose size grows in step with n. All but the first are meant to be costly.
var shapes = map[string]func(n int) string{
	"ordinary":       func(n int) string { return "from,to\n" + numbered(n, "/old/page-{i},/new/page-{i}\n") },
	"chain":          func(n int) string { return numbered(n, "/{i},/{next}\n") },
	"loop":           func(n int) string { return numbered(n, "/{i},/{next}\n") + fmt.Sprintf("/%d,/0", n) },
	"small loops":    func(n int) string { return numbered(n, "/{i},/{i}\n") },
	"hosts to chain": func(n int) string { return numbered(n/10, "http://h{i}/,/0\n") + numbered(n, "/{i},/{next}\n") },
	"hosts to wildcard chain": func(n int) string {
		return numbered(n, "http://h{i}.a/,/0\nhttp://*.a/{i},/{next}\n")
	},
	"hosts to long path": func(n int) string { return numbered(n, "http://h{i}/,/a\n") + "/a,/" + strings.Repeat("b", 20*n) },
	"hosts to long host": func(n int) string { return numbered(n, "http://h{i}/,/a\n") + "/a,http://" + strings.Repeat("B", 20*n) },
	"hosts to crowd": func(n int) string {
		return crowd("") + numbered(n, "http://h{i}/,/p?z=0\n")
	},
	"rows to crowd":      func(n int) string { return crowd("") + numbered(n, "/{i},/p?{i}\n") },
	"rows to deep crowd": func(n int) string { return crowd("a&b&c&d&e&f&g&h&") + numbered(n, "/{i},/p?a&b&c&d&e&f&g&h&{i}\n") },
	"values":             func(n int) string { return numbered(n, "/p?id={i},/p?id={next}\n") },
	"sets of names":      func(n int) string { return numbered(n, "/p?k{i}=1,/p?k{next}=1\n") },
	"many names": func(n int) string {
		return numbered(8, "/(%21:?id={i},/x\n") + "/(%21:?" + numbered(200, strings.Repeat("k", n/100)+"{i}&") + ",/x"
	},
	"spellings":    func(n int) string { return numbered(n, "/:(%21{i},/x\n") },
	"patterns":     func(n int) string { return numbered(n, "/:a/{i},/x\n") },
	"duplicates":   func(n int) string { return strings.Repeat("/(%21:,/\n", n) },
	"conflicts":    func(n int) string { return numbered(n, "/,/{i}\n") },
	"faults":       func(n int) string { return strings.Repeat("/\n", n) },
	"stray quotes": func(n int) string { return strings.Repeat("a\"\n", n) },
	"comments":     func(n int) string { return strings.Repeat("#\n", n) },
	"headers":      func(n int) string { return "to," + strings.Repeat("aB", n) + "\n" + strings.Repeat("to,to\n", n) },
	"wide row":     func(n int) string { return "/a,/b" + strings.Repeat(",/", n) },
	"wide rows":    func(n int) string { return numbered(n/100, "/{i},/x"+strings.Repeat(",301", 254)+"\n") },
	"wide header": func(n int) string {
		return "from,to" + strings.Repeat(",host,code,permanent", 84) + "\n" + strings.Repeat("/\n", n)
	},
	"long name": func(n int) string {
		return "from" + strings.Repeat(" url", n) + ",to\n/a,/b" + strings.Repeat(",/", 254)
	},
	"long addresses": func(n int) string { return "/" + strings.Repeat("a |(", n) + "a,/" + strings.Repeat("é/../", n) },
	"long status":    func(n int) string { return "from,to,code\n/a,/b," + strings.Repeat("found 302 ", n) + "x" },
	"escapes":        func(n int) string { return numbered(n/1000, "/{i},/"+strings.Repeat("|", 30_000)+"\n") },
}

// use does all that a service does with a sheet.
func use(file []byte) (message string) {
	list, err := Parse(file)
	if err == nil {
		err = list.Lint()
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

func assertLinear(t *testing.T, names ...string) {
	counter := cost.NewCounter(t)
	for _, name := range names {
		counter.Linear(name, 200, func(n int) func() {
			file := []byte(shapes[name](n))
			return func() { use(file) }
		})
	}
}

func TestWorkOfFindingTheColumnsIsLinear(t *testing.T) {
	assertLinear(t, "headers", "wide row", "long status", "comments")
}

func TestWorkOfMakingTheTableIsLinear(t *testing.T) {
	assertLinear(t, "values", "duplicates", "patterns", "faults")
}

func TestWorkOfTheSearchForLoopsIsLinear(t *testing.T) {
	assertLinear(t, "loop", "hosts to chain", "hosts to wildcard chain", "hosts to long host")
}

func TestWorkOfARequestIsLinear(t *testing.T) {
	counter := cost.NewCounter(t)
	for name, shape := range map[string]func(n int) string{
		"values":    func(n int) string { return numbered(n, "/p?id={i},/x\n") },
		"long row":  func(n int) string { return "/p?" + numbered(100, "k{i}&") + ",/" + strings.Repeat("a", 10*n) },
		"long path": func(n int) string { return "/p,/" + strings.Repeat("a", 10*n) + "\n" + numbered(n, "/{i}?k{i},/x\n") },
	} {
		counter.Linear(name, 200, func(n int) func() {
			list, err := Parse([]byte(shape(n)))
			require.NoError(t, err)
			request := httptest.NewRequest("GET", "/p?"+numbered(n, "k{i}&")+"id=1", nil)
			return func() { list.Handler(nil).ServeHTTP(httptest.NewRecorder(), request) }
		})
	}
}

func TestLimits(t *testing.T) {
	hostsToChain := func(hosts, rows int) string {
		return numbered(hosts, "http://h{i}.example/,/0\n") + numbered(rows, "/{i},/{next}\n")
	}
	for name, c := range map[string]struct{ within, beyond, want string }{
		"columns": {
			"from,to\n/a,/b" + strings.Repeat(",a note", 254) + strings.Repeat(",", 16_000),
			"from,to\n/a,/b" + strings.Repeat(",a note", 255),
			"line 2: the row has more than 256 columns",
		},
		"parameters": {
			"/p?a" + numbered(255, "&k{i}") + ",/x",
			"/p?a" + numbered(256, "&k{i}") + ",/x",
			"line 1: the old address has more than 256 parameters",
		},
		"sets of names": {
			numbered(256, "/p?k{i}=1,/p?k{next}=1\n/p?k{i}=2,/x\n/q?k{i}=1&id=1,/x\n") + "/p,/x",
			numbered(257, "/p?k{i}=1,/x\n"),
			`line 257: the old addresses with the path "/p" have more than 256 different sets of parameter names`,
		},
		"hops to a crowded path": {
			crowd("a&b&") + numbered(500, "/{i},/p?{i}\n"),
			crowd(numbered(40, "k{i}&")) + numbered(500, "/{i},/p?{i}\n"),
			"the search for loops ends here",
		},
		"hops to a long path": {
			numbered(20, "http://h{i}/,/a\n") + "/a,/" + strings.Repeat("b", 2000),
			numbered(20, "http://h{i}/,/a\n") + "/a,/" + strings.Repeat("b", 8000),
			"the search for loops ends here",
		},
		"hops": {hostsToChain(38, 38), hostsToChain(41, 40), "line 40: the search for loops ends here"},
	} {
		_, err := Parse([]byte(c.within))
		assert.NoError(t, err, name)
		_, err = Parse([]byte(c.beyond))
		assert.ErrorContains(t, err, c.want, name)
	}
}

func TestTheLimitOnHopsSparesOrdinarySheets(t *testing.T) {
	for name, file := range map[string]string{
		"a long chain":                  shapes["chain"](2000),
		"many rows to one crowded path": crowd("a&b&") + numbered(2000, "/{i},/p\n"),
		"a long address":                "/a,/" + strings.Repeat("b", 8000),
	} {
		_, err := Parse([]byte(file))
		assert.NoError(t, err, name)
	}
}

func TestAMessageIsShortWhateverTheSheetHolds(t *testing.T) {
	for _, name := range []string{"faults", "patterns"} {
		lines := strings.Split(use([]byte(shapes[name](150))), "\n")
		assert.Equal(t, []string{"and 50 more"}, lines[100:], name)
	}
	long := strings.Repeat("x", 5000)
	for _, file := range []string{long + ".,/b", "/%" + long + ",/b", "/a,http://h:" + long, "/a//" + long + ",/b", "from,to,status\n/a,/b," + long} {
		assert.InDelta(t, 300, len(use([]byte(file))), 200, "%.20s", file)
	}
}

func BenchmarkParse(b *testing.B) {
	for _, name := range slices.Sorted(maps.Keys(shapes)) {
		b.Run(name, func(b *testing.B) {
			file := []byte(shapes[name](10_000))
			b.SetBytes(int64(len(file)))
			b.ReportAllocs()
			for b.Loop() {
				use(file)
			}
		})
	}
}

func BenchmarkHandler(b *testing.B) {
	list, err := Parse([]byte(shapes["ordinary"](100_000)))
	require.NoError(b, err)
	handler := list.Handler(nil)
	request := httptest.NewRequest("GET", "/old/page-777?utm_source=mail", nil)
	w := httptest.NewRecorder()
	b.ReportAllocs()
	for b.Loop() {
		handler.ServeHTTP(w, request)
	}
}
