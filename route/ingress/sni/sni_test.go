package sni_test

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress/sni"
)

func certificate(name string) *tls.Certificate {
	return &tls.Certificate{Leaf: &x509.Certificate{Subject: pkix.Name{CommonName: name}}}
}

func ExampleStore() {
	var store sni.Store
	store.Add("shop.example.com", certificate("shop"))
	store.Add("*.example.com", certificate("wildcard"))
	store.Add("", certificate("default"))
	config := &tls.Config{GetCertificate: store.GetCertificate}

	for _, name := range []string{"shop.example.com", "blog.example.com", "example.org"} {
		cert, _ := config.GetCertificate(&tls.ClientHelloInfo{ServerName: name})
		fmt.Println(name, cert.Leaf.Subject)
	}
	// Output:
	// shop.example.com CN=shop
	// blog.example.com CN=wildcard
	// example.org CN=default
}

func TestLookup(t *testing.T) {
	var store sni.Store
	for _, host := range []string{"", "*.example.com", "A.example.com.", "*.bücher.example"} {
		assert.True(t, store.Add(host, certificate(host)))
	}
	for name, want := range map[string]string{
		"a.example.com":           "A.example.com.",
		"a.EXAMPLE.com.":          "A.example.com.",
		"b.example.com":           "*.example.com",
		"x.xn--bcher-kva.example": "*.bücher.example",
		"b.a.example.com":         "",
		"example.com":             "",
		".example.com":            "",
		"":                        "",
	} {
		assert.Equal(t, want, store.Lookup(name).Leaf.Subject.CommonName, name)
	}
}

func TestFirstClaimWins(t *testing.T) {
	var store sni.Store
	first := certificate("first")
	assert.False(t, store.Add("h", nil))
	assert.True(t, store.Add("h", first))
	assert.False(t, store.Add("H", certificate("second")))
	assert.True(t, store.Add("h", first))
	assert.Same(t, first, store.Lookup("h"))
}

func TestEmpty(t *testing.T) {
	assert.Nil(t, new(sni.Store).Lookup("h"))
	assert.Nil(t, (*sni.Store)(nil).Lookup("h"))
}

func TestCovers(t *testing.T) {
	cert := &tls.Certificate{Leaf: &x509.Certificate{Subject: pkix.Name{CommonName: "shop.example"}}}
	assert.True(t, sni.Covers(cert, "shop.example"))
	cert.Leaf.DNSNames = []string{"*.shop.example"}
	for host, want := range map[string]bool{"A.shop.example": true, "*.shop.example": true, "a.b.shop.example": false, "shop.example": false, "": false} {
		assert.Equal(t, want, sni.Covers(cert, host), host)
		assert.False(t, sni.Covers(nil, host) || sni.Covers(new(tls.Certificate), host))
	}
}
