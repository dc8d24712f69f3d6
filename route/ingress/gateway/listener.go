package gateway

// Listeners: their validation, and the requests and entries that each one gets.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// An AttachedGateway is a Gateway with the routes of its listeners.
type AttachedGateway struct {
	Source    ingress.Source // zero if the listeners are inferred
	Listeners []AttachedListener
}

// An AttachedListener is a listener with its routes and its status. Its Hostname
// is in canonical form.
type AttachedListener struct {
	Listener
	// Entries make up the listener's own table. Their hosts are the intersection of
	// the route's hostnames and the listener's. It is empty if the listener is not
	// accepted or cannot use its certificates.
	Entries []ingress.Entry
	// Outside are the guarded paths that Entries must not serve, for ingress.Translation.Protect:
	// those that the Gateway has refused, and those of its other listeners at the same address.
	Outside []ingress.Entry `json:"-"`
	// AttachedRoutes counts the accepted HTTPRoutes.
	AttachedRoutes int
	// Conditions are Accepted, ResolvedRefs and Conflicted. The caller has to check
	// that the certificates exist and are valid, and adds Programmed.
	Conditions []Condition

	down bool // the listener is not accepted or cannot use its certificates
	// guards has the Gateway's check of client certificates and the listener's filters. Unless they
	// are handled, all routes answer 500. It is nil for an inferred listener.
	guards *dialect.Report
}

// Match returns the index of the listener for a request that arrived on a port:
// the one with the most specific hostname that matches. The routes of no other
// listener may answer. If it returns -1, respond with 404. The host's case, port
// and trailing dot are ignored.
//
// It looks at each listener, and allocates only for a host with upper-case letters.
func (g *AttachedGateway) Match(port int, host string) int {
	host, _, _ = strings.Cut(host, ":") // an IPv6 address matches no hostname, cut or not
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	best := -1
	for i := range g.Listeners {
		l := &g.Listeners[i]
		if l.Port != port || l.Protocol == "UDP" || !covers(l.Hostname, host) {
			continue
		}
		if best < 0 || covers(g.Listeners[best].Hostname, l.Hostname) {
			best = i
		}
	}
	return best
}

// covers reports whether hostname a matches all that b does. Either may be a
// wildcard or empty.
func covers(a, b string) bool {
	if a == "" || a == b {
		return true
	}
	return a[0] == '*' && len(b) >= len(a) && strings.HasSuffix(b, a[1:])
}

func (l *Listener) intersects(host string) bool {
	return covers(l.Hostname, host) || covers(host, l.Hostname)
}

func (l *Listener) isHTTP() bool { return l.Protocol == "HTTP" || l.Protocol == "HTTPS" }

// clientTLS is the field of a Gateway that asks clients for certificates.
const clientTLS = "tls.frontend"

func readGateway(spec field, g *Gateway, handled []string, c *ingress.Cluster) AttachedGateway {
	var guards dialect.Report
	for _, name := range g.Unread {
		switch at := spec.in("." + name); name {
		case "addresses", "infrastructure", "allowedListeners": // they do not affect these listeners' routes
		case clientTLS:
			isHandled := slices.Contains(handled, at.key)
			guards.Record(at.origin(), clientTLS, g.clientTLS, isHandled)
			if !isHandled {
				guards.Close(CodeGuard)
				at.Error(CodeGuard, at.origin(), "validation of client certificates is unsupported, so HTTPS listeners answer 500: %v", dialect.Handle(at.key)).Status = 500
			}
		default:
			isHandled := name == "tls.backend" && slices.Contains(handled, at.key)
			isReadBelow := g.filters != nil && filtersOfListener.MatchString(name)
			if !isHandled && !isReadBelow {
				spec.unread([]string{name}, "tls.backend", "defaultScope")
			}
		}
	}
	out, at := AttachedGateway{Source: spec.Source}, spec.in(".listeners")
	if len(g.Listeners) == 0 {
		at.Error(CodeListener, at.origin(), "the Gateway has no listeners: add one")
	}
	for i, l := range at.bounded(g.Listeners, maxListeners) {
		if host, err := parseHostname(l.Hostname); err == nil {
			l.Hostname = host
		}
		own := at.item(i).part()
		if l.Protocol == "HTTPS" {
			own.Include(&guards)
		}
		listenerFilters{handled, c}.read(own.in(".filters"), jsonread.Value{Raw: g.filters[l.Name]})
		if l.Protocol == "HTTPS" && l.TLS != nil && !g.requiresCertificates(l.Port, c) {
			readIstioMode(own, l.TLS.Options[istioTerminateMode], handled)
		}
		out.Listeners = append(out.Listeners, AttachedListener{Listener: l, guards: &dialect.Report{Policies: own.Policies, Reason: own.Reason}})
	}
	for i := range out.Listeners {
		out.Listeners[i].check(at.item(i), out.Listeners, c)
	}
	return out
}

// check sets the conditions of l, which is one of all.
func (l *AttachedListener) check(at field, all []AttachedListener, c *ingress.Cluster) {
	valid, refs, conflict := l.validate(), l.checkCertificates(at.Source.Namespace, c), l.conflict(all)
	if valid.holds() && conflict.holds() {
		valid = unmet(accepted, conflict.Reason, "%s", conflict.Message)
	}
	l.down = !valid.holds() || !refs.holds()
	// Listeners for other kinds of routes are no mistake. The last two are those of Istio's waypoints.
	if l.down && !slices.Contains([]string{"TLS", "TCP", "UDP", "HBONE", "istio.io/PROXY"}, l.Protocol) {
		p := at.Error(CodeListener, at.origin(), "%s; the listener serves nothing", cmp.Or(valid.Message, refs.Message))
		if valid.holds() && refs.Reason == "InvalidCertificateRef" { // another implementation may know its kind
			p.Nature = ingress.Unsupported
		}
	}
	for _, k := range l.AllowedRoutes.Kinds {
		if refs.holds() && !k.isHTTPRoute() {
			refs = unmet(resolvedRefs, "InvalidRouteKinds", "kind %.64q is unsupported", k.Kind)
		}
	}
	l.Conditions = []Condition{valid, refs, conflict}
}

// validate returns the condition Accepted.
func (l *Listener) validate() Condition {
	invalid := func(format string, args ...any) Condition {
		return unmet(accepted, "UnsupportedValue", format, args...)
	}
	switch _, err := parseHostname(l.Hostname); {
	case !l.isHTTP():
		return unmet(accepted, "UnsupportedProtocol", "protocol %.64q is unsupported: write HTTP or HTTPS", l.Protocol)
	case l.Port < 1 || l.Port > 65535:
		return unmet(accepted, "PortUnavailable", "%d is not a valid port: write 1 to 65535", l.Port)
	case !isSectionName(l.Name):
		return invalid("%.64q is not a valid name: write lower-case letters, digits and hyphens", l.Name)
	case l.Hostname != "" && err != nil:
		return invalid("%v", err)
	case l.TLS == nil:
	case l.Protocol == "HTTP":
		return invalid("protocol HTTP allows no tls: write HTTPS, or remove tls to serve without encryption")
	case cmp.Or(l.TLS.Mode, "Terminate") != "Terminate":
		return invalid("protocol HTTPS does not allow tls.mode %.64q: write Terminate", l.TLS.Mode)
	case len(l.TLS.CertificateRefs)+len(l.TLS.Options) == 0:
		return invalid("tls has no certificate: write certificateRefs")
	}
	if err := l.AllowedRoutes.Namespaces.check(); err != nil {
		return invalid("allowedRoutes.namespaces: %v", err)
	}
	return met(accepted)
}

// checkCertificates returns ResolvedRefs for a listener of a Gateway in a namespace.
func (l *Listener) checkCertificates(namespace string, c *ingress.Cluster) Condition {
	for _, ref := range cmp.Or(l.TLS, new(ListenerTLS)).CertificateRefs {
		to := ingress.ObjectRef{Group: ref.Group, Kind: cmp.Or(ref.Kind, "Secret"), Namespace: cmp.Or(ref.Namespace, namespace), Name: ref.Name}
		switch {
		case !granted(gatewayKind, namespace, to, c):
			return unmet(resolvedRefs, "RefNotPermitted", "no ReferenceGrant in namespace %.64s allows Gateways of namespace %.64s to name Secret %.64s: create one", to.Namespace, namespace, to.Name)
		case to.Group != "" || to.Kind != "Secret" || to.Name == "":
			return unmet(resolvedRefs, "InvalidCertificateRef", "the certificate %.128q is unsupported: name a Secret, without a group", to)
		}
	}
	return met(resolvedRefs)
}

// conflict returns the condition Conflicted. The API lets neither listener win.
func (l *AttachedListener) conflict(all []AttachedListener) Condition {
	for i := range all {
		switch other := &all[i]; {
		case other == l || !l.isHTTP():
		case other.Name == l.Name:
			return Condition{"Conflicted", "True", "UnsupportedValue", "another listener has this name: rename one"}
		case other.Port != l.Port || !other.isHTTP():
		case other.Protocol != l.Protocol:
			return Condition{"Conflicted", "True", "ProtocolConflict", "the port is used for both HTTP and HTTPS: change one"}
		case other.Hostname == l.Hostname:
			return Condition{"Conflicted", "True", "HostnameConflict", "another listener has this port and hostname: change one"}
		}
	}
	return unmet("Conflicted", "NoConflicts", "")
}

// add appends those entries of one route whose host intersects the listener's. hosts are the
// route's hostnames. If several of them cover the listener's hostname, as *.example and
// *.shop.example cover a.shop.example, only the most specific is used, because narrow would give
// them all the same host.
func (l *AttachedListener) add(entries []ingress.Entry, hosts []string, guards *dialect.Report) {
	covering := ""
	for _, host := range hosts {
		if covers(host, l.Hostname) && covers(covering, host) {
			covering = host
		}
	}
	for _, e := range entries {
		if l.down || e.Pattern.Host != covering && !covers(l.Hostname, e.Pattern.Host) {
			continue
		}
		e.Policies = slices.Concat(guards.Policies, e.Policies)
		if guards.Reason != "" {
			e.Backends = nil
			e.Close(guards.Reason)
		}
		l.Entries = append(l.Entries, e)
	}
}

// narrow gives the listener's hostname to the entries that have a wider one: on a listener for
// a.example, an entry for *.example becomes one for a.example. The API ranks routes by the
// hostnames that they were written with, so the wider that was, the lower the entry's priority.
func (l *AttachedListener) narrow() {
	var hosts []string
	for i := range l.Entries {
		if host := l.Entries[i].Pattern.Host; covers(host, l.Hostname) && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	slices.SortFunc(hosts, func(a, b string) int { return len(strings.TrimPrefix(b, "*")) - len(strings.TrimPrefix(a, "*")) })
	for i := range l.Entries {
		p := &l.Entries[i].Pattern
		if rank := slices.Index(hosts, p.Host); rank >= 0 {
			p.Host, p.Priority = l.Hostname, -rank
		}
	}
}
