package dialects

// This file serves Contour's Ingresses and HTTPProxies as one table, in Compat mode.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/site"
)

// mergeContour copies the routes of HTTPProxies into the table of the Ingresses that they compete with.
func (l *loader) mergeContour() {
	l.merged = Contour(&l.opts).Merge(l.ingresses, &l.proxies, &l.cluster)
	l.closeBelowSecureWildcards()
	if !l.opts.HostOwners {
		return
	}
	// Merge copies the Ingress routes of wider hosts under the hosts of HTTPProxies. Remove the
	// copies that have landed on a host which another namespace owns.
	l.ingresses.Entries = slices.DeleteFunc(l.ingresses.Entries, func(e ingress.Entry) bool {
		return e.Source.Kind == "Ingress" && !l.owners.owns(e.Source.Namespace, e.Pattern.Host)
	})
}

// closeBelowSecureWildcards handles a host without a certificate, such as a.example, below a
// guarded wildcard that has one, such as *.example. Contour gives the https requests for a.example
// to the wildcard, so its guards apply. A Site would serve them with the routes of a.example, so
// these routes are closed for https where they lead to a guarded Service.
func (l *loader) closeBelowSecureWildcards() {
	if len(l.HTTPProxies) == 0 {
		return
	}
	var guards []ingress.Entry
	isContours := l.contoursIngresses()
	add := func(e ingress.Entry) {
		if strings.HasPrefix(e.Pattern.Host, "*.") && e.Policies.Guarded() && e.When.Scheme != "http" {
			e.When.Scheme = "https"
			guards = append(guards, e)
		}
	}
	for _, e := range l.proxies.Entries {
		add(e)
	}
	for _, e := range l.ingresses.Entries {
		if isContours[e.Source.Object()] {
			add(e)
		}
	}
	secure := make(map[string]bool)
	for _, certificate := range l.Certificates() {
		for _, host := range certificate.Hosts {
			secure[hostKey(host)] = true
		}
	}
	takesOver := func(g, r *ingress.Entry) bool {
		host := hostKey(r.Pattern.Host)
		isOwn := r.Source.Kind == "HTTPProxy" || isContours[r.Source.Object()]
		return isOwn && !secure[host] && secure[g.Pattern.Host] && dialect.WildcardOf(host) == g.Pattern.Host
	}
	t := ingress.Translation{Entries: l.ingresses.Entries, Problems: l.ingresses.Problems}
	dialect.CloseOvertaken(&t, guards, takesOver)
	l.ingresses.Entries, l.ingresses.Problems = t.Entries, t.Problems
	dialect.CloseOvertaken(&l.proxies, guards, takesOver)
}

// contoursIngresses returns the Ingresses that the dialect contour has read.
func (l *loader) contoursIngresses() map[ingress.Source]bool {
	own := make(map[ingress.Source]bool)
	for _, d := range l.ingresses.Decisions {
		own[d.Ingress] = d.Rewriter == "contour"
	}
	return own
}

// withoutRepeated removes from problems those that are also in ofProxies. A route of an HTTPProxy
// that was copied into the table of Ingresses would otherwise be reported by both tables.
func withoutRepeated(problems, ofProxies []ingress.Problem) []ingress.Problem {
	type finding struct {
		source ingress.Source
		code   ingress.Code
		detail string
	}
	known := make(map[finding]bool, len(ofProxies))
	for _, p := range ofProxies {
		known[finding{p.Source, p.Code, p.Detail}] = true
	}
	return slices.DeleteFunc(problems, func(p ingress.Problem) bool { return known[finding{p.Source, p.Code, p.Detail}] })
}

// skippingDeeperNames returns a Site like ingresses that has no route for a name more than one label
// below a wildcard of Contour, such as a.b.example below *.example. Envoy gives such a request to
// the wildcard, whose routes do not match it, so Contour's rules without a host never get it.
func (l *loader) skippingDeeperNames(ingresses *site.Site) *site.Site {
	if !l.merged {
		return ingresses
	}
	isContours := l.contoursIngresses()
	named, own := make(map[string]bool), make(map[string]bool)
	var wildcards []site.Listener
	for r := range ingresses.Routes() {
		host, source := hostKey(r.Entry.Pattern.Host), r.Entry.Source
		named[host] = true
		if own[host] || source.Kind != "HTTPProxy" && !isContours[source.Object()] {
			continue
		}
		own[host] = true
		if strings.HasPrefix(host, "*.") {
			wildcards = append(wildcards, site.Listener{Scheme: "http", Host: host, Port: 80})
		}
	}
	if !own[""] || len(wildcards) == 0 {
		return ingresses
	}
	return site.Switch(func(r site.Request) int {
		host := hostKey(r.URL.Host)
		if named[host] || named[dialect.WildcardOf(host)] {
			return 0
		}
		for wider := range hostname.Wider(host) {
			if wider != "" && own[wider] {
				return -1
			}
		}
		return 0
	}, ingresses).Declare(wildcards...)
}
