package gateway_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAMisspelledOrMisplacedFilterClosesItsRule(t *testing.T) {
	const (
		login    = `[{"type": "ExtensionRef", "extensionRef": {"group": "x.example", "kind": "Login", "name": "staff"}}]`
		admin    = `"matches": [{"path": {"value": "/admin"}}]`
		backends = `"backendRefs": [{"name": "web", "port": 80}]`
	)
	for rule, isClosed := range map[string]bool{
		admin + `, "filter": ` + login + `, ` + backends:                                                             true,
		admin + `, "fitlers": ` + login + `, ` + backends:                                                            true,
		admin + `, "extensionRef": {"name": "staff"}, ` + backends:                                                   true,
		admin + `, "backendRefs": [{"name": "web", "port": 80, "filter": ` + login + `}]`:                            true,
		`"matches": [{"path": {"value": "/admin"}, "filters": ` + login + `}], ` + backends:                          true,
		`"matches": [{"path": {"value": "/admin"}, "filters": [{"type": "CORS"}]}], ` + backends:                     false,
		`"matches": [{"path": {"value": "/admin"}, "filters": [7, {"type": 7}]}], ` + backends:                       true,
		`"matches": [{"path": {"value": "/admin"}, "filter": ` + login + `}], ` + backends:                           true,
		`"matches": [{"path": {"value": "/admin", "filters": ` + login + `}}], ` + backends:                          true,
		`"matches": [{"path": {"value": "/admin"}, "filters": {"type": "ExtensionRef"}}], ` + backends:               true,
		`"matches": [{"path": {"value": "/admin"}, "filters": [{"type": "CORS", "extensionRef": {}}]}], ` + backends: true,
		`"matches": [{"path": {"value": "/admin"}, "extensionRef": {"name": "staff"}}], ` + backends:                 true,
		admin + `, "fieldOfANewerAPI": 1, ` + backends:                                                               false,
		admin + `, "timeouts": {"idle": "1s"}, ` + backends:                                                          false,
	} {
		got := result(decode(t, "web", `{"rules": [{`+rule+`}, {`+backends+`}]}`))
		for path, want := range map[string]bool{"/admin": isClosed, "/shop": false} {
			e := find(t, got.Entries, nil, "http://h"+path, nil)
			require.NotNil(t, e, rule)
			assert.Equal(t, want, e.IsClosed(), "%s with %s", path, rule)
		}
	}

	got := result(decode(t, "web", `{"filters": `+login+`, "rules": [{`+backends+`}]}`))
	require.Len(t, got.Entries, 1)
	assert.True(t, got.Entries[0].IsClosed(), "filters beside the rules")
}
