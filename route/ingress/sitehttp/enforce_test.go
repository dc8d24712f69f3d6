package sitehttp_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestPolicies(t *testing.T) {
	var order []string
	step := func(name string) func(*site.Route, http.Handler) http.Handler {
		return func(_ *site.Route, next http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				order = append(order, name)
				next.ServeHTTP(w, r)
			})
		}
	}
	guard, limit := &policy.Opaque{Name: "firewall"}, &policy.ConnectionLimit{Max: 1}
	broken := &sitehttp.Enforcer{Wrap: func(*site.Route, http.Handler) http.Handler { return nil }}
	const forwarded = http.StatusServiceUnavailable // there are no endpoints
	h := sitehttp.New(nil, &sitehttp.Options{Middleware: step("middleware"), Endpoints: func(*ingress.Backend) []string { return nil }})
	ask := func(e ingress.Entry) int {
		e.Backends, order = []ingress.Backend{{Upstream: "app:80", Weight: 1}}, nil
		s, _ := site.New([]ingress.Entry{e}, nil)
		h.Swap(s)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		return w.Code
	}
	for name, c := range map[string]struct {
		policy policy.Policy
		want   int
	}{
		"a guard without an enforcer": {policy.Policy{Spec: guard}, 500},
		"another proxy's enforcer":    {policy.Policy{Spec: guard, Enforcer: true}, 500},
		"an enforcer that fails":      {policy.Policy{Spec: guard, Enforcer: broken}, 500},
		"an empty policy":             {policy.Policy{}, 500},
		"a handled guard":             {policy.Policy{Spec: guard, Handled: true}, forwarded},
		"a limit without an enforcer": {policy.Policy{Spec: limit}, forwarded},
	} {
		assert.Equal(t, c.want, ask(ingress.Entry{Policies: policy.List{c.policy}}), name)
	}
	assert.Equal(t, 500, ask(ingress.Entry{Closed: ingress.CodeCaller}))

	assert.Equal(t, forwarded, ask(ingress.Entry{Policies: policy.List{
		{Spec: limit, Enforcer: &sitehttp.Enforcer{Wrap: step("first")}},
		{Spec: guard, Enforcer: &sitehttp.Enforcer{Wrap: step("second")}},
	}}))
	assert.Equal(t, []string{"first", "second", "middleware"}, order)
}
