package haproxy

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// A Mode selects whose rules apply where HAProxy and Kubernetes disagree. The zero
// Mode is Strict, and so is any unknown one.
type Mode = ingress.Mode

const (
	// Strict applies a rewrite only to the path that it names, and strips prefixes
	// by segment.
	Strict = ingress.Strict
	// Compat does what the controller does, and warns where Strict differs.
	Compat = ingress.Compat
)

// Options configure the rewriter. A nil *Options and the zero Options are Strict.
type Options struct {
	Mode Mode
	// Handled are the names of annotations, such as "allow-list", that the caller
	// enforces itself. They are neither read nor reported, and close no path.
	Handled []string
	// TechConfigMap and CommunityConfigMap are the ConfigMaps of haproxytech's
	// controller and of haproxy-ingress, or nil for their defaults. Handled applies to
	// their keys too. If only the second is set, haproxy-ingress also gets the
	// Ingresses that have annotations of neither.
	TechConfigMap, CommunityConfigMap *ingress.ConfigMap
	// RefuseLikeController makes Compat follow the controllers also where that takes a
	// route or a redirect to https away. The package's documentation lists the cases.
	RefuseLikeController bool
}

const (
	techClass      = "haproxy"
	communityClass = "haproxy-ingress"
)

// New returns the rewriter. It claims Ingresses of class haproxy or haproxy-ingress,
// those of an unknown class with an annotation of either controller, and those
// without a class. A Dispatcher therefore asks it last ([ingress.FallbackPriority]).
//
// The rewriter keeps a copy of opts and is safe for concurrent use. It takes time
// linear in the Ingresses, and n log n in the regular expressions of a host.
func New(opts *Options) ingress.Rewriter {
	opts = cmp.Or(opts, &Options{})
	return &rewriter{
		profile:          profile{opts.Mode == Compat, opts.Mode == Compat && opts.RefuseLikeController},
		techHandled:      handledKeys(opts.Handled, "auth-type", "auth-secret"),
		communityHandled: handledKeys(opts.Handled, "auth-secret", "auth-type"),
		techMap:          dialect.CloneConfig(opts.TechConfigMap),
		communityMap:     dialect.CloneConfig(opts.CommunityConfigMap),
	}
}

// handledKeys returns each name under the prefixes of both controllers. Basic
// authentication takes a guard and an option, which to the other controller is the
// guard, so the option is handled along with its guard.
func handledKeys(names []string, authGuard, authOption string) (keys []string) {
	for _, name := range names {
		for _, prefix := range append(ownPrefixes, sharedPrefix) {
			name = strings.TrimPrefix(name, prefix)
		}
		keys = append(keys, name, techPrefix+name, techOldPrefix+name, communityPrefix+name)
		if name == authGuard {
			keys = append(keys, authOption)
		}
	}
	return keys
}

type rewriter struct {
	profile
	techHandled, communityHandled []string
	techMap, communityMap         *ingress.ConfigMap
}

func (w *rewriter) Name() string  { return techClass }
func (w *rewriter) Priority() int { return ingress.FallbackPriority }

func (w *rewriter) Match(in *ingress.Ingress, c *ingress.Cluster) bool {
	class, _ := c.Class(in)
	return in != nil && class == "" || c.Claims(in, []string{techClass, communityClass}, ownPrefixes)
}

func (w *rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	t := dialect.NewTranslation(list)
	techMap, denied := w.techMap, []route.Pattern(nil)
	if w.compat && !slices.Contains(w.techHandled, frontendSnippet) {
		techMap, denied = cutDenials(techMap, list)
	}
	techConfig := techAnnotations.ReadConfig(techMap, w.techHandled, &t)
	communityConfig := communityAnnotations.ReadConfig(w.communityMap, w.communityHandled, &t)
	all := w.share(list, c, &t)
	namesake := sync.OnceValue(func() *dialect.Table[*reader] { return w.namesakeOfTech(list, c) })
	for _, in := range list {
		if in == nil {
			continue
		}
		r := w.newReader(in, w.isCommunity(in, c), c, all, &t)
		config, write := techConfig, r.writeTech
		if r.community {
			config, write = communityConfig, r.writeCommunity
		} else if hasSharedClass(in, c) {
			r.Namesake = namesake
		}
		firstProblem, firstLocation := len(t.Problems), len(all.list)
		r.Use(config)
		r.paths = r.Open(in, c)
		all.budgets[r.Source] = r.Budget
		r.Inherit()
		r.read(firstProblem)
		r.addHiddenDefault()
		write()
		all.finish(r.Budget, firstLocation)
		config.Claim(firstProblem)
	}
	redirects, valid := boolean.Parse(configured(w.communityMap, "ssl-redirect"))
	all.reportUnconditional()
	all.deny(denied, techMap)
	all.arrange(all.hosts, redirects != 0 || !valid)
	all.closeRejected()
	if w.compat {
		dialect.LeaveResponses(t.Entries)
	}
	t.Entries = ingress.DefaultsLast(t.Entries)
	return t
}

func (w *rewriter) newReader(in *ingress.Ingress, community bool, c *ingress.Cluster, all *shared, out *ingress.Translation) *reader {
	r := &reader{cluster: c, profile: w.profile, community: community, in: in, shared: all, services: make(map[string]*reader)}
	r.Out, r.Table, r.Handled, r.pathType = out, techAnnotations, w.techHandled, route.TextPrefix
	if community {
		r.Table, r.Handled = communityAnnotations, w.communityHandled
	}
	return r
}

// share makes a first pass over the Ingresses, to find the settings of hosts and backends that also
// affect other Ingresses. It discards their problems, which are reported when Rewrite reads each
// Ingress again.
func (w *rewriter) share(list []*ingress.Ingress, c *ingress.Cluster, out *ingress.Translation) *shared {
	all := &shared{
		profile: w.profile, cluster: c, out: out, list: make([]location, 0, cap(out.Entries)),
		hosts: make(sharedHosts), backends: make(map[backendKey]*sharedBackend), techMap: w.techMap,
		rejections:  make(map[ingress.Source]*rejection),
		techEffects: snippet.HAProxyRejections(configured(w.techMap, "backend-config-snippet")).Effects(),
	}
	all.budgets = make(map[ingress.Source]*dialect.Budget, len(list))
	var tech []*ingress.Ingress
	for _, in := range list {
		if in == nil {
			continue
		}
		community := w.isCommunity(in, c)
		if !community {
			tech = append(tech, in)
			if !hasSnippet(in) {
				continue
			}
		}
		r := w.newReader(in, community, c, all, new(ingress.Translation))
		r.Source = in.Source()
		r.Find(dialect.Ingress, in.Annotations)
		r.Apply(r)
		r.shareBackends(all.backends)
		if community {
			all.hosts.add(r)
		}
	}
	all.unconditional = w.readUnconditional(tech, c, all)
	return all
}

func hasSnippet(in *ingress.Ingress) bool {
	for key := range in.Annotations {
		if strings.Contains(key, "config-") {
			return true
		}
	}
	return false
}

// namesakeOfTech returns the annotations of haproxy-ingress. It returns nil if there are settings, such
// as an allow-list, which that would ignore once the class is mapped to it.
func (w *rewriter) namesakeOfTech(list []*ingress.Ingress, c *ingress.Cluster) *dialect.Table[*reader] {
	isOnService := func(p ingress.PathRule) bool {
		return hasTechAnnotation(&ingress.Ingress{Annotations: dialect.ServiceAnnotations(c, p.Backend.Service)})
	}
	hasTechSettings := func(in *ingress.Ingress) bool {
		paths, _ := c.Paths(in) // Rewrite reports the problems
		return hasTechAnnotation(in) || slices.ContainsFunc(paths, isOnService)
	}
	if w.techMap != nil || slices.ContainsFunc(list, hasTechSettings) {
		return nil
	}
	return communityAnnotations
}

func hasTechAnnotation(in *ingress.Ingress) bool {
	return ingress.HasAnnotation(in, techPrefix, techOldPrefix)
}

// hasSharedClass reports whether the class of an Ingress can mean either controller.
func hasSharedClass(in *ingress.Ingress, c *ingress.Cluster) bool {
	class, _ := c.Class(in)
	return class == techClass && !dialect.IsMapped(in, c)
}

// isCommunity reports whether an Ingress is haproxy-ingress's. The name haproxy
// alone does not decide, because it is the default of both controllers.
func (w *rewriter) isCommunity(in *ingress.Ingress, c *ingress.Cluster) bool {
	class, _ := c.Class(in)
	isTech := hasTechAnnotation(in)
	if class == techClass && (isTech || dialect.IsMapped(in, c)) {
		return false
	}
	onlyCommunityConfigured := w.communityMap != nil && w.techMap == nil
	return class == communityClass || ingress.HasAnnotation(in, communityPrefix) || !isTech && onlyCommunityConfigured
}

// GuardKeys implements dialect.ConfigChecker.
func (w *rewriter) GuardKeys(name string, m *ingress.ConfigMap) []string {
	switch name {
	case techClass:
		return techAnnotations.GuardKeys(m, w.techHandled)
	case communityClass:
		return communityAnnotations.GuardKeys(m, w.communityHandled)
	}
	return nil
}
