package site_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func siteOfEntries(entries ...ingress.Entry) (*site.Site, []ingress.Problem) {
	return site.New(entries, nil)
}

func TestNewPassesOnLint(t *testing.T) {
	backend := ingress.Backend{Upstream: "a:80", Weight: 1}
	forward := backend
	forward.Rules = []rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.SetPath("/x/$1")}}
	s, problems := siteOfEntries(
		ingress.Entry{Pattern: route.Pattern{Path: "/a"}, Rules: []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/a/*")}}, Backends: []ingress.Backend{backend, forward}},
		ingress.Entry{Pattern: route.Pattern{Path: "/b"}, Redirect: &ingress.Redirect{Rules: []rewrite.Rule{{Action: rewrite.RewritePath("^/b(.*)", `/c/\1`)}}}},
		ingress.Entry{Pattern: route.Pattern{Path: "/users/{id}"}, Backends: []ingress.Backend{backend}},
	)
	require.Len(t, problems, 4)
	for i, want := range []string{
		`^note: rule-never-matches: entry 0 .*: rules\[0\]: TrimPathPrefix: .*remove the wildcard`,
		`^note: rule-never-matches: entry 0 .*: backends\[1\].forward_rules\[0\]: SetPath: .*inserts \$1`,
		`^note: rule-never-matches: entry 1 .*: redirect.rules\[0\]: .*write \$1`,
		`^note: path: route-never-matches: entry 2 .*Template`,
	} {
		assert.Regexp(t, want, problems[i].Error())
	}
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Path: "/a"}}, nil)
	assert.Zero(t, d.Status)
}

func TestSlipsInRedirects(t *testing.T) {
	const pattern = "^http://h/(?P<page>.*)"
	for want, to := range map[string]ingress.Redirect{
		`location has $1`:           {Location: "https://x/$1"},
		`template has \1`:           {Pattern: pattern, Template: `https://x/\1`},
		`$10, which names no group`: {Pattern: pattern, Template: "https://x/$10"},
		`$1x, which names no group`: {Pattern: pattern, Template: "https://x/$1x"},
		``:                          {Pattern: pattern, Template: "https://x:8443/${1}0/$page/$$2/$0"},
	} {
		_, problems := siteOfEntries(ingress.Entry{Redirect: &to, Response: &ingress.Response{Status: 404}})
		if want == "" {
			assert.Empty(t, problems)
		} else if assert.Len(t, problems, 1, want) {
			assert.Contains(t, problems[0].Detail, want)
		}
	}
}

func TestTheSyntaxOfAFileInAHostOrALocation(t *testing.T) {
	for _, c := range []struct {
		host string
		to   ingress.Redirect
		want string
	}{
		{"“a.example”", ingress.Redirect{Location: "https://x/"}, `^note: host: route-never-matches: .*remove the quotes`},
		{"", ingress.Redirect{Location: "“https://x/”"}, `^note: redirect: rule-scope: .*remove the quotes`},
		{"", ingress.Redirect{Rules: []rewrite.Rule{{Action: rewrite.SetHost("“b.example”")}}}, `^note: rule-scope: .*remove the quotes`},
		{"", ingress.Redirect{Location: "https://x/new 302"}, `^error: .*a setting of its own`},
		{"", ingress.Redirect{Location: "/{{ .Values.to }}"}, `^error: .*write the value itself`},
		{"", ingress.Redirect{Location: "/a b"}, `^error: .*write %20`},
	} {
		_, problems := siteOfEntries(ingress.Entry{Pattern: route.Pattern{Host: c.host, Path: "/a", Type: route.Exact}, Redirect: &c.to})
		if assert.NotEmpty(t, problems, c.want) {
			assert.Regexp(t, c.want, problems[0].Error())
		}
	}
}

// An Ingress has no Template, and its controller has its own syntax for captures.
func TestRemediesForManifests(t *testing.T) {
	_, problems := siteOfEntries(ingress.Entry{
		Source: ingress.Source{Kind: "Ingress", Name: "web"}, Pattern: route.Pattern{Path: "/users/{id}"},
		Rules: []rewrite.Rule{{Action: rewrite.RewritePath("^/users/(.+)", "/u/:id")}}, Backends: []ingress.Backend{{Upstream: "a:80", Weight: 1}},
	})
	require.Len(t, problems, 2)
	assert.Contains(t, problems[0].Detail, `write the prefix "/users/"`)
	assert.Contains(t, problems[1].Detail, "the syntax of this controller")
}

func TestRemediesNameWhatExists(t *testing.T) {
	_, problems := siteOfEntries(
		ingress.Entry{Rules: []rewrite.Rule{{Action: rewrite.HostFromPathPrefix()}}},
		ingress.Entry{Pattern: route.Pattern{Path: "/man"}, Redirect: &ingress.Redirect{Rules: []rewrite.Rule{{Action: rewrite.SetPath("/manual#ls")}}}},
	)
	require.Len(t, problems, 2)
	assert.ErrorIs(t, problems[0], rewrite.ErrNoAllowedHosts)
	assert.Contains(t, problems[0].Detail, "Cluster.Rewrite.AllowedHosts")
	assert.Contains(t, problems[0].Reword(map[ingress.Option]string{ingress.OptionAllowedHosts: "with -allow"}), "choose with -allow;")
	assert.Contains(t, problems[1].Detail, "write pattern and template")

	r, err := ingress.CompileRedirect(&ingress.Redirect{Pattern: "^https://[^/]+/man/(.*)", Template: "/manual#${1}"}, nil)
	require.NoError(t, err)
	_, location, _ := r.Answer(ingress.RedirectRequest{URL: rewrite.URL{Scheme: "https", Host: "docs.example", Path: "/man/ls"}, Method: "GET"})
	assert.Contains(t, location, "/manual#ls")
}

func TestNotesOnTheScopeOfARule(t *testing.T) {
	const deeper, anyPath = "skips the deeper names", "on every path"
	for _, c := range []struct {
		host     string
		anyDepth bool
		from, to string
		note     string
	}{
		{"*.shop.example", true, "{t}.shop.example/", "/t/{t}/", deeper},
		{"*.Shop.example", true, "{t}.eu.shop.example/", "/t/{t}/", deeper},
		{"*.eu.shop.example", false, "{t}.shop.example/", "/t/{t}/", deeper},
		{"*.shop.example", false, "{t}.shop.example/", "/t/{t}/", ""},
		{"*.shop.example", true, "{t}.other.example/", "/t/{t}/", ""},
		{"*.shop.example", true, "www.shop.example/", "/www/", ""},
		{"a.shop.example", true, "{t}.shop.example/", "/t/{t}/", ""},
		{"", false, "/?p={id}", "/posts/{id}", anyPath},
		{"", false, "old.example/?page=news", "/news", anyPath},
		{"", false, "/{$}?p={id}", "/posts/{id}", ""},
		{"", false, "/?lang={lang}", "/{lang}/", ""},
		{"", false, "/{any...}?p={id}", "/posts/{id}", ""},
	} {
		rules := []rewrite.Rule{{Action: rewrite.RewriteURL(c.from, c.to)}}
		entry := ingress.Entry{Pattern: route.Pattern{Host: c.host}, Rules: rules, Backends: []ingress.Backend{{Upstream: "a:80", Weight: 1}}}
		_, problems := site.New([]ingress.Entry{entry}, &site.Options{Cluster: &ingress.Cluster{Table: &route.Options{AnyDepthWildcard: c.anyDepth}}})
		assert.Empty(t, rewrite.MustCompile(rules, nil).Lint(), c)
		if c.note == "" {
			assert.Empty(t, problems, c)
		} else if assert.Len(t, problems, 1, c) {
			assert.Regexp(t, `^note: rule-scope: entry 0 .*rules\[0\]: RewriteURL: .*`+c.note, problems[0].Error())
		}
	}
}
