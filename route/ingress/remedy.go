package ingress

import (
	"cmp"
	"strings"
)

// An Option is a setting of the program that loads the objects. A Go caller sets it
// in a struct; the program's own users may know it as a flag, or not at all.
type Option string

// The options that a [Remedy] can name.
const (
	OptionHandled       Option = "handled"        // a dialect's Options.Handled
	OptionEnforce       Option = "enforce"        // dialects.Options.Enforce
	OptionStrict        Option = "strict"         // the mode Strict
	OptionCompat        Option = "compat"         // the mode Compat
	OptionClasses       Option = "classes"        // Cluster.Classes
	OptionConfigMap     Option = "config-map"     // dialects.Options.ConfigMapNames
	OptionAllowedHosts  Option = "allowed-hosts"  // Cluster.Rewrite.AllowedHosts
	OptionRedirectHosts Option = "redirect-hosts" // bfe.Options.RedirectHosts
	OptionSections      Option = "sections"       // gateway.WriteOptions.Sections
	OptionDropIn        Option = "drop-in"        // dialects.Options.DropIn
	OptionRouteBudget   Option = "route-budget"   // dialects.Options.RouteBudget
	OptionGuard         Option = "guard"          // site.Options.Guard
)

// A Remedy is the part of a problem's advice that takes a change of options rather
// than of the object.
type Remedy struct {
	Options []Option // any one of them solves the problem
	Name    string   // what to list for OptionHandled; empty for the problem's own annotation or field
}

// Suggest returns the Remedy of setting one of the options.
func Suggest(options ...Option) *Remedy { return &Remedy{Options: options} }

// String returns the advice for a Go caller, as it appears in Problem.Detail.
func (r *Remedy) String() string {
	return r.join(func(_ Option, inGo string) string { return inGo })
}

// advice returns what to do with an option, and how a Go caller does it.
func (r *Remedy) advice(o Option) (action, inGo string) {
	switch o {
	case OptionHandled:
		return "implement it in the proxy and list " + cmp.Or(r.Name, "it"), "in Options.Handled"
	case OptionEnforce:
		return "enforce it", "with dialects.Options.Enforce"
	case OptionGuard:
		return "enforce it", "with site.Options.Guard"
	case OptionDropIn:
		return "apply it", "with Options.DropIn"
	case OptionStrict:
		return "use", "Strict mode"
	case OptionCompat:
		return "use", "Compat mode"
	case OptionClasses:
		return "map the class to a dialect", "in Cluster.Classes"
	case OptionConfigMap:
		return "select one", "by its name"
	case OptionAllowedHosts:
		return "list the hosts that it may choose", "in Cluster.Rewrite.AllowedHosts"
	case OptionRedirectHosts:
		return "list other hosts", "in Options.RedirectHosts"
	case OptionRouteBudget:
		return "raise the budget", "with dialects.Options.RouteBudget"
	case OptionSections:
		return "name those for http and for https", "in WriteOptions.Sections"
	}
	return "set", string(o)
}

func (r *Remedy) join(phrase func(o Option, inGo string) string) string {
	if r == nil {
		return ""
	}
	var alternatives []string
	for _, o := range r.Options {
		action, inGo := r.advice(o)
		if how := phrase(o, inGo); how != "" {
			alternatives = append(alternatives, action+" "+how)
		}
	}
	return strings.Join(alternatives, ", or ")
}

// Reword returns p.Detail for the users of a program. phrases says how they set each
// option, such as "with -handled", or "-mode strict" for a mode. Advice about an option
// that has no phrase is left out. The rest of the detail is not changed.
func (p Problem) Reword(phrases map[Option]string) string {
	inGo := p.Remedy.String()
	before, after, found := strings.CutLast(p.Detail, inGo) // text quoted from the object comes earlier
	if inGo == "" || !found {
		return p.Detail
	}
	advice := p.Remedy.join(func(o Option, _ string) string { return phrases[o] })
	if advice == "" {
		before = strings.TrimRight(strings.TrimSuffix(before, ", or "), ":; ")
	}
	return before + advice + after
}
