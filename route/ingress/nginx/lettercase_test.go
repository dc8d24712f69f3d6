package nginx_test

import (
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
)

// guardedAndOther returns two Ingresses for one host and Service, of which the first has a guard.
// The arguments are as for named.
func guardedAndOther(own values, path string, others values, otherPath string) []*ingress.Ingress {
	guard := values{"allowlist-source-range": "192.0.2.0/24"}
	maps.Copy(guard, own)
	guarded := named("web", "h", guard, path)
	guarded.Name = "staff"
	return []*ingress.Ingress{guarded, named("web", "h", others, otherPath)}
}

func problemsSaying(text string, mode nginx.Mode, list []*ingress.Ingress) (found []ingress.Problem) {
	for _, p := range nginx.New(&nginx.Options{Mode: mode}).Rewrite(list, nil).Problems {
		if strings.Contains(p.Detail, text) {
			found = append(found, p)
		}
	}
	return found
}

func statusOnASite(list []*ingress.Ingress, path string) int {
	s, _ := site.New(nginx.New(nil).Rewrite(list, nil).Entries, nil)
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: path}}, nil)
	return d.Status
}

func TestAGuardThatStrictWeakensGetsANoteWithARemedy(t *testing.T) {
	const specific = "ImplementationSpecific "
	useRegex := values{"use-regex": "true"}
	for _, c := range []struct {
		own, others                 values
		path, open, request, remedy string
	}{
		{useRegex, nil, specific + "/admin(/|$)(.*)", "Prefix /", "/Admin", "/(?i)admin(/|$)(.*)"},
		{values{"rewrite-target": "/admin/$2"}, nil, specific + "/admin(/|$)(.*)", "Prefix /", "/Admin/x", "/(?i)admin(/|$)(.*)"},
		{useRegex, nil, specific + "/(ops|api)/admin", "Prefix /api", "/api/Admin", "/(?i)(ops|api)/admin"},
		{useRegex, nil, specific + "/api/(?i)admin", "Prefix /", "/API/admin", "/(?i)api/(?i)admin"},
		{useRegex, nil, specific + `/.*\.env$`, "Prefix /", "/a.ENV", `/(?i).*\.env$`},
		{useRegex, nil, specific + "/admin.*", "Prefix /", "/ADMIN", "/(?i)admin.*"},
		{useRegex, nil, specific + "/[a-z]+/admin", "Prefix /", "/x/ADMIN", "/(?i)[a-z]+/admin"},
		{useRegex, nil, "Prefix /ADMIN/", "Prefix /", "/admin", "/(?i)ADMIN(/|$)(.*)"},
		{nil, useRegex, "Prefix /admin", specific + "/(.*)", "/Admin", "/(?i)admin(/|$)(.*)"},
		{values{"rewrite-target": "/b"}, nil, "Exact /a.txt", "Prefix /", "/A.txt", `/(?i)a\.txt$`},
	} {
		t.Run(c.path, func(t *testing.T) {
			list := guardedAndOther(c.own, c.path, c.others, c.open)
			assert.Equal(t, "web http://h"+c.request, ask(t, nil, list, "http://h"+c.request))
			assert.Empty(t, problemsSaying("any letter case", nginx.Compat, list))
			notes := problemsSaying("any letter case", nginx.Strict, list)
			require.Len(t, notes, 1)
			assert.Equal(t, ingress.Note, notes[0].Severity)
			assert.Contains(t, notes[0].Detail, "write "+c.remedy)
			assert.Contains(t, notes[0].Detail, "readdress diff")
			named := regexp.MustCompile(`Strict mode (\S+) .* with 400`).FindStringSubmatch(notes[0].Detail)
			require.NotNil(t, named)
			assert.Equal(t, 400, statusOnASite(list, named[1]), named[1])
			assert.Equal(t, 400, statusOnASite(list, c.request))

			list = guardedAndOther(c.own, specific+c.remedy, c.others, c.open)
			list[0].Annotations[prefix+"use-regex"] = "true"
			assert.Equal(t, "500", ask(t, nil, list, "http://h"+c.request))
			assert.Empty(t, problemsSaying("letter case", nginx.Strict, list))
			assert.Empty(t, problemsSaying("letter case", nginx.Compat, list))
		})
	}
}

func TestAGuardThatStrictDoesNotWeakenGetsNoNote(t *testing.T) {
	useRegex := values{"use-regex": "true"}
	guarded := guardedAndOther(useRegex, "Prefix /admin", nil, "Prefix /")[0]
	for name, list := range map[string][]*ingress.Ingress{
		"no expressions":   guardedAndOther(nil, "Prefix /admin", nil, "Prefix /"),
		"no broader path":  guardedAndOther(useRegex, "Prefix /admin", nil, "Prefix /shop"),
		"no other letters": guardedAndOther(useRegex, "Prefix /api/1", nil, "Prefix /api"),
		"the same guard":   guardedAndOther(useRegex, "Prefix /admin", values{"allowlist-source-range": "192.0.2.0/24"}, "Prefix /"),
		"a redirect":       guardedAndOther(useRegex, "Prefix /admin", values{"permanent-redirect": "https://b.example/"}, "Prefix /"),
		"another Service":  {guarded, named("shop", "h", nil, "Prefix /")},
		"another host":     {guarded, named("web", "other", nil, "Prefix /")},
		"only a mistake":   {named("web", "h", values{"rewrite-target": "/$foo"}, "Prefix /admin"), named("web", "h", nil, "Prefix /")},
		"no guard":         {named("web", "h", useRegex, "Prefix /admin", "Prefix /")},
	} {
		assert.Empty(t, problemsSaying("any letter case", nginx.Strict, list), name)
	}
}

func TestOnePathInAnyLetterCaseNeedsNoCapture(t *testing.T) {
	list := []*ingress.Ingress{made(values{"rewrite-target": "/b"}, "/(?i)a$")}
	assert.Empty(t, problemsSaying("no capture", nginx.Strict, list))
}
