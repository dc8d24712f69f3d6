// Package engine runs the library on manifests and requests: what a proxy would
// do, without the proxy.
package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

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

// A Config is what manifests compile to. It does not change.
type Config struct {
	// RewritesOnly is set if the configuration says nothing about backends.
	RewritesOnly bool

	Set        *manifests.Set
	Decisions  []ingress.Decision
	Problems   []ingress.Problem
	Sites      []*Site
	tables     []table // in the order in which they are asked
	gateways   []gatewayTables
	gatewaysOf map[string][]int // indexes into gateways, by host
	gatewaysAt int              // the place of a listener's table among tables
	rewrite    *rewrite.Options
}

// A table has the routes of one API: the APIs rank hosts in different ways.
type table struct {
	name     string
	listener string // empty unless it belongs to a declared Gateway
	table    *route.Table[*Site]
	sites    []*Site // by index of their routes
}

// A Site is an entry, compiled.
type Site struct {
	Entry    *ingress.Entry
	Compiled *ingress.Compiled
	Picker   *split.Picker // nil unless there are several backends
	Names    []string      // of the backends, as for people
	Port     int           // that a URL must name to reach the site, or 0
}

// Load compiles the objects of set and lists what is wrong with them.
func Load(set *manifests.Set, opts *Options) (*Config, error) {
	if opts == nil {
		opts = &Options{}
	}
	configs, warnings := set.ConfigMaps(opts.ConfigMaps)
	if err := opts.checkConfigMaps(set, configs); err != nil {
		return nil, err
	}
	dispatcher, err := ingress.NewDispatcher(dialects(opts, configs)...)
	if err != nil {
		return nil, err
	}
	cluster := set.Cluster()
	maps.Copy(cluster.Classes, opts.Classes)
	if len(opts.Hosts) > 0 {
		cluster.Rewrite = &rewrite.Options{AllowedHosts: opts.Hosts}
	}
	c := &Config{Set: set, rewrite: cluster.Rewrite}
	ingresses := set.Ingresses()
	inferNginxClass(cluster.Classes, configs, ingresses)
	result := dispatcher.Dispatch(ingresses, cluster)
	c.Decisions = result.Decisions
	c.Problems = append(result.Problems, warnings...)
	c.warnUnappliedGuards(opts, configs)
	c.build("Ingress", result.Entries, cluster)
	c.attach(*cluster, opts)
	if proxies := set.HTTPProxies(); len(proxies) > 0 {
		t := contourOptions(opts).Translate(proxies, cluster)
		c.Problems = append(c.Problems, t.Problems...)
		c.build("HTTPProxy", t.Entries, cluster)
	}
	return c, nil
}

// Dialects are the names of the dialects of Ingress annotations: those of the
// rewriters, and the second that one of them reads.
func Dialects() []string {
	names := []string{"haproxy-ingress"}
	for _, r := range dialects(&Options{}, nil) {
		names = append(names, r.Rewriter.Name())
	}
	slices.Sort(names)
	return names
}

func dialects(opts *Options, configs map[string]*ingress.ConfigMap) []ingress.Registration {
	nginxOptions, haproxyOptions := nginx.Options{Handled: opts.Handled}, haproxy.Options{Handled: opts.Handled}
	traefikOptions, kongOptions := traefik.Options{Handled: opts.Handled}, kong.Options{Handled: opts.Handled}
	nginxOptions.ConfigMap = configs["nginx"]
	haproxyOptions.TechConfigMap, haproxyOptions.CommunityConfigMap = configs["haproxy"], configs["haproxy-ingress"]
	if opts.Compat {
		nginxOptions.Mode, haproxyOptions.Mode, traefikOptions.Mode, kongOptions.Mode = nginx.Compat, haproxy.Compat, traefik.Compat, kong.Compat
	}
	return []ingress.Registration{
		{Rewriter: nginx.New(&nginxOptions)},
		{Rewriter: nginxorg.New(&nginxorg.Options{Mode: nginxOptions.Mode, Handled: opts.Handled, ConfigMap: configs["nginxorg"]})},
		{Rewriter: haproxy.New(&haproxyOptions)},
		{Rewriter: traefik.New(&traefikOptions)},
		{Rewriter: contour.New(contourOptions(opts))},
		{Rewriter: kong.New(&kongOptions)},
		{Rewriter: bfe.New(&bfe.Options{RedirectHosts: opts.Hosts})},
	}
}

func contourOptions(opts *Options) *contour.Options {
	out := &contour.Options{Handled: opts.Handled}
	if opts.Compat {
		out.Mode = contour.Compat
	}
	return out
}

// build adds a table of entries.
func (c *Config) build(name string, entries []ingress.Entry, cluster *ingress.Cluster) {
	if len(entries) == 0 {
		return
	}
	t, problems := newTable(name, entries, cluster, c.addSite)
	c.Problems = append(c.Problems, problems...)
	c.tables = append(c.tables, t)
}

func newTable(name string, entries []ingress.Entry, cluster *ingress.Cluster, site func(*ingress.Entry, *ingress.Compiled) (*Site, error)) (t table, problems []ingress.Problem) {
	t.name = name
	t.table, problems = ingress.Build(entries, cluster, func(e *ingress.Entry, compiled *ingress.Compiled) (*Site, error) {
		s, err := site(e, compiled)
		if err == nil {
			t.sites = append(t.sites, s)
		}
		return s, err
	})
	return t, problems
}

func (c *Config) addSite(e *ingress.Entry, compiled *ingress.Compiled) (*Site, error) {
	s, err := newSite(e, compiled)
	if err != nil {
		return nil, err
	}
	c.Sites = append(c.Sites, s)
	return s, nil
}

func newSite(e *ingress.Entry, compiled *ingress.Compiled) (*Site, error) {
	s := &Site{Entry: e, Compiled: compiled}
	backends := make([]split.Backend, len(e.Backends))
	seen := make(map[string]int)
	for i := range e.Backends {
		name := backendName(&e.Backends[i])
		if seen[name]++; seen[name] > 1 {
			name = fmt.Sprintf("%s#%d", name, seen[name])
		}
		s.Names = append(s.Names, name)
		backends[i] = split.Backend{Name: name, Weight: e.Backends[i].Weight, Invalid: e.Backends[i].Invalid}
	}
	var err error
	if len(backends) > 1 {
		s.Picker, err = split.New(backends, nil)
	}
	return s, err
}

// backendName returns namespace/service:port, or what else there is.
func backendName(b *ingress.Backend) string {
	switch {
	case b.Service.Name == "" && b.Upstream == "":
		return "(none)"
	case b.Service.Name == "":
		return b.Upstream
	case b.Service.Port == 0:
		return strings.TrimPrefix(b.Service.Namespace+"/"+b.Service.Name, "/")
	}
	return strings.TrimPrefix(fmt.Sprintf("%s/%s:%d", b.Service.Namespace, b.Service.Name, b.Service.Port), "/")
}

// AllowedHosts are the hosts that rules may take from a request. The caller does
// not change them.
func (c *Config) AllowedHosts() []string {
	if c.rewrite == nil {
		return nil
	}
	return c.rewrite.AllowedHosts
}

// find returns the site for a request, and what the BeforeLocation hook did to
// u. An error is route.ErrNoRoute or rewrite.ErrRefused by errors.Is.
func (c *Config) find(u *rewrite.URL, r *Request) (*Site, rewrite.Result, error) {
	for _, t := range c.tablesFor(u, r, c.candidates(u.Host)) {
		s, result, err := t.table.Route(u, r.header(), program, nil)
		if !errors.Is(err, route.ErrNoRoute) {
			return s, result, err
		}
	}
	return nil, rewrite.Result{}, route.ErrNoRoute
}

func program(s *Site) *rewrite.Program { return s.Compiled.Program }
