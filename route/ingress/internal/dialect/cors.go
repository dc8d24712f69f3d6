package dialect

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/faults/quoted"
	"github.com/readdress/readdress/route/ingress"
)

// AllowOrigin adds an origin to c if it is valid. Only a policy with SingleLabel
// has wildcard hosts; to the other controllers they are text that matches nothing.
func AllowOrigin(c *ingress.CORS, origin string) error {
	if origin != "*" && strings.Contains(origin, "*") && !(c.SingleLabel && strings.Contains(origin, "://*.")) {
		return fmt.Errorf("%.64q has a wildcard that the controller does not support: list each origin", origin)
	}
	err := (&ingress.CORS{AllowOrigins: []string{origin}}).Validate()
	if err == nil {
		c.AllowOrigins = append(c.AllowOrigins, origin)
	}
	return err
}

// AllowPattern adds a regular expression for origins to c if it is valid.
func AllowPattern(c *ingress.CORS, pattern string) error {
	err := (&ingress.CORS{AllowOriginPatterns: []string{pattern}}).Validate()
	if err == nil {
		c.AllowOriginPatterns = append(c.AllowOriginPatterns, pattern)
	}
	return err
}

// Allow calls AllowOrigin or AllowPattern for each item of a list, and reports
// those that are invalid.
func (r *Reader[S]) Allow(c *ingress.CORS, add func(*ingress.CORS, string) error, list Value, separator string) {
	list.Raw = cmp.Or(list.Raw, list.Text) // a default has no Raw
	for at, item := range list.Items(separator) {
		if err := add(c, item); err != nil {
			r.Add(r.Table.Invalid, cmp.Or(r.Table.Rows[r.Table.byName[list.Name]].Code, r.Table.Codes.Value), at, "an origin is skipped, because %v", err)
		}
	}
}

// NewCORS returns a policy without origins from the cors-* annotations that the
// nginx and HAProxy controllers share. get is r.Get or wraps it. The type of
// cors-max-age gives seconds.
func (r *Reader[S]) NewCORS(get func(name string) Value) *ingress.CORS {
	c := &ingress.CORS{
		AllowCredentials: get("cors-allow-credentials").Bool(),
		AllowMethods:     r.nameList(get("cors-allow-methods")),
		AllowHeaders:     r.nameList(get("cors-allow-headers")),
		ExposeHeaders:    r.nameList(get("cors-expose-headers")),
		PreflightStatus:  204,
		AnyOptions:       true,
	}
	if age := get("cors-max-age"); age.Int < 0 {
		r.Add(r.Table.Invalid, r.Table.Codes.Value, age.Origin(), "%d is negative, so the header is not set: write a number of seconds", age.Int)
	} else {
		c.MaxAge = cmp.Or(age.Int, -1)
	}
	return c
}

// nameList returns a list of methods or headers, or its default if it is invalid.
func (r *Reader[S]) nameList(v Value) string {
	rest := strings.TrimLeft(v.Text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_*, ")
	if rest == "" {
		return v.Text
	}
	r.Add(r.Table.Invalid, r.Table.Codes.Value, v.At(len(v.Text)-len(rest)),
		"%s is not valid here, so the value is ignored: list plain names, without variables", quoted.FirstCharacter(rest))
	return r.Table.Rows[r.Table.byName[v.Name]].Default
}
