package impact

// This file describes the objects of two configurations for a Change: whether they differ, and
// which requests they have a say in.

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A member is all objects of both sides that have one kind, namespace and name.
type member struct {
	name     string
	versions [2][]version // more than one if a side has duplicates
	// hosts are the patterns that it has a say in by itself, where "" is all hosts.
	hosts []string
	// names are the references that it may make, and called are those that lead to it.
	names, called []reference
}

// A version identifies an object apart from what is harmless. The zero digest equals nothing.
type version struct {
	digest [sha256.Size]byte
	role   unread.Role
	usable bool
}

func (m *member) hasChanged() bool {
	isUnknown := func(v version) bool { return v.digest == version{}.digest }
	return !slices.Equal(m.versions[0], m.versions[1]) || slices.ContainsFunc(m.versions[0], isUnknown)
}

// A side is one of the two configurations.
type side struct {
	set        *manifests.Set
	documents  []*survey.Document[manifests.Object]
	roles      *unread.Roles
	namespaces map[string]bool
}

func newSide(c *engine.Config, roles *unread.Roles) *side {
	s := &side{set: c.Set, roles: roles, namespaces: make(map[string]bool)}
	s.documents = survey.Of(c.Set).Documents
	for _, doc := range s.documents {
		s.namespaces[doc.Object.Ref.Namespace] = true
	}
	return s
}

// membersOf returns the members in the order of the files.
func membersOf(a, b *side) (all []*member) {
	maps.Copy(a.namespaces, b.namespaces)
	b.namespaces = a.namespaces // an unchanged object may name one in a new namespace
	byName := make(map[string]*member)
	for i, s := range []*side{a, b} {
		for _, doc := range s.documents {
			o, name := doc.Object, doc.Object.Source().String()
			if byName[name] == nil {
				byName[name] = &member{name: name}
				all = append(all, byName[name])
			}
			m, root := byName[name], essenceOf(o, s.roles)
			v := version{digest: digestOf(root, doc), role: s.roles.Of(o), usable: s.set.Find(o.Ref) == o}
			if len(m.versions[0]) == 0 || m.versions[0][0] != v {
				s.describe(m, doc, root)
			}
			m.versions[i] = append(m.versions[i], v)
		}
	}
	return all
}

// essenceOf returns an object without its status and its harmless metadata, or nil if it has no JSON.
func essenceOf(o *manifests.Object, roles *unread.Roles) (root map[string]any) {
	decoder := json.NewDecoder(bytes.NewReader(o.JSON))
	decoder.UseNumber()
	if decoder.Decode(&root) != nil {
		return nil
	}
	delete(root, "status")
	metadata, _ := root["metadata"].(map[string]any)
	for _, key := range []string{"uid", "resourceVersion", "generation", "managedFields", "selfLink"} {
		delete(metadata, key)
	}
	dropHarmless := func(field string, isHarmless func(*manifests.Object, string) bool) {
		members, ok := metadata[field].(map[string]any)
		maps.DeleteFunc(members, func(key string, _ any) bool { return isHarmless(o, key) })
		if ok && len(members) == 0 {
			delete(metadata, field)
		}
	}
	dropHarmless("annotations", roles.IsHarmlessAnnotation)
	dropHarmless("labels", roles.IsHarmlessLabel)
	return root
}

func digestOf(root map[string]any, doc *survey.Document[manifests.Object]) (digest [sha256.Size]byte) {
	if root != nil {
		data, _ := json.Marshal(root) // it was JSON before, and now its keys are sorted
		return sha256.Sum256(data)
	}
	if doc.Object.JSON != nil { // but not that of an object
		return digest
	}
	if text := doc.Text(); text != "" {
		return sha256.Sum256([]byte(text))
	}
	return digest
}

// describe adds what one object has a say in to its member.
func (s *side) describe(m *member, doc *survey.Document[manifests.Object], root map[string]any) {
	o, role := doc.Object, s.roles.Of(doc.Object)
	needsName, targets := role == unread.Named || isIncluded(o, root), targetsOf(o, root, s.set)
	switch {
	case root == nil: // with a duplicate key, even its kind may be another
		m.hosts, m.names = append(m.hosts, ""), append(m.names, anything)
	case needsName:
		mentioned := mentionsIn(root, true)
		if mentioned.namesUpstream && o.Ref.Kind == "TraefikService" {
			m.hosts = append(m.hosts, "")
		}
		m.called = append(m.called, spellingsOf(o, doc.Moved)...)
		m.names = append(m.names, mentioned.from(o, doc.Moved, s.namespaces)...)
	case hostFields[o.Ref.Kind] != "":
		mentioned := mentionsIn(root, false)
		m.hosts = append(m.hosts, hostsOf(o, root)...)
		if mentioned.namesUpstream {
			m.hosts = append(m.hosts, "")
		}
		m.names = append(m.names, mentioned.from(o, doc.Moved, s.namespaces)...)
		m.names = append(m.names, reference{o.Ref.Namespace, o.Ref.Name, toPolicy})
		m.shareBackends(o, root)
	case targets != nil:
		m.called = append(m.called, targets...)
		m.names = append(m.names, mentionsIn(root, true).references...)
	case role != unread.Inert:
		m.hosts = append(m.hosts, "")
		m.names = append(m.names, mentionsIn(root, true).references...)
	}
}

// isIncluded reports whether o is an HTTPProxy without a host, which is a part of those that include it.
func isIncluded(o *manifests.Object, root map[string]any) bool {
	spec, _ := root["spec"].(map[string]any)
	return o.Ref.Kind == "HTTPProxy" && spec != nil && spec["virtualhost"] == nil
}

// targetsOf returns the references that lead from some HTTPRoutes to a policy that attaches to them alone.
func targetsOf(o *manifests.Object, root map[string]any, set *manifests.Set) (targets []reference) {
	spec, _ := root["spec"].(map[string]any)
	if spec["targetSelectors"] != nil {
		return nil
	}
	refs, _ := spec["targetRefs"].([]any)
	if spec["targetRef"] != nil {
		refs = append(slices.Clip(refs), spec["targetRef"])
	}
	for _, ref := range refs {
		text := func(field string) string { return textsAt(ref, field)[0] }
		route := ingress.ObjectRef{Kind: text("kind"), Namespace: cmp.Or(text("namespace"), o.Ref.Namespace), Name: text("name")}
		if route.Kind != "HTTPRoute" || set.Find(route) == nil {
			return nil
		}
		targets = append(targets, reference{route.Namespace, route.Name, toPolicy})
	}
	return targets
}
