package main

// This file compiles a manifest and describes its problems.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// A config is a compiled manifest.
type config struct {
	site     *site.Site
	problems []string // one or more lines each, to print
	faulty   bool     // something that was asked for is not served
	empty    bool     // no Ingress, HTTPRoute or HTTPProxy could be read
}

// A loader makes configurations from manifests.
type loader struct {
	upstreams map[string][]string // addresses by service or namespace/service
	options   rewrite.Options
}

// load compiles a manifest. Objects with faults are listed in the problems and
// do not keep others from being served; the error says why nothing can be read.
func (l *loader) load(file string, data []byte) (*config, error) {
	set := new(manifests.Set)
	if err := set.Read(file, bytes.NewReader(data)); err != nil {
		return nil, err
	}
	c := new(config)
	c.reportUnserved(set)
	c.empty = len(set.Ingresses())+len(set.HTTPRoutes())+len(set.HTTPProxies()) == 0
	if c.empty && !c.faulty {
		return nil, fmt.Errorf("%s: there is no Ingress, HTTPRoute or HTTPProxy in this manifest", file)
	}
	cluster, opts := set.Cluster(), &dialects.Options{RedirectHosts: l.options.AllowedHosts}
	cluster.Rewrite = &l.options
	l.assumeServices(set, cluster, opts)
	var problems []ingress.Problem
	c.site, problems = dialects.Load(set, cluster, opts)
	for _, p := range problems {
		c.report(p.Severity, "%v: %v%s", set.Locate(p.Source, p.Origin), p, caret(set, p))
	}
	return c, nil
}

// assumeServices lets the Services that the file leaves out exist, with the ports
// that routes use. A file often has only some of them.
func (l *loader) assumeServices(set *manifests.Set, cluster *ingress.Cluster, opts *dialects.Options) {
	inFile := cluster.Service
	cluster.Service = nil
	used := make(map[string][]ingress.ServicePort)
	use := func(s ingress.Service) {
		if s.Port == 0 && l.upstream(s) != nil {
			s.Port = 80 // any number resolves the name, since -upstream has the real one
		}
		key := s.Namespace + "/" + s.Name
		used[key] = append(used[key], ingress.ServicePort{Name: s.PortName, Number: s.Port})
	}
	for _, in := range set.Ingresses() {
		paths, _ := cluster.Paths(in)
		for _, p := range paths {
			use(p.Backend.Service)
		}
	}
	draft, _ := dialects.Load(set, cluster, opts) // annotations and other kinds name Services too
	for r := range draft.Routes() {
		for _, b := range r.Entry.Backends {
			use(b.Service)
		}
	}
	cluster.Service = func(namespace, name string) (ingress.ServiceInfo, bool) {
		var info ingress.ServiceInfo
		if inFile != nil {
			info, _ = inFile(namespace, name)
		}
		if len(info.Ports) == 0 {
			info.Ports = used[namespace+"/"+name]
		}
		return info, true
	}
}

func (c *config) report(severity ingress.Severity, format string, args ...any) {
	c.problems = append(c.problems, fmt.Sprintf(format, args...))
	c.faulty = c.faulty || severity == ingress.Error
}

// reportUnserved lists malformed objects, and what this program changes about Gateways.
func (c *config) reportUnserved(set *manifests.Set) {
	for _, p := range set.Problems {
		if p.Severity != ingress.Note {
			c.report(p.Severity, "%v", p)
		}
	}
	for i, g := range set.Gateways() {
		source := ingress.Source{Kind: "Gateway", Namespace: cmp.Or(g.Namespace, "default"), Name: g.Name}.Object()
		at := set.Locate(source, rewrite.Origin{})
		if i > 0 {
			c.report(ingress.Warning, "%v: warning: %v: all Gateways share one address, and the first matching route wins: run one process for each", at, source)
		}
		for _, l := range g.Listeners {
			if l.Port != 80 && l.Port != 443 {
				c.report(ingress.Warning, "%v: warning: %v: listener %q is not served: use port 80 for -listen or 443 for -listen-tls", at, source, l.Name)
			}
		}
	}
}

// caret draws where in an annotation a problem is, if that is known.
func caret(set *manifests.Set, p ingress.Problem) string {
	o := set.Find(ingress.ObjectRef{Kind: p.Source.Kind, Namespace: p.Source.Namespace, Name: p.Source.Name})
	e, ok := errors.AsType[*annotation.Error](p.Err)
	if o == nil || !ok || e.Offset < 0 {
		return ""
	}
	return strings.ReplaceAll(strings.TrimSuffix("\n"+e.Caret(o.Annotations[e.Key]), "\n"), "\n", "\n\t")
}

// upstream returns the addresses that -upstream gives a Service, if any.
func (l *loader) upstream(s ingress.Service) []string {
	if list := l.upstreams[s.Namespace+"/"+s.Name]; list != nil {
		return list
	}
	return l.upstreams[s.Name]
}

// endpoints returns the addresses of a backend. The Handler never forwards to an
// invalid one, so -upstream cannot open a path that a guard has closed.
func (l *loader) endpoints(b *ingress.Backend) []string {
	if list := l.upstream(b.Service); list != nil {
		return list
	}
	return []string{b.Upstream}
}
