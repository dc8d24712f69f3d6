package site_test

// The notes about what an entry says without effect.

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// A guardFunc is a site.Guard.
type guardFunc func(policy.Spec) (any, error)

func (f guardFunc) Enforce(spec policy.Spec, _ *ingress.Cluster) (any, error) { return f(spec) }

var enforcesAll = &site.Options{Guard: guardFunc(func(policy.Spec) (any, error) { return true, nil })}

// problemsOf returns the severity, the code and the key of each problem of a file.
func problemsOf(t *testing.T, file string, opts *site.Options) (list []string) {
	t.Helper()
	var entries []ingress.Entry
	require.NoError(t, yaml.Unmarshal([]byte(file), &entries), file)
	_, problems := site.New(entries, opts)
	for _, p := range problems {
		list = append(list, fmt.Sprintf("%v %s %s", p.Severity, p.Code, p.Origin.Key))
	}
	return list
}

const (
	limit   = `{rate_limit: {requests: 1, seconds: 1, burst: 1}}`
	allowed = `{access: {allow: [192.0.2.1]}}`
	early   = `rules: [{hook: BeforeLocation, action: {setPath: /x}}]`
	pool    = `addresses: ["a:80", "b:80"]`
)

func TestNotesOnEntriesWithoutEffect(t *testing.T) {
	for entry, want := range map[string][]string{
		`path: /`: {"note no-backend "},
		pool + `, policies: [` + limit + `, ` + allowed + `]`:        {"note guard-unenforced policies[1]"},
		`backends: [{invalid: true}], closed: guard-unenforced`:      {"note guard-unenforced closed"},
		`backends: [{invalid: true}], closed: maintenance`:           {"note closed-entry closed"},
		`backends: [{invalid: true}, {upstream: "a:80", weight: 0}]`: {"note closed-entry backends"},
		`backends: [{upstream: "a:80", weight: 0}]`:                  {"note no-weight "},
		`upstream: a`: {"error bad-entry "},
		`backends: [{invalid: true}, {upstream: "a:80"}]`:               nil,
		`backends: [{invalid: true, invalid_status: 503}]`:              nil,
		`backends: [{invalid: true, service: {name: web}}]`:             nil,
		`response: {status: 500}`:                                       nil,
		`redirect: {pattern: "^http:", template: "https:"}`:             {"note redirect-misses redirect"},
		`path: /a, redirect: {location: /x}, policies: [` + limit + `]`: {"note no-effect "},
		`response: {status: 404}, retry: {}, hsts: max-age=1`:           {"note no-effect "},
		early:                                 nil,
		early + `, policies: [` + limit + `]`: {"note no-effect policies"},
		pool + `, policies: [` + limit + `]`:  {"note limit-unenforced policies[0]"},
		pool + `, policies: [{access: {withhold: [Cookie]}}]`:              {"note limit-unenforced policies[0]"},
		pool + `, policies: [{connection_limit: {max: 1}, handled: true}]`: nil,

		`upstream: "a:80", retry: {attempts: 2}`:                      {"note one-address retry"},
		`addresses: ["a:80"], balance: {least_request: true}`:         {"note one-address balance"},
		`backends: [{` + pool + `}, {upstream: "c:80"}], retry: {}`:   {"note one-address retry"},
		pool + `, balance: {key: user}`:                               {"note no-effect balance"},
		pool + `, balance: {subset: 2}`:                               {"note no-effect balance"},
		`upstream: "a:80", retry: {attempts: 1}`:                      nil,
		pool + `, retry: {attempts: 2}, balance: {key: $remote_addr}`: nil,
		`upstream: "a:80", service: {name: web}, retry: {}`:           nil,

		pool + `, mirrors: [{backend: {upstream: "c:80"}}]`:     {"note no-effect mirrors[0]"},
		pool + `, error_pages: [{backend: {upstream: "c:80"}}]`: {"note no-effect error_pages[0]"},

		`source: {kind: Ingress, name: web}`:                                            nil,
		`source: {kind: HTTPRoute, name: web}, upstream: "a:80", retry: {}`:             nil,
		`source: {kind: Ingress, name: web}, ` + pool + `, policies: [` + allowed + `]`: {"note guard-unenforced policies[0]"},
	} {
		assert.Equal(t, want, problemsOf(t, "[{"+entry+"}]", nil), entry)
	}
}

func TestNotesOnSharedLimits(t *testing.T) {
	for fields, shared := range map[[2]string]bool{
		{"max: 1", "max: 1"}:                                   true,
		{"max: 1", "max: 2"}:                                   false,
		{"max: 1, scope: a", "max: 1, scope: a"}:               false,
		{"max: 1, scope: a", "max: 1"}:                         false,
		{"max: 1, per_route: true", "max: 1, per_route: true"}: false,
	} {
		const entry = "- {host: %s, upstream: 'a:80', policies: [{connection_limit: {%s}}]}\n"
		var want []string
		if shared {
			want = []string{"note shared-limit policies[0]"}
		}
		assert.Equal(t, want, problemsOf(t, fmt.Sprintf(entry+entry, "a", fields[0], "b", fields[1]), enforcesAll), fields)
	}
}

func TestNotesOnEntriesThatEnforcersDoNotOpen(t *testing.T) {
	const guarded = "policies: [" + allowed + "]"
	assert.Equal(t, []string{"note no-backend "}, problemsOf(t, "[{"+guarded+"}]", enforcesAll))
	assert.Equal(t, []string{"note guard-unenforced rules"}, problemsOf(t, "[{"+pool+", "+early+", "+guarded+"}]", enforcesAll))
	assert.Equal(t, []string{"error guard-lost path", "note route-never-matches path"}, problemsOf(t, "[{path: /a/*, "+pool+", "+guarded+"}]", enforcesAll))
}

func TestErrorsOfTheGuard(t *testing.T) {
	failing := &site.Options{Guard: guardFunc(func(policy.Spec) (any, error) { return true, errors.New("no") })}
	for policy, want := range map[string]string{limit: "error limit-unenforced policies[0]", allowed: "error guard-unenforced policies[0]"} {
		file := "[{" + pool + ", policies: [" + policy + "]}]"
		assert.Equal(t, []string{want}, problemsOf(t, file, failing))
		assert.Empty(t, problemsOf(t, file, enforcesAll))
	}
}

func TestWorkOfGuardedEntries(t *testing.T) {
	cost.NewCounter(t).Linear("hosts", 100, func(n int) func() {
		var file string
		for i := range n {
			file += fmt.Sprintf("- {host: h%d, %s, policies: [%s]}\n- {host: h%[1]d, path: /a, %[2]s, policies: [%[4]s]}\n", i, pool, limit, allowed)
		}
		var entries []ingress.Entry
		require.NoError(t, yaml.Unmarshal([]byte(file), &entries))
		return func() { site.New(entries, enforcesAll) }
	})
}

func TestTheNoteForAnUnenforcedGuardHasTheStatusThatClientsGet(t *testing.T) {
	for answer, want := range map[string]int{
		`upstream: "app:80"`:                         500,
		`redirect: {location: "https://b.example/"}`: 302,
	} {
		var entries []ingress.Entry
		require.NoError(t, yaml.Unmarshal([]byte(`[{`+answer+`, policies: [`+allowed+`]}]`), &entries))
		s, problems := site.New(entries, nil)
		assert.Equal(t, want, statusOver(s, "a.example", "/"))
		require.Len(t, problems, 1, answer)
		assert.Equal(t, ingress.CodeUnenforced, problems[0].Code)
		assert.Equal(t, want == 500, problems[0].Status == 500, answer)
		assert.Equal(t, want == 500, strings.Contains(problems[0].Detail, "500"), answer)
	}
}
