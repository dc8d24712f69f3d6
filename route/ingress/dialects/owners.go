package dialects

// This file gives each host to one namespace, for Options.HostOwners.
//
// The Ingresses of each namespace are translated separately, so that no annotation can affect an
// Ingress of another namespace. Afterwards, the routes that a namespace has made for a host that
// it does not own are removed. An Ingress that loses one host keeps its other hosts, because
// refusing it as a whole would also drop the guards that it has on them.
//
// The "unknown hosts" are all hosts that no rule names. Rules without a host and default backends
// serve them, and they are owned together, under the empty host name.

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
)

// Owner returns the namespace that owns a host. If no object has claimed the host, it returns the
// owner of its wildcard, or else the owner of the rules without a host. It returns "" if there is
// none, as it always does without [Options].HostOwners.
func (c *Config) Owner(host string) (namespace string) {
	host = hostKey(host)
	return cmp.Or(c.owners.byHost[host], c.owners.byHost[dialect.WildcardOf(host)], c.owners.byHost[""]).Namespace
}

// owners records which object owns each host. A wildcard such as *.example and the hosts that it
// covers, such as a.example, must belong to one namespace. Otherwise one namespace would get the
// requests, the settings or the certificate of the other.
type owners struct {
	// byHost has the oldest object that was given each host, by hostKey.
	byHost map[string]ingress.Source
	// below has, under a wildcard, the oldest owners of the hosts that it covers. The wildcard
	// itself need not have been claimed.
	below map[string]oldestTwo[ingress.Source]
}

func (o owners) owns(namespace, host string) bool {
	return o.byHost[hostKey(host)].Namespace == namespace
}

// claim gives host to the namespace of the object by. It refuses if another namespace already has
// the host, its wildcard or, where host is a wildcard, a host that it covers. rival is then the
// object of that namespace.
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

// dispatchApart translates the Ingresses of each namespace separately, decides who owns each host,
// and returns the routes that the namespaces have made for their own hosts.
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
	// The routes of ingress-nginx's default server yield to the Ingress rules without a host, so
	// they are taken from the namespace that owns the unknown hosts.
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
	isOfAnother := make(map[ingress.Source]bool)
	entries := make(map[ingress.Source][]*ingress.Entry)
	for _, p := range parts {
		for i := range p.Entries {
			of := p.Entries[i].Source.Object()
			entries[of] = append(entries[of], &p.Entries[i])
		}
	}
	for _, p := range parts {
		for _, d := range p.Decisions {
			// A class that is unknown, or is mapped to no rewriter, may be a mistake.
			isOfAnother[d.Ingress] = d.Rewriter == "" && d.Known && !dialect.IsMapped(all[d.Ingress], &l.cluster)
		}
	}
	for source, in := range all {
		if isOfAnother[source] { // it belongs to another controller
			continue
		}
		// The host of a rule is claimed even if the rule has produced no route. Otherwise a mistake
		// in an Ingress would hand its host to another namespace.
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

// securedHosts returns the hosts in spec.tls of an Ingress that has a default backend or a rule
// without a host, since it serves them without naming them in a rule. Wildcards are left out,
// because many namespaces offer a copy of the same wildcard certificate.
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

// ownsMainHost reports whether the namespace of e owns the host of the rule that e was made from.
// If a rule for a.example has the alias b.example and loses a.example, the alias has to go too:
// it would be served without the guards that other Ingresses have under a.example.
//
// The result is also true for an entry that comes from no rule, and for one whose host is covered
// by the rule's wildcard or empty host. in is the Ingress of e, or nil.
func (l *loader) ownsMainHost(in *ingress.Ingress, e *ingress.Entry) bool {
	if in == nil || e.Source.Rule < 0 {
		return true
	}
	main := hostKey(in.Rules[e.Source.Rule].Host)
	return l.owners.owns(e.Source.Namespace, main) || hostname.IsWider(main, hostKey(e.Pattern.Host))
}

// addRefused takes entries that are not served because another namespace owns their host. It adds
// the guarded and closed ones to l.unserved, so that no broader route takes their requests to the
// same Service.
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

// skippingProxyHosts returns a Site like ingresses that has no route for the host of an HTTPProxy,
// if the Ingress rules without a host belong to another namespace. The Site of the Ingresses is
// asked first and knows nothing of HTTPProxies, so these rules would take the host's requests.
func (l *loader) skippingProxyHosts(ingresses *site.Site) *site.Site {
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

// hostKey returns the canonical form of a host or a wildcard, without a port. For example,
// "A.example.:80" becomes "a.example".
func hostKey(host string) string {
	name := strings.TrimPrefix(host, "*.")
	parsed, err := hostname.Parse(name)
	if err != nil {
		return strings.ToLower(host)
	}
	canonical, _ := hostname.Split(parsed)
	return strings.TrimSuffix(host, name) + strings.TrimSuffix(canonical, ".")
}
