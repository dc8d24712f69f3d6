package convert

// Keeping the requests of guarded and closed paths from other routes of the output.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A repair keeps a route from taking the requests of a protected one. The route is first
// written as a regular expression, so that it no longer wins by being a prefix. Only if
// that does not help is it closed.
type repair struct {
	protected *engine.Site
	closed    bool
	undecided bool // it is closed without a request that shows why
}

// writeSafely sets c.output, and repairs it until it has no bypass.
func (c *conversion) writeSafely() (err error) {
	c.guards, c.repairs = guardsOf(c.sites), make(map[*engine.Site]repair)
	for again := true; again; {
		entries, extras := c.entries()
		if c.output, err = write(c.form, entries, extras, c.set, &c.opts); err != nil {
			return err
		}
		again = false
		for _, implementation := range c.orders() {
			output, _, err := c.readOutput(implementation)
			if err != nil {
				return fmt.Errorf("checking the output: %w", err)
			}
			again = c.repairBypasses(meetings(c.source, output))
			if again {
				break
			}
		}
	}
	c.reportRepairs()
	return nil
}

// orders returns the implementations in whose order of rules the output has to be safe.
func (c *conversion) orders() []string {
	protected := make(map[string]bool)
	for s := range c.guards {
		protected[hostOf(s)] = true
	}
	if len(protected) == 0 || c.form == "bfe-data" {
		return nil
	}
	known := c.opts.implementation()
	for at, rule := range c.rules {
		if known == "" && matchOf(rule).Path.Type == "RegularExpression" && protected[hostOf(c.sites[c.origins[at]])] {
			return []string{"", "eg", "istio", "traefik"} // one for each way to rank expressions
		}
	}
	return []string{known}
}

func isProtected(e *ingress.Entry) bool { return e.Protection() > ingress.Unprotected }

// guardsOf maps each guarded or closed route, and each redirect of its path, to that
// route. Whatever took the requests of a redirect to https would serve the path over http.
func guardsOf(sites []*engine.Site) map[*engine.Site]*engine.Site {
	guards, byPattern := make(map[*engine.Site]*engine.Site), make(map[route.Pattern]*engine.Site)
	key := func(s *engine.Site) route.Pattern { return route.Pattern{Host: hostOf(s), Path: s.Entry.Pattern.Path} }
	for _, s := range sites {
		if isProtected(s.Entry) && len(s.Entry.Backends) > 0 && !isNotFound(s) {
			guards[s], byPattern[key(s)] = s, s
		}
	}
	for _, s := range sites {
		if guarded := byPattern[key(s)]; guarded != nil && guards[s] == nil && s.Entry.Redirect != nil {
			guards[s] = guarded
		}
	}
	return guards
}

// entries returns the entries of the source with their repairs.
func (c *conversion) entries() ([]ingress.Entry, []gateway.Extra) {
	entries, extras := make([]ingress.Entry, len(c.sites)), make([]gateway.Extra, len(c.sites))
	for i, s := range c.sites {
		e := &entries[i]
		*e = *s.Entry
		e.Policies = policiesToWrite(e)
		r, repaired := c.repairs[s]
		guarded := c.guards[s] != nil
		extras[i] = gateway.Extra{
			Ranked:       repaired || guarded || c.opts.Target != "",
			AsExpression: repaired && !r.closed,
			Twin:         r.closed || guarded,
		}
		if r.closed {
			e.Close(CodeBypass)
		}
	}
	return entries, extras
}

// policiesToWrite leaves out the policies that have a finding already, because they are
// unsupported or handled, and all those of a route that forwards nothing.
func policiesToWrite(e *ingress.Entry) policy.List {
	if alwaysRedirects(e) || e.IsClosed() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.Policies), func(p policy.Policy) bool { return p.Enforcer == nil })
}

func alwaysRedirects(e *ingress.Entry) bool {
	return e.Redirect != nil && e.Redirect.Pattern == "" && e.Redirect.FromQuery == ""
}

// repairBypasses takes the next step for each route that gets requests of a protected one
// in the output, or might. It reports whether it has changed anything.
func (c *conversion) repairBypasses(pairs [][2]*engine.Site, unknown []*engine.Site) bool {
	found, byHost := make(map[*engine.Site]repair), sitesByHost(c.sites)
	for _, pair := range pairs {
		guarded, written, rival := c.guards[pair[0]], pair[1], c.originOf(pair[1])
		if guarded == nil || rival == nil || standsFor(guarded, rival) {
			continue
		}
		forwardsNothing := written.Entry.IsClosed() || len(written.Entry.Backends) == 0
		if forwardsNothing {
			continue
		}
		switch before, tried := c.repairs[rival]; {
		case !tried && c.form == "httproute" && !isPlain(guarded.Entry) && isPlain(written.Entry):
			for _, s := range byHost[hostOf(rival)] { // a broader prefix would win over the expression
				if c.repairs[s].protected == nil && found[s].protected == nil && (s == rival || covers(s.Entry, rival.Entry)) {
					found[s] = repair{protected: guarded}
				}
			}
		case !before.closed && (exposes(rival.Entry, guarded.Entry) || overtakesGuard(rival, guarded)):
			found[rival] = repair{protected: guarded, closed: true}
		}
	}
	for _, guarded := range unknown {
		if c.guards[guarded] != guarded {
			continue
		}
		for host := range hostname.Wider(hostOf(guarded)) {
			for _, s := range byHost[host] {
				if s != guarded && !c.repairs[s].closed && !found[s].closed && exposes(s.Entry, guarded.Entry) {
					found[s] = repair{protected: guarded, closed: true, undecided: true}
				}
			}
		}
	}
	maps.Copy(c.repairs, found)
	return len(found) > 0
}

// overtakesGuard reports whether a route of a wider host lacks a guard of a narrower one. Even
// with another Service, it would serve clients that the guard refuses, and get their credentials.
func overtakesGuard(rival, guarded *engine.Site) bool {
	return hostname.IsWider(hostOf(rival), hostOf(guarded)) && guarded.Entry.Policies.Guarded() && rival.Entry.WeakerThan(guarded.Entry)
}

// standsFor reports whether s is origin, or the closed copy that keeps its path from a wider host.
func standsFor(s, origin *engine.Site) bool {
	if s == origin {
		return true
	}
	closesGuardedPath := s.Entry.Closed == ingress.CodeBypass && origin.Entry.Policies.Guarded()
	return closesGuardedPath && placeOf(s.Entry.Source) == placeOf(origin.Entry.Source)
}

func isPlain(e *ingress.Entry) bool {
	return e.Pattern.Type == route.Prefix || e.Pattern.Type == route.Exact
}

// covers reports whether broad may be written as a prefix of the path of narrow.
func covers(broad, narrow *ingress.Entry) bool {
	beginning := func(p route.Pattern) string {
		if x, err := regex.ParsePath(p.Path); err == nil && (p.Type == route.Regex || p.Type == route.RegexFirst) {
			p.Path = x.FoldedPrefix()
		}
		return strings.ToLower(strings.TrimSuffix(p.Path, "/")) + "/"
	}
	a, b := broad.When.Scheme, narrow.When.Scheme
	shareScheme := a == "" || b == "" || a == b
	if broad.Pattern.Type == route.Exact || !shareScheme {
		return false
	}
	return strings.HasPrefix(beginning(narrow.Pattern), beginning(broad.Pattern))
}

// exposes is like Entry.Exposes, and also covers a guard on one of several backends.
func exposes(open, protected *ingress.Entry) bool {
	refused := *protected
	refused.Backends = slices.DeleteFunc(slices.Clone(protected.Backends), func(b ingress.Backend) bool { return !b.Invalid })
	return open.Exposes(protected) || open.Exposes(&refused)
}

func (c *conversion) reportRepairs() {
	expressions := make(map[*engine.Site]bool)
	for at, rule := range c.rules {
		expressions[c.sites[c.origins[at]]] = matchOf(rule).Path.Type == "RegularExpression"
	}
	for s, r := range c.repairs {
		p := ingress.Problem{Code: CodeBypass, Source: s.Entry.Source, Related: []ingress.Source{r.protected.Entry.Source}}
		switch path := r.protected.Entry.Pattern.Path; {
		case r.undecided:
			p.Detail = fmt.Sprintf("the path is not served, because the routes of its host are too complex to show that it gets no requests for %.64q: give it the same guard, or use fewer expressions", path)
		case r.closed && r.protected.Entry.Closed == ingress.CodeDropped:
			p.Detail = fmt.Sprintf("the path is not served, because it could forward requests for the guarded path %.64q: correct what keeps that one from being served", path)
		case r.closed:
			p.Detail = fmt.Sprintf("the path is not served, because it could forward requests for the guarded or closed path %.64q: give it the same guard, name its hosts, or make that path a prefix", path)
		case expressions[s] && s != r.protected:
			p.Severity, p.Source.Part = ingress.Note, ""
			p.Detail = fmt.Sprintf("the path is written as a RegularExpression, because a prefix could take the requests of %.64q", path)
		default:
			continue
		}
		c.notices = append(c.notices, p)
	}
}
