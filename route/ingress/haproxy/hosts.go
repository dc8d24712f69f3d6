package haproxy

// What haproxy-ingress applies to a whole host, whichever Ingress asks for it.

import (
	"cmp"
	"path"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

type sharedHost struct {
	tls   bool
	guard *hostGuard
}

// A hostGuard is an unsupported annotation that covers a whole host.
type hostGuard struct {
	Source ingress.Source
	Key    string
}

// sharedHosts holds them by dialect.HostKey.
type sharedHosts map[string]sharedHost

// add records an Ingress. r is only used to find its guards.
func (all sharedHosts) add(in *ingress.Ingress, r dialect.Reader[*reader]) {
	r.Out, r.Source = new(ingress.Translation), in.Source()
	r.Find(dialect.Ingress, in.Annotations)
	var guard *hostGuard
	for _, f := range r.Failures {
		if name := path.Base(f.Key); f.Code == CodeAccess && (name == "auth-tls-secret" || name == "ssl-passthrough") {
			guard = &hostGuard{r.Source, f.Key}
		}
	}
	add := func(host string, tls bool) {
		h := all[dialect.HostKey(host)]
		all[dialect.HostKey(host)] = sharedHost{h.tls || tls, cmp.Or(h.guard, guard)}
	}
	for _, rule := range in.Rules {
		if guard != nil && len(rule.Paths) > 0 {
			add(rule.Host, false)
		}
	}
	for _, tls := range in.TLS {
		for _, host := range tls.Hosts {
			add(host, true)
		}
	}
}

// closes applies the guard of another Ingress to a path, and reports whether that
// closes it.
func (h sharedHost) closes(report *dialect.Report, compat bool) bool {
	switch {
	case h.guard == nil || h.guard.Source == report.Source.Object():
		return false
	case compat:
		report.Decline(class.Guard, CodeAccess, pathField, "another Ingress sets %s for this whole host, which is unsupported", h.guard.Key)
	case report.Closed():
		return false
	default:
		report.Warn(CodeAccess, pathField, "the controller and Compat mode apply another Ingress's %s to this whole host, but here the path is open: add the annotation to this Ingress", h.guard.Key)
	}
	report.Relate(h.guard.Source)
	return compat
}
