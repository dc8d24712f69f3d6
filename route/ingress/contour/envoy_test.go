package contour_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
)

func inCompat(t *testing.T, route string, c *ingress.Cluster) ingress.Entry {
	t.Helper()
	got := (&contour.Options{Mode: contour.Compat}).Translate([]*contour.HTTPProxy{root(t, route)}, c)
	require.Len(t, got.Entries, 1)
	return got.Entries[0]
}

func TestHeadersInEnvoysOrder(t *testing.T) {
	e := inCompat(t, `{
		"requestHeadersPolicy": {"set": [{"name": "Host", "value": "route"}, {"name": "A", "value": "route"}], "remove": ["A", "B"]},
		"services": [{"name": "web", "port": 80, "requestHeadersPolicy": {"set": [
			{"name": "Host", "value": "service"}, {"name": "a", "value": "service"}, {"name": "B", "value": "service"}, {"name": "C", "value": "service"}]}}]}`, nil)
	assert.Equal(t, []ingress.HeaderOp{
		{Op: ingress.RemoveHeader, Name: "A"}, {Op: ingress.RemoveHeader, Name: "B"}, {Name: "A", Value: "route"},
	}, e.RequestHeaders)
	assert.Equal(t, []ingress.HeaderOp{{Name: "C", Value: "service"}}, e.Backends[0].RequestHeaders)
	assert.Equal(t, rewrite.SetHost("route"), e.Rules[0].Action)
	assert.Empty(t, e.Backends[0].Rules)
}

func TestRedirectPathWithQuery(t *testing.T) {
	e := inCompat(t, `{"requestRedirectPolicy": {"path": "/new?x=1&y=a+b"}}`, nil)
	var actions []rewrite.Action
	for _, r := range e.Redirect.Rules {
		actions = append(actions, r.Action)
	}
	assert.Equal(t, []rewrite.Action{rewrite.SetPath("/new"), rewrite.DropQuery(), rewrite.AddQuery("x", "1"), rewrite.AddQuery("y", "a b")}, actions)
}

func TestMissingServiceAnswers503(t *testing.T) {
	empty := &ingress.Cluster{Service: func(string, string) (ingress.ServiceInfo, bool) { return ingress.ServiceInfo{}, false }}
	assert.Equal(t, 503, inCompat(t, `{`+service+`}`, empty).Backends[0].InvalidStatus)
}
