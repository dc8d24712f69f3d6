package nginx_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/policy"
)

// On the path "/", both snippets mean the same, in both modes.
func TestBlocks(t *testing.T) {
	for text, want := range map[string]values{
		"location /metrics { deny all; }":                                                                                           {"/metrics": "403", "/metricsx": "403", "//metrics": "400", "/%6detrics": "403", "http://alias/metrics": "403", "/x": "web /x"},
		`location = /r { default_type text/css; return 200 "a b"; }`:                                                                {"/r": `200 "a b"`, "/r/": "web /r/"},
		"location =/r { return 301 $scheme://$host/s; }":                                                                            {"/r?q": "301 http://h/s"},
		"location ~* ^/r/(.*) { return 302 /s/$1; }":                                                                                {"/R/x": "302 http://h/s/x"},
		"location /r { rewrite ^/r/(.*) /s/$1 last; } location /s/no { deny all; }":                                                 {"/r/x": "web /s/x", "/r": "404", "/r/no": "403"},
		"location /a { return 201; } location ~ x { return 202; } location ^~ /a/b { return 203; } location = /a/x { return 204; }": {"/a": "201", "/a/xy": "202", "/a/bx": "203", "/a/x": "204"},
		`location ~ /\.(?!well-known).* { deny all; }`:                                                                              {"/a/.git": "403", "/.well": "403", "/.well-known/x": "web /.well-known/x"},
		`rewrite ^/dav /remote last; location ~ ^/(?:lib|data)/ { deny all; } location = /robots.txt { allow all; }`:                {"/dav": "web /remote", "/data/x": "403", "/robots.txt": "404"},
		"location @named { return 403; }":                                                                                           {"/x": "web /x"},
		`return 503 "later";`:                                                                                                       {"/x": `503 "later"`},

		"if ($host = alias) { return 403; }":                                            {"http://alias/": "403", "/": "web /", "http://a.w/": "web /"},
		`if ($host ~ ^a\.w$) { return 403; }`:                                           {"http://A.w:81/": "403", "http://b.w/": "web /"},
		"if ($host = alias) { rewrite ^/(.*) /alias/$1 break; }":                        {"http://alias/x": "web /alias/x", "/x": "web /x"},
		"if ($request_method !~ ^(GET|REPORT)$) { return 405; }":                        {"/": "web /", "REPORT /": "web /", "PUT /": "405", "BREW /": "405", "get /": "405"},
		"if ($request_method ~ ^P) { return 405; }":                                     {"/": "web /", "PUT /": "405", "PURGE /": "405"},
		"if ($request_method = OPTIONS) { add_header A b; return 204; }":                {"OPTIONS /": "204", "/": "web /", "BREW /": "web /"},
		"if ($http_x_key != 'k') { return 401; }":                                       {"/": "401", "/ X-Key=j": "401", "/ X-Key=k": "web /"},
		"if ($http_x ~ bot) { return 403; }":                                            {"/ X=robots": "403", "/ X=" + strings.Repeat("a", 1<<20) + "bot": "400"},
		"if ($arg_debug) { return 403; }":                                               {"/?debug=1": "403", "/?debug=0": "web /", "/": "web /"},
		"if ($request_uri ~ ^/r/(.*)) { return 301 /s/$1; }":                            {"/r/x?q": "301 http://h/s/x?q"},
		"if ($uri !~ ^/pub(/|$)) { return 403; }":                                       {"/pub": "web /pub", "/pub/x": "web /pub/x", "/pubs": "403", "/pu": "403"},
		"rewrite ^/a /1 redirect; if ($arg_x) { return 403; } rewrite ^/b /2 redirect;": {"/a?x=1": "302 http://h/1?x=1", "/b?x=1": "403", "/b": "302 http://h/2"},

		"if ($uri !~ ^/(api|ok$)) { return 403; }":                                                       {"/api/x": "web /api/x", "/ok": "web /ok", "/ok/": "403", "/": "403"},
		"location ~* ^/(?!api/|Ab) { deny all; }":                                                        {"/API/x": "web /API/x", "/ab": "web /ab", "/api": "403"},
		"if ($http_host = h:81) { return 403; }":                                                         {"http://h:81/": "403", "/": "web /"},
		"if ($request_method ~ ^TRAC) { return 405; }":                                                   {"TRACK /": "405", "/": "web /"},
		"location ~ ^/m$ { deny all; }":                                                                  {"/m%0a": "400", "/x%0A": "web /x%0A"},
		`location ~ "^/.{1,3}/p" { deny all; }`:                                                          {"/a%20b/p": "400", "/ab%20c/p": "web /ab%20c/p"},
		"location ^~ /p { deny all; } location /p/q { return 204; } location ~ x { rewrite ^ /y last; }": {"/p/x": "403", "/x": "web /y"},

		// What cannot be translated closes what it can match.
		"limit_except GET { deny all; }":                    {"/": "web /", "HEAD /": "web /", "PUT /": "500", "BREW /": "500"},
		`if ($request_uri ~ (\.env|union)) { return 403; }`: {"/?union": "500"},
		"location /p { proxy_pass http://e; }":              {"/p": "500", "//p": "400", "/x": "web /x"},
		`location ~ ^/p/(a)\1 { deny all; }`:                {"/p/b": "500", "/x": "web /x"},
		`location ~ (?<!ok)\.php { deny all; }`:             {"/ok.php": "500", "/x": "web /x"},
		"location /p { if ($remote_user) { return 403; } }": {"/p": "500", "/x": "web /x"},
		"if ($http_x) { proxy_pass http://e; }":             {"/ X=1": "500", "/": "web /"},
		`if ($request_uri ~ "^/p/x\?a=") { return 403; }`:   {"/p/x": "500", "/x": "web /x"},
		"if ($request_uri ~ drop.*table) { return 403; }":   {"/x": "500"},
		"if ($remote_addr != 192.0.2.1) { return 403; }":    {"/x": "500"},
		"set $arg_x 1; if ($arg_x) { return 403; }":         {"/x": "500"},
		"rewrite ^/a /b; if ($uri = /b) { return 403; }":    {"/a": "500"},
	} {
		for _, name := range []string{"server-snippet", "configuration-snippet"} {
			for _, mode := range []nginx.Mode{nginx.Strict, nginx.Compat} {
				t.Run(fmt.Sprint(mode, " ", name, " ", text), func(t *testing.T) {
					in := made(values{name: text, "server-alias": "alias,*.w"})
					serve(t, &nginx.Options{Mode: mode}, in).answers(want)
					in.Rules[0].Paths = nil
					serve(t, &nginx.Options{Mode: mode}, withDefault(in, "web")).answers(want)
				})
			}
		}
	}
}

func TestClauseStaysWithinItsPath(t *testing.T) {
	for _, opts := range []*nginx.Options{nil, compatMode} {
		in := made(values{"rewrite-target": "/$2", "configuration-snippet": "if ($uri ~ /(env|heap)) { return 403; }"}, "/api(/|$)(.*)")
		serve(t, opts, in, named("a", "h", nil, "Prefix /", "Prefix /api/documentation")).answers(values{
			"/api/env": "403", "/api/x/heap": "403", "/api/x": "web /x", "/env": "a /env", "/api/documentation/env": "a /api/documentation/env",
		})
	}
}

func TestNoWayAroundRefusal(t *testing.T) {
	for _, opts := range []*nginx.Options{nil, compatMode} {
		for _, name := range []string{"server-snippet", "configuration-snippet"} {
			guarded, twin, rest := made(values{name: "location /m { deny all; }"}), made(values{"server-alias": "alias"}), withDefault(named("z", "", nil), "web")
			twin.Name, rest.Rules = "a", nil
			canary := named("next", "h", values{"canary": "true", "canary-by-header": "C"}, "Prefix /")
			s := serve(t, opts, guarded, twin, rest, canary, named("b", "h", values{"use-regex": "true"}, "ImplementationSpecific /b.*"))
			for _, request := range []string{"/m", "http://alias/m", "http://other/m"} {
				assert.True(t, s.decide(request).Route.Entry.IsClosed(), "%v %s %s", opts, name, request)
			}
			serve(t, opts, guarded, canary).answers(values{"/m C=always": "403", "/x C=always": "next /x"})
			if name == "server-snippet" {
				s.answers(values{"http://alias/m C=always": "403"})
			}
			s.answers(values{"/x": "web /x", "http://other/x": "web /x"})
		}
		moved := made(values{"server-snippet": "rewrite ^/was /a last;", "configuration-snippet": "if ($request_uri ~ ^/was) { return 403; }"})
		serve(t, opts, moved).answers(values{"/was": "403", "/a": "web /a"})
	}
}

func TestAllowAndDeny(t *testing.T) {
	cluster := &ingress.Cluster{Enforce: func(policy.Spec, *ingress.Cluster) (any, error) { return true, nil }}
	for text, want := range (values{
		"deny 10.0.0.0/16; allow 10.0.0.0/8; deny all;": "allow 10.0.0.0/8; deny 10.0.0.0/16",
		"allow 192.0.2.0/24; deny 10.0.0.0/8;":          "deny 10.0.0.0/8",
		"allow 10.0.0.0/16; deny 10.0.0.0/8;":           "",
		"allow 10.0.0.0/8;":                             "",
		"deny office;":                                  "",
	}) {
		list := []*ingress.Ingress{made(values{"server-snippet": text}, "/", "/.well-known/acme-challenge"), named("x", "h", nil, "Prefix /x")}
		serve(t, compatMode, list...).answers(values{"/": "500", "/x": "500"})
		entries := nginx.New(compatMode).Rewrite(list, cluster).Entries
		assert.Len(t, entries, 3)
		for _, e := range entries {
			if assert.Equal(t, want == "", e.IsClosed(), text) && want != "" {
				assert.Equal(t, want, e.Policies[0].Spec.String())
			}
		}
	}
}

func TestRequestVariablesInHeaders(t *testing.T) {
	d := serve(t, nil, made(values{"configuration-snippet": `proxy_set_header A "$namespace $http_x$service_name $request_uri";
		more_set_headers "B: $host" "C: $host"; more_clear_headers C;`})).decide("/p?q X=$host")
	assert.Equal(t, []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "A"}, {Op: ingress.AddHeader, Name: "A", Value: "shop $hostweb /p?q"}}, d.RequestHeaders)
	assert.Equal(t, []ingress.HeaderTemplate{{Name: "B", Value: "${host}"}}, d.Route.Entry.ResponseTemplates)
}

func TestProblemInBlockHasItsOffset(t *testing.T) {
	const text = "gzip on; location /a { if ($arg_x) { unheard_of; } }"
	assert.Equal(t, strings.Index(text, "unheard_of"), find(t, serve(t, nil, made(values{"server-snippet": text})).Problems, nginx.CodeSnippet).Origin.Offset)
}

func TestRedirectToLoginIsProtected(t *testing.T) {
	admin := made(values{"configuration-snippet": "if ($http_key != k) { return 302 /login; }"}, "/admin")
	serve(t, nil, admin, named("a", "h", nil, "Prefix /")).answers(values{"/admin": "302 http://h/login", "//admin": "400", "/admin Key=k": "web /admin"})
}

func FuzzBlocks(f *testing.F) {
	f.Add(`location ~* ^/a/(?!b) { if ($arg_x) { return 302 /y; } deny all; } location ^~ /. { rewrite ^ /a last; }`, "/a(/|$)(.*)")
	f.Add(`if ($uri !~ ^/a/b$) { return 200 x; } if ($request_uri ~ /(a|[^b]+)) { rewrite (.) /$1; }`, "/a")
	f.Add(`if ($request_method != GET) { add_header A $host; return 405; } if ($host ~ h$) { return 403; }`, "/[ab]+")
	f.Fuzz(func(t *testing.T, text, path string) {
		for _, opts := range []*nginx.Options{nil, compatMode} {
			in := made(values{"use-regex": "true", "configuration-snippet": text, "server-snippet": text}, "/", path)
			for _, e := range nginx.New(opts).Rewrite([]*ingress.Ingress{in}, nil).Entries {
				assert.NoError(t, route.Validate(e.Pattern, e.When, nil), "an invalid route would be left out, and refuse nothing")
			}
		}
	})
}

type withoutHeaders struct{}

func (withoutHeaders) Method() string { return "GET" }

func (withoutHeaders) Header(string) (string, bool) { return "", false }

func TestRefusalOfHostNeedsNoHeader(t *testing.T) {
	in := named("web", "*.w", values{"server-snippet": "if ($host = a.w) { return 403; }"}, "Prefix /")
	b, ok := tableOf(t, nil, []*ingress.Ingress{in}).Match(&rewrite.URL{Host: "a.w", Path: "/"}, withoutHeaders{})
	assert.True(t, ok && b.e.Response.Refuses())
}
