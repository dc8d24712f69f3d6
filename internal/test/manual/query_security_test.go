package manual_test

// The items of SECURITY.md on queries.

import (
	"net/http"
	"net/http/httputil"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestQueryRulesLeaveOtherSpellingsOfAName(t *testing.T) {
	const spellings = "USER_ID=9&user.id=9&user_id[]=9&page=2;user_id=9"
	for want, action := range map[string]rewrite.Action{
		spellings + "&user_id=7": rewrite.SetQuery("user_id", "7"),
		spellings:                rewrite.DeleteQuery("user_id"),
		"page=2;user_id=9":       rewrite.KeepQuery("page"),
		"p=2;user_id=9":          rewrite.RewriteURL("/a?page={n}", "/a?p={n}?"),
	} {
		u := rewrite.URL{Path: "/a", RawQuery: spellings}
		_, err := rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil).Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		assert.Equal(t, want, u.RawQuery)
	}
}

func TestATrustedHeaderIsDeletedAndSetInRewrite(t *testing.T) {
	target := started(answering(t, func(r *http.Request) string { return strings.Join(r.Header["Userid"], ",") }))
	for _, user := range []string{"7", ""} {
		proxy := thenRewriting(rewritehttp.NewProxy(target), func(pr *httputil.ProxyRequest) {
			pr.Out.Header.Del("Userid")
			if user != "" {
				pr.Out.Header.Set("Userid", user)
			}
		})
		for _, header := range []http.Header{{"Userid": {"9", "9"}}, {"Connection": {"Userid"}}} {
			assert.Equal(t, user, bodyWithHeader(proxy, header), header)
		}
	}
}

func TestOnlyParseFormNoticesAPairBehindASemicolon(t *testing.T) {
	const target = "/?x=1;admin=1"
	proxy := rewritehttp.NewProxy(echoingTarget(t))
	check := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Empty(t, r.URL.Query())
		assert.Error(t, r.Clone(r.Context()).ParseForm())
		proxy.ServeHTTP(w, r)
	})
	assert.Equal(t, target, get(check, target).Body.String())
}
