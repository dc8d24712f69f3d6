package visibility

// This file warns about configurations that are valid but probably unintended.

import "fmt"

// A WarningCode says what a Warning is about. Codes are stable.
type WarningCode string

const (
	// DeadPolicy: a policy is unreachable because an earlier one matches everything.
	// Fix: narrow that one, or move the narrower of the two to the front.
	DeadPolicy WarningCode = "dead-policy"
	// RuleWithoutMatcher: a rule has no matcher, so its policy never matches. Fix: add
	// a namespaceSelector; {} selects every namespace.
	RuleWithoutMatcher WarningCode = "rule-without-matcher"
	// PolicyWithoutVisibility: a policy has no visibility, which means PUBLIC. Fix: set
	// it explicitly.
	PolicyWithoutVisibility WarningCode = "policy-without-visibility"
	// NegativeOnlyGrant: a policy widens visibility for namespaces that lack a label or
	// value, which includes any new namespace. Fix: require a label to be present.
	NegativeOnlyGrant WarningCode = "negative-only-grant"
	// PolicyEqualsDefault: a policy has no effect, because the result is the same
	// without it. Fix: change defaultVisibility if the other entries should get another
	// visibility, and otherwise remove the policy. If it matches everything, also remove
	// the policies after it, which would otherwise start to apply and can publish services.
	PolicyEqualsDefault WarningCode = "policy-equals-default"
	// NoneReachesSidecars: sidecars and gateways ignore the visibility NONE and only
	// use exportTo. Fix: set applyToSidecars: true.
	NoneReachesSidecars WarningCode = "none-reaches-sidecars"
	// EmptyExportDefault: defaultServiceExportTo is an empty list, which means nobody
	// here, whereas istiod reads it as unset and exports to everyone. Fix: write ["~"]
	// for nobody or ["*"] for everyone.
	EmptyExportDefault WarningCode = "empty-export-default"
	// UnknownField: an unknown field is dropped by istiod and ParseConfigLenient;
	// ParseConfig rejects it. Fix: correct the name.
	UnknownField WarningCode = "unknown-field"
	// WrittenTwice: a field or label is set twice. istiod and ParseConfigLenient use
	// one value; ParseConfig rejects it. Fix: keep the one that is meant, or merge the two.
	WrittenTwice WarningCode = "written-twice"
	// NullValue: an item or label is null. istiod and ParseConfigLenient read it as
	// empty, and an empty policy matches everything; ParseConfig rejects it. Fix: set a
	// value. In YAML, write "~" in quotes.
	NullValue WarningCode = "null-value"
	// LevelIsNumber: a visibility is given by its enum number. istiod and
	// ParseConfigLenient accept it; ParseConfig does not. Fix: use the name, such as
	// NAMESPACE.
	LevelIsNumber WarningCode = "level-is-number"
	// UnknownLevel: a visibility is an unknown number. istiod and ParseConfigLenient
	// read it as PUBLIC; ParseConfig rejects it. Fix: use PUBLIC, NAMESPACE or NONE.
	UnknownLevel WarningCode = "unknown-level"
	// LostRestriction: services may be more visible than was meant. The configuration sets
	// nothing or only applyToSidecars, its only policy has no conditions and overrides a stricter
	// default, or a setting stands where it is not read. Fix: check the names and the indentation.
	// If every service should be public, write defaultVisibility: PUBLIC.
	LostRestriction WarningCode = "lost-restriction"
)

// A Warning describes a configuration that is valid but probably unintended.
type Warning struct {
	Code   WarningCode
	Path   string // as in Error
	Detail string // what happens and what to write instead
}

// String returns one line.
func (w Warning) String() string {
	return fmt.Sprintf("%s: %s (%s)", w.Path, w.Detail, w.Code)
}

// Warnings returns the warnings for what [Compile] or [Off] was given, in input
// order. The caller must not modify the slice.
func (r *Resolver) Warnings() []Warning {
	if r == nil {
		return nil
	}
	return r.warnings
}

// lint returns the warnings for c. r is its compiled form.
func lint(c *Config, r *Resolver) []Warning {
	var list []Warning
	warn := func(code WarningCode, path, format string, args ...any) {
		list = append(list, Warning{code, path, fmt.Sprintf(format, args...)})
	}
	if c.setsNoVisibility() {
		warn(LostRestriction, "defaultVisibility",
			"no default and no policy is set, so every service is public: check the names and the indentation of your settings, or write defaultVisibility: PUBLIC if that is meant")
	}
	catchAll, fallback := r.catchAll()
	nonePath := "" // path of a setting that yields NONE: the default, or else the first such policy
	if r.defaultLevel == None && catchAll < 0 {
		nonePath = "defaultVisibility"
	}
	redundant := r.firstRedundant(fallback)
	for i := range c.Policies {
		path := fmt.Sprintf("policies[%d]", i)
		p := &r.policies[i]
		dead := catchAll >= 0 && i > catchAll
		if dead {
			remedy := "put it before that one"
			if !p.neverMatches && len(p.requires) == 0 { // it would then replace that one
				remedy = "give that one narrower matchingRules, or keep only the one that is meant"
			}
			warn(DeadPolicy, path, "the policy is unreachable, because policies[%d] matches everything: %s", catchAll, remedy)
		}
		if c.Policies[i].Visibility == Unspecified {
			warn(PolicyWithoutVisibility, path, "the policy has no visibility, which means PUBLIC: write PUBLIC, NAMESPACE or NONE")
		}
		for j, rule := range c.Policies[i].MatchingRules {
			if rule.NamespaceSelector == nil {
				warn(RuleWithoutMatcher, fmt.Sprintf("%s.matchingRules[%d]", path, j),
					"the rule has no matcher, so its policy never matches: write a namespaceSelector, {} for every namespace")
			}
		}
		if dead || p.neverMatches {
			continue
		}
		if nonePath == "" && p.level == None {
			nonePath = path + ".visibility"
		}
		if p.level > fallback && p.negativeOnly() {
			warn(NegativeOnlyGrant, path,
				"the policy makes entries %v when a label is missing or different, which includes new namespaces: require a label to be present", p.level)
		}
		const sameAsDefault = "the policy has the same result as the default: "
		switch {
		case i == catchAll && p.level == r.defaultLevel && i < len(r.policies)-1:
			warn(PolicyEqualsDefault, path, sameAsDefault+"move it to the end if the later policies should apply, or else remove it and the unreachable policies after it")
		case i == catchAll && p.level == r.defaultLevel:
			warn(PolicyEqualsDefault, path, sameAsDefault+"%s", adviseRedundant(p.level, "give it narrower matchingRules and write defaultVisibility: NAMESPACE"))
		case i == catchAll && p.level > r.defaultLevel && len(r.policies) == 1:
			warn(LostRestriction, path, "the policy has no conditions, so it makes every entry %v and the default %v never applies: "+
				"give it matchingRules with a label, or remove it and write defaultVisibility: %[1]v if that is meant", p.level, r.defaultLevel)
		case i == catchAll:
		case i >= redundant && catchAll >= 0:
			warn(PolicyEqualsDefault, path, "the policy has the same result as policies[%d], which matches everything: %s",
				catchAll, adviseRedundant(p.level, "give that one the visibility NAMESPACE"))
		case i >= redundant:
			warn(PolicyEqualsDefault, path, sameAsDefault+"%s", adviseRedundant(p.level, "write defaultVisibility: NAMESPACE"))
		}
	}
	if nonePath != "" && !r.applyToSidecars {
		warn(NoneReachesSidecars, nonePath,
			"sidecars and gateways use only exportTo and still see these entries: write applyToSidecars: true to hide them there too")
	}
	return append(list, lintExportDefault(c.DefaultExportTo)...)
}

// setsNoVisibility ignores ApplyToSidecars, which only extends what the other settings restrict.
func (c *Config) setsNoVisibility() bool {
	return c.DefaultVisibility == Unspecified && len(c.Policies) == 0 && c.DefaultExportTo == nil
}

// adviseRedundant returns the remedy for a policy without effect. Whoever makes some entries public
// probably believes that the others are hidden.
func adviseRedundant(level Level, howToHide string) string {
	if level != Public {
		return "remove it"
	}
	return howToHide + " to hide the other entries, or remove this policy if they should be PUBLIC too"
}

// lintExportDefault returns the warnings for a mesh's defaultServiceExportTo.
func lintExportDefault(exportTo []string) []Warning {
	if exportTo == nil || len(exportTo) > 0 {
		return nil
	}
	return []Warning{{EmptyExportDefault, fieldExportTo,
		`the empty list exports to nobody here, but istiod reads it as everyone: write ["~"] for nobody or ["*"] for everyone`}}
}

// catchAll returns the index and level of the first policy that matches every
// namespace, and so replaces the default. If there is none, it returns -1 and
// the default level.
func (r *Resolver) catchAll() (int, Level) {
	for i := range r.policies {
		if p := &r.policies[i]; !p.neverMatches && len(p.requires) == 0 {
			return i, p.level
		}
	}
	return -1, r.defaultLevel
}

// firstRedundant returns the index from which every reachable policy has the
// fallback level, and so has no effect. An earlier policy with that level is
// not redundant, because it may make an exception to a later one.
func (r *Resolver) firstRedundant(fallback Level) int {
	last := 0
	for i := range r.policies {
		p := &r.policies[i]
		if p.neverMatches {
			continue
		}
		if p.level != fallback {
			last = i + 1
		}
		if len(p.requires) == 0 {
			break
		}
	}
	return last
}

// negativeOnly reports whether p has requirements and all of them are NotIn or
// DoesNotExist.
func (p *policy) negativeOnly() bool {
	for i := range p.requires {
		if !p.requires[i].negative() {
			return false
		}
	}
	return len(p.requires) > 0
}
