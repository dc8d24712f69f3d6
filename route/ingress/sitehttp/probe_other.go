//go:build !unix

package sitehttp

const canProbe = false

func isQuiet(uintptr) bool { return false }
