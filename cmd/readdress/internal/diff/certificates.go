package diff

// This file compares the certificates of two configurations, which no Site knows.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
)

// A Certificate is the Secret that an object names for a host, or for all hosts.
type Certificate struct {
	Of                    ingress.Source
	Host, Namespace, Name string
}

func (c Certificate) String() string { return c.Namespace + "/" + c.Name }

// Certificates returns the certificates in order of precedence.
func Certificates(objects *dialects.Objects) (list []Certificate) {
	add := func(of ingress.Source, host, namespace, secret string) {
		if other, name, ok := strings.Cut(secret, "/"); ok {
			namespace, secret = other, name
		}
		if secret != "" {
			list = append(list, Certificate{of, strings.ToLower(host), cmp.Or(namespace, of.Namespace), secret})
		}
	}
	ingresses := make(map[ingress.Source]*ingress.Ingress)
	for _, in := range objects.Ingresses {
		ingresses[in.Source()] = in
	}
	for _, c := range objects.Certificates() {
		if len(c.Hosts) == 0 {
			c.Hosts = hostsOf(ingresses[c.Of])
		}
		for _, host := range c.Hosts {
			add(c.Of, host, "", c.Secret)
		}
	}
	for _, g := range objects.Gateways {
		of := ingress.Source{Kind: "Gateway", Namespace: cmp.Or(g.Namespace, "default"), Name: g.Name}.Object()
		for _, l := range g.Listeners {
			if l.Protocol == "HTTPS" && l.TLS != nil {
				for _, ref := range l.TLS.CertificateRefs {
					add(of, l.Hostname, ref.Namespace, ref.Name)
				}
			}
		}
	}
	return list
}

// hostsOf returns the hosts that the certificate of in is taken to have, since files do not show it.
func hostsOf(in *ingress.Ingress) (hosts []string) {
	if len(in.Rules) == 0 {
		return []string{""}
	}
	for _, rule := range in.Rules {
		hosts = append(hosts, rule.Host)
	}
	return hosts
}

// compareCertificates adds a gap for each host whose certificate changes. It compares all objects
// together, because routes may move, and then each class, because its controller does not get the
// certificates of another class or of a Gateway. After a conversion, no class is left to compare.
func (d *Diff) compareCertificates() {
	const none = "the proxy's default"
	before, after := keyringsOf(d.A), keyringsOf(d.B)
	reported := make(map[string]bool)
	for _, address := range slices.Sorted(maps.Keys(before)) {
		a, b := before[address], after[address]
		if b == nil || d.Converted != nil && address != allAddresses {
			continue
		}
		for _, host := range slices.Concat(a.hosts, b.hosts) {
			was, now := a.secretOf(host), b.secretOf(host)
			addedByConversion := was == "" && d.Converted != nil
			isServed := a.serves(host) && b.serves(host)
			if was == now || addedByConversion || reported[host] || !isServed {
				continue
			}
			reported[host] = true
			d.Gaps = append(d.Gaps, Gap{Host: host, Reason: "the certificate was " + cmp.Or(was, none) + " and is now " + cmp.Or(now, none) + ": check that it covers the host"})
		}
	}
}

// A keyring has the certificates of some objects, and the hosts that those objects serve.
type keyring struct {
	hosts   []string                  // that a route or a certificate names, in that order
	routed  map[string]bool           // the hosts of the routes
	secrets map[string]string         // by host
	named   map[[2]string]bool        // each host with each of its Secrets
	owners  map[string]ingress.Source // the object whose Secrets a host gets
}

// allAddresses is the key of the keyring that has all objects.
const allAddresses = ""

// keyringsOf returns the keyrings of c by their address, such as "class nginx". The certificates of a
// Gateway are only in that of all addresses, since [Diff.CompareInput] compares them for each listener.
func keyringsOf(c *engine.Config) map[string]*keyring {
	all := make(map[string]*keyring)
	add := func(object ingress.Source, host string) (own []*keyring) {
		for _, address := range append(c.Addresses(object), allAddresses) {
			if all[address] == nil {
				all[address] = &keyring{routed: make(map[string]bool), secrets: make(map[string]string), owners: make(map[string]ingress.Source)}
				all[address].named = make(map[[2]string]bool)
			}
			all[address].hosts = append(all[address].hosts, host)
			own = append(own, all[address])
		}
		return own
	}
	for _, s := range c.Sites {
		source, host := s.Entry.Source.Object(), s.Entry.Pattern.Canonical().Host
		hasCertificateElsewhere := source.Kind == "HTTPRoute" && len(c.Objects.Gateways) == 0
		if source.Kind == ingress.KindController || hasCertificateElsewhere {
			continue
		}
		for _, k := range add(source, host) {
			k.routed[host] = true
		}
	}
	dated := c.Dated()
	for _, cert := range Certificates(c.Objects) {
		for _, k := range add(cert.Of, cert.Host) {
			owner, isTaken := k.owners[cert.Host]
			// Files do not show which Secret of one object covers the host, and may not show which object is older.
			mayWin := owner == cert.Of || !dated[owner] || !dated[cert.Of]
			switch {
			case !isTaken:
				k.secrets[cert.Host], k.owners[cert.Host] = cert.String(), cert.Of
			case mayWin && k != all[allAddresses] && !k.named[[2]string{cert.Host, cert.String()}]:
				k.secrets[cert.Host] += " or " + cert.String()
				if owner != cert.Of {
					k.secrets[cert.Host] += fmt.Sprintf(" (if %v is older than %v)", cert.Of, owner)
				}
			}
			k.named[[2]string{cert.Host, cert.String()}] = true
		}
	}
	return all
}

// serves reports whether there is a route for a host, for a wildcard above it, or for all hosts.
func (k *keyring) serves(host string) bool {
	for pattern := range hostname.Wider(host) {
		if k.routed[pattern] {
			return true
		}
	}
	return false
}

// secretOf returns the name of the Secret of a host, or "".
func (k *keyring) secretOf(host string) string {
	_, parent, _ := strings.Cut(host, ".")
	return cmp.Or(k.secrets[host], k.secrets["*."+parent], k.secrets[""])
}
