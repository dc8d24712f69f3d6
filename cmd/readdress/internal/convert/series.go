package convert

// A Gateway has only so many listeners, so a conversion may spread the hosts over a series of Gateways, such as
// edge and edge-2. Each has an address of its own. They do what one Gateway would do only if all the routes that
// can get the requests for a host are on that host's Gateway.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// hostRoutes describes the routes that have one hostname, or those that have none.
type hostRoutes struct {
	count    int
	on       map[string]int // how many of them are attached to each Gateway
	gateways []string       // the keys of on, in the order of the routes
	// catchAlls has each listener on which one of them matches every request. The zero listenerRef stands for all.
	catchAlls map[listenerRef]bool
}

type listenerRef struct {
	sectionName string
	port        int
}

// takesAll reports whether the routes leave no request to a wider hostname. Two listeners pass for http and https.
func (h *hostRoutes) takesAll() bool { return h.catchAlls[listenerRef{}] || len(h.catchAlls) > 1 }

// gatewaysThatShareAHost returns the names of Gateways among which the routes for some host are divided, or nil.
func gatewaysThatShareAHost(routes []*gateway.HTTPRoute) []string {
	hosts, byHost := routesByHost(routes)
	for _, host := range hosts {
		own := byHost[host]
		if host != "" && len(own.gateways) > 1 {
			return own.gateways
		}
		for wider := range hostname.Wider(host) {
			others := byHost[wider]
			if others == nil || wider != host && own.takesAll() {
				continue
			}
			if slices.ContainsFunc(own.gateways, func(name string) bool { return others.on[name] < others.count }) {
				return slices.Concat(own.gateways, others.gateways)
			}
		}
	}
	return nil
}

// routesByHost returns the hostnames in the order of the routes. "" stands for the routes without any.
func routesByHost(routes []*gateway.HTTPRoute) (hosts []string, byHost map[string]*hostRoutes) {
	byHost = make(map[string]*hostRoutes)
	for _, r := range routes {
		var parents []string
		var catchAlls []listenerRef
		isCatchAll := slices.ContainsFunc(r.Rules, matchesEveryRequest)
		for _, p := range r.Parents {
			parents = append(parents, (&Ref{p.Namespace, p.Name}).String())
			if isCatchAll {
				catchAlls = append(catchAlls, listenerRef{p.SectionName, int(p.Port)})
			}
		}
		parents = distinct(parents)
		hostnames := r.Hostnames
		if len(hostnames) == 0 {
			hostnames = []string{""}
		}
		for _, host := range hostnames {
			if byHost[host] == nil {
				byHost[host] = &hostRoutes{on: make(map[string]int), catchAlls: make(map[listenerRef]bool)}
				hosts = append(hosts, host)
			}
			byHost[host].add(parents, catchAlls)
		}
	}
	return hosts, byHost
}

func (h *hostRoutes) add(parents []string, catchAlls []listenerRef) {
	h.count++
	for _, l := range catchAlls {
		h.catchAlls[l] = true
	}
	for _, name := range parents {
		if h.on[name] == 0 {
			h.gateways = append(h.gateways, name)
		}
		h.on[name]++
	}
}

func matchesEveryRequest(r gateway.Rule) bool {
	return len(r.Matches) == 0 || slices.ContainsFunc(r.Matches, func(m gateway.Match) bool {
		isRoot := cmp.Or(m.Path.Type, "PathPrefix") == "PathPrefix" && cmp.Or(m.Path.Value, "/") == "/"
		return isRoot && m.Method == "" && len(m.Headers)+len(m.QueryParams) == 0
	})
}
