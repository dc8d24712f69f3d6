// The allocation gates: what Clean, Apply and the way back may allocate, exactly.

package rewrite_test

import (
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
)

// An allocCase is one action on one URL.
type allocCase struct {
	action  rewrite.Action
	in      rewrite.URL
	joined  int // components whose bytes must be made
	changed rewrite.Changes
}

func withHost(host string) rewrite.URL {
	u := usual
	u.Host = host
	return u
}

var allocCases = []allocCase{
	{rewrite.SetHost("backend.internal"), usual, 0, rewrite.HostChanged},
	{rewrite.SetHostname("backend.internal"), withHost("www.example.com:8080"), 1, rewrite.HostChanged},
	{rewrite.SetPort("8080"), usual, 1, rewrite.HostChanged},
	{rewrite.SetPort(""), withHost("www.example.com:8080"), 0, rewrite.HostChanged},
	{rewrite.HostFromPathPrefix(), withPath("/backend.example.com/v1"), 0, rewrite.HostChanged | rewrite.PathChanged},
	{rewrite.ReplaceHostSuffix("example.com", "example.net"), usual, 1, rewrite.HostChanged},
	{rewrite.ReplaceHostSuffix("example.org", "example.net"), usual, 0, 0},

	{rewrite.SetPath("/status"), usual, 0, rewrite.PathChanged},
	{rewrite.AddPathPrefix("/v2"), usual, 1, rewrite.PathChanged},
	{rewrite.TrimPathPrefix("/api"), usual, 0, rewrite.PathChanged},
	{rewrite.TrimPathPrefix("/api"), withPath("/%61pi/a%2Fb"), 0, rewrite.PathChanged},
	{rewrite.TrimPathPrefix("/apis"), usual, 0, 0},
	{rewrite.StripPathSegments(2), usual, 0, rewrite.PathChanged},
	{rewrite.ReplacePathPrefix("/api", "/v2"), usual, 1, rewrite.PathChanged},
	{rewrite.TrimPathText("/ap"), withPath("/ap/i"), 0, rewrite.PathChanged},
	{rewrite.TrimPathText("/ap"), usual, 1, rewrite.PathChanged},
	{rewrite.ReplacePathText("/ap", "/x"), usual, 1, rewrite.PathChanged},

	{rewrite.RewritePath(`^/api/(.*)$`, "/$1"), usual, 0, rewrite.PathChanged},
	{rewrite.RewritePath(`^/api(/|$)(.*)`, "/$2"), usual, 0, rewrite.PathChanged},
	{rewrite.RewritePath(unrecognised, unrecognisedTemplate), usual, 1, rewrite.PathChanged},
	{rewrite.RewritePath(unrecognised, unrecognisedTemplate), withPath("/orders"), 0, 0},
	{rewrite.ReplacePathRegex(`[0-9]+`, "n"), usual, 1, rewrite.PathChanged},
	{rewrite.ReplacePathRegex(`[0-9]+`, "n?id=$0"), usual, 1, rewrite.PathChanged | rewrite.QueryChanged},
	{rewrite.ReplacePathRegex(`s/`, "/?in=$0"), withPath("/as/bs/cs/"), 1, rewrite.PathChanged | rewrite.QueryChanged},
	{rewrite.RewritePathTemplate("/api/{v}/users/{id}/{rest...}", "/u/{id}/{v}/{rest}"), usual, 1, rewrite.PathChanged},
	{rewrite.RewritePathTemplate("/api/{rest...}", "/{rest}"), usual, 0, rewrite.PathChanged},
	{rewrite.RewritePathTemplate("/api/{v}", "/{v}"), usual, 0, 0},

	{rewrite.LowerPath(), withPath("/API/%41"), 1, rewrite.PathChanged},
	{rewrite.LowerPath(), usual, 0, 0},
	{rewrite.RewriteURL("{t}.example.com/api/?user={u}", "backend.example.com/{t}/{u}/?via={t}"), usual, 1, rewrite.HostChanged | rewrite.PathChanged | rewrite.QueryChanged},
	{rewrite.RewriteURL("/api/?token={t}", "backend.example.com/{t}"), usual, 0, 0},

	{rewrite.DefaultQuery("debug", "1"), usual, 1, rewrite.QueryChanged},
	{rewrite.DefaultQuery("user", "eve"), usual, 0, 0},
	{rewrite.DeleteQueryPrefix("us"), usual, 1, rewrite.QueryChanged},
	{rewrite.AddQuery("debug", "1"), usual, 1, rewrite.QueryChanged},
	{rewrite.AddQuery("debug", "1"), withQuery(""), 0, rewrite.QueryChanged},
	{rewrite.SetQuery("user", "eve"), usual, 1, rewrite.QueryChanged},
	{rewrite.DeleteQuery("user"), usual, 1, rewrite.QueryChanged},
	{rewrite.DeleteQuery("user"), withQuery("a+b=1&%75ser=bob&c=%zz"), 1, rewrite.QueryChanged},
	{rewrite.DeleteQuery("token"), usual, 0, 0},
	{rewrite.RenameQuery("user", "uid"), usual, 1, rewrite.QueryChanged},
	{rewrite.KeepQuery("lang", "trace"), usual, 1, rewrite.QueryChanged},
	{rewrite.DropQuery(), usual, 0, rewrite.QueryChanged},

	{rewrite.SetScheme("https"), usual, 0, rewrite.SchemeChanged},
}

// reuseCost is what the joined strings of one run cost with Reuse: nothing, or
// with purego, where Reuse drops the memory, one chunk.
func reuseCost(t *testing.T, joined int) int {
	t.Helper()
	if tagged(t, "purego") {
		return min(joined, 1)
	}
	return 0
}

func TestAllocsOfEveryAction(t *testing.T) {
	covered := map[rewrite.Op]bool{}
	for _, c := range allocCases {
		covered[c.action.Op()] = true
		t.Run(c.action.String(), func(t *testing.T) {
			list := actions(c.action)
			u := c.in
			if r, err := program(list...).Apply(rewrite.AfterLocation, &u, nil); err != nil || r.Changed() != c.changed {
				t.Fatalf("changed %v, error %v; want %v", r.Changed(), err, c.changed)
			}
			wantAllocs(t, "reused Scratch", reuseCost(t, c.joined), runReuse(list, c.in))
			wantAllocs(t, "nil Scratch", c.joined, runNil(list, c.in))
		})
	}
	for _, op := range simpleOps {
		if !covered[op] {
			t.Errorf("no case for %v", op)
		}
	}
}

func TestAllocsOfPatterns(t *testing.T) {
	check := func(path string, list ...rewrite.Action) {
		t.Helper()
		if applied(t, program(list...), withPath(path)).Path == path {
			t.Errorf("%v does not change %s", list, path)
		}
		wantAllocs(t, list[0].String(), reuseCost(t, 1), runReuse(list, withPath(path)))
	}
	check("/FR/docs/caf%C3%A9.html", rewrite.RewritePath(`(?i)^/(en|de|fr)/(.*)\.html$`, "/$2?lang=$1"))
	check("/static/img/logo.png", rewrite.RewritePath(`/([^/]+)\.(png|jpe?g)$`, "/$1.$2"), rewrite.AddPathPrefix("/images"))
	check("/%61pi/v1/users/12345/orders", rewrite.RewritePath(unrecognised, unrecognisedTemplate))
	check("/"+strings.Repeat("x", 100), rewrite.ReplacePathRegex(`x`, "y"))
	check("/users/7/files/a/b", rewrite.RewritePathTemplate("/users/{id}/files/{rest...}", "/files/{rest}?user={id}"))
	toQuery := rewrite.RewritePath(`^/(\w+)(.*)`, "$2?segment=$1")
	check(usual.Path, toQuery, toQuery, toQuery)
}

func TestAllocsOfAChain(t *testing.T) {
	wantAllocs(t, "reused Scratch", reuseCost(t, 2), runReuse(fiveActions, usual))
	wantAllocs(t, "nil Scratch", 2, runNil(fiveActions, usual))

	halves := actions(rewrite.SetHostname("backend.internal"), rewrite.AddQuery("debug", "1"), rewrite.SetPort("8080"))
	wantAllocs(t, "both halves of the host", 1, runNil(halves, withHost("www.example.com:8443")))
}

// What is too long is refused before there is memory for it, even if it would be
// shorter than it was.
func TestAllocsOfTooLong(t *testing.T) {
	in := withQuery("a=1&b=2&" + strings.Repeat("%61=1&", 1000) + "b=3&c=4")
	for _, list := range [][]rewrite.Action{
		{rewrite.AddPathPrefix("/v2")},
		{rewrite.AddQuery("d", "5")},
		{rewrite.DeleteQuery("b")},
		{rewrite.DeleteQuery("c"), rewrite.AddQuery("d", "5")},
		{rewrite.RenameQuery("b", "d")},
		{rewrite.RenameQuery("a", "d")},
		{rewrite.KeepQuery("a", "c")},
		{rewrite.SetQuery("c", "5")},
		{rewrite.ReplaceHostSuffix("example.org", "example.net"), rewrite.DeleteQuery("b")},
	} {
		p := rewrite.MustCompile(rulesOf(list...), &rewrite.Options{MaxLength: 10})
		allocs := testing.AllocsPerRun(10, func() {
			u := in
			if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != rewrite.ErrTooLong || u != in {
				t.Errorf("%v: %v", list, err)
			}
		})
		if allocs != 0 {
			t.Errorf("%v allocates %v times", list, allocs)
		}
	}
}

// Reuse keeps 64 KiB: what fits in there costs nothing.
func TestAllocsOfLongOutput(t *testing.T) {
	in := usual
	in.Path = "/" + strings.Repeat("p", 32000)
	in.RawQuery = "user=" + strings.Repeat("q", 32000)
	list := actions(rewrite.AddPathPrefix("/v2"), rewrite.RenameQuery("user", "uid"))
	want := 0
	if tagged(t, "purego") {
		want = 2 // each is longer than a chunk
	}
	wantAllocs(t, "reused Scratch", want, runReuse(list, in))
	wantAllocs(t, "nil Scratch", 2, runNil(list, in))
}

// The strings of a default Scratch share chunks of 1 KiB.
func TestAllocsOfDefaultScratch(t *testing.T) {
	length := len("/v2") + len(usual.Path)
	apply := runDefault(actions(rewrite.AddPathPrefix("/v2")), usual)()
	if got := testing.AllocsPerRun(100, func() { apply(1024 / length) }); got != 1 {
		t.Errorf("%v allocations for the strings that fill a chunk, want 1", got)
	}
}

func TestAllocsOfClean(t *testing.T) {
	normal := withPath("/api/a%2Fb/c%20d")
	// These are too long for a copy on the stack.
	spaces, japanese := withPath("/files/Annual%20Report%202026%20final.pdf"), withPath("/"+strings.Repeat("%E6%9D%B1", 20))
	inputs := map[string]*rewrite.Input{
		"nil":           nil,
		"zero":          {},
		"keep dots":     {DotSegments: rewrite.KeepDotSegments},
		"resolve dots":  {DotSegments: rewrite.ResolveDotSegments},
		"normalize":     {Normalize: true},
		"merge slashes": {MergeSlashes: true},
		"strict":        {Strict: true},
	}
	for name, input := range inputs {
		t.Run(name, func(t *testing.T) {
			for _, in := range []rewrite.URL{usual, normal, spaces, japanese} {
				if input != nil && input.Strict && in == normal {
					continue // Strict refuses %2F
				}
				u := in
				if err := input.Clean(&u, nil); err != nil || u != in {
					t.Fatalf("Clean makes %v of %v, error %v", u, in, err)
				}
				s := new(rewrite.Scratch)
				for _, s := range []*rewrite.Scratch{nil, s} {
					got := testing.AllocsPerRun(100, func() {
						u = in
						s.Reuse()
						input.Clean(&u, s)
					})
					if got != 0 {
						t.Errorf("%s: %v allocations, want 0", in.Path, got)
					}
				}
			}
		})
	}
}

func TestResolvingDotsBesideALongSegmentAllocatesNothing(t *testing.T) {
	allowed := float64(reuseCost(t, 1))
	const want = "/orders/123e4567-e89b-12d3-a456-426614174000"
	input, s := rewrite.Input{DotSegments: rewrite.ResolveDotSegments}, new(rewrite.Scratch)
	var u rewrite.URL
	got := testing.AllocsPerRun(100, func() {
		s.Reuse()
		u = withPath("/./old/%2e%2E" + want)
		input.Clean(&u, s)
	})
	if got != allowed || u.Path != want {
		t.Errorf("%s with %v allocations, want %s with %v", u.Path, got, want, allowed)
	}
}

// wantAllocs fails unless each iteration of the loop makes exactly want allocations.
func wantAllocs(t *testing.T, what string, want int, f cost.Setup) {
	t.Helper()
	loop := f()
	got := testing.AllocsPerRun(100, func() { loop(1) })
	if got > float64(want) && testsize.Race() {
		got = min(got, fewestAllocs(func() { loop(1) }))
	}
	if got != float64(want) {
		t.Errorf("%s: %v allocations, want %d", what, got, want)
	}
}

// fewestAllocs counts under the race detector, which makes sync.Pool drop a quarter of what it is
// given. That raises the average at random, but the cheapest run is one that lost nothing.
func fewestAllocs(run func()) float64 {
	fewest := testing.AllocsPerRun(1, run)
	for range 100 {
		fewest = min(fewest, testing.AllocsPerRun(1, run))
	}
	return fewest
}

// tagged reports whether this test was built with the tag.
func tagged(t *testing.T, tag string) bool {
	t.Helper()
	return slices.Contains(strings.Split(buildSetting(t, "-tags"), ","), tag)
}

// buildSetting returns the value of a build flag, "" if it was not given.
func buildSetting(t *testing.T, key string) string {
	t.Helper()
	info, ok := debug.ReadBuildInfo()
	if !ok {
		t.Fatal("no build information")
	}
	for _, s := range info.Settings {
		if s.Key == key {
			return s.Value
		}
	}
	return ""
}

// inverseCases are values that stay and values that change, by header.
var inverseCases = []struct {
	name, header string
	in, want     string
}{
	{"path", "Location", "/users/12345?next=/a", "/api/users/12345?next=/a"},
	{"absolute", "Location", "http://up.internal:8080/users/12345", "https://www.example.com/api/users/12345"},
	{"alias", "Location", "http://10.0.0.5:8081/users/12345", "https://www.example.com/api/users/12345"},
	{"escaped", "Location", "/%75sers/a%2Fb/../c", "/api/%75sers/a%2Fb/../c"},
	{"relative", "Location", "users/12345", "users/12345"},
	{"other host", "Location", "https://idp.example.com/login?next=/", "https://idp.example.com/login?next=/"},
	{"other address", "Location", "https://[2001:db8::2]:8080/", "https://[2001:db8::2]:8080/"},
	{"leads out", "Location", "/../x", "/../x"},
	{"leads out after an empty segment", "Location", "/a//../../../x", "/a//../../../x"},
	{"stays in for a browser", "Location", "/a//../../x", "/api/a//../../x"},
	{"refused", "Location", "/\r\n", ""},
	{"refresh", "Refresh", "5; url=/users", "5; url=/api/users"},
	{"refresh of the same page", "Refresh", "5", "5"},
	{"cookie", "Set-Cookie", "id=abc; Path=/; Domain=up.internal; Secure", "id=abc; Path=/api; Domain=www.example.com; Secure"},
	{"cookie without a Path", "Set-Cookie", "id=abc; Max-Age=60; Secure; HttpOnly", "id=abc; Max-Age=60; Secure; HttpOnly"},
	{"links", "Link", "</a>; rel=next, </b>; rel=prev", "</api/a>; rel=next, </api/b>; rel=prev"},
	{"link to another host", "Link", "<https://cdn.example.com/a.css>; rel=preload", "<https://cdn.example.com/a.css>; rel=preload"},
}

var inverseAliases = []string{"10.0.0.5:8081", "[2001:db8::1]:8080"}

// newInverse is what a proxy has when a response comes: two URLs and a Result.
func newInverse(t testing.TB) (client, upstream rewrite.URL, r rewrite.Result) {
	t.Helper()
	client = usual
	client.Scheme = "https"
	upstream = client
	r, err := program(rewrite.TrimPathPrefix("/api"), rewrite.SetHost("up.internal:8080")).Apply(rewrite.AfterLocation, &upstream, nil)
	if err != nil {
		t.Fatal(err)
	}
	upstream.Scheme = "http"
	return client, upstream, r
}

func TestAllocsOfInverse(t *testing.T) {
	client, upstream, r := newInverse(t)
	m, err := rewrite.CompileMappings([]rewrite.Mapping{
		{From: "http://other.internal/", To: "/other/"},
		{Kind: rewrite.MapCookiePath, From: "/other", To: "/"},
		{Kind: rewrite.MapCookieDomain, From: "other.internal", To: "x.com"},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range inverseCases {
		t.Run(c.name, func(t *testing.T) {
			method := inverseMethods[c.header]
			want := 0.0
			if c.want != c.in && c.want != "" {
				want = 1
			}
			for name, mappings := range map[string]*rewrite.Mappings{"derived": nil, "with mappings": m} {
				var out string
				got := testing.AllocsPerRun(100, func() {
					out, _ = method(rewrite.NewInverse(client, upstream, r, inverseAliases...).With(mappings), c.in)
				})
				if out != c.want || got != want {
					t.Errorf("%s: %q with %v allocations, want %q with %v", name, out, got, c.want, want)
				}
			}
		})
	}
}

// Checking that a mapped URL arrives needs no memory of its own, even if it compares two queries.
func TestAllocsOfTheCheckForArrival(t *testing.T) {
	if testsize.Race() {
		t.Skip("-race: a sync.Pool drops items at random")
	}
	v := requestTo(t, program(rewrite.TrimPathPrefix("/en"), rewrite.ReplacePathPrefix("/a", "/b"), rewrite.SetQuery("via", "gateway")), "/a/page").inverse()
	if got := testing.AllocsPerRun(100, func() { v.Location("/b/other?via=gateway&q=1") }); got != 1 && !tagged(t, "purego") {
		t.Errorf("%v allocations, want 1", got)
	}
}

func TestAllocsOfMappings(t *testing.T) {
	m, err := rewrite.CompileMappings([]rewrite.Mapping{
		{From: "http://up.internal/", To: "/app/"},
		{Kind: rewrite.MapCookiePath, From: "/two", To: "/"},
		{Kind: rewrite.MapCookieDomain, From: "up.internal", To: "x.com"},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	v := rewrite.Inverse{}.With(m)
	for _, c := range []struct{ header, in, want string }{
		{"Location", "http://up.internal/x?q", "/app/x?q"},
		{"Refresh", "5; url=http://up.internal/x", "5; url=/app/x"},
		{"Set-Cookie", "a=1; Path=/two/x; Domain=up.internal", "a=1; Path=/x; Domain=x.com"},
	} {
		var out string
		got := testing.AllocsPerRun(100, func() { out, _ = inverseMethods[c.header](v, c.in) })
		if out != c.want || got != 1 {
			t.Errorf("%s: %q with %v allocations, want %q with 1", c.header, out, got, c.want)
		}
	}
}

func BenchmarkInverse(b *testing.B) {
	client, upstream, r := newInverse(b)
	for _, c := range inverseCases {
		b.Run(c.name, func(b *testing.B) {
			method := inverseMethods[c.header]
			b.ReportAllocs()
			for b.Loop() {
				method(rewrite.NewInverse(client, upstream, r, inverseAliases...), c.in)
			}
		})
	}
}

// The first mapping that matches decides, so many cost what they cost one by one.
func BenchmarkMappings(b *testing.B) {
	for name, list := range map[string][]rewrite.Mapping{
		"text":       {{From: "http://up.internal/", To: "/app/"}},
		"expression": {{From: `~^http://up\.internal/(.*)$`, To: "/app/$1"}},
	} {
		b.Run(name, func(b *testing.B) {
			m, err := rewrite.CompileMappings(list, nil)
			if err != nil {
				b.Fatal(err)
			}
			v := rewrite.Inverse{}.With(m)
			b.ReportAllocs()
			for b.Loop() {
				v.Location("http://up.internal/users/12345")
			}
		})
	}
}
