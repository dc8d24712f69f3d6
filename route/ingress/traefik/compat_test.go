package traefik_test

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/traefik"
)

var compatWorld = world{
	"default/https": `{"redirectScheme": {"scheme": "https", "permanent": true}}`,
	"default/port":  `{"redirectScheme": {"scheme": "https", "port": "9443"}}`,
	"default/moved": `{"redirectRegex": {"regex": "/old", "replacement": "/new"}}`,
	"default/cors":  `{"headers": {"accessControlAllowOriginList": ["*"]}}`,
	"default/host":  `{"headers": {"customRequestHeaders": {"Host": "inner"}}}`,
	"default/strip": `{"stripPrefix": {"prefixes": ["/a", "/a/b"]}}`,
	"default/slash": `{"stripPrefix": {"prefixes": ["/a"], "forceSlash": true}}`,
	"default/word":  `{"stripPrefixRegex": {"regex": ["/[a-z]+"]}}`,
	"default/add":   `{"addPrefix": {"prefix": "/v1"}}`,
	"default/auth":  `{"basicAuth": {"secret": "users"}}`,
	"default/www":   `{"redirectRegex": {"regex": "^www\\.h/(.*)", "replacement": "https://h/$1"}}`,
}

// routerOf makes an Ingress from its path type, its path, and then the names of middlewares and
// router annotations. For example, "Prefix /adm auth entrypoints=web" has the Prefix /adm, the
// Middleware auth of compatWorld, and the annotation router.entrypoints.
func routerOf(text string) *ingress.Ingress {
	words, annotations := strings.Fields(text), make(map[string]string)
	for _, word := range words[2:] {
		if name, value, ok := strings.Cut(word, "="); ok {
			annotations[long+"router."+name] = value
		} else {
			annotations[middlewares] = strings.TrimPrefix(annotations[middlewares]+",default-"+word+"@kubernetescrd", ",")
		}
	}
	return web(words[1], words[0], annotations)
}

// compatAnswer answers a request such as "GET http://h/a". routers are texts for routerOf, separated by
// semicolons and named r0, r1 and so on. The result is a status with any Location, followed by "cors"
// if the response has headers, or else the router and the rewritten URL, as in "r0 h/v1".
func compatAnswer(t *testing.T, routers, request string) string {
	t.Helper()
	var list []*ingress.Ingress
	for i, text := range strings.Split(routers, ";") {
		list = append(list, routerOf(text))
		list[i].Name = fmt.Sprint("r", i)
	}
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: traefik.New(&traefik.Options{Mode: traefik.Compat, Handled: []string{"basicAuth"}})})
	require.NoError(t, err)
	s, _ := site.New(dispatcher.Dispatch(list, compatWorld.cluster()).Entries, nil)

	method, url, _ := strings.Cut(request, " ")
	r := httptest.NewRequest(method, url, nil)
	r.Header.Set("Origin", "https://app")
	r.Header.Set("Access-Control-Request-Method", "PUT")
	u, err := rewrite.Parse(url)
	require.NoError(t, err)
	var d site.Decision
	s.Decide(&d, site.Request{URL: u, Header: rewritehttp.Of(r)}, nil)
	if d.Status == 0 {
		return d.Route.Entry.Source.Name + " " + d.Rewritten.Host + d.Rewritten.Path
	}
	text := strings.TrimSpace(fmt.Sprint(d.Status, " ", d.Location))
	if len(d.ResponseHeaders) > 0 {
		text += " cors"
	}
	return text
}

func TestCompat(t *testing.T) {
	for _, c := range [][3]string{
		{"Prefix / entrypoints=websecure", "GET http://h/", "404"},
		{"Prefix / entrypoints=web", "GET https://h/", "404"},
		{"Prefix / entrypoints=web tls=true", "GET https://h/", "404"},
		{"Prefix / entrypoints=web,websecure", "GET https://h/", "r0 h/"},
		{"Prefix / entrypoints=web,lan", "GET https://h/", "r0 h/"},
		{"Prefix / entrypoints=websecure; Prefix / entrypoints=web https", "GET http://h/", "301 https://h/"},
		{"Prefix / https", "HEAD http://h/", "308 https://h/"},
		{"Prefix / moved", "HEAD http://h/old", "307 http://h/new"},
		{"Prefix / port", "GET https://h/", "302 https://h:9443/"},
		{"Prefix / port", "GET https://h:19443/", "302 https://h:9443/"},
		{"Prefix / port", "GET https://h:9443/", "r0 h:9443/"},
		{"Prefix / cors https", "OPTIONS http://h/", "200 cors"},
		{"Prefix / cors moved", "GET http://h/old", "302 http://h/new cors"},
		{"Prefix / https cors", "OPTIONS http://h/", "308 https://h/"},
		{"Prefix / moved cors", "OPTIONS http://h/old", "307 http://h/new"},
		{"Prefix /; Exact /short", "GET http://h/short", "r0 h/short"},
		{"Prefix /; Exact /lengthy", "GET http://h/lengthy", "r1 h/lengthy"},
		{"Prefix /l; Exact /lengthy; Prefix /le", "GET http://h/lengthy", "r2 h/lengthy"},
		{"Prefix / strip add", "GET http://h/a", "r0 h/v1"},
		{"Prefix / strip add", "GET http://h/a/", "r0 h/v1/"},
		{"Prefix / strip add", "GET http://h/a/b", "r0 h/v1/b"},
		{"Prefix / slash add", "GET http://h/a", "r0 h/v1/"},
		{"Prefix / word add add host", "GET http://h/abc", "r0 inner/v1/v1"},
		{"Prefix / strip add https", "GET http://h/a", "301 https://h/v1"},
		{"Prefix / strip https add", "GET http://h/a", "301 https://h/"},
	} {
		assert.Equal(t, c[2], compatAnswer(t, c[0], c[1]), c)
	}
}

func TestCompatKeepsGuards(t *testing.T) {
	for _, c := range [][3]string{
		{"Prefix /adm auth entrypoints=web", "GET https://h/adm", "r1 h/adm"},
		{"Prefix /adm auth entrypoints=web tls=true", "GET https://h/adm", "r1 h/adm"},
		{"Prefix /adm auth entrypoints=websecure", "GET http://h/adm", "308 https://h/adm"},
		{"Prefix /adm auth entrypoints=websecure", "GET http://h//adm", "400"},
		{"Prefix /adm auth entrypoints=websecure priority=1", "GET http://h/adm", "308 https://h/adm"},
		{"Prefix /adm auth entrypoints=websecure; Prefix /adm https entrypoints=web", "GET http://h/adm", "308 https://h/adm"},
		{"Prefix /adm https entrypoints=web; Prefix /adm auth entrypoints=websecure", "GET http://h/adm", "301 https://h/adm"},
		{"Prefix /adm missing entrypoints=websecure", "GET http://h/adm", "r1 h/adm"},
		{"Prefix /adm port auth", "GET https://h//adm", "400"},
		{"Prefix /adm auth; Prefix /adm port entrypoints=websecure", "GET https://h//adm", "400"},
		{"Exact /adm auth; Exact /b", "GET http://h/adm", "r1 h/adm"},
	} {
		assert.Equal(t, c[2], compatAnswer(t, "Prefix /;"+c[0], c[1]), c)
	}
}

func TestCompatProblems(t *testing.T) {
	compat := func(in *ingress.Ingress) ingress.Translation {
		return newRewriter("compat").Rewrite([]*ingress.Ingress{in}, compatWorld.cluster())
	}
	in := routerOf("Exact /a")
	in.Default = service("rest")
	assert.Len(t, compat(in).Entries, 1)
	assert.Equal(t, "served, warning traefik-dead", outcome(compat(in)))
	in.Rules = nil
	assert.Len(t, compat(in).Entries, 1)

	assert.Equal(t, "served, warning traefik-unknown", outcome(compat(web("/a", "Exact", map[string]string{long + "rewrite-target": "/"}))))
	assert.True(t, closed(compat(web("/a", "Exact", map[string]string{long + "whitelist-source-range": "10.0.0.0/8"}))))
	for _, text := range []string{"Exact /{id:[0-9]+}", "Exact /a/.*", "Exact /a www"} {
		assert.Equal(t, "served, warning traefik-never-matches", outcome(compat(routerOf(text))), text)
	}
}
