package impact

// This file turns the names that package mention finds in an object into references.

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/mention"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A reference is one way to name objects. Without a namespace it leads to those of any.
type reference struct {
	namespace, name string
	to              target
}

// anything leads to all objects that can be named.
var anything reference

// A target is a sort of objects. An application often gives one name to its Service, Secret and ConfigMap.
type target int8

const (
	toOther     target = iota
	toData             // a Secret or a ConfigMap
	toTraefikID        // an object of Traefik
	toPolicy           // one that attaches to the named route
	toUser             // an Ingress that has the named Service as a backend
	toTuner            // one of those whose annotations may configure that backend for all
)

// unsettled stands for the namespace of the objects that may get another one than their files say.
const unsettled = "?"

// spellingsOf returns the references that lead to o.
func spellingsOf(o *manifests.Object, moved bool) []reference {
	name, to := strings.ToLower(o.Ref.Name), toOther
	if o.Ref.Kind == "Secret" || o.Ref.Kind == "ConfigMap" {
		to = toData
	}
	namespace, id := o.Ref.Namespace, controllers.TraefikID(o.Ref.Namespace, name)
	if moved {
		namespace, id = unsettled, controllers.TraefikID(name)
	}
	return []reference{anything, {"", name, to}, {namespace, name, to}, {"", id, toTraefikID}}
}

// upstreamName matches how Traefik's objects and nginx's snippets refer to a name that a controller makes up.
var upstreamName = regexp.MustCompile(`@kubernetes(ingress|gateway)?\b|proxy_upstream_name|_pass\s+\w+://[-.\w]+-\d+\b`)

// The mentions of an object are the names in its text.
type mentions struct {
	references     []reference     // each once, and without a namespace
	labels         map[string]bool // the parts of its words between dots, of which any may be a namespace
	hasPlaceholder bool
	// namesUpstream is set if it may use a name that a controller makes up for the backend of any other route.
	namesUpstream bool
}

// mentionsIn returns those of an object. With mayBeData, any of its fields may name a Secret or a ConfigMap.
func mentionsIn(root map[string]any, mayBeData bool) *mentions {
	m, found := &mentions{labels: make(map[string]bool)}, make(map[reference]bool)
	add := func(name string, to target) {
		if r := (reference{name: name, to: to}); !found[r] {
			found[r], m.references = true, append(m.references, r)
		}
	}
	eachText(root, mayBeData, func(text string, mayBeData bool) {
		m.hasPlaceholder = m.hasPlaceholder || mention.HasPlaceholder(text)
		m.namesUpstream = m.namesUpstream || upstreamName.MatchString(text)
		for name, form := range mention.In(text) {
			if form == mention.TraefikID {
				for _, id := range endsOf(name) {
					add(id, toTraefikID)
				}
				continue
			}
			m.labels[name] = true
			if form != mention.Label {
				add(name, toOther)
			}
			if form == mention.Word && mayBeData {
				add(name, toData)
			}
		}
	})
	return m
}

// endsOf returns an ID of Traefik and what follows each of its hyphens, since any may end the namespace.
func endsOf(id string) []string {
	ends := []string{id}
	for i := max(0, len(id)-maxName-1); i < len(id); i++ {
		if id[i] == '-' {
			ends = append(ends, id[i+1:])
		}
	}
	return ends
}

// from returns the references as o makes them, which is in its own namespace unless it mentions another.
func (m *mentions) from(o *manifests.Object, moved bool, namespaces map[string]bool) (list []reference) {
	if m.hasPlaceholder || m.namesUpstream { // it can become any name, or hides one
		return []reference{anything}
	}
	leaves := moved
	for label := range m.labels {
		leaves = leaves || label != o.Ref.Namespace && namespaces[label]
	}
	if leaves {
		return m.references
	}
	for _, r := range m.references {
		if r.to == toTraefikID {
			list = append(list, r)
		} else {
			list = append(list, reference{o.Ref.Namespace, r.name, r.to}, reference{unsettled, r.name, r.to})
		}
	}
	return list
}

// eachText calls f for the strings in v. Of the metadata, it takes only the annotations.
func eachText(v any, mayBeData bool, f func(text string, mayBeData bool)) {
	switch v := v.(type) {
	case string:
		f(v, mayBeData)
	case []any:
		for _, item := range v {
			eachText(item, mayBeData, f)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			value := v[key]
			if metadata, ok := value.(map[string]any); ok && key == "metadata" {
				key, value = "annotations", metadata["annotations"]
			}
			eachText(value, mayBeData || strings.EqualFold(key, "annotations") || mention.MayNameData(key), f)
		}
	}
}

// backendSetting matches the annotations that a controller applies to a Service, for all Ingresses that have it.
var backendSetting = regexp.MustCompile(
	`^(haproxy|ingress\.kubernetes\.io/)|^nginx\..*/(canary|affinity|session-cookie|load-balance|upstream-hash-by|service-upstream)`)

// shareBackends links an Ingress to the others that have one of its Services, if either has such an annotation.
func (m *member) shareBackends(o *manifests.Object, root map[string]any) {
	tunes := slices.ContainsFunc(slices.Collect(maps.Keys(o.Annotations)), backendSetting.MatchString)
	const backend = "spec.rules.http.paths.backend."
	for _, service := range slices.Concat(textsAt(root, backend+"service.name"), textsAt(root, backend+"serviceName")) {
		if service == "" {
			continue
		}
		user, tuner := reference{o.Ref.Namespace, service, toUser}, reference{o.Ref.Namespace, service, toTuner}
		m.called, m.names = append(m.called, user), append(m.names, tuner)
		if tunes {
			m.called, m.names = append(m.called, tuner), append(m.names, user)
		}
	}
}
