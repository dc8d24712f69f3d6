package rewritehttp_test

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

var stripAPI = []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}

func TestAdaptersMatchEngine(t *testing.T) {
	p, mux := rewrite.MustCompile(stripAPI, nil), http.NewServeMux()
	mux.HandleFunc("/", rewritetest.Echo)
	up := &url.URL{Scheme: "http", Host: serve(t, http.HandlerFunc(rewritetest.Echo))}
	opts := &rewritetest.ProxyOptions{Seed: testseed.Of(t, 0)}
	assert.NoError(t, rewritetest.CheckProxy(t.Context(), "http://"+serve(t, proxyTo(up, p)), stripAPI, opts))

	opts.Input = &rewrite.Input{MergeSlashes: true} // or ServeMux redirects
	routed := serve(t, rewritehttp.Middleware(p, rewrite.AfterLocation, opts.Input, mux))
	assert.NoError(t, rewritetest.CheckProxy(t.Context(), "http://"+routed, stripAPI, opts))
}

// CheckProxy finds each mistake in the README's table, and none where the table
// has none. It reports one request, so each row admits only its kind of target.
func TestCheckProxyFindsMistakesByHand(t *testing.T) {
	up := &url.URL{Scheme: "http", Host: serve(t, http.HandlerFunc(rewritetest.Echo))}
	// Each row is wide enough that on average a dozen generated targets or more have its mistake.
	const (
		segments = `(/(\w[\w.]*|[~:@=;,$]|%2[0Ff]|%25)+)*`
		query    = `(\?([\w=&+/?~]|%[2-7]\d|%[2-7][A-F])*)?`
	)
	for _, row := range []struct {
		admit, smallest string // regular expressions
		right           int    // the snippet that has no such mistake
	}{
		{`^/api` + segments + `/\w*%2F\w*` + segments + `/?` + query + `$`, `^/api/%2F$`, 4},
		{`^(/[a-z]+)+/?` + query + `$`, `^/api[a-z]$`, 3},
		{`^/(%61pi|a%70i|ap%69)` + segments + `/\w*%2[Ff]\w*` + segments + `/?(\?.*)?$`, `^/.{5}/%2[Ff]$`, 0},
		{`^/api(/[^?]*)?/\.\.?([/?].*)?$`, `^/api/\.$`, 0},
		{`^/\?.*;`, `^/\?;$`, 0},
	} {
		admit := regexp.MustCompile(row.admit)
		for i, edit := range byHand {
			proxy := serve(t, &httputil.ReverseProxy{Rewrite: func(pr *httputil.ProxyRequest) {
				pr.SetURL(up)
				edit(pr.Out.URL)
			}})
			err := rewritetest.CheckProxy(t.Context(), "http://"+proxy, stripAPI, &rewritetest.ProxyOptions{
				Requests: 10_000,
				Seed:     testseed.Of(t, 0),
				Skip:     func(u rewrite.URL) bool { return !admit.Match(u.AppendTarget(nil)) },
			})
			var m *rewritetest.Mismatch
			if i+1 == row.right {
				assert.NoError(t, err)
			} else if assert.ErrorAs(t, err, &m, "snippet %d, %s", i+1, row.admit) {
				assert.Regexp(t, row.smallest, m.Target, "snippet %d", i+1)
			}
		}
	}
}
