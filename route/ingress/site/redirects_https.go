package site

// This file notes the entries that answer over http, although another entry redirects those
// requests to https.

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/browser"
)

// maxSharedPaths is how many paths of redirects for several hosts are tried on each host.
const maxSharedPaths = 8

// An httpsCheck adds those notes to a review. An upgrade is a route that redirects http to https.
type httpsCheck struct {
	*redirectCheck
	upgrades *route.Table[*Route] // on their own, so that no other route hides one
	suspects map[*Route]int       // the routes that can still get a note, with the indexes of their entries
}

// checkHTTPS adds the notes about routes, whose entries have the given indexes. Dialects put their
// redirects where their controllers do, so their routes are left out.
func (c *redirectCheck) checkHTTPS(routes []*Route, indexes []int) {
	h := &httpsCheck{redirectCheck: c, suspects: make(map[*Route]int)}
	for i, r := range routes {
		if mayAnswerByMistake(r.Entry) {
			h.suspects[r] = indexes[i]
		}
	}
	if len(h.suspects) == 0 {
		return
	}
	upgrades, sharedPaths := findUpgrades(routes)
	if len(upgrades) == 0 {
		return
	}
	h.upgrades, _ = route.NewTable(upgrades, &route.Options{AnyDepthWildcard: c.anyDepth(), TryNextHost: true}) // Build has reported the invalid ones
	h.crowds = newCrowds(c.site.routes, c.anyDepth())                                                           // with a budget of its own
	for _, r := range routes {
		h.checkSuspect(r, sharedPaths)
	}
	for _, upgrade := range upgrades {
		for request := range plainSamples(upgrade.Value) {
			h.try(request)
		}
	}
}

// mayAnswerByMistake reports whether it is worth a note if e answers over http. An entry that
// asks for that scheme means to, as one for ACME challenges does, but should take no passwords.
func mayAnswerByMistake(e *ingress.Entry) bool {
	alwaysRedirects := e.Redirect != nil && e.Redirect.Pattern == ""
	staysClosed := e.Closed != "" && e.Closed != ingress.CodeUnenforced
	if alwaysRedirects || staysClosed || advice.FromManifest(e) {
		return false
	}
	return e.When.Scheme == "" || slices.ContainsFunc(e.Policies, hasLogin)
}

// findUpgrades returns the upgrades among routes, and a path of the first few that have several hosts.
func findUpgrades(routes []*Route) (upgrades []route.Route[*Route], sharedPaths []string) {
	for _, r := range routes {
		e := r.Entry
		if r.Compiled.Redirect == nil || advice.FromManifest(e) || e.Redirect.Location != "" && !r.redirectsHTTP() {
			continue
		}
		for request := range plainSamples(r) {
			if !r.upgrades(request) {
				continue
			}
			when := e.When
			when.Methods = nil // it is the other methods that send forms
			upgrades = append(upgrades, route.Route[*Route]{Pattern: e.Pattern, When: when, Value: r})
			isShared := e.Pattern.Host == "" || e.Pattern.Host[0] == '*'
			if isShared && len(sharedPaths) < maxSharedPaths && !slices.Contains(sharedPaths, request.URL.Path) {
				sharedPaths = append(sharedPaths, request.URL.Path)
			}
			break
		}
	}
	return upgrades, sharedPaths
}

// plainSamples iterates over some requests of r that use http.
func plainSamples(r *Route) iter.Seq[browser.Request] {
	return func(yield func(browser.Request) bool) {
		for request := range (browser.Tested{Scheme: true, Method: true}).Samples(r.Entry) {
			if request.URL.Scheme == "http" && !yield(request) {
				return
			}
		}
	}
}

// upgrades reports whether r redirects a request because it uses http, and not because a page has moved.
func (r *Route) upgrades(request browser.Request) bool {
	if location := r.Entry.Redirect.Location; location != "" { // with a variable, it could not be followed
		return r.redirectsHTTP() && strings.HasPrefix(strings.ToLower(location), "https://")
	}
	status, location, _ := r.redirect(request)
	next, ok := request.Follow(status, location)
	if !ok || next.URL.Scheme != "https" {
		return false
	}
	host, _ := hostname.Split(next.URL.Host)
	return r.redirectsHTTP() || host == request.URL.Host && next.URL.Path == request.URL.Path
}

// checkSuspect tries requests for r, unless it needs no note.
func (h *httpsCheck) checkSuspect(r *Route, sharedPaths []string) {
	if _, ok := h.suspects[r]; !ok {
		return
	}
	for request := range plainSamples(r) {
		h.try(request)
		for _, request.URL.Path = range sharedPaths {
			h.try(request)
		}
		sharedPaths = nil // the other samples are for the same host
	}
}

// try notes the route that answers a request, if an upgrade would have redirected it.
func (h *httpsCheck) try(request browser.Request) {
	d := h.decide(request)
	if d == nil || d.Location != "" {
		return
	}
	index, isSuspect := h.suspects[d.Route]
	if !isSuspect {
		return
	}
	upgrade, found := h.upgrades.Match(&request.URL, &request)
	if !found || !upgrade.upgrades(request) {
		return
	}
	delete(h.suspects, d.Route)
	h.note(index, ingress.Problem{
		Code: ingress.CodePlainHTTP, Related: []ingress.Source{upgrade.Entry.Source},
		Detail: h.describe(request, &h.given[index], h.indexes[upgrade]),
	})
}

// describe returns the message for a request that e takes from the upgrade with the given index.
func (h *httpsCheck) describe(request browser.Request, e *ingress.Entry, upgrade int) string {
	danger := ""
	exception := "; if this entry is meant for http alone, give it when: {scheme: http}, " +
		"and if for both schemes, add a copy with that condition"
	if slices.ContainsFunc(e.Policies, hasLogin) {
		danger, exception = ", so its login takes passwords and sessions in the clear", ""
	}
	return fmt.Sprintf("%v is answered over http%s, although %s redirects to https: %s%s",
		request, danger, h.name(upgrade), httpsRemedy(request, e, &h.given[upgrade]), exception)
}

func httpsRemedy(request browser.Request, e, upgrade *ingress.Entry) string {
	host, methods := e.Pattern.Canonical().Host, upgrade.When.Methods
	rank := "a higher priority than any other entry of its host"
	if upgrade.When.Scheme == "" { // or it would take the requests over https too
		rank = "when: {scheme: http} and " + rank
	}
	switch {
	case host != upgrade.Pattern.Canonical().Host:
		return fmt.Sprintf("a host with entries of its own uses no others, so repeat the redirect with host: %q, and with %s", host, rank)
	case len(methods) > 0 && !slices.Contains(methods, request.Method()):
		return "remove methods from the redirect, and give it the status 308, which keeps the method"
	case upgrade.When.Scheme == "":
		return "this entry is tried first, so repeat the redirect with " + rank
	}
	return "this entry is tried first, so give the redirect " + rank
}
