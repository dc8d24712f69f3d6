package nginx_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// In Compat, a host gets the default location that the controller adds to it, and its paths,
// snippets and redirects apply in the controller's order. want maps a URL to its answer, in the
// form that ask returns. code, if set, is a problem that must be reported.
func TestCompatFollowsTheControllersLocations(t *testing.T) {
	tls := func(in *ingress.Ingress) *ingress.Ingress {
		in.TLS = []ingress.TLS{{Hosts: []string{"h"}}}
		return in
	}
	for _, c := range []struct {
		name string
		list []*ingress.Ingress
		want values
		code ingress.Code
	}{
		{"the default location redirects unmatched paths to https", []*ingress.Ingress{tls(named("a", "h", nil, "Prefix /a"))},
			values{"http://h/b?q": "308 https://h/b?q", "https://h/b": "404", "https://h/a": "a https://h/a"}, nginx.CodeDefaultLocation},
		{"the default location follows the oldest Ingress's ssl-redirect", []*ingress.Ingress{
			named("a", "h", values{"ssl-redirect": "false"}, "Prefix /a"), tls(named("b", "h", nil, "Prefix /b")),
		}, values{"http://h/c": "404", "http://h/b": "308 https://h/b"}, ""},
		{"force-ssl-redirect redirects the default location of a host and alias without a certificate", []*ingress.Ingress{
			named("a", "h", values{"force-ssl-redirect": "true", "server-alias": "x"}, "Exact /"), named("b", "h", nil, "Prefix /b"),
		}, values{"http://h/c": "308 https://h/c", "http://x/c": "308 https://x/c", "http://h/b": "b http://h/b"}, nginx.CodeDefaultLocation},
		{"a configuration-snippet redirects unmatched paths, but not those of another Ingress", []*ingress.Ingress{
			named("a", "h", values{"configuration-snippet": "rewrite ^/c/(.*)$ /d/$1 permanent;"}, "Prefix /a"), named("b", "h", nil, "Prefix /c/x"),
		}, values{"http://h/c/y": "301 http://h/d/y", "http://h/c/x/y": "b http://h/c/x/y", "http://h/e": "404"}, nginx.CodeDefaultLocation},
		{"permanent-redirect gets the unmatched paths that the snippet does not redirect", []*ingress.Ingress{
			named("a", "h", values{"configuration-snippet": "rewrite ^/c/(.*)$ /d/$1 permanent;", "permanent-redirect": "https://e/"}, "Prefix /a"),
		}, values{"http://h/c/y": "301 http://h/d/y", "http://h/e": "301 https://e/", "http://h/a": "301 https://e/"}, nginx.CodeDefaultLocation},
		{"a newer Ingress's server-snippet redirects unmatched paths", []*ingress.Ingress{
			named("a", "h", nil, "Prefix /a"), named("b", "h", values{"server-snippet": "rewrite ^/c/(.*)$ /d/$1 permanent;"}, "Prefix /b"),
		}, values{"http://h/c/y": "301 http://h/d/y", "http://h/e": "404"}, nginx.CodeDefaultLocation},
		{"a rule without a host gets no default location", []*ingress.Ingress{named("a", "", values{"permanent-redirect": "https://e/"}, "Prefix /a")},
			values{"http://h/a": "301 https://e/", "http://h/b": "404"}, ""},
		{"rewrite-target on the default location makes all paths of the host expressions", []*ingress.Ingress{named("a", "h", values{"rewrite-target": "/a"}, "Exact /a"), named("b", "h", nil, "Exact /b")},
			values{"http://h/a/x": "a http://h/a/x", "http://h/B/x": "b http://h/B/x"}, nginx.CodeHostWide},
		{"a target that equals its Exact path makes no expressions if / replaces the default location", []*ingress.Ingress{named("a", "h", values{"rewrite-target": "/a"}, "Exact /a"), named("b", "h", nil, "Prefix /")},
			values{"http://h/a/x": "b http://h/a/x", "http://h/a": "a http://h/a"}, ""},
		{"among expressions, an Exact / is shadowed and its app-root still applies", []*ingress.Ingress{
			named("a", "h", values{"app-root": "/a"}, "Exact /"), named("b", "h", values{"use-regex": "true"}, "ImplementationSpecific /b+"),
		}, values{"http://h/": "302 http://h/a", "http://h/c": "404", "http://h/b": "b http://h/b"}, ingress.CodeShadowed},
		{"among expressions, a Prefix / shadows an older Exact /", []*ingress.Ingress{
			named("a", "h", nil, "Exact /"), named("b", "h", values{"use-regex": "true"}, "ImplementationSpecific /b+"), named("c", "h", nil, "Prefix /"),
		}, values{"http://h/": "c http://h/"}, ingress.CodeShadowed},

		{"expressions are ordered by the length of the path as the Ingress writes it", []*ingress.Ingress{
			named("a", "h", nil, "Prefix /abc"), named("b", "h", values{"use-regex": "true"}, "ImplementationSpecific /ab.?"),
		}, values{"http://h/abc/x": "b http://h/abc/x"}, ""},
		{"among expressions, an older Exact /a takes the requests below a Prefix /a", []*ingress.Ingress{
			named("a", "h", nil, "Exact /a"), named("b", "h", nil, "Prefix /a"), named("c", "h", values{"use-regex": "true"}, "ImplementationSpecific /x+"),
		}, values{"http://h/a/x": "a http://h/a/x"}, ""},
		{"among expressions, a newer Exact /a leaves the requests below it to a Prefix /a", []*ingress.Ingress{
			named("b", "h", nil, "Prefix /a"), named("a", "h", nil, "Exact /a"), named("c", "h", values{"use-regex": "true"}, "ImplementationSpecific /x+"),
		}, values{"http://h/a/x": "b http://h/a/x", "http://h/a": "a http://h/a"}, ""},
		{"of two paths that become the same expression, the older one wins", []*ingress.Ingress{
			named("a", "h", nil, "Exact /a.b"), named("b", "h", values{"rewrite-target": "/x", "force-ssl-redirect": "true"}, "Prefix /a.b"),
		}, values{"http://h/a.b": "a http://h/a.b"}, ingress.CodeShadowed},

		{"only the oldest server-snippet of a host applies", []*ingress.Ingress{
			named("a", "h", nil, "Prefix /a"), named("b", "h", values{"server-snippet": "rewrite ^/old$ /new permanent;"}, "Prefix /"),
			named("c", "h", values{"server-snippet": "return 301 https://e/;"}, "Prefix /c"),
		}, values{"http://h/a": "a http://h/a", "http://h/old": "301 http://h/new", "http://h/c": "c http://h/c"}, nginx.CodeNoEffect},
		{"deny all in an ignored server-snippet closes only its own Ingress", []*ingress.Ingress{
			named("a", "h", values{"server-snippet": "return 301 https://e/;"}, "Prefix /a"), named("b", "h", values{"server-snippet": "deny all;"}, "Prefix /b"),
		}, values{"http://h/a": "301 https://e/", "http://h/b": "500"}, nginx.CodeNoEffect},
		{"a server-snippet that redirects every path beats app-root", []*ingress.Ingress{
			named("a", "h", values{"app-root": "/a"}, "Prefix /"), named("b", "h", values{"server-snippet": "return 301 https://e/;"}, "Prefix /b"),
		}, values{"http://h/": "301 https://e/"}, nginx.CodeNoEffect},
		{"a server-snippet that redirects only / beats app-root", []*ingress.Ingress{
			named("a", "h", values{"app-root": "/a"}, "Prefix /"), named("b", "h", values{"server-snippet": "rewrite ^/$ /c redirect;"}, "Prefix /b"),
		}, values{"http://h/": "302 http://h/c"}, nginx.CodeNoEffect},
		{"a server-snippet that redirects / among other paths beats app-root", []*ingress.Ingress{
			named("a", "h", values{"app-root": "/a"}, "Prefix /"), named("b", "h", values{"server-snippet": "rewrite ^/(c|$) /d/$1 redirect;"}, "Prefix /b"),
		}, values{"http://h/": "302 http://h/d/", "http://h/c": "302 http://h/d/c", "http://h/a": "a http://h/a"}, nginx.CodeNoEffect},
		{"a server-snippet that rewrites / to another path beats app-root", []*ingress.Ingress{named("a", "h", values{"app-root": "/a", "server-snippet": "rewrite ^/$ /c;"}, "Prefix /")},
			values{"http://h/": "a http://h/c"}, ""},
		{"app-root beats the redirect to https of another Ingress's Exact /", []*ingress.Ingress{
			named("a", "h", values{"app-root": "/a", "server-alias": "x"}, "Prefix /a"), named("b", "h", values{"force-ssl-redirect": "true"}, "Exact /"),
		}, values{"http://h/": "302 http://h/a", "https://h/": "302 https://h/a", "http://x/": "302 http://x/a"}, ingress.CodeShadowed},
		{"a server-snippet that redirects /a beats the redirect from /a to /a/", []*ingress.Ingress{
			named("a", "h", nil, "Prefix /a/"), named("b", "h", values{"server-snippet": "rewrite ^/a(.*)$ https://e/x$1 redirect;"}, "Prefix /b"),
		}, values{"http://h/a?q": "302 https://e/x?q", "http://h/a/y": "302 https://e/x/y", "http://h/b": "b http://h/b"}, ""},
		{"a server-snippet that redirects only below /a/ keeps the redirect from /a to /a/", []*ingress.Ingress{
			named("a", "h", nil, "Prefix /a/"), named("b", "h", values{"server-snippet": "rewrite ^/a/(.*)$ https://e/x$1 redirect;"}, "Prefix /b"),
		}, values{"http://h/a?q": "301 http://h/a/?q", "http://h/a/y": "302 https://e/xy"}, nginx.CodeSlashRedirect},
		{"a server-snippet that rewrites /a beats the redirect from /a to /a/", []*ingress.Ingress{
			named("a", "h", nil, "Prefix /a/"), named("b", "h", values{"server-snippet": "rewrite ^/a$ /b;"}, "Prefix /b"),
		}, values{"http://h/a": "b http://h/b", "http://h/a/y": "a http://h/a/y"}, ""},
		{"a server-snippet's rewrite to another path beats a configuration-snippet's redirects", []*ingress.Ingress{named("a", "h", values{
			"server-snippet": "rewrite ^/a/(.*)$ /c/$1;", "configuration-snippet": "rewrite ^/a/q$ /x redirect; rewrite ^/a https://e/ redirect;", "force-ssl-redirect": "true",
		}, "Prefix /"), named("c", "h", nil, "Prefix /c")},
			values{"http://h/a/q": "c http://h/c/q", "http://h/a/y": "c http://h/c/y", "https://h/a": "302 https://e/", "http://h/b": "308 https://h/b"}, ""},
		{"the redirect from /a to /a/ beats a configuration-snippet that redirects /a", []*ingress.Ingress{named("a", "h", values{"configuration-snippet": "rewrite ^/a$ /b redirect; rewrite ^/a/b$ /c redirect;"}, "Prefix /a/")},
			values{"http://h/a": "301 http://h/a/", "http://h/a/b": "302 http://h/c"}, nginx.CodeSlashRedirect},
		{"a server-snippet's rewrite to another path beats permanent-redirect", []*ingress.Ingress{
			named("a", "h", values{"server-snippet": "rewrite ^/a/(.*)$ /b/$1;", "permanent-redirect": "https://e/"}, "Prefix /a"), named("b", "h", nil, "Prefix /b"),
		}, values{"http://h/a/x": "b http://h/b/x", "http://h/a": "301 https://e/"}, ""},
		{"a configuration-snippet's rewrite to another path beats the redirect to https", []*ingress.Ingress{
			named("a", "h", values{"configuration-snippet": "rewrite ^/a/(.*)$ /b/$1 last;", "force-ssl-redirect": "true"}, "Prefix /a"), named("b", "h", nil, "Prefix /b"),
		}, values{"http://h/a/x": "b http://h/b/x", "http://h/a": "308 https://h/a"}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			opts := &nginx.Options{Mode: nginx.Compat, SkipValidation: true}
			for url, want := range c.want {
				assert.Equal(t, want, ask(t, opts, c.list, url), url)
			}
			if c.code != "" {
				got := nginx.New(opts).Rewrite(c.list, nil)
				_, more := ingress.Build(got.Entries, nil, func(*ingress.Entry, *ingress.Compiled) (int, error) { return 0, nil })
				find(t, append(got.Problems, more...), c.code)
			}
		})
	}
}

// In Compat, app-root redirects "/" before a canary's header is tested, so neither an Exact "/" nor
// its canary gets an entry. In Strict, both do.
func TestAppRootBeforeCanary(t *testing.T) {
	list := []*ingress.Ingress{
		named("a", "h", map[string]string{"app-root": "/a"}, "Prefix /a"), named("b", "h", nil, "Exact /"),
		named("c", "h", map[string]string{"canary": "true", "canary-by-header": "X-Canary"}, "Exact /"),
	}
	roots := func(mode nginx.Mode) (sources []string) {
		for _, e := range nginx.New(&nginx.Options{Mode: mode}).Rewrite(list, nil).Entries {
			if e.Pattern.Path == "/" && e.Pattern.Type == route.Exact {
				sources = append(sources, e.Source.Name+" "+e.Source.Part)
			}
		}
		return sources
	}
	assert.Equal(t, []string{"a app-root"}, roots(nginx.Compat))
	assert.Equal(t, []string{"a app-root", "b canary-header-always", "b canary-header-never", "b "}, roots(nginx.Strict))
}
