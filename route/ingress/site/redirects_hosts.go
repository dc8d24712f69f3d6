package site

// This file notes the hosts that lose the redirects of entries without a host.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/browser"
)

// spareLookups is how many redirects all hosts together may be asked for, beyond four for each of
// their entries. Asking each host for all of them would take quadratic time.
const spareLookups = 10_000

// checkHosts adds a note for each such host, about the first of its entries. Those of routes have
// the given indexes. Dialects choose among hosts as their controllers do, so their routes are left out.
func (c *redirectCheck) checkHosts(routes []*Route, indexes []int) {
	var hosts []string
	entries := make(map[string][]int)
	for i, r := range routes {
		host := route.Pattern{Host: r.Entry.Pattern.Host}.Canonical().Host
		if host == "" || advice.FromManifest(r.Entry) {
			continue
		}
		if entries[host] == nil {
			hosts = append(hosts, host)
		}
		entries[host] = append(entries[host], indexes[i])
	}
	if len(hosts) == 0 || c.site.tryNextHost {
		return
	}
	shared, spare := c.redirectsForAnyHost(routes), spareLookups
	for _, host := range hosts {
		own := 4 * len(entries[host])
		lost, asked := c.firstLost(browser.SampleHost(host), shared[:min(len(shared), own+spare)])
		spare -= max(asked-own, 0)
		if lost != nil {
			c.noteLost(entries[host][0], host, lost)
		}
	}
}

// redirectsForAnyHost returns a request that each route without a host redirects, for each scheme that matters.
func (c *redirectCheck) redirectsForAnyHost(routes []*Route) (hops []hop) {
	for _, r := range routes {
		if r.Compiled.Redirect == nil || r.Entry.Pattern.Host != "" || advice.FromManifest(r.Entry) {
			continue
		}
		var schemes []string
		for request := range c.tested.Samples(r.Entry) {
			if slices.Contains(schemes, request.URL.Scheme) {
				continue
			}
			status, _, _ := r.redirect(request)
			if status != 0 {
				hops, schemes = append(hops, hop{r, request}), append(schemes, request.URL.Scheme)
			}
		}
	}
	return hops
}

// firstLost returns the first of the hops whose request finds no route on a host, or nil, and how
// many it has tried.
func (c *redirectCheck) firstLost(host string, hops []hop) (lost *hop, asked int) {
	for i, h := range hops {
		h.request.URL.Host = host
		d := c.decide(h.request)
		switch {
		case d == nil, d.Route != nil && takesEveryRequest(d.Route.Entry):
			return nil, i + 1
		case d.Route != nil || d.Status != statusNotFound:
			continue
		}
		status, _, _ := h.route.redirect(h.request)
		if status != 0 {
			return &h, i + 1
		}
	}
	return nil, len(hops)
}

func takesEveryRequest(e *ingress.Entry) bool {
	return e.Pattern.Type == route.Prefix && cmp.Or(e.Pattern.Path, "/") == "/" && e.When.Key() == route.Conditions{}.Key()
}

func (c *redirectCheck) noteLost(index int, host string, lost *hop) {
	p := onlyNote(ingress.CodeRuleScope,
		fmt.Sprintf("%v gets 404 although %s redirects it on other hosts, because a host with entries of its own uses no others",
			lost.request, c.name(c.indexes[lost.route])),
		fmt.Sprintf("repeat the redirects with host: %q, or give that host an entry for all other paths", host))
	p.Origin, p.Related = rewrite.Origin{Key: "host"}, []ingress.Source{lost.route.Entry.Source}
	c.note(index, p)
}
