package convert

// A user has converted Ingresses (the "source") to HTTPRoutes, and has perhaps edited those since. This file
// checks that the HTTPRoutes still do what the source does. The entry point is Against.
//
// For example, the source has the ingress classes internal and public, and -gateway edge has made the Gateways
// edge-internal and edge-public. Each class is compared with its own Gateway, as one "part", so that a private
// route that moves to the public Gateway is noticed. An edit can also do harm without changing a route. The
// checks here report that as a "gap": a doubt that prevents a proof of equality.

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

// Against returns the comparisons of source and the HTTPRoutes of edited. They excuse the same differences as
// [Options.Verify]. Run them, and then call [Result.Remark]. read has the options with which source was loaded.
func Against(source, edited *engine.Config, read *engine.Options, target Target, mergeClasses bool) (*Result, diff.Parts, error) {
	_, classes := classesOf(source)
	if mergeClasses {
		classes = nil
	}
	// classOfGateway maps edge-public to public. If the classes cannot be told apart, the map is nil and there is
	// one part, of the class "". That part gets all Gateways, because a nil map gives "" for each.
	classOfGateway := classOfEach(edited, classes)
	// newResult divides the source into the parts. It needs the name of a Gateway, which is never written.
	opts := Options{Target: target, Verify: true, Gateway: Ref{Name: "any"}, MergeClasses: classOfGateway == nil}
	for _, g := range edited.Objects.Gateways {
		opts.Class = cmp.Or(opts.Class, Name(g.ClassName))
	}
	r := newResult("httproute", source, read, &opts)
	var parts diff.Parts
	for _, c := range r.parts {
		if err := c.against(edited.Only(func(at string) bool { return classOfGateway[at] == c.class })); err != nil {
			return nil, nil, err
		}
		parts = append(parts, c.diff)
	}
	addGap := func(format string, args ...any) {
		parts[0].Gaps = append(parts[0].Gaps, diff.Gap{Reason: fmt.Sprintf(format, args...)})
	}
	// A finding of lint that needs a person's decision becomes a gap, since comparing routes cannot settle it.
	// The findings about classes are dropped, because the classes are checked below.
	makesNoGap := func(d lint.Diagnostic) bool { return !needsPerson(&d) || d.Code == string(CodeClass) }
	r.Findings = lint.Sorted(slices.DeleteFunc(r.Findings, makesNoGap))
	for _, d := range r.Findings {
		addGap("%v needs a person: %s: %s", d.At, d.Code, d.Message())
	}
	// With several classes, add a gap if some route was not compared within its class. That happens in two ways:
	//   - The map is nil, as when public has no Gateway of its own.
	//   - A route is on a Gateway of no class, such as edge, and no part has the class "". If there is such a part,
	//     it is the last one, made for the HTTPRoutes and HTTPProxies that the source already had.
	if len(classes) > 1 && (classOfGateway == nil || r.parts[len(r.parts)-1].class != "" && slices.Contains(slices.Collect(maps.Values(classOfGateway)), "")) {
		addGap("the source has several classes, and the routes are not on one Gateway NAME-CLASS for each: check who can reach them, and then add -merge-classes")
	}
	if len(edited.Objects.Ingresses)+len(edited.Objects.HTTPProxies) > 0 {
		r.remark("of the second side, only the HTTPRoutes are compared")
	}
	return r, parts, nil
}

// against prepares one part: it sets c.diff to a comparison of the source (A) with the HTTPRoutes of edited (B),
// and adds the findings about the source.
func (c *conversion) against(edited *engine.Config) (err error) {
	c.edited = edited.Set
	if c.source, err = c.reference(); err != nil {
		return err
	}
	read := c.readBack() // the options for loading the HTTPRoutes; c.read has those for the source
	read.Handled, read.Select = c.read.Handled, func(o *dialects.Objects) {
		*o = *edited.Objects
		o.Ingresses, o.HTTPProxies = nil, nil // the old objects may stay in the files during a migration
	}
	// Load the HTTPRoutes as the target proxy serves them, and as the Gateway API says to. The two differ only for a
	// proxy that puts the rules of all hosts in one order, where the standard ranks them by host first.
	byTarget, byStandard, err := served(edited.Set, read, c.opts.implementation())
	if err != nil {
		return err
	}
	c.output, c.diff = new(output), c.newDiff(c.source, byTarget)
	c.checkTwins()
	c.checkGateways()
	c.checkListeners(byStandard)
	c.checkBackends()
	return c.addFindings()
}

// classOfEach maps each Gateway that has HTTPRoutes in c to the class in its name, as edge-public to public, or
// to "" if there is none. It returns nil unless there are several classes and each has a Gateway.
func classOfEach(c *engine.Config, classes map[string]ingress.Source) map[string]string {
	classOfGateway, used := make(map[string]string), make(map[string]bool)
	for _, r := range c.Objects.HTTPRoutes {
		addresses := c.Addresses(engine.RouteSource(r))
		if addresses == nil { // a route without a Gateway belongs to no class either
			classOfGateway[""] = ""
		}
		for _, at := range addresses {
			classOfGateway[at] = classIn(at, classes)
			used[classOfGateway[at]] = true
		}
	}
	delete(used, "")
	if len(classes) < 2 || len(used) < len(classes) {
		return nil
	}
	return classOfGateway
}

// serial matches the number in a series of Gateways such as edge and edge-2, made for too many listeners.
var serial = regexp.MustCompile(`-\d+$`)

// classIn returns the longest class that follows a hyphen and ends the name of a Gateway, or "". A serial
// number does not count, so edge-public-2 has the class public.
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

// checkTwins adds a gap for the rules that restrict access, name a Middleware and have no twin. Traefik drops
// a rule while its Middleware is missing. A twin, which is a next rule with only the same matches, then
// answers with an error, so that no broader rule gets the requests.
func (c *conversion) checkTwins() {
	output := c.diff.B
	routes, guards := routesOf(output.Set), guardsOf(output.Sites)
	var withoutTwin []*engine.Site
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
			withoutTwin = append(withoutTwin, s)
		}
	}
	if withoutTwin != nil {
		c.diff.Gaps = append(c.diff.Gaps, diff.Gap{Sites: withoutTwin, Reason: "a broader rule gets these guarded requests while a Middleware is missing: follow the rule with one that has only the same matches"})
	}
}

// checkGateways adds a gap unless the routes have one Gateway, because the comparison takes all for one address.
// A series such as edge and edge-2 passes for one if the files have several Gateways, and they share no host.
func (c *conversion) checkGateways() {
	output := c.diff.B
	if len(output.Objects.Gateways) == 0 {
		c.result.remark("the Gateway is not among the files, so its listeners and certificates are not compared")
	}
	// There is a gap if parentNames ends up with more than one distinct name. These first ones keep their numbers.
	parentNames := gatewaysThatShareAHost(output.Objects.HTTPRoutes)
	for _, r := range output.Objects.HTTPRoutes {
		for _, p := range r.Parents {
			name := (&Ref{p.Namespace, p.Name}).String()
			if len(output.Objects.Gateways) > 1 { // with fewer, the files cannot have a series, so the number stays
				name = serial.ReplaceAllString(name, "")
			}
			parentNames = append(parentNames, name)
		}
		if len(r.Parents) == 0 {
			parentNames = append(parentNames, "none")
		}
	}
	parentNames = distinct(parentNames)
	if len(parentNames) > 1 {
		reason := fmt.Sprintf("the routes have different parents, such as %.128s and %.128s: attach them to one Gateway, or check who can reach each", parentNames[0], parentNames[1])
		c.diff.Gaps = append(c.diff.Gaps, diff.Gap{Reason: reason})
	}
}
