package nginx_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// named returns an Ingress for one host whose Service has the same name as the Ingress. Each path
// is a pathType, a space and the path, such as "Prefix /a". Annotations are named without their
// prefix.
func named(name, host string, annotations map[string]string, paths ...string) *ingress.Ingress {
	in := made(annotations)
	in.Name = name
	in.Rules = []ingress.Rule{{Host: host}}
	for _, p := range paths {
		kind, path, _ := strings.Cut(p, " ")
		in.Rules[0].Paths = append(in.Rules[0].Paths, ingress.Path{
			Path: path, Type: kind, Backend: &ingress.BackendRef{Service: name, Port: 80},
		})
	}
	return in
}

// ask translates the Ingresses, which are listed oldest first, and returns what becomes of a
// request. That is the Service and the URL that it receives, such as "web http://h/a", or a status
// with its Location if there is one, such as "404" or "308 https://h/a".
func ask(t *testing.T, opts *nginx.Options, list []*ingress.Ingress, url string) string {
	t.Helper()
	table := tableOf(t, opts, list)
	u, err := rewrite.Parse(url)
	require.NoError(t, err)
	b, _, err := table.Route(&u, nil, func(b built) *rewrite.Program { return b.c.Program }, nil)
	switch {
	case err != nil:
		return "404"
	case b.e.Redirect == nil && b.e.Response != nil:
		return b.e.Response.String()
	case b.e.Redirect == nil && b.e.Backends[0].Invalid:
		return "500"
	}
	status, location, err := b.c.Redirect.Answer(ingress.RedirectRequest{URL: u})
	if err != nil {
		return "400"
	}
	if status != 0 {
		return fmt.Sprint(status, " ", location)
	}
	_, err = b.c.Program.Apply(rewrite.AfterLocation, &u, nil)
	require.NoError(t, err)
	return b.e.Backends[0].Service.Name + " " + u.String()
}

// A path with an unsupported guard is closed, which means that it answers 500, and no other route
// serves its requests. want maps a URL to its answer, in the form that ask returns.
func TestNoOtherRouteServesAClosedPath(t *testing.T) {
	guard := values{"auth-url": "http://auth"}
	both := []nginx.Mode{nginx.Strict, nginx.Compat}
	for _, c := range []struct {
		name  string
		modes []nginx.Mode
		list  []*ingress.Ingress
		want  map[string]string
	}{
		{"a shorter open path does not serve a closed one", both, []*ingress.Ingress{named("open", "h", nil, "Prefix /"), named("guarded", "h", guard, "Prefix /admin")},
			map[string]string{"http://h/admin/x": "500", "http://h/x": "open http://h/x"}},
		{"deny all in a snippet closes its path", both, []*ingress.Ingress{named("open", "h", nil, "Prefix /"), named("guarded", "h", values{"configuration-snippet": "deny all;"}, "Prefix /admin")},
			map[string]string{"http://h/admin/x": "500", "http://h/x": "open http://h/x"}},
		{"another Ingress's alias does not take over a host with a closed path", both, []*ingress.Ingress{named("open", "a", values{"server-alias": "h"}, "Prefix /"), named("guarded", "h", guard, "Prefix /admin")},
			map[string]string{"http://h/admin": "500", "http://h/x": "404"}},
		{"a closed path is closed under its alias too", both, []*ingress.Ingress{named("open", "", nil, "Prefix /"), named("guarded", "h", values{"auth-url": "x", "server-alias": "a"}, "Prefix /")},
			map[string]string{"http://a/x": "500", "http://b/x": "open http://b/x"}},
		{"an open wildcard does not serve a closed host", both, []*ingress.Ingress{named("open", "*.com", nil, "Prefix /"), named("guarded", "secure.com", guard, "Prefix /")},
			map[string]string{"http://secure.com/x": "500", "http://a.com/x": "open http://a.com/x"}},
		{"from-to-www-redirect does not redirect a closed host", both, []*ingress.Ingress{named("open", "foo.com", values{"from-to-www-redirect": "true"}, "Prefix /"), named("guarded", "www.foo.com", guard, "Prefix /")},
			map[string]string{"http://www.foo.com/x": "500"}},
		{"a closed Ingress has none of its redirects", both[:1], []*ingress.Ingress{named("guarded", "h", values{
			"auth-url": "x", "permanent-redirect": "http://x", "app-root": "/x", "force-ssl-redirect": "true", "from-to-www-redirect": "true",
		}, "Prefix /")}, map[string]string{"http://h/x": "500", "http://h/": "500", "http://www.h/": "404"}},
		{"a closed Ingress's app-root does not redirect another Ingress's /", both[:1], []*ingress.Ingress{
			named("open", "h", nil, "Prefix /"), named("guarded", "h", values{"auth-url": "x", "app-root": "/x"}, "Prefix /b"),
		}, map[string]string{"http://h/": "open http://h/", "http://h/b": "500"}},
		{"a closed path beats the snippet redirect of a shorter path", both, []*ingress.Ingress{
			named("open", "h", values{"configuration-snippet": "rewrite ^/a /b permanent;"}, "Prefix /"), named("guarded", "h", guard, "Prefix /admin"),
		}, map[string]string{"http://h/admin/x": "500", "http://h/a": "301 http://h/b"}},
		{"a guarded expression that RE2 lacks closes its literal beginning", both, []*ingress.Ingress{
			named("open", "h", nil, "Prefix /"), named("guarded", "h", values{"auth-url": "x", "use-regex": "true"}, "ImplementationSpecific /api/(?!health).*"),
		}, map[string]string{"http://h/api/x": "500", "http://h/x": "open http://h/x"}},
		{"a guarded expression that RE2 lacks closes its beginning in any letter case", both[1:], []*ingress.Ingress{
			named("open", "h", nil, "Prefix /"), named("guarded", "h", values{"auth-url": "x", "use-regex": "true"}, "ImplementationSpecific /api?/(?!health)"),
		}, map[string]string{"http://h/AP/x": "500"}},
		{"a guarded expression that is too large closes its literal beginning", both, []*ingress.Ingress{
			named("open", "h", nil, "Prefix /"), named("guarded", "h", values{"auth-url": "x", "use-regex": "true"}, "ImplementationSpecific /api/[a-z]{500}"),
		}, map[string]string{"http://h/api/x": "500"}},
		{"a guarded expression with pathType Prefix is closed", both, []*ingress.Ingress{
			named("open", "h", nil, "Prefix /"), named("guarded", "h", values{"auth-url": "x", "use-regex": "true"}, "Prefix /api/[a-z]+"),
		}, map[string]string{"http://h/api/x": "500"}},
		{"values such as F, 0 and off disable only the guards that are switches", both, []*ingress.Ingress{
			named("a", "h", values{"auth-tls-secret": "F"}, "Prefix /a"), named("b", "b", values{"whitelist-source-range": "0"}, "Prefix /b"), named("c", "c", values{"auth-url": "off"}, "Prefix /c"),
			named("d", "d", values{"enable-modsecurity": "F", "ssl-passthrough": "off", "auth-tls-verify-client": "off"}, "Prefix /d"),
		}, map[string]string{"http://h/a": "500", "http://b/b": "500", "http://c/c": "500", "http://d/d": "d http://d/d"}},
		{"an unsupported server-snippet closes the whole host", both[1:], []*ingress.Ingress{
			named("a", "h", values{"server-snippet": "if ($x) { return 403; }"}, "Prefix /a"), named("b", "h", nil, "Prefix /b"), named("c", "c", nil, "Prefix /"),
		}, map[string]string{"http://h/a": "500", "http://h/b": "500", "http://c/b": "c http://c/b"}},
		{"an unsupported server-snippet closes only its own Ingress", both[:1], []*ingress.Ingress{
			named("a", "h", values{"server-snippet": "if ($x) { return 403; }"}, "Prefix /a"), named("b", "h", nil, "Prefix /b"),
		}, map[string]string{"http://h/a": "500", "http://h/b": "b http://h/b"}},
		{"auth-tls-secret closes the whole host", both[1:], []*ingress.Ingress{
			named("a", "h", values{"auth-tls-secret": "ca"}, "Prefix /a"), named("b", "h", nil, "Prefix /b"),
		}, map[string]string{"http://h/b": "500"}},
		{"a closed Ingress's server-snippet still redirects the other paths of the host", both[1:], []*ingress.Ingress{
			named("a", "h", values{"server-snippet": "return 302 https://login.example/;", "backend-protocol": "FCGI"}, "Prefix /a"), named("b", "h", nil, "Prefix /b"),
		}, map[string]string{"http://h/b": "302 https://login.example/", "http://h/a": "500"}},
		{"a closed Ingress's spec.tls still redirects the other paths of the host", both[1:], []*ingress.Ingress{func() *ingress.Ingress {
			in := named("a", "h", values{"backend-protocol": "FCGI"}, "Prefix /a")
			in.TLS = []ingress.TLS{{Hosts: []string{"h"}}}
			return in
		}(), named("b", "h", nil, "Prefix /b")}, map[string]string{"http://h/b": "308 https://h/b"}},
		{"an alias does not take over the host of a closed Ingress", both, []*ingress.Ingress{
			named("a", "h", values{"backend-protocol": "FCGI"}, "Prefix /a"), named("b", "b", values{"server-alias": "h"}, "Prefix /"),
		}, map[string]string{"http://h/a": "500"}},
		{"a guard closes the default backend, for unknown hosts too", both[:1], []*ingress.Ingress{func() *ingress.Ingress {
			in := named("a", "h", guard, "Prefix /a")
			in.Default = &ingress.BackendRef{Service: "default", Port: 80}
			return in
		}()}, map[string]string{"http://h/b": "500", "http://x/a": "500"}},
		{"a canary with an unsupported guard gets no requests", both, []*ingress.Ingress{
			named("a", "h", nil, "Prefix /a"), named("b", "h", values{"canary": "true", "canary-weight": "100", "auth-url": "x"}, "Prefix /a"),
		}, map[string]string{"http://h/a": "a http://h/a"}},
		{"a snippet on / does not redirect a path of another Ingress", both, []*ingress.Ingress{
			named("a", "h", values{"configuration-snippet": "rewrite ^/foo$ /bar permanent; rewrite ^/x$ /y permanent;"}, "Prefix /"), named("b", "h", nil, "Prefix /foo"),
		}, map[string]string{"http://h/foo": "b http://h/foo", "http://h/x": "301 http://h/y"}},
		{"a snippet redirects its own Exact path beside a closed Prefix", both, []*ingress.Ingress{
			named("a", "h", values{"configuration-snippet": "rewrite ^/foo$ /bar permanent;"}, "Prefix /", "Exact /foo"), named("b", "h", guard, "Prefix /foo"),
		}, map[string]string{"http://h/foo": "301 http://h/bar", "http://h/foo/x": "500"}},
	} {
		for _, mode := range c.modes {
			t.Run(c.name+" "+mode.String(), func(t *testing.T) {
				for url, want := range c.want {
					assert.Equal(t, want, ask(t, &nginx.Options{Mode: mode, SkipValidation: true}, c.list, url), url)
				}
			})
		}
	}
}

// Random Ingresses, some with a guard, are translated twice: with the guard listed as handled by the
// caller, and without. The requests that reach a guarded Ingress in the first translation must get
// 500 in the second, and all other requests must keep their route.
func TestClosedIsWhatWasGuarded(t *testing.T) {
	r := testseed.Rand(t, 5, 6)
	paths := []string{"Prefix /", "Prefix /a", "Exact /a", "Prefix /a/", "Prefix /a/b", "ImplementationSpecific /a(/|$)(.*)", "ImplementationSpecific /[ab]+", "ImplementationSpecific /a(.*)"}
	hosts := []string{"h", "*.h", "a.h", ""}
	inputs := texts("/ab", 4)
	for _, mode := range []nginx.Mode{nginx.Strict, nginx.Compat} {
		guarded := nginx.Options{Mode: mode, SkipValidation: true}
		obeyed := guarded
		obeyed.Handled = []string{"auth-url"}
		closed := 0
		for range 80 {
			var list []*ingress.Ingress
			has := make(map[string]bool)
			for i := range 2 + r.IntN(4) {
				in := named(fmt.Sprint("i", i), hosts[r.IntN(len(hosts))], nil, paths[r.IntN(len(paths))], paths[r.IntN(len(paths))])
				for name, value := range map[string]string{"auth-url": "x", "use-regex": "true", "server-alias": "b.h", "rewrite-target": "/x/$2"} {
					if r.IntN(3) == 0 {
						in.Annotations[prefix+name] = value
					}
				}
				has[in.Name] = in.Annotations[prefix+"auth-url"] != ""
				list = append(list, in)
			}
			before, after := tableOf(t, &obeyed, list), tableOf(t, &guarded, list)
			for _, host := range []string{"h", "a.h", "b.h", "c.h"} {
				for _, path := range inputs {
					u := rewrite.URL{Scheme: "http", Host: host, Path: path}
					was, wasThere := before.Match(&u, nil)
					is, isThere := after.Match(&u, nil)
					if wasThere != isThere || wasThere && was.e.Source != is.e.Source && !has[was.e.Source.Name] {
						t.Fatalf("%s%s went to %v and goes to %v\n%s", host, path, was, is, show(list))
					}
					if wasThere && has[was.e.Source.Name] {
						closed++
						if len(is.e.Backends) != 1 || !is.e.Backends[0].Invalid || is.e.Redirect != nil {
							t.Fatalf("%s%s is not closed: %v\n%s", host, path, is.e, show(list))
						}
					}
				}
			}
		}
		assert.Greater(t, closed, 1000)
	}
}

func tableOf(t *testing.T, opts *nginx.Options, list []*ingress.Ingress) *route.Table[built] {
	table, problems := ingress.Build(nginx.New(opts).Rewrite(list, nil).Entries, nil, func(e *ingress.Entry, c *ingress.Compiled) (built, error) {
		return built{e, c}, nil
	})
	for _, p := range problems {
		require.Equal(t, ingress.CodeShadowed, p.Code, "%v", p)
	}
	return table
}
