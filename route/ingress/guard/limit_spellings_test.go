package guard_test

// This file tests that another spelling of a path does not avoid its limits.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func perHour(n int) string {
	return fmt.Sprintf("{rate_limit: {requests: 1, seconds: 3600, burst: %d}}", n)
}

// withLogin returns a file with the policies of / and of /login.
func withLogin(root, login string) string {
	return `[{upstream: "x:1", policies: [` + root + `]}, {path: /login, upstream: "x:1", policies: [` + login + `]}]`
}

// statuses sends a request of the outsider for each target.
func (r *rig) statuses(targets ...string) (list []int) {
	for _, target := range targets {
		list = append(list, r.get(outsider, target).Code)
	}
	return list
}

func TestOtherSpellingsCountAgainstALimit(t *testing.T) {
	for _, c := range []struct{ entry, plain, other string }{
		{`path: /login`, "/login", "//login"},
		{`path: /login`, "/login", "/login;x"},
		{`path: /login`, "/login", "/login%2Fx"},
		{`path: /login`, "/login", "/login%5Cx"},
		{`path: /login`, "/login", "//login/a;x%2Fb"},
		{`path: /login, path_type: Exact`, "/login", "/login%0A"},
		{`path: /@me`, "/@me", "/%40me"},
		{`path: "/p/{id}/login", path_type: Template`, "/p/a/login", "//p/a%2Fb/login"},
		{`path: "/.{1,2}/login", path_type: RegexFirst`, "/a/login", "/%20/login"},
		{`when: {query: [{name: do, value: login}]}`, "/?do=login", "/?DO=login"},
	} {
		r := serveFile(t, `[{upstream: "open.x:1"}, {`+c.entry+`, upstream: "limited.x:1", policies: [`+perHour(3)+`]}]`)
		assert.Equal(t, []int{200, 200, 200}, r.statuses(c.other, c.plain, c.other), c.other)
		assert.Equal(t, "open", r.backend(), c.other)
		assert.Equal(t, c.other, r.forwarded.URL.RequestURI())
		assert.Equal(t, []int{429, 429, 200, 200}, r.statuses(c.other, c.plain, "/", "//cart"), c.other)
		assert.Equal(t, 200, r.get(insider, c.other).Code, "each client has its own count")
	}
}

func TestAnotherSpellingPassesEachCounterOnce(t *testing.T) {
	const perRoute = "{rate_limit: {requests: 1, seconds: 3600, burst: 2, per_route: true}}"
	for _, c := range []struct {
		root, login string
		want        []int // for //login three times, and then for /login and /
	}{
		{perHour(3), perHour(3), []int{200, 200, 200, 429, 429}},
		{perHour(4), perHour(4) + "," + perHour(3), []int{200, 200, 200, 429, 200}},
		{perHour(1), perHour(2), []int{200, 429, 429, 200, 429}},
		{perRoute, perRoute, []int{200, 200, 429, 429, 429}},
		{"", "{connection_limit: {max: 1}, handled: true}," + perHour(1), []int{200, 429, 429, 429, 200}},
	} {
		r := serveFile(t, withLogin(c.root, c.login))
		assert.Equal(t, c.want, r.statuses("//login", "//login", "//login", "/login", "/"), c)
	}
}

func TestRequestWithTwoReadingsPassesTheLimitsOfBoth(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"},
		{path: /a, upstream: "x:1", policies: [`+perHour(2)+`]}, {path: /a/b, upstream: "x:1", policies: [`+perHour(1)+`]}]`)
	assert.Equal(t, []int{200, 429, 200, 429}, r.statuses("//a/b;x", "/a/b", "/a", "/a"))
}

func TestRefusedSpellingsDoNotUseUpALimit(t *testing.T) {
	r := serveFile(t, withLogin(onlyOffice, onlyOffice+", {rate_limit: {requests: 1, seconds: 3600, burst: 1, shared: true}}"))
	assert.Equal(t, 403, r.get(outsider, "//login").Code)
	assert.Equal(t, 200, r.get(insider, "/login").Code)

	synctest.Test(t, func(t *testing.T) {
		r := serveFile(t, withLogin("", perHour(2)+", {rate_limit: {requests: 1, seconds: 1, burst: 1}}"))
		assert.Equal(t, []int{200, 429, 429}, r.statuses("//login", "//login", "//login"))
		time.Sleep(time.Second)
		assert.Equal(t, 200, r.get(outsider, "//login").Code)
	})
}

func TestAnotherSpellingHoldsAConnection(t *testing.T) {
	r := new(rig)
	s, _ := site.New(readEntries(t, withLogin("", "{connection_limit: {max: 1}}")), &site.Options{Guard: r.newGuard()})
	var meanwhile []int
	r.handler = sitehttp.New(s, &sitehttp.Options{Transport: transport(func(_ http.ResponseWriter, req *http.Request) {
		if req.URL.Path == "/login;slow" {
			meanwhile = r.statuses("/login", "//login", "/")
		}
	})})
	assert.Equal(t, []int{200, 200}, r.statuses("/login;slow", "//login"))
	assert.Equal(t, []int{429, 429, 200}, meanwhile)
}

func TestPaddingDoesNotHideAnotherSpellingOfALimitedPath(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"}, {path: "/login/([a-z]-?)+.*x?", path_type: RegexFirst, upstream: "x:1", policies: [`+perHour(1)+`]}]`)
	padding := strings.Repeat("a", 400_000)
	assert.Equal(t, []int{400, 400, 200}, r.statuses("/login/"+padding, "//login/"+padding, "//cart/"+padding))
}

func TestUsingUpTheLookupsBudgetDoesNotHideAnotherSpelling(t *testing.T) {
	for _, policy := range []string{perHour(1), "{access: {allow: [" + office + "]}}"} {
		entries := `{upstream: "x:1"}, {path: /login, upstream: "x:1", policies: [` + policy + `]}`
		for i := range 100 {
			entries += fmt.Sprintf(`, {path: '/login/(?:a|aa)+\b\B(?:%d)?', path_type: RegexFirst, upstream: "y:1"}`, i)
		}
		r, padding := serveFile(t, "["+entries+"]"), strings.Repeat("a", 10_000)
		assert.Equal(t, []int{400, 400, 200}, r.statuses("/login/"+padding, "//login/"+padding, "//cart/"+padding), policy)
	}
}

func TestOtherSpellingsCountAgainstTheLimitsOfManifests(t *testing.T) {
	limit := []string{prefix + "limit-rpm: '1'", prefix + "limit-burst-multiplier: '1'"}
	const onlyHTTPS = prefix + "force-ssl-redirect: 'true'"
	for _, c := range []struct {
		mode              ingress.Mode
		class, annotation string // of the open object, and of the limited Ingress
	}{
		{ingress.Strict, "nginx", ""}, {ingress.Strict, "HTTPRoute", ""}, {ingress.Strict, "HTTPProxy", ""}, {ingress.Compat, "nginx", ""},
		{ingress.Strict, "nginx", onlyHTTPS}, {ingress.Compat, "nginx", onlyHTTPS},
	} {
		open, login := object{class: c.class}, object{name: "login", path: "/login", annotations: append(limit, c.annotation)}
		p := newProxy()
		p.opts.Mode = c.mode
		p.apply(t, open.String(), login.String())
		assert.Equal(t, []int{200, 200}, p.statuses("https://h/login", "/login;x"), c)
		p.apply(t, open.String(), login.String())
		assert.Equal(t, []int{503, 200}, p.statuses("//login", "/"), c)
	}
}

// A countingGuard enforces limits itself, and records what its handlers see.
type countingGuard struct{ wrapped, seen []string }

func (g *countingGuard) Enforce(spec policy.Spec, _ *ingress.Cluster) (any, error) {
	burst := spec.(*policy.RateLimit).Burst
	return &sitehttp.Enforcer{Wrap: func(r *site.Route, next http.Handler) http.Handler {
		name := fmt.Sprint(r.Entry.Pattern.Path, burst)
		g.wrapped = append(g.wrapped, name)
		return g.record(name, next)
	}}, nil
}

func (g *countingGuard) record(name string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.seen = append(g.seen, name)
		next.ServeHTTP(w, r)
	})
}

func TestALimitIsWrappedOnceAndServesOtherRoutesToo(t *testing.T) {
	g, r := new(countingGuard), new(rig)
	s, _ := site.New(readEntries(t, withLogin(perHour(2), perHour(1)+","+perHour(2)+","+perHour(3))), &site.Options{Guard: g})
	r.handler = sitehttp.New(s, &sitehttp.Options{
		Transport: transport(func(http.ResponseWriter, *http.Request) {}),
		Middleware: func(route *site.Route, next http.Handler) http.Handler {
			return g.record("middleware"+route.Entry.Pattern.Path, next)
		},
	})
	assert.ElementsMatch(t, []string{"2", "/login1", "/login2", "/login3"}, g.wrapped)
	for target, want := range map[string][]string{
		"/login":  {"/login1", "/login2", "/login3", "middleware/login"},
		"//login": {"2", "middleware", "/login1", "/login3"},
	} {
		g.seen = nil
		assert.Equal(t, 200, r.get(outsider, target).Code, target)
		assert.Equal(t, want, g.seen, target)
	}
}

func TestAPathThatIsEscapedTwiceAndARepeatedKey(t *testing.T) {
	const entries = `[{upstream: "x:1"}, {path: /login, upstream: "x:1", policies: [%[1]s]},
		{path: /search, when: {query: [{name: a, value: b}]}, upstream: "x:1", policies: [%[1]s]}]`
	for _, target := range []string{"/x/%252e%252e/login", "/%256cogin", "/login%252Fx", "/search?a=c&a=b", "/search?a=c&%61=b"} {
		assert.Equal(t, []int{400}, serveFile(t, fmt.Sprintf(entries, onlyOffice)).statuses(target), target)
		assert.Equal(t, []int{200, 429}, serveFile(t, fmt.Sprintf(entries, perHour(1))).statuses(target, target), target)
	}
	for _, target := range []string{"/files/a%2520b", "/100%25", "/search?a=c&a=d", "/news?a=c&a=b"} {
		assert.Equal(t, []int{200}, serveFile(t, fmt.Sprintf(entries, onlyOffice)).statuses(target), target)
	}
}

func TestHEADDoesNotPassAGuardForGET(t *testing.T) {
	const guarded = `{path: /admin, when: {methods: [GET]}, upstream: "x:1", policies: [` + onlyOffice + `]}`
	for others, want := range map[string]int{
		`{upstream: "x:1"}`: 400,
		`{upstream: "y:1"}`: 200,
		`{path: /admin, when: {methods: [HEAD]}, upstream: "x:1"}`: 200,
	} {
		r := serveFile(t, "["+guarded+", "+others+"]")
		assert.Equal(t, want, r.do(httptest.NewRequest("HEAD", "/admin", nil)).Code, others)
		assert.NotEqual(t, 400, r.do(httptest.NewRequest("HEAD", "/news", nil)).Code, others)
	}
}

func TestASegmentThatIsReadAsAHost(t *testing.T) {
	const entries = `[{upstream: "x:1"}, {path: /admin, upstream: "x:1", policies: [` + onlyOffice + `]}]`
	assert.Equal(t, []int{400, 400, 200, 200, 200}, serveFile(t, entries).statuses("//x/admin", "///x/admin", "/x//admin", "//x/cart", "/"))
}

func TestAnotherLetterCase(t *testing.T) {
	const entries = `[{upstream: "x:1"}, {path: /login, upstream: "x:1", policies: [%[1]s]}, {path: /Staff/HR, upstream: "x:1", policies: [%[1]s]},
		{path: /docs, upstream: "x:1", policies: [%[1]s]}, {path: /Docs, upstream: "x:1"}, {path: /blog, upstream: "y:1", policies: [%[1]s]}]`
	for _, target := range []string{"/LOGIN", "/Login/x", "/%4Cogin", "//LOGIN", "/LOGIN;x", "/LOGIN%2Fx", "//x/LOGIN", "//x/login;a", "/staff/hr", "/DOCS"} {
		assert.Equal(t, []int{400}, serveFile(t, fmt.Sprintf(entries, onlyOffice)).statuses(target), target)
		assert.Equal(t, []int{200, 429}, serveFile(t, fmt.Sprintf(entries, perHour(1))).statuses(target, target), target)
	}
	for _, target := range []string{"/Logins", "/Cart/A.PNG", "/Docs", "/Docs/A", "/staff"} {
		for _, policy := range []string{onlyOffice, perHour(1)} {
			assert.Equal(t, []int{200, 200}, serveFile(t, fmt.Sprintf(entries, policy)).statuses(target, target), target)
		}
	}
	assert.Equal(t, []int{200}, serveFile(t, fmt.Sprintf(entries, onlyOffice)).statuses("/Blog"), "the guarded backend never sees it")
}

func TestAnEscapedSlashDoesNotLeadToThePathThatAnotherHostGuards(t *testing.T) {
	const entries = `[{host: h, path: "/pub/{a}", path_type: Template, upstream: "x:1"},
		{host: staff, path: "/pub/{a}/k", path_type: Template, upstream: "x:1", policies: [` + onlyOffice + `]}]`
	assert.Equal(t, []int{200, 400, 200}, serveFile(t, entries).statuses("/pub/x", "/pub/x%2Fk", "/pub/team%2Fapp"))
}

func TestAnotherLetterCaseBehindTheBeginningOfAPattern(t *testing.T) {
	const entries = `[{upstream: "x:1"}, {path: /Health, upstream: "x:1"}, {path: %q, path_type: %s, upstream: "x:1", policies: [%s]}]`
	for _, c := range []struct{ path, kind, disguised, open string }{
		{"/users/{id}/edit", "Template", "/users/7/EDIT /USERS/7/Edit /users/7/%45dit //users/7/EDIT /users/A%2Fb/EDIT", "/users/EDIT /users/7/EDITS /users/7/EDIT/x"},
		{"/users/{id}/resetKey/", "Template", "/users/7/resetkey/x /Users/7/RESETKEY/", "/users/7/reset"},
		{"/{org}/users/{id}/Users", "Template", "/a/users/7/USERS /a/Users/7/users", "/a/users/7"},
		{"/jobs/{name}:cancel", "Template", "/jobs/7:CANCEL /jobs/7%3ACANCEL", "/jobs/CANCEL"},
		{"/(admin|metrics|health)", "RegexFirst", "/METRICS /Admin/x /METRICSx /HEALTH", "/Cart/A.PNG /x/METRICS"},
		{"/[A-Z]{2}/(get|set)Keys?$", "RegexFirst", "/DE/GETKEYS /DE/setkeys", "/DE/Keys"},
		{`/.*\.php$`, "RegexFirst", "/a/B.PHP", "/PHP/a.png"},
	} {
		guarded := serveFile(t, fmt.Sprintf(entries, c.path, c.kind, onlyOffice))
		for target := range strings.FieldsSeq(c.disguised) {
			assert.Equal(t, []int{400}, guarded.statuses(target), target)
			assert.Equal(t, []int{200, 429}, serveFile(t, fmt.Sprintf(entries, c.path, c.kind, perHour(1))).statuses(target, target), target)
		}
		for target := range strings.FieldsSeq(c.open + " /Health") {
			assert.Equal(t, []int{200}, guarded.statuses(target), target)
		}
	}
	r := serveFile(t, fmt.Sprintf(entries, "/users/{id}/edit", "Template", onlyOffice))
	assert.Equal(t, 200, r.get(insider, "/users/Ann/edit").Code, "a value may have capitals")
	r = serveFile(t, `[{upstream: "y:1"}, {path: "/(admin|metrics)", path_type: RegexFirst, upstream: "x:1", policies: [`+onlyOffice+`]}]`)
	assert.Equal(t, []int{200}, r.statuses("/METRICS"), "the guarded backend never sees it")
}

func TestAnotherSpellingBehindAStrippedPrefix(t *testing.T) {
	const entries = `[{upstream: "x:1"}, {path: /user/login, upstream: "x:1", policies: [%s]},
		{path: "/app/{page}", path_type: Template, strip_prefix: /app, upstream: "x:1"},
		{path: "/blog/{page}", path_type: Template, strip_prefix: /blog, upstream: "y:1"},
		{path: /public, strip_prefix: /public, upstream: "x:1"}]`
	for _, target := range []string{"/app/user%2Flogin", "/app/user%5Clogin", "/app/USER%2Flogin"} {
		assert.Equal(t, []int{400}, serveFile(t, fmt.Sprintf(entries, onlyOffice)).statuses(target), target)
		assert.Equal(t, []int{200, 429}, serveFile(t, fmt.Sprintf(entries, perHour(1))).statuses(target, "/user/login"), target)
	}
	for _, target := range []string{"/app/user", "/app/team%2Fapp", "/blog/user%2Flogin", "/public/user/login/a%2Fb"} {
		for _, policy := range []string{onlyOffice, perHour(1)} {
			assert.Equal(t, []int{200, 200}, serveFile(t, fmt.Sprintf(entries, policy)).statuses(target, target), target)
		}
	}
}

func TestAnotherLetterCaseBesideSeveralPatterns(t *testing.T) {
	const open, guarded = `upstream: "x:1"`, `upstream: "x:1", policies: [` + onlyOffice + `]`
	const guardedDelete = guarded + ", when: {methods: [DELETE]}"
	expr := func(path, rest string) string {
		return fmt.Sprintf("{path: %q, path_type: RegexFirst, %s}, ", path, rest)
	}
	template := func(path, rest string) string {
		return fmt.Sprintf("{path: %q, path_type: Template, %s}, ", path, rest)
	}
	for _, c := range []struct{ entries, disguised, open string }{
		{
			template("/", open) + template("/{org}/keys/{act}", guardedDelete) + template("/{org}/Keys/x/ResetAll", guarded) + template("/{org}/keys/resetAll", guarded),
			"/a/keys/resetall /a/KEYS/RESETALL", "/a/keys/List",
		},
		{
			expr("/[^/]+/keys/[^/]+$", guardedDelete) + expr("/[^/]+/keys/(get|set)Key$", guarded) + expr("/.*", open),
			"/a/keys/getkey /a/keys/SETKEY", "/a/keys/putKey",
		},
		{
			template("/users/{id}/edit", guardedDelete) + expr("/users/[a-z]+/edit", guarded) + expr("/.*", open),
			"/users/ANN/edit", "/users/7/edit",
		},
		{
			expr("/api/flags/[A-Z]{2}$", open) + expr("/api/(get|list)Items$", open) + expr("/api/wiki/[a-z]+$", open) +
				expr("/(api|admin|me)/", guarded) + template("/scim/{v}/Users", guarded),
			"", "/api/flags/DE /api/flags/ME /api/getItems /api/wiki/users",
		},
		{
			expr("/[A-Z]{2}/report$", guarded) + expr("/(Admin|[A-Z]{3,})(/|$)", guarded) + expr("/.*", open),
			"/DE/REPORT /admin", "/de/report /about",
		},
		{template("/", open) + template("/{v}.json/raw/{id}", guarded), "/..json/RAW/1", "/a.json/other"},
	} {
		r := serveFile(t, "["+c.entries+"]")
		for target := range strings.FieldsSeq(c.disguised) {
			assert.Equal(t, []int{400}, r.statuses(target), target)
		}
		for target := range strings.FieldsSeq(c.open) {
			assert.Equal(t, []int{200}, r.statuses(target), target)
		}
	}
}

func TestALongPathHidesNoOtherLetterCase(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"}, {path: '/.*\.php$', path_type: RegexFirst, upstream: "x:1", policies: [`+onlyOffice+`]}]`)
	for _, length := range []int{1 << 10, 1 << 13, 1 << 15} {
		long := "/" + strings.Repeat("A", length)
		assert.Equal(t, []int{400, 200}, r.statuses(long+".PHP", long+".PNG"), length)
	}
}
