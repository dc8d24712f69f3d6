package visibility

// This file combines an entry's exportTo with its visibility.

import (
	"fmt"
	"slices"
	"strings"
)

// The special values of exportTo.
const (
	exportPublic = "*"
	exportOwn    = "."
	exportNobody = "~"
)

// A Scope is a set of client namespaces. The zero Scope is nobody. Scopes are
// immutable and safe for concurrent use.
type Scope struct {
	everyone bool
	names    []string // sorted, without duplicates and without ""
}

// Allows reports whether the scope includes a namespace. The unknown namespace
// "" is included only if the scope is everyone.
func (s Scope) Allows(client string) bool {
	if s.everyone {
		return true
	}
	_, ok := slices.BinarySearch(s.names, client)
	return ok
}

// Everyone reports whether the scope is every namespace.
func (s Scope) Everyone() bool { return s.everyone }

// Namespaces returns the namespaces of a scope that is not everyone, sorted;
// none if it is nobody. The slice must not be changed.
func (s Scope) Namespaces() []string { return s.names }

// isEmpty reports whether no client is in the scope.
func (s Scope) isEmpty() bool { return !s.everyone && len(s.names) == 0 }

// Equal reports whether both scopes are the same set.
func (s Scope) Equal(t Scope) bool {
	return s.everyone == t.everyone && slices.Equal(s.names, t.names)
}

// String returns the scope as an exportTo: "*", "~" or names.
func (s Scope) String() string {
	switch {
	case s.everyone:
		return exportPublic
	case len(s.names) == 0:
		return exportNobody
	}
	return strings.Join(s.names, ",")
}

// namespaceScope returns the scope that contains only the given namespace.
func namespaceScope(namespace string) Scope {
	if namespace == "" {
		return Scope{}
	}
	return Scope{names: []string{namespace}}
}

// Scope returns the clients to which Envoy proxies export an entry in the
// namespace owner. An empty exportTo uses the mesh's default. "*" means
// everyone, "." the owner, a name only that namespace, and "~" nobody; "~" is
// ignored if there are other items. White space around an item is ignored.
//
// With ApplyToSidecars the result is intersected with the visibility l, so a
// Namespace entry exported only to another namespace is visible to nobody.
// Otherwise l is ignored. A nil or zero Resolver returns the empty Scope.
func (r *Resolver) Scope(l Level, owner string, exportTo []string) Scope {
	if r == nil || !r.valid {
		return Scope{}
	}
	if len(exportTo) == 0 {
		exportTo = r.defaultExportTo
	}
	declared := declaredScope(owner, exportTo)
	if !r.applyToSidecars || l == Public {
		return declared
	}
	if l == Namespace && declared.Allows(owner) {
		return namespaceScope(owner)
	}
	return Scope{}
}

// restrictsExport reports whether exportTo, or the default in its place, leaves out some client.
func (r *Resolver) restrictsExport(exportTo []string) bool {
	return r != nil && r.valid && !r.Scope(Public, "", exportTo).Everyone()
}

// declaredScope returns the scope that exportTo asks for, regardless of
// visibility.
func declaredScope(owner string, exportTo []string) Scope {
	var names []string
	for _, name := range exportTo {
		name = strings.TrimSpace(name)
		switch name {
		case exportPublic:
			return Scope{everyone: true}
		case exportNobody:
		case exportOwn:
			names = append(names, owner)
		default:
			names = append(names, name)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	if len(names) > 0 && names[0] == "" { // an empty item must not match the unknown client
		names = names[1:]
	}
	return Scope{names: names}
}

// ValidateExportTo checks the exportTo of an entry in the namespace owner as
// Istio's admission webhook does. It returns an [Errors] for invalid names,
// duplicates (counting "." as owner), and "*" or "~" combined with other items.
// [Resolver.Scope] still accepts an invalid list.
func ValidateExportTo(owner string, exportTo []string) error {
	var errs Errors
	validateExportTo(owner, exportTo, "exportTo", &errs)
	return errs.err()
}

func validateExportTo(owner string, exportTo []string, path string, errs *Errors) {
	seen := make(map[string]bool, len(exportTo))
	for i, name := range exportTo {
		at := fmt.Sprintf("%s[%d]", path, i)
		key := name
		if name == exportOwn {
			key = owner
		}
		switch {
		case seen[key] && key == owner:
			errs.addf(at, `the entry's own namespace is listed twice: write "." once`)
		case seen[key]:
			errs.addf(at, "%s is written twice: remove one", quote(name))
		default:
			checkExportTo(name, at, errs)
		}
		seen[key] = true
	}
	if len(exportTo) < 2 {
		return
	}
	if seen[exportPublic] {
		errs.addf(path, `"*" cannot be combined with other items: write it alone for everyone, or list only the others`)
	}
	if seen[exportNobody] {
		errs.addf(path, `"~" cannot be combined with other items: write it alone`)
	}
}

// checkExportTo validates one item of an exportTo list.
func checkExportTo(name, path string, errs *Errors) {
	switch {
	case name == exportPublic, name == exportOwn, name == exportNobody:
	case len(name) > maxLabelName || !isDNSLabel(name):
		errs.addf(path, `%s is not a valid namespace name: write one, or "*" for everyone, "." for the entry's own namespace or "~" for nobody`, quote(name))
	}
}
