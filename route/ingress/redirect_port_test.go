package ingress_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

func TestRedirectDropsTheDefaultPortOfTheOldScheme(t *testing.T) {
	secure := rewrite.SetScheme("https")
	for _, c := range []struct {
		actions    []rewrite.Action
		from, want string
	}{
		{[]rewrite.Action{secure}, "http://h:80/a", "https://h/a"},
		{[]rewrite.Action{secure}, "http://[::1]:80/a", "https://[::1]/a"},
		{[]rewrite.Action{secure, rewrite.SetHostname("b")}, "http://h:80/a", "https://b/a"},
		{[]rewrite.Action{rewrite.SetScheme("http")}, "https://h:443/a", "http://h/a"},
		{[]rewrite.Action{secure}, "http://h:8080/a", "https://h:8080/a"},
		{[]rewrite.Action{secure, rewrite.SetPort("80")}, "http://h:80/a", "https://h:80/a"},
		{[]rewrite.Action{rewrite.SetHost("h:80"), secure}, "http://h:80/a", "https://h:80/a"},
		{[]rewrite.Action{rewrite.Last(rewrite.SetPath("/b")), secure}, "http://h:80/a", "http://h:80/b"},
	} {
		var to ingress.Redirect
		for _, a := range c.actions {
			to.Rules = append(to.Rules, rewrite.Rule{Action: a})
		}
		redirector, err := ingress.CompileRedirect(&to, nil)
		require.NoError(t, err)
		u, err := rewrite.Parse(c.from)
		require.NoError(t, err)
		_, location, err := redirector.Answer(ingress.RedirectRequest{URL: u})
		assert.NoError(t, err)
		assert.Equal(t, c.want, location, c)
	}
}
