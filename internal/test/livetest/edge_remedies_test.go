//go:build unix

package livetest

// The changes that docs/nginx.md advises for its program. Each is made as the page says, beside an nginx that has the directive.

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net"
	"net/http"
	"os"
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

// advised returns code, which has to be a span of the page.
func advised(t *testing.T, code string) string {
	page, err := os.ReadFile("../../../docs/nginx.md")
	require.NoError(t, err)
	require.Contains(t, string(page), "`"+code+"`")
	return code
}

func after(old, addition string) edit { return edit{old, old + addition} }

func importing(path string) edit { return after("import (\n", "\t\""+path+"\"\n") }

// declaring adds code to the program.
func declaring(code string) edit { return edit{"func main() {", code + "\nfunc main() {"} }

// withField gives a field to the Server for one address.
func withField(address, field string) edit {
	return after("splithttp.Server{Proxy: proxyTo(address)}",
		"\nif address == \""+address+"\" { servers[address] = splithttp.Server{Proxy: proxyTo(address), "+field+"} }")
}

// shares counts the servers of the shop that answer a number of requests.
func (e *edge) shares(requests int) map[string]int {
	counts := make(map[string]int)
	for range requests {
		name, _, _ := strings.Cut(e.page("/shop/"), " ")
		counts[name]++
	}
	return counts
}

func TestLiveEdgeWithAWeight(t *testing.T) {
	beside(t, func(t *testing.T, e *edge, _ bool) {
		assert.Equal(t, map[string]int{"a": 5, "b": 15}, e.shares(20))
	}, after("server 127.0.0.1:9002", " "+advised(t, "weight=3")), withField("127.0.0.1:9002", advised(t, "Weight: 3")))
}

func withBackup(t *testing.T) []edit {
	return []edit{after("server 127.0.0.1:9002", " "+advised(t, "backup")), withField("127.0.0.1:9002", advised(t, "IsStandby: true"))}
}

func TestLiveEdgeSparesItsBackup(t *testing.T) {
	beside(t, func(t *testing.T, e *edge, _ bool) {
		assert.Equal(t, map[string]int{"a": 4}, e.shares(4))
	}, withBackup(t)...)
}

func TestLiveEdgeFallsBackOnItsBackup(t *testing.T) {
	dead := edit{"127.0.0.1:9001", live.ReserveAddr(t)}
	beside(t, func(t *testing.T, e *edge, _ bool) {
		assert.Equal(t, map[string]int{"b": 4}, e.shares(4))
	}, append(withBackup(t), dead)...)
}

func TestLiveEdgeWithIPHash(t *testing.T) {
	recipe := firstBlock(t, manualSection(t, "health.md", "Sessions, weights and a standby"), "go")
	clientIP := recipe[strings.Index(recipe, "func clientIP"):]
	edits := []edit{
		after("upstream shop {", " "+advised(t, "ip_hash")+";"),
		after("shop := new(splithttp.Pool)\n", advised(t, "shop.SessionOf = clientIP")+"\n"), declaring(clientIP), importing("net"),
	}
	var choices [][]string // of nginx and of the program
	beside(t, func(t *testing.T, e *edge, _ bool) {
		var chosen []string
		for network := range byte(30) { // nginx hashes only the first three bytes of an address
			dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, network, 1)}}
			e.transport.DialContext = dialer.DialContext
			first, second := e.page("/shop/"), e.page("/shop/") // each on a connection of its own
			assert.Equal(t, first, second)
			chosen = append(chosen, first)
		}
		assert.Subset(t, chosen, []string{"a shop.example/", "b shop.example/"})
		choices = append(choices, chosen)
	}, edits...)
	require.Len(t, choices, 2)
	assert.NotEqual(t, choices[0], choices[1])
}

func TestLiveEdgeLeavesCompressionToTheBackends(t *testing.T) {
	beside(t, func(t *testing.T, e *edge, isNginx bool) {
		long := "/shop/" + strings.Repeat("a", 2000) // which the backend repeats, and does not compress
		assert.Equal(t, isNginx, e.send(e.request("GET", long, nil)).Uncompressed)
		assert.True(t, e.send(e.request("GET", "/shop/book", nil)).Uncompressed)
		assert.Equal(t, book, e.page("/shop/book"))
	}, after("proxy_buffering off;", " gzip_types text/plain; "+advised(t, "gzip on")+";"))
}

func TestLiveEdgeWithARoot(t *testing.T) {
	root := t.TempDir()
	for _, name := range []string{"secret.txt", "static/index.html", "static/a.css", "static/bare/b.css"} {
		file := filepath.Join(root, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
		require.NoError(t, os.WriteFile(file, []byte(name), 0o600))
	}
	mount := advised(t, `Mount("/static", http.FileServer(http.Dir("/srv/www/static")))`)
	edits := []edit{
		after("proxy_buffering off;", " "+advised(t, "location /static/")+" { "+advised(t, "root /srv/www")+"; }"),
		after("mux := http.NewServeMux()\n", `mux.Handle("/static/", rewritehttp.`+mount+")\n"),
		{"/srv/www", root},
	}
	beside(t, func(t *testing.T, e *edge, isNginx bool) {
		assert.Equal(t, "static/a.css", e.page("/static/a.css"))
		assert.Equal(t, "static/index.html", e.page("/static/"))
		assert.Equal(t, !isNginx, strings.Contains(e.page("/static/bare/"), "b.css"), "whether a folder is listed")
		for _, target := range []string{"/static/..%2Fsecret.txt", "/static/%2e%2e/secret.txt"} {
			assert.NotEqual(t, "secret.txt", e.page(target), target)
		}
	}, edits...)
}

func (e *edge) postTo(target string) *http.Request {
	return e.request("POST", target, strings.NewReader("order"))
}

func TestLiveEdgeRedirectsADoubleSlash(t *testing.T) {
	beside(t, func(t *testing.T, e *edge, isNginx bool) {
		if isNginx {
			assert.Equal(t, "5", e.outcome(e.postTo("/shop//upload")))
			return
		}
		res := e.send(e.postTo("/shop//upload"))
		assert.Equal(t, http.StatusTemporaryRedirect, res.StatusCode)
		assert.Equal(t, "/shop/upload", res.Header.Get("Location"))
	})
}

func TestLiveEdgeThatMergesSlashes(t *testing.T) {
	merging := advised(t, "rewritehttp.Handler(nil, &rewrite.Input{MergeSlashes: true}, mux)")
	beside(t, func(t *testing.T, e *edge, isNginx bool) {
		assert.Equal(t, "5", e.outcome(e.postTo("/shop//upload")))
		assert.Contains(t, e.page("//shop/a//b"), " shop.example/a/b")
		assert.Equal(t, "401", e.page("//admin//users"))
		assert.Equal(t, "admin shop.example/users", e.pageAs("admin", "secret"))
		if !isNginx {
			assert.Equal(t, "/shop/home", e.send(e.request("GET", "/shop//login", nil)).Header.Get("Location"))
		}
	}, edit{"screenRequests(mux)", "screenRequests(" + merging + ")"}, importing("github.com/readdress/readdress/rewrite"))
}

// renew writes a new key, and a certificate that has the given serial number.
func (e *edge) renew(serial int64) {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(e.t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(serial)}
	certificate, err := x509.CreateCertificate(nil, template, template, public, private)
	require.NoError(e.t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(e.t, err)
	e.write("key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	e.write("cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})))
}

// serial returns the serial number of the certificate that a client gets for a host name, which may be empty.
func (e *edge) serial(name string) int64 {
	conn := tls.Client(e.begin(""), &tls.Config{ServerName: name, InsecureSkipVerify: true})
	defer conn.Close()
	require.NoError(e.t, conn.Handshake())
	return conn.ConnectionState().PeerCertificates[0].SerialNumber.Int64()
}

// reload sends SIGHUP, and waits until isDone returns true.
func (e *edge) reload(isDone func() bool) {
	require.NoError(e.t, e.process.Signal(syscall.SIGHUP))
	for deadline := time.Now().Add(patience); !isDone(); time.Sleep(10 * time.Millisecond) {
		require.True(e.t, time.Now().Before(deadline), "the signal has had no effect")
	}
}

// renewal returns the page's edits for renewing a certificate, without that of ListenAndServeTLS.
func renewal(t *testing.T) []edit {
	return []edit{
		declaring(firstBlock(t, manualSection(t, "nginx.md", "Renew the certificate"), "go")),
		importing(advised(t, "crypto/tls")), importing(advised(t, "sync/atomic")),
		after("func load(pool *splithttp.Pool) error {\n", "if err := loadCertificate(); err != nil { return err }\n"),
		after("server := &http.Server{\n", advised(t, "TLSConfig: tlsConfig")+",\n"),
	}
}

func TestLinkedEdgeRenewsItsCertificate(t *testing.T) {
	optin.Linked.Require(t)
	withoutFiles := edit{`ListenAndServeTLS("cert.pem", "key.pem")`, advised(t, `ListenAndServeTLS("", "")`)}
	e := startEdgeProgram(t, "secret", append(renewal(t), withoutFiles)...)
	stream := e.events(edgeLimit / 20)
	e.renew(2)
	e.reload(func() bool { return e.serial("example.com") == 2 })
	assert.EqualValues(t, 2, e.serial(""))

	e.write("key.pem", "half a file")
	e.reload(func() bool {
		logged, _ := os.ReadFile(filepath.Join(e.dir, "log"))
		return strings.Contains(string(logged), "failed to find any PEM data")
	})
	assert.EqualValues(t, 2, e.serial("example.com"))
	assert.NotEmpty(t, stream())
}

func TestLinkedEdgeThatStillNamesTheFilesKeepsTheOldCertificateForSomeClients(t *testing.T) {
	optin.Linked.Require(t)
	e := startEdgeProgram(t, "secret", renewal(t)...)
	old := e.serial("")
	e.renew(2)
	e.reload(func() bool { return e.serial("example.com") == 2 })
	assert.Equal(t, old, e.serial(""))
}
