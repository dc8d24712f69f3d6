// Tests that expressions and literal paths are tried in Traefik's order.

package traefik_test

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/traefik"
)

const pathmatcher = "traefik.ingress.kubernetes.io/router.pathmatcher"

// hostOf returns two Ingresses for the host h: "regex" with the expressions and "plain" with the
// prefixes in paths. The Services are x0, x1, ... for the expressions and p0, p1, ... for the prefixes.
func hostOf(expressions, paths []string) []*ingress.Ingress {
	regex, plain := web("/", "", map[string]string{pathmatcher: "PathRegexp"}), web("/", "", nil)
	regex.Name, plain.Name = "regex", "plain"
	regex.Rules[0].Paths, plain.Rules[0].Paths = nil, nil
	for i, s := range expressions {
		regex.Rules[0].Paths = append(regex.Rules[0].Paths, ingress.Path{Path: s, Backend: service(fmt.Sprint("x", i))})
	}
	for i, s := range paths {
		plain.Rules[0].Paths = append(plain.Rules[0].Paths, ingress.Path{Path: s, Type: "Prefix", Backend: service(fmt.Sprint("p", i))})
	}
	return []*ingress.Ingress{regex, plain}
}

// wantService is a model of Traefik. It returns the Service of the longest rule that matches path.
func wantService(expressions, paths []string, path string) string {
	type rule struct {
		text, service string
		match         bool
	}
	var rules []rule
	for i, s := range expressions {
		rules = append(rules, rule{s, fmt.Sprint("x", i), regexp.MustCompile(s).MatchString(path)})
	}
	for i, s := range paths {
		s = strings.TrimSuffix(s, "/")
		rules = append(rules, rule{paths[i], fmt.Sprint("p", i), path == s || strings.HasPrefix(path, s+"/")})
	}
	slices.SortStableFunc(rules, func(a, b rule) int { return cmp.Compare(len(b.text), len(a.text)) })
	for _, r := range rules {
		if r.match {
			return r.service
		}
	}
	return ""
}

func TestLongestMatchingRuleWins(t *testing.T) {
	expressions := []string{"^/a.*", "^/a/[bc]+", "b", "^/(a|b)/c/d$", "/c", "^/ab", "(?i)^/A"}
	paths := []string{"/", "/a", "/a/b", "/a/bb/c/d", "/ab/", "/abc", "/b/c/d/e", "/c/d-e.f", "/x"}
	requests := []string{"/", "/a", "/a/b", "/a/bb/c/d", "/a/bb/c/d/e", "/ab", "/ab/c", "/abc", "/abcd", "/b/c/d", "/b/c/d/e", "/c/d-e.f", "/c/d-eXf", "/x", "/x/b", "/A", "/x/c"}
	for set := 1; set < 1<<len(expressions); set++ {
		var some []string
		for i, s := range expressions {
			if set>>i&1 == 1 {
				some = append(some, s)
			}
		}
		got := traefik.New(nil).Rewrite(hostOf(some, paths), nil)
		assert.Empty(t, got.Problems)
		table, problems := ingress.Build(got.Entries, nil, func(e *ingress.Entry, _ *ingress.Compiled) (string, error) { return e.Backends[0].Service.Name, nil })
		for _, p := range problems {
			require.Equal(t, ingress.CodeShadowed, p.Code)
		}
		for _, path := range requests {
			name, _ := table.Lookup("h", path)
			require.Equal(t, wantService(some, paths, path), name, "%s with %v", path, some)
		}
	}
}

// A prefix overtakes a shorter expression whatever its length and characters.
func TestLongOrEscapedPrefixBeatsAShorterExpression(t *testing.T) {
	for _, path := range []string{"/a" + strings.Repeat("b", 400), "/abc%20def"} {
		list := hostOf([]string{"^/a.*"}, []string{path})
		assert.Empty(t, traefik.New(nil).Rewrite(list, nil).Problems)
		assert.Equal(t, "plain", winner(t, "http://h"+path, list...))
	}
}

// Only expressions become RegexFirst. The prefixes keep their type, on the same host and on another.
func TestOrderingKeepsThePathTypesAndAllEntries(t *testing.T) {
	list := append(hostOf([]string{"^/a.*"}, []string{"/bcdefgh", "/a"}), web("/a/b/c/d", "Prefix", nil))
	list[2].Rules[0].Host = "other"
	for _, e := range traefik.New(nil).Rewrite(list, nil).Entries {
		assert.Equal(t, e.Source.Name == "regex", e.Pattern.Type == route.RegexFirst, e.Pattern)
	}
	twice := hostOf([]string{"^/a.*", "^/b.*"}, nil)
	again := hostOf([]string{"^/a.*"}, nil)
	assert.Len(t, traefik.New(nil).Rewrite(append(twice, again...), nil).Entries, 3, "two objects of one name")
}

// A path that no table takes is one problem, however many entries it would have.
func TestBadPathIsReportedOnce(t *testing.T) {
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: traefik.New(nil)})
	require.NoError(t, err)
	for path, field := range map[string]string{"/a/../b": "Pattern.Path", "/": "Pattern.Host"} {
		in := web(path, "Prefix", map[string]string{middlewares: "default-s@kubernetescrd"})
		if field == "Pattern.Host" {
			in.Rules[0].Host = "h h"
		}
		got := d.Dispatch([]*ingress.Ingress{in}, world{"default/s": `{"redirectScheme": {"scheme": "https"}}`}.cluster())
		assert.Empty(t, got.Entries)
		require.Len(t, got.Problems, 1)
		assert.Equal(t, ingress.CodeBadEntry, got.Problems[0].Code)
		assert.Contains(t, got.Problems[0].Detail, field)
	}
}

func TestPriorityCompetesWithTheLengthOfOtherRules(t *testing.T) {
	rule := len(`Host("h") && PathPrefix("/a/b")`)
	for _, c := range []struct {
		path      string
		priority  int
		otherType string
		wins      bool
	}{
		{"/", rule + 1, "Prefix", true},
		{"/", rule - 1, "Prefix", false},
		{"/a/b", rule + 1, "Prefix", true},
		{"/a/b", rule - 1, "Prefix", false},
		{"/a/b/c", rule - 1, "Prefix", false},
		{"/a/b/c", 1, "Prefix", false},
		{"/a/b/c", math.MinInt, "Prefix", false},
		{"/a/b/c", 0, "Prefix", true},
		{"/", 1000, "Exact", true},
		{"/", math.MaxInt, "Exact", true},
		{"/", 1, "Exact", false},
	} {
		for _, key := range []string{long + "router.priority", short + "priority"} {
			ranked := web(c.path, "Prefix", map[string]string{key: fmt.Sprint(c.priority), long + "redirect-entry-point": "https"})
			other := named("other", web("/a/b", c.otherType, nil))
			url := map[string]string{"Prefix": "://h/a/b/c", "Exact": "://h/a/b"}[c.otherType]
			want := []string{"other", "other"}
			if c.wins {
				want = []string{"web redirect-scheme", "web"}
			}
			assert.Equal(t, want, []string{winner(t, "http"+url, ranked, other), winner(t, "https"+url, ranked, other)}, "%+v", c)
		}
	}
}

// Paths without a priority still compete with those of other controllers.
func TestPrioritiesOnlyWhereNeeded(t *testing.T) {
	for want, list := range map[string][]*ingress.Ingress{
		"[0 0 0]":   hostOf([]string{"^/a.*"}, []string{"/", "/bcdefgh"}),
		"[4 0 0 6]": hostOf([]string{"^/a.*"}, []string{"/", "/bcdefgh", "/abcdef"}),
		"[0 -27]":   append(hostOf(nil, []string{"/api"}), web("/", "Prefix", map[string]string{long + "router.priority": "1"})),
	} {
		var got []int
		for _, e := range traefik.New(nil).Rewrite(list, nil).Entries {
			got = append(got, e.Pattern.Priority)
		}
		assert.Equal(t, want, fmt.Sprint(got))
	}
}
