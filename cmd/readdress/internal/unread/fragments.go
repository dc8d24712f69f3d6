package unread

// This file finds the values of charts that are in no object: in the patches and generators of
// kustomizations, and in files of their own.

import (
	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/ingress/survey"
)

func (c *census) fragments() []survey.Fragment { return survey.Of(c.config.Set).Fragments }

// valuesOf returns the values in a fragment.
func valuesOf(f survey.Fragment) []value { return valuesInText(value{text: f.Text()}) }

// findNeedsOfFragments records what the routes in those values may need.
func (c *census) findNeedsOfFragments(n needs) {
	for _, f := range c.fragments() {
		switch h := c.holders.ofTargets(f.Targets); {
		case h == nil:
		case c.looseFiles[f.Path]: // a generator reads it, so the loop below knows its release
			c.holders.at(keyOfFile(f.Path)).add(h.destinations, h.feedsRoute)
		default:
			c.addNeeds(n, f.File, valuesOf(f), h)
		}
	}
	for _, f := range c.fragments() {
		if h := c.holderOfFile(f.Path); h != nil && f.Targets == nil {
			c.addNeeds(n, f.File, valuesOf(f), h)
		}
	}
}

// ofTargets returns what is known about the objects that get a text, or nil if none of them has values.
func (all holders) ofTargets(targets []cause.Ref) *holder {
	var merged holder
	for _, target := range targets {
		if h := all[sourceOf(target.Kind, pooled, target.Name)]; h != nil {
			merged.add(h.destinations, h.feedsRoute)
		} else if mayDeploy(target) { // it is selected by a label or an expression, or is not in the files
			merged.add([]string{anywhere}, false)
		}
	}
	if merged.destinations == nil {
		return nil
	}
	return &merged
}
