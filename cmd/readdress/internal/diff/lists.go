package diff

// This file keeps the sample of requests small for rule files with long lists. The proof covers
// all their rules, so each gets one request, and only some get requests at their edges.

import (
	"math/rand/v2"
	"regexp/syntax"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/rewrite"
)

const (
	maxSampledRules = 250 // of a file, that get requests at their edges

	// The sample is smaller still if the analysis has a verdict.
	rulesIfDecided    = 16
	requestsIfDecided = 1000
)

func isLongList(c *engine.Config) bool {
	return c.Rules != nil && len(c.Sites[0].Entry.Rules) > maxSampledRules
}

// excerpt returns a copy of c that lists only n rules, if it is a long list. It prefers the rules
// that the other side lacks, and then those that are no part of a list. The rest are spread evenly.
func excerpt(c, other *engine.Config, n int) *engine.Config {
	if !isLongList(c) {
		return c
	}
	shared := make(map[string]bool)
	for _, s := range other.Sites {
		for _, r := range s.Entry.Rules {
			shared[r.Action.String()] = true
		}
	}
	all, chosen := c.Sites[0].Entry.Rules, make(map[int]bool)
	for _, wanted := range []func(i int) bool{
		func(i int) bool { return !shared[all[i].Action.String()] },
		func(i int) bool { return all[i].Action.Op() != rewrite.OpLast },
		func(i int) bool { return i*n%len(all) < n },
	} {
		for i := 0; i < len(all) && len(chosen) < n; i++ {
			if wanted(i) {
				chosen[i] = true
			}
		}
	}
	part, site, route, entry := *c, *c.Sites[0], *c.Sites[0].Route, *c.Sites[0].Entry
	entry.Rules = nil
	for i, r := range all {
		if chosen[i] {
			entry.Rules = append(entry.Rules, r)
		}
	}
	route.Entry, site.Route, part.Sites = &entry, &route, []*engine.Site{&site}
	return &part
}

// tryEachRule compares a request for each rule of a long file that none has matched yet.
// If s asks for a number of requests, it adds none.
func (d *Diff) tryEachRule(s Sample) error {
	g := &Generator{rng: rand.New(rand.NewPCG(s.Seed, 0))}
	for side, c := range []*engine.Config{d.A, d.B} {
		if !isLongList(c) || s.N > 0 {
			continue
		}
		file := seed{config: c, site: c.Sites[0], host: host("", 0)}
		for i, rule := range c.Sites[0].Entry.Rules {
			if d.Rules[side].HasMet(i) {
				continue
			}
			g.parsed = make(map[string]*syntax.Regexp) // no other rule has the same expression
			for _, of := range seedsOfRule(file, rule) {
				r := g.request(&of, "", of.host, g.path(&of.pattern), "", false)
				r.ListenerPort = s.Port
				if validate(&r) != nil {
					continue
				}
				if err := d.Compare(&r); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
