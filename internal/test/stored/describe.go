package stored

// This file writes down what a value is, without the help of its tags or its methods for encoding.

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
)

// Describe returns a line such as "[0].Backends[1].Weight = 90" for each part of a value. It leaves out
// unexported, zero and empty fields, so that a new field does not change the meaning of old samples.
func Describe(value any) []string { return describe("", reflect.ValueOf(value)) }

func describe(path string, v reflect.Value) (lines []string) {
	text, isLeaf := leafText(v)
	switch {
	case isLeaf:
		return []string{path + " = " + text}
	case v.Kind() == reflect.Pointer && !v.IsNil():
		return describe(path, v.Elem())
	case v.Kind() == reflect.Interface && !v.IsNil():
		return describe(fmt.Sprintf("%s.(%v)", path, v.Elem().Type()), v.Elem())
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			lines = append(lines, describe(fmt.Sprintf("%s[%d]", path, i), v.Index(i))...)
		}
	case v.Kind() == reflect.Map:
		for key, item := range v.Seq2() {
			lines = append(lines, describe(fmt.Sprintf("%s[%#v]", path, key), item)...)
		}
		slices.Sort(lines)
	case v.Kind() == reflect.Struct:
		for _, field := range fieldsOf(v.Type()) {
			value := v.FieldByIndex(field.Index)
			if isSet(value) {
				lines = append(lines, describe(strings.TrimPrefix(path+"."+field.Name, "."), value)...)
			}
		}
	}
	if len(lines) == 0 { // an empty item of a list, or a pointer to an empty struct, is not the same as none
		return []string{path + " = {}"}
	}
	return lines
}

// leafText returns the text of a value that is described as a whole.
func leafText(v reflect.Value) (text string, isLeaf bool) {
	switch value := v.Interface().(type) {
	case rewrite.Action:
		return fmt.Sprintf("%v(%d) %q", value.Op(), value.Op(), value.Args()), true
	case netip.Prefix, time.Duration:
		return fmt.Sprint(value), true
	case json.RawMessage:
		return string(value), true
	}
	_, hasName := v.Interface().(fmt.Stringer)
	isInteger := v.CanInt() || v.CanUint()
	switch {
	case v.Kind() == reflect.String:
		return fmt.Sprintf("%q", v.String()), true
	case isInteger && hasName: // String may share its table of names with the decoder, so the number has to be there too
		return fmt.Sprintf("%[1]v(%[1]d)", v.Interface()), true
	case isInteger, v.CanFloat(), v.Kind() == reflect.Bool:
		return fmt.Sprint(v), true
	}
	return "", false
}

// fieldsOf returns the exported fields of a struct, with those of embedded structs in their place.
func fieldsOf(t reflect.Type) []reflect.StructField {
	return slices.DeleteFunc(reflect.VisibleFields(t), func(field reflect.StructField) bool {
		isEmbeddedStruct := field.Anonymous && field.Type.Kind() == reflect.Struct
		return isEmbeddedStruct || !field.IsExported()
	})
}

// isSet takes an empty list or map for none, because YAML libraries write nil in that way.
func isSet(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		return v.Len() > 0
	case reflect.Struct:
		fields := fieldsOf(v.Type())
		if len(fields) > 0 {
			return slices.ContainsFunc(fields, func(field reflect.StructField) bool { return isSet(v.FieldByIndex(field.Index)) })
		}
	}
	return !v.IsZero()
}
