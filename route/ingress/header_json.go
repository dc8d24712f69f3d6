package ingress

// The JSON of header operations: an object of names and values where all of
// them set different fields, which is what dekube's entries have, else a list.

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

type headerOps []HeaderOp

type headerJSON struct {
	Op    HeaderAction `json:"op"`
	Name  string       `json:"name"`
	Value string       `json:"value,omitempty"`
}

func (h headerOps) isObject() bool {
	seen := make(map[string]bool, len(h))
	for _, op := range h {
		name := strings.ToLower(op.Name)
		if op.Op != SetHeader || seen[name] {
			return false
		}
		seen[name] = true
	}
	return true
}

func (h headerOps) MarshalJSON() ([]byte, error) {
	if !h.isObject() {
		list := make([]headerJSON, len(h))
		for i, op := range h {
			list[i] = headerJSON(op)
		}
		return json.Marshal(list)
	}
	members := make([]string, len(h))
	for i, op := range h {
		name, _ := json.Marshal(op.Name) // encoding a string cannot fail
		value, _ := json.Marshal(op.Value)
		members[i] = string(name) + ":" + string(value)
	}
	return []byte("{" + strings.Join(members, ",") + "}"), nil
}

// UnmarshalJSON keeps the order of an object, which a map would lose.
func (h *headerOps) UnmarshalJSON(data []byte) error {
	*h = nil
	v := jsonread.Value{Raw: string(data)} // validated as part of the entry
	if v.Kind() == jsonread.List || v.Kind() == jsonread.Null {
		var list []headerJSON
		err := jsonread.UnmarshalStrict(data, &list)
		for _, op := range list {
			*h = append(*h, HeaderOp(op))
		}
		return err
	}
	if v.Kind() != jsonread.Object {
		return v.Errorf("header fields are %v: write an object of names and values, or a list of operations", v.Kind())
	}
	for _, m := range v.Members() {
		if kind := m.Value.Kind(); kind == jsonread.String {
			*h = append(*h, HeaderOp{Name: m.Name, Value: m.Value.Text()})
		} else if kind != jsonread.Null { // null is an absent field, not an empty one
			return m.Value.Errorf("header field %.64q is %v: write a string", m.Name, kind)
		}
	}
	return nil
}

// MarshalText returns set, add or remove, or an error for an unknown action.
func (a HeaderAction) MarshalText() ([]byte, error) {
	if a < SetHeader || a > RemoveHeader {
		return nil, fmt.Errorf("unknown operation %v", a)
	}
	return []byte(a.String()), nil
}

// UnmarshalText reads what MarshalText returns. Any other text is an error, and
// leaves a as it is.
func (a *HeaderAction) UnmarshalText(text []byte) error {
	return unmarshalName(a, text, SetHeader, AddHeader, RemoveHeader)
}
