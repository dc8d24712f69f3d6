//go:build !race && !purego

package redirect_test

// The race detector empties pools at random, and purego does not reuse a Scratch.

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestFindAllocatesOnlyTheLocation(t *testing.T) {
	list := compile(t, rules{
		{Path: `^/gone$`, Status: 410},
		{Path: `^/docs/?$`, To: "/docs/#top"},
		{Path: `^/fixed$`, To: "https://new.example/"},
		{Host: "www.{x}.example", Path: `^/a(.*)`, Unless: []string{`^/a/keep`}, To: "https://${x}.new.example/$1?b=$1#$1"},
		{Path: `^(.*)\.html$`, To: "$1"},
	}, nil)
	for target, want := range map[string]float64{
		"/other": 0, "/gone": 0, "/docs/": 0, "/fixed": 0, "https://[::1]/": 0, "https://WWW.de.example/a/%6Beep": 0, "https://www.de.example/a..": 0,
		"/docs": 1, "/fixed?a=1": 1, "https://WWW.de.example/%61/b%20c?d": 1, "//a.html": 1,
	} {
		u := request(t, target)
		assert.Equal(t, want, testing.AllocsPerRun(100, func() { list.Find(u) }), target)
	}
}

func TestFindRequestAllocatesOnlyTheLocation(t *testing.T) {
	list := compile(t, append(postsOf(100),
		rules{
			{Scheme: "http", Host: "{host...}", Path: `^/.*`, To: "https://${host}$0"},
			{Host: "www.{domain...}", Path: `^/.*`, To: "https://${domain}$0"},
			{Path: `^/log$`, Query: []string{`h=(?P<ref>[^&]+)`}, To: "/branch/$ref?ref=$ref"},
			{Path: `^/page$`, Headers: map[string]string{"user-agent": "bot"}, UnlessHeaders: map[string]string{"Accept": "html"}, Status: 403},
			{Path: `^/page$`, Headers: map[string]string{"Accept": "json"}, To: "/page.json"},
		}...), nil)
	r := &http.Request{Header: http.Header{"User-Agent": {"a bot"}, "Accept": {"text/html, application/json"}}}
	for target, want := range map[string]float64{
		"/?p=0": 0, "/?" + strings.Repeat("step=1&", 300): 0, "/log?h=a/..": 0, "/other": 0,
		"/?p=77": 1, "http://[::1]/": 1, "https://WWW.a.example/": 1, "/log?h=a/b+c": 1, "/page": 1,
	} {
		u := request(t, target)
		assert.Equal(t, want, testing.AllocsPerRun(100, func() { list.FindRequest(u, rewritehttp.Of(r)) }), target)
	}
}
