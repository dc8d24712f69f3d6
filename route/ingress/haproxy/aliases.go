package haproxy

// This file writes a location of haproxy-ingress under its host and its aliases.

import (
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// write adds e under its host, after its redirect to https if there is one, and arranges for
// [locations.finish] to copy both to the aliases.
//
// The aliases are normally those of r's Ingress. An Ingress without any gets those of the host in
// Compat, and in Strict for its protected paths. With RefuseLikeController, only the aliases of the
// host count.
func (r *reader) write(l location, e ingress.Entry, https *dialect.HTTPS) {
	r.shared.addWithRedirect(l, e, https)
	aliases, budget := r.aliases, r.Budget
	switch host := r.shared.hosts[dialect.HostKey(e.Pattern.Host)]; {
	case e.Pattern.Host == "", r.refuses && l.role == asAppRoot:
		return
	case r.refuses, aliases == nil && (r.compat || l.protected):
		if aliases == nil || host.aliases == nil || !slices.Equal(host.aliases.Names, aliases.Names) {
			aliases, budget = host.aliases, budget.With(host.aliasedIn)
		}
	}
	if aliases != nil {
		r.shared.repeatLast(budget, aliases, https)
	}
}

func readAliases(r *reader, v dialect.Value) {
	r.aliases = nil
	if names := r.Hosts(v, maxItems, CodeValue); names != nil {
		r.aliases = &dialect.Aliases{Names: names}
	}
}

func (all *locations) addWithRedirect(l location, e ingress.Entry, https *dialect.HTTPS) {
	if https != nil {
		all.add(l, https.Entry(&e, "ssl-redirect"), e)
	} else {
		all.add(l, e)
	}
}

// repeatLast arranges for the location that was added last to be copied to each alias, if the
// copies fit the budget.
func (all *shared) repeatLast(budget *dialect.Budget, aliases *dialect.Aliases, https *dialect.HTTPS) {
	last := len(all.list) - 1
	l := all.list[last]
	l.isAlias = true
	entries := slices.Clone(all.entries(&l))
	original := entries[len(entries)-1]
	if all.rejections[pathOf(original.Source)] != nil {
		// A snippet can reject requests of this path. If the aliases exceed the budget, this mark
		// makes dialect.Aliases.Refuse keep other routes from serving the path under them.
		entries[len(entries)-1].Closed = CodeSnippet
	}
	budget.Repeat(entries, aliases, func(alias string) {
		e := original
		e.Source, e.Pattern.Host = dialect.Part(e.Source, "server-alias "+alias), alias
		all.addWithRedirect(l, e, https)
		all.list[last].copies += len(entries)
	})
}

// finish completes the Ingress whose locations begin at index from of all.list. budget.Finish
// inserts the copies for aliases between the entries of the Ingress, so the indexes in its
// locations have to be shifted to match.
func (all *locations) finish(budget *dialect.Budget, from int) {
	to := len(all.list)
	budget.Finish()
	moved := 0
	for i := from; i < to; i++ {
		l := &all.list[i]
		l.first += moved
		l.end += moved
		moved += l.copies
	}
	slices.SortFunc(all.list[from:], func(a, b location) int { return a.first - b.first })
}
