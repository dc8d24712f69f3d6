package analysis_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/analysis"
)

// inHooks compiles the first actions for AfterLocation, and the others for Forward.
func inHooks(first []rewrite.Action, second ...rewrite.Action) *rewrite.Program {
	var rules []rewrite.Rule
	for _, a := range first {
		rules = append(rules, rewrite.Rule{Action: a})
	}
	for _, a := range second {
		rules = append(rules, rewrite.Rule{Hook: rewrite.Forward, Action: a})
	}
	return rewrite.MustCompile(rules, nil)
}

// In each pair, both programs make the same paths.
func TestHiddenSegmentsAreRefusedAlike(t *testing.T) {
	type list = []rewrite.Action
	creates := rewrite.RewritePath(`^/@(\.\.;.*)`, "/u/$1")
	hides := rewrite.RewritePath(`^/u/(.*)`, "/v$1")
	scoped := rewrite.RewritePath(`^/@([^/;]+%2F[a-z]+)$`, "/u/$1")
	cut, extend := rewrite.RewritePath(`^/(a%2F[^/]*)x$`, "/$1"), rewrite.RewritePath(`^/(.+)`, "/${1}y")
	user := rewrite.RewritePath(`^/@(.+)`, "/u/$1")
	strip, trim := rewrite.RewritePath(`^/[^/]+/([^/].*)`, "/$1"), rewrite.ReplacePathPrefix("/api", "/@api")
	var old list
	for i := range 20 {
		old = append(old, rewrite.Last(rewrite.RewriteURL(fmt.Sprint("/old", i), "/new")))
	}
	spelled, copied := rewrite.RewritePath(`^/@\.\.;$`, "/..;"), rewrite.RewritePath(`^/@(\.\.;)$`, "/$1")
	joins, respells, end := rewrite.RewritePath(`^/(x?).*`, "/..$1;v"), rewrite.ReplacePathPrefix("/..;v", "/..;v"), rewrite.SetPath("/z")
	text, suffix := rewrite.ReplacePathText("/old", "/new"), rewrite.ReplacePathRegex(`\.php$`, ".html")
	for name, c := range map[string]struct {
		a, b *rewrite.Program
		want analysis.Verdict
	}{
		"spelled out, or copied":   {inHooks(list{spelled}), inHooks(list{copied}), analysis.Refuted},
		"the same in a list":       {inHooks(append(old[:20:20], spelled)), inHooks(append(old[:20:20], copied)), analysis.Refuted},
		"hidden in the same hook":  {inHooks(list{creates, hides}), inHooks(list{creates}, hides), analysis.Refuted},
		"excused in another hook":  {inHooks(list{joins, respells}, end), inHooks(list{joins}, respells, end), analysis.Refuted},
		"before an escaped slash":  {inHooks(list{scoped, hides}), inHooks(list{scoped}, hides), analysis.Refuted},
		"after an escaped slash":   {inHooks(list{cut, extend}), inHooks(list{cut}, extend), analysis.Refuted},
		"one removed and one made": {inHooks(list{strip, creates}), inHooks(list{strip}, creates), analysis.Undecided},

		"another spelling of the expression": {inHooks(list{strip}, user), inHooks(list{strip}, rewrite.RewritePath(`^/[@](..*)$`, "/u/$1")), analysis.Proved},
		"moved away from a prefix":           {inHooks(list{trim, user}), inHooks(list{trim}, user), analysis.Proved},
		"a text that cannot become dots":     {inHooks(list{text, strip}), inHooks(list{text}, strip), analysis.Proved},
		"a suffix":                           {inHooks(list{suffix, strip}), inHooks(list{suffix}, strip), analysis.Proved},
		"a later rule that never matches":    {inHooks(list{rewrite.SetPath("/a")}, user), inHooks(list{rewrite.SetPath("/a")}), analysis.Proved},
		"rules for different paths": {
			inHooks(list{rewrite.RewritePath(`^/a/(.+)`, "/b/$1/$1"), rewrite.RewritePath(`^/c/(.+)`, "/d/$1")}),
			inHooks(list{rewrite.RewritePath(`^/a/(.+)`, "/b/$1/$1")}, rewrite.RewritePath(`^/c/(.+)`, "/d/$1")), analysis.Proved,
		},
		"moved away from a text prefix": {
			inHooks(list{rewrite.ReplacePathText("/a", "/@a"), user}), inHooks(list{rewrite.ReplacePathText("/a", "/@a")}, user), analysis.Undecided,
		},
		"made, and gone before the hook ends": {inHooks(list{spelled, end}), inHooks(list{copied, end}), analysis.Undecided},
		"spelled out in two ways": {
			inHooks(list{rewrite.ReplacePathRegex("^/a", "/..;")}), inHooks(list{rewrite.RewritePath("^/a(.*)", "/..;$1")}), analysis.Undecided,
		},
		"whole segments in any hook": {
			inHooks(list{strip, rewrite.RewritePath(`^/a/([^/]+)/b$`, "/c/$1")}),
			inHooks(list{strip}, rewrite.RewritePath(`^/a/([^/]+)/b$`, "/c/$1")), analysis.Proved,
		},
		"spelled out on both sides": {
			inHooks(list{rewrite.AddPathPrefix("/..;"), rewrite.DeleteQuery("a", "b")}),
			inHooks(list{rewrite.DeleteQuery("b", "a")}, rewrite.AddPathPrefix("/..;")), analysis.Proved,
		},
	} {
		report := analysis.ComparePrograms(c.a, c.b, &analysis.Options{URLsOnly: true})
		assert.Equal(t, c.want, report.Verdict, "%s: %+v", name, report)
	}
}
