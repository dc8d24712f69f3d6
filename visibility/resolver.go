package visibility

// This file compiles a Config and resolves the visibility of a namespace.

import (
	"cmp"
	"fmt"
	"slices"
)

// A Resolver is a compiled Config. It is immutable and safe for concurrent use.
// A nil or zero Resolver resolves every namespace to None and scopes every
// entry to nobody.
type Resolver struct {
	valid           bool // false for the zero Resolver
	configured      bool // false for Off
	applyToSidecars bool
	defaultLevel    Level
	defaultExportTo []string // for entries without exportTo; never nil in a valid Resolver
	policies        []policy
	byLabelKey      map[string]*keyPolicies
	unindexed       []int32 // policies that are not in byLabelKey, ascending
	warnings        []Warning
}

// A policy is a compiled Policy, with the requirements of all its rules in one
// list.
type policy struct {
	level        Level
	neverMatches bool // one of its rules has no selector
	requires     []requirement
}

// Compile validates and compiles c, which is not retained. A nil c is an error;
// use [Off] instead. On failure it returns nil and an [Errors]. Keep the last
// valid Resolver then, because a partial configuration could expose hidden
// services.
func Compile(c *Config) (*Resolver, error) {
	var errs Errors
	if c == nil {
		errs.addf("", "there is no configuration to compile: use Off for a mesh without one")
		return nil, errs
	}
	r := &Resolver{
		valid:           true,
		configured:      true,
		applyToSidecars: c.ApplyToSidecars,
		defaultLevel:    compileLevel(c.DefaultVisibility, "defaultVisibility", &errs),
		defaultExportTo: slices.Clone(c.DefaultExportTo),
		policies:        make([]policy, len(c.Policies)),
	}
	for i := range c.Policies {
		r.policies[i] = compilePolicy(&c.Policies[i], fmt.Sprintf("policies[%d]", i), &errs)
	}
	if c.DefaultExportTo == nil {
		r.defaultExportTo = []string{exportPublic}
	}
	for i, name := range r.defaultExportTo {
		checkExportTo(name, fmt.Sprintf("defaultServiceExportTo[%d]", i), &errs)
	}
	if len(errs) > 0 {
		return nil, errs
	}
	r.indexPolicies()
	r.warnings = lint(c, r)
	return r, nil
}

// Off returns the Resolver for a mesh without a visibility configuration:
// everything is Public, exportTo applies and there are no conditions.
// defaultExportTo comes from [ParseDefaultExportTo]. Nil means "*", and invalid items
// match nobody. A non-nil empty slice means nobody, and gets the warning [EmptyExportDefault].
func Off(defaultExportTo ...string) *Resolver {
	r := &Resolver{valid: true, defaultLevel: Public, defaultExportTo: []string{exportPublic}}
	if defaultExportTo != nil {
		var errs Errors
		r.defaultExportTo = slices.DeleteFunc(slices.Clone(defaultExportTo), func(name string) bool {
			before := len(errs)
			checkExportTo(name, "", &errs)
			return len(errs) > before
		})
	}
	r.warnings = lintExportDefault(defaultExportTo)
	return r
}

// Configured reports whether r was compiled from a Config.
func (r *Resolver) Configured() bool { return r != nil && r.configured }

func compileLevel(l Level, path string, errs *Errors) Level {
	if int(l) >= len(levelNames) {
		errs.addf(path, "unknown level %d: write %s", uint8(l), oneOf(levelNames[1:]))
	}
	return cmp.Or(l, Public)
}

func compilePolicy(p *Policy, path string, errs *Errors) policy {
	c := policy{level: compileLevel(p.Visibility, path+".visibility", errs)}
	for i, rule := range p.MatchingRules {
		at := fmt.Sprintf("%s.matchingRules[%d].namespaceSelector", path, i)
		s := compileSelector(rule.NamespaceSelector, at, errs)
		c.neverMatches = c.neverMatches || !s.canMatch
		c.requires = append(c.requires, s.requires...)
	}
	return c
}

// Resolve returns the visibility of ServiceEntries in a namespace with the
// given labels, and the index of the deciding policy in Config.Policies, or -1
// for the default. Pass nil for an unknown namespace; NotIn and DoesNotExist
// then match. It does not apply to Kubernetes Services, which are always
// Public. Unlike an [Index], it does not know the namespace's name, so include the
// label kubernetes.io/metadata.name if policies select by that.
//
// It does not allocate. With more than a few policies, the cost depends only on
// the labels and the policies that mention them.
func (r *Resolver) Resolve(namespaceLabels map[string]string) (Level, int) {
	if r == nil || !r.valid {
		return None, -1
	}
	best := r.firstMatch(r.unindexed, int32(len(r.policies)), namespaceLabels)
	// Iterate over the smaller of the two maps.
	if len(r.byLabelKey) <= len(namespaceLabels) {
		for key, indexed := range r.byLabelKey {
			if value, ok := namespaceLabels[key]; ok {
				best = r.firstMatchForLabel(indexed, value, best, namespaceLabels)
			}
		}
	} else {
		for key, value := range namespaceLabels {
			if indexed := r.byLabelKey[key]; indexed != nil {
				best = r.firstMatchForLabel(indexed, value, best, namespaceLabels)
			}
		}
	}
	if int(best) == len(r.policies) {
		return r.defaultLevel, -1
	}
	return r.policies[best].level, int(best)
}
