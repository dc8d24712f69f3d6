package unread

// This file says which annotations are read exactly.

import (
	"strings"

	"github.com/readdress/readdress/internal/controllers"
)

// readsAnnotation reports whether routes show the whole effect of an annotation of o.
func (x *Index) readsAnnotation(o *object, key string) bool {
	dialect := x.config.DialectOf(o.source())
	if dialect == "" || o.inexact[key] || o.overBudget {
		return false
	}
	readers := []controllers.Controller{controllers.Of(dialect)}
	if dialect == "haproxy" { // one rewriter reads both dialects
		readers = append(readers, controllers.Of("haproxy-ingress"))
	}
	for _, c := range readers {
		for _, prefix := range c.Prefixes {
			if name, ok := strings.CutPrefix(key, prefix); ok {
				return !matches(c.Loose, name) && !x.isHandled(key, name)
			}
		}
	}
	return o.idle[key]
}
