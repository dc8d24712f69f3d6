package nginx

// This file has what the controller does without being asked, for Options.DropIn.

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

var controllerSource = ingress.Source{Kind: ingress.KindController, Namespace: "ingress-nginx", Name: "default-server"}.Object()

const usualHSTS = "max-age=31536000; includeSubDomains"

var usualTimeouts = ingress.Timeouts{Connect: 5 * time.Second, Read: time.Minute, Write: time.Minute}

// addDefaults fills in what neither an annotation nor the ConfigMap has set.
func (o *object) addDefaults() {
	t := &o.Timeouts
	t.Connect, t.Read, t.Write = cmp.Or(t.Connect, usualTimeouts.Connect), cmp.Or(t.Read, usualTimeouts.Read), cmp.Or(t.Write, usualTimeouts.Write)
	if *t == usualTimeouts {
		o.byDefault(ingress.SettingTimeouts)
	}
	if o.maxBodySize == 0 {
		o.maxBodySize = 1 << 20
		o.byDefault(ingress.SettingBodyLimit)
	}
}

// checkWords applies annotation-value-word-blocklist.
func (o *object) checkWords(annotations map[string]string) {
	if len(o.globals.blockedWords) == 0 {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		for _, word := range o.globals.blockedWords {
			if i := strings.Index(annotations[key], word); i >= 0 && strings.HasPrefix(key, prefix) {
				o.reject(CodeValue, rewrite.Origin{Key: key, Offset: i}, "annotation-value-word-blocklist in the ConfigMap forbids %.64q: remove it", word)
				return
			}
		}
	}
}

// A repair says what happens to the requests for a backend that did not resolve. With the zero
// repair they reach it after all.
type repair struct {
	status int
	to     string
}

// repairBackends changes what happens to the backends that did not resolve, and their
// problems from index first on.
func (o *object) repairBackends(first int) {
	c, outcomes := cmp.Or(o.cluster, new(ingress.Cluster)), make(map[ingress.Source]repair)
	for i := range o.paths {
		b, at := &o.paths[i].Backend, o.paths[i].Source
		if !b.Invalid {
			continue
		}
		if o.paths[i].Default {
			at = o.Source
		}
		info, exists := ingress.ServiceInfo{}, true
		if c.Service != nil {
			info, exists = c.Service(b.Service.Namespace, b.Service.Name)
		}
		unchecked, _ := (&ingress.Cluster{Domain: c.Domain}).Resolve(b.Service.Namespace, ingress.BackendRef{Service: b.Service.Name, Port: b.Service.Port})
		switch {
		case b.Service.Name == "" && o.lenientBackends:
			b.InvalidStatus, outcomes[at] = 404, repair{status: 404}
		case unchecked.Invalid:
		case info.External && b.Service.Port != 0 && o.lenientBackends:
			*b, outcomes[at] = unchecked, repair{}
		case !exists && o.canary != nil && o.skipsMissingCanary:
			*b, outcomes[at] = unchecked, repair{to: "the main Ingress"}
		case !exists && o.fallback != nil:
			*b, outcomes[at] = unchecked, repair{to: "the default-backend"}
		}
	}
	kept := o.Out.Problems[:first]
	for _, p := range o.Out.Problems[first:] {
		why, unresolved := p.Err.(*cause.Backend)
		switch outcome, changed := outcomes[p.Source]; {
		case !unresolved:
		case changed && outcome == repair{}:
			continue
		case outcome.to != "":
			p.Status, p.Detail = 0, why.Detail("go to "+outcome.to)
		default:
			p.Status = cmp.Or(outcome.status, o.Status())
			p.Detail = why.Answered(p.Status)
		}
		kept = append(kept, p)
	}
	o.Out.Problems = kept
}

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
	if maps.DeleteFunc(lists, func(key, _ string) bool { return !strings.HasPrefix(key, "block-") }); len(lists) == 0 {
		return
	}
	discarded := new(ingress.Translation)
	config := annotations.ReadConfig(&ingress.ConfigMap{Namespace: r.ConfigMap.Namespace, Name: r.ConfigMap.Name, Data: lists}, r.Handled, discarded)
	r.read(&ingress.Ingress{Namespace: controllerSource.Namespace, Name: controllerSource.Name}, e, config, discarded).Finish(entry)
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
