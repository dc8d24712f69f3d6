package haproxy

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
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
		compat:           opts.Mode == Compat,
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
	compat                        bool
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
	written := make(map[int]string) // expressions as the Ingress has them, by entry
	techConfig := techAnnotations.ReadConfig(w.techMap, w.techHandled, &t)
	communityConfig := communityAnnotations.ReadConfig(w.communityMap, w.communityHandled, &t)
	hosts := make(sharedHosts)
	for _, in := range list {
		if in != nil && w.isCommunity(in, c) {
			hosts.add(in, dialect.Reader[*reader]{Table: communityAnnotations, Handled: w.communityHandled})
		}
	}
	var r reader
	for _, in := range list {
		if in == nil {
			continue
		}
		r = reader{cluster: c, compat: w.compat, in: in, hosts: hosts, services: make(map[string]*reader), settings: settings{pathType: route.TextPrefix}}
		r.Out, r.Table, r.Handled = &t, techAnnotations, w.techHandled
		config, write := techConfig, r.writeTech
		if w.isCommunity(in, c) {
			r.Table, r.Handled, config, write = communityAnnotations, w.communityHandled, communityConfig, r.writeCommunity
		}
		firstEntry, firstProblem := len(t.Entries), len(t.Problems)
		r.Use(config)
		r.paths = r.Open(in, c)
		r.Inherit()
		r.read(firstProblem)
		write()
		config.Claim(firstProblem)
		for i, e := range t.Entries[firstEntry:] {
			if e.Pattern.Type == route.Regex {
				written[firstEntry+i] = in.Rules[e.Source.Rule].Paths[e.Source.Path].Path
			}
		}
	}
	for _, indexes := range dialect.Expressions(t.Entries) {
		dialect.Prioritize(t.Entries, indexes, func(i, j int) int {
			return cmp.Or(len(written[j])-len(written[i]), strings.Compare(written[i], written[j]))
		})
	}
	if w.compat {
		dialect.LeaveResponses(t.Entries)
	}
	t.Entries = ingress.DefaultsLast(t.Entries)
	return t
}

// isCommunity reports whether an Ingress is haproxy-ingress's. The name haproxy
// alone does not decide, because it is the default of both controllers.
func (w *rewriter) isCommunity(in *ingress.Ingress, c *ingress.Cluster) bool {
	class, _ := c.Class(in)
	isTech := ingress.HasAnnotation(in, techPrefix, techOldPrefix)
	if class == techClass && (isTech || dialect.IsMapped(in, c)) {
		return false
	}
	return class == communityClass || ingress.HasAnnotation(in, communityPrefix) || !isTech && w.communityMap != nil && w.techMap == nil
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
