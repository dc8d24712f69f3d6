package rewritehttp

// The URLs that a proxy removes, because they have the upstream's address and no client could follow them. The proxy has
// to foresee what the mounts around it will do, since those can no longer turn a redirect into a 502.

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// wouldShowUpstream reports whether a URL would still have the upstream's address after the mounts around this place have
// mapped it, the innermost first. Even a URL that was mapped here can have it, if an outer rule has made it the Host.
func (m *mapper) wouldShowUpstream(url string, mark httpcopy.Mark, outcome inspect.Outcome) bool {
	mount := m.record.Mount()
	// The nearest mount maps the URL only if this place could not, and a Middleware lies between the two. All outer ones do.
	mountWillMap := !outcome.IsMapped() && !m.isDirectlyBehindMount()
	for inrewrite.ShowsUpstream(m.inverse, url) {
		if mount == nil {
			return true
		}
		if mountWillMap {
			url, _ = inrewrite.MapURL(m.withoutDoneParts(inverseOfMount(mount, mount.Hop()), mark), url)
		}
		outer := mount.Earlier() // the rewrite just in front of the mount, or nil
		if outer != nil && !outer.IsOfMount() && outer.Client().Host != mount.Record.Before.Host {
			return false // a Middleware in front has changed the Host, and its writer may map the URL, so keep it
		}
		mount, mountWillMap = outer.Mount(), true
	}
	return false
}

// leadsElsewhere reports whether a client who follows mapped would not reach the upstream's original URL. That is so
// if a mount beyond the nearest cannot map it, but would rewrite a request for it. If that mount adds /store to every
// path, /login leads to /store/login, and is removed. If it only has a rule for another page, /login arrives, and stays.
func (m *mapper) leadsElsewhere(original, mapped string) bool {
	if !inrewrite.ShowsUpstream(m.inverse, original) {
		return false
	}
	for mount := m.record.Mount().Earlier().Mount(); mount != nil; mount = mount.Earlier().Mount() {
		var outcome inspect.Outcome
		mapped, outcome = inrewrite.MapURL(inverseOfMount(mount, nil), mapped)
		if !outcome.IsMapped() && rewritesPath(&mount.Record, mapped) {
			return true
		}
	}
	return false
}

// rewritesPath reports whether a mount would change the path of a request for url. A refusal changes nothing.
func rewritesPath(mount *httpcopy.Record, url string) bool {
	url, _, _ = strings.Cut(url, "#")
	_, query, _ := strings.Cut(url, "?")
	u := rewrite.URL{Scheme: mount.Before.Scheme, Host: mount.Before.Host, Path: cmp.Or(pathOf(url), "/"), RawQuery: query}
	first, _ := mount.Program.Apply(rewrite.BeforeLocation, &u, nil)
	second, _ := mount.Program.Apply(rewrite.AfterLocation, &u, nil)
	return first.Then(second).Changed()&rewrite.PathChanged != 0
}
