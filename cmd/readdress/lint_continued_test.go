package main

// What lint says about a route or rule whose expression only continues that of an earlier one.

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAContinuedExpressionStaysAcceptedAsUnreachable(t *testing.T) {
	lint := func(flags, first, second string) (int, string) {
		dir := t.TempDir()
		rule := func(path string) string {
			return "{matches: [path: {type: RegularExpression, value: '" + path + "'}], backendRefs: [{name: web, port: 80}]}"
		}
		writeLines(t, dir, "web.yaml", "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: web}\n"+
			"spec: {parentRefs: [name: edge], hostnames: [a.example], rules: ["+rule(first)+", "+rule(second)+"]}")
		return runInProcess("lint " + flags + " " + dir)
	}
	const earlier, later = "/v[0-9]+/(.*)", "/v[0-9]+/admin/(.*)"
	for flags, want := range map[string]int{"": 1, "-ignore unreachable": 0, "-ignore shadowed": 1} {
		exit, output := lint(flags, earlier, later)
		assert.Equal(t, want, exit, "%s\n%s", flags, output)
	}
	for first, second := range map[string]string{earlier: earlier, "/api/.*": "/api/v[0-9]+/.*"} {
		exit, output := lint("-ignore unreachable", first, second)
		assert.Equal(t, 1, exit, "%s has never been reported as unreachable\n%s", second, output)
	}
}

func TestAContinuedExpressionIsReportedOnlyIfItIsDeadEverywhere(t *testing.T) {
	const (
		gateway = "apiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nmetadata: {name: %s}\nspec: {gatewayClassName: x, " +
			"listeners: [{name: public, port: 80, protocol: HTTP}, {name: internal, port: 8080, protocol: HTTP}]}\n---\n"
		route = "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: %s}\nspec: {%s, " +
			"rules: [{matches: [path: {type: RegularExpression, value: '%s'}], backendRefs: [{name: web, port: 80}]}]}\n---\n"

		oneHost     = "parentRefs: [name: edge], hostnames: [a.example]"
		twoHosts    = "parentRefs: [name: edge], hostnames: [a.example, b.example]"
		oneListener = "parentRefs: [{name: edge, sectionName: internal}], hostnames: [a.example]"
		twoGateways = "parentRefs: [name: edge, name: other], hostnames: [a.example]"
	)
	for name, c := range map[string]struct {
		earlier, later string
		isDead         bool
	}{
		"the same host":      {oneHost, oneHost, true},
		"the same two hosts": {twoHosts, twoHosts, true},
		"fewer listeners":    {oneHost, oneListener, true},
		"a further host":     {oneHost, twoHosts, false},
		"a further listener": {oneListener, oneHost, false},
		"a further Gateway":  {oneHost, twoGateways, false},
	} {
		dir := t.TempDir()
		writeLines(t, dir, "web.yaml", fmt.Sprintf(gateway, "edge")+fmt.Sprintf(gateway, "other")+
			fmt.Sprintf(route, "a", c.earlier, "/v[0-9]+/.*")+fmt.Sprintf(route, "b", c.later, "/v[0-9]+/docs/.*"))
		exit, output := runInProcess("lint " + dir)
		if c.isDead {
			assert.Equal(t, 1, exit, name)
			assert.Contains(t, output, "unreachable: warning: HTTPRoute default/b", name)
		} else {
			assert.Equal(t, exitOK, exit, "%s\n%s", name, output)
		}
		assert.NotContains(t, output, "shadowed", name)
	}
}

func TestAContinuedLastRuleFailsAFileOfEntries(t *testing.T) {
	const short, long = "^/users/[0-9]+", "^/users/[0-9]+/orders"
	for rules, want := range map[[2]string]int{{short, long}: 1, {long, short}: 0} {
		dir := t.TempDir()
		rule := func(expr string) string { return "action: {last: {rewritePath: ['" + expr + "', /x]}}" }
		writeLines(t, dir, "entries.yaml", "- {upstream: 'a:1', rules: ["+rule(rules[0])+", "+rule(rules[1])+"]}")
		exit, output := runInProcess("lint " + filepath.Join(dir, "entries.yaml"))
		assert.Equal(t, want, exit, "%s\n%s", rules, output)
	}
}
