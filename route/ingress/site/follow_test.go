package site_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestTheBackendsOwnPathNeedsTheSameUpstream(t *testing.T) {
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
		"a route for some clients":  {[]ingress.Entry{blog("/"), conditional}, "/index.php", own},
		"another route to it":       {[]ingress.Entry{blog("/"), blog("/posts")}, "/index.php", own},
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

func TestALocationThatFitsNoTemplateIsMappedIfItReachesTheUpstream(t *testing.T) {
	page := rewrite.Rule{Action: rewrite.RewritePathTemplate("/p/{id}", "/product/{id}")}
	trim := rewrite.Rule{Action: rewrite.TrimPathPrefix("/shop")}
	backend := func(upstream string, weight uint32, actions ...rewrite.Action) ingress.Backend {
		b := ingress.Backend{Upstream: upstream, Weight: weight}
		for _, action := range actions {
			b.Rules = append(b.Rules, rewrite.Rule{Hook: rewrite.Forward, Action: action})
		}
		return b
	}
	entry := func(path string, backends ...ingress.Backend) ingress.Entry {
		e := ingress.Entry{Pattern: route.Pattern{Path: path}, Rules: []rewrite.Rule{page}, Backends: backends}
		if strings.HasPrefix(path, "/shop") {
			e.Rules = []rewrite.Rule{trim, page}
		}
		return e
	}
	when := func(e ingress.Entry, conditions route.Conditions) ingress.Entry {
		e.When = conditions
		return e
	}
	web, other := backend("web:80", 1), backend("other:80", 1)
	elsewhere := backend("web:80", 1, rewrite.AddPathPrefix("/v2"))
	testers := route.Conditions{Headers: []route.Condition{{Name: "X-Canary", Value: "1"}}}
	for name, c := range map[string]struct {
		prefix  string
		further ingress.Entry
		want    string
	}{
		"a prefix and a route of its own": {"/shop", entry("/shop/login", other), "http://h/shop/login"},
		"a prefix and a canary":           {"/shop", when(entry("/shop", other), testers), "http://h/shop/login"},
		"a canary":                        {"", when(entry("/", other), testers), "http://h/login"},
		"a route for POST":                {"", when(entry("/login", other), route.Conditions{Methods: []string{"POST"}}), "http://h/login"},
		"a route for GET":                 {"", when(entry("/login", other), route.Conditions{Methods: []string{"GET"}}), ""},
		"a route to the same upstream":    {"", entry("/login", other, web), "http://h/login"},
		"a route to another":              {"", entry("/login", other), ""},
		"no weight":                       {"", entry("/login", other, backend("web:80", 0)), ""},
		"another path":                    {"", entry("/login", elsewhere), ""},
		"another path for one of two":     {"", entry("/login", elsewhere, web), "http://h/login"},
	} {
		s, problems := site.New([]ingress.Entry{entry(c.prefix+"/", web), c.further}, nil)
		require.Empty(t, problems, name)
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: c.prefix + "/p/7"}}, nil)
		f := d.Forward(0, nil)
		got, _ := f.Inverse().Location("http://web/login")
		assert.Equal(t, c.want, got, name)
	}
}
