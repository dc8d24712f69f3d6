// Package nilcheck finds a missing handler when it is configured, instead of at the first request.
package nilcheck

import "reflect"

// IsNil reports whether value is nil, or holds a nil pointer or function.
func IsNil(value any) bool {
	v := reflect.ValueOf(value)
	return value == nil || (v.Kind() == reflect.Pointer || v.Kind() == reflect.Func) && v.IsNil()
}
