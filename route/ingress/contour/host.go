package contour

// This file applies the guards and limits of a virtual host to its routes, and its guards to the
// Ingress paths with the same host.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A hostField is a field of a virtual host that applies to its routes, such as a guard. Each
// has a report of its own, because a route can replace or disable it.
type hostField struct {
	name     string
	report   *dialect.Report
	problems []ingress.Problem
}

// hostFields reads the fields of f that have no counterpart in a VirtualHost or its TLS.
func (f field) hostFields(names []string, values *unreadValues) (list []hostField) {
	for _, name := range names {
		own, first := f.apart(), len(f.Out.Problems)
		own.unread([]string{name}, values)
		if own.Closed() || len(own.Policies) > 0 {
			list = append(list, hostField{name, own.Report, slices.Clone(f.Out.Problems[first:])})
		}
	}
	return list
}

// tlsFields is hostFields for the TLS of a virtual host, below which an address list is misplaced.
func (f field) tlsFields(names []string, values *unreadValues) []hostField {
	list := f.hostFields(slices.DeleteFunc(slices.Clone(names), isIPPolicy), values)
	own, first := f.apart(), len(f.Out.Problems)
	own.closeForMisplacedLists(names, values.field("tls"))
	if len(f.Out.Problems) > first {
		list = append(list, hostField{"ipAllowPolicy", own.Report, slices.Clone(f.Out.Problems[first:])})
	}
	return list
}

func (h hostField) is(name string) bool { return strings.EqualFold(h.name, name) }

func (h hostField) isAddressList() bool { return h.is("ipAllowPolicy") || h.is("ipDenyPolicy") }

// isOfTLS reports whether Contour sets h on the listener for https, where it covers every route.
func (h hostField) isOfTLS() bool { return h.is("authorization") || h.is("clientValidation") }

// isLiftedBy reports whether a route with the given values replaces or disables h.
func (h hostField) isLiftedBy(route *unreadValues) bool {
	switch {
	case route == nil:
		return false
	case h.isAddressList():
		return len(route.IPAllowPolicy)+len(route.IPDenyPolicy) > 0
	case h.is("rateLimitPolicy"):
		return route.field("rateLimitPolicy").Get("local").Exists()
	case h.is("authorization"):
		return route.AuthPolicy.Disabled
	case h.is("jwtProviders"):
		return route.JWTVerificationPolicy.Disabled
	}
	return false
}

// inherit gives a route the fields of its host that it does not lift. route may be nil.
func (f field) inherit(host []hostField, route *unreadValues) {
	for _, h := range host {
		if !h.isLiftedBy(route) {
			f.Include(h.report)
		}
	}
}

// A guardedHost is what guardIngresses needs to know about a root.
type guardedHost struct {
	class  string // after Cluster.Classes
	fields []hostField
}

// guardIngresses gives the paths of Contour's Ingresses the guards of the root that has the same
// host and class. An address list covers both schemes. Authorization and client certificates cover
// only https, which lets the Ingress of an ACME solver answer its challenge over http.
func guardIngresses(r *ingress.Result, hosts map[string]guardedHost) {
	classes := ownIngresses(r)
	if len(classes) == 0 || len(hosts) == 0 {
		return
	}
	g := ingressGuard{reported: make(map[reportedField]bool)}
	for _, e := range r.Entries {
		host := hosts[dialect.HostKey(e.Pattern.Host)]
		class, isOwn := classes[e.Source.Object()]
		if !isOwn || class != host.class || len(e.Backends) == 0 {
			g.Entries = append(g.Entries, e)
			continue
		}
		g.apply(&e, host.fields, hostField.isAddressList, "")
		if e.When.Scheme == "http" || !slices.ContainsFunc(host.fields, hostField.isOfTLS) {
			g.Entries = append(g.Entries, e)
			continue
		}
		secure := e
		secure.When.Scheme = "https"
		g.apply(&secure, host.fields, hostField.isOfTLS, " over https")
		if e.When.Scheme == "https" {
			g.Entries = append(g.Entries, secure)
			continue
		}
		secure.Source, e.When.Scheme = dialect.Part(e.Source, "over TLS"), "http"
		g.Entries = append(g.Entries, secure, e)
	}
	r.Entries, r.Problems = g.Entries, append(r.Problems, g.Problems...)
}

// ownIngresses returns the class of each Ingress that this dialect has read.
func ownIngresses(r *ingress.Result) map[ingress.Source]string {
	classes := make(map[ingress.Source]string)
	for _, d := range r.Decisions {
		if d.Rewriter != defaultClass {
			continue
		}
		classes[d.Ingress.Object()] = defaultClass
		if d.Class != "" {
			classes[d.Ingress.Object()] = d.Class
		}
	}
	return classes
}

// An ingressGuard collects the results of guardIngresses.
type ingressGuard struct {
	ingress.Translation
	reported map[reportedField]bool
}

type reportedField struct {
	ingress ingress.Source
	field   *dialect.Report
}

// apply gives e the selected fields. If a field closes e, the problems of that field are reported
// again, once, for the Ingress of e. scheme is only a part of that message.
func (g *ingressGuard) apply(e *ingress.Entry, fields []hostField, selected func(hostField) bool, scheme string) {
	path := dialect.Report{Out: &g.Translation, Source: e.Source.Object(), Policies: e.Policies}
	for _, h := range fields {
		if !selected(h) {
			continue
		}
		path.Include(h.report)
		key := reportedField{path.Source, h.report}
		if g.reported[key] || !h.report.Closed() {
			continue
		}
		g.reported[key] = true
		path.Where = fmt.Sprintf("%s of the HTTPProxy for %s covers this Ingress%s: ", h.name, e.Pattern.Host, scheme)
		for _, p := range h.problems {
			p.Related = []ingress.Source{p.Source}
			path.Adopt(p, rewrite.Origin{})
		}
	}
	path.Finish(e)
}
