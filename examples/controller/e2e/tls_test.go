package e2e

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

// certificate puts a new self-signed certificate into a Secret.
func (ns *namespace) certificate(secret, commonName string, hosts ...string) (remove func()) {
	ns.t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(ns.t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: commonName}, DNSNames: hosts, NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(ns.t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(ns.t, err)
	return ns.secret(secret, corev1.SecretTypeTLS, values{
		"tls.crt": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})),
		"tls.key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
	})
}

func TestTLS(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.certificate("default", "default")
	ns.certificate("wildcard", "wildcard", "*.shop.test")
	ns.certificate("exact", "first", "www.shop.test")
	ns.ingress("any", spec{host: "*.shop.test", secret: "wildcard"})
	ns.ingress("exact", spec{host: "www.shop.test", secret: "exact"})
	ns.ingress("later", spec{host: "www.shop.test", path: "/later", secret: "wildcard"})
	r := start(t, "-default-certificate", ns.name+"/default")
	r.awaitCertificate("first", "https://www.shop.test/")
	r.awaitCertificate("wildcard", "https://img.shop.test/")
	r.awaitCertificate("default", "https://other.test/")
	r.expect("308 https://www.shop.test/x", "http://www.shop.test/x")
	assert.Equal(t, "https", r.expect("200 web /x", "https://www.shop.test/x").echo.Header.Get("X-Forwarded-Proto"))

	remove := ns.certificate("exact", "renewed", "www.shop.test")
	r.awaitCertificate("renewed", "https://www.shop.test/")
	remove()
	r.awaitCertificate("wildcard", "https://www.shop.test/")
}

// cert-manager adds an Ingress for its challenge, which must be open over http
// although the host is guarded and redirects to https. Then it creates the Secret.
func TestCertManagerSolver(t *testing.T) {
	const challenge = "/.well-known/acme-challenge/Zx_9-token"
	ns := newNamespace(t, "web", "solver")
	configure(t, values{"force-ssl-redirect": "true", "whitelist-source-range": office, "global-auth-url": "http://" + newAuthService(t).Addr()})
	ns.ingress("shop", spec{path: "/(.*)", secret: "shop", annotations: values{"rewrite-target": "/app/$1"}})
	r := start(t)
	r.expect("308 https://shop.test"+challenge, "http://shop.test"+challenge)

	remove := ns.ingress("cm-acme-http-solver", spec{host: "shop.test", path: challenge, service: "solver", annotations: values{"whitelist-source-range": "0.0.0.0/0,::/0"}})
	r.await("200 solver "+challenge, "http://shop.test"+challenge)
	ns.certificate("shop", "issued", "shop.test")
	r.awaitCertificate("issued", "https://shop.test/")
	r.expect("403", "https://shop.test/")
	r.expect("200 solver "+challenge, "http://shop.test"+challenge)
	remove()
	r.await("403", "https://shop.test"+challenge)
}
