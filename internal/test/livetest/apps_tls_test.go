package livetest

// What docs/proxy-settings.md says about the name that TLS asks for, with the virtual hosts of Apache.

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// startSites starts an Apache with a default site and shop.example.com, which name themselves in a header.
// Each has its own file with the certificate of httptest.
func startSites(t *testing.T) (*url.URL, *x509.CertPool) {
	apache, addr := live.FindApp(t, "apache2", "apache2"), live.ReserveAddr(t)
	lender, roots := httptest.NewTLSServer(nil), x509.NewCertPool()
	lender.Close()
	roots.AddCert(lender.Certificate())
	key, err := x509.MarshalPKCS8PrivateKey(lender.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	pair := slices.Concat(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lender.Certificate().Raw}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))

	config := "LoadModule ssl_module /usr/lib/apache2/modules/mod_ssl.so\n"
	for _, site := range []string{"default", "shop"} {
		file := filepath.Join(t.TempDir(), "pair.pem")
		require.NoError(t, os.WriteFile(file, pair, 0o600))
		config += fmt.Sprintf(`<VirtualHost *>
ServerName %[1]s.example.com
SSLEngine on
SSLCertificateFile %[2]s
Header always set Site %[1]s
RewriteEngine on
RewriteRule ^ - [R=204]
</VirtualHost>
`, site, file)
	}
	startApacheAt(t, apache, addr, config)
	return &url.URL{Scheme: "https", Host: addr}, roots
}

func TestAppsApacheNeedsTheNameOfItsSiteInTLS(t *testing.T) {
	target, roots := startSites(t)
	ask := func(serverName string, rules ...rewrite.Rule) *httptest.ResponseRecorder {
		proxy, transport := rewritehttp.NewProxy(target), rewritehttp.NewProxyTransport()
		defer transport.CloseIdleConnections()
		transport.TLSClientConfig = &tls.Config{RootCAs: roots, ServerName: serverName}
		proxy.Transport = transport
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "http://shop.example.com/", nil)
		rewritehttp.Handler(rewrite.MustCompile(rules, nil), nil, proxy).ServeHTTP(w, r)
		return w
	}
	assert.Equal(t, http.StatusMisdirectedRequest, ask("").Code)
	for site, w := range map[string]*httptest.ResponseRecorder{
		"default": ask("", rewrite.Rule{Action: rewrite.SetHost(target.Host)}),
		"shop":    ask("shop.example.com"),
	} {
		assert.Equal(t, http.StatusNoContent, w.Code, site)
		assert.Equal(t, site, w.Header().Get("Site"))
	}
}
