package route_test

// Any table on any request, against the reference: by fuzzing, and on random
// ones in every run of the tests.

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// fakeRequest has the headers of a map, by names as net/http spells them.
type fakeRequest struct {
	method  string
	headers map[string]string
}

func (r *fakeRequest) Method() string { return r.method }

func (r *fakeRequest) Header(name string) (string, bool) {
	value, ok := r.headers[name]
	return value, ok
}

var (
	patternHosts = []string{"", "a.example", "A.example.:80", "b.example", "c.b.example", "*.example", "*.b.example", "*.B.example.", "d.c.b.example", "[2001:DB8::1]", "[2001:db8:0::1]:80"}
	requestHosts = []string{"", "a.example", "A.EXAMPLE:8080", "b.example.", "c.b.example", "x.b.example", "x.y.b.example:1", "y.example", "other", ".example", "[2001:db8::1]", "[2001:0DB8::0:1]:8080", "[::1]", "\xc3\xa9.example", "example"}
	segments     = []string{"a", "b", "ab", "%61", "%2F", "%2f", "A", "a.b", "%C3%A9", "long-segment"}
	regexes      = []string{"", "/", "/a", "/a/?b", "/(?:a|b)+$", "/a%2F", "/[ab]{2}", "/.*/b", "/(?i:A)b", "/.*%2f", "/.*", "/(?:a|)/?", "/$"}
	queries      = []string{"", "a=1", "a=%31", "%61=1&a=2", "a", "b+c=x+y", "b%20c=x%20y", "%zz=1", "a=%zz", "a=12&b", "&&a=1&"}
	values       = []string{"", "1", "x y", "%zz"}
)

func pick[T any](r *rand.Rand, list []T) T { return list[r.IntN(len(list))] }

func randomPath(r *rand.Rand) string {
	var b strings.Builder
	for range 1 + r.IntN(4) {
		b.WriteString("/" + pick(r, segments))
	}
	if r.IntN(4) == 0 {
		b.WriteString("/")
	}
	return b.String()
}

func randomConditions(r *rand.Rand, names ...string) (list []route.Condition) {
	for range r.IntN(3) {
		c := route.Condition{Name: pick(r, names), Test: route.Test(r.IntN(8))}
		switch c.Test {
		case route.Equals, route.BeginsWith, route.NotEquals, route.NotBeginsWith:
			c.Value = pick(r, values)
		case route.Matches, route.NotMatches:
			c.Value = pick(r, []string{"1", "[0-9]*", "x|x y"})
		}
		list = append(list, c)
	}
	return list
}

func randomWhen(r *rand.Rand) (w route.Conditions) {
	if r.IntN(3) == 0 {
		w.Scheme = pick(r, []string{"http", "https"})
	}
	if r.IntN(3) == 0 {
		w.Methods = pick(r, [][]string{{"GET"}, {"POST", "GET"}, {"GET", "POST", "GET"}})
	}
	w.Headers = randomConditions(r, "X-A", "x-b")
	w.Cookies = randomConditions(r, "s", "t")
	w.Query = randomConditions(r, "a", "b c", "%zz")
	return w
}

// randomRoutes makes up to 200 routes, now and then most of them of one host.
func randomRoutes(r *rand.Rand) []route.Route[int] {
	routes := make([]route.Route[int], r.IntN(pick(r, []int{5, 20, 201})))
	hosts := patternHosts
	if r.IntN(2) == 0 {
		hosts = slices.Concat(hosts[:2], slices.Repeat([]string{"b.example"}, 20))
	}
	plain, templates := r.IntN(2) == 0, r.IntN(3) == 0
	for i := range routes {
		p := route.Pattern{Host: pick(r, hosts), Path: randomPath(r), Type: route.PathType(r.IntN(3))}
		switch r.IntN(12) {
		case 0:
			p.Path, p.Type = pick(r, regexes), pick(r, []route.PathType{route.Regex, route.RegexFirst})
		case 1:
			p.Path = pick(r, []string{"", "/"})
		case 2, 3, 4, 5:
			if templates {
				p.Path, p.Type = randomTemplate(r, segments), route.Template
			}
		}
		routes[i] = route.Route[int]{Pattern: p, Value: i}
		if !plain && r.IntN(2) == 0 {
			routes[i].When = randomWhen(r)
		}
	}
	priorities := pick(r, [][]int{{0}, {0}, {0, 0, 0, 0, 1, -1}, {math.MinInt, -2, -1, 0, 1, 2, 3, math.MaxInt}})
	for i := range routes {
		routes[i].Pattern.Priority = pick(r, priorities)
	}
	return routes
}

func randomURL(r *rand.Rand) rewrite.URL {
	u := rewrite.URL{Scheme: pick(r, []string{"http", "https", ""}), Host: pick(r, requestHosts), Path: randomPath(r), RawQuery: pick(r, queries)}
	switch r.IntN(16) {
	case 0:
		u.Path = pick(r, []string{"*", "", "/", "//", "a"})
	case 1:
		u.Path = "/" + u.Path + pick(r, segments)
	}
	return u
}

func randomRequest(r *rand.Rand) route.Request {
	if r.IntN(4) == 0 {
		return nil
	}
	req := &fakeRequest{pick(r, []string{"GET", "POST", "get"}), map[string]string{}}
	for _, name := range []string{"X-A", "X-B"} {
		if r.IntN(2) == 0 {
			req.headers[name] = pick(r, values)
		}
	}
	if r.IntN(2) == 0 {
		req.headers["Cookie"] = pick(r, []string{"s=1", "t=; s=1", "t=x y; s=12;s=1", "s", " s=1 ;", "ss=1"})
	}
	return req
}

// checkTable holds a table against the reference, and returns a function that does so
// for one request.
func checkTable(t *testing.T, routes []route.Route[int], opts route.Options) func(rewrite.URL, route.Request) {
	t.Helper()
	table, err := route.NewTable(routes, &opts)
	sound := slices.Clone(routes)
	if faults, ok := errors.AsType[route.RouteErrors](err); ok {
		for _, f := range slices.Backward(faults) { // two of one route are neighbours
			if i := slices.IndexFunc(sound, func(r route.Route[int]) bool { return r.Value == f.Index }); i >= 0 {
				sound = slices.Delete(sound, i, i+1)
			}
		}
	}
	checkConflicts(t, sound, opts, table)
	checkValidate(t, routes, opts, err)
	return func(u rewrite.URL, r route.Request) {
		t.Helper()
		checkRequest(t, routes, sound, opts, table, u, r)
	}
}

// checkRequest compares the answers of a table with those of its sound routes.
func checkRequest(t *testing.T, routes, sound []route.Route[int], opts route.Options, table *route.Table[int], u rewrite.URL, r route.Request) {
	t.Helper()
	want := func(holds func(route.Conditions) bool) int {
		if i := refMatch(sound, opts, u, holds); i >= 0 {
			return sound[i].Value
		}
		return -1
	}
	found := func(v int, ok bool) int {
		if !ok {
			return -1
		}
		return v
	}
	say := func(what string, got, want int) {
		t.Helper()
		var b strings.Builder
		for _, r := range routes {
			fmt.Fprintf(&b, "%d: %v %+v\n", r.Value, r.Pattern, r.When)
		}
		t.Fatalf("%s of %q %+v with %+v finds %d, want %d\n%+v\n%s", what, u.String(), u, r, got, want, opts, b.String())
	}
	match := found(table.Match(&u, r))
	if want := want(func(w route.Conditions) bool { return refConditionsHold(w, u, r) }); match != want {
		say("Match", match, want)
	}
	// For Lookup the host of a conditional route is there, its route is not.
	none := want(func(w route.Conditions) bool {
		return w.Scheme == "" && len(w.Methods)+len(w.Headers)+len(w.Cookies)+len(w.Query) == 0
	})
	if got := found(table.Lookup(u.Host, u.Path)); got != none {
		say("Lookup", got, none)
	}
	checkExplain(t, sound, opts, table, u, r, match)
	checkShadows(t, routes, table, u, r, match)
}

// checkExplain: each route that the host of u meets, once, in order, and the
// one that is chosen is what Match found.
func checkExplain(t *testing.T, sound []route.Route[int], opts route.Options, table *route.Table[int], u rewrite.URL, r route.Request, match int) {
	t.Helper()
	chosen, seen := -1, map[int]bool{}
	for c := range table.Explain(&u, r) {
		if seen[c.Route] {
			t.Fatalf("%v is explained twice", c)
		}
		seen[c.Route] = true
		at := slices.IndexFunc(sound, func(r route.Route[int]) bool { return r.Value == c.Route })
		if pathMatches := refPathMatches(sound[at].Pattern, u.Path); pathMatches != (c.Code != route.LostPath) && c.Code != route.LostConflict {
			t.Fatalf("%v of %v is wrong", c, u)
		}
		if c.Pattern != sound[at].Pattern.Canonical() {
			t.Fatalf("%v has the pattern %v", c, sound[at].Pattern)
		}
		switch c.Code {
		case route.Chosen:
			chosen = c.Route
		case route.LostRank, route.LostHost:
			if !refConditionsHold(sound[at].When, u, r) || c.Code == route.LostRank && chosen < 0 {
				t.Fatalf("%v of %v is wrong", c, u)
			}
		}
	}
	if chosen != match {
		t.Fatalf("Explain of %v chooses %d, Match %d", u, chosen, match)
	}
	want := 0
	for _, r := range sound {
		if refHostRank(r.Pattern.Host, u.Host, opts.AnyDepthWildcard) > 0 && strings.HasPrefix(u.Path, "/") {
			want++
		}
	}
	if len(seen) != want {
		t.Fatalf("Explain of %v has %d routes, want %d", u, len(seen), want)
	}
}

// checkConflicts: each route is chosen by All or the loser of a conflict with
// the first route like it, and a witness matches both.
func checkConflicts(t *testing.T, sound []route.Route[int], opts route.Options, table *route.Table[int]) {
	t.Helper()
	firsts := map[string]route.Route[int]{}
	var want [][2]int
	for _, r := range sound {
		if first, ok := firsts[refKey(r)]; !ok || r.Pattern.Priority > first.Pattern.Priority {
			firsts[refKey(r)] = r
		}
	}
	for _, r := range sound {
		if first := firsts[refKey(r)]; first.Value != r.Value {
			want = append(want, [2]int{first.Value, r.Value})
		}
	}
	got := table.Conflicts()
	if len(got) != len(want) {
		t.Fatalf("%d conflicts, want %v", len(got), want)
	}
	for i, c := range got {
		if c.Winner != want[i][0] || c.Loser != want[i][1] {
			t.Fatalf("conflict %v, want %v", c, want[i])
		}
		if c.Witness == (rewrite.URL{}) {
			continue
		}
		for _, r := range sound {
			if (r.Value == c.Winner || r.Value == c.Loser) && (refHostRank(r.Pattern.Host, c.Witness.Host, false) == 0 ||
				!refPathMatches(r.Pattern, c.Witness.Path) || !refURLHolds(r.When, c.Witness)) {
				t.Fatalf("%v: route %d does not match", c, r.Value)
			}
		}
	}
	n := 0
	for p, v := range table.All() {
		n++
		for _, r := range sound {
			if r.Value == v && (p != r.Pattern.Canonical() || p.Type != r.Pattern.Type || refHost(p.Host) != refHost(r.Pattern.Host)) {
				t.Fatalf("All has %v for %v", p, r.Pattern)
			}
		}
	}
	if n != len(firsts) {
		t.Fatalf("All has %d routes, want %d", n, len(firsts))
	}
}

func TestRandomTables(t *testing.T) {
	rounds := testsize.Of(t, 250, 400)
	for seed := range uint64(rounds) {
		r := testseed.Rand(t, seed, 1)
		routes := randomRoutes(r)
		opts := route.Options{AnyDepthWildcard: r.IntN(2) == 0, TryNextHost: r.IntN(2) == 0}
		check := checkTable(t, routes, opts)
		for range 10 {
			check(randomURL(r), randomRequest(r))
		}
	}
}

// byteSource makes a random source of bytes, so that a fuzzer's mutation of
// one byte changes one choice of a generator. When the bytes are used up every
// choice is the first.
type byteSource struct{ data []byte }

func (s *byteSource) Uint64() uint64 {
	b := uint64(0)
	if len(s.data) > 0 {
		b, s.data = uint64(s.data[0]), s.data[1:]
	}
	// rand takes the lowest bits for a power of two and the highest for any
	// other number; with zeros between them it would draw for ever.
	return b<<56 | (1<<56 - 1<<8) | b
}

// FuzzTable: a table of choices and one pattern of any text, on a request of
// choices and one of any text.
func FuzzTable(f *testing.F) {
	for _, seed := range []struct {
		why                  string
		choices              []byte
		flags                byte
		patternPath          string
		pathType             byte
		host, path, rawQuery string
	}{
		{"no table but one route", nil, 0, "/a", 0, "a.example", "/a/b", ""},
		{"a prefix spelled with escapes", nil, 0, "/%61%2f", 0, "a.example", "/a%2F", ""},
		{"a prefix is not a text prefix", nil, 1, "/a", 0, "a.example", "/ab", ""},
		{"a text prefix is", nil, 2, "/a", 2, "a.example", "/ab", "a=1"},
		{"an exact path with a final slash", nil, 3, "/a/", 1, "A.EXAMPLE.:80", "/a", ""},
		{"a path that does not compile", nil, 0, "/a//b", 0, "a.example", "/a//b", ""},
		{"an expression that sees the normal form", nil, 0, "/adm(in|iral)", 3, "a.example", "/%61dmin", ""},
		{"a deep wildcard, and the next host", []byte{200, 40, 80, 120, 160, 200, 240, 10, 50, 90, 130}, 3, "/", 0, "x.y.b.example", "/b", ""},
		{"an expression with an escape in lower case", nil, 0, "/a%2fb|/%C3", 3, "a.example", "/a%2Fb", ""},
		{"an expression that is tried first", nil, 0, "/v[0-9]", 4, "a.example", "/v1", ""},
		{"one that matches every path, tried first", []byte{255, 200, 0, 255, 128, 64, 32, 16, 8}, 2, "/.*", 4, "b.example", "/ab/a/b", ""},
		{"a template", nil, 0, "/%61/{b}/{c...}", 5, "a.example", "/a/b%2f/", ""},
		{"an IPv6 address", []byte{250}, 0, "/", 0, "[2001:db8:0:0::1]:80", "/", ""},
		{"many routes of one host", []byte{255, 200, 0, 255, 128, 64, 32, 16, 8, 4, 2, 1, 9, 99, 199, 77, 177, 33, 133}, 2, "/ab/a", 0, "b.example", "/ab/a/b", "%61=1"},
		{"the root as a prefix and as a text prefix", []byte{128, 30, 60, 1, 1, 1}, 0, "/", 2, "", "/", ""},
		{"escapes that are cut short", nil, 0, "/a%2", 2, "a.example", "/a%2", "%z=%"},
	} {
		f.Add(seed.choices, seed.flags, seed.patternPath, seed.pathType, seed.host, seed.path, seed.rawQuery)
	}
	f.Fuzz(func(t *testing.T, choices []byte, flags byte, patternPath string, pathType byte, host, path, query string) {
		if refRegex(route.PathType(pathType%6)) && strings.Contains(patternPath, "%") && strings.ContainsAny(patternPath, `[\*?{`) {
			t.Skip("the reference reads escapes in simple expressions only")
		}
		r := rand.New(&byteSource{choices})
		routes := randomRoutes(r)
		routes = append(routes, route.Route[int]{
			Pattern: route.Pattern{Host: pick(r, patternHosts), Path: patternPath, Type: route.PathType(pathType % 6)},
			Value:   len(routes),
		})
		opts := route.Options{AnyDepthWildcard: flags&1 != 0, TryNextHost: flags&2 != 0}
		u := rewrite.URL{Scheme: "http", Host: host, Path: path, RawQuery: query}
		if err := (&rewrite.Input{DotSegments: rewrite.KeepDotSegments, MaxLength: 1000}).Clean(&u, nil); err != nil {
			u = randomURL(r)
		}
		check := checkTable(t, routes, opts)
		check(u, randomRequest(r))
		check(randomURL(r), nil)
	})
}
