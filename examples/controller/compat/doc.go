// Package compat tests that Compat mode answers as Traefik does, when both serve the
// same objects, and that Traefik serves what the tool converts for it.
// It needs etcd, kube-apiserver and traefik on PATH.
package compat
