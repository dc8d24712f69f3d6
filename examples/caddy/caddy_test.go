package readdresscaddy_test

import (
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/caddyserver/caddy/v2"
	"github.com/caddyserver/caddy/v2/caddyconfig"
	caddycmd "github.com/caddyserver/caddy/v2/cmd"
	"github.com/caddyserver/caddy/v2/modules/caddyhttp"
	_ "github.com/caddyserver/caddy/v2/modules/caddyhttp/caddyauth"
	_ "github.com/caddyserver/caddy/v2/modules/caddyhttp/reverseproxy"
	_ "github.com/caddyserver/caddy/v2/modules/caddyhttp/reverseproxy/forwardauth"
	_ "github.com/caddyserver/caddy/v2/modules/logging"
	"github.com/stretchr/testify/require"

	_ "github.com/readdress/readdress/examples/caddy"
)

// TestMain lets the test binary stand in for the caddy command, and keeps
// Caddy's files out of the home directory.
func TestMain(m *testing.M) {
	if os.Getenv("RUN_AS_CADDY") != "" {
		caddycmd.Main()
		return
	}
	dir, err := os.MkdirTemp("", "caddy")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	os.Setenv("XDG_DATA_HOME", dir)
	os.Setenv("XDG_CONFIG_HOME", dir)
	caddy.DefaultStorage.Path = dir
	m.Run()
}

// adapt returns the JSON configuration of a site with the given directives.
func adapt(tb testing.TB, directives string) []byte {
	tb.Helper()
	return adaptSite(tb, "http://:0", directives)
}

// adaptSite is adapt for a site with the given address.
func adaptSite(tb testing.TB, address, directives string) []byte {
	tb.Helper()
	config, _, err := caddyconfig.GetAdapter("caddyfile").Adapt([]byte(`{
		admin off
		auto_https off
		persist_config off
		log {
			output discard
		}
	}
	`+address+` {
		bind 127.0.0.1
		`+directives+`
	}`), nil)
	require.NoError(tb, err)
	return config
}

// start runs Caddy until the test ends, and returns its URL.
func start(tb testing.TB, config []byte) string {
	tb.Helper()
	require.NoError(tb, caddy.Load(config, true))
	tb.Cleanup(func() { require.NoError(tb, caddy.Stop()) })
	return "http://" + server(tb).Listeners()[0].Addr().String()
}

// server returns the server that is running.
func server(tb testing.TB) *caddyhttp.Server {
	app, err := caddy.ActiveContext().App("http")
	require.NoError(tb, err)
	return app.(*caddyhttp.App).Servers["srv0"]
}

// validate runs "caddy validate" on a file with the given name and text.
func validate(t *testing.T, name, text string) (string, error) {
	file := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	cmd := exec.CommandContext(t.Context(), os.Args[0], "validate", "--config", file)
	cmd.Env = append(os.Environ(), "RUN_AS_CADDY=1")
	out, err := cmd.CombinedOutput()
	return string(out), err
}
