package rewriteyaml

// Checking a type with a "foreign" method: an UnmarshalYAML for another library, such as gopkg.in/yaml.v3.
//
// Package yaml skips such a method. That is harmless if the method only checks its value, but not if it also
// sets a default, say. So foreignValue, the entry point, calls the method on a zero value. It refuses the file
// unless the method succeeds and gives the same value as package yaml does without it. The other library
// must not decode the real value instead, because it would drop keys such as allowedHosts in silence.
//
// The examples use a struct{ MaxConns int } whose method refuses numbers outside 1 to 100. Its node has two versions:
//
//	written  {maxConns: 5}  as in the file
//	checked  {maxconns: 5}  with the keys renamed to the spelling that package yaml expects
//
// The method knows one of the two spellings, and we cannot see which. Given the other, it skips the key and sees 0.

import (
	"cmp"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v3"
)

// maxForeignDepth keeps the work linear, because each call decodes all that is below it. Deeper methods
// are still called by their own library, but their errors get the line of an outer value.
const maxForeignDepth = 8

// A foreignMethod is an UnmarshalYAML that package yaml does not call.
type foreignMethod struct {
	of       reflect.Type
	function reflect.Value // takes the receiver first
}

// foreignMethods returns the foreign methods of t and of its inline structs.
func (c *checker) foreignMethods(t reflect.Type) []foreignMethod {
	methods, isKnown := c.foreign[t]
	if isKnown {
		return methods
	}
	m, hasMethod := reflect.PointerTo(t).MethodByName("UnmarshalYAML")
	if hasMethod && !has(t, nodeMethodType) && !has(t, funcMethodType) {
		methods = append(methods, foreignMethod{t, m.Func})
	}
	if t.Kind() == reflect.Struct {
		methods = append(methods, c.layoutOf(t).foreignInline...)
	}
	c.foreign[t] = methods
	return methods
}

// foreignValue checks a node as if t had no methods, and then requires each foreign method to agree with that.
func (c *checker) foreignValue(written *yaml.Node, t reflect.Type, methods []foreignMethod, at place) *yaml.Node {
	at.foreignDepth++
	start := len(c.faults)            // c.faults[start:] will be the mistakes found in this value
	n := c.plainValue(written, t, at) // the checked node
	for _, m := range methods {
		if !m.takesNode() { // such as UnmarshalYAML([]byte), which cannot be tested
			c.faults = c.faults[:start] // the faults assume the fields of t, which the method may not use
			c.needsForeignMethod(n, m.of, at)
			break
		}
		if at.foreignDepth > maxForeignDepth {
			continue
		}
		isSame, err := m.agrees(written, n)
		// If the method reads "high" into an integer, drop the misleading fault that asks for a number.
		if !isSame && n.Kind == yaml.ScalarNode {
			c.faults = c.faults[:start]
		}
		// The method's error is left out if a fault of the value explains it already, as for {maxConns: many}. An
		// unknown key does not count, because trial.attempt may yet drop that fault, and then nothing would be reported.
		isExplained := slices.ContainsFunc(c.faults[start:], func(f fault) bool { return !f.isUnknownKey })
		switch {
		case isSame:
		case err == nil: // the method gives another value, so skipping it would change the result
			c.needsForeignMethod(n, m.of, at)
		case !isExplained:
			c.failf(n, "%s is refused by the method UnmarshalYAML of %v, which sees no defaults: %w", at.subject(), m.of, err)
		}
	}
	return n
}

func (c *checker) needsForeignMethod(n *yaml.Node, t reflect.Type, at place) {
	c.failf(n, "%s needs the method UnmarshalYAML of %v, which is for another YAML library and would be skipped: "+
		"in the program, make it take the *yaml.Node of go.yaml.in/yaml/v3; if the type is not yours, wrap it in a struct "+
		"with such a method, which passes the result of yaml.Marshal(node) to the other library; "+
		"if the method comes from an embedded field, give that field a name instead", at.subject(), t)
}

// takesNode reports whether m has the form UnmarshalYAML(*Node) error, for a relative of yaml.Node.
func (m foreignMethod) takesNode() bool {
	method := m.function.Type()
	returnsError := method.NumOut() == 1 && method.Out(0) == reflect.TypeFor[error]()
	takesPointer := method.NumIn() == 2 && method.In(1).Kind() == reflect.Pointer
	if !returnsError || !takesPointer || method.In(1).Elem().Kind() != reflect.Struct {
		return false
	}
	_, hasContent := method.In(1).Elem().FieldByName("Content")
	return hasContent
}

// agrees reports whether m gives the value that package yaml makes of the checked node. If not, err is the reason
// for which m refuses the value, or nil if m accepts the value but changes it. Each row is one return, in order:
//
//	   m knows   file has  call with checked           call with written  result
//	1  maxconns  5         gives 5                     not made           agrees
//	2  either    0         refuses 0                   not made           refuses 0
//	3  maxConns  5         refuses 0                   gives 5            agrees
//	4  maxconns  5         gives 5 and sets a default  refuses 0          changes the value
//	5  maxconns  500       refuses 500                 refuses 0          refuses 500
//	6  maxConns  500       refuses 0                   refuses 500        refuses 500
//
// Only rows 1 and 3 accept the file. Rows 4 to 6 merely pick the message, which must not blame a 0 that nobody wrote.
func (m foreignMethod) agrees(written, checked *yaml.Node) (isSame bool, err error) {
	want := m.decodeWithoutMethod(checked)
	isWanted := func(value any) bool { return value != nil && reflect.DeepEqual(value, want) }
	checkedResult, checkedErr := m.callOnZeroValue(checked)
	if checkedErr == nil && isWanted(checkedResult) { // row 1, the usual case
		return true, nil
	}
	withKeySkipped := m.decodeWithoutMethod(written) // package yaml skips maxConns, so this has MaxConns 0
	// Row 2: both nodes give the same value, so the refused 0 is really in the file. A second call could hide the
	// error: a method that checks maxconns only if that key is present would skip maxConns, and succeed.
	if checkedErr != nil && isWanted(withKeySkipped) {
		return false, checkedErr
	}
	writtenResult, err := m.callOnZeroValue(written) // from here on, err is that of the second call
	if err == nil && isWanted(writtenResult) {       // row 3
		return true, nil
	}
	// Row 4: one of the calls has read every key and succeeded, so an error of the other call does not count.
	acceptsButChanges := checkedErr == nil && m.hasReadEveryKey(checkedResult, checked, checked) || err == nil && m.hasReadEveryKey(writtenResult, written, checked)
	if acceptsButChanges {
		return false, nil
	}
	// Row 5 has two signs: the first call stored the 500 before it failed, or err is what m says about a 0.
	if err != nil && (isWanted(checkedResult) || m.repeatsError(err, withKeySkipped, checked)) {
		return false, checkedErr
	}
	return false, cmp.Or(err, checkedErr) // row 6, and whatever fits no other row
}

// hasReadEveryKey reports whether m has read every key when it made value from the node n. It decodes the checked
// node over a copy of value. If m has skipped maxConns, that turns a 0 into 5, and otherwise it changes nothing.
func (m foreignMethod) hasReadEveryKey(value any, n, checked *yaml.Node) bool {
	completed, _ := m.callOnZeroValue(n) // calling m again is the way to copy value
	err := decode(checked, completed)
	return err == nil && reflect.DeepEqual(value, completed)
}

// repeatsError reports whether m fails with err again when it is given value as YAML, such as {maxconns: 0}. That
// node gets the position of n, because the error may name a line. Comparing errors, and not results, works even for
// a method that stores nothing until it has checked everything.
func (m foreignMethod) repeatsError(err error, value any, n *yaml.Node) bool {
	var encoded yaml.Node
	encodingErr := withoutPanic(func() error { return encoded.Encode(value) })
	if value == nil || encodingErr != nil {
		return false
	}
	_, again := m.callOnZeroValue(withContent(n, encoded.Content))
	return again != nil && again.Error() == err.Error()
}

// callOnZeroValue calls m on a zero value and a copy of n. It returns a pointer to that value, also after an error.
func (m foreignMethod) callOnZeroValue(n *yaml.Node) (any, error) {
	value := reflect.New(m.of)
	err := withoutPanic(func() error {
		node := reflect.New(m.function.Type().In(1)).Elem()
		copyByName(node, reflect.ValueOf(n))
		err, _ := m.function.Call([]reflect.Value{value, node})[0].Interface().(error)
		return err
	})
	return value.Interface(), err
}

// decodeWithoutMethod returns a pointer to what package yaml makes of n, or nil after an error.
func (m foreignMethod) decodeWithoutMethod(n *yaml.Node) any {
	value := reflect.New(m.of).Interface()
	err := decode(n, value)
	if err != nil {
		return nil
	}
	return value
}

// copyByName makes a deep copy of a node, or of a part of one, in a zero value of the other library's type.
func copyByName(to, from reflect.Value) {
	switch from.Kind() {
	case reflect.Pointer:
		to.Set(reflect.New(to.Type().Elem()))
		for i := range nodeType.NumField() {
			if value := from.Elem().Field(i); !value.IsZero() {
				copyByName(to.Elem().FieldByName(nodeType.Field(i).Name), value)
			}
		}
	case reflect.Slice:
		to.Set(reflect.MakeSlice(to.Type(), from.Len(), from.Len()))
		for i := range from.Len() {
			copyByName(to.Index(i), from.Index(i))
		}
	default:
		to.Set(from.Convert(to.Type()))
	}
}
