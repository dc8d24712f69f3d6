package advice_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
)

func TestAPatternWithoutAGroupIsGivenOne(t *testing.T) {
	e := &ingress.Entry{Redirect: &ingress.Redirect{Pattern: "^https://h/old/.*", Template: "/new/${1}"}}
	assert.Contains(t, advice.OnRedirect(e).Remedy, "give the pattern a group")

	e.Redirect.Pattern = "^https://h/old/(.*)"
	assert.Nil(t, advice.OnRedirect(e))
	r, err := ingress.CompileRedirect(e.Redirect, nil)
	require.NoError(t, err)
	_, location, _ := r.Answer(ingress.RedirectRequest{URL: rewrite.URL{Scheme: "https", Host: "h", Path: "/old/a"}, Method: "GET"})
	assert.Contains(t, location, "/new/a")
}
