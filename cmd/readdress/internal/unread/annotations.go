package unread

// This file says which annotations are read exactly.

import (
	"path"

	"github.com/readdress/readdress/internal/ingress/indialects"
	"github.com/readdress/readdress/internal/inspect"
)

// isExactAnnotation reports whether routes show the whole effect of an annotation of o. That takes
// a row that says so, or a problem that shows it to have no effect.
func (x *Index) isExactAnnotation(o *object, key string) bool {
	rewriter := x.config.DialectOf(o.source())
	skipped := func(key string) bool { return o.inexact[key] || x.isHandled(key, path.Base(key)) }
	if rewriter == "" || o.overBudget || o.inexact[key] {
		return false
	}
	a := inspect.Annotation{Rewriter: rewriter, Key: key, All: o.Annotations, Skipped: skipped}
	if exact, hasSay := indialects.IsExact(x.config.Objects, a); hasSay {
		return exact
	}
	return o.idle[key]
}
