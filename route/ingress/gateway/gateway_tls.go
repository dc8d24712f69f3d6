package gateway

// The client certificates that a Gateway asks for, and the one that it shows.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A ClientValidation says which certificates an HTTPS port accepts from its clients.
type ClientValidation struct {
	// CA holds the authorities as PEM. If it is empty, the port must serve nothing.
	CA string
	// InsecureFallback also admits clients with an invalid certificate, or with none.
	InsecureFallback bool
	// ResolvedRefs is the condition for the port's listeners. It is false if one of the
	// references is invalid, even if others are valid.
	ResolvedRefs Condition
}

// ClientValidation returns what spec.tls.frontend requires on a port, or nil. The
// authorities come from c.Object. A proxy that enforces the result in its handshakes
// lists "spec.tls.frontend" in Options.Handled.
func (g *Gateway) ClientValidation(port int, c *ingress.Cluster) *ClientValidation {
	frontend := jsonread.Value{Raw: g.clientTLS}
	spec := frontend.Get("default", "validation")
	for _, item := range frontend.Get("perPort").Items() {
		if item.Get("port").Raw == strconv.Itoa(port) {
			spec = item.Get("tls", "validation")
		}
	}
	if !spec.Exists() {
		return nil
	}
	v := &ClientValidation{InsecureFallback: spec.Get("mode").Text() == "AllowInsecureFallback", ResolvedRefs: met(resolvedRefs)}
	for _, item := range spec.Get("caCertificateRefs").Items() {
		ref, permitted := g.reference(item, c)
		if !permitted.holds() {
			v.ResolvedRefs = permitted
		} else if ca, found := resolveCA(ref, c, "InvalidCACertificateKind"); !found.holds() {
			v.ResolvedRefs = found
		} else {
			v.CA += ca
		}
	}
	return v
}

// istioTerminateMode is the option of a listener with which Istio can require client certificates.
const istioTerminateMode = "gateway.istio.io/tls-terminate-mode"

// readIstioMode closes the listener at if mode, the value of that option, requires client certificates.
func readIstioMode(at field, mode string, handled []string) {
	isMutual := !slices.Contains([]string{"", "SIMPLE", "OPTIONAL_MUTUAL"}, strings.ToUpper(mode)) // or it may be a misspelling of that
	if isMutual && !at.Closed() && !slices.Contains(handled, istioTerminateMode) {
		origin := at.in(".tls.options").origin()
		at.Record(origin, istioTerminateMode, mode, false)
		at.Fail(class.Guard, CodeGuard, origin, "with %.32q Istio may require client certificates, which are not checked here: %v", mode, dialect.Handle(istioTerminateMode))
	}
}

// requiresCertificates reports whether spec.tls.frontend refuses the clients of a port that have no valid certificate.
func (g *Gateway) requiresCertificates(port int, c *ingress.Cluster) bool {
	v := g.ClientValidation(port, c)
	return v != nil && !v.InsecureFallback
}

// ClientCertificate returns the Secret that spec.tls.backend names, and the Gateway's
// condition ResolvedRefs. The Secret is zero if there is none or the condition is false.
// A proxy that shows its certificate to backends lists "spec.tls.backend" in
// Options.Handled, and has to check that it exists.
func (g *Gateway) ClientCertificate(c *ingress.Cluster) (secret ingress.ObjectRef, resolved Condition) {
	item := jsonread.Value{Raw: g.backendTLS}.Get("clientCertificateRef")
	switch ref, permitted := g.reference(item, c); {
	case !item.Exists() || !permitted.holds():
		return secret, permitted
	case ref.Group != "" || ref.Kind != "Secret" || ref.Name == "":
		return secret, unmet(resolvedRefs, "InvalidClientCertificateRef", "the certificate %.128q is unsupported: name a Secret, without a group", ref)
	default:
		return ref, permitted
	}
}

// reference reads a reference of g, with a condition that holds if it is permitted.
func (g *Gateway) reference(v jsonread.Value, c *ingress.Cluster) (ingress.ObjectRef, Condition) {
	namespace := cmp.Or(g.Namespace, "default")
	ref := objectRef(v, cmp.Or(v.Get("namespace").Text(), namespace))
	ref.Kind = cmp.Or(ref.Kind, "Secret")
	if !granted(gatewayKind, namespace, ref, c) {
		return ref, unmet(resolvedRefs, "RefNotPermitted", "no ReferenceGrant allows Gateways of namespace %.64s to name %.256v: create one beside it", namespace, ref)
	}
	return ref, met(resolvedRefs)
}

func objectRef(v jsonread.Value, namespace string) ingress.ObjectRef {
	return ingress.ObjectRef{Group: v.Get("group").Text(), Kind: v.Get("kind").Text(), Namespace: namespace, Name: v.Get("name").Text()}
}
