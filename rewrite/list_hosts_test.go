package rewrite_test

// Long lists of templates that differ in the literal labels of their hosts.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
)

// hostTemplates returns n rules for a host in which %d is the number of the rule.
func hostTemplates(host string, n int) (rules []rewrite.Rule) {
	for i := range n {
		action := rewrite.RewriteURL(fmt.Sprintf(host, i)+"/", fmt.Sprintf("/%d/{a}/", i))
		rules = append(rules, rewrite.Rule{Action: rewrite.Last(action)})
	}
	return rules
}

func TestListTellsHostsApartByTheirLabels(t *testing.T) {
	fill := strings.NewReplacer("{a}", "de", "{b}", "x").Replace
	for _, host := range []string{"{a}.brand%d.example", "shop%d.{a}.example", "{a}.{b}.brand%d.example", "{a}.eu.brand%d.{b}", "www.brand%d.{a}"} {
		p, err := rewrite.Compile(hostTemplates(host, 200), nil)
		require.NoError(t, err, host)
		assert.Empty(t, p.Lint(), host)
		name := fill(fmt.Sprintf(host, 77))
		for asked, want := range map[string]string{
			name: "/77/de/p", strings.ToUpper(name) + ".:8443": "/77/de/p", "a." + name: "/p", name + ".a": "/p", "de": "/p", "[::1]": "/p", "": "/p",
		} {
			u := rewrite.URL{Host: asked, Path: "/p"}
			_, err := p.Apply(rewrite.AfterLocation, &u, nil)
			require.NoError(t, err)
			assert.Equal(t, want, u.Path, "%s for %s", host, asked)
		}

		hidden := rewrite.Rule{Action: rewrite.Last(rewrite.RewriteURL(name+"/p", "/q"))}
		assert.ErrorContains(t, rewrite.MustCompile(append(hostTemplates(host, 200), hidden), nil).Lint(), "of rule 77 matches first")
	}
}

func TestListOfManyShapesOfHostIsToldApartByItsQueries(t *testing.T) {
	var rules []rewrite.Rule
	for i := range 100 {
		from := fmt.Sprintf("%s{a}.example/?id=%d", strings.Repeat("x.", i), i)
		rules = append(rules, rewrite.Rule{Action: rewrite.Last(rewrite.RewriteURL(from, "/{a}"))})
	}
	assert.NoError(t, rewrite.Validate(rules, nil))
}

func TestWorkForHostsWithParameters(t *testing.T) {
	cost.NewCounter(t).Linear("Compile and Lint", 200, func(n int) func() {
		rules := hostTemplates("{a}.brand%d.example", n)
		return func() { rewrite.MustCompile(rules, nil).Lint() }
	})
}
