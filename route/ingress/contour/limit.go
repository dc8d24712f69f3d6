package contour

import (
	"reflect"
)

// An object can be included many times, by objects that are themselves included
// many times. These limits keep the work linear. They count parts: the items of
// all lists, and long strings by their length.
const (
	maxDepth     = 32
	ownParts     = 1000    // that each root may include, whatever others do
	sharedParts  = 100_000 // that all roots may include beyond that, or 4 times what exists if that is more
	partBytes    = 256
	freeTests    = 2 // of headers and parameters, that a route may inherit
	partsPerTest = 8 // for each further one, which may be an expression to compile
)

// parts returns the number of parts in a value of an HTTPProxy.
func parts(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.String:
		return v.Len() / partBytes
	case reflect.Pointer:
		return parts(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			n += 1 + parts(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			n += parts(v.Field(i))
		}
	}
	return n
}

func (p *HTTPProxy) parts() int {
	return 1 + len(p.Unread) + parts(reflect.ValueOf(&p.Includes)) + parts(reflect.ValueOf(&p.Routes))
}

// A budget is the number of parts that the current root may still include.
type budget struct{ own, shared int }

// pay takes n parts from the root's own budget and then from the shared one, and
// reports whether there were enough.
func (b *budget) pay(n int) bool {
	if n > b.own+b.shared {
		return false
	}
	b.own, b.shared = max(b.own-n, 0), b.shared-max(n-b.own, 0)
	return true
}
