package gateway

// Which routes a listener allows.

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress"
)

func (k RouteKind) isHTTPRoute() bool {
	return k.Kind == routeKind && (k.Group == nil || *k.Group == apiGroup)
}

// allows reports whether listener l of g takes the HTTPRoutes of a namespace.
func (a *attacher) allows(g *AttachedGateway, l *Listener, namespace string) bool {
	kinds, n := l.AllowedRoutes.Kinds, l.AllowedRoutes.Namespaces
	switch {
	case !l.isHTTP(), n.check() != nil, len(kinds) > 0 && !slices.ContainsFunc(kinds, RouteKind.isHTTPRoute):
		return false
	case n.From == "Selector":
		return n.Selector.matches(a.labelsOf(namespace))
	}
	return n.From == "All" || namespace == g.Source.Namespace
}

// labelsOf returns the labels of a namespace, with the one that Kubernetes adds.
func (a *attacher) labelsOf(namespace string) map[string]string {
	if a.labels[namespace] == nil {
		type object struct {
			Metadata struct{ Labels map[string]string }
		}
		labels := make(map[string]string)
		maps.Copy(labels, lookup[object](a.c, ingress.ObjectRef{Kind: "Namespace", Name: namespace}).Metadata.Labels)
		labels["kubernetes.io/metadata.name"] = namespace
		a.labels[namespace] = labels
	}
	return a.labels[namespace]
}

// lookup decodes an object of the cluster. One that is absent or malformed is zero.
func lookup[T any](c *ingress.Cluster, ref ingress.ObjectRef) (object T) {
	if c != nil && c.Object != nil {
		if data, ok := c.Object(ref); ok {
			_ = jsonread.Unmarshal(data, &object)
		}
	}
	return object
}

func (n RouteNamespaces) check() error {
	switch {
	case n.From == "", n.From == "Same", n.From == "All":
		return nil
	case n.From != "Selector":
		return fmt.Errorf("from is %.64q: write Same, All or Selector", n.From)
	case n.Selector == nil:
		return errors.New("the selector is absent: write one")
	}
	for _, r := range n.Selector.MatchExpressions {
		operators := []string{"In", "NotIn"}
		if len(r.Values) == 0 {
			operators = []string{"Exists", "DoesNotExist"}
		}
		if !slices.Contains(operators, r.Operator) {
			return fmt.Errorf("the test of label %.64q is invalid: write In or NotIn with values, or Exists or DoesNotExist without", r.Key)
		}
	}
	return nil
}

// matches evaluates a valid selector.
func (s *LabelSelector) matches(labels map[string]string) bool {
	for key, want := range s.MatchLabels {
		if value, ok := labels[key]; !ok || value != want {
			return false
		}
	}
	for _, r := range s.MatchExpressions {
		value, ok := labels[r.Key]
		found := ok && (len(r.Values) == 0 || slices.Contains(r.Values, value))
		if wanted := r.Operator == "In" || r.Operator == "Exists"; found != wanted {
			return false
		}
	}
	return true
}
