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
		ingress.Entry{Pattern: route.Pattern{Path: "/b"}, Redirect: &ingress.Redirect{Rules: []rewrite.Rule{{Action: rewrite.RewritePath("^/b/(.+)", `/c/\1`)}}}},
		ingress.Entry{Pattern: route.Pattern{Path: "/users/{id}"}, Backends: []ingress.Backend{backend}},
	)
	require.Len(t, problems, 4)
	for i, want := range []string{
		`^note: rule-never-matches: entry 0 .*: Rules\[0\]: TrimPathPrefix: .*remove the wildcard`,
		`^note: rule-never-matches: entry 0 .*: Backends\[1\].Rules\[0\]: SetPath: .*inserts \$1`,
		`^note: rule-never-matches: entry 1 .*: Redirect.Rules\[0\]: .*write \$1`,
		`^note: path: route-never-matches: entry 2 .*Template`,
	} {
		assert.Regexp(t, want, problems[i].Error())
	}
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Path: "/a"}}, nil)
	assert.Zero(t, d.Status)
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
	assert.Contains(t, problems[1].Detail, "set Pattern and Template")

	r, err := ingress.CompileRedirect(&ingress.Redirect{Pattern: "^https://[^/]+/man/(.*)", Template: "/manual#${1}"}, nil)
	require.NoError(t, err)
	_, location, _ := r.Answer(ingress.RedirectRequest{URL: rewrite.URL{Scheme: "https", Host: "docs.example", Path: "/man/ls"}, Method: "GET"})
	assert.Contains(t, location, "/manual#ls")
}
