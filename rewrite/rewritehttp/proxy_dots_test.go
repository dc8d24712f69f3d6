package rewritehttp_test

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestHiddenDotsNeedAsManyPlainSegments(t *testing.T) {
	for target, isServed := range map[string]bool{
		"/group%2Fproject":        true,
		"/guide/..%2Fimg%2Fa.png": true,
		"/a/b/..;/%2e%2E%5Cc":     true,
		"/a%20b/..%2Fc":           true,
		"/a..%2F...%2F.;/b;..":    true,
		"/a?b=/..%2F..%2F":        true,
		"/..%2Fsecret":            false,
		"/%2e%2E%2fsecret":        false,
		"/%2E%2E%2Fsecret":        false,
		"/..;/secret":             false,
		"/..%3Bx/secret":          false,
		`/..\secret`:              false,
		"/a/..%2F..":              false,
		"/a/..%2Fb/c/..%2Fd":      false,
		"//..%2Fsecret":           false,
		"/;x/..;/secret":          false,
		"/a%3bx/..%2Fb":           false,
		"/a%2Fb/..%2Fc":           false,
		"/a%5cb/..%2Fc":           false,
	} {
		want := "400"
		if isServed {
			want = "shop.example/public" + target
		}
		assert.Equal(t, want, outcome(newProxy("http://web/public", showTarget), read(t, "GET "+target)), target)
		assert.NotEqual(t, "400", outcome(newProxy("http://web", showTarget), read(t, "GET "+target)), target)
		assert.NotEqual(t, "400", outcome(newProxy("http://web/", showTarget), read(t, "GET "+target)), target)
	}
}

func TestHiddenDotsAreJudgedAfterTheRules(t *testing.T) {
	proxy := newProxy("http://web/public/", showTarget)
	atForward := func(a rewrite.Action) http.Handler { return rewritehttp.Handler(forwardRules(a), nil, proxy) }
	shortening := atForward(rewrite.ReplacePathPrefix("/public/v1", "/public"))
	keeping := rewritehttp.Handler(nil, &rewrite.Input{DotSegments: rewrite.KeepDotSegments}, proxy)
	for _, c := range []struct {
		handler      http.Handler
		target, want string
	}{
		{rewritehttp.Mount("/app", proxy), "/app/..%2Fa", "400"},
		{rewritehttp.Mount("/app", http.StripPrefix("/x", proxy)), "/app/x..%2Fa", "400"},
		{behindRules(proxy, rewrite.RewritePath("^/img(.*)", "/$1")), "/img..%2Fa", "400"},
		{behindRules(proxy, rewrite.AddPathPrefix("/v1")), "/..%2Fa", "/public/v1/..%2Fa"},
		{shortening, "/v1/..%2Fa", "400"},
		{shortening, "/v1/a%2Fb", "/public/a%2Fb"},
		{shortening, "/v2/..%2Fa", "/public/v2/..%2Fa"},
		{atForward(rewrite.SetPath("/public/a")), "/v1/..%2Fa", "400"},
		{atForward(rewrite.AddQuery("k", "1")), "/v1/..;/a", "/public/v1/..;/a?k=1"},
		{atForward(rewrite.RewritePath("^/public/img(.*)", "/public/$1")), "/img..%2Fa", "400"},
		{keeping, "/../a%2Fb", "/public/../a%2Fb"},
		{keeping, "/./..%2Fa", "400"},
		{keeping, "/a/../..%2Fb", "400"},
	} {
		assert.Equal(t, c.want, strings.TrimPrefix(outcome(c.handler, read(t, "GET "+c.target)), "shop.example"), c.target)
	}
}

// A server takes some of these steps, in any order, and then resolves the dots.
func TestNoReadingOfAServedPathLeavesTheTarget(t *testing.T) {
	parameters := regexp.MustCompile(`;[^/]*`)
	steps := []func(string) string{
		strings.NewReplacer("%2F", "/", "%5C", `\`, "%3B", ";", "%2e", ".").Replace,
		strings.NewReplacer(`\`, "/").Replace,
		func(p string) string { return parameters.ReplaceAllString(p, "") },
	}
	names, separators := []string{"a", "a", "..", "..", ".%2e", ".", ""}, []string{"/", "/", "%2F", "%5C", ";/", "%3B/", ";"}
	proxy, random, resolved := newProxy("http://web/public", showTarget), testseed.Rand(t, 1, 2), 0
	for range 5000 {
		target := "/" + strings.Repeat("a/", random.IntN(3))
		for range 1 + random.IntN(5) {
			target += names[random.IntN(len(names))] + separators[random.IntN(len(separators))]
		}
		reading, isServed := strings.CutPrefix(outcome(proxy, read(t, "GET "+target)), "shop.example")
		if !isServed {
			continue
		}
		for _, i := range random.Perm(len(steps)) {
			reading = steps[i](reading)
			require.True(t, strings.HasPrefix(path.Clean(reading)+"/", "/public/"), "%s can be read as %s", target, reading)
		}
		if strings.Contains(reading, "/../") {
			resolved++
		}
	}
	assert.Greater(t, resolved, 500, "served paths with hidden dots")
}

func TestLookingForHiddenDotsDoesNotAllocate(t *testing.T) {
	for _, target := range []string{"/users/7", "/caf%C3%A9", "/group%2Fproject", "/guide/..%2Fimg%2Fa.png"} {
		in := read(t, "GET "+target)
		count := func(prepare func(*httputil.ProxyRequest)) float64 {
			return testing.AllocsPerRun(100, func() { prepare(&httputil.ProxyRequest{In: in, Out: in.Clone(t.Context())}) })
		}
		beyondJoining := func(base string) float64 {
			upstream := &url.URL{Scheme: "http", Host: "web", Path: base}
			return count(rewritehttp.NewProxy(upstream).Rewrite) - count(func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, upstream) })
		}
		assert.Equal(t, beyondJoining("/"), beyondJoining("/public"), target)
	}
}
