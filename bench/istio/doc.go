// Package istio compares package visibility with Istio's own code: parsing,
// validation, policy evaluation, exportTo, the choice among services that share
// a host, and speed. Istio takes minutes to compile, so the tests need a build
// tag:
//
//	go test -tags istio -bench . .
package istio
