package rewritehttp_test

import (
	"net/http"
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

func TestHiddenDotsAreRefusedWhereverTheyArise(t *testing.T) {
	proxy := newProxy("http://web/public/", showTarget)
	atForward := func(a rewrite.Action) http.Handler { return rewritehttp.Handler(forwardRules(a), nil, proxy) }
	keeping := rewritehttp.Handler(nil, &rewrite.Input{DotSegments: rewrite.KeepDotSegments}, proxy)
	for _, c := range []struct {
		handler      http.Handler
		target, want string
	}{
		{proxy, "/guide/..%2Fimg", "400"},
		{proxy, "/@scope%2Fname;jsessionid=1/.%2Fa/..%252F?to=..%2F", "/public/@scope%2Fname;jsessionid=1/.%2Fa/..%252F?to=..%2F"},
		{rewritehttp.Mount("/app", proxy), "/app/..%2Fa", "400"},
		{rewritehttp.Mount("/app", http.StripPrefix("/x", proxy)), "/app/x..%2Fa", "400"},
		{behindRules(proxy, rewrite.RewritePath("^/img(.*)", "/$1")), "/img..%2Fa", "400"},
		{behindRules(proxy, rewrite.AddPathPrefix("/v1")), "/..;/a", "400"},
		{behindRules(proxy, rewrite.AddPathPrefix("/v1/..%2Fv2")), "/a", "/public/v1/..%2Fv2/a"},
		{atForward(rewrite.RewritePath("^/public/img(.*)", "/public/$1")), "/img..%2Fa", "400"},
		{keeping, "/..%2Fa", "/public/..%2Fa"},
	} {
		assert.Equal(t, c.want, strings.TrimPrefix(outcome(c.handler, read(t, "GET "+c.target)), "shop.example"), c.target)
	}
}

// A server takes some of these steps, in any order, and then resolves the dots.
func TestNoReadingOfAServedPathLeavesItsPrefix(t *testing.T) {
	parameters := regexp.MustCompile(`;[^/]*`)
	steps := []func(string) string{
		strings.NewReplacer("%2F", "/", "%5C", `\`, "%3B", ";", "%2e", ".").Replace,
		strings.NewReplacer(`\`, "/").Replace,
		func(p string) string { return parameters.ReplaceAllString(p, "") },
	}
	atRoot := newProxy("http://web", showTarget)
	handlers := []http.Handler{
		newProxy("http://web/public", showTarget),
		behindRules(atRoot, rewrite.AddPathPrefix("/public")),
		behindRules(atRoot, rewrite.TrimPathText("/a"), rewrite.AddPathPrefix("/public")),
		behindRules(atRoot, rewrite.ReplacePathRegex("a", ""), rewrite.AddPathPrefix("/public")),
		behindRules(atRoot, rewrite.RewritePath("^/a?(.*?)a?$", "/public/$1")),
	}
	names := []string{"a", "a", "a..", "..a", ".a.", "..", ".%2e", ".", ""}
	separators := []string{"/", "/", "%2F", "%5C", ";/", "%3B/", ";", ""}
	random, served := testseed.Rand(t, 1, 2), 0
	for range 5000 {
		target := "/"
		for range 1 + random.IntN(4) {
			target += names[random.IntN(len(names))] + separators[random.IntN(len(separators))]
		}
		reading, isServed := strings.CutPrefix(outcome(handlers[random.IntN(len(handlers))], read(t, "GET "+target)), "shop.example")
		if !isServed {
			continue
		}
		served++
		for _, i := range random.Perm(len(steps)) {
			reading = steps[i](reading)
			require.True(t, strings.HasPrefix(path.Clean(reading)+"/", "/public/"), "%s can be read as %s", target, reading)
		}
	}
	assert.Greater(t, served, 1000)
}
