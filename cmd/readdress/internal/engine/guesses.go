package engine

// This file finds the Ingresses whose controller is only guessed.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// A Guess is a dialect with the Ingresses that it has read, although neither their class nor their
// annotations name it.
type Guess struct {
	Dialect   string
	Ingresses []ingress.Source
	Settled   bool // Options.Classes names this dialect and no other
}

// String names the Ingresses.
func (g Guess) String() string {
	if len(g.Ingresses) == 1 {
		return g.Ingresses[0].String()
	}
	return fmt.Sprintf("%v and %d more", g.Ingresses[0], len(g.Ingresses)-1)
}

// Guesses returns those of c, by the name of their dialect.
func (c *Config) Guesses() (list []Guess) {
	byDialect := make(map[string][]ingress.Source)
	for _, d := range c.Decisions {
		if c.IsGuessed(d) {
			byDialect[d.Rewriter] = append(byDialect[d.Rewriter], d.Ingress)
		}
	}
	for _, dialect := range slices.Sorted(maps.Keys(byDialect)) {
		list = append(list, Guess{dialect, byDialect[dialect], NamesOnly(c.opts.Classes, dialect)})
	}
	return list
}

// NamesOnly reports whether there are classes, and all are mapped to one dialect.
func NamesOnly(classes map[string]string, dialect string) bool {
	return slices.Equal(slices.Compact(slices.Collect(maps.Values(classes))), []string{dialect})
}

// IsGuessed reports whether neither a class nor an annotation names the dialect of d.
func (c *Config) IsGuessed(d ingress.Decision) bool {
	if d.Class != "" || d.Rewriter == "" {
		return false
	}
	if o := c.Object(d.Ingress); o != nil {
		for key := range o.Annotations {
			if strings.Contains(key, strings.TrimSuffix(d.Rewriter, "org")) {
				return false
			}
		}
	}
	return true
}
