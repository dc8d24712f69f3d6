package analysis_test

// These tests generate pairs of programs with hosts, queries and long lists, and check each verdict
// by running many short URLs through both programs.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/analysis"
)

// A drawing is a source of random rules. They use so few hosts, paths and parameters that they
// often match the same URLs.
type drawing struct{ *rand.Rand }

func (d drawing) draw[T any](options ...T) T { return options[d.IntN(len(options))] }

// rewriteURL returns a random RewriteURL action. Each "@" in the target is replaced by a literal or
// by a variable of the source, so that "/b/@" becomes "/b/a" or "/b/{x}".
func (d drawing) rewriteURL() rewrite.Action {
	from := d.draw("", "", "", "h.test", "x.w.test", "{h}.test", "{h}.w.test") +
		d.draw("/a", "/b", "/a/b", "/{$}", "/", "/a/", "/a/{x}", "/{x}/b", "/{x}/{y}", "/a/{x...}") +
		d.draw("", "", "", "?q=1", "?q=2", "?q={v}", "?r={v}", "?q=1&r={v}", "?r=")
	values := []string{"a", "b"}
	for _, name := range []string{"h", "x", "y", "v"} {
		if strings.Contains(from, "{"+name) {
			values = append(values, "{"+name+"}", "{"+name+"}")
		}
	}
	to := d.draw("", "", "", "", "h.test", "n.test:81", "@.w.test") +
		d.draw("/a", "/@", "/b/@", "/b/", "/@/@", "/a/@.c", "/%41/@") +
		d.draw("", "", "", "?", "?q=@", "?r=@", "?s=@&q=1")
	for strings.Contains(to, "@") {
		to = strings.Replace(to, "@", d.draw(values...), 1)
	}
	return rewrite.RewriteURL(from, to)
}

var queryActions = []rewrite.Action{
	rewrite.DefaultQuery("q", "1"), rewrite.DefaultQuery("q", "2"), rewrite.DefaultQuery("r", "1"), rewrite.DeleteQueryPrefix("q"), rewrite.DeleteQueryPrefix("qq", "r"),
	rewrite.DeleteQuery("q"), rewrite.SetQuery("q", "1"), rewrite.AddQuery("r", "a"), rewrite.RenameQuery("r", "q"), rewrite.KeepQuery("q", "s"),
}

func (d drawing) rule() rewrite.Rule {
	var action rewrite.Action
	switch d.IntN(8) {
	case 0, 1, 2:
		action = d.rewriteURL()
	case 3, 4:
		action = d.draw(queryActions...)
	case 5:
		action = rewrite.LowerPath()
	default:
		action = d.draw(actions...)
		if action.String() == `ReplacePathRegex("a*", ".")` { // Apply refuses nearly all that it makes
			action = rewrite.LowerPath()
		}
	}
	if d.IntN(4) == 0 && !strings.Contains(action.Op().String(), "Query") {
		action = rewrite.Last(action)
	}
	return rewrite.Rule{Hook: d.draw(rewrite.BeforeLocation, rewrite.Forward, 0, 0, 0, 0, 0, 0), Action: action}
}

// listed returns a random Last rule, as a list of old addresses would have it.
func (d drawing) listed() rewrite.Rule {
	action := d.rewriteURL()
	if d.IntN(5) == 0 {
		action = d.draw(
			rewrite.TrimPathPrefix("/a"), rewrite.ReplacePathPrefix("/a/b", "/b"), rewrite.TrimPathText("/b"), rewrite.RewritePath("^/a/?$", "/b"),
			rewrite.RewritePath("^/a/([^/]+)$", "/b/$1"), rewrite.RewritePath("(?i)^/b/(.*)", "/$1"), rewrite.RewritePathTemplate("/{x}/a", "/b?q={x}"))
	}
	return rewrite.Rule{Action: rewrite.Last(action)}
}

// edit returns the rules after one of the changes that people make.
func (d drawing) edit(rules []rewrite.Rule, another func() rewrite.Rule) []rewrite.Rule {
	rules = slices.Clone(rules)
	i, j := d.IntN(len(rules)), d.IntN(len(rules))
	switch d.IntN(7) {
	case 0, 1:
		rules[i], rules[j] = rules[j], rules[i]
	case 2:
		rules[i] = another()
	case 3:
		rules = slices.Insert(rules, i, another())
	case 4:
		rules = slices.Delete(rules, i, i+1)
	case 5:
		rules = slices.Insert(rules, j, rules[i])
	default:
		d.Shuffle(len(rules), func(i, j int) { rules[i], rules[j] = rules[j], rules[i] })
	}
	return rules
}

func (d drawing) several(n int, one func() rewrite.Rule) (rules []rewrite.Rule) {
	for range n {
		rules = append(rules, one())
	}
	return rules
}

func mixedPair(d drawing) [2][]rewrite.Rule {
	rules := d.several(1+d.IntN(4), d.rule)
	return [2][]rewrite.Rule{rules, d.edit(rules, d.rule)}
}

func shortListPair(d drawing) [2][]rewrite.Rule {
	rules := d.several(2+d.IntN(5), d.listed)
	return [2][]rewrite.Rule{rules, d.edit(rules, d.listed)}
}

// longListPair returns lists that are too long to be compared as a whole. Most of their rules
// match none of the URLs that are tried. Some pairs have other rules too, and some differ in those.
func longListPair(d drawing) [2][]rewrite.Rule {
	rules := d.several(2+d.IntN(5), d.listed)
	for i := range 310 {
		rules = slices.Insert(rules, d.IntN(len(rules)+1), lastURL(fmt.Sprintf("/old/page/%d", i), "/new"))
	}
	before, after := d.several(d.IntN(4)/3, d.rule), d.several(d.IntN(4)/3, d.rule)
	pair := [2][]rewrite.Rule{slices.Concat(before, rules, after), nil}
	if d.IntN(8) == 0 {
		pair[1] = slices.Insert(slices.Clone(pair[0]), d.draw(0, d.IntN(len(rules)), len(pair[0])), d.rule())
		return pair
	}
	var places []int
	var special []rewrite.Rule
	for i, r := range rules {
		if !isFiller(r) {
			places, special = append(places, i), append(special, r)
		}
	}
	edited := d.edit(special, d.listed)
	if i := d.IntN(6 * len(special)); i < len(special) {
		edited = slices.Replace(slices.Clone(special), i, i+1, rewrite.Rule{Action: special[i].Action.Inner()})
	}
	for i, place := range slices.Backward(places) {
		rules = slices.Replace(rules, place, place+1, edited[min(i, len(edited)):]...)
		edited = edited[:min(i, len(edited))]
	}
	pair[1] = slices.Concat(before, rules, after)
	return pair
}

// movedRulePair returns rules whose results often match other rules. In the second version, one
// rule may have another hook or place, or may have gained or lost Last.
func movedRulePair(d drawing) [2][]rewrite.Rule {
	paths := []string{"/a", "/b", "/a/b", "/b/a", "/A/B", "/ba"}
	placed := func(action rewrite.Action) rewrite.Rule {
		return rewrite.Rule{Hook: d.draw(rewrite.BeforeLocation, rewrite.Forward, 0, 0), Action: d.draw(action, rewrite.Last(action))}
	}
	drawn := make([]rewrite.Action, 3+d.IntN(4))
	var rules []rewrite.Rule
	for i := range drawn {
		from, to := d.draw(paths...), d.draw(paths...)
		exact := rewrite.RewriteURL(from, to)
		drawn[i] = d.draw(exact, exact, exact, exact, rewrite.ReplacePathPrefix(from, to), rewrite.LowerPath(), d.rewriteURL())
		rules = append(rules, placed(drawn[i]))
	}
	i := d.IntN(len(rules))
	others := slices.Delete(slices.Clone(rules), i, i+1)
	return [2][]rewrite.Rule{rules, slices.Insert(others, d.draw(i, d.IntN(len(rules))), placed(drawn[i]))}
}

// isFiller reports whether r is one of the rules with which longListPair pads its lists.
func isFiller(r rewrite.Rule) bool { return strings.Contains(r.Action.String(), "/old/") }

func lastURL(from, to string) rewrite.Rule {
	return rewrite.Rule{Action: rewrite.Last(rewrite.RewriteURL(from, to))}
}

// shortURLs combines the hosts, paths and queries that the drawn rules tell apart.
var shortURLs = func() (list []rewrite.URL) {
	paths := []string{"/", "/a", "/b", "/a/", "/b/", "/a/b", "/a/a", "/b/b", "/b/a", "/A/B", "/%61/%42", "/a/b/a", "/a//", "//b", "/a/_", "/ba"}
	queries := []string{"", "q=1", "q=2&r=a", "r=b&q=%31&q=3", "r=", "q=A+%&r=/", "s=1&qq&q=a", "q&", "r=1&", "r=%&q=_"}
	for _, host := range []string{"z", "h.test", "X.w.test.:81", "a.test", "_a.w.test", "[::1]"} {
		for _, path := range paths {
			for _, query := range queries {
				list = append(list, rewrite.URL{Scheme: "http", Host: host, Path: path, RawQuery: query})
			}
		}
	}
	return list
}()

// observed runs a program on one URL, without the analysis. It returns the URL after BeforeLocation
// and the final URL, or nil if the URL is refused. If reverse is set, it adds how some sample
// Locations and a cookie are mapped back.
func observed(p *rewrite.Program, client rewrite.URL, reverse bool) (seen []string) {
	u, all := client, rewrite.Result{}
	for _, hook := range rewrite.Hooks() {
		result, err := p.Apply(hook, &u, nil)
		if err != nil {
			return nil
		}
		all = all.Then(result)
		if hook != rewrite.AfterLocation {
			seen = append(seen, u.String())
		}
	}
	if !reverse {
		return seen
	}
	inverse := rewrite.NewInverse(client, u, all)
	for _, location := range []string{"/login", "/b/z?q=z", u.Path, u.Path + "?" + u.RawQuery, "//" + u.Host + u.Path, "//" + u.Host + "/login"} {
		mapped, _ := inverse.Location(location)
		seen = append(seen, mapped)
	}
	cookie, _ := inverse.SetCookie("a=b; Path=" + u.Path)
	return append(seen, cookie)
}

// checkPair returns the run function of a check for the pairs of programs that newPair draws. It
// fails if a URL refutes a proof, or if both programs treat a witness alike, which is the request
// of a reported Difference.
func checkPair(newPair func(drawing) [2][]rewrite.Rule) func(seed uint64) (analysis.Verdict, error) {
	return checkPairBy(analysis.ComparePrograms, newPair)
}

type comparer func(a, b *rewrite.Program, opts *analysis.Options) analysis.Report[analysis.Difference]

func checkPairBy(compare comparer, newPair func(drawing) [2][]rewrite.Rule) func(seed uint64) (analysis.Verdict, error) {
	return func(seed uint64) (analysis.Verdict, error) {
		pair, reverse := newPair(drawing{rand.New(rand.NewPCG(seed, 2))}), seed%2 == 0
		opts := &rewrite.Options{AllowedHosts: []string{"a", drawing{rand.New(rand.NewPCG(seed, 3))}.draw("*.w.test", "b.w.test")}}
		a, b := rewrite.MustCompile(pair[0], opts), rewrite.MustCompile(pair[1], opts)
		if fmt.Sprint(pair[0]) == fmt.Sprint(pair[1]) {
			return unchanged, nil
		}
		fail := func(what string, u rewrite.URL) error {
			for side := range pair {
				pair[side] = slices.DeleteFunc(pair[side], isFiller)
			}
			return fmt.Errorf("seed %d: %s: %v becomes %q by %v, and %q by %v", seed, what, u, observed(a, u, reverse), pair[0], observed(b, u, reverse), pair[1])
		}
		report := compare(a, b, &analysis.Options{URLsOnly: !reverse})
		for _, d := range report.Found {
			if u := d.Request.URL; slices.Equal(observed(a, u, reverse), observed(b, u, reverse)) {
				return report.Verdict, fail("a false witness", u)
			}
		}
		for _, u := range shortURLs {
			if report.Verdict == analysis.Proved && !slices.Equal(observed(a, u, reverse), observed(b, u, reverse)) {
				return report.Verdict, fail("a false proof", u)
			}
		}
		return report.Verdict, nil
	}
}

var (
	mixedPrograms = check{"mixed programs", checkPair(mixedPair), 1250}
	shortLists    = check{"short lists", checkPair(shortListPair), 500}
	longLists     = check{"long lists", checkPair(longListPair), 350}
	movedRules    = check{"moved rules", checkPairBy(analysis.CompareChanges, movedRulePair), 1500}
)

func TestHeavyMostProgramsAreDecided(t *testing.T) {
	optin.Heavy.Require(t)
	for _, c := range []check{mixedPrograms, shortLists, longLists, movedRules} {
		t.Run(c.name, func(t *testing.T) {
			verdicts, percent := c.verdicts(t), 5
			if c.name == movedRules.name { // a rule in another hook can change how a response is mapped back; see triedAlike
				percent = 10
			}
			enoughAreDecided := func() bool {
				pairs := verdicts[analysis.Proved] + verdicts[analysis.Refuted] + verdicts[analysis.Undecided]
				return verdicts[analysis.Proved] > pairs/5 && 100*verdicts[analysis.Undecided] < percent*pairs
			}
			// The limit is near the share of all pairs, so another seed's sample can pass it by chance. It is then enlarged.
			for n := c.tried(t); n < testseed.Either(t, 0, 4*c.seeds) && !enoughAreDecided(); n *= 2 {
				c.count(t, verdicts, n, 2*n)
			}
			require.True(t, enoughAreDecided(), "want over 20 %% proved and under %d %% undecided, got %v", percent, verdicts)
		})
	}
}

// Both make /2 of /a//?q=2, but only one has dropped a slash before the template, and puts it back.
func TestSlashesThatAHookDropsAreMappedBack(t *testing.T) {
	rulesWith := func(second rewrite.Hook) []rewrite.Rule {
		return []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/a")}, {Hook: second, Action: rewrite.RewriteURL("/?q={x}", "/{x}")}}
	}
	apart, together := rulesWith(rewrite.Forward), rulesWith(rewrite.AfterLocation)
	require.Equal(t, analysis.Refuted, compareRules(apart, together).Verdict)

	a, b := rewrite.MustCompile(apart, nil), rewrite.MustCompile(together, nil)
	require.Equal(t, analysis.Proved, analysis.ComparePrograms(a, b, &analysis.Options{URLsOnly: true}).Verdict)
}

func TestLowerPathChangesAValueMovedFromTheQuery(t *testing.T) {
	last, lower := lastURL("/docs?a=b&p={v}", "/docs/{v}"), rewrite.Rule{Action: rewrite.LowerPath()}
	report := compareRules([]rewrite.Rule{last, lower}, []rewrite.Rule{{Action: last.Action.Inner()}, lower})
	require.Equal(t, "path", summary(report))
}

// TestPlantedFaultsInURLsAreNoticed is like TestPlantedFaultsAreNoticed for hosts, queries and
// lists.
func TestPlantedFaultsInURLsAreNoticed(t *testing.T) {
	for name, c := range map[string]struct {
		check
		spoil func(*inspect.Step)
	}{
		"the analysis believes that no host matches": {shortLists, func(s *inspect.Step) {
			if s.URL.Host != nil {
				s.URL.Host[0] = inspect.Part{Text: "NEVER"}
			}
		}},
		"the analysis overlooks queries":           {shortLists, func(s *inspect.Step) { s.Pass, s.Prepend, s.URL.Pairs = inspect.QueryPass{}, nil, nil }},
		"the analysis overlooks DeleteQueryPrefix": {mixedPrograms, func(s *inspect.Step) { s.Pass.Prefixes = nil }},
		"the analysis believes that no rules overlap": {longLists, func(s *inspect.Step) {
			for i := range s.Paths {
				s.Paths[i].Outlines = []string{fmt.Sprintf("/%x", fmt.Sprint(s.Paths[i].Expr, s.URL))}
				s.Paths[i].Caseless = nil
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			analysis.SpoilSteps(t, c.spoil)
			var err error
			for seed := uint64(0); seed < c.seeds && err == nil; seed++ {
				_, err = c.run(testseed.Of(t, seed))
			}
			require.ErrorContains(t, err, "a false proof")
		})
	}
}
