package convert

// The certificates that the source has for its hosts.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A certificate is the Secret that an object names for a host, or for all hosts.
type certificate struct {
	of     ingress.Source
	host   string
	secret Ref
}

// certificatesOf returns the certificates in order of precedence.
func certificatesOf(set *manifests.Set) (list []certificate) {
	add := func(of ingress.Source, host, namespace, secret string) {
		if other, name, ok := strings.Cut(secret, "/"); ok {
			namespace, secret = other, name
		}
		if secret != "" {
			list = append(list, certificate{of, strings.ToLower(host), Ref{cmp.Or(namespace, of.Namespace), secret}})
		}
	}
	for _, in := range slices.SortedStableFunc(slices.Values(set.Ingresses()), func(a, b *ingress.Ingress) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	}) {
		for _, tls := range in.TLS {
			for _, host := range tlsHosts(in, tls) {
				add(in.Source(), host, "", tls.Secret)
			}
		}
	}
	for _, o := range set.OfKind("projectcontour.io", "HTTPProxy") {
		var proxy struct {
			Spec struct {
				VirtualHost struct {
					FQDN string
					TLS  struct{ SecretName string }
				}
			}
		}
		if o.Decode(&proxy) == nil {
			add(o.Source(), proxy.Spec.VirtualHost.FQDN, "", proxy.Spec.VirtualHost.TLS.SecretName)
		}
	}
	for _, g := range set.Gateways() {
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

// tlsHosts returns the hosts of an item of spec.tls, by default those of the rules.
func tlsHosts(in *ingress.Ingress, tls ingress.TLS) (hosts []string) {
	switch {
	case len(tls.Hosts) > 0:
		return tls.Hosts
	case len(in.Rules) == 0:
		return []string{""}
	}
	for _, rule := range in.Rules {
		hosts = append(hosts, rule.Host)
	}
	return hosts
}

// lostCertificates notes each certificate for an output that has no place for it.
func lostCertificates(set *manifests.Set, remedy string) (problems []ingress.Problem) {
	for _, c := range certificatesOf(set) {
		problems = append(problems, ingress.Problem{
			Severity: ingress.Note, Code: CodeListener, Source: c.of, Detail: fmt.Sprintf("certificate %.128q is not in the output: %s", &c.secret, remedy),
		})
	}
	return problems
}
