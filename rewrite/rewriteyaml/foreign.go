package rewriteyaml

// Checking a value whose type has an UnmarshalYAML for another library, such as gopkg.in/yaml.v3. Package yaml
// skips that method, which is harmless if it only checks its value. The other library must not decode the real
// value instead, because it would drop keys such as allowedHosts in silence.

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

// foreignMethods returns those of t and of its inline structs.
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

// foreignValue is plainValue for a node that the methods would get from their own library.
func (c *checker) foreignValue(written *yaml.Node, t reflect.Type, methods []foreignMethod, at place) *yaml.Node {
	at.foreignDepth++
	start := len(c.faults)
	n := c.plainValue(written, t, at)
	for _, m := range methods {
		if !m.takesNode() {
			c.faults = c.faults[:start] // they are about a form that the method may not read
			c.needsForeignMethod(n, m.of, at)
			break
		}
		if at.foreignDepth > maxForeignDepth {
			continue
		}
		isSame, err := m.agrees(written, n)
		if !isSame && n.Kind == yaml.ScalarNode { // do not ask for the number of an enum that is written by name
			c.faults = c.faults[:start]
		}
		// An unknown key is no cause, because it is forgiven beside a visibility.Config.
		hasCause := slices.ContainsFunc(c.faults[start:], func(f fault) bool { return !f.isUnknownKey })
		switch {
		case isSame:
		case err == nil:
			c.needsForeignMethod(n, m.of, at)
		case !hasCause:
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

// agrees reports whether m gives the value that the checked node has without it, and otherwise returns any error.
// That node has the keys of untagged fields in lower case, whereas the method may know them as they are written.
func (m foreignMethod) agrees(written, checked *yaml.Node) (isSame bool, err error) {
	want := m.decodeWithout(checked)
	isWanted := func(value any) bool { return value != nil && reflect.DeepEqual(value, want) }
	first, firstErr := m.callAside(checked)
	if firstErr == nil && isWanted(first) {
		return true, nil
	}
	withoutRenamed := m.decodeWithout(written)
	if firstErr != nil && isWanted(withoutRenamed) { // for maxConns: 0, it would agree by skipping that key
		return false, firstErr
	}
	second, err := m.callAside(written)
	if err == nil && isWanted(second) {
		return true, nil
	}
	oneAcceptsAll := firstErr == nil && m.hasStoredAll(first, checked, checked) || err == nil && m.hasStoredAll(second, written, checked)
	if oneAcceptsAll { // any error of the other call comes from a key that it has skipped
		return false, nil
	}
	if err != nil && (isWanted(first) || m.failsWith(err, withoutRenamed, checked)) { // the first has read every value
		return false, firstErr
	}
	return false, cmp.Or(err, firstErr)
}

// hasStoredAll reports whether value, which m has made of n, has every value of the checked node beside its defaults.
func (m foreignMethod) hasStoredAll(value any, n, checked *yaml.Node) bool {
	completed, _ := m.callAside(n) // a copy of value
	err := decode(checked, completed)
	return err == nil && reflect.DeepEqual(value, completed)
}

// failsWith reports whether m returns err for a value that is encoded in place of n, and so has its keys in
// lower case. That shows which keys a method reads, even if it stores nothing before it has checked all.
func (m foreignMethod) failsWith(err error, value any, n *yaml.Node) bool {
	var encoded yaml.Node
	encodingErr := withoutPanic(func() error { return encoded.Encode(value) })
	if value == nil || encodingErr != nil {
		return false
	}
	_, again := m.callAside(withContent(n, encoded.Content))
	return again != nil && again.Error() == err.Error()
}

// callAside calls m on a zero value and a copy of n. It returns a pointer to that value, also after an error.
func (m foreignMethod) callAside(n *yaml.Node) (any, error) {
	value := reflect.New(m.of)
	err := withoutPanic(func() error {
		node := reflect.New(m.function.Type().In(1)).Elem()
		copyByName(node, reflect.ValueOf(n))
		err, _ := m.function.Call([]reflect.Value{value, node})[0].Interface().(error)
		return err
	})
	return value.Interface(), err
}

// decodeWithout is like callAside for package yaml, which skips m. It returns nil after an error.
func (m foreignMethod) decodeWithout(n *yaml.Node) any {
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
