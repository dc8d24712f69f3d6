package nginx

// This file has the options of the rewriter.

import (
	"github.com/readdress/readdress/route/ingress"
)

// A Mode says whose rules apply where the controller and Kubernetes disagree.
// Any value other than Compat means Strict.
type Mode = ingress.Mode

const (
	// Strict translates each Ingress on its own, except that a demand for client certificates
	// also covers the other Ingresses of its host and namespace. Path types mean what Kubernetes
	// says, letter case matters, and the redirect to https precedes app-root.
	Strict = ingress.Strict
	// Compat behaves like ingress-nginx v1.15.1, as far as the guarantees of
	// package rewrite allow, and reports wherever Strict would differ.
	Compat = ingress.Compat
)

// Options configure the rewriter. A nil *Options is the same as the zero value.
type Options struct {
	Mode Mode
	// SkipValidation makes Compat accept the values and paths that the controller
	// accepts with enable-annotation-validation and strict-validate-path-type off.
	// It has no effect in Strict.
	SkipValidation bool
	// Handled lists the annotations, such as "auth-url", that the caller implements
	// itself. They are neither read nor reported, and close no path.
	Handled []string
	// ConfigMap is the controller's ConfigMap, or nil for its defaults. Handled
	// applies to its keys too.
	ConfigMap *ingress.ConfigMap

	// RefuseLikeController makes Compat follow the controller also where that takes a
	// working Ingress offline. Set it to predict the controller; DropIn implies it.
	// Snippets then need the permission of the ConfigMap, if there is one, and spec.tls
	// redirects a host that it does not list whether or not that has a certificate.
	// A Service that the Cluster marks as External then has every port, as in the controller.
	RefuseLikeController bool
	// HasCertificate reports whether the proxy answers a TLS handshake for a host, if
	// only with a default certificate. Only the Name, Source and Secrets of its argument
	// are set. Without RefuseLikeController, Compat redirects a host that spec.tls does
	// not list only if this is set and returns true. An item of spec.tls without hosts
	// lists them all.
	HasCertificate func(Host) bool

	// DropIn is for a proxy that takes the place of the controller. Entries get the
	// controller's defaults and the global settings of its ConfigMap, as the package
	// documentation lists. The caller has to apply [ListenerOf] and each [Host].
	DropIn bool
	// DefaultBackend, if it has a name, gets the requests that match no path, and serves
	// the pages of custom-http-errors. Its port may be 0 for the Service's first.
	DefaultBackend ingress.Service
	// OnHost, if set, is called during a translation for each name that is served.
	OnHost func(Host)
}

type rewriter Options
