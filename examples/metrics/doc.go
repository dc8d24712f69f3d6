// Package metrics tests the functions with which the manual gives the records of observehttp to Prometheus
// and to OpenTelemetry. It is a module of its own, so that the library does not require those.
package metrics
