// Package insplit is the way into package split that package inspect describes. It does without that package's
// registry, whose imports a program that only uses split would have to link.
package insplit

// Validity says for each backend of a *split.Picker whether it is valid. Package split sets it from init.
var Validity func(picker any) []bool
