package gateway

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// kongPlugins is a guard that Kong reads on HTTPRoutes and on their Services.
const kongPlugins = "konghq.com/plugins"

var anyGateway = &dialect.Controller{Name: "a Gateway"}

// readGuards reports the guards among the annotations of a route or a Service,
// and whether one of them closes its paths.
func readGuards(r dialect.Report, on dialect.Scope, annotations map[string]string, handled []string) (closed bool) {
	r.Leftovers(anyGateway, on, annotations, append(slices.Clip(handled), kongPlugins))
	plugins, _ := dialect.List.Parse(strings.TrimSpace(annotations[kongPlugins]))
	if plugins > 0 && !slices.Contains(handled, kongPlugins) && !slices.Contains(handled, "plugins") {
		r.Fail(class.Guard, CodeGuard, rewrite.Origin{Key: kongPlugins}, "Kong plugins can reject requests and are unsupported: run them in the proxy and list %s in Options.Handled", kongPlugins)
	}
	return r.Closed()
}

// readServiceGuards is readGuards for the Services of a rule. One guard closes
// the whole rule, so that access does not depend on which backend is picked.
func readServiceGuards(at field, refs []BackendRef, handled []string, c *ingress.Cluster) (closed bool) {
	for _, ref := range refs[:min(len(refs), maxItems)] {
		if s := ref.service(at.Source.Namespace); ref.isService() && mayRefer(at.Source.Namespace, s, c) {
			r := dialect.Report{Out: at.Out, Source: at.Source, Where: "on Service " + s.Name + ": "}
			closed = readGuards(r, dialect.Service, dialect.ServiceAnnotations(c, s), handled) || closed
		}
	}
	return closed
}

// standIn returns a pattern that covers an invalid match of a guarded rule, so
// that no broader route gets its requests.
func standIn(at field, p route.Pattern, c *ingress.Cluster) (wider route.Pattern, ok bool) {
	if p.Type == route.Regex {
		p.Path, p.Type = cmp.Or(regex.Beginning(p.Path), "/"), route.TextPrefix
	}
	if ok = judge.Pattern(p, c) == nil; ok {
		at.Error(CodeGuard, at.origin(), "the match is invalid and its rule is guarded, so all requests for %.64q (%v) answer 500: correct the match", p.Path, p.Type)
	}
	return p, ok
}
