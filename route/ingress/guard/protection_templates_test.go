package guard_test

// This file tests escaped slashes in the parameters of templates, beside guards and limits.

import (
	"fmt"
	"net/url"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestAnEscapedSlashCountsOnlyAgainstALimitThatItCouldAvoid(t *testing.T) {
	const projects = `path: "/api/projects/{id}", path_type: Template`
	for _, c := range []struct {
		broader, own, target string
		counts               bool
	}{
		{`path: /api, upstream: "api:1"`, projects, "/api/projects/team%2Fapp", false},
		{`path: /api, upstream: "own:2"`, projects, "/api/projects/team%2fapp", false},
		{`upstream: "api:1"`, projects + ", strip_prefix: /api", "/%61pi/projects/a%2Fb", false},
		{`upstream: "api:1"`, `path: "/npm/[^/]+$", path_type: RegexFirst`, "/npm/@a%2Fb", false},

		{`path: /api, upstream: "own:1"`, projects, "/api/projects/team%2Fapp", true},
		{`path: /api, addresses: ["api:1", "own:1"]`, projects, "/api/projects/team%2Fapp", true},
		{`path: /api/projects, upstream: "api:1"`, projects, "/api/projects/team%2Fapp", true},
		{`upstream: "api:1"`, `path: "/{page}", path_type: Template`, "/account%2Flogin", true},
	} {
		r := serveFile(t, `[{`+c.broader+`, policies: [`+perHour(1)+`]}, {`+c.own+`, upstream: "own:1"}]`)
		want := []int{200, 200}
		if c.counts {
			want[1] = 429
		}
		assert.Equal(t, want, r.statuses(c.target, c.target), c)
	}
}

func TestAGuardInAnotherTableHoldsAgainstAnEscapedSlash(t *testing.T) {
	r := new(rig)
	newSite := func(file string) *site.Site {
		s, _ := site.New(readEntries(t, file), &site.Options{Guard: r.newGuard()})
		return s
	}
	const guarded = `upstream: "own:1", policies: [` + onlyOffice + `]`
	public := newSite(`[{upstream: "web:1"}, {path: "/p/{id}", path_type: Template, upstream: "own:1"}, {path: /admin, ` + guarded + `}]`)
	staff := newSite(`[{host: staff, path: /p/private, ` + guarded + `}, {host: staff, path: "/p/./x$", path_type: Regex, ` + guarded + `}]`)
	r = serveFile(t, "[]")
	r.handler.(*sitehttp.Handler).Swap(site.Switch(func(site.Request) int { return 0 }, public, staff))
	assert.Equal(t, []int{200, 400, 400}, r.statuses("/p/public%2Fx", "/p/private%2Fx", "/p/%20%2Fx"))
	assert.Equal(t, []int{200, 400, 400}, r.statuses("/p/public;%2Fx", "/p/private;%2Fx", "/p/a%2F..;%2Fprivate%2Fx"))
}

func TestAGuardThatRewritesHoldsAgainstAnEscapedSlash(t *testing.T) {
	r := serveFile(t, `[{upstream: "web:1"}, {path: "/files/{id}", path_type: Template, upstream: "own:1"},
		{path: /admin, upstream: "own:1", rules: [{action: {addPathPrefix: /files}}], policies: [`+onlyOffice+`]}]`)
	assert.Equal(t, []int{200, 400}, r.statuses("/files/a", "/files/admin%2Fx"))
}

// Only entries have templates. In each random file, a template leads to a backend that has a guarded
// path, and / leads to another. No parameter may take an outsider to what that backend reads as the
// guarded path, and ordinary names with a slash have to be served.
func TestHeavyNoHostOrSpellingOfAParameterLeadsToAGuardedPath(t *testing.T) {
	seeds, refused, served := optin.Sample(t, testsize.Of[uint64](t, 250, 2000)), 0, 0
	for seed := range seeds {
		rnd := testseed.Rand(t, seed, 2)
		prefix, guarded := pick(rnd, "/p", "/p/a"), pick(rnd, "/a/b", "/p/a/b/b", "/p/a/@c/b")
		strip := pick(rnd, "", "", ", strip_prefix: /p")
		file := fmt.Sprintf(`[{host: h, upstream: "web.x:1"}, {host: h, path: "%s/{id}", path_type: Template, upstream: "own.x:1"%s},
			{host: %s, path: %q, path_type: %s, upstream: "own.x:1", policies: [%s]}]`,
			prefix, strip, pick(rnd, "h", "staff"), guarded, pick(rnd, "Prefix", "TextPrefix", "RegexFirst"), onlyOffice)
		r := serveFile(t, file)
		for range 60 {
			segments := make([]string, 2+rnd.IntN(3))
			for i := range segments {
				segments[i] = pick(rnd, "a", "a", "b", "b", "%62", "p", "@c", "%40c", "..", "")
			}
			name := strings.Join(segments, pick(rnd, "%2F", "%2f", "%5C"))
			target := prefix + "/" + name
			sent := target
			if strip != "" {
				sent = strings.TrimPrefix(target, "/p")
			}
			isGuarded := func(p string) bool { return strings.HasPrefix(asBackendReads(p), guarded) }
			isOneName := path.Dir(asBackendReads(target)) == prefix // the template publishes that in any case
			status := r.get(outsider, target).Code
			switch {
			case isGuarded(sent) && !isOneName:
				require.NotEqual(t, "own", r.backend(), "%s: %s", target, file)
				refused++
			case !isGuarded(target) && !isGuarded(sent) && !strings.Contains(name, ".."):
				require.Equal(t, 200, status, "%s: %s", target, file)
				served++
			}
		}
	}
	assert.Greater(t, min(refused, served), int(seeds), "too few requests were checked for the test to mean much")
}

// asBackendReads decodes a path, takes backslashes for slashes, and resolves it.
func asBackendReads(p string) string {
	decoded, _ := url.PathUnescape(p)
	return path.Clean(strings.ReplaceAll(decoded, `\`, "/"))
}
