package analysis_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/ingress/urlparts"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

// A redirect whose template replaces whole parts of the URL is proved equal to the redirect by the
// corresponding rules, and to no other. There is no proof if the template can leave a URL
// unchanged, because such a URL is not redirected. A few replayed requests check each proof.
func TestHeavyTemplatesEqualRules(t *testing.T) {
	optin.Heavy.Require(t)
	type form struct {
		parts urlparts.Parts
		rules []rewrite.Rule
	}
	forms := []form{{parts: urlparts.Own}}
	replace := func(edit func(*urlparts.Parts), a rewrite.Action) {
		for _, f := range forms {
			edit(&f.parts)
			forms = append(forms, form{f.parts, slices.Concat(f.rules, rulesOf(a))})
		}
	}
	replace(func(p *urlparts.Parts) { p.Scheme = "https" }, rewrite.SetScheme("https"))
	replace(func(p *urlparts.Parts) { p.Host = "b.example" }, rewrite.SetHostname("b.example"))
	replace(func(p *urlparts.Parts) { p.Port = "" }, rewrite.SetPort(""))
	replace(func(p *urlparts.Parts) { p.Path = "/new" }, rewrite.SetPath("/new"))
	replace(func(p *urlparts.Parts) { p.Query = "" }, rewrite.DropQuery())
	old := route.Pattern{Host: "h", Path: "/old"}
	for i, f := range forms[1:] {
		written := siteOf(t, entry{Pattern: old, Redirect: &ingress.Redirect{Pattern: urlparts.Pattern, Template: f.parts.String()}})
		for j, g := range forms[1:] {
			ruled := siteOf(t, entry{Pattern: old, Redirect: &ingress.Redirect{Rules: g.rules}})
			changesAll := f.parts.Host != urlparts.Own.Host || f.parts.Path != urlparts.Own.Path
			proved := analysis.Compare(written, ruled, nil).Verdict == analysis.Proved
			keepsPort80 := f.parts.Scheme != urlparts.Own.Scheme && f.parts.Port == urlparts.Own.Port // which the rules drop
			require.Equal(t, i == j && changesAll && !keepsPort80, proved, "%v and %v", f.parts, g.parts)
			for _, url := range []string{"http://h/old", "https://H.:81/old/%2F:1?a=/?b", "http://h:80/old/x?"} {
				u, err := rewrite.Parse(url)
				require.NoError(t, err)
				assert.False(t, proved && analysis.Replayer(written, ruled, nil)(analysis.Request{URL: u}).What != "", "%v: %s", f.parts, url)
			}
		}
	}
}

// A dialect's redirect keeps the client's port 80, which the same rules drop in any other entry.
func TestSameRulesDifferInTheDefaultPort(t *testing.T) {
	for want, rules := range map[string][]rewrite.Rule{
		"location": rulesOf(rewrite.SetScheme("https")),
		"":         rulesOf(rewrite.SetScheme("https"), rewrite.SetPort("")),
	} {
		e := entry{When: route.Conditions{Scheme: "http"}, Redirect: &ingress.Redirect{Rules: rules}}
		own, _ := site.New([]entry{e}, nil)
		e.Source = ingress.Source{Kind: "Ingress", Name: "shop"}
		ofDialect, _ := site.New([]entry{e}, nil)
		request := analysis.Request{URL: rewrite.URL{Scheme: "http", Host: "h:80", Path: "/"}}
		assert.Equal(t, want, analysis.Replayer(own, ofDialect, nil)(request).What)

		report := analysis.Compare(own, ofDialect, nil)
		assert.Equal(t, want == "", report.Verdict == analysis.Proved, rules)
		assert.Equal(t, want == "", len(report.Found) == 0, rules)
	}
}

// Both templates expand to the same text, but only the second lets /w/.example choose the domain.
func TestTemplatesThatEndTheHostElsewhere(t *testing.T) {
	redirecting := func(path, template string) *site.Site {
		return siteOf(t, entry{Redirect: &ingress.Redirect{Pattern: `^https?://[^/]+` + path, Template: template}})
	}
	report := analysis.Compare(redirecting(`/w/(.*)$`, "https://w$1/"), redirecting(`/(w)/(.*)$`, "https://$1$2/"), nil)
	assert.NotEqual(t, analysis.Proved, report.Verdict)
	report = analysis.Compare(redirecting(`/w(/.*)$`, "https://w.example$1"), redirecting(`/w/(.*)$`, "https://w.example/$1"), nil)
	assert.Equal(t, analysis.Proved, report.Verdict)
}
