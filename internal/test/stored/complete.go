package stored

// This file finds what has no sample.

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// Exempt gives the reason why something needs no sample. A key is a field, as in "rewrite.Rule.Origin", a
// constant, or a type with all that is in it, as in "rewrite.Rule".
type Exempt map[string]string

// AssertComplete fails unless the values that [Open] has returned contain all of these, at any depth:
//
//   - Each field is set somewhere.
//   - Any two fields of a struct that have the same type differ somewhere, so that swapped keys show.
//   - Each constant of an enumeration, each action and each implementation of an interface occurs.
//
// It also fails for an exemption that has become needless. It does nothing if the test has already failed,
// because a sample that does not open leaves many gaps.
func AssertComplete[T any](t testing.TB, values []T, exempt Exempt) {
	t.Helper()
	if t.Failed() {
		return
	}
	c := coverage{t: t, exempt: exempt, excused: map[string]bool{}, needs: map[string]string{}, found: map[string]bool{}}
	c.visit(reflect.ValueOf(values))
	for _, name := range slices.Sorted(maps.Keys(c.needs)) {
		_, isExempt := exempt[name]
		switch {
		case c.found[name]:
		case isExempt:
			c.excused[name] = true
		default:
			t.Errorf("%s %s: add a new sample, as internal/test/stored/doc.go describes, or exempt it in this test if files cannot have it", name, c.needs[name])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(exempt)) {
		if !c.excused[name] {
			t.Errorf("%s needs no exemption: remove it from this test", name)
		}
	}
}

type coverage struct {
	t       testing.TB
	exempt  Exempt
	excused map[string]bool   // the exemptions that were needed
	needs   map[string]string // by name, what to say if it is not found
	found   map[string]bool
}

// visit learns from each value what its type needs. The type of a field that is never set stays unknown, but
// then that field is reported.
func (c *coverage) visit(v reflect.Value) {
	name := v.Type().String()
	if _, isExempt := c.exempt[name]; isExempt {
		c.excused[name] = true
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			c.visit(v.Elem())
		}
	case reflect.Interface:
		if !v.IsNil() {
			c.visitImplementation(v)
		}
	case reflect.Slice, reflect.Map:
		for key, item := range v.Seq2() {
			c.visit(key)
			c.visit(item)
		}
	case reflect.Struct:
		c.visitStruct(v)
	default:
		c.visitConstant(v)
	}
}

func (c *coverage) visitStruct(v reflect.Value) {
	if action, ok := v.Interface().(rewrite.Action); ok {
		c.visit(reflect.ValueOf(action.Op()))
		return
	}
	fields := fieldsOf(v.Type())
	for i, field := range fields {
		name := v.Type().String() + "." + field.Name
		value := v.FieldByIndex(field.Index)
		c.note(name, "is set in no sample", isSet(value))
		_, isExempt := c.exempt[name]
		if isExempt {
			continue
		}
		c.visit(value)
		for _, other := range fields[:i] {
			if other.Type == field.Type && (isSet(value) || isSet(v.FieldByIndex(other.Index))) {
				differs := !reflect.DeepEqual(value.Interface(), v.FieldByIndex(other.Index).Interface())
				c.note(name+" and "+other.Name, "are equal in every sample, so their keys could be swapped", differs)
			}
		}
	}
}

func (c *coverage) visitConstant(v reflect.Value) {
	for name, value := range constantsOf(c.t, v.Type()) {
		c.note(name, "occurs in no sample", isEqual(value, v))
	}
}

func (c *coverage) visitImplementation(v reflect.Value) {
	concrete := reflect.Indirect(v.Elem())
	for _, name := range implementationsOf(c.t, v.Type()) {
		c.note(name, "occurs in no sample", name == concrete.Type().String())
	}
	c.visit(concrete)
}

// note records that something needs a sample, and whether the value at hand is one.
func (c *coverage) note(name, complaint string, isFound bool) {
	c.needs[name] = complaint
	c.found[name] = c.found[name] || isFound
}
