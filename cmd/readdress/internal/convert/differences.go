package convert

// Tracing the differences between source and output to the source's paths.

import (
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
func (r *Result) nameDifferences() {
	failed := make(map[ingress.Source]bool)
	for _, p := range r.problems {
		failed[p.Source] = failed[p.Source] || p.Severity == ingress.Error
	}
	type key struct {
		path ingress.Source
		what string
	}
	seen := make(map[key]bool)
	for _, g := range r.Diff.Groups() {
		site := g.A
		if site == nil && g.B == nil { // one side refuses the request while routing it
			site = r.origins.all[0]
		} else if site == nil {
			site = r.origins.of(g.B, func(*engine.Site) bool { return true })
		}
		k := key{site.Entry.Source, g.What}
		if k.path.Part = ""; seen[k] {
			continue
		}
		seen[k] = true
		d := r.example(g)
		d.Site = site
		r.Differences = append(r.Differences, d)
		if !failed[site.Entry.Source] { // an error has said that it is left out
			r.problems = append(r.problems, ingress.Problem{Severity: ingress.Warning, Code: CodeDiffers, Source: k.path, Detail: d.String()})
		}
	}
}

// example describes a request of g and its two answers.
func (r *Result) example(g *diff.Group) Difference {
	request := r.Diff.Shorten(g)
	return Difference{Request: request, What: g.What, Was: describe(r.Diff.A, &request), Now: describe(r.Diff.B, &request)}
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

// origins finds the route of the source from which a route of the output was
// written. The output does not record that, so it goes by resemblance.
type origins struct {
	all    []*engine.Site
	byHost map[string][]*engine.Site
}

func newOrigins(c *engine.Config) origins {
	o := origins{c.Sites, make(map[string][]*engine.Site)}
	for _, s := range c.Sites {
		o.byHost[hostOf(s)] = append(o.byHost[hostOf(s)], s)
	}
	return o
}

func hostOf(s *engine.Site) string { return s.Entry.Pattern.Canonical().Host }

// of returns the eligible site that is most like written, or nil if there is none.
func (o origins) of(written *engine.Site, eligible func(*engine.Site) bool) (best *engine.Site) {
	var most []int
	consider := func(sites []*engine.Site) {
		for _, s := range sites {
			if score := resemblance(s, written); eligible(s) && slices.Compare(score, most) > 0 {
				best, most = s, score
			}
		}
	}
	// A listener narrows the hosts of its routes, so wider ones are candidates too.
	for host := range widerHosts(hostOf(written)) {
		consider(o.byHost[host])
	}
	if best == nil {
		consider(o.all)
	}
	return best
}

var regexpNoise = strings.NewReplacer("/{0}", "", "(?:", "", "(?i)", "", "^", "", `\`, "")

// resemblance returns numbers that grow as two routes are more alike, the most
// telling first.
func resemblance(a, b *engine.Site) []int {
	same := func(ok bool) int {
		if ok {
			return 1
		}
		return 0
	}
	x, y := a.Entry, b.Entry
	p, q, common := regexpNoise.Replace(x.Pattern.Path), regexpNoise.Replace(y.Pattern.Path), 0
	for common < min(len(p), len(q)) && p[common] == q[common] {
		common++
	}
	return []int{
		same(x.Source.Namespace == y.Source.Namespace), same((x.Redirect == nil) == (y.Redirect == nil)), same(slices.Equal(a.Names, b.Names)),
		common, len(hostOf(a)), -len(p), same(x.Pattern.Type == y.Pattern.Type), same(len(x.When.Headers) == len(y.When.Headers)),
	}
}
