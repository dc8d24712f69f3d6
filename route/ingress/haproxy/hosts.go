package haproxy

// What haproxy-ingress applies to a whole host, whichever Ingress asks for it.

import (
	"cmp"
	"path"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A sharedHost holds the settings that the Ingresses of one host have for all its paths.
type sharedHost struct {
	tls    bool // the spec.tls of an Ingress lists exactly this name
	always bool // an Ingress of the host has ssl-always-add-https
	guard  *hostGuard

	// aliases are those of the oldest Ingress of the host that has server-alias, and aliasedIn is
	// the namespace of that Ingress. When the paths of another namespace are copied to the aliases,
	// the copies count against the route budget that the two namespaces share.
	aliases   *dialect.Aliases
	aliasedIn string
}

// A hostGuard is an unsupported annotation that covers a whole host.
type hostGuard struct {
	Source ingress.Source
	Key    string
}

// sharedHosts holds the settings of each host, by dialect.HostKey.
type sharedHosts map[string]sharedHost

// add records what the Ingress of r sets for its hosts. r comes from [rewriter.share].
func (all sharedHosts) add(r *reader) {
	var guard *hostGuard
	for _, f := range r.Failures {
		if name := path.Base(f.Key); f.Code == CodeAccess && (name == "auth-tls-secret" || name == "ssl-passthrough") {
			guard = &hostGuard{r.Source, f.Key}
		}
	}
	add := func(host string, tls bool) {
		h := all[dialect.HostKey(host)]
		if h.aliases == nil {
			h.aliases, h.aliasedIn = r.aliases, r.Source.Namespace
		}
		h.tls = h.tls || tls
		h.always = h.always || r.Get("ssl-always-add-https").Bool()
		h.guard = cmp.Or(h.guard, guard)
		all[dialect.HostKey(host)] = h
	}
	for _, rule := range r.in.Rules {
		if len(rule.Paths) > 0 {
			add(rule.Host, false)
		}
	}
	for _, tls := range r.in.TLS {
		for _, host := range tls.Hosts {
			add(host, true)
		}
	}
}

// guardOf returns the guard of a host or of its wildcard, or nil.
func (all sharedHosts) guardOf(host string) *hostGuard {
	host = dialect.HostKey(host)
	_, parent, _ := strings.Cut(host, ".")
	return cmp.Or(all[host].guard, all["*."+parent].guard)
}

// closes reports whether g comes from another Ingress than the path of report, and if so closes
// that path. g may be nil.
func (g *hostGuard) closes(report *dialect.Report) bool {
	if g == nil || g.Source == report.Source.Object() {
		return false
	}
	report.Decline(class.Guard, CodeAccess, pathField, "another Ingress sets %s for this whole host, which is unsupported", g.Key)
	report.Relate(g.Source)
	return true
}
