package readdresscaddy_test

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// proxyTo starts an upstream and returns the directive that proxies to it.
func proxyTo(t *testing.T, h http.HandlerFunc) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return "\nreverse_proxy " + s.URL
}

func get(t *testing.T, url string, header http.Header) *http.Response {
	r, err := http.NewRequestWithContext(t.Context(), "GET", url, nil)
	require.NoError(t, err)
	maps.Copy(r.Header, header)
	res, err := http.DefaultTransport.RoundTrip(r)
	require.NoError(t, err)
	t.Cleanup(func() { res.Body.Close() })
	return res
}

func body(t *testing.T, res *http.Response) string {
	text, err := io.ReadAll(res.Body)
	require.NoError(t, err)
	return string(text)
}

// Each action goes from the Caddyfile to JSON, and from JSON into a running Caddy.
func TestEveryAction(t *testing.T) {
	tested := map[rewrite.Op]bool{}
	for line, action := range map[string]rewrite.Action{
		`set_host api.internal:81`:             rewrite.SetHost("api.internal:81"),
		`set_hostname api.internal`:            rewrite.SetHostname("api.internal"),
		`set_port ""`:                          rewrite.SetPort(""),
		`host_from_path_prefix`:                rewrite.HostFromPathPrefix(),
		`replace_host_suffix example test`:     rewrite.ReplaceHostSuffix("example", "test"),
		`set_path /a%2Fb`:                      rewrite.SetPath("/a%2Fb"),
		`add_path_prefix /v2`:                  rewrite.AddPathPrefix("/v2"),
		`trim_path_prefix /api /app`:           rewrite.TrimPathPrefix("/api", "/app"),
		`strip_path_segments 2`:                rewrite.StripPathSegments(2),
		`replace_path_prefix /api /v2`:         rewrite.ReplacePathPrefix("/api", "/v2"),
		`trim_path_text /ap`:                   rewrite.TrimPathText("/ap"),
		`replace_path_text /ap /b`:             rewrite.ReplacePathText("/ap", "/b"),
		`rewrite_path ^/(\d{1,3})$ /u?id=${1}`: rewrite.RewritePath(`^/(\d{1,3})$`, "/u?id=${1}"),
		`replace_path_regex a+ b`:              rewrite.ReplacePathRegex("a+", "b"),
		`add_query a "b c"`:                    rewrite.AddQuery("a", "b c"),
		`set_query a 1`:                        rewrite.SetQuery("a", "1"),
		`delete_query a b`:                     rewrite.DeleteQuery("a", "b"),
		`rename_query a b`:                     rewrite.RenameQuery("a", "b"),
		`keep_query a b`:                       rewrite.KeepQuery("a", "b"),
		`drop_query`:                           rewrite.DropQuery(),
		`delete_query_prefix a n`:              rewrite.DeleteQueryPrefix("a", "n"),
		`default_query a 1`:                    rewrite.DefaultQuery("a", "1"),
		`lower_path`:                           rewrite.LowerPath(),
		`set_scheme https`:                     rewrite.SetScheme("https"),

		// Caddy has its own meanings for {uuid}, {path}, {file} and {$NAME}.
		`rewrite_path_template /{uuid}/{path...} /{path}?u={uuid}`:               rewrite.RewritePathTemplate("/{uuid}/{path...}", "/{path}?u={uuid}"),
		`rewrite_url {host}.x.com/{file}?p={query} {host}.test/{query}?f={file}`: rewrite.RewriteURL("{host}.x.com/{file}?p={query}", "{host}.test/{query}?f={file}"),
		`last rewrite_path_template /a/{id}/{$} /b/{id}`:                         rewrite.Last(rewrite.RewritePathTemplate("/a/{id}/{$}", "/b/{id}")),
		`rewrite_path ^/(?P<id>.)/(?P<file>.*) /${file}/${id}`:                   rewrite.RewritePath("^/(?P<id>.)/(?P<file>.*)", "/${file}/${id}"),
	} {
		tested[action.Op()] = true
		t.Run(action.Op().String(), func(t *testing.T) {
			rules := []rewrite.Rule{{Action: action}}
			config := adapt(t, "readdress {\n"+line+"\nallowed_hosts *.test\n}"+proxyTo(t, rewritetest.Echo))
			asJSON, err := json.Marshal(rules)
			require.NoError(t, err)
			assert.Contains(t, string(config), `"handler":"readdress","rules":`+string(asJSON))
			assert.NoError(t, rewritetest.CheckProxy(t.Context(), start(t, config), rules, &rewritetest.ProxyOptions{
				Compile:  &rewrite.Options{AllowedHosts: []string{"*.test"}},
				Hosts:    []string{"shop.example", "Shop.Example:8080"},
				Requests: 300,
				Seed:     testseed.Of(t, uint64(action.Op())),
			}))
		})
	}
	for op := rewrite.Op(1); !strings.HasPrefix(op.String(), "Op("); op++ {
		assert.True(t, tested[op], "%v has no case", op)
	}
}

func TestWithoutRules(t *testing.T) {
	opts := &rewritetest.ProxyOptions{Seed: testseed.Of(t, 0)}
	assert.NoError(t, rewritetest.CheckProxy(t.Context(), start(t, adapt(t, "readdress"+proxyTo(t, rewritetest.Echo))), nil, opts))
}

func TestReverseMapping(t *testing.T) {
	upstream := proxyTo(t, func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusEarlyHints)
		w.Header().Set("Set-Cookie", "id=1; Path=/v2/cart; Domain=api.internal")
		w.Header().Set("Content-Location", fmt.Sprint("http://", r.Context().Value(http.LocalAddrContextKey), "/v2/cart"))
		http.Redirect(w, r, "http://"+r.Host+"/v2/login", http.StatusFound)
	})
	const rules = "replace_path_prefix /api /v2\nset_host api.internal\n"
	for name, directives := range map[string]string{
		"one handler":  "readdress {\n" + rules + "}",
		"template":     "readdress {\nlast rewrite_path_template /other /x\nset_host api.internal\nrewrite_path_template /api/{page} /v2/{page}\n}",
		"two handlers": "route {\nreaddress trim_path_prefix /api\nreaddress add_path_prefix /v2 {\nset_host api.internal\n}\n}",
	} {
		t.Run(name, func(t *testing.T) {
			url := start(t, adapt(t, directives+upstream))
			header := get(t, url+"/api/cart", nil).Header
			assert.Equal(t, url+"/api/login", header.Get("Location"))
			assert.Equal(t, url+"/api/cart", header.Get("Content-Location"))
			assert.Contains(t, header.Get("Set-Cookie"), "id=1; Path=/api/cart")
			assert.NotContains(t, header.Get("Set-Cookie"), "api.internal")
		})
	}
	t.Run("keep_response", func(t *testing.T) {
		url := start(t, adapt(t, "readdress {\n"+rules+"keep_response\n}"+upstream))
		assert.Equal(t, "http://api.internal/v2/login", get(t, url+"/api/cart", nil).Header.Get("Location"))
	})
}

func TestOtherDirectives(t *testing.T) {
	url := start(t, adapt(t, `readdress @get trim_path_prefix /api
		@get not header Skip 1
		handle /old {
			redir * /api/new
		}
		respond "{uri} from {http.request.orig_uri}"
		handle_errors {
			respond "error {err.status_code}"
		}`))
	assert.Equal(t, "/a%2Fb?x from /api/a%2Fb?x", body(t, get(t, url+"/api/a%2Fb?x", nil)))
	assert.Equal(t, "/api/a from /api/a", body(t, get(t, url+"/api/a", http.Header{"Skip": {"1"}})))
	assert.Equal(t, "error 400", body(t, get(t, url+"/api/../admin", nil)))
	assert.Equal(t, "/api/new", get(t, url+"/api/old", nil).Header.Get("Location"))
}

func TestStreaming(t *testing.T) {
	url := start(t, adapt(t, "readdress trim_path_prefix /api"+proxyTo(t, func(w http.ResponseWriter, r *http.Request) {
		c := http.NewResponseController(w)
		if r.URL.Path == "/events" {
			io.WriteString(w, "ping")
			assert.NoError(t, c.Flush())
			<-r.Context().Done()
		} else if conn, _, err := c.Hijack(); assert.NoError(t, err) {
			defer conn.Close()
			io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\nSet-Cookie: id=1; Path=/x\r\n\r\n")
			io.CopyN(conn, conn, 4)
		}
	})))
	upgraded := get(t, url+"/api/socket", http.Header{"Connection": {"Upgrade"}, "Upgrade": {"echo"}})
	require.Equal(t, "id=1; Path=/api/x", upgraded.Header.Get("Set-Cookie"))
	io.WriteString(upgraded.Body.(io.Writer), "ping")
	for _, res := range []*http.Response{upgraded, get(t, url+"/api/events", nil)} {
		text, err := io.ReadAll(io.LimitReader(res.Body, 4))
		assert.NoError(t, err)
		assert.Equal(t, "ping", string(text))
	}
}

func TestForwardAuthKeepsItsRedirectOnlyIfItComesFirstInARoute(t *testing.T) {
	login := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "/login?from="+r.Header.Get("X-Forwarded-Uri"), http.StatusFound)
	}))
	t.Cleanup(login.Close)
	directives := "forward_auth " + login.URL + " {\nuri /check\n}\nreaddress {\ntrim_path_prefix /app\n}" + proxyTo(t, rewritetest.Echo)
	for want, site := range map[string]string{"/app/login?from=/cart": directives, "/login?from=/app/cart": "route {\n" + directives + "\n}"} {
		t.Run(want, func(t *testing.T) {
			assert.Equal(t, want, get(t, start(t, adapt(t, site))+"/app/cart", nil).Header.Get("Location"))
		})
	}
}

// askShop returns the status and the body of the answer for the host shop.example.
func askShop(t *testing.T, url string) string {
	r, err := http.NewRequestWithContext(t.Context(), "GET", url, nil)
	require.NoError(t, err)
	r.Host = "shop.example"
	res, err := http.DefaultTransport.RoundTrip(r)
	require.NoError(t, err)
	defer res.Body.Close()
	return fmt.Sprint(res.StatusCode, " ", body(t, res))
}

func echoHost(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Host) }

func TestSetHostKeepsTheLogAndTheErrorsOfANamedSite(t *testing.T) {
	log := filepath.Join(t.TempDir(), "access.log")
	url := start(t, adaptSite(t, "http://shop.example:0", `readdress set_host api.internal
		log {
			output file `+log+`
		}
		error /broken 503
		handle_errors {
			respond "sorry from {host}"
		}`+proxyTo(t, echoHost)))
	assert.Equal(t, "200 api.internal", askShop(t, url+"/cart"))
	assert.Equal(t, "503 sorry from shop.example", askShop(t, url+"/broken"))
	assert.Eventually(t, func() bool { // Caddy logs a request after it has answered
		text, _ := os.ReadFile(log)
		return strings.Contains(string(text), `"/cart"`)
	}, time.Minute, 10*time.Millisecond)
}

func TestAProxyForErrorsGetsThePublicHost(t *testing.T) {
	for want, options := range map[string]string{"shop.example": "", "api.internal": " {\nheader_up Host api.internal\n}"} {
		t.Run(want, func(t *testing.T) {
			url := start(t, adapt(t, "readdress set_host api.internal\nerror 503\nhandle_errors {"+proxyTo(t, echoHost)+options+"\n}"))
			assert.Equal(t, "200 "+want, askShop(t, url))
		})
	}
}

// The README warns of this.
func TestHostMatchersSeeTheRewrittenHost(t *testing.T) {
	const login = "@shop host shop.example\nbasic_auth @shop {\nanna $2a$04$00000000000000000000000000000000000000000000000000000\n}\n"
	upstream := proxyTo(t, echoHost)
	for want, directives := range map[string]string{
		"200 api.internal": "readdress set_host api.internal" + upstream,
		"401 ":             upstream + " {\nheader_up Host api.internal\n}",
	} {
		t.Run(want, func(t *testing.T) {
			assert.Equal(t, want, askShop(t, start(t, adapt(t, login+directives))))
		})
	}
}
