package rewrite

// Reading rules, actions and mappings from YAML. Package yamlread converts the YAML value to JSON, which the
// readers in codec_json.go then read, so both notations share their keys and their checks. Only YAML also has
// the key origin.

import (
	"fmt"
	"reflect"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
)

// These types tell package yamlread which fields of the JSON are numbers or booleans, or contain them. It
// converts every other YAML scalar to a JSON string. Count and Flag are like int and bool, but leave the
// error for a word such as "maybe" to readAction.
type (
	ruleForm struct {
		Order  int
		Action Action // not an actionForm, so that Action.UnmarshalYAML runs, which also takes the text form
	}
	actionForm struct {
		StripPathSegments                        yamlread.Count
		HostFromPathPrefix, DropQuery, LowerPath yamlread.Flag
		Last                                     *actionForm
	}
)

// The outlines tell package rewriteyaml, which checks a file before it is decoded, the keys of each type.
var (
	ruleOutline    = &yamlread.Outline{Fields: []string{"hook", "order", "action", "origin"}}
	mappingOutline = &yamlread.Outline{Fields: []string{"kind", "from", "to"}}
)

// UnmarshalYAML reads the form of [Rule.UnmarshalJSON] with a library such as go.yaml.in/yaml/v3:
//
//	hook: Forward
//	action: {setQuery: [version, 1.10]}
//
// Arguments keep their text, so 1.10 needs no quotes. A library that converts YAML to JSON,
// such as sigs.k8s.io/yaml, loses that text, so there an unquoted number is an error.
//
// It also reads the key origin, under which a YAML library writes the rule's Origin.
//
// A struct that embeds a Rule inherits this method, which does not read the struct's own keys. To keep all
// keys side by side, declare a type without the method, such as "type Fields rewrite.Rule", and embed that type
// with the tag yaml:",inline". Its only keys are the names of its Go fields, in lower case, so tell the library
// to refuse other keys, as Decoder.KnownFields does. An [Action] always needs a named field.
func (r *Rule) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, ruleOutline)
	if err != nil {
		return err
	}
	origin := r.Origin
	n, originNode := n.Cut("origin") // the JSON of a rule has no such key
	if originNode != nil {
		err := originNode.Decode(reflect.TypeFor[Origin](), nil, func(data []byte) error { return jsonread.UnmarshalStrict(data, &origin) })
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
	// A Mapping has no numbers or booleans, and the form string makes every scalar a string.
	return readYAML[string](n, readMapping, m, mappingOutline.Fields...)
}

// readYAML converts n to JSON with a Form such as ruleForm, and sets *out to what read makes of that JSON.
// An unknown key may belong to a struct that embeds T, so its error gets advice on embedding. That advice is
// left out if the key looks like a misspelling of one of keys, or of the name of an action.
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
