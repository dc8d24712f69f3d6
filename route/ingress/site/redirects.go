package site

// This file notes the redirects that do not lead where they are meant to.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/browser"
)

const (
	maxShownHops = 4 // addresses in the message about a loop
	maxRelated   = 8 // other entries in its problem
	maxQueries   = 8 // of other entries, which are tried on each
)

// A redirectCheck adds those notes to a review.
type redirectCheck struct {
	*review
	*walker
	indexes  map[*Route]int // of the entry of each route that redirects
	reported map[*Route]bool
}

// checkRedirects adds the notes about the redirects of s. indexes has the index of the entry for
// each of the first routes, which are those that the caller has written.
func (v *review) checkRedirects(s *Site, indexes []int) {
	c := &redirectCheck{review: v, indexes: make(map[*Route]int), reported: make(map[*Route]bool)}
	var routes []*Route
	for i, r := range s.routes[:len(indexes)] {
		if r.Compiled.Redirect != nil {
			routes = append(routes, r)
			c.indexes[r] = indexes[i]
		}
	}
	if len(routes) == 0 {
		return
	}
	c.walker = newWalker(s, len(routes), v.anyDepth())
	for _, r := range routes {
		c.checkLocation(r)
	}
	for _, r := range routes {
		c.checkRequests(r)
	}
	queries := c.testedQueries(routes)
	for _, r := range routes { // later, so that the likelier requests have had the budget
		for _, query := range queries {
			c.checkWithQuery(r, query)
		}
	}
	for _, r := range routes { // after the loops that count as warnings, which these must not hide
		c.checkDeclinedValues(r)
		c.checkPattern(r)
	}
	c.checkHosts(s.routes[:len(indexes)], indexes)
	c.checkHTTPS(s.routes[:len(indexes)], indexes)
}

// redirect returns the answer of the redirect of r, whether or not the Site gives it the request.
func (r *Route) redirect(request browser.Request) (status int, location string, err error) {
	return r.Compiled.Redirect.Answer(ingress.RedirectRequest{URL: request.URL, Method: request.Method()})
}

// onlyNote returns a problem that stays a note even where a program raises others of its code,
// because the entry may be in use and serve its purpose.
func onlyNote(code ingress.Code, problem, remedy string) ingress.Problem {
	finding := &slip.Finding{Problem: problem, Remedy: remedy, IsOnlyNote: true}
	return ingress.Problem{Code: code, Detail: finding.Error(), Err: finding}
}

func (c *redirectCheck) noteRedirect(r *Route, p ingress.Problem) {
	p.Origin = rewrite.Origin{Key: "redirect"}
	c.note(c.indexes[r], p)
}

// checkLocation notes a location that has the syntax of a file in it, or begins with a host.
func (c *redirectCheck) checkLocation(r *Route) {
	location := r.Entry.Redirect.Location
	leftover, _ := slip.Path.Leftover(location, func(string) string { return "the location" })
	if leftover != nil {
		c.noteRedirect(r, onlyNote(ingress.CodeRuleScope, leftover.Problem, leftover.Remedy))
	}
	host := c.hosts.LeadingHost(location)
	if host == "" {
		return
	}
	c.reported[r] = true // as a relative path it may loop too, which the same remedy ends
	c.noteRedirect(r, ingress.Problem{
		Code:   ingress.CodeRedirectNoScheme,
		Detail: fmt.Sprintf("the location has no scheme, so browsers do not take %.128q for a host: put https:// before it, or ./ if it is a relative path", host),
	})
}

// checkRequests tries requests for r, until there is nothing more to note about it.
func (c *redirectCheck) checkRequests(r *Route) {
	mayMiss := reliesOnPattern(r)
	for request := range c.tested.Samples(r.Entry) {
		if c.reported[r] && !mayMiss {
			return
		}
		status, location, _ := r.redirect(request)
		switch {
		case status == 0 && mayMiss && c.fallsThrough(r, request):
			c.noteMiss(r, request)
			mayMiss = false
		case status != 0 && !c.reported[r]:
			l := c.walk(hop{r, request}, status, location)
			if l != nil {
				c.noteLoop(l)
			}
		}
	}
}

// mayKeepQuery reports whether the target of r can depend on the query. A loop through any other
// route needs no guess, because its target shows the query.
func mayKeepQuery(r *Route) bool { return r.Entry.Redirect.Location == "" }

// testedQueries returns the first few queries that routes ask for and may pass on.
func (c *redirectCheck) testedQueries(routes []*Route) (queries []string) {
	for _, r := range routes {
		if len(queries) == maxQueries {
			break
		}
		if len(r.Entry.When.Query) == 0 || !mayKeepQuery(r) {
			continue
		}
		for request := range c.tested.Samples(r.Entry) {
			query := request.URL.RawQuery
			if query != "" && !slices.Contains(queries, query) {
				queries = append(queries, query)
			}
			break // the others differ in their paths
		}
	}
	return queries
}

// checkWithQuery looks for a loop that needs the path of r and the query of another route.
func (c *redirectCheck) checkWithQuery(r *Route, query string) {
	if !mayKeepQuery(r) {
		return
	}
	for request := range c.tested.Samples(r.Entry) {
		if c.reported[r] {
			return
		}
		request.URL.RawQuery = strings.TrimPrefix(request.URL.RawQuery+"&"+query, "&")
		status, location, _ := r.redirect(request)
		l := c.walk(hop{r, request}, status, location)
		if l != nil {
			c.noteLoop(l)
		}
	}
}

// checkDeclinedValues looks for a loop with a query value that r takes, and that its RewriteURL leaves alone.
func (c *redirectCheck) checkDeclinedValues(r *Route) {
	isRewriteURL := func(rule rewrite.Rule) bool { return rule.Action.Inner().Op() == rewrite.OpRewriteURL }
	if c.reported[r] || !slices.ContainsFunc(r.Entry.Redirect.Rules, isRewriteURL) {
		return
	}
	for sample := range c.tested.Samples(r.Entry) {
		for _, request := range sample.WithAwkwardValues() {
			status, location, _ := r.redirect(request)
			l := c.walk(hop{r, request}, status, location)
			if l != nil && slices.ContainsFunc(l.lap(), func(h hop) bool { return h.route == r }) {
				c.noteRedirect(r, onlyNote(ingress.CodeRedirectLoop,
					describeLoop(l, r)+", because rewriteURL does not match a value that is empty, or has a slash and would go into the path",
					"narrow the condition on the query, as with test: Matches and value: '[\\w-]+', or write pattern and template"))
				return
			}
		}
	}
}

// reliesOnPattern reports whether r has no answer for a request that the pattern of its redirect
// misses. If it is closed or its Service is at fault, another problem says so.
func reliesOnPattern(r *Route) bool {
	e := r.Entry
	return e.Redirect.Pattern != "" && e.Response == nil && r.always500() && e.Closed == "" && !slices.ContainsFunc(e.Backends, namesService)
}

// fallsThrough reports whether the Site gives a request to r, and would forward it.
func (c *redirectCheck) fallsThrough(r *Route, request browser.Request) bool {
	d := c.decide(request)
	return d != nil && d.Route == r && d.Status == 0
}

func (c *redirectCheck) noteMiss(r *Route, request browser.Request) {
	c.noteRedirect(r, ingress.Problem{
		Code: ingress.CodeRedirectMisses, Status: statusInternalError,
		Detail: fmt.Sprintf("%v gets 500, because the pattern does not redirect it and nothing else answers: "+
			"a pattern sees scheme://host/path?query, so widen it, or give the entry an upstream or a response", request),
	})
}

// noteLoop notes a loop for the first of its entries that has no such note yet.
func (c *redirectCheck) noteLoop(l *loop) {
	var first *Route
	for _, h := range l.lap() {
		index, isGiven := c.indexes[h.route]
		if isGiven && !c.reported[h.route] && (first == nil || index < c.indexes[first]) {
			first = h.route
		}
	}
	if first == nil {
		return
	}
	p := ingress.Problem{Code: ingress.CodeRedirectLoop, Detail: describeLoop(l, first) + "; " + loopRemedy(first.Entry)}
	for _, h := range l.lap() {
		c.reported[h.route] = true
		index, isGiven := c.indexes[h.route]
		if isGiven && h.route != first && len(p.Related) < maxRelated {
			p.Related = append(p.Related, c.given[index].Source)
		}
	}
	c.noteRedirect(first, p)
}

// describeLoop tells the way of a loop, beginning with a request that r gets.
func describeLoop(l *loop, r *Route) string {
	requests := l.from(r, maxShownHops+1)
	var addresses []string
	for _, request := range requests[1:] {
		addresses = append(addresses, request.Address())
	}
	way := "leads to " + strings.Join(addresses, ", then ")
	switch {
	case requests[len(requests)-1] != requests[0]:
		way += ", and so on"
	case len(addresses) == 1:
		way = "is redirected to itself"
	default:
		way += " again"
	}
	return fmt.Sprintf("the redirects never end: %v %s", requests[0], way)
}

func loopRemedy(e *ingress.Entry) string {
	const served = "redirect to an address that is served, or "
	if advice.FromManifest(e) {
		return served + "give the target a path of its own without the redirect"
	}
	return served + "narrow the entry, as with path_type: Exact or when: {scheme: http}"
}
