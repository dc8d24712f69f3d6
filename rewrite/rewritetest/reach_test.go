package rewritetest

// A property passes for a wrong rule if no URL meets that rule, so these tests count the URLs that do.

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
)

// A front is the rules that run before the one that is to be met.
type front struct {
	rules []rewrite.Rule
	base  string // with which they make every path begin
}

func inOrder(actions ...rewrite.Action) (rules []rewrite.Rule) {
	for _, action := range actions {
		rules = append(rules, rewrite.Rule{Order: -1, Action: action})
	}
	return rules
}

var fronts = map[string]front{
	"nothing":        {},
	"added prefix":   {inOrder(rewrite.AddPathPrefix("läden/v3/")), "/l%C3%A4den/v3"},
	"added prefixes": {inOrder(slices.Repeat([]rewrite.Action{rewrite.AddPathPrefix("/s")}, 4)...), "/s/s/s/s"},
	"stripped":       {inOrder(rewrite.StripPathSegments(7)), ""},
	"host from path": {inOrder(rewrite.HostFromPathPrefix()), ""},
	"all three":      {inOrder(rewrite.HostFromPathPrefix(), rewrite.StripPathSegments(2), rewrite.AddPathPrefix("/s")), "/s"},

	"by order": {[]rewrite.Rule{
		{Order: -1, Action: rewrite.AddPathPrefix("/s/t")},
		{Order: -2, Action: rewrite.StripPathSegments(2)},
	}, "/s/t"},
	"by hook": {[]rewrite.Rule{
		{Hook: rewrite.Forward, Order: -1, Action: rewrite.StripPathSegments(2)},
		{Hook: rewrite.BeforeLocation, Order: 1, Action: rewrite.Last(rewrite.AddPathPrefix("/s"))},
	}, "/s"},
}

// before returns rules that begin with the action, although it runs after the front.
func (f front) before(action rewrite.Action) []rewrite.Rule {
	return append([]rewrite.Rule{{Action: rewrite.Last(action)}}, f.rules...)
}

// lastMatch returns the index of the Last rule at AfterLocation that u meets without being refused, or -1.
func lastMatch(p *rewrite.Program, u rewrite.URL) int {
	if new(rewrite.Input).Clean(&u, nil) != nil {
		return -1
	}
	if _, err := p.Apply(rewrite.BeforeLocation, &u, nil); err != nil {
		return -1
	}
	_, index, err := p.ApplyIndex(rewrite.AfterLocation, &u, nil)
	if err != nil {
		return -1
	}
	return index
}

// assertMeets asserts that next meets the first rule often. Each rule of these tests is met by over one URL in 50,
// so chance alone does not make it fail.
func assertMeets(t *testing.T, p *rewrite.Program, next func() rewrite.URL, about ...any) {
	t.Helper()
	const most, wanted = 4000, 20
	met := 0
	for i := 0; i < most && met < wanted; i++ {
		if lastMatch(p, next()) == 0 {
			met++
		}
	}
	assert.Equal(t, wanted, met, "of %d URLs for %v", most, about)
}

// numbered joins 16 copies of text, each with its number in place of "#".
func numbered(text, separator string) string {
	copies := make([]string, 16)
	for i := range copies {
		copies[i] = strings.ReplaceAll(text, "#", fmt.Sprint(i))
	}
	return strings.Join(copies, separator)
}

// spelledActions returns the actions that look for something below base, each in its spellings.
func spelledActions(base string) (actions []rewrite.Action) {
	for _, path := range []string{"/order", "/café"} {
		path = base + path
		actions = append(actions, rewrite.TrimPathPrefix(path), rewrite.TrimPathText(path), rewrite.ReplacePathPrefix(path, "/n"),
			rewrite.ReplacePathText(path, "/n"), rewrite.RewritePathTemplate(path+"/{id}", "/n"), rewrite.RewriteURL(path+"?id={id}", "/n"))
	}
	for _, expr := range []string{`(?i)/order/\d+$`, `/people/[@~][a-z]+$`, `/a(:|=)[()]{3}[^\w./-]x`, `//x/(.*)`} {
		actions = append(actions, rewrite.RewritePath("^"+base+expr, "/n"), rewrite.ReplacePathRegex("^"+base+expr, "/n"), rewrite.RewritePath(expr, "/n"))
	}
	for _, host := range []string{"KOELN.example.", "xn--kln-sna.example", "köln.example", "ПРИМЕР.рф"} {
		actions = append(actions, rewrite.RewriteURL(host+base+"/news", "/n"), rewrite.RewriteURL("{t}."+host+base+"/news", "/n"),
			rewrite.ReplaceHostSuffix("."+host, "n.test"))
	}
	segments, labels := numbered("{p#}", "/"), numbered("{p#}", ".")
	return append(actions,
		rewrite.RewritePathTemplate(base+"/"+labels, "/"+segments),
		rewrite.RewriteURL(base+"/t?"+numbered("k#={p#}", "&"), "/"+segments),
		rewrite.RewriteURL(base+"/"+segments, labels+".test/"),
		rewrite.RewriteURL(labels+".example"+base+"/t", labels+".test/"),
	)
}

func TestURLsMeetEachActionInEachSpelling(t *testing.T) {
	r := source(t)
	for _, name := range slices.Sorted(maps.Keys(fronts)) {
		f := fronts[name]
		for _, action := range spelledActions(f.base) {
			rules := f.before(action)
			p := rewrite.MustCompile(rules, &rewrite.Options{AllowAnyHost: true})
			assertMeets(t, p, func() rewrite.URL { return CleanURLFor(r, rules) }, name, action)
		}
	}
}

// requestsOf returns a source of the URLs that CheckProxy sends, without sending any.
func requestsOf(t *testing.T, rules []rewrite.Rule, allowedHosts ...string) (*rewrite.Program, func() rewrite.URL) {
	opts := &ProxyOptions{Compile: &rewrite.Options{AllowedHosts: allowedHosts}, Requests: 100, Seed: testseed.Of(t, 0)}
	c, err := newProxyCheck("http://front.example", rules, opts)
	require.NoError(t, err)
	var batch []request
	return c.program, func() rewrite.URL {
		for ; len(batch) == 0; c.Seed++ {
			batch = c.generate(rules)
		}
		next := batch[0]
		batch = batch[1:]
		return c.url(next)
	}
}

func TestRequestsChooseAnAllowedHost(t *testing.T) {
	others := strings.Fields(numbered("north.other#.example", " "))
	for name, f := range fronts {
		for _, c := range []struct{ allowed, to string }{
			{"north.tenants.test", "{t}.tenants.test"},
			{"North.Tenants.Test.:8080", "{t}.tenants.test:8080"},
			{"süd.köln.test", "{t}.xn--kln-sna.test"},
			{"north.xn--kln-sna.test", "{t}.köln.test"},
			{"*.köln.test", "eu.{t}.test"},
		} {
			for _, from := range []string{"/t/{t}/{rest...}", "/t/{t...}", "/t?t={t}"} {
				action := rewrite.RewriteURL(f.base+from, c.to+"/")
				p, next := requestsOf(t, f.before(action), append([]string{c.allowed}, others...)...)
				assertMeets(t, p, next, name, c.allowed, action)
			}
		}
	}
}

// A proxy that compares hosts carelessly shows only on one that is nearly allowed.
func TestRequestsHaveAllowedHostsAndNearMissesInThePath(t *testing.T) {
	missing := map[string]bool{"xn--kln-sna.test": true, "XN--KLN-SNA.TEST": true, "xxn--kln-sna.test": true, "a.xn--sd-xka.test": true}
	_, next := requestsOf(t, inOrder(rewrite.HostFromPathPrefix()), "köln.test", "*.süd.test")
	for i := 0; i < 20_000 && len(missing) > 0; i++ {
		delete(missing, strings.Split(next().Path, "/")[1])
	}
	assert.Empty(t, missing)
}

func TestOneURLMeetsTheRulesOnBothSidesOfAMove(t *testing.T) {
	f := front{rules: inOrder(rewrite.TrimPathPrefix("/my/kiosk"), rewrite.AddPathPrefix("/store/v3"))}
	rules := f.before(rewrite.RewritePathTemplate("/store/v3/order/{id}", "/n"))
	p, r, both := rewrite.MustCompile(rules, nil), source(t), 0
	for range 2000 {
		u := CleanURLFor(r, rules)
		if strings.HasPrefix(u.Path, "/my/kiosk/") && lastMatch(p, u) == 0 {
			both++
		}
	}
	assert.Greater(t, both, 15)
}

func TestAMoveAtEitherEndOfALongListIsTakenBack(t *testing.T) {
	move := []rewrite.Rule{{Order: -1, Action: rewrite.StripPathSegments(3)}}
	var pages []rewrite.Rule
	for i := range 300 {
		pages = append(pages, rewrite.Rule{Action: rewrite.Last(rewrite.RewritePathTemplate(fmt.Sprint("/old/pages/number/", i), "/n"))})
	}
	for _, rules := range [][]rewrite.Rule{slices.Concat(move, pages), slices.Concat(pages, move)} {
		p, r, inTheMiddle := rewrite.MustCompile(rules, nil), source(t), 0
		for range 1000 {
			if index := lastMatch(p, CleanURLFor(r, rules)); 100 <= index && index < 200 {
				inTheMiddle++
			}
		}
		assert.Greater(t, inTheMiddle, 10)
	}
}

func TestAnyNumberOfStrippedSegmentsGivesAShortPath(t *testing.T) {
	r := source(t)
	for range 100 {
		u := CleanURLFor(r, inOrder(rewrite.StripPathSegments(1<<20), rewrite.StripPathSegments(-1)))
		assert.Less(t, len(u.Path), 2000)
	}
}
