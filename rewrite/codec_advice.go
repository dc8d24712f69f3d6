package rewrite

// What the errors of the text, JSON and YAML forms tell whoever types the file.

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/names"
)

// sampleArgs returns the names of the parameters as literals, which the text form and JSON write alike.
func (op Op) sampleArgs() string {
	if opInfo[op].numeric {
		return "1"
	}
	var args []string
	for _, param := range opInfo[op].params {
		args = append(args, strconv.Quote(param))
	}
	return strings.Join(args, ", ")
}

func (op Op) textSample() string {
	if op == OpLast {
		return `Last(TrimPathPrefix("/api"))`
	}
	return op.String() + "(" + op.sampleArgs() + ")"
}

// jsonSample works in YAML too.
func (op Op) jsonSample() string {
	value := op.sampleArgs()
	switch info := &opInfo[op]; {
	case op == OpLast:
		value = `{"trimPathPrefix": "/api"}`
	case len(info.params) == 0:
		value = "true"
	case len(info.params) > 1, info.list:
		value = "[" + value + "]"
	}
	return `{"` + op.jsonName() + `": ` + value + "}"
}

func (op Op) ruleSample() string { return `{"action": ` + op.jsonSample() + "}" }

// usage says how to write op, in the form of sample. For an action without arguments it also says what that
// does, since whoever has given it one, such as a name or false, means something else.
func (op Op) usage(sample func(Op) string) string {
	write := "write " + sample(op)
	switch op {
	case OpDropQuery:
		return write + " to delete the whole query, or " + sample(OpDeleteQuery) + " for single parameters, or remove the rule to keep the query"
	case OpStripPathSegments:
		return write + stripOrTrim(sample)
	case OpLowerPath:
		return write + " to put the whole path in lower case, or remove the rule to keep its case"
	case OpHostFromPathPrefix:
		return write + " to take the host from the path, or remove the rule to keep the host"
	}
	return write
}

// stripOrTrim follows the advice to write a count, for someone who may have written a prefix.
func stripOrTrim(sample func(Op) string) string {
	return " to strip that many segments from every path, or " + sample(OpTrimPathPrefix) + " to remove only a given prefix"
}

// notACount returns the error for an argument of StripPathSegments that is no number at all.
func notACount(sample func(Op) string) error {
	return errors.New("write a whole number" + stripOrTrim(sample))
}

// unknownAction lists the names as spell writes them. It guesses none, because setPost could be setHost or setPort.
func unknownAction(name string, spell func(Op) string) error {
	var all []string
	for op := Op(1); op < numOps; op++ {
		all = append(all, spell(op))
	}
	slices.Sort(all)
	return fmt.Errorf("unknown action %s: write one of %s", quote(name), strings.Join(all, ", "))
}

// adviseRule says what to write for a rule that is no object or has an unknown key. op is the action that
// stands there, or 0.
func adviseRule(op Op) string {
	if op == 0 {
		return "the fields are hook, order and action"
	}
	return "an action belongs under the key action, so " + op.usage(Op.ruleSample)
}

// ruleKeys has the keys of a rule, and the word that annotations have for its hook.
var ruleKeys = []string{"hook", "order", "action", "origin", "when"}

// isOwnKey reports whether an unknown key is an action or one of keys, even if it is mistyped.
func isOwnKey(key string, keys []string) bool {
	return names.Mistyped(key, slices.Concat(keys, ops.Names[1:])) != ""
}

// intendedOp returns the op that a faulty action in JSON names, as a key or at the start of a string, or 0.
func intendedOp(action jsonread.Value) Op {
	if items := action.Items(); len(items) > 0 {
		action = items[0]
	}
	for _, m := range action.Members() {
		if op := leadingOp(m.Name); op != 0 {
			return op
		}
	}
	return leadingOp(action.Text())
}

// leadingOp returns the op whose name begins text, or 0.
func leadingOp(text string) Op { return lookUpOp(text[:strings.IndexAny(text+" ", " (:")]) }

// secondField quotes only a key of ours. In YAML's {setQuery: key, value}, the second one is an argument.
func secondField(key string) error {
	field := "second field"
	if isOwnKey(key, ruleKeys) {
		field += " " + quote(key)
	}
	return errors.New(field + ": an action is an object of one field, so put several arguments in a list, " +
		"give each action its own rule, and write hook and order beside the key action")
}

// unknownKeyOfAction returns the error for an action in JSON whose first key is not the name of one.
func unknownKeyOfAction(action jsonread.Value, key string) error {
	switch {
	case strings.Contains(key, noBreakSpace):
		return errNoBreakSpace
	case leadingOp(key) != 0:
		return errors.New("the key has more than the name of an action: " + leadingOp(key).usage(Op.jsonSample))
	case intendedOp(action) != 0: // some libraries sort the keys
		return secondField(key)
	}
	return unknownAction(key, Op.jsonName)
}

// The functions below describe a faulty value, or return "". Package json does not say which item of a list
// has failed, and an offset counts only from the start of that item.

// describeAction leaves out the arguments, because that of SetQuery can be a secret.
func describeAction(v jsonread.Value) string {
	op, inner := intendedOp(v), intendedOp(fieldOf(v, "last"))
	switch {
	case inner != 0:
		return "the action " + inner.jsonName() + " inside last"
	case op != 0:
		return "the action " + op.jsonName()
	}
	return ""
}

func describeRule(v jsonread.Value) string {
	places := []jsonread.Value{fieldOf(v, "action"), v}
	for _, m := range v.Members() { // the key of the action may be the fault
		if m.Value.Kind() == jsonread.Object {
			places = append(places, m.Value)
		}
	}
	for _, place := range places {
		if action := describeAction(place); action != "" {
			return "the rule with " + action
		}
	}
	return ""
}

func describeMapping(v jsonread.Value) string {
	for _, key := range []string{"from", "to"} {
		text := fieldOf(v, key).Text()
		mayHavePassword := strings.Contains(text, "@")
		if text != "" && !mayHavePassword {
			return "the mapping " + key + " " + quote(text)
		}
	}
	return ""
}

// fieldOf is like v.Get for a key in any letter case.
func fieldOf(v jsonread.Value, key string) jsonread.Value {
	for _, m := range v.Members() {
		if strings.EqualFold(m.Name, key) {
			return m.Value
		}
	}
	return jsonread.Value{}
}
