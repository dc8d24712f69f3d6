package traefik

// This file makes a routing table try the entries (routes) of a host in Traefik's order. It starts at order.
//
// Traefik tries the longest rule first, unless a router has a priority. A table tries the highest Priority
// first, and among equals it tries exact paths, then expressions as they are listed, then prefixes by length.
// Where the two orders differ, an entry gets its rank as Priority, which is normally its length less one:
//
//	prefix /api/v1/users 12    expression ^/api/v. 7    prefix /api 0    prefix /docs/guide/intro 0
//
// Only /api/v1/users has to overtake the expression. The other prefixes keep 0, so that they still compete by
// length with the paths that other controllers have on the host.

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// A rank is the place of a path in Traefik's order, highest first. It is shifted so that the prefix "/" has 0.
type rank struct {
	n        int  // becomes the Priority of the entry
	explicit bool // it comes from the annotation router.priority, and not from a length
}

// rank returns the rank of a fixed entry, which is an expression or any path of a router with a priority.
// The other entries are plain: exact paths and prefixes, whose ranks depend on the fixed entries around them.
// Traefik's default priority is the length of a rule's text, so both results subtract that of the rule for "/".
func (r *router) rank(p *ingress.PathRule) rank {
	if r.priority.Int == 0 {
		return rank{n: len(strconv.Quote(p.Path)) - len(`"/"`)}
	}
	root := len(`PathPrefix("/")`)
	if p.Host != "" {
		root += len(`Host("") && `) + len(p.Host)
	}
	const lowest = -1 << 30 // leaves room below for default backends
	return rank{max(r.priority.Int, lowest) - root, true}
}

// maxBeginning bounds the work of finding the paths that an expression overlaps.
const maxBeginning = 64

// A hostOrder summarizes the fixed entries of one host, so that the plain ones can be placed among them.
type hostOrder struct {
	// lowest has the lowest rank that is not negative, by the literal text with which an expression
	// begins: "/api/v" has 7 in the example. Explicit ranks are under "", which every path begins with.
	lowest          map[string]int
	longest         int  // the highest rank of an expression without a priority
	last            int  // the rank of the entry that was added last
	needsPriorities bool // Traefik's order is not the one that a table has without priorities
}

// add records a fixed entry. Entries are added in the order in which a table tries expressions, so a rank
// above the previous one shows that the table's order is wrong.
func (h *hostOrder) add(p route.Pattern, r rank) {
	h.needsPriorities, h.last = h.needsPriorities || r.explicit || r.n > h.last, r.n
	text := ""
	if !r.explicit {
		h.longest = max(h.longest, r.n)
		text, _, _ = strings.Cut(regex.Beginning(p.Path), "%")
		text = text[:min(len(text), maxBeginning)]
	}
	if n, ok := h.lowest[text]; r.n >= 0 && (!ok || r.n < n) {
		h.lowest[text] = r.n
	}
}

// priority returns the Priority of a plain entry. A prefix gets 0, unless it has to overtake a fixed entry
// that may match its paths. /api/v1/users begins with "/api/v" and 12 exceeds 7, so it gets 12.
func (h *hostOrder) priority(p route.Pattern) int {
	if p.Type == route.Exact { // it precedes every prefix and expression without a priority; a tie is enough
		return max(h.longest, len(p.Path))
	}
	n, path := len(p.Path)-len("/"), p.Canonical().Path+"/"
	for i := range min(len(path), maxBeginning) + 1 {
		if other, ok := h.lowest[path[:i]]; ok && other < n {
			h.needsPriorities = true
			return n
		}
	}
	return 0
}

// exactHandicap is how much shorter Traefik's rule Path("/a") is than PathPrefix("/a"). Because of it, the
// exact path /login loses, or yields, to the prefix "/". Only Compat mode copies that quirk.
const exactHandicap = len(matchPrefix) - len(matchPath)

// lengthRank returns the rank that Traefik gives a plain entry.
func lengthRank(p route.Pattern) int {
	if p.Type == route.Exact {
		return len(p.Path) - len("/") - exactHandicap
	}
	return len(p.Path) - len("/")
}

// exactYields reports whether one of the exact paths in mayYield may lose to another entry of its host.
// indexes are the entries of that host, and ranks has the fixed ones.
func exactYields(entries []ingress.Entry, indexes []int, ranks map[int]rank, mayYield map[int]bool) bool {
	prefixes, highest := make(map[string]bool), math.MinInt
	for _, i := range indexes {
		if r, ok := ranks[i]; ok {
			highest = max(highest, r.n)
		} else if p := entries[i].Pattern; p.Type != route.Exact {
			prefixes[p.Path] = true
		}
	}
	return slices.ContainsFunc(indexes, func(i int) bool {
		p := entries[i].Pattern
		yields := highest > lengthRank(p)                  // to a fixed entry
		for cut := range min(exactHandicap, len(p.Path)) { // or to a prefix of the path that is nearly as long
			yields = yields || prefixes[p.Path[:len(p.Path)-cut]]
		}
		return mayYield[i] && yields
	})
}

// order sets the priorities on each host on which Traefik's order is not the table's. Both maps are keyed by
// the index of the entry. ranks arrives with the fixed entries, and order adds the plain ones. mayYield has
// the exact paths that are allowed to yield: in Compat mode, those without access control.
func order(entries []ingress.Entry, ranks map[int]rank, mayYield map[int]bool) {
	if len(ranks)+len(mayYield) == 0 {
		return
	}
	hosts := make(map[string][]int)
	for i := range entries {
		if entries[i].Source.Path >= 0 { // not a default backend
			host := entries[i].Pattern.Canonical().Host
			hosts[host] = append(hosts[host], i)
		}
	}
	for _, indexes := range hosts {
		h := hostOrder{lowest: make(map[string]int), last: math.MaxInt}
		for _, i := range indexes {
			if r, ok := ranks[i]; ok {
				h.add(entries[i].Pattern, r)
			}
		}
		// Rank the plain entries. If an exact path may yield, it and all prefixes need Traefik's own ranks.
		byLength := len(mayYield) > 0 && exactYields(entries, indexes, ranks, mayYield)
		for _, i := range indexes {
			switch _, ok := ranks[i]; {
			case ok: // a fixed entry
			case byLength && (mayYield[i] || entries[i].Pattern.Type != route.Exact):
				ranks[i] = rank{n: lengthRank(entries[i].Pattern)}
			default:
				ranks[i] = rank{n: h.priority(entries[i].Pattern)}
			}
		}
		if h.needsPriorities || byLength {
			for _, i := range indexes {
				entries[i].Pattern.Priority = ranks[i].n
			}
		}
	}
}
