package convert

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// Comparing a source with HTTPRoutes that were converted earlier, and perhaps edited since.

// Against returns the comparisons of source, which was loaded with read, and the HTTPRoutes of
// output. They make the allowances of [Options.Verify]. Run them, and then call [Result.Remark].
func Against(source, output *engine.Config, read *engine.Options, target Target) (*Result, diff.Parts, error) {
	opts, gateways := Options{Target: target, Verify: true, Gateway: Ref{Name: "any"}}, make(map[string]bool)
	for _, r := range output.Objects.HTTPRoutes {
		for _, at := range output.Addresses(engine.RouteSource(r)) {
			gateways[at] = true
		}
	}
	for _, g := range output.Objects.Gateways {
		opts.Class = cmp.Or(opts.Class, Name(g.ClassName))
	}
	_, classes := classesOf(source)
	owners := classOfEach(gateways, classes)
	opts.MergeClasses = owners == nil
	r := newResult("httproute", source, read, &opts)
	var parts diff.Parts
	for _, c := range r.parts {
		reference, err := c.reference()
		if err != nil {
			return nil, nil, err
		}
		back := c.readBack()
		back.Handled, back.Select = read.Handled, func(o *dialects.Objects) {
			*o = *output.Only(func(at string) bool { return owners[at] == c.class }).Objects
			o.Ingresses, o.HTTPProxies = nil, nil // they stay until the new routes have taken over
		}
		own, _, err := served(output.Set, back, opts.implementation())
		if err != nil {
			return nil, nil, err
		}
		c.diff = c.newDiff(reference, own)
		c.checkTwins()
		parts = append(parts, c.diff)
	}
	if opts.MergeClasses && len(classes) > 1 {
		parts[0].Gaps = append(parts[0].Gaps, diff.Gap{Reason: "the source has several classes, but not a Gateway NAME-CLASS for each: check who can reach the routes of each class"})
	}
	return r, parts, nil
}

// classOfEach returns the class whose routes a conversion has put on each Gateway, or nil unless
// several classes each have their own.
func classOfEach(gateways map[string]bool, classes map[string]ingress.Source) map[string]string {
	owners, used := make(map[string]string), make(map[string]bool)
	for at := range gateways {
		for class := range classes {
			if named := regexp.MustCompile("-" + regexp.QuoteMeta(class) + `(-\d+)?$`); named.MatchString(at) && len(class) > len(owners[at]) {
				owners[at] = class
			}
		}
		used[owners[at]] = true
	}
	if delete(used, ""); len(classes) < 2 || len(used) < len(classes) {
		return nil
	}
	return owners
}

// checkTwins adds a gap for the guarded rules that the target drops while a Middleware is missing.
func (c *conversion) checkTwins() {
	output := c.diff.B
	routes, guards := routesOf(output.Set), guardsOf(output.Sites)
	var open []*engine.Site
	for _, s := range output.Sites {
		at, r := s.Entry.Source, routes[s.Entry.Source.Object()]
		isExtension := func(f gateway.Filter) bool {
			return f.ExtensionRef != nil && f.ExtensionRef.Kind == c.opts.target().kind
		}
		if guards[s] != nil && r != nil && at.Rule >= 0 && slices.ContainsFunc(r.Rules[at.Rule].Filters, isExtension) && !r.HasTwin(at.Rule) {
			open = append(open, s)
		}
	}
	if open != nil {
		c.diff.Gaps = append(c.diff.Gaps, diff.Gap{Sites: open, Reason: "a broader rule gets these guarded requests while a Middleware is missing: follow the rule with one that has only the same matches"})
	}
}
