package site_test

// The protection of entries in a Site that has no Options.Guard.

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestAGuardedPathIsProtectedWithoutEnforcement(t *testing.T) {
	const guarded = `{host: a.example, path: /admin, upstream: "app:80", policies: [{access: {allow: [192.0.2.1]}}]}`
	for name, change := range map[string]func(*ingress.Entry){
		"closed":  func(*ingress.Entry) {},
		"handled": func(e *ingress.Entry) { reopen(e).Handled = true },
		"in code": func(e *ingress.Entry) { reopen(e) },
	} {
		// Only a route to the guarded upstream loses the path.
		for upstream, wantAdmin := range map[string]int{"app:80": 500, "other:80": 0} {
			var entries []ingress.Entry
			require.NoError(t, yaml.Unmarshal([]byte(`[`+guarded+`, {path: /, upstream: "`+upstream+`"}]`), &entries))
			change(&entries[0])
			given := slices.Clone(entries)
			s, _ := site.New(entries, nil)
			assert.Equal(t, given, entries, "the caller's entries")
			for path, want := range map[string]int{"/admin": wantAdmin, "/shop": 0} {
				assert.Equal(t, want, statusOver(s, "b.example", path), "%s: %s to %s", name, path, upstream)
			}
		}
	}
}

func TestEntriesThatADispatcherHasProtectedGetNoFurtherRoutes(t *testing.T) {
	ingressFor := func(name, host, path string, annotations map[string]string) *ingress.Ingress {
		paths := []ingress.Path{{Path: path, Type: "Prefix", Backend: &ingress.BackendRef{Service: "web", Port: 80}}}
		return &ingress.Ingress{Name: name, ClassName: "nginx", Annotations: annotations, Rules: []ingress.Rule{{Host: host, Paths: paths}}}
	}
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)})
	require.NoError(t, err)
	result := d.Dispatch([]*ingress.Ingress{
		ingressFor("admin", "a.example", "/admin", map[string]string{"nginx.ingress.kubernetes.io/auth-url": "http://login.example/"}),
		ingressFor("logo", "a.example", "/admin/logo", nil), ingressFor("root", "", "/", nil),
	}, nil)
	s, problems := site.New(result.Entries, nil)
	assert.Len(t, slices.Collect(s.Routes()), len(result.Entries))
	for _, p := range problems {
		assert.Equal(t, ingress.Note, p.Severity, p)
	}
	assert.Equal(t, 500, statusOver(s, "b.example", "/admin"))
	assert.Zero(t, statusOver(s, "b.example", "/admin/logo"))
}

// reopen undoes the closing of an entry that was read with an unenforced guard, and returns that guard.
func reopen(e *ingress.Entry) *policy.Policy {
	e.Closed, e.Backends = "", []ingress.Backend{{Upstream: e.Backends[0].Upstream, Scheme: "http", Weight: 1}}
	return &e.Policies[0]
}
