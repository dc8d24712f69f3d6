package main

// The configuration: an immutable snapshot of all sites, and how a manifest
// becomes one.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/kong"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
	"github.com/readdress/readdress/route/ingress/traefik"
	"github.com/readdress/readdress/split"
)

// A config is what one manifest compiles to. It never changes: a reload makes
// another one.
type config struct {
	table    *route.Table[*site]
	sites    map[ingress.Source]*site
	problems []string // one or more lines each, to print
	faulty   bool     // something that was asked for is not served
}

// A site is an entry, compiled, with the services behind it.
type site struct {
	entry     *ingress.Entry
	compiled  *ingress.Compiled
	backends  []split.Backend
	upstreams []*url.URL // of the backends
	proxies   []*httputil.ReverseProxy
	picker    *split.Picker
}

// A loader makes configurations from manifests.
type loader struct {
	upstreams map[string]string // host:port by service or namespace/service
	options   *rewrite.Options
	transport http.RoundTripper // of the proxies
	log       *log.Logger
}

// load compiles a manifest. Objects with faults are listed in the problems and
// do not keep others from being served; the error says why nothing can be read.
func (l *loader) load(file string, data []byte) (*config, error) {
	set := new(manifests.Set)
	if err := set.Read(file, bytes.NewReader(data)); err != nil {
		return nil, err
	}
	c := &config{sites: make(map[ingress.Source]*site)}
	c.reportUnserved(set)
	ingresses := set.Ingresses()
	if len(ingresses) == 0 && !c.faulty {
		return nil, fmt.Errorf("%s: there is no Ingress in this manifest", file)
	}
	configs, warnings := set.ConfigMaps(nil)
	d, err := ingress.NewDispatcher(l.dialects(configs)...)
	if err != nil {
		return nil, err
	}
	cluster := set.Cluster()
	cluster.Rewrite = l.options
	l.assumeServices(cluster, d, ingresses)
	result := d.Dispatch(ingresses, cluster)
	table, problems := ingress.Build(result.Entries, cluster, func(e *ingress.Entry, compiled *ingress.Compiled) (*site, error) {
		s, err := l.site(e, compiled)
		if err == nil {
			c.sites[e.Source] = s
		}
		return s, err
	})
	c.table = table
	for _, p := range slices.Concat(warnings, result.Problems, problems) {
		c.report(p.Severity, "%v: %v%s", set.Locate(p.Source, p.Origin), p, caret(set, p))
	}
	return c, nil
}

// assumeServices lets the Services that the file leaves out exist, with the ports
// that routes use. A file often has only some of them.
func (l *loader) assumeServices(cluster *ingress.Cluster, d *ingress.Dispatcher, ingresses []*ingress.Ingress) {
	inFile := cluster.Service
	cluster.Service = nil
	used := make(map[string][]ingress.ServicePort)
	use := func(s ingress.Service) {
		if s.Port == 0 && l.upstream(s) != "" {
			s.Port = 80 // any number resolves the name, since -upstream has the real one
		}
		key := s.Namespace + "/" + s.Name
		used[key] = append(used[key], ingress.ServicePort{Name: s.PortName, Number: s.Port})
	}
	for _, in := range ingresses {
		paths, _ := cluster.Paths(in)
		for _, p := range paths {
			use(p.Backend.Service)
		}
	}
	for _, e := range d.Dispatch(ingresses, cluster).Entries { // annotations name Services too
		for _, b := range e.Backends {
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

// reportUnserved lists malformed objects, and routes that are not Ingresses.
func (c *config) reportUnserved(set *manifests.Set) {
	for _, p := range set.Problems {
		if p.Severity != ingress.Note {
			c.report(p.Severity, "%v", p)
		}
	}
	for _, o := range set.Objects() {
		if o.Ref.Kind == "HTTPRoute" || o.Ref.Kind == "HTTPProxy" {
			c.report(ingress.Error, "%v: error: %v: it is not served: this gateway reads only Ingresses", o.Position(), o.Source())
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

// dialects are the controllers whose annotations the gateway reads.
func (l *loader) dialects(configs map[string]*ingress.ConfigMap) []ingress.Registration {
	redirects := &bfe.Options{}
	if l.options != nil {
		redirects.RedirectHosts = l.options.AllowedHosts
	}
	return []ingress.Registration{
		{Rewriter: bfe.New(redirects)},
		{Rewriter: nginx.New(&nginx.Options{ConfigMap: configs["nginx"]})},
		{Rewriter: nginxorg.New(&nginxorg.Options{ConfigMap: configs["nginxorg"]})},
		{Rewriter: traefik.New(nil)},
		{Rewriter: contour.New(nil)},
		{Rewriter: kong.New(nil)},
		// The last to be asked: it takes those without a class.
		{Rewriter: haproxy.New(&haproxy.Options{TechConfigMap: configs["haproxy"], CommunityConfigMap: configs["haproxy-ingress"]})},
	}
}

// upstream returns the address that -upstream gives a Service, if any.
func (l *loader) upstream(s ingress.Service) string {
	return cmp.Or(l.upstreams[s.Namespace+"/"+s.Name], l.upstreams[s.Name])
}

// site makes the site of an entry.
func (l *loader) site(e *ingress.Entry, compiled *ingress.Compiled) (*site, error) {
	s := &site{entry: e, compiled: compiled}
	for i := range e.Backends {
		b := &e.Backends[i]
		s.backends = append(s.backends, split.Backend{
			Name: b.Service.Namespace + "/" + b.Service.Name, Weight: b.Weight, Invalid: b.Invalid,
		})
		s.upstreams = append(s.upstreams, &url.URL{Scheme: cmp.Or(b.Scheme, "http"), Host: cmp.Or(l.upstream(b.Service), b.Upstream)})
		s.proxies = append(s.proxies, l.proxy(s, i, compiled.Back))
	}
	var err error
	s.picker, err = split.New(s.backends, nil)
	return s, err
}

// carryOver lets sites of old that c has too take their turns from where they
// are; with the same weights, as if nothing had happened. c must not be in use.
func (c *config) carryOver(old *config) error {
	if old == nil {
		return nil
	}
	for source, s := range c.sites {
		before := old.sites[source]
		if before == nil {
			continue
		}
		picker, err := before.picker.With(s.backends)
		if err != nil {
			return fmt.Errorf("%v: %w", source, err)
		}
		s.picker = picker
	}
	return nil
}
