package analysis_test

// These tests mislead the analysis, and expect the checks of soundness_test.go to notice the false
// proof. Each fault has a fixed witness, because a generated one changes with every new action.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/ingress/insite"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestPlantedFaultsAreNoticed(t *testing.T) {
	t.Run("in steps", testFaultsInSteps)
	t.Run("in layouts", testFaultsInLayouts)
}

// expectNoticed runs a check on a witness before and after a fault is planted.
func expectNoticed(t *testing.T, check func() (analysis.Verdict, error), plant func()) {
	verdict, _ := check()
	require.Equal(t, analysis.Refuted, verdict, "without the fault")
	plant()
	verdict, err := check()
	require.Equal(t, analysis.Proved, verdict, "with the fault")
	require.Error(t, err, "the false proof went unnoticed")
}

func testFaultsInSteps(t *testing.T) {
	type rules = []rewrite.Rule
	trim, add := rewrite.TrimPathPrefix("/a"), rewrite.AddPathPrefix("/b")
	for name, fault := range map[string]struct {
		spoil func(*inspect.Step)
		a, b  rules
	}{
		"Last is ignored": {
			func(s *inspect.Step) { s.Last = false },
			rules{{Action: trim}, {Action: add}}, rules{{Action: rewrite.Last(trim)}, {Action: add}},
		},
		"only the first prefix of a rule is seen": {
			func(s *inspect.Step) { s.Paths = s.Paths[:min(len(s.Paths), 1)] },
			rules{{Action: trim}}, rules{{Action: rewrite.TrimPathPrefix("/a", "/b")}},
		},
		"every rule seems reversible by its prefix": {
			func(s *inspect.Step) { s.Reverse = inspect.ByPrefix },
			rules{{Action: rewrite.RewritePathTemplate("/a/{x}", "/b/{x}")}}, rules{{Action: rewrite.RewritePath("^/a/([^/]+)$", "/b/$1")}},
		},
		"dropping the query is overlooked": {
			func(s *inspect.Step) { s.Pass.DropsOthers = false },
			rules{{Action: rewrite.RewritePath(".", "/a")}}, rules{{Action: rewrite.RewritePath(".", "/a?")}},
		},
		"lazy repetition is taken for greedy": {
			func(s *inspect.Step) { s.Paths[0].Expr = strings.ReplaceAll(s.Paths[0].Expr, "+?", "+") },
			rules{{Action: rewrite.ReplacePathRegex("a+", "b")}}, rules{{Action: rewrite.ReplacePathRegex("a+?", "b")}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			check := func() (analysis.Verdict, error) { return checkRules([2]rules{fault.a, fault.b}) }
			expectNoticed(t, check, func() { analysis.SpoilSteps(t, fault.spoil) })
		})
	}
}

// The two Sites of a witness differ in the backend of their only route.
func testFaultsInLayouts(t *testing.T) {
	for name, fault := range map[string]struct {
		spoil       func(*insite.Layout)
		table, port int
		when        route.Conditions
	}{
		"the listeners are overlooked":            {spoil: func(l *insite.Layout) { l.Listeners = nil }, table: 1, port: 8080},
		"all tables but the first are overlooked": {spoil: func(l *insite.Layout) { l.Tables = l.Tables[:1] }, table: 1, port: 80},
		"the lookup gets no method and no headers": {
			spoil: func(l *insite.Layout) {
				locate := l.Locate
				l.Locate = func(r site.Request) *site.Route { return locate(site.Request{URL: r.URL, Port: r.Port}) }
			},
			port: 80, when: route.Conditions{Methods: []string{"POST"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			world := func(service string) (*site.Site, string) {
				var entries [2][]ingress.Entry
				pattern := route.Pattern{Host: "h.test", Path: "/a/b"}
				entries[fault.table] = []ingress.Entry{{Pattern: pattern, When: fault.when, Backends: []ingress.Backend{backend(service, 1)}}}
				return newWorld(entries, site.Listener{Scheme: "http", Port: fault.port})
			}
			a, textA := world("s")
			b, textB := world("t")
			check := func() (analysis.Verdict, error) { return checkWorlds(a, b, textA, textB) }
			expectNoticed(t, check, func() { analysis.SpoilLayouts(t, fault.spoil) })
		})
	}
}

// An action without a translation may cost proofs, but never gives a false one.
func TestProofsHoldBesideUnknownActions(t *testing.T) {
	analysis.SpoilSteps(t, func(s *inspect.Step) {
		isTextPrefix := s.Reverse == inspect.ByPrefix && s.Dots != inspect.KeepsDots
		if isTextPrefix || s.Op != 0 {
			*s = inspect.Step{Op: inspect.OpUnknown, Args: []string{fmt.Sprint(*s)}, Last: s.Last, Dots: inspect.AddsDots}
		}
	})
	for _, c := range []check{programs, sites, mixedPrograms, shortLists} {
		require.Positive(t, c.verdicts(t)[analysis.Proved], c.name)
	}
}
