package guard_test

// This file tests guards in entry files, which list ingress.Entry values instead of manifests.

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

var userFiles = map[string][]byte{
	"staff": []byte("\uFEFF# staff\r\nann:=sesame\r\n"), "guests": []byte("bob:=other"),
	"partly": []byte("ann:=sesame\nbob:classified\n"), "empty": {},
}

func (r *rig) newGuard() *guard.Guard {
	opts := r.options()
	opts.Users = func(name string) []byte { return userFiles[name] }
	return guard.New(opts)
}

func readEntries(t *testing.T, file string) (entries []ingress.Entry) {
	t.Helper()
	require.NoError(t, yaml.Unmarshal([]byte(file), &entries), file)
	return entries
}

// serveEntries makes r serve entries with g, which may be nil.
func (r *rig) serveEntries(entries []ingress.Entry, g site.Guard) *rig {
	return r.serveWith(entries, &site.Options{Guard: g})
}

func (r *rig) serveWith(entries []ingress.Entry, opts *site.Options) *rig {
	s, problems := site.New(entries, opts)
	r.Result = &ingress.Result{Problems: problems}
	r.handler = sitehttp.New(s, &sitehttp.Options{
		Transport: transport(func(_ http.ResponseWriter, req *http.Request) { r.forwarded = req.Clone(req.Context()) }),
	})
	return r
}

func serveFile(t *testing.T, file string) *rig {
	r := new(rig)
	return r.serveEntries(readEntries(t, file), r.newGuard())
}

const (
	loginOfStaff = `{access: {basic: {users: staff}}}`
	onlyOffice   = `{access: {allow: ["` + office + `"]}}`
)

func TestLoginTakesItsUsersFromOptionsUsers(t *testing.T) {
	for users, want := range map[string]struct {
		status  int
		problem string
	}{
		"staff":  {200, ""},
		"guests": {401, ""},
		"partly": {200, `^warning: policies\[0\]: unusable-users: entry 0 .*the htpasswd file of "partly": line 2: `},
		"empty":  {500, `^error: policies\[0\]: guard-unenforced: entry 0 .*the htpasswd file of "empty": it has no users`},
		"others": {500, `^error: policies\[0\]: guard-unenforced: entry 0 .*no users under the name "others"`},
	} {
		r := serveFile(t, `[{upstream: "app:80", policies: [{access: {basic: {users: `+users+`}}}]}]`)
		assert.Equal(t, want.status, r.get(outsider, "/", "Authorization", ann).Code, users)
		assert.NotEqual(t, 200, r.get(outsider, "/").Code, users)
		if want.problem == "" {
			assert.Empty(t, r.Problems, users)
		} else if assert.Len(t, r.Problems, 1, users) {
			assert.Regexp(t, want.problem, r.Problems[0].Error())
			assert.NotContains(t, r.Problems[0].Error(), "classified")
		}
	}
}

func TestGuardedEntryIsServedOnlyIfEnforcedAndOtherwiseValid(t *testing.T) {
	const enforced = "policies: [" + onlyOffice + "]"
	for entry, want := range map[string]int{
		`upstream: "app:80", ` + enforced: 200,
		`upstream: "app:80", policies: [` + onlyOffice + `, {opaque: {name: waf}, handled: true}]`:  200,
		`upstream: "app:80", policies: [` + onlyOffice + `, {opaque: {name: waf}}]`:                 500,
		`backends: [{upstream: "a:80", invalid: true}, {upstream: "b:80", weight: 0}], ` + enforced: 500,
		`backends: [{upstream: "a:80", invalid: true, weight: 0}, {upstream: "b:80"}], ` + enforced: 200,
		`backends: [{upstream: "a:80", invalid: true}], closed: guard-unenforced, ` + enforced:      500,
		`upstream: "app:80", closed: guard-unenforced, ` + enforced:                                 500,
		`upstream: "app:80", rules: [{hook: BeforeLocation, action: {setPath: /x}}], ` + enforced:   500,
		`upstream: "app:80", closed: maintenance, ` + enforced:                                      500,
	} {
		entries := readEntries(t, "[{"+entry+"}]")
		require.True(t, entries[0].IsClosed(), "a program that knows nothing of policies finds it closed")
		r := new(rig)
		assert.Equal(t, want, r.serveEntries(entries, r.newGuard()).get(insider, "/").Code, entry)
		assert.NotEqual(t, 200, r.get(outsider, "/").Code, entry)

		assert.Equal(t, readEntries(t, "[{"+entry+"}]"), entries, "site.New has changed its argument")
		assert.Equal(t, 500, r.serveEntries(entries, nil).get(insider, "/").Code, entry)
		assert.Equal(t, 500, r.serveEntries(entries, (*guard.Guard)(nil)).get(insider, "/").Code, entry)

		data, err := json.Marshal(entries)
		require.NoError(t, err)
		assert.Equal(t, 500, serveFile(t, string(data)).get(insider, "/").Code, "it was written as closed: %s", data)
	}
}

func TestNoWayAroundTheGuardOfAnEntry(t *testing.T) {
	const guarded = `policies: [` + loginOfStaff + `]`
	for name, c := range map[string]struct {
		file, url string
		want      int
	}{
		"a catch-all entry answers 500 for the guarded path of another host": {
			`[{host: h, path: /a, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "http://other/a", 500},
		"an open host answers 500 for a guarded path that has no host": {
			`[{path: /a, upstream: "x:1", ` + guarded + `}, {host: h, upstream: "x:1"}]`, "/a", 500},
		"an open host with another upstream stays open": {
			`[{path: /a, upstream: "x:1", ` + guarded + `}, {host: h, upstream: "y:1"}]`, "/a", 200},
		"one shared address is enough to close the guarded path on an open host": {
			`[{path: /a, addresses: ["x:1", "z:1"], ` + guarded + `}, {host: h, addresses: ["y:1", "z:1"]}]`, "/a", 500},
		"an open entry with a higher priority does not skip the login": {
			`[{path: /a, upstream: "x:1", ` + guarded + `}, {priority: 5, upstream: "x:1"}]`, "/a", 401},
		"an earlier open entry for the same path does not skip the login": {
			`[{path: /a, upstream: "x:1"}, {path: /a, upstream: "x:1", ` + guarded + `}]`, "/a", 401},
		"a path that is guarded only for https answers 500 over http": {
			`[{path: /a, when: {scheme: https}, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "/a", 500},
		"another spelling of the guarded path gets 400": {
			`[{path: /a, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "//a", 400},
		"an escaped slash in a parameter does not hide another spelling": {
			`[{path: "/p/{id}/a", path_type: Template, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "//p/x%2Fy/a", 400},
		"a more specific open path is an exception to the guard": {
			`[{path: /a, upstream: "x:1", ` + guarded + `}, {path: /a/logo, upstream: "x:1"}]`, "/a/logo", 200},
		"a guarded path that lacks its leading slash is closed": {
			`[{path: a, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "/a", 500},
		"a guarded path that lacks its leading slash closes the other paths too": {
			`[{path: a, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "/b", 500},
		"a guarded entry with an invalid host closes its path": {
			`[{host: "https://h", path: /a, upstream: "x:1", ` + guarded + `}, {host: h, upstream: "x:1"}]`, "/a", 500},
		"a guarded entry with an invalid method closes its path": {
			`[{path: /a, when: {methods: ["G T"]}, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "/a", 500},
		"a guarded expression with an unsupported lookahead is refused": {
			`[{path: "/a/(?!x)", path_type: Regex, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "/a/y", 500},
		"an invalid guarded template is refused": {
			`[{path: "/a/{id", path_type: Template, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "/a/7", 500},
		"a guarded literal path that looks like a wildcard is refused": {
			`[{path: /a/*, upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "/a/7", 500},
		"a guarded literal path that looks like a template is refused": {
			`[{path: "/a/{id}", upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "/a/7", 500},
		"a catch-all entry with the same upstream answers 500 even if it also names a Service": {
			`[{host: h, path: /a, upstream: "x:1", ` + guarded + `}, {upstream: "x:1", service: {name: s}}]`, "http://other/a", 500},
		"a guarded entry with an invalid field still closes its path on other hosts": {
			`[{host: h, path: /a, hsts: "\n", upstream: "x:1", ` + guarded + `}, {upstream: "x:1"}]`, "http://other/a", 500},
	} {
		assert.Equal(t, c.want, serveFile(t, c.file).get(outsider, c.url).Code, name)
	}

	r := serveFile(t, `[{upstream: "x:1"}, {host: h, path: /a, upstream: "x:1", `+guarded+`}]`)
	require.Len(t, r.Problems, 1)
	assert.Regexp(t, `^warning: guard-bypass: entry 1 \("h/a Prefix"\): .* answers 500 under unknown hosts: [^;]*$`, r.Problems[0].Error())
}

func TestRewriteRuleDoesNotLeadFromAClosedEntryToAnOpenOne(t *testing.T) {
	for _, fields := range []string{"closed: maintenance", `upstream: "x:1", policies: [` + loginOfStaff + `]`} {
		file := `[{upstream: "x:1"}, {path: /a, rules: [{hook: BeforeLocation, action: {setPath: /b}}], ` + fields + `}]`
		for _, r := range []*rig{serveFile(t, file), new(rig).serveEntries(readEntries(t, file), nil)} {
			assert.Equal(t, 500, r.get(outsider, "/a").Code, fields)
			if assert.Len(t, r.Problems, 1, fields) {
				assert.Equal(t, 500, r.Problems[0].Status)
			}
		}
	}
}

func TestRepeatedKeyThatCouldReplaceAGuardIsAnError(t *testing.T) {
	for _, fields := range []string{`policies: [` + onlyOffice + `], Policies: []`, `policies: [{access: {allow: [10.0.0.1], Allow: [0.0.0.0/0]}}]`} {
		assert.ErrorContains(t, yaml.Unmarshal([]byte("{"+fields+"}"), new(ingress.Entry)), "is written twice")
	}
	const limit = `{"policies": [{"connection_limit": {"max": 1, "max": 2}}]}`
	assert.NoError(t, json.Unmarshal([]byte(limit), new(ingress.Entry)), "a limit keeps nobody out")
}

// The third entry, /a, is closed because its firewall cannot be enforced. So that no open entry
// gets its requests, it is moved ahead, together with more specific entries such as /a/b. That
// must not put the open /a/b ahead of the first entry, whose login has a higher priority.
func TestMovingAClosedEntryAheadSkipsNoLogin(t *testing.T) {
	r := serveFile(t, `
- {path: /a, priority: 1, addresses: ["x:1", "z:1"], policies: [`+loginOfStaff+`]}
- {path: /, when: {scheme: http}, addresses: ["x:1", "z:1"], policies: [{opaque: {name: waf}}]}
- {path: /a, when: {scheme: http}, upstream: "x:1", policies: [`+onlyOffice+`, {opaque: {name: waf}}]}
- {path: /a/b, path_type: TextPrefix, upstream: "x:1"}
- {path: /a, upstream: "x:1"}`)
	assert.NotEqual(t, 200, r.get(outsider, "/a/b").Code)
}

func TestPathGuardedOnlyForHTTPSKeepsItsRedirectFromHTTP(t *testing.T) {
	for _, redirect := range []string{"priority: 1", "path: /a"} {
		r := serveFile(t, `
- {`+redirect+`, when: {scheme: http}, redirect: {rules: [{action: {setScheme: https}}]}}
- {path: /a, when: {scheme: https}, upstream: "x:1", policies: [`+loginOfStaff+`]}
- {upstream: "x:1"}`)
		assert.Empty(t, r.Problems, redirect)
		assert.Equal(t, 302, r.get(outsider, "http://h/a").Code, redirect)
		assert.Equal(t, 401, r.get(outsider, "https://h/a").Code, redirect)
	}
}

// A randomEntry is an item of a random file. The backend gets its index in the header X-Entry.
type randomEntry struct {
	host, path string
	addresses  []string
	guard      string // the policies as YAML, or ""; each refuses an outsider without credentials
	more       string // a further field, as YAML
}

func randomFile(rnd *rand.Rand) (list []randomEntry, file string) {
	for i := range 2 + rnd.IntN(4) {
		e := randomEntry{
			host: pick(rnd, "h", "h", "x.h", "*.h", "", ""), path: pick(rnd, "/", "/", "/a", "/a", "/a/b"),
			addresses: pick(rnd, []string{"x:1"}, []string{"y:1"}, []string{"x:1", "z:1"}, []string{"y:1", "z:1"}),
			guard: pick(rnd, "", "", "", "", loginOfStaff, onlyOffice, `{access: {deny: [203.0.113.1]}}`, `{access: {basic: {users: nobody}}}`,
				`{access: {external: {url: "http://auth/"}}}`, `{opaque: {name: waf}}`, onlyOffice+`, {opaque: {name: waf}}`),
			more: pick(rnd, "", "", "", "", "priority: 1", "priority: -1", "when: {scheme: http}", "path_type: TextPrefix", "path_type: Regex", "max_body_size: 1k"),
		}
		addresses, _ := json.Marshal(e.addresses)
		file += fmt.Sprintf("- {host: %q, path: %s, addresses: %s, request_headers: {X-Entry: %d}, policies: [%s], %s}\n", e.host, e.path, addresses, i, e.guard, e.more)
		list = append(list, e)
	}
	return list, file
}

// isWayAround reports whether forwarding a request for host and path through the entry open would
// bypass the guard of the entry guarded. It would if the two share a server, their hosts overlap
// and guarded covers the path, unless an unguarded entry that is at least as specific covers it too.
func isWayAround(open, guarded randomEntry, host, path string, all []randomEntry) bool {
	sameServer := slices.ContainsFunc(open.addresses, func(a string) bool { return slices.Contains(guarded.addresses, a) })
	sameHost := open.host == guarded.host || open.host == "" || guarded.host == "" || guarded.host == "*.h" && host == "x.h"
	isException := func(e randomEntry) bool {
		return e.guard == "" && len(e.path) >= len(guarded.path) && strings.HasPrefix(path, e.path)
	}
	return guarded.guard != "" && sameServer && sameHost && strings.HasPrefix(path, guarded.path) && !slices.ContainsFunc(all, isException)
}

// Each random entry file is served twice: with a Guard, and as an unprotected reference without one, so that
// every guarded entry is closed. With the Guard, an outsider may only be forwarded by an unguarded
// entry that is no way around a guard, and only if the reference forwards the request too.
func TestHeavyEnforcingGuardsOfEntriesOpensNothingToOutsiders(t *testing.T) {
	unprotected := &site.Options{Cluster: &ingress.Cluster{DeferProtection: true}}
	opened, stopped, seeds := 0, 0, optin.Sample(t, testsize.Of(t, 1500, 20_000))
	for seed := range uint64(seeds) {
		list, file := randomFile(testseed.Rand(t, seed, 53))
		r, reference := serveFile(t, file), new(rig).serveWith(readEntries(t, file), unprotected)
		for _, host := range []string{"h", "x.h", "y.h", "other"} {
			for _, path := range []string{"/", "/a", "/a/b", "/a/c"} {
				url := "http://" + host + path
				before := reference.get(outsider, url).Code
				if before == 500 && r.get(insider, url, "Authorization", ann, "Cookie", "session=ann").Code == 200 {
					opened++
				}
				if r.get(outsider, url).Code != 200 {
					if before == 200 {
						stopped++
					}
					continue
				}
				i, err := strconv.Atoi(r.forwarded.Header.Get("X-Entry"))
				require.NoError(t, err)
				require.Empty(t, list[i].guard, "%s in\n%s", url, file)
				require.Equal(t, 200, before, "%s in\n%s", url, file)
				for _, guarded := range list {
					require.False(t, isWayAround(list[i], guarded, host, path, list), "%s in\n%s", url, file)
				}
			}
		}
	}
	assert.Greater(t, opened, seeds, "too few guards were enforced for the test to mean much")
	assert.Greater(t, stopped, seeds/3, "too few files had a way around a guard")
}

func TestPaddingDoesNotHideAnotherSpellingOfAGuardedPath(t *testing.T) {
	padding := strings.Repeat("a", 400_000) + "/x.png"
	for name, entries := range map[string]string{
		"a guarded expression": `{path: "/admin/([a-z]-?)+.*x?", path_type: Regex, upstream: "x:1", policies: [` + onlyOffice + `]}`,
		"an open expression before the guard": `{path: /admin, upstream: "x:1", policies: [` + onlyOffice + `]},
			{path: "/admin/([a-z]-?)+/.*[.]png", path_type: RegexFirst, upstream: "y:1"}`,
	} {
		r := serveFile(t, `[{upstream: "x:1"}, `+entries+`]`)
		assert.Equal(t, 400, r.get(outsider, "/admin/"+padding).Code, name)
		assert.Equal(t, 400, r.get(outsider, "//admin/"+padding).Code, name)
		assert.Equal(t, 200, r.get(outsider, "//cart/"+padding).Code, name)
	}
}
