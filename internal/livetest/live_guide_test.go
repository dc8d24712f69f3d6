package livetest

// The guide's proxy on entries, and its table of actions beside those of other servers.

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/live"
	"github.com/readdress/readdress/rewrite"
)

// guideSection returns the text of the guide under a heading.
func guideSection(t *testing.T, heading string) string {
	guide, err := os.ReadFile("../../docs/embedding.md")
	require.NoError(t, err)
	_, section, found := strings.Cut(string(guide), "\n## "+heading+"\n")
	require.True(t, found, heading)
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

func firstBlock(t *testing.T, section, language string) string {
	_, block, found := strings.Cut(section, "```"+language+"\n")
	require.True(t, found, language)
	block, _, _ = strings.Cut(block, "```")
	return block
}

func TestGuideProxyOnEntries(t *testing.T) {
	section, dir, addr := guideSection(t, "The shorter way"), t.TempDir(), freeAddr(t)
	// The canary is dead, which has to cost no request.
	addresses := strings.NewReplacer("localhost:8080", addr, "127.0.0.1:9001", echo(t), "127.0.0.1:9002", freeAddr(t))
	for name, language := range map[string]string{"entries.yaml": "yaml", "main.go": "go"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(addresses.Replace(firstBlock(t, section, language))), 0o600))
	}
	program := filepath.Join(dir, "proxy")
	out, err := exec.Command("go", "build", "-o", program, filepath.Join(dir, "main.go")).CombinedOutput()
	require.NoError(t, err, "%s", out)

	proxy := start(t, addr, dir, "", program)
	for range 20 {
		assert.Equal(t, "http://shop.example/a%2Fb?x=1", proxy.answer("shop.example", "/api/a%2Fb?x=1"))
	}
	assert.Equal(t, "404", proxy.answer("shop.example", "/apix"))
}

// The columns of the table of actions.
const (
	requestColumn = iota
	resultColumn
	actionColumn
	nginxColumn
	apacheColumn
	caddyColumn
)

// checkColumn sends each row's request to a host of its own, for which configure has got the
// row's cell in the column. serve then starts the server, and returns what its upstream sees.
func checkColumn(t *testing.T, column int, configure func(host, cell string), serve func() func(host, target string) string) {
	plain := strings.NewReplacer("`", "", "<br>", "\n")
	rows := make(map[string][]string)
	for i, line := range regexp.MustCompile("(?m)^\\| `.*").FindAllString(guideSection(t, "Which action do I want?"), -1) {
		row := strings.Split(plain.Replace(line), "|")[1:]
		for i := range row {
			row[i] = strings.TrimSpace(row[i])
		}
		if host := fmt.Sprintf("row%d.example", i); row[column] != "" {
			rows[host] = row
			configure(host, row[column])
		}
	}
	require.GreaterOrEqual(t, len(rows), 10)
	answer := serve()
	for host, row := range rows {
		want := row[resultColumn]
		if want[0] == '/' {
			want = host + want
		}
		assert.Equal(t, "http://"+want, answer(host, row[requestColumn]), row[column])
	}
}

func TestGuideActions(t *testing.T) {
	programs := make(map[string]*rewrite.Program)
	checkColumn(t, actionColumn, func(host, cell string) {
		var action rewrite.Action
		require.NoError(t, action.UnmarshalText([]byte(cell)))
		programs[host] = rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil)
	}, func() func(host, target string) string {
		return func(host, target string) string { return ours(programs[host], nil, host, target) }
	})
}

func TestGuideActionsInNginx(t *testing.T) {
	addr, upstream := freeAddr(t), echo(t)
	var config strings.Builder
	config.WriteString("proxy_set_header Host $http_host;\n")
	checkColumn(t, nginxColumn, func(host, cell string) {
		fmt.Fprintf(&config, "server {\nlisten %s;\nserver_name %s;\nlocation / {\n%s\nproxy_pass http://%s;\n}\n}\n", addr, host, cell, upstream)
	}, func() func(host, target string) string { return startNginx(t, addr, config.String()).answer })
}

func TestGuideActionsInApache(t *testing.T) {
	addr, upstream := freeAddr(t), echo(t)
	var config strings.Builder
	checkColumn(t, apacheColumn, func(host, cell string) {
		fmt.Fprintf(&config, "<VirtualHost *:*>\nServerName %s\nProxyPreserveHost On\nRewriteEngine On\n%s\nRewriteRule ^(.*) http://%s$1 [P]\n</VirtualHost>\n", host, cell, upstream)
	}, func() func(host, target string) string { return startApache(t, addr, config.String()).answer })
}

func TestGuideActionsInCaddy(t *testing.T) {
	caddy, dir := live.FindConda(t, "caddy", "caddy"), t.TempDir()
	t.Setenv("XDG_DATA_HOME", dir)
	t.Setenv("XDG_CONFIG_HOME", dir)
	addr, upstream := freeAddr(t), echo(t)
	ip, port, _ := strings.Cut(addr, ":")
	var config strings.Builder
	fmt.Fprintf(&config, "{\nadmin off\nauto_https off\ndefault_bind %s\n}\n", ip)
	checkColumn(t, caddyColumn, func(host, cell string) {
		fmt.Fprintf(&config, "http://%s:%s {\n%s\nreverse_proxy %s\n}\n", host, port, cell, upstream)
	}, func() func(host, target string) string {
		return start(t, addr, dir, config.String(), caddy, "run", "--adapter", "caddyfile", "--config", "%s").answer
	})
}
