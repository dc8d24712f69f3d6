package gateway

// The JSON of an HTTPRoute and its parts. Their struct tags are explained at
// jsonread.Unmarshal.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

const (
	apiGroup   = "gateway.networking.k8s.io"
	apiVersion = apiGroup + "/v1"
	routeKind  = "HTTPRoute"
)

type (
	routeJSON struct {
		APIVersion string       `json:"apiVersion,omitempty"`
		Kind       string       `json:"kind,omitempty"`
		Metadata   metadataJSON `json:"metadata"`
		Spec       specJSON     `json:"spec"`
	}
	metadataJSON struct {
		Namespace         string            `json:"namespace,omitempty"`
		Name              string            `json:"name"`
		CreationTimestamp time.Time         `json:"creationTimestamp,omitzero"`
		Annotations       map[string]string `json:"annotations,omitempty"`
	}
	specJSON struct {
		ParentRefs []ParentRef `json:"parentRefs,omitempty"`
		Hostnames  []string    `json:"hostnames,omitempty"`
		Rules      []Rule      `json:"rules,omitempty"`
		Unread     []string    `json:"-"`
	}
	pathModifierJSON struct {
		Type               string  `json:"type"`
		ReplaceFullPath    *string `json:"replaceFullPath,omitempty"`
		ReplacePrefixMatch *string `json:"replacePrefixMatch,omitempty"`
	}
)

// UnmarshalJSON decodes a manifest of v1 or v1beta1. It replaces all of r, or on
// an error nothing. A null in a list of rules, matches, filters or backends is
// an error, because it would stand for every request.
func (r *HTTPRoute) UnmarshalJSON(data []byte) error {
	var m struct {
		Kind     string
		Metadata struct {
			Namespace, Name   string
			CreationTimestamp time.Time
			Annotations       jsonread.Value
		}
		Spec *specJSON
	}
	if err := jsonread.Unmarshal(data, &m); err != nil {
		return fmt.Errorf("gateway: %w", err)
	}
	if m.Kind != "" && m.Kind != routeKind {
		return fmt.Errorf("gateway: kind is %.64q: only an HTTPRoute can be decoded into one", m.Kind)
	}
	*r = HTTPRoute{Namespace: m.Metadata.Namespace, Name: m.Metadata.Name, Created: m.Metadata.CreationTimestamp}
	r.Annotations = decodeAnnotations(m.Metadata.Annotations)
	if s := m.Spec; s != nil {
		r.Parents, r.Hostnames, r.Rules, r.Unread = s.ParentRefs, s.Hostnames, s.Rules, s.Unread
	}
	r.keepGuardFilters(data)
	return nil
}

// decodeAnnotations keeps a value that is not a string as its JSON text. It is no
// reason to refuse the route, and it may be meant as a guard.
func decodeAnnotations(v jsonread.Value) map[string]string {
	if v.Kind() != jsonread.Object {
		return nil
	}
	out := make(map[string]string)
	for _, m := range v.Members() {
		out[m.Name] = m.Value.Raw
		if kind := m.Value.Kind(); kind == jsonread.String || kind == jsonread.Null {
			out[m.Name] = m.Value.Text()
		}
	}
	return out
}

// MarshalJSON encodes r as a manifest of v1, without what is zero and what is
// Unread.
func (r HTTPRoute) MarshalJSON() ([]byte, error) {
	return json.Marshal(routeJSON{
		APIVersion: apiVersion, Kind: routeKind,
		Metadata: metadataJSON{Namespace: r.Namespace, Name: r.Name, CreationTimestamp: r.Created, Annotations: r.Annotations},
		Spec:     specJSON{ParentRefs: r.Parents, Hostnames: r.Hostnames, Rules: r.Rules},
	})
}

// UnmarshalJSON decodes one of spec.rules. On an error r is as it was.
func (r *Rule) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, r) }

// UnmarshalJSON decodes one of a rule's matches. On an error m is as it was.
func (m *Match) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, m) }

// UnmarshalJSON decodes a filter. On an error f is as it was.
func (f *Filter) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, f) }

// UnmarshalJSON decodes one of a rule's backends. On an error b is as it was.
func (b *BackendRef) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, b) }

// UnmarshalJSON decodes a path modifier. On an error p is as it was.
func (p *PathModifier) UnmarshalJSON(data []byte) error {
	var m pathModifierJSON
	if err := jsonread.Unmarshal(data, &m); err != nil {
		return err
	}
	value := cmp.Or(m.ReplaceFullPath, m.ReplacePrefixMatch)
	switch {
	case m == (pathModifierJSON{}) && string(bytes.TrimSpace(data)) != "null":
		return errors.New("a path modifier without a type: write ReplaceFullPath or ReplacePrefixMatch")
	case m.Type == replaceFullPath && m.ReplaceFullPath == nil,
		m.Type == replacePrefixMatch && m.ReplacePrefixMatch == nil,
		m.ReplaceFullPath != nil && m.ReplacePrefixMatch != nil:
		return errors.New("a path modifier has other fields than its type says: write replaceFullPath or replacePrefixMatch")
	case value == nil:
		value = new(string)
	}
	*p = PathModifier{Type: m.Type, Value: *value}
	return nil
}

// MarshalJSON encodes p, with its value in the field that its type says.
func (p PathModifier) MarshalJSON() ([]byte, error) {
	m := pathModifierJSON{Type: p.Type}
	if p.Type == replacePrefixMatch {
		m.ReplacePrefixMatch = &p.Value
	} else {
		m.ReplaceFullPath = &p.Value
	}
	return json.Marshal(m)
}

// MarshalJSON encodes p with the API's names.
func (p ParentRef) MarshalJSON() ([]byte, error) {
	type plain ParentRef
	return json.Marshal(plain(p))
}

// MarshalJSON encodes r with the API's names.
func (r Rule) MarshalJSON() ([]byte, error) {
	type plain Rule
	return json.Marshal(plain(r))
}

// MarshalJSON encodes m with the API's names.
func (m Match) MarshalJSON() ([]byte, error) {
	type plain Match
	return json.Marshal(plain(m))
}

// MarshalJSON encodes m with the API's names.
func (m PathMatch) MarshalJSON() ([]byte, error) {
	type plain PathMatch
	return json.Marshal(plain(m))
}

// MarshalJSON encodes m with the API's names.
func (m ValueMatch) MarshalJSON() ([]byte, error) {
	type plain ValueMatch
	return json.Marshal(plain(m))
}

// MarshalJSON encodes f with the API's names.
func (f Filter) MarshalJSON() ([]byte, error) {
	type plain Filter
	return json.Marshal(plain(f))
}

// MarshalJSON encodes u with the API's names.
func (u URLRewrite) MarshalJSON() ([]byte, error) {
	type plain URLRewrite
	return json.Marshal(plain(u))
}

// MarshalJSON encodes r with the API's names.
func (r RequestRedirect) MarshalJSON() ([]byte, error) {
	type plain RequestRedirect
	return json.Marshal(plain(r))
}

// MarshalJSON encodes h with the API's names.
func (h HeaderModifier) MarshalJSON() ([]byte, error) {
	type plain HeaderModifier
	return json.Marshal(plain(h))
}

// MarshalJSON encodes h with the API's names.
func (h HeaderValue) MarshalJSON() ([]byte, error) {
	type plain HeaderValue
	return json.Marshal(plain(h))
}

// MarshalJSON encodes b with the API's names.
func (b BackendRef) MarshalJSON() ([]byte, error) {
	type plain BackendRef
	return json.Marshal(plain(b))
}
