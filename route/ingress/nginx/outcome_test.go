package nginx_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

type values = map[string]string

// expect checks the answer to a request in both modes.
func expect(t *testing.T, want, url string, list ...*ingress.Ingress) {
	t.Helper()
	for _, mode := range []nginx.Mode{nginx.Strict, nginx.Compat} {
		assert.Equal(t, want, ask(t, &nginx.Options{Mode: mode}, list, url), "%v %s %v", mode, url, list[0].Annotations)
	}
}

func TestGuardThatAdmitsEveryone(t *testing.T) {
	for _, open := range []values{
		{"whitelist-source-range": "0.0.0.0/0,::/0"},
		{"allowlist-source-range": " ::/0, 10.0.0.1, 0.0.0.0/0\n"},
		{"enable-modsecurity": "false", "enable-global-auth": "false", "satisfy": "any"},
		{"auth-tls-secret": "shop/ca", "auth-tls-verify-client": "off"},
		{"auth-tls-verify-client": "on"},
	} {
		expect(t, "web http://h/", "http://h/", made(open))
	}
	for _, closed := range []values{
		{"whitelist-source-range": "0.0.0.0/0"},
		{"whitelist-source-range": "0.0.0.0/0,::/0,office"},
		{"whitelist-source-range": "10.0.0.0/8", "allowlist-source-range": "0.0.0.0/0,::/0"},
		{"denylist-source-range": "0.0.0.0/0,::/0"},
		{"auth-tls-secret": "shop/ca", "auth-tls-verify-client": "optional"},
		{"auth-tls-secret": "shop/ca", "auth-tls-verify-client": "optional_no_ca", "auth-tls-match-cn": "CN=a"},
	} {
		expect(t, "500", "http://h/", made(closed))
	}
}

// The controller exempts the paths of Ingresses, not those of requests.
func TestACMEChallenge(t *testing.T) {
	const path = "/.well-known/acme-challenge/token"
	const url = "http://h" + path
	app := made(values{"force-ssl-redirect": "true"})
	app.TLS = []ingress.TLS{{Hosts: []string{"h"}}}
	expect(t, "solver "+url, url, app, named("solver", "h", nil, "Exact "+path))
	expect(t, "308 https://h"+path, url, app)

	// cert-manager can also add its path to the application's own Ingress.
	expect(t, "web "+url, url, made(values{"force-ssl-redirect": "true"}, path, "/"))
	login := made(values{"auth-url": "http://auth"}, path, "/")
	expect(t, "web "+url, url, login)
	expect(t, "500", "http://h/", login)
	expect(t, "500", "http://h/admin", made(values{"auth-url": "http://auth", "use-regex": "true"}, path+"$|/admin"))
	expect(t, "500", url, made(values{"auth-url": "http://auth", "rewrite-target": "/admin"}, path))
	expect(t, "solver "+url, url, made(values{"auth-tls-secret": "shop/ca"}), named("solver", "h", nil, "Exact "+path))
	expect(t, "500", url, made(values{"auth-url": "http://auth", "whitelist-source-range": "10.0.0.0/8"}, path))
}

func TestStrictWarnsOfHostWideGuard(t *testing.T) {
	for _, guard := range []values{{"auth-tls-secret": "shop/ca"}, {"server-snippet": "deny all;"}} {
		other := named("other", "h", nil, "Prefix /a")
		other.Namespace = "blog"
		problems := nginx.New(nil).Rewrite([]*ingress.Ingress{made(guard), other}, nil).Problems
		require.Len(t, problems, 2)
		assert.Regexp(t, "^warning: Ingress blog/other .*the path is open", problems[1].Error()+problems[0].Error())

		problems = nginx.New(nil).Rewrite([]*ingress.Ingress{named("bare", "h", guard), other}, nil).Problems
		assert.Contains(t, problems[len(problems)-1].Detail, "the path is open")
	}
}

func TestHarmlessDirectives(t *testing.T) {
	for line, severity := range map[string]ingress.Severity{
		"grpc_read_timeout 1h;":           ingress.Note,
		"set $x 1;":                       ingress.Note,
		"allow all;":                      ingress.Note,
		"more_set_headers -s 404 'X: y';": ingress.Warning,
		"more_clear_headers X-Debug-*;":   ingress.Warning,
		"limit_req zone=one;":             ingress.Warning,
		"if ($uri ~ js$) { expires 1d; }": ingress.Warning,
	} {
		for _, name := range []string{"configuration-snippet", "server-snippet"} {
			in := made(values{name: line})
			expect(t, "web http://h/", "http://h/", in)
			expect(t, "500", "http://h/", made(values{name: line + "never_heard_of on;"}))
			problems := nginx.New(nil).Rewrite([]*ingress.Ingress{in}, nil).Problems
			require.Len(t, problems, 1, line)
			assert.Equal(t, severity, problems[0].Severity, line)
		}
	}
}

func TestHeaderDirectives(t *testing.T) {
	e := entry(t, values{
		"server-snippet":        "proxy_hide_header Overridden; more_clear_input_headers Cookie;",
		"configuration-snippet": "add_header A own; proxy_hide_header A; more_clear_headers Server; more_set_input_headers 'X-Site: $namespace';",
	}, nil)
	assert.Equal(t, []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "Cookie"}, {Name: "X-Site", Value: "shop"}}, e.RequestHeaders)
	assert.Equal(t, []ingress.HeaderOp{
		{Op: ingress.RemoveHeader, Name: "A"}, {Op: ingress.AddHeader, Name: "A", Value: "own"}, {Op: ingress.RemoveHeader, Name: "Server"},
	}, e.ResponseHeaders)
	expect(t, "web http://web.shop/", "http://h/", made(values{"configuration-snippet": "proxy_set_header Host $service_name.$namespace;"}))
}

func TestFirstMatchingRedirectWins(t *testing.T) {
	in := made(values{"configuration-snippet": `rewrite ^/a /1 permanent; rewrite ^/[ab] /2 permanent;
		rewrite ^/b$ /never redirect; rewrite ^/c$ /3 redirect; return 307 /4;`})
	for path, want := range (values{"/a": "301 http://h/1", "/b": "301 http://h/2", "/c": "302 http://h/3", "/d": "307 http://h/4"}) {
		expect(t, want, "http://h"+path, in)
	}
}

func TestBrokenRewriteKeepsItsPath(t *testing.T) {
	root := named("root", "h", nil, "Prefix /")
	for _, broken := range []values{{"rewrite-target": "/$uri"}, {"rewrite-target": "/$2", "upstream-vhost": "a..b"}, {"use-regex": "true", "backend-protocol": "FCGI"}} {
		in := made(broken, "/api(/|$)(.*)")
		expect(t, "500", "http://h/api/x", in, root)
		expect(t, "root http://h/x", "http://h/x", in, root)
	}
}

func TestDefaultBackendIsLastAmongExpressions(t *testing.T) {
	older := named("a", "h", values{"use-regex": "true"}, "ImplementationSpecific /v[12]")
	older.Default = &ingress.BackendRef{Service: "fallback", Port: 80}
	expect(t, "b http://h/x", "http://h/x", older, named("b", "h", nil, "Prefix /"))
}

func TestHostWithoutPathsRedirects(t *testing.T) {
	for _, c := range []struct{ name, value, url, want string }{
		{"permanent-redirect", "https://new/", "http://h/x", "301 https://new/"},
		{"temporal-redirect", "https://new/", "http://h/", "302 https://new/"},
		{"rewrite-target", "https://new/", "http://h/x", "302 https://new/"},
		{"force-ssl-redirect", "true", "http://h/x", "308 https://h/x"},
		{"app-root", "/app", "http://h/", "302 http://h/app"},
		{"app-root", "/app", "http://h/x", "404"},
		{"server-snippet", "return 301 https://new$request_uri;", "http://h/x", "301 https://new/x"},
		{"configuration-snippet", "rewrite ^/a/(.*) /$1 redirect;", "http://h/a/x", "302 http://h/x"},
	} {
		in := named("old", "h", values{c.name: c.value})
		expect(t, c.want, c.url, in)
		for _, p := range nginx.New(nil).Rewrite([]*ingress.Ingress{in}, nil).Problems {
			assert.Equal(t, ingress.Note, p.Severity, p)
		}
	}
	www := []*ingress.Ingress{named("old", "h", values{"from-to-www-redirect": "true"})}
	assert.Equal(t, "308 http://h/x", ask(t, nil, www, "http://www.h/x"))
	find(t, nginx.New(nil).Rewrite([]*ingress.Ingress{named("idle", "h", nil)}, nil).Problems, ingress.CodeNoRule)
}

func TestRedirectKeepsQueryOnRequest(t *testing.T) {
	for _, v := range []values{{"app-root": "/in$is_args$args"}, {"configuration-snippet": "return 302 http://h/in$is_args$query_string;"}} {
		expect(t, "302 http://h/in?a=b", "http://h/?a=b", made(v))
		expect(t, "302 http://h/in", "http://h/", made(v))
	}
}

func TestServerNameNeedsSecretInCompat(t *testing.T) {
	v := values{"proxy-ssl-name": "inner", "proxy-ssl-server-name": "on"}
	assert.Empty(t, entry(t, v, &nginx.Options{Mode: nginx.Compat}).Backends[0].SNI)
	v["proxy-ssl-secret"] = "shop/ca"
	assert.Equal(t, "inner", entry(t, v, &nginx.Options{Mode: nginx.Compat}).Backends[0].SNI)
}

func TestClientHostClosesNothing(t *testing.T) {
	for _, host := range []string{"$host", "${host}", "$http_host", "$best_http_host", "$server_name", "$host:$server_port"} {
		expect(t, "web http://h/", "http://h/", made(values{"configuration-snippet": "proxy_set_header Host " + host + ";"}))
		expect(t, "web http://h/", "http://h/", made(values{"upstream-vhost": host}))
	}
}

func TestConfigMap(t *testing.T) {
	with := func(data values) *nginx.Options {
		return &nginx.Options{Mode: nginx.Compat, ConfigMap: &ingress.ConfigMap{Data: data}}
	}
	list := []*ingress.Ingress{made(nil, "/a+b")}
	assert.NotEqual(t, "web http://h/a+b", ask(t, with(nil), list, "http://h/a+b"))
	assert.Equal(t, "web http://h/a+b", ask(t, with(values{"strict-validate-path-type": "false"}), list, "http://h/a+b"))

	// A canary shares the exemption of its main Ingress.
	pair := []*ingress.Ingress{made(values{"enable-global-auth": "false"}), named("next", "h", values{"canary": "true", "canary-weight": "50"}, "Prefix /")}
	got := nginx.New(with(values{"global-auth-url": "http://auth"})).Rewrite(pair, nil)
	assert.Len(t, got.Entries[0].Backends, 2)
}
