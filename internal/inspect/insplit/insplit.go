// Package insplit is the way into package split that package inspect describes. It does without that package's
// registry, whose imports a program that only uses split would have to link.
package insplit

// Backends has the name of each backend of a *split.Picker, and says whether it is valid. Package split sets it from init.
var Backends func(picker any) (names []string, validity []bool)
