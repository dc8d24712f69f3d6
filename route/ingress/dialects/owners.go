package dialects

// This file gives each host to one namespace, for Options.HostOwners.
//
// Each namespace is translated alone, so that no annotation of any dialect can reach another.
// The routes that it has made for the hosts of others are then taken away. Refusing the whole
// Ingress would drop the guards of its other hosts.

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
)

// Owner returns the namespace that owns a host, or else its wildcard, or else the unknown
// hosts. It returns "" if there is none, as it always does without [Options].HostOwners.
func (c *Config) Owner(host string) (namespace string) {
	host = hostKey(host)
	return cmp.Or(c.owners.byHost[host], c.owners.byHost[dialect.WildcardOf(host)], c.owners.byHost[""]).Namespace
}

// owners holds the oldest object of each host. A wildcard and the hosts that it covers have one
// owner, because either would otherwise get requests, settings or a certificate of the other.
type owners struct {
	byHost map[string]ingress.Source
	below  map[string]oldestTwo[ingress.Source] // by the wildcard that would cover them
}

func (o owners) owns(namespace, host string) bool {
	return o.byHost[hostKey(host)].Namespace == namespace
}

// claim gives a host to an object, or returns the one of another namespace that has it.
func (o owners) claim(by ingress.Source, host string) (rival ingress.Source, refused bool) {
	wildcard := dialect.WildcardOf(host)
	rival = cmp.Or(o.byHost[host], o.byHost[wildcard], o.below[host].outside(by.Namespace), by)
	refused = rival.Namespace != by.Namespace
	if !refused {
		o.byHost[host], o.below[wildcard] = cmp.Or(o.byHost[host], by), o.below[wildcard].with(by.Namespace, by)
	}
	return rival, refused
}

// A part is what the Ingresses of one namespace translate to.
type part struct {
	*ingress.Result
	hosts []nginx.Host
}

// dispatchApart translates the Ingresses, settles the owners, and returns what they may serve.
func (l *loader) dispatchApart() *ingress.Result {
	var current *part
	onHost, byNamespace := l.opts.OnNginxHost, make(map[string][]*ingress.Ingress)
	l.opts.OnNginxHost = func(h nginx.Host) { current.hosts = append(current.hosts, h) }
	for _, in := range l.Ingresses {
		if in != nil {
			byNamespace[in.Source().Namespace] = append(byNamespace[in.Source().Namespace], in)
		}
	}
	dispatcher := l.newDispatcher()
	parts := map[string]*part{"": {Result: new(ingress.Result)}}
	for namespace, list := range byNamespace {
		current = new(part)
		current.Result, parts[namespace] = dispatcher.dispatch(list, &l.cluster), current
	}

	all := bySource(l.Ingresses)
	result := &ingress.Result{Problems: l.settleOwners(all, parts)}
	// The controller's own routes yield to those for unknown hosts, so they come from that part.
	current = cmp.Or(parts[l.owners.byHost[""].Namespace], parts[""])
	l.addDefaultServer(current.Result)
	reported := make(map[sharedProblem]bool)
	for _, namespace := range slices.Sorted(maps.Keys(parts)) {
		p := parts[namespace]
		for _, e := range p.Entries {
			if l.owners.owns(namespace, e.Pattern.Host) && l.ownsMainHost(all[e.Source.Object()], &e) {
				result.Entries = append(result.Entries, e)
			} else {
				l.addRefused(e)
			}
		}
		for _, h := range p.hosts {
			if onHost != nil && l.owners.owns(namespace, h.Name) {
				onHost(h)
			}
		}
		result.Decisions, result.Outside = append(result.Decisions, p.Decisions...), append(result.Outside, p.Outside...)
		result.Problems = appendNew(result.Problems, p.Problems, reported)
	}
	slices.SortStableFunc(result.Decisions, func(a, b ingress.Decision) int { return all[a.Ingress].Created.Compare(all[b.Ingress].Created) })
	result.Entries = ingress.DefaultsLast(result.Entries)
	return result
}

// settleOwners lets the Ingresses and the roots of HTTPProxies claim their hosts, oldest first.
// It reports each refusal on both objects.
func (l *loader) settleOwners(all map[ingress.Source]*ingress.Ingress, parts map[string]*part) (problems []ingress.Problem) {
	type claimant struct {
		ingress.Source
		created time.Time
		hosts   []string
	}
	var claimants []claimant
	entries := make(map[ingress.Source][]*ingress.Entry)
	for _, p := range parts {
		for i := range p.Entries {
			of := p.Entries[i].Source.Object()
			entries[of] = append(entries[of], &p.Entries[i])
		}
	}
	for source, in := range all {
		// A rule counts even without routes, or a mistake in an Ingress would give its host away.
		claimants = append(claimants, claimant{source, in.Created, append(ruleHosts(in), securedHosts(in)...)})
	}
	for _, p := range l.HTTPProxies {
		if isRoot(p) {
			claimants = append(claimants, claimant{proxySource(p), p.Created, []string{hostKey(p.VirtualHost.FQDN)}})
		}
	}
	slices.SortFunc(claimants, func(a, b claimant) int {
		return cmp.Or(
			a.created.Compare(b.created),
			cmp.Compare(a.Namespace, b.Namespace),
			cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Kind, b.Kind),
		)
	})

	l.owners = owners{make(map[string]ingress.Source), make(map[string]oldestTwo[ingress.Source])}
	for _, c := range claimants {
		asked := make(map[string]bool)
		claim := func(host string) {
			rival, refused := l.owners.claim(c.Source, host)
			if refused && !asked[host] {
				problems = append(problems,
					crossing(ingress.Error, c.Source, rival, "", "nothing of it is served for %s, because the older %v is in another namespace", nameOfHost(host), rival),
					crossing(ingress.Warning, rival, c.Source, "", "%v of another namespace is refused %s", c.Source, nameOfHost(host)))
			}
			asked[host] = true
		}
		for _, host := range c.hosts {
			claim(host)
		}
		for _, e := range entries[c.Source] { // aliases, redirects from www, and default backends
			if l.ownsMainHost(all[c.Source], e) {
				claim(hostKey(e.Pattern.Host))
			}
		}
	}
	return problems
}

// securedHosts returns the names in spec.tls that in serves through its routes for all hosts. A
// wildcard is left out, because many namespaces offer a copy of the same one.
func securedHosts(in *ingress.Ingress) (hosts []string) {
	if in.Default == nil && !slices.Contains(ruleHosts(in), "") {
		return nil
	}
	for _, item := range in.TLS {
		for _, host := range item.Hosts {
			if host != "" && host[0] != '*' {
				hosts = append(hosts, hostKey(host))
			}
		}
	}
	return hosts
}

// ownsMainHost reports whether e is no alias of a host that its Ingress, which may be nil, has
// lost. Such an alias would outlive the guards that other Ingresses have under that host.
func (l *loader) ownsMainHost(in *ingress.Ingress, e *ingress.Entry) bool {
	if in == nil || e.Source.Rule < 0 {
		return true
	}
	main := hostKey(in.Rules[e.Source.Rule].Host)
	return l.owners.owns(e.Source.Namespace, main) || hostname.IsWider(main, hostKey(e.Pattern.Host))
}

// addRefused keeps other routes from leading to the guarded and closed paths among entries.
func (l *loader) addRefused(entries ...ingress.Entry) {
	for _, e := range entries {
		if e.Protection() >= ingress.ClosedForCause && e.Source.Kind != ingress.KindController {
			e.Close(ingress.CodeDropped)
			l.unserved = append(l.unserved, e)
		}
	}
}

// A sharedProblem identifies a problem of an object that all namespaces read, such as a ConfigMap.
type sharedProblem struct {
	source ingress.Source
	origin rewrite.Origin
	code   ingress.Code
}

// appendNew appends the problems of a part, except those that an earlier part has reported.
func appendNew(list, problems []ingress.Problem, reported map[sharedProblem]bool) []ingress.Problem {
	problems = slices.DeleteFunc(problems, func(p ingress.Problem) bool { return reported[sharedProblem{p.Source, p.Origin, p.Code}] })
	for _, p := range problems {
		reported[sharedProblem{p.Source, p.Origin, p.Code}] = true
	}
	return append(list, problems...)
}

// translateProxies translates the HTTPProxies, without the roots that were refused their host.
func (l *loader) translateProxies() ingress.Translation {
	isRefused := func(p *contour.HTTPProxy) bool {
		return l.opts.HostOwners && isRoot(p) && !l.owners.owns(proxySource(p).Namespace, p.VirtualHost.FQDN)
	}
	served := slices.DeleteFunc(slices.Clone(l.HTTPProxies), isRefused)
	if len(served) < len(l.HTTPProxies) {
		others := slices.DeleteFunc(slices.Clone(l.HTTPProxies), func(p *contour.HTTPProxy) bool { return isRoot(p) && !isRefused(p) })
		refused := Contour(&l.opts).Translate(others, dialect.WithoutLedger(&l.cluster))
		l.addRefused(slices.Concat(refused.Entries, refused.Outside)...)
	}
	return Contour(&l.opts).TranslateWith(l.ingresses, served, &l.cluster)
}

// sparingProxies keeps the Ingress rules without a host from the hosts that HTTPProxies own for
// another namespace. The table of Ingresses does not know those hosts, and is asked first.
func (l *loader) sparingProxies(ingresses *site.Site) *site.Site {
	unknown, spared := l.owners.byHost[""].Namespace, make(map[string]bool)
	for _, p := range l.HTTPProxies {
		if unknown == "" || !isRoot(p) {
			continue
		}
		host := p.VirtualHost.FQDN
		if !l.owners.owns(unknown, host) && l.owners.owns(proxySource(p).Namespace, host) {
			spared[hostKey(host)] = true
		}
	}
	if len(spared) == 0 {
		return ingresses
	}
	named := make(map[string]bool)
	for r := range ingresses.Routes() {
		named[hostKey(r.Entry.Pattern.Host)] = true
	}
	return site.Switch(func(r site.Request) int {
		host := hostKey(r.URL.Host)
		wildcard := dialect.WildcardOf(host)
		belongsToProxy := spared[host] || spared[wildcard]
		hasIngressRoutes := named[host] || named[wildcard]
		if belongsToProxy && !hasIngressRoutes {
			return -1
		}
		return 0
	}, ingresses)
}

func isRoot(p *contour.HTTPProxy) bool {
	return p != nil && p.VirtualHost != nil && p.VirtualHost.FQDN != ""
}

func proxySource(p *contour.HTTPProxy) ingress.Source {
	return ingress.Source{Kind: "HTTPProxy", Namespace: cmp.Or(p.Namespace, "default"), Name: p.Name}.Object()
}

// hostKey returns the same text for all that a table takes for one host, whatever its port.
func hostKey(host string) string {
	name := strings.TrimPrefix(host, "*.")
	parsed, err := hostname.Parse(name)
	if err != nil {
		return strings.ToLower(host)
	}
	canonical, _ := hostname.Split(parsed)
	return strings.TrimSuffix(host, name) + strings.TrimSuffix(canonical, ".")
}
