package diff

// This file compares the ports and certificates of two configurations, which no Site knows.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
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

// CompareListeners adds gaps for the hosts whose certificate changes and, unless port is that of
// one listener, for the Gateways' ports if they differ. The comparison of requests maps each port
// to one that a side has, so it would not notice.
func (d *Diff) CompareListeners(port int) {
	if d.A.Objects == nil || d.B.Objects == nil {
		return
	}
	if a, b := portsOf(d.A), portsOf(d.B); port == 0 && a != nil && b != nil && !slices.Equal(a, b) {
		d.Gaps = append(d.Gaps, Gap{Reason: fmt.Sprintf("the Gateways listen on the ports %v and %v, which are taken to be mapped to each other: compare each with -listen-port", a, b)})
	}
	if len(d.B.Objects.HTTPRoutes) > 0 && len(d.B.Objects.Gateways) == 0 {
		return // its certificates are elsewhere
	}
	const none = "the proxy's default"
	before, after := certificateFinder(d.A), certificateFinder(d.B)
	seen := make(map[string]bool)
	for _, s := range d.A.Sites {
		host := s.Entry.Pattern.Canonical().Host
		was, now := before(host), after(host)
		addedByConversion := was == "" && d.Converted != nil
		if was == now || addedByConversion {
			continue
		}
		if !seen[host] && s.Entry.Source.Kind != ingress.KindController {
			seen[host] = true
			d.Gaps = append(d.Gaps, Gap{Host: host, Reason: "the certificate was " + cmp.Or(was, none) + " and is now " + cmp.Or(now, none) + ": check that it covers the host"})
		}
	}
}

func portsOf(c *engine.Config) (ports []int) {
	for _, g := range c.Objects.Gateways {
		for _, l := range g.Listeners {
			if l.Protocol == "HTTP" || l.Protocol == "HTTPS" {
				ports = append(ports, l.Port)
			}
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// certificateFinder returns a function that names the Secret of a host, or returns "".
func certificateFinder(c *engine.Config) func(host string) string {
	byHost := make(map[string]string)
	for _, cert := range slices.Backward(Certificates(c.Objects)) {
		byHost[cert.Host] = cert.String()
	}
	return func(host string) string {
		_, parent, _ := strings.Cut(host, ".")
		return cmp.Or(byHost[host], byHost["*."+parent], byHost[""])
	}
}
