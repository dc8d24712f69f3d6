package livetest

// The manual's servers, and its table of actions beside those of other servers.

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/rewrite"
)

// manualSection returns the text under a heading, on a page in the folder docs.
func manualSection(t *testing.T, page, heading string) string {
	text, err := os.ReadFile(filepath.Join("../../../docs", page))
	require.NoError(t, err)
	_, section, found := strings.Cut(string(text), "\n## "+heading+"\n")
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

// startMain builds and starts the main.go in dir.
func startMain(t *testing.T, addr, dir string) *server {
	program := filepath.Join(dir, "proxy")
	out, err := exec.Command("go", "build", "-o", program, filepath.Join(dir, "main.go")).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return start(t, addr, dir, "", program)
}

func TestLinkedProxyOfTheReadme(t *testing.T) {
	optin.Linked.Require(t)
	opening := manualSection(t, "../README.md", "Getting started")
	dir, addr := t.TempDir(), live.ReserveAddr(t)
	addresses := strings.NewReplacer("localhost:8080", addr, "127.0.0.1:9001", echo(t))
	source := addresses.Replace(firstBlock(t, opening, "go"))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o600))
	proxy := startMain(t, addr, dir)

	rows := regexp.MustCompile(`GET (\S+)\n +(?:200 the backend got (\S+)|(400))`).FindAllStringSubmatch(opening, -1)
	require.Len(t, rows, 3)
	for _, cells := range rows {
		target, result := cells[1], cells[2]+cells[3]
		assert.Equal(t, result, strings.TrimPrefix(proxy.answer("shop.example", target), "http://shop.example"), target)
	}
	assert.Equal(t, "404", proxy.answer("shop.example", "/other"), "a second name would give the backend's cookies a second Path")
	for _, path := range []string{"/../admin", "/..%2Fadmin", "/..;/admin"} {
		assert.Equal(t, "400", proxy.answer("shop.example", "/api"+path), path)
	}
}

func TestLinkedProxyOfTheReadmeMapsARedirectBack(t *testing.T) {
	optin.Linked.Require(t)
	opening := manualSection(t, "../README.md", "Getting started")
	dir, addr, backendAddr := t.TempDir(), live.ReserveAddr(t), live.ReserveAddr(t)
	backend := filepath.Join(dir, "backend")
	out, err := exec.Command("go", "build", "-o", backend, "../../../examples/proxy/backend").CombinedOutput()
	require.NoError(t, err, "%s", out)
	start(t, backendAddr, dir, "", backend, backendAddr)

	source := strings.NewReplacer("localhost:8080", addr, "127.0.0.1:9001", backendAddr).Replace(firstBlock(t, opening, "go"))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o600))
	row := regexp.MustCompile(`GET (\S+)\n.*Location: (.+)`).FindStringSubmatch(opening)
	require.NotNil(t, row)
	res, _ := startMain(t, addr, dir).get("shop.example", row[1], nil)
	assert.Equal(t, row[2], res.Header.Get("Location"))
}

const firstHandler = `rewritehttp.Mount("/app", proxy)`

// startFirstProxy starts the program of docs/proxies.md, with a handler from its table in place of the first.
func startFirstProxy(t *testing.T, handler, backend string) *server {
	source := firstBlock(t, manualSection(t, "proxies.md", "Choose a handler"), "go")
	require.Contains(t, source, firstHandler)
	dir, addr := t.TempDir(), live.ReserveAddr(t)
	source = strings.NewReplacer("localhost:8080", addr, "127.0.0.1:9001", backend, firstHandler, handler).Replace(source)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o600))
	return startMain(t, addr, dir)
}

func TestLinkedFirstProxyOfTheManual(t *testing.T) {
	optin.Linked.Require(t)
	proxy := startFirstProxy(t, firstHandler, echo(t))
	assert.Equal(t, "http://shop.example/a%2Fb?x=1", proxy.answer("shop.example", "/app/a%2Fb?x=1"))
	res, _ := proxy.get("shop.example", "/app?x=1", nil)
	assert.Equal(t, "/app/?x=1", res.Header.Get("Location"), "so that relative links work")
}

func TestLinkedFirstProxyOfTheManualOnlyStrips(t *testing.T) {
	optin.Linked.Require(t)
	proxy := startFirstProxy(t, `rewritehttp.Mount("/app", rewritehttp.Public(proxy))`, echo(t))
	assert.Equal(t, "http://shop.example/", proxy.answer("shop.example", "/app/"))
	res, _ := proxy.get("shop.example", "/app", nil)
	assert.Equal(t, "/app/", res.Header.Get("Location"))
}

// The backend answers as Next.js 16 does with the basePath /app.
func TestLinkedFirstProxyOfTheManualServesAFrontPageWithoutASlash(t *testing.T) {
	optin.Linked.Require(t)
	backend := backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/app/" {
			http.Redirect(w, r, "/app", http.StatusPermanentRedirect)
			return
		}
		fmt.Fprint(w, "echo ", r.URL.Path)
	})
	proxy := startFirstProxy(t, "rewritehttp.Handler(nil, nil, proxy)", backend)
	res, _ := proxy.get("shop.example", "/app/", nil)
	assert.Equal(t, "/app", res.Header.Get("Location"))
	assert.Equal(t, "/app", proxy.answer("shop.example", "/app"))
}

func TestLinkedGuideProxyOnEntries(t *testing.T) {
	optin.Linked.Require(t)
	section, dir, addr := manualSection(t, "gateway/entries.md", "A small proxy"), t.TempDir(), live.ReserveAddr(t)
	// The canary is dead, which has to cost no request.
	addresses := strings.NewReplacer("localhost:8080", addr, "127.0.0.1:9001", echo(t), "127.0.0.1:9002", live.ReserveAddr(t))
	for name, language := range map[string]string{"entries.yaml": "yaml", "main.go": "go"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(addresses.Replace(firstBlock(t, section, language))), 0o600))
	}
	proxy := startMain(t, addr, dir)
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

// An actionCase is one cell of the table, with its row's request and result.
type actionCase struct {
	host              string // its own, so that one server can hold all cases
	cell, target, url string
}

// actionCases returns the cells of a column that are not empty.
func actionCases(t *testing.T, column int) (cases []actionCase) {
	plain := strings.NewReplacer("`", "", "<br>", "\n")
	for i, line := range regexp.MustCompile("(?m)^\\| `.*").FindAllString(manualSection(t, "actions.md", "Which action do I want?"), -1) {
		row := strings.Split(plain.Replace(line), "|")[1:]
		cell := func(column int) string { return strings.TrimSpace(row[column]) }
		host, result := fmt.Sprintf("row%d.example", i), cell(resultColumn)
		if result[0] == '/' {
			result = host + result
		}
		if cell(column) != "" {
			cases = append(cases, actionCase{host, cell(column), cell(requestColumn), "http://" + result})
		}
	}
	require.GreaterOrEqual(t, len(cases), 10)
	return cases
}

func (s *server) checkActions(cases []actionCase) {
	for _, c := range cases {
		assert.Equal(s.t, c.url, s.answer(c.host, c.target), c.cell)
	}
}

func TestGuideActions(t *testing.T) {
	for _, c := range actionCases(t, actionColumn) {
		var action rewrite.Action
		require.NoError(t, action.UnmarshalText([]byte(c.cell)))
		program := rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil)
		assert.Equal(t, c.url, ours(program, nil, c.host, c.target), c.cell)
	}
}

func TestLiveGuideActionsInNginx(t *testing.T) {
	addr, upstream, cases := live.ReserveAddr(t), echo(t), actionCases(t, nginxColumn)
	config := "proxy_set_header Host $http_host;\n"
	for _, c := range cases {
		config += fmt.Sprintf("server {\nlisten %s;\nserver_name %s;\nlocation / {\n%s\nproxy_pass http://%s;\n}\n}\n", addr, c.host, c.cell, upstream)
	}
	startNginx(t, addr, config).checkActions(cases)
}

func TestLiveGuideActionsInApache(t *testing.T) {
	addr, upstream, cases := live.ReserveAddr(t), echo(t), actionCases(t, apacheColumn)
	config := ""
	for _, c := range cases {
		directives := c.cell
		if strings.Contains(c.url, c.host) { // a cell that changes the host has to work without help
			directives = "ProxyPreserveHost On\n" + directives
		}
		config += fmt.Sprintf("<VirtualHost *:*>\nServerName %s\nRewriteEngine On\n"+
			"%s\nRewriteRule ^(.*) http://%s$1 [P]\n</VirtualHost>\n", c.host, directives, upstream)
	}
	startApache(t, addr, config).checkActions(cases)
}

func TestLiveGuideActionsInCaddy(t *testing.T) {
	caddy, dir := live.FindConda(t, "caddy", "caddy"), t.TempDir()
	t.Setenv("XDG_DATA_HOME", dir)
	t.Setenv("XDG_CONFIG_HOME", dir)
	addr, upstream, cases := live.ReserveAddr(t), echo(t), actionCases(t, caddyColumn)
	ip, port, _ := strings.Cut(addr, ":")
	config := fmt.Sprintf("{\nadmin off\nauto_https off\ndefault_bind %s\n}\n", ip)
	for _, c := range cases {
		config += fmt.Sprintf("http://%s:%s {\n%s\nreverse_proxy %s\n}\n", c.host, port, c.cell, upstream)
	}
	start(t, addr, dir, config, caddy, "run", "--adapter", "caddyfile", "--config", "%s").checkActions(cases)
}
