package traefik

// This file gives entries the priorities that make a table try them in Traefik's order. Traefik tries the
// router with the highest priority first, which by default is the length of its rule. Without priorities, a
// table tries exact paths, then this dialect's expressions in their order, and then prefixes by length. Where
// the two orders differ, a prefix or an expression gets its length, less one, as its priority:
//
//	prefix /api/v1/users 12    expression ^/api/v. 7    prefix /api 0    prefix /docs/guide/intro 0
//
// Of these prefixes, only /api/v1/users has to overtake the expression, so the others keep 0.

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// A rank is the place of a path in Traefik's order, highest first. It is the router's priority or else the
// length of its rule, in both cases less the length of the rule for "/" on the same host.
type rank struct {
	n        int  // becomes the Priority of the entry
	explicit bool // it comes from router.priority
}

// rank returns the rank of an expression, or of any path of a router with a priority.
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

// A hostOrder summarizes the ranked entries of one host: the expressions, and the paths of routers
// with a priority.
type hostOrder struct {
	// lowest has the lowest rank that is not negative, by the literal text with which an expression
	// begins. Entries with a priority are listed under "".
	lowest          map[string]int
	longest         int  // the highest rank of an expression without a priority
	last            int  // the rank of the entry that was added last
	needsPriorities bool // Traefik's order is not the one that a table has without priorities
}

// add records a ranked entry. Entries are added in the order in which a table tries expressions.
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

// priority returns the priority of an exact path or prefix without a rank of its own. A prefix keeps zero, so
// that it still competes by length with other controllers' paths on the host. Only a prefix that must
// overtake a ranked entry gets its length. That also sets h.needsPriorities.
func (h *hostOrder) priority(p route.Pattern) int {
	if p.Type == route.Exact { // it precedes every prefix and expression without a priority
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

// exactHandicap is how much shorter the rule Path("/a") is than PathPrefix("/a"). Traefik tries longer
// rules first, so an exact path can lose to a shorter prefix.
const exactHandicap = len(matchPrefix) - len(matchPath)

// lengthRank returns the rank of an exact path or a prefix without a priority.
func lengthRank(p route.Pattern) int {
	if p.Type == route.Exact {
		return len(p.Path) - len("/") - exactHandicap
	}
	return len(p.Path) - len("/")
}

// exactYields reports whether Traefik may try another route before an exact path that is in mayYield, as it
// tries the prefix / before the exact path /login. indexes are the entries of one host.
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
		yields := highest > lengthRank(p)
		for cut := range min(exactHandicap, len(p.Path)) {
			yields = yields || prefixes[p.Path[:len(p.Path)-cut]]
		}
		return mayYield[i] && yields
	})
}

// order sets the priorities of the hosts on which Traefik's order is not the table's. Both maps are keyed by
// the index of the entry. ranks has the expressions and the paths of routers with a priority, and order adds
// the rest. mayYield has the exact paths that may lose to another route: unprotected ones in Compat mode.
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
		byLength := len(mayYield) > 0 && exactYields(entries, indexes, ranks, mayYield)
		for _, i := range indexes {
			switch _, ok := ranks[i]; {
			case ok:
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
