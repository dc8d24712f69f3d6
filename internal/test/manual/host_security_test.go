package manual_test

// The item of SECURITY.md on AllowedHosts.

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestAllowedHostsDoesNotCheckARequestThatTheRuleSkips(t *testing.T) {
	proxy := rewritehttp.NewProxy(started(answering(t, func(r *http.Request) string { return r.Host })))
	options := &rewrite.Options{AllowedHosts: []string{"a.example"}}
	for allowed, action := range map[string]rewrite.Action{
		"/a.example/x": rewrite.HostFromPathPrefix(),
		"/a/x":         rewrite.RewriteURL("/{tenant}/x", "{tenant}.example/x"),
	} {
		handler := rewritehttp.Handler(rewrite.MustCompile([]rewrite.Rule{{Action: action}}, options), nil, proxy)
		assert.Equal(t, http.StatusBadRequest, get(handler, "/admin/x").Code, action)
		assert.Equal(t, "admin.example", get(handler, "http://admin.example/x").Body.String(), action)

		mux := http.NewServeMux()
		mux.Handle("shop.example/", handler)
		assert.Equal(t, http.StatusNotFound, get(mux, "http://admin.example/x").Code, action)
		assert.Equal(t, "a.example", get(mux, "http://shop.example"+allowed).Body.String(), action)
	}
}
