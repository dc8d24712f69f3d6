// Package conformance runs the Gateway API's conformance suite against the
// controller. It is a module of its own, so that installing the controller does
// not download the suite's dependencies.
package conformance
