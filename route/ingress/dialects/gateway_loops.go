package dialects

// This file finds the redirects to https that are attached to an https listener. site.New cannot,
// because it has the routes of a listener without its scheme and its neighbours.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/browser"
	"github.com/readdress/readdress/route/ingress/site"
)

// maxConditionalLoops limits the redirects with conditions that are tried on one listener, because
// the lookup for each may test all the others.
const maxConditionalLoops = 256

// httpsLoops returns a note for each route of listener i that redirects a request to itself.
func (g *CompiledGateway) httpsLoops(i int) (notes []ingress.Problem) {
	l := &g.Listeners[i]
	if l.Protocol != "HTTPS" || g.Source == (ingress.Source{}) { // an inferred listener may not exist
		return nil
	}
	conditional := 0
	for r := range g.Sites[i].Routes() {
		e := r.Entry
		if r.Compiled.Redirect == nil || e.Redirect.ListenerPort || slices.ContainsFunc(e.When.Headers, isUnpredictable) {
			continue
		}
		if len(e.When.Headers)+len(e.When.Query) > 0 {
			conditional++
			if conditional > maxConditionalLoops {
				continue
			}
		}
		if request, found := g.selfRedirect(i, r); found {
			notes = append(notes, ingress.Problem{
				Severity: ingress.Note, Code: ingress.CodeRedirectLoop, Source: e.Source, Origin: rewrite.Origin{Key: "redirect"},
				Detail: fmt.Sprintf("the redirects never end: %v is redirected to itself on the https listener %q: "+
					"attach the route only to the http listener, with sectionName in parentRefs, or narrow the rule", request, l.Name),
			})
		}
	}
	return notes
}

func isUnpredictable(c route.Condition) bool { return browser.Unpredictable(c.Name) }

// selfRedirect looks for a target of r that comes back to r on listener i, and leads to itself.
func (g *CompiledGateway) selfRedirect(i int, r *site.Route) (_ browser.Request, found bool) {
	follow := func(request browser.Request) (browser.Request, bool) {
		status, location, _ := r.Compiled.Redirect.Answer(ingress.RedirectRequest{URL: request.URL, Method: request.Method()})
		return request.Follow(status, location)
	}
	var d site.Decision
	for request := range new(browser.Tested).Samples(r.Entry) {
		target, ok := follow(request)
		if !ok || !g.arrivesAt(i, target.URL, request.URL.Host) {
			continue
		}
		if again, _ := follow(target); again != target {
			continue
		}
		g.Sites[i].Decide(&d, site.Request{URL: target.URL, Header: &target}, nil)
		if d.Route == r {
			return target, true
		}
	}
	return browser.Request{}, false
}

// arrivesAt reports whether u is an https URL for a host, and listener i gets it.
func (g *CompiledGateway) arrivesAt(i int, u rewrite.URL, host string) bool {
	name, port := hostname.Split(u.Host)
	own := g.Listeners[i].Port
	isOwnPort := port == fmt.Sprint(own) || port == "" && g.MappedPort("https", defaultPorts["https"]) == own
	return u.Scheme == "https" && name == host && isOwnPort && g.Match(own, name) == i
}
