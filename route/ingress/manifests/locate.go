package manifests

// From the places that package ingress names to positions in files.

import (
	"cmp"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// Locate returns the position of the Source and Origin of a problem, an entry or
// a rule. That is the byte in the value of the annotation or field that origin
// names or, failing that, the start of the path, rule or object that source
// names. It is the zero Position if the object is not in the Set.
func (s *Set) Locate(source ingress.Source, origin rewrite.Origin) Position {
	switch o, _, value, exact := s.resolve(source, origin.Key); {
	case o == nil:
		return Position{}
	case exact:
		return Position(o.file.PositionIn(value, origin.Offset))
	default:
		return o.position(value)
	}
}

// LocateKey is like [Set.Locate], but returns the position of the name of the
// annotation or field. It suits problems such as a misspelled annotation.
func (s *Set) LocateKey(source ingress.Source, origin rewrite.Origin) Position {
	if o, key, _, exact := s.resolve(source, origin.Key); exact && key != nil {
		return o.position(key)
	}
	return s.Locate(source, origin)
}

// resolve finds the annotation or field with a name, or the nearest node around it.
func (s *Set) resolve(source ingress.Source, name string) (o *Object, key, value *document.Node, exact bool) {
	ref := ingress.ObjectRef{Kind: source.Kind, Namespace: source.Namespace, Name: source.Name}
	unread := ref // a kind that is not read keeps its group, and only a ListenerSet gets problems from a dialect
	unread.Group = "gateway.networking.k8s.io"
	o = cmp.Or(s.byRef[ref], s.salvaged[source.Object()], s.byRef[unread])
	if o == nil {
		return nil, nil, nil, false
	}
	spec := o.root().Get("spec")
	rule := cmp.Or(spec.Get("rules"), spec.Get("routes")).Item(source.Rule)
	path := cmp.Or(rule.Get("http", "paths"), rule.Get("matches")).Item(source.Path)

	// Some controllers read annotations from the Service of a path too.
	backend := ingress.ObjectRef{Kind: "Service", Namespace: source.Namespace, Name: path.Get("backend", "service", "name").Text()}
	for _, owner := range []*Object{o, cmp.Or(s.byRef[backend], o)} {
		key, value = owner.root().Get("metadata", "annotations").Member(name)
		if key != nil {
			return owner, key, value, true
		}
	}
	key, value, exact = document.Follow(name, path, rule, spec, o.root())
	return o, key, cmp.Or(value, path, rule), exact
}
