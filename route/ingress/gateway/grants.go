package gateway

import "github.com/readdress/readdress/route/ingress"

// Grants is a set of ReferenceGrants. The zero value allows nothing. Once all are
// added, it is safe for concurrent use.
type Grants struct {
	targets map[grantKey][][]ingress.ObjectRef
}

type grantKey struct{ fromGroup, fromKind, fromNamespace, toNamespace string }

// Add adds a ReferenceGrant, given its namespace, spec.from and spec.to, which
// encoding/json decodes into these types. It retains to.
func (g *Grants) Add(namespace string, from, to []ingress.ObjectRef) {
	if g.targets == nil {
		g.targets = make(map[grantKey][][]ingress.ObjectRef)
	}
	for _, f := range from {
		key := grantKey{f.Group, f.Kind, f.Namespace, namespace}
		g.targets[key] = append(g.targets[key], to)
	}
}

// Allow reports whether a grant lets objects of the kind and namespace in from
// refer to the object to. Use it as [ingress.Cluster].Grant.
func (g *Grants) Allow(from, to ingress.ObjectRef) bool {
	for _, targets := range g.targets[grantKey{from.Group, from.Kind, from.Namespace, to.Namespace}] {
		for _, t := range targets {
			if t.Group == to.Group && t.Kind == to.Kind && (t.Name == "" || t.Name == to.Name) {
				return true
			}
		}
	}
	return false
}
