package analysis_test

// The analysis confirms each difference and bypass by running a request through the real Site, but
// nothing confirms a proof. These tests do: they generate configurations, and check each proof by
// sending many short requests.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

// shortPaths returns all paths that consist of "/" and up to n of the symbols.
func shortPaths(n int, symbols ...string) []string {
	paths := []string{"/"}
	for from := 0; n > 0; n-- {
		for _, p := range paths[from:] {
			from++
			for _, s := range symbols {
				paths = append(paths, p+s)
			}
		}
	}
	return paths
}

var allPaths = slices.Concat(shortPaths(4, "a", "b", "/", ".", "%61", "%2f"), shortPaths(6, "a", "/"), []string{"/A/b"})

// rewritten runs a program on one URL, without the analysis. It returns the URL after
// BeforeLocation, the final URL, and how two sample Locations are mapped back. All are empty if the
// URL is refused.
func rewritten(p *rewrite.Program, client rewrite.URL) (seen [4]string) {
	if new(rewrite.Input).Clean(&client, nil) != nil {
		return seen
	}
	u, all := client, rewrite.Result{}
	for _, hook := range rewrite.Hooks() {
		result, err := p.Apply(hook, &u, nil)
		if err != nil {
			return [4]string{}
		}
		all = all.Then(result)
		if hook == rewrite.BeforeLocation {
			seen[0] = u.String()
		}
	}
	inverse := rewrite.NewInverse(client, u, all)
	seen[1] = u.String()
	seen[2], _ = inverse.Location("/b/z")
	seen[3], _ = inverse.Location(u.Scheme + "://" + u.Host + "/a/z")
	return seen
}

// checkPrograms returns the verdict on two generated programs, and an error if it is wrong.
func checkPrograms(seed uint64) (analysis.Verdict, error) {
	n := 1 + int(seed%3)
	g, h := newGenomes(seed, 3*n)
	hooks := []rewrite.Hook{rewrite.BeforeLocation, rewrite.AfterLocation, rewrite.AfterLocation, rewrite.AfterLocation, rewrite.Forward, rewrite.AfterLocation}
	rules := [2][]rewrite.Rule{g.rules(n, 0, hooks...), h.rules(n, 0, hooks...)}
	if seed%5 == 0 {
		slices.Reverse(rules[1])
	}
	if fmt.Sprint(rules[0]) == fmt.Sprint(rules[1]) {
		return unchanged, nil
	}
	verdict, err := checkRules(rules)
	return verdict, withSeed(seed, err)
}

func withSeed(seed uint64, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("seed %d: %w", seed, err)
}

// checkRules is checkPrograms for the given rules.
func checkRules(rules [2][]rewrite.Rule) (analysis.Verdict, error) {
	a, b := rewrite.MustCompile(rules[0], ruleOptions), rewrite.MustCompile(rules[1], ruleOptions)
	verdict := analysis.ComparePrograms(a, b, nil).Verdict
	if verdict != analysis.Proved {
		return verdict, nil
	}
	for i, path := range allPaths {
		for _, u := range []rewrite.URL{{Scheme: "http", Host: "x.w.test:81", RawQuery: "q=2&r=3&s"}, {Scheme: "https", Host: "H.test", RawQuery: "r&"}, {Scheme: "http", Host: "h.test"}} {
			u.Path = path
			if rewritten(a, u) != rewritten(b, u) {
				return verdict, fmt.Errorf("%v becomes %q by %v, and %q by %v", u, rewritten(a, u), rules[0], rewritten(b, u), rules[1])
			}
			if i > 250 {
				break
			}
		}
	}
	return verdict, nil
}

// unchanged stands in for the verdict if the two generated configurations are the same.
const unchanged analysis.Verdict = -1

// requestsFor returns the requests to send to the Sites that worlds describes in JSON. It combines
// listeners, hosts and short paths, and varies the method, a header, a cookie or the query only if
// the JSON mentions it.
func requestsFor(worlds string) (list []analysis.Request) {
	kinds := []analysis.Request{{}}
	vary := func(mention string, change func(*analysis.Request, string), values ...string) {
		for _, r := range kinds {
			for _, value := range values {
				if r := r; strings.Contains(strings.ToLower(worlds), mention) {
					r.Headers = slices.Clip(r.Headers)
					change(&r, value)
					kinds = append(kinds, r)
				}
			}
		}
	}
	setMethod := func(r *analysis.Request, v string) { r.Method = v }
	vary("methods", setMethod, "POST", "PUT")
	vary("307", setMethod, "HEAD", "PUT")
	vary(`"headers"`, func(r *analysis.Request, v string) { r.Headers = append(r.Headers, [2]string{"X", v}) }, "1", "11", "")
	vary("cookie", func(r *analysis.Request, v string) { r.Headers = append(r.Headers, [2]string{"Cookie", v}) }, "c=1", "d=2; c=1", "c=2")
	vary("query", func(r *analysis.Request, v string) { r.URL.RawQuery = v }, "q=1&r=2", "q=", "q=/x")
	places := []analysis.Request{{Port: 80, URL: rewrite.URL{Scheme: "http"}}, {Port: 443, URL: rewrite.URL{Scheme: "https"}}}
	if strings.Contains(worlds, "8080") {
		places = append(places, analysis.Request{Port: 8080, URL: rewrite.URL{Scheme: "http"}})
	}
	for i, r := range kinds {
		paths := append(shortPaths(3, "a", "b", "/", "%2F"), "/%61", "/%61/b", "/a.", "/a/a/b", "/a//b", "/a/b/a")
		if i > 0 {
			paths = []string{"/", "/a", "/a/", "/b", "/a/b", "/%2F"}
		}
		for _, place := range places {
			for _, r.URL.Host = range []string{"h.test", "H.test:81", "l.test", "x.test", "x.w.test", "y.x.w.test", "z"} {
				for _, r.URL.Path = range paths {
					r.Port, r.URL.Scheme = place.Port, place.URL.Scheme
					list = append(list, r)
				}
			}
		}
	}
	return list
}

func decide(s *site.Site, r analysis.Request) *site.Decision {
	d := new(site.Decision)
	s.Decide(d, r.ForSite(), nil)
	return d
}

// locations are what a backend may redirect to. "@" stands for its own address.
var locations = []string{
	"/b/z", "/", "/a", "/a/", "/b", "/z", "/a/z", "/a/b", "/a/b/z", "/b/z/y", "/b?q=z", "/z?q=1", "z", "../z",
	"http://@/", "http://@/z", "http://@/a/z", "http://@/a/b", "http://@/b/z", "//@/b/z/y",
}

// mappedBack describes what becomes of the Locations and cookies of a response. To save time, it tries all of
// them only for two hosts, and only if the path was rewritten.
func mappedBack(d *site.Decision, f *site.Forward) (mapped []string) {
	inverse := f.Inverse()
	isThorough := f.Result.Changed()&rewrite.PathChanged != 0 && (d.Client.Host == "h.test" || d.Client.Host == "x.w.test")
	if !isThorough {
		to, _ := inverse.Location(locations[0])
		return []string{to}
	}
	for _, location := range locations {
		to, _ := inverse.Location(strings.Replace(location, "@", f.Backend.Upstream, 1))
		mapped = append(mapped, to)
	}
	for _, path := range []string{"/", "/a", "/b", "/b/z"} {
		to, _ := inverse.SetCookie("c=1; Path=" + path)
		mapped = append(mapped, to)
	}
	return mapped
}

// answered describes what a Site does with one request, without the analysis. It returns false if
// the Site refuses the request before choosing a route, as it does for a disguised path, which
// proofs do not cover.
func answered(s *site.Site, r analysis.Request) (string, bool) {
	d := decide(s, r)
	switch {
	case d.Route == nil:
		return "no route", d.Status == 404
	case d.Location != "" || d.Response() != nil:
		scheme, _, _ := strings.Cut(d.Location, ":")
		defaultPort := map[string]string{"http": ":80/", "https": ":443/"}[scheme]
		return fmt.Sprint(d.Status, strings.Replace(d.Location, defaultPort, "/", 1), d.ResponseHeaders), true
	case d.Status != 0:
		return fmt.Sprint(map[string]uint32{fmt.Sprint(d.Status): 60}), true
	}
	e, total, shares := d.Route.Entry, uint32(0), make(map[string]uint32)
	for _, b := range e.Backends {
		total += b.Weight
	}
	for i, b := range e.Backends {
		f := d.Forward(i, nil)
		text := fmt.Sprint(f.Status)
		if f.Status == 0 {
			text = fmt.Sprint(b.Upstream, f.URL, mappedBack(d, &f), slices.Collect(f.RequestHeaders()), d.ResponseHeaders, e.Policies, e.Timeouts.Read)
		}
		if b.Weight > 0 {
			shares[text] += 60 * b.Weight / total
		}
	}
	return fmt.Sprint(shares), true
}

// checkSites returns the verdict on two generated Sites, and an error if a request refutes a proof.
func checkSites(seed uint64) (analysis.Verdict, error) {
	g, h := newGenomes(seed, worldGenes)
	a, textA := g.world()
	b, textB := h.world()
	if textA == textB {
		return unchanged, nil
	}
	verdict, err := checkWorlds(a, b, textA, textB)
	return verdict, withSeed(seed, err)
}

// checkRefactoring is checkSites for a Site and a variant that has been written differently, but mostly means the same.
func checkRefactoring(seed uint64) (analysis.Verdict, error) {
	g, _ := newGenomes(seed, refactoringGenes)
	before, after := g.refactoring()
	listener := site.Listener{Scheme: "http", Port: 80}
	a, textA := newWorld([2][]ingress.Entry{before}, listener)
	b, textB := newWorld([2][]ingress.Entry{after}, listener)
	verdict, err := checkWorlds(a, b, textA, textB)
	return verdict, withSeed(seed, err)
}

// checkWorlds is checkSites for the given Sites and their descriptions.
func checkWorlds(a, b *site.Site, textA, textB string) (analysis.Verdict, error) {
	report := analysis.Compare(a, b, nil)
	if report.Verdict != analysis.Proved {
		return report.Verdict, nil
	}
	for _, r := range requestsFor(textA + textB) {
		x, okX := answered(a, r)
		if y, okY := answered(b, r); okX && okY && x != y {
			return report.Verdict, fmt.Errorf("%v on port %d gets %s and %s from\n%s\n%s", r, r.Port, x, y, textA, textB)
		}
	}
	return report.Verdict, nil
}

// checkLint returns the verdict of Bypasses on a generated Site. It returns an error if a request
// reaches a route that Unreachable reports, or if requests show a bypass that was ruled out.
func checkLint(seed uint64) (analysis.Verdict, error) {
	g, _ := newGenomes(seed, worldGenes)
	s, text := g.world()
	dead, bypasses := analysis.Unreachable(s, nil), analysis.Bypasses(s, nil)
	sent := map[bool]map[string]bool{false: {}, true: {}}
	for _, r := range requestsFor(text) {
		d := decide(s, r)
		if slices.ContainsFunc(dead.Found, func(f analysis.DeadRoute) bool { return f.Route == d.Route }) {
			return 0, fmt.Errorf("seed %d: %v reaches a dead route of %s", seed, r, text)
		}
		for i := range 2 {
			if f := d.Forward(i, nil); f.Status == 0 && f.Backend.Weight > 0 {
				key, guarded := r.Method+f.Backend.Upstream+f.URL.Path, d.Route.Entry.Policies.Guarded()
				sent[guarded][key] = true
				if sent[!guarded][key] && bypasses.Verdict == analysis.Proved {
					return 0, fmt.Errorf("seed %d: %s is both guarded and open in %s", seed, key, text)
				}
			}
		}
	}
	return bypasses.Verdict, nil
}

// A check is a generated test. run builds the configurations for a seed, and returns the verdict of
// the analysis, with an error if real requests contradict it. seeds is how many a full run tries.
type check struct {
	name  string
	run   func(seed uint64) (analysis.Verdict, error)
	seeds uint64
}

// tried returns the number of seeds to try in this run.
func (c check) tried(t *testing.T) uint64 { return testsize.Of(t, c.seeds/5, c.seeds) }

// verdicts runs the check, and counts its verdicts.
func (c check) verdicts(t *testing.T) map[analysis.Verdict]int {
	verdicts := make(map[analysis.Verdict]int)
	c.count(t, verdicts, 0, c.tried(t))
	return verdicts
}

// count adds the verdicts for the seeds from first up to end.
func (c check) count(t *testing.T, verdicts map[analysis.Verdict]int, first, end uint64) {
	for seed := first; seed < end; seed++ {
		verdict, err := c.run(testseed.Of(t, seed))
		if err != nil {
			t.Error(err)
		}
		verdicts[verdict]++
	}
	t.Log(verdicts)
}

var (
	programs = check{"programs", checkPrograms, 1500}
	sites    = check{"sites", checkSites, 600}
	checks   = []check{programs, sites, {"refactorings", checkRefactoring, 300}, {"lint", checkLint, 300}}
)

func TestProofsHold(t *testing.T) {
	for _, c := range checks {
		t.Run(c.name, func(t *testing.T) {
			verdicts := c.verdicts(t)
			require.Positive(t, verdicts[analysis.Refuted])
			require.Greater(t, verdicts[analysis.Proved], 2*verdicts[analysis.Undecided])
		})
	}
}

func FuzzProofs(f *testing.F) {
	f.Add(uint64(0))
	f.Fuzz(func(t *testing.T, seed uint64) {
		for _, c := range append(checks, mixedPrograms, shortLists, longLists, movedRules) {
			_, err := c.run(seed)
			require.NoError(t, err)
		}
	})
}

// Both programs of each pair send the same URLs, but the second rule puts back what the first has written.
func TestRulesThatCannotBeUndoneCountForALaterOneThatCan(t *testing.T) {
	for _, c := range []struct{ a, b, later rewrite.Action }{
		{rewrite.RewritePath("^/(a)(.*)", "/$1$2"), rewrite.RewritePath("^/(a)(.*)", "/a$2"), rewrite.Last(rewrite.RewritePath("^/a(.*)", "/$1"))},
		{rewrite.RewritePath("^/[ab]/(.*)", "/a/$1"), rewrite.RewritePath("^/[ab]/(.*)", "/b/$1"), rewrite.StripPathSegments(1)},
	} {
		verdict, err := checkRules([2][]rewrite.Rule{{{Action: c.a}, {Action: c.later}}, {{Action: c.b}, {Action: c.later}}})
		require.NoError(t, err)
		require.NotEqual(t, analysis.Proved, verdict, c)
	}
}

// The first rule makes //a of /a//a. If the hook ends there, it drops a slash, and a response gets /a/ back instead of /a.
func TestTheEndOfAHookCountsBeforeARuleThatCannotBeUndone(t *testing.T) {
	first, second := rewrite.Rule{Action: rewrite.ReplacePathPrefix("/a", "/")}, rewrite.ReplacePathRegex("a+", "b")
	verdict, err := checkRules([2][]rewrite.Rule{{first, {Hook: rewrite.Forward, Action: second}}, {first, {Action: second}}})
	require.NoError(t, err)
	require.NotEqual(t, analysis.Proved, verdict)
}

// A Location that does not fit the template is tried with the hooks that have changed the request's path. Only in the
// first program do those include the last rule, which would take /a/z.
func TestTheHookOfARuleThatDoesNotMatchCounts(t *testing.T) {
	host, template := rewrite.Rule{Action: rewrite.SetHost("h.test")}, rewrite.RewritePathTemplate("/a/{x}b", "/b/{x}")
	last := rewrite.Rule{Hook: rewrite.Forward, Action: rewrite.RewriteURL("/a/{x}", "/b?q={x}")}
	verdict, err := checkRules([2][]rewrite.Rule{{host, {Hook: rewrite.Forward, Action: template}, last}, {host, {Action: template}, last}})
	require.NoError(t, err)
	require.NotEqual(t, analysis.Proved, verdict)
}
