package dialects

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/insite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/enforcers"
	"github.com/readdress/readdress/route/ingress/internal/iningress"
	"github.com/readdress/readdress/route/ingress/internal/inmanifests"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file is the loader, which turns objects into a Site. Ingresses, HTTPProxies and each listener of a
// Gateway get separate routing tables. An open / in one table must not serve an /admin that another table
// guards for the same Service, so Compile works in this order:
//
//  1. Translate all objects into entries, and collect the guarded paths that are in no table (unserved),
//     such as those of rejected objects.
//  2. Index the guarded and closed (protected) entries of all tables. This needs all of step 1.
//  3. Protect each table against the paths of 1 and 2 (see finish), and compile it. Where a wider host would
//     get an unserved path, this collects a stand-in, which is a closed copy of the path.
//  4. Join the tables. Those for the stand-ins come last, and are complete only after all of step 3.

// Objects are the objects that define routes. Get them from files with [ObjectsOf], or
// fill them in from a controller's caches. The objects that they refer to, such as
// Services, come from an [ingress.Cluster].
type Objects struct {
	Ingresses   []*ingress.Ingress // with any default class applied
	Gateways    []*gateway.Gateway
	HTTPRoutes  []*gateway.HTTPRoute
	HTTPProxies []*contour.HTTPProxy
	// BackendTLSPolicies apply to the backends of HTTPRoutes.
	BackendTLSPolicies []*gateway.BackendTLSPolicy
	// Dropped are the guarded paths of objects that could not be decoded, as
	// manifests.Set.Dropped returns them.
	Dropped []ingress.Entry

	// ObjectsOf sets these.
	files         *manifests.Set
	configMaps    map[string]*ingress.ConfigMap // by dialect
	allConfigMaps []*ingress.ConfigMap
	releases      []*release
	inManifests   []*ingress.Ingress // all of them, even if the caller removes some
	implied       []string           // the dialects that objects other than Ingresses point to
	problems      []ingress.Problem
}

// A Config is what objects compile to. None of its Sites is nil.
type Config struct {
	// Site serves everything on one address. It tries Ingresses, HTTPRoutes and
	// HTTPProxies in that order, as [site.Join] describes. An Ingress without a host
	// therefore also takes requests for the hosts of the other two, except that in Compat
	// mode Contour's Ingresses and HTTPProxies share one table.
	//
	// It also closes the guarded paths that are not served and would fall to a wider host. If there are
	// any, each part is joined with the tables that close them, and so has no [site.Site.Table].
	Site *site.Site

	// These are the parts of Site. In Compat mode, Ingresses also has the routes of HTTPProxies
	// that compete with Contour's Ingresses, as [contour.Options.Merge] describes.
	Ingresses, HTTPProxies *site.Site
	Gateways               []CompiledGateway // in the order given, then an inferred one

	Decisions []ingress.Decision    // which dialect has read each Ingress
	Routes    []gateway.RouteStatus // the status of each HTTPRoute
	Problems  []ingress.Problem

	owners          owners
	withoutStandIns *site.Site // Site without the tables of stand-ins
	sound           *Config    // with the Sites as they were before wrapParts, or nil
}

// Compile translates and compiles the objects, which it does not modify. An object with
// problems does not keep the others from being served. c and opts may be nil.
//
// An HTTPRoute is served on the ports of its listeners, as [site.Select] describes.
// Without any Gateway, those are 80 and 443.
//
// Objects from [ObjectsOf] are the exception. If their files have a mistake that may have lost a guard, all
// Sites of the Config are refused, as [site.Site.Err] describes, and a problem with [ingress.CodeLostGuard]
// names the mistake. The manual [lists those mistakes].
//
// [lists those mistakes]: https://github.com/readdress/readdress/blob/main/docs/gateway/policies.md#files-that-may-have-lost-a-guard
func (o *Objects) Compile(c *ingress.Cluster, opts *Options) *Config {
	// Step 1: translate.
	l := o.load(c, opts, (*loader).translateAll)
	ingresses, attached, proxies := l.ingresses, l.attached, l.proxies

	// Step 2: index the protected entries.
	l.addProtected(ingresses.Entries)
	l.addProtected(proxies.Entries)
	l.addProtected(attached.Outside)
	for _, g := range attached.Gateways {
		for i := range g.Listeners {
			l.addProtected(g.Listeners[i].Entries)
		}
	}
	l.guards, l.standIns = l.guardsByTarget(), l.newStandIns()

	// Step 3: protect and compile each table.
	config := &Config{Decisions: ingresses.Decisions, Routes: attached.Routes, owners: l.owners}
	var ingressProblems, routeProblems, proxyProblems []ingress.Problem
	// The default server of ingress-nginx answers for unknown hosts. If other tables follow, it would take
	// their requests, so it is cut out here and gets a table behind them.
	entries, defaultServer := l.cutDefaultServer(ingresses.Entries)
	config.Ingresses, ingressProblems = l.compile(entries, nil, l.ingressCluster(ingresses))
	config.Gateways, routeProblems = l.compileGateways(attached.Gateways)
	config.HTTPProxies, proxyProblems = l.compile(proxies.Entries, proxies.Outside, &l.cluster)

	// Step 4: join the tables. The Ingresses come first, and their rules without a host match any host. The two
	// wrappers make them pass over the hosts of another namespace's HTTPProxies, and over names such as
	// a.b.example below Contour's *.example.
	parts := []*site.Site{l.skippingDeeperNames(l.skippingProxyHosts(config.Ingresses)), l.joinGateways(config.Gateways)}
	if l.merged {
		proxyProblems = nil // the HTTPProxies are in the table of Ingresses, which has reported their problems
	} else {
		parts, ingressProblems = append(parts, config.HTTPProxies), withoutRepeated(ingressProblems, proxyProblems)
	}
	if defaultServer != nil {
		// The Ingresses belong to the same controller, so their paths are protected first (see finish).
		s, problems := l.compile(defaultServer, entries, &l.cluster)
		parts, ingressProblems = append(parts, s), append(ingressProblems, problems...)
	}
	config.withoutStandIns = site.Join(parts...)
	last := l.compileStandIns()
	config.Site = site.Join(append(parts, last...)...)
	config.Problems = slices.Concat(ingresses.Problems, ingressProblems, attached.Problems, routeProblems, proxies.Problems, proxyProblems)
	if len(last) > 0 { // a program may serve a part alone
		config.wrapParts(func(part *site.Site) *site.Site { return site.Join(append([]*site.Site{part}, last...)...) })
	}
	if o.files != nil {
		config.refuse(inmanifests.LostGuards(o.files, config.Problems, l.opts.Handled), l.unserved)
	}
	return config
}

// refuse reports the lost guards, and refuses all Sites of c if there is one. The unserved paths
// get routes, so that a Site which is joined with that of c does not get their requests.
func (c *Config) refuse(lost []*ingress.LostGuardError, unserved []ingress.Entry) {
	if len(lost) == 0 {
		return
	}
	refused := func(s *site.Site) *site.Site { return insite.WithRefusal(s, lost[0]) }
	c.wrapParts(refused)
	c.Problems = slices.Clone(c.Problems)
	for _, e := range lost {
		c.Problems = append(c.Problems, advice.Refusal(e))
	}
	closed, _ := site.New(unserved, nil) // c has their problems
	c.Site = refused(site.Join(c.Site, closed))
}

// wrapParts replaces each part of c.Site in c, and keeps the original Config in c.sound.
func (c *Config) wrapParts(wrap func(*site.Site) *site.Site) {
	c.sound = cmp.Or(c.sound, new(*c))
	c.Ingresses, c.HTTPProxies = wrap(c.Ingresses), wrap(c.HTTPProxies)
	c.Gateways = slices.Clone(c.Gateways)
	for i := range c.Gateways {
		g := &c.Gateways[i]
		g.Sites = slices.Clone(g.Sites)
		for j := range g.Sites {
			g.Sites[j] = wrap(g.Sites[j])
		}
	}
}

// Dispatch translates and protects only the Ingresses, for callers that want their entries
// without the Site that [Objects.Compile] makes.
//
// Two controllers use the class nginx. If c does not say which, and only one has a
// ConfigMap, that one gets the class. The problems include the guards in ConfigMaps that
// have no effect.
//
// A guarded path that is not served can stay open, as [ingress.Translation.Protect] describes.
func (o *Objects) Dispatch(c *ingress.Cluster, opts *Options) *ingress.Result {
	l := o.load(c, opts, (*loader).translateIngresses)
	result := l.ingresses
	t := l.finish(result.Entries, nil, &l.cluster)
	result.Entries, result.Problems = t.Entries, append(result.Problems, t.Problems...)
	return result
}

// A loader is the state of one translation.
type loader struct {
	Objects
	opts             Options
	cluster          ingress.Cluster
	unserved         []ingress.Entry                     // guarded paths in no table; attached has those of HTTPRoutes
	ofProtectedHosts map[tableKey][]*ingress.Entry       // the entries, open ones too, of hosts with a protected entry
	guards           map[ingress.Target][]*ingress.Entry // the guarded entries, served or not, by Service
	hiding           map[string][]*ingress.Entry         // by a guarded host, the narrower hosts' entries, which hide its guard
	assumed          map[ingress.Source]bool             // the Ingresses without a class that were given one
	releaseOf        map[ingress.Source]*release         // the controller's installation, if the Ingress's class has one
	owners           owners                              // empty without Options.HostOwners
	standIns         *standIns                           // nil unless the tables are joined to one Site

	// What the objects translate to.
	ingresses *ingress.Result
	hosts     []nginx.Host // for Options.OnNginxHost
	attached  gateway.Attachment
	proxies   ingress.Translation
	merged    bool // all entries of proxies have been copied into ingresses
}

// load returns a loader on which translate has run, within one budget for each namespace.
func (o *Objects) load(c *ingress.Cluster, opts *Options, translate func(*loader)) *loader {
	cluster := *cmp.Or(c, &ingress.Cluster{})
	opts = cmp.Or(opts, &Options{})
	cluster.RouteBudget = cmp.Or(opts.RouteBudget, cluster.RouteBudget)
	ledger := budget.New(cluster.RouteBudget)
	budget.Carry(&cluster, ledger)
	l := ledger.Run(func() *loader {
		l := o.newLoader(&cluster, opts)
		translate(l)
		return l
	})
	for _, h := range l.hosts {
		opts.OnNginxHost(h)
	}
	return l
}

func (o *Objects) newLoader(c *ingress.Cluster, opts *Options) *loader {
	l := &loader{Objects: *o, opts: *opts, cluster: *c, unserved: slices.Clip(o.Dropped), ofProtectedHosts: make(map[tableKey][]*ingress.Entry)}
	if opts.OnNginxHost != nil { // ledger.Run may translate twice, so load calls it at the end
		l.opts.OnNginxHost = func(h nginx.Host) { l.hosts = append(l.hosts, h) }
	}
	l.opts.ConfigMaps, l.cluster.Classes = merged(o.configMaps, l.opts.ConfigMaps), merged(l.cluster.Classes, nil)
	l.Ingresses = dialect.ShareGroupGuards(o.Ingresses) // a copy, which the loader may change
	l.cluster.DeferProtection = true                    // see finish
	// Work out from the manifests which controller, and which installation of it, reads each Ingress.
	l.inferNginxClass()
	l.assignReleases()
	l.assumed = l.assumeClass(c)
	if l.opts.Enforce != nil {
		l.cluster.Enforce = enforcers.Share(l.opts.Enforce)
	}
	if c.Object != nil {
		l.cluster.Object = shareSecrets(c.Object)
	}
	return l
}

// shareSecrets looks each Secret up once, because that may mean encoding it.
func shareSecrets(object func(ingress.ObjectRef) ([]byte, bool)) func(ingress.ObjectRef) ([]byte, bool) {
	found := make(map[ingress.ObjectRef][]byte)
	return func(ref ingress.ObjectRef) ([]byte, bool) {
		text, ok := found[ref]
		if !ok {
			if text, ok = object(ref); ok && ref.Kind == "Secret" {
				found[ref] = text
			}
		}
		return text, ok
	}
}

func (l *loader) translateAll() {
	l.dispatch()
	l.attached = gateway.Attach(l.Gateways, l.HTTPRoutes, l.gatewayCluster(), l.gatewayOptions())
	l.proxies = l.translateProxies()
	l.unserved = append(l.unserved, l.proxies.Outside...)
	l.mergeContour()
}

// translateIngresses also reads the HTTPProxies, for the guards that they give to Ingresses.
func (l *loader) translateIngresses() {
	l.dispatch()
	if len(l.HTTPProxies) > 0 {
		l.translateProxies()
	}
}

// dispatch has each Ingress translated by the dialect of its controller, and sets l.ingresses.
func (l *loader) dispatch() {
	var result *ingress.Result
	if l.opts.HostOwners {
		result = l.dispatchApart()
	} else {
		result = l.newDispatcher().dispatch(l.Ingresses, &l.cluster)
		l.addDefaultServer(result)
		result.Problems = append(result.Problems, l.crossings(result.Decisions)...) // settings that affect other namespaces
	}
	l.checkConfigMaps(result)
	for i := range result.Decisions {
		if d := &result.Decisions[i]; l.assumed[d.Ingress] {
			d.Class, d.Known = "", false // the class was only the loader's guess
		}
	}
	// The dialects know more guards than a Dispatcher does, such as snippets, so addUnclaimed replaces its list.
	result.Outside = slices.DeleteFunc(result.Outside, func(e ingress.Entry) bool { return e.Closed == ingress.CodeUnmatched })
	l.addUnclaimed(result.Decisions)
	l.unserved = append(l.unserved, result.Outside...)
	l.ingresses = result
}

// finish keeps the entries of one table from bypassing guarded paths, and applies the options Edit, AppProtocol
// and CheckBackend. The dialects leave the protection to the loader, because none of them sees the other tables.
// outside are further paths of the same controller, which are protected before those of the other tables.
func (l *loader) finish(entries, outside []ingress.Entry, c *ingress.Cluster) ingress.Translation {
	t := ingress.Translation{Entries: entries, Outside: outside}
	switch {
	case l.opts.unprotected: // only for predicting what a real controller does
	case l.standIns != nil: // for Compile
		iningress.ProtectJoined(&t, l.protectedElsewhere(entries), c, l.standIns.add)
	default:
		t.Protect(l.protectedElsewhere(entries), c)
	}
	for i := range t.Entries {
		e := &t.Entries[i]
		if l.opts.Edit != nil {
			l.opts.Edit(e)
		}
		for j := range e.Backends {
			if l.opts.AppProtocol && l.expectsH2C(e.Backends[j].Service) {
				e.Backends[j].Protocol = cmp.Or(e.Backends[j].Protocol, ingress.HTTP2)
			}
			if l.opts.CheckBackend != nil && !l.opts.CheckBackend(e.Source, e.Backends[j]) {
				e.Backends[j].Invalid = true
			}
		}
	}
	return t
}

func (l *loader) expectsH2C(s ingress.Service) bool {
	if l.cluster.Service == nil || s.Name == "" {
		return false
	}
	info, _ := l.cluster.Service(s.Namespace, s.Name)
	return slices.ContainsFunc(info.Ports, func(p ingress.ServicePort) bool { return p.Number == s.Port && p.AppProtocol == "kubernetes.io/h2c" })
}

// ingressCluster returns the cluster for the table of Ingresses, which says how wildcards match.
// In Kubernetes, *.example matches a.example but not a.b.example. In F5's controller and in Kong
// it matches both.
//
// A table treats all its wildcards alike, so they match any depth only if all come from these two
// controllers. In addition, one of those wildcard hosts must have a guarded or closed path, or the
// options must ask for the controller's behaviour: Compat with RefuseLikeController or DropIn.
func (l *loader) ingressCluster(r *ingress.Result) *ingress.Cluster {
	anyDepth := make(map[ingress.Source]bool)
	for _, d := range r.Decisions {
		if d.Rewriter == "nginxorg" || d.Rewriter == "kong" {
			anyDepth[d.Ingress] = true
		}
	}
	var hasAnyDepth, hasOneLabel, guarded bool // what kinds of wildcard the table has
	for i := 0; i < len(r.Entries) && len(anyDepth) > 0; i++ {
		if e := &r.Entries[i]; strings.HasPrefix(e.Pattern.Host, "*") {
			isAnyDepth := anyDepth[e.Source.Object()]
			hasAnyDepth = hasAnyDepth || isAnyDepth
			hasOneLabel = hasOneLabel || !isAnyDepth
			guarded = guarded || isAnyDepth && e.Protection() >= ingress.ClosedForCause
		}
	}
	c := l.cluster
	imitatesController := l.opts.Mode == ingress.Compat && (l.opts.RefuseLikeController || l.opts.DropIn)
	if hasAnyDepth && !hasOneLabel && (guarded || imitatesController) {
		c.Table = new(*cmp.Or(c.Table, &route.Options{}))
		c.Table.AnyDepthWildcard = true
	}
	return &c
}

func (l *loader) compile(entries, outside []ingress.Entry, c *ingress.Cluster) (*site.Site, []ingress.Problem) {
	t := l.finish(entries, outside, c)
	s, problems := l.newSite(t.Entries, c)
	return s, append(t.Problems, problems...)
}

func (l *loader) newSite(entries []ingress.Entry, c *ingress.Cluster) (*site.Site, []ingress.Problem) {
	s, problems := site.New(entries, &site.Options{Cluster: c, Input: l.opts.input()})
	insite.AddGuards(s, l.guards)
	return s, problems
}

func merged[V any](a, b map[string]V) map[string]V {
	m := maps.Collect(maps.All(a))
	maps.Copy(m, b)
	return m
}
