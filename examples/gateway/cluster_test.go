package main

import (
	"crypto/x509"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestOrdinaryCluster runs the program on an application with TLS, a rewrite and a
// snippet, beside cert-manager's solver and a path that only the office may see.
func TestOrdinaryCluster(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Powered-By", "PHP")
		echo("api")(w, r)
	}))
	defer api.Close()
	solver := httptest.NewServer(echo("solver"))
	defer solver.Close()

	cert, key, client := certificate(t)
	cmd := program("-manifest", "testdata/cluster.yaml", "-listen", "127.0.0.1:0", "-listen-tls", "127.0.0.1:0",
		"-cert", cert, "-key", key, "-upstream", "api="+address(api), "-upstream", "solver="+address(solver))
	stdout := pipe(t, cmd.StdoutPipe)
	require.NoError(t, cmd.Start())
	defer cmd.Wait()
	defer cmd.Process.Kill()
	plain := strings.TrimPrefix(stdout.next(t), "listening on ")
	secure := strings.TrimPrefix(stdout.next(t), "listening on ")

	for _, c := range []struct {
		url            string
		status         int
		location, body string
	}{
		{plain + "/.well-known/acme-challenge/token", 200, "", "solver\texample.com\t/.well-known/acme-challenge/token"},
		{plain + "/api/items?page=2", 308, "https://example.com/api/items?page=2", ""},
		{secure + "/api/items?page=2", 200, "", "api\texample.com\t/items?page=2"},
		{secure + "/admin", 500, "", ""}, // although -upstream says where its Service is
	} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, c.url, nil)
		require.NoError(t, err)
		req.Host = "example.com"
		res, err := client.RoundTrip(req)
		require.NoError(t, err)
		body, err := io.ReadAll(res.Body)
		res.Body.Close()
		require.NoError(t, err)
		assert.Equal(t, c.status, res.StatusCode, c.url)
		assert.Equal(t, c.location, res.Header.Get("Location"), c.url)
		assert.Contains(t, string(body), c.body, c.url)
		assert.Empty(t, res.Header.Get("X-Powered-By"), c.url)
	}
}

// certificate writes httptest's certificate to files, and returns a transport that
// trusts it.
func certificate(t *testing.T) (cert, key string, client http.RoundTripper) {
	server := httptest.NewTLSServer(nil)
	t.Cleanup(server.Close)
	der, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	cert, key = filepath.Join(t.TempDir(), "cert.pem"), filepath.Join(t.TempDir(), "key.pem")
	write(t, cert, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	write(t, key, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})))
	return cert, key, server.Client().Transport
}
