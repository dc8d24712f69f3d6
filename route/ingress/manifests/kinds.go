package manifests

// The kinds that this module reads.

import (
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/endpoints"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// newValues makes what a Set decodes each kind into. Other packages decode the JSON of the rest.
var newValues = map[string]func() any{
	"Ingress":        newValue[ingress.Ingress],
	"IngressClass":   newValue[ingressClass],
	"Gateway":        newValue[gateway.Gateway],
	"HTTPRoute":      newValue[gateway.HTTPRoute],
	"ReferenceGrant": newValue[referenceGrant],
	"HTTPProxy":      newValue[contour.HTTPProxy],
	"Service":        newValue[endpoints.Service],
}

func newValue[T any]() any { return new(T) }

// isKnown reports whether ref is of a kind that this module reads.
func isKnown(ref ingress.ObjectRef) bool { return survey.IsRead(ref.Group, ref.Kind) }

// identity returns ref in a form that is equal for all groups of a known kind.
func identity(ref ingress.ObjectRef) ingress.ObjectRef {
	if isKnown(ref) {
		ref.Group = ""
	}
	return ref
}

type ingressClass struct {
	Metadata struct{ CreationTimestamp string }
	Spec     struct{ Controller string }
}

type referenceGrant struct {
	Spec struct{ From, To []ingress.ObjectRef }
}
