package contour

// This file makes one table of Contour's Ingresses and HTTPProxies.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// Merge is called after [Options.TranslateWith], and does nothing unless the mode is Compat. Contour
// chooses one host for a request, and sorts its Ingress paths and HTTPProxy routes together.
// Merge therefore copies entries of proxies into ingresses, whose table the caller has to ask first.
// It copies the entries of each host whose requests an Ingress of Contour would otherwise take.
//
// With RefuseLikeController it copies all entries if Contour has an Ingress at all. It then
// returns true, and the caller must not ask the table of proxies. With that option, a host that
// has no route for a scheme also gets the routes of the next wider host. o and c may be nil.
func (o *Options) Merge(ingresses *ingress.Result, proxies *ingress.Translation, c *ingress.Cluster) (all bool) {
	o = cmp.Or(o, &Options{})
	if o.Mode != Compat {
		return false
	}
	classes := ownIngresses(ingresses)
	isOwn := func(e *ingress.Entry) bool { return e.Source.Kind == proxyKind || classes[e.Source.Object()] != "" }
	named, own := hostsOf(ingresses.Entries, isOwn)
	if len(own) == 0 {
		if o.refuses() {
			fallBackByScheme(proxies, isOwn, c)
		}
		return false
	}

	// chosen returns the host whose routes the table of Ingresses uses for a request to host, before
	// anything is copied: host itself, its wildcard, or "" for the rules without a host.
	chosen := func(host string) string { return closest(host, func(h string) bool { return named[h] }) }
	t := ingress.Translation{Entries: ingresses.Entries, Problems: ingresses.Problems}
	for _, e := range proxies.Entries {
		if o.refuses() || own[chosen(e.Pattern.Host)] {
			e.Backends = slices.Clone(e.Backends)
			t.Entries = append(t.Entries, e)
		}
	}
	orderHosts(t.Entries, isOwn, o)
	if o.refuses() {
		fallBackByScheme(&t, isOwn, c)
	} else {
		keepWiderRoutes(&t, chosen, c)
	}
	ingresses.Entries, ingresses.Problems = t.Entries, t.Problems
	return o.refuses()
}

// hostsOf returns the hosts of all entries, and the hosts of those for which isOwn is true. It
// skips the routes that a controller has by itself.
func hostsOf(entries []ingress.Entry, isOwn func(*ingress.Entry) bool) (all, own map[string]bool) {
	all, own = make(map[string]bool), make(map[string]bool)
	for i := range entries {
		e := &entries[i]
		if !isOfObject(e) {
			continue
		}
		host := dialect.HostKey(e.Pattern.Host)
		all[host] = true
		if isOwn(e) {
			own[host] = true
		}
	}
	return all, own
}

func isOfObject(e *ingress.Entry) bool { return e.Source.Kind != ingress.KindController }

// closest returns host if it fits, or else its wildcard if that fits, or else "".
func closest(host string, fits func(host string) bool) string {
	for _, name := range []string{host, dialect.WildcardOf(host)} {
		if fits(name) {
			return name
		}
	}
	return ""
}

// hostsAmong returns the hosts of the selected entries of t.
func hostsAmong(t *ingress.Translation, selected func(*ingress.Entry) bool, c *ingress.Cluster) *dialect.Hosts {
	indexes := func(yield func(int) bool) {
		for i := range t.Entries {
			if selected(&t.Entries[i]) && !yield(i) {
				return
			}
		}
	}
	return dialect.HostsOf(t, indexes, dialect.BudgetsOf(t, c, defaultClass))
}

// keepWiderRoutes copies the Ingress routes of a wider host under each host that Merge has added.
// Once the table has the host of a root, it no longer falls back on a wildcard or on the rules
// without a host, so the requests that match no route of the root would get 404.
func keepWiderRoutes(t *ingress.Translation, chosen func(host string) string, c *ingress.Cluster) {
	hosts := hostsAmong(t, isOfObject, c)
	for _, host := range hosts.Names() {
		if from := chosen(host); from != host {
			hosts.Inherit(host, from, func(e *ingress.Entry) bool { return e.Source.Kind != proxyKind })
		}
	}
}

// fallBackByScheme handles a host that has no route for a scheme, by giving it the routes that the
// next wider host has for that scheme. Envoy chooses among separate virtual hosts for http and
// https, whereas a table chooses the host without regard to the scheme.
func fallBackByScheme(t *ingress.Translation, isOwn func(*ingress.Entry) bool, c *ingress.Cluster) {
	hosts := hostsAmong(t, isOwn, c)
	type inheritance struct{ host, from, scheme string }
	var planned []inheritance // collected before copying, or a copy would count as a route of its new host
	for _, scheme := range []string{"http", "https"} {
		serving := make(map[string]bool)
		for _, host := range append([]string{""}, hosts.Names()...) {
			serving[host] = slices.ContainsFunc(hosts.Indexes(host), func(i int) bool { return serves(&t.Entries[i], scheme) })
		}
		for _, host := range hosts.Names() {
			from := closest(host, func(h string) bool { return serving[h] })
			if from != host && serving[from] {
				planned = append(planned, inheritance{host, from, scheme})
			}
		}
	}
	for _, p := range planned {
		hosts.Inherit(p.host, p.from, func(e *ingress.Entry) bool {
			takes := serves(e, p.scheme)
			e.When.Scheme = p.scheme
			return takes
		})
	}
}

func serves(e *ingress.Entry, scheme string) bool {
	return e.When.Scheme == "" || e.When.Scheme == scheme
}
