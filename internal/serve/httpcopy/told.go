package httpcopy

// What a program has said about a request, with rewritehttp.TrustHTTPS and rewritehttp.Public.

import (
	"context"
	"fmt"
	"net/http"

	"github.com/readdress/readdress/rewrite"
)

type (
	trustKey       struct{}
	publicKindsKey struct{}
)

// WithTrustedHTTPS returns a copy of r for which [TrustsHTTPS] is true.
func WithTrustedHTTPS(r *http.Request) *http.Request { return withValue(r, trustKey{}, true) }

// TrustsHTTPS reports whether the program has said that the client uses https.
func TrustsHTTPS(ctx context.Context) bool { return ctx.Value(trustKey{}) != nil }

// Kinds is a set of the kinds of mappings.
type Kinds uint8

// KindsOf returns the set of some valid kinds.
func KindsOf(list []rewrite.MappingKind) (set Kinds) {
	for _, kind := range list {
		set |= 1 << kind
	}
	return set
}

// Has reports whether kind is in the set.
func (set Kinds) Has(kind rewrite.MappingKind) bool { return set&(1<<kind) != 0 }

// WithPublic returns a copy of r whose [PublicKinds] include kinds.
func WithPublic(r *http.Request, kinds Kinds) *http.Request {
	return withValue(r, publicKindsKey{}, kinds|PublicKinds(r))
}

// PublicKinds returns the parts of the response in which the handler of r writes the client's own paths.
func PublicKinds(r *http.Request) Kinds {
	kinds, _ := r.Context().Value(publicKindsKey{}).(Kinds)
	return kinds
}

// withValue is r.WithContext of context.WithValue, in one allocation.
func withValue(r *http.Request, key, value any) *http.Request {
	c := &valueContext{Context: r.Context(), key: key, value: value}
	c.request = *r.WithContext(c)
	return &c.request
}

type valueContext struct {
	context.Context
	key, value any
	request    http.Request
}

func (c *valueContext) Value(key any) any {
	if key == c.key {
		return c.value
	}
	return c.Context.Value(key)
}

// String keeps a handler that logs its context from logging the request and its headers.
func (c *valueContext) String() string { return fmt.Sprint(c.Context) }
