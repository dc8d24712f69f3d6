package main

import (
	"log"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route"
)

func TestTheSampleHasNoWarnings(t *testing.T) {
	c, err := readConfig(configText)
	assert.NoError(t, err)
	assert.Empty(t, warningsOf(&c))
}

func TestWarningsAreLoggedOnceAndStopNothing(t *testing.T) {
	const strayDash = `Visibility: NAMESPACE
    policies:
    - visibility: PUBLIC
    - matchingRules: [namespaceSelector: {matchLabels: {team: core}}]`
	defer log.SetOutput(log.Writer())
	for _, c := range []struct{ from, to, warning, result string }{
		{`["token"]`, `["a, token"]`, `"a, token" is one name`, "token="},
		{"path: /ledger", "path: /ledger, /books", `route "/ledger, /books": "/ledger, /books" is one path`, "200 stable.internal"},
		{"path: /ledger", "path: /ledger/*", `route "/ledger/*": "/ledger/*" can never match`, "200 stable.internal"},
		{"Visibility: NAMESPACE", strayDash, "config.yaml: meshConfig: policies[1]: the policy is unreachable", "namespace shop\n    200 ledger.internal"},
	} {
		var logged strings.Builder
		log.SetOutput(&logged)
		assert.Contains(t, demonstration(t, edited(t, c.from, c.to)), c.result)
		assert.Equal(t, 1, strings.Count(logged.String(), c.warning), logged.String())
	}
}

func TestNoFindingOfLintRefusesARoute(t *testing.T) {
	for _, pattern := range []route.Pattern{
		{Path: "/a, /b"}, {Path: "/a/*"}, {Path: "/{{ .Values.x }}"}, {Path: "/CSS/:hover", Type: route.Exact}, {Host: "“a.example”", Path: "/"},
		{Path: "/a$|/b$ ", Type: route.Regex}, {Path: "/a$ ", Type: route.Regex}, {Path: `/odata/\$(BATCH)`, Type: route.Regex},
	} {
		assert.NoError(t, checkPattern(pattern), pattern)
		assert.Len(t, warningsOfRoute(destination{Pattern: pattern}), 1, pattern)
	}
}
