package convert

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// Comparing a source with HTTPRoutes that were converted earlier, and perhaps edited since.

// Against returns the comparisons of source, which was loaded with read, and the HTTPRoutes of
// edited. They make the allowances of [Options.Verify]. Run them, and then call [Result.Remark].
func Against(source, edited *engine.Config, read *engine.Options, target Target, mergeClasses bool) (*Result, diff.Parts, error) {
	_, classes := classesOf(source)
	if mergeClasses {
		classes = nil
	}
	owners := classOfEach(edited, classes)
	opts := Options{Target: target, Verify: true, Gateway: Ref{Name: "any"}, MergeClasses: owners == nil}
	for _, g := range edited.Objects.Gateways {
		opts.Class = cmp.Or(opts.Class, Name(g.ClassName))
	}
	r := newResult("httproute", source, read, &opts)
	var parts diff.Parts
	for _, c := range r.parts {
		if err := c.against(edited.Only(func(at string) bool { return owners[at] == c.class })); err != nil {
			return nil, nil, err
		}
		parts = append(parts, c.diff)
	}
	doubt := func(format string, args ...any) {
		parts[0].Gaps = append(parts[0].Gaps, diff.Gap{Reason: fmt.Sprintf(format, args...)})
	}
	// A comparison of routes cannot settle these. The others are left to the remarks.
	leftToRemarks := func(d lint.Diagnostic) bool { return !needsPerson(&d) || d.Code == string(CodeClass) }
	r.Findings = lint.Sorted(slices.DeleteFunc(r.Findings, leftToRemarks))
	for _, d := range r.Findings {
		doubt("%v needs a person: %s: %s", d.At, d.Code, d.Message())
	}
	if len(classes) > 1 && (owners == nil || r.parts[len(r.parts)-1].class != "" && slices.Contains(slices.Collect(maps.Values(owners)), "")) {
		doubt("the source has several classes, and the routes are not on one Gateway NAME-CLASS for each: check who can reach them, and then add -merge-classes")
	}
	if len(edited.Objects.Ingresses)+len(edited.Objects.HTTPProxies) > 0 {
		r.remark("of the second side, only the HTTPRoutes are compared")
	}
	return r, parts, nil
}

// against sets c.diff for the HTTPRoutes of edited, and adds the findings about the source.
func (c *conversion) against(edited *engine.Config) (err error) {
	c.edited = edited.Set
	if c.source, err = c.reference(); err != nil {
		return err
	}
	read := c.readBack()
	read.Handled, read.Select = c.read.Handled, func(o *dialects.Objects) {
		*o = *edited.Objects
		o.Ingresses, o.HTTPProxies = nil, nil // they stay until the new routes have taken over
	}
	own, usual, err := served(edited.Set, read, c.opts.implementation())
	if err != nil {
		return err
	}
	c.output, c.diff = new(output), c.newDiff(c.source, own)
	c.checkTwins()
	c.checkGateways()
	c.checkListeners(usual)
	c.checkBackends()
	return c.addFindings()
}

// classOfEach returns the class whose routes a conversion has put on each Gateway of c, or "" for
// any other Gateway. It returns nil unless several classes each have their own.
func classOfEach(c *engine.Config, classes map[string]ingress.Source) map[string]string {
	owners, used := make(map[string]string), make(map[string]bool)
	for _, r := range c.Objects.HTTPRoutes {
		addresses := c.Addresses(engine.RouteSource(r))
		if addresses == nil {
			owners[""] = ""
		}
		for _, at := range addresses {
			owners[at] = classIn(at, classes)
			used[owners[at]] = true
		}
	}
	delete(used, "")
	if len(classes) < 2 || len(used) < len(classes) {
		return nil
	}
	return owners
}

// serial is what a further Gateway has after the name of the first.
var serial = regexp.MustCompile(`-\d+$`)

// classIn returns the longest class that ends the name of a Gateway, or "".
func classIn(gateway string, classes map[string]ingress.Source) string {
	for _, name := range []string{gateway, serial.ReplaceAllString(gateway, "")} {
		for rest, more := name, true; more; {
			_, rest, more = strings.Cut(rest, "-")
			if classes[rest].Kind != "" {
				return rest
			}
		}
	}
	return ""
}

// checkTwins adds a gap for the guarded rules that the target drops while a Middleware is missing.
func (c *conversion) checkTwins() {
	output := c.diff.B
	routes, guards := routesOf(output.Set), guardsOf(output.Sites)
	var open []*engine.Site
	for _, s := range output.Sites {
		at, r := s.Entry.Source, routes[s.Entry.Source.Object()]
		if guards[s] == nil || r == nil || at.Rule < 0 {
			continue
		}
		isExtension := func(f gateway.Filter) bool {
			return f.ExtensionRef != nil && f.ExtensionRef.Kind == c.opts.target().kind
		}
		needsMiddleware := slices.ContainsFunc(r.Rules[at.Rule].Filters, isExtension)
		if needsMiddleware && !r.HasTwin(at.Rule) {
			open = append(open, s)
		}
	}
	if open != nil {
		c.diff.Gaps = append(c.diff.Gaps, diff.Gap{Sites: open, Reason: "a broader rule gets these guarded requests while a Middleware is missing: follow the rule with one that has only the same matches"})
	}
}

// checkGateways adds a gap unless the routes have one Gateway, or one series of them with each host
// on one, as a conversion writes them. The comparison takes all Gateways for a single address.
func (c *conversion) checkGateways() {
	output := c.diff.B
	if len(output.Objects.Gateways) == 0 {
		c.result.remark("the Gateway is not among the files, so its listeners and certificates are not compared")
	}
	var series []string
	ofHost := make(map[string]string)
	for _, r := range output.Objects.HTTPRoutes {
		for _, p := range r.Parents {
			name := (&Ref{p.Namespace, p.Name}).String()
			for _, host := range r.Hostnames {
				ofHost[host] = cmp.Or(ofHost[host], name)
				if ofHost[host] != name {
					series = append(series, name)
				}
			}
			if len(output.Objects.Gateways) > 1 {
				name = serial.ReplaceAllString(name, "")
			}
			series = append(series, name)
		}
		if len(r.Parents) == 0 {
			series = append(series, "none")
		}
	}
	series = distinct(series)
	if len(series) > 1 {
		reason := fmt.Sprintf("the routes have different parents, such as %.128s and %.128s: attach them to one Gateway, or check who can reach each", series[0], series[1])
		c.diff.Gaps = append(c.diff.Gaps, diff.Gap{Reason: reason})
	}
}
