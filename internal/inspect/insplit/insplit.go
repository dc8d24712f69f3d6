// Package insplit is the way into package split that package inspect describes. It does without that package's
// registry, whose imports a program that only uses split would have to link.
package insplit

// Backends returns the []split.Backend that a *split.Picker was made from. Package split sets it from init.
var Backends func(picker any) any
