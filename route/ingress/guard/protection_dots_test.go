package guard_test

// This file tests paths with a hidden "..", which may leave the part of a backend that a route publishes.

import (
	"fmt"
	"net/url"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress"
)

func TestDotsDoNotLeaveTheOnlyPublicPath(t *testing.T) {
	for _, c := range []struct {
		mode   ingress.Mode
		dropIn bool
	}{{ingress.Strict, false}, {ingress.Compat, false}, {ingress.Compat, true}} {
		p := newProxy()
		p.opts.Mode, p.opts.DropIn = c.mode, c.dropIn
		p.apply(t,
			object{path: "/webhook"}.String(),
			object{name: "blog", path: "/blog", service: "blog"}.String(),
			object{name: "staff", host: "staff", path: "/admin", annotations: []string{officeOnly}}.String(),
		)
		for _, dots := range []string{"..%2F", "%2e%2E%2f", "..%5C", "..;/", "..;v=1/", "..%3B/", "..;%2F", "a%2F..%2F..%2F", "a;%5C..%5C..%5C"} {
			assert.Equal(t, 400, p.get(outsider, "/webhook/"+dots+"admin").Code, dots)
			assert.Equal(t, 400, p.get(outsider, "/webhook/"+dots+"other").Code, dots)
			assert.Equal(t, 200, p.get(outsider, "/blog/a/"+dots+"other").Code, dots)
		}
	}
}

func TestHiddenDotsAreRefusedBesideAGuard(t *testing.T) {
	const (
		guarded  = `, policies: [` + onlyOffice + `]`
		webhook  = `{host: h, path: /webhook, upstream: "x:1"`
		template = `{host: h, path: "/webhook/{id}", path_type: Template, upstream: "x:1"}`
		public   = `{host: h, upstream: "x:1", rules: [{action: {addPathPrefix: /public}}]}`
		images   = `{host: h, path: /img, path_type: TextPrefix, `
		cut      = `action: {replacePathText: [/img, /public/]}`
	)
	for _, c := range []struct {
		name, routes, target string
		want                 int
	}{
		{"a fixed response for the other paths", webhook + `}, {host: h, response: {status: 200}}`, "/webhook/..%2Fa", 400},
		{"out of an added prefix", public, "/..%2Fa", 400},
		{"within an added prefix", public, "/b/..%2Fa", 400},
		{"to a route that would add a prefix", webhook + "}, " + public, "/webhook/..%2Fa", 400},
		{"to another public path", webhook + `}, {host: h, path: /a, upstream: "x:1"}`, "/webhook/..%2Fa", 400},
		{"behind only one of two guards", webhook + guarded + `}, {host: staff, path: /b, upstream: "x:1", policies: [` + loginOfStaff + `]}`, "/webhook/..%2Fa", 400},

		{"made a segment by the route", images + `upstream: "x:1", rules: [{` + cut + `}]}`, "/img..%2Fa", 400},
		{"made a segment, without a reading", images + `upstream: "x:1", rules: [{` + cut + `}]}`, "/img..%3B/a", 400},
		{"made a segment by one backend", images + `backends: [{upstream: "x:1"}, {upstream: "x:1", forward_rules: [{hook: Forward, ` + cut + `}]}]}`, "/img..%2Fa", 400},
		{"made a segment before the lookup", images + `upstream: "x:1", rules: [{hook: BeforeLocation, ` + cut + `}]}, {host: h, upstream: "x:1"}`, "/img..%2Fa", 400},
		{"removed before the lookup", webhook + `, rules: [{hook: BeforeLocation, action: {setPath: /webhook}}]}`, "/webhook/b/..%2Fa", 400},
		{"past a rule that would rewrite the resolved path", webhook + `, rules: [{action: {replacePathPrefix: [/webhook/a, /b]}}]}`, "/webhook/b/..%2Fa", 400},
		{"past such a rule before the lookup", webhook + `, rules: [{hook: BeforeLocation, action: {replacePathPrefix: [/webhook/a, /b]}}]}`, "/webhook/b/..%2Fa", 400},

		{"within the public path", webhook + "}", "/webhook/b/..%2Fa", 200},
		{"out of it and back", webhook + "}", "/webhook/%2e%2E%2fwebhook%2fa%20b", 200},
		{"with a rule for the query", webhook + `, rules: [{action: {deleteQuery: [a]}}]}`, "/webhook/b/..%2Fa", 200},
		{"with a path parameter", webhook + "}", "/webhook/b/..%2Fa;v=1", 400},
		{"with an escaped semicolon", webhook + "}", "/webhook/b/..%2Fa%3bv", 400},
		{"with a backslash", webhook + "}", "/webhook/b/..%2Fa%5cb", 400},
		{"with an empty segment", webhook + "}", "/webhook/b/%2F..%2Fa", 400},
		{"with an escaped percent sign", webhook + "}", "/webhook/b/..%2Fa%25", 400},
		{"ending in the public path", webhook + "}", "/webhook/b%2F..", 200},
		{"ending outside it without a slash", `{host: h, path: /webhook/, path_type: TextPrefix, upstream: "x:1"}`, "/webhook/b%2F..", 400},

		{"behind the same guard", webhook + guarded + "}", "/webhook/..%2Fa", 200},
		{"another backend", `{host: h, path: /webhook, upstream: "y:1"}`, "/webhook/..%2Fa", 200},
		{"another backend with rules", images + `upstream: "y:1", rules: [{` + cut + `}]}`, "/img..%2Fa", 200},
		{"an escaped slash", template, "/webhook/a%2Fb", 200},
		{"other dots", template, "/webhook/.%2Fa..b%2F...%2Fc", 200},
		{"other dots behind a rewrite", public, "/a..b/c../..d%2Fe", 200},
	} {
		r := serveFile(t, `[{host: staff, upstream: "x:1"`+guarded+`}, `+c.routes+`]`)
		assert.Equal(t, c.want, r.get(insider, c.target).Code, c.name)
	}
}

func TestWhichRoutesMakeHiddenDotsARisk(t *testing.T) {
	const public = `{host: h, path: /img, upstream: "x:1", rules: [{action: {replacePathPrefix: [/img, /public]}}]}`
	for other, want := range map[string]int{
		`{host: h, path: /admin, response: {status: 403}}`:                          400,
		`{host: H., path: /admin, response: {status: 404}}`:                         400,
		`{host: staff, path: /admin, backends: [{upstream: "x:1", invalid: true}]}`: 400,
		`{host: staff, path: /admin, backends: [{upstream: "y:1", invalid: true}]}`: 200,
		`{host: staff, path: /admin, response: {status: 403}}`:                      200,
		`{response: {status: 404}}`:                                                 200,
		`{host: h, path: /health, response: {status: 200}}`:                         200,
		`{host: h, path: /admin, upstream: "y:1", policies: [` + onlyOffice + `]}`:  200,
	} {
		assert.Equal(t, []int{want}, serveFile(t, "["+public+", "+other+"]").statuses("/img/a/..%2Fb"), other)
	}
}

func TestFinalDotsAreAlsoReadWithoutASlash(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"}, {path: /keys, path_type: Exact, upstream: "x:1", policies: [`+onlyOffice+`]}]`)
	assert.Equal(t, []int{400, 400, 400, 200, 200}, r.statuses("/keys%2F.", "/keys/a%2F..", "/keys/.;v=1", "/keys/a%2F.", "/keys%2F.%2F"))
}

func TestDotsDoNotLeadToAGuardedPathThatIsNotServed(t *testing.T) {
	for name, staff := range map[string]object{
		"rejected":  {annotations: []string{officeOnly, prefix + "ssl-redirect: false"}},
		"unclaimed": {class: "internal", annotations: []string{officeOnly}},
	} {
		staff.name, staff.host, staff.path = "staff", "staff", "/admin"
		p := newProxy().apply(t, staff.String(), object{path: "/webhook"}.String())
		for path, want := range map[string]int{"/webhook/..%2Fadmin": 400, "/webhook/a/..%2Fb": 200} {
			assert.Equal(t, want, p.get(outsider, path).Code, "%s: %s", name, path)
		}
	}
}

// nginx decodes these paths, and a Tomcat behind it drops their first segment.
func TestASegmentThatIsOnlyAParameterHidesNoGuard(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"}, {path: /admin, upstream: "x:1", policies: [`+onlyOffice+`]}]`)
	for _, segment := range []string{";%2F", ".;%2F", ";x%2F", ";%5Cx%2F", "%3B/", ".%3b/"} {
		assert.Equal(t, []int{400, 200}, r.statuses("/"+segment+"admin/k", "/"+segment+"shop/k"), segment)
	}
}

func TestSuchASegmentIsServedIfItPassesNoGuardOfItsBackend(t *testing.T) {
	const guarded = `, policies: [` + onlyOffice + `]}`
	r := serveFile(t, `[{upstream: "x:1"}, {path: /docs/, path_type: Exact, upstream: "y:1"}, {path: /private, response: {status: 403}},
		{path: /admin, upstream: "x:1"`+guarded+`, {path: /wiki, upstream: "y:1"`+guarded+`]`)
	assert.Equal(t, []int{200, 200, 400, 400}, r.statuses("/docs/%3Bx", "/%3B/wiki", "/%3B/admin", "/%3B/private"))
}

func TestAnEscapedSemicolonIsReadLikeAPlainOne(t *testing.T) {
	const guarded = `upstream: "x:1", policies: [` + onlyOffice + `]}`
	for _, semicolon := range []string{";", "%3B", "%3b"} {
		r := serveFile(t, `[{upstream: "x:1"}, {path: /admin, `+guarded+`]`)
		assert.Equal(t, []int{400, 400, 200}, r.statuses("/admin"+semicolon+"x/keys", "/admin"+semicolon, "/a"+semicolon+"b.pdf"), semicolon)

		r = serveFile(t, `[{path: '/.*\.pdf$', path_type: RegexFirst, upstream: "x:1"}, {path: /, `+guarded+`]`)
		assert.Equal(t, []int{200, 400}, r.statuses("/a.pdf", "/a"+semicolon+"b.pdf"), semicolon)

		r = serveFile(t, `[{upstream: "x:1"}, {path: /login, upstream: "x:1", policies: [`+perHour(1)+`]}]`)
		assert.Equal(t, []int{200, 429}, r.statuses("/login"+semicolon+"x", "/login"+semicolon+"x"), semicolon)
	}
}

// The manual names these, with their remedies.
func TestSpellingsWithoutDotsThatStayOpen(t *testing.T) {
	const file = `[{host: h, upstream: "x:1"}, {host: h, path: /admin, response: {status: %d}},
		{host: staff, path: /admin, upstream: "x:1", policies: [` + onlyOffice + `]}]`
	paths := []string{"/admin%2Fk", "//admin", "/admin;x", "/admin%3B/k"}
	assert.Equal(t, []int{200, 200, 200, 200}, serveFile(t, fmt.Sprintf(file, 200)).statuses(paths...))
	assert.Equal(t, []int{400, 400, 400, 400}, serveFile(t, fmt.Sprintf(file, 403)).statuses(paths...))
}

func TestASemicolonDoesNotHideABackslash(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"}, {path: "/jobs/{id}/cancel", path_type: Template, upstream: "x:1", policies: [`+onlyOffice+`]}]`)
	assert.Equal(t, []int{400, 200}, r.statuses("/jobs/7;%5Ccancel", "/jobs/7;%5Clogs"))
}

// servers returns the paths that different servers, alone or one behind another, take a target for.
func servers(target string) (paths []string) {
	decode := func(p string) string {
		decoded, _ := url.PathUnescape(p)
		return decoded
	}
	dropParameters := func(p string) string { return pathParameter.ReplaceAllString(p, "") }
	keepEmptySegments := func(p string) string { return (&url.URL{Path: "/"}).ResolveReference(&url.URL{Path: p}).Path }
	return []string{
		path.Clean(decode(target)),
		asBackendReads(target),
		keepEmptySegments(decode(target)),
		path.Clean(decode(dropParameters(target))),
		path.Clean(dropParameters(decode(target))),
		path.Clean(dropParameters(path.Clean(decode(target)))),
	}
}

var pathParameter = regexp.MustCompile(`;[^/]*`)

// In each random file, a host publishes /p of a backend, whose /a another host guards.
func TestHostWithoutARootPublishesNoGuardedPath(t *testing.T) {
	rnd, refused, served := testseed.Rand(t, 1, 107), 0, 0
	for range 100 {
		rules := pick(rnd, "", "", "",
			"rules: [{action: {addPathPrefix: /b}}]",
			"rules: [{action: {replacePathText: [/p, /b/]}}]",
			"rules: [{action: {replacePathRegex: ['^/p/?(.*)', '/b/$1']}}]",
			"forward_rules: [{hook: Forward, action: {replacePathText: [/p, /b/]}}]",
		)
		file := fmt.Sprintf(`[{host: h, path: /p, path_type: %s, upstream: "x:1", %s},
			{host: staff, path: /a/, path_type: %s, upstream: "x:1", policies: [%s]}]`,
			pick(rnd, "Prefix", "TextPrefix", "Regex"), rules, pick(rnd, "Prefix", "Regex", "Template"), onlyOffice)
		r := serveFile(t, file)
		for range 60 {
			target := pick(rnd, "/p/", "/p/", "/p")
			for range 1 + rnd.IntN(4) {
				target += pick(rnd, "a", "%61", "b", "b", "p", "..", "..", ".%2e", ".", "") + pick(rnd, "%2F", "%2F", "%2f", "/", "%5C", ";/", "%3B/")
			}
			if r.get(outsider, target+"x").Code != 200 {
				refused++
				continue
			}
			sent := r.forwarded.URL.EscapedPath()
			for _, read := range servers(sent) {
				require.False(t, strings.HasPrefix(read, "/a/"), "%s is sent as %s, and read as %s: %s", target, sent, read, file)
			}
			if strings.Contains(sent, "%2F..%2F") {
				served++
			}
		}
	}
	assert.Greater(t, refused, 1000, "too few requests were refused for the test to mean much")
	assert.Positive(t, served, "the exception was never tried")
}
