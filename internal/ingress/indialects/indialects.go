// Package indialects is the way into package dialects that package inspect describes.
package indialects

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/site"
)

var inspector = inspect.Find[interface {
	IsExact(*dialects.Objects, inspect.Annotation) (exact, hasSay bool)
	IsGuard(key, value string) bool
	Unprotect(*dialects.Options)
	WithoutStandIns(*dialects.Config) *site.Site
	Unrefused(*dialects.Config) *dialects.Config
}]()

// IsExact reports whether entries show all that an annotation of an Ingress among o means. hasSay
// is false if its dialect neither applies it nor calls it exact. The answer depends on the
// ConfigMaps that the loader has chosen, which o keeps to itself.
func IsExact(o *dialects.Objects, a inspect.Annotation) (exact, hasSay bool) {
	return inspector.IsExact(o, a)
}

// IsGuard reports whether an annotation of an Ingress keeps clients out in any controller that is known.
func IsGuard(key, value string) bool { return inspector.IsGuard(key, value) }

// Unprotect makes o leave the routes in their controller's order, although a broader one may then
// take the requests of a guard. The tool predicts the real controllers with it. It is no public
// option, because such a Site must never be served.
func Unprotect(o *dialects.Options) { inspector.Unprotect(o) }

// WithoutStandIns returns c.Site without its last tables, which close the guarded paths that are not served.
// It is for analysing the routes that users have written, and must never be served.
func WithoutStandIns(c *dialects.Config) *site.Site { return inspector.WithoutStandIns(c) }

// Unrefused returns c with Sites that answer even if the files may have lost a guard. The tool compares and
// converts such files too, because their own controller serves them.
func Unrefused(c *dialects.Config) *dialects.Config { return inspector.Unrefused(c) }
