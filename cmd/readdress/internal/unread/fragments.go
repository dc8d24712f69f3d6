package unread

// This file finds the values of charts that are in no object: in the patches and generators of
// kustomizations, and in files of their own.

import (
	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/survey"
)

func (c *census) fragments() []survey.Fragment { return survey.Of(c.config.Set).Fragments }

// valuesOf returns the values in a fragment.
func valuesOf(f survey.Fragment) []value { return valuesInText(value{text: f.Text()}) }

// findNeedsOfFragments records what the routes in those values may need.
func (c *census) findNeedsOfFragments(n needs, holders holders) {
	var generated map[string]bool // the files whose release is known
	for _, f := range c.fragments() {
		if h := holders.ofTargets(f.Targets); h != nil {
			c.addNeeds(n, f.File, valuesOf(f), h)
			put(&generated, f.Path)
		}
	}
	for _, f := range c.fragments() {
		mayBeValues := c.valuesFiles.has(f.Path) || isCalledValues(f.Path) && !generated[f.Path]
		if f.Targets == nil && mayBeValues {
			c.addNeeds(n, f.File, valuesOf(f), &holder{destinations: []string{anywhere}})
		}
	}
}

// ofTargets returns what is known about the objects that get a text, or nil if none of them has values.
func (all holders) ofTargets(targets []cause.Ref) *holder {
	var merged holder
	for _, target := range targets {
		if h := all[sourceOf(target.Kind, somewhere, target.Name)]; h != nil {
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
