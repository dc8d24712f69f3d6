package site_test

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/ingress/insite"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// The tool counts its coverage by the brief explanation, so that must miss nothing that has run.
func TestBriefExplanationHasAllThatMatched(t *testing.T) {
	list := func(hook rewrite.Hook, from, to string) (rules []rewrite.Rule) {
		for i := range 10 {
			rules = append(rules, rewrite.Rule{Hook: hook, Action: rewrite.Last(rewrite.RewriteURL(fmt.Sprint(from, i), fmt.Sprint(to, i)))})
		}
		return append(rules, rewrite.Rule{Hook: hook, Action: rewrite.ReplacePathText(from+"dots", "/.")})
	}
	backends := []ingress.Backend{{Upstream: "a:80", Weight: 1, Rules: list(rewrite.Forward, "/c/", "/d/")}}
	front, _ := site.New([]ingress.Entry{
		{Pattern: route.Pattern{Path: "/a"}, Rules: list(rewrite.BeforeLocation, "/a/", "/b/"), Backends: backends},
		{Pattern: route.Pattern{Path: "/b"}, Rules: list(rewrite.AfterLocation, "/b/", "/c/"), Backends: backends},
	}, nil)
	behind, _ := site.New([]ingress.Entry{
		{Pattern: route.Pattern{Path: "/b/7"}, Response: &ingress.Response{Status: 403}},
		{Pattern: route.Pattern{Path: "/c"}, Backends: backends},
	}, nil)
	s := site.Join(front, behind)

	summary := func(x *site.Explanation) (lines []string) {
		add := func(steps []rewrite.Step) {
			lines = append(lines, fmt.Sprint(slices.DeleteFunc(steps, func(s rewrite.Step) bool {
				return s.Code == rewrite.StepNoMatch || s.Code == rewrite.StepNotReached
			})))
		}
		for _, l := range x.Lookups {
			lines = append(lines, fmt.Sprintf("%v %p", l.URL, l.Chosen))
			add(l.Steps)
		}
		for _, steps := range append(x.ForwardSteps, x.Steps) {
			add(steps)
		}
		return lines
	}
	for _, path := range []string{"/a/3", "/a/7", "/a/x", "/a/dots", "/b/0", "/b/7", "/b/dots.", "/c/9", "//b/7", "/x", "/%zz"} {
		r := site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: path}}
		require.Equal(t, summary(s.Explain(r)), summary(insite.ExplainBriefly(s, netip.Addr{}, r)), path)
	}
}
