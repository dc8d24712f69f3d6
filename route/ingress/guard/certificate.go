package guard

// This file verifies client certificates. It does so for each request, because a
// connection outlives a change of the authorities and can ask for any host.

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// recheck is how long a verified chain is accepted before it is verified again.
const recheck = 10 * time.Second

var (
	errOtherName     = refusal("the route needs a client certificate, and the connection was made for another name")
	errNoCertificate = refusal("the route needs a valid client certificate")
	errSubject       = refusal("the route does not admit the subject of this certificate")
	errNameType      = refusal("the subject or the issuer of the client certificate has a value that is no string")
	errChain         = errors.New("the chain is too long, is revoked, or lacks a current revocation list")
)

// A certificate checks requests against one policy for client certificates.
type certificate struct {
	*policy.ClientCertificate
	id          digest // of the authorities and Depth; part of each key in checked
	authorities []*authority
	lists       []*x509.RevocationList // the revocation lists of all the authorities
	subject     *regexp.Regexp
	checked     *cache[struct{}] // the chains that were recently found valid
}

// An authority is the certificates and revocation lists in a Secret.
type authority struct {
	id    digest
	roots *x509.CertPool
	lists []*x509.RevocationList
}

func (g *Guard) certificate(spec *policy.ClientCertificate, cluster *ingress.Cluster) (middleware, error) {
	if !g.opts.ClientCertificates || !spec.Headers {
		// Of the dialects, only ingress-nginx sets Headers. Other controllers describe the
		// certificate in headers that this package does not remove, so a client could forge them.
		return nil, nil
	}
	c := &certificate{ClientCertificate: spec, subject: regexp.MustCompile(spec.Subject), checked: g.chains}
	for _, name := range spec.CA {
		a, err := readSecret(g, name, cluster, "authority", readAuthority)
		if err != nil {
			return nil, err
		}
		c.authorities, c.lists = append(c.authorities, a), append(c.lists, a.lists...)
		c.id = sha256.Sum256(fmt.Appendf(nil, "%x %d %x", c.id, c.Depth, a.id))
	}
	return func(route *site.Route, next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch status, err := c.check(r, route.Entry.Pattern.Host); {
			case status == 0:
				next.ServeHTTP(w, r)
			case status == http.StatusBadRequest && c.ErrorPage != "":
				w.Header().Set("Location", c.ErrorPage)
				w.WriteHeader(http.StatusFound)
			default:
				sitehttp.Error(w, r, status, err)
			}
		})
	}, nil
}

func readAuthority(data map[string][]byte) (authority, error) {
	certificates, lists := data["ca.crt"], data["ca.crl"]
	a := authority{id: sha256.Sum256(fmt.Appendf(nil, "%x %x", certificates, lists)), roots: x509.NewCertPool()}
	if !a.roots.AppendCertsFromPEM(certificates) {
		return a, errors.New("it does not exist or has no valid ca.crt: put the authority's certificate there, as PEM")
	}
	for len(bytes.TrimSpace(lists)) > 0 {
		block, rest := pem.Decode(lists)
		list, err := x509.ParseRevocationList(cmp.Or(block, new(pem.Block)).Bytes)
		if err != nil {
			return a, errors.New("its ca.crl is malformed: write revocation lists of version 2, as PEM")
		}
		a.lists, lists = append(a.lists, list), rest
	}
	return a, nil
}

// check returns the status with which to refuse r. If it admits r, it returns 0 and sets the
// Ssl-Client-* headers of r, which describe the client's certificate to the upstream.
func (c *certificate) check(r *http.Request, routeHost string) (status int, err error) {
	var chain []*x509.Certificate
	if r.TLS != nil {
		name, _ := hostname.Split(r.Host)
		if sni := r.TLS.ServerName; !strings.EqualFold(sni, strings.TrimSuffix(name, ".")) && (sni != "" || routeHost != "") {
			return http.StatusMisdirectedRequest, errOtherName
		}
		chain = r.TLS.PeerCertificates
	}
	result, subject, issuer := "NONE", "", ""
	if len(chain) > 0 {
		subject, issuer, err = namesOf(chain[0])
		if err != nil {
			return http.StatusBadRequest, err
		}
		result, err = "SUCCESS", c.verify(chain)
	} else if !c.Optional {
		err = errNoCertificate
	}
	if isUnknownAuthority(err) && c.AnyCA {
		result = "FAILED:unable to verify the first certificate"
	} else if err != nil {
		return http.StatusBadRequest, err
	}
	if !c.subject.MatchString(subject) {
		return http.StatusForbidden, errSubject
	}
	withhold(r, c.HeaderNames())
	r.Header.Set("Ssl-Client-Verify", result)
	if len(chain) == 0 {
		return 0, nil
	}
	r.Header.Set("Ssl-Client-Subject-Dn", subject)
	r.Header.Set("Ssl-Client-Issuer-Dn", issuer)
	if c.PassOn {
		text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: chain[0].Raw})
		r.Header.Set("Ssl-Client-Cert", strings.ReplaceAll(url.QueryEscape(string(text)), "+", "%20"))
	}
	return 0, nil
}

// verify returns an error unless one of the authorities accepts chain, which must not be empty.
func (c *certificate) verify(chain []*x509.Certificate) error {
	hash := sha256.New()
	hash.Write(c.id[:])
	for _, link := range chain {
		hash.Write(link.Raw)
	}
	key := digest(hash.Sum(nil))
	if _, ok := c.checked.get(key); ok {
		return nil
	}
	opts := x509.VerifyOptions{Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	for _, link := range chain[1:] {
		opts.Intermediates.AddCert(link)
	}
	var err error = x509.UnknownAuthorityError{Cert: chain[0]}
	for _, a := range c.authorities {
		opts.Roots = a.roots
		paths, found := chain[0].Verify(opts)
		if found == nil && !slices.ContainsFunc(paths, c.accepts) {
			found = errChain
		}
		// A failure such as expiry says more than "unknown authority", so the failure of a
		// later authority does not replace it.
		if found == nil || isUnknownAuthority(err) {
			err = found
		}
		if err == nil {
			break
		}
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errNoCertificate, err)
	}
	c.checked.put(key, struct{}{}, min(recheck, time.Until(chain[0].NotAfter)))
	return nil
}

func isUnknownAuthority(err error) bool {
	_, ok := errors.AsType[x509.UnknownAuthorityError](err)
	return ok
}

// accepts reports whether a verified path, which leads from the client's certificate to a trusted
// one, is within Depth. If there are revocation lists, each issuer in the path must also have
// signed a current list, and no certificate of the path may be revoked.
func (c *certificate) accepts(path []*x509.Certificate) bool {
	for i := 0; i < len(path) && c.lists != nil; i++ {
		// covered says that a current list of the issuer was found. The last certificate is
		// trusted and needs none. It is still looked up in the lists, because it may be an
		// intermediate that its own issuer has revoked.
		covered := i == len(path)-1
		isThisCertificate := func(e x509.RevocationListEntry) bool {
			return e.SerialNumber.Cmp(path[i].SerialNumber) == 0
		}
		for _, list := range c.lists {
			if !bytes.Equal(list.RawIssuer, path[i].RawIssuer) {
				continue
			}
			if slices.ContainsFunc(list.RevokedCertificateEntries, isThisCertificate) {
				return false
			}
			if !covered {
				isCurrent := list.NextUpdate.IsZero() || time.Now().Before(list.NextUpdate)
				covered = isCurrent && list.CheckSignatureFrom(path[i+1]) == nil
			}
		}
		if !covered {
			return false
		}
	}
	return c.Depth == 0 || len(path)-2 <= c.Depth
}

// attributeNames are OpenSSL's names for the usual parts of a distinguished name.
var attributeNames = map[string]string{
	"2.5.4.3": "CN", "2.5.4.4": "SN", "2.5.4.5": "serialNumber", "2.5.4.6": "C", "2.5.4.7": "L", "2.5.4.8": "ST", "2.5.4.9": "street",
	"2.5.4.10": "O", "2.5.4.11": "OU", "2.5.4.12": "title", "2.5.4.17": "postalCode", "2.5.4.42": "GN", "2.5.4.97": "organizationIdentifier",
	"1.2.840.113549.1.9.1": "emailAddress", "0.9.2342.19200300.100.1.1": "UID", "0.9.2342.19200300.100.1.25": "DC",
}

func namesOf(c *x509.Certificate) (subject, issuer string, err error) {
	subject, err = distinguishedName(c.RawSubject)
	if err != nil {
		return "", "", err
	}
	issuer, err = distinguishedName(c.RawIssuer)
	return subject, issuer, err
}

// distinguishedName formats a name as nginx does, by RFC 2253 and in printable ASCII.
// pkix.Name.String would reorder its parts and keep control characters.
//
// Package x509 accepts a value of any ASN.1 type. One that is no string is refused, because it has no
// text of its own, so that the upstream could take two clients for one.
func distinguishedName(der []byte) (string, error) {
	var name pkix.RDNSequence
	if _, err := asn1.Unmarshal(der, &name); err != nil {
		return "", errNameType
	}
	var out []byte
	for _, set := range slices.Backward(name) {
		separator := ","
		for _, part := range slices.Backward(set) {
			value, isString := part.Value.(string)
			if !isString {
				return "", errNameType
			}
			oid := part.Type.String()
			out = append(out, separator+cmp.Or(attributeNames[oid], oid)+"="...)
			separator = "+"
			for i, b := range []byte(value) {
				isSpecial := strings.IndexByte(`,+"\<>;`, b) >= 0
				isLeadingHash := i == 0 && b == '#'
				isOuterSpace := b == ' ' && (i == 0 || i == len(value)-1)
				switch {
				case b < ' ' || b > '~':
					out = fmt.Appendf(out, `\%02X`, b)
				case isSpecial, isLeadingHash, isOuterSpace:
					out = append(out, '\\', b)
				default:
					out = append(out, b)
				}
			}
		}
	}
	return strings.TrimPrefix(string(out), ","), nil
}
