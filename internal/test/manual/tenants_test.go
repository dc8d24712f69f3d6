package manual_test

// The recipe of docs/tenants.md for a tenant's rules.

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
)

func withRulesOf(data []byte, proxy http.Handler) (http.Handler, error) {
	var rules []rewrite.Rule
	err := rewriteyaml.Unmarshal(data, &rules)
	if err != nil {
		return nil, err
	}
	program, err := rewrite.Compile(rules, &rewrite.Options{Untrusted: true})
	if err != nil {
		return nil, rewriteyaml.Locate(err, "rules.yaml", data, "") // such as rules.yaml:5:3: ...
	}
	return rewritehttp.Handler(program, nil, proxy), nil
}

func TestATenantsRulesRunInsideItsFolder(t *testing.T) {
	proxy := byTenant(echoingTarget(t), loggedInAs("acme"))
	handler, err := withRulesOf([]byte("- action: {addPathPrefix: /v2}"), proxy)
	require.NoError(t, err)
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest("GET", "/cart", nil))
	assert.Equal(t, "/t/acme/v2/cart", w.Body.String())

	_, err = withRulesOf([]byte("# The bank\n- action: {setHost: bank.example}"), proxy)
	assert.ErrorContains(t, err, "rules.yaml:2:3: SetHost: ")
}
