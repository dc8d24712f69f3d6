// Package engine runs the library on manifests and requests: what a proxy would
// do, without the proxy.
package engine

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/ingress/indialects"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// A Config is what manifests, rules or entries compile to. It does not change.
type Config struct {
	// RewritesOnly is set if the configuration says nothing about backends.
	RewritesOnly bool
	// Rules is set if the configuration is a rule file.
	Rules *RuleFile
	// Entries is set if it is a file of entries.
	Entries *EntryFile

	Set       *manifests.Set
	Objects   *dialects.Objects // those of Set that were loaded; nil without manifests
	Decisions []ingress.Decision
	Problems  []ingress.Problem
	// Refusals say why the gateway would refuse the manifests. Load keeps them out of Problems.
	Refusals  []ingress.Problem
	Wording   Wording // for the remedies of Problems
	Sites     []*Site
	siteOf    map[*site.Route]*Site
	site      *site.Site
	refused   *site.Site                          // site as the gateway gets it, which matters only if there are Refusals
	written   *site.Site                          // see Written; nil without manifests
	tables    map[*site.Site]*table               // for the parts of site
	addresses func() map[ingress.Source][]address // nil without manifests
	dialects  map[ingress.Source]string           // of the Ingresses
	gateways  []dialects.CompiledGateway
	opts      Options // those of Load
	rewrite   *rewrite.Options
}

// A table has the routes of one API: the APIs rank hosts in different ways.
type table struct {
	name     string
	listener string // empty unless it belongs to a declared Gateway
	routes   *site.Site
	sites    []*Site // by index of their routes
}

// A Site is a route with what the commands need to describe it.
type Site struct {
	*site.Route
	Names []string // of the backends, as for people
	Port  int      // that a URL must name to reach the site, or 0
}

// Load compiles the objects of set and lists what is wrong with them.
func Load(set *manifests.Set, opts *Options) (*Config, error) {
	if opts == nil {
		opts = &Options{}
	}
	if err := opts.checkConfigMaps(set); err != nil {
		return nil, err
	}
	cluster := dialects.ClusterOf(set, opts.dialects())
	maps.Copy(cluster.Classes, opts.Classes)
	cluster.AlwaysHTTPS = opts.AlwaysHTTPS
	if len(opts.Hosts) > 0 {
		cluster.Rewrite = &rewrite.Options{AllowedHosts: opts.Hosts}
	}
	objects := dialects.ObjectsOf(set, opts.dialects())
	if opts.Select != nil {
		opts.Select(objects)
	}
	compiled := objects.Compile(cluster, opts.dialects())
	loaded := indialects.Unrefused(compiled)
	c := &Config{
		Set:       set,
		Objects:   objects,
		Wording:   opts.Wording,
		Decisions: loaded.Decisions,
		Problems:  loaded.Problems,
		Refusals:  compiled.Problems[len(loaded.Problems):],
		refused:   compiled.Site,
		site:      loaded.Site,
		written:   indialects.WithoutStandIns(loaded),
		rewrite:   cluster.Rewrite,
		opts:      *opts,
		dialects:  make(map[ingress.Source]string),
	}
	c.addresses = sync.OnceValue(c.addressesOf)
	for _, d := range c.Decisions {
		c.dialects[d.Ingress.Object()] = d.Rewriter
	}
	c.addTable("Ingress", loaded.Ingresses, c.addSite)
	c.addGateways(loaded.Gateways)
	for part := range c.site.Parts(site.Request{}) {
		switch {
		case part == loaded.HTTPProxies: // it is not asked if the table of Ingresses has all its routes
			c.addTable("HTTPProxy", part, c.addSite)
		case c.tables[part] == nil: // behind the other kinds: the default server of ingress-nginx, or stand-ins
			c.addTable("Ingress", part, c.addSite)
		}
	}
	c.hideCopies()
	c.Sites = slices.DeleteFunc(c.Sites, func(s *Site) bool { return s.Entry.Role == ingress.RoleOtherPort })
	return c, nil
}

// AsGateway makes c answer as the gateway would, which is with 500 if it refuses the manifests.
func (c *Config) AsGateway() {
	if len(c.Refusals) > 0 {
		c.site, c.Problems, c.Refusals = c.refused, slices.Concat(c.Problems, c.Refusals), nil
	}
}

// DialectOf returns the dialect that has read an Ingress, or "".
func (c *Config) DialectOf(object ingress.Source) string { return c.dialects[object] }

// Object returns the usable object that a source belongs to, or nil.
func (c *Config) Object(s ingress.Source) *manifests.Object {
	if c.Set == nil {
		return nil
	}
	return c.Set.Find(ingress.ObjectRef{Kind: s.Kind, Namespace: s.Namespace, Name: s.Name})
}

// Handled returns [Options.Handled].
func (c *Config) Handled() []string { return c.opts.Handled }

// IsDropIn returns [Options.DropIn].
func (c *Config) IsDropIn() bool { return c.opts.DropIn }

// ConfigMaps returns the ConfigMaps of the controllers, by dialect.
func (c *Config) ConfigMaps() map[string]*ingress.ConfigMap {
	found, _ := c.Set.ConfigMaps(c.opts.ConfigMaps) // the loader has reported the problems
	return found
}

// FurtherConfigMaps returns those that configure a controller beside the ones of [Config.ConfigMaps].
func (c *Config) FurtherConfigMaps() (list []ingress.Source) {
	_, problems := c.Set.ConfigMaps(c.opts.ConfigMaps)
	for _, p := range problems {
		if p.Code == manifests.CodeKind {
			list = append(list, p.Source)
		}
	}
	return list
}

// Dialects are the names of the dialects of Ingress annotations.
func Dialects() []string {
	all, _ := dialects.Names()
	return all
}

// addTable adds a part of c.site, and calls siteFor for each of its routes.
func (c *Config) addTable(name string, routes *site.Site, siteFor func(*site.Route) *Site) *table {
	if c.tables == nil {
		c.tables, c.siteOf = make(map[*site.Site]*table), make(map[*site.Route]*Site)
	}
	t := &table{name: name, routes: routes}
	for r := range routes.Routes() {
		s := siteFor(r)
		c.siteOf[r], t.sites = s, append(t.sites, s)
	}
	c.tables[routes] = t
	return t
}

// hideCopies removes from c.Sites the entries that only repeat a route of the same host
// in the table of another kind, so that they are not counted or converted twice.
func (c *Config) hideCopies() {
	pathOf := func(s *Site) ingress.Source {
		path := s.Entry.Source
		path.Part = strings.ToLower(s.Entry.Pattern.Host)
		return path
	}
	copies, originals := make(map[*Site]bool), make(map[ingress.Source]bool)
	for _, t := range c.tables {
		for _, s := range t.sites {
			if s.Entry.Source.Kind != t.name {
				copies[s] = true
			} else if t.name != "Ingress" { // their table comes first, so they need no copy
				originals[pathOf(s)] = s.Entry.Closed != ingress.CodeBypass || originals[pathOf(s)]
			}
		}
	}
	c.Sites = slices.DeleteFunc(c.Sites, func(s *Site) bool { return copies[s] && originals[pathOf(s)] })
}

func (c *Config) addSite(r *site.Route) *Site {
	s := &Site{Route: r, Names: r.BackendNames()}
	c.Sites = append(c.Sites, s)
	return s
}

// AllowedHosts are the hosts that rules may take from a request. The caller does
// not change them.
func (c *Config) AllowedHosts() []string {
	if c.rewrite == nil {
		return nil
	}
	return c.rewrite.AllowedHosts
}
