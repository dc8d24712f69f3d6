package rewrite

// The YAML forms of rules, actions and mappings, which are their JSON forms.

import (
	"fmt"
	"reflect"

	"github.com/readdress/readdress/internal/jsonread"
	"github.com/readdress/readdress/internal/yamlread"
)

// These types tell package yamlread which fields of the JSON forms are numbers or booleans, or
// contain them. It converts every other YAML scalar to a JSON string.
type (
	ruleForm struct {
		Order  int
		Action Action
	}
	actionForm struct {
		StripPathSegments                        yamlread.Count
		HostFromPathPrefix, DropQuery, LowerPath yamlread.Flag
		Last                                     *actionForm
	}
)

var (
	ruleOutline    = &yamlread.Outline{Fields: []string{"hook", "order", "action", "origin"}}
	mappingOutline = &yamlread.Outline{Fields: []string{"kind", "from", "to"}}
)

// UnmarshalYAML reads the form of [Rule.UnmarshalJSON] with a library such as
// go.yaml.in/yaml/v3:
//
//	hook: Forward
//	action: {setQuery: [version, 1.10]}
//
// Arguments keep their text, so 1.10 needs no quotes. A library that converts YAML to JSON,
// such as sigs.k8s.io/yaml, loses that text, so there an unquoted number is an error.
//
// The key origin, which these libraries write, is read too.
//
// A struct that embeds a Rule inherits this method, which does not read the struct's own keys. To keep all
// keys side by side, declare a type without it, such as "type Fields rewrite.Rule", and embed that with
// the tag yaml:",inline". It knows only the names of its Go fields, in lower case, so tell the library to
// refuse other keys, as Decoder.KnownFields does. An [Action] always needs a named field.
func (r *Rule) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, ruleOutline)
	if err != nil {
		return err
	}
	origin := r.Origin
	n, stored := n.Cut("origin")
	if stored != nil {
		err := stored.Decode(reflect.TypeFor[Origin](), nil, func(data []byte) error { return jsonread.UnmarshalStrict(data, &origin) })
		if err != nil {
			return fmt.Errorf("rewrite: origin: %w", n.Fault(err))
		}
	}
	err = readYAML[ruleForm](n, readRule, r, ruleKeys...)
	if err != nil {
		return err
	}
	r.Origin = origin
	return nil
}

// UnmarshalYAML reads the form of [Action.MarshalJSON] as [Rule.UnmarshalYAML] describes, or a
// string with the text form.
func (a *Action) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, nil)
	if err != nil {
		return err
	}
	if n.Kind != jsonread.String {
		return readYAML[actionForm](n, readAction, a)
	}
	action, err := parseAction(n.Text)
	if err != nil {
		return fmt.Errorf("rewrite: %w", n.Fault(err))
	}
	*a = action
	return nil
}

// UnmarshalYAML reads the form of [Mapping.MarshalJSON] as [Rule.UnmarshalYAML] describes.
func (m *Mapping) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, mappingOutline)
	if err != nil {
		return err
	}
	return readYAML[string](n, readMapping, m, mappingOutline.Fields...)
}

// readYAML sets *out to what read makes of n as JSON. keys are those of a T, and our other words for them.
func readYAML[Form, T any](n *yamlread.Node, read func(jsonread.Value) (T, *jsonread.Error), out *T, keys ...string) error {
	err := n.Decode(reflect.TypeFor[Form](), nil, func(data []byte) error {
		value, fault := read(jsonread.Value{Raw: string(data)})
		if fault != nil {
			return fault
		}
		*out = value
		return nil
	})
	if key, ok := yamlread.UnknownKey(err); ok && !isOwnKey(key, keys) {
		err = n.AdviseEmbedder(err, reflect.TypeFor[T]().String())
	}
	if err != nil {
		return fmt.Errorf("rewrite: %w", err)
	}
	return nil
}
