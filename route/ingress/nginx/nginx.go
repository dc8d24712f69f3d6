package nginx

// This file has the rewriter. Its method Rewrite translates Ingresses in three steps, which are
// a guide to the other files:
//
//  1. Read the annotations of each Ingress into an object (ingress.go, object.go). annotations.go
//     lists them, read_*.go and validate.go read and check their values, and target.go parses the
//     targets of rewrites and redirects. snippet*.go translate snippets into the types of script.go
//     and area.go. globals.go reads the keys of the ConfigMap that concern all Ingresses.
//  2. Make a plan (hosts.go). server.go collects what the Ingresses of a host share. location.go
//     decides which requests a path matches, decide.go, rewrite.go and clauses.go what happens to
//     them, and order.go in which order the paths are tried. lettercase.go finds the guards that
//     Strict weakens.
//  3. Write the plan as entries (entries.go, emit.go, emit_clauses.go). default_server.go adds the
//     routes for unknown hosts, and the global settings.
//
// options.go has the options, profile.go turns them into one switch for each behaviour, and env.go
// holds what all Ingresses of a translation share. codes.go lists the problem codes. listener.go
// and ciphers.go describe what the controller does before a request has a route.

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// New returns the rewriter for ingress-nginx. It claims Ingresses of class nginx,
// and those without a known class that have an annotation with the prefix
// nginx.ingress.kubernetes.io/. It does not retain opts, and is safe for
// concurrent use. Translating n paths takes O(n log n) time.
func New(opts *Options) ingress.Rewriter {
	r := new(rewriter)
	if opts != nil {
		*r = rewriter(*opts)
		r.Handled, r.ConfigMap = slices.Clone(opts.Handled), dialect.CloneConfig(opts.ConfigMap)
	}
	if r.ConfigMap != nil {
		r.Handled = append(r.Handled, "enable-global-auth") // the guard is global-auth-url, if that is set
	}
	if r.DropIn {
		r.RefuseLikeController = true
		r.Handled = append(r.Handled, "ssl-passthrough") // see Host
	}
	return r
}

func (r *rewriter) Name() string { return "nginx" }

func (r *rewriter) Match(in *ingress.Ingress, c *ingress.Cluster) bool {
	return c.Claims(in, []string{r.Name()}, annotations.Prefixes)
}

func (r *rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	var out ingress.Translation
	var objects, canaries, allCanaries []*object
	e := env{profile: r.profile(), cluster: c, hasCertificate: r.HasCertificate}
	g, rest := r.readGlobals(e.profile, c, &out)
	e.globals = g
	if rest != nil {
		e.settings = maps.Collect(maps.All(rest.Data))
	}
	config := annotations.ReadConfig(rest, r.Handled, &out)
	if !e.appliesGlobals {
		adviseDropIn(out.Problems, e.settings)
	}
	for _, in := range e.oldestFirst(list) {
		o := r.read(in, e, config, &out)
		if o.canary != nil {
			allCanaries = append(allCanaries, o)
		}
		switch {
		case o.rejected && o.Omitted():
		case o.canary == nil:
			objects = append(objects, o)
		case o.Closed() || o.needsLogin:
			o.Error(CodeAccess, atCanary, "the canary has an unsupported guard, so it gets no requests and the main Ingress serves its paths").Nature = ingress.Unsupported
		case !o.Omitted():
			canaries = append(canaries, o)
		}
	}
	reportMissingAuthorities(objects)
	p := newPlan(objects, canaries)
	for _, o := range allCanaries {
		o.reportInherited()
	}
	p.write(&out)
	r.writeDefaultServer(p, e, &out)
	if e.appliesGlobals {
		g.finish(&out)
	}
	for i := 0; i < len(p.ordered) && r.OnHost != nil; i++ {
		p.ordered[i].describe(r.OnHost)
	}
	if r.DropIn {
		ignoreUnreadGuards(out.Problems)
	}
	config.Claim(0)
	out.Entries = ingress.DefaultsLast(out.Entries)
	return out
}

// oldestFirst returns the Ingresses that are not nil. Of those created in the same
// second, the controller takes the last name for the oldest.
func (p *profile) oldestFirst(list []*ingress.Ingress) []*ingress.Ingress {
	list = slices.DeleteFunc(slices.Clone(list), func(in *ingress.Ingress) bool { return in == nil })
	key := func(in *ingress.Ingress) string { return in.Source().Namespace + "/" + in.Name }
	if p.lastNameIsOldest {
		slices.SortStableFunc(list, func(a, b *ingress.Ingress) int {
			if order := a.Created.Compare(b.Created); order != 0 || a.Created.IsZero() {
				return order
			}
			return strings.Compare(key(b), key(a))
		})
	}
	return list
}

// GuardKeys implements dialect.ConfigChecker.
func (r *rewriter) GuardKeys(name string, m *ingress.ConfigMap) []string {
	if name != r.Name() {
		return nil
	}
	return annotations.GuardKeys(m, r.Handled)
}

// Facts implements dialect.Annotated.
func (r *rewriter) Facts() map[string]dialect.Facts {
	return map[string]dialect.Facts{r.Name(): annotations}
}

// ignoreUnreadGuards keeps the paths open whose guards ingress-nginx has never read either. A proxy that takes
// its place must not take them offline.
func ignoreUnreadGuards(problems []ingress.Problem) {
	for i := range problems {
		if _, isUnread := problems[i].Err.(*cause.UnreadGuard); isUnread {
			problems[i].Err = nil
		}
	}
}
