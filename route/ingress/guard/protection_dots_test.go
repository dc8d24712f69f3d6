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
	"github.com/readdress/readdress/rewrite"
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
			assert.Equal(t, 400, p.get(outsider, "/blog/a/"+dots+"other").Code, dots)
		}
		assert.Equal(t, 200, p.get(outsider, "/webhook/a%2Fb;c").Code)
	}
}

func TestHiddenDotsAreRefused(t *testing.T) {
	const (
		guarded  = `, policies: [` + onlyOffice + `]`
		webhook  = `{host: h, path: /webhook, upstream: "x:1"`
		template = `{host: h, path: "/webhook/{id}", path_type: Template, upstream: "x:1"}`
		public   = `{host: h, upstream: "x:1", rules: [{action: {addPathPrefix: /public}}]}`
		images   = `{host: h, path: /img, path_type: TextPrefix, `
		cut      = `action: {replacePathText: [/img, /public/]}`
		spell    = `action: {setPath: /public/..%2Fa}`
	)
	for _, c := range []struct {
		name, routes, target string
		want                 int
	}{
		{"out of the public path", webhook + "}", "/webhook/..%2Fa", 400},
		{"out of an added prefix", public, "/..%2Fa", 400},
		{"behind the same guard", webhook + guarded + "}", "/webhook/..%2Fa", 400},
		{"another backend", `{host: h, path: /webhook, upstream: "y:1"}`, "/webhook/..%2Fa", 400},

		{"made a segment by the route", images + `upstream: "x:1", rules: [{` + cut + `}]}`, "/img..%2Fa", 400},
		{"made a segment, without a reading", images + `upstream: "x:1", rules: [{` + cut + `}]}`, "/img..%3B/a", 400},
		{"made a segment by the backend", images + `upstream: "x:1", forward_rules: [{hook: Forward, ` + cut + `}]}`, "/img..%2Fa", 400},
		{"made a segment before the lookup", images + `upstream: "x:1", rules: [{hook: BeforeLocation, ` + cut + `}]}, {host: h, upstream: "x:1"}`, "/img..%2Fa", 400},

		{"spelled out by the route", webhook + `, rules: [{` + spell + `}]}`, "/webhook", 400},
		{"spelled out by the backend", webhook + `, forward_rules: [{hook: Forward, ` + spell + `}]}`, "/webhook", 400},
		{"spelled out before the lookup", webhook + `, rules: [{hook: BeforeLocation, ` + spell + `}]}, {host: h, upstream: "x:1"}`, "/webhook", 400},
		{"spelled out behind the same guard", webhook + guarded + `, rules: [{` + spell + `}]}`, "/webhook", 200},
		{"spelled out for another backend", `{host: h, path: /webhook, upstream: "y:1", rules: [{` + spell + `}]}`, "/webhook", 200},

		{"an escaped slash", webhook + "}", "/webhook/a%2Fb", 200},
		{"an escaped slash that leaves the template", template, "/webhook/a%2Fb", 400},
		{"other dots", webhook + "}", "/webhook/.%2Fa..b%2F...%2Fc", 200},
		{"other dots behind a rewrite", public, "/a..b/c../..d%2Fe", 200},
	} {
		r := serveFile(t, `[{host: staff, upstream: "x:1"`+guarded+`}, `+c.routes+`]`)
		assert.Equal(t, c.want, r.get(insider, c.target).Code, c.name)
	}
}

func TestWhichRoutesMakeSpelledDotsARisk(t *testing.T) {
	const public = `{host: h, path: /img, upstream: "x:1", rules: [{action: {replacePathPrefix: [/img, /a/..%2Fpublic]}}]}`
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
		assert.Equal(t, []int{want}, serveFile(t, "["+public+", "+other+"]").statuses("/img/b"), other)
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
		p := newProxy()
		p.opts.Input = &rewrite.Input{DotSegments: rewrite.KeepDotSegments}
		assert.Equal(t, 200, p.apply(t, object{path: "/webhook"}.String()).get(outsider, "/webhook/..%2Fadmin").Code, name)
		assert.Equal(t, 400, p.apply(t, staff.String(), object{path: "/webhook"}.String()).get(outsider, "/webhook/..%2Fadmin").Code, name)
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

func TestAFixedResponseDoesNotHideTheGuardOfAnotherHost(t *testing.T) {
	const file = `[{host: h, upstream: "x:1"}, {host: h, path: /admin, response: {status: %d}},
		{host: staff, path: /admin, upstream: "x:1", policies: [` + onlyOffice + `]}]`
	paths := []string{"/admin%2Fk", "//admin", "/admin;x", "/admin%3B/k"}
	assert.Equal(t, []int{400, 400, 400, 400}, serveFile(t, fmt.Sprintf(file, 200)).statuses(paths...))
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
			if strings.Contains(sent, "%2F") {
				served++
			}
		}
	}
	assert.Greater(t, refused, 1000, "too few requests were refused for the test to mean much")
	assert.Positive(t, served, "no path with an escaped slash was served")
}
