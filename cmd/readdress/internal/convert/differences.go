package convert

// Tracing the differences between source and output to the source's paths.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

// A Difference is an example of how the output departs from a route of the source.
type Difference struct {
	Site     *engine.Site
	Request  engine.Request
	What     string // the first thing that differs, such as "path"
	Was, Now string // the two answers in short; equal if a detail such as a header differs
}

func (d Difference) String() string {
	text := fmt.Sprintf("%v differs in %s", &d.Request, d.What)
	if d.Was != d.Now {
		text += fmt.Sprintf(": was %s, now %s", d.Was, d.Now)
	}
	return text
}

// nameDifferences reports one request for each path and each thing that differs.
func (c *conversion) nameDifferences() {
	failed := make(map[ingress.Source]bool)
	for _, p := range slices.Concat(c.problems, c.notices) {
		failed[p.Source] = failed[p.Source] || p.Severity == ingress.Error
	}
	type key struct {
		path ingress.Source
		what string
	}
	seen, byHost := make(map[key]bool), sitesByHost(c.diff.A.Sites)
	for _, g := range c.diff.Groups() {
		site := cmp.Or(g.A, c.originOf(g.B))
		if site == nil { // one side refuses the request while routing it
			u, _ := g.Request.Parse() // it was compared, so it parses
			site = slices.Concat(byHost[u.Host], c.diff.A.Sites, c.source.Sites)[0]
		}
		k := key{site.Entry.Source, g.What}
		k.path.Part = ""
		if seen[k] {
			continue
		}
		seen[k] = true
		d := example(c.diff, g)
		d.Site = site
		if g.A != nil && c.isOvertaken(&g.Request, g.B) {
			c.reportOvertaking(g.A, g.B)
		}
		c.result.Differences = append(c.result.Differences, d)
		if !failed[site.Entry.Source] { // an error has said that it is left out
			c.warn(CodeDiffers, k.path, "%v", d)
		}
	}
}

// example describes a request of g and its two answers.
func example(d *diff.Diff, g *diff.Group) Difference {
	request := d.Shorten(g)
	return Difference{Request: request, What: g.What, Was: describe(d.A, &request), Now: describe(d.B, &request)}
}

func describe(c *engine.Config, request *engine.Request) string {
	a, _ := c.Run(request) // it was compared, so it parses
	switch {
	case a.Status != 0:
		return strings.TrimSpace(fmt.Sprint(a.Status, " ", a.Location))
	case c.RewritesOnly:
		return a.Targets[0].URL()
	}
	var targets []string
	for _, t := range a.Targets {
		if t.Weight > 0 {
			targets = append(targets, t.URL()+" at "+t.Service)
		}
	}
	return strings.Join(targets, " or ")
}

// originOf returns the route of the source from which one of the output was written. It
// returns nil for nil, and for a form that does not keep routes apart.
func (c *conversion) originOf(written *engine.Site) *engine.Site {
	if written != nil {
		if i, ok := c.origins[placeOf(written.Entry.Source)]; ok {
			return c.sites[i]
		}
	}
	return nil
}

func hostOf(s *engine.Site) string { return s.Entry.Pattern.Canonical().Host }

func sitesByHost(sites []*engine.Site) map[string][]*engine.Site {
	byHost := make(map[string][]*engine.Site)
	for _, s := range sites {
		byHost[hostOf(s)] = append(byHost[hostOf(s)], s)
	}
	return byHost
}
