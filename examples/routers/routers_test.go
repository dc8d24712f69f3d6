package routers_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/valyala/fasthttp"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

var (
	stripAPI       = []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}
	everyComponent = []rewrite.Rule{
		{Action: rewrite.ReplacePathPrefix("/api", "/v2")},
		{Action: rewrite.DeleteQuery("token")},
		{Action: rewrite.SetQuery("via", "a b")},
		{Action: rewrite.ReplaceHostSuffix("example", "internal")},
	}
)

func serve(t *testing.T, h http.Handler) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func serveFast(t *testing.T, h fasthttp.RequestHandler) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	go fasthttp.Serve(l, h)
	return l.Addr().String()
}

// serveAll starts every example and returns their addresses.
func serveAll(t *testing.T, rules []rewrite.Rule) map[string]string {
	p := rewrite.MustCompile(rules, nil)
	return map[string]string{
		"chi":      serve(t, rewritehttp.Handler(p, nil, newChi())),
		"gin":      serve(t, rewritehttp.Handler(p, nil, newGin())),
		"echo":     serve(t, rewritehttp.Handler(p, nil, newEcho())),
		"echo Pre": serve(t, rewritingEcho(p)),
		"fasthttp": serveFast(t, newFastProxy(p, serve(t, http.HandlerFunc(rewritetest.Echo)))),
	}
}

// get returns the target that reached Echo, or else the status.
func get(t *testing.T, addr, target string) string {
	res, err := http.Get("http://" + addr + target)
	require.NoError(t, err)
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return fmt.Sprint(res.StatusCode)
	}
	body, err := io.ReadAll(res.Body)
	require.NoError(t, err)
	return strings.TrimSpace(strings.TrimPrefix(string(body), addr))
}

func TestReadmeTable(t *testing.T) {
	readme, err := os.ReadFile("../../README.md")
	require.NoError(t, err)
	firstAndLastCell := regexp.MustCompile("(?m)^\\| `(/\\S*)` .*\\| `?([^ `]+)`? ✓ \\|$")
	rows := firstAndLastCell.FindAllStringSubmatch(string(readme), -1)
	require.GreaterOrEqual(t, len(rows), 5)
	for name, addr := range serveAll(t, stripAPI) {
		for _, row := range rows {
			assert.Equal(t, row[2], get(t, addr, row[1]), "%s: %s", name, row[1])
		}
	}
}

func TestMatchesEngine(t *testing.T) {
	opts := &rewritetest.ProxyOptions{Hosts: []string{"shop.example", "Shop.Example:8080", "[::1]"}, Seed: testseed.Of(t, 0)}
	for _, rules := range [][]rewrite.Rule{stripAPI, everyComponent} {
		for name, addr := range serveAll(t, rules) {
			assert.NoError(t, rewritetest.CheckProxy(t.Context(), "http://"+addr, rules, opts), name)
		}
	}
}

func TestFasthttpNormalizesPath(t *testing.T) {
	var ctx fasthttp.RequestCtx
	ctx.Request.SetRequestURI("http://shop.example/api/admin%2Fkeys")
	_, err := rewriteRequest(rewrite.MustCompile(stripAPI, nil), &ctx, new(buffers))
	require.NoError(t, err)
	assert.Equal(t, "/admin/keys", string(ctx.Path()))
	assert.Equal(t, "/admin%2Fkeys", string(ctx.URI().PathOriginal()))
}

// Without a Host header, fasthttp reads //x/admin as the host x and the path /admin.
func TestFasthttpPassesNoRuleByTakingASegmentForTheHost(t *testing.T) {
	upstream := httptest.NewServer(http.HandlerFunc(rewritetest.Echo))
	defer upstream.Close()
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathPrefix("/admin", "/login")}}, nil)
	server := fasthttp.Server{Handler: newFastProxy(program, upstream.Listener.Addr().String())}
	for head, want := range map[string]string{
		"GET //x/admin HTTP/1.0":                                 "^HTTP/1.. 400",
		"GET //x/admin?u=:// HTTP/1.0\r\nHost: shop.example":     "shop.example //x/admin",
		"GET //x/admin HTTP/1.0\r\nHost: shop.example":           "shop.example //x/admin",
		"GET /admin?u=http://a/b HTTP/1.0\r\nHost: shop.example": `shop.example /login\?u=http://a/b`,
	} {
		client, conn := net.Pipe()
		go server.ServeConn(conn)
		_, err := io.WriteString(client, head+"\r\n\r\n")
		require.NoError(t, err)
		answer, err := io.ReadAll(client)
		require.NoError(t, err)
		assert.Regexp(t, want, string(answer), head)
	}
}

func TestFasthttpHidesTheAddressOfItsUpstream(t *testing.T) {
	upstream := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, fmt.Sprint("http://", r.Context().Value(http.LocalAddrContextKey), "/other"), http.StatusFound)
	}))
	defer upstream.Close()
	address := upstream.Listener.Addr().String()
	proxy := newFastProxy(rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.AddPathPrefix("/store")}}, nil), address)
	ctx := new(fasthttp.RequestCtx)
	ctx.Request.SetRequestURI("http://shop.example/cart")
	proxy(ctx)
	assert.Equal(t, http.StatusBadGateway, ctx.Response.StatusCode())
	assert.NotContains(t, ctx.Response.String(), address)
}

func TestFasthttpRepeatsOnlyAGetAndMapsRefresh(t *testing.T) {
	var crashes atomic.Int32
	upstream := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/crash" {
			crashes.Add(1)
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("Refresh", "0; url=/done")
	}))
	defer upstream.Close()
	proxy := newFastProxy(rewrite.MustCompile(stripAPI, nil), upstream.Listener.Addr().String())
	send := func(method, path string) *fasthttp.Response {
		ctx := new(fasthttp.RequestCtx)
		ctx.Request.Header.SetMethod(method)
		ctx.Request.SetRequestURI("http://shop.example" + path)
		proxy(ctx)
		return &ctx.Response
	}
	for method, want := range map[string]int32{"GET": 2, "PUT": 1, "POST": 1} {
		assert.Equal(t, http.StatusBadGateway, send(method, "/api/crash").StatusCode())
		assert.Equal(t, want, crashes.Swap(0), method)
	}
	assert.Equal(t, "0; url=/api/done", string(send("GET", "/api/").Header.Peek("Refresh")))
}
