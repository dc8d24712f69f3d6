package livetest

// The manual's whole programs for a canary, a login and an ingress proxy, with what their pages say to try.

import (
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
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
)

// A pageProgram is the program of a page, whose backends answer with the port that the page gives them.
type pageProgram struct {
	page, dir, addr string
	backends        map[string]*httptest.Server // by that port
}

func newPageProgram(t *testing.T, name string) *pageProgram {
	text, err := os.ReadFile(filepath.Join("../../../docs", name))
	require.NoError(t, err)
	p := &pageProgram{dir: t.TempDir(), addr: live.ReserveAddr(t), backends: make(map[string]*httptest.Server)}
	p.page = strings.ReplaceAll(string(text), "localhost:8080", p.addr)
	for _, port := range []string{"9001", "9002", "9003"} {
		listener, err := net.Listen("tcp", live.ReserveAddr(t)) // so that no other test takes the port of a stopped backend
		require.NoError(t, err)
		answer := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, port, " ", r.RequestURI) })
		backend := &httptest.Server{Listener: listener, Config: &http.Server{Handler: answer}}
		backend.Start()
		t.Cleanup(backend.Close)
		p.backends[port] = backend
		p.page = strings.ReplaceAll(p.page, "127.0.0.1:"+port, backend.Listener.Addr().String())
	}
	p.write(t, "main.go", firstBlock(t, p.page, "go"))
	return p
}

func (p *pageProgram) write(t *testing.T, name, text string) {
	require.NoError(t, os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600))
}

func TestLinkedCanaryOfTheManual(t *testing.T) {
	optin.Linked.Require(t)
	p := newPageProgram(t, "canary.md")
	proxy := startMain(t, p.addr, p.dir)
	answers := func(header fields) (ports []string) {
		for range 4 {
			res, body := proxy.get("shop.example", "/", header)
			if res.StatusCode != http.StatusOK {
				body = res.Status
			}
			ports = append(ports, strings.Fields(body)[0])
		}
		return ports
	}
	visitors := regexp.MustCompile(`-b (visitor=\S+)`).FindAllStringSubmatch(p.page, -1)
	require.Len(t, visitors, 2)
	onStable, onCanary := fields{"Cookie": visitors[0][1]}, fields{"Cookie": visitors[1][1]}
	tester := fields{"Cookie": visitors[0][1], "X-Canary": "always"}
	assert.ElementsMatch(t, []string{"9001", "9003", "9001", "9003"}, answers(onStable))
	assert.Equal(t, []string{"9002", "9002", "9002", "9002"}, answers(onCanary))
	assert.Equal(t, []string{"9002", "9002", "9002", "9002"}, answers(tester))

	for range 100 {
		res, first := proxy.get("shop.example", "/", nil)
		assert.Equal(t, "X-Canary", res.Header.Get("Vary"))
		require.Len(t, res.Cookies(), 1)
		_, second := proxy.get("shop.example", "/", fields{"Cookie": "visitor=" + res.Cookies()[0].Value})
		require.Equal(t, first == "9002 /", second == "9002 /", "a new visitor keeps the first version")
	}

	p.backends["9001"].Close()
	assert.Equal(t, []string{"9003", "9003", "9003", "9003"}, answers(onStable))
	assert.Equal(t, []string{"9002", "9002", "9002", "9002"}, answers(onCanary))
	p.backends["9002"].Close()
	assert.Equal(t, []string{"9003", "9003", "9003", "9003"}, answers(onCanary))
	assert.Equal(t, []string{"502", "502", "502", "502"}, answers(tester))
}

func TestLinkedLoginOfTheManual(t *testing.T) {
	optin.Linked.Require(t)
	p := newPageProgram(t, "logins.md")
	p.write(t, "main.go", strings.Replace(firstBlock(t, p.page, "go"), "rand.Text()", `"secret" + rand.Text()[:0]`, 1))
	proxy := startMain(t, p.addr, p.dir)
	status := func(target, credentials string, header fields) int {
		header["Authorization"] = "Basic " + base64.StdEncoding.EncodeToString([]byte(credentials))
		res, _ := proxy.get("shop.example", target, header)
		return res.StatusCode
	}
	assert.Equal(t, 200, status("/app/orders", "admin:secret", fields{}))
	assert.Equal(t, 200, status("/app/static/a.css", "", fields{}))
	assert.Equal(t, 403, status("/app/orders", "admin:secret", fields{methodField: "POST", "Sec-Fetch-Site": "cross-site"}))
	for _, target := range []string{"/app/", "/app/orders", "/app/static/..%2Forders"} {
		for _, credentials := range []string{"", "admin:", "admin:secret2", "ann:secret"} {
			assert.Equal(t, 401, status(target, credentials, fields{}), "%s as %s", target, credentials)
		}
	}
}

func TestLinkedIngressProxyOfTheManual(t *testing.T) {
	optin.Linked.Require(t)
	p := newPageProgram(t, "ingress-proxy.md")
	file := firstBlock(t, p.page, "yaml")
	p.write(t, "ingress.yaml", file+"- {path: /, service: web.internal}\n")
	proxy := startMain(t, p.addr, p.dir)
	_, body := proxy.get("shop.example", "/api/cart", nil)
	assert.Equal(t, "9001 /cart", body)
	assert.Equal(t, "404", proxy.answer("shop.example", "/ledger"))

	for cause, faulty := range map[string]string{
		`"ledger.internal" is not listed`: regexp.MustCompile(`- \{namespace: billing.*\n`).ReplaceAllString(file, ""),
		"the address of web.internal":     strings.Replace(file, "address: '", "address: 'http://", 1),
		"would be ignored":                file + "  annotations: {nginx.ingress.kubernetes.io/auth-url: 'http://login'}\n",
		"written for another router":      strings.Replace(file, "path: /api", "path: /api/*", 1),
	} {
		p.write(t, "ingress.yaml", faulty)
		command := exec.Command(filepath.Join(p.dir, "proxy")) // the port is taken, so it ends in any case
		command.Dir = p.dir
		out, _ := command.CombinedOutput()
		assert.Contains(t, string(out), cause)
	}
}

func TestLinkedIngressProxyOfTheManualSharesANamespace(t *testing.T) {
	optin.Linked.Require(t)
	p := newPageProgram(t, "ingress-proxy.md")
	_, afterProgram, _ := strings.Cut(p.page, "```go\n")
	p.write(t, "ingress.yaml", firstBlock(t, p.page, "yaml")+firstBlock(t, afterProgram, "yaml"))
	_, body := startMain(t, p.addr, p.dir).get("shop.example", "/ledger", nil)
	assert.Equal(t, "9002 /ledger", body)
}
