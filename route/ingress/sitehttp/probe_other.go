//go:build !unix

package sitehttp

// Without a way to check idle connections, all requests use http.Transport.
const canProbe = false

func probe(uintptr) (quiet bool, err error) { return false, nil }
