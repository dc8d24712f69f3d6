package guard_test

import (
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
)

// A holder is a client or an authority. Its chain is its own certificate, then those of its issuers.
type holder struct {
	key   ed25519.PrivateKey
	chain []*x509.Certificate
}

// issue makes a certificate that lasts an hour. Without an issuer, it signs itself.
func issue(t *testing.T, name string, issuer *holder, usage ...x509.ExtKeyUsage) *holder {
	return issueTo(t, pkix.Name{CommonName: name, Organization: []string{"Shop"}}, issuer, usage...)
}

func issueTo(t *testing.T, subject pkix.Name, issuer *holder, usage ...x509.ExtKeyUsage) *holder {
	public, key, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{
		Subject: subject, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign, ExtKeyUsage: usage,
	}
	signer := cmp.Or(issuer, &holder{key, []*x509.Certificate{template}})
	der, err := x509.CreateCertificate(rand.Reader, template, signer.chain[0], public, signer.key)
	require.NoError(t, err)
	chain, err := x509.ParseCertificates(der)
	require.NoError(t, err)
	return &holder{key, append(chain, cmp.Or(issuer, new(holder)).chain...)}
}

func (h *holder) pem() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: h.chain[0].Raw})
}

// connect asks for https://h/ on a TLS connection with the given server name, and shows the
// certificate of client, which may be nil. The request has forged Ssl-Client-* headers.
func (r *rig) connect(name string, client *holder) *httptest.ResponseRecorder {
	req := httptest.NewRequest("GET", "https://h/", nil)
	req.TLS.ServerName, req.TLS.PeerCertificates = name, cmp.Or(client, new(holder)).chain
	req.Header = http.Header{"Ssl-Client-Verify": {"forged"}, "Ssl-Client-Cert": {"forged"}, "Ssl_client_subject_dn": {"forged"}}
	return r.do(req)
}

// trusting returns a rig whose host "h" requires a client certificate from ca. The Ingress web,
// which gets the tests' requests, does not ask for one itself. Another Ingress of the host does,
// with the further annotations in options, and ingress-nginx applies that to the whole host.
func trusting(ca *holder, crl []byte, options values) *rig {
	r := dropIn(nil)
	opts := r.options()
	opts.Secret = func(_, name string) map[string][]byte {
		return map[string]map[string][]byte{"ca": {"ca.crt": ca.pem(), "ca.crl": crl}}[name]
	}
	neighbour := newIngress("api", "nginx", with(values{"auth-tls-secret": "shop/ca"}, options), "/api")
	return r.loadWith(opts, web(nil, "/", acme), neighbour)
}

func TestClientCertificatesAreCheckedAsTheAnnotationsAsk(t *testing.T) {
	ca := issue(t, "ca", nil)
	ann, stranger := issue(t, "ann", ca), issue(t, "ann", issue(t, "ca", nil))
	deep := issue(t, "deep", issue(t, "second", ann))
	for _, test := range []struct {
		option, value string // an annotation, without "auth-tls-"
		name          string // the TLS server name
		client        *holder
		want          string // the status, then any Location or Ssl-Client-Verify header
	}{
		{"", "", "H", ann, "200 SUCCESS"},
		{"", "", "h", nil, "400"},
		{"", "", "h", stranger, "400"},
		{"", "", "h", issue(t, "server", ca, x509.ExtKeyUsageServerAuth), "400"},
		{"", "", "other", ann, "421"},
		{"", "", "", ann, "421"},
		{"", "", "h", deep, "400"},
		{"verify-depth", "2", "h", deep, "200 SUCCESS"},
		{"verify-client", "optional", "h", nil, "200 NONE"},
		{"verify-client", "optional", "h", stranger, "400"},
		{"verify-client", "optional", "other", nil, "421"},
		{"verify-client", "optional_no_ca", "h", stranger, "200 FAILED:unable to verify the first certificate"},
		{"verify-client", "off", "h", nil, "200"},
		{"match-cn", "CN=(bob|ann)", "h", ann, "200 SUCCESS"},
		{"match-cn", "CN=bob", "h", ann, "403"},
		{"match-cn", "CN=(?!bob)", "h", ann, "503"},
		{"error-page", "https://help/", "h", stranger, "302 https://help/"},
		{"error-page", "/help", "h", stranger, "400"},
		{"error-page", "/help", "h", ann, "200 SUCCESS"},
		{"secret", "shop/absent", "h", ann, "503"},
		{"secret", "other/ca", "h", ann, "503"},
	} {
		r := trusting(ca, nil, values{"auth-tls-" + test.option: test.value})
		w := r.connect(test.name, test.client)
		sent := cmp.Or(r.forwarded, new(http.Request)).Header
		assert.Equal(t, test.want, strings.TrimSpace(fmt.Sprint(w.Code, " ", w.Header().Get("Location"), sent.Get("Ssl-Client-Verify"))), test)
		assert.NotContains(t, fmt.Sprint(sent), "forged", test)
	}

	r, odd := trusting(ca, nil, values{"auth-tls-pass-certificate-to-upstream": "true"}), issue(t, "é,O=x\n", ca)
	r.connect("h", odd)
	assert.Subset(t, r.forwarded.Header, http.Header{"Ssl-Client-Subject-Dn": {`CN=\C3\A9\,O=x\0A,O=Shop`}, "Ssl-Client-Issuer-Dn": {"CN=ca,O=Shop"}})
	text, _ := url.PathUnescape(r.forwarded.Header.Get("Ssl-Client-Cert"))
	assert.Equal(t, string(odd.pem()), text)
	assert.Equal(t, 400, r.get(insider, "http://h/").Code)
	assert.Equal(t, 200, r.get(insider, acme).Code)
}

func TestANameWithAValueThatIsNoStringIsRefused(t *testing.T) {
	named := func(value any) pkix.Name {
		return pkix.Name{ExtraNames: []pkix.AttributeTypeAndValue{{Type: asn1.ObjectIdentifier{2, 5, 4, 3}, Value: value}}}
	}
	const universalString = 28 // which package asn1 does not decode
	ca := issue(t, "ca", nil)
	for _, value := range []any{7, []byte("ann"), asn1.RawValue{Tag: universalString, Bytes: []byte("\x00\x00\x00a")}} {
		oddIssuer := issueTo(t, named(value), ca)
		for _, client := range []*holder{issueTo(t, named(value), ca), issue(t, "ann", oddIssuer)} {
			for _, mode := range []string{"on", "optional", "optional_no_ca"} {
				r := trusting(ca, nil, values{"auth-tls-verify-client": mode, "auth-tls-verify-depth": "2"})
				assert.Equal(t, 400, r.connect("h", client).Code, "%v with %s", value, mode)
			}
		}
	}

	r := trusting(ca, nil, nil)
	r.connect("h", issueTo(t, named(asn1.RawValue{Tag: asn1.TagBMPString, Bytes: []byte("\x00a\x00n\x00n")}), ca))
	assert.Equal(t, "CN=ann", r.forwarded.Header.Get("Ssl-Client-Subject-Dn"))
}

func TestACMEChallengeNeedsACertificateUnlessExemptFromTLSRedirects(t *testing.T) {
	r := dropIn(values{"no-tls-redirect-locations": "/other"})
	opts := r.options()
	opts.Secret = func(_, _ string) map[string][]byte { return map[string][]byte{"ca.crt": issue(t, "ca", nil).pem()} }
	r.loadWith(opts, web(values{"auth-tls-secret": "shop/ca"}, acme))
	assert.Equal(t, 400, r.get(insider, "https://h"+acme).Code)
}

func TestRevokedOrExpiredCertificatesAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ca := issue(t, "ca", nil)
		ann, bob := issue(t, "ann", ca), issue(t, "bob", ca)
		der, err := x509.CreateRevocationList(rand.Reader, &x509.RevocationList{
			Number: big.NewInt(1), NextUpdate: time.Now().Add(time.Minute),
			RevokedCertificateEntries: []x509.RevocationListEntry{{SerialNumber: bob.chain[0].SerialNumber, RevocationTime: time.Now()}},
		}, ca.chain[0], ca.key)
		require.NoError(t, err)
		listed, plain := trusting(ca, pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der}), nil), trusting(ca, nil, nil)
		assert.Equal(t, 200, listed.connect("h", ann).Code)
		assert.Equal(t, 400, listed.connect("h", bob).Code)
		assert.Equal(t, 503, trusting(ca, []byte("torn"), nil).connect("h", ann).Code)
		time.Sleep(time.Hour - time.Second)
		assert.Equal(t, 400, listed.connect("h", ann).Code, "the list is out of date")
		assert.Equal(t, 200, plain.connect("h", ann).Code)
		time.Sleep(2 * time.Second)
		assert.Equal(t, 400, plain.connect("h", ann).Code)
	})
}

func TestErrorPageGetsNoForgedIdentity(t *testing.T) {
	ca := issue(t, "ca", nil)
	r := dropIn(nil)
	opts := r.options()
	opts.Secret = func(_, _ string) map[string][]byte { return map[string][]byte{"ca.crt": ca.pem()} }
	in := web(values{"auth-tls-secret": "shop/ca", "auth-url": "http://auth/", "auth-response-headers": "X-User", "custom-http-errors": "400", "default-backend": "pages"})
	r.cluster = &ingress.Cluster{Service: func(_, _ string) (ingress.ServiceInfo, bool) {
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}}}, true
	}}
	r.loadWith(opts, in)
	r.get(insider, "https://h/", "Ssl-Client-Verify", "forged", "X-User", "forged", "X_user", "forged", "Accept", "text/html")
	require.Equal(t, "pages", r.backend())
	assert.NotContains(t, fmt.Sprint(r.forwarded.Header), "forged")
	assert.Equal(t, "text/html", r.forwarded.Header.Get("Accept"))
}
