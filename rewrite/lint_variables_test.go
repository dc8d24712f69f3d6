package rewrite_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
)

func TestLintFindsVariablesOfNginx(t *testing.T) {
	for variable, action := range map[string]rewrite.Action{
		"$request_uri":   rewrite.SetPath("/backend$request_uri"),
		"$host":          rewrite.Last(rewrite.AddPathPrefix("/$metadata/$host")),
		"$uri":           rewrite.ReplacePathPrefix("/a", "/b$uri"),
		"$arg_id":        rewrite.RewriteURL("/a/{b}", "/{b}?id=$arg_id"),
		"$http_x_user":   rewrite.SetQuery("user", "$http_x_user"),
		"${remote_addr}": rewrite.AddQuery("from", "ip-${remote_addr}"),
	} {
		findings := program(action).Lint()
		require.Len(t, findings, 1, action)
		assert.ErrorContains(t, findings, "nginx's variable "+variable+" as literal text")
	}
	for _, action := range []rewrite.Action{
		rewrite.SetPath("/odata/$metadata"), rewrite.SetQuery("$filter", "$it eq $root"), rewrite.RewriteURL("/a", "/$count?$filter=a"),
		rewrite.SetPath("/%24uri/$hosts"), rewrite.RewritePath("(?P<uri>.*)", "/a$uri/$$host"),
	} {
		assert.Empty(t, program(action).Lint(), action)
	}
}
