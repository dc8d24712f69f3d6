package gateway_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/policy"
)

func annotatedRoute(t *testing.T, annotations, rules string) []*gateway.HTTPRoute {
	t.Helper()
	r := new(gateway.HTTPRoute)
	require.NoError(t, json.Unmarshal([]byte(`{"metadata": {"name": "web", "annotations": {`+annotations+`}}, "spec": {"rules": [`+rules+`]}}`), r))
	return []*gateway.HTTPRoute{r}
}

func TestGuards(t *testing.T) {
	const (
		plugins = `"konghq.com/plugins": "key-auth"`
		auth    = `"nginx.ingress.kubernetes.io/auth-url": "https://auth.example"`
		rules   = `{"matches": [{"path": {"value": "/a"}}], "backendRefs": [{"name": "plain", "port": 80}, {"name": "annotated", "port": 80}]},
			{"matches": [{"path": {"value": "/b"}}], "filters": [{"type": "RequestRedirect", "requestRedirect": {"scheme": "https"}}]}`
	)
	guard, foreign := []ingress.Code{gateway.CodeGuard}, []ingress.Code{"foreign-dialect"}
	for name, c := range map[string]struct {
		route, service, handled string
		closed                  []string
		codes                   []ingress.Code
	}{
		"plugins on the route":       {route: plugins, closed: []string{"/a", "/b"}, codes: guard},
		"plugins on a Service":       {service: plugins, closed: []string{"/a"}, codes: guard},
		"plugins as a list":          {route: `"konghq.com/plugins": ["key-auth"]`, closed: []string{"/a", "/b"}, codes: guard},
		"no plugins":                 {route: `"konghq.com/plugins": " , "`},
		"handled by key":             {route: plugins, service: plugins, handled: "konghq.com/plugins"},
		"handled by name":            {route: plugins, service: plugins, handled: "plugins"},
		"foreign guard":              {route: auth, codes: foreign},
		"foreign guard on a Service": {service: `"haproxy-ingress.github.io/auth-secret": "users"`, codes: foreign},
		"foreign guard, handled":     {route: auth, handled: "nginx.ingress.kubernetes.io/auth-url"},
		"guard that admits everyone": {route: `"haproxy.org/allow-list": "0.0.0.0/0,::/0"`},
		"unrelated":                  {route: `"example.com/owner": "shop", "example.com/scrape": true`},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := &ingress.Cluster{Service: func(_, name string) (ingress.ServiceInfo, bool) {
				info := ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}}}
				if name == "annotated" {
					require.NoError(t, json.Unmarshal([]byte("{"+c.service+"}"), &info.Annotations))
				}
				return info, true
			}}
			opts := gateway.Options{Handled: strings.Fields(c.handled)}
			got := opts.Translate(annotatedRoute(t, c.route, rules), cluster)
			assert.Equal(t, c.codes, codes(got.Problems))
			require.Len(t, got.Entries, 2)
			var closed []string
			for _, e := range got.Entries {
				if e.Redirect == nil && len(e.Backends) == 1 && e.Backends[0].Invalid {
					closed = append(closed, e.Pattern.Path)
				}
			}
			assert.Equal(t, c.closed, closed)
		})
	}
}

func TestGuardSurvivesEncoding(t *testing.T) {
	var again gateway.HTTPRoute
	require.NoError(t, json.Unmarshal([]byte(jsonOf(t, annotatedRoute(t, `"konghq.com/plugins": "acl"`, "")[0])), &again))
	assert.Equal(t, map[string]string{"konghq.com/plugins": "acl"}, again.Annotations)
}

func TestMatchThatDoesNotCompile(t *testing.T) {
	const rule = `{"matches": [{"path": {"type": "RegularExpression", "value": "/admin/(?!login).*"}}], "backendRefs": [{"name": "web", "port": 80}]}`
	got := gateway.Translate(annotatedRoute(t, `"konghq.com/plugins": "acl"`, rule), nil)
	require.Len(t, got.Entries, 1, "a guarded rule closes all that begins like it")
	assert.Equal(t, route.Pattern{Path: "/admin/", Type: route.TextPrefix}, got.Entries[0].Pattern)
	assert.True(t, got.Entries[0].Backends[0].Invalid)

	got = gateway.Translate(annotatedRoute(t, "", rule+`, {"backendRefs": [{"name": "web", "port": 80}]}`), nil)
	require.Len(t, got.Entries, 1)
	require.Len(t, got.Problems, 1)
	assert.Equal(t, []ingress.Source{got.Entries[0].Source}, got.Problems[0].Related, "the route that gets the requests instead")
}

func TestHandledGuardsOfBackends(t *testing.T) {
	const (
		office = `{"type": "ExtensionRef", "extensionRef": {"group": "example.com", "kind": "Auth", "name": "office"}}`
		login  = `{"type": "ExternalAuth", "externalAuth": {"protocol": "HTTP"}}`
		rule   = `{"backendRefs": [{"name": "web", "port": 80, "filters": [` + office + `]}, {"name": "plain", "port": 80},
			{"name": "api", "port": 81, "filters": [` + login + `]}]}`
	)
	opts := gateway.Options{Handled: []string{"Auth", "ExternalAuth"}}
	got := opts.Translate(annotatedRoute(t, "", rule), nil)
	require.Empty(t, got.Problems)
	require.Len(t, got.Entries, 1)
	assert.Equal(t, policy.List{{
		Spec:   &policy.Opaque{Name: "ExternalAuth", Value: `{"protocol":"HTTP"} for backend default/api:81`},
		Origin: "spec.rules[0].backendRefs[2].filters[0]", Handled: true,
	}, {
		Spec:   &policy.Opaque{Name: "ExtensionRef", Value: `{"group":"example.com","kind":"Auth","name":"office"} for backend default/web:80`},
		Origin: "spec.rules[0].backendRefs[0].filters[0]", Handled: true,
	}}, got.Entries[0].Policies)

	unhandled := gateway.Translate(annotatedRoute(t, "", rule), nil).Entries[0]
	assert.Empty(t, unhandled.Policies, "such a policy would close the other backends too")
	for _, b := range unhandled.Backends {
		assert.Equal(t, b.Service.Name != "plain", b.Invalid, b.Service.Name)
	}
}

func TestAnObjectThatManyFiltersNameIsReadOnce(t *testing.T) {
	const rule = `{"filters": [{"type": "ExtensionRef", "extensionRef": {"group": "example.com", "kind": "Auth", "name": "a"}}]}`
	var r gateway.HTTPRoute
	require.NoError(t, json.Unmarshal([]byte(`{"metadata": {"name": "a"}, "spec": {"rules": [`+strings.Repeat(rule+",", 39)+rule+`]}}`), &r))
	reads := 0
	gateway.Translate([]*gateway.HTTPRoute{&r}, &ingress.Cluster{Object: func(ingress.ObjectRef) ([]byte, bool) {
		reads++
		return []byte(`{"spec": {}}`), true
	}})
	assert.Equal(t, 1, reads)
}
