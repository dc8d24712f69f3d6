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

func TestTheBackendsOwnPathNeedsTheSameRoute(t *testing.T) {
	const own, mapped = "/posts/8?p=3", "/index.php?p=8"
	posts := rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}")
	blog := func(path string) ingress.Entry {
		return ingress.Entry{Pattern: route.Pattern{Path: path}, Rules: []rewrite.Rule{{Action: posts}}, Backends: []ingress.Backend{{Upstream: "blog:80", Weight: 1}}}
	}
	other := ingress.Entry{Pattern: route.Pattern{Path: "/posts"}, Backends: []ingress.Backend{{Upstream: "other:80", Weight: 1}}}
	conditional := other
	conditional.When.Headers = []route.Condition{{Name: "X-Beta", Value: "1"}}
	redirecting := blog("/")
	redirecting.Redirect = &ingress.Redirect{Pattern: "^http://h/posts/(.*)", Template: "http://h/archive/${1}"}
	twoPrograms := blog("/")
	twoPrograms.Rules = []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/blog")}}
	twoPrograms.Backends[0].Rules = []rewrite.Rule{{Hook: rewrite.Forward, Action: posts}}

	for name, c := range map[string]struct {
		entries        []ingress.Entry
		request, gives string
	}{
		"the same route":            {[]ingress.Entry{blog("/")}, "/index.php", own},
		"no route":                  {[]ingress.Entry{blog("/index.php")}, "/index.php", mapped},
		"another route":             {[]ingress.Entry{blog("/"), other}, "/index.php", mapped},
		"a route for some clients":  {[]ingress.Entry{blog("/"), conditional}, "/index.php", mapped},
		"a redirect":                {[]ingress.Entry{redirecting}, "/index.php", mapped},
		"rules of the backend, too": {[]ingress.Entry{twoPrograms}, "/blog/index.php", own},
	} {
		s, problems := site.New(c.entries, nil)
		require.Empty(t, problems, name)
		var d site.Decision
		site.Join(s).Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: c.request, RawQuery: "p=7"}}, nil)
		f := d.Forward(0, nil)
		require.Equal(t, "/posts/7", f.URL.Path, name)

		got, _ := f.Inverse().Location("http://blog" + own)
		assert.Equal(t, "http://h"+c.gives, got, name)
		got, _ = f.Inverse().Location("/posts/8")
		assert.Equal(t, c.request+"?p=8", got, name)
	}
}
