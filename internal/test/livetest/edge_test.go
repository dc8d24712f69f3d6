//go:build unix

package livetest

// The program of docs/nginx.md, beside the nginx that it replaces. Their limits of one or ten minutes are shortened to a second.

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"go/format"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/optin"
)

const edgeLimit = time.Second

const book = "a page that the backend compresses"

// An edge is the page's program or its nginx.
type edge struct {
	*server
	dir       string
	transport *http.Transport
}

// edgeBackend serves the paths that the tests ask for. Any other gets its name and what it has received.
func edgeBackend(t *testing.T, name string) (addr string) {
	return backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/frozen":
			io.Copy(io.Discard, r.Body) // only then does the server notice that its client has left
			<-r.Context().Done()
		case "/poll":
			time.Sleep(edgeLimit / 4)
			fmt.Fprint(w, "news")
		case "/events":
			pause, _ := time.ParseDuration(r.URL.RawQuery)
			w.Header().Set("Content-Type", "text/event-stream")
			for i := 0; r.Context().Err() == nil; i++ {
				fmt.Fprintln(w, "data:", i)
				http.NewResponseController(w).Flush()
				time.Sleep(pause)
			}
		case "/upload":
			n, _ := io.Copy(io.Discard, r.Body)
			fmt.Fprint(w, n)
		case "/book":
			if r.Header.Get("Accept-Encoding") != "gzip" {
				fmt.Fprint(w, book)
				return
			}
			w.Header().Set("Content-Encoding", "gzip")
			compressed := gzip.NewWriter(w)
			fmt.Fprint(compressed, book)
			compressed.Close()
		case "/login":
			w.Header().Set("Set-Cookie", "id=7; Path=/")
			http.Redirect(w, r, "/home", http.StatusFound)
		default:
			fmt.Fprint(w, name, " ", r.Host, r.RequestURI, r.Header.Get("X_User"))
		}
	})
}

// An edit replaces a text wherever the page has it.
type edit struct{ old, new string }

// newEdge returns an edge that has its files but no server yet, and the edited page with its addresses.
func newEdge(t *testing.T, edits []edit) (e *edge, page string) {
	e = &edge{server: &server{t: t, addr: live.ReserveAddr(t)}, dir: t.TempDir()}
	issuer := httptest.NewTLSServer(nil)
	issuer.Close()
	key, err := x509.MarshalPKCS8PrivateKey(issuer.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	e.write("key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	e.write("cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.Certificate().Raw})))
	roots := x509.NewCertPool()
	roots.AddCert(issuer.Certificate())
	e.transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: "example.com"}, DisableKeepAlives: true}

	text, err := os.ReadFile("../../../docs/nginx.md")
	require.NoError(t, err)
	page = string(text)
	for _, change := range edits {
		require.Contains(t, page, change.old)
		page = strings.ReplaceAll(page, change.old, change.new)
	}
	a, b := edgeBackend(t, "a"), edgeBackend(t, "b")
	addresses := strings.NewReplacer("localhost:8443", e.addr, "127.0.0.1:9001", a, "127.0.0.1:9002", b, "127.0.0.1:9003", edgeBackend(t, "admin"))
	page = addresses.Replace(page)
	servers := regexp.MustCompile(`echo (\S+) (\S+) > servers.txt`).FindStringSubmatch(page)
	require.NotNil(t, servers)
	e.write("servers.txt", servers[1]+"\r\n"+servers[2]+"\r\n")
	return e, page
}

func (e *edge) write(name, text string) {
	require.NoError(e.t, os.WriteFile(filepath.Join(e.dir, name), []byte(text), 0o600))
}

func startEdgeProgram(t *testing.T, password string, edits ...edit) *edge {
	t.Setenv("ADMIN_PASSWORD", password)
	e, page := newEdge(t, edits)
	source := firstBlock(t, page, "go")
	formatted, err := format.Source([]byte(source))
	require.NoError(t, err)
	if len(edits) == 0 {
		require.Equal(t, string(formatted), source)
	}
	e.write("main.go", strings.NewReplacer("time.Minute", "time.Second", "30*time.Second", "2*time.Second").Replace(source)+`
func init() {
	transport.MaxSenderPause, transport.MaxReceiverPause = time.Second, time.Second
	file, _ := os.Create("log")
	log.SetOutput(file)
}`)
	e.server = startMain(t, e.addr, e.dir)
	return e
}

func startEdgeNginx(t *testing.T, edits ...edit) *edge {
	e, page := newEdge(t, edits)
	e.write("users", "admin:{PLAIN}secret\n")
	files := strings.NewReplacer(" cert.pem;", " "+e.dir+"/cert.pem;", " key.pem;", " "+e.dir+"/key.pem;", " users;", " "+e.dir+"/users;")
	e.server = startNginx(t, e.addr, "proxy_read_timeout 1s; client_body_timeout 1s;\n"+files.Replace(firstBlock(t, page, "nginx")))
	return e
}

func (e *edge) request(method, target string, body io.Reader) *http.Request {
	r, err := http.NewRequestWithContext(e.t.Context(), method, "https://"+e.addr+target, body)
	require.NoError(e.t, err)
	r.Host = "shop.example"
	return r
}

func (e *edge) send(r *http.Request) *http.Response {
	res, err := e.transport.RoundTrip(r)
	require.NoError(e.t, err)
	e.t.Cleanup(func() { res.Body.Close() })
	return res
}

// outcome returns the page of a 200, and otherwise the status.
func (e *edge) outcome(r *http.Request) string {
	res := e.send(r)
	if res.StatusCode != http.StatusOK {
		return fmt.Sprint(res.StatusCode)
	}
	page, err := io.ReadAll(res.Body)
	require.NoError(e.t, err)
	return string(page)
}

func (e *edge) page(target string) string { return e.outcome(e.request("GET", target, nil)) }

func (e *edge) pageAs(user, password string) string {
	r := e.request("GET", "/admin/users", nil)
	r.SetBasicAuth(user, password)
	return e.outcome(r)
}

// beginUpload sends only the header of an upload.
func (e *edge) beginUpload(length int) net.Conn {
	conn := tls.Client(e.begin(""), e.transport.TLSClientConfig)
	_, err := io.WriteString(conn, strings.Replace(headOfPost(length), "/", "/shop/upload", 1))
	require.NoError(e.t, err)
	return conn
}

// events returns a function that waits for the next event of a stream, and returns "" at its end.
func (e *edge) events(pause time.Duration) (next func() string) {
	stream := bufio.NewScanner(e.send(e.request("GET", fmt.Sprint("/shop/events?", pause), nil)).Body)
	return func() string {
		stream.Scan()
		return stream.Text()
	}
}

// beside runs a test on nginx and on the program, after any edits.
func beside(t *testing.T, test func(t *testing.T, e *edge, isNginx bool), edits ...edit) {
	live.Find(t, "nginx", "nginx-light")
	t.Run("nginx", func(t *testing.T) { test(t, startEdgeNginx(t, edits...), true) })
	t.Run("program", func(t *testing.T) { test(t, startEdgeProgram(t, "secret", edits...), false) })
}

func TestLiveEdgeServesBothApplications(t *testing.T) {
	beside(t, func(t *testing.T, e *edge, isNginx bool) {
		assert.ElementsMatch(t, []string{"a shop.example/cart?n=1", "b shop.example/cart?n=1"}, []string{e.page("/shop/cart?n=1"), e.page("/shop/cart?n=1")})
		assert.Equal(t, "404", e.page("/other"))
		assert.Equal(t, "admin shop.example/users", e.pageAs("admin", "secret"))
		assert.Equal(t, []string{"401", "401", "401"}, []string{e.page("/admin/"), e.pageAs("admin", "wrong"), e.pageAs("ann", "secret")})

		r := e.request("GET", "/shop/", nil)
		r.Header.Set("X_User", "forged")
		assert.NotContains(t, e.outcome(r), "forged")

		assert.Equal(t, "10485760", e.outcome(e.request("POST", "/shop/upload", strings.NewReader(strings.Repeat("a", 10<<20)))))
		assert.Equal(t, 413, statusOn(e.beginUpload(10<<20+1)))
		conn := tls.Client(e.begin(""), e.transport.TLSClientConfig)
		go fmt.Fprintf(conn, "POST /shop/upload HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n", 10<<20+1, make([]byte, 10<<20+1))
		assert.Equal(t, 413, statusOn(conn))

		// The differences that the page lists.
		header, prefix := e.send(e.request("GET", "/shop/login", nil)).Header, map[bool]string{false: "/shop"}[isNginx]
		assert.Equal(t, prefix+"/home", header.Get("Location"))
		assert.Equal(t, "id=7; Path="+cmp.Or(prefix, "/"), header.Get("Set-Cookie"))
		r = e.request("POST", "/admin/", nil)
		r.SetBasicAuth("admin", "secret")
		r.Header.Set("Sec-Fetch-Site", "cross-site")
		assert.Equal(t, isNginx, e.outcome(r) != "403")
	})
}

func TestLiveEdgeGivesUpSilentPeers(t *testing.T) {
	beside(t, func(t *testing.T, e *edge, _ bool) {
		stalled := e.beginUpload(2)
		io.WriteString(stalled, "a")
		assert.Equal(t, "504", e.outcome(e.request("POST", "/shop/frozen", strings.NewReader("a"))))
		_, err := io.ReadAll(stalled)
		assert.NotErrorIs(t, err, os.ErrDeadlineExceeded)
	})
}

func TestLiveEdgeLetsSlowPeersGoOn(t *testing.T) {
	beside(t, func(t *testing.T, e *edge, isNginx bool) {
		const pieces = 15
		steady, quiet, upload := e.events(edgeLimit/10), e.events(edgeLimit*3/2), e.beginUpload(pieces)
		for i := range pieces {
			require.Equal(t, fmt.Sprint("data: ", i), steady()) // which paces the upload
			io.WriteString(upload, "a")
		}
		assert.Equal(t, 200, statusOn(upload))
		assert.Equal(t, "news", e.page("/shop/poll"))
		assert.Equal(t, "data: 0", quiet())
		assert.Equal(t, isNginx, quiet() == "", "whether a quiet stream has been cut")
	})
}

func TestLinkedEdgeGivesUpAnHTTP2Upload(t *testing.T) {
	optin.Linked.Require(t)
	e := startEdgeProgram(t, "secret")
	e.transport.ForceAttemptHTTP2 = true
	body, unused := io.Pipe()
	defer unused.Close()
	r := e.request("POST", "/shop/upload", body)
	r.ContentLength = 2
	res := e.send(r)
	assert.Equal(t, "HTTP/2.0", res.Proto)
	assert.Equal(t, http.StatusRequestTimeout, res.StatusCode)
}

func TestLinkedEdgeReloadsAndStops(t *testing.T) {
	optin.Linked.Require(t)
	e := startEdgeProgram(t, "")
	assert.Equal(t, "401", e.pageAs("admin", ""), "without a password, nobody may log in")
	stream := e.events(edgeLimit / 20)

	e.write("servers.txt", edgeBackend(t, "c"))
	require.NoError(t, e.process.Signal(syscall.SIGHUP))
	for deadline := time.Now().Add(patience); e.page("/shop/") != "c shop.example/"; {
		require.True(t, time.Now().Before(deadline), "the new server gets no request")
	}
	for _, faulty := range []string{"", "#127.0.0.1:1", "http://127.0.0.1:1", ":1"} {
		e.write("servers.txt", faulty)
		require.NoError(t, e.process.Signal(syscall.SIGHUP))
		time.Sleep(edgeLimit / 10)
		assert.Equal(t, "c shop.example/", e.page("/shop/"), faulty)
	}

	require.NoError(t, e.process.Signal(syscall.SIGTERM))
	require.Eventually(t, func() bool {
		conn, err := net.Dial("tcp", e.addr)
		return err != nil || conn.Close() != nil
	}, patience, 10*time.Millisecond)
	events := 0
	for stream() != "" { // until the time for stopping has run out
		events++
	}
	assert.Greater(t, events, 20, "most of which are sent after the signal")

	logged, err := os.ReadFile(filepath.Join(e.dir, "log"))
	require.NoError(t, err)
	assert.Contains(t, string(logged), "path=/admin/users status=401")
	assert.Contains(t, string(logged), "the reload has failed: servers.txt: write one or more servers")
}
