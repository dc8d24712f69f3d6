package nginx

// This file adds what belongs to no Ingress: the routes for unknown hosts, and the global settings.

import (
	"cmp"
	"maps"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

const usualHSTS = "max-age=31536000; includeSubDomains"

// writeDefaultServer writes the routes that the controller has for unknown hosts.
func (r *rewriter) writeDefaultServer(p *plan, e env, out *ingress.Translation) {
	const healthPath = "/healthz"
	s := cmp.Or(p.servers[""], new(server))
	if e.servesHealth && s.paths[pathKey{path: healthPath}] == nil && s.paths[pathKey{path: healthPath, exact: true}] == nil {
		out.Entries = append(out.Entries, ingress.Entry{
			Source: dialect.Part(controllerSource, "health"), Pattern: route.Pattern{Path: healthPath, Type: route.Exact, Priority: s.top},
			Response: &ingress.Response{Status: 200},
		})
	}
	if b := e.globals.defaultBackend; b != nil && !s.hasRoot && s.defaultBackend() == nil {
		entry := ingress.Entry{Source: dialect.Part(controllerSource, "default-backend"), Pattern: route.Pattern{Path: "/"}, Backends: []ingress.Backend{*b}}
		r.applyBlockLists(&entry, e)
		out.Entries = append(out.Entries, entry)
	}
}

// applyBlockLists gives entry the only guards of the ConfigMap that the controller applies
// outside Ingresses. Their problems have been reported with the other keys.
func (r *rewriter) applyBlockLists(entry *ingress.Entry, e env) {
	lists := maps.Clone(e.settings)
	maps.DeleteFunc(lists, func(key, _ string) bool { return !strings.HasPrefix(key, "block-") })
	if len(lists) == 0 {
		return
	}
	discarded := new(ingress.Translation)
	onlyLists := &ingress.ConfigMap{Namespace: r.ConfigMap.Namespace, Name: r.ConfigMap.Name, Data: lists}
	config := annotations.ReadConfig(onlyLists, r.Handled, discarded)
	empty := &ingress.Ingress{Namespace: controllerSource.Namespace, Name: controllerSource.Name}
	r.read(empty, e, config, discarded).Finish(entry)
}

// finish gives all entries the global settings, and the controller's status for a path
// that it cannot serve.
func (g *globals) finish(out *ingress.Translation) {
	for i := range out.Entries {
		e := &out.Entries[i]
		for j := range e.Backends {
			if b := &e.Backends[j]; b.Invalid {
				b.InvalidStatus = cmp.Or(b.InvalidStatus, g.ClosedStatus)
			}
		}
		if len(e.Backends) > 0 && !e.IsClosed() {
			e.Compression = g.compression
		}
		if e.When.Scheme != "http" {
			e.HSTS = g.hsts
		}
		if e.HSTS == usualHSTS {
			e.Defaults = g.extend(e.Defaults, ingress.SettingHSTS)
		}
		if len(e.ResponseHeaders) == 1 && e.ResponseHeaders[0] == ownServer {
			e.Defaults = g.extend(e.Defaults, ingress.SettingResponseHeaders)
		}
	}
}
