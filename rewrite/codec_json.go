package rewrite

// The JSON forms of rules and actions.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// jsonName returns the key of an action.
func (op Op) jsonName() string {
	name := op.String()
	return string(unicode.ToLower(rune(name[0]))) + name[1:]
}

// MarshalJSON implements json.Marshaler. The form is {"hook": "Forward",
// "order": 1, "action": {"setPath": "/a"}}. Origin and the defaults
// AfterLocation and order 0 are omitted. It fails for an unknown hook or an
// action that cannot be marshaled.
func (r Rule) MarshalJSON() ([]byte, error) {
	action, err := r.Action.MarshalJSON()
	if err != nil {
		return nil, err
	}
	b := []byte{'{'}
	if r.Hook != AfterLocation {
		hook, err := r.Hook.MarshalText()
		if err != nil {
			return nil, err
		}
		b = append(b, `"hook":"`+string(hook)+`",`...)
	}
	if r.Order != 0 {
		b = append(b, `"order":`+strconv.Itoa(r.Order)+`,`...)
	}
	b = append(b, `"action":`...)
	return append(append(b, action...), '}'), nil
}

// ParseRules parses a JSON array of rules, each in the form that
// [Rule.UnmarshalJSON] accepts. It checks only the syntax; [Compile] validates
// the arguments. Each rule's Origin is set to key (a file or field name, which
// may be empty), its index and its byte offset, so that compile errors have a
// position.
//
// On error no rules are returned. The error is a [RuleErrors] with one error
// per invalid rule, located by Origin.Offset. If data is not a JSON array, it
// is a plain error that gives the byte offset.
//
// The data is UTF-8, which may begin with a byte-order mark, or UTF-16 with such
// a mark. For UTF-16, offsets count the bytes of the same text in UTF-8.
func ParseRules(data []byte, key string) ([]Rule, error) {
	items, err := readJSON(data, func(jsonread.Value) string { return "" }, func(v jsonread.Value) ([]jsonread.Value, *jsonread.Error) {
		if v.Kind() != jsonread.List {
			return nil, v.Errorf("write an array")
		}
		return v.Items(), nil
	})
	if err != nil {
		return nil, err
	}
	var rules []Rule
	var faults RuleErrors
	for i, item := range items {
		rule, fault := readRule(item)
		if fault != nil {
			faults = append(faults, &RuleError{Index: i, Origin: Origin{key, i, fault.Offset}, Offset: -1, Err: fault.Err})
		}
		rule.Origin = Origin{key, i, item.Offset}
		rules = append(rules, rule)
	}
	if err := faults.err(); err != nil {
		return nil, err
	}
	return rules, nil
}

// readJSON parses data and converts its value with read. The error names the offset, and ends with
// what describe says about the value.
func readJSON[T any](data []byte, describe func(jsonread.Value) string, read func(jsonread.Value) (T, *jsonread.Error)) (out T, err error) {
	text := jsonread.FileText(data)
	v, fault := jsonread.Parse(text)
	fault = cmp.Or(jsonread.CheckText(text), fault)
	if fault == nil {
		out, fault = read(v)
	}
	if fault == nil {
		return out, nil
	}
	var place string
	if what := describe(v); what != "" {
		place = " (in " + what + ")"
	}
	return out, fmt.Errorf("rewrite: at offset %d: %w%s", fault.Offset, fault.Err, place)
}

// errorAt gives err an offset, if it is not nil.
func errorAt(offset int, err error) *jsonread.Error {
	if err == nil {
		return nil
	}
	return &jsonread.Error{Offset: offset, Err: err}
}

// UnmarshalJSON reads the form of [Rule.MarshalJSON], in which only the action is required. It
// does not set Origin; [ParseRules] does that for a list. An error names the rule's action, and its
// offset counts from the start of the rule.
//
// The keys and the hook may have any letter case, and the order may be a whole number in quotes, such as "10".
func (r *Rule) UnmarshalJSON(data []byte) error {
	rule, err := readJSON(data, describeRule, readRule)
	if err == nil {
		rule.Origin = r.Origin
		*r = rule
	}
	return err
}

func readRule(v jsonread.Value) (rule Rule, fault *jsonread.Error) {
	if v.Kind() != jsonread.Object {
		return rule, v.Errorf("write an object: %s", adviseRule(intendedOp(v)))
	}
	fault = readFields(v, []string{"action"}, func(key string, m jsonread.Member) (fault *jsonread.Error) {
		switch key {
		case "hook":
			rule.Hook, fault = readName(m.Value, parseHook)
		case "order":
			rule.Order, fault = readInt(m.Value)
		case "action":
			rule.Action, fault = readAction(m.Value)
		case "last":
			fault = m.Key.Errorf(`unknown field "last": write "action": %s`, OpLast.jsonSample())
		default:
			fault = m.Key.Errorf("%w %s: %s", jsonread.ErrUnknownField, quote(m.Name), adviseRule(lookUpOp(m.Name)))
		}
		return fault
	})
	return rule, fault
}

// readFields calls read for each member of an object, with its key in lower case. Duplicate members and
// missing required ones are errors.
func readFields(v jsonread.Value, required []string, read func(key string, m jsonread.Member) *jsonread.Error) *jsonread.Error {
	if v.Kind() != jsonread.Object {
		return v.Errorf("write an object")
	}
	seen := map[string]bool{}
	for _, m := range v.Members() {
		key := strings.ToLower(m.Name)
		if seen[key] {
			return m.Key.Errorf("duplicate field %s", quote(m.Name))
		}
		if strings.Contains(m.Name, noBreakSpace) {
			return errorAt(m.Key.Offset, errNoBreakSpace)
		}
		seen[key] = true
		fault := read(key, m)
		if fault != nil {
			return fault
		}
	}
	for _, name := range required {
		if !seen[name] {
			return errorAt(v.End()-1, errors.New("no field "+name))
		}
	}
	return nil
}

func readString(v jsonread.Value) (string, *jsonread.Error) {
	if v.Kind() == jsonread.Number { // as YAML makes of 1.10
		return "", v.Errorf("write a string, in quotes, not a number")
	}
	if v.Kind() != jsonread.String {
		return "", v.Errorf("write a string")
	}
	return v.Text(), nil
}

// readName reads a string that names a constant.
func readName[T any](v jsonread.Value, parse func(string) (T, error)) (T, *jsonread.Error) {
	name, fault := readString(v)
	value, err := parse(name)
	if strings.Contains(name, noBreakSpace) {
		err = errNoBreakSpace
	}
	return value, cmp.Or(fault, errorAt(v.Offset, err))
}

// readCount reads the numeric argument of an action, which is kept as text.
func readCount(v jsonread.Value) (string, *jsonread.Error) {
	text := cmp.Or(v.Text(), v.Raw)
	return text, errorAt(v.Offset, checkCount(text, Op.jsonSample))
}

func readInt(v jsonread.Value) (int, *jsonread.Error) {
	if v.Kind() == jsonread.String && !jsonread.IsWholeNumber(v.Text()) {
		return 0, errorAt(v.Offset, integerError(v.Text(), nil))
	}
	v = v.Unquoted()
	if v.Kind() != jsonread.Number {
		return 0, v.Errorf("write a whole number")
	}
	n, err := strconv.Atoi(v.Raw)
	if err != nil {
		return 0, errorAt(v.Offset, integerError(v.Raw, err))
	}
	return n, nil
}

// MarshalJSON implements json.Marshaler. An action is an object with one field,
// the constructor's name in lower camel case. Its value is the argument, an
// array of arguments, or true if there are none:
//
//	{"setPath": "/a"}
//	{"stripPathSegments": 1}
//	{"setQuery": ["via", "gateway"]}
//	{"dropQuery": true}
//	{"last": {"trimPathPrefix": "/a"}}
//
// It fails for the zero Action and for arguments that are not valid UTF-8.
func (a Action) MarshalJSON() ([]byte, error) {
	if err := a.checkEncodable(); err != nil {
		return nil, err
	}
	b := []byte(`{"` + a.op.jsonName() + `":`)
	switch {
	case a.op == OpLast:
		inner, _ := a.Inner().MarshalJSON() // checked above
		b = append(b, inner...)
	case len(a.args) == 0:
		b = append(b, "true"...)
	case opInfo[a.op].numeric:
		b = append(b, a.args[0]...)
	case len(a.args) == 1:
		b = appendJSONString(b, a.args[0])
	default:
		for i, arg := range a.args {
			b = append(b, "[,"[min(i, 1)])
			b = appendJSONString(b, arg)
		}
		b = append(b, ']')
	}
	return append(b, '}'), nil
}

func appendJSONString(b []byte, s string) []byte {
	var buf bytes.Buffer
	enc := json.NewEncoder(&buf)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(s); err != nil {
		return strconv.AppendQuote(b, s)
	}
	return append(b, bytes.TrimSuffix(buf.Bytes(), []byte("\n"))...)
}

// UnmarshalJSON reads the form of [Action.MarshalJSON]. The key may be any name that [NewAction] takes,
// and a number or true may be in quotes.
func (a *Action) UnmarshalJSON(data []byte) error {
	action, err := readJSON(data, describeAction, readAction)
	if err == nil {
		*a = action
	}
	return err
}

// readAction reads an action, which is an object with one field.
func readAction(v jsonread.Value) (Action, *jsonread.Error) {
	members := v.Members()
	switch {
	case v.Kind() == jsonread.String && intendedOp(v) != 0:
		return Action{}, v.Errorf("an action is an object: %s", intendedOp(v).usage(Op.jsonSample))
	case v.Kind() != jsonread.Object:
		return Action{}, v.Errorf("write an object such as %s, and a rule of its own for each action", OpTrimPathPrefix.jsonSample())
	case len(members) == 0:
		return Action{}, errorAt(v.End()-1, errors.New(`an action is an object of one field, such as {"trimPathPrefix": "/api"}`))
	}
	m := members[0]
	op := lookUpOp(m.Name)
	if op == 0 {
		return Action{}, errorAt(m.Key.Offset, unknownKeyOfAction(v, m.Name))
	}
	args, fault := readArgs(op, m.Value)
	if fault != nil {
		return Action{}, fault
	}
	action, err := makeAction(op, args)
	if err != nil {
		return Action{}, m.Key.Errorf("%w: %s", err, op.usage(Op.jsonSample))
	}
	if len(members) > 1 {
		return Action{}, errorAt(members[1].Key.Offset, secondField(members[1].Name))
	}
	return action, nil
}

// readArgs reads the value of that field as the arguments of op.
func readArgs(op Op, v jsonread.Value) (args []string, fault *jsonread.Error) {
	if op == OpLast {
		if members := v.Members(); len(members) == 0 || lookUpOp(members[0].Name) == OpLast {
			return nil, v.Errorf("%v: %s", errLastArgument, op.jsonSample())
		}
		inner, fault := readAction(v)
		return Last(inner).args, fault
	}
	info := &opInfo[op]
	items := []jsonread.Value{v}
	switch takes := len(info.params) > 0; {
	case !takes && v.Unquoted().Raw == "true":
		return nil, nil
	case takes && v.Kind() == jsonread.List:
		items = v.Items()
	case !takes, !info.numeric && v.Kind() != jsonread.String && (v.Kind() != jsonread.Number || len(info.params) > 1):
		return nil, errorAt(v.Offset, op.wrongValue())
	}
	read := readString
	if info.numeric {
		read = readCount
	}
	for _, item := range items {
		arg, fault := read(item)
		if fault != nil {
			return nil, fault
		}
		args = append(args, arg)
	}
	return args, nil
}

// wrongValue returns the error for arguments of the wrong JSON type.
func (op Op) wrongValue() error {
	info := &opInfo[op]
	switch {
	case len(info.params) == 0:
		return errors.New(op.usage(Op.jsonSample))
	case info.list:
		return errors.New("write a string, or an array of strings")
	case len(info.params) > 1:
		return fmt.Errorf("write an array of %d strings, as in %s", len(info.params), op.jsonSample())
	}
	return errors.New("write a string")
}
