package sitehttp_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestVerification(t *testing.T) {
	public, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{"web.test"}, URIs: []*url.URL{{Scheme: "spiffe", Host: "web"}}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	require.NoError(t, err)
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))

	server := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.RemoteAddr) }))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()

	insecure := &tls.Config{InsecureSkipVerify: true}
	h := sitehttp.New(nil, &sitehttp.Options{TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return insecure, nil }})
	type check = ingress.Verification
	get := func(sni string, v check) *httptest.ResponseRecorder {
		b := ingress.Backend{Upstream: server.Listener.Addr().String(), Scheme: "https", SNI: sni, Verify: &v, Weight: 1}
		s, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{b}}}, nil)
		h.Swap(s)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		return w
	}
	for i, c := range []struct {
		sni  string
		v    check
		want int
	}{
		{"web.test", check{CA: ca}, 200},
		{"other.test", check{CA: ca, Hosts: []string{"a.test", "web.test"}}, 200},
		{"other.test", check{CA: ca, URIs: []string{"spiffe://web"}}, 200},
		{"other.test", check{CA: ca}, 502},
		{"web.test", check{CA: ca, URIs: []string{"spiffe://other"}}, 502},
		{"web.test", check{}, 502},
		{"web.test", check{Hosts: []string{"web.test"}}, 502},
		{"web.test", check{CA: "text"}, 500},
	} {
		assert.Equal(t, c.want, get(c.sni, c.v).Code, "case %d", i)
	}
	assert.Equal(t, get("web.test", check{CA: ca}).Body, get("web.test", check{CA: ca}).Body, "the connection outlives a Swap")

	allocations := func(backends int) float64 {
		var e ingress.Entry
		for i := range backends {
			v := check{CA: strings.Repeat(ca, 100), Hosts: []string{"web" + strconv.Itoa(i)}}
			e.Backends = append(e.Backends, ingress.Backend{Upstream: "web:443", Scheme: "https", Verify: &v, Weight: 1})
		}
		s, problems := site.New([]ingress.Entry{e}, nil)
		require.Empty(t, problems)
		return testing.AllocsPerRun(1, func() { sitehttp.New(s, nil) })
	}
	assert.Less(t, allocations(20), 2*allocations(1), "backends share a CA")

	h = sitehttp.New(nil, &sitehttp.Options{Transport: &http.Transport{TLSClientConfig: insecure}})
	assert.Equal(t, 500, get("web.test", check{CA: ca}).Code)
}
