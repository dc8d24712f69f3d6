package controller

// This file decides which TLS certificate each host of an Ingress or HTTPProxy gets, and reports the hosts that
// get a wrong one or none. Each item of spec.tls "offers" a Secret for some hosts, and the first offer for a host
// wins. The host "" has the default. So the order in which buildIngresses takes these steps matters:
//
//  1. loadCertificates parses the Secrets, and adds the offers to b.certificates. With -host-owners it adds them
//     to b.byNamespace, so that only the namespace that owns a host can give it a certificate.
//  2. The routes are compiled, which calls hasCertificate. Compiling finds out who owns each host (b.owner), which
//     hosts ingress-nginx's Ingresses have (b.hosts), and which of those have spec.tls (secured).
//  3. chooseCertificates gives each secured host the certificate that ingress-nginx would choose.
//  4. The check functions report problems. Only then is the self-signed default of -drop-in added, so that
//     they can tell a host without a certificate from one with a wrong certificate.
//  5. noteExpiries records the certificate that each host ends up with.

import (
	"cmp"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sni"
)

// loadCertificates gives each host the certificate of the oldest Ingress that lists it, or else of the oldest
// HTTPProxy. It skips the offers of ignored Ingresses. With -drop-in, which imitates ingress-nginx, it also skips
// those of the class nginx, and leaves their hosts to chooseCertificates.
func (c *controller) loadCertificates(b *ingressBuild, objects *dialects.Objects) {
	offers, skipped := objects.Certificates(), make(map[ingress.Source]bool)
	for _, in := range objects.Ingresses {
		if class, _ := b.cluster.Class(in); class == unservedClass || c.DropIn && class == "nginx" {
			skipped[in.Source()] = true
		}
	}
	var needed []*object
	for _, offer := range offers {
		needed = append(needed, b.get(key{secrets, offer.Of.Namespace, offer.Secret}))
	}
	c.store.contents.prefetch(needed)
	// Even a skipped offer is loaded, which reports its errors and puts its certificate in b.bySecret.
	for _, offer := range offers {
		if certificate := c.loadCertificate(b, keyOf(offer.Of), offer.Secret); !skipped[offer.Of] {
			b.addCertificate(offer.Of.Namespace, certificate, offer.Hosts...)
		}
	}
	// A flag names the default, and not an object, so its errors are reported on the Secret itself.
	b.certificates.Add("", c.loadCertificate(b, parseKey(secrets, c.Namespace, c.DefaultCertificate), c.DefaultCertificate))
}

// chooseCertificates applies ingress-nginx's rule to the hosts that have no certificate yet: the first Secret
// that is valid for the host wins. Then it checks the hosts that each Ingress lists in spec.tls.
func (b *ingressBuild) chooseCertificates(objects *dialects.Objects, secured []nginx.Host) {
	for _, h := range secured {
		b.certificates.Add(h.Name, b.firstValid(h))
		b.tlsHosts = append(b.tlsHosts, h.Name)
	}
	for _, in := range objects.Ingresses {
		b.checkCertificates(in)
	}
}

// noteExpiries records the certificate that each host with TLS really gets, which may be a
// wildcard, the default, or the last good one of a damaged Secret.
func (b *ingressBuild) noteExpiries(objects *dialects.Objects) {
	secretOf := make(map[*tls.Certificate]key, len(b.bySecret))
	for k, certificate := range b.bySecret {
		secretOf[certificate] = k
	}
	for _, in := range objects.Ingresses {
		for i := 0; i < len(in.Rules) && len(in.TLS) > 0; i++ {
			b.tlsHosts = append(b.tlsHosts, in.Rules[i].Host)
		}
	}
	for _, host := range append(b.tlsHosts, "") {
		if certificate := b.certificateFor(host); secretOf[certificate] != (key{}) {
			b.noteExpiry(host, secretOf[certificate], certificate)
		}
	}
}

// firstValid returns the first certificate in the Secrets of h that is valid for it, or nil.
func (b *ingressBuild) firstValid(h nginx.Host) *tls.Certificate {
	for _, name := range h.Secrets {
		if certificate := b.bySecret[parseKey(secrets, h.Source.Namespace, name)]; sni.Covers(certificate, h.Name) {
			return certificate
		}
	}
	return nil
}

// hasCertificate predicts, before chooseCertificates has run, whether h will get a certificate from a Secret.
func (b *ingressBuild) hasCertificate(h nginx.Host) bool {
	return cmp.Or(b.byNamespace[h.Source.Namespace].Lookup(h.Name), b.certificates.Lookup(h.Name), b.firstValid(h)) != nil
}

// certificateFor returns the certificate that is served for a name, or nil.
func (b *ingressBuild) certificateFor(name string) *tls.Certificate {
	if b.owner == nil {
		return b.certificates.Lookup(name)
	}
	return cmp.Or(b.byNamespace[b.owner(name)].Lookup(name), b.certificates.Lookup(name))
}

// loadCertificate returns the certificate in a Secret, or nil. Errors are reported for from, which names the Secret.
// A damaged Secret keeps its last good certificate until it is deleted or the controller restarts.
func (c *controller) loadCertificate(b *ingressBuild, from key, secretName string) *tls.Certificate {
	if secretName == "" {
		return nil
	}
	k := parseKey(secrets, from.namespace, secretName)
	certificate, err := b.certificate(from, k)
	if last := c.ingressBuild.Load(); errors.Is(err, errKeyPair) && last != nil && last.bySecret[k] != nil {
		certificate, err = last.bySecret[k], fmt.Errorf("%w; its last good certificate is served until the controller restarts", err)
	}
	if err != nil {
		b.errorf(from.source(), codeCertificate, "%v", err)
	}
	if certificate != nil {
		b.bySecret[k] = certificate
	}
	return certificate
}

// addCertificate offers a certificate for some hosts, or else for its own DNS names. Add ignores a nil certificate,
// and an offer for a host that has a certificate already.
func (b *ingressBuild) addCertificate(namespace string, certificate *tls.Certificate, hosts ...string) {
	store := &b.certificates
	if b.byNamespace != nil {
		store = cmp.Or(b.byNamespace[namespace], new(sni.Store))
		b.byNamespace[namespace] = store
	}
	if len(hosts) == 0 && certificate != nil {
		hosts = certificate.Leaf.DNSNames
	}
	for _, host := range hosts {
		if host != "" { // only the operator sets the default
			store.Add(host, certificate)
			b.tlsHosts = append(b.tlsHosts, host)
		}
	}
}

// checkCertificates reports the TLS hosts whose handshakes will fail although no Secret is missing or invalid.
func (b *ingressBuild) checkCertificates(in *ingress.Ingress) {
	for _, item := range in.TLS {
		own := b.bySecret[parseKey(secrets, in.Namespace, item.Secret)]
		for _, host := range item.Hosts {
			switch served := b.certificateFor(host); {
			case sni.Covers(served, host), item.Secret != "" && own == nil: // all is well, or the Secret has its own error
			case b.hosts[host] == nil && served == b.certificates.Lookup("") && sni.Covers(own, host):
				// The Secret is right, but the host gets the default, which Lookup("") returns. That is because no rule
				// has the host, and ingress-nginx chooses certificates only for rules.
			case served == nil && own == nil:
				b.errorf(in.Source(), codeCertificate, "there is no certificate for %s: write secretName, or start the controller with -default-certificate", host)
			default:
				b.errorf(in.Source(), codeCertificate, "the certificate served for %s is not valid for that host: check the Secret of its oldest Ingress", host)
			}
		}
	}
}

// checkCrossings warns both Ingresses, once each, if a host gets a certificate of another namespace only because
// of the DNS names in that certificate. The hosts that spec.tls lists are checked when routes are compiled.
func (b *ingressBuild) checkCrossings(objects *dialects.Objects) {
	offeredBy, warned := make(map[*tls.Certificate]ingress.Source), make(map[ingress.Source]bool)
	for _, offer := range slices.Backward(objects.Certificates()) { // backward, so that the oldest offer stays
		certificate := b.bySecret[parseKey(secrets, offer.Of.Namespace, offer.Secret)]
		if len(offer.Hosts) == 0 && certificate != b.certificates.Lookup("") {
			offeredBy[certificate] = offer.Of
		}
	}
	delete(offeredBy, nil)
	warn := func(to ingress.Source, format string, args ...any) {
		if !warned[to] {
			detail := fmt.Sprintf(format, args...) + ": list the hosts in spec.tls"
			b.problems = append(b.problems, ingress.Problem{
				Severity: ingress.Warning,
				Code:     dialects.CodeCrossNamespace,
				Source:   to,
				Detail:   detail,
			})
			warned[to] = true
		}
	}
	for _, in := range objects.Ingresses {
		for i := 0; i < len(in.Rules) && len(offeredBy) > 0; i++ {
			host := in.Rules[i].Host
			if by, ok := offeredBy[b.certificateFor(host)]; ok && by.Namespace != in.Source().Namespace {
				warn(by, "its certificate is also served for %.64q of %v in another namespace", host, in.Source())
				warn(in.Source(), "%.64q gets the certificate of %v in another namespace", host, by)
			}
		}
	}
}

// listedHosts returns the hosts of spec.tls, with "" for an item that has none.
func listedHosts(in *ingress.Ingress) map[string]bool {
	listed := make(map[string]bool)
	for _, item := range in.TLS {
		listed[""] = listed[""] || len(item.Hosts) == 0
		for _, host := range item.Hosts {
			listed[strings.ToLower(host)] = true
		}
	}
	return listed
}

// checkRedirects reports the hosts that are redirected to https but have no valid certificate. ingress-nginx
// redirects every host of an Ingress with spec.tls, also a host that is not listed there. Listed hosts are
// left to checkCertificates, and a Secret that did not load has its own error.
func (b *ingressBuild) checkRedirects(s *site.Site, secured []nginx.Host) {
	lacking, listed := make(map[string]ingress.Source), make(map[ingress.Source]map[string]bool)
	for _, h := range secured {
		if listed[h.Source] == nil {
			listed[h.Source] = listedHosts(valueOf[ingress.Ingress](b.read[keyOf(h.Source)]))
		}
		_, parent, _ := strings.Cut(h.Name, ".")
		failedToLoad := func(secret string) bool { return b.bySecret[parseKey(secrets, h.Source.Namespace, secret)] == nil }
		own := listed[h.Source]
		isListed := own[""] || own[h.Name] || own["*."+parent]
		if isListed || sni.Covers(b.certificateFor(h.Name), h.Name) {
			continue
		}
		if !slices.ContainsFunc(h.Secrets, failedToLoad) {
			lacking[h.Name] = h.Source
		}
	}
	toHTTPS := func(r rewrite.Rule) bool { return r.Origin.Key == "nginx.ingress.kubernetes.io/ssl-redirect" }
	for r := range s.Routes() {
		host, redirect := r.Entry.Pattern.Host, r.Entry.Redirect
		if at, ok := lacking[host]; ok && redirect != nil && slices.ContainsFunc(redirect.Rules, toHTTPS) {
			b.errorf(at, codeCertificate, "spec.tls redirects every host of its Ingress to https, but no certificate is valid for %s: add one, or move that host to an Ingress without spec.tls", host)
			delete(lacking, host)
		}
	}
}

// generateCertificate returns a self-signed certificate for a name that cannot exist. Its
// key is RSA, like that of ingress-nginx, because ssl-ciphers may allow no other.
func generateCertificate() (*tls.Certificate, error) {
	private, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: "Kubernetes Ingress Controller Fake Certificate"}, // monitoring looks for this name
		DNSNames:    []string{"ingress.invalid"},
		NotBefore:   time.Now().Add(-time.Hour),
		NotAfter:    time.Now().AddDate(1, 0, 0),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, err
}
