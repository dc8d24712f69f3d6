//go:build unix

package livetest

// The manual's complete gateway, as a command and as the example that embeds it.

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/optin"
)

// A gateway has the files and the servers of the manual's section.
type gateway struct {
	*testing.T
	section, dir  string
	plain, secure string // its addresses
	transport     http.RoundTripper
	local         *strings.Replacer // of the manual's addresses
}

func newGateway(t *testing.T) *gateway {
	optin.Linked.Require(t)
	g := &gateway{T: t, section: manualSection(t, "gateway/entries.md", "A complete gateway"), dir: t.TempDir(), plain: live.ReserveAddr(t), secure: live.ReserveAddr(t)}
	_, securePort, _ := strings.Cut(g.secure, ":")
	pairs := []string{"localhost:8080", g.plain, "localhost:8443", g.secure, "8443", securePort, "host: localhost", "host: 127.0.0.1"}
	for port := 9001; port <= 9006; port++ {
		backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/broken":
				panic(http.ErrAbortHandler)
			case "/slow":
				http.NewResponseController(w).Flush()
				time.Sleep(1200 * time.Millisecond) // Drain shuts the servers down after a second
			}
			fmt.Fprint(w, port, " ", r.URL)
		}))
		t.Cleanup(backend.Close)
		pairs = append(pairs, fmt.Sprint("127.0.0.1:", port), backend.Listener.Addr().String())
	}
	g.local = strings.NewReplacer(pairs...)

	issuer := httptest.NewTLSServer(nil)
	t.Cleanup(issuer.Close)
	key, err := x509.MarshalPKCS8PrivateKey(issuer.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	g.transport = issuer.Client().Transport
	g.write("cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.Certificate().Raw})))
	g.write("key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	g.write("staff.htpasswd", "ann:"+hashOfSesame)
	g.write("entries.yaml", g.entries())
	return g
}

const hashOfSesame = "{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw="

// entries returns the section's file of entries, with the addresses of this test.
func (g *gateway) entries() string {
	return g.local.Replace(firstBlock(g.T, g.section, "yaml"))
}

func (g *gateway) write(name, text string) {
	require.NoError(g, os.WriteFile(filepath.Join(g.dir, name), []byte(text), 0o600))
}

// start builds a program and runs it.
func (g *gateway) start(source string, args ...string) *server {
	program := filepath.Join(g.dir, "gateway")
	out, err := exec.Command("go", "build", "-o", program, source).CombinedOutput()
	require.NoError(g, err, "%s", out)
	return start(g.T, g.secure, g.dir, "", program, args...)
}

// get follows redirects, and returns the body of a 200 or else the status. jar may be nil.
func (g *gateway) get(jar http.CookieJar, url string) string {
	res, err := (&http.Client{Transport: g.transport, Jar: jar}).Get(url)
	if err != nil {
		return err.Error()
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	if res.StatusCode != http.StatusOK {
		return fmt.Sprint(res.StatusCode)
	}
	return string(body)
}

// tally asks for a path n times, and counts the answers by their first word.
func (g *gateway) tally(n int, jar http.CookieJar, user, path string) map[string]int {
	counts := make(map[string]int)
	for i := range n {
		first, _, _ := strings.Cut(g.get(jar, fmt.Sprintf("https://%s%s%s/%d/x", user, g.secure, path, i)), " ")
		counts[first]++
	}
	return counts
}

func (g *gateway) eventually(url, want string) {
	g.Helper()
	answers := func(c *assert.CollectT) { assert.Equal(c, want, g.get(nil, url)) }
	require.EventuallyWithT(g, answers, patience, 10*time.Millisecond, url)
}

// check tries what the manual promises.
func (g *gateway) check(s *server) {
	g.eventually("http://"+g.plain+"/files?a=1", "9005 /?a=1")
	assert.Equal(g, map[string]int{"9001": 9, "9002": 9, "9003": 1, "9004": 1}, g.tally(20, nil, "", ""))
	jar, _ := cookiejar.New(nil)
	assert.Len(g, g.tally(20, jar, "", ""), 1, "a session sticks")

	assert.Equal(g, map[string]int{"401": 1}, g.tally(1, nil, "bob:sesame@", "/admin"))
	assert.Equal(g, map[string]int{"9001": 1, "9002": 1}, g.tally(2, nil, "ann:sesame@", "/admin"))
	assert.Equal(g, "400", g.get(nil, "https://"+g.secure+"//admin"))

	const added = "- {<<: *site, path: /new, response: {status: 200, text: %s}}\n"
	g.write("staff.htpasswd", "bob:"+hashOfSesame)
	g.write("entries.yaml", g.entries()+fmt.Sprintf(added, "good"))
	require.NoError(g, s.process.Signal(syscall.SIGHUP))
	g.eventually("https://"+g.secure+"/new", "good")
	assert.Equal(g, map[string]int{"401": 1}, g.tally(1, nil, "ann:sesame@", "/admin"))
	assert.NotContains(g, g.tally(1, nil, "bob:sesame@", "/admin"), "401")
	assert.Contains(g, g.tally(100, nil, "bob:guess@", "/admin"), "429")

	g.write("entries.yaml", g.entries()+fmt.Sprintf(added, "bad")+"- {path: /nowhere}\n")
	require.NoError(g, s.process.Signal(syscall.SIGHUP))
	isReloaded := func() bool { return g.get(nil, "https://"+g.secure+"/new") != "good" }
	assert.Never(g, isReloaded, 200*time.Millisecond, 10*time.Millisecond, "an entry without a backend is refused")

	g.checkResponse("/files/broken", http.StatusBadGateway, "9006 /", func() {})
	g.checkResponse("/files/slow", http.StatusOK, "9005 /slow", func() { require.NoError(g, s.process.Signal(syscall.SIGTERM)) })
	hasEnded := func() bool { return s.process.Signal(syscall.Signal(0)) != nil }
	assert.Eventually(g, hasEnded, patience, 10*time.Millisecond)
}

// checkResponse asks for a path, and calls meanwhile between the head and the body of the response.
func (g *gateway) checkResponse(path string, status int, body string, meanwhile func()) {
	res, err := (&http.Client{Transport: g.transport}).Get("https://" + g.secure + path)
	require.NoError(g, err)
	defer res.Body.Close()
	meanwhile()
	got, err := io.ReadAll(res.Body)
	require.NoError(g, err)
	assert.Equal(g, status, res.StatusCode)
	assert.Equal(g, body, string(got))
	assert.Equal(g, "max-age=60", res.Header.Get("Strict-Transport-Security"))
}

func TestLinkedGuideGatewayAsACommand(t *testing.T) {
	g := newGateway(t)
	_, command, found := strings.Cut(g.section, "\n./gateway ")
	require.True(t, found)
	command, _, _ = strings.Cut(strings.Replace(command, "examples/gateway/", "", 1), " &\n")
	g.check(g.start("../../../examples/gateway", append(strings.Fields(command), "-listen", g.plain, "-listen-tls", g.secure)...))
}

func TestLinkedGuideGatewayEmbedded(t *testing.T) {
	g := newGateway(t)
	source, err := os.ReadFile("../../../examples/gateway/embedded/main.go")
	require.NoError(t, err)
	g.write("main.go", g.local.Replace(string(source))) // its ports are fixed, and may be in use
	g.check(g.start(filepath.Join(g.dir, "main.go")))
}
