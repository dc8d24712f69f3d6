package rewritehttp

// The URLs that a proxy removes, because they have the upstream's address and no client could follow them. The proxy has
// to foresee what the mounts around it will do, since those can no longer turn a redirect into a 502.

import (
	"cmp"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// wouldShowUpstream reports whether a URL would still have the upstream's address when it has passed the mounts around
// this place. It can have that even after it has been mapped here, if an outer rule has made it the request's Host.
func (m *mapper) wouldShowUpstream(url string, mark httpcopy.Mark, outcome inspect.Outcome) bool {
	mount := m.record.Mount()
	isDueAtMount := !outcome.IsMapped() && !m.isBehindMount()
	for ; inrewrite.ShowsUpstream(m.inverse, url); mount, isDueAtMount = mount.Earlier().Mount(), true {
		if mount == nil {
			return true
		}
		if isDueAtMount {
			url, _ = inrewrite.MapURL(m.restOfURL(inverseOfMount(mount, mount.Hop()), mark), url)
		}
		if earlier := mount.Earlier(); earlier != nil && !earlier.IsOfMount() && earlier.Client().Host != mount.Record.Before.Host {
			return false // a Middleware has set that Host, and a writer that this place cannot see may undo that
		}
	}
	return false
}

// leadsElsewhere reports whether a URL with the upstream's address, which this place has turned into to, would pass an
// outer mount unmapped, whose rules would then change its path. After a rule that adds /store, a client who follows /login
// reaches /store/login. After a short link, it reaches /login.
func (m *mapper) leadsElsewhere(url, to string) bool {
	for mount := m.record.Mount().Earlier().Mount(); mount != nil && inrewrite.ShowsUpstream(m.inverse, url); mount = mount.Earlier().Mount() {
		var outcome inspect.Outcome
		to, outcome = inrewrite.MapURL(inverseOfMount(mount, nil), to)
		followed := rewrite.URL{Scheme: mount.Record.Before.Scheme, Host: mount.Record.Before.Host, Path: cmp.Or(pathOf(to), "/")}
		before, _ := mount.Record.Program.Apply(rewrite.BeforeLocation, &followed, nil) // a refusal changes nothing
		after, _ := mount.Record.Program.Apply(rewrite.AfterLocation, &followed, nil)
		if !outcome.IsMapped() && before.Then(after).Changed()&rewrite.PathChanged != 0 {
			return true
		}
	}
	return false
}
