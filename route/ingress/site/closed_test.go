package site_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestNoSpellingLeadsAroundAClosedPath(t *testing.T) {
	open := []ingress.Backend{{Upstream: "app:80", Weight: 1}}
	s, problems := site.New([]ingress.Entry{
		{Pattern: route.Pattern{Path: "/"}, Backends: open},
		{Pattern: route.Pattern{Path: "/admin"}, Backends: []ingress.Backend{{Invalid: true, Weight: 1}}},
		{Pattern: route.Pattern{Path: "/admin/logo"}, Backends: open},
	}, nil)
	require.Empty(t, slices.DeleteFunc(problems, isNoteOf500))
	s = s.Continue(s)

	for path, want := range map[string]int{
		"/admin":             500,
		"/admin//x":          500,
		"//admin":            400,
		"/%2fadmin":          400,
		"/admin%2Fx":         400,
		"/x/..%2F%61dmin":    400,
		"/admin/logo/..%2Fx": 400,
		"//admin/logo":       0,
		"//administrator":    0,
		"/files/a%2Fadmin":   0,

		"/admin%20/x": 400, "/%20admin": 400, "/admin./x": 400, "/admin%2E/x": 400, "/admin.": 400, "/adm%09in": 400, "/ad%0d%0amin": 400,
		"/admin%00": 400, "/admin%00.png": 400, "/admin.%20.;a/x": 400, "/admin%20%3Ba": 400, "/admin.%2Fx": 400, "/admin%20%5Cx": 400,
		"/x%2F%20admin": 0, "/x/..%20/admin": 400, "/Admin%20": 400, "/admin%2520": 400, "//x/admin.": 400,
		"/admin.json": 0, "/admin%20guide": 0, "/wiki/Acme%20Inc./admin": 0, "/.../admin": 0,
	} {
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "shop.example", Path: path}}, nil)
		status := d.Status
		if status == 0 {
			status = d.Forward(d.Pick(0), nil).Status
		}
		assert.Equal(t, want, status, path)
	}
}

func TestPaddingDoesNotLeadAroundAClosedPathThatIsPaddedItself(t *testing.T) {
	closed := []ingress.Backend{{Invalid: true, Weight: 1}}
	s, problems := site.New([]ingress.Entry{
		{Pattern: route.Pattern{Path: "/"}, Backends: []ingress.Backend{{Upstream: "app:80", Weight: 1}}},
		{Pattern: route.Pattern{Path: "/Inc./secret"}, Backends: closed},
		{Pattern: route.Pattern{Path: "/Ltd%20/secret"}, Backends: closed},
	}, nil)
	require.Empty(t, slices.DeleteFunc(problems, isNoteOf500))

	for path, want := range map[string]int{
		"/Inc./secret%00": 400, "/Inc./secret%00.png": 400, "/Inc./sec%09ret": 400, "/Inc./secret%20": 400, "/Inc./%20secret/x": 400,
		"/Ltd%20/secret%00": 400, "/Ltd%20/sec%0Aret": 400,
		"/Inc.": 0, "/Inc./public%20": 0, "/Inc./secrets%00": 0,
	} {
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "shop.example", Path: path}}, nil)
		assert.Equal(t, want, d.Status, path)
	}
}

func TestAPaddedExceptionNeedsItsPlainNameToBeOpenToo(t *testing.T) {
	entries := []ingress.Entry{
		{Pattern: path("/"), Backends: []ingress.Backend{{Upstream: "app:80", Invalid: true, Weight: 1}}},
		{Pattern: path("/Inc."), Backends: to("app")},
		{Pattern: path("/Inc"), Backends: to("app")},
	}
	r := request(t, "http://shop.example/Inc.", nil)
	var d site.Decision
	build(t, entries[:2]...).Decide(&d, r, nil)
	assert.Equal(t, 400, d.Status)
	build(t, entries...).Decide(&d, r, nil)
	assert.Zero(t, d.Status)
}
