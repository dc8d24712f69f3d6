package nginx

// This file pairs canaries with their main Ingresses.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// attach pairs each path of a canary Ingress with its main path, which is the oldest path of an
// ordinary Ingress with the same host and [pathKey].
func (p *plan) attach(canaries []*object) {
	if len(canaries) == 0 {
		return
	}
	type place struct {
		host string
		pathKey
	}
	oldest := make(map[place][]*location)
	for _, l := range slices.Concat(p.locations...) {
		if at := (place{l.s.name, keyOf(l.p)}); !l.fallback && l.block == nil && (oldest[at] == nil || oldest[at][0].p == l.p) {
			oldest[at] = append(oldest[at], l)
		}
	}
	byService := make(map[ingress.Service]*location)
	for _, o := range canaries {
		for _, path := range o.paths {
			main := oldest[place{dialect.HostKey(path.Host), keyOf(&path)}]
			if main != nil {
				o.canary.mains = append(o.canary.mains, main[0].o)
			}
			var rival *location // a path to the same Service that already has another canary
			if main != nil && o.canaryPerService {
				if l := byService[main[0].p.Backend.Service]; l != nil && l.canary != o {
					rival = l
				}
			}
			switch r := o.For(path.Source); {
			case main == nil:
				r.Error(CodeCanaryAlone, atCanary, "no other Ingress has this host, path and pathType, so the canary gets no requests: create the main Ingress")
			case main[0].canary != nil, rival != nil && rival.s == main[0].s:
				r.Warn(CodeCanarySecond, atCanary, "the path, or in Compat mode its Service, already has a canary, so this one gets no requests")
			case main[0].p.Backend.Service == path.Backend.Service:
				r.Warn(CodeNoEffect, atCanary, "the canary has the same backend as the main Ingress")
			case !o.isGuardedBy(main[0].o):
				r.Error(CodeAccess, atCanary, "a canary has the guards of its main Ingress, and this one asks for others, so it gets no requests: give both the same guards; "+
					"a canary without any admits everyone whom the main Ingress admits")
				r.Relate(main[0].Source)
			default:
				if rival != nil {
					r.Warn(CodeCanarySecond, atCanary, "the controller ignores this canary and uses that of another host with the same Service, but here it applies: give each host a Service of its own")
					r.Relate(rival.canary.Source)
				}
				for _, l := range main {
					l.canary, l.canaryBackend = o, &path.Backend
					byService[l.p.Backend.Service] = cmp.Or(byService[l.p.Backend.Service], l)
				}
			}
		}
	}
	if canaries[0].canaryPerService {
		p.spread(byService)
	}
}

// spread gives the canary of a path to all other paths that lead to the same Service, as the
// controller does. It skips a path if the canary could then be reached without passing a guard.
// byService has, for each Service, the first location that was paired with a canary.
func (p *plan) spread(byService map[ingress.Service]*location) {
	all := slices.Concat(p.locations...)
	protected := make(map[ingress.Service]bool)
	for _, l := range all {
		protected[l.p.Backend.Service] = protected[l.p.Backend.Service] || l.protects() || l.s.snippet.withholds()
	}
	for _, l := range all {
		main := byService[l.p.Backend.Service]
		forwardsToService := !l.fallback && l.block == nil && !l.Closed()
		switch {
		case main == nil || l.canary != nil || !forwardsToService:
			continue
		case !main.canary.isGuardedBy(l.o) || l.s != main.s && protected[l.p.Backend.Service]:
			l.Warn(CodeAccess, atPath, "the controller gives this path the canary of its Service, but here it has none, because that could lead around a guard: add the path to the canary")
		default:
			l.canary, l.canaryBackend = main.canary, main.canaryBackend
			l.Note(CodeCanaryService, atPath, "the canary of another path with the same Service also gets requests of this one; in Strict mode it does not")
		}
		l.Relate(main.canary.Source)
	}
}

// reportInherited reports the annotations that the canary o has in vain, unless it only repeats those of its
// main Ingresses, as Flagger's copies do. In another namespace, the same text can name another Secret or Service.
func (o *object) reportInherited() {
	for v := range o.All() {
		isRead := strings.Contains(v.Name, "canary") || v.Name == "load-balance" || strings.HasPrefix(v.Name, "upstream-hash-by")
		differs := func(main *object) bool {
			text, isSet := main.annotations[v.Key]
			return !isSet || text != v.Raw || main.Source.Namespace != o.Source.Namespace
		}
		isRepeated := len(o.canary.mains) > 0 && !slices.ContainsFunc(o.canary.mains, differs)
		if !isRead && !isRepeated {
			o.Add(warnIf(v.Class != class.Harmless), CodeCanaryIgnored, v.Origin(), "a canary inherits this from the main Ingress of the same path: set it there")
		}
	}
}
