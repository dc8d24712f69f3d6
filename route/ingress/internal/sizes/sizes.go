// Package sizes keeps the regular expressions of entries smaller than packages rewrite and route do by
// default. Those have a budget for loading a whole program or table. But each entry has its own
// program, and a table is shared by tenants, one of whom could use up that budget for the others.
package sizes

import (
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

var (
	forRules  = rewrite.Options{Regexp: small(rewrite.RegexpLimits{})}
	forRoutes = route.Options{Regexp: small(rewrite.RegexpLimits{})}
)

func small(l rewrite.RegexpLimits) rewrite.RegexpLimits {
	return rewrite.RegexpLimits(regex.Limits(l).OrSmall())
}

// ForRules returns opts, which may be nil, with a small size for each that it does not set. The
// result must not be modified.
func ForRules(opts *rewrite.Options) *rewrite.Options {
	if opts == nil {
		return &forRules
	}
	own := *opts
	own.Regexp = small(own.Regexp)
	return &own
}

// ForRoutes is like ForRules for a table.
func ForRoutes(opts *route.Options) *route.Options {
	if opts == nil {
		return &forRoutes
	}
	own := *opts
	own.Regexp = small(own.Regexp)
	return &own
}
