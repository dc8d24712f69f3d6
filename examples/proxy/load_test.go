package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/yamlfiles"
	"github.com/readdress/readdress/route"
)

// loadText loads a file with this text, and returns the routes that are then served.
func loadText(t *testing.T, text string) ([]route.Route[*service], error) {
	name := filepath.Join(t.TempDir(), "routes.yaml")
	require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	err := load(name)
	var routes []route.Route[*service]
	for _, s := range table.Load().All() {
		routes = append(routes, route.Route[*service]{Pattern: s.Pattern, When: s.When})
	}
	return routes, err
}

func TestAFileIsServedWholeOrRefused(t *testing.T) {
	for _, file := range yamlfiles.OfList("{path: /api}", "{path: /api/admin}") {
		routes, err := loadText(t, file.Text)
		if file.Complaint != "" {
			assert.ErrorContains(t, err, file.Complaint, file.Name)
			continue
		}
		require.NoError(t, err, file.Name)
		assert.Len(t, routes, 2, file.Name)
	}
}

func TestAFileWithASlipLeavesTheRoutesAsTheyAre(t *testing.T) {
	before, err := loadText(t, "- {host: shop.example, path: /admin}")
	require.NoError(t, err)
	slips := map[string]string{
		"- path: /admin\n  host:\n":              `line 2: "host" has no value`,
		"- when: {methods: [GET, ~]}":            `line 1: an item of "methods"`,
		"---\n":                                  "the file is empty",
		"- user: {}":                             "either a cookie or a header",
		"- user: {cookie: a, header: b}":         "either a cookie or a header",
		"- user: {header: 'X-User: ann'}":        "either a cookie or a header",
		"- backends: [{weight: 1, servers: []}]": "backend 0: servers is empty",
		"- backends: [{weight: 1, servers: ['web:1', 'web:65536']}]":                               "server 1 has a port that cannot exist",
		"- backends: [{weight: 1, name: 'web:'}]":                                                  "server 0 has a port that cannot exist",
		"- backends: [{weight: 1, name: 'web:0'}]":                                                 "server 0 has a port that cannot exist",
		"- backends: [{weight: 9, name: 'web:1'}, {weight: 1, name: 'web:1'}]":                     "backend 1 has the name and the servers of backend 0",
		"- backends: [{weight: 9, servers: ['a:1', 'b:1']}, {weight: 1, servers: ['b:1', 'a:1']}]": "backend 1 has the name and the servers of backend 0",
		"- backends: [{weight: 1, servers: ['web:1', 'web:1']}]":                                   "server 1 is listed twice",
		"- backends: [{weight: 1, servers: ['web:1', 'http://web:2']}]":                            "server 1 is no address",
		"- backends: [{weight: 1, servers: ['web:1 web:2']}]":                                      "server 0 is no address",
	}
	for _, text := range yamlfiles.Empty() {
		slips[text] = "the file is empty"
	}
	for text, complaint := range slips {
		after, err := loadText(t, text)
		assert.ErrorContains(t, err, "routes.yaml: ", text)
		assert.ErrorContains(t, err, complaint, text)
		assert.Equal(t, before, after, text)
	}
}

func TestAnEmptyListRemovesAllRoutes(t *testing.T) {
	routes, err := loadText(t, "[]")
	require.NoError(t, err)
	assert.Empty(t, routes)
}

func TestOtherFormsGiveTheUsualRoutes(t *testing.T) {
	want, err := loadText(t, "- when: {scheme: https, methods: [GET]}")
	require.NoError(t, err)
	got, err := loadText(t, "- when: {scheme: HTTPS, methods: GET}")
	require.NoError(t, err)
	assert.Equal(t, want, got)
}
