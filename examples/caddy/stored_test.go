package readdresscaddy_test

// The files in testdata/stored stand for those of users, so never edit them: add a new one for a new key. This
// test does not use internal/test/stored, because it also runs with the earlier library that go.mod requires.
// That package has the samples of all actions, in JSON and as the words of a Caddyfile.

import (
	"encoding/json"
	"os"
	"reflect"
	"testing"

	"github.com/caddyserver/caddy/v2"
	"github.com/caddyserver/caddy/v2/caddyconfig"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	readdresscaddy "github.com/readdress/readdress/examples/caddy"
	"github.com/readdress/readdress/rewrite"
)

func TestStoredConfigurations(t *testing.T) {
	text, err := os.ReadFile("testdata/stored/keys.Caddyfile")
	require.NoError(t, err)
	adapted, _, err := caddyconfig.GetAdapter("caddyfile").Adapt(text, nil)
	require.NoError(t, err)
	written, err := os.ReadFile("testdata/stored/keys.json")
	require.NoError(t, err)
	for format, config := range map[string][]byte{"Caddyfile": adapted, "JSON": written} {
		t.Run(format, func(t *testing.T) {
			handler := onlyHandler(t, config)
			rules, err := rewrite.ParseRules(handler.Rules, "")
			require.NoError(t, err)
			var actions []rewrite.Action
			for _, rule := range rules {
				actions = append(actions, rule.Action)
			}
			assert.Equal(t, []rewrite.Action{
				rewrite.TrimPathPrefix("/api"),
				rewrite.Last(rewrite.RewritePathTemplate("/files/{file}", "/static/{file}")),
				rewrite.HostFromPathPrefix(),
			}, actions)
			assert.Equal(t, []string{"a.internal", "b.internal"}, handler.AllowedHosts)
			assert.True(t, handler.KeepResponse)
			for field, value := range reflect.ValueOf(*handler).Fields() {
				assert.False(t, field.IsExported() && value.IsZero(), "no sample sets Handler.%s: add a new one, and compare that field here", field.Name)
			}
		})
	}
}

// onlyHandler decodes the one handler of a configuration as Caddy does: it finds the module by its name,
// and refuses unknown keys.
func onlyHandler(t *testing.T, config []byte) *readdresscaddy.Handler {
	type route struct{ Handle []map[string]json.RawMessage }
	var file struct {
		Apps map[string]struct {
			Servers map[string]struct{ Routes []route }
		}
	}
	require.NoError(t, json.Unmarshal(config, &file))
	keys := file.Apps["http"].Servers["srv0"].Routes[0].Handle[0]
	var name string
	require.NoError(t, json.Unmarshal(keys["handler"], &name))
	module, err := caddy.GetModule("http.handlers." + name)
	require.NoError(t, err)
	delete(keys, "handler")
	data, err := json.Marshal(keys)
	require.NoError(t, err)
	handler := module.New().(*readdresscaddy.Handler)
	require.NoError(t, caddy.StrictUnmarshalJSON(data, handler))
	return handler
}
