package rewrite_test

// A client that follows a mapped Location arrives where the upstream sent it, if it can.

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// requestTo returns the rewrite of a request for a target on x.com.
func requestTo(t *testing.T, p *rewrite.Program, target string) knownRewrite {
	t.Helper()
	client, err := rewrite.ParseTarget("http", "x.com", target)
	if err != nil {
		t.Fatal(err)
	}
	k, err := applyHooks(p, client)
	if err != nil {
		t.Fatal(err)
	}
	k.aliases = []string{"up.internal"}
	return k
}

func TestLocationArrives(t *testing.T) {
	last := rewrite.Last
	posts := rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}")
	special, moved := last(rewrite.RewritePathTemplate("/a/special", "/sale")), last(rewrite.ReplacePathPrefix("/a", "/b"))
	for name, c := range map[string]struct {
		rules     []rewrite.Rule
		request   string
		locations map[string]string
	}{
		"a pair would be lost": {rulesOf(posts), "/index.php?p=7", map[string]string{
			"/posts/8":                           "/index.php?p=8",
			"/posts/8?b=2&a=1":                   "/index.php?p=8&b=2&a=1",
			"/posts/a;b":                         "/index.php?p=a%3Bb",
			"/posts/8?p=3":                       "/posts/8?p=3",
			"http://up.internal/posts/8?p=3#top": "http://x.com/posts/8?p=3#top",
		}},
		"a second value would be lost": {rulesOf(rewrite.RewriteURL("/tags/{tag}", "/search?tag={tag}")), "/tags/a", map[string]string{
			"/search?page=2&tag=red":   "/tags/red?page=2",
			"/search?tag=red&tag=blue": "/search?tag=red&tag=blue",
		}},
		"an earlier rule would take it": {rulesOf(special, moved), "/a/page", map[string]string{
			"/b/other":        "/a/other",
			"/b/special?q=é":  "/b/special?q=é",
			"/b/x/../special": "/a/x/../special",
		}},
		"it would arrive one digit off": {rulesOf(last(rewrite.ReplacePathPrefix("/a/v1", "/b/v2")), moved), "/a/page", map[string]string{
			"/b/v1": "/b/v1",
			"/b/v2": "/a/v2",
		}},
		"a hook that left the request alone would take it": {
			[]rewrite.Rule{{Hook: rewrite.BeforeLocation, Action: special}, {Action: moved}}, "/a/page",
			map[string]string{"/b/other": "/a/other", "/b/special": "/b/special"},
		},
		"the upstream doubles a slash": {rulesOf(rewrite.TrimPathPrefix("/app", "/b")), "/app/x", map[string]string{
			"http://up.internal//login": "http://x.com/app//login",
		}},
		"neither would arrive": {rulesOf(special, moved, rewrite.SetPath("/gone")), "/a/page", map[string]string{
			"/b/special": "/a/special",
		}},
		"its own path would reach another upstream": {
			rulesOf(rewrite.RewriteURL("/index.php?p={id}", "up.internal/posts/{id}")), "/index.php?p=7",
			map[string]string{"/posts/8?p=3": "/index.php?p=8"},
		},
		"the rule adds a pair": {rulesOf(rewrite.RewritePathTemplate("/users/{id}", "/u/{id}?v=1")), "/users/7", map[string]string{
			"/u/8":     "/users/8",
			"/u/8?v=1": "/users/8?v=1",
			"/u/8?v=2": "/u/8?v=2",
		}},
		"every request gets a pair": {rulesOf(posts, rewrite.SetQuery("via", "gateway")), "/index.php?p=7", map[string]string{
			"/posts/8":     "/index.php?p=8",
			"/posts/8?p=3": "/posts/8?p=3",
		}},
	} {
		v := requestTo(t, rewrite.MustCompile(c.rules, nil), c.request).inverse()
		for location, want := range c.locations {
			if got, changed := v.Location(location); got != want || changed != (want != location) {
				t.Errorf("%s: %s became %s, %v, want %s", name, location, got, changed, want)
			}
			if got, _ := v.Refresh("0; url=" + location); got != "0; url="+want {
				t.Errorf("%s: Refresh to %s became %s, want %s", name, location, got, want)
			}
		}
	}
}

func TestWhatIsNotCheckedForArrival(t *testing.T) {
	p := program(rewrite.Last(rewrite.RewritePathTemplate("/a/special", "/sale")), rewrite.ReplacePathPrefix("/a", "/b"))
	k := requestTo(t, p, "/a/page")
	explicit, err := rewrite.CompileMappings([]rewrite.Mapping{{From: "/b", To: "/a"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := k.inverse().With(explicit).Location("/b/special"); got != "/a/special" {
		t.Errorf("an explicit mapping gives %s", got)
	}
	if got, _ := k.inverse().SetCookie("a=1; Path=/b/special"); got != "a=1; Path=/a/special" {
		t.Errorf("the cookie became %s", got)
	}
	second, _ := program(rewrite.ReplacePathPrefix("/b", "/c")).Apply(rewrite.AfterLocation, &k.upstream, nil)
	k.result = k.result.Then(second)
	if got, _ := k.inverse().Location("/c/special"); got != "/a/special" {
		t.Errorf("after two programs the Location became %s", got)
	}
}

func TestALocationIsNotMappedToHiddenDotsIfItsOwnPathArrives(t *testing.T) {
	k := requestTo(t, program(rewrite.RewritePathTemplate("/.{x}/{y}", "/{y}/{x}")), "/.a/b")
	if got, _ := k.inverse().Location("/b/.%2F"); got != "/b/.%2F" {
		t.Errorf("the Location became %s", got)
	}
}

// Callers compare Results with the zero Result to learn that nothing has happened.
func TestResultOfAMissIsZero(t *testing.T) {
	p := program(rewrite.TrimPathPrefix("/api"), rewrite.RewritePathTemplate("/users/{id}", "/u/{id}"), rewrite.DeleteQuery("a"))
	if k := requestTo(t, p, "/other"); k.result != (rewrite.Result{}) {
		t.Errorf("got %+v", k.result)
	}
}

// onlyPath is a Router with one route.
type onlyPath string

func (p onlyPath) SameRoute(u rewrite.URL) bool { return u.Path == string(p) }

func ExampleInverse_WithRouter() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}")}}, nil)
	client := rewrite.URL{Path: "/index.php", RawQuery: "p=7"}
	upstream := client
	result, _ := program.Apply(rewrite.AfterLocation, &upstream, nil)
	inverse := rewrite.NewInverse(client, upstream, result)

	fmt.Println(inverse.Location("/posts/8?p=3")) // mapping it would lose p=3
	fmt.Println(inverse.WithRouter(onlyPath("/index.php")).Location("/posts/8?p=3"))
	// Output:
	// /posts/8?p=3 false
	// /index.php?p=8 true
}

// followsTo is the slow reference for a URL that arrives.
func followsTo(p *rewrite.Program, k knownRewrite, location string, goal rewrite.URL) bool {
	next, _ := rewrite.Parse(location)
	next.Scheme = k.client.Scheme
	if cleaned := next; new(rewrite.Input).Clean(&cleaned, nil) != nil {
		return false
	}
	followed, err := applyHooks(p, next)
	got, want := meaningOf(followed.upstream), meaningOf(goal)
	byName := func(pairs []string) map[string][]string {
		values := map[string][]string{}
		for _, pair := range pairs {
			name, _, _ := strings.Cut(pair, "=")
			values[name] = slices.Compact(append(values[name], pair))
		}
		return values
	}
	have, wanted := byName(got.pairs), byName(want.pairs)
	maps.DeleteFunc(have, func(name string, _ []string) bool { return wanted[name] == nil })
	return err == nil && strings.EqualFold(got.host, k.upstream.Host) && slices.Equal(got.segments, want.segments) && maps.EqualFunc(have, wanted, slices.Equal)
}

func TestALocationArrivesIfItCan(t *testing.T) {
	r, outcomes := testseed.Rand(t, 51, 3), map[string]int{}
	for range 6000 {
		rules := rewritetest.Rules(r, 1+r.IntN(4))
		p := rewrite.MustCompile(rules, anyHost)
		if p.Invertible() != nil {
			continue
		}
		var requests []knownRewrite
		for range 8 {
			client := rewritetest.CleanURLFor(r, rules)
			client.Scheme = "http"
			if k, err := applyHooks(p, client); err == nil {
				k.aliases = []string{"up.internal"}
				requests = append(requests, k)
			}
		}
		for _, k := range requests {
			goal := requests[r.IntN(len(requests))].upstream
			goal.RawQuery = []string{goal.RawQuery, k.client.RawQuery, goal.RawQuery + "&" + k.client.RawQuery}[r.IntN(3)]
			if new(rewrite.Input).Clean(&goal, nil) != nil || strings.HasPrefix(goal.Path, "//") {
				continue
			}
			target := string(goal.AppendTarget(nil))
			mapped, changed := k.inverse().WithRouter(onlyPath("none")).Location("//up.internal" + target)
			own := "//" + k.client.Host + target
			if !changed || mapped == "" || mapped == own {
				continue
			}
			want, outcome := mapped, "neither"
			if followsTo(p, k, "http:"+mapped, goal) {
				outcome = "mapped"
			} else if followsTo(p, k, "http:"+own, goal) {
				want, outcome = own, "own"
			}
			if got, _ := k.inverse().Location("//up.internal" + target); got != want {
				t.Fatalf("%v, request %v: Location %s became %s, want %s, because %s arrives", rules, k.client, target, got, want, outcome)
			}
			outcomes[outcome]++
		}
	}
	if outcomes["mapped"] < 500 || outcomes["own"] < 20 || outcomes["neither"] < 20 {
		t.Errorf("too few of some outcome: %v", outcomes)
	}
}

func TestArrivalWork(t *testing.T) {
	v := requestTo(t, program(rewrite.TrimPathPrefix("/api", "/v1"), rewrite.SetQuery("via", "gateway")), "/api/a").inverse()
	cost.NewCounter(t).Growth("pairs of a Location", 500, 5000, 20, func(n int) func() {
		location := "/b?via=x"
		for i := range n {
			location += fmt.Sprintf("&%d=1", i*7919%n)
		}
		return func() { v.Location(location) }
	})
}

func TestARelativeLocationIsKeptIfOnlyThatArrives(t *testing.T) {
	p := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewritePath("^/a/b$", "/")},
		{Hook: rewrite.Forward, Action: rewrite.Last(rewrite.TrimPathPrefix("/a"))},
		{Hook: rewrite.Forward, Action: rewrite.ReplacePathPrefix("/x", "/y")},
	}, nil)
	client := rewrite.URL{Scheme: "http", Host: "shop.example", Path: "/a/b"}
	sent := client
	result, _ := p.Apply(rewrite.AfterLocation, &sent, nil)
	if got, _ := rewrite.NewInverse(client, sent, result).Location("x"); got != "x" {
		t.Errorf("got %s, which the rules send to /y", got)
	}
}
