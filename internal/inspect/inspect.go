// Package inspect lets the packages of this module reach private state of each other's public
// types. An exported method would do the same, but would be a promise to users for ever.
//
// The package that owns the state cannot import its callers, nor a package that names its types.
// So it registers an inspector here, which is a value with methods and no fields. Callers use the
// ordinary, typed functions of the package that is named after the owner, as inrewrite is after rewrite.
// Those for the library are below this package. Those for the gateway are in route/ingress/internal, or in
// internal/ingress if the tool needs them too. This package also has the data that they exchange.
//
// Before adding a function there, try to move the code into an internal package that both sides
// import, as packages survey and httpcopy do.
package inspect

// inspectors does not change once the packages are initialized.
var inspectors []any

// Register adds an inspector. Its owner calls it from init.
func Register(inspector any) { inspectors = append(inspectors, inspector) }

// Find returns the inspector that has the methods of the interface I. It is for initializing a
// package that imports the owner. It panics if the two disagree, which fails all their tests.
func Find[I any]() I {
	for _, inspector := range inspectors {
		if found, ok := inspector.(I); ok {
			return found
		}
	}
	panic("inspect: no inspector has the methods that this package expects: compare it with inspector.go of the owner")
}
